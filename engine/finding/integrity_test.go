package finding_test

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/finding"
)

// scenario is a scenario with the findings of one indicator, in the form of world.wantFindings. No
// other indicator of its family may find anything, except those in beside.
type scenario struct {
	name, story string
	indicator   string
	says        []string
	beside      []string
}

// runScenarios runs scenarios on the permit procedure. family lists the indicators that must not
// fire by chance.
func runScenarios(t *testing.T, family []string, tales []scenario) {
	t.Helper()
	for _, x := range tales {
		t.Run(x.name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(x.story)
			w.wantFindings(x.indicator, x.says...)
			for _, f := range w.findings() {
				if f.Indicator != x.indicator && slices.Contains(family, f.Indicator) && !slices.Contains(x.beside, f.Indicator) {
					t.Errorf("%s found beside: %v", f.Indicator, f.Cites)
				}
			}
		})
	}
}

// integrity lists the indicators of clocks that were stopped, moved or restarted.
var integrity = []string{
	"due-moved", "early", "empty-step", "late-apology", "late-supplement", "lifted-overdue", "missing-apology",
	"piecemeal-supplement", "second-apology", "supplement-at-deadline",
}

func TestAttachmentsAskedFor(t *testing.T) {
	runScenarios(t, integrity, []scenario{{
		name: "the fourth day is late", indicator: "late-supplement",
		story: `
			04/03/2026 08:00 desk open title
			10/03/2026 08:00 appraiser ask reason lacks=drawings`,
		says: []string{"1,2 10/03/2026 08:00 32h0m0s"},
	}, {
		name: "the third day is not", indicator: "late-supplement",
		story: `
			04/03/2026 08:00 desk open title
			09/03/2026 17:00 appraiser ask reason lacks=drawings`,
	}, {
		name: "returned on the day it was due, and again on the next", indicator: "supplement-at-deadline",
		story: `
			03/04/2026 08:30 desk open title
			24/04/2026 16:30 appraiser ask reason lacks=drawings
			04/05/2026 09:00 desk supplied drawings
			25/05/2026 15:30 appraiser ask reason lacks=consent`,
		says:   []string{"1,3 24/04/2026 16:30 127h0m0s", "1,6 25/05/2026 15:30 270h0m0s"},
		beside: []string{"late-supplement", "piecemeal-supplement"},
	}, {
		name: "a paper missed at the first request", indicator: "piecemeal-supplement",
		story: `
			04/03/2026 08:00 desk open title
			05/03/2026 09:00 appraiser ask reason lacks=drawings
			10/03/2026 09:00 applicant supplied drawings
			11/03/2026 09:00 appraiser ask reason lacks=consent`,
		says: []string{"2,4 11/03/2026 09:00 32h0m0s"},
	}, {
		name: "a paper that the answer made necessary", indicator: "piecemeal-supplement",
		story: `
			04/03/2026 08:00 desk open title floors=2
			05/03/2026 09:00 appraiser ask reason lacks=drawings
			10/03/2026 09:00 applicant supplied drawings floors=7
			11/03/2026 09:00 appraiser ask reason lacks=consent`,
	}, {
		name: "a paper missed, facts as they were", indicator: "piecemeal-supplement",
		story: `
			04/03/2026 08:00 desk open title floors=2
			05/03/2026 09:00 appraiser ask reason lacks=drawings
			10/03/2026 09:00 applicant supplied drawings floors=2
			11/03/2026 09:00 appraiser ask reason lacks=consent`,
		says: []string{"2,4 11/03/2026 09:00 32h0m0s"},
	}, {
		name: "a paper that came and is faulty", indicator: "piecemeal-supplement",
		story: `
			04/03/2026 08:00 desk open title floors=2
			05/03/2026 09:00 appraiser ask reason lacks=drawings
			10/03/2026 09:00 applicant supplied drawings consent floors=2
			11/03/2026 09:00 appraiser ask reason lacks=consent,drawings`,
	}})
}

