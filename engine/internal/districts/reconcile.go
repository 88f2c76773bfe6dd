package districts

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/organisation"
)

const (
	// parallelDistricts is how many districts are reconciled at once. Each write waits until no node relies on the
	// district's old register.
	parallelDistricts = 8
	// catchUpTimeout is the longest that a command waits for its district to be reconciled.
	catchUpTimeout = 3 * time.Second
)

// Reconcile makes the registers of a lineage agree with its standard, in one transaction each, and corrects its cases.
// It is idempotent, and any number of nodes may call it at once.
func (svc *Service) Reconcile(ctx context.Context, district string) error {
	logs, err := svc.Logs(ctx, district)
	if err != nil {
		return err
	}

	for _, log := range logs {
		update, err := svc.AppendToConfigLog(ctx, log, svc.differences(ctx))
		if err != nil {
			return err
		}
		if update.Records == 0 {
			continue
		}

		loaded := Loaded{configLogUpdate: update}
		if err := svc.correctCases(ctx, &loaded); err != nil {
			return err
		}
	}
	return nil
}

// differences returns a function that gives the [Difference] between a register and its current standard.
func (svc *Service) differences(ctx context.Context) func(*configlog.State, time.Time) ([]configlog.Record, error) {
	return func(state *configlog.State, now time.Time) ([]configlog.Record, error) {
		// The keeper is read after the district, so a slow node cannot replace a copy with an older one.
		standardOwner, err := svc.standardOwnerOf(ctx, state, svc.Node.ConfigLogs.Refresh)
		if standardOwner == nil {
			return nil, err
		}
		return Difference(standardOwner, state, now)
	}
}

// standardOwnerOf returns the register with a district's standard, and waits at most a second for it. It returns nil if the
// two are not in the same database, as after a move.
func (svc *Service) standardOwnerOf(
	ctx context.Context, district *configlog.State, read directory.ConfigLogReader,
) (*configlog.State, error) {
	if district.HasLeft() {
		return nil, nil
	}
	if district.StandardOwner() == district.District {
		return district, nil
	}

	readStandardOwner := func(ctx context.Context, names []string) (*configlog.State, error) { return read(ctx, names[0]) }
	standardOwner, err := directory.Ask(ctx, svc.Node.Directory, district.StandardOwner(), readStandardOwner)
	if errors.Is(err, directory.ErrNoDistrict) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	if district.Timeline.Latest().Membership() != nil && standardOwner.Timeline.Latest().Wards() == nil {
		return nil, nil // a district of this database merely has the id of the province
	}
	return standardOwner, nil
}

// CatchUp reconciles a district if it is behind, and returns the time from which a command sees the result. A district
// that is not behind costs one read, that of its keeper. After a failure it works on with its copy; the background job
// reports the cause.
func (svc *Service) CatchUp(ctx context.Context, district string, now time.Time) time.Time {
	read := svc.Node.ConfigLogs.Get
	if cached := svc.Node.ConfigLogs.Cached(district); cached != nil && cached.StandardOwner() == district {
		read = svc.Node.ConfigLogs.Recent
	}
	state, err := read(ctx, district)
	if err != nil {
		return now
	}
	standardOwner, _ := svc.standardOwnerOf(ctx, state, svc.Node.ConfigLogs.Recent)
	if standardOwner == nil || !state.IsBehind(standardOwner, now) {
		return now
	}

	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	if _, err := svc.AppendAt(ctx, district, now, svc.differences(ctx)); err != nil {
		return now
	}

	state, err = svc.Node.ConfigLogs.Get(ctx, district)
	if err != nil {
		return now
	}
	return calendar.Later(now, state.ChangedAt.Add(calendar.Tick))
}

// catchUpLineage is CatchUp for every register that a file concerns. A merger would otherwise keep what a continued
// district has missed, as if that were a past of its own.
func (svc *Service) catchUpLineage(ctx context.Context, file *organisation.File, now time.Time) {
	orgs := &organisations{service: svc, ctx: ctx}
	for _, district := range append([]string{file.District}, orgs.allContinued(file)...) {
		svc.CatchUp(ctx, district, now)
	}
}

