package configlog

import (
	"slices"

	"github.com/motcua/motcua/engine/calendar"
)

// HoursChange says on which day a district's new office hours begin. Earlier days keep the old hours, so that past
// working time is not recalculated.
type HoursChange struct {
	// From is the first day of the new hours.
	From calendar.Date
	// IsStated means that the district's configuration file gives the date explicitly. Such a file can also correct the
	// start date of the current hours, by giving the same hours with another date.
	IsStated bool
}

// Apply keeps a change of office hours from altering the past when a district's calendar is replaced. It returns the
// new calendar, except that days before c.From keep the office hours of the current calendar.
//
// A new district has no current calendar (nil), and gets the new calendar unchanged. Any error is a
// *calendar.InputError.
func (c HoursChange) Apply(current, next *calendar.Calendar) (*calendar.Calendar, error) {
	if current == nil {
		return next, nil
	}

	data := next.Data()
	earlier := c.earlierHours(current.Data(), data.Sessions)
	// Drop hours that ended before the new calendar's first date.
	earlier = slices.DeleteFunc(earlier, func(e calendar.EarlierSessions) bool { return e.Until < data.From })
	if len(earlier)+len(data.Earlier) == 0 { // neither has earlier hours, so avoid rebuilding next
		return next, nil
	}

	data.Earlier = earlier
	return calendar.New(data)
}

// earlierHours returns what a calendar's list of past office hours will be once the given hours take effect on the day
// c.From. The list is oldest first. The calendar is not modified.
//
// For example, if new hours begin on 1 June, the outgoing hours are added to the list as ending on 31 May. If the given
// hours equal the current ones, nothing is added. Their start date is still corrected to c.From if the user stated that
// date explicitly (c.IsStated).
func (c HoursChange) earlierHours(current calendar.Data, sessions []calendar.Sessions) []calendar.EarlierSessions {
	earlier := slices.Clone(current.Earlier)
	if !sameSessions(current.Sessions, sessions) {
		earlier = append(earlier, calendar.EarlierSessions{Sessions: current.Sessions})
	} else if !c.IsStated || len(earlier) == 0 { // the hours are unchanged, and there is no start date to correct
		return earlier
	}

	// Drop the periods that begin on or after c.From, because the new hours replace them. End the last remaining period
	// on the day before c.From. The oldest period has no start date, so it always remains.
	lastDay := c.From - 1
	for len(earlier) > 1 && earlier[len(earlier)-2].Until >= lastDay {
		earlier = earlier[:len(earlier)-1]
	}
	last := len(earlier) - 1
	earlier[last].Until = lastDay

	// If a change of hours is undone before it takes effect, the last period has the same hours as the new ones, so
	// drop it. But keep it if c.From was stated in the configuration file. Loading that file again sets the end of
	// whichever period is last, and would then alter the wrong one.
	if !c.IsStated && sameSessions(earlier[last].Sessions, sessions) {
		return earlier[:last]
	}
	return earlier
}

// HoursBegan returns the day on which a calendar's latest office hours begin. If the hours have never changed, that is
// the calendar's first day.
func HoursBegan(data calendar.Data) calendar.Date {
	if len(data.Earlier) == 0 {
		return data.From
	}
	return data.Earlier[len(data.Earlier)-1].Until + 1
}

// HasSameHours reports whether two calendars have the same regular working days and office hours, both currently and in
// all earlier periods. It ignores holidays.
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

// FollowHours updates a district's record of its past office hours after its province has changed the hours. member is
// the district's current calendar. before and after are the province's old and new calendars. The result is the
// district's new list of past office hours (calendar.Data.Earlier).
//
// For example, if the province changes the hours from 1 June, the district keeps the hours that it had up to 31 May.
// From 1 June on, it uses the hours of the province's new calendar.
func FollowHours(member, before, after calendar.Data) []calendar.EarlierSessions {
	if HasSameHours(member, before) {
		return after.Earlier
	}
	day := after.From
	for day <= after.To && sameSessions(before.SessionsAt(day), after.SessionsAt(day)) {
		day++
	}
	if day > after.To {
		return member.Earlier
	}

	isReplaced := func(hours calendar.EarlierSessions) bool { return hours.Until >= day-1 }
	own := slices.DeleteFunc(slices.Clone(member.Earlier), isReplaced)
	own = append(own, calendar.EarlierSessions{Until: day - 1, Sessions: member.SessionsAt(day - 1)})

	isPast := func(hours calendar.EarlierSessions) bool { return hours.Until < day }
	return append(own, slices.DeleteFunc(slices.Clone(after.Earlier), isPast)...)
}
