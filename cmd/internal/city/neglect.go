package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// Whoever leaves a case alone knows its limits and lets them pass. What that
// amounts to is the same whatever the script had in mind.

// labelIdlePeriod notes what it means that nobody did anything with a case until an
// instant. A limit that had run out is none any more when the calendar is corrected
// so: then it is the corrected due that counts.
func (p *process) labelIdlePeriod(r *idlePeriod, until time.Time) {
	defer func() { p.minutesOver[r.Holder.Unit] += r.minutesLate(p.district, until) }()
	for i := range r.Clocks {
		if k := &r.Clocks[i]; k.On && !k.Overdue && passes(k.Due, r.from, until) {
			if units := p.mostLateUnit(r, k.Due); len(units) > 0 || !p.isVacant(r.Holder.Unit, k.Due) {
				p.labelSince("overdue", r.from, units...)
			}
			p.labelMissingApology(r, k.Due)
		}
	}
	if !r.isWorkDue() {
		return
	}
	unit := r.Holder.Unit
	if passes(r.Due, r.from, until) && !p.isVacant(unit, r.Due) {
		p.labelSince("overdue-step", r.from, unit)
	}
	switch answered := p.hasSupplement(&r.Case); {
	case answered && r.touched.Equal(r.since):
		p.labelInactivity("answered-untouched", r.since, time.Time{}, until, unit)
		return
	case answered || !r.Due.IsZero() && r.Due.Before(until):
		p.labelInactivity("idle", r.touched, r.Due, until, unit)
	}
	if warned, ok := p.firstWarning(r, until); ok {
		p.labelInactivity("warning-ignored", warned, r.Due, until, unit)
	}
	if r.Holder.Officer == "" && max(r.officers, len(p.officers(unit, r.Holder.Role))) > 1 {
		p.labelInactivity("unclaimed", r.since, time.Time{}, until, unit)
	}
}

// isWorkDue reports whether an office owes work.
func (r *idlePeriod) isWorkDue() bool { return r.WaitsFor == "" && !r.Suspended }

// minutesLate is for how many working minutes the holder ran over the limit of the step,
// one at least if at all.
func (r *idlePeriod) minutesLate(d *district, until time.Time) int {
	if !r.isWorkDue() || r.Due.IsZero() || r.Due.After(until) || d.isVacant(r.Holder.Unit, r.Due) {
		return 0
	}
	return 1 + d.workingMinutes(later(r.Due, r.from), until)
}

// labelMissingApology notes that nobody said beforehand that a case would be late, where the
// procedure let its holder apologise.
func (p *process) labelMissingApology(r *idlePeriod, due time.Time) {
	sorry := slices.ContainsFunc(p.State(r.State).Moves, func(mv *procedure.Move) bool {
		return !mv.Automatic() && slices.Contains(mv.Issues, procedure.Apology)
	})
	switch {
	case !sorry || p.apologised:
	case p.workingMinutes(r.since, due) > 2*workingDay:
		p.labelSince("missing-apology", r.since, r.Holder.Unit)
	default:
		p.labelAmbiguous("missing-apology", r.since, "there was hardly time for an apology")
	}
}

// passes reports whether a due passes between two instants.
func passes(due, from, to time.Time) bool { return !due.Before(from) && due.Before(to) }

// mostLateUnit is the unit that has run over the limits of its steps by most until an
// instant: a case that is late in the end is its doing, if it is anybody's.
func (p *process) mostLateUnit(r *idlePeriod, until time.Time) (units []string) {
	most := 0
	for _, unit := range p.pastUnits {
		over := p.minutesOver[unit]
		if unit == r.Holder.Unit {
			over += r.minutesLate(p.district, until)
		}
		if over > most {
			most, units = over, []string{unit}
		}
	}
	return units
}

