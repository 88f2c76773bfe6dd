package engine

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

const (
	// pollsPerScan is how often a running engine reads the webhooks and the parked cases although no
	// change was announced, to find the cases that a dead engine has parked.
	pollsPerScan = 30
	// handlerGrace is how long a handler has to return once its context has ended.
	handlerGrace = time.Second
)

var subscriptionName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)
})

const (
	// taskPrefix begins the name of a worker's subscription.
	taskPrefix = "task:"
	// maxTaskRuns is how often in a row a task is run again because somebody changed its case meanwhile.
	maxTaskRuns = 3
)

// On subscribes a handler to the entries of all cases in all districts: moves, warnings, overdue
// limits, and also take-backs and corrections, whose Entry.TakesBack names what they undo. An event
// has no personal values or reasons. It is in Config.Language, and names the findings that its entry
// proves. It may be of a confidential case; see Event.IsConfidential.
//
// The name identifies a durable subscription, and has up to 64 letters, digits, dots, hyphens and
// underscores. A new subscription starts with the next commit. An existing one resumes where it
// stopped, so no event is missed while the program is down. Handlers are called by [Engine.Run],
// [Engine.RunOnce] and [Engine.Advance], and must call none of them. Engines that share a store
// divide the districts of a name among those that have subscribed to it.
//
// Each event is delivered at least once, and those of a case in order. After a crash a case may begin
// again at an earlier event; a repeat has the same Event.ID. Handlers that take more than a few
// milliseconds run for up to 32 cases at a time, except on a virtual clock.
//
// After a restore or a failover, the handler gets an event that has only ID, District, Position and NewEpoch: the
// entries that it has seen after that position of the district's log are lost. No later entry of the district is
// delivered until the handler has accepted that event. It cannot be rejected: an [errs.RejectedError] pauses the subscription.
//
// The handler's result decides what happens next:
//
//   - nil accepts the event.
//   - An [errs.UnreachableError] pauses the whole subscription, and parks the cases that have events meanwhile.
//   - An [errs.RejectedError] makes the event a dead letter, which the case shows. The case's later events follow.
//   - Any other error, a panic, or outlasting Config.HandlerTimeout parks only this case.
//
// The event of a parked case is retried with exponential backoff from 5 seconds to an hour, and is never dropped.
// Its later events wait. [Engine.Health] lists parked cases and dead letters, and [Engine.Retry] tries them at
// once. The error's text is stored, and goes as it is to Config.Log and Health, so it must hold no personal data.
//
// No handler is called for a district that awaits approval after a restore; see package backup. Its
// events wait, and are delivered after the approval.
//
// A malformed name is an ErrInvalid, and a name already subscribed on this engine an ErrConflict.
func (e *Engine) On(ctx context.Context, name string, h func(context.Context, view.Event) error) error {
	if err := checkSubscription(name, h == nil); err != nil {
		return err
	}
	if err := e.node.Subscriptions.Begin(ctx, name); err != nil {
		return errmap.Wrap(err)
	}
	return e.subscribe(&subscription.Subscription{Name: name, WantsEpochs: true, Handle: func(ctx context.Context, d subscription.Delivery) error {
		return e.callHandler(ctx, name, d, func(ctx context.Context) error {
			event, err := e.eventOf(ctx, d, true)
			if err != nil {
				return err
			}
			return e.districts.Send(ctx, name, func() error { return districts.InsistOnEpoch(d, h(ctx, event)) })
		})
	}})
}

func checkSubscription(name string, lacksHandler bool) error {
	switch {
	case !subscriptionName().MatchString(name):
		return errs.New(ErrInvalid, "«%s» is not a valid name", name).
			WithHint("use 1 to 64 letters, digits, dots, hyphens or underscores")
	case lacksHandler:
		return errs.New(ErrInvalid, "«%s» has no handler", name)
	}
	return nil
}

// subscribe adds a subscription to the engine.
func (e *Engine) subscribe(s *subscription.Subscription) (err error) {
	e.node.Subscriptions.Change(func(all map[string]*subscription.Subscription) {
		if all[s.Name] != nil {
			err = errs.New(ErrConflict, "«%s» already has a handler", s.Name)
			return
		}
		all[s.Name] = s
	})
	e.scans.subscribed.Add(1)
	return err
}

