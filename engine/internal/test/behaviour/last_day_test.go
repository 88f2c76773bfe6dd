package behaviour

import (
	"fmt"
	"testing"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/procedures"
)

func TestLastDayIsTheDayBeforeAMidnightDueTime(t *testing.T) {
	licence := Replaced(ownLicence, "open: {title: Receive, by: clerk,",
		"timers: {decision: {title: Decision, within: 21 days, basis: [An act]}}\nopen: {title: Receive, by: clerk, issues: receipt,")
	files := fstest.MapFS{
		"licence.yaml": {Data: []byte(licence)},
		"borough.yaml": {Data: []byte(Replaced(ownBorough, "calendar: plain", "calendar: england"))},
	}
	c := OpenCity(t, engine.Config{Store: memory.New(memory.Config{Virtual: true}), Files: files, Calendars: procedures.Calendar})
	alice := c.AsOfficer("borough", "alice")

	for _, test := range []struct {
		received           time.Time
		due, lastDay, step string
	}{
		{time.Date(2026, time.June, 15, 9, 0, 0, 0, time.UTC), "2026-07-06T23:00:00Z", "2026-07-06", "2026-06-17"},
		{time.Date(2026, time.November, 2, 10, 0, 0, 0, time.UTC), "2026-11-24T00:00:00Z", "2026-11-23", "2026-11-04"},
	} {
		Must(t, c.Advance(t.Context(), test.received))
		opened, err := alice.OpenCase(t.Context(), engine.Opening{Procedure: "licence"})
		Must(t, err)
		got, err := alice.Case(t.Context(), opened.Number)
		Must(t, err)
		if due := got.Result.Due.Format(time.RFC3339); due != test.due || got.Step.LastDay.String() != test.step {
			t.Errorf("due at %s, and the step on %s; want %s and %s", due, got.Step.LastDay, test.due, test.step)
		}

		code, err := alice.ReceiptCode(t.Context(), opened.Number)
		Must(t, err)
		holder, err := applicant.WithReceipt(t.Context(), c.Engine, opened.Number, code.Code)
		Must(t, err)
		own, err := holder.Case(t.Context(), opened.Number)
		Must(t, err)

		for what, day := range map[string]fmt.Stringer{
			"result": got.Result.LastDay, "timer": got.Timers[0].LastDay, "original due date": got.OriginalDue.LastDay,
			"applicant's date": own.LastDay, "applicant's original date": own.OriginalLastDay,
		} {
			if day.String() != test.lastDay {
				t.Errorf("the last day of the %s is %s, want %s", what, day, test.lastDay)
			}
		}
	}
}