// ReconcileEach reconciles some districts. One that fails does not stop the others. done gets the result of each, and
// is never called concurrently.
func (svc *Service) ReconcileEach(ctx context.Context, districts []string, done func(district string, err error)) {
	limit := parallelDistricts
	if svc.IsVirtual { // each record moves a virtual clock, so parallel writes would have other times in each run
		limit = 1
	}

	var mu sync.Mutex
	concurrent.Each(len(districts), limit, func(i int) {
		err := svc.Reconcile(ctx, districts[i])
		mu.Lock()
		defer mu.Unlock()
		done(districts[i], err)
	})
}

// reconcileAll reconciles every district that answers and is behind, and notes when to look again. It reads only the
// metadata of the others.
func (svc *Service) reconcileAll(ctx context.Context, now time.Time) error {
	behind, next, err := svc.Behind(ctx, now)
	if err != nil {
		return err
	}

	var failures concurrent.Errors
	svc.ReconcileEach(ctx, behind, func(district string, err error) {
		if err != nil {
			failures.Add(fmt.Errorf("%s: %w", district, err))
		}
	})

	svc.nextReconcile.Store(calendar.Earliest(next, now.Add(planPollInterval)).UnixMicro())
	return failures.Join()
}

// Members returns the ids of a province's members that answer.
func (svc *Service) Members(ctx context.Context, province string) (ids []string, err error) {
	logs, err := svc.Node.Districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return nil, errmap.Wrap(err)
	}

	all, _ := svc.ListMetadata(ctx, logs) // the work on cases reports a damaged register
	for _, meta := range all {
		if meta.IsMember && meta.Province == province && meta.ContinuedBy == "" && !meta.HasLeft {
			ids = append(ids, meta.District)
		}
	}
	return ids, nil
}

// reconcileMembers reconciles the members of a province. done, if not nil, is as in [Service.ReconcileEach].
func (svc *Service) reconcileMembers(ctx context.Context, province string, done func(string, error)) error {
	members, err := svc.Members(ctx, province)
	if err != nil {
		return err
	}

	var failures concurrent.Errors
	svc.ReconcileEach(ctx, members, func(district string, err error) {
		if err != nil {
			failures.Add(fmt.Errorf("%s: %w", district, err))
		}
		if done != nil {
			done(district, err)
		}
	})
	return failures.Join()
}

// Behind returns the districts that are behind their standard, and the next time at which a copy expires, or zero. It
// leaves out the districts that cannot be read, and their members.
func (svc *Service) Behind(ctx context.Context, now time.Time) (behind []string, next time.Time, err error) {
	logs, err := svc.Node.Districts.Logs(ctx)
	if _, err := directory.Missing(err); err != nil {
		return nil, time.Time{}, errmap.Wrap(err)
	}
	all, _ := svc.ListMetadata(ctx, logs) // the work on cases reports a damaged register

	byID := map[string]*configlog.Metadata{}
	for _, meta := range all {
		byID[meta.District] = meta
	}
	for _, meta := range all {
		standardOwner := byID[meta.StandardOwner()]
		switch {
		case standardOwner == nil || meta.HasLeft:
		case meta.IsBehind(standardOwner, now):
			behind = append(behind, meta.District)
		default:
			next = calendar.Earliest(next, meta.Copy.Next)
		}
	}
	return behind, next, nil
}

// ReconcileDue is the background job by which a district catches up after an outage, an interrupted rollout, or the
// date of an adoption.
func (svc *Service) ReconcileDue(ctx context.Context) (again bool, err error) {
	now, err := svc.Node.Clock.Now(ctx)
	if err != nil {
		return false, nil // the node reports a failing clock
	}
	if !svc.IsVirtual && now.UnixMicro() < svc.nextReconcile.Load() {
		return false, nil
	}

	return false, svc.reconcileAll(ctx, now)
}
