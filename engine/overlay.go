package engine

import (
	"context"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/kv"
	"github.com/motcua/motcua/engine/internal/register"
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

func (e *Engine) keepOverlay(ctx context.Context, district string, kept keptOverlay) error {
	return e.replaceNotes(ctx, district, kv.Overlay.JSON("", kept))
}

// overlayOf returns what the calendar in force was made of.
func (e *Engine) overlayOf(ctx context.Context, s *register.State) (kept keptOverlay, err error) {
	value, err := kv.Overlay.Bytes(ctx, e.store, s.District, "")
	if err != nil {
		return kept, wrap(err)
	}
	if json.Unmarshal(value, &kept) == nil && kept.Version == s.LatestCalendar().Version() {
		return kept, nil
	}
	return e.deriveOverlay(s.District, s.LatestCalendar()), nil
}

// deriveOverlay is overlayOf for a district whose note is missing or stale. The overlay is what the
// calendar has beyond its base. If the base is unknown, the whole calendar serves as one.
func (e *Engine) deriveOverlay(district string, cal *calendar.Calendar) keptOverlay {
	d := cal.Data()
	d.Name = strings.TrimSuffix(d.Name, "+"+district)
	kept := keptOverlay{Version: cal.Version(), Name: d.Name, Base: &d, Overlay: calendar.Overlay{District: district}}
	if e.config.Calendars == nil {
		return kept
	}
	configured, err := e.config.Calendars(d.Name)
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
