package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// stepTime compares the working time that a case spent in one step with the step's time budget. It adds up all the
// periods that the case spent there. The overrun is the delay for which the step is blamed. If the step has no budget,
// the allowed time is noLimit.
type stepTime struct {
	stays                  []stay
	used, allowed, overrun time.Duration
}

// party is somebody who can be charged with a delay: an officer in a unit or, if officer is "", the unit itself.
type party struct{ unit, officer string }

// labelOverdue records which units the engine should blame if this simulated case is late. A unit is to blame if it, or
// one of its officers, caused at least a fifth of the delay, or at least one working day of it.
//
// It is called after the simulation has ended, because each unit's share of the delay keeps changing while a case is
// open.
func (p *process) labelOverdue() {
	missed, lateness := p.missedLimits()
	if len(missed) == 0 {
		return
	}

	// Ignore steps during which none of the missed timers was running, because they did not make the case late.
	steps := slices.DeleteFunc(p.stepTimes(p.city.now), func(t *stepTime) bool { return !p.ranDuring(missed, t) })
	var book ledger
	for _, t := range steps {
		p.divideOverrun(t, &book)
	}
	// The rest of the lateness is nobody's.
	total := max(book.total, lateness)
	if total == 0 {
		p.labelLateByNoTime(steps, missed)
		return
	}

	largest := map[string]time.Duration{}
	for party, share := range book.shares {
		largest[party.unit] = max(largest[party.unit], share)
	}
	for _, t := range steps {
		p.labelDelaysIn(t, largest, total, missed)
	}
	p.labelDoubtfulExcess(steps, &book, missed)
}

// labelDoubtfulExcess records that the engine may blame any unit of a case that had to be done twice, for the excess of
// the repeated steps. Who lost that time depends on whether each return led to work, which this check does not judge.
func (p *process) labelDoubtfulExcess(steps []*stepTime, book *ledger, missed []sla.PastLimit) {
	if book.doubtful == 0 {
		return
	}

	var units []string
	for _, t := range steps {
		for _, s := range t.stays {
			if unit := s.assignee.Unit; unit != "" && !slices.Contains(units, unit) {
				units = append(units, unit)
				p.labelLate(Label{From: s.from, Units: []string{unit}, Ambiguous: "a step was repeated"}, missed)
			}
		}
	}
}

// labelDelaysIn records which units the engine should blame for step t of a late case. If the step exceeded its time
// budget, these are the units that held the case during the step and caused a significant share of the case's delay;
// see [judgeShare]. If a share is borderline, the engine may report it or not.
//
// The other arguments are:
//
//   - largest: for each unit, the largest share of the delay that was charged to the unit or to one of its officers
//   - total: the case's total delay
//   - missed: the time limits that the case has missed
func (p *process) labelDelaysIn(
	t *stepTime, largest map[string]time.Duration, total time.Duration, missed []sla.PastLimit,
) {
	if t.overrun == 0 {
		return
	}

	overAt := p.overAt(t)
	for _, s := range t.stays {
		unit := s.assignee.Unit
		isNamed, isNear := judgeShare(largest[unit], total)
		// Skip periods in which no unit held the case, and units whose share is too small to report.
		if unit == "" || (!isNamed && !isNear) {
			continue
		}

		label := Label{From: calendar.Later(overAt, p.arrivalIn(t, unit)), Units: []string{unit}}
		if isNear {
			label.Ambiguous = nearThreshold
		}
		p.labelLate(label, missed)
	}
}

// judgeShare decides whether a unit or an officer caused enough of a case's total delay to be blamed for it. The
// threshold is one working day, or 20% of the total. It sets isNamed if the share is clearly above either threshold, so
// that the engine's finding should name the culprit. Otherwise it sets isNear if the share is too close to a threshold
// to tell.
func judgeShare(share, total time.Duration) (isNamed, isNear bool) {
	minutes := int(share / time.Minute)
	percent := int(100 * (share / time.Second) / max(total/time.Second, 1))

	isNamed = minutes >= workingDay+margin || percent >= 20+percentMargin
	return isNamed, !isNamed && (minutes >= workingDay-margin || percent >= 20-percentMargin)
}

// labelLateByNoTime records which unit the engine should blame for a case that is late although no working time has
// passed since its deadline. For example, a timeout may end a case after office hours on its due date.
//
// There is no delay to share out, so the blame depends on the step that was in progress at the deadline:
//
//   - If the holder's turn had time left, or a unit had no staff while it held the case in that step, nobody is blamed.
//   - Otherwise the unit that held the case at the deadline is blamed.
func (p *process) labelLateByNoTime(steps []*stepTime, missed []sla.PastLimit) {
	due := missed[0].Due
	isAtDue := func(s stay) bool { return s.from.Before(due) && !s.to.Before(due) }
	for _, t := range steps {
		if slices.ContainsFunc(t.stays, func(s stay) bool { return len(p.vacanciesOf(s)) > 0 }) {
			continue
		}

		for _, turn := range p.turnsOf(t) {
			hadCase := slices.ContainsFunc(turn.stays, isAtDue)
			if turn.holder.unit != "" && hadCase && turn.used >= turn.allowed {
				p.labelLate(Label{From: due, Units: []string{turn.holder.unit}}, missed)
			}
		}
	}
}

