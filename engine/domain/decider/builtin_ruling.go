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

// RulingInput is the input of the [journal.EventRule] command. With that command, a unit head rules on which unit, if
// any, is to blame for a past delay. The command can also revoke an earlier ruling.
type RulingInput struct {
	journal.Ruling
	// Unreadable names the form fields that the caller could not parse. If there are any, the command is refused.
	Unreadable []string
	// Refusal is set by the caller if the case's time breakdown does not allow the ruling, as when the period belongs
	// to a unit that the actor does not supervise. Decide cannot check that, because it needs the case's whole history.
	// Only Code, Reason and Names are used.
	Refusal *casefile.Refusal
}

// IsRuling reports whether sending the event to case c would run the built-in [journal.EventRule] command. With that
// command, a unit head decides which unit, if any, is to blame for a delay. IsRuling returns false if the current state
// has a transition of the same name, because the transition takes precedence.
func IsRuling(m *procedure.Machine, c *casefile.Case, event string) bool {
	return event == journal.EventRule && c.Started() && m.State(c.State).Transition(event) == nil
}

// rulingInput returns *d.cmd.Ruling, or the zero value if that field is nil.
func (d *env) rulingInput() RulingInput {
	if d.cmd.Ruling == nil {
		return RulingInput{}
	}
	return *d.cmd.Ruling
}

// authoriseRule checks that the actor may make a ruling, which excuses a delay or blames it on a unit. The actor must
// be entitled to rule on at least one unit; see [casefile.MayRuleOn].
//
// Nobody may rule on another officer's behalf, because a head's substitute could then excuse their own delay. The
// string result, which would name that other officer, is always "".
func (d *env) authoriseRule(time.Time) (string, error) {
	mayRuleOn := func(unit organisation.Unit) bool { return casefile.MayRuleOn(d.view, d.cmd.Actor, &unit) }
	isHead := journal.IsOfficer(d.cmd.Actor) && slices.ContainsFunc(d.view.Units(), mayRuleOn)
	if !isHead || d.cmd.For != "" || !d.isOpenTo(d.cmd.Actor) {
		return "", d.refuse(casefile.CodeNotYours, textHigherHeadOnly)
	}
	return "", nil
}

// rule handles a unit head's command to excuse a past delay, blame a unit for it, or revoke such a decision. It
// validates the input, and then fills in and emits the journal entry e.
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

// checkRulingInput validates a ruling, which is a unit head's decision about who, if anyone, is to blame for a past
// delay. It makes only the checks that do not need the case's history. e is the journal entry that will record the
// ruling.
//
// A new ruling must pass checkTerms. A revocation must give the number of an earlier entry, and nothing else.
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

// checkReadable returns a refusal that lists the form fields in request.Unreadable, which the caller could not parse.
// It returns nil if there are none.
func (d *env) checkReadable(request *RulingInput) error {
	var refusals []error
	for _, name := range request.Unreadable {
		reason := i18n.T("the time “%s” cannot be read; write it like 2026-03-02T09:00", name)
		if name == casefile.RulingRevoke {
			reason = textNameTheRuling
		}
		refusals = append(refusals, d.refuse(casefile.CodeNeeds, reason, name))
	}
	return joinRefusals(refusals...)
}

// checkTerms validates a new ruling, in which a unit head decides who, if anyone, is to blame for a delay. It returns
// one refusal that lists every field that breaks these rules:
//
//   - From and To must give a period that is not empty and has ended.
//   - HeldBy, if set, must be a present or former officer of the district.
//   - Charge, if set, must be one of the district's units.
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
		badEnd = withFieldError(
			d.refuse(casefile.CodeTimer, textPeriodNotOver, casefile.RulingTo), casefile.RulingTo, casefile.Invalid,
		)
	}

	// Accept a former officer too, because they may have left since the period ended.
	if ruling.HeldBy != "" && !d.hasEverServed(ruling.HeldBy, now) {
		reason := i18n.T("the district has never had the officer “%s”", ruling.HeldBy)
		badOfficer = d.refuse(casefile.CodeNeeds, reason, casefile.RulingHeldBy)
	}
	if ruling.Charge != "" && d.view.Unit(ruling.Charge) == nil {
		badUnit = d.refuse(casefile.CodeNeeds, i18n.T("the district has no unit “%s” to charge", ruling.Charge), casefile.RulingCharge)
	}
	return joinRefusals(badStart, badEnd, badOfficer, badUnit)
}

// hasEverServed reports whether officer was on the district's staff at any time before now.
func (d *env) hasEverServed(officer string, now time.Time) bool {
	for changed := d.org.NextChange(time.Time{}); !changed.IsZero() && changed.Before(now); {
		inForce := changed.Add(calendar.Tick) // a change to the organisation takes effect just after its timestamp
		if d.org.At(inForce).IsServing(officer) {
			return true
		}
		changed = d.org.NextChange(inForce)
	}
	return false
}

// rulingForm adds fields at the top of o, the form on which a unit head rules which unit, if any, is to blame for a
// delay. If the command revokes an earlier ruling, the only added field is that ruling's entry number.
//
// It returns the given error if that is not nil. Otherwise it returns a refusal if any value could not be parsed.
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

	// Report unparsable values here. They leave their fields empty, and an incomplete form is not validated any
	// further.
	return cmp.Or(refused, d.checkReadable(&request))
}

// termFields returns the form fields with which a unit head excuses a delay or blames a unit for it. The fields are the
// start and end of the delay, and optionally the officer concerned and the unit to blame. given holds the values
// entered so far.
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
	// Offer only the units that the actor may blame for a delay. If the actor is journal.Engine, the form is for nobody
	// in particular, so offer all units.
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
	labelHeldBy = i18n.T("Limit to this officer's time")
	labelCharge = i18n.T("Unit to charge the time to")
	labelRevoke = i18n.T("Entry number of the ruling to revoke")

	textHigherHeadOnly = i18n.T("only the head of a higher unit may excuse or charge a unit's time, and a substitute may not do so")
	textEmptyPeriod    = i18n.T("the period must end after it starts")
	textPeriodNotOver  = i18n.T("the period is not over yet; a ruling can cover only time that has passed")
	textRevokesOnly    = i18n.T("to revoke a ruling, leave out the period, the officer and the unit")
	textNameTheRuling  = i18n.T("give the entry number of a ruling in this case")
)
