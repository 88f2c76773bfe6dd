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

// This file has the built-in commands for everyday work, such as claim, assign, forward and note. The table in
// builtin.go says which functions handle each command.

// checkOpen refuses the command if the case has ended, or if the command is stale because the case has changed since
// the sender read it (see Command.Expect).
func (d *env) checkOpen(time.Time) error {
	if d.c.Ended() {
		return d.refuse(casefile.CodeClosed, textEnded(d.m, d.c))
	}
	return d.checkExpect()
}

// checkActive refuses the command if the case has ended or is suspended, or if the case has changed since the sender
// read it.
func (d *env) checkActive(now time.Time) error {
	if d.c.Suspended() {
		return d.refuse(casefile.CodeSuspended, textSuspended)
	}
	return d.checkOpen(now)
}

// refuseEvent returns the refusal which says that the command's event is not available in the case's current state.
func (d *env) refuseEvent() error {
	return d.refuse(casefile.CodeNoSuchTransition, textNoSuchTransition(d.m, d.c, d.cmd.Event))
}

// authoriseAssignee checks that the actor may act as the case's assignee, personally or as a substitute. If the case is
// a request for an opinion, the officers who asked for that opinion are refused. It returns the officer on whose behalf
// the actor acts, or "".
func (d *env) authoriseAssignee(now time.Time) (string, error) {
	return d.unlessAsker(d.authorise(byAssignee, now))
}

// authoriseClaim checks that the actor may claim the case, which reserves it for one officer. It returns the absent
// officer for whom the actor is a substitute, or "".
//
// The case must not be reserved already, and the actor must be able to act as its assignee. Neither the actor nor the
// absent officer may be barred from the current step by separation of duties, as when they would approve their own
// draft.
func (d *env) authoriseClaim(now time.Time) (string, error) {
	if assignee := d.c.Assignee; assignee.IsLocked() {
		return "", d.refuseWithNames(casefile.CodeNotYours, textClaimed(assignee.Officer))
	}
	onBehalfOf, err := d.authoriseAssignee(now)
	if err != nil {
		return "", err
	}

	for _, officer := range [...]string{d.cmd.Actor, onBehalfOf} {
		if d.isBarredFromStep(officer) {
			return "", withArg(
				d.refuseWithNames(casefile.CodeSeparation, textBarredFromStep(officer)), "officer", officer,
			)
		}
	}
	return onBehalfOf, nil
}

// isBarredFromStep reports whether separation of duties (not_by) bars the officer from at least one transition of the
// current state. For example, whoever drafted a decision may not approve it.
//
// A barred officer must not claim the case or be assigned to it. That would lock their colleagues out, and nobody could
// make the transition.
func (d *env) isBarredFromStep(officer string) bool {
	return d.isBarred(officer, transitionPlan{route: route{to: d.m.State(d.c.State)}})
}

func textBarredFromStep(officer string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return i18n.T("%s did an earlier step of this case, so another officer must take this step", nameOf(officer))
	}
}

// claim reserves the case for the actor, or for the officer on whose behalf the actor acts. It fills in and emits the
// journal entry e. If the engine had automatically given the case to a colleague, e.TakenFrom records that colleague.
func (d *decider) claim(e *journal.Entry) error {
	e.Kind = journal.Claimed
	e.Assignee = e.Assignee.WithOfficer(cmp.Or(e.For, e.Actor))
	if e.Assignee.Officer != d.c.Assignee.Officer {
		e.TakenFrom = d.c.Assignee.Officer
	}
	return d.emit(e)
}

// authoriseRelease checks that the actor may release the case, which puts it back in its unit's queue. The assigned
// officer may do so, and so may the head of the assigned unit or of a unit above it. It returns the officer on whose
// behalf the actor acts, or "".
func (d *env) authoriseRelease(now time.Time) (string, error) {
	officer := d.c.Assignee.Officer
	if officer == "" {
		return "", d.refuse(casefile.CodeNoSuchTransition, textUnclaimed)
	}

	mayRelease := func(person string) bool { return person == officer || d.mayAssign(person) }
	onBehalfOf, ok := d.findPrincipal(now, mayRelease)
	if !ok {
		return "", d.refuseActor(byAssignee)
	}
	return onBehalfOf, nil
}

