package casefile

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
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

// stoppedAt returns the timer of a result that was due two working days after Monday 2 March.
func stoppedAt(stopped time.Time) []sla.Timer {
	return []sla.Timer{{
		Name: "legal", Run: 1, Limit: sla.Limit{Limit: calendar.Limit{N: 2, Unit: calendar.WorkingDay}},
		Started: march(2, 9), Stopped: stopped, FirstDue: march(4, 17), Due: march(4, 17),
	}}
}

// The case was voided on Tuesday 3 March, so the period ends at closing time on Tuesday the 17th.
func TestVoidedCaseMayBeReplacedForTenWorkingDays(t *testing.T) {
	cal := weekdays(t)
	for _, tt := range []struct {
		isVoided bool
		at       time.Time
		want     bool
	}{
		{true, march(17, 17), true},
		{true, march(17, 18), false},
		{false, march(4, 9), false},
	} {
		c := Case{Voided: tt.isVoided, Arrived: march(2, 9), StepTimer: sla.Timer{Stopped: march(3, 9)}}
		if got := c.MayBeReplaced(cal, tt.at); got != tt.want {
			t.Errorf("MayBeReplaced(%v) of a case that ended on 3 March, voided: %v, = %v", tt.at, tt.isVoided, got)
		}
	}
}

// The application was due on Wednesday 4 March, and is typed in on Monday 9 March. Counted from then, it is due on
// Wednesday 11 March.
func TestOldApplicationGoesBackToPaperOnlyIfItIsVoidedWithinItsLimitFromTheOpening(t *testing.T) {
	cal := weekdays(t)
	for _, tt := range []struct {
		name  string
		alter func(*Case)
		want  bool
	}{
		{"voided at the end of the limit", func(*Case) {}, true},
		{"voided later", func(c *Case) { c.Timers = stoppedAt(march(11, 18)) }, false},
		{"an earlier run was late", func(c *Case) {
			run := stoppedAt(march(12, 9))[0]
			c.Timers[0].Past = []sla.PastLimit{
				{Limit: run.Limit, Started: run.Started, Stopped: run.Stopped, Due: run.Due},
			}
		}, false},
		{"due on a fixed date", func(c *Case) { c.Timers[0].Limit = sla.Limit{Until: "hearing"} }, false},
		{"not voided", func(c *Case) { c.Voided = false }, false},
		{"not from before the adoption", func(c *Case) { c.Fold.IsBacklog = false }, false},
		{"replaces a voided case", func(c *Case) { c.Predecessor.ReceivedAt = march(2, 9) }, false},
		{"not yet overdue when it was typed in", func(c *Case) { c.Timers[0].FirstDue = c.Opened }, false},
		{"never had a due date", func(c *Case) { c.Timers[0].FirstDue = time.Time{} }, false},
	} {
		c := Case{Voided: true, Opened: march(9, 9), Timers: stoppedAt(march(11, 17)), Fold: FoldState{IsBacklog: true}}
		tt.alter(&c)
		if got := c.WentBackToPaper(cal); got != tt.want {
			t.Errorf("%s: WentBackToPaper() = %v, want %v", tt.name, got, tt.want)
		}
	}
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
		c := Case{Predecessor: journal.Predecessor{ReceivedAt: tt.inherited}}
		e := journal.Entry{Kind: journal.ReceivedEarlier}
		e.Gap.From, e.Gap.To = march(tt.corrected, 9), march(10, 9) // the corrected and the recorded receipt

		if got := c.StartByReceipt(&sla.Timer{FirstStarted: march(tt.started, 9)}, &e); !got.Equal(march(tt.want, 9)) {
			t.Errorf("%s: StartByReceipt() = %v, want %d March", tt.name, got, tt.want)
		}
	}
}
