package decider

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file has the built-in commands by which an officer makes, extends or recalls a request: a child case that asks
// another office for an opinion or for other work. The assignee, or a head above the assignee, can do so without a
// transition; see [journal.ManagesRequest].
//
//   - After a recall, the case has no current request of that name. A required request cannot be recalled.
//   - An advisory request asks any unit for an opinion that the procedure does not declare, and carries all documents
//     and values. An objection can block the case, but an agreement never counts towards approval; see
//     [casefile.Facts.Outcomes].
//   - Extending a request changes no timer of the parent. A request that was already late stays on record as late.
//   - Open requests are suspended and resumed with their parent. In the request, a suspension, resumption or extension
//     takes effect at the time of the parent's entry, however late the notice arrives. A request that had suspended
//     itself cannot resume before the parent does. The parent resumes every request that it suspended, even a request
//     that has ended since.
//   - A request for an opinion may time out before such a notice reaches it. That timeout counts as a recall, and so
//     does a timeout that reaches a suspended parent. The office is asked again as soon as the parent is running.

// authoriseRequester checks that the actor may make, extend or recall a request to another office. The assignee may do
// so, and so may the head of the assigned unit or of a unit above it. It returns the officer on whose behalf the actor
// acts, or "".
func (d *env) authoriseRequester(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.mayManageRequests, textAssigneeOrHeadOnly)
}

func (d *env) mayManageRequests(person string) bool {
	return d.isAssignee(person) || d.mayAssign(person)
}

// beginRequestChange does the setup shared by the commands that make, extend or recall a request to another office. It
// copies Command.Request into the draft entry e. The command must say which request it means. Only a command that makes
// a new request may also name a unit.
func (d *decider) beginRequestChange(e *journal.Entry) error {
	e.Kind = journal.RequestChanged
	e.Request = d.cmd.Request
	d.setFacts(nil, "", e.At)

	if e.Request.Name == "" {
		return withProblem(
			d.refuse(casefile.CodeNeeds, textMissing(labelRequest), casefile.RequestName), casefile.Missing,
		)
	}
	if e.Request.Unit != "" && e.Event != journal.EventRequestAsk {
		return d.refuseUnit(casefile.UnitName)
	}
	return nil
}

// askRequest handles an officer's command to ask another office for an opinion or for other work, by completing and
// emitting the draft entry e. Command.Request names either a request that the procedure declares, or any unit to ask
// for advice. The new request replaces the current request of the same name.
func (d *decider) askRequest(e *journal.Entry) error {
	if err := d.beginRequestChange(e); err != nil {
		return err
	}

	var err error
	if name := e.Request.Name; declaresRequest(d.m, name) {
		err = d.askDeclared(e, name)
	} else {
		err = d.askAdvice(e)
	}
	if err != nil {
		return err
	}
	return d.emit(e)
}

// declaresRequest reports whether any state of m declares a request to another office (a child case) with the given
// name.
func declaresRequest(m *procedure.Machine, name string) bool {
	return slices.ContainsFunc(m.States, func(state *procedure.State) bool { return state.Child(name) != nil })
}

// askableRequests returns the procedure's requests to other offices that an officer can make by hand now, with one
// element per name. An opinion can be asked for in any state. Other requests can be made only in the state that
// declares them, because they rely on the work done before that state.
func (d *env) askableRequests() (list []*procedure.Child) {
	for _, state := range d.m.States {
		for i := range state.Opens {
			declared := &state.Opens[i]
			isAskable := declared.IsOpinion() || state.Name == d.c.State
			hasSameName := func(other *procedure.Child) bool { return other.Name == declared.Name }
			if isAskable && !slices.ContainsFunc(list, hasSameName) {
				list = append(list, declared)
			}
		}
	}
	return list
}

// askableRequest returns the procedure's request to another office that has the given name, or nil if an officer cannot
// make such a request now; see askableRequests.
func (d *env) askableRequest(name string) *procedure.Child {
	for _, declared := range d.askableRequests() {
		if declared.Name == name {
			return declared
		}
	}
	return nil
}

