package city

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// mistakeScenarios are the scenarios in which an office abuses corrections to hide a delay. In each scenario's control,
// the office corrects an honest mistake.
var mistakeScenarios = []scenario{
	{"idle", correctToLookBusy, correctLimitEarly, hasChosenLimit, nil},
	{"overdue", voidOverdue, voidDuplicate, hasLongTimers, nil},
	{"overdue", voidOverdue, voidHonestly, hasLongTimers, nil},
	{"overdue", withdrawUntilOverdue, withdrawByMistake, both(hasOneLongTimer, offers(isDesksWithdrawal)), nil},
}

// hasLongTimers reports whether a procedure allows enough time for a scenario that wastes several days. The procedure
// must have timers, and each of their limits must be at least 10 (of any unit, such as working days). An officer must
// also be available to open a case.
func hasLongTimers(at site) bool {
	isShort := func(l procedure.GuardedLimit) bool { return l.Limit.N < 10 }
	hasShortLimit := func(k *procedure.Timer) bool { return slices.ContainsFunc(k.Within.Limits, isShort) }
	return len(at.receptionists()) > 0 && len(at.Timers) > 0 && !slices.ContainsFunc(at.Timers, hasShortLimit)
}

func hasOneLongTimer(at site) bool { return hasLongTimers(at) && len(at.Timers) == 1 }

// hasChosenLimit reports whether correcting a case's data could change its due date, because a timer of the procedure
// chooses among several limits. The limits must also be long enough for a simulated delay; see hasLongTimers.
func hasChosenLimit(at site) bool {
	hasSeveralLimits := func(k *procedure.Timer) bool { return len(k.Within.Limits) > 1 }
	return hasLongTimers(at) && slices.ContainsFunc(at.Timers, hasSeveralLimits)
}

// replaceName has the front desk correct a supposed typing error in the case's first personal text field, such as the
// applicant's name. It aborts the script if the case has no such field.
func (p *process) replaceName() {
	for _, d := range p.file.Data {
		if f := p.Field(d.Name); f.Personal && f.Type == procedure.String {
			value, reason := p.city.randomName(""), i18n.Text{VI: "Gõ nhầm tên", EN: "The name was mistyped"}
			if d.Name == procedure.Address || d.Name == procedure.Phone {
				value = contact(d.Name, p.city.applicants+1)
				reason = i18n.Text{VI: "Gõ nhầm", EN: "Mistyped"}
			}
			p.mustCorrect(engine.Correct, map[string]any{d.Name: value, engine.KeyReason: reason})
			return
		}
	}
	p.require(false)
}

// correctToLookBusy simulates misconduct: an office neglects a case but tries to look active. The office corrects a
// name every one or two working days, and does nothing else. The engine should still report the case as "idle".
func correctToLookBusy(p *process) {
	p.takeOnSomewhere(nil)
	threshold := p.thresholdFrom("after", p.city.now)
	for p.minutesUntil(threshold()) > 2*workingDay {
		p.mustWait(delay{workingDay, 2 * workingDay})
		p.replaceName()
	}
	p.idlePast(threshold, 4, 16)
}

// correctLimitEarly simulates a lawful correction. Soon after the case is received, the office corrects a field that
// determines the time limit, and the case gets a later due date.
func correctLimitEarly(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.hasDaysLeft() && p.takeOn() })
	p.spend(5, 30)
	p.mustCorrect(engine.Correct, p.postponingValues())
}

// postponingValues returns the input for a correction of the case's data that would give the case a later due date.
// Time limits can depend on the data, so it previews each value of each boolean or enumerated field until one has that
// effect. It aborts the script if no value does.
func (p *process) postponingValues() map[string]any {
	// Ignore the step timer, because the scenarios are about the due date of the whole case. Also ignore a timer that
	// lacks a due date before or after the correction, such as a paused timer.
	postpones := func(due view.MovedDue) bool {
		return due.Timer != sla.StepTimer && due.Old != nil && due.New != nil && due.New.After(*due.Old)
	}

	for _, fieldValue := range p.file.Data {
		field := p.Field(fieldValue.Name)
		// Fields of other types have no list of values, so the loop below skips them.
		choices := field.Values
		if field.Type == procedure.Boolean {
			choices = []string{"true", "false"}
		}

		for _, choice := range choices {
			reason := i18n.Text{VI: "Chọn nhầm khi tiếp nhận", EN: "The wrong option was chosen at the counter"}
			values := map[string]any{fieldValue.Name: choice, engine.KeyReason: reason}
			cmd := p.correctionBy(engine.Correct, values)
			doc, err := p.client.At(p.city.now).Options(p.city.ctx, p.id, cmd)
			p.must(err)
			// Preview is nil if the engine would refuse the correction.
			if preview := doc.Options[0].Preview; preview != nil && slices.ContainsFunc(preview.Dues, postpones) {
				return values
			}
		}
	}

	p.require(false)
	return nil
}

