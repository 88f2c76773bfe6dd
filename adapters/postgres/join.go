package postgres

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/engine/store"
)

var _ store.Joiner = (*Store)(nil)

// CheckJoin implements [store.Joiner]. The store must have been opened with Config.DB, and not on Citus.
func (s *Store) CheckJoin() error {
	switch {
	case s.apart:
		return fmt.Errorf("%w: on Citus the program's rows and the case would need a two-phase commit", store.ErrInvalid)
	case s.config.DB == nil: // a URL's connections send every []byte in binary, which a jsonb column rejects
		return fmt.Errorf("%w: the store was opened with a URL, and not with postgres.Config.DB", store.ErrInvalid)
	}
	return nil
}

// CommitWith implements [store.Joiner]. first has the role and the time zone of the program's own connections, and
// should change settings only with SET LOCAL: the store restores just the role, the search path, the time zone and its own
// settings. It runs before the district is locked, so it holds up no other case. Such transactions take at most half of
// the store's connections.
func (s *Store) CommitWith(ctx context.Context, c store.Change, first func(context.Context, *sql.Tx) error) (out store.Outcome, err error) {
	if s.readOnly {
		return out, store.ErrReadOnly
	}
	if err := cmp.Or(s.CheckJoin(), s.checkUsable(ctx), s.checkStandby(ctx)); err != nil {
		return out, err
	}
	if err := c.Check(); err != nil {
		return store.Outcome{Kind: store.Failed, Err: err}, nil
	}
	batch := []pending{{&c, sqlstore.DistrictID(c.Row.District), &out}}
	result, err := s.transactWith(ctx, batch, first)
	switch _, isProgram := err.(*store.ProgramError); {
	case err == nil:
		err = s.setOutcomes(ctx, batch, result)
	case isProgram:
	case errors.Is(err, sql.ErrNoRows): // see ifSameTables
		err = s.replaced(ctx)
	default:
		s.dropIdleIfLost(err)
	}
	return sqlstore.JoinedOutcome(out, err, translate)
}

// transactWith runs the transaction of CommitWith for a batch of one change, and returns the result of commit_v1.
func (s *Store) transactWith(ctx context.Context, batch []pending, first func(context.Context, *sql.Tx) error) (result intArray, err error) {
	_, release, err := s.shares.take(ctx, shareKey{kind: ofJoined}, s.shares.pool/2)
	if err != nil {
		return nil, err
	}
	defer release()
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	var asProgram, afterProgram string
	if err := conn.Raw(func(raw any) error {
		c := raw.(*borrowedConn)
		asProgram = c.setAsLent(true, "role", "TimeZone")
		afterProgram = fmt.Sprintf(sqlAfterProgram, c.setAsLent(false, "role", "search_path"), s.connector.setup)
		return nil
	}); err != nil {
		return nil, err
	}
	t, err := conn.BeginTx(context.WithoutCancel(ctx), nil) // a cancelled COMMIT may succeed without its standby
	if err != nil {
		return nil, err
	}
	abort := func() { _ = t.Rollback() } // a no-op after Commit
	defer abort()
	if _, err := t.ExecContext(ctx, asProgram); err != nil {
		return nil, err
	}
	if err := sqlstore.RunProgram(ctx, t, first, afterProgram, isLost, abort); err != nil {
		if failure, ok := err.(*store.ProgramError); ok && errors.Is(failure.Err, store.ErrTxUnusable) {
			abort()
			_ = conn.Raw(func(any) error { return driver.ErrBadConn }) // it may have committed a setting, which giving the connection back restores
		}
		return nil, err
	}
	if err := t.QueryRowContext(ctx, s.ifSameTables(sqlCommit), commitArgs(batch)...).Scan(&result); err != nil || len(result) == 0 || result[0] != kindWon {
		return result, err
	}
	return result, t.Commit()
}
