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

// addHabits adds the units of a district in which a habit, a pattern over many cases, was found in the period. It also
// excludes from praise each of those units.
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
		return o.findInOffices(ctx, surveyed)
	})
	if errors.Is(err, store.ErrCorrupt) {
		// readLog leaves out the journals with a lost or altered entry, but one that passes that check may still be
		// unreadable. That must not make the whole overview fail.
		family.IsOmitted = true
		return nil
	}
	if err != nil {
		return errmap.Wrap(err)
	}

	for i := range found {
		o.blamed[found[i].Unit] = true
	}
	for _, unit := range surveyed.habits(found) {
		family.Units = append(family.Units, unit)
		for _, f := range unit.Findings {
			if !slices.Contains(family.Indicators, f.Title) {
				family.Indicators = append(family.Indicators, f.Title)
			}
		}
	}
	return nil
}

// findInOffices returns the findings about offices that a report on the survey's period has, and the number of entries
// that it has read.
func (c *call) findInOffices(ctx context.Context, s *survey) (found []finding.OfficeFinding, entries int, err error) {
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
	return s.Offices, entries, nil
}

// habits describes some findings by unit.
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
