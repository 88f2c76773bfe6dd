package report

import (
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// addHabits adds the units of a district in which a habit was found in the period, and excludes them from praise.
func (o *overview) addHabits(ctx context.Context, district string) error {
	family := o.doc.Family(finding.OfficeHabits)
	// Finding habits reads a district's log, which costs too much to do for each of many districts.
	if o.isOfManyDistricts() {
		family.IsOmitted = true
		return nil
	}

	surveyed, err := o.newSurvey(ctx, o.described[district], &finding.Survey{})
	if err != nil {
		return err
	}
	from, to := o.bounds(district)
	surveyed.From = from
	surveyed.To = calendar.Sooner(to, o.At) // the current period has not ended yet

	// Even one district's log is too costly to read at every call if the district is busy.
	const mayLag = true
	found, err := readOrReuse(o, district, mayLag, func() ([]finding.OfficeFinding, int, error) {
		return o.findHabits(ctx, surveyed)
	})
	if errors.Is(err, store.ErrCorrupt) {
		// One damaged journal must not make the whole overview fail.
		family.IsOmitted = true
		return nil
	}
	if err != nil {
		return errmap.Wrap(err)
	}

	for _, unit := range surveyed.habits(found) {
		family.Units = append(family.Units, unit)
		o.blamed[unit.Unit] = true
		for _, f := range unit.Findings {
			if !slices.Contains(family.Indicators, f.Title) {
				family.Indicators = append(family.Indicators, f.Title)
			}
		}
	}
	return nil
}

// findHabits returns the habits that a report on the survey's period finds, and the number of entries that it has
// read.
func (c *call) findHabits(ctx context.Context, s *survey) (found []finding.OfficeFinding, entries int, err error) {
	addEntry := func(id uuid.UUID, entry *casefile.Entry) error {
		entries++
		return s.Add(id.String(), entry)
	}

	lineage := append([]*register.State{s.District.Register}, s.Continued...)
	for _, state := range lineage {
		s.Survey.Register = surveyedRegister{State: state, survey: s}
		if err := c.readLog(ctx, logQueryOf(s, state.District), addEntry); err != nil {
			return nil, 0, err
		}
		if err := s.Finish(); err != nil {
			return nil, 0, err
		}
	}

	// The survey also finds single acts of an office, which the overview does not show.
	for _, f := range s.Offices {
		if isHabit(f) {
			found = append(found, f)
		}
	}
	return found, entries, nil
}

// isHabit reports whether a finding about an office concerns its habits, rather than one act.
func isHabit(f finding.OfficeFinding) bool { return f.CasesOf == "" }

// habits describes findings about habits by unit. Those about the whole district have a group of their own.
func (s *survey) habits(found []finding.OfficeFinding) []UnitHabits {
	var units []UnitHabits
	for _, f := range found {
		i := indexOrLen(units, func(u UnitHabits) bool { return u.Unit == f.Unit })
		if i == len(units) {
			units = append(units, UnitHabits{DistrictTitle: s.Title(), Unit: f.Unit, UnitTitle: s.unitTitleAtEnd(f.Unit)})
		}
		units[i].Findings = append(units[i].Findings, s.officeFinding(&f))
	}
	return units
}
