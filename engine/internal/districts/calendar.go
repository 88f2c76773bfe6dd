package districts

import (
	"context"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// RebasedCalendar returns the calendar that a district would have with data as the base under its own hours and closures,
// and the description of that calendar. It writes nothing. If the two do not make a valid calendar, the error is
// ErrInvalid.
//
// Releases before 0.3.0 counted counter hours as working time. A district that still has such a calendar keeps it
// if data is the base that it already has.
func (svc *Service) RebasedCalendar(ctx context.Context, district *register.State, data *calendar.Data) (_ *calendar.Calendar, kept keptOverlay, err error) {
	if kept, err = svc.overlayOf(ctx, district); err != nil {
		return nil, kept, err
	}
	cal, rebased, err := overlaid(data, kept.Overlay)
	if err != nil {
		return nil, rebased, err
	}
	if inForce := district.LatestCalendar(); isUnsplit(inForce, cal, kept.Overlay.Sessions) {
		return inForce, rebased, nil
	}
	return cal, rebased, nil
}

// isUnsplit reports whether old is cal, except that all of the district's sessions are working time.
func isUnsplit(old, cal *calendar.Calendar, sessions []calendar.Sessions) bool {
	d := cal.Data()
	if len(d.Counter) == 0 {
		return false
	}
	d.Sessions = sessions
	d.Counter = nil
	return jsonOf(&d) == old.JSON()
}

// BaseCalendarName returns the name of the calendar on which a district's calendar is based.
func BaseCalendarName(d calendar.Data) string {
	name, _, _ := strings.Cut(d.Name, "+")
	return name
}

// CalendarEdition returns "name@edition" for a base calendar, or for the base of a district's calendar.
func CalendarEdition(d calendar.Data) string { return BaseCalendarName(d) + "@" + d.Edition }

// keptOverlay is how a district's file described its calendar: as a base calendar and an overlay of the district's
// own hours and closures. The register holds it as JSON.
type keptOverlay struct {
	// Version is the version of the resulting calendar.
	Version string `json:"version"`
	// Name is the name of the base calendar. Base is nil if that calendar was adopted, or comes from Config.Calendars.
	Name    string           `json:"name"`
	Base    *calendar.Data   `json:"base,omitempty"`
	Overlay calendar.Overlay `json:"overlay"`
}

// overlayOf returns the description of the latest calendar in a register.
func (svc *Service) overlayOf(ctx context.Context, s *register.State) (kept keptOverlay, err error) {
	if recorded := s.LatestOverlay(); recorded != "" {
		err := json.Unmarshal([]byte(recorded), &kept)
		return kept, errmap.Wrap(err)
	}
	value, err := kv.Overlay.Bytes(ctx, svc.Store, s.District, "")
	if err != nil {
		return kept, errmap.Wrap(err)
	}
	if json.Unmarshal(value, &kept) == nil && svc.reproduces(kept, s.LatestCalendar()) {
		return kept, nil
	}
	return svc.deriveOverlay(s.District, s.LatestCalendar(), adoptedBase(s)), nil
}

// adoptedBase returns the base calendar that a district has adopted, or nil.
func adoptedBase(s *register.State) *calendar.Data {
	if a := s.Timeline.Adoption(organisation.BaseCalendar); a != nil {
		return a.Calendar
	}
	return nil
}

// reproduces reports whether a description that an earlier release stored outside the register gives the recorded
// calendar. If the edition of its base is no longer available, the overlay must add nothing to that calendar.
func (svc *Service) reproduces(kept keptOverlay, recorded *calendar.Calendar) bool {
	base := recorded.Data()
	base.Name = BaseCalendarName(base)
	if kept.Version != recorded.Version() || kept.Name != base.Name {
		return false
	}
	if kept.Base != nil {
		base = *kept.Base
	} else if svc.config.Calendars != nil {
		configured, err := svc.config.Calendars(kept.Name)
		if err == nil && configured.Data().Edition == base.Edition {
			base = configured.Data()
		}
	}
	cal, _, err := overlaid(&base, kept.Overlay)
	return err == nil && (cal.Version() == recorded.Version() || isUnsplit(recorded, cal, kept.Overlay.Sessions))
}

// deriveOverlay is overlayOf for a calendar whose description is not stored. The overlay is what the calendar has
// beyond its base, which is own or, if that is nil, comes from Config.Calendars. If the base is unknown, the whole
// calendar serves as the base.
//
// The same hours can be written in several ways. The overlay takes the first of the spellings that gives the hours of
// the calendar, if one does.
func (svc *Service) deriveOverlay(district string, cal *calendar.Calendar, own *calendar.Data, spellings ...[]calendar.Sessions) keptOverlay {
	d := cal.Data()
	d.Name = strings.TrimSuffix(d.Name, "+"+district)
	kept := keptOverlay{Version: cal.Version(), Name: d.Name, Base: &d, Overlay: calendar.Overlay{District: district}}
	find := svc.config.Calendars
	if own != nil && own.Name == d.Name {
		find = func(string) (*calendar.Calendar, error) { return calendar.New(*own) }
	}
	if find == nil {
		return kept
	}
	configured, err := find(d.Name)
	if err != nil {
		return kept
	}
	base, o := configured.Data(), &kept.Overlay
	kept.Base = nil
	o.Announced = notIn(base.Provisional, d.Provisional)
	o.Sessions = ownSessions(d, configured, spellings)
	if announced, err := configured.Overlay(calendar.Overlay{Announced: o.Announced}); err == nil {
		base = announced.Data()
	}
	o.Closures = notIn(d.Closures, base.Closures)
	o.Worked = notIn(d.Worked, base.Worked)
	return kept
}

// ownSessions returns the sessions that a district's file must have to get the working time and the counter hours of d
// from a base calendar. It prefers the given spellings.
func ownSessions(d calendar.Data, base *calendar.Calendar, spellings [][]calendar.Sessions) []calendar.Sessions {
	for _, sessions := range spellings {
		cal, err := base.Overlay(calendar.Overlay{Sessions: sessions})
		if err == nil && reflect.DeepEqual(cal.Data().Sessions, d.Sessions) && reflect.DeepEqual(cal.Data().Counter, d.Counter) {
			return sessions
		}
	}
	if reflect.DeepEqual(d.Sessions, base.Data().Sessions) {
		return d.Counter
	}
	return slices.Concat(d.Sessions, d.Counter)
}

// counterWarnings tells the author of a file that the counter hours of its calendar are not working time.
func counterWarnings(file source.DistrictFile, cal *calendar.Calendar) source.Faults {
	var days calendar.Weekdays
	for _, s := range cal.Data().Counter {
		if len(s.Hours) > 0 {
			days |= s.Days
		}
	}
	if days == 0 {
		return nil
	}
	note := i18n.T("the hours on «%s» are counter hours: applicants see them, but they do not count towards time limits", days)
	return source.Faults{file.Warning("sessions", note)}
}

// notIn returns the elements of list that are not in others.
func notIn[T any](list, others []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool {
		return slices.ContainsFunc(others, func(o T) bool { return reflect.DeepEqual(x, o) })
	})
}

