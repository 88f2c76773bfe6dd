package behaviour

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// An works in the ward and Dung for the police, so no list can be about both.
func TestChargedOfficerFilterCannotSwitchListToAnotherDistrict(t *testing.T) {
	c := testcity.NewCity(t, memory.New(memory.Config{Virtual: true}), nil)
	query := view.Query{Officer: "an", Report: view.ReportFilter{OverrunIn: "2026-03", Charged: "dung"}}
	if _, err := c.Operator().Cases(t.Context(), query); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("the list gives %v", err)
	}
}

func TestCaseFilterRejectsMoreThan200Names(t *testing.T) {
	operator := testcity.StaffedCity(t).Operator()
	for count, want := range map[int]error{200: nil, 201: errs.ErrInvalid} {
		names := make([]string, count) // blank, so that none is refused as unknown
		query := view.Query{Report: view.ReportFilter{States: names}}
		if _, err := operator.Cases(t.Context(), query); !errors.Is(err, want) {
			t.Errorf("%d states give %v", count, err)
		}
	}
}

// Such a filter would let an outside program learn who works in the district, from whether a name is found.
func TestExternalProgramMayNotFilterCasesByStaffOrFindings(t *testing.T) {
	service := portal
	service.Tasks = []string{"check"}
	worker := through(testcity.StaffedCity(t), service, "")
	for _, query := range []view.Query{
		{Report: view.ReportFilter{Charged: "nobody"}},
		{Report: view.ReportFilter{Worker: "nobody"}},
		{Report: view.ReportFilter{Unassigned: true}},
		{Report: view.ReportFilter{WorkedIn: "2026"}},
		{Report: view.ReportFilter{FoundIn: "2026"}},
	} {
		query.Task = "check"
		if _, err := worker.Cases(t.Context(), query); !errors.Is(err, errs.ErrDenied) {
			t.Errorf("%+v gives %v", query, err)
		}
	}
}
