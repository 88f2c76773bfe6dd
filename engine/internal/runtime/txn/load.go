package txn

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// Peek returns the procedure version and calendar that a new case would get if it were opened. Callers use it to
// prepare an opening, for example to show the form. The target describes the new case, and target.Open must be set.
//
// Peek refreshes the district's configuration first, and does not lock or create the case.
func (cs *Cases) Peek(ctx context.Context, target Target) (*LoadedCase, error) {
	configLog, err := cs.ConfigLogs.Refresh(ctx, target.District)
	if err != nil {
		return nil, err
	}
	return cs.newCase(ctx, &target, configLog)
}

// load returns the target case, ready for deciding a command. If mustRead is false, load avoids reading the case from
// the store where it can: it trusts the cache, and assumes that a case being opened does not exist yet. A wrong guess
// is harmless, because [Txn.Commit] detects it and loads again with mustRead set.
func (cs *Cases) load(ctx context.Context, target *Target, mustRead bool) (*LoadedCase, error) {
	configLog, err := cs.ConfigLogs.Get(ctx, target.District)
	if err != nil {
		return nil, err
	}

	if !mustRead {
		written, isCached := cs.written.Get(target.Key)
		if isCached && target.Guess.admits(written.number, written.file) {
			return cs.cachedCase(ctx, target, configLog, written)
		}
		if target.Open != nil {
			return cs.newCase(ctx, target, configLog)
		}
	}

	// A case being opened may already exist, as when the opening is a retry. It is then loaded like any other case.
	loaded, err := cs.ReadCase(ctx, target.Key)
	if target.Open != nil && errors.Is(err, store.ErrNotFound) {
		loaded, err = cs.newCase(ctx, target, configLog)
	} else if err == nil {
		err = cs.addCalendar(ctx, target.Key, loaded, configLog)
	}
	if err != nil {
		return nil, err
	}
	if !target.Guess.admits(loaded.Number, loaded.Case) {
		return nil, errNoCase(target.Key)
	}
	loaded.fromStore = true
	return loaded, nil
}

// cachedCase builds a LoadedCase from the state that this node cached when it last committed to the case, adding the
// procedure and calendar. The result may be stale if another node has changed the case since.
func (cs *Cases) cachedCase(
	ctx context.Context, target *Target, configLog *configlog.State, written writtenCase,
) (*LoadedCase, error) {
	machine, err := cs.Machines.Of(ctx, written.file)
	if err != nil {
		return nil, err
	}

	loaded := &LoadedCase{
		Case:      written.file,
		Machine:   machine,
		Number:    written.number,
		head:      written.head,
		records:   written.records,
		fromCache: true,
	}
	if err := cs.addCalendar(ctx, target.Key, loaded, configLog); err != nil {
		return nil, err
	}
	return loaded, nil
}

// addCalendar sets loaded.Calendar to the calendar version that an existing case uses, and sets loaded.configLog to the
// district's configuration.
//
// configLog is the configuration as last read. If it lacks the case's calendar version, addCalendar reads the
// configuration again. If the version is still missing, the case is reported as corrupt.
func (cs *Cases) addCalendar(
	ctx context.Context, key store.Key, loaded *LoadedCase, configLog *configlog.State,
) (err error) {
	// The node that wrote the case may have seen a newer configuration than this node has.
	version := loaded.Case.Calendar
	if configLog.Calendar(version) == nil {
		configLog, err = cs.ConfigLogs.Refresh(ctx, key.District)
		if err != nil {
			return err
		}
	}

	loaded.configLog = configLog
	loaded.Calendar = configLog.Calendar(version)
	if loaded.Calendar == nil {
		why := i18n.T("calendar %s is not in the district's configuration log", version)
		return &store.CorruptError{District: key.District, Case: key.Case, Why: why}
	}
	return nil
}

// newCase prepares a case that is about to be opened. It returns a copy of the empty case in target.Open, with its
// calendar and procedure version. Both are those in force at target.At, unless target.Version names a version.
// configLog is the district's configuration as last read.
//
// Case numbering can change after a database restore, so that the numbers of lost cases are not reused. If target.At is
// before the latest restore, newCase may therefore move it to just after the restore.
func (cs *Cases) newCase(ctx context.Context, target *Target, configLog *configlog.State) (_ *LoadedCase, err error) {
	now := directory.AfterLastRecord(configLog, target.At)
	version := cmp.Or(target.Version, configLog.Timeline.At(now).Version(target.Procedure))
	if version == 0 { // the procedure may have been adopted since configLog was read
		configLog, err = cs.ConfigLogs.Refresh(ctx, target.District)
		if err != nil {
			return nil, err
		}
		now = directory.AfterLastRecord(configLog, target.At)
		version = configLog.Timeline.At(now).Version(target.Procedure)
	}

	// Each break in the district's history, such as a restore, starts a new epoch. A case's number can depend on the
	// epoch in which it is opened. So if the opening is dated before the current epoch, move it into that epoch. A
	// child case already has its number, and is not affected.
	epochBegan := configLog.Epoch().At
	needsNumber := target.Number.Count == 0
	predatesEpoch := !epochBegan.IsZero() && !now.After(epochBegan)
	if needsNumber && predatesEpoch {
		target.At = epochBegan.Add(calendar.Tick)
		return cs.newCase(ctx, target, configLog)
	}

	cal := configLog.CalendarAt(now)
	if cal == nil { // the time is before the district's first calendar, so the district did not exist yet
		return nil, fmt.Errorf("%q had no calendar at %s: %w", target.District, now, directory.ErrNoDistrict)
	}
	if version == 0 {
		return nil, fmt.Errorf("%q does not run %q: %w", target.District, target.Procedure, store.ErrNotFound)
	}

	published, err := cs.Machines.Find(ctx, target.Procedure, version)
	return &LoadedCase{Case: target.Open.Clone(), Machine: published.Machine, Calendar: cal, configLog: configLog}, err
}
