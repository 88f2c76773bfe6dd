package calendar

// CounterHours returns the hours during which the public counter is open on a weekly day off, such as Saturday morning.
// Applicants can visit during these hours, but the hours do not count as working time.
//
// It returns nil for a working day, including a day off that is worked in exchange for another day. It also returns nil
// if the date is closed by a holiday or is outside the calendar's range. The caller must not modify the result.
func (c *Calendar) CounterHours(d Date) []Session {
	if _, isWorked := c.workedOn(d); isWorked || !c.Covers(d) {
		return nil
	}

	hours := hoursOn(c.data.Counter, d, d.Weekday())
	if closure, ok := c.closureOn(d); ok {
		return closure.remaining(hours)
	}
	return hours
}

// splitSessions divides a district's own weekly opening hours into two kinds. Working time counts towards time limits,
// whereas counter hours only let applicants visit. base holds the hours of the shared calendar, which decide the
// working days of the week.
//
// For example, if the shared calendar is open from Monday to Friday, the district's Saturday hours are counter hours.
// If the district lists only counter hours, it keeps the shared calendar's working time.
//
// Decision 188/1999/QĐ-TTg makes Saturday a day of rest. We assume that an office that opens on that day only receives
// applications; no lawyer has confirmed this reading.
func splitSessions(own, base []Sessions) (working, counter []Sessions) {
	workingDays := openWeekdays(base)
	restDays := ^workingDays
	if openWeekdays(own)&restDays == 0 {
		return own, nil
	}

	working = sessionsOn(own, workingDays)
	if len(working) == 0 {
		working = base
	}
	return working, sessionsOn(own, restDays)
}

// openWeekdays returns the days of the week on which a weekly schedule has office hours for at least part of the year.
// The first item that matches a date takes precedence, so an item can close a day that a later item would open.
func openWeekdays(list []Sessions) Weekdays {
	var open, decided Weekdays
	for _, s := range list {
		if len(s.Hours) > 0 {
			open |= s.Days &^ decided
		}
		if s.Season == (Season{}) { // this item covers the whole year, so later items never apply to its days
			decided |= s.Days
		}
	}
	return open
}

// sessionsOn returns a copy of a weekly schedule that is restricted to the given days of the week. Items that have none
// of those days are dropped.
func sessionsOn(list []Sessions, days Weekdays) []Sessions {
	var parts []Sessions
	for _, s := range list {
		s.Days &= days
		if s.Days != 0 {
			parts = append(parts, s)
		}
	}
	return parts
}
