package districts

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/procedure/source"
)

// maxHolidayShift is how many days a proposed day off may lie from the one that replaces it.
const maxHolidayShift = 7

// fixedHolidayYears is how many years in a row a holiday must fall on one date for that date to count as fixed.
const fixedHolidayYears = 4

// checkAnnounced refuses a file that announces a year without its holidays. An announcement settles their dates, but
// abolishes none. A year that the district has announced already gets only a warning, so that its file still loads, and
// a holiday that was indeed abolished can be removed afterwards.
func (svc *Service) checkAnnounced(file *checkedFile, local source.Lookup, adopted *calendar.Data) error {
	if len(file.Announced) == 0 {
		return nil
	}

	base, err := svc.baseCalendar(file, local, adopted)
	if err != nil {
		return err
	}

	var inForce *calendar.Calendar
	if state := svc.Node.ConfigLogs.Cached(file.District); state != nil {
		inForce = state.LatestCalendar()
	}

	moved, dropped := changedHolidays(base, file.Overrides())
	if inForce != nil { // only the load that moves a day warns of it
		moved = slices.DeleteFunc(moved, func(date calendar.Date) bool { return len(inForce.Hours(date)) > 0 })
	}
	if len(moved) > 0 {
		message := i18n.T("these proposed days off become working days: %s; check them against the announcement",
			joinDates(moved))
		file.warnings = append(file.warnings, file.Warning("announced", message))
	}
	if len(dropped) == 0 {
		return nil
	}

	message := i18n.T("the announced days off replace the proposed ones, but the list lacks %s; list every day off of the year, including the statutory holidays",
		joinDates(dropped))
	diag := file.Warning("announced", message)
	if file.opts.plannedFor == 0 { // a scheduled file was accepted when it was scheduled
		diag.Warning = inForce != nil && !slices.ContainsFunc(dropped, inForce.Provisional)
	}
	file.warnings = append(file.warnings, diag)
	return errmap.WrapFileError(file.warnings.Err())
}

// changedHolidays returns the proposed days off that an announcement turns into working days. A day is moved if its
// date is not fixed and a new day off nearby stands for it alone. Otherwise it is dropped.
func changedHolidays(base *calendar.Data, own calendar.Overrides) (moved, dropped []calendar.Date) {
	proposed, announced := daysOff(base, base.Closures), daysOff(base, own.Closures)
	isProposed := func(date calendar.Date) bool { return slices.Contains(proposed, date) }
	spare := slices.DeleteFunc(slices.Clone(announced), isProposed)

	for _, date := range proposed {
		isSuperseded := slices.Contains(base.Provisional, date.Year()) && slices.Contains(own.Announced, date.Year())
		if !isSuperseded || slices.Contains(announced, date) {
			continue
		}

		i := slices.IndexFunc(spare, func(d calendar.Date) bool { return max(d-date, date-d) <= maxHolidayShift })
		if i < 0 || isFixedHoliday(base, date) {
			dropped = append(dropped, date)
			continue
		}
		moved = append(moved, date)
		spare = slices.Delete(spare, i, i+1)
	}
	return moved, dropped
}

// daysOff returns the days of the base's working week that the closures close entirely, in ascending order.
func daysOff(base *calendar.Data, closures []calendar.Closure) (dates []calendar.Date) {
	for _, closure := range closures {
		isOpen := func(s calendar.Sessions) bool { return len(s.Hours) > 0 && s.Days.Has(closure.Date.Weekday()) }
		if len(closure.Hours) == 0 && slices.ContainsFunc(base.Sessions, isOpen) {
			dates = append(dates, closure.Date)
		}
	}
	slices.Sort(dates)
	return slices.Compact(dates)
}

// isFixedHoliday reports whether the base closes the same day of the same month in each of its last years.
func isFixedHoliday(base *calendar.Data, date calendar.Date) bool {
	_, month, day := date.Civil()
	for back := range fixedHolidayYears {
		same := calendar.DateOf(base.To.Year()-back, month, day)
		if !slices.ContainsFunc(base.Closures, func(c calendar.Closure) bool { return c.Date == same }) {
			return false
		}
	}
	return true
}

func joinDates(dates []calendar.Date) string {
	var texts []string
	for _, date := range dates {
		texts = append(texts, date.String())
	}
	return strings.Join(texts, ", ")
}