// voidOverdue simulates misconduct: an office lets a case become overdue, and then hides the delay by voiding the case.
func voidOverdue(p *process) {
	p.takeOnSomewhere(p.hasDaysLeft)
	p.idlePast(p.firstTimerDue(), 1, 8)
	p.require(p.isWorkDue())
	p.mustCorrect(engine.Void, because("Nhập nhầm", "Entered by mistake"))
}

// voidDuplicate simulates an honest mistake that the engine must not report as "overdue". The same application is
// entered a second time, and the second case is voided as a duplicate. Usually the duplicate is noticed only after much
// of its time limit has passed.
func voidDuplicate(p *process) {
	first := p.id
	p.scheduleApplication(p.site, delay{5, 60}, application{applicant: p.applicant, values: p.values}, func(p *process) {
		if p.city.chance(70) {
			p.workUntilLeft(40)
		}
		reason := i18n.Text{VI: "Nhập hai lần", EN: "Entered twice"}
		p.mustCorrect(engine.Void, map[string]any{engine.KeyDuplicateOf: first, engine.KeyReason: reason})
	})
}

// voidHonestly simulates an honest mistake that the engine must not report as "overdue". The office voids the case in
// one of three situations, chosen at random:
//
//   - The case should never have been entered.
//   - The case was entered under the wrong procedure. A new case replaces it.
//   - A mistake is noticed late, after more than half of the time limit. A new case replaces it.
func voidHonestly(p *process) {
	c := p.city
	replacement := application{applicant: p.applicant, follows: p.id}

	// 0: the case should not have been entered. 1: it has the wrong procedure. 2 and 3: the mistake is noticed late.
	mistake := c.between(0, 3)
	isNoticedSoon := mistake < 2
	isReplaced := mistake > 0
	rightSite, script := p.site, routine
	if isNoticedSoon {
		p.mustWait(withoutReading)
		// Pick a procedure for the replacement case from the suitable ones in this district. It may happen to be the
		// same procedure.
		sites := c.feasibleSites(&scenario{feasible: hasLongTimers})
		rightSite = c.pick(slices.DeleteFunc(sites, func(at site) bool { return at.district != p.district }))
	} else {
		p.workUntilLeft(45)
		script = catchUpOnVoided
	}

	p.require(p.minutesUntil(c.End()) > workingDay) // otherwise the simulation may end before the case is replaced
	p.mustCorrect(engine.Void, because("Nhập nhầm", "Entered by mistake"))
	if isReplaced {
		p.scheduleApplication(rightSite, withoutReading, replacement, script)
	}
}

// catchUpOnVoided is the script for a case that replaces a voided case. The time that the voided case used still
// counts, so the office does each step within minutes. The case may be late even so, and the office therefore
// apologises to the applicant at the first opportunity.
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

