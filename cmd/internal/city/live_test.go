package city_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/report"
)

func TestLiveSimulationKeepsRunningAfterProceduresAreWithdrawnAndHasLoopingCase(t *testing.T) {
	files, err := city.SampleDistricts(1)
	if err != nil {
		t.Fatal(err)
	}
	town, err := city.New(t.Context(), city.Config{Store: memory.New(memory.Config{Virtual: true}), Seed: 1, Weeks: 1, Live: true}, files)
	if err != nil {
		t.Fatal(err)
	}
	ward, stopped := town.Engine.Operator().InDistrict("phuong-hoan-kiem"), -1
	town.Pace = func(ctx context.Context, at time.Time) error {
		if stopped >= 0 || at.Before(city.Start.AddDate(0, 0, 3)) {
			return nil
		}
		stopped = 0
		d, err := ward.District(ctx)
		for _, p := range d.Procedures {
			// fails for a procedure that another one opens
			if _, err := admin.For(ward).Adopt(ctx, admin.Adoption{Procedure: p.Procedure, Withdraw: true}); err == nil {
				stopped++
			}
		}
		return err
	}
	if _, err := town.Run(t.Context()); err != nil || stopped < 10 {
		t.Fatalf("after %d procedures were stopped: %v", stopped, err)
	}
	if doc, err := report.For(ward).Overview(t.Context(), report.OverviewQuery{Rows: true}); err != nil || doc.Total().Looping == 0 {
		t.Errorf("no case is in a loop: %v", err)
	} else if i := slices.IndexFunc(doc.Rows, func(r report.CaseRow) bool { return r.Field == "" || !strings.HasPrefix(r.Number, "H99.") }); i >= 0 {
		t.Errorf("a case has no sector, or no number of the official form: %+v", doc.Rows[i])
	}
}
