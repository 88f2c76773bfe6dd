package sim

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// isAskedIn reports whether a version of the procedure "project" declares a request with the given name.
func isAskedIn(version int, name string) bool { return name != "roads" || version < 3 }

// The events that drawRound draws in a project and in its children. One that is listed twice is drawn more often.
var (
	askingEvents    = []string{"again", "again", "again", "stop", "stop", "grant", "withdraw", engine.TakeBack, engine.Void, engine.Reopen}
	answeringEvents = []string{"agree", "agree", "object", engine.Reopen, engine.Reopen, engine.Correct}
)

// drawRound draws a step that asks other offices, answers them, undoes either, or changes the version meanwhile. Steps
// that are drawn from all cases and events alike would seldom reach a second round.
func drawRound(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "project" })...)
	if label == "" {
		return s, false
	}
	tree := w.caseTree(label)
	pending := filter(tree, func(relative string) bool { return w.cases[relative].Pending != nil })
	events := shuffled(d, askingEvents)[:3]
	switch {
	case d.oneIn(20):
		return drawNextVersion(w, d, w.cases[label]), true
	case len(pending) > 0 && d.oneIn(2):
		label = pick(d, pending...)
		events = []string{pick(d, engine.Confirm, engine.Confirm, engine.Confirm, engine.Decline)}
	case !d.oneIn(3):
		label = pick(d, tree...)
		events = shuffled(d, answeringEvents)[:3]
	}
	s, ok := w.drawOption(d, s, label, func(o *view.Option) bool { return o.Possible && slices.Contains(events, o.Event) })
	return w.maybeHeld(d, 12, s.with("via", d.maybe(4, "page"))), ok
}

// drawNextVersion draws the migration of a project to the version in force if that is newer, and otherwise an adoption.
func drawNextVersion(w *world, d dice, c *view.CaseDetail) step {
	if to := versionIn(w.answersFor(c.District), c.Procedure); to > c.Version {
		return step("migrate procedure=project").with("from", c.Version).with("to", to)
	}
	return step("adopt procedure=project").with("version", pick(d, 2, 3, 3))
}
