package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

// The branches of a machine are altered after it was compiled, so that they and its FSM
// disagree. The case must follow the FSM.
func TestNextStateComesFromCompiledFSMEvenIfProcedureBranchesAreAlteredLater(t *testing.T) {
	text := strings.Replace(lean, "      end:", `      lapse: {title: Hết hạn | Lapse, after: expiry, to: done}
      end:`, 1)
	text = strings.Replace(text, "to: check}", `to: check, when: visits.check == 1}
      drop: {title: Bỏ | Drop, by: desk, to: done}`, 1)
	w := newWorld(t, text)
	delete(machines, text) // nobody else may get the altered machine
	receive, check := w.m.State("receive"), w.m.State("check")
	w.m.Open.Branches[0].To = "check"
	receive.Transition("pass").Branches[0].To = "done"
	check.Transition("lapse").Branches[0].To = "receive"
	receive.Transitions = append(receive.Transitions, &procedure.Transition{Event: "skip", By: []string{"desk"}, Branches: []procedure.Branch{{To: "done"}}})

	if e := w.do(t, "2026-03-02 09:00", "dao open"); e.To != "receive" {
		t.Fatalf("the opening leads to %q", e.To)
	}
	w.refused(t, "2026-03-02 09:05", "dao skip", casefile.CodeNoSuchTransition)
	// The guard of this transition holds only if the guard also sees the FSM's destination.
	if e := w.do(t, "2026-03-02 09:10", "dao pass unit=north"); e.To != "check" {
		t.Fatalf("a command leads to %q", e.To)
	}
	w.sweep(t, "2026-03-06 09:00")
	if w.c.State != "done" {
		t.Errorf("a timer leads to %q", w.c.State)
	}
}

// The first branch of pass refuses. "pass/2" is the name of its second branch in the state machine.
func TestBranchThatRefusesGivesItsOwnReasonAndCannotBeSkippedByName(t *testing.T) {
	w := newWorld(t, strings.Replace(lean, "by: desk, to: check}",
		"by: desk, choose: [{when: visits.receive == 1, refuse: Chưa | Not yet}, {to: check}]}", 1))
	w.do(t, "2026-03-02 09:00", "dao open")

	if refusal := w.refused(t, "2026-03-02 09:05", "dao pass", casefile.CodeGuard); refusal.Reason.EN != "Not yet" {
		t.Errorf("the reason is %q, want the branch's own", refusal.Reason.EN)
	}
	w.refused(t, "2026-03-02 09:05", "dao pass/2", casefile.CodeNoSuchTransition)
}

func TestUnopenedCaseRefusesATransitionOfItsFirstState(t *testing.T) {
	newWorld(t, lean).refused(t, "2026-03-02 09:00", "dao pass", casefile.CodeClosed)
}
