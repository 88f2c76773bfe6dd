package node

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
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// openChild opens a child that m requests, at the instant of the request. If the child's
// district ran no version that applied then, the child is opened at the first instant at
// which it does; until then the parent waits, because a missing child is no answer. A
// child whose opening is refused is reported to the parent as cancelled.
func (n *Node) openChild(ctx context.Context, m *message, req *casefile.ChildRequest) error {
	child, err := record.RelativeKey(m.from, req.District, req.ID)
	if err != nil {
		return err
	}
	if _, err = n.CaseRow(ctx, child); !errors.Is(err, store.ErrNotFound) {
		return err
	}
	at, err := n.acceptedFrom(ctx, m, req)
	if err != nil {
		return n.handleUnopenedChild(ctx, m, req, child, err)
	}
	if at.IsZero() {
		return n.deferChild(ctx, m, req)
	}
	if err := n.createChild(ctx, m.from, child, req, at); err != nil {
		return n.handleUnopenedChild(ctx, m, req, child, err)
	}
	return nil
}

// handleUnopenedChild handles the error err of opening a child. If the child can never be opened, it tells the parent
// that the child is cancelled.
func (n *Node) handleUnopenedChild(ctx context.Context, m *message, req *casefile.ChildRequest, child store.Key, err error) error {
	// The child may exist all the same: the result was lost, or another process opened it.
	if _, err := n.CaseRow(ctx, child); !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if _, refused := errors.AsType[*casefile.Refusal](err); !refused && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	n.Log.WarnContext(ctx, "cannot open a child case",
		"district", m.from.District, "case", m.from.Case.String(), "child", req.Name, "reason", err)
	end := &casefile.ChildEnd{Case: req.ID, Outcome: procedure.Cancelled, At: m.entry.At}
	return n.send(ctx, m.from, &casefile.Command{Event: casefile.EventChildEnded, Actor: casefile.Engine, End: end}, m.entry.At, nil)
}

// createChild executes the opening of a child. A refusal is returned as the error.
func (n *Node) createChild(ctx context.Context, parentKey, key store.Key, req *casefile.ChildRequest, at time.Time) error {
	parent, err := n.readCase(ctx, parentKey)
	if err != nil {
		return err
	}
	private, err := n.Store.Private(ctx, parentKey.District, parentKey.Case)
	if err != nil {
		return err
	}
	cmd := &casefile.Command{Event: casefile.EventOpen, Actor: casefile.Parent, Unit: req.Unit, Documents: req.Documents}
	for i := range req.Data {
		cmd.Inputs = append(cmd.Inputs, req.Data[i].Input())
	}
	child := &casefile.Case{
		ID: req.ID, District: req.District, Applicant: parent.Case.Applicant, Predecessor: casefile.Predecessor{Excluded: req.Excluded},
		Parent: casefile.CaseRef{Case: parent.Case.ID, District: parentKey.District},
	}
	if child.Askers, err = n.askersOf(ctx, parentKey.District, req, at); err != nil {
		return err
	}
	nth := slices.IndexFunc(parent.Case.Children, func(c casefile.Child) bool { return c.ID == req.ID }) + 1
	state, err := n.Districts.Recent(ctx, parentKey.District)
	if err != nil {
		return err
	}
	number := parent.Number.Part(nth)
	if number.Count > 0 {
		number.Series += state.LossBefore(register.EndOfLog).ChildMark(parent.Case.Opened)
	}
	opening := Request{Key: key, At: at, Open: child, Procedure: req.Procedure, Number: number}
	if isOpinion(req.Procedure) {
		opening.Version = parent.Case.Version
	}
	res, err := n.execute(ctx, opening, cmd, private)
	if err == nil && res.Refusal != nil {
		return res.Refusal
	}
	return err
}