// loadCalendar returns the calendar of a district file, and its description. The base calendar is the first of
// these that exists:
//
//   - adopted, which may be nil;
//   - the calendar beside the file;
//   - a calendar of the same name that was beside an earlier file;
//   - the calendar from Config.Calendars.
func (svc *Service) loadCalendar(
	ctx context.Context, f *organisation.File, local source.Lookup, adopted *calendar.Data,
) (_ *calendar.Calendar, kept keptOverlay, err error) {
	if adopted != nil {
		return overlaid(adopted, f.Overlay())
	}
	if state := svc.Node.Registers.Cached(f.District); state != nil && state.LatestCalendar() != nil {
		if kept, err = svc.overlayOf(ctx, state); err != nil {
			return nil, kept, err
		}
	}
	find := svc.config.Calendars
	isOwn := kept.Base != nil && kept.Name == f.Calendar
	if isOwn {
		find = func(string) (*calendar.Calendar, error) { return calendar.New(*kept.Base) }
	}
	if local != nil {
		if b, err := local(f.Calendar); err == nil && source.KindOf(b) == source.KindCalendar {
			find = func(name string) (*calendar.Calendar, error) { return source.Calendar(name+".yaml", b) }
			isOwn = true
		}
	}
	if find == nil {
		return nil, kept, errs.New(errs.ErrInvalid, "no calendars are configured").
			WithHint("set Config.Calendars")
	}
	base, err := find(f.Calendar)
	if err != nil {
		return nil, kept, errs.Invalid(err)
	}
	cal, err := base.Overlay(f.Overlay())
	if err != nil {
		return nil, kept, errs.Invalid(err)
	}
	if kept = (keptOverlay{Version: cal.Version(), Name: f.Calendar, Overlay: f.Overlay()}); isOwn {
		kept.Base = new(base.Data())
	}
	return cal, kept, nil
}

// overlaid returns an adopted base calendar with a district's overlay, and the description of the result.
func overlaid(base *calendar.Data, o calendar.Overlay) (*calendar.Calendar, keptOverlay, error) {
	cal, err := calendar.New(*base)
	if err != nil {
		return nil, keptOverlay{}, errs.Invalid(err)
	}
	cal, err = cal.Overlay(o)
	if err != nil {
		return nil, keptOverlay{}, errs.Invalid(err)
	}
	return cal, keptOverlay{Version: cal.Version(), Name: base.Name, Overlay: o}, nil
}

// adoptedCalendar returns the base calendar that a file's district has adopted, or nil. It warns if the file names
// another calendar, or has a later edition beside it.
func adoptedCalendar(file source.DistrictFile, local source.Lookup) (base *calendar.Data, warnings source.Faults) {
	if base = file.Inherited[organisation.BaseCalendar].Calendar; base == nil {
		return nil, nil
	}
	var named *calendar.Calendar
	if local != nil {
		if b, err := local(file.Calendar); err == nil && source.KindOf(b) == source.KindCalendar {
			named, _ = source.Calendar(file.Calendar, b)
		}
	}
	if file.Calendar != base.Name || named != nil && named.Data().Edition >= base.Edition && named.JSON() != jsonOf(base) {
		warnings = append(warnings, file.Warning("calendar", i18n.T("calendar «%s» was adopted and stays in force; another calendar or edition must be adopted, too", CalendarEdition(*base))))
	}
	return base, warnings
}
