package configlog

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
)

// HoursChange says from when the office hours of a new calendar apply in a district.
type HoursChange struct {
	// From is the first day of the new hours.
	From calendar.Date
	// IsStated means that a district file names that day. It then also applies to hours that the district has already,
	// whose first day it corrects.
	IsStated bool
}

// Apply returns next with the office hours of earlier days: those before c.From keep what current gives them. current
// is nil for a new district, which has no earlier days. The error is a *calendar.InputError.
func (c HoursChange) Apply(current, next *calendar.Calendar) (*calendar.Calendar, error) {
	if current == nil {
		return next, nil
	}

	data := next.Data()
	earlier := c.earlierHours(current.Data(), data.Sessions)
	// Hours that ended before the calendar begins concern none of its dates.
	earlier = slices.DeleteFunc(earlier, func(e calendar.EarlierSessions) bool { return e.Until < data.From })
	if len(earlier)+len(data.Earlier) == 0 { // next is right as it is, and need not be indexed again
		return next, nil
	}

	data.Earlier = earlier
	return calendar.New(data)
}

// earlierHours returns, as a new list, the hours that precede the sessions once those replace the ones of current.
func (c HoursChange) earlierHours(current calendar.Data, sessions []calendar.Sessions) []calendar.EarlierSessions {
	earlier := slices.Clone(current.Earlier)
	if !sameSessions(current.Sessions, sessions) {
		earlier = append(earlier, calendar.EarlierSessions{Sessions: current.Sessions})
	} else if !c.IsStated || len(earlier) == 0 { // there is no first day to set or to correct
		return earlier
	}

	// The new hours replace all that began on their first day or later. Those that are then last end on the day before.
	// The oldest hours have no first day, so they stay.
	lastDay := c.From - 1
	for len(earlier) > 1 && earlier[len(earlier)-2].Until >= lastDay {
		earlier = earlier[:len(earlier)-1]
	}
	last := len(earlier) - 1
	earlier[last].Until = lastDay

	// A change that is undone before its first day leaves no trace. A stated day is kept even so, because the same file,
	// loaded again, would otherwise move the end of still earlier hours to it.
	if !c.IsStated && sameSessions(earlier[last].Sessions, sessions) {
		return earlier[:last]
	}
	return earlier
}

// HoursBegan returns the first day of a calendar's latest office hours.
func HoursBegan(data calendar.Data) calendar.Date {
	if len(data.Earlier) == 0 {
		return data.From
	}
	return data.Earlier[len(data.Earlier)-1].Until + 1
}

// HasSameHours reports whether two calendars have the same regular working days and hours, now and earlier.
func HasSameHours(a, b calendar.Data) bool {
	sameEarlier := func(x, y calendar.EarlierSessions) bool {
		return x.Until == y.Until && sameSessions(x.Sessions, y.Sessions)
	}
	return sameSessions(a.Sessions, b.Sessions) && slices.EqualFunc(a.Earlier, b.Earlier, sameEarlier)
}

func sameSessions(a, b []calendar.Sessions) bool {
	return slices.EqualFunc(a, b, func(x, y calendar.Sessions) bool {
		return x.Days == y.Days && x.Season == y.Season && slices.Equal(x.Hours, y.Hours)
	})
}

// FollowHours returns the earlier hours of a member whose province has changed its calendar from before to after. The
// member keeps its own past up to the first day on which those two differ.
func FollowHours(member, before, after calendar.Data) []calendar.EarlierSessions {
	if HasSameHours(member, before) {
		return after.Earlier
	}
	day := after.From
	for day <= after.To && sameSessions(hoursOn(before, day), hoursOn(after, day)) {
		day++
	}
	if day > after.To {
		return member.Earlier
	}

	isReplaced := func(hours calendar.EarlierSessions) bool { return hours.Until >= day-1 }
	own := slices.DeleteFunc(slices.Clone(member.Earlier), isReplaced)
	own = append(own, calendar.EarlierSessions{Until: day - 1, Sessions: hoursOn(member, day-1)})

	isPast := func(hours calendar.EarlierSessions) bool { return hours.Until < day }
	return append(own, slices.DeleteFunc(slices.Clone(after.Earlier), isPast)...)
}

// hoursOn returns the regular office hours that are in force on a day.
func hoursOn(data calendar.Data, day calendar.Date) []calendar.Sessions {
	for _, earlier := range data.Earlier {
		if day <= earlier.Until {
			return earlier.Sessions
		}
	}
	return data.Sessions
}
