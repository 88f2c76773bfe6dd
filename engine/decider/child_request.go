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

// This file has the built-in commands by which an officer manages the requests of a case.
//
// The holder, or a head above them, can make, extend and recall a request without a move; see [journal.ManagesRequest].
//
//   - A recall leaves the case without a current request of that name. A required request cannot be recalled.
//   - An advisory request goes to any unit, with all documents and values. It is an opinion that the procedure does
//     not require, and can stop the case but never carry it; see [facts.Outcomes].
//   - An extension moves no timer of the case. A request that was late before it stays on record as late.
//   - The open requests are suspended and resumed with their case. Each records that, or an extension, with effect from
//     the time of the case's entry, however late the notice arrives. One that had suspended itself cannot resume before
//     the case does. The case resumes every request that it has suspended, even one that has ended since.
//   - An opinion may end in silence before such a notice reaches it. That silence counts as a recall, and so does one
//     that reaches a suspended case. The office is asked again as soon as the case runs.

// authoriseRequester admits the holder, and the heads of the holding unit and of the units above it.
func (d *env) authoriseRequester(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.mayManageRequests, textAssigneeOrHeadOnly)
}

func (d *env) mayManageRequests(person string) bool {
	return d.isAssignee(person) || d.mayAssign(person)
}

// beginRequestChange makes the draft record the command's change. It refuses a command that names no request.
func (d *decider) beginRequestChange(e *journal.Entry) error {
	e.Kind = journal.RequestChanged
	e.Request = d.cmd.Request
	d.setFacts(nil, "", e.At)

	if e.Request.Name == "" {
		return withProblem(d.refuse(casefile.CodeNeeds, textMissing(labelRequest), casefile.RequestName), casefile.Missing)
	}
	if e.Request.Unit != "" && e.Event != journal.EventRequestAsk {
		return d.refuseUnit(casefile.UnitName)
	}
	return nil
}

// askRequest completes and emits the draft that makes a request, and replaces the current one of the same name.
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

// declaresRequest reports whether any state of a procedure opens a request with a name.
func declaresRequest(m *procedure.Machine, name string) bool {
	return slices.ContainsFunc(m.States, func(state *procedure.State) bool { return state.Child(name) != nil })
}

// askableRequests returns the declared requests that an officer can make now: those of the current state, and the
// opinions of every state. Steps and written procedures rely on what the case has done before their state.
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

// askableRequest returns the one of askableRequests that has a name, or nil.
func (d *env) askableRequest(name string) *procedure.Child {
	for _, declared := range d.askableRequests() {
		if declared.Name == name {
			return declared
		}
	}
	return nil
}

