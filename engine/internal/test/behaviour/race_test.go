package behaviour

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

func TestOfTwoConcurrentCommandsOnSameVersionOneWins(t *testing.T) {
	c := VirtualCity(t)
	for round := range 30 {
		id := c.Open("").Case
		base := c.ETagAt(id, 1)
		who := []string{"an", "binh"}
		answers, failures := Together(2, func(i int) (engine.Result, error) {
			return c.Do(t.Context(), id, engine.Command{Event: "claim", Actor: who[i], IfMatch: base, At: Monday.Add(time.Hour)})
		})
		if (failures[0] == nil) == (failures[1] == nil) {
			t.Fatalf("round %d: %v, %v", round, failures[0], failures[1])
		}
		lost, won := 0, 1
		if failures[0] == nil {
			lost, won = 1, 0
		}
		var r *errs.RefusedError
		if !errors.Is(failures[lost], errs.ErrConflict) || !errors.As(failures[lost], &r) {
			t.Fatalf("round %d: %v", round, failures[lost])
		}
		if since := r.Detail.Since; len(since) != 1 || since[0].Actor != who[won] || since[0].Command != answers[won].Command {
			t.Fatalf("round %d: told %+v", round, since)
		}
	}
	c.CheckAudit()
}

func TestOpeningsWithSameIDAtOnceCreateOneCase(t *testing.T) {
	c := VirtualCity(t)
	for round := range 30 {
		answers, failures := Together(4, func(int) (engine.Result, error) {
			return c.OpenCase(t.Context(), PermitOpening(fmt.Sprint("round ", round)))
		})
		first := 0
		for i := range answers {
			if failures[i] != nil || answers[i].Case != answers[0].Case || answers[i].Seq != 1 {
				t.Fatalf("round %d: %+v, %v", round, answers[i], failures[i])
			}
			if !answers[i].Replayed {
				first++
			}
		}
		if first != 1 {
			t.Fatalf("round %d: %d opened it", round, first)
		}
	}
	ward, _ := stateOf(c)
	if n := strings.Count(ward, "opened"); n != 30 {
		t.Fatalf("%d cases", n)
	}
	c.CheckAudit()
}

// Many callers work on few cases, through two engines, with sweeps in between. Every
// acknowledged command is in the journal once.
func TestManyCallersGetEachAcknowledgedCommandJournalledOnce(t *testing.T) {
	c := VirtualCity(t)
	engines := []*City{c, AnotherNode(t, c.Store, nil)}
	cases := []string{c.Open("").Case, c.Open("").Case, c.Open("").Case}
	const callers, each = 8, 12
	answers, failures := Together(callers, func(i int) (engine.Result, error) {
		for n := range each {
			cmd := engine.Command{
				ID: fmt.Sprintf("%d-%d", i, n), Event: engine.Note, Actor: "an",
				At: Monday.Add(time.Duration(n) * time.Minute), Input: map[string]any{engine.KeyReason: fmt.Sprint(i, n)},
			}
			for range 2 {
				if _, err := engines[(i+n)%2].Do(t.Context(), cases[(i+n)%len(cases)], cmd); err != nil {
					return engine.Result{}, err
				}
			}
			if err := engines[i%2].RunOnce(t.Context()); err != nil {
				return engine.Result{}, err
			}
		}
		return engine.Result{}, nil
	})
	for i := range answers {
		if failures[i] != nil {
			t.Error(failures[i])
		}
	}
	notes := 0
	for _, id := range cases {
		notes += strings.Count(EntryKinds(c.Entries("ward", id)), "noted")
	}
	if notes != callers*each {
		t.Errorf("%d notes, want %d", notes, callers*each)
	}
	c.CheckAudit()
}

// Two districts with sessions of their own, decided at once: each as if alone.
func TestConcurrentDistrictsUseTheirOwnOfficeHours(t *testing.T) {
	c := NewCity(t, memory.New(memory.Config{Virtual: true}), nil)
	early := strings.Replace(strings.Replace(Ward, "district: ward", "district: early", 1), "units:",
		"sessions:\n  - {days: mon-fri, hours: [\"07:30-11:30\", \"12:30-16:30\"]}\nunits:", 1)
	c.Load(early)
	want := map[string]time.Time{"ward": Monday.Add(32 * time.Hour), "early": Monday.Add(31*time.Hour + 30*time.Minute)}
	_, failures := Together(4, func(i int) (engine.Result, error) {
		for n := range 25 {
			district := []string{"early", "ward"}[(i+n)%2]
			a, err := c.InDistrict(district).OpenCase(t.Context(), PermitOpening(""))
			if err != nil {
				return a, err
			}
			if v := c.Row(district, a.Case); !v.StepTimer.Due.Equal(want[district]) {
				return a, fmt.Errorf("%s: due %s, want %s", district, v.StepTimer.Due, want[district])
			}
		}
		return engine.Result{}, nil
	})
	if err := errors.Join(failures...); err != nil {
		t.Fatal(err)
	}
}
