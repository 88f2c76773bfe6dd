package decider

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// requestOptions returns the actions with which cmd.Actor can now manage c's requests to other offices. Each request is
// a child case. The possible actions are to send a request, extend its due date, or recall it. An action is omitted if
// there is no office or request to apply it to.
func requestOptions(
	m *procedure.Machine, cal *calendar.Calendar, org *organisation.Timeline, c *casefile.Case, cmd *Command,
	now time.Time,
) (list []Option) {
	// requests can be sent, extended or recalled only while the case is running
	if !c.Started() || c.Ended() || c.Suspended() {
		return nil
	}

	// Use a decider rather than an env, because guards must be evaluated to tell which requests may be recalled.
	d := decider{env: env{m: m, cal: cal, org: org, c: c, cmd: &Command{Actor: cmd.Actor, For: cmd.For}}}
	d.setView(now)
	d.setFacts(nil, "", now)
	onBehalfOf, isAllowed := d.findPrincipal(now, d.mayManageRequests)
	if !isAllowed {
		return nil
	}

	if len(d.declaredChoices()) > 0 || len(d.adviserChoices()) > 0 {
		list = append(list, builtinOption(journal.EventRequestAsk))
	}
	if len(d.extensibleChoices()) > 0 {
		list = append(list, builtinOption(journal.EventRequestExtend))
	}
	if len(d.recallableChoices(onBehalfOf)) > 0 {
		list = append(list, builtinOption(journal.EventRequestRecall))
	}
	return list
}

// askRequestForm adds these fields at the top of o, the form for sending a request to another office:
//
//   - the office to ask;
//   - the unit, if the procedure declares the request and several units could take it;
//   - the due date, for an ad hoc ("advisory") request, which the procedure does not declare.
//
// The given error is returned unchanged.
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
		// Only an ad hoc request takes a date, so the field is conditional while the officer could still select a
		// declared request.
		due := d.requestDueField(now)
		due.Need = Optional
		if first := EarliestAnswerDate(d.m, d.cal, named, now); first != 0 {
			due.Min = first.String()
		}
		if named == "" && declaresAny {
			due.Need = Conditional
		}
		fields = append(fields, due)
	}

	o.Fields = slices.Insert(o.Fields, 0, fields...)
	return refused
}

// declaredChoices returns a form choice for each request to another office that the procedure declares and that an
// officer can send now.
//
// Some requests ask the office to perform steps of the procedure. Such a request is left out if it has no destination.
// It is also left out if the case is confidential, because it would disclose all the case's values and documents. This
// district's own officers must then perform the steps (onlyDeskCanAct).
func (d *env) declaredChoices() (choices []Choice) {
	for _, declared := range d.askableRequests() {
		// hasDistrict means that the request has a destination. That is normally a unit with the required role. If a
		// field of the case names the destination district instead (IsAtField), that district is recorded in
		// Assignee.Office.
		hasDistrict := len(d.unitsToAsk(declared)) > 0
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

// adviserChoices returns a form choice for each unit that an officer can ask for an ad hoc ("advisory") opinion, one
// that the procedure does not declare. The choices are:
//
//   - the units of this district that have officers who handle cases, except the assignee's unit;
//   - the units of other districts to which this district has bound a role of the procedure;
//   - any unit of another district whose objection to an earlier ad hoc request still stands.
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
			// Units of other districts are written "district:unit"; the others were handled above. Several roles may be
			// bound to one unit, so skip duplicates.
			isListed := slices.ContainsFunc(choices, func(choice Choice) bool { return choice.Value == unit })
			if isElsewhere := strings.Contains(unit, ":"); isElsewhere && !isListed {
				choices = append(choices, Choice{Value: unit, Title: textAdvice(role.Title)})
			}
		}
	}
	for child := range d.c.Requests {
		if declaresRequest(d.m, child.Name) || child.District == d.c.District || !d.c.Objects(child) {
			continue
		}
		unit := child.District + ":" + child.Unit
		if !slices.ContainsFunc(choices, func(choice Choice) bool { return choice.Value == unit }) {
			choices = append(choices, Choice{Value: unit, Title: textAdvice(i18n.Verbatim(unit))})
		}
	}
	return choices
}

// extendRequestForm builds o, the form for giving another office more time to answer. It adds two fields at the top:
// which request to extend, and the new due date. The given error is returned unchanged.
func (d *env) extendRequestForm(o *Option, refused error, now time.Time) error {
	// The new date must be later than the request's current due date. Until the officer has selected a request, use the
	// due date of the request that is due soonest.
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

// recallRequestForm builds o, the form for withdrawing a request to another office. It adds a field at the top that
// selects the request. The given error is returned unchanged.
func (d *decider) recallRequestForm(o *Option, refused error, now time.Time) error {
	d.setFacts(nil, "", now)
	o.Fields = slices.Insert(o.Fields, 0, d.requestField(labelRequest, d.recallableChoices(o.For)))
	return refused
}

// extensibleChoices returns a form choice for each unanswered request that the case has sent to another office. It
// omits requests whose due date cannot be extended.
func (d *env) extensibleChoices() []Choice { return d.openRequestChoices(d.isExtensible) }

// recallableChoices returns a form choice for each unanswered request to another office that the actor may withdraw.
// onBehalfOf is the officer whom the actor represents, or "".
func (d *decider) recallableChoices(onBehalfOf string) []Choice {
	return d.openRequestChoices(func(ch *casefile.Child) bool {
		return d.checkRecall(ch, cmp.Or(onBehalfOf, d.cmd.Actor)) == nil
	})
}

// openRequestChoices returns a form choice for each child case whose answer is still awaited, in the order of request.
// A child is listed only if keep returns true for it.
func (d *env) openRequestChoices(keep func(*casefile.Child) bool) (choices []Choice) {
	for i := range d.c.Children {
		if child := &d.c.Children[i]; d.c.IsOpenRequest(child) && keep(child) {
			choices = append(choices, Choice{Value: child.Name, Title: d.requestTitle(child)})
		}
	}
	return choices
}

// requestField returns the required form field in which an officer selects the request to send, extend or recall. Its
// value goes into Command.Request.Name.
func (d *env) requestField(title i18n.Text, choices []Choice) Field {
	return Field{
		Name: casefile.RequestName, Title: title, kind: valueField, Type: procedure.String, Need: Required,
		Filled: d.cmd.Request.Name != "", Choices: choices,
	}
}

// requestDueField returns the required form field for the date by which another office must answer a request
// (Command.Request.Due). A request is due at closing time, and that must be later than the given time. For example, if
// the given time is Monday noon, the earliest date is Monday; if it is Monday night, the earliest is Tuesday.
func (d *env) requestDueField(after time.Time) Field {
	// Ignore the error for a date outside the calendar. Such a date is refused when it is submitted.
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
