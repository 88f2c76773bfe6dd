package server

import (
	"compress/gzip"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Backend is an engine, with what needs its store.
type Backend struct {
	Engine *engine.Engine
	// Database is the value of --db, for messages.
	Database string
	// Backup writes and verifies a copy of the database, atomically. It returns the cases that are damaged in both.
	Backup func(ctx context.Context, file string, options backup.Options) ([]view.DamagedCase, error)
	// NewExport returns an export of the journals of a district.
	NewExport func(ctx context.Context, lang i18n.Lang, district string) (*eventlog.Export, error)
	// Docs is the documentation, or nil.
	Docs fs.FS
	// DemoClock is the pace of a sample city, or nil.
	DemoClock *DemoClock

	// The rest is for metrics and alerts.
	Version  string
	Postgres *postgres.Store   // nil for another store
	SQLite   *sqlite.Store     // nil for another store
	Folders  map[string]string // whose disks are watched, by what they hold
}

// Export writes a download for auditors, as the web UI requests it.
func (b Backend) Export(ctx context.Context, to io.Writer, format, district string, lang i18n.Lang) error {
	if format == "db" {
		return b.exportDatabase(ctx, to, district)
	}

	export, err := b.NewExport(ctx, lang, district)
	if err != nil {
		return err
	}
	packed := gzip.NewWriter(to)
	return errors.Join(export.XES(ctx, packed), packed.Close())
}

// exportDatabase writes an audit copy of a district, or of all for "", to a temporary file. It sends the copy once it
// is complete.
func (b Backend) exportDatabase(ctx context.Context, to io.Writer, district string) error {
	folder, err := os.MkdirTemp("", "motcua-audit-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)

	name := filepath.Join(folder, "audit.db")
	if _, err := b.Backup(ctx, name, backup.Options{ForAudit: true, District: district}); err != nil {
		return err
	}

	file, err := os.Open(name)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, file)
	return errors.Join(err, file.Close())
}
