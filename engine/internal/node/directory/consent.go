package directory

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/register"
)

// RegisterReader returns the register of a district. It is [Registers.Refresh] if a commit will rest on the result, and
// [Registers.Recent] in a query.
type RegisterReader func(ctx context.Context, district string) (*register.State, error)

// ConsentedFrom returns the first instant, not before from, at which a district accepts the request of another for an
// opinion. It must have the unit that is asked, and must name a district of the asker's lineage in its answers, or
// belong to that lineage itself. It returns zero if there is no such instant yet.
func (read RegisterReader) ConsentedFrom(
	ctx context.Context, asker string, req *casefile.ChildRequest, from time.Time,
) (time.Time, error) {
	asked, err := read(ctx, req.District)
	if errors.Is(err, ErrNoDistrict) { // it may be created later, so the request waits instead of failing
		return time.Time{}, nil
	}
	if err != nil {
		return time.Time{}, err
	}
	if asked.HasLeft() { // it has moved to another database, and takes no cases here
		return time.Time{}, nil
	}

	// A district that continues the asker works on its cases, so consent that is given to it counts too.
	successors, err := read.successorsOf(ctx, asker)
	if err != nil {
		return time.Time{}, err
	}

	// The answer can change only when one of these registers does, so only those instants are tried.
	registers := append([]*register.State{asked}, successors...)
	for at := AfterLastRecord(asked, from); !at.IsZero(); at = afterNextChange(registers, at) {
		org := asked.Timeline.At(at)
		lineage := lineageAt(successors, at)
		isOfLineage := func(district string) bool { return slices.Contains(lineage, district) }

		// The request may name a unit that has been dissolved since, whose successor then stands for it.
		hasUnit := org.Unit(org.CurrentUnit(req.Unit)) != nil
		if hasUnit && (isOfLineage(req.District) || slices.ContainsFunc(org.Answers(), isOfLineage)) {
			return at, nil
		}
	}
	return time.Time{}, nil
}

// AskersOf returns the askers of a child that a case of the district parent requests, and that opens at an instant.
func (read RegisterReader) AskersOf(
	ctx context.Context, parent string, req *casefile.ChildRequest, at time.Time,
) ([]string, error) {
	if len(req.Askers) == 0 {
		return nil, nil
	}

	successors, err := read.successorsOf(ctx, req.District)
	if err != nil {
		return nil, err
	}
	return req.AskersIn(lineageAt(successors, at), parent), nil
}

// successorsOf returns the register of a district, followed by those of the districts that have continued it in turn.
// The list ends before a district that this store lacks, such as one that is kept in another database, because its
// register cannot be read here. It also ends before one that is in the list already, or the walk would never end.
func (read RegisterReader) successorsOf(ctx context.Context, district string) ([]*register.State, error) {
	var states []*register.State
	for district != "" {
		isCycle := slices.ContainsFunc(states, func(s *register.State) bool { return s.District == district })
		if isCycle {
			break
		}

		state, err := read(ctx, district)
		if errors.Is(err, ErrNoDistrict) {
			break
		}
		if err != nil {
			return nil, err
		}
		states = append(states, state)
		district = state.Timeline.Latest().ContinuedBy()
	}
	return states, nil
}

// lineageAt returns the districts of a lineage at an instant, given the result of successorsOf. It may repeat some.
func lineageAt(successors []*register.State, at time.Time) (districts []string) {
	for _, state := range successors {
		org := state.Timeline.At(at)
		districts = append(districts, state.District)
		districts = append(districts, org.Continues()...)
		if org.ContinuedBy() == "" {
			break
		}
	}
	return districts
}

// afterNextChange returns the first instant after at from which any of the registers says something else, or zero.
func afterNextChange(registers []*register.State, at time.Time) (first time.Time) {
	for _, state := range registers {
		next := state.Timeline.NextChange(at)
		if !next.IsZero() {
			first = calendar.Sooner(first, next.Add(calendar.Tick))
		}
	}
	return first
}
