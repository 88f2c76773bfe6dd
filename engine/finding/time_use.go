package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// TimeUse says where the working time of a case went, by the same rules as the findings about delays.
type TimeUse struct {
	// Steps has the time of each holding unit in each step, over all its visits. It includes the time of a voided
	// case that this one replaces, with the offices that were asked there.
	Steps []StepUse
	// Requests has the time of each asked office, by the id of the child case.
	Requests map[string]StepUse
	// IsLate reports that a limit of the whole case ran out.
	IsLate bool
	// Cause is the time that the responsible unit used in the steps in which it was late or, if it kept every limit,
	// in all its steps. Unless IsLate is set, that unit is the one that went furthest over a limit. Cause is nil if no
	// time was lost, or if the delay is excused or arose outside the district.
	Cause *StepUse
}

// StepUse is the working time that a unit used, and the time that it was allowed.
type StepUse struct {
	Unit          string
	IsAsked       bool // the unit had a request, and did not hold the case
	Used, Allowed time.Duration
	HasLimit      bool
	OverAt        time.Time   // when the unit went over the limit; zero if it did not
	Starts        []time.Time // when each of its periods of work began
}

// Excess returns by how much the unit went over the limit, or 0.
func (u *StepUse) Excess() time.Duration {
	if u.OverAt.IsZero() {
		return 0
	}
	return u.Used - u.Allowed
}

// TimeUseOf measures the whole history of a case.
func TimeUseOf(h *History) TimeUse {
	s := search{History: h}
	d, isLate := s.firstDelay()
	use := TimeUse{IsLate: isLate, Requests: map[string]StepUse{}}
	steps := s.timeUsed(s.stintsSinceReceipt(), time.Time{}, s.Until, nil)
	steps = slices.DeleteFunc(steps, func(t *stepTime) bool {
		wasAskedBeforeVoid := t.debt == owedByAskedOffice && t.unit != "" && t.stints[0].isInherited()
		return t.debt != owedByHolder && t.debt != owedInGap && !wasAskedBeforeVoid
	})
	for _, t := range steps {
		if t.debt == owedInGap && !isLate { // a gap is not a step, so it is a delay only if the case became late
			t.overAt = time.Time{}
		}
		use.Steps = append(use.Steps, t.use())
	}
	for i := range s.Entries {
		e := &s.Entries[i]
		for j := range e.ChildRequests {
			request := &e.ChildRequests[j]
			for _, t := range s.timeUsed([]stint{s.requestStint(e, request)}, time.Time{}, s.Until, nil) {
				use.Requests[request.ID] = t.use()
				steps = append(steps, t)
			}
		}
	}
	if !isLate {
		d.stepTime = furthestOver(steps)
	}
	if d.stepTime != nil && d.unit != "" && !d.isExcused {
		use.Cause = totalOf(d.stepTime, steps)
	}
	return use
}

// requestStint returns the period from a request to its answer, whether or not the case waited for it.
func (s *search) requestStint(asked *history.Entry, request *casefile.ChildRequest) stint {
	x := stint{debt: owedByAskedOffice, seq: asked.Seq, from: asked.At, to: s.Until}
	if final := s.FinalEntry(); final != nil {
		x.to = final.At
	}
	if child := s.Case.Child(request.ID); child != nil && !child.Open() {
		x.to = child.EndedAt
	}
	after := s.Case
	if int(asked.Seq) < len(s.Entries) {
		after = s.Entries[asked.Seq].Before
	}
	// The limit of the waiting step binds the office only if the case stayed there until the answer.
	hasMovedOn := slices.ContainsFunc(s.Entries[asked.Seq:], func(e history.Entry) bool { return e.Kind.ChangesState() && e.At.Before(x.to) })
	if after.Wait == procedure.WaitsForChild && !hasMovedOn {
		x.limit = s.visitAllowance(asked.Machine, after)
	}
	s.chargeToOffice(asked.Machine, &x, asked, request)
	return x
}

// totalOf adds up the steps of the responsible unit; see [TimeUse.Cause].
func totalOf(responsible *stepTime, steps []*stepTime) *StepUse {
	all := StepUse{Unit: responsible.unit, IsAsked: responsible.debt == owedByAskedOffice}
	late := all
	for _, t := range steps {
		if t.unit != all.Unit || (t.debt == owedByAskedOffice) != all.IsAsked {
			continue
		}
		all.Used += t.used
		if t.isOver() {
			late.Used += t.used
			late.Allowed += t.allowed
			late.HasLimit = true
			late.OverAt = calendar.Sooner(late.OverAt, t.overAt)
		}
	}
	if late.HasLimit {
		return &late
	}
	return &all
}

func (t *stepTime) use() StepUse {
	u := StepUse{
		Unit: t.unit, IsAsked: t.debt == owedByAskedOffice,
		Used: t.used, Allowed: t.allowed, HasLimit: t.hasLimit, OverAt: t.overAt,
	}
	for _, x := range t.stints {
		u.Starts = append(u.Starts, x.from)
	}
	return u
}
