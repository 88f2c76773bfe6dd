package eventlog_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/cmd/internal/eventlog"
)

// handoversOf analyses the rows of a CSV log. It returns the figures, and the route of each case as its number of
// handovers and returns.
func handoversOf(t *testing.T, rows []string, opts eventlog.AnalysisOptions) (*eventlog.Figures, map[string]string) {
	t.Helper()
	text := "case:concept:name,time:timestamp,org:group\n" + strings.Join(rows, "\n")
	log, _, err := eventlog.Open(strings.NewReader(text), "log.csv", eventlog.Options{})
	if err != nil {
		t.Fatal(err)
	}

	routes := map[string]string{}
	opts.Units = []eventlog.UnitRule{eventlog.AttributeRule("org:group")}
	opts.Row = func(_ int, row eventlog.CaseRow) error {
		routes[row.Case] = fmt.Sprintf("%d handovers, %d returns", row.Handovers, row.Returns)
		return nil
	}
	analysis := eventlog.NewAnalysis(opts)
	if err := analysis.AddAll(log.Traces()); err != nil {
		t.Fatal(err)
	}
	return analysis.Figures("log.csv"), routes
}

// straightCase goes from Desk to Land to Chair. Its first two events have the same date.
func straightCase(id string) []string {
	return []string{id + ",2026-03-02,Desk", id + ",2026-03-02,Land", id + ",2026-03-03,Land", id + ",2026-03-04,Chair"}
}

func TestLogSortedNewestFirstIsDetectedAndYieldsSameHandoverCountsAsOldestFirst(t *testing.T) {
	for _, cases := range []int{1, 3000} { // 3000 cases are more than the sample that decides the direction
		var oldestFirst []string
		for id := range cases {
			oldestFirst = append(oldestFirst, straightCase(fmt.Sprint(id))...)
		}
		newestFirst := slices.Clone(oldestFirst)
		slices.Reverse(newestFirst)

		for isNewestFirst, rows := range map[bool][]string{false: oldestFirst, true: newestFirst} {
			figures, routes := handoversOf(t, rows, eventlog.AnalysisOptions{})
			if figures.IsNewestFirst != isNewestFirst || figures.Cases != cases || len(routes) != cases {
				t.Fatalf("newest first is %t with %d cases, want %t with %d", figures.IsNewestFirst, figures.Cases, isNewestFirst, cases)
			}
			for id, route := range routes {
				if want := "2 handovers, 0 returns"; route != want {
					t.Fatalf("newest first %t: case %s has %s, want %s", isNewestFirst, id, route, want)
				}
			}
		}
	}
}

// The newest case comes first in the file, and all its events have one date.
func TestSameDayEventsAreReversedWhenLogIsNewestFirst(t *testing.T) {
	rows := append(straightCase("old"), "new,2026-03-05,Desk", "new,2026-03-05,Land")
	slices.Reverse(rows)

	figures, _ := handoversOf(t, rows, eventlog.AnalysisOptions{Only: new("new")})
	if visits := figures.Details[0].Visits["org:group"]; len(visits) != 2 || visits[0].Unit != "Desk" {
		t.Errorf("visits = %+v, want Desk and then Land", visits)
	}
}

func TestLogIsNotReversedForOneBackwardCaseOrWhenFileOrderIsRequested(t *testing.T) {
	oneBackwards := append([]string{"odd,2026-03-03,Land", "odd,2026-03-02,Desk"}, straightCase("1")...)
	if figures, _ := handoversOf(t, oneBackwards, eventlog.AnalysisOptions{}); figures.IsNewestFirst {
		t.Error("one case that is out of order reversed the whole log")
	}

	newestFirst := straightCase("1")
	slices.Reverse(newestFirst)
	if figures, _ := handoversOf(t, newestFirst, eventlog.AnalysisOptions{FileOrder: true}); figures.IsNewestFirst {
		t.Error("the log was reversed although the order of the file was asked for")
	}
}
