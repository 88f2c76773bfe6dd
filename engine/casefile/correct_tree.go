package casefile

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/procedure"
)

// PassedCorrection delivers corrected values to a parent or child that was given the wrong ones.
// That case keeps its time limits. An ended case is not updated, because only its own head can
// correct what it issued. It gets the values if it is reopened.
type PassedCorrection struct {
	To   CaseRef
	From string // the id of the corrected case
	Seq  int64  // its Corrected entry
	// Data and Documents have the names that the child gives them, in both directions.
	Data      []Datum
	Documents []Document
}

// PassOn returns the deliveries that a Corrected entry of c calls for: to each earlier, current child that
// was opened with one of its values or documents, and to the parent once c has ended.
func PassOn(m *procedure.Machine, c *Case, e *Entry) (list []PassedCorrection) {
	for i := range c.Children {
		ch := &c.Children[i]
		with := declaration(m, ch).With
		p := PassedCorrection{To: CaseRef{Case: ch.ID, District: ch.District}, From: c.ID, Seq: e.Seq, Data: appendRenamed(nil, e.Data, with)}
		for _, pair := range with {
			if attachment := findDocument(e.Documents, pair.From); attachment != nil {
				p.Documents = upsert(p.Documents, pair.To, Document{pair.To, attachment.Commitment, attachment.Files}, nameOfDocument)
			}
		}
		isReplaced := !c.IsCurrent(ch)
		if !isReplaced && ch.requested < e.Seq && ch.ID != e.Child.ID && len(p.Data)+len(p.Documents) > 0 {
			list = append(list, p)
		}
	}
	if c.Parent.Case != "" && c.Ended() && e.Seq > c.fold.visitSeq && len(e.Data) > 0 {
		list = append(list, PassedCorrection{To: c.Parent, From: c.ID, Seq: e.Seq, Data: e.Data})
	}
	return list
}

// takePassed records what a relative's correction changes in the case, unless it has arrived before.
func (d *decider) takePassed(now time.Time) error {
	p := d.cmd.Passed
	actor := Parent
	last := d.c.fold.parentCorrected
	data := slices.Clone(p.Data)
	attachments := slices.Clone(p.Documents)
	if ch := d.c.Child(p.From); ch != nil {
		if !d.takesAnswerOf(ch) {
			return nil
		}
		actor = Engine
		last = ch.corrected
		data = appendRenamed(nil, p.Data, returnedFields(d.m, ch))
		attachments = nil
	} else if p.From == "" || p.From != d.c.Parent.Case {
		return fmt.Errorf("%w: %s", ErrNotRelated, EventCorrect)
	}
	adds := actor == Parent || d.c.Child(p.From).EndState != "" // what the relative had omitted
	data = slices.DeleteFunc(data, func(is Datum) bool {
		return findDatum(d.c.Data, is.Name) == nil && (!adds || d.m.Field(is.Name) == nil)
	})
	attachments = slices.DeleteFunc(attachments, func(is Document) bool {
		return findDocument(d.c.Documents, is.Name) == nil && (!adds || d.m.Document(is.Name) == nil)
	})
	if d.c.Ended() || p.Seq <= last || len(data)+len(attachments) == 0 {
		return nil
	}
	e := d.draft(now, Corrected)
	e.Event = EventCorrect
	e.Actor = actor
	e.Child = RelativeEvent{ID: p.From, Seq: p.Seq}
	e.Correction = &Correction{Event: EventCorrect, By: actor}
	e.Data = append(e.Data, data...)
	e.Documents = append(e.Documents, attachments...)
	return d.emit(e)
}

// recordPassedOn remembers that a relative's correction has arrived.
func (c *Case) recordPassedOn(e *Entry) {
	if ch := c.Child(e.Child.ID); ch != nil {
		ch.corrected = e.Child.Seq
	} else if e.Child.ID != "" {
		c.fold.parentCorrected = e.Child.Seq
	}
}
