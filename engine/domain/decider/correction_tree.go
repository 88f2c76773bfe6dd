package decider

import (
	"fmt"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// PassedCorrection is a message from a corrected case to its parent or child, which had been given the wrong values.
// [PassOn] creates these messages, and the engine delivers each as [Command.Passed].
//
// The receiving case updates its values but keeps its time limits. A receiving case that has ended is not updated,
// because correcting what it issued needs the approval of its own unit's head. It gets the values if it is reopened.
type PassedCorrection struct {
	To   journal.CaseRef
	From string // the ID of the corrected case
	Seq  int64  // the sequence number of that case's Corrected entry
	// Data and Documents are the corrected values and documents. They have the names that the child's procedure uses,
	// whether the child is the sender or the receiver.
	Data      []journal.FieldValue
	Documents []journal.Document
}

// Command returns the command that delivers p.
func (p *PassedCorrection) Command() *Command {
	return &Command{Event: journal.EventCorrect, Actor: journal.Engine, Passed: p}
}

// PassOn returns the messages that pass a correction on to the parent and children of case c. e is a Corrected entry of
// c, and m is the procedure of c.
//
// A child gets corrections only to the values and documents that the procedure shares with it. A child is skipped if it
// already has the corrections, or if it was cancelled or replaced.
//
// When c ends, it sends its answer to its parent, including any corrections so far. The parent therefore gets a message
// only for values that were corrected after c ended.
func PassOn(m *procedure.Machine, c *casefile.Case, e *journal.Entry) []PassedCorrection {
	var deliveries []PassedCorrection
	for i := range c.Children {
		// Skip a child that was cancelled or replaced, because its answer does not count. A child that was requested
		// later, or that sent this correction, already has the corrected values.
		child := &c.Children[i]
		if !c.IsCurrent(child) || child.Requested >= e.Seq || child.ID == e.Child.ID {
			continue
		}
		if passed := correctionForChild(m, c, e, child); len(passed.Data)+len(passed.Documents) > 0 {
			deliveries = append(deliveries, passed)
		}
	}

	// Tell the parent only if e came after c ended; earlier corrections are included in c's answer. In an ended case,
	// VisitSeq is the entry that ended it. The parent gets only values, not documents.
	followsEnding := c.Ended() && e.Seq > c.Fold.VisitSeq
	if c.Parent.Case != "" && followsEnding && len(e.Data) > 0 {
		deliveries = append(deliveries, PassedCorrection{To: c.Parent, From: c.ID, Seq: e.Seq, Data: e.Data})
	}
	return deliveries
}

// correctionForChild builds the message that tells a child case about a correction to its parent, c. The entry e
// records the correction. The message has only the values and documents that the procedure shares with that child, and
// so may be empty. It uses the child's names for them.
func correctionForChild(
	m *procedure.Machine, c *casefile.Case, e *journal.Entry, child *casefile.Child,
) PassedCorrection {
	pairs := child.Declaration(m).With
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

// applyPassedCorrection applies a correction that was made in the case's parent or child and passed on in d.cmd.Passed.
// It emits a Corrected entry with the values and documents that apply to this case.
//
// It emits nothing if none apply, if the case has ended, or if the case has already recorded this correction or a later
// one from the same sender.
func (d *decider) applyPassedCorrection(now time.Time) error {
	passed := d.cmd.Passed
	child := d.c.Child(passed.From)
	// Parent.Case is "" if there is no parent, and must not match a message without a sender.
	isFromParent := passed.From != "" && passed.From == d.c.Parent.Case

	var (
		actor       string
		lastArrived int64 // the sender's last correction that this case has recorded
		data        []journal.FieldValue
		documents   []journal.Document
	)
	switch {
	case child != nil:
		// Ignore a child whose answer no longer counts, for example because a newer request has replaced it.
		if !d.takesAnswerOf(child) {
			return nil
		}
		actor = journal.Engine // there is no actor that stands for a child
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
	// An ended case is not updated, because correcting the documents that it issued needs the approval of its own
	// unit's head.
	if d.c.Ended() || isRepeated {
		return nil
	}

	// Keep the values and documents that replace existing ones. Keep new ones too, if this procedure declares them. A
	// child may add new values only after it has ended, because until then it has returned none.
	mayAdd := child == nil || child.EndState != ""
	data = slices.DeleteFunc(data, func(fieldValue journal.FieldValue) bool {
		if fieldValue.IsRemoval() { // this case may need a value that the sender could do without
			return !d.isRemovable(d.m.Field(fieldValue.Name))
		}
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
	d.computeDelivered(e)
	return d.emit(e)
}
