package replay_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// The operator knows the seed, and wants the case "late" out of the samples.
func TestDatabaseTamperingCannotSilentlyChangeWhichCasesAreSampledForAudit(t *testing.T) {
	late := fmt.Sprintf("case_id = x'%x'", [16]byte(uuid.MustParse(id("late"))))
	for _, x := range []struct {
		statement string
		fails     bool
	}{
		{"delete from summary where " + late, false},
		{"update summary set procedure = 'other' where " + late, false},
		{"update cases set outcome = 'rejected' where " + late, false},
		{"update cases set at = 1 where " + late, false},
		{"update cases set number = 9 where " + late, true},
		{"delete from cases where " + late, true},
		{"update journal set seq = 99 where seq = 2 and " + late, true},
		{"update journal set bytes = cast(replace(bytes, 'binh', 'minh') as blob) where " + late, true},
	} {
		t.Run(x.statement, func(t *testing.T) {
			db := newSQLite(t)
			w := newWard(t, db.open(t))
			w.play(week()...)
			sample := view.Sampling{Size: 3, Seed: "lottery 48213", Checkpoints: []checkpoint.Body{w.checkpoints["ward"][2].Body}}
			draw := func(at time.Time, q view.Query) (drawn []string, err error) {
				w.start(w.store)
				q.Report.Sample = &sample
				found, err := w.engine.Operator().At(at).Cases(t.Context(), q)
				for _, c := range found.Cases {
					drawn = append(drawn, c.Number+" "+c.State)
				}
				return drawn, err
			}
			honest, err := draw(time.Time{}, view.Query{Procedure: "permit"})
			if err != nil || len(honest) != 3 {
				t.Fatalf("drawn %v: %v", honest, err)
			}
			if db.exec(t, x.statement) == 0 {
				t.Fatal("nothing was changed")
			}
			got, err := draw(time.Time{}, view.Query{Procedure: "permit"})
			if x.fails {
				if !errors.Is(err, errs.ErrConflict) {
					t.Errorf("drawn %v: %v", got, err)
				}
				return
			}
			if err != nil || fmt.Sprint(got) != fmt.Sprint(honest) {
				t.Errorf("drawn %v, want %v: %v", got, honest, err)
			}
			got, err = draw(monday.Add(2*day), view.Query{State: "sign"})
			if err != nil || fmt.Sprint(got) != "[ward-260302-0002 sign]" {
				t.Errorf("drawn %v from those that awaited a signature on Wednesday: %v", got, err)
			}
		})
	}
}
