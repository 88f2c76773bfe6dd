//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// This file is the part of [oneStop] that refuses a case.

// refuse returns the move with which step i proposes a refusal. The move refuses instead if the step decides, or if
// [shortForm.ownSigner] finds no other step. It notes a step that proposes among the proposers.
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

// refusal returns a move that issues the refusal. vi and en are its title.
func refusal(event, vi, en, to string) procedure.TransitionDef {
	transition := procedure.TransitionDef{Event: event, Title: i18n.Text{VI: vi, EN: en}, Needs: needsReason, To: to}
	return decide(transition, procedure.Refusal, "refused")
}

// addRefusal adds the copies of the office's own signing and sealing that a refusal goes through.
func (x *expansion) addRefusal() {
	// A proposed refusal needs a signature. One that the deciding step makes itself needs at most the clerk's seal,
	// and its move then leads to that state. Any other refusal is issued at once, and needs neither state.
	isProposed := x.proposers != nil
	if !isProposed && !x.leadsTo(sealRefusalState) {
		return
	}

	signer := x.ownSigner()
	clerk := x.sealAfter(signer)
	hasClerk := clerk != signer

	if isProposed {
		sign := refusal(signRefusalState, "Ký văn bản từ chối", "Sign the refusal", collectRefusalState)
		if hasClerk { // the clerk's move issues the refusal instead
			sign = procedure.TransitionDef{Event: sign.Event, Title: sign.Title, To: sealRefusalState}
		}

		// The signer's not_by bars those who made certain moves, but a refusal is proposed by another move. To keep the
		// duties as separate for a refusal, nobody may then sign one that they proposed.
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

// addRefusalState adds a state of a refusal that has the owner and the time of step i.
func (x *expansion) addRefusalState(i int, name string, duty i18n.Text, transitions ...procedure.TransitionDef) {
	row := &x.steps[i]
	within := row.state.Within
	if row.waits() { // only a deciding step can, and signing a refusal is work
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

// sendRefusalBack returns the move with which the signer rejects a proposed refusal. It leads to the last of the
// proposing steps that the case has reached, because going to a later one would skip the rows in between.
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
