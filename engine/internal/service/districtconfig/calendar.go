package districtconfig

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// standardCalendar returns the calendar that a district would have after switching to the shared calendar
// adoption.Calendar. The district's own hours and closures are applied on top of the shared calendar. The second result
// records the shared calendar and these overrides. If adoption.Calendar is nil, the district's current calendar is
// returned.
//
// New office hours start at the first midnight at or after adoption.From. Earlier days keep their old hours.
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

// asBase converts a province's calendar into a base calendar, to which each member district adds its own hours and
// closures.
func asBase(standard *calendar.Calendar) *calendar.Data {
	base := standard.Data()
	base.Name = BaseCalendarName(base)
	return &base
}

// copiedCalendar derives a district's calendar, given the district's configuration and its province's calendar. It
// applies the district's own hours and closures on top of the province's calendar. The second result records the
// province's calendar and these overrides.
//
// If the province changes its office hours, the district's hours change from the same date. A district that sets its
// own hours keeps them, but they count as working time only on the days of the week that the province works.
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

// withOwnHours returns a province's calendar with a member district's own office hours applied. A calendar holds both
// the current weekly hours and those of earlier periods, and all of them are overridden. If the district has no hours
// of its own, the calendar is returned unchanged.
func withOwnHours(base calendar.Data, own []calendar.Sessions) (calendar.Data, error) {
	if len(own) == 0 {
		return base, nil
	}

	base.Earlier = slices.Clone(base.Earlier)
	periods := []*[]calendar.Sessions{&base.Sessions}
	for i := range base.Earlier {
		periods = append(periods, &base.Earlier[i].Sessions)
	}

	week := base // a scratch copy, without the settings that may conflict with an earlier period's hours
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

// hoursChange returns the first day on which a calendar's new office hours apply. For an immediate change, that is the
// first day that has not begun yet. For example, a change at 10:00 on Monday applies from Tuesday.
//
// For a change that was scheduled in advance, pass its date as plannedFor, which is otherwise 0. The hours then apply
// from that date, even if the change is recorded after that day has begun.
func hoursChange(cal *calendar.Calendar, plannedFor calendar.Date, now time.Time) configlog.HoursChange {
	if plannedFor != 0 {
		return configlog.HoursChange{From: plannedFor}
	}
	// A change at exactly midnight applies from the day that begins then.
	return configlog.HoursChange{From: cal.DateOf(now.Add(-calendar.Tick)) + 1}
}

// keepEarlierHours returns cal with a district's past office hours preserved, so that new hours do not alter the
// working time that has already elapsed. Days before change.From keep the hours that are recorded in the district's
// configuration (state).
//
// Districts that have been merged each have their own past hours, so call it for each of them. Any error is an
// ErrInvalid.
func keepEarlierHours(
	state *configlog.State, cal *calendar.Calendar, change configlog.HoursChange,
) (*calendar.Calendar, error) {
	dated, err := change.Apply(state.LatestCalendar(), cal)
	if err != nil {
		return nil, errs.Invalid(err)
	}
	return dated, nil
}

// calendarFor returns the calendar that a district gets if the district file f is loaded now. The second result records
// the base calendar and overrides from which it was built. The state parameter is the configuration of the district to
// update: the file's own district, or one that is merged into it.
//
// New office hours normally start on the date in f.SessionsFrom, or else when the file takes effect. Earlier days keep
// their old hours.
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

// BaseCalendarName returns the name of the shared calendar on which a district's calendar is based. A calendar with a
// district's own changes is named after its base, followed by "+" and a suffix, so the result is the part before any
// "+".
func BaseCalendarName(d calendar.Data) string {
	name, _, _ := strings.Cut(d.Name, "+")
	return name
}

// CalendarEdition identifies a shared calendar, such as the national one, as "name@edition". If d is a district's own
// calendar, the result identifies the shared calendar on which d is based.
func CalendarEdition(d calendar.Data) string { return BaseCalendarName(d) + "@" + d.Edition }

// keptOverrides records how a district's calendar was built: from a shared base calendar, plus the district's own hours
// and closures. It is stored as JSON in the configuration log, so that the same overrides can be applied to a new base.
type keptOverrides struct {
	// Version identifies the calendar that the base and the overrides produce. The district's calendar also keeps its
	// past office hours, which this version does not cover.
	Version string `json:"version"`
	// Name is the name of the base calendar, and Base is its content. The content is stored only if the calendar came
	// with a district file, or from the district's province. Otherwise Base is nil.
	Name      string             `json:"name"`
	Base      *calendar.Data     `json:"base,omitempty"`
	Overrides calendar.Overrides `json:"overlay"`
}

// overridesOf returns the base calendar and overrides from which a district's latest calendar was built, as recorded in
// its configuration log.
func overridesOf(s *configlog.State) (kept keptOverrides, err error) {
	err = json.Unmarshal([]byte(s.LatestOverrides()), &kept)
	return kept, errmap.Unreadable(err)
}

// SharedClosures returns the days off in a district's latest calendar, without those that the district added itself.
func SharedClosures(state *configlog.State) ([]calendar.Closure, error) {
	kept, err := overridesOf(state)
	if err != nil {
		return nil, err
	}
	closures := slices.Clone(state.LatestCalendar().Data().Closures)
	return slices.DeleteFunc(closures, func(c calendar.Closure) bool {
		return slices.ContainsFunc(kept.Overrides.Closures, func(own calendar.Closure) bool { return own.Date == c.Date })
	}), nil
}

// IsBasedOn reports whether a district's latest calendar was built from base and the district's own hours and closures.
func IsBasedOn(state *configlog.State, base *calendar.Calendar) bool {
	kept, err := overridesOf(state)
	if err != nil {
		return false
	}
	cal, err := base.WithOverrides(kept.Overrides)
	return err == nil && cal.Version() == kept.Version
}

// counterWarnings returns a warning if a district file gives opening hours for a weekly day off, such as Saturday
// morning. Applicants see these hours, but they do not count towards time limits, which the file's author may not
// expect.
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

	note := i18n.Rewordable("on “%s” only the desk is open: applicants see these opening hours, but the hours do not count towards time limits", days)
	return source.Diagnostics{file.Warning("sessions", note)}
}

