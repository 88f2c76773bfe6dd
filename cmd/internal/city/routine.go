package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// routine is the default script of a simulated case. It runs the case to its end with honest officers, who claim the
// case promptly and do their work in time.
func routine(p *process) {
	for p.observe() {
		p.step()
	}
}

// step simulates the next thing that normally happens to the case. If the case is suspended or waits for somebody else,
// step lets time pass. Otherwise an officer takes the case, works on it for a while and makes a transition.
func (p *process) step() {
	switch v := &p.latest; {
	case v.Suspended:
		p.waitOutSuspension()
	case v.WaitsFor == procedure.WaitsForApplicant:
		p.waitForApplicant()
	case v.WaitsFor != "":
		// When a child case ends, the engine advances its parent. After any other wait, an officer makes the
		// transition.
		if p.waitForOthers() && v.WaitsFor != procedure.WaitsForChild {
			p.work()
		}
	case len(p.availableOfficers(v.Assignee.Unit, v.Assignee.Role)) == 0:
		p.wait(60) // no officer is available
	// An officer picks up the case, spends some time on it, and then makes a transition. Stop if the case moves on
	// meanwhile, or if somebody else intervenes. The next call of step then starts from the new situation.
	case p.takeOn() && p.wait(p.shareOfTimeLeft(10, 50)) && p.ensureOfficer() && !p.tryIntervention():
		p.work()
	}
}

// waitForOthers lets some simulated time pass while the case waits for somebody outside its unit, such as a child case
// or another agency. It reports whether the case is still in the same state and unit afterwards.
//
// It normally sleeps for 2 to 10 working hours, with two exceptions:
//
//   - When waiting for a child case, it sleeps for 10 to 20 working minutes.
//   - Otherwise, if the step is nearly due, it sleeps until just after the due date. A timeout may have moved the case
//     by then.
func (p *process) waitForOthers() bool {
	if p.latest.WaitsFor == procedure.WaitsForChild {
		return p.wait(p.city.between(10, 20)) // poll often, to notice the child's answer promptly
	}
	if swept := p.sweptAt(); swept.After(p.city.now) && p.minutesUntil(p.latest.Due) < 600 {
		return p.waitUntil(swept)
	}
	return p.wait(p.city.between(120, 600))
}

// sweptAt returns a time shortly after the current step's due date, by which the engine will have fired the step's
// timer. The delay is needed because the simulation runs the engine's timers (a sweep) only at intervals. If the step
// has no due date, the result is in the past.
func (p *process) sweptAt() time.Time { return p.latest.Due.Add(sweepInterval + time.Minute) }

// waitForApplicant simulates an applicant who takes up to ten days to respond, and then makes the next transition. One
// applicant in ten stays away for 400 days, which lets any timeout of the state fire. If the case leaves its state or
// unit during the wait, waitForApplicant returns without making a transition.
func (p *process) waitForApplicant() {
	c := p.city
	days := c.between(0, c.between(1, 10)) // drawing twice makes short waits the most common
	switch {
	case p.parent != nil:
		days = 0 // in a child case, the applicant is the parent case's office
	case c.chance(10):
		days = 400 // the applicant stays away
	}

	for range days {
		tomorrow := c.now.AddDate(0, 0, 1)
		// If the step is due before tomorrow, a timeout may move the case. Wake as soon as the engine has run its
		// timers (sweptAt), so that the next assignee does not lose the rest of the day. That time is in the past if
		// the step has no due date or is already overdue.
		if swept := p.sweptAt(); swept.After(c.now) && p.latest.Due.Before(tomorrow) {
			tomorrow = swept
		}
		if !p.waitUntil(tomorrow) {
			return
		}
	}

	// An online applicant can act at any hour. Otherwise wait for office hours, because an officer must either enter
	// the applicant's command or end the wait.
	actsOnline := p.online && p.applicantCanAct()
	if actsOnline || p.waitWithinStep(c.between(10, 200)) {
		p.work()
	}
}

// waitWithinStep sleeps for the given number of working minutes, and reports whether the case is still in the same
// state and unit.
//
// If the step falls due meanwhile, a timeout may pass the case to somebody else. Unlike [process.wait], waitWithinStep
// then returns early, so that the new assignee loses no time.
func (p *process) waitWithinStep(minutes int) bool {
	if swept := p.sweptAt(); swept.After(p.city.now) && p.minutesUntil(swept) < minutes {
		minutes -= p.minutesUntil(swept)
		if !p.waitUntil(swept) {
			return false
		}
	}
	return p.wait(minutes)
}

