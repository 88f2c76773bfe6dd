package decider

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// CommandOf rebuilds the command that an entry records, so that an auditor can replay it at the
// entry's time and compare. It returns nil for an entry that needs no command, such as that of a timer or a
// recomputation. The text of personal values and Expect are not in the journal and stay empty.
//
// c is the case before the entry. For an opening, fill it in from Entry.Opening. For a migration,
// set Command.Migration.To to the version that Entry.Migration names. If Entry.Correction names a
// version, set both of Command.Versions to it. For a ruling, set [RulingInput.Refusal].
func CommandOf(m *procedure.Machine, c *casefile.Case, entry *journal.Entry) *Command {
	if entry.IsFromParent() { // the parent has suspended, resumed or extended this case, by a delivery
		return followCommand(entry)
	}

	// A reopening, correction, exclusion or erasure is a delivery if a relative passed it on, which its actor or its
	// Child shows. Otherwise it is a person's command, and is rebuilt after the switch.
	switch entry.Kind {
	case journal.Opened:
		if entry.OpensSuccessor() {
			cmd := ordinaryCommandOf(entry)
			cmd.Data = entry.Data
			return cmd
		}
	case journal.ChildEnded:
		return childEndedCommand(m, c, entry)
	case journal.Notified, journal.ChildReopened:
		return notifiedCommand(entry)
	case journal.Reopened:
		if entry.UndoesTransfer() {
			return &Command{Event: journal.EventReopen, Sender: Sender{Case: c.ID, Seq: entry.TakesBack}}
		}
		if entry.Actor == journal.Parent {
			return notifiedCommand(entry)
		}
	case journal.Flagged:
		return &Command{Event: journal.EventFlag}
	case journal.Migrated:
		return migrationCommandOf(entry)
	case journal.Corrected:
		if entry.Child.ID != "" {
			return passedCommand(m, c, entry)
		}
	case journal.Excluded:
		if entry.Actor == journal.Parent {
			return &Command{Event: journal.EventExclude, Actor: journal.Parent, Officer: entry.Officer}
		}
	case journal.Erased:
		if entry.Actor == journal.Engine {
			return &Command{Event: journal.EventErase, Documents: entry.Documents}
		}
	}

	// The engine's remaining entries are those that a decision makes by itself, as when a timer falls due.
	//
	// The move that a Notified entry called for is fired like a timer, although its actor is the parent. A child's
	// opening has that actor too, but needs its command. So does an entry with a command id: package engine lets no
	// caller act as the parent, but Decide accepts that for a move whose by list names the parent.
	followsNotice := entry.Actor == journal.Parent && entry.Kind != journal.Opened && entry.Command == ""
	if entry.Actor == journal.Engine || followsNotice {
		return nil
	}

	cmd := ordinaryCommandOf(entry)
	if entry.Kind == journal.Opened && entry.Actor == journal.Applicant {
		// In an applicant's opening, the decision itself sets the field that says it was filed online, and would refuse
		// that field as input.
		cmd.Inputs = slices.DeleteFunc(cmd.Inputs, func(in journal.Input) bool {
			field := m.Field(in.Name) // nil for the reason
			return field != nil && field.IsOnline()
		})
	}
	return cmd
}

// ordinaryCommandOf rebuilds the command behind an opening, a move or a built-in command.
func ordinaryCommandOf(entry *journal.Entry) *Command {
	cmd := &Command{
		ID:              entry.Command,
		Digest:          entry.Digest,
		Channel:         entry.Channel,
		Service:         entry.Service,
		Event:           entry.Event,
		Actor:           entry.Actor,
		For:             entry.For,
		Unit:            namedUnit(entry),
		District:        entry.TransferredTo.District,
		Officer:         namedOfficer(entry),
		AssignedOfficer: chosenAssignee(entry),
		Answer:          entry.Answer,
		Request:         entry.Request,
		Lacks:           entry.Lacks,
		ExtraDocuments:  entry.ExtraDocuments,
		Questions:       entry.Questions,
		Stated:          entry.StatedSupply(),
		Classes:         entry.Classes,
	}

	// In an entry that confirms or declines a correction, these come from the request, not from its own command.
	if !journal.IsAnswerToRequest(entry.Event) {
		cmd.Documents = entry.Documents
		cmd.Unchanged = entry.Unchanged
		for i := range entry.Data {
			cmd.Inputs = append(cmd.Inputs, entry.Data[i].Input())
		}
		if entry.Correction != nil {
			cmd.Stated = entry.Correction.Stated
			cmd.DuplicateOf = entry.Correction.DuplicateOf
			for _, corrected := range entry.Correction.Extensions {
				cmd.Amounts = append(cmd.Amounts, Amount{Timer: corrected.Timer, Limit: corrected.New})
			}
		}
	}

	// An incomplete opening records what the applicant has not brought in Opening.Lacks, and leaves Entry.Lacks empty,
	// because it requests nothing yet.
	if entry.Opening != nil && len(entry.Opening.Lacks) > 0 {
		cmd.Lacks = entry.Opening.Lacks
	}
	if entry.Opening != nil { // the search used personal values, so a replay cannot repeat it
		cmd.Similar = entry.Opening.Similar
	}
	if entry.Ruling != nil {
		cmd.Ruling = &RulingInput{Ruling: *entry.Ruling}
	}
	if !entry.Reason.IsZero() {
		cmd.Inputs = append(cmd.Inputs, journal.Input{Name: procedure.NeedReason, Commitment: entry.Reason})
	}

	// Of the timer changes, only those of sla.Extend become amounts. The amounts of a correction were taken above, and
	// the decision computes the other changes.
	for i := range entry.TimerChanges {
		if change := &entry.TimerChanges[i]; change.Kind == sla.Extend {
			cmd.Amounts = append(cmd.Amounts, Amount{Timer: change.Timer, Limit: change.Added})
		}
	}
	// The entry does not say whether the command named a child's unit, so a unit that a binding gave is always named.
	for i := range entry.ChildRequests {
		req := &entry.ChildRequests[i]
		cmd.Units = append(cmd.Units, ChildUnit{Child: req.Name, Unit: req.BoundUnit()})
	}
	return cmd
}