// notifyChild tells a child that its parent has ended or was reopened. It does nothing if the child was
// never opened or has ended itself.
func (n *Node) notifyChild(ctx context.Context, m *message, notice *casefile.ChildNotice) error {
	cmd := &casefile.Command{Event: casefile.EventParentEnded, Actor: casefile.Parent, Sender: m.sender()}
	if notice.Reopens {
		cmd.Event = casefile.EventParentReopened
	}
	child, err := record.RelativeKey(m.from, notice.District, notice.ID)
	if err != nil {
		return ignoreNotFound(err)
	}
	if !notice.Reopens { // a child that has ended takes no corrections
		if _, err := n.sendCorrections(ctx, m.from, child, m.entry.Seq, m.entry.At); err != nil {
			return ignoreNotFound(err)
		}
	}
	return ignoreNotFound(n.send(ctx, child, cmd, m.entry.At, nil))
}

// notifyParent tells the parent of m's case how the case ended, that it was reopened, or how it reacted to the
// parent's end. It reports whether there is such a parent to tell.
func (n *Node) notifyParent(ctx context.Context, m *message) (acted bool, err error) {
	loaded, err := n.readCase(ctx, m.from)
	if err != nil || loaded.Case.Parent.Case == "" {
		return false, err
	}
	c, e := loaded.Case, &m.entry
	parent, err := record.RelativeKey(m.from, c.Parent.District, c.Parent.Case)
	if err != nil {
		return false, err
	}
	cmd := &casefile.Command{Actor: casefile.Engine, Sender: m.sender()}
	var private []store.PrivateValue
	switch {
	case e.Kind == casefile.Reopened:
		cmd.Event = casefile.EventChildReopened
	case e.Kind == casefile.Moved && e.Seq != c.EndingSeq(): // it has been undone already
		return false, nil
	case e.Outcome != "":
		cmd.Event = casefile.EventChildEnded
		cmd.End = &casefile.ChildEnd{Case: c.ID, State: c.State, Outcome: c.Outcome, At: e.EffectiveAt(), Data: c.Data, IsSilent: e.IsSilence}
		if e.Kind == casefile.Moved && e.Actor == casefile.Parent {
			cmd.End.Event = e.Event
		}
		if private, err = n.Store.Private(ctx, m.from.District, m.from.Case); err != nil {
			return false, err
		}
	default:
		cmd.Event = casefile.EventChildNotified
		cmd.Reply = &casefile.NoticeReply{Case: c.ID, Event: e.Child.Event}
	}
	return true, n.to(ctx, m, parent.District, func(ctx context.Context) error { return n.send(ctx, parent, cmd, e.At, private) })
}

// passOn gives the values that m corrects to the relatives that have the wrong ones, and reports
// whether there are any. A child that was never opened is skipped.
func (n *Node) passOn(ctx context.Context, m *message) (acted bool, err error) {
	loaded, err := n.readCase(ctx, m.from)
	if err != nil {
		return false, err
	}
	for _, p := range casefile.PassOn(loaded.Machine, loaded.Case, &m.entry) {
		to, err := record.RelativeKey(m.from, p.To.District, p.To.Case)
		if err != nil {
			return acted, err
		}
		err = n.to(ctx, m, to.District, func(ctx context.Context) error {
			_, err := n.sendCorrections(ctx, m.from, to, m.entry.Seq, m.entry.At)
			return err
		})
		if err != nil {
			return acted, err
		}
		acted = true
	}
	return acted, nil
}

// PassExclusion closes the descendants of a case to the officer whom its entry e excludes, and reports whether it has
// children. In another district the same id is somebody else's. A child that is requested later takes the exclusion
// from its request. A child that fails holds up no other. Repeating it changes nothing.
func (n *Node) PassExclusion(ctx context.Context, from store.Key, e *casefile.Entry) (acted bool, err error) {
	own, err := n.readCase(ctx, from)
	if err != nil {
		return false, err
	}
	var errs []error
	for _, ch := range own.Case.Children {
		to, err := record.RelativeKey(from, ch.District, ch.ID)
		if err != nil {
			errs = append(errs, ignoreNotFound(err))
			continue
		}
		if to.District == from.District {
			acted = true
			errs = append(errs, n.excludeFromChild(ctx, to, e))
		}
	}
	return acted, errors.Join(errs...)
}