// askDeclared handles an officer's command to send one of the procedure's own requests to another office. It adds the
// named request to the draft entry e. Any condition on the request is ignored, because the officer has asked for it
// explicitly. The command must not give a due date, because the procedure sets the time limit.
func (d *decider) askDeclared(e *journal.Entry, name string) error {
	declared := d.askableRequest(name)
	if declared == nil { // only another state declares the request, and only opinions can be asked for from any state
		return d.refuse(casefile.CodeNeeds, textAskedInOtherStep(name), casefile.RequestName)
	}
	if e.Request.Due != 0 {
		return d.refuseUnwanted(textProcedureGivesLimit(d.officeTitle(declared)), casefile.RequestDue)
	}
	var choice unitChoice
	if unit := e.Request.Unit; unit != "" {
		choice.children = []ChildUnit{{Child: name, Unit: unit}}
	}

	if declared.IsSteps() { // such a request also hands the case over to that office
		return d.askForSteps(e, declared, choice)
	}
	req, err := d.newChildRequest(e, declared, choice)
	if err != nil {
		return err
	}
	e.ChildRequests = append(e.ChildRequests, req)
	d.recallReplaced(e, name)
	return nil
}

// askForSteps handles an officer's command to send the current step to another office again, when the procedure gives
// that step to the other office. It adds the new request to the draft entry e, and recalls any open request for the
// step. It returns a refusal if no request can be sent, because the case is confidential or the office has no district
// in the system.
func (d *decider) askForSteps(e *journal.Entry, declared *procedure.Child, choice unitChoice) error {
	state := d.m.State(d.c.State)
	if err := d.requestSteps(e, state, choice); err != nil {
		return err
	}
	if len(e.ChildRequests) == 0 {
		return d.refuse(casefile.CodeNoSuchTransition, textDeskActsFor(d.officeTitle(declared)))
	}

	// The office may have changed: the officer may have named a unit of another district, or the role may have been
	// bound to another unit since the case entered the state.
	e.Assignee.Office = d.officeIn(state, choice)
	e.Handover = d.newHandover(e.Assignee.Party(), false)
	d.recallSteps(e)
	return nil
}

// askAdvice adds a request for advice to the draft entry. In such a request, an officer asks a unit of their own choice
// for an opinion that the procedure does not declare. draft.Request.Name gives that unit, as "unit" or "district:unit".
// The new request cancels any open request of the same name.
func (d *decider) askAdvice(draft *journal.Entry) error {
	district, unit, isUnit := d.adviserOf(draft.Request.Name)
	switch {
	case !isUnit:
		return d.refuse(casefile.CodeNeeds, textNoSuchRequest(draft.Request.Name), casefile.RequestName)
	case d.m.Confidential: // a request shows the other unit all of the case's documents and values
		return d.refuse(casefile.CodeNotYours, textNoAdviceInConfidential)
	case d.m.Advisory() == nil: // the case is itself a request from another case
		return d.refuse(casefile.CodeNotYours, textNoAdviceInRequest)
	case draft.Request.Unit != "": // Name already gives the unit, so refuse a second unit rather than ignore it
		return d.refuseUnit(casefile.UnitName)
	}

	due, err := d.adviceDue(draft)
	if err != nil {
		return err
	}
	// The officer gives a date, but the child case needs a duration.
	limit, err := d.limitEndingAt(due, draft.At, nil)
	if err != nil {
		return err
	}

	declared := d.m.Advisory()
	name := cmp.Or(d.inheritedObjection(district, unit), d.adviceName(district, unit))
	req := journal.ChildRequest{
		ID:              childID(d.c.ID, name, draft.Seq),
		Name:            name,
		Procedure:       declared.Procedure,
		District:        district,
		InOtherDistrict: district != d.c.District,
		Unit:            unit,
		Askers:          d.askersOf(draft, name),
		Limit:           limit,
		Due:             due,
		IsBinding:       !d.isBeforeEdition6(),
	}
	d.passToChild(&req, declared)

	draft.ChildRequests = append(draft.ChildRequests, req)
	d.recallReplaced(draft, name)
	return nil
}

// leastTimeToAnswer is the minimum time that an office gets to answer an advisory request. It stops an officer from
// making another office late by setting an impossible date.
var leastTimeToAnswer = calendar.Limit{N: 5, Unit: calendar.WorkingDay}

