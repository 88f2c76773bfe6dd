package describe

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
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

// signerOf returns who signed the refusal that the entry with index at issues. It returns "" if the refusal was not
// signed, as when the desk declines to receive a case.
func (c *Case) signerOf(at int) (officer string) {
	for _, e := range slices.Backward(c.History.Entries[:at+1]) {
		switch rank, _ := procedure.SplitRole(e.Before.Holder.Role); {
		case e.Kind != casefile.Moved:
		case rank == procedure.RankSigner, rank == procedure.RankHead:
			return e.Actor
		case rank != procedure.RankClerk:
			return ""
		}
	}
	return ""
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
	if at < 0 || !slices.Contains(e.Issued, procedure.Refusal) || c.History.Entries[at].Before.Holder.Role != procedure.RankClerk || c.signerOf(at) == "" {
		return c.reasons()[e.Seq]
	}
	return cmp.Or(c.proposedReason(c.Entries[:e.Seq-1]), c.reasons()[e.Seq])
}
