package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
)

func backupCmd(a *app) *cobra.Command {
	var forAudit bool
	c := &cobra.Command{
		Use:   "backup FILE",
		Short: a.Say("Sao lưu toàn bộ cơ sở dữ liệu vào một tệp", "Back up the whole database to a file"),
		Long: a.Say(`Sao lưu toàn bộ cơ sở dữ liệu (SQLite hay PostgreSQL) vào một tệp SQLite, trong khi mọi người vẫn làm việc. Tệp được đọc lại để kiểm tra,
rồi mới mang tên TỆP: có thì nguyên vẹn, không thì không có. Bản sao cũ cùng tên được thay, trừ khi bản cũ đầy đủ còn bản mới chỉ để kiểm tra.
Giấy tờ nằm trong thư mục motcua-papers cạnh TỆP, chung cho mọi bản sao ở đó: mỗi giấy tờ chỉ chép một lần.
Bản sao cũng là một cơ sở dữ liệu: mọi câu hỏi trả lời như vào lúc sao lưu, ví dụ motcua case list --db TỆP.
Khôi phục: đặt tệp ấy (và thư mục giấy tờ) vào chỗ đã mất rồi làm việc tiếp. Với PostgreSQL: motcua backup postgres://… --db TỆP, vào một cơ sở dữ liệu trống.
--for-audit để lại dữ liệu cá nhân, giấy tờ và khóa bí mật; motcua audit replay --db TỆP kiểm tra được bản sao ấy.`,
			`Copy the whole database, SQLite or PostgreSQL, to a SQLite file while it stays in use. The copy is
verified before it is renamed to FILE, so FILE is never incomplete. An earlier backup of that name is
replaced, except that an audit copy never replaces a full backup.

Papers are copied to the folder motcua-papers next to FILE. All backups in that folder share it, so
each paper is copied once.

A backup is itself a database, which answers as of the time it was made: motcua case list --db FILE.
To restore it, put the file and its folder of papers in place of the lost ones. To restore to an empty
PostgreSQL database, run motcua backup postgres://… --db FILE.

--for-audit omits personal values, papers and secrets. Verify such a copy with
motcua audit replay --db FILE.`),
		Example: "  motcua backup motcua-2026-12-24.db\n  motcua backup audit.db --for-audit\n  motcua audit replay --db audit.db",
		Args:    cobra.ExactArgs(1),
		RunE: cli.Interruptible(a.withStore(cli.ReadOnly, func(ctx context.Context, s *session, args []string) error {
			doc, err := a.Backup(ctx, s.engine, args[0], forAudit)
			if err != nil {
				return err
			}
			if !doc.ForAudit && a.SharesPapers(args[0]) {
				fmt.Fprintln(a.Err, a.Say("Bản sao dùng chung thư mục motcua-papers với bản gốc: giấy tờ mất hay bị xóa ở một bên thì bên kia cũng mất. Nên sao lưu sang thư mục khác.",
					"Warning: the backup shares the folder motcua-papers with the original, so a paper that is lost or erased in one is gone from both. Back up to another folder."))
			}
			if doc.Missing > 0 {
				defer s.advise("Nếu giấy tờ ở thư mục khác, nêu nó bằng --papers.", "If the papers are in another folder, name it with --papers.")
			}
			return a.Print(doc)
		})),
	}
	a.Flags(c).Add(&forAudit, "--for-audit", "không kèm dữ liệu cá nhân, giấy tờ, khóa bí mật", "Omit personal values, papers and secrets")
	return c
}
