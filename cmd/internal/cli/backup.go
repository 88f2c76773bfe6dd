package cli

import (
	"context"
	"errors"
	"io/fs"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
)

// Backup copies what an engine stands over to a new SQLite file, which is there once it
// is whole and was read back, or into an empty PostgreSQL database.
func (a *App) Backup(ctx context.Context, from *engine.Engine, to string, forAudit bool) (engine.BackupResult, error) {
	is, err := from.BackupInfo(ctx)
	if err != nil {
		return engine.BackupResult{}, err
	}
	forAudit = forAudit || is.ForAudit // as the engine has it
	bar := a.Progress(-1, a.Say("Sao lưu", "Copying"))
	defer bar.Done()
	how := engine.BackupOptions{ForAudit: forAudit, Papers: a.Papers(to), Progress: func(done, all int64) { bar.Update(int(done), int(all)) }}
	var made engine.BackupResult
	fill := func(s store.Store) (err error) {
		made, err = from.Backup(ctx, s, how)
		return err
	}
	check := func(s store.Store) error { return engine.VerifyBackup(ctx, s, made) }
	virtual := from.IsVirtual() && (is.At.IsZero() || is.Virtual)
	switch {
	case IsPostgres(to) && forAudit:
		return made, BadInput("bản sao để kiểm tra phải là một tệp", "a copy for an audit must be a file")
	case IsPostgres(to):
		s, err := a.OpenStore(ctx, to, Create, virtual)
		if err != nil {
			return made, err
		}
		defer s.Close()
		if there, err := s.Districts(ctx); err != nil || len(there) > 0 {
			return made, errors.Join(err, NotEmptyError(to))
		}
		if err := fill(s); err != nil {
			return made, err
		}
		return made, check(s)
	case isMalformedAddress(to):
		return made, openError(to, Create, store.ErrInvalid)
	}
	err = sqlite.WriteAtomically(ctx, sqlite.Config{Path: to, Virtual: virtual}, forAudit,
		func(s *sqlite.Store) error { return fill(s) }, func(s *sqlite.Store) error { return check(s) })
	if errors.Is(err, fs.ErrExist) && forAudit {
		return made, BadInput("%q đã có và không phải bản sao để kiểm tra, không ghi đè; chọn tên khác",
			"%q is there already and is no copy for an audit: it is left alone; choose another name", to)
	}
	if errors.Is(err, fs.ErrExist) {
		return made, BadInput("%q đã có và không phải bản sao, không ghi đè; chọn tên khác",
			"%q is there already and is no copy: it is left alone; choose another name", to)
	}
	var known *engine.Error
	switch {
	case err == nil:
	case !errors.As(err, &known):
		err = WriteError(to, err)
	case errors.Is(err, engine.ErrUnavailable) && known.Err != nil: // a copy is no command to be sent again
		err = WriteError(to, known.Err)
	}
	return made, err
}
