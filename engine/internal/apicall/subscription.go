package apicall

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/runtime/subscription"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// pollsPerScan is the number of polls after which a running engine reloads the webhooks and the failed deliveries, even
// if no change was announced. This finds the retries that a crashed engine has left behind.
const pollsPerScan = 30

// Subscribe registers a subscription, so that the engine delivers events to its handler. It returns ErrConflict if a
// subscription with the same name exists.
func (e *Engine) Subscribe(sub *subscription.Subscription) (err error) {
	e.Node.Subscriptions.Change(func(all map[string]*subscription.Subscription) {
		if all[sub.Name] != nil {
			err = errs.New(errs.ErrConflict, "the subscription “%s” already has a handler; use another name", sub.Name)
			return
		}
		all[sub.Name] = sub
	})

	e.scans.subscribed.Add(1) // forces a scan at the next poll
	return err
}

// scanSchedule holds the state that [Engine.scanIfChanged] uses to decide when to reload the stored state of event
// subscriptions.
type scanSchedule struct {
	polls      atomic.Int64 // number of calls of scanIfChanged while the engine runs
	subscribed atomic.Int64 // number of calls of Subscribe
	last       atomic.Pointer[scanMark]
}

// scanMark lets [Engine.scanIfChanged] tell when to reload (scan) the stored state of event subscriptions. A scan is
// due when any field differs from its value at the last scan. Each call of [Engine.Subscribe] increments the field
// "subscribed".
type scanMark struct {
	announced  string // the value of kv.SubscriptionsChanged, which any engine changes to request a scan
	subscribed int64
	period     int64 // the number of polls divided by pollsPerScan
}

// scanIfChanged is the background job that reloads (scans) the stored state of event subscriptions, such as webhooks
// and pending retries. A running engine calls it at every poll. To save reads, it scans only in three situations: the
// subscriptions have changed, the last scan failed, or another pollsPerScan polls have passed.
//
// It always returns false, meaning that the job does not ask for an extra run.
func (e *Engine) scanIfChanged(ctx context.Context) (again bool, err error) {
	if !e.hasSubscriptions() {
		return false, nil
	}
	// If the background loop is not running, there is no later poll to catch up, so always scan.
	if !e.Node.Health.IsRunning() {
		return false, e.scanSubscriptions(ctx)
	}

	// The mark shows whether a scan is due. It changes when any engine announces a change through the store, when
	// Subscribe is called here, and every pollsPerScan polls. Ignore a read error, because the node already reports an
	// unreachable store.
	announced, _ := kv.SubscriptionsChanged.Bytes(ctx, e.Store, kv.WholeStore, "")
	mark := scanMark{
		announced:  string(announced),
		subscribed: e.scans.subscribed.Load(),
		period:     e.scans.polls.Add(1) / pollsPerScan,
	}
	if last := e.scans.last.Load(); last != nil && *last == mark {
		return false, nil
	}

	// Treat the scan as done even if some districts were unreachable. Otherwise one district's outage would make every
	// poll scan all the others. After any other error, the next poll scans again.
	err = e.scanSubscriptions(ctx)
	if _, failure := directory.Missing(err); failure == nil {
		e.scans.last.Store(&mark)
	}
	return false, err
}

func (e *Engine) hasSubscriptions() bool {
	return e.Hooks.Scans() || len(e.Node.Subscriptions.All()) > 0
}

// scanSubscriptions reloads the stored state of event subscriptions, because other engines on the same database may
// have changed it. First the plugins reload their subscriptions, such as webhooks. Then it reads which cases have a
// delivery that is waiting for a retry.
func (e *Engine) scanSubscriptions(ctx context.Context) error {
	hookErr := e.Hooks.Scan(ctx)
	if len(e.Node.Subscriptions.All()) == 0 {
		return hookErr
	}

	parked, err := e.Deliveries.Parked(ctx, "")
	e.Node.Subscriptions.NoteParked(parked)
	return cmp.Or(hookErr, err)
}

// RunSubscriptions delivers pending events to the subscriptions' handlers, and runs the tasks that are due. It returns
// when nothing more can be done now.
func (e *Engine) RunSubscriptions(ctx context.Context) error {
	if !e.hasSubscriptions() {
		return nil
	}
	scanErr := e.scanSubscriptions(ctx)
	for {
		_, deliverErr := e.Node.Subscriptions.RunOnce(ctx)
		ran, taskErr := e.Tasks.RunOnce(ctx)
		if err := errors.Join(deliverErr, taskErr); err != nil || !ran {
			return errmap.Wrap(errors.Join(scanErr, err))
		}
	}
}