// migrationCommandOf rebuilds the command behind a Migrated entry, except for the version that it leads to.
func migrationCommandOf(e *journal.Entry) *Command {
	migration := cmp.Or(e.Migration, &journal.Migration{})
	return &Command{
		ID:        e.Command,
		Digest:    e.Digest,
		Channel:   e.Channel,
		Inputs:    []journal.Input{{Name: procedure.NeedReason, Commitment: e.Reason}},
		Migration: &MigrationInput{From: migration.From, By: migration.By, States: migration.States},
	}
}

// childEndedCommand rebuilds the delivery behind a ChildEnded entry.
func childEndedCommand(m *procedure.Machine, c *casefile.Case, e *journal.Entry) *Command {
	end := &ChildEnd{
		Case:       e.Child.ID,
		State:      e.Child.State,
		Outcome:    e.Child.Outcome,
		At:         e.Child.EndedAt,
		Data:       asInChild(m, c, e),
		Reason:     e.Reason,
		Event:      e.Child.Event,
		IsSilent:   e.IsSilence,
		Followed:   e.Child.Followed,
		IsDeclined: e.Child.IsDeclined,
	}
	if e.Child.IsSteps { // a request of steps has the names of its case
		end.Data = e.Data
		end.Documents = e.Documents
	}
	sender := Sender{Case: e.Child.ID, Seq: e.Child.Seq}
	return &Command{Event: journal.EventChildEnded, End: end, Sender: sender, Unchanged: e.Unchanged}
}

// passedCommand rebuilds the delivery behind a correction that a relative passed on.
func passedCommand(m *procedure.Machine, c *casefile.Case, e *journal.Entry) *Command {
	passed := &PassedCorrection{From: e.Child.ID, Seq: e.Child.Seq, Data: e.Data, Documents: e.Documents}
	if isFromChild := e.Actor != journal.Parent; isFromChild {
		passed.Data = asInChild(m, c, e)
	}
	return &Command{Event: journal.EventCorrect, Passed: passed, Unchanged: e.Unchanged}
}

// asInChild returns the values that a child returned with an entry, under the child's field names.
func asInChild(m *procedure.Machine, c *casefile.Case, e *journal.Entry) []journal.FieldValue {
	child := c.Child(e.Child.ID)
	if child == nil {
		return nil
	}

	var data []journal.FieldValue
	for _, pair := range returnedFields(m, child) {
		if found := journal.FindFieldValue(e.Data, pair.To); found != nil {
			renamed := *found
			renamed.Name = pair.From
			data = append(data, renamed)
		}
	}
	return data
}

// notifiedCommand rebuilds the delivery of a parent's end, of a relative's reopening or of a child's reply.
func notifiedCommand(e *journal.Entry) *Command {
	switch e.Event {
	case journal.EventParentEnded, journal.EventParentReopened, journal.EventChildReopened:
		return &Command{Event: e.Event, Sender: Sender{Case: e.Child.ID, Seq: e.Child.Seq}}
	}
	return &Command{Event: journal.EventChildNotified, Reply: &NoticeReply{Case: e.Child.ID, Event: e.Child.Event}}
}

// namedUnit returns a Command.Unit that leads to the same entry, whether or not the
// original command named a unit.
func namedUnit(e *journal.Entry) string {
	switch e.Kind {
	case journal.RefusedByPolicy:
		if _, isOffice := journal.ParseOffice(e.Handover.To); !isOffice {
			return e.Handover.To
		}
	case journal.Opened, journal.Moved, journal.Forwarded:
		return e.Assignee.Unit
	}
	return ""
}
