package districts

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/concurrent"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/logtree"
	"github.com/motcua/motcua/engine/internal/storecopy"
	"github.com/motcua/motcua/engine/store"
)

// ConfigLog returns the current register of a district for a query. It uses the cache of
// [directory.WithConfigLogCache] if ctx has one, so a change must not rest on the result. An unknown district is an
// ErrNotFound.
func (svc *Service) ConfigLog(ctx context.Context, district string) (*configlog.State, error) {
	state, err := svc.Node.ConfigLogs.Recent(ctx, district)
	if err != nil {
		return nil, errmap.NotFound(err, errmap.NoDistrict(district))
	}
	return state, nil
}

// AppendToConfigLog appends records to a district's register, and creates the district if it is new. changes builds
// the records from the current register and the time that they must have, and may return none.
//
// If somebody else changes the register first, changes is called again. After [concurrent.Retries] such repetitions,
// the error is ErrConflict. A virtual clock is advanced past the change.
func (svc *Service) AppendToConfigLog(
	ctx context.Context, district string, changes func(*configlog.State, time.Time) ([]configlog.Record, error),
) (configLogUpdate, error) {
	now, err := svc.Now(ctx)
	if err != nil {
		return configLogUpdate{}, err
	}
	if now.IsZero() { // a virtual clock has not started
		now = VirtualEpoch
	}
	return svc.AppendAt(ctx, district, now, changes)
}

// AppendAt is [Service.AppendToConfigLog] at a given time, or as soon after it as the store allows. Once the records
// are stored it tells the plugins, so it can return an error although the register has changed.
func (svc *Service) AppendAt(
	ctx context.Context, district string, now time.Time,
	changes func(*configlog.State, time.Time) ([]configlog.Record, error),
) (configLogUpdate, error) {
	for range 1 + concurrent.Retries {
		state, err := svc.configLogToChange(ctx, district)
		if err != nil {
			return configLogUpdate{}, err
		}

		now = calendar.Later(now, state.At) // no record may be older than the one before it
		records, err := changes(state, now)
		if err != nil {
			return configLogUpdate{}, errmap.Wrap(err)
		}
		if len(records) == 0 {
			return configLogUpdate{District: district, Position: state.Position}, nil
		}

		next, err := svc.Node.ConfigLogs.Append(ctx, state, records)
		// The store takes no record that is dated too far back, and says which time it would accept.
		if past, isTooEarly := errors.AsType[*store.PastError](err); isTooEarly {
			now = past.NotBefore
			continue
		}
		if errors.Is(err, store.ErrConflict) { // somebody else has appended first
			continue
		}
		if err != nil {
			return configLogUpdate{}, errmap.Wrap(err)
		}

		// The records are stored, so the plugins are told even if the clock cannot be advanced.
		clockErr := svc.advancePast(ctx, next.ChangedAt)
		hookErr := svc.config.Hooks.Appended(ctx, state, next, records[0].By)
		if err := errors.Join(clockErr, hookErr); err != nil {
			return configLogUpdate{}, err
		}
		return configLogUpdate{District: district, Records: len(records), Position: next.Position}, nil
	}

	return configLogUpdate{}, errs.New(errs.ErrConflict, "too many people are changing the configuration of «%s» at once", district).
		WithHint("try again")
}

// AppendEvidence appends records that document an event, such as an issued token, but do not change the
// organisation. build makes them from the district's current register, and may be called more than once. by is
// their author.
func (svc *Service) AppendEvidence(
	ctx context.Context, district, by string, build func(*configlog.State) ([]configlog.Record, error),
) error {
	_, err := svc.AppendToConfigLog(ctx, district, func(state *configlog.State, now time.Time) ([]configlog.Record, error) {
		records, err := build(state)
		if err != nil {
			return nil, err
		}
		return state.RecordsForEvidence(records, by, now)
	})
	return err
}

// Trees returns the hash trees over a district's log and register as they are now, and whether the store is
// an audit copy. An unknown district is an ErrNotFound.
func (svc *Service) Trees(ctx context.Context, district string) (trees *logtree.Trees, isAuditCopy bool, err error) {
	if store.CheckItems(district, nil) != nil { // no store could hold the name
		return nil, false, errmap.NoDistrict(district)
	}
	found, err := svc.Store.Districts(ctx, district)
	if err != nil {
		return nil, false, errmap.Wrap(err)
	}
	if len(found) == 0 {
		return nil, false, errmap.NoDistrict(district)
	}

	info, err := storecopy.CopyInfo(ctx, svc.Store)
	if err != nil {
		return nil, false, errmap.Wrap(err)
	}
	trees, err = logtree.ReadTrees(ctx, svc.Store, found[0])
	if err != nil {
		return nil, false, errmap.Wrap(err)
	}
	return trees, info.ForAudit, nil
}

// ConfigLogChanges returns every change in a district's register, in order.
func (svc *Service) ConfigLogChanges(ctx context.Context, district string) ([]configlog.Change, error) {
	records, err := svc.Node.ConfigLogs.Records(ctx, district, 0)
	return configlog.Changes(records), errmap.Wrap(err)
}

// configLogUpdate is what a change added to the register of one district.
type configLogUpdate struct {
	District string
	// Records is the number of new records, and 0 if nothing changed. Position is that of the register's last record.
	Records  int
	Position int64
}

// configLogToChange reads a district's register afresh. The register of a new district is empty.
func (svc *Service) configLogToChange(ctx context.Context, district string) (*configlog.State, error) {
	state, err := svc.Node.ConfigLogs.Refresh(ctx, district)
	if errors.Is(err, directory.ErrNoDistrict) {
		empty := svc.Node.ConfigLogs.Empty(district)
		empty.Virtual = svc.IsVirtual
		return empty, nil
	}
	return state, errmap.Wrap(err)
}

// RetryConflicts calls change until it returns anything but ErrConflict, at most [concurrent.Retries] times, and
// returns its last error. change must read its input afresh in each call.
func RetryConflicts(change func() error) (err error) {
	for range concurrent.Retries {
		err = change()
		if !errors.Is(err, errs.ErrConflict) {
			break
		}
	}
	return err
}

// jsonOf encodes plain data, for which encoding cannot fail.
func jsonOf(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}
