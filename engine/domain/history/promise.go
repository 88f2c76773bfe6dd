package history

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
)

// MendsTypo reports whether a change to a promised date only corrects a typing mistake. An office that will be late
// sends the applicant an apology, which promises a new date. apology is the journal entry that sent it, and promise is
// the entry that changes the date.
//
// A correction on the same day as the apology counts as fixing a typo. On a later day it counts as a new promise,
// because the applicant has relied on the old date.
func MendsTypo(cal *calendar.Calendar, promise, apology *journal.Entry) bool {
	return promise.Kind == journal.Corrected && cal.DateOf(promise.At) == cal.DateOf(apology.At)
}
