package decider

import (
	"fmt"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

// The date of a hearing is corrected from Wednesday to the next Tuesday, and the case is decided on the Friday between.
func TestWhatIfWithoutACorrectionCountsToTheDateThatWasFirstEntered(t *testing.T) {
	w := newWorld(t, `
language: 1
procedure: hearing
version: 1
title: Phiên họp | Hearing
legal: {basis: [A law]}
roles: {desk: Quầy | Desk}
data: {heard_on: {type: date, title: Ngày họp | Date of the hearing}}
timers: {legal: {title: Thời hạn | Time limit, basis: [A law], within: until heard_on}}
open: {title: Nộp | File, by: desk, needs: [heard_on], to: check}
states:
  check: {owner: desk, duty: Xét | Check, within: 9 working days, transitions: {close: {title: Xong | Close, to: done}}}
  done: {title: Xong | Done, outcome: done}
`)
	w.do(t, "2026-03-02 09:00", "duc open heard_on=2026-03-04")
	w.do(t, "2026-03-02 10:00", "duc "+journal.EventCorrect+" heard_on=2026-03-10 reason=mistyped")
	correction := w.do(t, "2026-03-02 11:00", "dao "+journal.EventConfirm).Seq
	w.do(t, "2026-03-06 09:00", "duc close")

	for _, without := range [][]int64{nil, {correction}} {
		runs, err := WhatIf(Assumptions{Without: without}, fixedCalendar{cal: w.cal}, w.c, w.journal, w.c.At)
		if err != nil {
			t.Fatal(err)
		}
		want := WhatIfRun{Timer: "legal", WouldBeLate: without != nil}
		if !slices.Contains(runs, want) {
			t.Errorf("WhatIf() without the entries %v = %+v, want the run %+v", without, runs, want)
		}
	}
}

// wouldMiss reports whether the case would have missed a run of the named timer, as of the time of its last entry.
func (w *world) wouldMiss(t *testing.T, timer string, assumed Assumptions) bool {
	t.Helper()
	runs, err := WhatIf(assumed, fixedCalendar{w.cal}, w.c, w.journal, w.c.At)
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(runs, func(run WhatIfRun) bool { return run.Timer == timer && run.WouldBeLate })
}

// The corrected area gives the case 10 working days instead of 5. Without the correction, the case is due on 9 March,
// so an extension on that day moves the date to the 12th, but one on the 10th comes too late.
func TestWhatIfWithoutACorrectionRejectsAnExtensionThatOnlyTheCorrectionMadeTimely(t *testing.T) {
	for extended, wantLate := range map[string]bool{"09 17:00": false, "10 09:00": true} {
		w := newWorld(t, plot)
		w.doAll(t, "02 09:00 duc open area=50 plan", "02 10:00 duc correction.replace reason=x area=500")
		correction := w.do(t, "2026-03-02 11:00", "dao correction.confirm").Seq
		w.doAll(t, extended+" duc extend", "11 09:00 duc submit draft")

		if got := w.wouldMiss(t, "legal", Assumptions{Without: []int64{correction}}); got != wantLate {
			t.Errorf("extended on %s: would be late = %v, want %v", extended, got, wantLate)
		}
	}
}

// The check began on Monday 2 March at 08:00 and took 6 working hours. The whole case took 10.
func TestWhatIfJudgesStepsAndTimersByTheLimitsOfTheAssumedVersion(t *testing.T) {
	w := newRecord(t, "02 15:00 hoa submit", "03 10:00 le sign")
	const step, total = "within: 8 working hours", "within: 40 working hours"
	for _, tt := range []struct {
		timer, recorded, assumed string
		wantLate                 bool
	}{
		{sla.StepTimer, step, "within: 6 working hours", false},
		{sla.StepTimer, step, "within: 5 working hours", true},
		{sla.StepTimer, step, "within: 12 of 80 working hours", false}, // shrinks to 6, because the total is 40
		{sla.StepTimer, step, "within: 10 of 80 working hours", true},
		{"legal", total, "within: 10 working hours", false},
		{"legal", total, "within: 9 working hours", true},
	} {
		assumed := Assumptions{Machine: machine(t, edited(t, record, tt.recorded, tt.assumed))}
		if got := w.wouldMiss(t, tt.timer, assumed); got != tt.wantLate {
			t.Errorf("%s %s: would be late = %v, want %v", tt.timer, tt.assumed, got, tt.wantLate)
		}
	}
}

// The assumed version has a timer that the case never had. A day counts if that timer is running at closing time, and
// the day of its start does not count. The answer, on 11 March, stops it.
func TestWhatIfSimulatesATimerFromTheStatesThatTheCaseVisited(t *testing.T) {
	w := newWorld(t, edited(t, enquiry, "RULES", "within: 1 year"))
	w.doAll(t, "02 09:00 duc open day=2026-03-20", "03 09:00 duc charge", "04 09:00 duc paid", "05 09:00 duc complain",
		"06 09:00 duc hold", "09 09:00 duc resume", "11 09:00 duc answer", "20 09:00 duc send")

	for _, tt := range []struct {
		rules string
		days  []int // the days of March that count before the answer
	}{
		{"starts: [work]", []int{3, 4, 5, 9, 10}},
		{"paused_in: [fee]", []int{4, 5, 9, 10}},
		{"starts: [fee]", []int{4, 5, 9, 10}},
		{"starts: [complain]", []int{9, 10}},
		{"restarts: [paid]", []int{5, 9, 10}},
		{"restarts: [complain]", []int{9, 10}},
	} {
		for limit, wantLate := range map[int]bool{len(tt.days): true, len(tt.days) + 1: false} {
			rules := fmt.Sprintf("within: %d working days, %s", limit, tt.rules)
			m := machine(t, edited(t, enquiry, "reply:", "simulated:", "RULES", rules))
			if got := w.wouldMiss(t, "simulated", Assumptions{Machine: m, Timers: m.Timers}); got != wantLate {
				t.Errorf("%s: would be late = %v, want %v", rules, got, wantLate)
			}
		}
	}
}

// The office was closed on 3 March. Had it been open, the 4 working days would have ended on Friday the 6th. An
// extension adds 10 working days, and the case is finished on Tuesday the 10th.
func TestWhatIfCountsAnExtensionAsItWasCorrected(t *testing.T) {
	correctedTo := func(amount string) []string {
		return []string{
			"02 11:00 duc correction.replace reason=x add.legal=" + amount, "02 11:00 dao correction.confirm",
		}
	}
	for _, tt := range []struct {
		name     string
		after    []string
		wantLate bool
	}{
		{"the extension stands", nil, false},
		{"it is corrected to 2 days", correctedTo("2_working_days"), false},
		{"it is corrected to 1 day", correctedTo("1_working_day"), true},
		{"it is taken back", []string{"02 10:05 duc take_back"}, true},
	} {
		w := newWorld(t, surveyed)
		w.cal = weekdays(t, "2026-03-03")
		w.doAll(t, "02 09:00 duc open", "02 10:00 duc more")
		w.doAll(t, tt.after...)
		w.doAll(t, "10 09:00 duc pass", "10 09:00 duc end")

		if got := w.wouldMiss(t, "legal", Assumptions{Calendar: weekdays(t)}); got != tt.wantLate {
			t.Errorf("%s: would be late = %v, want %v", tt.name, got, tt.wantLate)
		}
	}
}

// The office was closed on 3 March. Had it been open, the 5 working days would have ended on the 9th instead of the
// 10th, and a migration does not lengthen a limit that has expired.
func TestWhatIfFindsACaseLateIfOnlyAClosureKeptItsTimerRunningUntilAMigration(t *testing.T) {
	for migrated, wantLate := range map[string]bool{"09 17:00": false, "10 09:00": true} {
		w := newWorld(t, stall)
		w.cal = weekdays(t, "2026-03-03")
		w.do(t, "2026-03-02 09:00", "duc open area=4 goods=fruit plan")
		longer := edited(t, stall, "5 working days", "20 working days")
		if obstacle := w.migrate(t, migrated, longer, MigrationInput{}); obstacle != "" {
			t.Fatalf("the migration on %s is refused: %s", migrated, obstacle)
		}
		w.do(t, "2026-03-11 09:00", "duc submit unit=north")

		if got := w.wouldMiss(t, "legal", Assumptions{Calendar: weekdays(t)}); got != wantLate {
			t.Errorf("migrated on %s: would be late = %v, want %v", migrated, got, wantLate)
		}
	}
}