func (d *decider) release(e *journal.Entry) error {
	e.Kind = journal.Released
	e.Assignee = e.Assignee.WithOfficer("")
	return d.emit(e)
}

// mayAssign reports whether officer may assign the case to somebody: they must head the unit that has the case, or a
// unit above it.
func (d *env) mayAssign(officer string) bool { return d.view.Oversees(officer, d.c.Assignee.Unit) }

func (d *env) authoriseAssign(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.mayAssign, textHeadOnly)
}

// checkAssignee validates Command.Officer, the officer to whom a unit head wants to assign the case. The officer must
// have the assigned role in the assigned unit, must have access to the case, and must not be on leave. Separation of
// duties must also allow the officer to do the current step.
func (d *env) checkAssignee(now time.Time) error {
	assignee := d.c.Assignee
	officer := d.cmd.Officer
	if d.isShutOut(officer) || !d.view.HasRole(officer, assignee.Unit, assignee.Role) {
		reason := textBadAssignee(d.unitTitle(assignee.Unit), d.assigneeRoleTitle(), d.presentOfficers(now))
		return d.refuseWithNames(casefile.CodeNeeds, reason, casefile.OfficerName)
	}
	if err := d.refuseIfAsker(officer); err != nil {
		return err
	}
	if d.isBarredFromStep(officer) {
		return d.refuseWithNames(casefile.CodeNeeds, textBarredFromStep(officer), casefile.OfficerName)
	}

	if back := BackAtWork(d.view, d.cal, officer, now); !back.IsZero() {
		present := d.presentOfficers(now)
		reason := textAway(officer, d.cal.Zone().Format(back, "{date} 15:04"), present)
		return withFieldError(
			withUntil(d.refuseWithNames(casefile.CodeAway, reason, present...), back),
			casefile.OfficerName, casefile.Invalid,
		)
	}
	return nil
}

func (d *decider) assign(e *journal.Entry) error {
	e.Kind = journal.Assigned
	e.Assignee = e.Assignee.WithOfficer(d.cmd.Officer)
	return d.emit(e)
}

// assignForm completes o, the form on which a unit head assigns the case, by adding a field for choosing the officer.
//
// If the caller has already found a reason to refuse the command, it passes that error, and assignForm returns it
// unchanged. Otherwise assignForm returns a refusal if the chosen officer is invalid or there is nobody to choose.
func (d *env) assignForm(o *Option, refused error, now time.Time) error {
	field := d.officerField(labelOfficer, d.presentOfficers(now))
	o.Fields = append(o.Fields, field)
	if refused != nil {
		return refused
	}

	// An empty field is not an error while there is somebody to choose.
	if !field.Filled && len(field.Choices) > 0 {
		return nil
	}
	return d.checkAssignee(now)
}

// authoriseForward checks that the actor may forward the case to the unit in Command.Unit; see authoriseForwardTo for
// who may. It returns the officer on whose behalf the actor acts, or "".
func (d *env) authoriseForward(now time.Time) (string, error) {
	receivers := forwardTargets(d.m, d.view, d.m.State(d.c.State), d.c)
	// If the command names no valid unit, authorise against all possible units, so that checkForward can then report
	// the invalid input.
	if slices.Contains(receivers, d.cmd.Unit) {
		receivers = []string{d.cmd.Unit}
	}
	return d.authoriseForwardTo(receivers, now)
}

