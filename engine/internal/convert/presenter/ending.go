package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Ending summarises the result of a case for display. For a decided case, it says whether the application was refused,
// and how the decision is to be handed to the applicant. Before the decision, it lists the files of the draft result,
// if the caller may read them. c.History must be loaded.
//
// An office can withdraw a wrong result in order to issue a new one. The summary then says whether the signed document
// and the official number are still those of the withdrawn result.
func (c *Case) Ending() view.ResultSummary {
	doc := view.ResultSummary{
		FeePaid:           joinClauses(c.paidText(), c.overpaidText()),
		IsOwed:            c.owed() > 0,
		Refund:            textIf(c.File.ApprovedRefund() > 0, c.amount(c.File.ApprovedRefund()).Text),
		IsSignedWithdrawn: c.File.IsWithdrawn(c.Machine, procedure.Signed),
		IsNumberWithdrawn: c.File.IsWithdrawn(c.Machine, procedure.ResultNumber),
	}

	// Omit the draft once there is a decision, because the draft could be mistaken for it.
	if isDecided := !c.History.Decided().IsZero(); isDecided {
		doc.IsRefusal = !c.File.RefusedAt().IsZero()
		c.addHandOver(&doc)
		return doc
	}
	if c.Queue() == view.QueueResults { // the decision is signed, and the desk may issue it
		doc.IsRefusal = !c.Machine.LeadsToResult(c.File.State)
		c.addHandOver(&doc)
	}

	if start := c.History.StepStart(); start != nil && !c.File.Ended() {
		doc.Kept = c.keptClause(start.Entry)
	}
	if c.IsReadable {
		doc.ToSign = c.PaperToSign()
	}

	draft := journal.FindDocument(c.File.Documents, procedure.Draft)
	if draft != nil && c.IsReadable && c.History.HasDraft() {
		for i := range draft.Files.List() {
			doc.Draft = append(doc.Draft, FileRef(draft.Name, i))
		}
	}
	return doc
}

// addHandOver adds to doc what the front desk needs to give the decision to the applicant: the method of delivery, any
// postal address, and the fee that is still owed.
func (c *Case) addHandOver(doc *view.ResultSummary) {
	values := c.Values()
	switch {
	case c.WantsResultOnline():
		doc.ResultBy = procedure.ResultOnline
		doc.IsOnline = c.isDeliveredOnline()
	case values[procedure.ResultBy] == procedure.ResultByPost:
		doc.ResultBy = procedure.ResultByPost
		doc.Address = values[procedure.Address]
	case c.IsReadable: // without the personal values, the applicant's choice is unknown
		doc.ResultBy = "desk"
	}

	if desk := c.desk(); desk.IsElsewhere && !doc.IsOnline && doc.ResultBy != procedure.ResultByPost {
		doc.OtherDesk = desk.Title
	}
	if !doc.IsRefusal {
		doc.Fee = c.unpaidFee()
	}
}

// signerTitle returns the job title to print above the signature on a document of a Vietnamese people's committee. Nghị
// định 30/2020/NĐ-CP, art. 13 requires this title. The given entry records the signing.
//
// The result is "" if the step was not assigned to the signer role.
func (c *Case) signerTitle(e *history.Entry) string {
	return textIf(e.Before.Assignee.Role == procedure.RankSigner, c.chairTitle(e, e.Before.Assignee.Unit))
}

// chairTitle returns the Vietnamese for "CHAIR" if the actor of e heads the topmost unit above unitID, and for "FOR THE
// CHAIR" otherwise. It returns "" outside Viet Nam.
func (c *Case) chairTitle(e *history.Entry, unitID string) string {
	if !c.Calendar().Zone().IsVietnam() {
		return ""
	}

	org := c.ConfigLog.Timeline.At(e.At)
	chair := ""
	for unit := org.Unit(unitID); unit != nil; unit = org.Unit(unit.Parent) {
		chair = unit.Head
	}

	if e.Actor != chair {
		return i18n.T("prescribed::FOR THE CHAIR").In(i18n.VI)
	}
	return i18n.T("prescribed::CHAIR").In(i18n.VI)
}

// proposedReason returns the reason of the [history.History.Proposal] for a decision that is issued after entry seq. It
// returns "" if there is none, or if the history or the reason is not loaded.
func (c *Case) proposedReason(seq int64) string {
	if c.History == nil {
		return ""
	}
	if proposal := c.History.Proposal(seq); proposal != nil {
		return c.reasons()[proposal.Seq]
	}
	return ""
}

// reasonForApplicant returns the reason to show the applicant for an entry. That is the reason that the officer entered
// with it, with two exceptions:
//
//   - A refusal may be signed by a leader and then issued by a clerk. The applicant gets the reason that was signed,
//     not the clerk's.
//   - The reason for a transfer is meant for the receiving office, so the result is "".
func (c *Case) reasonForApplicant(e *history.Entry) string {
	if e.Kind == journal.Transferred || e.OpensSuccessor() { // the entry that sends or receives a transfer
		return ""
	}

	entered := c.reasons()[e.Seq]
	isByClerk := e.Before.Assignee.Role == procedure.RankClerk
	if !e.Issues(procedure.Refusal) || !isByClerk || c.History.SignatureOf(e) == nil {
		return entered
	}
	return cmp.Or(c.proposedReason(e.Seq-1), entered)
}

// refusalReasonHelp returns help text for the reason field of a form, if the form's transition is part of refusing an
// application. Otherwise it returns "".
//
// A refusal is proposed, perhaps signed, and then issued by a clerk. The applicant reads only one of the reasons
// entered in those steps; see [Case.reasonForApplicant]. The text tells the officer whether the applicant will read
// this one.
func (c *Case) refusalReasonHelp(transition *procedure.Transition) string {
	// A branch has no target state if it stays in its state or rejects the transition.
	leadsTo := func(transition *procedure.Transition, isWanted func(*procedure.State) bool) bool {
		return slices.ContainsFunc(transition.Branches, func(branch procedure.Branch) bool {
			return branch.To != "" && isWanted(c.Machine.State(branch.To))
		})
	}
	// Ignore a signing transition that requires its own reason, because the applicant then reads that reason and not
	// the proposer's.
	signsRefusal := func(state *procedure.State) bool {
		return slices.ContainsFunc(state.Transitions, func(next *procedure.Transition) bool {
			hasOwnReason := slices.Contains(next.Needs, procedure.Need{Name: procedure.NeedReason})
			return !hasOwnReason && leadsTo(next, clerkIssuesRefusal)
		})
	}

	switch {
	// The transition leads to the step in which a clerk issues the refusal, directly or after a signature.
	case leadsTo(transition, clerkIssuesRefusal), leadsTo(transition, signsRefusal):
		return c.tr("The applicant will read this in the refusal, word for word.")
	// The transition is the clerk's issuing of the refusal. Check Started first, because a case that is being opened
	// has no state yet.
	case c.File.Started() && issuesRefusal(transition) && clerkIssuesRefusal(c.Machine.State(c.File.State)):
		return c.tr("Enter the reason from the signed refusal. The applicant sees the signed reason, whatever you enter here.")
	default:
		return ""
	}
}

// clerkIssuesRefusal reports whether a state is one in which a clerk stamps and issues the refusal of an application.
func clerkIssuesRefusal(state *procedure.State) bool {
	return state.Owner == procedure.RankClerk && slices.ContainsFunc(state.Transitions, issuesRefusal)
}
