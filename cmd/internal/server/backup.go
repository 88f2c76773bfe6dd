package server

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Backups makes a copy of the database every night.
type Backups struct {
	// Folder holds the backups, and is created if it is missing. If it is "", no backups are made.
	Folder string
	// Write writes and verifies a backup, atomically.
	Write func(ctx context.Context, file string) error
}

// A backup is due from backupHour, local time. A machine that is off at night makes it in the morning.
const (
	backupHour     = 2
	backupsKept    = 14
	backupLayout   = "motcua-2006-01-02.db"
	backupPattern  = "motcua-????-??-??.db"
	backupInterval = 10 * time.Minute
)

// run makes backups until ctx ends.
func (b *Backups) run(ctx context.Context, log *slog.Logger) {
	for b.Folder != "" && ctx.Err() == nil {
		if err := b.Ensure(ctx, time.Now()); err != nil && ctx.Err() == nil {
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
