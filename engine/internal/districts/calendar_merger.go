package districts

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
)

// withOwnPast returns the file's calendar for one register of its lineage, and its description. A continued district
// keeps the days on which it had differed from its successor by the time of the merger, so that its cases neither lose
// their storm nor gain that of another district.
func (f *checkedFile) withOwnPast(state *configlog.State, now time.Time) (*calendar.Calendar, keptOverrides, error) {
	if state.District == f.District {
		return f.calendar, f.overrides, nil
	}
	recorded, err := overridesOf(state)
	if err != nil {
		return nil, keptOverrides{}, err
	}

	own := state.LatestCalendar()
	days := recorded.Overrides.Fixed
	if isMerger := state.Timeline.Latest().ContinuedBy() != f.District; isMerger {
		firstShared := hoursChange(own, cmp.Or(f.opts.On, f.opts.plannedFor), now).From
		isShared := func(day calendar.Date) bool { return day >= firstShared || day < f.calendar.Data().From }
		days = slices.DeleteFunc(calendar.ChangedDays(own, f.calendar), isShared)
	}
	isOwnClosure := func(c calendar.Closure) bool { return slices.Contains(days, c.Date) }
	isOwnWorked := func(w calendar.WorkedDay) bool { return slices.Contains(days, w.Date) }

	data := f.calendar.Data()
	data.Closures = withOwn(data.Closures, own.Data().Closures, isOwnClosure)
	data.Worked = withOwn(data.Worked, own.Data().Worked, isOwnWorked)
	cal, err := calendar.New(data)
	if err != nil {
		return nil, keptOverrides{}, errs.Invalid(err)
	}

	kept := f.overrides
	kept.Overrides.Fixed = days
	kept.Overrides.Closures = withOwn(kept.Overrides.Closures, own.Data().Closures, isOwnClosure)
	kept.Overrides.Worked = withOwn(kept.Overrides.Worked, own.Data().Worked, isOwnWorked)
	kept.Version = cal.Version()
	if f.opts.KeepsRules { // the calendar then has the hours of earlier days, which that version leaves out
		kept.Version = recorded.Version
	}
	return cal, kept, nil
}

// withOwn returns the days of own that satisfy isOwn, after the days of shared that do not.
func withOwn[T any](shared, own []T, isOwn func(T) bool) []T {
	days := slices.DeleteFunc(slices.Clone(shared), isOwn)
	for _, day := range own {
		if isOwn(day) {
			days = append(days, day)
		}
	}
	return days
}
