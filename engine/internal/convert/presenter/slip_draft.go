package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// A slip is signed on paper before the journal says so. Its draft is made by playing the remaining transitions on a copy
// of the case that is never stored, so that the draft says exactly what the issued slip will.

// maxSigningSteps is the length of the longest way from a proposal to its issue: review, signature and seal.
const maxSigningSteps = 3

// signedSlipOf returns the kind of slip that transition issues over a signature, or "".
func signedSlipOf(transition *procedure.Transition) view.SlipKind {
	for _, kind := range []procedure.IssuedDocument{procedure.Refusal, procedure.Apology, procedure.Notice} {
		if slices.Contains(transition.Issues, kind) && !isByApplicant(transition) {
			return view.SlipKind(kind)
		}
	}
	return ""
}

// mainTransition returns the transition that the procedure's file lists first for state, or nil.
func (c *Case) mainTransition(state *procedure.State) *procedure.Transition {
	i := slices.IndexFunc(c.Definition.States, func(s procedure.StateDef) bool { return s.Name == state.Name })
	if i < 0 || len(c.Definition.States[i].Transitions) == 0 {
		return nil
	}
	return state.Transition(c.Definition.States[i].Transitions[0].Event)
}

// PaperToSign returns the slip that the case's current step reviews, signs or seals, or nil. That is a refusal on its
// way to the applicant, or another slip that a signer's or a head's main transition issues without further input.
func (c *Case) PaperToSign() *view.CasePaper {
	state := c.Machine.State(c.File.State)
	first := c.mainTransition(state)
	if c.File.Ended() || c.File.Suspended() || first == nil {
		return nil
	}

	rank, _ := procedure.SplitRole(state.Owner)
	isRefusing := !c.Machine.LeadsToResult(state.Name)
	isSigning := rank == procedure.RankSigner || rank == procedure.RankHead || rank == procedure.RankClerk
	for range maxSigningSteps {
		if state == nil || !state.Works() || c.mainTransition(state) == nil {
			break
		}

		transition := c.mainTransition(state)
		kind := signedSlipOf(transition)
		isComplete := kind != "" && !slices.ContainsFunc(transition.Needs, isRequired)
		if (isRefusing && transition.MayIssue(procedure.Refusal)) || (isSigning && isComplete) {
			kind = cmp.Or(kind, view.SlipRefusal)
			return &view.CasePaper{Title: c.slipTitle(kind), Kind: kind, Event: first.Event}
		}

		state = c.Machine.NextOpenState(transition)
		if !isRefusing && (state == nil || state.Owner != procedure.RankClerk) {
			break
		}
	}
	return nil
}

func isRequired(need procedure.Need) bool { return !need.Optional }

// DraftSlip returns the slip of the given kind that cmd would issue, at once or after the steps that sign and seal it.
// private holds the personal values of cmd. ok is false if no such slip would be issued, and err is the decider's
// refusal, as of an invalid date.
//
// DraftSlip leaves c with entries that do not exist, so c must not be used afterwards.
func (c *Case) DraftSlip(
	kind view.SlipKind, cmd decider.Command, private []store.PrivateValue,
) (slip view.Slip, ok bool, err error) {
	last, proposed := c.File.Seq, c.proposedReason(c.File.Seq)
	for _, value := range private {
		value.Seq = last + 1
		c.Private = append(c.Private, value)
	}

	isSignerKnown := true
	for step := range maxSigningSteps {
		rank, _ := procedure.SplitRole(c.File.Assignee.Role)
		actor, isKnown := c.likelyActor(cmd)
		isSignerKnown = isSignerKnown && (isKnown || rank == procedure.RankClerk)
		cmd.Actor = actor
		if err := c.play(&cmd); err != nil {
			return view.Slip{}, false, err
		}
		if e := c.History.Issuing(procedure.IssuedDocument(kind), 0); e != nil && e.Seq > last {
			break
		}

		next := c.PaperToSign()
		if next == nil || next.Kind != kind || step == maxSigningSteps-1 {
			return view.Slip{}, false, nil
		}
		cmd = decider.Command{ID: cmd.ID, Event: next.Event}
	}

	slip, ok = c.Slip(kind, 0)
	slip.IsDraft = true
	slip.Day = ""
	if kind == view.SlipRefusal {
		slip.Reason = cmp.Or(slip.Reason, proposed)
	}
	apology := c.History.Issuing(procedure.Apology, 0)
	if kind == view.SlipApology && c.History.PromiseOf(apology).Equal(apology.Before.Due().Told) {
		slip.Due = "" // no new date has been typed, and the old one must not pass for it
	}
	if !isSignerKnown { // leave the name to be written by hand
		slip.Signer = ""
		slip.SignerTitle = ""
	}
	return slip, ok, nil
}

// likelyActor returns who will send cmd: its actor if that officer may, or else the assignee or an officer who can claim
// the case. isKnown is false if that is one of several.
func (c *Case) likelyActor(cmd decider.Command) (officer string, isKnown bool) {
	options := decider.OptionsFor(c.Machine, c.ConfigLog.Timeline, c.File, cmd.Actor, "", c.Now)
	isAsked := func(option decider.Option) bool { return option.Event == cmd.Event }
	if cmd.Actor != "" && slices.ContainsFunc(options, isAsked) {
		return cmd.Actor, true
	}

	eligible := c.File.EligibleOfficers(c.Organisation())
	if c.File.Assignee.Officer != "" || len(eligible) == 0 {
		return c.File.Assignee.Officer, c.File.Assignee.Officer != ""
	}
	return eligible[0], len(eligible) == 1
}

// play decides cmd as if it were complete and allowed, and appends its entries to c in memory.
func (c *Case) play(cmd *decider.Command) error {
	var decision decider.Decision
	err := decider.DecideWaiving(c.Machine, c.Calendar(), c.ConfigLog.Timeline, c.File, cmd, c.History.Until,
		decider.WaiveNeeds|decider.WaiveBy, &decision)
	if err != nil {
		return err
	}
	if err := c.History.Continue(decision.Entries, c.History.Until); err != nil {
		return err
	}
	c.File = c.History.Case
	return nil
}

// slipTitle returns the name of a kind of slip in a list of papers.
func (c *Case) slipTitle(kind view.SlipKind) string {
	return cmp.Or(plainTitles[kind].In(c.Lang), c.tr("slip::Notice"))
}
