package districtconfig

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
)

// IsShorter reports whether the next calendar starts later or ends earlier than the current calendar. Time limits
// cannot be counted outside a calendar's date range, so switching to a shorter calendar could leave cases without due
// dates.
func IsShorter(next, current calendar.Data) bool {
	return next.From > current.From || next.To < current.To
}

// RangeText returns the message for refusing a new calendar that does not cover the whole date range of the current
// calendar.
func RangeText(current calendar.Data, zone calendar.Zone) i18n.Text {
	return i18n.T("the calendar must still cover %s to %s, or cases would lose their due dates; to add holidays, list them under “closures” in the district's file instead; to replace the calendar, widen “from” and “to” in its file, and list every holiday of those years there",
		zone.FormatDate(current.From), zone.FormatDate(current.To))
}

// HasCases reports whether any case, open or closed, depends on a district's calendar. Callers use it to decide whether
// the calendar's date range may be shortened.
//
// The cases of districts that were merged into this district count too. For a province, so do the cases of its member
// districts, which copy its calendar. If any district is unreachable, the result for a province is true, because the
// unreachable district might be a member.
func (svc *Service) HasCases(ctx context.Context, district *configlog.State) (bool, error) {
	org := district.Timeline.Latest()
	logs := append([]string{district.District}, org.Continues()...)
	if org.Wards() != nil {
		reachable, err := svc.Node.Districts.Logs(ctx)
		missing, err := directory.Missing(err)
		if err != nil {
			return false, errmap.Wrap(err)
		}
		if len(missing) > 0 {
			return true, nil
		}

		all, err := svc.ListMetadata(ctx, reachable)
		if err != nil {
			return false, err
		}
		for _, meta := range all {
			if meta.StandardOwner() == district.District {
				logs = AppendNew(logs, meta.District)
			}
		}
	}

	heads, err := svc.Store.Districts(ctx, logs...)
	return slices.ContainsFunc(heads, func(head store.District) bool { return head.Log > 0 }), errmap.Wrap(err)
}

// ShorterFollowsText returns the message for refusing to extend a calendar's date range when a shorter calendar is
// already scheduled to replace it.
func ShorterFollowsText(scheduled calendar.Data) i18n.Text {
	return i18n.T("calendar “%s”, which covers fewer dates, is scheduled to replace this one; cancel that scheduled change first",
		CalendarEdition(scheduled))
}

// rangeObjection checks a change to the range of dates that a district's calendar covers. The given district file has
// the new calendar. The result is the reason for refusing it, or the zero Text if its range is acceptable. There are
// two possible reasons:
//
//   - The file extends the range, but a calendar that is scheduled for later would shorten it again.
//   - The file shortens the range, and the district has cases, which could lose their due dates.
func (o *organisations) rangeObjection(file *checkedFile, district *configlog.State) (i18n.Text, error) {
	next := file.calendar.Data()
	current := district.LatestCalendar().Data()
	if addsDays := IsShorter(current, next); addsDays && file.draft != nil {
		for _, later := range district.Adoptions(configlog.BaseCalendar) {
			isScheduled := later.From.After(file.draft.Now) && !later.HasEnded(file.draft.Now)
			if isScheduled && IsShorter(*later.Calendar, next) {
				return ShorterFollowsText(*later.Calendar), nil
			}
		}
	}

	if !IsShorter(next, current) {
		return i18n.Text{}, nil
	}
	hasCases, err := o.service.HasCases(o.ctx, district)
	if err != nil || !hasCases {
		return i18n.Text{}, err
	}
	return RangeText(current, district.Zone()), nil
}

// checkRange returns an error if a district file changes the calendar's date range in a way that could leave cases
// without due dates; see rangeObjection. It checks the file's district and every district merged into it.
//
// If the file is loaded at server start or on a scheduled date, nobody is present to fix an error. checkRange then only
// adds a warning, and changes the file to keep the shared calendar that the district uses now. A member of a province
// must use the province's calendar, so its file is always refused.
func (o *organisations) checkRange(file *checkedFile) error {
	for _, district := range append([]string{file.District}, o.allContinued(file.File)...) {
		state := o.configLog(district)
		if state == nil {
			continue
		}
		why, err := o.rangeObjection(file, state)
		if err != nil {
			return err
		}
		if why.IsZero() {
			continue
		}

		if file.standard != nil { // the district must use its province's calendar, so it cannot keep its own
			return file.refusal("province", why)
		}
		if err := file.conflict("calendar", why); err != nil {
			return err
		}
		// file.conflict returns nil only if nobody is present to fix the file. Fall back to the current calendar. Also
		// keep the district's closures and extra working days throughout that calendar's range, even if the file omits
		// them.
		if err := o.keepDays(file, new(state.LatestCalendar().Data())); err != nil {
			return err
		}
		if err := o.service.keepBaseCalendar(file, state); err != nil {
			return err
		}
	}
	return errmap.Wrap(o.err)
}

// keepBaseCalendar is the fallback for a district file whose base calendar (the shared calendar that it names) cannot
// be applied. It sets file.calendar to the district's current base calendar, combined with the file's own office hours
// and days off.
//
// If that combination cannot be built, the district's whole calendar stays unchanged, and a warning is added to file.
func (svc *Service) keepBaseCalendar(file *checkedFile, state *configlog.State) (err error) {
	file.calendar = state.LatestCalendar()
	file.overrides, err = overridesOf(state)
	if err != nil {
		return err
	}

	if cal := svc.currentBaseWithOverrides(state, file.overrides.Name, file.Overrides()); cal != nil {
		file.calendar = cal
		file.overrides.Version = cal.Version()
		file.overrides.Overrides = file.Overrides()
		return nil
	}
	file.SessionsFrom = 0
	file.warnOfKept("calendar", i18n.T("the office hours and days off in this district file were not applied either; correct the calendar"))
	return nil
}

// currentBaseWithOverrides applies new overrides (a district's own office hours and days off) to the shared base
// calendar that the district uses now. It is the fallback when a district's configuration file names a base calendar
// that cannot be applied. The configuration log does not always store the current base calendar, so it is looked up by
// the given name.
//
// It returns nil unless the lookup finds the edition and date range that the district uses now. It also returns nil if
// the overrides are invalid for that calendar.
func (svc *Service) currentBaseWithOverrides(
	state *configlog.State, name string, overrides calendar.Overrides,
) *calendar.Calendar {
	base, _, err := svc.findBaseCalendar(&organisation.File{District: state.District, Calendar: name}, nil, false)
	if err != nil {
		return nil
	}
	found, current := base.Data(), state.LatestCalendar().Data()
	if found.Edition != current.Edition || found.From != current.From || found.To != current.To {
		return nil
	}

	cal, err := base.WithOverrides(overrides)
	if err != nil {
		return nil
	}
	return cal
}
