package cli

import (
	"context"
	"errors"
	"io/fs"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Backup copies the engine's database to a SQLite file, which appears only after it is complete and verified. It sets
// the papers and the progress of the options.
func (a *App) Backup(ctx context.Context, from *engine.Engine, to string, options backup.Options) (view.Backup, error) {
	result, err := a.backup(ctx, from, to, options)
	return DescribeBackup(ctx, from, to, result), err
}

// DescribeBackup returns the document of a copy that was written to a database.
func DescribeBackup(ctx context.Context, eng *engine.Engine, to string, r backup.Result) view.Backup {
	zone, _ := eng.Zone(ctx, "") // the copy is made, and must not seem to have failed
	return view.Backup{
		To: Redact(to), At: r.At, ForAudit: r.ForAudit, Districts: r.Districts, Cases: r.Cases, Entries: r.Entries,
		Missing: r.Missing, Documents: r.Attachments, IsRepeat: r.IsRepeat, Zone: zone,
	}
}

// KeepsVirtualClock reports whether a copy of a database needs a virtual clock. That of a backup stands still anyway.
func KeepsVirtualClock(h engine.Health) bool {
	return h.IsVirtual && (h.Backup.At.IsZero() || h.Backup.Virtual)
}

func (a *App) backup(ctx context.Context, from *engine.Engine, to string, options backup.Options) (result backup.Result, err error) {
	switch {
	case IsPostgres(to):
		return result, BadInput("bản sao lưu là một tệp; để đưa nó vào PostgreSQL, dùng motcua restore TỆP",
			"a backup is written to a file; to put one into PostgreSQL, use motcua restore FILE")
	case isMalformedAddress(to):
		return result, openError(to, Create, store.ErrInvalid)
	}
	health, err := from.Health(ctx)
	if err != nil {
		return result, err
	}
	if options.Attachments, err = a.Attachments(to); err != nil {
		return result, err
	}
	forAudit := options.ForAudit || health.Backup.ForAudit // a copy of an audit copy is one too
	bar := a.Progress(-1, a.Say("Sao lưu", "Backing up"))
	defer bar.Done()
	options.Progress = func(done, all int64) { bar.Update(int(done), int(all)) }
	fill := func(s *sqlite.Store) (err error) {
		result, err = backup.Write(ctx, from, s, options)
		return err
	}
	check := func(s *sqlite.Store) error { return backup.Verify(ctx, s, result) }
	err = sqlite.WriteAtomically(ctx, sqlite.Config{Path: to, Virtual: KeepsVirtualClock(health)}, forAudit, fill, check)
	if errors.Is(err, fs.ErrExist) && forAudit {
		return result, BadInput("%q đã có và không phải bản sao để kiểm tra, không ghi đè; chọn tên khác",
			"%q already exists and is not an audit copy, so it was not overwritten; choose another name", to)
	}
	if errors.Is(err, fs.ErrExist) {
		return result, BadInput("%q đã có và không phải bản sao, không ghi đè; chọn tên khác",
			"%q already exists and is not a backup, so it was not overwritten; choose another name", to)
	}
	var engineErr *engine.Error
	switch {
	case err == nil:
	case !errors.As(err, &engineErr):
		err = WriteError(to, err)
	case errors.Is(err, engine.ErrUnavailable) && engineErr.Err != nil: // drops the engine's advice to resend the command
		err = WriteError(to, engineErr.Err)
	}
	return result, err
}
