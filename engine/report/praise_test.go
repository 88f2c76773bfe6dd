package report

import (
	"fmt"
	"testing"
)

func TestWhichDistrictsAreFollowedUpAndPraised(t *testing.T) {
	figure := func(observed float64, verdict Verdict) Comparison {
		return Comparison{Cases: 100, Observed: observed, Expected: 16, Verdict: verdict}
	}
	usual := figure(16, AsExpected)
	ward := func(id string, late, excused, refused Comparison) DistrictCount {
		return DistrictCount{District: id, Comparison: DistrictComparison{late, excused, refused}}
	}

	doc := City{Districts: []DistrictCount{
		ward("excuses", figure(0, Better), figure(40, Worse), usual),
		ward("good", figure(4, Better), usual, figure(0, Better)),
		ward("perfect", figure(0, Better), usual, usual),
		ward("refuses", usual, usual, figure(60, Worse)),
		ward("refuses-a-little", figure(0, Better), usual, figure(26, Watch)),
		ward("slow", figure(50, Worse), usual, usual),
		ward("slowish", figure(26, Watch), usual, usual),
		ward("tiny", figure(90, TooFew), usual, usual),
		ward("shelves", figure(4, Better), usual, usual),
	}}
	// Each of the nine has 100 cases, so one overdue case is exactly in proportion.
	doc.Districts[1].ResultOverdue = 1
	doc.Districts[8].ResultOverdue = 8
	singleOut(&doc, nil)
	if got := fmt.Sprint(doc.FollowUp, doc.Praised); got != "[refuses slow excuses] [perfect good]" {
		t.Errorf("districts followed up and praised = %s, want [refuses slow excuses] [perfect good]", got)
	}
}

func TestWhichUnitsAreFollowedUpAndPraised(t *testing.T) {
	unit := func(id string, steps int, excess int64, verdict Verdict) UnitCount {
		return UnitCount{
			District: "ward", Unit: id,
			Steps:      Steps{Count: steps, ExcessSeconds: excess},
			Comparison: Comparison{Cases: steps, Verdict: verdict},
		}
	}
	former := unit("former", 50, 0, Better)
	former.District = "merged"
	passer := unit("passer", 50, 0, Better)
	passer.BuckPassing = 1

	doc := City{Districts: []DistrictCount{{District: "ward"}}, Units: []UnitCount{
		unit("slow", 40, 9000, Worse),
		unit("quick", 40, 60, Better),
		unit("one-second-over", 40, 1, TooFew),
		unit("blamed", 40, 0, Better),
		unit("twenty", 20, 0, TooFew),
		unit("nineteen", 19, 0, TooFew),
		former,
		passer,
	}}
	singleOut(&doc, map[string]bool{"blamed": true})
	if got := fmt.Sprint(doc.FollowUp, doc.Praised); got != "[slow] [quick twenty]" {
		t.Errorf("units followed up and praised = %s, want [slow] [quick twenty]", got)
	}
}
