package finding

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// stepTime is the working time that one unit used in one step, over all its visits in a period.
type stepTime struct {
	debt              debt
	unit, role, state string

	used   time.Duration
	vacant time.Duration // in which nobody could do the work; not a part of used
	// allowed is one limit of the step, however often the case returned to it.
	allowed  time.Duration
	hasLimit bool
	// overAt is when the unit went over the allowed time, or zero if it did not.
	overAt time.Time

	stints    []stint
	byOfficer map[string]time.Duration // the parts of used in which an officer held the case and was present
}

// timeUsed adds up the stints in [from, to] outside the pauses, in the order in which the steps were first reached.
func (s *search) timeUsed(stints []stint, from, to time.Time, pauses []calendar.Pause) []*stepTime {
	var steps []*stepTime
	for _, x := range stints {
		if !x.to.After(from) || !x.from.Before(to) {
			continue
		}
		i := slices.IndexFunc(steps, func(t *stepTime) bool { return t.includes(&x) })
		if i < 0 {
			i = len(steps)
			steps = append(steps, &stepTime{debt: x.debt, unit: x.unit, role: x.role, state: x.state, byOfficer: map[string]time.Duration{}})
		}
		t := steps[i]
		t.stints = append(t.stints, x)
		if !x.limit.due.IsZero() {
			// A limit in days holds more or fewer hours, depending on when the visit began. The unit gets the most.
			t.allowed = max(t.allowed, runningTime(s.Calendar, x.limit.started, x.limit.due, x.limit.pauses))
			t.hasLimit = true
		}
	}
	for _, t := range steps {
		for i := range t.stints {
			x := &t.stints[i]
			s.addStint(t, x, calendar.Later(x.from, from), calendar.Sooner(x.to, to), pauses)
		}
	}
	return steps
}

// includes reports whether a stint belongs to this step. A holder's visits add up, but each request to another office
// has its own limit, because that office did not choose to be asked again.
func (t *stepTime) includes(x *stint) bool {
	if t.debt != x.debt || t.unit != x.unit || t.state != x.state {
		return false
	}
	return t.debt != owedByAskedOffice || t.stints[0].limit.started.Equal(x.limit.started)
}

// addStint adds the part [from, to] of a stint to the time of its step.
func (s *search) addStint(t *stepTime, x *stint, from, to time.Time, pauses []calendar.Pause) {
	owed := runningTime(s.Calendar, from, to, pauses)
	pauses = joinPauses(pauses, s.vacancies(x, from, to))
	used := runningTime(s.Calendar, from, to, pauses)
	left := t.allowed - t.used
	t.used += used
	t.vacant += owed - used
	if x.officer != "" {
		absences := s.Register.Organisation().Absences(x.officer, from, to)
		t.byOfficer[x.officer] += runningTime(s.Calendar, from, to, joinPauses(pauses, absences))
	}
	if !t.hasLimit || !t.overAt.IsZero() || used < left {
		return
	}
	due := x.limit.due
	ranOut := !due.Before(from) && !due.After(to) && x.to.After(due)
	switch {
	case ranOut && x.debt != owedInGap && runningTime(s.Calendar, from, due, pauses) == left:
		t.overAt = due // even if no working time has passed since
	case used > left:
		t.overAt = s.afterWorkingTime(from, left, pauses)
	}
}

// vacancies returns the periods in [from, to) in which nobody could do the work of a stint.
func (s *search) vacancies(x *stint, from, to time.Time) []calendar.Pause {
	if x.role == "" {
		return nil
	}
	return s.Register.Organisation().Vacancies(x.unit, x.role, from, to, x.askers...)
}

// afterWorkingTime returns when the whole minutes of a working time have passed outside the pauses.
func (s *search) afterWorkingTime(from time.Time, d time.Duration, pauses []calendar.Pause) time.Time {
	if d < time.Minute {
		return from
	}
	at, _, err := s.Calendar.Due(calendar.Limit{N: int64(d / time.Minute), Unit: calendar.WorkingMinute}, from, pauses)
	if err != nil {
		return from
	}
	return calendar.Later(at, from)
}

// isOver reports whether the unit went over the limit of the step.
func (t *stepTime) isOver() bool { return !t.overAt.IsZero() }

// excess returns by how much the unit went over the limit of the step.
func (t *stepTime) excess() time.Duration { return t.used - t.allowed }

