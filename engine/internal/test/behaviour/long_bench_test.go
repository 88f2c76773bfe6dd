package behaviour

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

const (
	shortJournal = 10
	longJournal  = 1000
	// longCeiling is the highest acceptable ratio between the cost of a transition or a worklist with a long journal
	// and its cost with a short one.
	longCeiling = 2
)

// The node caches the findings of a long journal. Neither an answer nor the passing of time may leave them stale.
func TestCachedFindingsOfLongCaseNeverGoStale(t *testing.T) {
	ward := newBouncingWard(t)
	long := ward.openCases(1, 70)[0]
	isOffered := func(officer string) bool {
		shown, err := ward.AsOfficer("ward", officer).Case(t.Context(), long.id)
		Must(t, err)
		return slices.ContainsFunc(shown.Next, func(o view.Option) bool { return o.Event == engine.AnswerFinding })
	}
	answerAll := func(officer string) {
		for range 10 {
			if !isOffered(officer) {
				return
			}
			_, err := ward.Do(t.Context(), long.id, engine.Command{
				Event: engine.AnswerFinding, Actor: officer, Input: map[string]any{engine.KeyReason: "đã giải trình"},
			})
			Must(t, err)
		}
		t.Fatalf("%s is still asked after ten answers", officer)
	}

	if !isOffered("chi") {
		t.Fatal("the loop is no question for the boss")
	}
	answerAll("chi")
	answerAll("an")

	ward.now = ward.now.AddDate(0, 2, 0)
	_, err := admin.For(ward.Operator()).ConfirmClock(t.Context(), ward.now, nil)
	Must(t, err)
	if !isOffered("an") && !isOffered("chi") {
		t.Error("nobody is asked about two idle months")
	}
}

// BenchmarkTransitionOfLongCase compares a transition in a case with 1,000 entries to one in a case with ten, on a node
// with warm caches.
func BenchmarkTransitionOfLongCase(b *testing.B) {
	for _, isOverdue := range []bool{false, true} {
		for _, describes := range []bool{false, true} {
			b.Run(fmt.Sprintf("overdue=%t/describe=%t", isOverdue, describes), func(b *testing.B) {
				var costs longCosts
				for b.Loop() {
					compareTransitions(b, &costs, isOverdue, describes)
				}
				costs.report(b)
			})
		}
	}
}

// compareTransitions measures a hundred pairs of transitions in a new ward. Each transition lengthens its journal, so
// the short side rotates through many cases.
func compareTransitions(b *testing.B, costs *longCosts, isOverdue, describes bool) {
	ward := newBouncingWard(b)
	long := ward.openCases(1, longJournal)[0]
	short := ward.openCases(50, shortJournal)
	if isOverdue {
		ward.passDeadlines()
	}

	transition := func(c *bouncingCase) {
		result := ward.bounce(c)
		if !describes {
			return
		}
		answer, err := ward.Describe(b.Context(), result)
		Must(b, err)
		if answer.AnyOverdue != isOverdue {
			b.Fatalf("overdue is %t", answer.AnyOverdue)
		}
	}
	for _, c := range slices.Concat(short, short) {
		costs.short.measure(func() { transition(c) })
		costs.long.measure(func() { transition(long) })
	}
}

// BenchmarkWorkListWithLongCase compares two worklists of 40 cases. In one, a case has 1,000 entries, and in the other
// all have ten. That case makes a transition before each measurement.
func BenchmarkWorkListWithLongCase(b *testing.B) {
	for _, isOverdue := range []bool{false, true} {
		for _, when := range []listTime{firstAfterTransition, beforeSummary, afterSummary} {
			b.Run(fmt.Sprintf("overdue=%t/%s", isOverdue, when), func(b *testing.B) {
				var costs longCosts
				for b.Loop() {
					compareWorkLists(b, &costs, isOverdue, when)
				}
				costs.report(b)
			})
		}
	}
}

// listTime says which worklist query after a transition is measured. Only the first query has to run the detectors over
// the long journal.
type listTime string

const (
	firstAfterTransition listTime = "first"
	beforeSummary        listTime = "later-unsummarised"
	afterSummary         listTime = "later-summarised"
)

