package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// RulingInput is the input of [journal.EventRule].
type RulingInput struct {
	journal.Ruling
	// Unreadable names the values that the caller could not parse. If there are any, the command is refused.
	Unreadable []string
	// Refusal is set if the case's spans of time do not allow the ruling, as when its author lacks the right to it.
	// Only a history shows them, so the caller must check them before Decide. Its Code, Reason and Names are used.
	Refusal *casefile.Refusal
}

// IsRuling reports whether an event is [journal.EventRule] in a case, and not a move of its state that has the same name.
func IsRuling(m *procedure.Machine, c *casefile.Case, event string) bool {
	return event == journal.EventRule && c.Started() && m.State(c.State).Transition(event) == nil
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
	mayRuleOn := func(unit organisation.Unit) bool { return casefile.MayRuleOn(d.view, d.cmd.Actor, &unit) }
	isHead := journal.IsOfficer(d.cmd.Actor) && slices.ContainsFunc(d.view.Units(), mayRuleOn)
	if !isHead || d.cmd.For != "" || !d.isOpenTo(d.cmd.Actor) {
		return "", d.refuse(casefile.CodeNotYours, textHigherHeadOnly)
	}
	return "", nil
}

// rule completes and emits the draft of a ruling, or of its revocation.
func (d *decider) rule(e *journal.Entry) error {
	request := d.rulingInput()
	if err := d.checkRulingInput(&request, e); err != nil {
		return err
	}
	if refusal := request.Refusal; refusal != nil {
		return d.refuse(refusal.Code, refusal.Reason, refusal.Names...)
	}

	e.Kind = journal.Ruled
	e.Ruling = &request.Ruling
	return d.emit(e)
}

// checkRulingInput refuses a request that is wrong whatever the case's spans of time are. e is its draft.
func (d *env) checkRulingInput(request *RulingInput, e *journal.Entry) error {
	if err := d.checkReadable(request); err != nil {
		return err
	}

	switch {
	case request.Revokes == 0:
		return d.checkTerms(&request.Ruling, e.At)
	case request.HasTerms():
		return d.refuseUnwanted(textRevokesOnly, casefile.RulingRevoke)
	case request.Revokes < 1 || request.Revokes >= e.Seq:
		return d.refuse(casefile.CodeNeeds, textNameTheRuling, casefile.RulingRevoke)
	}
	return nil
}

// checkReadable refuses a request with values that could not be parsed. One refusal lists them together.
func (d *env) checkReadable(request *RulingInput) error {
	var refusals []error
	for _, name := range request.Unreadable {
		reason := i18n.T("the time «%s» cannot be read; write it like 2026-03-02T09:00", name)
		if name == casefile.RulingRevoke {
			reason = textNameTheRuling
		}
		refusals = append(refusals, d.refuse(casefile.CodeNeeds, reason, name))
	}
	return joinRefusals(refusals...)
}

// checkTerms refuses a ruling unless it has a past period, and the district knows its officer and its unit, which are
// both optional. One refusal lists the bad terms together.
func (d *env) checkTerms(ruling *journal.Ruling, now time.Time) error {
	var badStart, badEnd, badOfficer, badUnit error
	if ruling.From.IsZero() {
		badStart = d.refuseMissing(casefile.RulingFrom)
	}
	switch {
	case ruling.To.IsZero():
		badEnd = d.refuseMissing(casefile.RulingTo)
	case !ruling.From.Before(ruling.To):
		badEnd = d.refuse(casefile.CodeNeeds, textEmptyPeriod, casefile.RulingTo)
	case ruling.To.After(now):
		badEnd = blame(d.refuse(casefile.CodeTimer, textPeriodNotOver, casefile.RulingTo), casefile.RulingTo, casefile.Invalid)
	}

	// The period is past, so the officer who held the case may have left since.
	if ruling.HeldBy != "" && !d.hasEverServed(ruling.HeldBy, now) {
		reason := i18n.T("the district has never had the officer «%s»", ruling.HeldBy)
		badOfficer = d.refuse(casefile.CodeNeeds, reason, casefile.RulingHeldBy)
	}
	if ruling.Charge != "" && d.view.Unit(ruling.Charge) == nil {
		badUnit = d.refuse(casefile.CodeNeeds, i18n.T("the district has no unit «%s» to charge", ruling.Charge), casefile.RulingCharge)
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
			Name: casefile.RulingRevoke, Title: labelRevoke, kind: valueField, Type: procedure.Integer,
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
func (d *env) termFields(given *journal.Ruling, now time.Time) []Field {
	bound := Field{kind: valueField, Type: procedure.Instant, Need: Required, Max: now.UTC().Format(time.RFC3339Nano)}
	name := Field{kind: valueField, Type: procedure.String, Need: Optional}
	field := func(f Field, name string, title i18n.Text, isFilled bool) Field {
		f.Name = name
		f.Title = title
		f.Filled = isFilled
		return f
	}

	charge := field(name, casefile.RulingCharge, labelCharge, given.Charge != "")
	// Only the units on whose time the actor may rule are offered. The actor Engine asks for anybody's form, as for a
	// reader who has no part in the case, and so gets all units.
	for _, unit := range d.view.Units() {
		if d.cmd.Actor == journal.Engine || casefile.MayRuleOn(d.view, d.cmd.Actor, &unit) {
			charge.Choices = append(charge.Choices, Choice{Value: unit.ID, Title: unit.Title})
		}
	}

	return []Field{
		field(bound, casefile.RulingFrom, labelFrom, !given.From.IsZero()),
		field(bound, casefile.RulingTo, labelTo, !given.To.IsZero()),
		field(name, casefile.RulingHeldBy, labelHeldBy, given.HeldBy != ""),
		charge,
	}
}

var (
	labelFrom   = i18n.T("Start of the period")
	labelTo     = i18n.T("End of the period")
	labelHeldBy = i18n.T("Only the time of this officer")
	labelCharge = i18n.T("Unit to charge the time to")
	labelRevoke = i18n.T("Entry of the ruling to revoke")

	textHigherHeadOnly = i18n.T("only the head of a higher unit may excuse or charge a unit's time, and a substitute may not do so")
	textEmptyPeriod    = i18n.T("the period must end after it starts")
	textPeriodNotOver  = i18n.T("the period is not over yet; a ruling can cover only time that has passed")
	textRevokesOnly    = i18n.T("to revoke a ruling, leave out the period, the officer and the unit")
	textNameTheRuling  = i18n.T("give the entry number of a ruling in this case")
)
