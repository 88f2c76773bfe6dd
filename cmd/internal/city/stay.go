package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// stay is a period that a case spent in one step with one assignee. The simulation uses stays to work out who should be
// blamed for a late case. The engine's own answer is then checked against the result, so stays must not rely on the
// engine's breakdown of a case's time.
//
// Stays do share some inputs with the engine, so the check cannot reveal bugs in those. They are the calendar, the tree
// of units, [casefile.PublishedTime] and the [casefile.Case].
type stay struct {
	from, to time.Time // to is zero while the stay lasts
	step     step
	state    string // needed because several states can count as one step
	// assignee is who held the case. If the case was unclaimed and only one officer could do the work, it names that
	// officer.
	assignee journal.Assignee
	// limit is the working time that the step was allowed, or noLimit.
	limit time.Duration
	// endsInPass is true if the stay ended because the assignee chose to pass the work to somebody else.
	endsInPass bool
}

// noLimit is the value of stay.limit and stepTime.allowed for a step that has no time limit.
const noLimit = -1

// step identifies a part of a case's life that has its own time budget, such as the work in one state or one wait for
// another agency. A case can be in the same step several times, and those periods (stays) share the budget.
type step struct {
	kind  stepKind
	state string
	// restarts counts how often the case's timers had been restarted. A restart gives every step a fresh budget.
	restarts int
	// began tells separate waits apart, and also separate gaps (periods in which the journal showed no assignee). It is
	// their start time, and is zero for work.
	began time.Time
}

// stepKind says what a case was doing during a step, which determines how the step's overrun is calculated.
type stepKind int

const (
	work            stepKind = iota
	workInRest               // work that has no time of its own, and gets what is left of the case's total
	gap                      // time for which the journal showed no assignee, as before a reopening
	waitForRequests          // waiting for child cases, which have their own stays
	waitForAgency
)

// noteStay updates p.stays after a new journal entry. Each stay is a period that the case spent in one step with one
// assignee. noteStay ends the current stay, and starts another if an office or an outside body still has work to do.
// The entry must already have been applied to p.file.
func (p *process) noteStay(e *journal.Entry) {
	at := e.EffectiveAt()
	// No stay is open before the first entry, or while nobody had work to do.
	if n := len(p.stays); n > 0 && p.stays[n-1].to.IsZero() {
		at = calendar.Later(at, p.stays[n-1].from) // a backdated entry must not end a stay before it began
		p.stays[n-1].to = at
		p.stays[n-1].endsInPass = p.isPassBy(p.stays[n-1].assignee, e)
	}

	// An entry may reveal a gap: a past period in which the journal showed no assignee, such as the time before an
	// ended case was reopened. Ignore the gap if the case would have been waiting anyway, because then it delayed no
	// work.
	if !e.Gap.To.IsZero() && e.Gap.Wait == "" {
		p.stays = append(p.stays, gapStay(e.Gap.From, e.Gap.To, e.Gap.Assignee.Unit))
	}
	// A migration may rename states, and the stays in a step must still add up under its new name.
	if e.Migration != nil {
		for i := range p.stays {
			p.stays[i].step.state = e.Migration.States.Rename(p.stays[i].step.state)
			p.stays[i].state = e.Migration.States.Rename(p.stays[i].state)
		}
	}

	if next, isOwed := p.stayFrom(at); isOwed {
		p.stays = append(p.stays, next)
	}
}

// isPassBy reports whether the entry shows the assignee choosing to pass the case to somebody else. If the step runs
// late, the time before such a pass is blamed on that assignee.
//
// An officer passes a case by releasing or reassigning it, and a unit by forwarding it. A forward does not count if the
// unit no longer has the step's role, because the unit then had no choice.
func (p *process) isPassBy(assignee journal.Assignee, e *journal.Entry) bool {
	if e.Kind == journal.Forwarded {
		return slices.Contains(p.file.UnitsFor(p.Machine, p.timeline.At(e.At), assignee.Role), assignee.Unit)
	}
	changesOfficer := e.Kind == journal.Released || e.Kind == journal.Assigned
	return changesOfficer && e.Actor == assignee.Officer && e.Assignee.Officer != assignee.Officer
}

// gapStay returns a stay for a period in which a unit kept a case off the record. The stay has a time budget of zero,
// so all of it is overrun.
func gapStay(from, to time.Time, unit string) stay {
	return stay{from: from, to: to, step: step{kind: gap, began: from}, assignee: journal.Assignee{Unit: unit}}
}

