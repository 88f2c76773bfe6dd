package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

func TestCommandFieldsAndDocumentsAreValidatedAndRecorded(t *testing.T) {
	w := newWorld(t, "permit")
	r := w.refused(t, "2026-03-02 09:00", "dao open unit=north floors=3", casefile.CodeNeeds)
	if !slices.Equal(r.Names, []string{"application", "owner_name"}) {
		t.Errorf("missing: %q", r.Names)
	}
	const all = "dao open unit=north application owner_name=An "
	for _, floors := range []string{"three", "3.5", "+3", "03", ""} {
		w.refused(t, "2026-03-02 09:00", all+"floors="+floors, casefile.CodeNeeds)
	}
	w.refused(t, "2026-03-02 09:00", all+"floors=3 drawings", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:00", all+"floors=3 proposal=grant", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:00", all+"floors=3 nonsense=1", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:00", all+"floors=3 floors=4", casefile.CodeNeeds)
	e := w.do(t, "2026-03-02 09:00", all+"floors=3")
	if d := journal.FindFieldValue(e.Data, "owner_name"); d == nil || d.Value.Type != "" || d.Commitment.IsZero() {
		t.Errorf("the name is not a commitment: %+v", e.Data)
	}
	if v := w.c.Value("floors"); v.Int != 3 {
		t.Errorf("floors %+v", v)
	}
	w.refused(t, "2026-03-02 09:10", "han request reason=x", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:10", "han request lacks=drawings", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:10", "han request reason=x lacks=nothing", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:10", "han plan inspect_on=2026-02-30", casefile.CodeNeeds)
}

func TestTransitionRequiresReasonOnlyOnBranchThatDeclaresItAsInput(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han checked")
	w.refused(t, "2026-03-02 11:00", "lam sign proposal=maybe", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 11:00", "lam sign proposal=refuse", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 11:00", "lam sign proposal=grant reason=x", casefile.CodeNeeds)
	e := w.do(t, "2026-03-02 11:00", "lam sign proposal=refuse reason=x")
	if e.Branch != 2 || e.To != "refused" || !slices.Equal(e.Issued, []procedure.IssuedDocument{procedure.Refusal}) {
		t.Errorf("entry of sign = %+v; want branch 2 to refused, issuing only a refusal", e)
	}
}

func TestUnknownGuardedAndAutomaticEventsAreRefusedWithDistinctCodes(t *testing.T) {
	w := opened(t, "floors=3")
	w.refused(t, "2026-03-02 10:00", "han give", casefile.CodeNoSuchTransition)
	r := w.refused(t, "2026-03-02 10:00", "han sing", casefile.CodeNoSuchTransition)
	if !slices.Contains(r.Allowed, "checked") || slices.Contains(r.Allowed, "give") {
		t.Errorf("allowed %q", r.Allowed)
	}
	w.sweep(t, "2026-03-17 10:00")
	w.refused(t, "2026-03-17 10:00", "lam extend reason=x", casefile.CodeGuard)
	w.do(t, "2026-03-17 10:00", "han request reason=x lacks=drawings")
	w.refused(t, "2026-03-17 11:00", "dao lapse", casefile.CodeAutomatic)
	w.refused(t, "2026-03-17 11:00", "dao open", casefile.CodeNoSuchTransition)
}

func TestTimersThatFiredAreJournaledOnceEvenIfCommandIsRefused(t *testing.T) {
	w := opened(t, "floors=3")
	w.refused(t, "2026-03-05 10:00", "lam checked", casefile.CodeNotYours)
	if w.kinds(2) != "warned expired" || w.journal[1].Command != "" || w.journal[1].Actor != journal.Engine {
		t.Errorf("entries after the refusal = %q; want warned expired last, by the engine and of no command", w.kinds(len(w.journal)))
	}
	w.refused(t, "2026-03-05 10:00", "lam checked", casefile.CodeNotYours)
	if len(w.journal) != 3 {
		t.Errorf("%d entries", len(w.journal))
	}
}

func TestTimedTransitionsFireOncePerStateVisit(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han checked")
	w.sweep(t, "2026-03-20 10:00")
	n := 0
	for _, e := range w.journal {
		if e.Event == "escalate" {
			n++
			if e.Kind != journal.Stayed || !e.At.Equal(at("2026-03-05 17:00:00.000001")) {
				t.Errorf("entry of escalate = %+v; want stayed, just after 2026-03-05 17:00", e)
			}
		}
	}
	if n != 1 {
		t.Errorf("escalated %d times", n)
	}
}

func TestThirdSendBackBetweenSameUnitsIsRefusedAndJournalCitesEarlierTwo(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han checked")
	for i, hour := range []string{"11", "13"} {
		e := w.do(t, "2026-03-02 "+hour+":00", "lam send_back reason=x")
		if e.Handover.ReturnNumber != i+1 || e.Handover.Reverses != e.Seq-1 {
			t.Errorf("handover of send_back = %+v; want return %d, reversing entry %d", e.Handover, i+1, e.Seq-1)
		}
		w.do(t, "2026-03-02 "+hour+":10", "han checked")
	}
	before := len(w.journal)
	w.refused(t, "2026-03-02 14:00", "lam send_back reason=x", casefile.CodeLoopPolicy)
	e := w.journal[len(w.journal)-1]
	if e.Kind != journal.RefusedByPolicy || e.Handover.ReturnNumber != 3 || !slices.Equal(e.Evidence, []int64{3, 5}) || e.Command == "" {
		t.Errorf("last entry = %+v; want return 3 refused by policy, with its command, citing 3 and 5", e)
	}
	w.refused(t, "2026-03-02 14:10", "lam send_back reason=x", casefile.CodeLoopPolicy)
	if len(w.journal) != before+1 || w.c.State != "sign" || casefile.CountOf(w.c.EventCounts, "send_back") != 2 {
		t.Errorf("%d entries more", len(w.journal)-before)
	}
	// Another unit is another pair.
	w = opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han forward unit=south reason=x")
	w.do(t, "2026-03-02 10:10", "sinh checked")
	if e := w.do(t, "2026-03-02 10:20", "lam send_back reason=x unit=north"); e.Handover.ReturnNumber != 0 {
		t.Errorf("north never handed over to the leaders: %+v", e.Handover)
	}
}