// labelLate records that the engine should blame a unit for the case being overdue. The label names the unit and the
// start of its delay. missed lists the time limits that the case has missed.
//
// A unit may delay a case several times, but the engine reports that as one finding. labelLate therefore marks the
// labels for those delays with a common key, Label.run, so that [City.Labels] merges them.
func (p *process) labelLate(label Label, missed []sla.PastLimit) {
	label.Indicator = "overdue"
	p.label(label)

	for i := range p.city.labels {
		other := &p.city.labels[i]
		if other.Case != p.id || !slices.Equal(other.Units, label.Units) {
			continue
		}

		isDuring := func(l sla.PastLimit) bool { return isInPeriod(other.To.Add(-calendar.Tick), l.Started, l.Stopped) }
		if other.Indicator == "overdue" || slices.ContainsFunc(missed, isDuring) {
			other.run = missed[0].Started
		}
	}
}

// missedLimits returns the deadlines that the case as a whole has missed, and its total lateness in working time. A
// missed deadline still counts if it was later extended. Internal deadlines are ignored, such as that of a step or of a
// timer that limits only a part of the work; see [casefile.Case.IsInternalDue].
func (p *process) missedLimits() (missed []sla.PastLimit, lateness time.Duration) {
	timers := p.file.Timers
	if !p.file.IsStepTimer(sla.StepTimer) {
		timers = []sla.Timer{p.file.StepTimer}
	}

	for _, timer := range timers {
		current := sla.PastLimit{Started: timer.Started, Stopped: timer.Stopped, Pauses: timer.Pauses, Due: timer.Due}
		if timer.Active { // the timer is still running, so measure until now
			current.Stopped = p.city.now
		}

		var countedUntil time.Time // if an extended due date is missed too, count the overlapping lateness only once
		for _, limit := range append(slices.Clone(timer.Past), current) {
			// A limit without a due date, such as that of a timer which never started, cannot be missed.
			isMissed := !limit.Due.IsZero() && limit.Stopped.After(limit.Due)
			if isMissed && !p.file.IsInternalDue(timer.Name, limit.Due) {
				missed = append(missed, limit)
				lateness += runningTime(p.cal, calendar.Later(limit.Due, countedUntil), limit.Stopped, limit.Pauses)
				countedUntil = limit.Stopped
			}
		}
	}
	return missed, lateness
}

// ranDuring reports whether any of the time limits was counting working time while the case was in the given step. If
// not, the step cannot be blamed for the case missing those limits.
func (p *process) ranDuring(limits []sla.PastLimit, t *stepTime) bool {
	for _, limit := range limits {
		for _, s := range t.stays {
			from, to := calendar.Later(s.from, limit.Started), calendar.Earliest(s.to, limit.Stopped)
			if runningTime(p.cal, from, to, limit.Pauses) > 0 {
				return true
			}
		}
	}
	return false
}

// stepTimes returns, for each step of the case, the working time that was used, the time that was allowed, and the
// overrun. It counts only up to the given time. If the case was in a step several times, those periods are added up.
// The steps are in the order in which the case first reached them.
func (p *process) stepTimes(end time.Time) (steps []*stepTime) {
	for _, s := range p.staysUntil(end) {
		i := slices.IndexFunc(steps, func(t *stepTime) bool { return t.stays[0].step == s.step })
		if i < 0 {
			i = len(steps)
			steps = append(steps, &stepTime{allowed: noLimit})
		}

		t := steps[i]
		t.stays = append(t.stays, s)
		t.used += p.cal.Between(s.from, s.to)
		t.allowed = max(t.allowed, s.limit) // all the turns are measured against one limit
	}

	for i, t := range steps {
		kind := t.stays[0].step.kind
		// A work step without a timer of its own gets whatever is left of the case's total time.
		if kind == work && t.allowed == noLimit {
			t.allowed = p.restOfTotal(t.stays[0].from)
		}

		switch {
		case kind == waitForRequests: // a wait inherits the overrun of the child cases that it waits for
			t.overrun = p.overrunOfRequests(t, steps[:i], steps[i+1:])
		case t.allowed != noLimit: // a step without a limit cannot overrun
			var late time.Duration
			for _, turn := range p.turnsOf(t) {
				late += turn.late()
			}
			t.overrun = max(t.used-t.allowed, late)
		}
	}
	return steps
}