// stayFrom begins a new stay at the given time, for the case's current step and assignee. A stay is a period that may
// later be blamed for the case being late.
//
// The result isOwed reports whether an office or an outside body has work to do; if not, there is no stay. It is false
// if the case has ended, is suspended, or waits for the applicant, a date or a program.
func (p *process) stayFrom(at time.Time) (next stay, isOwed bool) {
	file := &p.file
	if file.Ended() || file.Suspended() {
		return stay{}, false
	}

	next = stay{from: at, step: step{state: file.State}, state: file.State, limit: p.limitOfVisit()}
	for _, timer := range file.Timers {
		next.step.restarts += max(timer.Run-1, 0) // Run is 0 for a timer that has never started
	}

	switch file.Wait {
	case procedure.WaitsForChild:
		next.step.kind = waitForRequests
		next.step.began = file.StepTimer.Started
	case procedure.WaitsForAgency:
		next.step.kind = waitForAgency
		next.step.began = file.StepTimer.Started
	case "":
		next.assignee = file.Assignee
		// The step timer allows only what earlier visits to this step have left over. Add their time back, to get the
		// step's whole budget.
		if next.limit != noLimit {
			next.limit += time.Duration(file.StepTimer.Balance.Spent()) * time.Minute
		}
		// If only one officer can do the work, that officer is responsible even without having claimed the case.
		if eligible := file.EligibleOfficers(p.timeline.At(at)); len(eligible) == 1 {
			next.assignee.Officer = cmp.Or(file.Assignee.Officer, eligible[0])
		}
		// All states without a time of their own count as one step, because they share what is left of the case's
		// total.
		if p.getsRest(file.State) {
			next.step = step{kind: workInRest, restarts: next.step.restarts}
		}
	default: // the case waits for the applicant, a date or a program
		return stay{}, false
	}
	return next, true
}

// getsRest reports whether the named state has no time of its own, and instead gets whatever is left of the case's
// total time.
func (p *process) getsRest(name string) bool {
	state := p.State(name)
	if state == nil || len(state.Within.Limits) == 0 {
		return false
	}
	limits := state.Within.Limits
	return limits[len(limits)-1].Limit.IsRest // the last limit is the default, which applies to all simulated districts
}

// limitOfVisit returns the working time that the case is allowed for its current step. That is the time from the start
// of the step timer to its due date, or the time that the procedure publishes for the step if that is longer.
//
// It returns noLimit if the step has no due date. It also does so once the applicant has supplied requested documents,
// because the step's limit applied only to the wait for them.
func (p *process) limitOfVisit() time.Duration {
	visit := &p.file.StepTimer
	if visit.Due.IsZero() || p.file.Supplied {
		return noLimit
	}

	published, _ := casefile.PublishedTime(p.Machine, &p.file)
	given := runningTime(p.cal, visit.Started, visit.Due, visit.Pauses)
	return max(given, time.Duration(published.N)*time.Minute)
}

// staysUntil returns the case's stays up to the given time. A stay is a period that the case spent in one step with one
// assignee.
//
// A case may replace one that was voided as a mistake, and then keeps the original time of receipt. The list therefore
// starts with the stays of the voided case. The time between the two cases is charged to the unit that voided the
// first.
func (p *process) staysUntil(end time.Time) (stays []stay) {
	if voided := p.replaced(); voided != nil {
		stays = append(voided.staysUntil(end), gapStay(p.file.Predecessor.Ended, p.file.Opened, voided.actorUnit))
	}

	for _, s := range p.stays {
		if s.from.Before(end) {
			s.to = calendar.Earliest(s.to, end)
			stays = append(stays, s)
		}
	}
	return stays
}

// replaced returns the process that simulates this case's predecessor, or nil if there is none. A case that was entered
// by mistake can be voided, and replaced by a new case that keeps the original time of receipt. The voided case is the
// predecessor.
func (p *process) replaced() *process {
	if p.file.Predecessor.ReceivedAt.IsZero() {
		return nil
	}
	return p.city.findProcess(p.file.Follows)
}

// findProcess returns the process that simulates the case with the given ID, or nil if there is none.
func (c *City) findProcess(id string) *process {
	i := slices.IndexFunc(c.processes, func(p *process) bool { return p.id == id })
	if i < 0 {
		return nil
	}
	return c.processes[i]
}

// runningTime returns the working time in the given interval, excluding the pauses. The pauses must not overlap each
// other.
func runningTime(cal *calendar.Calendar, from, to time.Time, pauses []calendar.Pause) time.Duration {
	sum := cal.Between(from, to)
	for _, pause := range pauses {
		sum -= cal.Between(calendar.Later(pause.From, from), calendar.Earliest(pause.To, to))
	}
	return sum
}
