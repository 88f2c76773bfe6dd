package report

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// addPatterns adds the units of a district in which a habit, a pattern over many cases, was found in the period. It also
// excludes from praise each of those units.
func (o *overview) addPatterns(ctx context.Context, district string) error {
	family := o.doc.Family(finding.OfficePatterns)
	surveyed, err := o.newSurvey(ctx, o.described[district], &finding.Survey{})
	if err != nil {
		return err
	}
	from, to := o.bounds(district)
	surveyed.From = from
	surveyed.To = calendar.Earliest(to, o.At) // the current period has not ended yet

	found, err := o.findOrReuse(ctx, district, surveyed)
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
	family.Units = surveyed.patterns(found)
	return nil
}

// patternsTTL is how long the habits of a busy district are kept, because its log is too costly to read at every call.
const patternsTTL = 15 * time.Minute

// keptPatterns are the findings about a district's offices, as of readAt. Calls share them, so they must not be changed.
type keptPatterns struct {
	found  []finding.OfficeFinding
	period view.Period
	readAt time.Time
}

// findOrReuse is findInOffices with a cache, which an overview of the past does not use.
func (o *overview) findOrReuse(ctx context.Context, district string, s *survey) ([]finding.OfficeFinding, error) {
	shared := cache.Shared[string, keptPatterns](&o.Today.Node.Caches)
	last, ok := shared.Get(district)
	// Without Abs, a value would outlast patternsTTL after the clock is set back.
	isCurrent := ok && last.period == o.doc.Period && o.At.Sub(last.readAt).Abs() < patternsTTL
	if isCurrent && !o.isOfPast() {
		return last.found, nil
	}

	found, entries, err := o.findInOffices(ctx, s)
	if err != nil {
		return nil, err
	}
	if entries > maxFreshReads && !o.isOfPast() {
		shared.Put(district, keptPatterns{found: found, period: o.doc.Period, readAt: o.At})
	}
	return found, nil
}

// findInOffices returns the findings about offices that a report on the survey's period has, and the number of entries
// that it has read.
func (c *call) findInOffices(ctx context.Context, s *survey) (found []finding.OfficeFinding, entries int, err error) {
	addEntry := func(id uuid.UUID, entry *journal.Entry) error {
		entries++
		return s.Add(id.String(), entry)
	}

	lineage := append([]*configlog.State{s.District.ConfigLog}, s.Continued...)
	for _, state := range lineage {
		s.Survey.ConfigLog = surveyedConfigLog{State: state, survey: s}
		if err := c.readLog(ctx, logQueryOf(s, state.District), addEntry); err != nil {
			return nil, 0, err
		}
		if err := s.Finish(); err != nil {
			return nil, 0, err
		}
	}
	return s.Offices, entries, nil
}

// patterns describes some findings by unit.
func (s *survey) patterns(found []finding.OfficeFinding) []UnitPatterns {
	var units []UnitPatterns
	for _, f := range found {
		i := indexOrLen(units, func(u UnitPatterns) bool { return u.Unit == f.Unit })
		if i == len(units) {
			units = append(units, UnitPatterns{DistrictTitle: s.Title(), Unit: f.Unit, UnitTitle: s.unitTitleAtEnd(f.Unit)})
		}
		units[i].Findings = append(units[i].Findings, s.officeFinding(&f))
	}
	return units
}