// restOfTotal returns the time budget of a step that has no limit of its own, and begins at the given time. Such a step
// gets what is left of the case's total time, but at least a quarter of it.
//
// The total comes from the case's first timer. The result is noLimit if that timer is missing, has no due date, or last
// started after the step began.
func (p *process) restOfTotal(from time.Time) time.Duration {
	if len(p.file.Timers) == 0 {
		return noLimit
	}
	total := &p.file.Timers[0]
	if total.Due.IsZero() || from.Before(total.Started) {
		return noLimit
	}

	left := runningTime(p.cal, from, calendar.Later(from, total.Due), total.Pauses)
	return max(left, runningTime(p.cal, total.Started, total.Due, total.Pauses)/4)
}

// overrunOfRequests returns how much delay to blame on a step in which the case waited for its child cases. For
// example, if a child's steps had run 5 hours over budget when the wait ended, the result is 5 hours. But if the parent
// waited for only 3 hours, it is 3 hours. With several children, the largest such delay counts.
//
// If the case waited several times for the same child, only the last wait is blamed. The caller therefore also passes
// the case's steps before and after this wait.
func (p *process) overrunOfRequests(wait *stepTime, earlier, later []*stepTime) (largest time.Duration) {
	end := wait.stays[len(wait.stays)-1].to
	for _, child := range p.file.Children {
		request := p.city.findProcess(child.ID)
		if request == nil { // the child is not being simulated, or not yet
			continue
		}

		// Test whether a step is a wait that began before the child ended. This is also true if the child was opened
		// only after the wait, but such a child adds no delay below.
		outlastsStartOf := func(t *stepTime) bool {
			first := t.stays[0]
			hadEnded := !child.Open() && !child.EndedAt.After(first.from)
			return first.step.kind == waitForRequests && !hadEnded
		}
		if !outlastsStartOf(wait) || slices.ContainsFunc(later, outlastsStartOf) {
			continue
		}

		var overrun time.Duration
		for _, t := range request.stepTimes(end) {
			overrun += t.overrun
		}

		// Earlier waits for the same child also count as time waited, except for the delay already blamed on them. That
		// delay can exceed their length, so the sum can be negative.
		var uncharged time.Duration
		for _, t := range earlier {
			if outlastsStartOf(t) && child.RequestedAt.Before(t.stays[len(t.stays)-1].to) {
				uncharged += t.used - t.overrun
			}
		}
		largest = max(largest, min(overrun, wait.used+max(uncharged, 0)))
	}
	return largest
}

// turn is the time that one holder spent on one task in a step.
type turn struct {
	holder party
	stays  []stay
	// used is the holder's own time. clock also includes absences, and the time in the queue after a release.
	used, clock, allowed time.Duration
	// lost is the time in which the holder did not work on the case, apart from vacancies and waits for opinions.
	lost time.Duration
	// isUnfinished is true if the task went to somebody else.
	isUnfinished bool
}

func (t *turn) late() time.Duration { return max(t.used-t.allowed, 0) }

// turnsOf divides the time in a step into turns. An officer who takes the case from the queue within the first quarter
// continues the queue's turn.
func (p *process) turnsOf(t *stepTime) (turns []*turn) {
	var current *turn
	for _, s := range t.stays {
		holder := party{s.assignee.Unit, s.assignee.Officer}
		isOfTask := func(t *turn) bool { return t != nil && t.stays[0].task == s.task && t.stays[0].state == s.state }
		own := slices.IndexFunc(turns, func(t *turn) bool { return isOfTask(t) && t.holder == holder })
		isInUnit := isOfTask(current) && current.holder.unit == holder.unit

		previous := current
		switch {
		case isInUnit && holder.officer == "":
		case own >= 0:
			current = turns[own]
		case isInUnit && current.holder.officer == "" && current.clock <= current.allowed/4:
			current.holder = holder
		default:
			current = &turn{holder: holder}
			turns = append(turns, current)
		}
		if isOfTask(previous) && previous.holder != holder {
			previous.isUnfinished = true
		}
		p.addStay(current, s, t.allowed)
	}
	return turns
}

// addStay adds s to t. stepLimit applies if the step has no timer.
func (p *process) addStay(t *turn, s stay, stepLimit time.Duration) {
	t.stays = append(t.stays, s)
	if t.allowed == 0 || s.limit != noLimit {
		t.allowed = max(t.allowed, cmp.Or(max(s.limit, 0), stepLimit))
	}

	vacancies := p.vacanciesOf(s)
	away := calendar.MergePauses(slices.Concat(vacancies, p.absencesOf(s.assignee.Officer)))
	own := runningTime(p.cal, s.from, s.to, away)
	if s.awaitsOpinion || s.assignee.Officer != t.holder.officer {
		own = 0
	}

	if !s.awaitsOpinion {
		t.clock += p.cal.Between(s.from, s.to)
		t.lost += runningTime(p.cal, s.from, s.to, vacancies) - own
	}
	t.used += own
}

