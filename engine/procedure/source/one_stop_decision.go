//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file is the part of [oneStop] that concerns the step which decides a case.

// decidingStep returns the first step with "decides: true", or -1.
func (s *shortForm) decidingStep() int {
	return slices.IndexFunc(s.steps, func(x step) bool { return x.decides })
}

// CauseDecidingStep is the cause of the faults whose remedy is to mark exactly one step with "decides: true".
const CauseDecidingStep = "deciding_step"

// checkDecidingStep reports a file that does not name exactly one deciding step, or that names the hand-over.
func (s *shortForm) checkDecidingStep(r *reader) {
	first := s.decidingStep()
	if first < 0 {
		f := r.addError("C04", "steps", "decides", "true")
		f.Cause = CauseDecidingStep
		f.Message = i18n.T("no step decides the case; write «decides: true» in the step that approves or signs the result")
		return
	}

	for i, row := range s.steps {
		if !row.decides {
			continue
		}

		path := "steps." + row.state.Name + ".decides"
		switch {
		case row.state.Name == collectState:
			// This fault has no Cause. The web editor rewords those with CauseDecidingStep as a request to choose one
			// step, which would hide why the chosen step is refused.
			f := r.addError("C04", path, "decides", "false")
			f.Message = i18n.T("the hand-over cannot decide the case; choose the step that approves or signs the result")
		case i > first:
			f := r.addError("C04", path, "decides", "false")
			f.Cause = CauseDecidingStep
			f.Message = i18n.T("the step «%s» decides the case already; keep «decides: true» in one step only",
				s.steps[first].state.Name)
		}
	}
}

// ownSigner returns the step that signs the office's own refusals. That is the deciding step, unless another office
// decides. Then it is the office's signature before that step, or else any signer's or head's step. It returns -1 if
// the office has none.
func (s *shortForm) ownSigner() int {
	deciding := s.decidingStep()
	if !s.steps[deciding].isAtOffice() {
		return deciding
	}

	if i := s.signerBefore(deciding); i >= 0 {
		return i
	}
	if i := s.lastOf(procedure.RankSigner, len(s.steps)); i >= 0 {
		return i
	}
	return s.lastOf(procedure.RankHead, len(s.steps))
}

// signerBefore guesses the signature among the steps before end: that of the last signer after an officer, else
// that of the last head after an officer, else the last signer's, else -1. A signer before all officers may only
// assign the work.
func (s *shortForm) signerBefore(end int) int {
	for _, rank := range []string{procedure.RankSigner, procedure.RankHead} {
		if i := s.lastOf(rank, end); i >= 0 && s.lastOf(procedure.RankOfficer, i) >= 0 {
			return i
		}
	}
	return s.lastOf(procedure.RankSigner, end)
}

// refuseAsDecided returns the move with which the deciding step refuses without a proposal. The refusal is a decision
// like the result, so the same people are barred from it and the same clerk issues it.
func (x *expansion) refuseAsDecided() procedure.TransitionDef {
	m := refusal("refuse", "Từ chối", "Refuse", collectRefusalState)
	if x.issuing != x.deciding {
		m = procedure.TransitionDef{Event: m.Event, Title: m.Title, Needs: needsReason, To: sealRefusalState}
	}
	m.NotBy = x.steps[x.deciding].transition.NotBy
	return m
}

// reissue returns the move with which the hand-over sends a wrong result back to be made again.
func (x *expansion) reissue() procedure.TransitionDef {
	transition := sendBackTo(x.reissuingStep())
	transition.Event = procedure.ReissueEvent
	transition.Title = i18n.Text{VI: "Làm lại kết quả bị sai", EN: "Reissue a wrong result"}
	return transition
}

// reissuingStep returns the step at which a wrong result is made again: the one to which the deciding step sends a case
// back, or the deciding step itself if it sends none back.
func (x *expansion) reissuingStep() string {
	return cmp.Or(x.returnOf(x.deciding), x.steps[x.deciding].state.Name)
}
