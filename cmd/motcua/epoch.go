package main

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/view"
)

func epochCmd(a *app) *cobra.Command {
	return cli.Group("epoch", a.Say("Báo rằng cơ sở dữ liệu đã quay về một thời điểm trước", "Declare that the database has gone back in time"),
		epochBeginCmd(a))
}

func epochBeginCmd(a *app) *cobra.Command {
	var district string
	c := &cobra.Command{
		Use:   "begin",
		Short: a.Say("Ghi nhận rằng việc làm gần đây có thể đã mất", "Record that the latest work may be lost"),
		Long: a.Say(`motcua tự biết khi được khôi phục từ bản sao lưu, hay khi máy dự phòng thay máy chính. Nó không biết khi cả ổ đĩa hay máy ảo
được đưa về một ảnh chụp cũ: khi ấy chạy lệnh này trước khi bật máy chủ.
Số hồ sơ còn lại của hôm nay mang thêm một dấu riêng, mọi người phải đăng nhập lại, khóa truy cập chờ duyệt lại (token approve).`,
			`motcua notices a restored backup and a failover by itself. It cannot notice that a whole disk or
virtual machine was rolled back to a snapshot. In that case run this before you start the server.

Today's remaining case numbers get a mark, so that none is issued twice. Everybody must sign in again,
and tokens are suspended until token approve.`),
		Args: cobra.NoArgs,
		RunE: a.withStore(cli.Existing, func(ctx context.Context, s *session, _ []string) error {
			if err := s.within(ctx, &district); err != nil {
				return err
			}
			doc, err := backup.BeginEpoch(ctx, s.engine, district)
			if slices.ContainsFunc(doc.Epochs, view.Epoch.IsReopened) {
				defer s.adviseOfReopening()
			}
			return a.PrintResult(doc, err)
		}),
	}
	a.Flags(c).Add(&district, "--district DISTRICT", "chỉ địa phương này; cũng mở lại địa phương đã chuyển đi",
		"Do so in this district only; this also reopens one that has left")
	return c
}

// adviseOfReopening says what is left to do after a move was called off.
func (s *session) adviseOfReopening() {
	s.advise("Nếu địa phương đã làm việc ở nơi khác, đóng nơi ấy bằng motcua backup --leave. Hồ sơ và số đã cấp ở đó không có ở đây; đừng duyệt lại khóa truy cập đã thu hồi ở đó.",
		"If the ward has worked elsewhere, close it there with motcua backup --leave. The cases and numbers issued there are not here; do not approve a token that was revoked there.")
}
