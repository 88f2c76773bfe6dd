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
	if z.offset != other.offset {
		return false
	}
	if z.named == nil || other.named == nil {
		return z.named == other.named
	}
	return z.named.name == other.named.name && slices.Equal(z.named.changes, other.named.changes)
}

type namedZone struct {
	name    string
	changes []shift
}

// shift is a ClockChange in microseconds.
type shift struct {
	at            int64 // since 1970 UTC
	before, after int64 // the offsets from UTC
}

// ClockChange is a change of a zone's offset, such as the start of summer time.
type ClockChange struct {
	At     time.Time `json:"at"`     // when the new offset begins
	Offset Offset    `json:"offset"` // the offset from UTC from then on, such as "+01:00"
}

// Zone returns the zone whose offset never changes.
func (o Offset) Zone() Zone { return Zone{offset: o} }

// LocalZone returns the local time that the data describes. It does not check the data.
func (d *Data) LocalZone() Zone {
	zone := Zone{offset: d.Offset, dates: d.Dates}
	if d.Zone == "" {
		return zone
	}

	zone.named = &namedZone{name: d.Zone}
	before := d.Offset
	for _, change := range d.Changes {
		zone.named.changes = append(zone.named.changes, shift{
			at:     change.At.UnixMicro(),
			before: int64(before) * minute,
			after:  int64(change.Offset) * minute,
		})
		before = change.Offset
	}
	return zone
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
		changes := z.named.changes
		next := sort.Search(len(changes), func(i int) bool { return changes[i].at > at })
		if next > 0 {
			return changes[next-1]
		}
	}

	offset := int64(z.offset) * minute
	return shift{before: offset, after: offset}
}

// local returns the local instant by which dates and opening hours are counted. Unlike the
// clocks it never goes back: it stands still while they repeat an hour. And a date whose
// midnight is skipped still begins at 00:00.
func (z Zone) local(at int64) int64 {
	change := z.lastShift(at)
	local := at + change.after

	if wentBack := change.after < change.before; wentBack {
		lastBeforeChange := change.at + change.before - 1
		return max(local, lastBeforeChange)
	}

	midnight := dayOf(local) * day
	skipsMidnight := at == change.at && midnight >= at+change.before
	if skipsMidnight {
		return midnight
	}
	return local
}

// utc returns the first instant at which the clocks show a local instant. If they skip it, utc returns the instant of
// that change.
func (z Zone) utc(local int64) int64 {
	if z.named != nil {
		// Each change is placed by the offset before it, so that a repeated hour is read as its first occurrence.
		changes := z.named.changes
		next := sort.Search(len(changes), func(i int) bool { return changes[i].at+changes[i].before > local })
		if next > 0 {
			last := changes[next-1]
			return max(local-last.after, last.at)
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
	for i, change := range d.Changes {
		if d.Zone == "" {
			return inputError("a calendar with daylight saving time needs the name of its time zone")
		}

		isTooSoon := i > 0 && change.At.Sub(d.Changes[i-1].At) < 48*time.Hour
		if !change.Offset.isUnderOneDay() || isTooSoon {
			return inputError("clock change %d is invalid or out of order", i+1)
		}
	}
	return nil
}

// checkChangesAreOutsideHours returns an *InputError if the clocks skip or repeat a part of a
// session, or its edge. Working time is counted by the clock on the wall, which is right only if
// each time of a session occurs exactly once.
func (c *Calendar) checkChangesAreOutsideHours() error {
	for _, recorded := range c.data.Changes {
		// The clocks skip or repeat the local time between from and to.
		change := c.zone.lastShift(recorded.At.UnixMicro())
		from := change.at + min(change.before, change.after)
		to := change.at + max(change.before, change.after)

		// If from is a midnight, it is also the edge of a session that ends at 24:00 on the day before.
		for date := dayOf(from - 1); date <= dayOf(to); date++ {
			for _, session := range c.hoursOf(date) {
				opens, closes := session.on(date)
				if opens <= to && from <= closes {
					return inputError("the clocks of %s change during the office hours %s on %s; make that date a day off, or change its hours",
						c.zone, session, Date(date))
				}
			}
		}
	}
	return nil
}
