package describe

import (
	"slices"

	"github.com/motcua/motcua/engine/casefile"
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
