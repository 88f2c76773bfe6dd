package report

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// logMargin is how far beyond a period its part of a log is read, because entries are not strictly in the order of
// their times.
const logMargin = 48 * time.Hour

// addHabits adds the units of a district in which a habit was found in the period.
func (o *overview) addHabits(ctx context.Context, district string) error {
	family := o.doc.Family(finding.OfficeHabits)
	if o.isOfManyDistricts() {
		family.IsOmitted = true
		return nil
	}
	s, err := o.newSurvey(ctx, o.described[district], &finding.Survey{})
	if err != nil {
		return err
	}
	from, to := o.bounds(district)
	s.From, s.To = from, calendar.Sooner(to, o.At)
	found, err := readOrReuse(o, district, true, func() ([]finding.OfficeFinding, int, error) {
		return o.findHabits(ctx, s)
	})
	if errors.Is(err, store.ErrCorrupt) {
		family.IsOmitted = true
		return nil
	}
	if err != nil {
		return tenant.Wrap(err)
	}
	for _, unit := range s.Habits(found) {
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

// findHabits returns the habits that a report on the survey's period finds, and the number of entries that it has read.
// Habits are judged afresh in each quarter, so it skips the log before the period's first quarter.
func (c *call) findHabits(ctx context.Context, s *describe.Survey) (found []finding.OfficeFinding, entries int, err error) {
	cal := s.Calendar()
	first, _, _ := view.QuarterOf(cal.DateOf(s.From)).Dates()
	part := store.Span{From: cal.Midnight(first).Add(-logMargin), Until: s.To.Add(logMargin)}
	for _, state := range append([]*register.State{s.District.Register}, s.Continued...) {
		s.Survey.Register = surveyedRegister{State: state, survey: s}
		err := c.readEntries(ctx, c.partOfLog(ctx, state.District, part), false, func(id uuid.UUID, e *casefile.Entry) error {
			entries++
			return s.Add(id.String(), e)
		})
		if err != nil {
			return nil, 0, err
		}
		if err := s.Finish(); err != nil {
			return nil, 0, err
		}
	}
	for _, f := range s.Offices {
		if describe.IsHabit(f) {
			found = append(found, f)
		}
	}
	return found, entries, nil
}

// partOfLog yields the records of a log in a span of time. The first record of an older case is preceded by its earlier
// ones, so that each journal starts with its opening.
func (c *call) partOfLog(ctx context.Context, log string, span store.Span) iter.Seq2[store.Record, error] {
	return func(yield func(store.Record, error) bool) {
		start, startErr := c.positionAt(ctx, log, span.From)
		end, endErr := c.positionAt(ctx, log, span.Until)
		if err := cmp.Or(startErr, endErr); err != nil {
			yield(store.Record{}, err)
			return
		}
		seen := map[uuid.UUID]bool{}
		for rec, err := range c.Registry.Store.Log(ctx, log, start) {
			if rec.Position > end {
				return
			}
			if err == nil && rec.Seq > 1 && !seen[rec.Case] {
				for earlier, err := range c.Registry.Store.Journal(ctx, log, rec.Case, 0) {
					if earlier.Seq >= rec.Seq {
						break
					}
					if !yield(earlier, err) {
						return
					}
				}
			}
			seen[rec.Case] = true
			if !yield(rec, err) {
				return
			}
		}
	}
}

// positionAt returns the position of the last command that an officer gave before a time, by a binary search. For a time
// in the future, it returns a position beyond any log.
func (c *call) positionAt(ctx context.Context, log string, at time.Time) (int64, error) {
	if at.After(c.At) {
		return math.MaxInt64, nil
	}
	progress, err := c.Registry.Node.Progress(ctx, log)
	if err != nil || len(progress) == 0 {
		return 0, err
	}
	low, high := int64(0), progress[0].End
	for low < high {
		middle := low + (high-low)/2
		next, err := c.nextCommandTime(ctx, log, middle)
		if err != nil {
			return 0, err
		}
		if !next.IsZero() && next.Before(at) {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, nil
}

// nextCommandTime returns the time of an officer's first entry after a position, or zero. The entries of timers would
// not do, because they may be written long after their time.
func (c *call) nextCommandTime(ctx context.Context, log string, after int64) (time.Time, error) {
	for rec, err := range c.Registry.Store.Log(ctx, log, after) {
		if err != nil {
			return time.Time{}, err
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil || entry.ByOfficer() {
			return entry.At, err
		}
	}
	return time.Time{}, nil
}
