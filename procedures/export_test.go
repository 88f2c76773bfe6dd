package procedures

// Calendars returns the names of the shipped calendars, sorted.
func Calendars() []string { return calendars.names() }
