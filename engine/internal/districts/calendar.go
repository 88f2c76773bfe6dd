package districts

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// standardCalendar returns a district's calendar under an adoption, which may be zero, and its description. New hours
// apply from the start of the adoption, however late it is recorded.
func standardCalendar(state *configlog.State, adoption configlog.Adoption) (*calendar.Calendar, keptOverrides, error) {
	kept, err := overridesOf(state)
	if err != nil {
		return nil, kept, err
	}
	if adoption.Calendar == nil {
		return state.LatestCalendar(), kept, nil
	}

	cal, kept, err := withOverrides(adoption.Calendar, kept.Overrides)
	if err != nil {
		return nil, kept, err
	}
	cal, err = keepEarlierHours(state, cal, hoursChange(cal, 0, adoption.From))
	return cal, kept, err
}

// asBase returns a province's calendar as the base of a member's.
func asBase(standard *calendar.Calendar) *calendar.Data {
	base := standard.Data()
	base.Name = BaseCalendarName(base)
	return &base
}

// copiedCalendar returns a member's calendar on that of its province, and its description. It gets the province's
// changes of hours with their dates or, if it has hours of its own, the changes of the working days.
func copiedCalendar(member *configlog.State, standard *calendar.Calendar) (*calendar.Calendar, keptOverrides, error) {
	old, err := overridesOf(member)
	if err != nil {
		return nil, old, err
	}
	base := asBase(standard)
	cal, kept, err := withOverrides(base, old.Overrides)
	if err != nil {
		return nil, kept, err
	}
	kept.Base = base

	before, beforeErr := withOwnHours(*old.Base, old.Overrides.Sessions)
	after, afterErr := withOwnHours(*base, old.Overrides.Sessions)
	if err := cmp.Or(beforeErr, afterErr); err != nil {
		return nil, kept, err
	}
	data := cal.Data()
	data.Earlier = configlog.FollowHours(member.LatestCalendar().Data(), before, after)

	isTooOld := func(hours calendar.EarlierSessions) bool { return hours.Until < data.From }
	data.Earlier = slices.DeleteFunc(slices.Clone(data.Earlier), isTooOld)
	cal, err = calendar.New(data)
	return cal, kept, err
}

// withOwnHours lays a member's own hours, if it has any, over the present and the earlier hours of its province.
func withOwnHours(base calendar.Data, own []calendar.Sessions) (calendar.Data, error) {
	if len(own) == 0 {
		return base, nil
	}

	base.Earlier = slices.Clone(base.Earlier)
	periods := []*[]calendar.Sessions{&base.Sessions}
	for i := range base.Earlier {
		periods = append(periods, &base.Earlier[i].Sessions)
	}

	week := base // without what may not fit the hours of another period
	week.Earlier = nil
	week.Counter = nil
	week.Worked = nil
	for _, hours := range periods {
		week.Sessions = *hours
		cal, _, err := withOverrides(&week, calendar.Overrides{Sessions: own})
		if err != nil {
			return calendar.Data{}, err
		}
		*hours = cal.Data().Sessions
	}
	return base, nil
}

// hoursChange returns the change by which the office hours of a calendar apply from the first day that has not begun
// when it takes effect. That is on, the date for which it is scheduled, even if it is recorded some time after
// midnight. If on is 0, the calendar takes effect now.
func hoursChange(cal *calendar.Calendar, on calendar.Date, now time.Time) configlog.HoursChange {
	if on != 0 {
		return configlog.HoursChange{From: on}
	}
	return configlog.HoursChange{From: cal.DateOf(now.Add(-calendar.Tick)) + 1} // at midnight, the new day has not begun
}

// keepEarlierHours returns a calendar as a register is to record it: with the hours that the register gives the days
// before the change. Each register of a lineage has a past of its own. The error is ErrInvalid.
func keepEarlierHours(
	state *configlog.State, cal *calendar.Calendar, change configlog.HoursChange,
) (*calendar.Calendar, error) {
	dated, err := change.Apply(state.LatestCalendar(), cal)
	if err != nil {
		return nil, errs.Invalid(err)
	}
	return dated, nil
}

