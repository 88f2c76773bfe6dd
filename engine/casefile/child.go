package casefile

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/procedure"
)

// Child is a child case as its parent knows it. Children belong to the case:
// leaving the state that ordered them does not end them.
type Child struct {
	ID        string
	Name      string // as the procedure names it
	Procedure string
	District  string
	Unit      string
	State     string // of the parent, in which it was ordered

	// EndedSeq is the entry that recorded the end; 0 while open.
	EndedSeq int64
	EndState string
	Outcome  procedure.Outcome
	EndedAt  time.Time
	// Replied: what it did when told of the parent's end is recorded.
	Replied bool
}

// Open reports whether the child's end has not been recorded.
func (c *Child) Open() bool { return c.EndedSeq == 0 }

// ChildRequest is a child to be opened: part of the entry that orders it, and of the
// Decision. The child's opening bears that entry's instant, is made by Parent
// and carries With as values and documents.
type ChildRequest struct {
	ID              string // derived: the same order always names the same case
	Name            string
	Procedure       string
	District        string // of the unit
	InOtherDistrict bool   // the unit is bound as another district's
	Unit            string // "" leaves it to the child's own binding
	Data            []Datum
	Documents       []Document
}

// ChildNotice is a child to be told that its parent has ended.
type ChildNotice struct {
	ID       string
	District string
}

// childID derives the id of a child from its order, as a UUID of version 8: the
// first 16 bytes of the SHA-256 of "motcua-child-1", the parent's id, the
// child's name and the number of the visit, each ended by a zero byte, with
// version and variant set. So an order delivered twice names one case.
func childID(parent, name string, visit int) string {
	var text []byte
	for _, s := range [...]string{"motcua-child-1", parent, name, strconv.Itoa(visit)} {
		text = append(append(text, s...), 0)
	}
	sum := sha256.Sum256(text)
	sum[6] = sum[6]&0x0f | 0x80
	sum[8] = sum[8]&0x3f | 0x80
	b := make([]byte, 0, 36)
	for i, part := range [...][]byte{sum[0:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16]} {
		if i > 0 {
			b = append(b, '-')
		}
		b = hex.AppendEncode(b, part)
	}
	return string(b)
}

// ErrNotRelated says that a delivery names a case that is neither child nor
// parent of the one it was put to.
var ErrNotRelated = errors.New("casefile: the delivery is about no child or parent of this case")

// delivered decides what the engine itself puts to a case; done is false for
// every other command. A delivery that comes again finds its entry there and
// makes none.
func (d *decider) delivered(now time.Time) (done bool, err error) {
	switch d.cmd.Event {
	case EventErase:
		if d.cmd.Actor != Engine {
			return false, nil
		}
		return true, d.eraseToo(now)
	case EventRecompute:
		return true, d.recompute(now)
	case EventChildEnded:
		return true, d.childEnded(now)
	case EventParentEnded:
		return true, d.parentEnded(now)
	case EventChildNotified:
		return true, d.childTold(now)
	}
	return false, nil
}

// childEnded records how a child ended, with what it returns.
func (d *decider) childEnded(now time.Time) error {
	end := d.cmd.End
	if end == nil || d.c.Child(end.Case) == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, EventChildEnded)
	}
	ch := d.c.Child(end.Case)
	if !ch.Open() {
		return nil
	}
	e := d.draft(now, ChildEnded)
	e.Event = EventChildEnded
	e.Child = FamilyEvent{ID: ch.ID, State: end.State, Outcome: end.Outcome, EndedAt: end.At}
	for _, p := range returns(d.m, ch) {
		if k := datumOf(end.Data, p.From); k != nil {
			k := *k
			k.Name = p.To
			e.Data = put(e.Data, k.Name, k, nameOfDatum)
		}
	}
	if err := d.followDates(e); err != nil {
		return err
	}
	return d.commit(e)
}

// returns are what the definition takes back from a child.
func returns(m *procedure.Machine, ch *Child) []procedure.Pair {
	state := m.State(ch.State)
	if state == nil {
		return nil
	}
	opens := state.Opens
	for i := range opens {
		if opens[i].Name == ch.Name {
			return opens[i].Returns
		}
	}
	return nil
}

// parentEnded records in a child that its parent has ended, and which move it
// takes: at once, or at its resume.
func (d *decider) parentEnded(now time.Time) error {
	if d.c.Parent.Case == "" {
		return fmt.Errorf("%w: %s", ErrNotRelated, EventParentEnded)
	}
	if d.c.Ended() || d.c.Notified {
		return nil
	}
	e := d.draft(now, Notified)
	e.Event = EventParentEnded
	e.Child.ID = d.c.Parent.Case
	for _, mv := range d.m.State(d.c.State).Moves {
		if slices.Contains(mv.By, procedure.ByParent) {
			e.Child.Event = mv.Event
		}
	}
	return d.commit(e)
}

// childTold records in the parent which move a child took when told.
func (d *decider) childTold(now time.Time) error {
	answer := d.cmd.Reply
	if answer == nil || d.c.Child(answer.Case) == nil {
		return fmt.Errorf("%w: %s", ErrNotRelated, EventChildNotified)
	}
	if d.c.Child(answer.Case).Replied {
		return nil
	}
	e := d.draft(now, Notified)
	e.Event = EventChildNotified
	e.Child = FamilyEvent{ID: answer.Case, Event: answer.Event}
	return d.commit(e)
}
