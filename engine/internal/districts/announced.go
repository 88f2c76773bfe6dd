package districts

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/procedure/source"
)

// maxHolidayShift is how many days a proposed day off may lie from the nearest announced one.
const maxHolidayShift = 7

// checkAnnounced refuses a file that announces a year without its holidays. An announcement settles their dates, but
// abolishes none. A year that the district has announced already gets only a warning, so that its file still loads, and
// a holiday that was indeed abolished can be removed afterwards.
func (svc *Service) checkAnnounced(file *checkedFile, local source.Lookup, adopted *calendar.Data) error {
	if len(file.Announced) == 0 {
		return nil
	}

	base := adopted
	if file.standard != nil {
		base = file.standard.base
	}
	if base == nil {
		named, _, err := svc.findBaseCalendar(file.File, local)
		if err != nil {
			return err
		}
		base = new(named.Data())
	}

	dropped := droppedHolidays(base, file.Overrides())
	if len(dropped) == 0 {
		return nil
	}
	var dates []string
	for _, date := range dropped {
		dates = append(dates, date.String())
	}
	message := i18n.T("«announced» drops the holidays that are proposed for its years, and «closures» has no day off on or near %s; list every day off of those years, or enter them on the year's page under Admin",
		strings.Join(dates, ", "))

	fault := file.Warning("announced", message)
	if file.opts.plannedFor == 0 { // a scheduled file was accepted when it was scheduled
		state := svc.Node.Registers.Cached(file.District)
		exists := state != nil && state.LatestCalendar() != nil
		fault.Warning = exists && !slices.ContainsFunc(dropped, state.LatestCalendar().Provisional)
	}
	file.warnings = append(file.warnings, fault)
	return errmap.WrapFileError(file.warnings.Err())
}

// droppedHolidays returns the days off that a base calendar proposes, and that an announcement neither keeps nor moves.
func droppedHolidays(base *calendar.Data, own calendar.Overrides) (dropped []calendar.Date) {
	for _, proposed := range base.Closures {
		year := proposed.Date.Year()
		isSuperseded := slices.Contains(base.Provisional, year) && slices.Contains(own.Announced, year)
		isNear := func(closure calendar.Closure) bool {
			return max(closure.Date-proposed.Date, proposed.Date-closure.Date) <= maxHolidayShift
		}
		if isSuperseded && !slices.ContainsFunc(own.Closures, isNear) {
			dropped = append(dropped, proposed.Date)
		}
	}
	return dropped
}
