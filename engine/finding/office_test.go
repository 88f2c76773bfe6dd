package finding_test

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/procedure/source"
)

// offices compares the office findings until an instant, written as "indicator unit
// officer count from-to".
func (w *town) offices(to string, want ...string) {
	w.t.Helper()
	local := func(t time.Time) string { return t.In(time.FixedZone("", 7*3600)).Format("02/01 15:04") }
	var got []string
	for _, x := range w.survey(finding.Survey{To: at(to)}).Offices {
		got = append(got, fmt.Sprintf("%s %s %s %d/%d %s-%s", x.Indicator, x.Unit, x.Officer, x.Count, len(x.Cites), local(x.From), local(x.To)))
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

// Fifteen permits that a leader lets lie past the limit of the step, and refuses
// one after the other in the last hour before they are due.
func TestManyClosedAtTheLastMinute(t *testing.T) {
	w := newTown(t)
	for i := range 15 {
		id := fmt.Sprintf("c%02d", i)
		w.open(id, "permit", at("02/03/2026 09:00"))
		w.do(id, at("02/03/2026 10:00"), "expert", "submit")
		w.do(id, at("16/03/2026 16:20").Add(time.Duration(i)*time.Minute), "leader", "refuse", "reason=x")
	}
	w.offices("16/03/2026 16:40")
	w.offices("17/03/2026 08:00", "too-good leader leader 15/15 16/03 16:20-16/03 16:34")
}

// An ending that was reopened, even days later, is part of no batch.
func TestClosedAtTheLastMinuteAndReopened(t *testing.T) {
	for reopened, want := range map[int][]string{2: {"too-good leader leader 10/10 16/03 16:22-16/03 16:31"}, 3: nil} {
		w := newTown(t)
		for i := range 12 {
			id := fmt.Sprintf("c%02d", i)
			w.open(id, "permit", at("02/03/2026 09:00"))
			w.do(id, at("02/03/2026 10:00"), "expert", "submit")
			w.do(id, at("16/03/2026 16:20").Add(time.Duration(i)*time.Minute), "leader", "refuse", "reason=x")
			if i < reopened {
				w.do(id, at("18/03/2026 09:00"), "leader", "correction.reopen", "reason=x")
			}
		}
		w.offices("19/03/2026 08:00", want...)
	}
}

// Sixty signed on a Friday afternoon, all due that day, each within the two days
// that the procedure gives the leader (LAW 5.4, story 12).
func TestALeadersFridaySessionIsNoBatch(t *testing.T) {
	w := newTown(t)
	for i := range 60 {
		id := fmt.Sprintf("c%02d", i)
		w.open(id, "permit", at("06/03/2026 09:00"))
		w.do(id, at("18/03/2026 10:00"), "expert", "submit")
		w.do(id, at("20/03/2026 16:10").Add(time.Duration(i)*20*time.Second), "leader", "sign")
	}
	w.offices("23/03/2026 08:00")
}

// Three permits lie while forty letters that came later are written (LAW 5.4,
// story 14).
func TestTheEasyOnesFirst(t *testing.T) {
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
		w.offices("16/03/2026 17:00", "easy-first expert  3/3 02/03 09:00-10/03 15:00")
	}
}

// The same permits have been to the counter of the expert's own unit, and lie after their reissue.
func TestAReissuedCaseQueuesAgainInItsUnit(t *testing.T) {
	text, err := os.ReadFile("testdata/town/permit.yaml")
	if err != nil {
		t.Fatal(err)
	}
	file := strings.NewReplacer(
		"      submit:", "      grant: {title: Grant, to: collect}\n      submit:",
		"collect:\n    owner: desk", "collect:\n    owner: expert",
		"      hand_over:", "      reissue: {title: Reissue, needs: reason, sends_back: true, to: examine}\n      hand_over:",
	).Replace(string(text))
	machine, _, faults := source.Procedure("permit.yaml", []byte(file), nil)
	if machine == nil {
		t.Fatal(faults.Err())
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
	w.offices("16/03/2026 17:00", "easy-first expert  3/3 02/03 09:00-10/03 15:00")
}

// Letters that came in the morning lie, and later ones of the same afternoon are
// written: they have the same limit, and none is easier.
func TestTheSameLimitIsNoEasierInTheAfternoon(t *testing.T) {
	w := newTown(t)
	w.letters("morning", 3, at("02/03/2026 08:00"))
	issue := w.letters("afternoon", 30, at("02/03/2026 16:00"))
	for i := range 30 {
		issue(i, w.after(at("02/03/2026 16:00"), 22).Add(time.Duration(i)*time.Minute))
	}
	w.offices("06/03/2026 17:00")
}

// A series may begin anywhere: an office that used to work as things came changes its
// habit.
func TestARateThatBecomesTooGood(t *testing.T) {
	w := newTown(t)
	for day := range 40 {
		now := w.after(at("04/05/2026 10:00"), 8*day)
		issue := w.letters(fmt.Sprintf("day%02d-", day), 4, now)
		for i := range 4 {
			done := w.after(now, 1+i)
			if day >= 15 {
				done = w.after(now, 30) // due after 31
			}
			issue(i, done)
		}
	}
	w.offices("31/07/2026 17:00", "too-good   60/60 11/05 11:00-17/06 17:00")
}

// A hundred letters and none late: crowded before the limit, or done as they
// come.
func TestARateTooGood(t *testing.T) {
	for _, crowded := range []bool{true, false} {
		w := newTown(t)
		for day := range 25 {
			now := w.after(at("04/05/2026 10:00"), 8*day)
			issue := w.letters(fmt.Sprintf("day%02d-", day), 4, now)
			for i := range 4 {
				done := w.after(now, 1+8*(i%3))
				if crowded && i > 0 {
					done = w.after(now, 30) // due after 31
				}
				issue(i, done)
			}
		}
		if crowded {
			w.offices("30/06/2026 17:00", "too-good   75/75 04/05 11:00-10/06 17:00")
			continue
		}
		w.offices("30/06/2026 17:00")
	}
}

// Copies are due the same day when they come before 15:00, letters have no such
// hour. The desk receives both, and the experts have them.
func TestKeptBackUntilTheCutOff(t *testing.T) {
	for _, c := range []struct {
		name            string
		copies, letters []string
		days            int
		want            []string
	}{
		{"copies kept back", []string{"15:00", "15:12"}, []string{"14:40", "15:20"}, 26, []string{"after-cut-off desk  50/50 04/05 15:00-08/06 14:40"}},
		{"judged when there are enough", []string{"15:00", "15:12"}, []string{"14:40", "15:20"}, 25, nil},
		{"some kept back", []string{"15:00", "14:50", "15:12", "15:13", "15:14"}, []string{"14:40", "15:20", "14:41", "14:42", "15:21"}, 11, []string{"after-cut-off desk  40/40 04/05 14:50-18/05 14:42"}},
		{"a busy afternoon", []string{"15:00", "15:12"}, []string{"15:10", "15:20"}, 50, nil},
		{"as people come", []string{"14:45", "15:12"}, []string{"14:40", "15:20"}, 50, nil},
		{"hurried in before it", []string{"14:45", "14:52"}, []string{"14:40", "15:20"}, 50, nil},
		{"far from the cut-off", []string{"15:30", "16:00"}, []string{"14:29", "15:20"}, 50, nil},
		{"nothing to compare with", []string{"15:00", "15:12"}, nil, 50, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newTown(t)
			for day := range c.days {
				now := w.after(at("04/05/2026 10:00"), 8*day)
				received := func(procedure string, hours []string) {
					for _, hour := range hours {
						w.receive(procedure+now.Format("0102")+hour, procedure, at(now.Format("02/01/2006 ")+hour), "desk")
					}
				}
				received("copy", c.copies)
				received("letter", c.letters)
			}
			w.offices("31/07/2026 17:00", c.want...)
		})
	}
}

// However likely it is that a case comes after the cut-off, a desk where both kinds
// come alike is accused once in 25,000 series at most.
func TestChanceCrowdsNothingAfterTheCutOff(t *testing.T) {
	with := map[string]int{}
	for _, p := range newTown(t).framework.Indicator("after-cut-off").Parameters {
		with[p.Name], _ = strconv.Atoi(strings.TrimSuffix(p.Value, "%"))
	}
	cases, share := with["cases"], with["share"]
	for percent := 1; percent < 100; percent++ {
		p := float64(percent) / 100
		odds := make([]float64, cases+1) // of so many after the cut-off
		odds[0] = math.Pow(1-p, float64(cases))
		for n := range cases {
			odds[n+1] = odds[n] * float64(cases-n) / float64(n+1) * p / (1 - p)
		}
		accused := 0.0
		for bound := range odds {
			for free := range odds {
				if (bound-free)*100 >= cases*share {
					accused += odds[bound] * odds[free]
				}
			}
		}
		if accused > 1.0/25_000 {
			t.Errorf("with %d %% after the cut-off, once in %.0f series", percent, 1/accused)
		}
	}
}

// A hundred letters are finished just in time, but the quarter ends after 22 of their 25 days.
func TestHabitsStartAfreshEachQuarter(t *testing.T) {
	w := newTown(t)
	for day := range 25 {
		now := w.after(at("02/03/2026 10:00"), 8*day)
		issue := w.letters(fmt.Sprintf("day%02d-", day), 4, now)
		for i := range 4 {
			issue(i, w.after(now, 30))
		}
	}
	w.offices("30/04/2026 17:00")

	// The experts receive and finish 76 letters in March, and 12 in April.
	for _, c := range []struct {
		from, to string
		want     []string
	}{
		{"01/03/2026 00:00", "30/04/2026 17:00", []string{"2026-01-01 too-good ", "2026-04-01 easy-first expert", "2026-04-01 too-good "}},
		{"01/04/2026 00:00", "30/04/2026 17:00", []string{"2026-04-01 easy-first expert", "2026-04-01 too-good "}},
	} {
		var got []string
		for _, x := range w.survey(finding.Survey{From: at(c.from), To: at(c.to)}).Unjudged {
			got = append(got, fmt.Sprintf("%v %s %s", w.calendar.DateOf(x.Quarter), x.Indicator, x.Unit))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("from %s, too few cases: %q, want %q", c.from, got, c.want)
		}
	}
}

// Office findings depend only on what people did. They are the same whether the cases
// were swept every evening or never.
func TestLookingChangesNothingInOffices(t *testing.T) {
	found := func(looks bool) []finding.OfficeFinding {
		w := newTown(t)
		for day := range 30 {
			now := w.after(at("02/03/2026 15:00"), 8*day)
			for i := range 3 {
				w.receive(fmt.Sprintf("copy%02d-%d", day, i), "copy", now.Add(time.Duration(i)*time.Minute), "desk")
				w.receive(fmt.Sprintf("letter%02d-%d", day, i), "letter", now.Add(time.Duration(i-20)*time.Minute), "desk")
			}
			if looks {
				w.survey(finding.Survey{To: now.Add(3 * time.Hour)})
			}
			next := w.after(now, 8)
			w.do(fmt.Sprintf("copy%02d-0", day), next, "expert", "certify")
			w.do(fmt.Sprintf("copy%02d-1", day), next, "desk", "void", "reason=x")
		}
		return w.survey(finding.Survey{To: at("31/05/2026 17:00")}).Offices
	}
	never, daily := found(false), found(true)
	if diff := cmp.Diff(never, daily); diff != "" {
		t.Errorf("findings about offices (-never surveyed +surveyed daily):\n%s", diff)
	}
	if !slices.ContainsFunc(never, func(f finding.OfficeFinding) bool { return f.Indicator == "after-cut-off" }) {
		t.Error("no after-cut-off")
	}
}
