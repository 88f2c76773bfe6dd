package cli

import (
	"context"
	"errors"
	"io/fs"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Backup copies the engine's database to a SQLite file or into an empty PostgreSQL database. A file appears only after
// it is complete and verified.
func (a *App) Backup(ctx context.Context, from *engine.Engine, to string, forAudit bool) (view.Backup, error) {
	r, err := a.backup(ctx, from, to, forAudit)
	return view.Backup{
		To: Redact(to), At: r.At, ForAudit: r.ForAudit, Districts: r.Districts, Cases: r.Cases, Entries: r.Entries,
		Missing: r.Missing, Documents: r.Papers,
	}, err
}

func (a *App) backup(ctx context.Context, from *engine.Engine, to string, forAudit bool) (engine.BackupResult, error) {
	health, err := from.Health(ctx)
	if err != nil {
		return engine.BackupResult{}, err
	}
	source := health.Backup
	forAudit = forAudit || source.ForAudit // a copy of an audit copy is one too
	papers, err := a.Papers(to)
	if err != nil {
		return engine.BackupResult{}, err
	}
	bar := a.Progress(-1, a.Say("Sao lưu", "Backing up"))
	defer bar.Done()
	options := engine.BackupOptions{ForAudit: forAudit, Papers: papers, Progress: func(done, all int64) { bar.Update(int(done), int(all)) }}
	var result engine.BackupResult
	fill := func(s store.Store) (err error) {
		result, err = from.Backup(ctx, s, options)
		return err
	}
	check := func(s store.Store) error { return engine.VerifyBackup(ctx, s, result) }
	virtual := health.IsVirtual && (source.At.IsZero() || source.Virtual)
	switch {
	case IsPostgres(to) && forAudit:
		return result, BadInput("bản sao để kiểm tra phải là một tệp", "an audit copy must be written to a file")
	case IsPostgres(to):
		s, err := a.OpenStore(ctx, to, Create, virtual)
		if err != nil {
			return result, err
		}
		defer s.Close()
		if districts, err := s.Districts(ctx); err != nil || len(districts) > 0 {
			return result, errors.Join(err, NotEmptyError(to))
		}
		if err := fill(s); err != nil {
			return result, err
		}
		return result, check(s)
	case isMalformedAddress(to):
		return result, openError(to, Create, store.ErrInvalid)
	}
	err = sqlite.WriteAtomically(ctx, sqlite.Config{Path: to, Virtual: virtual}, forAudit,
		func(s *sqlite.Store) error { return fill(s) }, func(s *sqlite.Store) error { return check(s) })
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
