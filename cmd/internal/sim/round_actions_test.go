package sim

import (
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// isAskedIn reports whether a version of the project has a request with a name.
func isAskedIn(version int, name string) bool { return name != "roads" || version < 3 }

// The events that drawRound draws in a project and in its children, each as often as it is listed.
var (
	askingEvents = []string{
		"again", "again", "again", "again", "again", "stop", "stop", "grant", "withdraw",
		engine.TakeBack, engine.Void, engine.Reopen, engine.Reopen, engine.Confirm, engine.Confirm, engine.Confirm, engine.Confirm, engine.Decline,
	}
	answeringEvents = []string{"agree", "agree", "object", "object", engine.Reopen, engine.Reopen, engine.Confirm, engine.Confirm, engine.Confirm, engine.Correct}
)

// drawRound draws a command that asks other offices, answers them, or undoes either. Commands that are drawn from all
// cases and events alike would seldom reach a second round.
func drawRound(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "project" })...)
	if label == "" {
		return s, false
	}
	events := askingEvents
	if d.oneIn(2) {
		label = pick(d, w.family(label)...)
		events = answeringEvents
	}
	events = shuffled(d, events)[:2]
	s, ok := w.drawOption(d, s, label, func(o *view.Option) bool { return o.Possible && slices.Contains(events, o.Event) })
	return w.maybeHeld(d, 12, s.with("via", d.maybe(4, "page"))), ok
}
