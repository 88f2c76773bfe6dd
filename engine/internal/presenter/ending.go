package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Ending says how far the case is on the way from its draft to the hand-over.
func (c *Case) Ending() (doc view.Ending) {
	var hasDraft bool
	for i := range c.History.Entries {
		e := &c.History.Entries[i]
		hasDraft = hasDraft && !e.Route.IsReturn() || slices.ContainsFunc(e.Documents, func(d casefile.Document) bool { return d.Name == procedure.Draft })
		if slices.Contains(e.Issued, procedure.Result) || slices.Contains(e.Issued, procedure.Refusal) {
			doc.IsRefusal = slices.Contains(e.Issued, procedure.Refusal)
		}
	}
	isDecided := !c.History.Decided().IsZero()
	doc.IsRefusal = doc.IsRefusal && isDecided
	for _, d := range c.File.Documents {
		if d.Name == procedure.Draft && hasDraft && !isDecided && c.IsReadable {
			for i := range d.Files.List() {
				doc.Draft = append(doc.Draft, FileRef(d.Name, i))
			}
		}
	}
	return doc
}

// signerTitle returns in what capacity a leader of the committee has signed: as its chair, who heads the topmost unit, or in
// the chair's stead (Nghị định 30/2020/NĐ-CP, art. 13). It returns "" for any other signature.
func (c *Case) signerTitle(e *history.Entry) string {
	if e.Before.Holder.Role != procedure.RankSigner || !c.Calendar().Zone().IsVietnam() {
		return ""
	}
	org, chair := c.Register.Timeline.At(e.At), ""
	for u := org.Unit(e.Before.Holder.Unit); u != nil; u = org.Unit(u.Parent) {
		chair = u.Head
	}
	if e.Actor != chair {
		return i18n.T("prescribed::FOR THE CHAIR").In(i18n.VI)
	}
	return i18n.T("prescribed::CHAIR").In(i18n.VI)
}

// proposedReason returns the reason of the officer's move that has led to the step in which some entries end, directly or
// through a signature. It returns "" if there is none, or if the reason is not in Private.
func (c *Case) proposedReason(entries []casefile.Entry) string {
	moves := slices.DeleteFunc(casefile.WithoutTakenBack(entries), func(e casefile.Entry) bool { return e.Kind != casefile.Moved })
	for _, e := range slices.Backward(moves[max(0, len(moves)-2):]) {
		if !e.ByOfficer() || len(e.Lacks) > 0 {
			break
		}
		if !e.Reason.IsZero() {
			return c.reasons()[e.Seq]
		}
	}
	return ""
}

// reasonForApplicant returns the reason that the applicant is given for an entry. If a clerk has sealed a signed refusal,
// that is the reason which was signed, whatever the clerk has entered.
func (c *Case) reasonForApplicant(e *casefile.Entry) string {
	at := slices.IndexFunc(c.History.Entries, func(x history.Entry) bool { return x.Seq == e.Seq })
	if at < 0 || !slices.Contains(e.Issued, procedure.Refusal) || c.History.Entries[at].Before.Holder.Role != procedure.RankClerk || c.History.SignatureOf(at) == nil {
		return c.reasons()[e.Seq]
	}
	return cmp.Or(c.proposedReason(c.Entries[:e.Seq-1]), c.reasons()[e.Seq])
}