// applicantCanAct reports whether the current state offers the applicant a way to continue the case, such as supplying
// documents. A transition that leads to failure, such as a withdrawal, does not count.
func (p *process) applicantCanAct() bool {
	return slices.ContainsFunc(p.current().Transitions, func(trans *procedure.Transition) bool {
		to := p.target(trans, p.latest.State)
		return slices.Contains(trans.By, procedure.ByApplicant) &&
			(to == "" || p.direction(to, p.latest.State) > toFailure)
	})
}

// waitOutSuspension leaves a suspended case alone for a random time of at least a working day, and then resumes it.
//
// It avoids resuming the case late in the day, because that whole day would count towards the time limit. It therefore
// waits until three of the next four hours are working time.
func (p *process) waitOutSuspension() {
	sameVisit := p.wait(p.city.between(workingDay, 3000))
	for sameVisit && p.minutesUntil(p.city.now.Add(4*time.Hour)) < 180 {
		sameVisit = p.wait(60)
	}
	if sameVisit {
		p.endSuspension()
	}
}

// endSuspension resumes a suspended case, trying each person who may do so until the engine accepts the command.
func (p *process) endSuspension() {
	options := decider.Options(p.Machine, p.timeline.Latest(), &p.file, p.city.now)
	by := slices.IndexFunc(options, func(o decider.Option) bool { return o.Event == engine.Resume })
	if by < 0 {
		return
	}
	for _, role := range options[by].By {
		for _, actor := range p.actorsIn(role) {
			if p.do(p.command(engine.Resume, actor)) {
				return
			}
		}
	}
}

// isAvailable reports whether the officer can work on the case now. The officer must have the required role in the unit
// that the case is assigned to, and must be at work or have a substitute.
func (p *process) isAvailable(officer string) bool {
	return slices.Contains(p.availableOfficers(p.latest.Assignee.Unit, p.latest.Assignee.Role), officer)
}

// ensureOfficer looks for a replacement if the case's assigned officer is no longer available. The case may move on
// during the simulated time that this takes. The result is true if it is still in the same state and unit.
func (p *process) ensureOfficer() bool {
	return p.latest.Assignee.Officer == "" || p.takeOn()
}

// takeOn simulates an officer of the assigned unit picking up the case: after a short wait, the officer usually claims
// it. It does nothing if the case already has an available officer.
//
// It reports whether the case is still in the same state and unit. A result of true does not guarantee that the case
// has been claimed.
func (p *process) takeOn() bool {
	if p.isAvailable(p.latest.Assignee.Officer) {
		return true
	}
	// Some time passes before anybody attends to the case.
	if !p.wait(p.shareOfTimeLeft(5, 20)) {
		return false
	}
	if p.latest.Assignee.Officer != "" { // the officer is unavailable, for example on leave without a substitute
		return p.replaceAbsentOfficer()
	}

	// The case stays unclaimed if no available officer can make a transition.
	p.assignedOfficer = p.chooseOfficer()
	if p.assignedOfficer == "" {
		return true
	}
	// Officers sometimes make a transition without claiming the case first. Simulate that only if the transition will
	// come soon.
	if p.timeLeft() < workingDay && p.city.chance(20) {
		return true
	}

	p.claim(p.assignedOfficer)
	return true
}

// replaceAbsentOfficer simulates a unit's head reassigning a case whose officer is away. The case goes to a colleague
// or, if no colleague is at work, to the head. If the case cannot be reassigned, replaceAbsentOfficer waits for a
// working hour. It reports whether the case is still in the same state and unit.
func (p *process) replaceAbsentOfficer() bool {
	head := p.unit(p.latest.Assignee.Unit).Head
	// actorsIn includes officers who are on leave but have a substitute. Remove them, so that they get no more cases.
	// Remove the head too, who is the last resort.
	colleagues := slices.DeleteFunc(p.actorsIn(procedure.ByAssignee), func(officer string) bool {
		return officer == head || p.leaveOf(officer, p.city.now) != nil
	})

	switch {
	case len(colleagues) > 0:
		p.assignedOfficer = p.city.pick(colleagues)
	case p.isAvailable(head): // no colleague in the role is present
		p.assignedOfficer = head
	default:
		return p.wait(60) // let time pass, so that the caller does not retry at the same instant
	}

	if p.assign(p.assignedOfficer) {
		return true
	}
	return p.wait(60) // the unit has no head, or the engine refused the assignment
}

