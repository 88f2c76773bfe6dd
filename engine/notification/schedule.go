package notification

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
)

// schedule says when this engine runs rounds. It is only kept in memory, because losing it merely
// makes that work happen earlier.
type schedule struct {
	rounds    sync.Map // the *time.Time of the next round, by district; a district without one is due
	quietAt   sync.Map // the time.Time at which a round was last skipped, by district
	failedAt  sync.Map // the failures of an officer's notifications, by officerKey
	workSlots sync.Map // a chan struct{} that is full while an applicant is being informed, by district

	roundSlots chan struct{} // a semaphore of maxRounds slots
}

type officerKey struct{ district, officer string }

// failures are the first and the last of the failed attempts in a row.
type failures struct{ first, last time.Time }

// runRounds is the background job that runs the rounds that are due. No round is due while the system clock is not
// trusted. On a virtual clock the rounds run one after the other, so that a scenario runs the same way every time.
func (nf *notifier) runRounds(ctx context.Context) (again bool, err error) {
	now, err := nf.Node.Clock.Now(ctx)
	if err != nil {
		return false, nil // the node reports a failing clock
	}
	names, err := nf.Node.Directory.Names(ctx)
	if err != nil {
		return false, errmap.Wrap(err)
	}

	// Schedule the next regular round at once, so that another call of this job finds these districts not due.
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
		// The time is noted so that a round later in the day does not take itself for the morning's; see wasQuiet.
		if quiet[district] {
			nf.quietAt.Store(district, now)
			continue
		}

		nf.roundSlots <- struct{}{}
		rounds.Go(func() {
			defer func() { <-nf.roundSlots }()
			r := &round{notifier: nf, districtID: district, next: *regular}
			if err := r.run(ctx); err != nil {
				r.next = now.Add(time.Minute) // sooner than the regular round, but not at every poll
				failures[i] = fmt.Errorf("%s: %w", district, err)
			}

			// A notification that has come meanwhile has deleted the time, and the district must stay due.
			nf.rounds.CompareAndSwap(district, regular, &r.next)
		})
		if nf.Districts.IsVirtual {
			rounds.Wait()
		}
	}

	rounds.Wait()
	return false, errors.Join(failures...)
}

// quietAmong finds districts that cannot have anything to tell, so that their registers need not be read. Those
// are the districts without alerts that have merged into another, have moved to another database, or have no entry
// or predecessor. In doubt, a district is not quiet, which costs only a needless round.
func (nf *notifier) quietAmong(ctx context.Context, districts []string) map[string]bool {
	// The search reads the alerts of the whole store, which does not pay for a few districts.
	if len(districts) <= directory.FewDistricts {
		return nil
	}

	// A district that cannot be read is missing from these lists, and so is not quiet.
	logs, _ := nf.Node.Districts.Logs(ctx, districts...)
	metadata, _ := nf.Node.Districts.ListMetadata(ctx, logs)
	hasEmptyLog := map[string]bool{}
	for _, district := range logs {
		hasEmptyLog[district.Name] = district.Log == 0
	}

	quiet := map[string]bool{}
	for _, meta := range metadata {
		// An empty log is not enough, because a predecessor's cases stay in its own log.
		hasNoCases := hasEmptyLog[meta.District] && len(meta.Continues) == 0
		if meta.ContinuedBy != "" || meta.HasLeft || hasNoCases {
			quiet[meta.District] = true
		}
	}
	if len(quiet) == 0 { // the alerts could only remove districts, so they need not be read
		return nil
	}

	alerts, err := nf.Districts.Items(ctx, kv.Alert, "")
	if err != nil { // any of the districts may have an alert to send
		return nil
	}
	for _, item := range alerts {
		delete(quiet, item.District)
	}
	return quiet
}