// excludeFromChild excludes the officer of e from a child and from its descendants, even if the write to the child
// fails. It does nothing if the child was never opened.
func (n *Node) excludeFromChild(ctx context.Context, child store.Key, e *casefile.Entry) error {
	cmd := &casefile.Command{Event: casefile.EventExclude, Actor: casefile.Parent, Officer: e.Officer}
	sendErr := n.send(ctx, child, cmd, e.At, nil)
	_, passErr := n.PassExclusion(ctx, child, e)
	return errors.Join(ignoreNotFound(sendErr), ignoreNotFound(passErr))
}

// catchUp gives the case that m reopens the corrections of its relatives, which it did not take while it had ended.
// It reports whether there are any.
func (n *Node) catchUp(ctx context.Context, m *message) (acted bool, err error) {
	own, err := n.readCase(ctx, m.from)
	if err != nil {
		return false, err
	}
	for _, ref := range own.Case.Relatives() {
		from, err := record.RelativeKey(m.from, ref.District, ref.Case)
		if err != nil {
			return acted, err
		}
		err = n.to(ctx, m, from.District, func(ctx context.Context) error {
			sent, err := n.sendCorrections(ctx, from, m.from, math.MaxInt64, m.entry.At)
			acted = acted || sent
			return err
		})
		if err != nil {
			return acted, err
		}
	}
	return acted, nil
}

// sendCorrections gives a relative the corrections of a case up to the entry last, none of them before the instant
// notBefore, and reports whether there are any. It does nothing if one of the two is a child that was never opened.
//
// It always starts with the first. A case ignores a correction that is older than one which it has taken, so a
// correction that was overtaken would be lost.
func (n *Node) sendCorrections(ctx context.Context, from, to store.Key, last int64, notBefore time.Time) (sent bool, err error) {
	sender, err := n.readCase(ctx, from)
	if err != nil {
		return false, ignoreNotFound(err)
	}
	if _, err := n.CaseRow(ctx, to); err != nil {
		return false, ignoreNotFound(err)
	}
	corrections, err := n.corrections(ctx, from, last)
	if err != nil || len(corrections) == 0 {
		return false, err
	}
	own, err := n.corrections(ctx, to, math.MaxInt64)
	if err != nil {
		return false, err
	}
	private, err := n.Store.Private(ctx, from.District, from.Case)
	if err != nil {
		return false, err
	}
	for _, e := range corrections {
		for _, p := range casefile.PassOn(sender.Machine, sender.Case, &e) {
			if p.To.Case != to.Case.String() {
				continue
			}
			if p.To != sender.Case.Parent { // a parent cannot correct what a child has returned
				p.Data = slices.DeleteFunc(p.Data, func(d casefile.Datum) bool { return isCorrectedAfter(own, d.Name, e.At) })
				p.Documents = slices.DeleteFunc(p.Documents, func(d casefile.Document) bool { return isCorrectedAfter(own, d.Name, e.At) })
			}
			cmd := &casefile.Command{Event: casefile.EventCorrect, Actor: casefile.Engine, Passed: &p}
			if err := n.send(ctx, to, cmd, calendar.Later(e.At, notBefore), private); err != nil {
				return sent, err
			}
			sent = true
		}
	}
	return sent, nil
}

// corrections returns the Corrected entries of a case, up to the entry last.
func (n *Node) corrections(ctx context.Context, k store.Key, last int64) (found []casefile.Entry, err error) {
	_, err = walkJournal(ctx, n.Store, k, last, func(e *casefile.Entry) error {
		if e.Kind == casefile.Corrected {
			found = append(found, *e)
		}
		return nil
	})
	return found, err
}

// isCorrectedAfter reports whether a case has itself corrected a value or a document after an instant.
func isCorrectedAfter(corrections []casefile.Entry, name string, at time.Time) bool {
	return slices.ContainsFunc(corrections, func(e casefile.Entry) bool {
		return e.Child.ID == "" && e.At.After(at) &&
			(slices.ContainsFunc(e.Data, func(d casefile.Datum) bool { return d.Name == name }) ||
				slices.ContainsFunc(e.Documents, func(d casefile.Document) bool { return d.Name == name }))
	})
}