// adviceDue returns when the answer to a request for advice is due. In such a request, an officer asks a unit of their
// own choice for an opinion. The officer may give a due date in the draft entry. If that date is missing or too soon,
// the unit gets leastTimeToAnswer (5 working days) instead.
//
// Before rules edition 6, a date was required and there was no minimum.
func (d *decider) adviceDue(draft *journal.Entry) (time.Time, error) {
	date := draft.Request.Due
	if d.isBeforeEdition6() {
		return d.laterDue(date, draft.At)
	}

	earliest, err := d.counter().LimitDue(sla.Limit{Limit: leastTimeToAnswer}, draft.At, nil)
	if err != nil {
		return time.Time{}, err
	}
	if earliest.IsZero() {
		return time.Time{}, d.refuse(casefile.CodeTimer, textDateOutsideCalendar, casefile.RequestDue)
	}
	if date <= d.cal.DueDate(earliest) {
		return earliest, nil
	}
	return d.laterDue(date, draft.At)
}

// inheritedObjection is called when an officer asks the given unit for advice. An earlier request may have been
// answered with an objection (a refusal to agree) by a unit that has since been dissolved. If that objection is
// unresolved and the given unit is a successor, inheritedObjection returns the earlier request's name. Otherwise it
// returns "".
//
// The new request must reuse that name, because only an agreement under the same name resolves the objection.
func (d *env) inheritedObjection(district, unit string) string {
	if district != d.c.District {
		return ""
	}

	for i := range d.c.Children {
		child := &d.c.Children[i]
		isDissolved := child.District == district && d.view.Unit(child.Unit) == nil
		isSucceeded := isDissolved && slices.Contains(d.view.Successors(child.Unit), unit)
		isOwnAnswer := child.AtDesk == "" // otherwise child.Unit only recorded another office's objection
		if child.IsBinding && isOwnAnswer && isSucceeded && d.c.Objects(child) {
			return child.Name
		}
	}
	return ""
}

// unitElsewhere matches a reference to another district's unit, "district:unit". The strict pattern keeps free text out
// of the journal.
var unitElsewhere = regexp.MustCompile(`^[a-z0-9_-]{1,64}:[a-z0-9_-]{1,64}$`)

// adviserOf parses name, the unit that an officer wants to ask for advice, which is "unit" or "district:unit". isUnit
// is false if this district has no such unit. For another district's unit only the syntax is checked, and a unit that
// does not exist is detected when the request is delivered.
func (d *env) adviserOf(name string) (district, unit string, isUnit bool) {
	district, unit, namesDistrict := strings.Cut(name, ":")
	if !namesDistrict {
		district = d.c.District
		unit = name
	}

	if district == d.c.District {
		return district, unit, d.view.Unit(unit) != nil
	}
	return district, unit, unitElsewhere.MatchString(name)
}

// adviceName returns the name under which the case records a request for advice to the given unit. For a unit of this
// district, the name is just the unit's ID. The longer form "district:unit" is used for another district's unit, and
// also if the procedure already has a request named like the ID.
func (d *env) adviceName(district, unit string) string {
	if district == d.c.District && !declaresRequest(d.m, unit) {
		return unit
	}
	return district + ":" + unit
}

// laterDue converts the due date that an officer gave for a request to another office into an instant, using the
// district's calendar. It returns a refusal if the date is missing or outside the calendar, or if the instant is not
// after the given time.
func (d *env) laterDue(date calendar.Date, than time.Time) (time.Time, error) {
	if date == 0 {
		return time.Time{}, withProblem(
			d.refuse(casefile.CodeNeeds, textMissing(labelRequestDue), casefile.RequestDue), casefile.Missing,
		)
	}

	due, err := sla.Counter{Calendar: d.cal}.DateDue(date, calendar.Ending{})
	if err != nil {
		return time.Time{}, err
	}
	if due.IsZero() {
		return time.Time{}, withFieldError(
			d.refuse(casefile.CodeTimer, textDateOutsideCalendar, casefile.RequestDue),
			casefile.RequestDue, casefile.Invalid,
		)
	}
	if !due.After(than) {
		return time.Time{}, withFieldError(
			d.refuse(casefile.CodeTimer, textDateNotLater(d.minute(than)), casefile.RequestDue),
			casefile.RequestDue, casefile.Invalid,
		)
	}
	return due, nil
}

