package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/view"
)

// mistakeScenarios abuse corrections. Their controls put an honest mistake right.
var mistakeScenarios = []scenario{
	{"idle", correctToLookBusy, correctLimitEarly, hasChosenLimit, nil},
	{"overdue", voidOverdue, voidDuplicate, hasLongTimers, nil},
	{"overdue", voidOverdue, voidHonestly, hasLongTimers, nil},
	{"overdue", withdrawUntilOverdue, withdrawByMistake, both(hasOneLongTimer, offers(isDesksWithdrawal)), nil},
}

// hasLongTimers reports whether a desk receives cases whose limits outlast a few lost days.
func hasLongTimers(at site) bool {
	isShort := func(l procedure.GuardedLimit) bool { return l.Limit.N < 10 }
	hasShortLimit := func(k *procedure.Timer) bool { return slices.ContainsFunc(k.Within.Limits, isShort) }
	return len(at.receptionists()) > 0 && len(at.Timers) > 0 && !slices.ContainsFunc(at.Timers, hasShortLimit)
}

func hasOneLongTimer(at site) bool { return hasLongTimers(at) && len(at.Timers) == 1 }

// hasChosenLimit reports whether the values of a case choose among several long limits.
func hasChosenLimit(at site) bool {
	hasSeveralLimits := func(k *procedure.Timer) bool { return len(k.Within.Limits) > 1 }
	return hasLongTimers(at) && slices.ContainsFunc(at.Timers, hasSeveralLimits)
}

// replaceName corrects the first personal text of the case.
func (p *process) replaceName() {
	for _, d := range p.file.Data {
		if f := p.Field(d.Name); f.Personal && f.Type == procedure.String {
			value, reason := p.city.randomName(""), "Gõ nhầm tên"
			if d.Name == procedure.Address || d.Name == procedure.Phone {
				value = contact(d.Name, p.city.applicants+1)
				reason = "Gõ nhầm"
			}
			p.mustCorrect(engine.Correct, map[string]any{d.Name: value, engine.KeyReason: reason})
			return
		}
	}
	p.require(false)
}

// correctToLookBusy leaves a case on the desk, and corrects a name every few days so that it seems to be in hand.
func correctToLookBusy(p *process) {
	p.takeOnSomewhere(nil)
	threshold := p.thresholdFrom("after", p.city.now)
	for p.minutesUntil(threshold()) > 2*workingDay {
		p.mustWait(delay{workingDay, 2 * workingDay})
		p.replaceName()
	}
	p.idlePast(threshold, 4, 16)
}

// correctLimitEarly corrects, soon after the reception, a value that gives the case more time.
func correctLimitEarly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.hasDays() && p.takeOn() })
	p.spend(5, 30)
	p.mustCorrect(engine.Correct, p.postponingValues())
}

// postponingValues returns a correction whose preview shows a later due for a timer, or aborts the script.
func (p *process) postponingValues() map[string]any {
	// The limit of a step does not count, because the scenarios are about the due date of the case. Nor does a timer
	// that has no due date before or after the correction, such as a paused one.
	postpones := func(due view.MovedDue) bool {
		return due.Timer != sla.StepTimer && due.Old != nil && due.New != nil && due.New.After(*due.Old)
	}

	for _, fieldValue := range p.file.Data {
		field := p.Field(fieldValue.Name)
		// Only enumerations and booleans have values that can be tried in turn. Other fields have no choices.
		choices := field.Values
		if field.Type == procedure.Boolean {
			choices = []string{"true", "false"}
		}

		for _, choice := range choices {
			values := map[string]any{fieldValue.Name: choice, engine.KeyReason: "Chọn nhầm khi tiếp nhận"}
			cmd := p.correctionBy(engine.Correct, values)
			doc, err := p.client.At(p.city.now).Options(p.city.ctx, p.id, cmd)
			p.must(err)
			// An option has no preview if the correction is refused, and the next value is then tried.
			if preview := doc.Options[0].Preview; preview != nil && slices.ContainsFunc(preview.Dues, postpones) {
				return values
			}
		}
	}

	p.require(false)
	return nil
}

