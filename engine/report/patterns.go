package report

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/lib/cache"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// addPatterns searches the overview's period for suspicious patterns across many cases of a district, such as handling
// easy cases first. It adds the findings to o.doc.Families, grouped by unit. It also records those units in o.blamed,
// so that the overview does not praise them.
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
		// Most damaged journals are detected and skipped, but some damage shows only during the search. Omit these
		// findings rather than fail the whole overview.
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

// patternsTTL is how long the findings about patterns across a busy district's cases are cached. Such a district's log
// is too costly to read for every overview.
const patternsTTL = 15 * time.Minute

// cachedPatterns is a cache entry. It holds the findings about patterns across a district's cases for one period, as
// computed at readAt. Entries are shared between calls, so they must not be modified.
type cachedPatterns struct {
	found  []finding.OfficeFinding
	period view.Period
	readAt time.Time
}

// findOrReuse returns the suspicious patterns across a district's cases in the overview's period, such as handling easy
// cases first. The search can be slow, so its result is cached for patternsTTL if it read more than maxFreshReads
// journal entries. The cache describes the present, so an overview of a past time bypasses it.
func (o *overview) findOrReuse(ctx context.Context, district string, s *survey) ([]finding.OfficeFinding, error) {
	shared := cache.Shared[string, cachedPatterns](&o.Today.Node.Caches)
	last, ok := shared.Get(district)
	// Without Abs, a cache entry would outlast patternsTTL after the system clock is set back.
	isCurrent := ok && last.period == o.doc.Period && o.At.Sub(last.readAt).Abs() < patternsTTL
	if isCurrent && !o.isOfPast() {
		return last.found, nil
	}

	found, entries, err := o.findInOffices(ctx, s)
	if err != nil {
		return nil, err
	}
	if entries > maxFreshReads && !o.isOfPast() {
		shared.Put(district, cachedPatterns{found: found, period: o.doc.Period, readAt: o.At})
	}
	return found, nil
}

// findInOffices searches for suspicious patterns across many cases, such as a unit that handles easy cases first. The
// survey specifies the district and the period. The search also covers the districts that were merged into that
// district. It returns the findings and the number of journal entries that it read.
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

// patterns converts findings about patterns across cases to their display form, and groups them by unit. The units are
// in order of first appearance.
func (s *survey) patterns(found []finding.OfficeFinding) []UnitPatterns {
	var units []UnitPatterns
	for _, f := range found {
		i := indexOrLen(units, func(u UnitPatterns) bool { return u.Unit == f.Unit })
		if i == len(units) {
			units = append(units, UnitPatterns{
				DistrictTitle: s.Title(), Unit: f.Unit, UnitTitle: s.unitTitleAtEnd(f.Unit),
			})
		}
		units[i].Findings = append(units[i].Findings, s.officeFinding(&f))
	}
	return units
}
