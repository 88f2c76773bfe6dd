package calendar

import (
	"slices"
	"sort"
	"time"
)

// Zone is a time zone: an offset from UTC, and a list of changes to that offset, such as those for daylight saving.
// Unlike [time.Location], it never reads a time zone database. Get a Zone from [Calendar.Zone] or [Offset.Zone]. The
// zero Zone is UTC.
//
// If the clocks skip a local time, that time stands for the moment of the change. If they show a local time twice, it
// stands for the first occurrence. The offset is constant before the first change and after the last change.
//
// The zone of a calendar also formats and parses dates in that calendar's [DateOrder].
type Zone struct {
	offset Offset // the offset before the first change
	named  *namedZone
	dates  DateOrder
}

// Equal reports whether two zones have the same name, the same initial offset and the same changes of offset.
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

// shift is a change of a zone's offset from UTC, such as the start of summer time. All of its fields are in
// microseconds.
type shift struct {
	at            int64 // the time of the change, since 1970 UTC
	before, after int64 // the offsets from UTC before and after the change
}

// ClockChange is a change of a zone's offset, such as the start of summer time.
type ClockChange struct {
	At     time.Time `json:"at"`     // when the new offset begins
	Offset Offset    `json:"offset"` // the offset from UTC from then on, such as "+01:00"
}

// Zone returns a time zone with the fixed offset o.
func (o Offset) Zone() Zone { return Zone{offset: o} }

// LocalZone returns the time zone of the calendar that d describes. It does not validate d.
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

// String returns the zone's IANA name, such as "Europe/London". For a zone without a name, it returns the offset, such
// as "+07:00".
func (z Zone) String() string {
	if z.named != nil {
		return z.named.name
	}
	return z.offset.String()
}

// MarshalText returns the same text as [Zone.String].
func (z Zone) MarshalText() ([]byte, error) { return []byte(z.String()), nil }

// UnmarshalText parses the output of [Zone.String]. A fixed offset such as "+07:00" is restored exactly. A named zone
// keeps its name but behaves as UTC, because the text does not contain its offsets. Use [Calendar.Zone] to get the
// complete zone.
func (z *Zone) UnmarshalText(b []byte) error {
	*z = Zone{named: &namedZone{name: string(b)}}
	if o, ok := ParseOffset(string(b)); ok {
		*z = o.Zone()
	}
	return nil
}

// IsVietnam reports whether z is the time zone of Viet Nam: Asia/Ho_Chi_Minh, its alias Asia/Saigon, or an unnamed zone
// at +07:00. Callers use it to decide, for example, whether to cite Vietnamese law.
func (z Zone) IsVietnam() bool {
	if z.named == nil {
		return z.offset == Vietnam
	}
	return z.named.name == "Asia/Ho_Chi_Minh" || z.named.name == "Asia/Saigon"
}

// OffsetAt returns the zone's offset from UTC at time t.
func (z Zone) OffsetAt(t time.Time) Offset { return Offset(z.lastShift(t.UnixMicro()).after / minute) }

// Local returns t in the zone's local time. The result has a fixed offset, which may be wrong for other dates or times
// of day. Use [Zone.At] to compute those.
func (z Zone) Local(t time.Time) time.Time { return z.OffsetAt(t).Local(t) }

// DateOf returns the local date at time t.
func (z Zone) DateOf(t time.Time) Date { return Date(dayOf(z.local(t.UnixMicro()))) }

// At converts a local date and time of day to a time in UTC. The time of day is in minutes after midnight, so 510 means
// 08:30.
func (z Zone) At(d Date, minutes int) time.Time {
	return time.UnixMicro(z.utc(int64(d)*day + int64(minutes)*minute)).UTC()
}

// lastShift returns the most recent change of the zone's offset at or before the given time, which is in microseconds
// since 1970 UTC. If there is no such change, both offsets in the result are the zone's initial offset.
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

// local converts a time from UTC to local time, both in microseconds since 1970. The result is used to count dates and
// office hours, which requires two departures from the wall clock:
//
//   - Time never goes backwards. While the clocks repeat an hour at the end of summer time, the result stands still.
//   - Every date begins at 00:00. If the clocks jump from 00:00 straight to 01:00, the moment of the jump gives 00:00.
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

// utc converts a local time to UTC, both in microseconds since 1970. If the clocks show the local time twice, utc
// returns the first occurrence. If the clocks skip the local time, utc returns the moment of the change.
func (z Zone) utc(local int64) int64 {
	if z.named != nil {
		// Compare using the offset before each change, so that a repeated hour is read as its first occurrence.
		changes := z.named.changes
		next := sort.Search(len(changes), func(i int) bool { return changes[i].at+changes[i].before > local })
		if next > 0 {
			last := changes[next-1]
			return max(local-last.after, last.at)
		}
	}
	return local - int64(z.offset)*minute
}

// skips reports whether a local time does not exist, because the clocks jump forward over it, as at the start of summer
// time. The time is in microseconds since 1970.
func (z Zone) skips(local int64) bool {
	at := z.utc(local)
	return at+z.lastShift(at).after != local
}

// checkChanges validates the changes of UTC offset in d, such as those for daylight saving. It returns an *InputError
// unless the changes are in order, are at least 48 hours apart, and have offsets of less than a day. A calendar with
// changes must also name its time zone.
func checkChanges(d *Data) error {
	for i, change := range d.Changes {
		if d.Zone == "" {
			return inputError("a calendar with daylight saving time needs the name of its time zone")
		}

		isTooSoon := i > 0 && change.At.Sub(d.Changes[i-1].At) < 48*time.Hour
		if !change.Offset.isUnderOneDay() || isTooSoon {
			return inputError("daylight saving change number %d has an invalid UTC offset, or is not at least 48 hours after the previous change", i+1)
		}
	}
	return nil
}

// checkChangesAreOutsideHours returns an *InputError if the clocks go forward or back during office hours, or exactly
// at an opening or closing time. Working time is computed from local times, which is correct only if each local time
// within office hours occurs exactly once.
func (c *Calendar) checkChangesAreOutsideHours() error {
	for _, recorded := range c.data.Changes {
		// Find the range of local times that the clocks skip or repeat.
		change := c.zone.lastShift(recorded.At.UnixMicro())
		from := change.at + min(change.before, change.after)
		to := change.at + max(change.before, change.after)

		// Start one microsecond early, because a change at midnight also touches office hours that end at 24:00 on the
		// day before.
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
