package report_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// addWard loads a ward's file under another id, and returns the city within that ward.
func addWard(c *City, file, id string) *City {
	c.Load(Replaced(file, "district: ward", "district: "+id))
	ward := *c
	ward.Client = c.Within(id)
	return &ward
}

// Only one ward has licences, and it leaves all ten overdue. Its 40 permits are on time, while 28 of the others' 44 are
// late. So it has far fewer late cases than the 50 × 28/44 that are expected.
func TestAWardWithEveryOverdueCaseIsNotPraised(t *testing.T) {
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar,
		Procedures: func(name string) ([]byte, error) {
			if name == "licence" {
				return []byte(Replaced(ProcedureTexts["permit"], "procedure: permit", "procedure: licence")), nil
			}
			return []byte(ProcedureTexts[name]), nil
		},
	})
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(Police)
	big := addWard(c, Ward+"  licence: {version: 1}\n", "big")
	other := addWard(c, Ward, "other")

	licence := PermitOpening("")
	licence.Procedure = "licence"
	for range 10 {
		Must(t, ErrOf(big.OpenCase(t.Context(), licence)))
	}
	finish := func(ward *City, ids []string, at time.Time) {
		moveAll(ward, ids, "pass", "an", at)
		moveAll(ward, ids, "sign", "chi", at)
	}
	ids := openMany(other, 44)
	finish(big, openMany(big, 40), march(2, 10))
	finish(other, ids[:16], march(2, 10))
	finish(other, ids[16:], march(10, 9))

	doc := overviewIn(c, "", "2026-03")
	want := report.Comparison{Cases: 50, Observed: 10, Expected: 31.818182, Verdict: report.AsExpected}
	if got := doc.District("big").Comparison.Comparison; got != want || slices.Contains(doc.Praised, "big") {
		t.Errorf("got %+v, want %+v; %q are praised", got, want, doc.Praised)
	}
}

// With so many wards, the late cases of a busy one are not read. Its row must still follow every change at once.
func TestARowOfALargeProvinceFollowsItsWard(t *testing.T) {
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