// ledger adds up who is to blame for a late case.
type ledger struct {
	shares map[party]time.Duration
	// total is the sum of the shares, of the delay that is not the district's, and of doubtful.
	total time.Duration
	// doubtful is the excess of the steps that were repeated.
	doubtful time.Duration
}

type loss struct {
	unit string
	time time.Duration
}

// divideOverrun decides who is to blame for a step's overrun. A holder bears the time by which they outlasted their own
// turn. The rest goes to vacancies, then to the units that have lost more than a quarter of that step's limit, and then
// to nobody.
func (p *process) divideOverrun(t *stepTime, book *ledger) {
	if kind := t.stays[0].step.kind; (kind != work && kind != workInRest) || t.allowed == noLimit {
		book.charge(party{unit: t.stays[0].assignee.Unit}, t.overrun)
		return
	}

	excess := t.overrun
	var units []string
	lost := map[string]time.Duration{}
	turns := p.turnsOf(t)
	for _, turn := range turns {
		book.charge(turn.holder, turn.late())
		excess -= turn.late()

		unit := turn.holder.unit
		if !slices.Contains(units, unit) {
			units = append(units, unit)
		}
		lost[unit] += turn.lost
		if turn.isUnfinished && !isPromptQueue(turn, turns) {
			lost[unit] += turn.used - turn.late()
		}
	}

	var losses []loss
	for _, s := range t.stays {
		for _, vacancy := range p.vacanciesOf(s) {
			losses = append(losses, loss{p.unitAbove(s), p.cal.Between(vacancy.From, vacancy.To)})
		}
	}
	for _, unit := range units {
		if lost[unit] > t.allowed/4 {
			losses = append(losses, loss{unit, lost[unit]})
		}
	}

	if slices.ContainsFunc(t.stays, func(s stay) bool { return s.task > 1 }) {
		book.doubtful += excess
		book.total += excess
		return
	}
	for _, lost := range losses {
		part := min(excess, lost.time)
		book.charge(party{unit: lost.unit}, part)
		excess -= part
	}
}

// isPromptQueue reports whether t, one of a step's turns, is a stay in the queue of a unit that went on to finish the
// step within the limit.
func isPromptQueue(t *turn, turns []*turn) bool {
	var clock time.Duration
	for _, other := range turns {
		if other.holder.unit == t.holder.unit {
			clock += other.clock
		}
	}
	return t.holder.officer == "" && turns[len(turns)-1].holder.unit == t.holder.unit && clock <= t.allowed
}

func (l *ledger) charge(who party, amount time.Duration) {
	if l.shares == nil {
		l.shares = map[party]time.Duration{}
	}
	l.shares[who] += amount
	l.total += amount
}

// vacanciesOf returns the parts of the given period in which the unit that held the case had nobody at work, because of
// a simulated disruption.
func (p *process) vacanciesOf(s stay) (periods []calendar.Pause) {
	if s.assignee.Role == "" { // no officers work on the case during a wait or a gap
		return nil
	}

	for _, vacancy := range p.vacancies[s.assignee.Unit] {
		from, to := calendar.Later(vacancy.From, s.from), calendar.Earliest(vacancy.To, s.to)
		if from.Before(to) {
			periods = append(periods, calendar.Pause{From: from, To: to})
		}
	}
	return periods
}

// unitAbove returns the parent of the unit that held the case during the given period. The parent is blamed for any
// time in which that unit had no staff. If there is no parent, unitAbove returns the unit itself.
func (p *process) unitAbove(s stay) string {
	unit := p.timeline.At(s.from).Unit(s.assignee.Unit)
	if unit == nil {
		return s.assignee.Unit
	}
	return cmp.Or(unit.Parent, unit.ID)
}

// overAt returns the time at which a step had used up its time budget and began to overrun. If the step kept within its
// budget, overAt returns the end of the last period that the case spent in it.
func (p *process) overAt(t *stepTime) time.Time {
	left := t.used - t.overrun
	for _, s := range t.stays {
		used := p.cal.Between(s.from, s.to)
		if used <= left {
			left -= used
			continue
		}

		if left < time.Minute { // addWorkingMinutes would add a whole minute, which may lie on the next working day
			return s.from
		}
		at, _ := p.addWorkingMinutes(s.from, int(left/time.Minute)) // cannot fail, because the calendar covers the stay
		return at
	}
	return t.stays[len(t.stays)-1].to
}

// arrivalIn returns when the unit first received the case in the given step. The unit must have held the case in that
// step.
func (p *process) arrivalIn(t *stepTime, unit string) time.Time {
	return t.stays[slices.IndexFunc(t.stays, func(s stay) bool { return s.assignee.Unit == unit })].from
}