func TestApologies(t *testing.T) {
	runScenarios(t, integrity, []scenario{{
		name: "late and silent", indicator: "missing-apology",
		story: `
			15/01/2026 09:00 desk open title
			24/02/2026 08:00`,
		says: []string{"3 05/02/2026 17:00 8h0m0s"},
	}, {
		name: "one in time", indicator: "missing-apology",
		story: `
			15/01/2026 09:00 desk open title
			04/02/2026 16:00 appraiser apologise reason promised=2026-02-12
			24/02/2026 08:00`,
	}, {
		name: "at a desk that has none to give", indicator: "missing-apology",
		story: `
			15/01/2026 09:00 desk open title
			05/02/2026 09:00 appraiser submit report
			24/02/2026 08:00`,
	}, {
		name: "on the day it was due", indicator: "late-apology",
		story: `
			15/01/2026 09:00 desk open title
			05/02/2026 09:00 appraiser apologise reason promised=2026-02-12
			24/02/2026 08:00`,
		says: []string{"3 05/02/2026 09:00 1h0m0s"},
	}, {
		name: "a second new date", indicator: "second-apology",
		story: `
			15/01/2026 09:00 desk open title
			02/02/2026 09:00 appraiser apologise reason promised=2026-02-09
			04/02/2026 09:00 appraiser apologise reason promised=2026-02-12`,
		says: []string{"2,4 04/02/2026 09:00 16h0m0s"},
	}, {
		name: "one for each time the clock ran", indicator: "second-apology",
		story: `
			15/01/2026 09:00 desk open title
			16/01/2026 09:00 appraiser apologise reason promised=2026-02-09
			16/01/2026 10:00 appraiser ask reason lacks=drawings
			19/01/2026 09:00 applicant supplied drawings
			02/02/2026 09:00 appraiser apologise reason promised=2026-02-12`,
	}})
}

// Nobody owes an apology for a limit with no whole day in it.
func TestNoDayBefore(t *testing.T) {
	w := newWorld(t, "copy", standard(t))
	w.play(`
		15/01/2026 15:20 desk open
		15/01/2026 15:21 desk accept
		16/01/2026 17:30
		19/01/2026 09:00 desk apologise reason promised=2026-01-20`)
	if w.c.Clock("day").Due.After(w.now) || w.c.Clock("hours").Due.After(w.now) {
		t.Fatal("it is not late yet")
	}
	w.wantFindings("missing-apology")
	w.wantFindings("late-apology")
	w.wantFindings("empty-step") // accepting adds nothing
}

func TestDuesPutOff(t *testing.T) {
	runScenarios(t, integrity, []scenario{{
		name: "after it had passed", indicator: "due-moved",
		story: `
			04/03/2026 08:00 desk open title
			23/03/2026 09:00 appraiser apologise reason promised=2026-03-30
			26/03/2026 09:00 appraiser extend reason`,
		says: []string{"5 26/03/2026 09:00 40h0m0s"},
	}, {
		name: "once, in time, with a reason", indicator: "due-moved",
		story: `
			04/03/2026 08:00 desk open title
			24/03/2026 09:00 appraiser extend reason`,
	}, {
		name: "again", indicator: "due-moved",
		story: `
			04/03/2026 08:00 desk open title
			23/03/2026 09:00 appraiser extend reason
			24/03/2026 09:00 appraiser extend reason`,
		says: []string{"3,4 24/03/2026 09:00 40h0m0s"},
	}, {
		name: "without a ground", indicator: "due-moved",
		story: `
			04/03/2026 08:00 desk open title
			23/03/2026 09:00 appraiser extend`,
		says: []string{"3 23/03/2026 09:00 40h0m0s"},
	}})
}

func TestStepsAndResults(t *testing.T) {
	runScenarios(t, integrity, []scenario{{
		name: "clicked on, sent back, late", indicator: "empty-step",
		story: `
			04/03/2026 08:00 desk open title
			04/03/2026 08:10 appraiser submit
			05/03/2026 08:00 signer return reason
			24/03/2026 08:00`,
		says: []string{"2,4 23/03/2026 17:00 112h0m0s"},
	}, {
		name: "clicked on with a report", indicator: "empty-step",
		story: `
			04/03/2026 08:00 desk open title
			04/03/2026 08:10 appraiser submit report
			05/03/2026 08:00 signer return reason
			24/03/2026 08:00`,
	}, {
		name: "passed on with a reason", indicator: "empty-step",
		story: `
			04/03/2026 08:00 desk open title
			04/03/2026 08:10 appraiser submit reason
			05/03/2026 08:00 signer return reason
			24/03/2026 08:00`,
	}, {
		name: "clicked on, late at others", indicator: "empty-step",
		story: `
			04/03/2026 08:00 desk open title
			04/03/2026 08:10 appraiser submit
			24/03/2026 08:00`,
	}, {
		name: "well before due", indicator: "early",
		story: `
			04/03/2026 08:00 desk open title
			04/03/2026 09:00 appraiser claim
			06/03/2026 08:00 appraiser submit report
			09/03/2026 08:00 signer sign
			30/03/2026 08:00 desk hand`,
		says: []string{"5 30/03/2026 08:00 104h0m0s"},
	}, {
		name: "in time, no more", indicator: "early",
		story: `
			04/03/2026 08:00 desk open title
			04/03/2026 09:00 appraiser claim
			10/03/2026 09:00 appraiser note reason
			17/03/2026 08:00 appraiser submit report
			18/03/2026 08:00 signer sign
			30/03/2026 08:00 desk hand`,
	}, {
		name: "early after a late request", indicator: "early",
		story: `
			04/03/2026 08:00 desk open title
			04/03/2026 09:00 appraiser claim
			10/03/2026 08:00 appraiser ask reason lacks=drawings
			18/03/2026 08:00 desk supplied drawings
			19/03/2026 08:00 appraiser submit report
			20/03/2026 08:00 signer sign
			30/03/2026 08:00 desk hand`,
		beside: []string{"late-supplement"},
	}})
}

