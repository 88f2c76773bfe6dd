package report

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// addPatterns searches the overview's period for suspicious patterns across many cases of a district, such as handling
// easy cases first. It adds the findings to o.doc.Families, grouped by unit. It also records those units in o.blamed,
// so that the overview does not praise them.
func (o *overview) addPatterns(ctx context.Context, district string) error {
	family := o.doc.Family(finding.OfficePatterns)
	surveyed, err := o.newSurvey(ctx, o.described[district], &finding.Survey{OnlyOffices: true})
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

const (
	// patternsTTL is how long the findings about patterns across a busy district's cases are reused, although the
	// district has changed. Such a district's log is too costly to read for every overview.
	patternsTTL = 15 * time.Minute
	// maxCachedPatterns is the capacity of the cache of those findings, in pairs of district and period.
	maxCachedPatterns = 1000
)

type patternsKey struct {
	district string
	period   view.Period
}

// cachedPatterns is a cache entry. It holds the findings about patterns across a district's cases for one period, as
// computed at readAt. Entries are shared between calls, so they must not be modified.
type cachedPatterns struct {
	found  []finding.OfficeFinding
	readAt time.Time
	isBusy bool     // the search read more than maxFreshReads journal entries
	ends   []logEnd // where the logs ended; nil if the findings must not be taken for exact
}

// logEnd says how many entries a district's log and its configuration log have, and how many more a query has added in
// memory.
type logEnd struct {
	log, configLog int64
	projected      int
}

// findOrReuse returns the suspicious patterns across a district's cases in the overview's period, such as handling easy
// cases first. The search can be slow, so its result is reused until the district changes, and in a busy district for
// at least patternsTTL. The cache describes the present, so an overview of a past time bypasses it.
func (o *overview) findOrReuse(ctx context.Context, district string, s *survey) ([]finding.OfficeFinding, error) {
	if o.isOfPast() {
		found, _, err := o.findInOffices(ctx, s)
		return found, err
	}

	shared := o.call.sharedCache[patternsKey, cachedPatterns](maxCachedPatterns)
	key := patternsKey{district, o.doc.Period}
	ends, err := o.logEnds(ctx, district)
	if err != nil {
		return nil, err
	}
	last, _ := shared.Get(key)
	// Without Abs, a cache entry would outlast patternsTTL after the system clock is set back.
	isRecent := last.isBusy && o.At.Sub(last.readAt).Abs() < patternsTTL
	if isRecent || (ends != nil && slices.Equal(ends, last.ends)) {
		return last.found, nil
	}

	found, entries, err := o.findInOffices(ctx, s)
	if err != nil {
		return nil, err
	}
	if damaged, _ := o.DamagedCases(); len(damaged) > 0 { // a repair changes no log's length
		ends = nil
	}
	shared.Put(key, cachedPatterns{found: found, readAt: o.At, isBusy: entries > maxFreshReads, ends: ends}, 1)
	return found, nil
}

// logEnds returns the ends of the logs of a district and of the districts that were merged into it. It returns nil if
// one of them has an entry that is too recent for the overview.
func (o *overview) logEnds(ctx context.Context, district string) (ends []logEnd, err error) {
	logs, err := o.Districts.Logs(ctx, district)
	if err != nil {
		return nil, err
	}
	heads, err := o.Store.Districts(ctx, logs...)
	if err != nil {
		return nil, err
	}

	for _, head := range heads {
		projected, err := o.List.Projected(ctx, head.Name)
		if err != nil || head.Last.After(o.At) {
			return nil, err
		}
		ends = append(ends, logEnd{log: head.Log, configLog: head.ConfigLog, projected: len(projected)})
	}
	return ends, nil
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
		i := presenter.IndexOrLen(units, func(u UnitPatterns) bool { return u.Unit == f.Unit })
		if i == len(units) {
			units = append(units, UnitPatterns{
				DistrictTitle: s.Title(), Unit: f.Unit, UnitTitle: s.unitTitleAtEnd(f.Unit),
			})
		}
		units[i].Findings = append(units[i].Findings, s.officeFinding(&f))
	}
	return units
}