// chooseOfficer picks an available officer of the assigned unit to work on the case. It prefers officers who may
// advance the case to a later state. Among equally suitable officers, it prefers the one who did this step before. It
// returns "" if no available officer may make any transition.
func (p *process) chooseOfficer() string {
	officers := p.availableOfficers(p.latest.Assignee.Unit, p.latest.Assignee.Role)
	p.city.shuffle(officers)
	// If the case has come back, try its previous officer first. The duplicate in the list is harmless.
	if previous := p.lastAssignee[p.visitKey()]; slices.Contains(officers, previous) {
		officers = append([]string{previous}, officers...)
	}

	// Check each officer separately, because officers in one role can have different rights: the author of a draft may
	// be barred from approving it. Ignore options that are not transitions, such as claiming the case, because they do
	// not advance the work.
	isTransition := func(option decider.Option) bool { return option.Transition != nil }
	fallback := ""
	for _, officer := range officers {
		options := p.allowed(p.actorFor(officer, p.city.now))
		if slices.ContainsFunc(options, p.leadsOn) {
			return officer
		}
		if fallback == "" && slices.ContainsFunc(options, isTransition) {
			fallback = officer
		}
	}
	return fallback
}

// claim has an officer claim the case. Sometimes the head of the unit assigns it instead.
func (p *process) claim(officer string) {
	isHead := officer == p.unit(p.latest.Assignee.Unit).Head
	cmd := p.command(engine.Claim, officer)

	isPresent := cmd.For == ""
	headAssigns := isPresent && p.city.chance(15) && !isHead
	if headAssigns && p.assign(officer) {
		return
	}
	p.do(cmd)
}

// assign has the head of the unit assign the case to an officer, and reports whether that worked.
func (p *process) assign(officer string) bool {
	head := p.unit(p.latest.Assignee.Unit).Head
	if head == "" {
		return false
	}
	cmd := p.command(engine.Assign, head)
	cmd.Input = map[string]any{engine.KeyOfficer: officer}
	return p.do(cmd)
}

// actorsIn returns the people who are available to act on the case in the given role. The role is an element of a
// transition's By list: the applicant, the assignee, or one of the procedure's roles.
func (p *process) actorsIn(role string) (actors []string) {
	switch role {
	case procedure.ByApplicant:
		return []string{engine.ActorApplicant}
	case procedure.ByAssignee:
		return p.availableOfficers(p.latest.Assignee.Unit, p.latest.Assignee.Role)
	}
	for _, unit := range p.unitsOf(role) {
		actors = append(actors, p.availableOfficers(unit, role)...)
	}
	return actors
}

// actor chooses who sends the simulated case's next command. The first result is the applicant or an officer, or "" if
// no officer is available. The second result is the person for whom that officer acts, if any: an absent colleague, or
// an applicant at the desk.
func (p *process) actor() (actor, onBehalfOf string) {
	assignee := p.latest.Assignee
	// The case waits for the applicant, so let them respond. If all they can do is give up, an officer acts instead.
	if p.latest.WaitsFor == procedure.WaitsForApplicant && p.applicantCanAct() {
		if p.online { // the applicant has opened the case themselves
			return engine.ActorApplicant, ""
		}
		// The applicant comes in person, and an officer enters the command for them.
		if officers := p.availableOfficers(assignee.Unit, assignee.Role); len(officers) > 0 {
			// A command can be on behalf of only one person, so name the applicant even if the actor is a substitute.
			actor, _ = p.actorFor(p.city.pick(officers), p.city.now)
			return actor, engine.ActorApplicant
		}
	}

	// If nobody has claimed the case, use the officer whom the simulation chose earlier for this step.
	officer := cmp.Or(assignee.Officer, p.assignedOfficer)
	// If a draft was sent back for rework, have its author resubmit it, even if its reviewer now holds the case. Nobody
	// may approve a draft that they have ever submitted. If both had submitted it, a unit of two officers would have
	// nobody left to approve it.
	if author := p.authorOfDraft(); assignee.Returned && p.isAvailable(author) {
		officer = author
	}
	if !p.isAvailable(officer) { // nobody has been chosen, or the officer has left or is away without a substitute
		officer = p.chooseOfficer()
	}
	return p.actorFor(officer, p.city.now)
}

