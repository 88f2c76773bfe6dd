package city

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// stay is a period that a case spent in one step with one assignee. From these periods, the simulation works out who is
// to blame for a late case, and checks that the engine agrees. To keep that check independent, do not derive the
// periods from the engine's own analysis of delays.
//
// Both calculations use the calendar, the tree of units, [casefile.PublishedTime] and [casefile.Case], so the check
// cannot reveal bugs in those.
type stay struct {
	from, to time.Time // to is zero while the stay lasts
	step     step
	state    string // needed because several states can count as one step
	// assignee is who held the case. If the case was unclaimed and only one officer could do the work, it names that
	// officer.
	assignee journal.Assignee
	// isUnclaimed is true if the case lay in the unit's queue.
	isUnclaimed bool
	// task changes whenever a step has to be done anew, as after a return.
	task int
	// awaitsOpinion is true if the assignee was waiting for an optional opinion of another unit.
	awaitsOpinion bool
	// limit is the working time that the assignee's turn was allowed, or noLimit.
	limit time.Duration
	// endsInPass is true if the stay ended because the assignee chose to pass the work to somebody else.
	endsInPass bool
}

// noLimit is the value of stay.limit and stepTime.allowed for a step that has no time limit.
const noLimit = -1

// step identifies a part of a case's life that has its own time budget, such as the work in one state or one wait for
// another agency. If a case returns to a step, its visits are added up.
type step struct {
	kind  stepKind
	state string
	// restarts counts how often the case's timers had been restarted. A restart gives every step a fresh budget.
	restarts int
	// began is the start time of a wait, or of a period without an assignee, so that each of these is a separate step.
	// It is zero for ordinary work.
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

// noteStay records where the case spends its time. Call it after applying each journal entry to p.file. The record,
// p.stays, is a list of periods, each with one step and one assignee. noteStay ends the current period, and starts
// another if an office or an outside body still has work to do.
func (p *process) noteStay(e *journal.Entry) {
	at := e.EffectiveAt()
	// End the current period. There is none before the first entry, or while nobody had work to do.
	if n := len(p.stays); n > 0 && p.stays[n-1].to.IsZero() {
		at = calendar.Later(at, p.stays[n-1].from) // a backdated entry must not end a stay before it began
		p.stays[n-1].to = at
		p.stays[n-1].endsInPass = p.isPassBy(p.stays[n-1].assignee, e)
		if casefile.AssignsToAnother(e) {
			p.leaveInQueue(e.Assignee.Officer)
		}
	}

	// The entry may report a past gap in the case's handling, such as the time between its end and its reopening. Add
	// the gap too, unless the case would have been waiting anyway, because then no work was delayed.
	if !e.Gap.To.IsZero() && e.Gap.Wait == "" {
		p.stays = append(p.stays, gapStay(e.Gap.From, e.Gap.To, e.Gap.Assignee.Unit))
	}
	// A migration may rename states. Update the earlier periods, so that they still count towards the same step.
	if e.Migration != nil {
		for i := range p.stays {
			p.stays[i].step.state = e.Migration.States.Rename(p.stays[i].step.state)
			p.stays[i].state = e.Migration.States.Rename(p.stays[i].state)
		}
	}

	if p.tasks == nil {
		p.tasks = map[string]int{}
	}
	if e.To != "" && !p.file.IsOnSameTask() {
		p.tasks[e.To]++
	}
	if next, isOwed := p.stayFrom(at); isOwed {
		next.task = p.tasks[next.state]
		p.stays = append(p.stays, next)
	}
}

// leaveInQueue handles a head's assignment of the case to officer. If the case lay in the queue until then, that time is
// the unit's, even if no other officer could have taken the case.
func (p *process) leaveInQueue(officer string) {
	last := p.stays[len(p.stays)-1]
	for i := range slices.Backward(p.stays) {
		s := &p.stays[i]
		if !s.isUnclaimed || s.assignee.Officer != officer || s.state != last.state || s.task != last.task {
			return
		}
		s.assignee.Officer = ""
	}
}

// isPassBy reports whether the entry shows the assignee choosing to pass the case to somebody else.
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

// gapStay returns a [stay] for a period in which a unit kept a case off the record, such as the time between voiding a
// case and opening its replacement. The period has a time budget of zero, so all of it counts as a delay by that unit.
func gapStay(from, to time.Time, unit string) stay {
	return stay{from: from, to: to, step: step{kind: gap, began: from}, assignee: journal.Assignee{Unit: unit}}
}

// stayFrom returns the record of a new period that starts at the given time, with the case's current step and assignee.
// Such periods later determine who is to blame if the case is late.
//
// It returns false if no office or outside body has work to do. That is so if the case has ended, is suspended, or
// waits for the applicant, a date or a program.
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
		next.assignee, next.isUnclaimed = file.Assignee, file.Assignee.Officer == ""
		next.awaitsOpinion = slices.ContainsFunc(file.Children, func(ch casefile.Child) bool {
			return file.AwaitsOpinion(&ch)
		})
		// The step timer leaves out the time that the assignee used earlier. Add it back, to get their whole turn.
		if next.limit != noLimit {
			next.limit += time.Duration(file.StepTimer.Balance.Spent()) * time.Minute
		}
		// If only one officer can do the work, that officer is responsible even without having claimed the case.
		if eligible := file.EligibleOfficers(p.timeline.At(at)); len(eligible) == 1 {
			next.assignee.Officer = cmp.Or(file.Assignee.Officer, eligible[0])
		}
		// States that have no time limit of their own share whatever remains of the case's overall limit, so count them
		// all as one step.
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

// limitOfVisit returns the working time that the case is allowed for its current step. That is normally the time from
// the start of the step to its due date. If the procedure states a longer time for the step, that time applies instead.
//
// It returns noLimit if the step has no due date, or if the step was a wait for documents that the applicant has now
// supplied.
func (p *process) limitOfVisit() time.Duration {
	visit := &p.file.StepTimer
	if visit.Due.IsZero() || p.file.Supplied {
		return noLimit
	}

	published, _ := casefile.PublishedTime(p.Machine, &p.file)
	given := runningTime(p.cal, visit.Started, visit.Due, visit.Pauses)
	return max(given, time.Duration(published.N)*time.Minute)
}

// staysUntil returns the case's history up to the given time, as a list of periods, each with one step and one
// assignee.
//
// If the case replaces one that was voided as a mistake, its time still counts from the original application. The list
// then starts with the periods of the voided case. The interval between the two cases is charged to the unit that
// voided the first.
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

// replaced returns the process that simulates the earlier case that this case replaces, or nil if there is none. A case
// is replaced when an office voids it as a mistake and enters the application again.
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
