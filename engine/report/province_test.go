package report_test

import (
	"fmt"
	"testing"
	"time"

	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
)

// addWard loads a ward's file under another id, and returns the city within that ward.
func addWard(c *City, file, id string) *City {
	c.Load(Replaced(file, "district: ward", "district: "+id))
	ward := *c
	ward.Client = c.InDistrict(id)
	return &ward
}

// With this many wards, the overview does not read the late cases of a busy ward. That ward's row must still reflect
// every change at once.
func TestLargeProvinceOverviewRowReflectsWardChangesImmediately(t *testing.T) {
	c := overviewCity(t)
	for i := range 130 {
		addWard(c, Ward, fmt.Sprint("idle-", i))
	}
	ids := openMany(c, 50)

	expect := func(overdue, stepLate int) {
		t.Helper()
		// A new node writes the summaries at once.
		Must(t, AnotherNode(t, c.Store, nil).RunOnce(t.Context()))
		province := overviewIn(c, "", "")
		own := overviewIn(c, "ward", "").Total()
		for _, got := range []report.DistrictCount{province.District("ward"), own} {
			if got.ResultOverdue != overdue || got.StepLate != stepLate || got.Counts != own.Counts {
				t.Errorf("got %+v, want %d overdue, %d step late and %+v", got, overdue, stepLate, own.Counts)
			}
		}
		wantText(t, province, "idle-129") // a ward without cases has a row too
	}

	due := march(9, 17)
	Must(t, c.Advance(t.Context(), due.Add(-time.Minute)))
	expect(0, 50)
	later := due.Add(time.Minute)
	Must(t, c.Advance(t.Context(), later))
	expect(50, 0)
	c.MustDo(ids[0], "pass", "an", later)
	c.MustDo(ids[0], "sign", "chi", later)
	expect(49, 0)
}
