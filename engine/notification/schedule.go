package notification

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// schedule tracks when each district needs its next [round], which is one background pass that sends its officers'
// notifications. It also limits how much is sent concurrently. It is kept only in memory, because losing it merely
// makes the next rounds run earlier.
type schedule struct {
	rounds    sync.Map // district → *time.Time of its next round; due now if absent
	quietAt   sync.Map // district → time.Time when it was last skipped for having nothing to send
	failedAt  sync.Map // officerKey → failures, the times of the officer's failed notifications
	workSlots sync.Map // district → chan struct{}; allows one message to an applicant at a time

	roundSlots chan struct{} // a semaphore with maxRounds slots
}

type officerKey struct{ district, officer string }

// failures holds the times of the first and last attempt in a series of consecutive failed notifications.
type failures struct{ first, last time.Time }

// runRounds is the background job that sends officers' notifications. It starts a [round] for each district that is
// due, and waits for the rounds to finish. It never asks the scheduler for an immediate rerun, so its first result is
// always false.
//
// Nothing is sent while the engine distrusts the system clock, as after the clock has jumped. With the system clock, up
// to maxRounds rounds run concurrently. With a virtual clock they run one at a time, so that simulations are
// repeatable.
func (nf *notifier) runRounds(ctx context.Context) (again bool, err error) {
	now, err := nf.Node.Clock.Now(ctx)
	if err != nil {
		return false, nil // clock failures are reported elsewhere
	}
	names, err := nf.Node.Directory.Names(ctx)
	if err != nil {
		return false, errmap.Wrap(err)
	}

	// nf.rounds holds the time of each district's next round. Advance that time before starting, so that a concurrent
	// call of this job skips these districts.
	regular := new(now.Add(roundInterval))
	due := slices.DeleteFunc(names, func(district string) bool {
		next, ok := nf.rounds.Load(district)
		return ok && next.(*time.Time).After(now)
	})
	for _, district := range due {
		nf.rounds.Store(district, regular)
	}

	quiet := nf.quietAmong(ctx, due)
	var rounds sync.WaitGroup
	failures := make([]error, len(due))
	for i, district := range due {
		// Skip a district that has nothing to send. Note the time, so that its officers do not get their morning digest
		// later in the day; see wasQuiet.
		if quiet[district] {
			nf.quietAt.Store(district, now)
			continue
		}

		nf.roundSlots <- struct{}{}
		rounds.Go(func() {
			defer func() { <-nf.roundSlots }()
			r := &round{notifier: nf, districtID: district, next: *regular}
			if err := r.run(ctx); err != nil {
				r.next = now.Add(time.Minute) // retry soon, but not at every poll
				failures[i] = fmt.Errorf("%s: %w", district, err)
			}

			// If news arrived during the round, the district was deleted from nf.rounds to make it due again at once.
			// Use CompareAndSwap, so as not to undo that.
			nf.rounds.CompareAndSwap(district, regular, &r.next)
		})
		if nf.Districts.IsVirtual {
			rounds.Wait()
		}
	}

	rounds.Wait()
	return false, errors.Join(failures...)
}

// quietAmong returns the set of the given districts that certainly have no notifications to send. The caller skips
// those districts, which saves loading their configuration.
//
// A district is quiet if it has never had a case, has merged into another district, or has been relocated to another
// database. A district with a waiting security alert is never quiet. The set may be incomplete or nil, which costs only
// some unnecessary work.
func (nf *notifier) quietAmong(ctx context.Context, districts []string) map[string]bool {
	// This search reads the alerts of the whole store, which is not worthwhile for only a few districts.
	if len(districts) <= directory.FewDistricts {
		return nil
	}

	// Ignore the errors: an unreadable district is missing from these lists, and so is not treated as quiet.
	logs, _ := nf.Node.Districts.Logs(ctx, districts...)
	metadata, _ := nf.Node.Districts.ListMetadata(ctx, logs)
	hasEmptyLog := map[string]bool{}
	for _, district := range logs {
		hasEmptyLog[district.Name] = district.Log == 0
	}

	quiet := map[string]bool{}
	for _, meta := range metadata {
		// An empty log does not prove that the district has no cases. It may have taken over other districts
		// (meta.Continues), whose cases stay in their old logs.
		hasNoCases := hasEmptyLog[meta.District] && len(meta.Continues) == 0
		if meta.ContinuedBy != "" || meta.HasLeft || hasNoCases {
			quiet[meta.District] = true
		}
	}
	if len(quiet) == 0 { // no need to read the alerts, which can only shrink the set
		return nil
	}

	alerts, err := nf.Districts.Items(ctx, kv.Alert, "")
	if err != nil { // any district may have an alert to send
		return nil
	}
	for _, item := range alerts {
		delete(quiet, item.District)
	}
	return quiet
}