// authorOfDraft returns the officer who submitted a draft for review when the case was previously in its current state,
// or "" if nobody did.
//
// Procedures do not say which transition submits a draft. authorOfDraft infers it from rules of the form "whoever made
// transition A may not make transition B", which stop authors from approving their own work. It returns the officer who
// last made A.
func (p *process) authorOfDraft() string {
	for _, trans := range p.current().Transitions {
		if author := p.lastMaker[trans.Event]; author != "" && p.Separates(trans.Event) {
			return author
		}
	}
	return ""
}

// tryIntervention simulates the occasional action by somebody other than the case's assignee. For example, the
// applicant withdraws the case, or a unit's head suspends it. The action is a random transition, and tryIntervention
// reports whether one was made.
func (p *process) tryIntervention() bool {
	// A script sets mainPathOnly to keep the case on its normal path, which an intervention could make it leave.
	if p.mainPathOnly || !p.city.chance(7) {
		return false
	}

	roles := p.interveningRoles()
	if len(roles) == 0 { // only the assignee or the parent case can make a transition in this state
		return false
	}
	actors := p.actorsIn(p.city.pick(roles))
	if len(actors) == 0 { // nobody in that role is available
		return false
	}
	// A substitute intervenes in their own name, and so may make only the transitions of their own roles.
	actor, _ := p.actorFor(p.city.pick(actors), p.city.now)

	options := p.allowed(actor, "")
	i := p.chooseTransition(options, actor == engine.ActorApplicant)
	if i < 0 { // the actor has no suitable transition now
		return false
	}

	to := p.target(options[i].Transition, p.latest.State)
	leadsToFailure := to != "" && p.direction(to, p.latest.State) == toFailure // to is "" if the case stays
	if leadsToFailure && !p.city.chance(20) {
		return false // most people do not go through with ending the case
	}
	return p.transition(&options[i], actor, "")
}

// interveningRoles returns the roles whose members could step in and move the case, such as an applicant who withdraws
// it. These are the roles that the current state's transitions allow, except the assignee and the parent case.
func (p *process) interveningRoles() (roles []string) {
	for _, trans := range p.current().Transitions {
		for _, role := range trans.By {
			isAssignee := role == p.latest.Assignee.Role || role == procedure.ByAssignee
			if !isAssignee && role != procedure.ByParent && !slices.Contains(roles, role) {
				roles = append(roles, role)
			}
		}
	}
	return roles
}

// work simulates one transition by the responsible officer or the applicant. The transition is drawn at random, with
// the usual next step being the most likely. If the engine refuses it, the method tries others, and backs off if none
// is accepted.
func (p *process) work() {
	actor, onBehalfOf := p.actor()
	options := p.allowed(actor, onBehalfOf)
	for range maxAttempts {
		i := p.chooseTransition(options, actor == engine.ActorApplicant || onBehalfOf == engine.ActorApplicant)
		if i < 0 { // every remaining option has weight 0, so take any decision
			i = slices.IndexFunc(options, func(o decider.Option) bool { return p.isDecision(o.Transition) })
		}
		if i < 0 {
			break
		}
		if p.transition(&options[i], actor, onBehalfOf) {
			return
		}
		options = slices.Delete(options, i, i+1)
	}
	p.backOff(actor, onBehalfOf)
}

// backOff delays the next attempt at a simulated case, after the engine has refused every transition that was tried.
// Normally the assigned officer releases the case, and the delay grows with each failure. If the case is waiting, for
// example for another agency, backOff just lets time pass.
func (p *process) backOff(actor, onBehalfOf string) {
	p.failures++
	if v := &p.latest; v.Assignee.Officer != "" && v.WaitsFor == "" {
		p.do(engine.Command{Event: engine.Release, Actor: actor, For: onBehalfOf, At: p.city.now})
		// Refused commands leave no journal entry, so the engine sees only a case that is released again and again. It
		// may report that the case is being passed back and forth. Accept such a report, but do not require it.
		if p.failures >= returnsInLoop {
			p.label(Label{
				Indicator: "ping-pong", Alternative: "passed-on", From: p.city.now, Units: []string{v.Assignee.Unit},
				Ambiguous: "the case was released again and again, because no transition was accepted",
			})
		}
	}
	if p.latest.WaitsFor != "" {
		p.waitForOthers()
		return
	}
	p.wait(120 * p.failures)
}

