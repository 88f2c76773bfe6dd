package districts

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
)

// withOwnPast adapts a district file's calendar for a district that is merged into the file's district. The merged
// district uses the new calendar from the merger on, but keeps its own earlier closures and worked days. For example, a
// day on which a storm closed only that district stays closed, so that its cases' due dates do not move.
//
// The second result records how the calendar was built. Its Overrides.Fixed lists the dates to keep, which are
// determined at the merger and reused by later loads.
//
// The state parameter is the merged district's configuration log. If it is the log of the file's own district,
// f.calendar is returned unchanged.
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
	if f.opts.KeepsRules { // cal then includes earlier office hours, which kept.Version must exclude
		kept.Version = recorded.Version
	}
	return cal, kept, nil
}

// withOwn combines two lists of calendar days, such as closures, for a district that is merged into another. The shared
// parameter is the successor's list, and the own parameter is the merged district's list. The result is a new slice. It
// has the days in shared for which isOwn is false, followed by the days in own for which isOwn is true.
func withOwn[T any](shared, own []T, isOwn func(T) bool) []T {
	days := slices.DeleteFunc(slices.Clone(shared), isOwn)
	for _, day := range own {
		if isOwn(day) {
			days = append(days, day)
		}
	}
	return days
}
