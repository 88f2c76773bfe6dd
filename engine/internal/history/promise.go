package history

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
)

// MendsTypo reports whether an entry that promises a date only mends a typo in an apology, which is so if it is a
// correction on the day on which the apology was recorded. Its date then counts as if it had been typed right. On a
// later day the applicant has relied on the old date, so a correction is a new promise.
func MendsTypo(cal *calendar.Calendar, promise, apology *journal.Entry) bool {
	return promise.Kind == journal.Corrected && cal.DateOf(promise.At) == cal.DateOf(apology.At)
}
