package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/record"
)

// openChild opens an ordered child at the instant of its order or, where nobody
// could take it then, at the first at which somebody can: until that it waits, open,
// for silence is no answer. A child that its procedure refuses ends at once, as
// cancelled.
func (n *Node) openChild(ctx context.Context, district string, parent uuid.UUID, e *casefile.Entry, o *casefile.ChildRequest) error {
	id, err := uuid.Parse(o.ID)
	if err != nil {
		return fmt.Errorf("child id %q: %w", o.ID, err)
	}
	_, err = n.CaseRow(ctx, o.District, id)
	if err == nil || !errors.Is(err, store.ErrNotFound) {
		return err
	}
	at, err := n.acceptedFrom(ctx, o, e.At)
	if err == nil && at.IsZero() {
		return n.deferChild(ctx, district, parent, e, o)
	}
	if err == nil {
		err = n.createChild(ctx, district, parent, e, o, id, at)
	}
	if err != nil {
		// It may have been opened all the same: by a try whose answer was lost,
		// or by another process.
		if _, look := n.CaseRow(ctx, o.District, id); look == nil || !errors.Is(look, store.ErrNotFound) {
			return look
		}
	}
	var refusal *casefile.Refusal
	if !errors.As(err, &refusal) && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	n.Log.WarnContext(ctx, "a child case could not be opened", "district", district, "case", parent.String(), "child", o.Name, "reason", err)
	end := &casefile.ChildEnd{Case: o.ID, Outcome: procedure.Cancelled, At: e.At}
	return n.send(ctx, district, parent.String(), casefile.Command{Event: casefile.EventChildEnded, Actor: casefile.Engine, End: end}, e, nil)
}

func (n *Node) createChild(ctx context.Context, district string, parent uuid.UUID, e *casefile.Entry, o *casefile.ChildRequest, id uuid.UUID, at time.Time) error {
	row, err := n.CaseRow(ctx, district, parent)
	if err != nil {
		return err
	}
	c, _, err := n.Read(ctx, &row)
	if err != nil {
		return err
	}
	beside, err := n.Store.Private(ctx, district, parent)
	if err != nil {
		return err
	}
	cmd := casefile.Command{Event: casefile.EventOpen, Actor: casefile.Parent, Unit: o.Unit, Documents: o.Documents}
	for i := range o.Data {
		cmd.Inputs = append(cmd.Inputs, o.Data[i].Input())
	}
	child := &casefile.Case{
		ID: o.ID, District: o.District, Applicant: c.Applicant,
		Parent: casefile.CaseRef{Case: c.ID, District: district},
	}
	nth := slices.IndexFunc(c.Children, func(ch casefile.Child) bool { return ch.ID == o.ID }) + 1
	r := Request{District: o.District, Case: id, At: at, Open: child, Procedure: o.Procedure, Number: row.Number.Part(nth)}
	res, err := n.execute(ctx, r, &cmd, beside)
	if err == nil && res.Refusal != nil {
		return res.Refusal
	}
	return err
}

