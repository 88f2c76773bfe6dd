package finding_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/finding"
)

// Each letter of a route is an event at the unit of that name, on the next day from 2 March on. The indicator reports a
// pair of units after some returns without progress, or after some returns of any kind. The first threshold is
// "returns" and the second "worked"; 7 is out of reach. A finding cites the events by their position in the route, and
// its period by days of March.
func TestTraceReportsEachPairOfUnitsThatSendsCaseBackAndForth(t *testing.T) {
	const (
		anyReturn       = "returns=7 worked=1"
		twoReturns      = "returns=7 worked=2"
		withoutProgress = "returns=1 worked=7"
	)
	hours := newTown(t).calendar
	for _, c := range []struct{ route, thresholds, want string }{
		{"ABC", anyReturn, ""},
		{"ABA", anyReturn, "B to A, count 1, events [1 2 3], days 3 to 4"},
		{"ABAB", anyReturn, "A to B, count 2, events [1 2 3 4], days 3 to 5"},
		{"CABA", anyReturn, "B to A, count 1, events [2 3 4], days 4 to 5"},
		{"CAABBA", anyReturn, "B to A, count 1, events [2 4 6], days 5 to 7"},
		{"ABCABA", anyReturn, "B to A, count 1, events [4 5 6], days 6 to 7"},
		{"ABACDC", anyReturn, "B to A, count 1, events [1 2 3], days 3 to 4; " +
			"D to C, count 1, events [4 5 6], days 6 to 7"},
		{"ABA", twoReturns, ""},
		{"ABAB", twoReturns, "A to B, count 2, events [1 2 3 4], days 3 to 5"},
		{"ABA", withoutProgress, ""},
		{"ABAB", withoutProgress, "B to A, count 1, events [1 2 3 4], days 3 to 5"},
		{"ABABA", withoutProgress, "B to A, count 2, events [1 2 3 4 5], days 3 to 6"},
		{"CABAB", withoutProgress, "B to A, count 1, events [2 3 4 5], days 4 to 6"},
	} {
		set := setOf(t, rule("loop", "rallies", strings.Fields("level=unit "+c.thresholds)...))
		trace := finding.NewTrace(finding.ForeignSystem{Hours: hours, Indicators: set})
		for i, unit := range strings.Split(c.route, "") {
			if err := trace.Observe(at("02/03/2026 09:00").AddDate(0, 0, i), "", unit); err != nil {
				t.Fatal(err)
			}
		}

		var got []string
		for _, f := range trace.Findings() {
			got = append(got, fmt.Sprintf("%s to %s, count %d, events %v, days %d to %d",
				f.Parties[0].Unit, f.Parties[1].Unit, f.Count, f.Evidence, f.From.Day(), f.To.Day()))
		}
		wantEqual(t, c.route+" with "+c.thresholds, strings.Join(got, "; "), c.want)
	}
}