// add adds the time that the unit used in another step.
func (t *stepTime) add(other *stepTime) {
	t.used += other.used
	t.vacant += other.vacant
	t.stints = append(t.stints, other.stints...)
	for _, officer := range slices.Sorted(maps.Keys(other.byOfficer)) {
		t.byOfficer[officer] += other.byOfficer[officer]
	}
}

// party returns the unit, with the officer who had more than half of its time.
func (t *stepTime) party() Party {
	p := Party{Part: Held, Unit: t.unit}
	for _, officer := range slices.Sorted(maps.Keys(t.byOfficer)) {
		if 2*t.byOfficer[officer] > t.used {
			p.Officer = officer
		}
	}
	return p
}

// delay says where the time of a missed limit went. Its unit is "" if it went to no unit of the district.
type delay struct {
	*stepTime
	// isExcused means that the unit could not have done the work, as when its post was vacant, or that the time
	// went by in a voided case whose stints are unknown.
	isExcused bool
	// until is the end of the period that was measured.
	until time.Time
}

// isAnswerable reports whether the unit must explain the delay in this case. An asked office does so in its request.
func (d delay) isAnswerable() bool {
	return !d.isExcused && (d.debt == owedByHolder || d.debt == owedInGap)
}

// responsible decides who is responsible for the run of a timer that missed a due date. Findings, late results,
// inherited lateness and time accounts all rely on it.
//
// The unit that went furthest over one limit of its step by the due date is responsible. If none had gone over by
// then, an outside body or a vacancy may explain the delay. Otherwise the step that was under way is followed to its own
// limit. If that is kept too, the unit that owed work longest is responsible, unless more time had gone by in a
// voided case whose stints are unknown.
func (s *search) responsible(t *casefile.Timer, due time.Time) delay {
	stints := s.stintsSinceReceipt()
	steps := s.timeUsed(stints, t.Started, due, t.Pauses)
	if len(steps) == 0 {
		return delay{stepTime: &stepTime{}, until: due}
	}
	if worst := furthestOver(steps); worst != nil {
		return delay{stepTime: worst, until: due}
	}
	var underWay stint
	for _, x := range stints {
		if x.from.Before(due) && !x.to.Before(due) {
			underWay = x
		}
	}
	isHeldUp := underWay.debt == owedByOutsideBody || s.isVacantAt(&underWay, due)
	for _, step := range steps {
		isUnderWay := step.unit == underWay.unit && step.state == underWay.state
		if (isUnderWay && isHeldUp) || s.wasHeldUp(step) {
			return delay{stepTime: step, isExcused: true, until: due}
		}
	}
	if own := underWay.limit.due; own.After(due) && s.outlastsLimit(stints, &underWay) {
		if worst := furthestOver(s.timeUsed(stints, t.Started, own, t.Pauses)); worst != nil {
			return delay{stepTime: worst, until: own}
		}
	}
	longest := longestUnit(steps)
	former := s.unitOfVoidedCase()
	inherited := runningTime(s.Calendar, t.Started, calendar.Later(t.Started, s.Case.Arrived), t.Pauses)
	if former != "" && former != longest.unit && inherited > longest.used {
		// Only the voided case's journal shows who used that time, so any finding about it belongs there.
		return delay{stepTime: &stepTime{debt: owedByHolder, unit: former}, isExcused: true, until: due}
	}
	return delay{stepTime: longest, until: due}
}

// unitOfVoidedCase returns the unit that last owed work on the voided case from whose receipt this one counts. It is ""
// if there is no such case, or if the opening records its stints.
func (s *search) unitOfVoidedCase() string {
	if s.Case.Predecessor.Receipt.IsZero() || len(s.Case.InheritedStints()) > 0 {
		return ""
	}
	return s.Case.Predecessor.Unit
}

// wasHeldUp reports whether an outside body or a vacancy made a step too long, although no office went over its limit.
// A vacancy excuses the holder of an application only if the limit ran out during it.
func (s *search) wasHeldUp(t *stepTime) bool {
	if s.isRequest() || t.debt == owedByAskedOffice {
		return t.vacant > 0
	}
	if !t.hasLimit || t.used+t.vacant <= t.allowed {
		return false
	}
	return t.debt == owedByOutsideBody || slices.ContainsFunc(t.stints, func(x stint) bool { return s.isVacantAt(&x, x.limit.due) })
}

// isVacantAt reports whether nobody could do the work of a stint just before a due date.
func (s *search) isVacantAt(x *stint, due time.Time) bool {
	return len(s.vacancies(x, due.Add(-calendar.Tick), due)) > 0
}

