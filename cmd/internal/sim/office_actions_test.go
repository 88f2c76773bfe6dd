package sim

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// requestEvents are the built-in events of the action "request".
var requestEvents = []string{journal.EventRequestAsk, journal.EventRequestExtend, journal.EventRequestRecall}

// declaredRequests are the names of the requests that the town's procedures declare. Any other name asks for advice.
var declaredRequests = []string{"fire", "roads", "land", "water", "at_ward", "at_registry"}

// places are the values of a certificate's field place. Ward B is listed twice, to be drawn more often.
var places = []string{wardB, wardB, wardA, "other"}

// The events that drawOfficeWork draws in a certificate and in its requests.
var (
	onwardEvents = []string{"agree", "check", "post", "enter", "posted", "registered", "resend", "sign"}
	asideEvents  = slices.Concat(requestEvents, []string{
		"halt", "object", "return_case", "send_back", "measure",
		engine.Resume, engine.TakeBack, engine.Correct, engine.Reopen, engine.Confirm,
	})
)

// drawOfficeWork draws a step for a certificate case or for one of its requests. Most of the steps advance the case,
// because steps that are drawn evenly from all cases and events would seldom reach the result.
func drawOfficeWork(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "certificate" })...)
	if label == "" {
		return s, false
	}

	events := onwardEvents
	if d.oneIn(2) {
		events = shuffled(d, asideEvents)[:4]
	}
	s, ok := w.drawOption(d, s, pick(d, w.caseTree(label)...), func(o *view.Option) bool {
		return o.Possible && slices.Contains(events, o.Event)
	})
	return w.maybeHeld(d, 12, s.with("via", d.maybe(4, "page"))), ok
}

// drawDue draws the number of days until a request is due. It returns "" if the procedure itself sets the request's
// limit.
func drawDue(d dice, s step) string {
	isDeclared := slices.Contains(declaredRequests, s.get(engine.KeyRequest))
	if isDeclared && s.get("event") == journal.EventRequestAsk {
		return ""
	}
	return pick(d, "1", "3", "21")
}

// isAskedOfGuard reports whether a case is an advisory request that is or was assigned to the unit "guard" of ward A.
func (w *world) isAskedOfGuard(c *view.CaseDetail) (hasHeld bool) {
	if c.District != wardA || !strings.Contains(c.Procedure, "--advisory") {
		return false
	}
	w.fold(c.ID, func(_ *journal.Entry, file *casefile.Case) { hasHeld = hasHeld || file.Assignee.Unit == "guard" })
	return hasHeld
}

// drawExtension draws the extension of a permit or, if it has had one, a correction of its amount.
func drawExtension(w *world, d dice, s step) (step, bool) {
	label := pick(d, w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "permit" })...)
	s, ok := w.drawOption(d, s, label, func(o *view.Option) bool {
		hasAmount := slices.ContainsFunc(o.Form, isExtension)
		return o.Possible && hasAmount
	})

	amounts := []string{"1_working_day", "2_working_days"}
	if s.get("event") == engine.Correct {
		amounts = append(amounts, "none")
	}
	return s.with("amount", pick(d, amounts...)).with("via", d.maybe(3, "page")), ok
}