// labelInactivity notes a stillness since an instant until another, if it lasted longer
// than an indicator bears, and past the step's own limit. Where a day in it was
// declared closed meanwhile, and it was one only with that day, or only without,
// nobody can tell.
func (p *process) labelInactivity(indicator string, since, due, until time.Time, unit string) {
	first := p.withCalendar(p.calendarAt(since)).inactivityLabel(indicator, since, due, until, unit)
	l := p.withCalendar(p.calendarAt(until)).inactivityLabel(indicator, since, due, until, unit)
	if first.Indicator != l.Indicator || first.Ambiguous != l.Ambiguous {
		l = Label{Indicator: indicator, From: since, Units: []string{unit}, Ambiguous: closedAfterwards}
	}
	if l.Indicator != "" {
		p.label(l)
	}
}

// inactivityLabel is the label of a stillness by the district's calendar, empty when it was
// none.
func (p *process) inactivityLabel(indicator string, since, due, until time.Time, unit string) (l Label) {
	full, ok := p.limitEnd(indicator, "after", since, p.vacancies[unit]...)
	full = later(full, due)
	if !ok || p.workingMinutes(until, full) >= margin {
		return l
	}
	l = Label{Indicator: indicator, From: since, Units: []string{unit}}
	if p.workingMinutes(full, until) <= margin {
		l.Ambiguous = nearThreshold
	}
	return l
}

// withCalendar is the life as another calendar measures it.
func (p *process) withCalendar(cal *calendar.Calendar) *process {
	d, y := *p.district, *p
	d.cal, y.district = cal, &d
	return &y
}

// firstWarning is when the case was warned of first, since somebody touched it until an
// instant.
func (p *process) firstWarning(r *idlePeriod, until time.Time) (at time.Time, ok bool) {
	if p.workingMinutes(r.touched, until) < workingDay {
		return at, false // not for a day
	}
	for e, err := range p.city.Engine.Journal(p.city.ctx, p.district.name, p.id, 0) {
		p.must(err)
		if e.Kind == casefile.Warned && !e.At.Before(r.touched) && e.At.Before(until) {
			return e.At, true
		}
	}
	return at, false
}

// praiseScenarios: what went well.
var praiseScenarios = []scenario{
	{"early", hurry, takeTime, nil, nil},
}

// hurry: everybody turns to a case at once.
func hurry(p *process) {
	p.mainPathOnly = true
	for p.observe() {
		if !p.isWorkDue() || !p.wait(p.shareOfTimeLeft(2, 8)) || !p.tryMake(advances, p.addOptional) {
			p.step()
		}
	}
}

// takeTime: everybody uses the time they have. A case that was early all the
// same is no twin.
func takeTime(p *process) {
	p.mainPathOnly = true
	for p.observe() {
		if !p.isWorkDue() || !p.takeOn() || !p.wait(p.shareOfStep(70, 90)) || !p.tryMake(advances, p.addOptional) {
			p.step()
		}
	}
	p.require(p.percentSaved() < p.city.intParameter("early", "left", 50)-10)
}

// labelEarly notes that a case came to its result with much time left, unless
// something else was done in it.
func (p *process) labelEarly() {
	if p.state.Outcome != string(procedure.Done) || len(p.runs) == 0 || p.hasFault {
		return
	}
	switch share, least := p.percentSaved(), p.city.intParameter("early", "left", 50); {
	case share < least-2:
	case share < least+2:
		p.labelAmbiguous("early", p.state.Opened, nearThreshold)
	case p.mayHaveFault:
		p.labelAmbiguous("early", p.state.Opened, "nobody can tell whether all was well")
	default:
		p.labelSince("early", p.state.Opened, p.pastUnits...)
	}
}

// percentSaved is the share of its time, in percent, that the case had left on every
// clock.
func (p *process) percentSaved() int {
	share := 100
	for _, r := range p.runs {
		end := r.ended
		if end.IsZero() {
			end = p.state.At
		}
		left := p.workingMinutes(end, r.due)
		if full, ok := p.limitEnd("early", "least", end); ok && full.After(r.due) {
			left = 0
		}
		share = min(share, 100*left/max(1, p.clockMinutes(r, r.started, r.due)))
	}
	return share
}

