package engine_test

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/testcity"
)

// An works in the ward and Dung for the police, so no list can be about both.
func TestAChargedOfficerDoesNotMoveAListToAnotherDistrict(t *testing.T) {
	c := testcity.NewCity(t, memory.New(memory.Config{Virtual: true}), nil)
	query := engine.Query{Officer: "an", ExcessIn: "2026-03", Charged: "dung"}
	if _, err := c.Operator().Cases(t.Context(), query); !errors.Is(err, engine.ErrInvalid) {
		t.Errorf("the list gives %v", err)
	}
}

func TestAFilterHasAtMost200Names(t *testing.T) {
	operator := testcity.StaffedCity(t).Operator()
	for count, want := range map[int]error{200: nil, 201: engine.ErrInvalid} {
		names := make([]string, count) // blank, so that none is refused as unknown
		for _, query := range []engine.Query{{Procedures: names}, {States: names}} {
			if _, err := operator.Cases(t.Context(), query); !errors.Is(err, want) {
				t.Errorf("%d procedures and %d states give %v", len(query.Procedures), len(query.States), err)
			}
		}
	}
}

// Whether a name is found would tell an outside program who works in the district.
func TestAWorkerMayNotFilterByStaffOrFindings(t *testing.T) {
	service := portal
	service.Tasks = []string{"check"}
	worker := through(testcity.StaffedCity(t), service, "")
	for _, query := range []engine.Query{
		{Charged: "nobody"}, {Worker: "nobody"}, {Unassigned: true}, {WorkedIn: "2026"}, {FoundIn: "2026"},
	} {
		query.Task = "check"
		if _, err := worker.Cases(t.Context(), query); !errors.Is(err, engine.ErrDenied) {
			t.Errorf("%+v gives %v", query, err)
		}
	}
}
