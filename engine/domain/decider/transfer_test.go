package decider

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The office works 8 hours a day, with a break from 12:00 to 13:00. Each application arrives on Monday at 08:00.
func TestTransferIsPromptWithinAQuarterOfTheLongestLimitAndAtMostEightWorkingHours(t *testing.T) {
	received := inMarch("02 08:00")
	oneDay, threeDays, tenDays := inMarch("02 17:00"), inMarch("04 17:00"), inMarch("13 17:00")
	timer := func(first, due time.Time) sla.Timer {
		return sla.Timer{FirstStarted: received, FirstDue: first, Due: due}
	}
	own := func(timers ...sla.Timer) *casefile.Case { return &casefile.Case{Arrived: received, Timers: timers} }
	inherited := func(c *casefile.Case, dues ...time.Time) *casefile.Case {
		c.Arrived = inMarch("02 09:00")
		c.Origin = journal.Origin{CaseRef: journal.CaseRef{Case: "first"}, Received: received}
		for _, due := range dues {
			c.Predecessor.OriginalDues = append(c.Predecessor.OriginalDues, journal.OriginalDue{Due: due})
		}
		return c
	}
	reapplied := own()
	reapplied.Predecessor.OriginalDues = []journal.OriginalDue{{Due: threeDays}}

	for _, tt := range []struct {
		name string
		c    *casefile.Case
		last string // the last time for a prompt transfer, or "" if any time will do
	}{
		{"no due date", own(timer(time.Time{}, time.Time{})), ""},
		{"three days", own(timer(time.Time{}, threeDays)), "02 15:00"},
		{"ten days", own(timer(tenDays, tenDays)), "02 17:00"},
		{"three days that were extended", own(timer(threeDays, tenDays)), "02 15:00"},
		{"three days and one day", own(timer(threeDays, threeDays), timer(oneDay, oneDay)), "02 15:00"},
		{"transferred here and not yet accepted", inherited(own(), threeDays, oneDay), "02 15:00"},
		{"transferred here and accepted", inherited(own(timer(oneDay, oneDay)), threeDays), "02 10:00"},
		{"transferred here without a due date", inherited(own(timer(threeDays, threeDays))), "02 16:00"},
		{"an earlier application had a due date", reapplied, ""},
	} {
		d := env{cal: weekdays(t), c: tt.c}
		if tt.last == "" {
			if d.transferBreaksOriginalDue(tenDays) {
				t.Errorf("%s: a transfer is late, although no due date applies", tt.name)
			}
			continue
		}

		last := inMarch(tt.last)
		if d.transferBreaksOriginalDue(last) {
			t.Errorf("%s: a transfer at %s is late, want it to be prompt", tt.name, tt.last)
		}
		next := last.Add(time.Minute)
		if last.Equal(oneDay) {
			next = inMarch("03 08:01")
		}
		if !d.transferBreaksOriginalDue(next) {
			t.Errorf("%s: a transfer one working minute after %s is prompt, want it to be late", tt.name, tt.last)
		}
	}
}
