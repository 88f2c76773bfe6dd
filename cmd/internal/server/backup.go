package server

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Backups makes a copy of the database every night.
type Backups struct {
	// Folder holds the backups, and is created if it is missing. If it is "", no backups are made.
	Folder string
	// Write writes and verifies a backup, atomically.
	Write func(ctx context.Context, file string) error

	since time.Time // when the server started
}

// A backup is due from backupHour, local time. A machine that is off at night makes it in the morning.
const (
	backupHour     = 2
	backupsKept    = 14
	backupLayout   = "motcua-2006-01-02.db"
	backupPattern  = "motcua-????-??-??.db"
	backupInterval = 10 * time.Minute
)

// BeforeConfirmLayout is the name, as a layout of package time, of the backup that is made before a clock is confirmed.
const BeforeConfirmLayout = "motcua-before-2006-01-02-1504.db"

// beforeConfirm makes a backup that is never removed, if any are made.
func (b *Backups) beforeConfirm(ctx context.Context) error {
	if b.Folder == "" {
		return nil
	}
	if err := os.MkdirAll(b.Folder, 0o700); err != nil {
		return err
	}
	return b.Write(ctx, filepath.Join(b.Folder, time.Now().Format(BeforeConfirmLayout)))
}

// run makes backups until ctx ends. A backup that is named after a leap of the clock would pass for the newest, so it
// goes by the trusted instant while the engine holds.
func (b *Backups) run(ctx context.Context, eng *engine.Engine, log *slog.Logger) {
	for b.Folder != "" && ctx.Err() == nil {
		now := time.Now()
		if hold, _ := admin.Hold(ctx, eng); hold != nil { // if the clock cannot be read, the backup fails and says so
			now = hold.Trusted.Local()
		}
		if err := b.Ensure(ctx, now); err != nil && ctx.Err() == nil {
			log.Error("the backup failed and will be retried", "folder", b.Folder, "error", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(backupInterval):
		}
	}
}

// Ensure makes the backup that is due at now, unless it exists, and then removes the oldest ones beyond 14.
func (b *Backups) Ensure(ctx context.Context, now time.Time) error {
	file := filepath.Join(b.Folder, now.Add(-backupHour*time.Hour).Format(backupLayout))
	if _, err := os.Stat(file); err == nil {
		return nil
	}
	if err := os.MkdirAll(b.Folder, 0o700); err != nil {
		return err
	}
	if err := b.Write(ctx, file); err != nil {
		return err
	}
	all := b.files()
	for _, old := range all[:max(0, len(all)-backupsKept)] {
		if err := os.Remove(old); err != nil {
			return err
		}
	}
	return nil
}

// files returns the backup files, the oldest first.
func (b *Backups) files() []string {
	all, _ := filepath.Glob(filepath.Join(b.Folder, backupPattern)) // the pattern is valid
	slices.Sort(all)
	return all
}

// lastTime returns when the newest backup was made, or zero if there is none.
func (b *Backups) lastTime() time.Time {
	all := b.files()
	if len(all) == 0 {
		return time.Time{}
	}
	info, err := os.Stat(all[len(all)-1])
	if err != nil {
		return time.Time{}
	}
	return info.ModTime().UTC()
}

// Somebody must act when the newest backup is older than backupAge, unless the server has started within backupGrace
// and is still making one.
const (
	backupAge   = 26 * time.Hour
	backupGrace = time.Hour
)

// alert returns the alert about the age of the newest backup.
func (b *Backups) alert(now time.Time) view.Alert {
	return view.Alert{
		What: "backup", Left: calendar.Later(b.lastTime().Add(backupAge), b.since.Add(backupGrace)).Sub(now),
		Cause: i18n.T("Bản sao lưu hằng đêm chưa được tạo.", "The nightly backup has not been made."),
		Remedy: i18n.T("Người vận hành máy chủ tìm lý do trong nhật ký máy chủ. Cứ mười phút máy chủ thử lại.",
			"The server's operator finds the reason in the server log. The server tries again every ten minutes."),
	}
}
