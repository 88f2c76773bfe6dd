package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// authoriseErase checks that the actor may erase personal data from the case. Only the head of the unit that has the
// case, or had it last, may do so, personally or through a substitute. It returns that head if the actor is the
// substitute, and otherwise "".
func (d *env) authoriseErase(now time.Time) (string, error) {
	// An open confidential case may be a complaint about that head, who must not be able to erase the evidence.
	if d.m.Confidential && !d.c.Ended() {
		return "", d.refuse(casefile.CodeNotYours, textErasesEvidence)
	}
	return d.requirePrincipal(now, d.leadsHoldingUnit, textMayNotErase)
}

// A ProtectedReason is a reason that cannot be erased yet; see [ProtectedReasons].
type ProtectedReason struct {
	Seq  int64              // the first entry that has the reason
	Text journal.Commitment // that entry's Reason
	Unit string             // the unit that gave the reason, or "" if that is no known unit of the case's district
}

// ProtectedReasons returns the reasons in entries, the journal of c, that the head who holds c, or held it last, may
// not erase while c is open or can be reopened. Those are the reasons of all units that this head does not lead,
// because they may be the other side's evidence in a dispute. For example, a drafter who heads his unit cannot erase
// why the signer sent his draft back.
//
// Notes, the head's own words and those of the applicant or a program are never protected. The caller must check
// whether an ended case can still be reopened; see [ReasonsKeptUntil].
func ProtectedReasons(org *organisation.Timeline, c *casefile.Case, entries []journal.Entry) []ProtectedReason {
	lastUnit := c.Assignee.Unit
	if c.Ended() {
		lastUnit = c.Fold.FinalUnit
	}

	today := org.Latest()
	var head string
	if unit := today.Unit(today.CurrentUnit(lastUnit)); unit != nil {
		head = unit.Head
	}

	var protected []ProtectedReason
	seen := map[journal.Commitment]bool{}
	for i := range entries {
		e := &entries[i]
		if e.Reason.IsZero() || seen[e.Reason] {
			continue
		}
		seen[e.Reason] = true

		author := cmp.Or(e.For, e.Actor)
		isOfNoUnit := author == journal.Applicant || author == journal.Program
		if e.Kind == journal.Noted || e.Kind == journal.Erased || isOfNoUnit || author == head {
			continue
		}

		holder := entries[max(i-1, 0)].Assignee.Unit
		if unit := unitOfReason(org.At(e.At), c, e, holder); !today.Leads(head, unit) {
			protected = append(protected, ProtectedReason{Seq: e.Seq, Text: e.Reason, Unit: unit})
		}
	}
	return protected
}

// ReasonsKeptUntil returns the time until which the ended case c keeps its [ProtectedReasons]. That is the end of the
// period for reopening c, or for confirming a rollback that the engine has proposed. A transferred case gets the
// period too, because the application can come back. A voided case gets ten working days from the void.
//
// own is the calendar of c, and latest is the district's latest calendar.
func ReasonsKeptUntil(c *casefile.Case, own, latest *calendar.Calendar) time.Time {
	if c.Voided {
		return calendar.Later(casefile.ReopenUntil(own, c.VoidedAt()), casefile.ReopenUntil(latest, c.VoidedAt()))
	}

	until := c.ReopenUntil(own, latest)
	if c.Pending != nil && c.Pending.Child != "" {
		until = calendar.Later(until, casefile.ReopenUntil(own, c.Pending.At))
	}
	return until
}

// unitOfReason returns the unit that gave the reason in e, or "" if that is no unit in org. An officer who belongs to
// several units speaks for holder, the unit that had the case, if that is one of them.
func unitOfReason(org *organisation.View, c *casefile.Case, e *journal.Entry, holder string) string {
	if child := c.Child(e.Child.ID); child != nil && e.Actor == journal.Engine { // the reason came with an answer
		if child.District != c.District {
			return ""
		}
		return child.Unit
	}

	author := cmp.Or(e.For, e.Actor)
	if org.IsMember(author, holder) {
		return holder
	}
	for _, unit := range org.Units() {
		if unit.HasMember(author) {
			return unit.ID
		}
	}
	return ""
}

// eraseForm adds the field "What to erase" at the top of o, the form for erasing personal data. The field has no
// choices, because only the caller knows which personal values are still stored. The given error is returned unchanged.
func (d *env) eraseForm(o *Option, refused error, _ time.Time) error {
	o.Fields = slices.Insert(o.Fields, 0, Field{
		Name:   casefile.FieldName,
		Title:  i18n.T("What to erase"),
		kind:   valueField,
		Type:   procedure.String,
		Need:   Required,
		Filled: len(d.cmd.Documents) > 0,
	})
	return refused
}

// erase fills in and emits e, the journal entry for an officer's command to erase personal data. The command must give
// a reason, and must list the values to erase in Command.Documents. The entry only records the erasure: the data itself
// is stored outside the journal.
func (d *decider) erase(e *journal.Entry) error {
	// Refuse while the case is being transferred to another district, which has yet to copy the data.
	if d.cmd.IsInTransit {
		return d.refuse(casefile.CodePending, textInTransit)
	}

	var nothingChosen, noReason error
	if len(d.cmd.Documents) == 0 {
		nothingChosen = withFieldError(
			d.refuse(casefile.CodeNeeds, textNoneToErase), casefile.FieldName, casefile.Invalid,
		)
	}
	inputs := d.cmd.Inputs
	hasOnlyReason := len(inputs) == 1 && inputs[0].Name == procedure.NeedReason && !inputs[0].Commitment.IsZero()
	if !hasOnlyReason {
		noReason = d.refuseMissing(procedure.NeedReason)
	}
	if err := joinRefusals(d.checkFieldErrors(), nothingChosen, noReason); err != nil {
		return err
	}

	e.Kind = journal.Erased
	e.Reason = inputs[0].Commitment
	e.Documents = append(e.Documents, d.cmd.Documents...)
	return d.emit(e)
}

// propagateErase records the erasure of personal values in this child case's journal. It is used when the values were
// erased in the parent case or another ancestor. The engine sends this command, so no permission or reason is needed.
func (d *decider) propagateErase(now time.Time) error {
	e := d.draft(now, journal.Erased)
	e.Event = journal.EventErase
	e.Documents = append(e.Documents, d.cmd.Documents...)
	return d.emit(e)
}