// outlastsLimit reports whether the unit of a stint still owed the work of that visit after its limit.
func (s *search) outlastsLimit(stints []stint, x *stint) bool {
	if !s.Case.Ended() && !s.Until.After(x.limit.due) {
		s.next = calendar.Sooner(s.next, x.limit.due.Add(calendar.Tick))
	}
	return slices.ContainsFunc(stints, func(y stint) bool {
		return y.visit == x.visit && y.unit == x.unit && y.to.After(x.limit.due)
	})
}

// furthestOver returns the step in which an office went furthest over its limit, or nil if none went over.
func furthestOver(steps []*stepTime) *stepTime {
	var worst *stepTime
	for _, t := range steps {
		if t.isOver() && t.debt != owedByOutsideBody && (worst == nil || t.excess() >= worst.excess()) {
			worst = t
		}
	}
	return worst
}

// longestUnit adds up the steps of each unit, and returns the total of the unit that owed work longest.
func longestUnit(steps []*stepTime) *stepTime {
	var units []*stepTime
	for _, t := range steps {
		i := slices.IndexFunc(units, func(u *stepTime) bool { return u.debt == t.debt && u.unit == t.unit })
		if i < 0 {
			i = len(units)
			units = append(units, &stepTime{debt: t.debt, unit: t.unit, role: t.role, byOfficer: map[string]time.Duration{}})
		}
		units[i].add(t)
	}
	return slices.MaxFunc(units, func(a, b *stepTime) int { return cmp.Compare(a.used+a.vacant, b.used+b.vacant) })
}

// delayOf returns who is responsible for the limit that e records as overdue.
func (s *search) delayOf(e *history.Entry) delay {
	x := s.Expiry(e)
	d := s.delayOfRun(x.Before.Timer(x.Deadline.Timer), x.Deadline.Due)
	d.isExcused = d.isExcused || s.wasClosedByParent(x) || s.wasSilencedEarly(x)
	return d
}

// delayOfRun is [search.responsible], unless the time went by in a backlog.
func (s *search) delayOfRun(t *casefile.Timer, due time.Time) delay {
	d := s.responsible(t, due)
	if due.Before(s.backlogEnd()) || s.wasSpentInBacklog(t, d) {
		return delay{stepTime: &stepTime{debt: owedInBacklog}, isExcused: true, until: d.until}
	}
	return d
}

// wasSpentInBacklog reports whether the unit of a delay kept its limits, and used less of a timer than had passed when a
// backlog case was entered.
func (s *search) wasSpentInBacklog(t *casefile.Timer, d delay) bool {
	entered := s.backlogEnd()
	return !d.isOver() && entered.After(t.Started) && runningTime(s.Calendar, t.Started, entered, t.Pauses) > d.used
}

// firstDelay returns who is responsible for the first limit of the whole case that ran out, if one did.
func (s *search) firstDelay() (d delay, isLate bool) {
	if d, isLate := s.delayBeforeVoid(); isLate {
		return d, true
	}
	for i := range s.Entries {
		if e := &s.Entries[i]; s.makesCaseLate(e) {
			return s.delayOf(e), true
		}
	}
	return delay{}, false
}

// makesCaseLate reports whether e records that a case clock ran out, or the limit of a request. A request without a
// clock has the limit of its step.
func (s *search) makesCaseLate(e *history.Entry) bool {
	if !e.IsOverdue() {
		return false
	}
	return e.Deadline.Timer != procedure.VisitClock || (s.isRequest() && !hasRunningClock(e.Before))
}

// isRequest reports whether another case opened this one.
func (s *search) isRequest() bool { return s.Case.Parent.Case != "" }

func hasRunningClock(c *casefile.Case) bool {
	return slices.ContainsFunc(c.Clocks, func(k casefile.Timer) bool { return k.Active })
}

// wasLateInBacklog reports whether the limit that e records as overdue ran out before a backlog case was entered.
func (s *search) wasLateInBacklog(e *history.Entry) bool {
	return e.Deadline.Due.Before(s.backlogEnd())
}

// wasClosedByParent reports whether the limit that e records as overdue ran out while the case was closed
// because its parent had ended by mistake. That mistake is reported in the parent.
func (s *search) wasClosedByParent(e *history.Entry) bool {
	return slices.ContainsFunc(s.Entries[:e.Seq-1], func(x history.Entry) bool {
		return x.Gap.Wait == casefile.WaitParent && !e.Deadline.Due.Before(x.Gap.From) && e.Deadline.Due.Before(x.Gap.To)
	})
}
