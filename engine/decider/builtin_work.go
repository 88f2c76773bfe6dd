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

// This file has the built-in commands of ordinary work. Their rows are in builtin.go.

// checkOpen refuses a command on an ended case, and one whose sender has not seen what was done since.
func (d *env) checkOpen(time.Time) error {
	if d.c.Ended() {
		return d.refuse(casefile.CodeClosed, textEnded(d.m, d.c))
	}
	return d.checkExpect()
}

// checkActive is checkOpen for a command that a suspended case does not admit either.
func (d *env) checkActive(now time.Time) error {
	if !d.c.Ended() && d.c.Suspended() {
		return d.refuse(casefile.CodeSuspended, textSuspended)
	}
	return d.checkOpen(now)
}

// checkAssignable refuses to change the officer of a case that has ended or, in edition 4, is suspended.
func (d *env) checkAssignable(now time.Time) error {
	if d.isEdition4() {
		return d.checkActive(now)
	}
	return d.checkOpen(now)
}

// refuseEvent refuses an event that the case does not have in its state.
func (d *env) refuseEvent() error {
	return d.refuse(casefile.CodeNoSuchTransition, textNoSuchTransition(d.m, d.c, d.cmd.Event))
}

// authoriseAssignee admits whoever may act as the holder, unless the case is an opinion that they asked for.
func (d *env) authoriseAssignee(now time.Time) (string, error) {
	return d.unlessAsker(d.authorise(byAssignee, now))
}

// authoriseClaim admits whoever may act as the holder of a case that nobody has locked yet, unless not_by bars them or
// the officer for whom they act.
func (d *env) authoriseClaim(now time.Time) (string, error) {
	if assignee := d.c.Assignee; assignee.IsLocked() {
		return "", d.refuseWithNames(casefile.CodeNotYours, textClaimed(assignee.Officer))
	}
	whom, err := d.authoriseAssignee(now)
	if err != nil {
		return "", err
	}

	for _, officer := range [...]string{d.cmd.Actor, whom} {
		if d.isBarredFromStep(officer) {
			return "", withArg(d.refuseWithNames(casefile.CodeSeparation, textBarredFromStep(officer)), "officer", officer)
		}
	}
	return whom, nil
}

// isBarredFromStep reports whether not_by denies an officer a move of the current state. A claim or an assignment must
// not lock the case to such an officer, because no colleague could then make that move either.
func (d *env) isBarredFromStep(officer string) bool {
	return !d.isBeforeEdition7() && d.isBarred(officer, transitionPlan{route: route{to: d.m.State(d.c.State)}})
}

func textBarredFromStep(officer string) casefile.ReasonFunc {
	return func(nameOf func(string) string) i18n.Text {
		return i18n.T("%s did an earlier step of this case, so another officer must take this step", nameOf(officer))
	}
}

// claim locks the case to the actor, or to whom they act for. That takes it from an officer who had it without a lock.
func (d *decider) claim(e *journal.Entry) error {
	e.Kind = journal.Claimed
	e.Assignee = e.Assignee.WithOfficer(cmp.Or(e.For, e.Actor))
	if e.Assignee.Officer != d.c.Assignee.Officer {
		e.TakenFrom = d.c.Assignee.Officer
	}
	return d.emit(e)
}

// authoriseRelease admits the officer who has the case, and those who may assign it.
func (d *env) authoriseRelease(now time.Time) (string, error) {
	officer := d.c.Assignee.Officer
	if officer == "" {
		return "", d.refuse(casefile.CodeNoSuchTransition, textUnclaimed)
	}

	mayRelease := func(person string) bool { return person == officer || d.mayAssign(person) }
	whom, ok := d.findPrincipal(now, mayRelease)
	if !ok {
		return "", d.refuseActor(byAssignee)
	}
	return whom, nil
}

func (d *decider) release(e *journal.Entry) error {
	e.Kind = journal.Released
	e.Assignee = e.Assignee.WithOfficer("")
	return d.emit(e)
}

// mayAssign reports whether an officer heads the holding unit or a unit above it.
func (d *env) mayAssign(officer string) bool { return d.view.Oversees(officer, d.c.Assignee.Unit) }

func (d *env) authoriseAssign(now time.Time) (string, error) {
	return d.requirePrincipal(now, d.mayAssign, textHeadOnly)
}