// authoriseForwardTo checks that the actor may forward the case to at least one of the given units. It returns the
// officer on whose behalf the actor acts, or "".
//
// The assignee may forward the case. A head who supervises both the current and the receiving unit may too, and can
// thus end a dispute between them.
func (d *env) authoriseForwardTo(receivers []string, now time.Time) (string, error) {
	onBehalfOf, refused := d.authoriseAssignee(now)
	if refused == nil {
		return onBehalfOf, nil
	}

	isCommonHead := func(person string) bool {
		oversees := func(unit string) bool { return d.view.Oversees(person, unit) }
		return oversees(d.c.Assignee.Unit) && slices.ContainsFunc(receivers, oversees)
	}
	onBehalfOf, ok := d.findPrincipal(now, isCommonHead)
	if !ok {
		return "", refused
	}
	return d.unlessAsker(onBehalfOf, nil)
}

// checkForward returns a refusal unless Command.Unit names a unit to which the case can be forwarded.
func (d *env) checkForward(time.Time) error {
	_, err := d.forwardAssignee()
	return err
}

// forwardAssignee returns the assignee that the case gets if it is forwarded to Command.Unit. A forward passes the case
// to another unit without changing its state. That unit must have the role that owns the current state, or a role in
// the state's forward_to list. Otherwise forwardAssignee returns a refusal that lists the valid units.
func (d *env) forwardAssignee() (journal.Assignee, error) {
	state := d.m.State(d.c.State)
	unit := d.cmd.Unit
	if d.c.MayGoTo(unit) {
		for _, role := range rolesToForwardTo(state) {
			if slices.Contains(d.c.UnitsFor(d.m, d.view, role), unit) {
				// If an outside office is doing the step, it continues to do so. If the case is confidential, somebody
				// in the new unit must be able to read it.
				assignee := journal.Assignee{Unit: unit, Role: role, Office: d.c.Assignee.Office}
				return assignee, d.checkSomebodyIsLeft(assignee, "")
			}
		}
	}

	// The forward is refused. Ask the actor to name another unit only if some unit could receive the case.
	allowed := forwardTargets(d.m, d.view, state, d.c)
	if len(allowed) == 0 {
		return journal.Assignee{}, d.refuse(casefile.CodeNoSuchTransition, textNoReceiver)
	}

	refusal := d.refuse(casefile.CodeNameTheUnit, textBadForward(d.unitTitle(unit)), allowed...)
	if unit == "" {
		return journal.Assignee{}, withFieldError(refusal, casefile.UnitName, casefile.Missing)
	}
	return journal.Assignee{}, withFieldError(refusal, casefile.UnitName, casefile.Invalid)
}

// rolesToForwardTo returns the roles to which a case in the given state may be forwarded. The role that owns the state
// comes first.
func rolesToForwardTo(state *procedure.State) []string {
	return append([]string{state.Owner}, state.ForwardTo...)
}

// forward passes the case to the unit in Command.Unit without changing its state. It fills in and emits the journal
// entry e.
func (d *decider) forward(e *journal.Entry) error {
	assignee, err := d.forwardAssignee()
	if err != nil {
		return err
	}
	e.Kind = journal.Forwarded
	d.setFacts(nil, "", e.At)

	// As in a transition, remember the officer whom the case leaves, and prefer the officer who last had the case in
	// the receiving unit.
	next := transitionPlan{route: route{to: d.m.State(d.c.State)}, assignee: assignee}
	next.departure = d.departureBy(e.Actor, e.For, byAssignee)
	next.assignee = d.withLastOfficer(next)
	e.Assignee, d.out.Candidates = d.withAutomaticOfficer(next)

	d.recordDeparture(e, next.departure)
	e.Handover = d.newHandover(e.Assignee.Party(), false)
	return d.emit(e)
}

// forwardForm completes o, the form for forwarding the case, with a field for choosing the receiving unit.
//
// If the command has already been refused, pass that error, which is returned unchanged. Otherwise forwardForm returns
// a refusal if the chosen unit is invalid or there is no unit to choose.
func (d *env) forwardForm(o *Option, refused error, now time.Time) error {
	targets := forwardTargets(d.m, d.view, d.m.State(d.c.State), d.c)
	if refused == nil { // offer a head only the units that they supervise
		targets = slices.DeleteFunc(targets, func(unit string) bool {
			_, err := d.authoriseForwardTo([]string{unit}, now)
			return err != nil
		})
	}
	field := d.unitField(casefile.UnitName, labelUnit, unitField, targets, d.cmd.Unit)
	o.Fields = append(o.Fields, field)
	if refused != nil {
		return refused
	}

	// An empty field is not an error while there is a unit to choose.
	if d.cmd.Unit == "" && len(field.Choices) > 0 {
		return nil
	}
	return d.checkForward(now)
}

