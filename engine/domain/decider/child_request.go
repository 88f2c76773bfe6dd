package decider

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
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

// beginRequestChange starts filling in the journal entry e for a command that makes, extends or recalls a request to
// another office. The command is refused if it does not name the request. Only a command that makes a new request may
// also name a unit.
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

// askRequest handles an officer's command to ask another office for an opinion or for other work. It fills in and emits
// the journal entry e.
//
// Command.Request is either the name of a request that the procedure declares, or a unit to ask for advice. If the case
// already has a request of that name, the new one replaces it.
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
	// Take the name from the request, because advice from a unit's successor inherits that of its objection.
	if err := d.checkRoomForRequest(e.ChildRequests[0].Name); err != nil {
		return err
	}
	return d.emit(e)
}

// declaresRequest reports whether any state of m declares a request to another office with the given name.
func declaresRequest(m *procedure.Machine, name string) bool {
	return slices.ContainsFunc(m.States, func(state *procedure.State) bool { return state.Child(name) != nil })
}

// askableRequests returns the procedure's requests to other offices that an officer can make by hand now, with one
// element per name. An opinion can be asked for in any state. Other requests can be made only in the state that
// declares them, because they rely on the work done before that state.
func (d *env) askableRequests() (list []*procedure.Child) {
	now := casefile.Facts{Case: d.c}
	for _, state := range d.m.States {
		for declared := range now.Opens(state) {
			isAskable := declared.IsOpinion() || state.Name == d.c.State
			hasSameName := func(other *procedure.Child) bool { return other.Name == declared.Name }
			if isAskable && !slices.ContainsFunc(list, hasSameName) {
				list = append(list, declared)
			}
		}
	}
	return list
}

// askableRequest looks up, by name, one of the requests that the procedure lets an officer send to other offices. It
// returns nil if that request cannot be made now; see askableRequests.
func (d *env) askableRequest(name string) *procedure.Child {
	for _, declared := range d.askableRequests() {
		if declared.Name == name {
			return declared
		}
	}
	return nil
}

// askDeclared handles an officer's command to send a request to another office, when the procedure declares that
// request under the given name. It adds the request to e, the journal entry being built. Any condition in the
// declaration is ignored, because the officer has asked explicitly. The command must not give a due date, because the
// procedure sets the time limit.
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

// askForSteps handles an officer's command to ask another office, once more, to do the current step. It adds the new
// request to the journal entry e, and cancels any open request for the step. It returns a refusal if the case is
// confidential or the office is outside the system.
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

// askAdvice adds a request for advice to the journal entry being built. Advice is an extra opinion that the procedure
// does not declare. The officer chooses which unit to ask, and draft.Request.Name gives that choice as "unit" or
// "district:unit". The new request cancels any open request of the same name.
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
		IsBinding:       true,
	}
	d.passToChild(&req, declared)

	draft.ChildRequests = append(draft.ChildRequests, req)
	d.recallReplaced(draft, name)
	return nil
}

// leastTimeToAnswer is the minimum time that an office gets to answer an ad hoc request for its opinion. It stops an
// officer from making that office late by setting an impossible date.
var leastTimeToAnswer = calendar.Limit{N: 5, Unit: calendar.WorkingDay}

// EarliestAnswerDate returns the first date by which a unit that is asked for its opinion now can be told to answer.
// For example, a unit that is asked on a Monday has until the next Monday. The result is 0 if m declares the named
// request, and so sets its limit, or if the date is outside the calendar.
//
// Callers should refuse an earlier date. [Decide] replaces it instead, because the journals of older releases have
// such dates.
func EarliestAnswerDate(m *procedure.Machine, cal *calendar.Calendar, request string, now time.Time) calendar.Date {
	if declaresRequest(m, request) {
		return 0
	}
	due, _, err := cal.Due(leastTimeToAnswer, now, nil)
	if err != nil {
		return 0
	}
	return cal.DueDate(due)
}