// checkAssignee checks that the command names a present officer of the holding unit in the holder's role.
func (d *env) checkAssignee(now time.Time) error {
	assignee := d.c.Assignee
	officer := d.cmd.Officer
	if officer == "" || d.isShutOut(officer) || !d.view.HasRole(officer, assignee.Unit, assignee.Role) {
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
		return blame(withUntil(d.refuseWithNames(casefile.CodeAway, reason, present...), back), casefile.OfficerName, casefile.Invalid)
	}
	return nil
}

func (d *decider) assign(e *journal.Entry) error {
	e.Kind = journal.Assigned
	e.Assignee = e.Assignee.WithOfficer(d.cmd.Officer)
	return d.emit(e)
}

// assignForm adds the choice of the officer, and returns why the option is refused, or nil. refused is the refusal of
// the actor, or nil.
func (d *env) assignForm(o *Option, refused error, now time.Time) error {
	field := d.officerField(labelOfficer, d.presentOfficers(now))
	o.Fields = append(o.Fields, field)
	if refused != nil {
		return refused
	}

	// An empty field is no fault while there is somebody to choose.
	if !field.Filled && len(field.Choices) > 0 {
		return nil
	}
	return d.checkAssignee(now)
}

// authoriseForward admits the holder and, from rules edition 7, a head who oversees both the holding unit and the
// receiving unit. That lets a head end a dispute between two units.
func (d *env) authoriseForward(now time.Time) (string, error) {
	receivers := forwardTargets(d.m, d.view, d.m.State(d.c.State), d.c)
	// If the command names no valid receiver, any will do here, so that checkForward can say what is wrong.
	if slices.Contains(receivers, d.cmd.Unit) {
		receivers = []string{d.cmd.Unit}
	}
	return d.authoriseForwardTo(receivers, now)
}

// authoriseForwardTo checks that the actor may forward the case to at least one of the receivers, and returns whom
// the actor acts for.
func (d *env) authoriseForwardTo(receivers []string, now time.Time) (string, error) {
	whom, refused := d.authoriseAssignee(now)
	if refused == nil || d.isBeforeEdition7() {
		return whom, refused
	}

	isCommonHead := func(person string) bool {
		oversees := func(unit string) bool { return d.view.Oversees(person, unit) }
		return oversees(d.c.Assignee.Unit) && slices.ContainsFunc(receivers, oversees)
	}
	whom, ok := d.findPrincipal(now, isCommonHead)
	if !ok {
		return "", refused
	}
	return d.unlessAsker(whom, nil)
}

// checkForward refuses a forward that has no valid receiver.
func (d *env) checkForward(time.Time) error {
	_, err := d.forwardAssignee()
	return err
}

// forwardAssignee checks that the command names another unit that is bound to the owner role or to a role in
// forward_to. It returns that unit.
func (d *env) forwardAssignee() (journal.Assignee, error) {
	state := d.m.State(d.c.State)
	unit := d.cmd.Unit
	if unit != "" && d.c.MayGoTo(unit) {
		for _, role := range rolesToForwardTo(state) {
			if slices.Contains(d.c.UnitsFor(d.m, d.view, role), unit) {
				// The step stays the same, so another office that has to do it stays too. A confidential case must
				// have a reader in the new unit.
				assignee := journal.Assignee{Unit: unit, Role: role, Office: d.c.Assignee.Office}
				return assignee, d.checkSomebodyIsLeft(assignee, "")
			}
		}
	}

	// The forward is refused. If no unit could receive it, asking the actor to name another would be in vain.
	allowed := forwardTargets(d.m, d.view, state, d.c)
	if len(allowed) == 0 {
		return journal.Assignee{}, d.refuse(casefile.CodeNoSuchTransition, textNoReceiver)
	}

	refusal := d.refuse(casefile.CodeNameTheUnit, textBadForward(d.unitTitle(unit)), allowed...)
	if unit == "" {
		return journal.Assignee{}, blame(refusal, casefile.UnitName, casefile.Missing)
	}
	return journal.Assignee{}, blame(refusal, casefile.UnitName, casefile.Invalid)
}

// rolesToForwardTo returns the roles in which a unit may receive a forward in a state, the owner first.
func rolesToForwardTo(state *procedure.State) []string {
	return append([]string{state.Owner}, state.ForwardTo...)
}

