package casefile_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// march returns an hour in March 2026, whose second day is a Monday.
func march(day, hour int) time.Time { return time.Date(2026, 3, day, hour, 0, 0, 0, time.UTC) }

// weekdays returns a calendar for 2026 that is open from Monday to Friday, 09:00 to 17:00 UTC.
func weekdays(t *testing.T) *calendar.Calendar {
	days, _ := calendar.ParseWeekdays("mon-fri")
	cal, err := calendar.New(calendar.Data{
		Name: "weekdays", Edition: "1", Title: i18n.Verbatim("Weekdays"),
		From: calendar.DateOf(2026, 1, 1), To: calendar.DateOf(2026, 12, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 9 * 60, To: 17 * 60}}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return cal
}

// The recorded receipt is on 10 March.
func TestStartOfATimerFollowsACorrectedReceiptButNeverMovesTheOtherWay(t *testing.T) {
	for _, tt := range []struct {
		name                     string
		started, corrected, want int // days of March
		inherited                time.Time
	}{
		{name: "earlier", started: 10, corrected: 8, want: 8},
		{name: "earlier, but the timer started before that", started: 5, corrected: 8, want: 5},
		{name: "later", started: 10, corrected: 12, want: 12},
		{name: "later, but the timer started after that", started: 13, corrected: 12, want: 13},
		{name: "later than an inherited receipt", started: 10, corrected: 12, inherited: march(11, 9), want: 11},
	} {
		c := casefile.Case{Predecessor: journal.Predecessor{ReceivedAt: tt.inherited}}
		e := journal.Entry{Kind: journal.ReceivedEarlier}
		e.Gap.From, e.Gap.To = march(tt.corrected, 9), march(10, 9) // the corrected and the recorded receipt

		if got := c.StartByReceipt(&sla.Timer{FirstStarted: march(tt.started, 9)}, &e); !got.Equal(march(tt.want, 9)) {
			t.Errorf("%s: StartByReceipt() = %v, want %d March", tt.name, got, tt.want)
		}
	}
}
