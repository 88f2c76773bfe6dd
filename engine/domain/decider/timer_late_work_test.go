package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The first run was due on 4 March at 16:00, and stopped on the 6th. The office now closes an hour later.
func TestFinishedRunIsRecalculatedOnlyIfOneOfItsOwnDaysChanged(t *testing.T) {
	missed := sla.PastLimit{
		Run: 1, Limit: timerLimit("1 working day"),
		Started: inMarch("03 09:00"), Due: inMarch("04 16:00"), Stopped: inMarch("06 09:00"),
	}
	postponed := []sla.Change{
		{Timer: "legal", Kind: sla.Recalculate, Run: 1, Past: 1, OldDue: missed.Due, Due: inMarch("04 17:00")},
	}
	for _, tt := range []struct {
		name       string
		changed    calendar.Date
		currentRun int
		want       []sla.Change
	}{
		{"the day before its start", calendar.DateOf(2026, 3, 2), 2, nil},
		{"its first day", calendar.DateOf(2026, 3, 3), 2, postponed},
		{"its last day", calendar.DateOf(2026, 3, 6), 2, postponed},
		{"a day after its end", calendar.DateOf(2026, 3, 9), 2, nil},
		{"any day, while the run goes on with an extension", calendar.DateOf(2026, 3, 9), 1, postponed},
	} {
		timer := sla.Timer{Name: "legal", Active: true, Run: tt.currentRun, Past: []sla.PastLimit{missed}}
		d := timerDecider(t, timerProcedure, "work")
		got, err := d.recalculateLateLimits(nil, &timer, []calendar.Date{tt.changed})
		if err != nil || !slices.Equal(got, tt.want) {
			t.Errorf("%s: error %v\ngot  %+v\nwant %+v", tt.name, err, got, tt.want)
		}
	}
}

func TestMissedDateIsPostponedOnlyIfTheOfficeWasClosedThatDay(t *testing.T) {
	for closed, want := range map[string]string{"2026-03-03": "04 16:00", "2026-03-04": "05 17:00"} {
		d := env{cal: weekdays(t, closed), c: &casefile.Case{Data: timerDate("heard_on", "04")}}
		got, err := d.endedLimitDue(&sla.Timer{Limit: timerLimit("until heard_on"), Due: inMarch("04 16:00")})
		if err != nil || !got.Equal(inMarch(want)) {
			t.Errorf("closed on %s: due %v with error %v, want %s", closed, got.In(local), err, want)
		}
	}
}
