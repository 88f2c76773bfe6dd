package calendar

import (
	"slices"
	"sort"
	"time"
)

// Zone is a local time: an offset from UTC and, where clocks change, its changes. It reads no
// zone database. Get one from [Calendar.Zone] or [Offset.Zone]. The zero Zone is UTC.
//
// A skipped local time means the time of the change. A repeated one means its first occurrence.
// Before the first change and after the last, the offset stays.
//
// The zone of a calendar also formats and parses dates in that calendar's [DateOrder].
type Zone struct {
	offset Offset // before the first change
	named  *namedZone
	dates  DateOrder
}

// Equal reports whether two zones have the same name, offset and changes.
func (z Zone) Equal(other Zone) bool {
	if z.named == nil || other.named == nil {
		return z.offset == other.offset && z.named == other.named
	}
	return z.offset == other.offset && z.named.name == other.named.name && slices.Equal(z.named.changes, other.named.changes)
}

type namedZone struct {
	name    string
	changes []shift
}

// shift is a ClockChange in microseconds.
type shift struct{ at, before, after int64 }

// ClockChange is a change of a zone's offset, such as the start of summer time.
type ClockChange struct {
	At     time.Time `json:"at"`     // when the new offset begins
	Offset Offset    `json:"offset"` // the offset from UTC from then on, such as "+01:00"
}

// Zone returns the zone whose offset never changes.
func (o Offset) Zone() Zone { return Zone{offset: o} }

// LocalZone returns the local time that the data describes. It does not check the data.
func (d *Data) LocalZone() Zone {
	z := Zone{offset: d.Offset, dates: d.Dates}
	if d.Zone == "" {
		return z
	}
	z.named = &namedZone{name: d.Zone}
	before := d.Offset
	for _, ch := range d.Changes {
		z.named.changes = append(z.named.changes, shift{ch.At.UnixMicro(), int64(before) * minute, int64(ch.Offset) * minute})
		before = ch.Offset
	}
	return z
}

// String returns the zone's IANA name, such as "Europe/London", or else its offset: "+07:00".
func (z Zone) String() string {
	if z.named != nil {
		return z.named.name
	}
	return z.offset.String()
}

// MarshalText formats the zone like String.
func (z Zone) MarshalText() ([]byte, error) { return []byte(z.String()), nil }

// UnmarshalText reads what String wrote. The text has no offset changes, so a named zone keeps its
// name but behaves as UTC. The calendar has the changes.
func (z *Zone) UnmarshalText(b []byte) error {
	*z = Zone{named: &namedZone{name: string(b)}}
	if o, ok := ParseOffset(string(b)); ok {
		*z = o.Zone()
	}
	return nil
}

// IsVietnam reports whether the zone is that of Viet Nam: Asia/Ho_Chi_Minh, or +07:00 without
// a name. Vietnamese law is cited only there.
func (z Zone) IsVietnam() bool {
	if z.named == nil {
		return z.offset == Vietnam
	}
	return z.named.name == "Asia/Ho_Chi_Minh" || z.named.name == "Asia/Saigon"
}

// OffsetAt returns the offset from UTC at a time.
func (z Zone) OffsetAt(t time.Time) Offset { return Offset(z.lastShift(t.UnixMicro()).after / minute) }

// Local returns t as the zone's clocks show it. Its location has a fixed offset: for another
// time of day or date, use [Zone.At].
func (z Zone) Local(t time.Time) time.Time { return z.OffsetAt(t).Local(t) }

// DateOf returns the local date of a time.
func (z Zone) DateOf(t time.Time) Date { return Date(dayOf(z.local(t.UnixMicro()))) }

// At returns the time, in UTC, at which the local clock shows the given minutes after midnight on a
// date.
func (z Zone) At(d Date, minutes int) time.Time {
	return time.UnixMicro(z.utc(int64(d)*day + int64(minutes)*minute)).UTC()
}

// lastShift returns the last change at or before an instant, or one that changes nothing.
func (z Zone) lastShift(at int64) shift {
	if z.named != nil {
		all := z.named.changes
		if i := sort.Search(len(all), func(i int) bool { return all[i].at > at }); i > 0 {
			return all[i-1]
		}
	}
	return shift{before: int64(z.offset) * minute, after: int64(z.offset) * minute}
}

// local returns the local instant by which dates and opening hours are counted. Unlike the
// clocks it never goes back: it stands still while they repeat an hour. And a date whose
// midnight is skipped still begins at 00:00.
func (z Zone) local(at int64) int64 {
	s := z.lastShift(at)
	local := at + s.after
	if s.after < s.before {
		return max(local, s.at+s.before-1)
	}
	if midnight := dayOf(local) * day; at == s.at && midnight >= at+s.before {
		return midnight
	}
	return local
}

// utc returns the first instant at which the clocks show a local instant, or a later one.
func (z Zone) utc(local int64) int64 {
	if z.named != nil {
		all := z.named.changes
		if i := sort.Search(len(all), func(i int) bool { return all[i].at+all[i].before > local }); i > 0 {
			return max(local-all[i-1].after, all[i-1].at)
		}
	}
	return local - int64(z.offset)*minute
}

// skips reports whether the clocks never show a local instant, because they go forward over it.
func (z Zone) skips(local int64) bool {
	at := z.utc(local)
	return at+z.lastShift(at).after != local
}

// checkChanges returns an *InputError unless the changes are in order and days apart.
func checkChanges(d *Data) error {
	for i, ch := range d.Changes {
		switch {
		case d.Zone == "":
			return inputError("a calendar whose clocks change needs the name of its zone")
		case ch.Offset <= -minutesPerDay || ch.Offset >= minutesPerDay || i > 0 && ch.At.Sub(d.Changes[i-1].At) < 48*time.Hour:
			return inputError("clock change %d is invalid or out of order", i+1)
		}
	}
	return nil
}

// checkChangesAreOutsideHours returns an *InputError if the clocks skip or repeat a part of a
// session, or its edge. Working time is counted by the clock on the wall.
func (c *Calendar) checkChangesAreOutsideHours() error {
	for _, ch := range c.data.Changes {
		s := c.zone.lastShift(ch.At.UnixMicro())
		from := s.at + min(s.before, s.after)
		to := s.at + max(s.before, s.after)
		for d := dayOf(from - 1); d <= dayOf(to); d++ {
			for _, h := range c.hoursOf(d) {
				if d*day+int64(h.From)*minute <= to && from <= d*day+int64(h.To)*minute {
					return inputError("the clocks of %s change during the session %s on %s; close that date or change its hours", c.zone, h, Date(d))
				}
			}
		}
	}
	return nil
}
