package scheduler

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/node/summary"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// acceptedFrom returns the first instant, not before the request m, at which the child's district runs
// a version of the child's procedure that applies. It returns zero if there is none yet. An opinion
// is never adopted, so the parent's own district accepts it at once, and another when it has consented.
func (co *Courier) acceptedFrom(ctx context.Context, m *Message, req *casefile.ChildRequest) (time.Time, error) {
	from := m.Entry.At
	if isOpinion(req.Procedure) && !req.InOtherDistrict {
		return from, nil
	}
	if isOpinion(req.Procedure) {
		return co.registers.ConsentedFrom(ctx, m.From.District, req, from)
	}
	state, err := co.registers.Get(ctx, req.District)
	if err != nil && !errors.Is(err, directory.ErrNoDistrict) {
		return time.Time{}, err
	}
	if err == nil && !state.HasLeft() {
		if begins, err := co.appliesFrom(ctx, state, req.Procedure, directory.AfterLastRecord(state, from)); err != nil || !begins.IsZero() && !begins.After(from) {
			return from, err
		}
	}
	state, err = co.registers.Refresh(ctx, req.District) // perhaps it was recorded since the register was read
	if errors.Is(err, directory.ErrNoDistrict) || err == nil && state.HasLeft() {
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	for at := directory.AfterLastRecord(state, from); ; {
		begins, err := co.appliesFrom(ctx, state, req.Procedure, at)
		next := state.Timeline.NextChange(at)
		switch {
		case err != nil || !begins.IsZero() && !begins.After(at):
			return at, err
		case !begins.IsZero() && (next.IsZero() || !begins.After(next)):
			return co.ifReached(ctx, req.District, begins)
		case next.IsZero():
			return next, nil
		}
		at = next.Add(calendar.Tick)
	}
}

// appliesFrom returns when the version that a district runs at an instant begins to apply, or zero
// if it runs none.
func (co *Courier) appliesFrom(ctx context.Context, state *register.State, procedure string, at time.Time) (time.Time, error) {
	version := state.Timeline.At(at).Version(procedure)
	if version == 0 {
		return time.Time{}, nil
	}
	p, err := co.machines.Find(ctx, procedure, version)
	if err != nil || p.Legal.From == 0 {
		return time.Unix(0, 0), err
	}
	return state.LatestCalendar().Midnight(p.Legal.From), nil
}

// ifReached returns an instant if it has come. Otherwise it returns zero, and has the deferred
// children of a district tried again then.
func (co *Courier) ifReached(ctx context.Context, district string, at time.Time) (time.Time, error) {
	now, err := co.clock.Now(ctx)
	if err != nil || !at.After(now) {
		return at, err
	}
	co.workers.get(district).expectChildren(at)
	return time.Time{}, nil
}

// deferredChild is the value of an item of [kv.Child]: the entry that requested the child.
type deferredChild struct {
	District string    `json:"district"`
	Case     uuid.UUID `json:"case"`
	Seq      int64     `json:"seq"`
}

// deferChild remembers a child that cannot be opened yet.
func (co *Courier) deferChild(ctx context.Context, m *Message, req *casefile.ChildRequest) error {
	err := kv.Child.Put(ctx, co.store, req.District, req.ID, deferredChild{m.From.District, m.From.Case, m.Entry.Seq})
	if errors.Is(err, store.ErrReadOnly) { // a projection keeps no items
		return nil
	}
	if err != nil {
		return err
	}
	// The procedure may have been recorded meanwhile, by someone who did not see the item.
	at, err := co.acceptedFrom(ctx, m, req)
	if err != nil || at.IsZero() {
		return err
	}
	return co.openDeferredChildren(ctx, req.District)
}

// openDeferredChildren opens the deferred children that a district can take now, and
// removes their items.
func (co *Courier) openDeferredChildren(ctx context.Context, district string) error {
	items, err := kv.Child.Items(ctx, co.store, district)
	if err != nil {
		return err
	}
	var errs []error
	for _, item := range items {
		if err := co.openDeferredChild(ctx, item); err != nil {
			errs = append(errs, fmt.Errorf("child %s: %w", item.Name, err))
		}
	}
	return errors.Join(errs...)
}

func (co *Courier) openDeferredChild(ctx context.Context, item store.Item) error {
	d, err := kv.Decode[deferredChild](item)
	if err != nil {
		return err
	}
	m := Message{From: store.Key{District: d.District, Case: d.Case}}
	for rec, err := range co.store.Journal(ctx, d.District, d.Case, d.Seq-1) {
		if err != nil {
			return err
		}
		if m.Entry, err = record.DecodeEntry(rec); err != nil {
			return err
		}
		break
	}
	if i := slices.IndexFunc(m.Entry.ChildRequests, func(req casefile.ChildRequest) bool { return req.ID == item.Name }); i >= 0 {
		req := &m.Entry.ChildRequests[i]
		at, err := co.acceptedFrom(ctx, &m, req)
		if err != nil || at.IsZero() {
			return err
		}
		if err := co.openChild(ctx, &m, req); err != nil {
			return err
		}
		if err := co.redeliver(ctx, &m, req, at); err != nil {
			return err
		}
	}
	return kv.Child.Delete(ctx, co.store, item.District, item.Name)
}

// redeliver gives a deferred child, which was opened at an instant, what its parent has told its children since the
// request m. The child must exist already, so that later messages reach it by themselves. Exclusions come first,
// because the officer can read the child until then.
func (co *Courier) redeliver(ctx context.Context, m *Message, req *casefile.ChildRequest, at time.Time) error {
	child, err := record.RelativeKey(m.From, req.District, req.ID)
	if err != nil {
		return err
	}
	journal, _, _, err := co.cases.ReadJournal(ctx, m.From)
	if err != nil {
		return err
	}
	later := slices.DeleteFunc(journal, func(e casefile.Entry) bool { return e.Seq <= m.Entry.Seq })
	for i := range later {
		e := &later[i]
		if e.At = calendar.Later(e.At, at); e.Kind == casefile.Excluded {
			if _, err := co.PassExclusion(ctx, m.From, e); err != nil {
				return err
			}
		}
	}
	for _, e := range later {
		if i := slices.IndexFunc(e.Notices, func(notice casefile.ChildNotice) bool { return notice.ID == req.ID }); i >= 0 {
			if err := co.notifyChild(ctx, &Message{From: m.From, Entry: e}, &e.Notices[i]); err != nil {
				return err
			}
		}
	}
	_, err = co.sendCorrections(ctx, m.From, child, math.MaxInt64, at)
	return err
}

// retryChildren opens the deferred children whose version has begun to apply. No record tells of
// that. This node may not know what another has deferred, so it also looks from time to time.
func (s *Scheduler) retryChildren(ctx context.Context, w *districtWorker, now time.Time) error {
	w.mu.Lock()
	isDue := w.childrenAreDue(now)
	if isDue {
		w.childrenDue = time.Time{}
	}
	w.mu.Unlock()
	if !isDue && now.Sub(w.childrenTriedAt).Abs() < summary.RenewalInterval {
		return nil
	}
	if err := s.courier.openDeferredChildren(ctx, w.district); err != nil {
		w.expectChildren(now)
		return err
	}
	w.childrenTriedAt = now
	return nil
}
