package txn

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Peek returns the empty case that a request would open, with its procedure and the calendar
// in force.
func (cs *Cases) Peek(ctx context.Context, r Request) (*LoadedCase, error) {
	reg, err := cs.registers.Refresh(ctx, r.District)
	if err != nil {
		return nil, err
	}
	return cs.newCase(ctx, &r, reg)
}

// load returns the case of a request. Unless mustRead is set it avoids the store where it
// can: it trusts the cache and r.Row, and assumes that a case to be opened does not exist.
func (cs *Cases) load(ctx context.Context, r *Request, mustRead bool) (*LoadedCase, error) {
	reg, err := cs.registers.Get(ctx, r.District)
	if err != nil {
		return nil, err
	}
	row, cached := cs.cache.get(r.Key)
	fromStore := mustRead || !cached && r.Row == nil && r.Open == nil
	switch {
	case fromStore:
		row, err = cs.CaseRow(ctx, r.Key)
	case cached:
	case r.Row != nil:
		row = *r.Row
	}
	var c *LoadedCase
	switch {
	case row.Seq == 0 && r.Open != nil && (err == nil || errors.Is(err, store.ErrNotFound)):
		c, err = cs.newCase(ctx, r, reg)
	case err == nil:
		c, err = cs.existingCase(ctx, r, reg, &row)
	}
	if err != nil {
		return nil, err
	}
	c.fromStore, c.fromCache = fromStore, cached && !fromStore
	return c, nil
}

// existingCase decodes a row and finds the calendar of its case.
func (cs *Cases) existingCase(ctx context.Context, r *Request, reg *register.State, row *store.Row) (c *LoadedCase, err error) {
	if r.Refold {
		c, err = cs.refold(ctx, row)
	} else {
		c, err = cs.decode(ctx, row)
	}
	if err != nil {
		return nil, err
	}
	version := c.Case.Calendar
	if reg.Calendar(version) == nil { // another node may have seen more of the register
		if reg, err = cs.registers.Refresh(ctx, r.District); err != nil {
			return nil, err
		}
	}
	if c.register, c.Calendar = reg, reg.Calendar(version); c.Calendar == nil {
		why := i18n.T("calendar %s is not in the district's register", version)
		return nil, &store.CorruptError{District: r.District, Case: r.Case, Why: why}
	}
	return c, nil
}

// newCase returns r.Open with its procedure version and the calendar in force.
func (cs *Cases) newCase(ctx context.Context, r *Request, reg *register.State) (c *LoadedCase, err error) {
	now := directory.AfterLastRecord(reg, r.At)
	version := cmp.Or(r.Version, reg.Timeline.At(now).Version(r.Procedure))
	if version == 0 { // perhaps the procedure was recorded since the register was read
		if reg, err = cs.registers.Refresh(ctx, r.District); err != nil {
			return nil, err
		}
		now = directory.AfterLastRecord(reg, r.At)
		version = reg.Timeline.At(now).Version(r.Procedure)
	}
	if began := reg.Epoch().At; r.Number.Count == 0 && !now.After(began) && !began.IsZero() {
		r.At = began.Add(calendar.Tick) // a case that was asked for before an epoch gets a number of that epoch
		return cs.newCase(ctx, r, reg)
	}
	cal := reg.CalendarAt(now)
	if cal == nil {
		return nil, fmt.Errorf("%q had no calendar at %s: %w", r.District, now, directory.ErrNoDistrict)
	}
	if version == 0 {
		return nil, fmt.Errorf("%q does not run %q: %w", r.District, r.Procedure, store.ErrNotFound)
	}
	published, err := cs.machines.Find(ctx, r.Procedure, version)
	return &LoadedCase{Case: r.Open.Clone(), Machine: published.Machine, Calendar: cal, register: reg}, err
}