// routine runs a case to its end as it should go: an officer takes it on soon and does the work in time.
func routine(p *process) {
	for p.observe() {
		p.step()
	}
}

// step does what is next in a visit.
func (p *process) step() {
	switch v := &p.state; {
	case v.Suspended:
		p.waitOutSuspension()
	case v.WaitsFor == procedure.WaitsForApplicant:
		p.waitForApplicant()
	case v.WaitsFor != "":
		if p.waitForOthers() && v.WaitsFor != procedure.WaitsForChild {
			p.work()
		}
	case len(p.availableOfficers(v.Holder.Unit, v.Holder.Role)) == 0:
		p.wait(60) // nobody is there
	case p.takeOn() && p.wait(p.shareOfTimeLeft(10, 50)) && p.ensureOfficer() && !p.tryIntervention():
		p.work()
	}
}

// waitForOthers follows what others do until the wait is over, or for a while, and reports
// whether it goes on.
func (p *process) waitForOthers() bool {
	if p.state.WaitsFor == procedure.WaitsForChild {
		return p.wait(p.city.between(10, 20)) // an answer is noticed
	}
	if due := p.state.Due; due.After(p.city.now) && p.minutesUntil(due) < 600 {
		return p.waitUntil(due.Add(time.Minute))
	}
	return p.wait(p.city.between(120, 600))
}

// visitKey names the present visit.
func (p *process) visitKey() string {
	if p.state.Suspended {
		return "suspended"
	}
	return p.state.State + " " + p.state.Holder.Unit
}

// waitForApplicant waits for the applicant to turn up. Some never do: what the law does
// then is not theirs.
func (p *process) waitForApplicant() {
	c := p.city
	days := c.between(0, c.between(1, 10))
	switch {
	case p.parent != nil:
		days = 0 // the desk of the other case comes for it
	case c.chance(10):
		days = 400
	}
	for range days {
		tomorrow := c.now.AddDate(0, 0, 1)
		if due := p.state.Due; due.After(c.now) && due.Before(tomorrow) { // their silence is noticed in the morning
			tomorrow = due.Add(time.Minute)
		}
		if !p.waitUntil(tomorrow) {
			return
		}
	}
	if p.online && p.applicantCanAct() || p.wait(c.between(10, 200)) {
		p.work()
	}
}

// applicantCanAct reports whether the state offers the applicant a way on.
func (p *process) applicantCanAct() bool {
	return slices.ContainsFunc(p.current().Moves, func(mv *procedure.Move) bool {
		to := p.target(mv, p.state.State)
		return slices.Contains(mv.By, procedure.ByApplicant) && (to == "" || p.direction(to, p.state.State) > toFailure)
	})
}

// isAvailable reports whether somebody works in the holding unit.
func (p *process) isAvailable(officer string) bool {
	return slices.Contains(p.availableOfficers(p.state.Holder.Unit, p.state.Holder.Role), officer)
}

// ensureOfficer reports whether the visit goes on, and gives the case to somebody else if who
// had it has left the office meanwhile.
func (p *process) ensureOfficer() bool {
	return p.state.Holder.Officer == "" || p.takeOn()
}

// takeOn has somebody of the unit take the case on, unless somebody has, and
// reports whether the visit still goes on.
func (p *process) takeOn() bool {
	if p.isAvailable(p.state.Holder.Officer) {
		return true
	}
	if !p.wait(p.shareOfTimeLeft(5, 20)) {
		return false
	}
	if p.state.Holder.Officer != "" { // who left the office
		head := p.unit(p.state.Holder.Unit).Head
		others := slices.DeleteFunc(p.actorsIn(procedure.ByHolder), func(o string) bool { return o == head })
		if len(others) > 0 {
			p.assignee = pick(p.city, others)
		}
		return len(others) > 0 && p.assign(p.assignee) || p.wait(60)
	}
	p.assignee = p.chooseOfficer()
	if p.assignee == "" || p.timeLeft() < workingDay && p.city.chance(20) {
		return true // done from the unit's pool
	}
	p.claim(p.assignee)
	return true
}
