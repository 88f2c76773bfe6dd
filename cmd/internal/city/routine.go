package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/procedure"
)

// routine runs a case to its end as it should go: an officer takes it on soon and does the work in time.
func routine(p *process) {
	for p.observe() {
		p.step()
	}
}

// step does the next thing in a visit.
func (p *process) step() {
	switch v := &p.latest; {
	case v.Suspended:
		p.waitOutSuspension()
	case v.WaitsFor == procedure.WaitsForApplicant:
		p.waitForApplicant()
	case v.WaitsFor != "":
		// The end of a child case moves its parent on by itself. After any other wait, an officer makes the move.
		if p.waitForOthers() && v.WaitsFor != procedure.WaitsForChild {
			p.work()
		}
	case len(p.availableOfficers(v.Assignee.Unit, v.Assignee.Role)) == 0:
		p.wait(60) // no officer is available
	// The first three calls report false if the visit has ended, and an intervention replaces the holder's move.
	// In both cases the caller's next step starts from the case as it is then.
	case p.takeOn() && p.wait(p.shareOfTimeLeft(10, 50)) && p.ensureOfficer() && !p.tryIntervention():
		p.work()
	}
}

// waitForOthers waits for a child case or another agency for a while, and reports whether the visit is still the same.
func (p *process) waitForOthers() bool {
	if p.latest.WaitsFor == procedure.WaitsForChild {
		return p.wait(p.city.between(10, 20)) // polls often, to notice the answer
	}
	if swept := p.sweptAt(); swept.After(p.city.now) && p.minutesUntil(p.latest.Due) < 600 {
		return p.waitUntil(swept)
	}
	return p.wait(p.city.between(120, 600))
}

// sweptAt returns an instant at which the journal shows what followed when the limit of the step ran out.
func (p *process) sweptAt() time.Time { return p.latest.Due.Add(sweepInterval + time.Minute) }

// waitForApplicant waits for the applicant to act. Some stay away for more than a year, so that a timer of the
// procedure, if the state has one, moves the case. It returns without a move if the visit ends meanwhile.
func (p *process) waitForApplicant() {
	c := p.city
	days := c.between(0, c.between(1, 10)) // the nested draw makes short waits the commonest
	switch {
	case p.parent != nil:
		days = 0 // the parent's desk collects the result
	case c.chance(10):
		days = 400 // the applicant stays away
	}

	for range days {
		tomorrow := c.now.AddDate(0, 0, 1)
		// If the step's limit runs out before tomorrow, a timer may move the case. The process wakes as soon as that
		// is in the journal, so that the next holder does not lose the rest of the day. swept lies in the past if the
		// step has no limit, or if the limit ran out earlier and the case stayed.
		if swept := p.sweptAt(); swept.After(c.now) && p.latest.Due.Before(tomorrow) {
			tomorrow = swept
		}
		if !p.waitUntil(tomorrow) {
			return
		}
	}

	// An applicant who is online acts at any hour. Everything else takes working time: a visit to the desk, or an
	// officer's move in a state where the applicant has no move but to give up.
	actsOnline := p.online && p.applicantCanAct()
	if actsOnline || p.waitWithinStep(c.between(10, 200)) {
		p.work()
	}
}

// waitWithinStep is like wait, but ends early if a timer moves the case when the limit of the step runs out. The next
// holder may have little time.
func (p *process) waitWithinStep(minutes int) bool {
	if swept := p.sweptAt(); swept.After(p.city.now) && p.minutesUntil(swept) < minutes {
		minutes -= p.minutesUntil(swept)
		if !p.waitUntil(swept) {
			return false
		}
	}
	return p.wait(minutes)
}

// applicantCanAct reports whether the applicant has a move that does not end the case in failure.
func (p *process) applicantCanAct() bool {
	return slices.ContainsFunc(p.current().Transitions, func(trans *procedure.Transition) bool {
		to := p.target(trans, p.latest.State)
		return slices.Contains(trans.By, procedure.ByApplicant) && (to == "" || p.direction(to, p.latest.State) > toFailure)
	})
}