// loadCalendar builds a district's calendar from its configuration file, by applying the file's office hours and
// closures to a base calendar. The second result records the base and these overrides.
//
// If the district has adopted a base calendar without editing its file, pass that calendar as adopted. Otherwise pass
// nil, and the base is the calendar that the file names; see findBaseCalendar. local reads any calendar file that was
// supplied with the configuration.
func (svc *Service) loadCalendar(
	file *checkedFile, local source.Lookup, adopted *calendar.Data,
) (*calendar.Calendar, keptOverrides, error) {
	if adopted != nil { // a file cannot undo an adoption; see overruledCalendar for the warning
		return withOverrides(adopted, file.Overrides())
	}

	base, isOwn, err := svc.findBaseCalendar(file.File, local, file.opts.IsStart)
	if err != nil {
		return nil, keptOverrides{}, err
	}
	cal, err := base.WithOverrides(file.Overrides())
	if err != nil {
		return nil, keptOverrides{}, errs.Invalid(err)
	}

	kept := keptOverrides{Version: cal.Version(), Name: file.Calendar, Overrides: file.Overrides()}
	if isOwn { // store the content, because a later district file may come without the calendar file
		kept.Base = new(base.Data())
	}
	return cal, kept, nil
}

// baseCalendar returns the calendar to which a district file adds its own hours and closures. It uses the first of
// these that applies:
//
//   - the province's calendar, if the district follows its province's configuration;
//   - adopted, if not nil, which is a calendar that the district adopted without editing its file;
//   - the calendar that the file names.
//
// local reads the files that came with the district file.
func (svc *Service) baseCalendar(
	file *checkedFile, local source.Lookup, adopted *calendar.Data,
) (*calendar.Data, error) {
	if file.standard != nil {
		return file.standard.base, nil
	}
	if adopted != nil {
		return adopted, nil
	}

	named, _, err := svc.findBaseCalendar(file.File, local, file.opts.IsStart)
	if err != nil {
		return nil, err
	}
	return new(named.Data()), nil
}