// notifyChild tells a child that its parent has ended. One that was never opened
// or has ended itself needs no telling.
func (n *Node) notifyChild(ctx context.Context, parent uuid.UUID, e *casefile.Entry, t *casefile.ChildNotice) error {
	cmd := casefile.Command{Event: casefile.EventParentEnded, Actor: casefile.Parent}
	err := n.send(ctx, t.District, t.ID, cmd, e, nil)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

// reportChildEnd tells the parent of an ended case how it ended.
func (n *Node) reportChildEnd(ctx context.Context, c *casefile.Case, e *casefile.Entry) error {
	beside, err := n.Store.Private(ctx, c.District, uuid.MustParse(c.ID))
	if err != nil {
		return err
	}
	at := e.At
	if !e.Effective.IsZero() {
		at = e.Effective
	}
	end := &casefile.ChildEnd{Case: c.ID, State: c.State, Outcome: c.Outcome, At: at, Data: c.Data}
	cmd := casefile.Command{Event: casefile.EventChildEnded, Actor: casefile.Engine, End: end}
	return n.send(ctx, c.Parent.District, c.Parent.Case, cmd, e, beside)
}

// replyToParent reports to an ended parent what its child did when told.
func (n *Node) replyToParent(ctx context.Context, c *casefile.Case, e *casefile.Entry) error {
	cmd := casefile.Command{Event: casefile.EventChildNotified, Actor: casefile.Engine, Reply: &casefile.NoticeReply{Case: c.ID, Event: e.Child.Event}}
	return n.send(ctx, c.Parent.District, c.Parent.Case, cmd, e, nil)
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

// deferredChildKind is the kind of the notes that keep ordered children in mind, under their
// ids, for the district in which nobody can take them yet.
const deferredChildKind = "child"

// deferredChild says which entry ordered a child.
type deferredChild struct {
	District string    `json:"district"`
	Case     uuid.UUID `json:"case"`
	Seq      int64     `json:"seq"`
}

// acceptedFrom is the first instant, from one on, at which a district runs the procedure
// of an ordered child; zero while it does not.
func (n *Node) acceptedFrom(ctx context.Context, o *casefile.ChildRequest, from time.Time) (time.Time, error) {
	state, err := n.Districts.Get(ctx, o.District)
	if err == nil && state.Timeline.At(afterLastRecord(state, from)).Version(o.Procedure) > 0 {
		return from, nil
	}
	if err == nil || errors.Is(err, ErrNoDistrict) { // perhaps it was recorded since
		state, err = n.Districts.Refresh(ctx, o.District)
	}
	if errors.Is(err, ErrNoDistrict) {
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	at := afterLastRecord(state, from)
	for state.Timeline.At(at).Version(o.Procedure) == 0 {
		next := state.Timeline.NextChange(at)
		if next.IsZero() {
			return next, nil
		}
		at = next.Add(calendar.Tick)
	}
	return at, nil
}

// deferChild keeps a child in mind that nobody can take.
func (n *Node) deferChild(ctx context.Context, district string, parent uuid.UUID, e *casefile.Entry, o *casefile.ChildRequest) error {
	value, err := json.Marshal(deferredChild{district, parent, e.Seq})
	if err != nil {
		return err
	}
	err = n.Store.PutNotes(ctx, o.District, []store.Note{{Kind: deferredChildKind, Name: o.ID, Value: value}})
	if errors.Is(err, store.ErrReadOnly) { // somebody only asks
		return nil
	}
	if err != nil {
		return err
	}
	// Somebody may have recorded meanwhile, and looked for what waits.
	at, err := n.acceptedFrom(ctx, o, e.At)
	if err != nil || at.IsZero() {
		return err
	}
	return n.openDeferredChildren(ctx, o.District)
}

// openDeferredChildren opens the children that have waited for somebody in a district who can
// take them. Of what still cannot be taken the note stays.
func (n *Node) openDeferredChildren(ctx context.Context, district string) error {
	notes, err := n.Store.Notes(ctx, deferredChildKind, district)
	if err != nil {
		return err
	}
	var faults []error
	for _, note := range notes {
		if err := n.openDeferredChild(ctx, note); err != nil {
			faults = append(faults, fmt.Errorf("child %s: %w", note.Name, err))
		}
	}
	return errors.Join(faults...)
}

func (n *Node) openDeferredChild(ctx context.Context, note store.Note) error {
	var w deferredChild
	if err := json.Unmarshal(note.Value, &w); err != nil {
		return note.Unreadable(err)
	}
	for rec, err := range n.Store.Journal(ctx, w.District, w.Case, w.Seq-1) {
		if err != nil {
			return err
		}
		e, err := record.DecodeEntry(rec)
		if err != nil {
			return err
		}
		for i := range e.ChildRequests {
			o := &e.ChildRequests[i]
			if o.ID != note.Name {
				continue
			}
			at, err := n.acceptedFrom(ctx, o, e.At)
			if err != nil || at.IsZero() {
				return err
			}
			if err := n.openChild(ctx, w.District, w.Case, &e, o); err != nil {
				return err
			}
		}
		break
	}
	note.Value = nil
	return n.Store.PutNotes(ctx, note.District, []store.Note{note})
}
