package report_test

import (
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/report"
)

func TestDistrictPraiseNeedsTwentyOnTimeResultsAndCleanRecord(t *testing.T) {
	doc := report.City{Districts: []report.DistrictCount{
		{District: "twenty", Counts: report.Counts{OnTime: 20, OriginalDueKept: 20}},
		{District: "nineteen", Counts: report.Counts{Received: 40, OnTime: 19, OriginalDueKept: 19}},
		{District: "missed", Counts: report.Counts{OnTime: 500, OriginalDueKept: 500, Missed: 1}},
		{District: "shelves", Counts: report.Counts{OnTime: 50, OriginalDueKept: 50}, AnyOverdue: 1, ResultOverdue: 1},
		{District: "step-late", Counts: report.Counts{OnTime: 50, OriginalDueKept: 50}, AnyOverdue: 1, StepLate: 1},
		{District: "task", Counts: report.Counts{OnTime: 50, OriginalDueKept: 50}, Tasks: report.TaskCount{Open: 1, Overdue: 1}},
		{District: "loops", Counts: report.Counts{OnTime: 50, OriginalDueKept: 50}, Looping: 1},
		{District: "passer", Counts: report.Counts{OnTime: 50, OriginalDueKept: 50, BuckPassing: 1}},
		{District: "explained", Counts: report.Counts{OnTime: 50, OriginalDueKept: 50, Explained: 1}},
	}}
	if got := fmt.Sprint(report.PraisedIn(&doc, nil)); got != "[twenty]" {
		t.Errorf("praised = %s, want [twenty]", got)
	}
}

func TestUnitPraiseNeedsTwentyStepsAndNoOverrunOrBlame(t *testing.T) {
	namesake := report.UnitCount{District: "merged", Unit: "twenty", Steps: report.Steps{Count: 50}}
	doc := report.City{Districts: []report.DistrictCount{{District: "ward"}}, Units: []report.UnitCount{
		{District: "ward", Unit: "one-second-over", Steps: report.Steps{Count: 40, OverrunSeconds: 1}},
		{District: "ward", Unit: "blamed", Steps: report.Steps{Count: 40}},
		{District: "ward", Unit: "twenty", Steps: report.Steps{Count: 20}},
		{District: "ward", Unit: "nineteen", Steps: report.Steps{Count: 19}},
		{District: "ward", Unit: "passer", Steps: report.Steps{Count: 50}, Counts: report.Counts{BuckPassing: 1}},
		namesake,
	}}
	doc.Praised = report.PraisedIn(&doc, map[string]bool{"blamed": true})
	if got := fmt.Sprint(doc.Praised); got != "[twenty]" {
		t.Errorf("praised = %s, want [twenty]", got)
	}
}
