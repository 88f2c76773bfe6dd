package tenant

import (
	"context"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure/source"
)

// keptOverlay is how a district's file described its calendar. It is the value of [kv.Overlay].
type keptOverlay struct {
	// Version is that of the resulting calendar.
	Version string `json:"version"`
	// Name is that of the base calendar. Base is set if it came from beside the file.
	Name    string           `json:"name"`
	Base    *calendar.Data   `json:"base,omitempty"`
	Overlay calendar.Overlay `json:"overlay"`
}

func (r *Registry) keepOverlay(ctx context.Context, district string, kept keptOverlay) error {
	return r.replaceItems(ctx, district, kv.Overlay.JSON("", kept))
}

// overlayOf returns what the calendar in force was made of.
func (r *Registry) overlayOf(ctx context.Context, s *register.State) (kept keptOverlay, err error) {
	value, err := kv.Overlay.Bytes(ctx, r.Store, s.District, "")
	if err != nil {
		return kept, Wrap(err)
	}
	if json.Unmarshal(value, &kept) == nil && kept.Version == s.LatestCalendar().Version() {
		return kept, nil
	}
	return r.deriveOverlay(s.District, s.LatestCalendar()), nil
}

// deriveOverlay is overlayOf for a district whose note is missing or stale. The overlay is what the
// calendar has beyond its base. If the base is unknown, the whole calendar serves as one.
func (r *Registry) deriveOverlay(district string, cal *calendar.Calendar) keptOverlay {
	d := cal.Data()
	d.Name = strings.TrimSuffix(d.Name, "+"+district)
	kept := keptOverlay{Version: cal.Version(), Name: d.Name, Base: &d, Overlay: calendar.Overlay{District: district}}
	if r.config.Calendars == nil {
		return kept
	}
	configured, err := r.config.Calendars(d.Name)
	if err != nil {
		return kept
	}
	base, o := configured.Data(), &kept.Overlay
	kept.Base, o.Announced = nil, notIn(base.Provisional, d.Provisional)
	if !reflect.DeepEqual(d.Sessions, base.Sessions) {
		o.Sessions = d.Sessions
	}
	if announced, err := configured.Overlay(calendar.Overlay{Announced: o.Announced}); err == nil {
		base = announced.Data()
	}
	o.Closures, o.Worked = notIn(d.Closures, base.Closures), notIn(d.Worked, base.Worked)
	return kept
}

// notIn returns the items of list that others lacks.
func notIn[T any](list, others []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool {
		return slices.ContainsFunc(others, func(o T) bool { return reflect.DeepEqual(x, o) })
	})
}

// loadCalendar returns the calendar of a district file, and what it is made of. The base is the adopted
// one, which may be nil; else the one beside the file; else one of that name that was beside an earlier
// file; else that of Config.Calendars.
func (r *Registry) loadCalendar(
	ctx context.Context, f *organisation.File, local source.Lookup, adopted *calendar.Data,
) (_ *calendar.Calendar, kept keptOverlay, err error) {
	if adopted != nil {
		return overlaid(adopted, f.Overlay())
	}
	if state := r.Node.Districts.Cached(f.District); state != nil && state.LatestCalendar() != nil {
		if kept, err = r.overlayOf(ctx, state); err != nil {
			return nil, kept, err
		}
	}
	find, isOwn := r.config.Calendars, kept.Base != nil && kept.Name == f.Calendar
	if isOwn {
		find = func(string) (*calendar.Calendar, error) { return calendar.New(*kept.Base) }
	}
	if local != nil {
		if b, err := local(f.Calendar); err == nil && source.KindOf(b) == source.KindCalendar {
			find, isOwn = func(name string) (*calendar.Calendar, error) { return source.Calendar(name+".yaml", b) }, true
		}
	}
	if find == nil {
		return nil, kept, errs.New(errs.ErrInvalid, "không có bộ lịch nào", "no calendars are configured").
			WithHint("đặt Config.Calendars", "set Config.Calendars")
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

// Rebased returns a ward's calendar with another base under its own hours and closures.
func (r *Registry) Rebased(ctx context.Context, district *register.State, data *calendar.Data) (_ *calendar.Calendar, kept keptOverlay, err error) {
	if kept, err = r.overlayOf(ctx, district); err != nil {
		return nil, kept, err
	}
	return overlaid(data, kept.Overlay)
}

// overlaid returns a base calendar with a ward's overlay, and what it is made of.
func overlaid(base *calendar.Data, o calendar.Overlay) (*calendar.Calendar, keptOverlay, error) {
	cal, err := calendar.New(*base)
	if err == nil {
		cal, err = cal.Overlay(o)
	}
	if err != nil {
		return nil, keptOverlay{}, errs.Invalid(err)
	}
	return cal, keptOverlay{Version: cal.Version(), Name: base.Name, Base: base, Overlay: o}, nil
}

// adoptedCalendar returns the base calendar that a file's ward has adopted, or nil. It warns if the file
// names another calendar, or has a later edition beside it.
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
		warnings = append(warnings, file.Warning("calendar", i18n.Textf(
			"lịch «%s» đã được áp dụng và vẫn giữ nguyên; muốn dùng lịch hay bản khác thì phải áp dụng nó",
			"calendar «%s» was adopted and stays in force; another calendar or edition must be adopted, too", CalendarEdition(*base))))
	}
	return base, warnings
}

// BaseName returns the name of the calendar on which a ward's calendar is based.
func BaseName(d calendar.Data) string {
	name, _, _ := strings.Cut(d.Name, "+")
	return name
}

// CalendarEdition returns "name@edition" of a base calendar, or of the base of a ward's.
func CalendarEdition(d calendar.Data) string { return BaseName(d) + "@" + d.Edition }