// waitOutSuspension waits, then resumes the case. It does not resume late in the day, because that day counts against
// the holder.
func (p *process) waitOutSuspension() {
	sameVisit := p.wait(p.city.between(workingDay, 3000))
	for sameVisit && p.minutesUntil(p.city.now.Add(4*time.Hour)) < 180 {
		sameVisit = p.wait(60)
	}
	if sameVisit {
		p.endSuspension()
	}
}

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

// isAvailable reports whether an officer can work on the case in the holding unit.
func (p *process) isAvailable(officer string) bool {
	return slices.Contains(p.availableOfficers(p.latest.Assignee.Unit, p.latest.Assignee.Role), officer)
}

// ensureOfficer reassigns the case if its officer has left, and reports whether the visit is still the same.
func (p *process) ensureOfficer() bool {
	return p.latest.Assignee.Officer == "" || p.takeOn()
}

// takeOn has an officer of the unit take the case on, unless one who is available has it. It may leave the case
// unclaimed. It reports whether the visit is still the same.
func (p *process) takeOn() bool {
	if p.isAvailable(p.latest.Assignee.Officer) {
		return true
	}
	// Some time passes before anybody attends to the case.
	if !p.wait(p.shareOfTimeLeft(5, 20)) {
		return false
	}
	if p.latest.Assignee.Officer != "" { // such as one who is on leave without a substitute
		return p.replaceAbsentOfficer()
	}

	// The case stays unclaimed if no available officer can make a move.
	p.assignedOfficer = p.chooseOfficer()
	if p.assignedOfficer == "" {
		return true
	}
	// Officers sometimes make their move without claiming the case. Routine work does so only if the move will come
	// soon.
	if p.timeLeft() < workingDay && p.city.chance(20) {
		return true
	}

	p.claim(p.assignedOfficer)
	return true
}

// replaceAbsentOfficer has the head assign the case of an officer who is no longer available to a colleague, or else
// take it. If that fails, it waits for an hour. It reports whether the visit is still the same.
func (p *process) replaceAbsentOfficer() bool {
	head := p.unit(p.latest.Assignee.Unit).Head
	// actorsIn includes officers who are on leave but have a substitute. Colleagues who are away get no further case,
	// and the head is kept as the last resort.
	colleagues := slices.DeleteFunc(p.actorsIn(procedure.ByAssignee), func(officer string) bool {
		return officer == head || p.leaveOf(officer, p.city.now) != nil
	})

	switch {
	case len(colleagues) > 0:
		p.assignedOfficer = pick(p.city, colleagues)
	case p.isAvailable(head): // no colleague in the role is present
		p.assignedOfficer = head
	default:
		return p.wait(60) // lets time pass, so that the caller does not retry at the same instant
	}

	if p.assign(p.assignedOfficer) {
		return true
	}
	return p.wait(60) // the unit has no head, or the engine refused the assignment
}

