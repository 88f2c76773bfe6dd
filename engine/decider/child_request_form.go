package decider

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// requestOptions returns the commands by which the actor of cmd can manage requests now. One is listed only if it has
// a request to choose.
func requestOptions(
	m *procedure.Machine, org *organisation.Timeline, c *casefile.Case, cmd *Command, now time.Time,
) (list []Option) {
	if !c.Started() || c.Ended() || c.Suspended() { // the three commands need a case that is running; see checkActive
		return nil
	}

	// Guards decide which requests may be recalled, and only a decider has the facts for them.
	d := decider{env: env{m: m, org: org, c: c, cmd: &Command{Actor: cmd.Actor, For: cmd.For}}}
	d.setView(now)
	d.setFacts(nil, "", now)
	whom, isAllowed := d.findPrincipal(now, d.mayManageRequests)
	if !isAllowed {
		return nil
	}

	if len(d.declaredChoices()) > 0 || len(d.adviserChoices()) > 0 {
		list = append(list, builtinOption(journal.EventRequestAsk))
	}
	if len(d.extensibleChoices()) > 0 {
		list = append(list, builtinOption(journal.EventRequestExtend))
	}
	if len(d.recallableChoices(whom)) > 0 {
		list = append(list, builtinOption(journal.EventRequestRecall))
	}
	return list
}

// askRequestForm puts at the top of the form the choice of the office, and then what that choice needs: the date of an
// advisory request, or the unit of a declared one. It passes refused on.
func (d *env) askRequestForm(o *Option, refused error, now time.Time) error {
	choices := d.declaredChoices()
	declaresAny := len(choices) > 0
	fields := []Field{d.requestField(labelOfficeToAsk, append(choices, d.adviserChoices()...))}

	named := d.cmd.Request.Name
	if declared := d.askableRequest(named); declared != nil {
		if units := d.unitsToAsk(declared); len(units) > 1 { // otherwise the officer has nothing to choose
			fields = append(fields, d.unitField(casefile.UnitName, labelUnit, unitField, units, d.cmd.Request.Unit))
		}
	} else if d.m.Advisory() != nil {
		// No declared request is chosen, so the date of an advisory one is asked for. A declared one takes none, so
		// while the officer may still choose one, it is not known whether a date may be given.
		due := d.requestDueField(now)
		due.Need = Optional
		if named == "" && declaresAny {
			due.Need = Conditional
		}
		fields = append(fields, due)
	}

	o.Fields = slices.Insert(o.Fields, 0, fields...)
	return refused
}

// declaredChoices returns the declared requests that can be made now.
func (d *env) declaredChoices() (choices []Choice) {
	for _, declared := range d.askableRequests() {
		hasDistrict := len(d.unitsToAsk(declared)) > 0 // by today's binding, which may have changed during the visit
		if declared.IsAtField {
			hasDistrict = d.c.Assignee.Office.District != ""
		}

		onlyDeskCanAct := declared.IsSteps() && (!hasDistrict || d.m.Confidential)
		if !onlyDeskCanAct {
			choices = append(choices, Choice{Value: declared.Name, Title: d.officeTitle(declared)})
		}
	}
	return choices
}

// adviserChoices returns the units that an advisory request may go to, as far as this district's register knows them:
// its own that handle cases, except the holder's, and those of other districts to which it has bound a role of the
// procedure. A chosen office elsewhere whose objection stands is among them, however the roles are bound by now.
func (d *env) adviserChoices() (choices []Choice) {
	if d.m.Advisory() == nil { // the case is confidential, or is itself a request
		return nil
	}

	for _, unit := range d.view.Units() {
		canAnswer := len(unit.OfficersInRole(organisation.AnyRole)) > 0
		if unit.ID != d.c.Assignee.Unit && canAnswer {
			title := textAdvice(cmp.Or(unit.Title, i18n.Verbatim(unit.ID)))
			choices = append(choices, Choice{Value: d.adviceName(d.c.District, unit.ID), Title: title})
		}
	}
	for _, role := range d.m.Roles {
		for _, unit := range d.view.BoundUnits(d.m.Name, role.Name) {
			// Several roles may be bound to one unit. A unit of this district has no colon, and was dealt with above.
			isListed := slices.ContainsFunc(choices, func(choice Choice) bool { return choice.Value == unit })
			if isElsewhere := strings.Contains(unit, ":"); isElsewhere && !isListed {
				choices = append(choices, Choice{Value: unit, Title: textAdvice(role.Title)})
			}
		}
	}
	for i := range d.c.Children {
		child := &d.c.Children[i]
		isListed := slices.ContainsFunc(choices, func(choice Choice) bool { return choice.Value == child.Name })
		if child.IsBinding && child.District != d.c.District && d.c.Objects(child) && !isListed {
			choices = append(choices, Choice{Value: child.Name, Title: textAdvice(d.requestTitle(child))})
		}
	}
	return choices
}

