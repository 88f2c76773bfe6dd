package overlay

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Previewer says what a change of a register would do to the cases. It is safe for concurrent use.
type Previewer struct {
	cases     *txn.Cases
	scheduler *scheduler.Scheduler
}

// NewPreviewer returns a previewer that reads the cases which a scheduler would correct.
func NewPreviewer(cases *txn.Cases, s *scheduler.Scheduler) *Previewer {
	return &Previewer{cases: cases, scheduler: s}
}

// Preview returns the adjustments that [scheduler.Scheduler.Correct] would make for a change of the register from state
// to next. It adds the open cases that wait for an officer who gets new leave, or that lose the last officer in the
// holder's role or the last who may make one of the holder's moves. since is the time of the change's first record.
// It writes nothing.
func (p *Previewer) Preview(
	ctx context.Context, state, next *configlog.State, since time.Time,
) (all []scheduler.Adjustment, err error) {
	newLeave := addedLeave(state, next)
	zone := next.LatestCalendar().Zone()
	now := next.At.Add(calendar.Tick) // a record counts only after its instant

	for read, err := range p.cases.Each(ctx, scheduler.EachRow(p.scheduler.CasesToCorrect(ctx, next, state.Position))) {
		if err != nil {
			return nil, err
		}
		if read.Err != nil { // a damaged case raises an alert, and must not keep its district from being changed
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
		// An ended case waits for nobody, so neither leave nor a vacancy concerns it.
		if file.Ended() {
			continue
		}
		after := step{machine: machine, org: next.Timeline, file: file, at: now}

		// A case that waits for an officer on new leave is reported for that leave, with the move that it blocks, if
		// any. It counts as vacant as well only if it loses the last officer in the role.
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

// addedLeave returns the leave that next has and state lacks, unless it is over.
func addedLeave(state, next *configlog.State) []organisation.Leave {
	today := next.LatestCalendar().DateOf(next.At)
	known := state.Timeline.Latest().Leave()
	return slices.DeleteFunc(next.Timeline.Latest().Leave(), func(leave organisation.Leave) bool {
		isSame := func(old organisation.Leave) bool { return reflect.DeepEqual(old, leave) }
		return leave.To < today || slices.ContainsFunc(known, isSame)
	})
}

// losesLastInRole reports whether a change leaves a case in a unit where nobody has the holder's role. A unit that was
// vacant before does not count.
func losesLastInRole(before, after step) bool {
	assignee := after.file.Assignee
	if len(after.org.Latest().OfficersInRole(assignee.Unit, assignee.Role)) > 0 {
		return false
	}

	old := before.org.Latest()
	isNewUnit := old.Unit(assignee.Unit) == nil
	return isNewUnit || len(old.OfficersInRole(assignee.Unit, assignee.Role)) > 0
}

// losesTransition reports whether the holder's officers could make a move before a change, and cannot after it.
func losesTransition(before, after step) bool {
	return firstLost(before.transitionsOf(before.officers()), after.transitionsOf(after.officers())) != nil
}

// step is the current step of an open case, in an organisation at an instant.
type step struct {
	machine *procedure.Machine
	org     *organisation.Timeline
	file    *casefile.Case
	at      time.Time
}

// officers returns those who have the holder's role in the holding unit, and their substitutes.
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

// transitionsOf returns the holder's moves that any of some officers may make, except those that the applicant may make too.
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

// firstLost returns the first move of before that after lacks, or nil.
func firstLost(before, after []*procedure.Transition) *procedure.Transition {
	for _, transition := range before {
		if !slices.Contains(after, transition) {
			return transition
		}
	}
	return nil
}

// findLeave returns a leave of the officer whom the case waits for, or nil. That is its holder or, if it is
// unclaimed, one whose work no colleague can do. blocked is a move that nobody can make when the leave
// begins, or nil. A leave that blocks a move is preferred.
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
		// The officer is left out by name, because AwayUntil can miss them: for a leave of some hours a day, today's
		// hours may be over already.
		present := slices.DeleteFunc(officers, func(officer string) bool {
			return officer == leave.Officer || !org.AwayUntil(officer, during.at).IsZero()
		})
		if lost := firstLost(during.transitionsOf([]string{leave.Officer}), during.transitionsOf(present)); lost != nil {
			return leave, lost
		}

		// No move is blocked. A claimed case waits for its holder all the same, but an unclaimed one only if no
		// colleague in the role is present. The first such leave is kept, and the search goes on for one that blocks a
		// move.
		hasColleague := slices.ContainsFunc(present, func(officer string) bool {
			return org.HasRole(officer, assignee.Unit, assignee.Role)
		})
		if found == nil && (!isUnclaimed || !hasColleague) {
			found = leave
		}
	}
	return found, nil
}

// atStartOf returns the step at the time of day at which a leave begins, on its first day that is not past. If that
// is before the step's own instant, the step keeps its instant.
func (s step) atStartOf(leave *organisation.Leave, zone calendar.Zone) step {
	timeOfDay := 0
	if len(leave.Hours) > 0 {
		timeOfDay = leave.Hours[0].From
	}
	day := max(leave.From, zone.DateOf(s.at))
	s.at = calendar.Later(s.at, zone.At(day, timeOfDay))
	return s
}
