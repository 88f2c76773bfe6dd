package finding_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/i18n"
)

// See [world.do] and [world.wantFindings] for the notation of stories and findings.

// scenario is a story with the findings that one indicator must produce, in the format of world.wantFindings. No other
// indicator of its family may find anything.
type scenario struct {
	name, story string
	indicator   string
	says        []string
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
				if f.Indicator != x.indicator && slices.Contains(family, f.Indicator) {
					t.Errorf("%s found beside: %v", f.Indicator, f.Evidence)
				}
			}
		})
	}
}

// integrity lists the indicators that check an office's legal duties towards an applicant.
var integrity = []string{"improper-supplement", "missing-apology"}

func TestLateOrRepeatedDocumentRequestIsImproperSupplement(t *testing.T) {
	runScenarios(t, integrity, []scenario{{
		name: "the fourth day is late", indicator: "improper-supplement",
		story: `
			04/03/2026 08:00 desk open title
			10/03/2026 08:00 appraiser ask reason lacks=drawings`,
		says: []string{"1,2 10/03/2026 08:00 32h0m0s"},
	}, {
		name: "the third day is not", indicator: "improper-supplement",
		story: `
			04/03/2026 08:00 desk open title
			09/03/2026 17:00 appraiser ask reason lacks=drawings`,
	}, {
		name: "returned on the day it was due, and again on the next", indicator: "improper-supplement",
		story: `
			03/04/2026 08:30 desk open title
			24/04/2026 16:30 appraiser ask reason lacks=drawings
			04/05/2026 09:00 desk supplied drawings
			25/05/2026 15:30 appraiser ask reason lacks=consent`,
		says: []string{"1,3,6 25/05/2026 15:30 127h0m0s"},
	}})
}

// wantSentence checks that an indicator has one finding, and that its message contains a text.
func (w *world) wantSentence(id, want string) {
	w.t.Helper()
	var got []string
	for _, f := range w.findings() {
		if f.Indicator == id {
			got = append(got, f.Explain(w.indicatorSet.Indicator(id), names{}, i18n.EN))
		}
	}
	if len(got) != 1 || !strings.Contains(got[0], want) {
		w.t.Errorf("%s says %q, want one with %q", id, got, want)
	}
}