// workUntilLeft works on the case slowly, until at most the given percentage of its time limit is left and a unit has
// work to do. If the case has several timers, it uses the one that is due first.
//
// For example, workUntilLeft(40) returns with between 20% and 40% left. It aborts the script if the time left has
// already fallen to half the target, or if the case ends first.
func (p *process) workUntilLeft(percent int) {
	// Keep routine work on the main path, because a detour could suspend or end the case.
	p.mainPathOnly = true
	for {
		p.require(p.observe())
		timer := p.firstTimer()
		// There is no time to use up while no timer is running, or while no unit has work to do.
		if timer == nil || !p.isWorkDue() {
			p.step()
			continue
		}

		wholeLimit := p.timerMinutes(p.runs[timer.Name], timer.Started, timer.Due)
		minutesToUse := p.minutesUntil(timer.Due) - wholeLimit*percent/100
		if minutesToUse <= 0 {
			// Abort if much less is left, because the caller does not want a case that is about to expire.
			p.require(p.percentLeft(timer, p.city.now) > percent/2)
			break
		}

		// Have an officer take the case first, so that it does not lie unclaimed during the long wait below.
		if !p.isAvailable(p.latest.Assignee.Officer) && !p.takeOn() {
			continue // the case has moved on in the meantime
		}
		minutesOfStep := p.shareOfStep(70, 90)
		if minutesOfStep > minutesToUse { // the percentage is reached within this step, so the unit keeps the case
			p.wait(minutesToUse)
			continue
		}
		advanced := p.wait(minutesOfStep) && p.ensureOfficer() && p.tryMake(advances, p.addOptional)
		if !advanced {
			p.step() // the case has moved on or could not be advanced, so fall back to routine work
		}
	}
	p.mainPathOnly = false
}

// isDesksWithdrawal reports whether a transition withdraws the application, and the front desk is the only office that
// can record it. The front desk means the roles that may open a case.
func isDesksWithdrawal(at site, s *procedure.State, trans *procedure.Transition) bool {
	isOtherOffice := func(role string) bool { return isOfficial(role) && !slices.Contains(at.Open.By, role) }
	return withdraws(at, s, trans) && !slices.ContainsFunc(trans.By, isOtherOffice)
}

// withdrawByMistake simulates an honest mistake: the front desk records a withdrawal on the wrong case, and reopens the
// case at once.
func withdrawByMistake(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(isDesksWithdrawal) })
	p.spend(2, 15)
	p.require(p.tryMakeAs(isOfficial, isDesksWithdrawal))
	p.mustCorrect(engine.Reopen, because("Rút nhầm hồ sơ", "The wrong case was withdrawn"))
}

// withdrawUntilOverdue simulates misconduct: the front desk withdraws a case that is on time, and reopens it only after
// its due date. The desk is responsible for the time in between, so the engine is expected to report the desk as
// "overdue".
func withdrawUntilOverdue(p *process) {
	p.workUntilLeft(40)
	since := p.city.now
	lastDue := calendar.Later(p.firstTimer().Due, p.latest.Due)
	reopenAt, err := p.addWorkingMinutes(lastDue, p.city.between(workingDay, 2*workingDay))
	p.require(err == nil) // an error means that the time is outside the calendar's range
	// Both the case (hasDaysLeft) and its step must be on time at the withdrawal, or the delay would not be the desk's
	// fault. Any case can be reopened within ten working days, so allow nine.
	p.require(p.hasDaysLeft() && p.latest.Due.After(since) && p.minutesUntil(reopenAt) < 9*workingDay)

	p.require(p.tryMakeAs(isOfficial, isDesksWithdrawal))
	p.sleep(reopenAt)
	if p.city.closing { // woken by the end of the simulation
		p.exit()
	}
	p.mustCorrect(engine.Reopen, because("Rút nhầm hồ sơ", "The wrong case was withdrawn"))

	p.labelSince("overdue", since, p.desks()...)
	if p.owesApology(p.current()) { // the applicant got no apology, although the state has a transition for that
		p.labelSince("missing-apology", since, p.desks()...)
	}
}

// desks returns the IDs of the district's units that may open cases of the procedure.
func (at site) desks() (units []string) {
	for _, role := range at.Open.By {
		units = append(units, at.unitsOf(role)...)
	}
	return units
}

// correctionBy returns a command by which a random officer of the front desk requests a correction to the case. The
// event is the kind of correction, such as engine.Void. It aborts the script if no such officer is available.
func (p *process) correctionBy(event string, values map[string]any) engine.Command {
	desk := p.receptionists()
	p.require(len(desk) > 0)
	cmd := p.command(event, p.city.pick(desk))
	cmd.Input = p.city.inLanguage(values)
	return cmd
}

// mustCorrect makes a correction to the case, acting as an officer of the front desk. The event is the kind of
// correction, such as engine.Void. If the correction needs approval, a unit head confirms it at once. mustCorrect
// aborts the script if the engine refuses.
//
// A correction is not work on the case, so it does not restart the idle time that is measured from p.touchedAt.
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
	p.must(p.city.sweep()) // if the case was voided, notify its child cases
}
