package districtconfig

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/lib/concurrent"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/logtree"
	"github.com/motcua/motcua/engine/internal/service/storecopy"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/store"
)

// ConfigLog returns the current state of a district's configuration log. It returns ErrNotFound for an unknown
// district.
//
// The result may come from a short-lived cache; see [directory.WithConfigLogCache]. Use it for queries, but do not base
// a change on it.
func (svc *Service) ConfigLog(ctx context.Context, district string) (*configlog.State, error) {
	state, err := svc.Node.ConfigLogs.Recent(ctx, district)
	if err != nil {
		return nil, errmap.NotFound(err, errmap.NoDistrict(district))
	}
	return state, nil
}

// AppendToConfigLog appends records to a district's configuration log, and creates the district if it is new. The
// callback receives the log's current state and the timestamp to use, and returns the records to append, if any.
//
// If another writer appends first, the callback is called again with the new state. After [concurrent.Retries] retries,
// AppendToConfigLog returns ErrConflict.
//
// A record is in force only after its timestamp, so a virtual clock is advanced to just after the new records.
func (svc *Service) AppendToConfigLog(
	ctx context.Context, district string, changes func(*configlog.State, time.Time) ([]configlog.Record, error),
) (configLogUpdate, error) {
	return svc.appendChange(ctx, district, withoutItems(changes))
}

// AppendAt is like [Service.AppendToConfigLog], but stamps the records with the given time. It uses a later time if the
// log or the store requires that.
func (svc *Service) AppendAt(
	ctx context.Context, district string, now time.Time,
	changes func(*configlog.State, time.Time) ([]configlog.Record, error),
) (configLogUpdate, error) {
	return svc.appendChangeAt(ctx, district, now, withoutItems(changes))
}

// A changeFunc returns the records to append to a configuration log, and the items to write in the same transaction.
// Data whose hash is in a record must be such an item, because otherwise a crash would look like tampering to an audit.
type changeFunc func(state *configlog.State, now time.Time) ([]configlog.Record, []store.Item, error)

func withoutItems(changes func(*configlog.State, time.Time) ([]configlog.Record, error)) changeFunc {
	return func(state *configlog.State, now time.Time) ([]configlog.Record, []store.Item, error) {
		records, err := changes(state, now)
		return records, nil, err
	}
}

// appendChange is like [Service.AppendToConfigLog], but also writes items.
func (svc *Service) appendChange(ctx context.Context, district string, change changeFunc) (configLogUpdate, error) {
	now, err := svc.Now(ctx)
	if err != nil {
		return configLogUpdate{}, err
	}
	if now.IsZero() { // a virtual clock has not started
		now = VirtualEpoch
	}
	return svc.appendChangeAt(ctx, district, now, change)
}

// maxLead limits how far a record is dated ahead of a district's latest journal entry.
const maxLead = 250 * time.Millisecond

// appendChangeAt is like [Service.AppendAt], but also writes items.
func (svc *Service) appendChangeAt(
	ctx context.Context, district string, now time.Time, change changeFunc,
) (configLogUpdate, error) {
	var lead time.Duration
	for attempt := range 1 + concurrent.Retries {
		state, err := svc.configLogToChange(ctx, district)
		if err != nil {
			return configLogUpdate{}, err
		}

		now = calendar.Later(now, state.At) // no record may be older than the one before it
		records, items, err := change(state, now)
		if err != nil {
			return configLogUpdate{}, errmap.Wrap(err)
		}
		if len(records) == 0 {
			return configLogUpdate{District: district, Position: state.Position}, svc.putItems(ctx, district, items)
		}

		alerts, err := svc.config.Hooks.Appending(ctx, state, records)
		if err != nil {
			return configLogUpdate{}, errmap.Wrap(err)
		}
		items = append(items, alerts...)

		next, err := svc.Node.ConfigLogs.Append(ctx, state, records, items...)
		// The store rejects a record that is dated too far back. Retry with the earliest time that it accepts. In a busy
		// district, that time is overtaken during every attempt, so aim further and further ahead of it.
		if past, isTooEarly := errors.AsType[*store.PastError](err); isTooEarly {
			if attempt > 0 && !svc.IsVirtual {
				lead = min(2*lead+time.Millisecond, maxLead)
			}
			now = past.NotBefore.Add(lead)
			continue
		}
		if errors.Is(err, store.ErrConflict) { // somebody else has appended first
			continue
		}
		if err != nil {
			return configLogUpdate{}, errmap.Wrap(err)
		}

		time.Sleep(lead) // so that the change is in force when the call returns
		if len(items) > 0 {
			svc.config.Hooks.Wake(district)
		}
		if err := svc.advancePast(ctx, next.ChangedAt); err != nil {
			return configLogUpdate{}, err
		}
		return configLogUpdate{District: district, Records: len(records), Position: next.Position}, nil
	}

	return configLogUpdate{}, errs.New(errs.ErrConflict, "too many people are changing the configuration of “%s” at once", district).
		WithHint("try again")
}

