package organisation

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// ErrOrder is returned by [Timeline.With] for a change whose time or position is out of order with the changes already
// recorded.
var ErrOrder = errors.New("recorded out of order")

// Timeline is the history of one district's organisation: its units, staff, role bindings and procedure versions. It is
// built from the records of the district's configuration log, and provides a [View] for any time.
//
// A Timeline is immutable and safe for concurrent use. A nil Timeline is empty. [Timeline.With] returns an extended
// timeline, which shares the unchanged data.
type Timeline struct {
	moments []moment // sorted by time and by position in the configuration log
	facts   []Fact   // the configuration after the last moment
}

// moment is one point in a [Timeline]: a time, and the view that results from the changes recorded at that time.
type moment struct {
	at   time.Time
	view *View
	// isIdle is true if the moment only advanced the log position, and left the organisation unchanged.
	isIdle bool
}

// emptyView is the view before the first record.
var emptyView = new(View)

// At returns the district's organisation as it was at the given instant. A change recorded at exactly that instant is
// not yet included. At never returns nil: before the first change, the view is empty.
func (t *Timeline) At(instant time.Time) *View {
	if n := t.countBefore(instant); n > 0 {
		return t.moments[n-1].view
	}
	return emptyView
}

// NextChange returns the time of the first change to the organisation at or after the given time. It returns the zero
// time if there is no such change.
func (t *Timeline) NextChange(from time.Time) time.Time {
	for n := t.countBefore(from); t != nil && n < len(t.moments); n++ {
		if !t.moments[n].isIdle {
			return t.moments[n].at
		}
	}
	return time.Time{}
}

// countBefore returns how many elements of t.moments have a time strictly before instant. It returns 0 for a nil
// timeline.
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

// HasServedSince reports whether an officer is currently serving (heads a unit or has a role), and has not been removed
// at any point after the given time. Sign-in uses it so that a token stays invalid even if a removed officer is later
// reappointed.
func (t *Timeline) HasServedSince(officer string, since time.Time) bool {
	if !t.Latest().IsServing(officer) {
		return false
	}
	later := t.moments[t.countBefore(since.Add(time.Microsecond)):]
	return !slices.ContainsFunc(later, func(m moment) bool { return !m.view.IsServing(officer) })
}

// LeftAt returns when officer last left the staff. It returns the zero time if officer is serving, or never has.
func (t *Timeline) LeftAt(officer string) (left time.Time) {
	if t == nil {
		return time.Time{}
	}
	for _, m := range slices.Backward(t.moments) {
		if m.view.IsServing(officer) {
			return left
		}
		left = m.at
	}
	return time.Time{}
}

// Latest returns the organisation after all recorded changes, regardless of their times. It never returns nil.
func (t *Timeline) Latest() *View {
	if t == nil || len(t.moments) == 0 {
		return emptyView
	}
	return t.moments[len(t.moments)-1].view
}

// Unit returns the most recent description of the unit with the given id, even if the unit has since been dissolved. It
// returns nil if the unit never existed.
func (t *Timeline) Unit(id string) *Unit {
	if t == nil {
		return nil
	}
	return lastUnit(t.moments, id)
}

// UnitAt is like [Timeline.Unit], but ignores changes recorded at or after the given instant.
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

// FormerUnits returns the units that once existed but have been dissolved, sorted by id. Each unit is described as it
// was just before it was dissolved.
func (t *Timeline) FormerUnits() []Unit {
	if t == nil {
		return nil
	}
	latest := t.Latest()
	compareID := func(unit Unit, id string) int { return strings.Compare(unit.ID, id) }

	// Go backwards, so that the last version of each unit is found first.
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

// Facts returns the district's latest configuration as a list of [Fact] values, sorted by kind and key.
func (t *Timeline) Facts() []Fact {
	if t == nil {
		return nil
	}
	return t.facts
}

// Preview returns the district's organisation as it would be if the configuration file f were applied. It does not
// modify t. The file must have passed [File.Check].
func (t *Timeline) Preview(f *File) (*View, error) {
	v := t.Latest()
	return v.with(v.position, v.zone, t.DiffFile(f))
}

// With returns a new timeline that extends t by a set of changes, all recorded at the same time. The position parameter
// is the position of the last change in the district's configuration log. The zone parameter is the time zone of the
// district's calendar.
//
// It returns [ErrOrder] if the time is earlier than the previous time, or if the position does not increase. It returns
// a [*ChangeError] if a change is malformed or removes something that does not exist.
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

// WithPosition returns a copy of t that accounts for one more record in the district's configuration log. Use it
// instead of [Timeline.With] for a record that does not change the organisation.
//
// position and recordedAt come from that record. The caller must ensure that they follow those of the previous record.
func (t *Timeline) WithPosition(position int64, recordedAt time.Time) *Timeline {
	var moments []moment
	if t != nil {
		moments = t.moments
	}
	view := *t.Latest()
	view.position = position
	idle := moment{at: recordedAt, view: &view, isIdle: true}

	return &Timeline{moments: append(slices.Clip(moments), idle), facts: t.Facts()}
}

// DiffFile returns the changes that turn the district's latest configuration into the configuration in f. The file must
// have passed [File.Check].
func (t *Timeline) DiffFile(f *File) []Fact { return Diff(t.Facts(), f.Facts()) }

// Versions returns the versions of a procedure that the district has adopted, in order of adoption. A 0 marks a point
// at which the district stopped running the procedure. For example, [1 2 0 3] means that it ran versions 1 and 2,
// stopped, and later adopted version 3.
func (t *Timeline) Versions(procedure string) []int {
	if t == nil {
		return nil
	}
	return t.versionsIn(procedure, len(t.moments))
}

// VersionsBefore returns the versions of a procedure that the district has run, like [Timeline.Versions], but ignores
// changes recorded at or after the given instant. The last element, if any, is the version that applied at that
// instant.
func (t *Timeline) VersionsBefore(procedure string, instant time.Time) []int {
	return t.versionsIn(procedure, t.countBefore(instant))
}

// versionsIn returns the successive versions of a procedure that the district ran during the first n elements of
// t.moments. A 0 marks a point at which the district stopped running the procedure.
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