// calendarFor returns the calendar that the file puts in force in a register, if it is recorded now, and its
// description.
func (f *checkedFile) calendarFor(state *configlog.State, now time.Time) (*calendar.Calendar, keptOverrides, error) {
	cal, kept, err := f.withOwnPast(state, now)
	if err != nil {
		return nil, kept, err
	}

	change := hoursChange(f.calendar, cmp.Or(f.opts.On, f.opts.plannedFor), now)
	if f.SessionsFrom != 0 && !f.opts.KeepsRules {
		change = configlog.HoursChange{From: f.SessionsFrom, IsStated: true}
	}
	cal, err = keepEarlierHours(state, cal, change)
	return cal, kept, err
}

// BaseCalendarName returns the name of the calendar on which a district's calendar is based.
func BaseCalendarName(d calendar.Data) string {
	name, _, _ := strings.Cut(d.Name, "+")
	return name
}

// CalendarEdition returns "name@edition" for a base calendar, or for the base of a district's calendar.
func CalendarEdition(d calendar.Data) string { return BaseCalendarName(d) + "@" + d.Edition }

// keptOverrides is how a district's file described its calendar: as a base calendar and overrides of the district's
// own hours and closures. The register holds it as JSON.
type keptOverrides struct {
	// Version is the version of the resulting calendar, without the hours of earlier days.
	Version string `json:"version"`
	// Name is the name of the base calendar. Base is nil if that calendar was adopted, or comes from Config.Calendars.
	// In a member, it is the calendar of the province.
	Name      string             `json:"name"`
	Base      *calendar.Data     `json:"base,omitempty"`
	Overrides calendar.Overrides `json:"overlay"`
}

// overridesOf returns the description of the latest calendar in a register.
func overridesOf(s *configlog.State) (kept keptOverrides, err error) {
	err = json.Unmarshal([]byte(s.LatestOverrides()), &kept)
	return kept, errmap.Unreadable(err)
}

// counterWarnings tells the author of a file that the counter hours of its calendar are not working time.
func counterWarnings(file source.DistrictFile, cal *calendar.Calendar) source.Diagnostics {
	var days calendar.Weekdays
	for _, session := range cal.Data().Counter {
		if len(session.Hours) > 0 {
			days |= session.Days
		}
	}
	if days == 0 {
		return nil
	}

	note := i18n.Rewordable("the hours on «%s» are counter hours: applicants see them, but they do not count towards time limits", days)
	return source.Diagnostics{file.Warning("sessions", note)}
}

// loadCalendar returns the calendar of a district file, and its description. The base calendar is the first of
// these that exists:
//
//   - adopted, which may be nil;
//   - the calendar beside the file;
//   - the district's current base calendar, if it has that name and was beside an earlier file;
//   - the calendar from Config.Calendars.
func (svc *Service) loadCalendar(
	file *organisation.File, local source.Lookup, adopted *calendar.Data,
) (*calendar.Calendar, keptOverrides, error) {
	if adopted != nil { // a file cannot undo an adoption; see overruledCalendar for the warning
		return withOverrides(adopted, file.Overrides())
	}

	base, isOwn, err := svc.findBaseCalendar(file, local)
	if err != nil {
		return nil, keptOverrides{}, err
	}
	cal, err := base.WithOverrides(file.Overrides())
	if err != nil {
		return nil, keptOverrides{}, errs.Invalid(err)
	}

	kept := keptOverrides{Version: cal.Version(), Name: file.Calendar, Overrides: file.Overrides()}
	if isOwn { // a later file may come without the calendar beside it
		kept.Base = new(base.Data())
	}
	return cal, kept, nil
}