// voidOverdue voids a case once it is overdue.
func voidOverdue(p *process) {
	p.takeOnSomewhere(p.hasDays)
	p.idlePast(p.firstTimerDue(), 1, 8)
	p.require(p.isWorkDue())
	p.mustCorrect(engine.Void, map[string]any{engine.KeyReason: "Nhập nhầm"})
}

// voidDuplicate enters the same dossier again. The second case is voided, however late somebody notices.
func voidDuplicate(p *process) {
	first := p.id
	p.scheduleApplication(p.site, delay{5, 60}, application{applicant: p.applicant, values: p.values}, func(p *process) {
		if p.city.chance(70) {
			p.workUntilLeft(40)
		}
		p.mustCorrect(engine.Void, map[string]any{engine.KeyDuplicateOf: first, engine.KeyReason: "Nhập hai lần"})
	})
}

// voidHonestly voids a case that should not have been entered, one that was entered under the wrong procedure, or one
// whose mistake comes to light late. Another case replaces the last two.
func voidHonestly(p *process) {
	c := p.city
	replacement := application{applicant: p.applicant, follows: p.id}

	// 0 should not have been entered, 1 has the wrong procedure, and 2 and 3 come to light late.
	mistake := c.between(0, 3)
	isNoticedSoon := mistake < 2
	isReplaced := mistake > 0
	rightSite, script := p.site, routine
	if isNoticedSoon {
		p.mustWait(withoutReading)
		// The right procedure is drawn from those of the same district in which this scenario is feasible, so that a
		// desk can receive it. The draw may give the case's own procedure again.
		sites := c.feasibleSites(&scenario{feasible: hasLongTimers})
		rightSite = pick(c, slices.DeleteFunc(sites, func(at site) bool { return at.district != p.district }))
	} else {
		p.workUntilLeft(45)
		script = catchUpOnVoided
	}

	p.require(p.minutesUntil(c.End()) > workingDay) // or the simulation may end before the case is replaced
	p.mustCorrect(engine.Void, map[string]any{engine.KeyReason: "Nhập nhầm"})
	if isReplaced {
		p.scheduleApplication(rightSite, withoutReading, replacement, script)
	}
}

// catchUpOnVoided plays a case that replaces one that was voided late. The time of the voided case counts against the
// same steps, so each is done at once. The time that is left may still not be enough, so the office apologises early.
func catchUpOnVoided(p *process) {
	p.mainPathOnly = true
	for p.observe() {
		if !p.isWorkDue() {
			p.step()
			continue
		}

		p.mustWait(delay{3, 15})
		if p.owesApology(p.current()) {
			p.tryMake(apologises)
		}
		p.work()
	}
}

// workUntilLeft uses most of each step's limit, until a unit has the case with no more than a percentage of the first
// timer left, and not much less. It aborts the script if the case ends first, or if much less is left.
func (p *process) workUntilLeft(percent int) {
	// Some steps below are left to routine work, whose detours and interventions could suspend or end the case.
	p.mainPathOnly = true
	for {
		p.require(p.observe())
		timer := p.firstTimer()
		// While no timer is running, or no unit owes work within a limit, there is no time to use up.
		if timer == nil || !p.isWorkDue() {
			p.step()
			continue
		}

		wholeLimit := p.timerMinutes(p.runs[timer.Name], timer.Started, timer.Due)
		minutesToUse := p.minutesUntil(timer.Due) - wholeLimit*percent/100
		if minutesToUse <= 0 {
			// With much less left, the case may be about to expire, which is not what the caller wants to play.
			p.require(p.percentLeft(timer, p.city.now) > percent/2)
			break
		}

		// An officer takes the case on first, so that it does not lie unclaimed during the long wait below.
		if !p.isAvailable(p.latest.Assignee.Officer) && !p.takeOn() {
			continue // the visit has ended meanwhile
		}
		minutesOfStep := p.shareOfStep(70, 90)
		if minutesOfStep > minutesToUse { // the percentage is reached within this step, so the unit keeps the case
			p.wait(minutesToUse)
			continue
		}
		advanced := p.wait(minutesOfStep) && p.ensureOfficer() && p.tryMake(advances, p.addOptional)
		if !advanced {
			p.step() // the visit has ended or no move advanced the case; routine work keeps the loop going
		}
	}
	p.mainPathOnly = false
}