// openRequest returns the request to another office that a command wants to extend or recall. The draft entry gives its
// name in e.Request.Name. openRequest returns a refusal if the case is not waiting for an answer to a request of that
// name.
func (d *env) openRequest(e *journal.Entry) (*casefile.Child, error) {
	name := e.Request.Name
	if district, unit, isUnit := d.adviserOf(name); isUnit && !declaresRequest(d.m, name) {
		name = d.adviceName(district, unit)
	}

	child := casefile.CurrentAmong(d.c.Children, name)
	if child == nil || !d.c.IsOpenRequest(child) {
		return nil, d.refuse(casefile.CodeNoSuchTransition, textNoOpenRequest(e.Request.Name), casefile.RequestName)
	}
	return child, nil
}

// extendRequest handles an officer's command to give another office more time to answer an open request. It completes
// and emits the draft entry e, which notifies the office's child case of the new due date.
func (d *decider) extendRequest(e *journal.Entry) error {
	if err := d.beginRequestChange(e); err != nil {
		return err
	}
	child, err := d.openRequest(e)
	if err != nil {
		return err
	}
	if !d.isExtensible(child) {
		return d.refuse(casefile.CodeTimer, textHasOwnLimits, casefile.RequestName)
	}

	// The new date must be after the old date. It must also be in the future, which does not follow if the request is
	// overdue.
	due, err := d.laterDue(e.Request.Due, calendar.Later(child.Due, e.At))
	if err != nil {
		return err
	}

	e.Child.ID = child.ID
	e.Notices = append(e.Notices, journal.ChildNotice{
		ID: child.ID, District: child.District, Change: journal.NoticeExtends, Due: due,
	})
	return d.emit(e)
}

// isExtensible reports whether this case sets the due date of its child case ch, and so may extend it. That is true of
// a request for an opinion or for some of this case's steps. It is false of a child that runs a procedure of its own,
// with its own time limits.
func (d *env) isExtensible(ch *casefile.Child) bool { return declaration(d.m, ch).IsRequest() }

// recallRequest handles an officer's command to cancel an open request to another office. It completes and emits the
// draft entry e, which notifies the office's child case that its answer is no longer needed.
func (d *decider) recallRequest(e *journal.Entry) error {
	if err := d.beginRequestChange(e); err != nil {
		return err
	}
	if e.Request.Due != 0 {
		return d.refuseUnwanted(textNotNeeded(labelRequestDue), casefile.RequestDue)
	}
	child, err := d.openRequest(e)
	if err != nil {
		return err
	}
	if err := d.checkRecall(child, cmp.Or(e.For, e.Actor)); err != nil {
		return err
	}

	e.Child.ID = child.ID
	e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District})
	return d.emit(e)
}

// checkRecall returns a refusal if officer may not cancel child, an open request to another office. Only a head may
// recall a step that the other office is doing. Nobody may recall an opinion or other child case that the procedure
// requires.
func (d *decider) checkRecall(child *casefile.Child, officer string) error {
	// After a recall, this case's own unit does the step. Require a head, because otherwise the unit could take over
	// any office's work at will.
	if child.IsSteps {
		if !d.mayAssign(officer) {
			return withArg(d.refuse(casefile.CodeNotYours, textHeadRecallsSteps), "by", ByHead)
		}
		return nil
	}

	if d.isIndispensable(child) {
		return d.refuse(casefile.CodeRequired, textCannotRecall(d.requestTitle(child)), child.Name)
	}
	return nil
}

// isIndispensable reports whether the procedure requires an answer from the child case, so that an officer cannot
// cancel the request. For a request for an opinion (IsRequest), [casefile.Case.Requires] decides. A child that runs a
// procedure of its own is required as long as the condition for opening it still holds.
func (d *decider) isIndispensable(child *casefile.Child) bool {
	declared := declaration(d.m, child)
	if declared.IsRequest() {
		return d.c.Requires(d.m, child.Name)
	}

	isTrue, err := d.evalGuard(declared.When)
	if err != nil { // the condition cannot be evaluated, so assume that the child is required
		return true
	}
	return isTrue
}

