package decider

import (
	"encoding/json"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// tightWorld returns a district that has set itself shorter time limits than the procedure's, as release 0.4.0 allowed.
func tightWorld(t *testing.T) *world {
	facts := district.Facts()
	for name, limit := range map[string]calendar.Limit{
		"check": {N: 8 * 60, Unit: calendar.WorkingMinute},
		"legal": {N: 3, Unit: calendar.WorkingDay},
	} {
		body, err := json.Marshal([]organisation.TightenedLimit{{Limit: limit}})
		if err != nil {
			t.Fatal(err)
		}
		facts = append(facts, organisation.Fact{Kind: organisation.TighteningFact, Key: "permit/" + name, Body: string(body)})
	}
	org, err := (*organisation.Timeline)(nil).With(7, at("2026-01-01 00:00"), calendar.Vietnam.Zone(), facts)
	if err != nil {
		t.Fatal(err)
	}

	w := newWorld(t, "permit")
	w.org = org
	e := w.do(t, "2026-03-02 09:00", "applicant open application owner_name=An unit=north floors=3")
	if len(e.Opening.Tightened) != 2 {
		t.Fatalf("opening = %+v; want 2 tightened limits", e.Opening)
	}
	return w
}

func TestInternalTargetIsShownAsDueDateAndMissedSeparatelyFromTimeLimit(t *testing.T) {
	w := tightWorld(t)
	if s := casefile.StatusOf(w.m, w.c); !s.Due.Equal(at("2026-03-03 09:00")) || !s.Limit.Equal(at("2026-03-04 09:00")) {
		t.Errorf("StatusOf = %+v; want due 2026-03-03 09:00, limit 2026-03-04 09:00", s)
	}
	w.sweep(t, "2026-03-06 10:00")
	if w.kinds(4) != "target_missed warned expired target_missed" {
		t.Errorf("entries = %q; want them to end in target_missed warned expired target_missed", w.kinds(len(w.journal)))
	}
	w.do(t, "2026-03-06 10:00", "lam extend reason=x") // not overdue by the target
	if legal := w.c.DeclaredTimer("legal"); !legal.Target.Equal(at("2026-03-05 17:00")) || !legal.Due.Equal(at("2026-03-23 17:00")) {
		t.Errorf("legal timer after extend = %+v; want target 2026-03-05 17:00, due 2026-03-23 17:00", legal)
	}
}

func TestInternalTargetDateIsClearedWhileTimerIsPausedAndRecomputedOnResume(t *testing.T) {
	w := tightWorld(t)
	w.do(t, "2026-03-03 10:00", "han request reason=x lacks=drawings")
	if legal := w.c.DeclaredTimer("legal"); !legal.Target.IsZero() || !legal.Due.IsZero() {
		t.Errorf("paused legal timer = %+v; want no target and no due date", legal)
	}
	w.do(t, "2026-03-05 10:00", "applicant supplied drawings")
	if legal := w.c.DeclaredTimer("legal"); !legal.Target.Equal(at("2026-03-09 17:00")) {
		t.Errorf("resumed legal timer = %+v; want target 2026-03-09 17:00", legal)
	}
}
