package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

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

// A limit of 2 working days starts on Monday 2 March, and is extended by 5. Under the assumed calendar, it is first due
// on Wednesday, and with the extension on the Wednesday after.
func TestWhatIfCountsALateExtensionOnlyIfTheAssumptionsAreNotWhatMadeItLate(t *testing.T) {
	days := func(n int64) sla.Limit { return sla.Limit{Limit: calendar.Limit{N: n, Unit: calendar.WorkingDay}} }
	open, closed := weekdays(t), weekdays(t, "2026-03-03")

	for _, tt := range []struct {
		name      string
		granted   string
		limitThen int64
		actual    *calendar.Calendar
		wasLate   bool
		isRemoved bool // a correction, which the assumptions ignore, has removed the extension
		counts    bool
	}{
		{name: "granted at the due time", granted: "04 17:00", limitThen: 2, actual: closed, counts: true},
		{name: "in time for the old limit", granted: "05 17:00", limitThen: 3, actual: open, wasLate: true, counts: true},
		{name: "late under the assumed calendar only", granted: "05 09:00", limitThen: 2, actual: closed},
		{name: "in time until a closure was withdrawn", granted: "05 09:00", limitThen: 2, actual: open, counts: true},
		{name: "really late", granted: "05 09:00", limitThen: 2, actual: open, wasLate: true},
		{name: "late, and since removed", granted: "05 09:00", limitThen: 2, actual: open, isRemoved: true},
	} {
		run := recordedRun{
			timer:      sla.Timer{Started: inMarch("02 09:00")},
			extensions: []extension{{seq: 2, at: inMarch(tt.granted), added: days(5).Limit, recorded: days(tt.limitThen)}},
		}
		run.WasLate, run.actual = tt.wasLate, new(run)
		if tt.isRemoved {
			run.actual.extensions = nil
		}
		counter := whatIfCounter{actualCalendar: tt.actual}
		counter.cal = open

		want := inMarch("04 17:00")
		if tt.counts {
			want = inMarch("11 17:00")
		}
		if got, err := counter.dueWithExtensions(&run, days(2)); err != nil || !got.Equal(want) {
			t.Errorf("%s: due %v with the error %v, want %v", tt.name, got.In(local), err, want.In(local))
		}
	}
}
