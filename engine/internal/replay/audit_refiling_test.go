package replay_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view/auditview"
)

// Mai's first case arrives on 9 March at 09:00, and is due 47 working hours later, on the 16th at 17:00. Her second
// arrives on the 13th, and is not linked to the first.
func TestUnlinkedRefilingIsListedIfItOutlastsTheDueDateOfAnUngrantedCase(t *testing.T) {
	for _, c := range []struct {
		name, firstEnding string
		secondGranted     time.Time
		isListed          bool
	}{
		{"withdrawn", "withdraw", march(17, 9), true},
		{"refused", "refuse", march(17, 9), true},
		{"granted", "grant", march(17, 9), false},
		{"the second is granted by the first's due date", "withdraw", march(16, 17), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := newOfficeWithoutCases(t)
			o.open(march(9, 9), "Mai first")
			o.do(march(13, 9), "Mai first", "an", c.firstEnding) // after 32 hours, which are 68%
			o.open(march(13, 10), "Mai again")
			o.do(c.secondGranted, "Mai again", "an", "grant")

			var rows []auditview.AuditRow
			for _, found := range o.passes().Findings {
				if found.Check == auditview.CheckRefiling {
					rows = append(rows, found.Rows...)
				}
			}
			if (len(rows) > 0) != c.isListed {
				t.Fatalf("the refilings are %+v, want one: %t", rows, c.isListed)
			}
			for _, row := range rows {
				if row.Earlier != o.numbers["Mai first"] || *row.LimitUsed != 68 ||
					row.On != calendar.DateOf(2026, 3, 13) || row.Due != calendar.DateOf(2026, 3, 16) {
					t.Errorf("the row is %+v, want the first case, due on the 16th and ended on the 13th at 68%%", row)
				}
			}
		})
	}
}
