package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/backup"
)

func backupCmd(a *app) *cobra.Command {
	var options backup.Options
	open := func(ctx context.Context) (*session, error) {
		if options.Leave {
			return a.openForUpdate(ctx, cli.Existing)
		}
		return a.open(ctx, a.DB, cli.ReadOnly)
	}
	c := &cobra.Command{
		Use:   "backup FILE",
		Short: a.Say("Sao lưu cơ sở dữ liệu, hoặc một địa phương, vào một tệp", "Back up the database, or one district, to a file"),
		Long: a.Say(`Sao lưu toàn bộ cơ sở dữ liệu (SQLite hay PostgreSQL) vào một tệp SQLite, trong khi mọi người vẫn làm việc. Tệp được đọc lại để kiểm tra,
rồi mới mang tên TỆP: có thì nguyên vẹn, không thì không có. Bản sao cũ cùng tên được thay, trừ khi bản cũ đầy đủ còn bản mới chỉ để kiểm tra.
Giấy tờ nằm trong thư mục motcua-attachments cạnh TỆP, chung cho mọi bản sao ở đó: mỗi giấy tờ chỉ chép một lần.
Bản sao cũng là một cơ sở dữ liệu: mọi câu hỏi trả lời như vào lúc sao lưu, ví dụ motcua case list --db TỆP.
Khôi phục bằng motcua restore TỆP.
--district chỉ chép một địa phương. Để chuyển nó sang cơ sở dữ liệu khác, thêm --leave: từ đó ở đây chỉ xem được, nên không có hai nơi cùng ghi.
Ở nơi mới, chạy motcua restore TỆP --district ĐỊA-PHƯƠNG.
--for-audit để lại dữ liệu cá nhân, giấy tờ và khóa bí mật; motcua audit replay --db TỆP kiểm tra được bản sao ấy.`,
			`Back up a SQLite or PostgreSQL database to a SQLite file while the database stays in use. The copy is
verified before it is renamed to FILE, so FILE is never incomplete. It replaces an earlier backup of
the same name, except that an audit copy never replaces a full backup.

Attachments are copied to the folder motcua-attachments next to FILE, or to motcua-papers if that folder
exists from version 0.1.0. Backups in the same place share the folder, so each attachment is copied once.

Restore a backup with motcua restore FILE. You can also query it directly, for example with
motcua case list --db FILE. It answers as of the time when it was made.

To move a district to another database, back it up with --district and --leave, then run
motcua restore FILE --district DISTRICT on the new database. --leave makes the district read-only here,
so that it is never changed in two places.

--for-audit omits personal values, attachments and secrets. Check such a copy with
motcua audit replay --db FILE.`),
		Example: "  motcua backup motcua-2026-12-24.db\n  motcua backup audit.db --for-audit\n  motcua audit replay --db audit.db\n" +
			"  motcua backup move/ward.db --district phuong-hoan-kiem --leave",
		Args: cobra.ExactArgs(1),
		RunE: cli.Interruptible(withSession(open, func(ctx context.Context, s *session, args []string) error {
			if err := s.within(ctx, &options.District); err != nil {
				return err
			}
			doc, err := a.Backup(ctx, s.engine, args[0], options)
			if err != nil {
				return err
			}
			if !doc.ForAudit && a.SharesAttachments(args[0]) {
				fmt.Fprintln(a.Err, a.Say("Bản sao dùng chung thư mục giấy tờ với bản gốc: giấy tờ mất hay bị xóa ở một bên thì bên kia cũng mất. Nên sao lưu sang thư mục khác.",
					"Warning: the backup shares its folder of attachments with the original, so an attachment that is lost or erased disappears from both. Back up to another folder."))
			}
			if doc.Missing > 0 {
				defer s.advise("Nếu giấy tờ ở thư mục khác, nêu nó bằng --attachments.", "If the attachments are in another folder, name it with --attachments.")
			}
			switch {
			case options.Leave:
				defer s.advise("Từ giờ ở đây chỉ xem được địa phương này. Ở nơi mới, chạy motcua restore --district.",
					"The district is now read-only here. Run motcua restore --district on its new database.")
			case options.District != "" && !doc.ForAudit:
				defer s.advise("Địa phương này vẫn làm việc ở đây. Để chuyển nó đi, thêm --leave.", "The district is still active here. To move it, add --leave.")
			}
			return a.Print(doc)
		})),
	}
	f := a.Flags(c)
	f.Add(&options.District, "--district DISTRICT", "chỉ địa phương này", "Back up only this district")
	f.Add(&options.Leave, "--leave", "đóng địa phương ấy ở đây, để chuyển đi", "Make the district read-only here, so that it can move to another database")
	f.Add(&options.ForAudit, "--for-audit", "không kèm dữ liệu cá nhân, giấy tờ, khóa bí mật", "Omit personal values, attachments and secrets")
	return c
}