// forward completes and emits the draft that hands the case to the unit which checkForward has checked.
func (d *decider) forward(e *journal.Entry) error {
	assignee, err := d.forwardAssignee()
	if err != nil {
		return err
	}
	e.Kind = journal.Forwarded
	d.setFacts(nil, "", e.At)

	// As in a move, the case remembers the officer whom it leaves, and returns to its last one in the next unit.
	next := transitionPlan{route: route{to: d.m.State(d.c.State)}, assignee: assignee}
	next.departure = d.departureBy(e.Actor, e.For, byAssignee)
	next.assignee = d.withLastOfficer(next)
	e.Assignee, d.out.Candidates = d.withAutomaticOfficer(next)

	d.recordDeparture(e, next.departure)
	e.Handover = d.newHandover(e.Assignee.Party(), false)
	return d.emit(e)
}

// forwardForm adds the choice of the unit, and returns why the option is refused, or nil. refused is the refusal of
// the actor, or nil.
func (d *env) forwardForm(o *Option, refused error, now time.Time) error {
	targets := forwardTargets(d.m, d.view, d.m.State(d.c.State), d.c)
	if refused == nil { // a head is offered only the units that they oversee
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

	// An empty field is no fault while there is a unit to choose.
	if d.cmd.Unit == "" && len(field.Choices) > 0 {
		return nil
	}
	return d.checkForward(now)
}

// checkHandBack refuses to hand a document back to the applicant, unless all requested documents have arrived.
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

// authoriseResume admits those who may make the move that suspended the case, and the heads above them.
func (d *env) authoriseResume(now time.Time) (string, error) {
	by := d.c.SuspendingTransition(d.m.State(d.c.State)).By
	whom, refused := d.authorise(by, now)
	if refused == nil {
		return whom, nil
	}

	isHead := func(person string) bool { return d.overseesAny(by, person) }
	if whom, ok := d.findPrincipal(now, isHead); ok && !d.isEdition4() {
		return whom, nil
	}
	return "", refused
}

func (d *decider) takeResume(e *journal.Entry) error {
	e.Kind = journal.Resumed
	return d.resume(e)
}

// authoriseAnswer admits those whom the command's first finding concerns.
func (d *env) authoriseAnswer(now time.Time) (string, error) {
	if len(d.cmd.Questions) == 0 || len(d.cmd.Questions[0].Parties) == 0 {
		return "", d.refuse(casefile.CodeNoFinding, textNoFinding)
	}
	isConcerned := func(person string) bool { return d.isConcerned(person, &d.cmd.Questions[0]) }
	return d.requirePrincipal(now, isConcerned, textNotConcerned)
}

func (d *decider) answerFindings(e *journal.Entry) error {
	e.Kind = journal.Answered
	e.Questions = d.questionsTo(cmp.Or(e.For, e.Actor))
	return d.emit(e)
}

// presentOfficers returns the eligible officers who are not on leave, shut out of a confidential case, or barred from
// the step by not_by.
func (d *env) presentOfficers(now time.Time) []string {
	return slices.DeleteFunc(d.c.EligibleOfficers(d.view), func(officer string) bool {
		return !d.view.AwayUntil(officer, now).IsZero() || d.isShutOut(officer) || d.isBarredFromStep(officer)
	})
}

// BackAtWork returns when an officer who is on leave at now is next at work, by their
// leave and the calendar. It returns zero if they are not on leave.
func BackAtWork(org *organisation.View, cal *calendar.Calendar, officer string, now time.Time) (back time.Time) {
	// Another period of leave may have begun by the time that the office next opens.
	for until := org.AwayUntil(officer, now); !until.IsZero(); until = org.AwayUntil(officer, back) {
		back = cal.NextOpen(until.Add(calendar.Tick)).Truncate(time.Minute)
	}
	return back
}

// forwardTargets returns the units to which the holder may forward the case.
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

// questionsTo returns copies of the command's questions that concern a person.
func (d *env) questionsTo(person string) []journal.Question {
	var questions []journal.Question
	for _, question := range d.cmd.Questions {
		if d.isConcerned(person, &question) {
			questions = append(questions, journal.Question{
				Indicator: question.Indicator,
				Evidence:  slices.Clone(question.Evidence),
				Parties:   slices.Clone(question.Parties),
			})
		}
	}
	return questions
}
