package projection

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/node/scheduler"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/register"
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

// Preview returns what [scheduler.Scheduler.Correct] would, if the register went from state to next. It adds the
// cases that wait for an officer who gets new leave, or that lose the last officer who may move them.
// It writes nothing.
func (p *Previewer) Preview(ctx context.Context, state, next *register.State) (all []scheduler.Adjustment, err error) {
	before := state.Timeline.Latest()
	after := next.Timeline.Latest()
	today := next.LatestCalendar().DateOf(next.At)
	known := before.Leave()
	added := slices.DeleteFunc(after.Leave(), func(l organisation.Leave) bool {
		return l.To < today || slices.ContainsFunc(known, func(old organisation.Leave) bool { return reflect.DeepEqual(old, l) })
	})
	for row, err := range scheduler.EachRow(p.scheduler.CasesToCorrect(ctx, next, state.Position)) {
		if err != nil {
			return nil, err
		}
		c, m, err := p.cases.Read(ctx, &row)
		if err != nil {
			return nil, err
		}
		var d casefile.Decision
		if err := casefile.DecideIn(m, next, next.Timeline, c, nil, next.At.Add(calendar.Tick), &d); err != nil {
			return nil, fmt.Errorf("case %s: %w", row.Case, err)
		}
		all = append(all, scheduler.Adjustments(m, &row, c.Holder, d.Entries, next.At)...)
		now := next.At.Add(calendar.Tick)
		old := step{m, state.Timeline, c, now}
		if len(d.Entries) > 0 {
			c = d.After()
		}
		if c.Ended() {
			continue
		}
		h := c.Holder
		a := scheduler.Adjustment{District: row.District, Case: c.ID, Number: row.Number.String(), From: h, To: h, Due: casefile.StatusOf(m, c).Due}
		s := step{m, next.Timeline, c, now}
		a.Leave, a.Blocked = s.findLeave(added, next.LatestCalendar().Zone())
		a.IsVacant = len(after.OfficersInRole(h.Unit, h.Role)) == 0 && (before.Unit(h.Unit) == nil || len(before.OfficersInRole(h.Unit, h.Role)) > 0)
		if lost := firstLost(old.movesOf(old.officers()), s.movesOf(s.officers())); lost != nil && a.Leave == nil {
			a.IsVacant = true
		}
		if a.Leave != nil || a.IsVacant {
			all = append(all, a)
		}
	}
	return all, nil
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
	v, h := s.org.At(s.at), s.file.Holder
	list := slices.Clone(v.OfficersInRole(h.Unit, h.Role))
	for _, l := range v.Leave() {
		if v.HasRole(l.Officer, h.Unit, h.Role) && l.Substitute != "" && v.IsSubstitute(l.Substitute, l.Officer, s.at) {
			list = append(list, l.Substitute)
		}
	}
	return list
}

// movesOf returns the moves that any of some officers may make, except those that the applicant may make too.
func (s step) movesOf(officers []string) (moves []*procedure.Move) {
	for _, officer := range officers {
		for _, o := range casefile.OptionsFor(s.machine, s.org, s.file, officer, "", s.at) {
			isHolders := slices.Contains(o.By, procedure.ByHolder) || slices.Contains(o.By, s.file.Holder.Role)
			if o.Move != nil && isHolders && !slices.Contains(o.By, procedure.ByApplicant) {
				moves = append(moves, o.Move)
			}
		}
	}
	return moves
}

// firstLost returns the first move of before that after lacks, or nil.
func firstLost(before, after []*procedure.Move) *procedure.Move {
	if i := slices.IndexFunc(before, func(mv *procedure.Move) bool { return !slices.Contains(after, mv) }); i >= 0 {
		return before[i]
	}
	return nil
}

// findLeave returns a leave of the officer whom the case waits for, or nil. That is its holder or, if it is
// unclaimed, one whose work no colleague can do. blocked is a move that nobody can make when the leave
// begins, or nil. A leave that blocks a move is preferred.
func (s step) findLeave(leave []organisation.Leave, zone calendar.Zone) (found *organisation.Leave, blocked *procedure.Move) {
	h, now := s.file.Holder, s.at
	for i, l := range leave {
		begins := 0
		if len(l.Hours) > 0 {
			begins = l.Hours[0].From
		}
		s.at = calendar.Later(now, zone.At(max(l.From, zone.DateOf(now)), begins))
		v, officers := s.org.At(s.at), s.officers()
		if h.Officer != l.Officer && (h.Officer != "" || !slices.Contains(officers, l.Officer)) {
			continue
		}
		present := slices.DeleteFunc(officers, func(o string) bool { return o == l.Officer || !v.AwayUntil(o, s.at).IsZero() })
		if lost := firstLost(s.movesOf([]string{l.Officer}), s.movesOf(present)); lost != nil {
			return &leave[i], lost
		}
		hasColleague := slices.ContainsFunc(present, func(o string) bool { return v.HasRole(o, h.Unit, h.Role) })
		if found == nil && (h.Officer != "" || !hasColleague) {
			found = &leave[i]
		}
	}
	return found, nil
}