// adviceDue returns when a unit must answer an officer's ad hoc request for its opinion. That is normally the date that
// the officer chose, draft.Request.Due. If the date is missing or too soon, the unit gets leastTimeToAnswer (5 working
// days) instead.
func (d *decider) adviceDue(draft *journal.Entry) (time.Time, error) {
	date := draft.Request.Due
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

// inheritedObjection looks for an unresolved objection from a dissolved unit that the given unit has replaced. It
// returns the name of the request that was answered with the objection, or "". It also finds the unit's own objection to
// an earlier case of the application, if the procedure has no request of that name.
//
// For example, unit A is asked for its opinion, objects, and is then merged into unit B. A new request to B must reuse
// the name of the request to A, so that B's agreement resolves A's objection.
func (d *env) inheritedObjection(district, unit string) string {
	for child := range d.c.Requests {
		isOfEarlierCase := d.c.Child(child.ID) == nil && !declaresRequest(d.m, child.Name)
		if isOfEarlierCase && child.District == district && child.Unit == unit && d.c.Objects(child) {
			return child.Name
		}

		isHere := district == d.c.District && child.District == district
		isSucceeded := isHere && slices.Contains(d.view.Successors(child.Unit), unit)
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

// adviserOf parses the name of the unit that an officer wants to ask for advice. The name has the form "unit" or
// "district:unit".
//
// For a unit of this district, isUnit reports whether the unit exists. For another district's unit, it reports only
// whether the syntax is valid; existence is checked when the request is delivered.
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

// laterDue returns the instant at which a request to another office falls due, given the date that an officer chose. It
// uses the district's calendar. It returns a refusal if the date is missing or outside the calendar, or if the instant
// is not after the given time.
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

// openRequest returns the unanswered request to another office that e.Request.Name identifies, so that a command can
// extend or cancel it. It returns a refusal if the case is waiting for no such request.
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

// extendRequest handles an officer's command to give another office more time to answer an open request. That office
// works on the request in a child case. extendRequest completes and emits the new journal entry e, which tells the
// child case its new due date.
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

	// The new due date must be after the old one, and also in the future, because the old one may have passed.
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

// isExtensible reports whether this case sets the due date of its child case ch, and so may extend it. That is true if
// the child was opened to give an opinion, or to carry out some of this case's steps. It is false if the child runs a
// procedure of its own, with its own time limits.
func (d *env) isExtensible(ch *casefile.Child) bool { return ch.Declaration(d.m).IsRequest() }

// recallRequest handles an officer's command to cancel an open request to another office. That office works on the
// request in a child case. recallRequest completes and emits the new journal entry e, which tells the child case that
// its answer is no longer needed.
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

// checkRecall returns a refusal if the officer may not recall an open request to another office. If that office is
// carrying out one of the case's steps, only a head may recall the request. Nobody may recall an opinion or other child
// case that the procedure requires.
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
	declared := child.Declaration(d.m)
	if declared.IsRequest() {
		return d.requires(child.Name)
	}

	isTrue, err := d.evalGuard(declared.When)
	if err != nil { // the condition cannot be evaluated, so assume that the child is required
		return true
	}
	return isTrue
}

// requestObstacle returns the reason why the case's requests to other offices prevent its migration to the given
// version of its procedure, or a zero Text if they do not. The new version:
//
//   - must accept every possible answer to each open request;
//   - must not declare a request whose name the case already uses for an ad hoc request.
func (d *env) requestObstacle(to *procedure.Machine) i18n.Text {
	for i := range d.c.Children {
		child := &d.c.Children[i]
		switch {
		case child.IsAdvisory():
			if declaresRequest(to, child.Name) {
				return i18n.T("the new version has a request “%s”, but the case already uses that name for an advisory opinion", child.Name)
			}
		case d.c.IsOpenRequest(child):
			if !takesAnswers(child.Declaration(to), child.Declaration(d.m)) {
				return i18n.T("the request “%s” is still open, and the new version lacks that request or one of its possible answers", child.Name)
			}
		}
	}
	return i18n.Text{}
}

// takesAnswers reports whether an open child case can still answer after its parent migrates to another version of the
// procedure. newChild is the child's declaration in the new version, and oldChild is its declaration in the old
// version. Both must declare the same kind of child, and the new declaration must allow every answer that the old
// declaration allowed.
func takesAnswers(newChild, oldChild *procedure.Child) bool {
	isLost := func(answer string) bool { return !slices.Contains(newChild.Answers, answer) }
	// IsSteps means that the child does the work of one of the parent's states. Its procedure is named after that
	// state, which the migration may rename, so do not compare the names.
	isSameKind := newChild.IsSteps() == oldChild.IsSteps() &&
		(oldChild.IsSteps() || newChild.Procedure == oldChild.Procedure)
	return isSameKind && !slices.ContainsFunc(oldChild.Answers, isLost)
}

// officeTitle returns the display title of the office that receives the given request. If the procedure names no
// office, it returns the request's name. It adds the item, if the office alone does not tell the requests of a list apart.
func (d *env) officeTitle(declared *procedure.Child) i18n.Text {
	list := d.m.Field(declared.ForEach)
	switch {
	case declared.Item == 0 && declared.At == "":
		return i18n.Verbatim(declared.Name)
	case declared.Item > 0 && (declared.At == "" || declared.IsAtField):
		return list.ItemTitle(declared.Item)
	case declared.Item > 0 && (declared.AtColumn == "" || !list.IsSet()):
		return i18n.T("%s (%s)", d.m.OfficeTitle(declared.At), list.ItemTitle(declared.Item))
	}
	return d.m.OfficeTitle(declared.At)
}

// requestTitle returns the display title of the office to which the child case ch was sent. If an officer chose a unit
// to ask for advice, the result is that unit's title. If the title is not known here, as for another district's unit,
// the result is the request's name.
func (d *env) requestTitle(ch *casefile.Child) i18n.Text {
	switch {
	case !ch.IsAdvisory():
		return d.officeTitle(ch.Declaration(d.m))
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
	return i18n.T("“%s” is neither a request of the procedure nor a unit", name)
}

func textNoOpenRequest(name string) i18n.Text {
	return i18n.T("the case has no open request “%s”", name)
}

func textAskedInOtherStep(name string) i18n.Text {
	return i18n.T("the request “%s” can be sent only in the step that the procedure specifies for it", name)
}

func textProcedureGivesLimit(office i18n.Text) i18n.Text {
	return i18n.T("the procedure sets the time limit for “%s”, so send the request without a date; you can extend the request while it is open", office)
}

func textDeskActsFor(office i18n.Text) i18n.Text {
	return i18n.T("this case cannot be sent to “%s” through motcua, so the desk must record that office's answer", office)
}

func textDateNotLater(than string) i18n.Text {
	return i18n.T("the request's due date must be later than %s", than)
}

func textCannotRecall(office i18n.Text) i18n.Text {
	return i18n.T("the request cannot be recalled, because the case requires an answer from “%s”; if that is because of a wrong value in the case, correct the value first", office)
}
