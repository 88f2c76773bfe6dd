package replay

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
)

// changedCalendar is the configuration log of a district whose calendar changed once.
type changedCalendar struct {
	history.ConfigLog
	at            time.Time
	before, after calendar.Calendar
}

func (c *changedCalendar) CalendarAt(at time.Time) *calendar.Calendar {
	if c.at.Before(at) {
		return &c.after
	}
	return &c.before
}

// The summary was written at minute 60. With a margin of five minutes, it must reflect everything up to minute 55.
func TestRelativeInAnotherDistrictExcusesASummaryOnlyIfItChangedTooLateToBeSeen(t *testing.T) {
	minute := func(n int) time.Time { return time.Date(2026, 3, 2, 9, n, 0, 0, time.UTC) }
	open, answered := &casefile.Child{}, &casefile.Child{EndedSeq: 3, EndedAt: minute(58)}

	for name, c := range map[string]struct {
		asked           *casefile.Child // nil for a replaced case
		hasEnded        bool
		kind            journal.Kind // of the relative's last entry
		entry, calendar int          // the minutes of that entry, and of the change of calendar
		want            bool
	}{
		"an entry before the margin":    {asked: open, kind: journal.Moved, entry: 55},
		"an entry within the margin":    {asked: open, kind: journal.Moved, entry: 56, want: true},
		"a calendar within the margin":  {asked: open, kind: journal.Moved, calendar: 56, want: true},
		"a ruling in a child":           {asked: open, kind: journal.Ruled, entry: 70},
		"a ruling in a replaced case":   {kind: journal.Ruled, entry: 70, want: true},
		"an answer that the parent has": {asked: answered, hasEnded: true, kind: journal.Moved, entry: 58},
		"an entry after that answer":    {asked: answered, hasEnded: true, kind: journal.Moved, entry: 59, want: true},
		"an answer that the child lost": {asked: answered, kind: journal.Moved, want: true},
	} {
		h := &history.History{
			ConfigLog: &changedCalendar{at: minute(c.calendar)},
			Case:      &casefile.Case{},
			Entries:   []history.Entry{{Entry: &journal.Entry{Kind: c.kind, At: minute(c.entry)}}},
		}
		if c.hasEnded {
			h.Case.Outcome = "done"
		}
		r := relative{history: h, asked: c.asked, isReplaced: c.asked == nil}
		if got := r.hasChangedSince(minute(60), minute(120), 5*time.Minute); got != c.want {
			t.Errorf("%s excuses a different summary: %v, want %v", name, got, c.want)
		}
	}
}