// extendRequestForm puts the choice of the request and its new date at the top of the form. It passes refused on.
func (d *env) extendRequestForm(o *Option, refused error, now time.Time) error {
	// Until a request is chosen, the date is bounded by the one that is due first.
	choices := d.extensibleChoices()
	var oldDue time.Time
	for _, choice := range choices {
		if named := d.cmd.Request.Name; named == "" || named == choice.Value {
			oldDue = calendar.Earliest(oldDue, casefile.CurrentAmong(d.c.Children, choice.Value).Due)
		}
	}

	due := d.requestDueField(calendar.Later(oldDue, now))
	o.Fields = slices.Insert(o.Fields, 0, d.requestField(labelRequest, choices), due)
	return refused
}

// recallRequestForm puts the choice of the request at the top of the form. It passes refused on.
func (d *decider) recallRequestForm(o *Option, refused error, now time.Time) error {
	d.setFacts(nil, "", now)
	o.Fields = slices.Insert(o.Fields, 0, d.requestField(labelRequest, d.recallableChoices(o.For)))
	return refused
}

// extensibleChoices returns the open requests that can be extended.
func (d *env) extensibleChoices() []Choice { return d.openRequestChoices(d.isExtensible) }

// recallableChoices returns the open requests that the actor may recall. whom is as in Entry.For.
func (d *decider) recallableChoices(whom string) []Choice {
	return d.openRequestChoices(func(ch *casefile.Child) bool { return d.checkRecall(ch, cmp.Or(whom, d.cmd.Actor)) == nil })
}

// openRequestChoices returns the open requests that pass a test, in the order in which they were made.
func (d *env) openRequestChoices(passes func(*casefile.Child) bool) (choices []Choice) {
	for i := range d.c.Children {
		if child := &d.c.Children[i]; d.c.IsOpenRequest(child) && passes(child) {
			choices = append(choices, Choice{Value: child.Name, Title: d.requestTitle(child)})
		}
	}
	return choices
}

// requestField returns the required choice of RequestChange.Name.
func (d *env) requestField(title i18n.Text, choices []Choice) Field {
	return Field{
		Name: casefile.RequestName, Title: title, kind: valueField, Type: procedure.String, Need: Required,
		Filled: d.cmd.Request.Name != "", Choices: choices,
	}
}

// requestDueField returns the required field of RequestChange.Due, for a date that must be due after an instant.
func (d *env) requestDueField(after time.Time) Field {
	// A date that the calendar does not cover has no close. It is refused only when it is given.
	first := d.cal.DateOf(after)
	if closes, _ := d.cal.CloseOf(first.Civil()); !closes.After(after) {
		first++
	}

	return Field{
		Name: casefile.RequestDue, Title: labelRequestDue, kind: valueField, Type: procedure.Date, Need: Required,
		Filled: d.cmd.Request.Due != 0, Min: first.String(),
	}
}

var (
	labelOfficeToAsk = i18n.T("Office to ask")
	labelRequest     = i18n.T("to_office::Request")
	labelRequestDue  = i18n.T("Answer due by")
)

func textAdvice(office i18n.Text) i18n.Text { return i18n.T("%s, for a further opinion", office) }
