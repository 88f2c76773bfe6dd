package facts

import (
	"testing"

	"github.com/motcua/motcua/engine/report"
)

func TestWorkbookGivesADeclinedApplicationNoDateOfAResult(t *testing.T) {
	p := newProvince(t, nil)
	p.do(p.open("household-business"), "gam", "decline", input{"reason": "Another ward"})

	city, err := report.For(p.in(hoanKiem)).Overview(t.Context(), report.OverviewQuery{Rows: true})
	p.must(err)
	if len(city.Rows) != 1 || city.Rows[0].Decided != 0 {
		t.Errorf("the rows are %+v, want one without a date of a result", city.Rows)
	}
}