// putItems writes items that need no new record, for example because the configuration log has their hashes already.
func (svc *Service) putItems(ctx context.Context, district string, items []store.Item) error {
	if len(items) == 0 {
		return nil
	}
	return errmap.Wrap(kv.Write(ctx, svc.Store, district, items...))
}

// AppendEvidence appends audit records to a district's configuration log, attributed to the given author. Such records
// note an event, such as the issue of a token, without changing the district's organisation.
//
// The callback creates the records from the log's current state. It is called again if another writer appends first.
func (svc *Service) AppendEvidence(
	ctx context.Context, district, by string, build func(*configlog.State) ([]configlog.Record, error),
) error {
	_, err := svc.AppendToConfigLog(ctx, district, func(
		state *configlog.State, now time.Time,
	) ([]configlog.Record, error) {
		records, err := build(state)
		if err != nil {
			return nil, err
		}
		return state.RecordsForEvidence(records, by, now)
	})
	return err
}

// Trees returns the current Merkle trees of a district's two logs: the log of case entries and the configuration log.
// Auditors' checkpoints and proofs are built from these trees. isAuditCopy is true if the store is a read-only copy
// made for auditors. Trees returns ErrNotFound for an unknown district.
func (svc *Service) Trees(ctx context.Context, district string) (trees *logtree.Trees, isAuditCopy bool, err error) {
	if store.CheckItems(district, nil) != nil { // not a valid district name in any store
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

// ConfigLogChanges returns the full history of a district's configuration, oldest change first.
func (svc *Service) ConfigLogChanges(ctx context.Context, district string) ([]configlog.Change, error) {
	records, err := svc.Node.ConfigLogs.Records(ctx, district, 0)
	return configlog.Changes(records), errmap.Wrap(err)
}

// configLogUpdate describes the result of appending to one district's configuration log.
type configLogUpdate struct {
	District string
	// Records is the number of records appended, or 0 if nothing changed. Position is the number of the log's last
	// record afterwards.
	Records  int
	Position int64
}

// configLogToChange returns the latest state of a district's configuration log, checked against the store so that a
// change can be based on it. For a district that does not exist yet, it returns an empty log instead of an error.
func (svc *Service) configLogToChange(ctx context.Context, district string) (*configlog.State, error) {
	state, err := svc.Node.ConfigLogs.Refresh(ctx, district)
	if errors.Is(err, directory.ErrNoDistrict) {
		empty := svc.Node.ConfigLogs.Empty(district)
		empty.Virtual = svc.IsVirtual
		return empty, nil
	}
	return state, errmap.Wrap(err)
}

// RetryConflicts calls the change function, and retries while it returns ErrConflict. It makes at most
// [concurrent.Retries] attempts, and returns the result of the last attempt. The function must read its input again on
// each attempt.
func RetryConflicts(change func() error) (err error) {
	for range concurrent.Retries {
		err = change()
		if !errors.Is(err, errs.ErrConflict) {
			break
		}
	}
	return err
}

// jsonOf returns v as JSON. It ignores errors, so v must be plain data that can always be encoded.
func jsonOf(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}
