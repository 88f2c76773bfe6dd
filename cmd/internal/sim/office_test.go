package sim

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// office: while a case is at a step that another office owns, either it has one open request at that office, or its own
// desk can act in that office's place. Never are both true.
type office struct{}

// officeTransitions maps each state of a certificate that another office owns to the transition that leaves the state.
var officeTransitions = map[string]string{"at_ward": "posted", "at_registry": "registered"}

func (*office) afterStep(w *world) {
	if w.isUnapproved { // nothing is delivered
		return
	}
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return officeTransitions[c.State] != "" && c.Outcome == "" }) {
		checkOffice(w, label)
	}
}

func (*office) atEnd(*world) {}

func checkOffice(w *world, label string) {
	c := w.cases[label]
	shown := deref(deref(c.Assignee.Office).Request)

	// Find the open requests from their own journals. A request that its office has reopened to correct an answer does
	// not count, unless the parent case has returned to that request.
	var open []string
	for _, child := range c.Children {
		own := w.cases[w.labels[child.ID]]
		if child.Name != c.State || own == nil || own.Outcome != "" {
			continue
		}
		wasReopened := slices.ContainsFunc(own.History, func(e view.Entry) bool { return e.Kind == journal.Reopened })
		if !wasReopened || own.Number == shown {
			open = append(open, own.Number)
		}
	}

	switch {
	case len(open) > 1:
		w.fail("case %s has the open requests %v for one step", label, open)
	case len(open) == 1 && open[0] != shown, len(open) == 0 && shown != "":
		w.fail("case %s shows the request %q, but the open ones are %v", label, shown, open)
	case c.Suspended || c.Assignee.Vacant: // nobody can move it
	case canDeskAct(w, c) != (len(open) == 0):
		w.fail("case %s has the open requests %v, and its desk can act: %t", label, open, len(open) > 0)
	}
}

// canDeskAct reports whether an officer of the case's own district can take the transition that belongs to the other
// office.
func canDeskAct(w *world, c *view.CaseDetail) bool {
	district := w.answersFor(c.District)
	officers := staffOf(district, c.Assignee.Role)
	for _, leave := range district.Leave {
		officers = append(officers, nameOf(district.District, leave.Substitute))
	}

	isOfficeTransition := func(o view.Option) bool { return o.Possible && o.Event == officeTransitions[c.State] }
	return slices.ContainsFunc(officers, func(name string) bool { return slices.ContainsFunc(w.options(name, c), isOfficeTransition) })
}
