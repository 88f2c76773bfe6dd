package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// EventRule makes or revokes the ruling in Command.Ruling. It is possible after the end of the case. Like
// [EventRemind], it is no work on the case, and its name is not reserved.
const EventRule = "rule"

// Ruling is a head's decision about whose time a past period of a case was. It confirms an objective cause of delay, as
// Decree 335/2025/NĐ-CP allows, or charges the period to a unit. It changes no due date and no holder.
type Ruling struct {
	// From and To bound the period [From, To).
	From, To time.Time
	// HeldBy, if set, selects only the time for which that officer held the case.
	HeldBy string
	// Charge is the id of the unit that gets the time. If it is "", the time is excused.
	Charge string
	// Revokes is the sequence number of the ruling that this one revokes. The other fields are then zero.
	Revokes int64
}

// The names of a ruling's values, in forms and refusals.
const (
	RulingFrom   = "from"
	RulingTo     = "to"
	RulingHeldBy = "held_by"
	RulingCharge = "charge"
	RulingRevoke = "revoke"
)

// RulingInput is the input of [EventRule].
type RulingInput struct {
	Ruling
	// Unreadable names the values that the caller could not parse. If there are any, the command is refused.
	Unreadable []string
	// Refusal is set if the case's spans of time do not allow the ruling, as when its author lacks the right to it.
	// Only a history shows them, so the caller must check them before Decide. Its Code, Reason and Names are used.
	Refusal *Refusal
}

// IsRuling reports whether an event is [EventRule] in a case, and not a move of its state that has the same name.
func IsRuling(m *procedure.Machine, c *Case, event string) bool {
	return event == EventRule && c.Started() && m.State(c.State).Move(event) == nil
}

// MayRuleOn reports whether an officer may rule on the time of an existing unit. They must head a unit above it or, if
// there is none, the unit itself.
func MayRuleOn(org *organisation.View, officer string, unit *organisation.Unit) bool {
	return org.Oversees(officer, cmp.Or(unit.Parent, unit.ID))
}

// checkRulingEntry returns why an entry's Ruling is malformed, or "". Apply calls it for entries of every kind. Decide
// refuses such input in checkRulingInput, so this is a safeguard against a damaged or forged journal.
func checkRulingEntry(e *Entry) string {
	ruling := e.Ruling
	if (e.Kind == Ruled) != (ruling != nil) {
		return "a ruling, and only a ruling, must say what it rules"
	}
	if ruling == nil {
		return ""
	}

	if ruling.Revokes != 0 {
		if ruling.Revokes < 1 || ruling.Revokes >= e.Seq || ruling.hasTerms() {
			return "a revocation must name an earlier entry, and nothing else"
		}
		return ""
	}
	if ruling.From.IsZero() || !ruling.From.Before(ruling.To) || ruling.To.After(e.At) {
		return "rules on a period that is empty or not over"
	}
	return ""
}

// hasTerms reports whether a ruling has anything but Revokes.
func (r *Ruling) hasTerms() bool {
	return !r.From.IsZero() || !r.To.IsZero() || r.HeldBy != "" || r.Charge != ""
}

// rulingInput returns the command's ruling, which is empty if it has none.
func (d *env) rulingInput() RulingInput {
	if d.cmd.Ruling == nil {
		return RulingInput{}
	}
	return *d.cmd.Ruling
}

// authoriseRule checks that the actor may rule on the time of some unit. A substitute may not, because they could then
// excuse their own time in the name of the head above them.
func (d *env) authoriseRule(time.Time) (string, error) {
	mayRuleOn := func(unit organisation.Unit) bool { return MayRuleOn(d.view, d.cmd.Actor, &unit) }
	isHead := isOfficer(d.cmd.Actor) && slices.ContainsFunc(d.view.Units(), mayRuleOn)
	if !isHead || d.cmd.For != "" || !d.isOpenTo(d.cmd.Actor) {
		return "", d.refuse(CodeNotYours, textHigherHeadOnly)
	}
	return "", nil
}

// rule completes and emits the draft of a ruling, or of its revocation.
func (d *decider) rule(e *Entry) error {
	request := d.rulingInput()
	if err := d.checkRulingInput(&request, e); err != nil {
		return err
	}
	if refusal := request.Refusal; refusal != nil {
		return d.refuse(refusal.Code, refusal.Reason, refusal.Names...)
	}

	e.Kind = Ruled
	e.Ruling = &request.Ruling
	return d.emit(e)
}

// checkRulingInput refuses a request that is wrong whatever the case's spans of time are. e is its draft.
func (d *env) checkRulingInput(request *RulingInput, e *Entry) error {
	if err := d.checkReadable(request); err != nil {
		return err
	}

	switch {
	case request.Revokes == 0:
		return d.checkTerms(&request.Ruling, e.At)
	case request.hasTerms():
		return d.refuseUnwanted(textRevokesOnly, RulingRevoke)
	case request.Revokes < 1 || request.Revokes >= e.Seq:
		return d.refuse(CodeNeeds, textNameTheRuling, RulingRevoke)
	}
	return nil
}

