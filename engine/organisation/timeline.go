package organisation

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// ErrOrder means that a change would take effect before one that is already recorded.
var ErrOrder = errors.New("recorded out of order")

// Timeline is the organisation of one district through time. It is immutable and safe
// for concurrent use, and a nil Timeline is empty. With returns a longer one that shares
// whatever did not change.
type Timeline struct {
	moments []moment // ascending by instant and by position
	facts   []Fact   // as of the last moment
}

type moment struct {
	at   time.Time
	view *View
	// isIdle is set if the records changed nothing but the position.
	isIdle bool
}

// emptyView is the view before the first record.
var emptyView = new(View)

// At returns the view as of the last record strictly before a given time, so a change recorded at
// exactly that time does not count yet. It never returns nil.
func (t *Timeline) At(instant time.Time) *View {
	if n := t.countBefore(instant); n > 0 {
		return t.moments[n-1].view
	}
	return emptyView
}

// NextChange returns the time of the first [Timeline.With] at or after from, or zero if there is
// none.
func (t *Timeline) NextChange(from time.Time) time.Time {
	for n := t.countBefore(from); t != nil && n < len(t.moments); n++ {
		if !t.moments[n].isIdle {
			return t.moments[n].at
		}
	}
	return time.Time{}
}

// countBefore returns the number of moments strictly before an instant.
func (t *Timeline) countBefore(instant time.Time) int {
	if t == nil {
		return 0
	}
	if n := len(t.moments); n == 0 || t.moments[n-1].at.Before(instant) {
		return n // most calls ask about the present
	}
	n, _ := slices.BinarySearchFunc(t.moments, instant, func(m moment, at time.Time) int { return m.at.Compare(at) })
	return n
}

// HasServedSince reports whether an officer serves now, and no record after a given time left them
// without a post.
func (t *Timeline) HasServedSince(officer string, since time.Time) bool {
	if !t.Latest().IsServing(officer) {
		return false
	}
	later := t.moments[t.countBefore(since.Add(time.Microsecond)):]
	return !slices.ContainsFunc(later, func(m moment) bool { return !m.view.IsServing(officer) })
}

// Latest returns the view after the last record, whatever its time.
func (t *Timeline) Latest() *View {
	if t == nil || len(t.moments) == 0 {
		return emptyView
	}
	return t.moments[len(t.moments)-1].view
}

// Unit returns the latest version of a unit, even a dissolved one, or nil if it never
// existed.
func (t *Timeline) Unit(id string) *Unit {
	if t == nil {
		return nil
	}
	return lastUnit(t.moments, id)
}

// UnitAt is like [Timeline.Unit], but considers only the records strictly before a given time.
func (t *Timeline) UnitAt(id string, instant time.Time) *Unit {
	if t == nil {
		return nil
	}
	return lastUnit(t.moments[:t.countBefore(instant)], id)
}

func lastUnit(moments []moment, id string) *Unit {
	for _, m := range slices.Backward(moments) {
		if u := m.view.Unit(id); u != nil {
			return u
		}
	}
	return nil
}

// FormerUnits returns the last version of each dissolved unit, sorted by id.
func (t *Timeline) FormerUnits() []Unit {
	if t == nil {
		return nil
	}
	latest := t.Latest()
	compareID := func(unit Unit, id string) int { return strings.Compare(unit.ID, id) }

	// Going backwards meets the last version of each unit first.
	var former, justRead []Unit
	for _, m := range slices.Backward(t.moments) {
		units := m.view.resolved
		if len(units) > 0 && len(justRead) > 0 && &units[0] == &justRead[0] {
			continue // this view shares its units with the one just read
		}
		justRead = units

		for _, unit := range units {
			at, isKnown := slices.BinarySearchFunc(former, unit.ID, compareID)
			if !isKnown && latest.Unit(unit.ID) == nil {
				former = slices.Insert(former, at, unit)
			}
		}
	}
	return former
}

// Facts returns the facts after the last record, sorted.
func (t *Timeline) Facts() []Fact {
	if t == nil {
		return nil
	}
	return t.facts
}

// Preview returns the units, bindings and other facts that would be in force after a file was
// recorded. The file must have passed Check.
func (t *Timeline) Preview(f *File) (*View, error) {
	v := t.Latest()
	return v.with(v.position, v.zone, t.DiffFile(f))
}

// With returns a new timeline with changes recorded at a given time. position is the register
// position of the last change, and zone that of the calendar in force. It returns ErrOrder if the
// time is before the last record's or the position does not grow, and a *ChangeError for the first
// change that is malformed or removes a fact that does not exist.
func (t *Timeline) With(position int64, at time.Time, zone calendar.Zone, changes []Fact) (*Timeline, error) {
	var moments []moment
	if t != nil {
		moments = t.moments
	}
	if len(moments) > 0 {
		last := moments[len(moments)-1]
		if at.Before(last.at) || position <= last.view.position {
			return nil, ErrOrder
		}
	}

	view, err := t.Latest().with(position, zone, changes)
	if err != nil {
		return nil, err
	}

	// Clip makes append copy, so that two timelines that extend t do not overwrite each other.
	return &Timeline{
		moments: append(slices.Clip(moments), moment{at: at, view: view}),
		facts:   applyChanges(t.Facts(), changes),
	}, nil
}

// WithPosition is [Timeline.With] for records that do not change the organisation: only the
// position moves, and [Timeline.NextChange] skips them. They must come after the last record.
func (t *Timeline) WithPosition(position int64, at time.Time) *Timeline {
	var moments []moment
	if t != nil {
		moments = t.moments
	}
	view := *t.Latest()
	view.position = position
	return &Timeline{moments: append(slices.Clip(moments), moment{at: at, view: &view, isIdle: true}), facts: t.Facts()}
}

// DiffFile returns the changes that recording a file makes. The file must have passed Check.
func (t *Timeline) DiffFile(f *File) []Fact {
	return slices.DeleteFunc(Diff(t.Facts(), f.Facts()), func(change Fact) bool { return change.Kind == AdoptionFact })
}

// Versions returns the versions of a procedure that the district has run, in that order. 0 stands
// for a time after the first in which it ran none.
func (t *Timeline) Versions(procedure string) []int {
	if t == nil {
		return nil
	}
	return t.versionsIn(procedure, len(t.moments))
}

// VersionsBefore is Versions as of a given time. Its last element is the version in force then.
func (t *Timeline) VersionsBefore(procedure string, instant time.Time) []int {
	return t.versionsIn(procedure, t.countBefore(instant))
}

// versionsIn is Versions for the first n moments.
func (t *Timeline) versionsIn(procedure string, n int) (versions []int) {
	last := 0
	for i := range n {
		if m := &t.moments[i]; !m.isIdle && m.view.Version(procedure) != last {
			last = m.view.Version(procedure)
			versions = append(versions, last)
		}
	}
	return versions
}
