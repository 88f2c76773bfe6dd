package report

import (
	"fmt"
	"testing"
)

func TestWhoIsFollowedUpAndWhoIsPraised(t *testing.T) {
	ward := func(id string, settled, late, overdue int) DistrictCount {
		return DistrictCount{District: id, Cases: settled + overdue, Overdue: overdue, Punctuality: Punctuality{Settled: settled, OnTime: settled - late}}
	}
	doc := City{Districts: []DistrictCount{
		ward("offices", 0, 0, 0), ward("good", 100, 1, 0), ward("hides", 100, 0, 9), ward("perfect", 50, 0, 0),
		ward("slow", 100, 10, 0), ward("slower", 100, 10, 1), ward("slowest", 100, 12, 0),
	}}
	if singleOut(&doc, nil); fmt.Sprint(doc.FollowUp, doc.Praised) != "[slowest slower slow] [perfect good]" {
		t.Error(doc.FollowUp, doc.Praised)
	}
}

func TestDistrictsWithOverdueCasesAreFollowedUpFirst(t *testing.T) {
	doc := City{Districts: []DistrictCount{
		{District: "was-late", Cases: 12, Punctuality: Punctuality{Settled: 12, OnTime: 6}},
		{District: "one", Children: 9, Overdue: 1, ResultOverdue: 1},
		{District: "two", Cases: 5, Overdue: 2, ResultOverdue: 2},
	}}
	singleOut(&doc, nil)
	if got := fmt.Sprint(doc.FollowUp); got != "[two one was-late]" {
		t.Error(got)
	}
}
