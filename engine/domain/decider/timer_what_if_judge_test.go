package decider

import (
	"cmp"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The step began on 2 March with 2 working days, and nobody was late.
func TestWhatIfTakesFromTheAssumedVersionWhetherAStepIsWork(t *testing.T) {
	for state, want := range map[string]bool{"work": true, "wait": false} {
		w := whatIfOf(t, machine(t, timerProcedure))
		run := w.runs[0]
		run.State, run.isWait, run.tried = state, true, run.recorded
		if err := w.judge(run, inMarch("05 09:00")); err != nil || run.WouldBeLate != want {
			t.Errorf("a wait that becomes %s: late: %t with error %v, want %t", state, run.WouldBeLate, err, want)
		}
	}
}

func TestWhatIfFindsAStepLateAfterItsDateUnlessItWasPaused(t *testing.T) {
	for _, tt := range []struct {
		name, end string
		pauses    []calendar.Pause
		want      bool
	}{
		{"ended at closing time", "04 17:00", nil, false},
		{"ended after closing time", "04 17:01", nil, true},
		{"paused over the date", "06 09:00", timerPauses("03 09:00", "06 09:00"), false},
	} {
		w := whatIfOf(t, nil)
		run := w.runs[0]
		w.Calendar, run.timer.Pauses = w.cal, tt.pauses
		run.recorded, run.date = timerLimit("until heard_on"), timerDate("heard_on", "04")[0].Value
		if err := w.judge(run, inMarch(tt.end)); err != nil || run.WouldBeLate != tt.want {
			t.Errorf("%s: late: %t with error %v, want %t", tt.name, run.WouldBeLate, err, tt.want)
		}
	}
}

// Entry 5 migrates a timer from 2 working days to 10. The 2 days end on 4 March under the assumed calendar, and on the
// 5th if the office was really closed on the 3rd.
func TestWhatIfFindsATimerLateIfOnlyTheAssumedCalendarMakesItExpireBeforeAMigration(t *testing.T) {
	open, closed := weekdays(t), weekdays(t, "2026-03-03")
	for _, tt := range []struct {
		name, old, migrated, end string
		actual                   *calendar.Calendar
		assumed                  *procedure.Machine
		extendedIn               int64
		want                     bool
	}{
		{name: "a closure kept it alive", want: true},
		{name: "it stopped with the migration", end: "05 09:00", want: true},
		{name: "it stopped before the migration", end: "04 09:00"},
		{name: "it was migrated at the due time", migrated: "04 17:00"},
		{name: "it had really expired", actual: open},
		{name: "it was extended before the migration", extendedIn: 4},
		{name: "it was extended afterwards", extendedIn: 6, want: true},
		{name: "the old limit was a date", old: "until heard_on"},
		{name: "another version is assumed too", assumed: machine(t, timerProcedure)},
	} {
		w := whatIfOf(t, tt.assumed)
		w.Calendar, w.actualCalendar = open, cmp.Or(tt.actual, closed)
		run := w.runs[1]
		migration := &journal.Entry{Seq: 5, At: inMarch(cmp.Or(tt.migrated, "05 09:00"))}
		run.tried = run.recorded
		run.replaced = []replacedLimit{{timerLimit(cmp.Or(tt.old, "2 working days")), migration}}
		if tt.extendedIn > 0 {
			run.extensions = []extension{{seq: tt.extendedIn, added: timerLimit("3 working days").Limit}}
		}
		if err := w.judge(run, inMarch(cmp.Or(tt.end, "06 09:00"))); err != nil || run.WouldBeLate != tt.want {
			t.Errorf("%s: late: %t with error %v, want %t", tt.name, run.WouldBeLate, err, tt.want)
		}
	}
}

// A limit of 2 working days is due on 4 March, and on the 11th if its extension counts.
func TestWhatIfExcusesALateExtensionOnlyByWhatIsKnownOfThatExtension(t *testing.T) {
	late := inMarch("05 09:00")
	really := func(seq int64, granted time.Time) *recordedRun {
		actual := extension{seq: seq, at: granted, recorded: timerLimit("2 working days")}
		return &recordedRun{timer: sla.Timer{Started: inMarch("02 08:00")}, extensions: []extension{actual}}
	}
	for _, tt := range []struct {
		name, limitThen string
		granted         time.Time
		actual          *recordedRun
		want            string
	}{
		{"a simulated timer, at its due time", "2 working days", inMarch("04 17:00"), nil, "11 17:00"},
		{"a simulated timer, afterwards", "2 working days", late, nil, "04 17:00"},
		{"a timer that had no limit then", "", late, &recordedRun{}, "11 17:00"},
		{"a timer that ran until a date then", "until heard_on", late, &recordedRun{}, "04 17:00"},
		{"it was really accepted", "2 working days", late, really(2, late), "11 17:00"},
		{"another entry's was accepted", "2 working days", late, really(3, late), "04 17:00"},
		{"an inherited one was accepted", "2 working days", late, really(2, inMarch("03 09:00")), "04 17:00"},
	} {
		w := whatIfOf(t, nil)
		run, added := w.runs[0], timerLimit("5 working days").Limit
		run.actual = tt.actual
		run.extensions = []extension{{seq: 2, at: tt.granted, added: added, recorded: timerLimit(tt.limitThen)}}
		if got, err := w.dueWithExtensions(run, run.recorded); err != nil || !got.Equal(inMarch(tt.want)) {
			t.Errorf("%s: due %v with error %v, want %s", tt.name, got.In(local), err, tt.want)
		}
	}
}

func TestWhatIfJudgesAnExtensionByTheOldLimitIfTheAssumedVersionCameLater(t *testing.T) {
	ext := extension{seq: 4, recorded: timerLimit("10 days"), tried: timerLimit("5 days")}
	for _, tt := range []struct {
		name    string
		seq     int64
		version int
		want    sla.Limit
	}{
		{"a later migration to it", 5, 2, ext.recorded},
		{"an earlier migration to it", 3, 2, ext.tried},
		{"a later migration to another version", 5, 3, ext.tried},
	} {
		w := whatIfOf(t, machine(t, timerProcedure))
		w.migrations = []*journal.Entry{{Seq: tt.seq, Migration: &journal.Migration{Version: tt.version}}}
		if got := w.limitAt(w.runs[1], &ext, sla.Limit{}); got != tt.want {
			t.Errorf("%s: the limit is %v, want %v", tt.name, got, tt.want)
		}
	}
}

// The assumed total of 40 working hours runs from Monday 2 March at 8:00 to Friday at 17:00.
func TestWhatIfTakesAShareFromTheTotalAsItWasWhenTheStepBegan(t *testing.T) {
	share, rest := sla.Limit{Limit: timerLimit("8 working hours").Limit, Of: 80 * 60}, sla.Limit{IsRest: true}
	for _, tt := range []struct {
		name      string
		share     sla.Limit
		seq       int64
		began     string
		pauses    []calendar.Pause
		isUnknown bool
		want      string
	}{
		{"both began together", share, 1, "02 08:00", nil, false, "4 working hours"},
		{"the total is unknown", share, 1, "02 08:00", nil, true, "8 working hours"},
		{"a pause just ended", rest, 2, "04 08:00", timerPauses("03 08:00", "04 08:00"), false, "32 working hours"},
		{"a pause came later", rest, 2, "04 08:00", timerPauses("05 08:00", "06 08:00"), false, "24 working hours"},
		{"a pause still goes on", rest, 2, "04 08:00", timerPauses("05 08:00"), false, "24 working hours"},
	} {
		w := whatIfOf(t, machine(t, timerProcedure))
		step, total := w.runs[0], w.runs[1]
		step.seq, step.tried, step.timer.Started = tt.seq, tt.share, inMarch(tt.began)
		total.tried, total.timer.Pauses, total.isUnknown = timerLimit("40 working hours"), tt.pauses, tt.isUnknown
		if err := w.resolveShare(step); err != nil || step.tried != timerLimit(tt.want) {
			t.Errorf("%s: the step gets %v with error %v, want %s", tt.name, step.tried, err, tt.want)
		}
	}
}
