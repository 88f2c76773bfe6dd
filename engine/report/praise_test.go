package report

import (
	"fmt"
	"testing"
)

func TestDistrictPraiseNeedsTwentyOnTimeResultsAndCleanRecord(t *testing.T) {
	doc := City{Districts: []DistrictCount{
		{District: "twenty", Counts: Counts{OnTime: 20, OriginalDueKept: 20}},
		{District: "nineteen", Counts: Counts{Received: 40, OnTime: 19, OriginalDueKept: 19}},
		{District: "missed", Counts: Counts{OnTime: 500, OriginalDueKept: 500, Missed: 1}},
		{District: "shelves", Counts: Counts{OnTime: 50, OriginalDueKept: 50}, AnyOverdue: 1, ResultOverdue: 1},
		{District: "step-late", Counts: Counts{OnTime: 50, OriginalDueKept: 50}, AnyOverdue: 1, StepLate: 1},
		{District: "task", Counts: Counts{OnTime: 50, OriginalDueKept: 50}, Tasks: TaskCount{Open: 1, Overdue: 1}},
		{District: "loops", Counts: Counts{OnTime: 50, OriginalDueKept: 50}, Looping: 1},
		{District: "passer", Counts: Counts{OnTime: 50, OriginalDueKept: 50, BuckPassing: 1}},
		{District: "explained", Counts: Counts{OnTime: 50, OriginalDueKept: 50, Explained: 1}},
	}}
	if got := fmt.Sprint(praisedIn(&doc, nil)); got != "[twenty]" {
		t.Errorf("praised = %s, want [twenty]", got)
	}
}

func TestUnitPraiseNeedsTwentyStepsAndNoOverrunOrBlame(t *testing.T) {
	namesake := UnitCount{District: "merged", Unit: "twenty", Steps: Steps{Count: 50}}
	doc := City{Districts: []DistrictCount{{District: "ward"}}, Units: []UnitCount{
		{District: "ward", Unit: "one-second-over", Steps: Steps{Count: 40, OverrunSeconds: 1}},
		{District: "ward", Unit: "blamed", Steps: Steps{Count: 40}},
		{District: "ward", Unit: "twenty", Steps: Steps{Count: 20}},
		{District: "ward", Unit: "nineteen", Steps: Steps{Count: 19}},
		{District: "ward", Unit: "passer", Steps: Steps{Count: 50}, Counts: Counts{BuckPassing: 1}},
		namesake,
	}}
	doc.Praised = praisedIn(&doc, map[string]bool{"blamed": true})
	if got := fmt.Sprint(doc.Praised); got != "[twenty]" {
		t.Errorf("praised = %s, want [twenty]", got)
	}
}