// Findings against a case are known before praise is considered.
func TestPraiseComesLast(t *testing.T) {
	w := newWorld(t, "permit", `
language: 1
framework: two
edition: "1"
title: Hai | Two
indicators:
  a: {title: Khen | Praise, detector: early, with: {left: 1%, least: 1 working day}, says: "{units} | {units}", severity: praise}
  b: {title: Chê | Blame, detector: early, with: {left: 1%, least: 1 working day}, says: "{units} | {units}", severity: warning}
`)
	w.play(`
		04/03/2026 08:00 desk open
		04/03/2026 09:00 appraiser submit
		04/03/2026 10:00 signer sign
		04/03/2026 11:00 desk hand`)
	w.wantFindings("a")
	w.wantFindings("b", "4 04/03/2026 11:00 126h0m0s")
}

// A closure recorded only after the case is late lifts the lateness and the findings
// that rested on it. One announced in advance moves the due before it passes.
func TestCalendarCorrectedLater(t *testing.T) {
	for _, x := range []struct {
		recorded     string
		says, silent []string
	}{
		{"26/03/2026 09:00", []string{"3,5 26/03/2026 09:00 1h0m0s"},
			[]string{"6 27/03/2026 17:00 8h0m0s"}},
		{"20/03/2026 09:00", nil, []string{"4 27/03/2026 17:00 8h0m0s"}},
		{"31/03/2026 09:00", nil, // late all the same
			[]string{"6 31/03/2026 09:00 8h0m0s"}},
	} {
		w := newWorld(t, "permit", standard(t))
		w.play("04/03/2026 08:00 desk open title")
		w.do(x.recorded)
		w.close(x.recorded, "2026-03-23", "2026-03-24")
		w.do("02/04/2026 09:00")
		w.wantFindings("lifted-overdue", x.says...)
		w.wantFindings("missing-apology", x.silent...)
	}
}

// The answerable party is the holder while the work was due, not the last holder.
func TestWhoAnswers(t *testing.T) {
	for _, x := range []struct{ story, indicator, unit, officer string }{
		{`
			04/03/2026 08:00 desk open title
			05/03/2026 08:00 appraiser2 claim
			10/03/2026 08:00 appraiser2 ask reason lacks=drawings`, "late-supplement", "appraiser", "appraiser2"},
		{`
			04/03/2026 08:00 desk open title
			04/03/2026 09:00 appraiser submit report
			10/03/2026 08:00 signer return reason
			10/03/2026 09:00 appraiser2 claim
			10/03/2026 10:00 appraiser2 ask reason lacks=drawings`, "late-supplement", "signer", ""},
		{`
			04/03/2026 08:00 desk open title
			05/03/2026 08:00 appraiser2 claim
			25/03/2026 16:00 appraiser2 release
			26/03/2026 08:00`, "missing-apology", "appraiser", ""},
	} {
		w := newWorld(t, "permit", standard(t))
		w.play(x.story)
		i := slices.IndexFunc(w.findings(), func(f finding.Finding) bool { return f.Indicator == x.indicator })
		if i < 0 {
			t.Fatalf("no %s", x.indicator)
		}
		if got := w.findings()[i].Parties; len(got) != 1 || got[0].Unit != x.unit || got[0].Officer != x.officer {
			t.Errorf("%s: %v, want %s %s", x.indicator, got, x.unit, x.officer)
		}
	}
}
