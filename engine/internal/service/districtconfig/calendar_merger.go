package districtconfig

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
)

// withOwnPast returns the calendar for a district that is merged into f.District. The absorbed district uses f.calendar
// from the merger on, but keeps its own earlier closures and extra working days. For example, a day on which a storm
// closed only that district stays closed, so that its cases' due dates do not move.
//
// state is the absorbed district's configuration. If withOwnPast is called for f.District itself, it returns f.calendar
// unchanged.
//
// The second result records how the calendar was built. It lists the preserved dates in Overrides.Fixed, so that later
// loads preserve the same ones.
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

// withOwn combines two lists of calendar days, such as closures, in a new slice. It removes the days that satisfy isOwn
// from shared, and adds those that satisfy it from own. This lets a district keep some of its own days when it takes on
// another district's calendar in a merger.
func withOwn[T any](shared, own []T, isOwn func(T) bool) []T {
	days := slices.DeleteFunc(slices.Clone(shared), isOwn)
	for _, day := range own {
		if isOwn(day) {
			days = append(days, day)
		}
	}
	return days
}