// compareWorkLists measures nine pairs of work lists in two new wards.
func compareWorkLists(b *testing.B, costs *longCosts, isOverdue bool, when listTime) {
	const listed = 40
	prepare := func(entries int64, into *costSamples) (measure func()) {
		ward := newBouncingWard(b)
		moved := ward.openCases(1, entries)[0]
		ward.openCases(listed-1, shortJournal)
		if isOverdue {
			ward.passDeadlines()
		}
		Must(b, ward.RunOnce(b.Context()))

		return func() {
			ward.bounce(moved)
			ward.bounce(moved) // back to the desk
			if when != firstAfterTransition {
				ward.readWork(listed)
			}
			if when == afterSummary {
				Must(b, ward.RunOnce(b.Context()))
			}
			into.measure(func() { ward.readWork(listed) })
		}
	}

	measureShort := prepare(shortJournal, &costs.short)
	measureLong := prepare(longJournal, &costs.long)
	for range 9 {
		measureShort()
		measureLong()
	}
}

// bouncingWard is a ward on SQLite in which the boss may send a permit back to the desk any number of times.
type bouncingWard struct {
	*City
	now time.Time
}

type bouncingCase struct {
	id         string
	isWithBoss bool
}

func newBouncingWard(b testing.TB) *bouncingWard {
	s, err := sqlite.Open(b.Context(), sqlite.Config{Path: filepath.Join(b.TempDir(), "ward.db"), Mode: sqlite.Create})
	Must(b, err)
	b.Cleanup(func() { _ = s.Close() })

	ward := &bouncingWard{now: Monday}
	config := engine.Config{Store: s, SystemClock: func() time.Time { return ward.now }, Language: "vi"}
	ward.City = CityWith(b, config, Replaced(ProcedureTexts["permit"], "at_most: 2, ", ""))
	return ward
}

// openCases returns new cases that are at the desk, with at least the given number of entries.
func (w *bouncingWard) openCases(count int, entries int64) (cases []*bouncingCase) {
	for range count {
		c := &bouncingCase{id: w.OpenNow()}
		for seq := int64(1); seq < entries || c.isWithBoss; {
			seq = w.bounce(c).Seq
		}
		cases = append(cases, c)
	}
	return cases
}

// bounce passes a case to the boss, or sends it back.
func (w *bouncingWard) bounce(c *bouncingCase) engine.Result {
	command := engine.Command{Event: "pass", Actor: "an"}
	if c.isWithBoss {
		command = engine.Command{Event: "back", Actor: "chi", Input: map[string]any{engine.KeyReason: "thiếu"}}
	}
	w.now = w.now.Add(10 * time.Millisecond)
	result, err := w.Do(w.T.Context(), c.id, command)
	Must(w.T, err)
	c.isWithBoss = !c.isWithBoss
	return result
}

// passDeadlines makes all cases overdue.
func (w *bouncingWard) passDeadlines() {
	w.now = w.now.AddDate(0, 0, 14)
	_, err := admin.For(w.Operator()).ConfirmClock(w.T.Context(), w.now, nil) // the node distrusts a clock that jumps
	Must(w.T, err)
	Must(w.T, w.RunOnce(w.T.Context()))
}

// readWork makes the two queries of the page "My work": the list, and then the details of its cases.
func (w *bouncingWard) readWork(want int) {
	client := w.AsOfficer("ward", "an")
	work, err := client.Cases(w.T.Context(), view.Query{Mine: "an"})
	Must(w.T, err)

	query := view.Query{Applicants: true, Details: true}
	for i := range work.Cases {
		query.IDs = append(query.IDs, work.Cases[i].ID)
	}
	shown, err := client.Cases(w.T.Context(), query)
	Must(w.T, err)
	if len(shown.Cases) != want {
		w.T.Fatalf("the list has %d cases, not %d", len(shown.Cases), want)
	}
}

// longCosts holds the costs of the same work without and with a long journal. The two are measured in turns, so that
// the load of the machine affects them alike.
type longCosts struct{ short, long costSamples }

type costSamples struct{ micros, allocs []float64 }

func (s *costSamples) measure(do func()) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	began := time.Now()
	do()
	s.micros = append(s.micros, float64(time.Since(began).Microseconds()))
	runtime.ReadMemStats(&after)
	s.allocs = append(s.allocs, float64(after.Mallocs-before.Mallocs))
}

// report reports the ratios between the long and the short medians, and longCeiling for comparison.
func (c *longCosts) report(b *testing.B) {
	median := func(all []float64) float64 { return slices.Sorted(slices.Values(all))[len(all)/2] }

	b.ReportMetric(0, "ns/op") // it is mostly the time to build the cases
	b.ReportMetric(median(c.short.micros), "µs-short")
	b.ReportMetric(median(c.long.micros)/median(c.short.micros), "time-ratio")
	b.ReportMetric(median(c.long.allocs)/median(c.short.allocs), "allocs-ratio")
	b.ReportMetric(longCeiling, "ceiling")
}
