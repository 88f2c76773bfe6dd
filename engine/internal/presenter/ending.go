package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Ending says whether a decided case was refused. For any other, it lists the files of the current draft, if the caller
// may read them. It also says what a reissue has withdrawn.
func (c *Case) Ending() view.ResultSummary {
	var hasDraft, isRefusal bool
	isDraft := func(d journal.Document) bool { return d.Name == procedure.Draft }
	for i := range c.History.Entries {
		e := &c.History.Entries[i]
		if slices.ContainsFunc(e.Documents, isDraft) {
			hasDraft = true
		} else if e.Route.IsReturn() { // a draft that was sent back must not pass for the one that awaits approval
			hasDraft = false
		}

		// A case may issue more than one decision, and the latest one stands.
		if slices.Contains(e.Issued, procedure.Result) || slices.Contains(e.Issued, procedure.Refusal) {
			isRefusal = slices.Contains(e.Issued, procedure.Refusal)
		}
	}

	doc := view.ResultSummary{
		IsSignedWithdrawn: c.File.IsWithdrawn(c.Machine, procedure.Signed),
		IsNumberWithdrawn: c.File.IsWithdrawn(c.Machine, procedure.ResultNumber),
	}

	// The decision supersedes the draft, which could be mistaken for it.
	if isDecided := !c.History.Decided().IsZero(); isDecided {
		doc.IsRefusal = isRefusal
		c.addHandOver(&doc)
		return doc
	}

	if !hasDraft || !c.IsReadable {
		return doc
	}

	for _, document := range c.File.Documents {
		if isDraft(document) {
			for i := range document.Files.List() {
				doc.Draft = append(doc.Draft, FileRef(document.Name, i))
			}
		}
	}
	return doc
}

// addHandOver adds what the desk must know in order to hand the decision over.
func (c *Case) addHandOver(doc *view.ResultSummary) {
	values := c.Values()
	switch {
	case c.WantsResultOnline():
		doc.ResultBy = procedure.ResultOnline
		doc.IsOnline = c.isDeliveredOnline()
	case values[procedure.ResultBy] == procedure.ResultByPost:
		doc.ResultBy = procedure.ResultByPost
		doc.Address = values[procedure.Address]
	case c.IsReadable: // any other caller cannot tell what the applicant chose
		doc.ResultBy = "desk"
	}

	if !doc.IsRefusal {
		doc.Fee = c.Fee()
	}
	if paid := values[procedure.FeePaid]; paid != "" {
		doc.FeePaid = c.written(procedure.FeePaid, paid)
	}
}

// signerTitle returns in what capacity a leader of the committee has signed: as its chair, who heads the topmost unit,
// or in the chair's stead (Nghị định 30/2020/NĐ-CP, art. 13). It returns "" for any other signature.
func (c *Case) signerTitle(e *history.Entry) string {
	if e.Before.Assignee.Role != procedure.RankSigner || !c.Calendar().Zone().IsVietnam() {
		return ""
	}

	org := c.ConfigLog.Timeline.At(e.At)
	chair := ""
	for unit := org.Unit(e.Before.Assignee.Unit); unit != nil; unit = org.Unit(unit.Parent) {
		chair = unit.Head
	}

	if e.Actor != chair {
		return i18n.T("prescribed::FOR THE CHAIR").In(i18n.VI)
	}
	return i18n.T("prescribed::CHAIR").In(i18n.VI)
}

// proposedReason returns the reason of the officer's move that has led to the step in which some entries end, directly
// or through a signature. It returns "" if there is none, or if the reason is not in Private.
func (c *Case) proposedReason(entries []journal.Entry) string {
	transitions := slices.DeleteFunc(journal.WithoutTakenBack(entries), func(e journal.Entry) bool {
		return e.Kind != journal.Moved
	})

	lastTwo := transitions[max(0, len(transitions)-2):] // the proposal, and the signature if there is one
	for _, e := range slices.Backward(lastTwo) {
		if !e.ByOfficer() || len(e.Lacks) > 0 {
			break
		}
		if !e.Reason.IsZero() {
			return c.reasons()[e.Seq]
		}
	}
	return ""
}

// reasonForApplicant returns the reason that the applicant is given for an entry. If a clerk has sealed a signed
// refusal, that is the reason which was signed, whatever the clerk has entered.
func (c *Case) reasonForApplicant(e *journal.Entry) string {
	if e.Kind == journal.Transferred || e.OpensSuccessor() { // a transfer's reason is for the receiving office
		return ""
	}

	entered := c.reasons()[e.Seq]
	at := slices.IndexFunc(c.History.Entries, func(other history.Entry) bool { return other.Seq == e.Seq })
	if at < 0 || !slices.Contains(e.Issued, procedure.Refusal) {
		return entered
	}

	isByClerk := c.History.Entries[at].Before.Assignee.Role == procedure.RankClerk
	if !isByClerk || c.History.SignatureOf(at) == nil {
		return entered
	}
	return cmp.Or(c.proposedReason(c.Entries[:e.Seq-1]), entered)
}

// refusalReasonHelp tells the officers who propose, sign and seal a refusal which of their reasons the applicant will
// read; see [Case.reasonForApplicant]. It returns "" for any other move.
func (c *Case) refusalReasonHelp(transition *procedure.Transition) string {
	// To is "" for a branch that stays in its state, or refuses the move.
	leadsTo := func(transition *procedure.Transition, isWanted func(*procedure.State) bool) bool {
		return slices.ContainsFunc(transition.Branches, func(branch procedure.Branch) bool {
			return branch.To != "" && isWanted(c.Machine.State(branch.To))
		})
	}
	// A signature that needs a reason of its own does not count, because the applicant then reads that reason and not
	// the proposer's.
	signsRefusal := func(state *procedure.State) bool {
		return slices.ContainsFunc(state.Transitions, func(next *procedure.Transition) bool {
			hasOwnReason := slices.Contains(next.Needs, procedure.Need{Name: procedure.NeedReason})
			return !hasOwnReason && leadsTo(next, sealsRefusal)
		})
	}

	switch {
	// The move leads to the clerk's sealing, directly or through a signature.
	case leadsTo(transition, sealsRefusal), leadsTo(transition, signsRefusal):
		return c.tr("The applicant will read this in the refusal, word for word.")
	// The move is the clerk's sealing. The form of an opening is for a case that has no state to look up yet.
	case c.File.Started() && issuesRefusal(transition) && sealsRefusal(c.Machine.State(c.File.State)):
		return c.tr("Enter the reason from the signed refusal. The applicant sees the signed reason, whatever you enter here.")
	default:
		return ""
	}
}

// sealsRefusal reports whether a state is one in which a clerk issues a refusal.
func sealsRefusal(state *procedure.State) bool {
	return state.Owner == procedure.RankClerk && slices.ContainsFunc(state.Transitions, issuesRefusal)
}
