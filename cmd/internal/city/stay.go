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

// stay is a period in which a case remained with one holder, in one step. The labels of lateness are worked out from
// stays, and not from the engine's account, because the scores would otherwise compare that account with itself.
// Vacancies and leave come from the simulation's own records too.
//
// The labels do share some inputs with the account, so the scores cannot reveal a fault in these: the calendar, the
// tree of units, the case as package casefile folds it (holder, timers and gaps), its EligibleOfficers, and
// [casefile.PublishedTime].
type stay struct {
	from, to time.Time // to is zero while the stay lasts
	step     step
	state    string // tells apart the states that share a step
	// assignee names an officer also if the unit has only one for the work.
	assignee journal.Assignee
	// limit is the working time that the visit was given, or noLimit.
	limit time.Duration
	// endsInPass is set if the holder chose to leave the work to somebody else.
	endsInPass bool
}

// noLimit is the limit of a stay whose step has none.
const noLimit = -1

// step identifies the stays whose time adds up against one limit.
type step struct {
	kind  stepKind
	state string
	// restarts counts how often the case's timers had started afresh, which gives every step its time again.
	restarts int
	// began tells apart waits and gaps, which never add up. It is zero for work.
	began time.Time
}

// stepKind says whose time a step takes.
type stepKind int

const (
	work            stepKind = iota
	workInRest               // which gets the rest of the total
	gap                      // in which the case was not on record
	waitForRequests          // which have stays of their own
	waitForAgency
)

// noteStay ends the current stay with an entry that has just been applied to p.file, and begins the next if work is
// owed.
func (p *process) noteStay(e *journal.Entry) {
	at := e.EffectiveAt()
	// No stay is open before the first entry, or while no work was owed.
	if n := len(p.stays); n > 0 && p.stays[n-1].to.IsZero() {
		at = calendar.Later(at, p.stays[n-1].from) // a backdated entry must not end a stay before it began
		p.stays[n-1].to = at
		p.stays[n-1].endsInPass = p.isPassBy(p.stays[n-1].assignee, e)
	}

	// An entry such as a reopening records a gap, which is past time in which the journal showed no holder. A gap in
	// which the case would have waited anyway delayed no work.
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

// isPassBy reports whether an entry is the forward of a unit that still has the role, or an officer's own release.
func (p *process) isPassBy(assignee journal.Assignee, e *journal.Entry) bool {
	if e.Kind == journal.Forwarded {
		return slices.Contains(p.file.UnitsFor(p.Machine, p.timeline.At(e.At), assignee.Role), assignee.Unit)
	}
	changesOfficer := e.Kind == journal.Released || e.Kind == journal.Assigned
	return changesOfficer && e.Actor == assignee.Officer && e.Assignee.Officer != assignee.Officer
}

// gapStay returns a period in which a unit kept a case off the record. No time is allowed for that.
func gapStay(from, to time.Time, unit string) stay {
	return stay{from: from, to: to, step: step{kind: gap, began: from}, assignee: journal.Assignee{Unit: unit}}
}

// stayFrom returns the stay in which p.file stands, and whether any office or outside body owes work in it.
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
		if next.limit != noLimit { // a return is given only what is left, but the stays add up against the whole
			next.limit += time.Duration(file.StepTimer.Balance.Spent()) * time.Minute
		}
		// An officer who alone can do the work answers for the case even without having claimed it.
		if eligible := file.EligibleOfficers(p.timeline.At(at)); len(eligible) == 1 {
			next.assignee.Officer = cmp.Or(file.Assignee.Officer, eligible[0])
		}
		// All states without a time of their own count as one step, because they share the rest of the total.
		if p.getsRest(file.State) {
			next.step = step{kind: workInRest, restarts: next.step.restarts}
		}
	default: // the case waits for the applicant, a date or a program
		return stay{}, false
	}
	return next, true
}

// getsRest reports whether the published table gives a state no time of its own.
func (p *process) getsRest(name string) bool {
	state := p.State(name)
	if state == nil || len(state.Within.Limits) == 0 {
		return false
	}
	limits := state.Within.Limits
	return limits[len(limits)-1].Limit.IsRest // the simulated districts have no class, so the default applies
}

// limitOfVisit returns the working time that the visit of p.file has. It is at least the
// published time of the step, or noLimit if the visit has no due date or the awaited documents have been supplied.
func (p *process) limitOfVisit() time.Duration {
	visit := &p.file.StepTimer
	if visit.Due.IsZero() || p.file.Supplied {
		return noLimit
	}

	published, _ := casefile.PublishedTime(p.Machine, &p.file)
	given := runningTime(p.cal, visit.Started, visit.Due, visit.Pauses)
	return max(given, time.Duration(published.N)*time.Minute)
}

// staysUntil returns the stays up to an instant, after those of a voided case that this one replaces.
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

// replaced returns the voided case from whose receipt this one counts, or nil.
func (p *process) replaced() *process {
	if p.file.Predecessor.ReceivedAt.IsZero() {
		return nil
	}
	return p.city.findProcess(p.file.Follows)
}

// findProcess returns the process of a case, or nil.
func (c *City) findProcess(id string) *process {
	i := slices.IndexFunc(c.processes, func(p *process) bool { return p.id == id })
	if i < 0 {
		return nil
	}
	return c.processes[i]
}

// runningTime returns the working time between two instants that lies outside some pauses.
func runningTime(cal *calendar.Calendar, from, to time.Time, pauses []calendar.Pause) time.Duration {
	sum := cal.Between(from, to)
	for _, pause := range pauses {
		sum -= cal.Between(calendar.Later(pause.From, from), calendar.Earliest(pause.To, to))
	}
	return sum
}
