package server

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Backups are copies of the database, one for each night.
type Backups struct {
	// Folder is where they lie; it is made if it is missing. "": none are made.
	Folder string
	// Write writes a copy to a file, whole or not at all, and reads it back.
	Write func(ctx context.Context, file string) error
}

// A copy is due from this hour on, local time: then nobody works, and where the machine
// is off at night it is made in the morning.
const (
	backupHour     = 2
	backupsKept    = 14
	backupLayout   = "motcua-2006-01-02.db"
	backupPattern  = "motcua-????-??-??.db"
	backupInterval = 10 * time.Minute
)

// run makes copies until ctx ends.
func (b *Backups) run(ctx context.Context, c *Config) {
	for b.Folder != "" && ctx.Err() == nil {
		if err := b.Ensure(ctx, time.Now()); err != nil && ctx.Err() == nil {
			c.Log.Error("no backup could be made; it is tried again", "folder", b.Folder, "error", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(backupInterval):
		}
	}
}

// Ensure makes the copy that should be there at an instant, unless it is, and drops those
// that are too old.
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

// files are the copies that are there, the oldest first.
func (b *Backups) files() []string {
	all, _ := filepath.Glob(filepath.Join(b.Folder, backupPattern)) // the pattern is right
	slices.Sort(all)
	return all
}

// lastTime is when the newest copy was made; zero if there is none.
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
