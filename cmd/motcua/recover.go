package main

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func recoverCmd(a *app) *cobra.Command {
	return cli.Group("recover", a.Say("Làm việc lại sau khi khôi phục dữ liệu, lùi dữ liệu hoặc đồng hồ nhảy", "Resume work after a restore, a rollback or a jump of the system clock"),
		recoverApproveCmd(a), recoverSnapshotCmd(a), recoverClockCmd(a))
}

func recoverApproveCmd(a *app) *cobra.Command {
	var district string
	var dryRun bool
	c := &cobra.Command{
		Use:   "approve",
		Short: a.Say("Duyệt dữ liệu đã khôi phục, để nó lại gửi tin và nhận khóa truy cập", "Approve a restored database, so that it sends messages and accepts tokens"),
		Long: a.Say(`Dữ liệu vừa khôi phục, vừa chuyển đến hoặc đã bị mất một phần thì không gửi gì, không xóa bản sao lưu nào và không nhận
khóa truy cập nào cho đến khi được duyệt. Trong lúc ấy cán bộ vẫn đăng nhập và làm việc được. Đừng duyệt bản sao để thử.
Việc duyệt làm sống lại các khóa đã thu hồi trong thời gian bị mất, nên hãy thu hồi lại trước (token list, token revoke).
Cũng làm lại trước các lệnh webhook add, webhook change, webhook remove, các bước xử lý và những lần mở lại hồ sơ đã mất.`,
			`Approve a database that was restored, moved or rolled back. Until then, it sends no messages, deletes no
backups and accepts no API tokens. Officers can sign in and work meanwhile. Never approve a test copy.

First repeat the changes that were lost. Revoke tokens again (token list, token revoke), because the
approval would make them valid. Also repeat webhook add, webhook change and webhook remove, and the
lost moves and reopenings of cases.

After the approval, each applicant with an open case gets one message with its status, and the waiting
notifications are sent.`),
		Example: "  motcua recover approve --dry-run\n  motcua recover approve",
		Args:    cobra.NoArgs,
		RunE: a.withStore(cli.Existing, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			if dryRun {
				return a.PrintResult(admin.For(s.Client).Approval(ctx))
			}
			return a.PrintResult(admin.For(s.Client).Approve(ctx, ""))
		}),
	}
	f := a.Flags(c)
	f.Add(&district, "--district DISTRICT", "chỉ địa phương này", "Approve only this district")
	f.Add(&dryRun, "--dry-run", "chỉ cho biết việc gì có thể đã mất và sẽ gửi bao nhiêu tin", "Show what may have been lost and how many messages would be sent, without approving")
	return c
}

func recoverSnapshotCmd(a *app) *cobra.Command {
	var district string
	c := &cobra.Command{
		Use:   "snapshot",
		Short: a.Say("Ghi nhận rằng việc làm gần đây có thể đã mất", "Record that the database was rolled back to a snapshot"),
		Long: a.Say(`motcua tự biết khi được khôi phục từ bản sao lưu, hay khi máy dự phòng thay máy chính. Nó không biết khi cả ổ đĩa hay máy ảo
được đưa về một ảnh chụp cũ: khi ấy chạy lệnh này trước khi bật máy chủ.
Số hồ sơ còn lại của hôm nay mang thêm một dấu riêng, mọi người phải đăng nhập lại, và dữ liệu chờ duyệt (recover approve).`,
			`Record that the database was rolled back, and may have lost recent work. motcua detects a restored backup
and a failover, but it cannot detect that a whole disk or virtual machine was rolled back to a snapshot.
In that case, run this command before you start the server.

Case numbers then get a mark for the rest of the day, so that no number is issued twice. All users must
sign in again. The database sends no messages and accepts no API tokens until you run
motcua recover approve.`),
		Args: cobra.NoArgs,
		RunE: a.withStore(cli.Existing, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := backup.BeginEpoch(ctx, s.engine, district)
			if err == nil {
				defer s.adviseOfApproval(ctx)
			}
			if slices.ContainsFunc(doc.Epochs, view.Epoch.IsReopened) {
				defer s.adviseOfReopening()
			}
			return a.PrintResult(doc, err)
		}),
	}
	a.Flags(c).Add(&district, "--district DISTRICT", "chỉ địa phương này; cũng mở lại địa phương đã chuyển đi",
		"Record the rollback only for this district; this also reopens a district after backup --leave")
	return c
}

// adviseOfReopening says what is left to do after a move was called off.
func (s *session) adviseOfReopening() {
	s.advise("Nếu địa phương đã làm việc ở nơi khác, đóng nơi ấy bằng motcua backup --leave. Hồ sơ và số đã cấp ở đó không có ở đây; trước khi duyệt, thu hồi lại các khóa truy cập đã thu hồi ở đó.",
		"If the district has been active in another database, close it there with motcua backup --leave. The cases and numbers issued there are not here; before you approve, revoke the tokens that were revoked there.")
}

// adviseOfApproval says what an approval would do, and how to give it, if the database awaits one.
func (s *session) adviseOfApproval(ctx context.Context) {
	doc, err := admin.For(s.Client).Approval(ctx)
	if err != nil || len(doc.Epochs) == 0 { // recover approve reports the error
		return
	}
	text := i18n.Textf("Dữ liệu đang chờ duyệt bằng motcua recover approve, hoặc trên trang Quản trị.\n%v\n%v",
		"The database awaits approval with motcua recover approve, or on the Administration page.\n%v\n%v", doc.Precautions(), doc.Effects())
	s.advise(text.VI, text.EN)
}