// chooseTransition draws one of the options at random, in proportion to [process.weight], and returns its index. It
// returns -1 if all weights are zero. Set byApplicant if the command will be sent by or for the applicant.
func (p *process) chooseTransition(options []decider.Option, byApplicant bool) int {
	nearest := p.nextState(options)
	weights := make([]int, len(options))
	total := 0
	for i := range options {
		weights[i] = p.weight(options[i].Transition, nearest, byApplicant)
		total += weights[i]
	}
	if total == 0 {
		return -1
	}

	drawn := p.city.rng.IntN(total)
	for i, weight := range weights {
		if drawn < weight {
			return i
		}
		drawn -= weight
	}
	return -1 // not reached, because drawn is less than the sum of the weights
}

// weight returns how likely an honest person is to choose the transition. The usual way forward has weight 100, detours
// such as a suspension have less, and 0 means never.
//
// nearest is the state that normally comes next; see [process.nextState]. Set byApplicant if the command will be sent
// by or for the applicant.
func (p *process) weight(trans *procedure.Transition, nearest string, byApplicant bool) int {
	if trans == nil || trans.Automatic() { // a built-in event such as a claim, or a transition that no person makes
		return 0
	}
	if isReissue(trans) { // a detection rule reports every reissue of a result, and routine cases must not be reported
		return 0
	}
	if p.omitsApology(trans) {
		return 0
	}
	if p.isUsualTransition(trans, nearest) {
		return 100
	}
	if p.avoidsUnusualTransition(trans) {
		return 0
	}

	from := p.latest.State
	to := p.target(trans, from)
	// The exact weights matter little. Some detours would look like stalling near the deadline, so ifEarly reduces
	// their weight to 0 once half of the case's time is used.
	switch {
	case trans.Suspends != nil:
		return p.ifEarly(30)
	case p.IsInternal() && to == "" && p.postponesDue(trans):
		return 0 // a simulated leader gives a task a new date only when asked
	case slices.Contains(trans.Issues, procedure.Apology), p.postponesDue(trans):
		return p.ifEarly(6)
	case sendsBack(trans):
		if p.returns > 0 {
			return 0 // a second return may be reported as a loop, and routine cases must not be reported
		}
		return 12
	case to == "": // the case stays in its state
		return 3
	case slices.Contains(trans.Issues, procedure.SupplementRequest):
		if p.askedForDocuments || p.workingMinutes(p.latest.Received, p.city.now) > 2*workingDay {
			return 0 // a second request for documents is misconduct, and a late request may be
		}
		return p.ifEarly(18)
	// An honest officer does not withdraw a case, because that may be reported as a trick to stop its timer. Nor does
	// anybody void the case, which is only for cases entered by mistake.
	case p.State(to).Outcome == procedure.Withdrawn && !byApplicant, voids(p.site, p.current(), trans):
		return 0
	case p.direction(to, from) == toFailure:
		return p.ifEarly(3)
	case p.direction(to, from) == backward:
		return 5
	case needsReason(trans):
		return 8
	}
	return 10
}

// isUsualTransition reports whether the transition is the normal way out of the current state, as opposed to a detour
// such as a return for rework. The caller passes the state that normally comes next, as returned by
// [process.nextState].
func (p *process) isUsualTransition(trans *procedure.Transition, nearest string) bool {
	from := p.latest.State
	to := p.target(trans, from)
	if to == "" {
		return false
	}
	if to == nearest && !needsReason(trans) && !sendsBack(trans) {
		return true
	}

	switch p.direction(to, from) {
	case onward:
		return p.isFailing[from] // once a refusal is proposed, even the normal transitions require a reason
	case backward:
		endsWait := p.latest.WaitsFor != "" || p.hasSupplement(&p.latest)
		return endsWait && !p.isReturnByAgency(trans)
	}
	return false
}

