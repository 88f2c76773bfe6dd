package overlay

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/runtime/scheduler"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
)

// Previewer predicts how a change to a district's configuration, such as its staff or calendar, would affect existing
// cases. It is used for dry runs, and is safe for concurrent use.
type Previewer struct {
	cases     *txn.Cases
	scheduler *scheduler.Scheduler
}

// NewPreviewer returns a Previewer. It uses the scheduler only to list the cases that a configuration change may
// affect.
func NewPreviewer(cases *txn.Cases, s *scheduler.Scheduler) *Previewer {
	return &Previewer{cases: cases, scheduler: s}
}

// Preview reports how a proposed change to a district's configuration would affect its cases. It writes nothing. Pass
// the current configuration, the proposed one, and the time at which the change starts. Effects dated before that time
// belong to earlier changes, and are not reported.
//
// The result lists the reassignments and new due dates that [scheduler.Scheduler.Correct] would make. It also lists
// open cases that would be held up, either by an officer's newly recorded leave, or because no officer would be left to
// act.
func (p *Previewer) Preview(
	ctx context.Context, state, next *configlog.State, since time.Time,
) (all []scheduler.Adjustment, err error) {
	newLeave := addedLeave(state, next)
	zone := next.LatestCalendar().Zone()
	now := next.At.Add(calendar.Tick) // a record takes effect just after its own time

	for read, err := range p.cases.Each(ctx, scheduler.EachRow(p.scheduler.CasesToCorrect(ctx, next, state.Position))) {
		if err != nil {
			return nil, err
		}
		if read.Err != nil { // a damaged case raises its own alert, and must not block the change
			continue
		}
		row := read.Row
		file := read.Case
		machine := read.Machine

		var decision decider.Decision
		if err := decider.DecideIn(machine, next, next.Timeline, file, nil, now, &decision); err != nil {
			return nil, fmt.Errorf("case %s: %w", row.Case, err)
		}
		all = append(all, scheduler.Adjustments(machine, &row, file, decision.Entries, since)...)

		before := step{machine: machine, org: state.Timeline, file: file, at: now}
		file = decision.After()
		// An ended case cannot be held up by leave or by a vacancy.
		if file.Ended() {
			continue
		}
		after := step{machine: machine, org: next.Timeline, file: file, at: now}

		// Report a vacancy if the change removes the last officer in the case's role. Also report one if it removes the
		// last officer who can take some transition, unless the case is already reported for an officer's leave.
		leave, blocked := after.findLeave(newLeave, zone)
		isVacant := losesLastInRole(before, after) || (leave == nil && losesTransition(before, after))
		if leave == nil && !isVacant {
			continue
		}
		all = append(all, scheduler.Adjustment{
			District: row.District,
			Case:     file.ID,
			Number:   row.Number.String(),
			From:     file.Assignee,
			To:       file.Assignee,
			Leave:    leave,
			Blocked:  blocked,
			IsVacant: isVacant,
			Due:      casefile.StatusOf(machine, file).Due,
		})
	}
	return all, nil
}

// addedLeave compares an old and a new configuration, and returns the periods of officers' leave that were added. Leave
// that ended before the day of the change is omitted, because it cannot hold up a case.
func addedLeave(state, next *configlog.State) []organisation.Leave {
	today := next.LatestCalendar().DateOf(next.At)
	known := state.Timeline.Latest().Leave()
	return slices.DeleteFunc(next.Timeline.Latest().Leave(), func(leave organisation.Leave) bool {
		isSame := func(old organisation.Leave) bool { return reflect.DeepEqual(old, leave) }
		return leave.To < today || slices.ContainsFunc(known, isSame)
	})
}

// losesLastInRole reports whether a configuration change leaves nobody to handle a case. A case is assigned to a role
// in a unit, and the result is true if no officer has that role there after the change. If the unit already existed and
// the role was already vacant, the change is not the cause, and the result is false.
func losesLastInRole(before, after step) bool {
	assignee := after.file.Assignee
	if len(after.org.Latest().OfficersInRole(assignee.Unit, assignee.Role)) > 0 {
		return false
	}

	old := before.org.Latest()
	isNewUnit := old.Unit(assignee.Unit) == nil
	return isNewUnit || len(old.OfficersInRole(assignee.Unit, assignee.Role)) > 0
}

// losesTransition reports whether a configuration change removes an action from a case. That is so if some officer in
// the assigned unit and role could take a transition before the change, and none can take it afterwards.
func losesTransition(before, after step) bool {
	return firstLost(before.transitionsOf(before.officers()), after.transitionsOf(after.officers())) != nil
}