// eventOf describes a delivered entry with its case as it was then, so that a repeat says the same.
// Without names, officers appear by their ids.
func (e *Engine) eventOf(ctx context.Context, delivery subscription.Delivery, withNames bool) (event view.Event, err error) {
	ctx, q, err := e.Operator().begin(ctx)
	if err != nil {
		return view.Event{}, err
	}
	if delivery.Epoch != nil {
		district, err := q.District(ctx, delivery.District)
		if err != nil {
			return view.Event{}, err
		}
		return district.EpochEvent(*delivery.Epoch), nil
	}
	j, err := e.node.Subscriptions.JournalUpTo(ctx, delivery)
	if err != nil {
		return view.Event{}, errmap.Wrap(err)
	}
	entry := &j.Entries[len(j.Entries)-1]
	district, err := q.District(ctx, delivery.District)
	if err != nil {
		return view.Event{}, err
	}
	if !withNames {
		district.Names = &presenter.Names{District: district.Names.District}
	}
	err = j.WithHistory(district.Register, func(h *history.History) error {
		d := &presenter.Case{District: district, File: h.Case, Machine: h.Machine, Number: j.Number, Now: entry.At, Entries: j.Entries, History: h}
		if err := q.addProcedure(ctx, d); err != nil {
			return err
		}
		event = d.Event(entry, delivery.Position)
		// After a restore another entry may get the same sequence number, but not the same hash.
		event.ID = fmt.Sprintf("%s_%s_%d_%x", delivery.District, delivery.Case, delivery.Seq, delivery.Hash[:4])
		event.Findings = d.Proved()
		event.BeyondCalendar = h.Case.BeyondCalendar()
		x := &event.Entry // the handler may change what it gets, and the entry is cached
		x.Lacks = slices.Clone(x.Lacks)
		x.Slips = slices.Clone(x.Slips)
		x.Cites = slices.Clone(x.Cites)
		event.ParentKey, err = q.parentKey(ctx, h.Case)
		return err
	})
	return event, errmap.Wrap(err)
}

// parentKey returns the key of a case's parent. It returns "" if there is none, or the parent is in another database.
func (c *call) parentKey(ctx context.Context, f *casefile.Case) (string, error) {
	if f.Parent.Case == "" {
		return "", nil
	}
	parent, err := c.loadCase(ctx, record.CaseKey(f.Parent.District, f.Parent.Case))
	if errors.Is(err, ErrNotFound) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return parent.Key, nil
}

// callHandler calls a handler of the program, which may panic, end its goroutine or never return. A goroutine
// for each call would be simpler, but costs as much as the event.
func (e *Engine) callHandler(outer context.Context, name string, d subscription.Delivery, h func(context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(outer, e.config.HandlerTimeout)
	defer cancel()
	start := time.Now()
	var isOver atomic.Bool
	abandon := func(failure error) {
		if !isOver.Swap(true) {
			e.reportDelivery(ctx, name, d, start, failure, outer.Err() != nil)
			d.Abandon(failure)
		}
	}
	unwatch := context.AfterFunc(ctx, func() {
		time.AfterFunc(min(handlerGrace, e.config.HandlerTimeout), func() { abandon(fmt.Errorf("the handler did not return: %w", ctx.Err())) })
	})
	defer unwatch()
	hasReturned := false
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		} else if !hasReturned {
			go abandon(errors.New("the handler ended its goroutine"))
			return
		}
		if isOver.Swap(true) {
			runtime.Goexit() // it was abandoned
		}
		e.reportDelivery(ctx, name, d, start, err, outer.Err() != nil)
	}()
	err = h(ctx)
	hasReturned = true
	return err
}

// reportDelivery reports the call of a handler to Config.Observe, and its failure to Config.Log unless the
// engine has interrupted it.
func (e *Engine) reportDelivery(ctx context.Context, name string, d subscription.Delivery, start time.Time, err error, isInterrupted bool) {
	if !subscription.WasTried(err) {
		return
	}
	if e.config.Observe != nil {
		e.config.Observe(Observation{
			Context: ctx, Kind: ObservedDelivery, Name: name, District: d.District, Case: d.Case.String(), Seq: d.Seq,
			Attempt: d.Attempt, Start: start, Duration: time.Since(start), Err: err,
		})
	}
	if err == nil || isInterrupted {
		return
	}
	log := e.config.Log.With("subscription", name, "district", d.District, "case", d.Case.String(), "seq", d.Seq, "attempt", d.Attempt, "error", err)
	if errors.Is(err, subscription.ErrRejected) {
		log.WarnContext(ctx, "a message was rejected and will not be retried")
	} else {
		log.WarnContext(ctx, "a message was not delivered, and is kept for another attempt")
	}
}

// Retry resumes a paused subscription on any engine, and schedules its parked cases and dead letters for an
// immediate retry. A case with a dead letter restarts at the rejected event. name is the name given to
// [Engine.On], or the task of [Engine.Work]. Running engines retry within Config.Poll. If this engine is not
// running, it retries its own subscription before it returns. It is not an error if there is nothing to retry.
func (e *Engine) Retry(ctx context.Context, name string) error {
	parked, parkedErr := e.districts.Parked(ctx, "")
	letters, lettersErr := e.districts.DeadLetters(ctx, "")
	if err := cmp.Or(parkedErr, lettersErr); err != nil {
		return errmap.Wrap(err)
	}
	logs := map[string][]string{} // by subscription
	for _, p := range parked {
		logs[p.Subscription] = append(logs[p.Subscription], p.District)
	}
	for _, l := range letters {
		logs[l.Subscription] = append(logs[l.Subscription], l.District)
	}
	for _, subscription := range []string{name, taskPrefix + name} {
		if slices.Sort(logs[subscription]); len(logs[subscription]) == 0 {
			continue
		}
		if err := e.districts.Retry(ctx, subscription, slices.Compact(logs[subscription])); err != nil {
			return err
		}
	}
	if err := e.announceSubscriptions(ctx); err != nil || e.node.Health.IsRunning() {
		return err
	}
	return e.runSubscriptions(ctx)
}

