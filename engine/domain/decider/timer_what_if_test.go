package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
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

// Without the correction, the case is due on 4 March, so the extension on the 6th comes too late.
func TestWhatIfWithoutACorrectionRejectsAnExtensionThatOnlyTheCorrectionMadeTimely(t *testing.T) {
	const limits = "within: [{when: data.large, within: 9 working days}, 2 working days]}"
	edits := strings.NewReplacer("within: 10 working days}", limits, "owner: expert", "owner: desk")
	w := newWorld(t, edits.Replace(timerProcedure))
	w.do(t, "2026-03-02 09:00", "duc open large=false")
	w.do(t, "2026-03-02 10:00", "duc "+journal.EventCorrect+" large=true reason=mistyped")
	correction := w.do(t, "2026-03-02 11:00", "dao "+journal.EventConfirm).Seq
	w.do(t, "2026-03-06 09:00", "duc extend")
	w.do(t, "2026-03-09 09:00", "duc drop")

	runs, err := WhatIf(Assumptions{Without: []int64{correction}}, fixedCalendar{cal: w.cal}, w.c, w.journal, w.c.At)
	if want := (WhatIfRun{Timer: "legal", WouldBeLate: true}); err != nil || !slices.Contains(runs, want) {
		t.Errorf("WhatIf() = %+v, %v; want the run %+v", runs, err, want)
	}
}
