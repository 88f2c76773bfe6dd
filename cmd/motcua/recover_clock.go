package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
)

func recoverClockCmd(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "clock DATE TIME",
		Short: a.Say("Xác nhận đồng hồ của máy là đúng, để hệ thống làm việc tiếp", "Confirm the system clock after a jump or a long downtime"),
		Long: a.Say(`Khi đồng hồ của máy nhảy, hoặc máy ngừng hơn mười ngày làm việc, motcua không ghi gì và không để hạn nào trôi qua.
Nếu đồng hồ sai, chỉ cần chỉnh lại nó. Nếu đồng hồ đúng, xem ngày giờ trên một đồng hồ khác rồi gõ vào đây.
Không sửa được mục nhật ký đã ghi sai giờ, nên tệp SQLite được sao lưu trước, vào một tệp bên cạnh.`,
			`Confirm that the system clock is correct. If the system clock jumps, or after more than ten working days
of downtime, motcua rejects commands and fires no timers until you correct or confirm the time.

If the clock is wrong, correct it; you do not need this command. If the clock is right, read the date
and time from another clock and give them as arguments.

A journal entry with a wrong date cannot be undone, so the command first backs up a SQLite database to a
file in the same folder.`),
		Example: "  motcua recover clock 2027-03-01 08:30",
		Args:    cobra.RangeArgs(1, 2),
		RunE: a.withStore(cli.Existing, func(ctx context.Context, s *session, args []string) error {
			stated, err := s.parseInstant(ctx, strings.Join(args, " "))
			if err != nil {
				return err
			}
			doc, err := admin.For(s.Client).ConfirmClock(ctx, stated, func(ctx context.Context) error {
				if cli.IsPostgres(a.DB) {
					return nil
				}
				file := filepath.Join(filepath.Dir(a.DB), stated.Format(server.BeforeConfirmLayout))
				_, err := a.Backup(ctx, s.engine, file, backup.Options{})
				if err != nil {
					return err
				}
				fmt.Fprintln(a.Err, a.Say("Đã sao lưu vào", "Backed up to"), file)
				return nil
			})
			if err != nil {
				return err
			}
			s.warnUnsettled(s.engine.RunOnce(ctx))
			return a.Print(doc)
		}),
	}
}
