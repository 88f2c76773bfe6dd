package decider

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// PassedCorrection delivers corrected values to a parent or child that was given the wrong ones.
// That case keeps its time limits. An ended case is not updated, because only its own head can
// correct what it issued. It gets the values if it is reopened.
type PassedCorrection struct {
	To   journal.CaseRef
	From string // the id of the corrected case
	Seq  int64  // its Corrected entry
	// Data and Documents have the names that the child gives them, in both directions.
	Data      []journal.FieldValue
	Documents []journal.Document
}

// PassOn returns the deliveries that a Corrected entry of c calls for: to each earlier, current child to which the
// procedure passes one of its values or documents, unless the correction came from that child, and to the parent if the
// entry corrects values after c has ended.
func PassOn(m *procedure.Machine, c *casefile.Case, e *journal.Entry) []PassedCorrection {
	var deliveries []PassedCorrection
	for i := range c.Children {
		// A request that was dropped or replaced is not current, and its answer does not count. A child that was
		// requested later started with the corrected values, and the child that passed the correction on has them too.
		child := &c.Children[i]
		if !c.IsCurrent(child) || child.Requested >= e.Seq || child.ID == e.Child.ID {
			continue
		}
		if passed := correctionForChild(m, c, e, child); len(passed.Data)+len(passed.Documents) > 0 {
			deliveries = append(deliveries, passed)
		}
	}

	// A correction from before the ending reaches the parent as part of the child's answer. c may be later than e, so
	// compare e with the entry that began the last visit, which in an ended child is the ending. An answer has values
	// but no documents, so a corrected document does not concern the parent.
	followsEnding := c.Ended() && e.Seq > c.Fold.VisitSeq
	if c.Parent.Case != "" && followsEnding && len(e.Data) > 0 {
		deliveries = append(deliveries, PassedCorrection{To: c.Parent, From: c.ID, Seq: e.Seq, Data: e.Data})
	}
	return deliveries
}

// correctionForChild returns those values and documents of a Corrected entry that the procedure passes to a child.
func correctionForChild(
	m *procedure.Machine, c *casefile.Case, e *journal.Entry, child *casefile.Child,
) PassedCorrection {
	pairs := declaration(m, child).With
	passed := PassedCorrection{
		To:   journal.CaseRef{Case: child.ID, District: child.District},
		From: c.ID,
		Seq:  e.Seq,
		Data: appendRenamed(nil, e.Data, pairs),
	}

	for _, pair := range pairs {
		if found := journal.FindDocument(e.Documents, pair.From); found != nil {
			renamed := journal.Document{Name: pair.To, Commitment: found.Commitment, Files: found.Files}
			passed.Documents = casefile.Upsert(passed.Documents, pair.To, renamed, casefile.NameOfDocument)
		}
	}
	return passed
}

// takePassed records what a relative's correction changes in the case. It records nothing if the case has recorded that
// correction or a later one of that relative, if it has ended, or if it takes none of the correction.
func (d *decider) takePassed(now time.Time) error {
	passed := d.cmd.Passed
	child := d.c.Child(passed.From)
	// A case without a parent has "" in Parent.Case, which a delivery that names no sender must not match.
	isFromParent := passed.From != "" && passed.From == d.c.Parent.Case

	var (
		actor       string
		lastArrived int64 // the relative's last correction that the case has recorded
		data        []journal.FieldValue
		documents   []journal.Document
	)
	switch {
	case child != nil:
		// The case takes no values from a request that was dropped or replaced. Nor does it if it has acted on an
		// answer of the child that was then undone, and no head has let it return.
		if !d.takesAnswerOf(child) {
			return nil
		}
		actor = journal.Engine // there is no actor for a child
		lastArrived = child.Corrected
		data = appendRenamed(nil, passed.Data, returnedFields(d.m, child))
	case isFromParent:
		actor = journal.Parent
		lastArrived = d.c.Fold.ParentCorrected
		data = slices.Clone(passed.Data)
		documents = slices.Clone(passed.Documents)
	default:
		return fmt.Errorf("%w: %s", ErrNotRelated, journal.EventCorrect)
	}

	isRepeated := passed.Seq <= lastArrived
	// An ended case is not updated, because only its own head can correct what it issued.
	if d.c.Ended() || isRepeated {
		return nil
	}

	// Keep what replaces something that the case has. A relative may also add what it had omitted, if the procedure
	// declares it. A child may do so only after its answer has arrived, because it is the answer that first brings
	// the child's values.
	mayAdd := child == nil || child.EndState != ""
	data = slices.DeleteFunc(data, func(fieldValue journal.FieldValue) bool {
		adds := mayAdd && d.m.Field(fieldValue.Name) != nil
		return !adds && journal.FindFieldValue(d.c.Data, fieldValue.Name) == nil
	})
	documents = slices.DeleteFunc(documents, func(doc journal.Document) bool {
		adds := mayAdd && d.m.Document(doc.Name) != nil
		return !adds && journal.FindDocument(d.c.Documents, doc.Name) == nil
	})
	if len(data)+len(documents) == 0 {
		return nil
	}

	e := d.draft(now, journal.Corrected)
	e.Event = journal.EventCorrect
	e.Actor = actor
	e.Child = journal.RelativeEvent{ID: passed.From, Seq: passed.Seq}
	e.Correction = &journal.Correction{Event: journal.EventCorrect, By: actor}
	e.Data = append(e.Data, data...)
	e.Documents = append(e.Documents, documents...)
	d.markUnchanged(e, d.cmd.Unchanged)
	return d.emit(e)
}
