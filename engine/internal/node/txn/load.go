package txn

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
)

// Peek returns the empty case that a target would open, with its procedure and the calendar
// in force.
func (cs *Cases) Peek(ctx context.Context, target Target) (*LoadedCase, error) {
	reg, err := cs.configLogs.Refresh(ctx, target.District)
	if err != nil {
		return nil, err
	}
	return cs.newCase(ctx, &target, reg)
}

// load returns the case of a target. Unless mustRead is set it avoids the store where it can: it trusts the cache, and
// assumes that a case to be opened does not exist. A wrong guess does no harm, because Txn.Commit detects it and loads
// again with mustRead.
func (cs *Cases) load(ctx context.Context, target *Target, mustRead bool) (*LoadedCase, error) {
	reg, err := cs.configLogs.Get(ctx, target.District)
	if err != nil {
		return nil, err
	}

	if !mustRead {
		if written, isCached := cs.written.Get(target.Key); isCached {
			return cs.cachedCase(ctx, target, reg, written)
		}
		if target.Open != nil {
			return cs.newCase(ctx, target, reg)
		}
	}

	// A case to be opened may turn out to exist, as when an opening is retried. It is then loaded like any other.
	loaded, err := cs.ReadCase(ctx, target.Key)
	if target.Open != nil && errors.Is(err, store.ErrNotFound) {
		loaded, err = cs.newCase(ctx, target, reg)
	} else if err == nil {
		err = cs.addCalendar(ctx, target.Key, loaded, reg)
	}
	if err != nil {
		return nil, err
	}
	loaded.fromStore = true
	return loaded, nil
}

// cachedCase returns the case of a target as this node wrote it last.
func (cs *Cases) cachedCase(
	ctx context.Context, target *Target, reg *configlog.State, written writtenCase,
) (*LoadedCase, error) {
	machine, err := cs.machines.Of(ctx, written.file)
	if err != nil {
		return nil, err
	}

	loaded := &LoadedCase{
		Case:      written.file,
		Machine:   machine,
		Number:    written.number,
		head:      written.head,
		fromCache: true,
	}
	if err := cs.addCalendar(ctx, target.Key, loaded, reg); err != nil {
		return nil, err
	}
	return loaded, nil
}

// addCalendar gives an existing case its calendar, and a register that has that calendar.
func (cs *Cases) addCalendar(ctx context.Context, key store.Key, loaded *LoadedCase, reg *configlog.State) (err error) {
	// The node that wrote the case may have seen more of the register than this one.
	version := loaded.Case.Calendar
	if reg.Calendar(version) == nil {
		reg, err = cs.configLogs.Refresh(ctx, key.District)
		if err != nil {
			return err
		}
	}

	loaded.configLog = reg
	loaded.Calendar = reg.Calendar(version)
	if loaded.Calendar == nil {
		why := i18n.T("calendar %s is not in the district's configuration log", version)
		return &store.CorruptError{District: key.District, Case: key.Case, Why: why}
	}
	return nil
}

// newCase returns target.Open with its procedure version and the calendar in force. It may move target.At forward.
func (cs *Cases) newCase(ctx context.Context, target *Target, reg *configlog.State) (_ *LoadedCase, err error) {
	now := directory.AfterLastRecord(reg, target.At)
	version := cmp.Or(target.Version, reg.Timeline.At(now).Version(target.Procedure))
	if version == 0 { // perhaps the procedure was recorded since the register was read
		reg, err = cs.configLogs.Refresh(ctx, target.District)
		if err != nil {
			return nil, err
		}
		now = directory.AfterLastRecord(reg, target.At)
		version = reg.Timeline.At(now).Version(target.Procedure)
	}

	// An epoch begins at a break in the district's history, such as a restore. Without one, epochBegan is zero.
	// A case that was asked for before an epoch began must get a number of that epoch, or it could repeat a lost one.
	// The series depends on the instant, so the opening moves to just after the epoch began. A child that brings its
	// number in the target is not affected.
	epochBegan := reg.Epoch().At
	needsNumber := target.Number.Count == 0
	predatesEpoch := !epochBegan.IsZero() && !now.After(epochBegan)
	if needsNumber && predatesEpoch {
		target.At = epochBegan.Add(calendar.Tick)
		return cs.newCase(ctx, target, reg)
	}

	cal := reg.CalendarAt(now)
	if cal == nil { // the instant precedes the district's first calendar, so the district did not exist yet
		return nil, fmt.Errorf("%q had no calendar at %s: %w", target.District, now, directory.ErrNoDistrict)
	}
	if version == 0 {
		return nil, fmt.Errorf("%q does not run %q: %w", target.District, target.Procedure, store.ErrNotFound)
	}

	published, err := cs.machines.Find(ctx, target.Procedure, version)
	return &LoadedCase{Case: target.Open.Clone(), Machine: published.Machine, Calendar: cal, configLog: reg}, err
}