// chooseOfficer chooses an officer of the holding unit, preferring the one who did this step before. It takes one who
// can advance the case, or else one who can make any move, or else returns "".
func (p *process) chooseOfficer() string {
	officers := p.availableOfficers(p.latest.Assignee.Unit, p.latest.Assignee.Role)
	shuffle(p.city, officers)
	// For a case that comes back, the officer who knows it is tried first. The duplicate in the list is harmless.
	if previous := p.lastAssignee[p.visitKey()]; slices.Contains(officers, previous) {
		officers = append([]string{previous}, officers...)
	}

	// Officers of one role can have different moves: not_by, for example, keeps the author of a draft from approving it.
	// An option without a Move is a built-in event, such as a claim, which does not do the work of the step.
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

// actorsIn returns who may act in a role.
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

// actor returns who acts now, and on whose behalf. The actor is "" if no officer is found.
func (p *process) actor() (actor, onBehalfOf string) {
	assignee := p.latest.Assignee
	// If the applicant has no move but to give up, it is for an officer to end the wait.
	if p.latest.WaitsFor == procedure.WaitsForApplicant && p.applicantCanAct() {
		if p.online { // the applicant has opened the case themselves
			return engine.ActorApplicant, ""
		}
		// The applicant comes in person, and an officer enters the command for them.
		if officers := p.availableOfficers(assignee.Unit, assignee.Role); len(officers) > 0 {
			// A command is on behalf of one person, so it does not also name the officer whom a substitute covers for.
			actor, _ = p.actorFor(pick(p.city, officers), p.city.now)
			return actor, engine.ActorApplicant
		}
	}

	officer := cmp.Or(assignee.Officer, p.assignedOfficer) // the officer whom takeOn has chosen need not have claimed the case
	// A draft that another unit sends back returns to its reviewer, if they have the author's role. Its author takes it
	// over, because not_by bars all who ever submitted it, and a unit of two would have nobody left to approve it.
	if author := p.authorOfDraft(); assignee.Returned && p.isAvailable(author) {
		officer = author
	}
	if !p.isAvailable(officer) { // nobody has been chosen, or the officer has left or is away without a substitute
		officer = p.chooseOfficer()
	}
	return p.actorFor(officer, p.city.now)
}

// authorOfDraft returns who last made a move of the current state that a not_by names, or "".
func (p *process) authorOfDraft() string {
	for _, trans := range p.current().Transitions {
		if author := p.lastMaker[trans.Event]; author != "" && p.Separates(trans.Event) {
			return author
		}
	}
	return ""
}

// tryIntervention sometimes lets somebody other than the holder act, such as an applicant who withdraws or a leader who
// suspends. It reports whether a move was made.
func (p *process) tryIntervention() bool {
	// A script sets mainPathOnly to keep the case on its usual way, from which an intervention could take it.
	if p.mainPathOnly || !p.city.chance(7) {
		return false
	}

	roles := p.interveningRoles()
	if len(roles) == 0 { // nobody but the holder and the parent case has a move in this state
		return false
	}
	actors := p.actorsIn(pick(p.city, roles))
	if len(actors) == 0 { // nobody in that role is available
		return false
	}
	// A substitute intervenes in their own name, and so has only the moves of their own roles.
	actor, _ := p.actorFor(pick(p.city, actors), p.city.now)

	options := p.allowed(actor, "")
	i := p.chooseTransition(options, actor == engine.ActorApplicant)
	if i < 0 { // the actor has no move that routine work would make now
		return false
	}

	to := p.target(options[i].Transition, p.latest.State)
	leadsToFailure := to != "" && p.direction(to, p.latest.State) == toFailure // to is "" if the case stays
	if leadsToFailure && !p.city.chance(20) {
		return false // most people do not go through with ending the case
	}
	return p.transition(&options[i], actor, "")
}

// interveningRoles returns the roles that have a move in the current state, apart from the holder and the parent case.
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

// work makes one move, chosen by weight.
func (p *process) work() {
	actor, onBehalfOf := p.actor()
	options := p.allowed(actor, onBehalfOf)
	for range maxAttempts {
		i := p.chooseTransition(options, actor == engine.ActorApplicant || onBehalfOf == engine.ActorApplicant)
		if i < 0 { // no usual move is left, so take any decision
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

// backOff handles a visit in which no move was accepted: the officer releases the case, and each retry waits longer.
func (p *process) backOff(actor, onBehalfOf string) {
	p.failures++
	if v := &p.latest; v.Assignee.Officer != "" && v.WaitsFor == "" {
		p.do(engine.Command{Event: engine.Release, Actor: actor, For: onBehalfOf, At: p.city.now})
		// Refused moves leave no entry, so no reader of the journal could tell these releases from a loop.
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

// chooseTransition draws an option by weight and returns its index, or -1 if all weights are zero.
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

// weight returns the relative probability of a move. nearest is the result of nextState.
func (p *process) weight(trans *procedure.Transition, nearest string, byApplicant bool) int {
	if trans == nil || trans.Automatic() { // a built-in event such as a claim, or a move that no person makes
		return 0
	}
	if isReissue(trans) { // every reissue is reported, and routine work has no label for that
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
	// The weights only make some detours rarer than others. Those that go through ifEarly could, near the deadline,
	// look like the misconduct that scenarios inject.
	switch {
	case trans.Suspends != nil:
		return p.ifEarly(30)
	case slices.Contains(trans.Issues, procedure.Apology), p.postponesDue(trans):
		return p.ifEarly(6)
	case sendsBack(trans):
		if p.returns > 0 {
			return 0 // repeated returns may be reported as a loop, for which routine work has no label
		}
		return 12
	case to == "": // the move stays in the state
		return 3
	case slices.Contains(trans.Issues, procedure.SupplementRequest):
		if p.askedForDocuments || p.workingMinutes(p.latest.Received, p.city.now) > 2*workingDay {
			return 0 // a second request would be misconduct, and so may one that does not come soon after the receipt
		}
		return p.ifEarly(18)
	// In routine work, only the applicant withdraws a case. An officer who records a withdrawal may be reported for
	// stopping the timer, so that is left to the scenarios. A void is for a case that was entered by mistake, which a
	// routine case is not.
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

// isUsualTransition reports whether a move is the expected way out of the current state.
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
		return p.isFailing[from] // a refusal needs its reason at every step
	case backward:
		endsWait := p.latest.WaitsFor != "" || p.hasSupplement(&p.latest)
		return endsWait && !p.isReturnByAgency(trans)
	}
	return false
}

// avoidsUnusualTransition reports whether an unusual move is ruled out. In a working state each is made at most once, none
// is made under mainPathOnly, and none leads to a wait in a child case or just before a timer expires.
func (p *process) avoidsUnusualTransition(trans *procedure.Transition) bool {
	if p.latest.WaitsFor != "" {
		return p.isReturnByAgency(trans) // the simulated outside bodies always answer, and return nothing for rework
	}
	mustNotWait := p.parent != nil || p.isNearlyLate()
	return p.mainPathOnly || p.transitionsMade[trans.Event] || (mustNotWait && p.leadsToWait(p.current(), trans))
}

// isNearlyLate reports whether a running timer has so little time left that an honest officer would not pause it.
func (p *process) isNearlyLate() bool {
	timer := p.firstTimer()
	least := p.city.intParameter("improper-supplement", "left", 10)
	return timer != nil && p.percentLeft(timer, p.city.now) < least+percentMargin
}

// isReturnByAgency reports whether a move sends the case back for rework while it waits for an outside body.
func (p *process) isReturnByAgency(trans *procedure.Transition) bool {
	return p.latest.WaitsFor == procedure.WaitsForAgency && sendsBack(trans)
}

// nextState returns the first state, in file order, that an option leads on to without a reason, or "". It repeats a
// move into a wait only if there is no other.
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
		if !(p.transitionsMade[o.Event] && p.leadsToWait(p.current(), o.Transition)) && (best == "" || p.order[to] < p.order[best]) {
			best = to
		}
	}
	if best == "" {
		return again
	}
	return best
}

// leadsOn reports whether an option is a move to a later state.
func (p *process) leadsOn(o decider.Option) bool {
	if o.Transition == nil || o.Transition.Automatic() {
		return false
	}
	to := p.target(o.Transition, p.latest.State)
	return to != "" && p.direction(to, p.latest.State) == onward
}

// isDecision reports whether a move takes the case to another state by a decision of the office, even if that ends it.
func (p *process) isDecision(trans *procedure.Transition) bool {
	if trans == nil || trans.Automatic() || sendsBack(trans) || requestsSupplement(p.site, nil, trans) {
		return false
	}
	to := p.target(trans, p.latest.State)
	return to != "" && p.State(to).Outcome != procedure.Withdrawn && p.State(to).Outcome != procedure.Cancelled
}

// postponesDue reports whether a move extends a limit or sets the date that a limit runs until.
func (p *process) postponesDue(trans *procedure.Transition) bool {
	if len(trans.Extends) > 0 {
		return true
	}

	for _, timer := range p.Timers {
		for _, guarded := range timer.Within.Limits {
			dateField := guarded.Limit.Until
			isDateField := func(need procedure.Need) bool { return need.Name == dateField }
			if dateField != "" && slices.ContainsFunc(trans.Needs, isDateField) {
				return true
			}
		}
	}
	return false
}

// ifEarly returns weight while less than half of every timer has run, and 0 afterwards.
func (p *process) ifEarly(weight int) int {
	for i := range p.latest.Timers {
		k := &p.latest.Timers[i]
		if k.Active && !k.Due.IsZero() && p.minutesUntil(k.Due) <= p.workingMinutes(p.latest.Received, p.city.now) {
			return 0
		}
	}
	return weight
}
