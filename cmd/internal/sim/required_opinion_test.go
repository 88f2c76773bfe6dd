package sim

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// requiredOpinion: a result is issued only if every opinion that the case's data require has been requested. A request
// counts only if it was opened, and has been neither replaced nor recalled.
type requiredOpinion struct{}

func (*requiredOpinion) afterStep(w *world) {
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "certificate" && c.State == "done" }) {
		// Check only in the step that signs the case, because a later correction may change its data.
		isSigned := slices.ContainsFunc(w.newEntries(label), func(e view.Entry) bool { return e.Kind == journal.Moved && e.To == "done" })
		if !isSigned || w.isUnapproved { // a database that is not approved opens no request
			continue
		}

		for _, name := range opinionsRequiredBy(w, w.cases[label]) {
			if !wasAsked(w, w.cases[label], name) {
				w.fail("case %s has its result, although the opinion %s was never asked for", label, name)
			}
		}
	}
}

func (*requiredOpinion) atEnd(*world) {}

// opinionsRequiredBy returns the names of the opinions that a certificate needs, by the conditions of its procedure.
func opinionsRequiredBy(w *world, c *view.CaseDetail) []string {
	floors, err := strconv.Atoi(c.Values.Text("floors"))
	w.check(err)
	if floors > 2 {
		return []string{"water", "fire"}
	}
	return []string{"water"}
}

// wasAsked reports whether a case had a request with the given name when it ended. Ending a case recalls any request
// that is still open.
func wasAsked(w *world, c *view.CaseDetail, name string) bool {
	return slices.ContainsFunc(c.Children, func(child view.Child) bool {
		own := w.cases[w.labels[child.ID]]
		if child.Name != name || child.Replaced || own == nil {
			return false
		}
		isCancelled := child.Outcome == view.OutcomeCancelled
		return !isCancelled || !deref(own.Ended).Before(*c.Ended)
	})
}
