package finding_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/source"
)

// offices compares the office findings until an instant, written as "indicator unit
// count from-to".
func (w *town) offices(to string, want ...string) {
	w.t.Helper()
	local := func(t time.Time) string { return t.In(time.FixedZone("", 7*3600)).Format("02/01 15:04") }
	var got []string
	for _, x := range w.survey(finding.Survey{To: at(to)}).Offices {
		got = append(got, fmt.Sprintf("%s %s %d/%d %s-%s", x.Indicator, x.Unit, x.Count, len(x.Evidence), local(x.From), local(x.To)))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		w.t.Errorf("findings about offices (-want +got):\n%s", diff)
	}
}

// letters opens n letters at an instant and returns a function that issues one.
func (w *town) letters(prefix string, n int, now time.Time) (issue func(i int, now time.Time)) {
	for i := range n {
		w.open(fmt.Sprintf("%s%03d", prefix, i), "letter", now)
	}
	return func(i int, now time.Time) { w.do(fmt.Sprintf("%s%03d", prefix, i), now, "expert", "issue") }
}

// Three permits are left untouched while forty letters that came later are written.
func TestHandlingEasyCasesBeforeOlderHardOnesIsReported(t *testing.T) {
	for _, looked := range []bool{false, true} {
		w := newTown(t)
		for i := range 3 {
			w.open(fmt.Sprintf("hard%d", i), "permit", at("02/03/2026 09:00"))
		}
		for day := range 10 {
			now := w.after(at("02/03/2026 10:00"), 8*day)
			issue := w.letters(fmt.Sprintf("day%d-", day), 4, now)
			for i := range 4 {
				issue(i, w.after(now, 1+i))
			}
			if looked && day%4 == 3 { // the honest counterpart: somebody works on them in between
				for i := range 3 {
					w.do(fmt.Sprintf("hard%d", i), w.after(now, 6), "expert", "more_time", "reason=x")
				}
			}
		}
		if looked {
			w.offices("16/03/2026 17:00")
			continue
		}
		w.offices("16/03/2026 17:00", "easy-first expert 3/3 02/03 09:00-10/03 15:00")
	}
}

// As above, but the permits have reached the counter of the expert's own unit, and are neglected after they are sent
// back for reissue.
func TestReissuedCaseCountsAsWaitingAgainWhenDetectingCherryPicking(t *testing.T) {
	text, err := os.ReadFile("testdata/town/permit.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file := strings.NewReplacer(
		"      submit:", "      grant: {title: Grant, to: collect}\n      submit:",
		"collect:\n    owner: desk", "collect:\n    owner: expert",
		"      hand_over:", "      reissue: {title: Reissue, needs: reason, sends_back: true, to: examine}\n      hand_over:",
	).Replace(string(text))
	machine, _, diags := source.Procedure("permit.yaml", []byte(file), nil)
	if machine == nil {
		t.Fatal(diags.Err())
	}

	w := newTown(t)
	w.machines["permit"] = machine
	for i := range 3 {
		id, now := fmt.Sprintf("hard%d", i), at("02/03/2026 09:00")
		w.open(id, "permit", now)
		w.do(id, now, "expert", "grant")
		w.do(id, now, "expert", "reissue", "reason=x")
	}
	for day := range 10 {
		now := w.after(at("02/03/2026 10:00"), 8*day)
		issue := w.letters(fmt.Sprintf("day%d-", day), 4, now)
		for i := range 4 {
			issue(i, w.after(now, 1+i))
		}
	}
	w.offices("16/03/2026 17:00", "easy-first expert 3/3 02/03 09:00-10/03 15:00")
}

// Letters from the morning are left untouched, while letters from the same afternoon are written. All have the same
// limit, so none counts as easier.
func TestFinishingNewerCasesFirstIsNotCherryPickingIfTimeLimitsAreEqual(t *testing.T) {
	w := newTown(t)
	w.letters("morning", 3, at("02/03/2026 08:00"))
	issue := w.letters("afternoon", 30, at("02/03/2026 16:00"))
	for i := range 30 {
		issue(i, w.after(at("02/03/2026 16:00"), 22).Add(time.Duration(i)*time.Minute))
	}
	w.offices("06/03/2026 17:00")
}

// neglectPermits leaves three permits for ten working days, on each of which four letters are written. It calls
// eachEvening after them.
func (w *town) neglectPermits(from string, eachEvening func(now time.Time)) {
	for i := range 3 {
		w.open(fmt.Sprintf("hard%d", i), "permit", at(from+" 09:00"))
	}
	for day := range 10 {
		now := w.after(at(from+" 10:00"), 8*day)
		issue := w.letters(fmt.Sprintf("day%d-", day), 4, now)
		for i := range 4 {
			issue(i, w.after(now, 1+i))
		}
		eachEvening(w.after(now, 6))
	}
}

// The pattern would show on the seventh day, but the quarter ends after five.
func TestEvidenceOfCherryPickingDoesNotCarryOverToNextQuarter(t *testing.T) {
	w := newTown(t)
	w.neglectPermits("25/03/2026", func(time.Time) {})
	w.offices("30/04/2026 17:00")
}

// Office findings depend only on what people did, and not on how often the cases were surveyed.
func TestCherryPickingFindingIsSameHoweverOftenStatisticsAreComputed(t *testing.T) {
	w := newTown(t)
	w.neglectPermits("02/03/2026", func(now time.Time) { w.survey(finding.Survey{To: now}) })
	w.offices("16/03/2026 17:00", "easy-first expert 3/3 02/03 09:00-10/03 15:00")
}