// avoidsUnusualTransition reports whether the simulated officers must not make the given transition, which is a detour
// from the normal path, such as a request for more documents. While an office is working on the case, a detour is ruled
// out if:
//
//   - the case's script has asked for no detours, by setting mainPathOnly;
//   - the case has taken the same detour before; or
//   - the detour starts a wait, although the case is nearly late or is the child of another case.
func (p *process) avoidsUnusualTransition(trans *procedure.Transition) bool {
	if p.latest.WaitsFor != "" {
		return p.isReturnByAgency(trans) // the simulated outside bodies always answer, and return nothing for rework
	}
	mustNotWait := p.parent != nil || p.isNearlyLate()
	return p.mainPathOnly || p.transitionsMade[trans.Event] || (mustNotWait && p.leadsToWait(p.current(), trans))
}

// isNearlyLate reports whether the case is too close to its deadline for an honest officer to pause the timer, for
// example by requesting more documents. The threshold is taken from "improper-supplement", the detection rule that
// reports such last-minute requests.
func (p *process) isNearlyLate() bool {
	timer := p.firstTimer()
	least := p.city.intParameter("improper-supplement", "left", 10)
	return timer != nil && p.percentLeft(timer, p.city.now) < least+percentMargin
}

// isReturnByAgency reports whether the case is waiting for an outside body and the transition would send it back for
// rework.
func (p *process) isReturnByAgency(trans *procedure.Transition) bool {
	return p.latest.WaitsFor == procedure.WaitsForAgency && sendsBack(trans)
}

// nextState returns the state that the case would normally enter next, or "" if none of the options advances the case.
// Among the states that the options lead to, it picks the first in the procedure file, because authors write the main
// path first.
//
// It ignores transitions that require a reason, because they are unusual. It also avoids sending the case into the same
// wait a second time, unless there is no other way forward.
func (p *process) nextState(options []decider.Option) string {
	best, again := "", ""
	for _, o := range options {
		if !p.leadsOn(o) || needsReason(o.Transition) {
			continue
		}
		to := p.target(o.Transition, p.latest.State)
		if again == "" || p.order[to] < p.order[again] {
			again = to
		}
		if !(p.transitionsMade[o.Event] && p.leadsToWait(p.current(), o.Transition)) &&
			(best == "" || p.order[to] < p.order[best]) {
			best = to
		}
	}
	if best == "" {
		return again
	}
	return best
}

// leadsOn reports whether the option is a manual transition that advances the case to a later state of its procedure.
func (p *process) leadsOn(o decider.Option) bool {
	if o.Transition == nil || o.Transition.Automatic() {
		return false
	}
	to := p.target(o.Transition, p.latest.State)
	return to != "" && p.direction(to, p.latest.State) == onward
}

// isDecision reports whether the transition is a decision by the office that takes the case to another state, such as
// an approval or a refusal. It is false for a transition that requests documents, sends the case back for rework, or
// withdraws or cancels it. A simulated officer falls back on a decision when no usual transition is left.
func (p *process) isDecision(trans *procedure.Transition) bool {
	if trans == nil || trans.Automatic() || sendsBack(trans) || requestsSupplement(p.site, nil, trans) {
		return false
	}
	to := p.target(trans, p.latest.State)
	return to != "" && p.State(to).Outcome != procedure.Withdrawn && p.State(to).Outcome != procedure.Cancelled
}

// postponesDue reports whether the transition can postpone a due date. A transition can do so by extending a timer, or
// by setting the date field from which a timer takes its due date.
func (p *process) postponesDue(trans *procedure.Transition) bool {
	if len(trans.Extends) > 0 {
		return true
	}

	for _, timer := range p.Timers {
		for _, guarded := range timer.Within.Limits {
			dateField := guarded.Limit.Field()
			isDateField := func(need procedure.Need) bool { return need.Name == dateField }
			if dateField != "" && slices.ContainsFunc(trans.Needs, isDateField) {
				return true
			}
		}
	}
	return false
}

// ifEarly returns the given weight, which is the relative chance of choosing a transition, if the case still has plenty
// of time. Otherwise it returns 0, so that the transition is never chosen. Honest simulated officers thus avoid
// transitions that would look like stalling near the deadline.
//
// A case has plenty of time while every running timer has more working time left than the case has used since its
// receipt.
func (p *process) ifEarly(weight int) int {
	for i := range p.latest.Timers {
		k := &p.latest.Timers[i]
		if k.Active && !k.Due.IsZero() && p.minutesUntil(k.Due) <= p.workingMinutes(p.latest.Received, p.city.now) {
			return 0
		}
	}
	return weight
}