// step is an open case together with one version of its district's staff and units, at a given time.
// [Previewer.Preview] compares two steps to find out who can act on the case before and after a configuration change.
type step struct {
	machine *procedure.Machine
	org     *organisation.Timeline
	file    *casefile.Case
	at      time.Time
}

// officers returns the officers who have the case's current role in the unit to which the case is assigned. It adds the
// substitutes who stand in for those officers during leave. An officer may appear more than once.
func (s step) officers() []string {
	org := s.org.At(s.at)
	assignee := s.file.Assignee
	officers := slices.Clone(org.OfficersInRole(assignee.Unit, assignee.Role))

	for _, leave := range org.Leave() {
		if leave.Substitute == "" || !org.HasRole(leave.Officer, assignee.Unit, assignee.Role) {
			continue
		}
		if org.IsSubstitute(leave.Substitute, leave.Officer, s.at) {
			officers = append(officers, leave.Substitute)
		}
	}
	return officers
}

// transitionsOf returns the transitions that at least one of the given officers could take as the person handling the
// case. It omits transitions that the applicant can also take, because those do not depend on staff. The result may
// contain duplicates.
func (s step) transitionsOf(officers []string) (transitions []*procedure.Transition) {
	for _, officer := range officers {
		for _, option := range decider.OptionsFor(s.machine, s.org, s.file, officer, "", s.at) {
			by := option.By
			isForAssignee := slices.Contains(by, procedure.ByAssignee) || slices.Contains(by, s.file.Assignee.Role)
			if option.Transition != nil && isForAssignee && !slices.Contains(by, procedure.ByApplicant) {
				transitions = append(transitions, option.Transition)
			}
		}
	}
	return transitions
}

// firstLost returns the first transition in the old list that is missing from the new list, or nil if there is none.
func firstLost(before, after []*procedure.Transition) *procedure.Transition {
	for _, transition := range before {
		if !slices.Contains(after, transition) {
			return transition
		}
	}
	return nil
}

// findLeave returns a period of an officer's leave that would hold up the case, or nil if there is none. If an officer
// has claimed the case, any leave of that officer holds it up. An unclaimed case is held up if either of these holds:
//
//   - Nobody in the assigned role is left at work.
//   - A transition is blocked: the absent officer could take it, but the remaining officers cannot.
//
// findLeave prefers a period that blocks a transition, and then returns that transition too.
func (s step) findLeave(
	leaves []organisation.Leave, zone calendar.Zone,
) (found *organisation.Leave, blocked *procedure.Transition) {
	assignee := s.file.Assignee
	isUnclaimed := assignee.Officer == ""
	for i := range leaves {
		leave := &leaves[i]
		during := s.atStartOf(leave, zone)
		officers := during.officers()
		mayWaitForThem := assignee.Officer == leave.Officer || (isUnclaimed && slices.Contains(officers, leave.Officer))
		if !mayWaitForThem {
			continue
		}

		org := during.org.At(during.at)
		// Exclude the absent officer explicitly, because AwayUntil can miss them. If the leave covers only some hours
		// of each day, today's hours may already be over.
		present := slices.DeleteFunc(officers, func(officer string) bool {
			return officer == leave.Officer || !org.AwayUntil(officer, during.at).IsZero()
		})
		lost := firstLost(during.transitionsOf([]string{leave.Officer}), during.transitionsOf(present))
		if lost != nil {
			return leave, lost
		}

		// No transition is blocked. A claimed case still waits for its officer, but an unclaimed case waits only if no
		// colleague in the role is present. Remember the first such leave, and keep looking for leave that blocks a
		// transition.
		hasColleague := slices.ContainsFunc(present, func(officer string) bool {
			return org.HasRole(officer, assignee.Unit, assignee.Role)
		})
		if found == nil && (!isUnclaimed || !hasColleague) {
			found = leave
		}
	}
	return found, nil
}

// atStartOf returns a copy of s with its time moved forward to the start of an officer's leave. The caller can then see
// who would be at work during the leave.
//
// Leave can cover several days, or certain hours on each of them. If its first day has passed, atStartOf uses its
// starting hour on the current day. The time never moves backwards.
func (s step) atStartOf(leave *organisation.Leave, zone calendar.Zone) step {
	timeOfDay := 0
	if len(leave.Hours) > 0 {
		timeOfDay = leave.Hours[0].From
	}
	day := max(leave.From, zone.DateOf(s.at))
	s.at = calendar.Later(s.at, zone.At(day, timeOfDay))
	return s
}
