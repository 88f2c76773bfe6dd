//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file holds the parts of the [oneStop] template that concern the deciding step, which approves or signs the
// result.

// decidingStep returns the index of the first step marked "decides: true", which approves or signs the result. It
// returns -1 if no step is marked.
func (s *shortForm) decidingStep() int {
	return slices.IndexFunc(s.steps, func(x step) bool { return x.decides })
}

// CauseDecidingStep is the Cause of a diagnostic that the author can fix by marking exactly one step of the procedure
// with "decides: true".
const CauseDecidingStep = "deciding_step"

// checkDecidingStep records an error in r unless exactly one step is marked "decides: true". It also records an error
// if the marked step is the final hand-over of the result to the applicant.
func (s *shortForm) checkDecidingStep(r *reader) {
	first := s.decidingStep()
	if first < 0 {
		f := r.addError("C04", "steps", "decides", "true")
		f.Cause = CauseDecidingStep
		f.Message = i18n.T("no step decides the case; write “decides: true” in the step that approves or signs the result")
		return
	}

	for i, row := range s.steps {
		if !row.decides {
			continue
		}

		path := "steps." + row.state.Name + ".decides"
		switch {
		case row.state.Name == collectState:
			// Leave Cause empty. The web editor replaces the message of CauseDecidingStep with a request to choose one
			// step, which would hide why this step is not allowed.
			f := r.addError("C04", path, "decides", "false")
			f.Message = i18n.T("the hand-over cannot decide the case; choose the step that approves or signs the result")
		case i > first:
			f := r.addError("C04", path, "decides", "false")
			f.Cause = CauseDecidingStep
			f.Message = i18n.T("the step “%s” decides the case already; keep “decides: true” in one step only",
				s.steps[first].state.Name)
		}
	}
}

// ownSigner returns the index of the step whose owner signs the district's written refusals. Normally that is the step
// that decides the case. If another office decides, the district still needs somebody to sign its own refusals.
// ownSigner then picks a step with the rank "signer" or "head", preferably before the decision, and returns -1 if there
// is none.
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

// signerBefore returns the index of the step in s.steps[:end] that most likely signs documents, or -1 if there is none.
// It goes by the rank of each step's owner. Managers have the rank "signer" or "head", but a manager who acts before
// any officer may only be assigning the work. The order of preference is therefore:
//
//   - the last step of rank "signer", if it follows an officer's step
//   - the last step of rank "head", if it follows an officer's step
//   - the last step of rank "signer"
func (s *shortForm) signerBefore(end int) int {
	for _, rank := range []string{procedure.RankSigner, procedure.RankHead} {
		if i := s.lastOf(rank, end); i >= 0 && s.lastOf(procedure.RankOfficer, i) >= 0 {
			return i
		}
	}
	return s.lastOf(procedure.RankSigner, end)
}

// refuseAsDecided returns the "refuse" transition for the step that decides the case. Anybody who is barred from
// approving the case is also barred from refusing it.
func (x *expansion) refuseAsDecided() procedure.TransitionDef {
	m := refusal("refuse", "Từ chối", "Refuse", collectRefusalState)
	// If a clerk stamps and issues the result in a later step, send the refusal to that clerk too.
	if x.issuing != x.deciding {
		m = procedure.TransitionDef{Event: m.Event, Title: m.Title, Needs: needsReason, To: sealRefusalState}
	}
	m.NotBy = x.steps[x.deciding].transition.NotBy
	return m
}

// reissue returns the transition that sends a case back so that its result can be redone. Staff use it if they find a
// mistake in a result that the applicant has not collected yet.
func (x *expansion) reissue() procedure.TransitionDef {
	transition := sendBackTo(x.reissuingStep())
	transition.Event = procedure.ReissueEvent
	transition.Title = i18n.Text{VI: "Làm lại kết quả bị sai", EN: "Reissue a wrong result"}
	return transition
}

// reissuingStep returns the name of the step in which work restarts when an issued result turns out to be wrong. The
// case goes back as if the deciding step had returned it for rework. If the deciding step cannot return cases, work
// restarts in the deciding step itself.
func (x *expansion) reissuingStep() string {
	return cmp.Or(x.returnTarget(x.deciding), x.steps[x.deciding].state.Name)
}
