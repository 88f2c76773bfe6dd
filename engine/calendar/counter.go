package calendar

// CounterHours returns the hours in which the counter is open on a weekly day of rest. They are not
// working time. It returns nil for a working day, even one that is worked by swap, and for a date that
// is closed or outside the validity. The caller must not modify the result.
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

// splitSessions divides a district's sessions into working time and counter hours. The sessions of its
// base calendar decide which days of the week count, and stay in force if the district names none of those days.
//
// Decision 188/1999/QĐ-TTg makes Saturday a day of rest. We read a counter that opens on that day as
// reception only; no lawyer has confirmed this reading.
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

// openWeekdays returns the days of the week that have hours in some part of the year.
func openWeekdays(list []Sessions) Weekdays {
	var open, decided Weekdays
	for _, s := range list {
		if len(s.Hours) > 0 {
			open |= s.Days &^ decided
		}
		if s.Season == (Season{}) { // no later item applies to these days
			decided |= s.Days
		}
	}
	return open
}

// sessionsOn returns the parts of the sessions that fall on the given days of the week.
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