// findBaseCalendar returns the shared calendar that a district file names as its base. It tries, in order:
//
//   - the files that came with the district file, which local reads;
//   - a calendar that came with an earlier district file;
//   - Config.Calendars.
//
// The isOwn result is true for the first two sources. isStart means that the file is one of a program's own. Such a
// program states its calendar at every start, so Config.Calendars then comes before the calendar of an earlier file.
func (svc *Service) findBaseCalendar(
	file *organisation.File, local source.Lookup, isStart bool,
) (base *calendar.Calendar, isOwn bool, err error) {
	var earlier keptOverrides
	// Find out which base calendar the district has used so far. A new district has none. For any other district,
	// checkFile has already cached the configuration log.
	if state := svc.Node.ConfigLogs.Cached(file.District); state != nil && state.LatestCalendar() != nil {
		earlier, err = overridesOf(state)
		if err != nil {
			return nil, false, err
		}
	}

	text, isBeside := calendarBeside(file.Calendar, local)
	if isStart && !isBeside && svc.config.Calendars != nil {
		if shared, err := svc.config.Calendars(file.Calendar); err == nil {
			return shared, false, nil
		}
	}

	wasBeside := earlier.Base != nil && earlier.Name == file.Calendar
	switch {
	case isBeside:
		base, err = source.Calendar(file.Calendar+".yaml", text)
	case wasBeside:
		base, err = calendar.New(*earlier.Base)
	case svc.config.Calendars != nil:
		base, err = svc.config.Calendars(file.Calendar)
	default:
		return nil, false, errs.New(errs.ErrInvalid, "there is no calendar “%s” among the files; add its file to Config.Files, or set Config.Calendars to procedures.Calendar",
			file.Calendar)
	}
	if err != nil {
		return nil, false, errs.Invalid(err)
	}
	return base, isBeside || wasBeside, nil
}

// calendarBeside returns the text of the named calendar file, if it was supplied together with a district file. The
// given Lookup reads the supplied files, and may be nil. A file that cannot be read, or is not a calendar, counts as
// not found.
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

// withOverrides applies a district's own hours and closures to a base calendar, and returns the resulting calendar. The
// second result records the overrides and the base's name, for storing in the configuration log.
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

// overruledCalendar warns the author of a district file that the file's calendar will be ignored. A district can adopt
// a calendar from the catalogue, and that choice takes precedence over the file. base is the adopted calendar, or nil
// if there is none. local reads the files that came with the district file.
//
// There is a warning if the file names another calendar, or comes with a modified or newer copy of the adopted one.
func overruledCalendar(
	file source.DistrictFile, local source.Lookup, base *calendar.Data,
) (warnings source.Diagnostics) {
	if base == nil {
		return nil
	}

	var beside *calendar.Calendar
	if text, found := calendarBeside(file.Calendar, local); found {
		beside, _ = source.Calendar(file.Calendar, text) // this calendar will not be used, so its errors do not matter
	}

	// A copy of an older edition needs no warning, because the adoption was meant to replace it.
	namesAnother := file.Calendar != base.Name
	bringsUpdate := beside != nil && beside.Data().Edition >= base.Edition && beside.JSON() != jsonOf(base)
	if namesAnother || bringsUpdate {
		edition := CalendarEdition(*base)
		note := i18n.T("calendar “%s” was adopted from the catalogue, and this file cannot replace it; to use another calendar or edition, adopt that calendar from the catalogue", edition)
		warning := file.Warning("calendar", note)
		warning.Cause = CauseKept
		warnings = append(warnings, warning)
	}
	return warnings
}
