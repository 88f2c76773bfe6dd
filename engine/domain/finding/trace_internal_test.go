package finding

import (
	"fmt"
	"strings"
	"testing"
)

// Each letter of a route is an event at the unit of that name, on the next day from 2 March on. A finding is written
// "returner sender count [events] first day-last day".
func TestTraceReportsEachPairOfUnitsThatSendsCaseBackAndForth(t *testing.T) {
	for _, c := range []struct {
		route           string
		returns, worked int
		want            string
	}{
		{"ABC", 7, 1, ""},
		{"ABA", 7, 1, "B A 1 [1 2 3] 3-4"},
		{"ABAB", 7, 1, "A B 2 [1 2 3 4] 3-5"},
		{"CABA", 7, 1, "B A 1 [2 3 4] 4-5"},
		{"AABA", 7, 1, "B A 1 [1 3 4] 4-5"},
		{"CAABBA", 7, 1, "B A 1 [2 4 6] 5-7"},
		{"ABCABA", 7, 1, "B A 1 [4 5 6] 6-7"},
		{"ABACDC", 7, 1, "B A 1 [1 2 3] 3-4; D C 1 [4 5 6] 6-7"},
		{"ABA", 7, 2, ""},
		{"ABAB", 7, 2, "A B 2 [1 2 3 4] 3-5"},

		{"ABA", 1, 7, ""},
		{"ABAB", 1, 7, "B A 1 [1 2 3 4] 3-5"},
		{"ABABA", 1, 7, "B A 2 [1 2 3 4 5] 3-6"},
		{"CABAB", 1, 7, "B A 1 [2 3 4 5] 4-6"},
		{"ABABA", 2, 7, ""},
		{"ABABCDABAB", 1, 7, "B A 1 [1 2 3 4] 3-5; B A 1 [7 8 9 10] 9-11"},
	} {
		thresholds := []string{"level=unit", fmt.Sprint("returns=", c.returns), fmt.Sprint("worked=", c.worked)}
		set := setOf(t, rule("x", "rallies", thresholds...))
		trace := NewTrace(ForeignSystem{Hours: theWard().Hours, Indicators: set})
		for i, unit := range strings.Split(c.route, "") {
			if err := trace.Observe(march(2+i, 9), "", unit); err != nil {
				t.Fatal(err)
			}
		}

		var got []string
		for _, f := range trace.Findings() {
			returner, sender := f.Parties[0].Unit, f.Parties[1].Unit
			days := fmt.Sprint(f.From.Day(), "-", f.To.Day())
			got = append(got, fmt.Sprintf("%s %s %d %v %s", returner, sender, f.Count, f.Evidence, days))
		}
		wantEqual(t, fmt.Sprint(c.route, thresholds), strings.Join(got, "; "), c.want)
	}
}

// The last event is dated before the one that it follows, so it counts as simultaneous with it.
func TestTraceReportsStallsWithoutSendersAndOrdersSimultaneousFindingsByID(t *testing.T) {
	trace := NewTrace(ForeignSystem{Hours: theWard().Hours, Indicators: setOf(t,
		rule("ping-pong", "rallies", "level=unit", "returns=7", "worked=1"),
		rule("idle", "idle", "after=2 working days"),
	)})
	for i, day := range []int{2, 2, 9, 3} {
		if err := trace.Observe(march(day, 9), "", []string{"land", "works", "land", "board"}[i]); err != nil {
			t.Fatal(err)
		}
	}

	var got []string
	for _, f := range trace.Findings() {
		got = append(got, fmt.Sprint(f.Indicator, " ", f.Parties[0].Unit, " ", f.Evidence, " ", f.Lost))
	}
	wantEqual(t, "findings", got, []string{"idle works [2 3] 40h0m0s", "ping-pong works [1 2 3] 40h0m0s"})
	wantEqual(t, "end of the trace", trace.history.Until, march(9, 9))
}

func TestEvidenceOfReturnShowsHowEachSideGotCase(t *testing.T) {
	trace := NewTrace(theWard().ForeignSystem)
	for _, unit := range []string{"desk", "land", "land", "works", "works", "land"} {
		if err := trace.Observe(march(2, 9), "", unit); err != nil {
			t.Fatal(err)
		}
	}
	wantEqual(t, "evidence of the return", trace.withSenders([]int64{6}), []int64{2, 4, 6})
}