// baseCalendar returns the calendar to which a file adds its own hours and closures: that of its province, or else
// adopted, or else the one that the file names.
func (svc *Service) baseCalendar(
	file *checkedFile, local source.Lookup, adopted *calendar.Data,
) (*calendar.Data, error) {
	if file.standard != nil {
		return file.standard.base, nil
	}
	if adopted != nil {
		return adopted, nil
	}

	named, _, err := svc.findBaseCalendar(file.File, local)
	if err != nil {
		return nil, err
	}
	return new(named.Data()), nil
}

// findBaseCalendar returns the base calendar that a district file names. isOwn reports that the calendar is beside
// this file or was beside an earlier one, and so does not come from Config.Calendars.
func (svc *Service) findBaseCalendar(
	file *organisation.File, local source.Lookup,
) (base *calendar.Calendar, isOwn bool, err error) {
	var earlier keptOverrides
	// A new district has no register, and so no earlier calendar. checkFile has already read any other into the cache.
	// A district's first file records a calendar, so the second test is a precaution: without a calendar, overridesOf
	// would have nothing to decode.
	if state := svc.Node.ConfigLogs.Cached(file.District); state != nil && state.LatestCalendar() != nil {
		earlier, err = overridesOf(state)
		if err != nil {
			return nil, false, err
		}
	}

	text, isBeside := calendarBeside(file.Calendar, local)
	wasBeside := earlier.Base != nil && earlier.Name == file.Calendar
	switch {
	case isBeside:
		base, err = source.Calendar(file.Calendar+".yaml", text)
	case wasBeside:
		base, err = calendar.New(*earlier.Base)
	case svc.config.Calendars != nil:
		base, err = svc.config.Calendars(file.Calendar)
	default:
		return nil, false, errs.New(errs.ErrInvalid, "there is no calendar «%s» among the files; add its file to Config.Files, or set Config.Calendars to procedures.Calendar",
			file.Calendar)
	}
	if err != nil {
		return nil, false, errs.Invalid(err)
	}
	return base, isBeside || wasBeside, nil
}

// calendarBeside returns the text of the calendar of that name among the files beside a district file. A file that
// cannot be read, or is no calendar, counts as not found. local may be nil.
func calendarBeside(name string, local source.Lookup) (text []byte, found bool) {
	if local == nil {
		return nil, false
	}
	text, err := local(name)
	if err != nil {
		return nil, false
	}
	return text, source.KindOf(text) == source.KindCalendar
}

// withOverrides returns an adopted base calendar with a district's overrides, and the description of the result.
func withOverrides(base *calendar.Data, o calendar.Overrides) (*calendar.Calendar, keptOverrides, error) {
	cal, err := calendar.New(*base)
	if err != nil {
		return nil, keptOverrides{}, errs.Invalid(err)
	}
	cal, err = cal.WithOverrides(o)
	if err != nil {
		return nil, keptOverrides{}, errs.Invalid(err)
	}
	return cal, keptOverrides{Version: cal.Version(), Name: base.Name, Overrides: o}, nil
}

// overruledCalendar warns if a file names another calendar than the adopted one, which may be nil, or has beside it a
// calendar with other content and the same or a later edition.
func overruledCalendar(file source.DistrictFile, local source.Lookup, base *calendar.Data) (warnings source.Diagnostics) {
	if base == nil {
		return nil
	}

	var beside *calendar.Calendar
	if text, found := calendarBeside(file.Calendar, local); found {
		beside, _ = source.Calendar(file.Calendar, text) // it is not going to be used, so its faults do not matter
	}

	// The author is warned if they may expect their calendar to apply. An earlier edition beside the file is merely
	// what the adoption has replaced.
	namesAnother := file.Calendar != base.Name
	bringsUpdate := beside != nil && beside.Data().Edition >= base.Edition && beside.JSON() != jsonOf(base)
	if namesAnother || bringsUpdate {
		edition := CalendarEdition(*base)
		note := i18n.T("calendar «%s» was adopted from the catalogue and stays in force; to use another calendar or edition, adopt it instead of naming it in this file", edition)
		warning := file.Warning("calendar", note)
		warning.Cause = CauseKept
		warnings = append(warnings, warning)
	}
	return warnings
}
