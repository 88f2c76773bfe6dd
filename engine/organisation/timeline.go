package organisation

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// ErrOrder: a change would take effect before one that was recorded already.
var ErrOrder = errors.New("recorded out of order")

// Timeline is the organisation of one district through time. It is read-only
// once built, and safe for concurrent use; With gives a longer one, which
// shares with it whatever did not change.
type Timeline struct {
	moments []moment // ascending by instant; positions ascend with them
	facts   []Fact   // after the last
}

type moment struct {
	at   time.Time
	view *View
}

// nothing is the view before any record.
var nothing = new(View)

// At returns the view as of the last record strictly before an instant: a
// change recorded at that very instant does not count yet. Never nil.
func (t *Timeline) At(instant time.Time) *View {
	if t == nil {
		return nothing
	}
	low, high := 0, len(t.moments)
	if high > 0 && t.moments[high-1].at.Before(instant) {
		low = high // mostly the present is asked for
	}
	for low < high {
		if mid := (low + high) / 2; t.moments[mid].at.Before(instant) {
			low = mid + 1
		} else {
			high = mid
		}
	}
	if low == 0 {
		return nothing
	}
	return t.moments[low-1].view
}

// NextChange returns the first instant, from one on, at which something was recorded;
// zero when nothing was.
func (t *Timeline) NextChange(from time.Time) time.Time {
	if t == nil || len(t.moments) == 0 || t.moments[len(t.moments)-1].at.Before(from) {
		return time.Time{} // mostly the present is asked for
	}
	i, _ := slices.BinarySearchFunc(t.moments, from, func(m moment, at time.Time) int { return m.at.Compare(at) })
	return t.moments[i].at
}

// InForceSince returns when the version of a procedure that is in force now was recorded;
// zero for a procedure that does not run.
func (t *Timeline) InForceSince(procedure string) (since time.Time) {
	version := t.Latest().Version(procedure)
	if version == 0 {
		return since
	}
	for _, m := range slices.Backward(t.moments) {
		if m.view.Version(procedure) != version {
			break
		}
		since = m.at
	}
	return since
}

// Latest returns the view after the last record, whenever it was made.
func (t *Timeline) Latest() *View {
	if t == nil || len(t.moments) == 0 {
		return nothing
	}
	return t.moments[len(t.moments)-1].view
}

// Unit is a unit as it is now or, of one that is no more, as it was last; nil for
// none.
func (t *Timeline) Unit(id string) *Unit {
	if t == nil {
		return nil
	}
	for i := len(t.moments) - 1; i >= 0; i-- {
		if u := t.moments[i].view.Unit(id); u != nil {
			return u
		}
	}
	return nil
}

// FormerUnits are the units that are no more, each as it was last, sorted by id.
func (t *Timeline) FormerUnits() []Unit {
	var list []Unit
	if t == nil {
		return nil
	}
	now := t.Latest()
	for i := len(t.moments) - 1; i >= 0; i-- {
		units := t.moments[i].view.divided
		if i+1 < len(t.moments) && len(units) > 0 && len(t.moments[i+1].view.divided) > 0 && &units[0] == &t.moments[i+1].view.divided[0] {
			continue
		}
		for _, u := range units {
			at, known := slices.BinarySearchFunc(list, u.ID, func(x Unit, id string) int { return strings.Compare(x.ID, id) })
			if !known && now.Unit(u.ID) == nil {
				list = slices.Insert(list, at, u)
			}
		}
	}
	return list
}

// Facts returns the facts after the last record, sorted.
func (t *Timeline) Facts() []Fact {
	if t == nil {
		return nil
	}
	return t.facts
}

// With returns the timeline with changes recorded at an instant, the last of
// them at a register position, under a calendar of that offset. It fails with
// ErrOrder when the instant lies before the last record's or the position does
// not grow, and with a *ChangeError at the first change that is no fact of its
// kind, or takes back what is not there. t stays as it is.
func (t *Timeline) With(position int64, at time.Time, offset calendar.Offset, changes []Fact) (*Timeline, error) {
	var moments []moment
	if t != nil {
		moments = t.moments
	}
	n := len(moments)
	if n > 0 && (at.Before(moments[n-1].at) || position <= moments[n-1].view.position) {
		return nil, ErrOrder
	}
	view, err := t.Latest().with(position, offset, changes)
	if err != nil {
		return nil, err
	}
	return &Timeline{moments: append(moments[:n:n], moment{at, view}), facts: Apply(t.Facts(), changes)}, nil
}