// askDeclared adds to the draft a request that the procedure declares, whatever its condition says.
func (d *decider) askDeclared(e *journal.Entry, name string) error {
	declared := d.askableRequest(name)
	if declared == nil { // the name is that of the steps or a written procedure of another state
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

// askForSteps adds to the draft a new request for the steps of the current state. It refuses if only the desk can act
// for that office.
func (d *decider) askForSteps(e *journal.Entry, declared *procedure.Child, choice unitChoice) error {
	state := d.m.State(d.c.State)
	if err := d.requestSteps(e, state, choice); err != nil {
		return err
	}
	if len(e.ChildRequests) == 0 {
		return d.refuse(casefile.CodeNoSuchTransition, textDeskActsFor(d.officeTitle(declared)))
	}

	// The officer may have named a unit of another district, or the binding may have changed during the visit.
	e.Assignee.Office = d.officeIn(state, choice)
	e.Handover = d.newHandover(e.Assignee.Party(), false)
	d.recallSteps(e)
	return nil
}

// askAdvice adds to the draft an advisory request to the unit that it names.
func (d *decider) askAdvice(draft *journal.Entry) error {
	district, unit, isUnit := d.adviserOf(draft.Request.Name)
	switch {
	case !isUnit:
		return d.refuse(casefile.CodeNeeds, textNoSuchRequest(draft.Request.Name), casefile.RequestName)
	case d.m.Confidential: // the adviser would get every document and value
		return d.refuse(casefile.CodeNotYours, textNoAdviceInConfidential)
	case d.m.Advisory() == nil: // the case is itself a request
		return d.refuse(casefile.CodeNotYours, textNoAdviceInRequest)
	case draft.Request.Unit != "": // Name gives the adviser, so a second unit is refused rather than ignored
		return d.refuseUnit(casefile.UnitName)
	}

	due, err := d.adviceDue(draft)
	if err != nil {
		return err
	}
	// The officer gives a date, but a request counts a limit.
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

// leastTimeToAnswer keeps an officer from making an office late by giving it a date that it cannot meet.
var leastTimeToAnswer = calendar.Limit{N: 5, Unit: calendar.WorkingDay}

// adviceDue returns when the draft's advisory request is due. A date that is missing or too early is raised.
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

// inheritedObjection returns the name under which the objection of a dissolved unit stands, if the given unit succeeds
// that one, and otherwise "". The successor is asked under that name, or nobody could lift the objection.
func (d *env) inheritedObjection(district, unit string) string {
	if district != d.c.District {
		return ""
	}

	for i := range d.c.Children {
		child := &d.c.Children[i]
		isDissolved := child.District == district && d.view.Unit(child.Unit) == nil
		isSucceeded := isDissolved && slices.Contains(d.view.Successors(child.Unit), unit)
		isOwnAnswer := child.AtDesk == "" // a desk only records the objection of another office
		if child.IsBinding && isOwnAnswer && isSucceeded && d.c.Objects(child) {
			return child.Name
		}
	}
	return ""
}

// unitElsewhere matches "district:unit". It keeps free text out of the journal.
var unitElsewhere = regexp.MustCompile(`^[a-z0-9_-]{1,64}:[a-z0-9_-]{1,64}$`)

// adviserOf splits the name of a unit, which is "unit" or "district:unit". A unit of this district must exist. Whether
// one of another district does is found when the request is delivered.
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

// adviceName returns the name of the advisory request to a unit. It has the district if that is another one, or if the
// procedure declares a request that is named like the unit.
func (d *env) adviceName(district, unit string) string {
	if district == d.c.District && !declaresRequest(d.m, unit) {
		return unit
	}
	return district + ":" + unit
}

// laterDue returns when the date of a command is due. It refuses a date that is missing, that the calendar does not
// cover, or that is not later than an instant.
func (d *env) laterDue(date calendar.Date, than time.Time) (time.Time, error) {
	if date == 0 {
		return time.Time{}, withProblem(d.refuse(casefile.CodeNeeds, textMissing(labelRequestDue), casefile.RequestDue), casefile.Missing)
	}

	due, err := sla.Counter{Calendar: d.cal}.DateDue(date, calendar.Ending{})
	if err != nil {
		return time.Time{}, err
	}
	if due.IsZero() {
		return time.Time{}, blame(d.refuse(casefile.CodeTimer, textDateOutsideCalendar, casefile.RequestDue), casefile.RequestDue, casefile.Invalid)
	}
	if !due.After(than) {
		return time.Time{}, blame(d.refuse(casefile.CodeTimer, textDateNotLater(d.minute(than)), casefile.RequestDue), casefile.RequestDue, casefile.Invalid)
	}
	return due, nil
}

// openRequest returns the current request that the draft names. It refuses if there is none, or if it has ended.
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

// extendRequest completes and emits the draft that gives an open request a later due date.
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

	// The new date must be later than the old one, and must not have passed, as it could if the request is overdue.
	due, err := d.laterDue(e.Request.Due, calendar.Later(child.Due, e.At))
	if err != nil {
		return err
	}

	e.Child.ID = child.ID
	e.Notices = append(e.Notices, journal.ChildNotice{ID: child.ID, District: child.District, Change: journal.NoticeExtends, Due: due})
	return d.emit(e)
}

// isExtensible reports whether the case sets the due date of a child. A written procedure has limits of its own.
func (d *env) isExtensible(ch *casefile.Child) bool { return declaration(d.m, ch).IsRequest() }

// recallRequest completes and emits the draft that recalls an open request.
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

// checkRecall refuses to let an officer recall an open request that the case cannot do without.
func (d *decider) checkRecall(child *casefile.Child, officer string) error {
	// The steps fall to the desk, which could otherwise take any office's work into its own hands.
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

// isIndispensable reports whether a child is a required opinion, or a written procedure whose condition still holds.
func (d *decider) isIndispensable(child *casefile.Child) bool {
	declared := declaration(d.m, child)
	if declared.IsRequest() {
		return d.c.Requires(d.m, child.Name)
	}

	isTrue, err := d.evalGuard(declared.When)
	if err != nil { // such a condition does not show that the child may be left out
		return true
	}
	return isTrue
}

// requestObstacle refuses a migration to a version that could not take the answer of an open request, or that would
// take an advisory opinion for one of its own.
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

// takesAnswers reports whether a declaration asks for the same kind of child as its earlier form, and has every move
// with which that child can answer.
func takesAnswers(is, was *procedure.Child) bool {
	isLost := func(answer string) bool { return !slices.Contains(is.Answers, answer) }
	// The procedure of a run of steps is named after its state, which the migration may rename.
	isSameKind := is.IsSteps() == was.IsSteps() && (was.IsSteps() || is.Procedure == was.Procedure)
	return isSameKind && !slices.ContainsFunc(was.Answers, isLost)
}

// officeTitle returns the title of the office to which a declared request goes, or else the request's name.
func (d *env) officeTitle(declared *procedure.Child) i18n.Text {
	if declared.At == "" {
		return i18n.Verbatim(declared.Name)
	}
	return d.m.OfficeTitle(declared.At)
}

// requestTitle is officeTitle for a request that was made. An advisory one has the title of its unit.
func (d *env) requestTitle(ch *casefile.Child) i18n.Text {
	switch {
	case !ch.IsAdvisory():
		return d.officeTitle(declaration(d.m, ch))
	case ch.District == d.c.District && ch.AtDesk == "":
		return d.unitTitle(ch.Unit)
	}
	return i18n.Verbatim(ch.Name) // the titles of another district's units are not in this register
}

var (
	textAssigneeOrHeadOnly     = i18n.T("only the case's assignee, or a head above the assignee, may manage the case's requests")
	textHeadRecallsSteps       = i18n.T("only a head may recall a step from another office")
	textNoAdviceInConfidential = i18n.T("a confidential case can send requests only to the offices that its procedure names")
	textNoAdviceInRequest      = i18n.T("this case is itself a request, so it cannot ask other offices; only its parent case can")
	textHasOwnLimits           = i18n.T("the child case follows the time limits of its own procedure, so only the office that handles it can extend them")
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
	return i18n.T("this case cannot be sent to «%s», so the desk records that office's answer", office)
}

func textDateNotLater(than string) i18n.Text {
	return i18n.T("the date must be later than %s", than)
}

func textCannotRecall(office i18n.Text) i18n.Text {
	return i18n.T("the request cannot be recalled, because the case requires an answer from «%s»; if that is because of a wrong value in the case, correct the value first", office)
}