// checkHandBack checks that an officer can now hand a document back to the applicant because it is not what was
// requested. That is possible only after all the requested documents have arrived, and before the case leaves the state
// in which it waited for them.
func (d *env) checkHandBack(now time.Time) error {
	if err := d.checkActive(now); err != nil {
		return err
	}
	if !d.c.Supplied {
		return d.refuseEvent()
	}
	return nil
}

func (d *decider) handBack(e *journal.Entry) error {
	e.Kind = journal.HandedBack
	if err := d.resumeWait(e); err != nil {
		return err
	}
	return d.emit(e)
}

func (d *env) authoriseNote(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.mayNote, textMayNotNote)
}

func (d *decider) note(e *journal.Entry) error {
	e.Kind = journal.Noted
	return d.emit(e)
}

func (d *env) checkResume(now time.Time) error {
	if err := d.checkOpen(now); err != nil {
		return err
	}
	if !d.c.Suspended() {
		return d.refuseEvent()
	}
	if d.c.IsSuspensionProlonged() {
		return d.refuse(casefile.CodeSuspended, casefile.TextParentSuspended)
	}
	return nil
}

// authoriseResume checks that the actor may resume the suspended case. Anybody who is entitled to make the suspending
// transition may also resume the case. So may the heads who supervise those officers. It returns the person on whose
// behalf the actor acts, or "".
func (d *env) authoriseResume(now time.Time) (string, error) {
	by := d.c.SuspendingTransition(d.m.State(d.c.State)).By
	onBehalfOf, refused := d.authorise(by, now)
	if refused == nil {
		return onBehalfOf, nil
	}

	isHead := func(person string) bool { return d.overseesAny(by, person) }
	if onBehalfOf, ok := d.findPrincipal(now, isHead); ok {
		return onBehalfOf, nil
	}
	return "", refused
}

func (d *decider) takeResume(e *journal.Entry) error {
	e.Kind = journal.Resumed
	return d.resume(e)
}

// presentOfficers returns the officers to whom a unit head can assign the case now. They must have the assigned role in
// the assigned unit, must not be on leave, and must have access if the case is confidential. They also must not be
// barred by separation of duties, as when they would approve their own draft or give an opinion that they asked for.
func (d *env) presentOfficers(now time.Time) []string {
	return slices.DeleteFunc(d.c.EligibleOfficers(d.view), func(officer string) bool {
		return !d.view.AwayUntil(officer, now).IsZero() || d.isShutOut(officer) || d.isBarredFromStep(officer)
	})
}

// BackAtWork returns when an officer will be back from leave: the first time after the leave at which the office is
// open according to cal. For example, if the leave ends on Friday evening and the office is closed at weekends, the
// result is opening time on Monday. BackAtWork returns zero if the officer is not on leave at the given time.
func BackAtWork(org *organisation.View, cal *calendar.Calendar, officer string, now time.Time) (back time.Time) {
	// Another period of leave may have begun by the time that the office next opens.
	for until := org.AwayUntil(officer, now); !until.IsZero(); until = org.AwayUntil(officer, back) {
		back = cal.NextOpen(until.Add(calendar.Tick)).Truncate(time.Minute)
	}
	return back
}

// forwardTargets returns the distinct IDs of the other units to which c can be forwarded in the given state.
func forwardTargets(m *procedure.Machine, org *organisation.View, state *procedure.State, c *casefile.Case) []string {
	var units []string
	for _, role := range rolesToForwardTo(state) {
		for _, unit := range c.UnitsFor(m, org, role) {
			if c.MayGoTo(unit) && !slices.Contains(units, unit) {
				units = append(units, unit)
			}
		}
	}
	return units
}