// checkReadable refuses a request with values that could not be parsed. One refusal lists them together.
func (d *env) checkReadable(request *RulingInput) error {
	var refusals []error
	for _, name := range request.Unreadable {
		reason := i18n.T("the time «%s» cannot be read; write it like 2026-03-02T09:00", name)
		if name == RulingRevoke {
			reason = textNameTheRuling
		}
		refusals = append(refusals, d.refuse(CodeNeeds, reason, name))
	}
	return joinRefusals(refusals...)
}

// checkTerms refuses a ruling unless it has a past period, and the district knows its officer and its unit, which are
// both optional. One refusal lists the bad terms together.
func (d *env) checkTerms(ruling *Ruling, now time.Time) error {
	var badStart, badEnd, badOfficer, badUnit error
	if ruling.From.IsZero() {
		badStart = d.refuseMissing(RulingFrom)
	}
	switch {
	case ruling.To.IsZero():
		badEnd = d.refuseMissing(RulingTo)
	case !ruling.From.Before(ruling.To):
		badEnd = d.refuse(CodeNeeds, textEmptyPeriod, RulingTo)
	case ruling.To.After(now):
		badEnd = blame(d.refuse(CodeTimer, textPeriodNotOver, RulingTo), RulingTo, Invalid)
	}

	// The period is past, so the officer who held the case may have left since.
	if ruling.HeldBy != "" && !d.hasEverServed(ruling.HeldBy, now) {
		reason := i18n.T("the district has never had the officer «%s»", ruling.HeldBy)
		badOfficer = d.refuse(CodeNeeds, reason, RulingHeldBy)
	}
	if ruling.Charge != "" && d.view.Unit(ruling.Charge) == nil {
		badUnit = d.refuse(CodeNeeds, i18n.T("the district has no unit «%s» to charge", ruling.Charge), RulingCharge)
	}
	return joinRefusals(badStart, badEnd, badOfficer, badUnit)
}

// hasEverServed reports whether an officer has had a post in the district at some time before now.
func (d *env) hasEverServed(officer string, now time.Time) bool {
	for changed := d.org.NextChange(time.Time{}); !changed.IsZero() && changed.Before(now); {
		inForce := changed.Add(calendar.Tick) // a record counts only after its instant
		if d.org.At(inForce).IsServing(officer) {
			return true
		}
		changed = d.org.NextChange(inForce)
	}
	return false
}

// rulingForm puts the terms of a ruling at the top of the form of EventRule or, if the command names a ruling to
// revoke, that entry.
func (d *env) rulingForm(o *Option, refused error, now time.Time) error {
	request := d.rulingInput()

	var fields []Field
	if request.Revokes != 0 {
		o.Title = i18n.T("Revoke the ruling")
		fields = []Field{{
			Name: RulingRevoke, Title: labelRevoke, kind: valueField, Type: procedure.Integer,
			Need: Required, Filled: true,
		}}
	} else {
		fields = d.termFields(&request.Ruling, now)
	}
	o.Fields = append(fields, o.Fields...)

	// A value that cannot be read leaves its field empty, so the command would not be tried.
	return cmp.Or(refused, d.checkReadable(&request))
}

// termFields returns the fields for the terms of a ruling.
func (d *env) termFields(given *Ruling, now time.Time) []Field {
	bound := Field{kind: valueField, Type: procedure.Instant, Need: Required, Max: now.UTC().Format(time.RFC3339Nano)}
	name := Field{kind: valueField, Type: procedure.String, Need: Optional}
	field := func(f Field, name string, title i18n.Text, isFilled bool) Field {
		f.Name = name
		f.Title = title
		f.Filled = isFilled
		return f
	}

	charge := field(name, RulingCharge, labelCharge, given.Charge != "")
	// Only the units on whose time the actor may rule are offered. The actor Engine asks for anybody's form, as for a
	// reader who has no part in the case, and so gets all units.
	for _, unit := range d.view.Units() {
		if d.cmd.Actor == Engine || MayRuleOn(d.view, d.cmd.Actor, &unit) {
			charge.Choices = append(charge.Choices, Choice{Value: unit.ID, Title: unit.Title})
		}
	}

	return []Field{
		field(bound, RulingFrom, labelFrom, !given.From.IsZero()),
		field(bound, RulingTo, labelTo, !given.To.IsZero()),
		field(name, RulingHeldBy, labelHeldBy, given.HeldBy != ""),
		charge,
	}
}

var (
	labelFrom   = i18n.T("Start of the period")
	labelTo     = i18n.T("End of the period")
	labelHeldBy = i18n.T("Only the time held by")
	labelCharge = i18n.T("Unit that answers for the time")
	labelRevoke = i18n.T("Entry of the ruling to revoke")

	textHigherHeadOnly = i18n.T("only the head of a unit above the one whose time it is may rule, and only in person")
	textEmptyPeriod    = i18n.T("the period must end after it starts")
	textPeriodNotOver  = i18n.T("the period is not over yet; a ruling is only about the past")
	textRevokesOnly    = i18n.T("a revocation takes no period, officer or unit")
	textNameTheRuling  = i18n.T("give the entry number of a ruling in this case")
)
