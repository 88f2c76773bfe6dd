package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/view"
)

func backupCmd(a *app) *cobra.Command {
	var forAudit bool
	c := &cobra.Command{
		Use:   "backup FILE",
		Short: a.Say("Sao lưu toàn bộ cơ sở dữ liệu vào một tệp", "Copy the whole database to a file"),
		Long: a.Say(`Sao lưu toàn bộ cơ sở dữ liệu (SQLite hay PostgreSQL) vào một tệp SQLite, trong khi mọi người vẫn làm việc. Tệp được đọc lại để kiểm tra,
rồi mới mang tên TỆP: có thì nguyên vẹn, không thì không có. Bản sao cũ cùng tên được thay, trừ khi bản cũ đầy đủ còn bản mới chỉ để kiểm tra.
Giấy tờ nằm trong thư mục motcua-papers cạnh TỆP, chung cho mọi bản sao ở đó: mỗi giấy tờ chỉ chép một lần.
Bản sao cũng là một cơ sở dữ liệu: mọi câu hỏi trả lời như vào lúc sao lưu, ví dụ motcua case list --db TỆP.
Khôi phục: đặt tệp ấy (và thư mục giấy tờ) vào chỗ đã mất rồi làm việc tiếp. Với PostgreSQL: motcua backup postgres://… --db TỆP, vào một cơ sở dữ liệu trống.
--for-audit để lại dữ liệu cá nhân, giấy tờ và khóa bí mật; motcua audit replay --db TỆP kiểm tra được bản sao ấy.`,
			`Copies the whole database, SQLite or PostgreSQL, to a SQLite file, while everybody goes on working. The file is read back
before it gets the name FILE: it is whole, or not there. An older copy of that name is replaced, but a whole one not by one for an audit.
Documents lie in the folder motcua-papers beside FILE, which all copies there share: each is copied once.
A copy is itself a database: every question is answered as of when it was made, as by motcua case list --db FILE.
To restore, put it, and the folder with documents, in the place of what was lost, and go on. With PostgreSQL: motcua backup postgres://… --db FILE, into an empty database.
--for-audit leaves out personal values, papers and secrets; motcua audit replay --db FILE accepts such a copy.`),
		Example: "  motcua backup motcua-2026-12-24.db\n  motcua backup audit.db --for-audit\n  motcua audit replay --db audit.db",
		Args:    cobra.ExactArgs(1),
		RunE: cli.Interruptible(a.withStore(cli.ReadOnly, func(ctx context.Context, s *session, args []string) error {
			result, err := a.Backup(ctx, s.Engine, args[0], forAudit)
			if err != nil {
				return err
			}
			if !result.ForAudit && a.SharesPapers(args[0]) {
				fmt.Fprintln(a.Err, a.Say("Bản sao dùng chung thư mục motcua-papers với bản gốc: giấy tờ mất hay bị xóa ở một bên thì bên kia cũng mất. Nên sao lưu sang thư mục khác.",
					"The copy shares the folder motcua-papers with the original: a paper that is lost or erased in one is gone from both. Better copy into another folder."))
			}
			return a.Print(view.NewBackup(cli.Redact(args[0]), result))
		})),
	}
	a.Flags(c).Add(&forAudit, "--for-audit", "không kèm dữ liệu cá nhân, giấy tờ, khóa bí mật", "without personal values, papers and secrets")
	return c
}
