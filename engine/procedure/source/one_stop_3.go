//i18n:keep stored: these texts become part of definitions, whose wording is hashed

package source

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// oneStop3 names the template in which the file says which step decides. It shares the expansion of [oneStop2], and
// differs only where that asks for the deciding step. It too must never change what a file expands to.
const oneStop3 = "one-stop-3"

// decidingStep returns the first step with "decides: true", or -1. The earlier templates have no such step.
func (s *shortForm) decidingStep() int {
	return slices.IndexFunc(s.steps, func(x step) bool { return x.decides })
}

// checkDecidingStep reports a file that does not name exactly one deciding step, or that names the hand-over.
func (s *shortForm) checkDecidingStep(r *reader) {
	first := s.decidingStep()
	if first < 0 {
		r.fault("C04", "steps", "decides", "true").Message = i18n.T("no step decides the case; write «decides: true» in the step that approves or signs the result")
		return
	}
	for i, x := range s.steps {
		path := "steps." + x.state.Name + ".decides"
		switch {
		case !x.decides:
		case x.state.Name == collectState:
			r.fault("C04", path, "decides", "false").Message = i18n.T("the hand-over cannot decide the case; choose the step that approves or signs the result")
		case i > first:
			r.fault("C04", path, "decides", "false").Message = i18n.T("the step «%s» decides the case already; keep «decides: true» in one step only", s.steps[first].state.Name)
		}
	}
}

// signerFor returns the step that signs the office's own refusals, given the deciding step. That is the step itself,
// unless an outside body decides. Then it is the office's signature before that step, or else any signer's or head's
// step. It returns -1 if the office has none.
func (s *shortForm) signerFor(decides int) int {
	if !s.steps[decides].isOutside() {
		return decides
	}
	if i := s.signerBefore(decides); i >= 0 {
		return i
	}
	if i := s.lastOf(procedure.RankSigner, len(s.steps)); i >= 0 {
		return i
	}
	return s.lastOf(procedure.RankHead, len(s.steps))
}

// returnOfDecision returns the step to which the deciding step sends a case back: the nearest earlier step that examines,
// or else the nearest at which the office works. It returns "" if there is neither.
func (x *expansion) returnOfDecision() string {
	for i := x.signs - 1; i >= 0; i-- {
		if x.examines(i) {
			return x.steps[i].state.Name
		}
	}
	for _, earlier := range slices.Backward(x.steps[:x.signs]) {
		if !earlier.waits() {
			return earlier.state.Name
		}
	}
	return ""
}

// refuseAsDecided returns the move with which the deciding step refuses without a proposal. The refusal is a decision
// like the result, so the same people are barred from it and the same clerk issues it.
func (x *expansion) refuseAsDecided() procedure.MoveDef {
	m := refusal("refuse", "Từ chối", "Refuse", collectRefusalState)
	if x.issues != x.signs {
		m = procedure.MoveDef{Event: m.Event, Title: m.Title, Needs: needsReason, To: sealRefusalState}
	}
	m.NotBy = x.steps[x.signs].move.NotBy
	return m
}
