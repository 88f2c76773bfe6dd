package districtconfig

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// maxHolidayShift is the maximum number of days by which a holiday can move between a calendar's provisional date and
// the officially announced date. An announced day off that is further away is treated as a different holiday.
const maxHolidayShift = 7

// fixedHolidayYears is how many years in a row a holiday must fall on one date for that date to count as fixed.
const fixedHolidayYears = 4

// checkAnnounced validates a district file that lists the official days off for a year. Such a list replaces the
// provisional days off in the shared calendar, so a forgotten holiday would silently become a working day.
//
// A missing holiday is an error the first time that the district loads a list for that year. Later it is only a
// warning, so that an abolished holiday can be removed. A holiday that seems to have moved also causes a warning.
// Warnings are added to file.warnings.
//
// local and adopted are passed to baseCalendar, which finds the shared calendar.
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
	if inForce != nil { // warn only on the load that first moves the day
		moved = slices.DeleteFunc(moved, func(date calendar.Date) bool { return len(inForce.Hours(date)) > 0 })
	}
	if len(moved) > 0 {
		message := i18n.T("this file turns these provisional days off into working days: %s; check them against the official announcement of holidays",
			joinDates(moved))
		file.warnings = append(file.warnings, file.Warning("announced", message))
	}
	if len(dropped) == 0 {
		return nil
	}

	message := i18n.T("the announced days off replace the proposed ones, but the list lacks %s; list every day off of the year, including the statutory holidays",
		joinDates(dropped))
	diag := file.Warning("announced", message)
	// Make this an error if it is the district's first list for the year. The exception is a file that was scheduled
	// for a later date (plannedFor), because it has already been accepted.
	if file.opts.plannedFor == 0 {
		diag.Warning = inForce != nil && !slices.ContainsFunc(dropped, inForce.Provisional)
	}
	file.warnings = append(file.warnings, diag)
	return errmap.WrapFileError(file.warnings.Err())
}

// changedHolidays compares a shared calendar's provisional days off with the official list in a district's overrides.
// It returns the provisional days that are missing from the official list, in two groups:
//
//   - A day has moved if the list has a replacement: a new day off within maxHolidayShift days. Each replacement is
//     used only once. A holiday with a fixed date cannot move.
//   - Any other missing day has been dropped, perhaps by mistake.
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

// daysOff returns the dates of the closures that last a whole day, in ascending order. It omits dates that are weekly
// days off in the base calendar anyway, such as Sundays.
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

// isFixedHoliday reports whether a holiday falls on the same day and month every year, unlike a lunar holiday. It
// assumes so if the calendar is closed on that day and month in each of the last fixedHolidayYears years that it
// covers.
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
