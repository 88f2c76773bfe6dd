package districts

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/store"
)

// IsShorter reports whether a calendar lacks days that the current one covers. No time limit can be counted on those
// days, so cases would lose their due dates.
func IsShorter(next, current calendar.Data) bool {
	return next.From > current.From || next.To < current.To
}

// RangeText says why no shorter calendar can replace the current one.
func RangeText(current calendar.Data, zone calendar.Zone) i18n.Text {
	return i18n.T("the calendar must still cover %s to %s, or cases would lose their due dates; extend it, or enter a year's holidays under «closures» in the district's file",
		zone.FormatDate(current.From), zone.FormatDate(current.To))
}

// HasCases reports whether any case, even a closed one, counts on a district's calendar: in its lineage or, for a
// province, in a member. A district that does not answer may be such a member.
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
				logs = appendNew(logs, meta.District)
			}
		}
	}

	heads, err := svc.Store.Districts(ctx, logs...)
	return slices.ContainsFunc(heads, func(head store.District) bool { return head.Log > 0 }), errmap.Wrap(err)
}

// ShorterFollowsText says why a calendar cannot be lengthened before a scheduled one.
func ShorterFollowsText(scheduled calendar.Data) i18n.Text {
	return i18n.T("the shorter calendar «%s» is scheduled to replace this one; withdraw it first",
		CalendarEdition(scheduled))
}

// rangeObjection says how a file's calendar would make a district lose days, now or later, or returns the zero Text.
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

// checkRange refuses a file whose calendar is shorter than one on which cases of its lineage count, or adds days that a
// scheduled calendar would take away again. A file that yields keeps the base calendar in force.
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

		if file.standard != nil { // a member has no choice of calendar
			return file.refusal("province", why)
		}
		if err := file.conflict("calendar", why); err != nil {
			return err
		}
		if err := o.keepDays(file, new(state.LatestCalendar().Data())); err != nil { // this range is longer
			return err
		}
		if err := o.service.keepBaseCalendar(file, state); err != nil {
			return err
		}
	}
	return errmap.Wrap(o.err)
}

// keepBaseCalendar lays a file's own hours and days off over the base calendar of a register. If that base is no longer
// available, or they do not fit it, the whole calendar stays as it is.
func (svc *Service) keepBaseCalendar(file *checkedFile, state *configlog.State) (err error) {
	file.calendar = state.LatestCalendar()
	file.overrides, err = overridesOf(state)
	if err != nil {
		return err
	}

	if cal := svc.onBaseInForce(state, file.overrides.Name, file.Overrides()); cal != nil {
		file.calendar = cal
		file.overrides.Version = cal.Version()
		file.overrides.Overrides = file.Overrides()
		return nil
	}
	file.SessionsFrom = 0
	file.warnOfKept("calendar", i18n.T("the file's own hours and days off are not applied either; correct the calendar"))
	return nil
}

// onBaseInForce returns the base calendar of a register with other overrides, or nil if it cannot be built.
func (svc *Service) onBaseInForce(state *configlog.State, name string, overrides calendar.Overrides) *calendar.Calendar {
	base, _, err := svc.findBaseCalendar(&organisation.File{District: state.District, Calendar: name}, nil)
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