// committedTo returns the values to which an entry commits, under the names that they
// have in the entry. e may be nil.
func committedTo(e *casefile.Entry, values []store.PrivateValue) (found []store.PrivateValue) {
	if e == nil {
		return nil
	}
	add := func(name string, commitment casefile.Commitment) {
		i := slices.IndexFunc(values, func(p store.PrivateValue) bool { return record.Commitment(p.Salt, p.Value) == commitment })
		if i >= 0 {
			found = append(found, store.PrivateValue{Name: name, Salt: values[i].Salt, Value: values[i].Value})
		}
	}
	for _, d := range e.Data {
		if !d.Commitment.IsZero() {
			add(d.Name, d.Commitment)
		}
	}
	for _, d := range e.Documents {
		add(d.Name, d.Commitment)
	}
	return found
}

// acceptedFrom returns the first instant, not before the request m, at which the child's district runs
// a version of the child's procedure that applies. It returns zero if there is none yet. An opinion
// is never adopted, so the parent's own district accepts it at once, and another when it has consented.
func (n *Node) acceptedFrom(ctx context.Context, m *message, req *casefile.ChildRequest) (time.Time, error) {
	from := m.entry.At
	if isOpinion(req.Procedure) && !req.InOtherDistrict {
		return from, nil
	}
	if isOpinion(req.Procedure) {
		return n.consentedFrom(ctx, m.from.District, req, from)
	}
	state, err := n.Districts.Get(ctx, req.District)
	if err != nil && !errors.Is(err, ErrNoDistrict) {
		return time.Time{}, err
	}
	if err == nil && !state.HasLeft() {
		if begins, err := n.appliesFrom(ctx, state, req.Procedure, AfterLastRecord(state, from)); err != nil || !begins.IsZero() && !begins.After(from) {
			return from, err
		}
	}
	state, err = n.Districts.Refresh(ctx, req.District) // perhaps it was recorded since the register was read
	if errors.Is(err, ErrNoDistrict) || err == nil && state.HasLeft() {
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	for at := AfterLastRecord(state, from); ; {
		begins, err := n.appliesFrom(ctx, state, req.Procedure, at)
		next := state.Timeline.NextChange(at)
		switch {
		case err != nil || !begins.IsZero() && !begins.After(at):
			return at, err
		case !begins.IsZero() && (next.IsZero() || !begins.After(next)):
			return n.ifReached(ctx, req.District, begins)
		case next.IsZero():
			return next, nil
		}
		at = next.Add(calendar.Tick)
	}
}

// appliesFrom returns when the version that a district runs at an instant begins to apply, or zero
// if it runs none.
func (n *Node) appliesFrom(ctx context.Context, state *register.State, procedure string, at time.Time) (time.Time, error) {
	version := state.Timeline.At(at).Version(procedure)
	if version == 0 {
		return time.Time{}, nil
	}
	p, err := n.Machines.Find(ctx, procedure, version)
	if err != nil || p.Legal.From == 0 {
		return time.Unix(0, 0), err
	}
	return state.LatestCalendar().Midnight(p.Legal.From), nil
}

// ifReached returns an instant if it has come. Otherwise it returns zero, and has the deferred
// children of a district tried again then.
func (n *Node) ifReached(ctx context.Context, district string, at time.Time) (time.Time, error) {
	now, err := n.Now(ctx)
	if err != nil || !at.After(now) {
		return at, err
	}
	n.workers.get(district).expectChildren(at)
	return time.Time{}, nil
}

// deferredChild is the value of an item of [kv.Child]: the entry that requested the child.
type deferredChild struct {
	District string    `json:"district"`
	Case     uuid.UUID `json:"case"`
	Seq      int64     `json:"seq"`
}

// deferChild remembers a child that cannot be opened yet.
func (n *Node) deferChild(ctx context.Context, m *message, req *casefile.ChildRequest) error {
	err := kv.Child.Put(ctx, n.Store, req.District, req.ID, deferredChild{m.from.District, m.from.Case, m.entry.Seq})
	if errors.Is(err, store.ErrReadOnly) { // a projection keeps no items
		return nil
	}
	if err != nil {
		return err
	}
	// The procedure may have been recorded meanwhile, by someone who did not see the item.
	at, err := n.acceptedFrom(ctx, m, req)
	if err != nil || at.IsZero() {
		return err
	}
	return n.openDeferredChildren(ctx, req.District)
}

// retryChildren opens the deferred children whose version has begun to apply. No record tells of
// that. This node may not know what another has deferred, so it also looks from time to time.
func (n *Node) retryChildren(ctx context.Context, w *districtWorker, now time.Time) error {
	w.mu.Lock()
	isDue := w.childrenAreDue(now)
	if isDue {
		w.childrenDue = time.Time{}
	}
	w.mu.Unlock()
	if !isDue && now.Sub(w.childrenTriedAt).Abs() < renewalInterval {
		return nil
	}
	if err := n.openDeferredChildren(ctx, w.district); err != nil {
		w.expectChildren(now)
		return err
	}
	w.childrenTriedAt = now
	return nil
}

// openDeferredChildren opens the deferred children that a district can take now, and
// removes their items.
func (n *Node) openDeferredChildren(ctx context.Context, district string) error {
	items, err := kv.Child.Items(ctx, n.Store, district)
	if err != nil {
		return err
	}
	var errs []error
	for _, item := range items {
		if err := n.openDeferredChild(ctx, item); err != nil {
			errs = append(errs, fmt.Errorf("child %s: %w", item.Name, err))
		}
	}
	return errors.Join(errs...)
}

func (n *Node) openDeferredChild(ctx context.Context, item store.Item) error {
	d, err := kv.Decode[deferredChild](item)
	if err != nil {
		return err
	}
	m := message{from: store.Key{District: d.District, Case: d.Case}}
	for rec, err := range n.Store.Journal(ctx, d.District, d.Case, d.Seq-1) {
		if err != nil {
			return err
		}
		if m.entry, err = record.DecodeEntry(rec); err != nil {
			return err
		}
		break
	}
	if i := slices.IndexFunc(m.entry.ChildRequests, func(req casefile.ChildRequest) bool { return req.ID == item.Name }); i >= 0 {
		req := &m.entry.ChildRequests[i]
		at, err := n.acceptedFrom(ctx, &m, req)
		if err != nil || at.IsZero() {
			return err
		}
		if err := n.openChild(ctx, &m, req); err != nil {
			return err
		}
		if err := n.redeliver(ctx, &m, req, at); err != nil {
			return err
		}
	}
	return kv.Child.Delete(ctx, n.Store, item.District, item.Name)
}

// redeliver gives a deferred child, which was opened at an instant, what its parent has told its children since the
// request m. The child must exist already, so that later messages reach it by themselves. Exclusions come first,
// because the officer can read the child until then.
func (n *Node) redeliver(ctx context.Context, m *message, req *casefile.ChildRequest, at time.Time) error {
	child, err := record.RelativeKey(m.from, req.District, req.ID)
	if err != nil {
		return err
	}
	journal, _, _, err := n.ReadJournal(ctx, m.from)
	if err != nil {
		return err
	}
	later := slices.DeleteFunc(journal, func(e casefile.Entry) bool { return e.Seq <= m.entry.Seq })
	for i := range later {
		e := &later[i]
		if e.At = calendar.Later(e.At, at); e.Kind == casefile.Excluded {
			if _, err := n.PassExclusion(ctx, m.from, e); err != nil {
				return err
			}
		}
	}
	for _, e := range later {
		if i := slices.IndexFunc(e.Notices, func(notice casefile.ChildNotice) bool { return notice.ID == req.ID }); i >= 0 {
			if err := n.notifyChild(ctx, &message{from: m.from, entry: e}, &e.Notices[i]); err != nil {
				return err
			}
		}
	}
	_, err = n.sendCorrections(ctx, m.from, child, math.MaxInt64, at)
	return err
}
