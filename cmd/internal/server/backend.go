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
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/cmd/internal/eventlog"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/i18n"
)

// Backend is what a [Server] serves: an engine, together with the operations that need direct access to the engine's
// database. The serve command builds it.
type Backend struct {
	Engine *engine.Engine
	// Database is the value of the --db flag, for use in messages.
	Database string
	// Backup writes a copy of the database to a file atomically, and verifies the copy. The result lists the cases
	// and the attachments that are damaged in the database.
	Backup func(ctx context.Context, file string, options backup.Options) (render.Backup, error)
	// NewExport returns an Export that writes a district's journals as an event log.
	NewExport func(ctx context.Context, lang i18n.Lang, district string) (*eventlog.Export, error)
	// Docs holds the documentation that the web UI shows, or is nil.
	Docs fs.FS
	// DemoClock controls the simulation if the server runs the sample city. Otherwise it is nil.
	DemoClock *DemoClock
	// DemoProcedure names the procedure that a demo runs instead of the sample city, if any.
	DemoProcedure string

	// The remaining fields are used for metrics and alerts.
	Version  string
	Postgres *postgres.Store // nil unless the database is PostgreSQL
	SQLite   *sqlite.Store   // nil unless the database is SQLite
	// the folders whose free space is monitored, keyed by "database", "attachments" or "backups"
	Folders map[string]string
}

// Export writes the file that an auditor has asked to download in the web UI. If format is "db", the file is a copy of
// the district's database without personal data. Any other format gives the district's journals as a gzipped XES event
// log, with activity names in the given language.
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

// exportDatabase writes a copy of a district's database for auditors, without personal data, attachments or secrets. If
// district is "", the copy covers all districts. The copy is built in a temporary file, so nothing is sent to the
// writer until the copy is complete.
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