// ownParked returns the parked cases of this engine's subscriptions, in the districts that answer.
func (e *Engine) ownParked(ctx context.Context) ([]subscription.Parked, error) {
	subs := e.node.Subscriptions.All()
	if len(subs) == 0 {
		return nil, nil
	}
	all, err := e.districts.Parked(ctx, "")
	_, err = directory.Missing(err)
	return slices.DeleteFunc(all, func(p subscription.Parked) bool { return subs[p.Subscription] == nil }), errmap.Wrap(err)
}

// undelivered describes the failed cases and the dead letters of this engine's subscriptions, in the districts that
// answer.
func (e *Engine) undelivered(ctx context.Context) (parked, rejected []view.Parked, err error) {
	all, err := e.ownParked(ctx)
	subs := e.node.Subscriptions.All()
	if err != nil || len(subs) == 0 {
		return nil, nil, err
	}
	for _, p := range all {
		if p.HasFailed() {
			parked = append(parked, districts.DescribeParked(p, e.config.Language))
		}
	}
	letters, err := e.districts.DeadLetters(ctx, "")
	for _, l := range letters {
		if subs[l.Subscription] != nil {
			rejected = append(rejected, districts.DescribeDeadLetter(l, e.config.Language))
		}
	}
	_, err = directory.Missing(err)
	return parked, rejected, errmap.Wrap(err)
}

// rejectedSince returns since when a subscription or a webhook has a dead letter about a case, or nil.
func (c *call) rejectedSince(ctx context.Context, k store.Key) (since *time.Time, err error) {
	subscriptions, err := kv.Rejecter.Items(ctx, c.store, k.District)
	for _, s := range subscriptions {
		wanted := subscription.DeadLetter{Subscription: s.Name, Case: k.Case}
		l, found, err := kv.Get[subscription.DeadLetter](ctx, c.store, kv.DeadLetter, k.District, wanted.Name())
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if age := c.now.Sub(l.Since); found && 0 <= age && age < subscription.DeadLetterAge && (since == nil || l.Since.Before(*since)) {
			since = &l.Since
		}
	}
	return since, errmap.Wrap(err)
}

// scanSchedule decides when a running engine scans its subscriptions.
type scanSchedule struct {
	polls      atomic.Int64 // calls of scanIfChanged while the engine runs
	subscribed atomic.Int64 // calls of subscribe
	last       atomic.Pointer[scanMark]
}

// scanMark is what a scan is based on. Another scan is due when any part of it changes.
type scanMark struct {
	announced  string // the value in kv.SubscriptionsChanged
	subscribed int64
	period     int64 // of pollsPerScan polls
}

// announceSubscriptions tells running engines to scan.
func (e *Engine) announceSubscriptions(ctx context.Context) error {
	return errmap.Wrap(kv.SubscriptionsChanged.PutBytes(ctx, e.store, kv.WholeStore, "", []byte(rand.Text())))
}

// scanIfChanged is the job that scans subscriptions. A running engine calls it in every poll, so it then
// scans only after a change, and once in pollsPerScan calls.
func (e *Engine) scanIfChanged(ctx context.Context) (again bool, err error) {
	if !e.hasSubscriptions() {
		return false, nil
	}
	if !e.node.Health.IsRunning() {
		return false, e.scanSubscriptions(ctx)
	}
	announced, _ := kv.SubscriptionsChanged.Bytes(ctx, e.store, kv.WholeStore, "") // the node reports a store that does not answer
	mark := scanMark{string(announced), e.scans.subscribed.Load(), e.scans.polls.Add(1) / pollsPerScan}
	if last := e.scans.last.Load(); last != nil && *last == mark {
		return false, nil
	}
	err = e.scanSubscriptions(ctx)
	if _, failure := directory.Missing(err); failure == nil {
		e.scans.last.Store(&mark)
	}
	return false, err
}

func (e *Engine) hasSubscriptions() bool {
	return e.hooks.Scans() || len(e.node.Subscriptions.All()) > 0
}

// scanSubscriptions reads what other engines may have stored about the subscriptions of this one.
func (e *Engine) scanSubscriptions(ctx context.Context) error {
	hookErr := e.hooks.Scan(ctx)
	if len(e.node.Subscriptions.All()) == 0 {
		return hookErr
	}
	all, err := e.districts.Parked(ctx, "")
	e.node.Subscriptions.NoteParked(all)
	return cmp.Or(hookErr, err)
}

// runSubscriptions calls the handlers until they have nothing left to do.
func (e *Engine) runSubscriptions(ctx context.Context) error {
	if !e.hasSubscriptions() {
		return nil
	}
	scanErr := e.scanSubscriptions(ctx)
	_, err := e.node.Subscriptions.RunOnce(ctx)
	return errmap.Wrap(errors.Join(scanErr, err))
}