// requestObstacle checks whether the case's requests to other offices allow it to migrate to the given version of its
// procedure. It returns a description of the obstacle, or a zero Text if there is none.
//
// The new version must accept every possible answer to each open request. An officer may also have asked for advice
// that the procedure does not declare. The new version must not declare a request under that same name.
func (d *env) requestObstacle(to *procedure.Machine) i18n.Text {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		switch {
		case child.IsAdvisory():
			if declaresRequest(to, child.Name) {
				return i18n.T("the new version has a request «%s», but the case already uses that name for an advisory opinion", child.Name)
			}
		case d.c.IsOpenRequest(child):
			if !takesAnswers(declaration(to, child), declaration(d.m, child)) {
				return i18n.T("the request «%s» is still open, and the new version lacks that request or one of its possible answers", child.Name)
			}
		}
	}
	return i18n.Text{}
}

// takesAnswers reports whether an open child case can still answer after its parent migrates to another version of the
// procedure. The first parameter is the child's declaration in the new version, and the second is its declaration in
// the old version. Both must declare the same kind of child, and the new declaration must allow every answer that the
// old declaration allowed.
func takesAnswers(is, was *procedure.Child) bool {
	isLost := func(answer string) bool { return !slices.Contains(is.Answers, answer) }
	// IsSteps means that the child does the work of one of the parent's states. Its procedure is named after that
	// state, which the migration may rename, so do not compare the names.
	isSameKind := is.IsSteps() == was.IsSteps() && (was.IsSteps() || is.Procedure == was.Procedure)
	return isSameKind && !slices.ContainsFunc(was.Answers, isLost)
}

// officeTitle returns the display title of the office that receives the given request. If the procedure names no
// office, it returns the request's name.
func (d *env) officeTitle(declared *procedure.Child) i18n.Text {
	if declared.At == "" {
		return i18n.Verbatim(declared.Name)
	}
	return d.m.OfficeTitle(declared.At)
}

// requestTitle returns the display title of the office to which the child case ch was sent. If an officer chose a unit
// to ask for advice, the result is that unit's title. If the title is not known here, as for another district's unit,
// the result is the request's name.
func (d *env) requestTitle(ch *casefile.Child) i18n.Text {
	switch {
	case !ch.IsAdvisory():
		return d.officeTitle(declaration(d.m, ch))
	case ch.District == d.c.District && ch.AtDesk == "":
		return d.unitTitle(ch.Unit)
	}
	return i18n.Verbatim(ch.Name) // this district's configuration log has no titles for another district's units
}

var (
	textAssigneeOrHeadOnly     = i18n.T("only the case's assignee, or a head above the assignee, may manage the case's requests")
	textHeadRecallsSteps       = i18n.T("only a head may recall a step from another office")
	textNoAdviceInConfidential = i18n.T("a confidential case can send requests only to the offices that its procedure names")
	textNoAdviceInRequest      = i18n.T("this case is itself a request, so it cannot ask other offices; only its parent case can")
	textHasOwnLimits           = i18n.T("the child case has the time limits of its own procedure, and only the office that handles the child case can extend them")
	textDateOutsideCalendar    = i18n.T("the district's calendar does not cover that date")
)

func textNoSuchRequest(name string) i18n.Text {
	return i18n.T("«%s» is neither a request of the procedure nor a unit", name)
}

func textNoOpenRequest(name string) i18n.Text {
	return i18n.T("the case has no open request «%s»", name)
}

func textAskedInOtherStep(name string) i18n.Text {
	return i18n.T("the request «%s» can be sent only in the step that the procedure specifies for it", name)
}

func textProcedureGivesLimit(office i18n.Text) i18n.Text {
	return i18n.T("the procedure sets the time limit for «%s», so send the request without a date; you can extend the request while it is open", office)
}

func textDeskActsFor(office i18n.Text) i18n.Text {
	return i18n.T("this case cannot be sent to «%s» through motcua, so the desk must record that office's answer", office)
}

func textDateNotLater(than string) i18n.Text {
	return i18n.T("the request's due date must be later than %s", than)
}

func textCannotRecall(office i18n.Text) i18n.Text {
	return i18n.T("the request cannot be recalled, because the case requires an answer from «%s»; if that is because of a wrong value in the case, correct the value first", office)
}