func TestFindingForSecondDocumentRequestExplainsCauseAndNamesOfficers(t *testing.T) {
	const one, both = "held appraiser/appraiser", "held appraiser/appraiser, held appraiser/appraiser2"
	for _, c := range []struct{ name, supplied, asker, lacks, says, parties string }{
		{"missed at first", "drawings", "appraiser", "consent", "left out 1 of", one},
		{"facts as they were", "drawings floors=2", "appraiser", "consent", "left out 1 of", one},
		{"made necessary by the answer", "drawings floors=7", "appraiser", "consent", "2 requests", one},
		{"supplied but faulty", "drawings consent floors=2", "appraiser", "consent,drawings", "2 requests", one},
		{"missed by a colleague", "drawings", "appraiser2", "consent", "each had a part", both},
		{"asked by a colleague", "drawings consent", "appraiser2", "consent", "2 requests", "held appraiser/appraiser2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(`
				04/03/2026 08:00 desk open title floors=2
				05/03/2026 09:00 appraiser ask reason lacks=drawings
				10/03/2026 09:00 applicant supplied ` + c.supplied + `
				11/03/2026 09:00 ` + c.asker + " ask reason lacks=" + c.lacks)
			w.wantFindings("improper-supplement", "2,4 11/03/2026 09:00 32h0m0s")
			w.wantSentence("improper-supplement", c.says)
			w.wantParties("improper-supplement", c.parties)
		})
	}
}

func TestRepeatingDocumentRequestWithin16WorkingHoursOfUploadCausesNoFinding(t *testing.T) {
	const asked = `
		04/03/2026 08:00 desk open title
		05/03/2026 09:00 appraiser ask reason lacks=drawings
		`
	runScenarios(t, integrity, []scenario{{
		name: "16 working hours after the upload", indicator: "improper-supplement",
		story: asked + `10/03/2026 09:00 applicant supplied drawings
			12/03/2026 09:00 appraiser ask reason lacks=drawings`,
	}, {
		name: "17 working hours after the upload", indicator: "improper-supplement",
		story: asked + `10/03/2026 09:00 applicant supplied drawings
			12/03/2026 10:00 appraiser ask reason lacks=drawings`,
		says: []string{"2,4 12/03/2026 10:00 41h0m0s"},
	}, {
		name: "after the desk took them in", indicator: "improper-supplement",
		story: asked + `10/03/2026 09:00 desk supplied drawings
			11/03/2026 09:00 appraiser ask reason lacks=drawings`,
		says: []string{"2,4 11/03/2026 09:00 32h0m0s"},
	}})
}

func TestSecondDocumentRequestCausesNoFindingIfProcedureAllowsTwo(t *testing.T) {
	for transition, want := range map[string][]string{"request": {"3,5 06/03/2026 10:00 25h0m0s"}, "request_twice": nil} {
		w := newTask(t)
		w.indicatorSet = newTown(t).indicatorSet
		w.play(`
			02/03/2026 08:00 office open
			02/03/2026 08:05 office place unit=a
			03/03/2026 09:00 a ` + transition + ` reason lacks=paper
			04/03/2026 09:00 applicant supplied paper
			06/03/2026 10:00 a ` + transition + " reason lacks=paper")
		w.wantFindings("improper-supplement", want...)
	}
}

func TestLateAndRepeatedApologiesInOneCaseFormOneFindingWithStableID(t *testing.T) {
	w := newWorld(t, "permit", standard(t))
	w.play(`
		15/01/2026 09:00 desk open title
		15/01/2026 10:00 appraiser claim
		06/02/2026 08:00`)
	before := w.findings()
	id := finding.ID(before, slices.IndexFunc(before, func(f finding.Finding) bool { return f.Family == finding.Applicants }))
	w.play(`
		06/02/2026 09:00 appraiser apologise reason promised=2026-02-10
		09/02/2026 09:00 appraiser apologise reason promised=2026-02-12`)
	w.wantFindings("missing-apology", "4,5,7 09/02/2026 09:00 8h0m0s")
	w.wantSentence("missing-apology", "the applicant had no apology")
	if finding.IndexByID(w.findings(), id) < 0 {
		t.Errorf("the id %s is lost", id)
	}
}

// The case is due on 5 February, so the apology is owed by 17:00 on 4 February.
func TestMissingApologyNamesAssigneeOnDayItWasOwed(t *testing.T) {
	for name, c := range map[string]struct {
		story string
		want  []string
	}{
		"not who got the case at the last minute": {`
			04/02/2026 16:50 appraiser assign officer=appraiser2`, []string{"held appraiser/appraiser"}},
		"who had it for most of the day": {`
			04/02/2026 09:00 appraiser assign officer=appraiser2`, []string{"held appraiser/appraiser2"}},
		"not a signer who has none to give": {`
			03/02/2026 09:00 appraiser submit report
			05/02/2026 16:00 signer return reason`, nil},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play("15/01/2026 09:00 desk open title\n15/01/2026 10:00 appraiser claim" + c.story)
			w.do("06/02/2026 08:00")
			w.wantParties("missing-apology", c.want...)
		})
	}
}

// The appraiser has the case for all of 4 February, the day on which the apology is owed.
func TestManagersRulingCannotShiftBlameForMissingApologyToAnotherUnit(t *testing.T) {
	for charged, want := range map[string][]string{
		"":          nil, // the day is excused
		"appraiser": {"held appraiser"},
		"desk":      {"held appraiser"},
	} {
		w := newWorld(t, "permit", standard(t))
		w.play("15/01/2026 09:00 desk open title\n15/01/2026 10:00 appraiser claim\n06/02/2026 08:00")
		w.entries = withRuling(w.entries, "06/02/2026 08:00", "04/02/2026 08:00", "04/02/2026 17:00")
		w.entries[len(w.entries)-1].Ruling.Charge = charged
		w.wantParties("missing-apology", want...)
	}
}

func TestMissingOrRepeatedApologyIsReported(t *testing.T) {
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
		name: "on the day it was due", indicator: "missing-apology",
		story: `
			15/01/2026 09:00 desk open title
			05/02/2026 09:00 appraiser apologise reason promised=2026-02-12
			24/02/2026 08:00`,
		says: []string{"3 05/02/2026 09:00 1h0m0s"},
	}, {
		name: "a second new date", indicator: "missing-apology",
		story: `
			15/01/2026 09:00 desk open title
			02/02/2026 09:00 appraiser apologise reason promised=2026-02-09
			04/02/2026 09:00 appraiser apologise reason promised=2026-02-12`,
		says: []string{"2,4 04/02/2026 09:00 16h0m0s"},
	}, {
		name: "one for each time the timer ran", indicator: "missing-apology",
		story: `
			15/01/2026 09:00 desk open title
			16/01/2026 09:00 appraiser apologise reason promised=2026-02-09
			16/01/2026 10:00 appraiser ask reason lacks=drawings
			19/01/2026 09:00 applicant supplied drawings
			02/02/2026 09:00 appraiser apologise reason promised=2026-02-12`,
	}})
}

// Nobody owes an apology for a limit with no whole day in it.
func TestNoApologyIsOwedForLimitShorterThanDay(t *testing.T) {
	w := newWorld(t, "copy", standard(t))
	w.play(`
		15/01/2026 15:20 desk open
		15/01/2026 15:21 desk accept
		16/01/2026 17:30
		19/01/2026 09:00 desk apologise reason promised=2026-01-20`)
	if w.c.DeclaredTimer("day").Due.After(w.now) || w.c.DeclaredTimer("hours").Due.After(w.now) {
		t.Fatal("it is not late yet")
	}
	w.wantFindings("missing-apology")
}

// A closure that is recorded only after the case is late retracts the lateness and the findings that rested on it. A
// closure that is announced in advance moves the due date before it passes.
func TestMissingApologyFindingFollowsDueDateMovedByOfficeClosure(t *testing.T) {
	for _, x := range []struct {
		recorded string
		silent   []string
	}{
		{"26/03/2026 09:00", []string{"6 27/03/2026 17:00 8h0m0s"}},
		{"20/03/2026 09:00", []string{"4 27/03/2026 17:00 8h0m0s"}},
		{"31/03/2026 09:00", // late all the same
			[]string{"6 31/03/2026 09:00 8h0m0s"}},
	} {
		w := newWorld(t, "permit", standard(t))
		w.play("04/03/2026 08:00 desk open title")
		w.do(x.recorded)
		w.close(x.recorded, "2026-03-23", "2026-03-24")
		w.do("02/04/2026 09:00")
		w.wantFindings("missing-apology", x.silent...)
	}
}

// A finding about an act names the actor. A finding about an omission names the assignee at the time when the work was
// due.
func TestFindingNamesActorForActAndAssigneeForOmission(t *testing.T) {
	for _, x := range []struct{ story, indicator, unit, officer string }{
		{`
			04/03/2026 08:00 desk open title
			05/03/2026 08:00 appraiser2 claim
			10/03/2026 08:00 appraiser2 ask reason lacks=drawings`, "improper-supplement", "appraiser", "appraiser2"},
		{`
			04/03/2026 08:00 desk open title
			04/03/2026 09:00 appraiser submit report
			10/03/2026 08:00 signer return reason
			10/03/2026 09:00 appraiser2 claim
			10/03/2026 10:00 appraiser2 ask reason lacks=drawings`, "improper-supplement", "appraiser", "appraiser2"},
		{`
			04/03/2026 08:00 desk open title
			05/03/2026 08:00 appraiser2 claim
			25/03/2026 16:00 appraiser2 release
			26/03/2026 08:00`, "missing-apology", "appraiser", "appraiser2"},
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

// The application comes on 4 May at 08:00. Documents must be requested by the 7th, and the case is due on the 25th. A
// tenth of its 128 hours is left on the 22nd at 11:12.
func TestLateRequestForDocumentsSaysWhereTheTimeWent(t *testing.T) {
	const (
		opened  = "04/05/2026 08:00 desk open"
		tooLate = "later than the law allows"
	)
	enteredOn := func(day string) string { return earlier(day+"/05/2026 08:00", "04/05/2026_08:00") }
	for _, c := range []struct{ name, story, asked, says string }{
		{"the unit had the case", opened, "12/05/2026 08:00", tooLate},
		{"half of the time passed on paper", enteredOn("07"), "12/05/2026 08:00", tooLate},
		{"most of it did", enteredOn("08"), "12/05/2026 08:00", "before this case was opened for it"},
		{"more than a tenth of the limit is left", opened, "22/05/2026 11:11", tooLate},
		{"a tenth is left", opened, "22/05/2026 11:12", "had run out or nearly so"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "permit", standard(t))
			w.play(c.story + "\n" + c.asked + " appraiser ask reason lacks=title")
			w.wantSentence("improper-supplement", c.says)
		})
	}
}

// The apology is owed by 17:00 on 4 February, a day of 8 hours.
func TestOfficerIsNamedForMissingApologyOnlyWithMoreThanHalfOfItsLastDay(t *testing.T) {
	for handedOver, want := range map[string]string{"11:00": "held appraiser/appraiser2", "12:00": "held appraiser"} {
		w := newWorld(t, "permit", standard(t))
		w.play(`
			15/01/2026 09:00 desk open title
			15/01/2026 10:00 appraiser claim
			04/02/2026 ` + handedOver + ` appraiser assign officer=appraiser2
			06/02/2026 08:00`)
		w.wantParties("missing-apology", want)
	}
}