// isDesksWithdrawal matches a withdrawal that only the applicant and the desk may enter.
func isDesksWithdrawal(at site, s *procedure.State, trans *procedure.Transition) bool {
	isOtherOffice := func(role string) bool { return isOfficial(role) && !slices.Contains(at.Open.By, role) }
	return withdraws(at, s, trans) && !slices.ContainsFunc(trans.By, isOtherOffice)
}

// withdrawByMistake makes the desk withdraw the wrong case, and reopen it at once.
func withdrawByMistake(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(isDesksWithdrawal) })
	p.spend(2, 15)
	p.require(p.tryMakeAs(isOfficial, isDesksWithdrawal))
	p.mustCorrect(engine.Reopen, map[string]any{engine.KeyReason: "Rút nhầm hồ sơ"})
}

// withdrawUntilOverdue makes the desk withdraw a case while it is in time, and reopen it when its limits have passed.
// The time in between is the desk's.
func withdrawUntilOverdue(p *process) {
	p.workUntilLeft(40)
	since := p.city.now
	lastDue := calendar.Later(p.firstTimer().Due, p.latest.Due)
	reopenAt, err := p.addWorkingMinutes(lastDue, p.city.between(workingDay, 2*workingDay))
	p.require(err == nil) // an error means that the instant is outside the calendar
	// The case must be in time when it is withdrawn, both on its timer (hasDays) and in its step, or the delay would
	// not be the desk's. The engine reopens a case only within ten working days, and nine leave a margin.
	p.require(p.hasDays() && p.latest.Due.After(since) && p.minutesUntil(reopenAt) < 9*workingDay)

	p.require(p.tryMakeAs(isOfficial, isDesksWithdrawal))
	p.sleep(reopenAt)
	if p.city.closing { // woken by the end of the simulation
		p.exit()
	}
	p.mustCorrect(engine.Reopen, map[string]any{engine.KeyReason: "Rút nhầm hồ sơ"})

	p.labelSince("overdue", since, p.desks()...)
	if p.owesApology(p.current()) { // the delay was not announced, although the state has a move for that
		p.labelSince("missing-apology", since, p.desks()...)
	}
}

// desks returns the units that receive the site's cases.
func (at site) desks() (units []string) {
	for _, role := range at.Open.By {
		units = append(units, at.unitsOf(role)...)
	}
	return units
}

// correctionBy returns the desk's command that asks for a correction.
func (p *process) correctionBy(event string, values map[string]any) engine.Command {
	desk := p.receptionists()
	p.require(len(desk) > 0)
	cmd := p.command(event, pick(p.city, desk))
	cmd.Input = values
	return cmd
}

// mustCorrect has the desk ask for a correction and, if it needs that, a head confirm it at once. Neither counts as
// touching the case.
func (p *process) mustCorrect(event string, values map[string]any) {
	touched := p.touchedAt
	defer func() { p.touchedAt = calendar.Later(touched, p.activeSince) }()
	request := p.correctionBy(event, values)
	p.noteActor(&request)
	p.require(p.do(request))
	if p.file.Pending != nil {
		heads := decider.Confirmers(p.Machine, p.timeline, &p.file, p.city.now)
		p.require(slices.ContainsFunc(heads, func(head string) bool { return p.do(p.command(engine.Confirm, head)) }))
	}
	p.correction = event
	p.must(p.city.sweep()) // tells the children of a voided case
}
