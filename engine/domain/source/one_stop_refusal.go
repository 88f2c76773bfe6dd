//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// This file holds the parts of the [oneStop] template that add the states and transitions for refusing a case.

// refuse returns the transition with which step i refuses a case. The step refuses directly if it decides the case, or
// if there is no other step that could sign the refusal.
//
// Any other step only proposes a refusal, which is then signed in a separate state. refuse records such a step in
// x.proposers, so that the signing state is added later.
func (x *expansion) refuse(i int) procedure.TransitionDef {
	if x.steps[i].decides {
		return x.refuseAsDecided()
	}
	if signer := x.ownSigner(); signer < 0 || signer == i {
		return refusal("refuse", "Từ chối", "Refuse", collectRefusalState)
	}

	x.proposers = append(x.proposers, i)
	return procedure.TransitionDef{
		Event: "propose_refusal",
		Title: i18n.Text{VI: "Trình từ chối", EN: "Propose a refusal"},
		Needs: withOptional(needsReason, procedure.Draft),
		To:    signRefusalState,
	}
}

// refusal returns a transition that requires a reason and issues a written refusal to the applicant. vi and en are its
// title in Vietnamese and English. destination names the next state.
func refusal(event, vi, en, destination string) procedure.TransitionDef {
	transition := procedure.TransitionDef{
		Event: event, Title: i18n.Text{VI: vi, EN: en}, Needs: needsReason, To: destination,
	}
	return decide(transition, procedure.Refusal, "refused")
}

// addRefusal adds the states in which a written refusal is signed, and then stamped by a clerk. These states copy their
// owners from the steps that sign and stamp a result. A state is omitted if no refusal can reach it.
func (x *expansion) addRefusal() {
	// The signing state is needed only if some step proposes a refusal. The stamping state may also be needed without a
	// proposal, because the deciding step can send its own refusal straight to the clerk.
	isProposed := x.proposers != nil
	if !isProposed && !x.leadsTo(sealRefusalState) {
		return
	}

	signer := x.ownSigner()
	clerk := x.clerkStepAfter(signer)
	hasClerk := clerk != signer

	if isProposed {
		sign := refusal(signRefusalState, "Ký văn bản từ chối", "Sign the refusal", collectRefusalState)
		if hasClerk { // the clerk's transition issues the refusal instead
			sign = procedure.TransitionDef{Event: sign.Event, Title: sign.Title, To: sealRefusalState}
		}

		// NotBy bars the people who did certain earlier work from signing the result. If the procedure has such a rule,
		// also bar whoever proposed a refusal from signing it.
		if len(x.steps[signer].transition.NotBy) > 0 {
			sign.NotBy = []string{"propose_refusal"}
		}

		duty := i18n.Text{VI: "Ký văn bản từ chối hoặc trả lại", EN: "Sign the refusal or send it back"}
		x.addRefusalState(signer, signRefusalState, duty, sign, x.sendRefusalBack())
	}

	if hasClerk {
		seal := refusal(sealRefusalState, "Đã đóng dấu văn bản từ chối", "Refusal sealed", collectRefusalState)
		duty := i18n.Text{VI: "Cấp số, đóng dấu văn bản từ chối", EN: "Number and seal the refusal"}
		x.addRefusalState(clerk, sealRefusalState, duty, seal)
	}
}

// addRefusalState adds a state in which a written refusal is signed or stamped. It is modelled on step i, which signs
// or stamps the normal result. The new state gets that step's owner. It also gets the step's time limit, unless the
// step is only a wait.
func (x *expansion) addRefusalState(i int, name string, duty i18n.Text, transitions ...procedure.TransitionDef) {
	row := &x.steps[i]
	within := row.state.Within
	if row.waits() { // a wait's limit does not suit work, so allow the rest of the case's total time
		within = budgetOfLimit(sla.Limit{IsRest: true})
	}

	x.def.States = append(x.def.States, procedure.StateDef{
		Name:           name,
		NationalStatus: statusBeingHandled,
		Owner:          row.state.Owner,
		Duty:           duty,
		Within:         within,
		Transitions:    transitions,
	})
	x.origins["states."+name] = "steps." + row.state.Name
}

// sendRefusalBack returns the transition with which the signer rejects a proposed refusal and sends the case back for
// more work. Several steps may be able to propose a refusal. The case returns to the last of them that it has already
// visited, so that it skips no work.
func (x *expansion) sendRefusalBack() procedure.TransitionDef {
	first := x.steps[x.proposers[0]].state.Name
	transition := sendBackTo(first)
	if len(x.proposers) == 1 {
		return transition
	}

	transition.To = ""
	for _, i := range slices.Backward(x.proposers[1:]) {
		name := x.steps[i].state.Name
		transition.Choose = append(transition.Choose, procedure.BranchDef{When: "visits." + name + " > 0", To: name})
	}
	transition.Choose = append(transition.Choose, procedure.BranchDef{To: first})
	return transition
}
