package sim

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// currentRequest is the invariant that a case has at most one current request to another office under each name. Every
// other request of that name has ended, or was notified that it is no longer needed. Only the current request is
// awaited, triggers a transition and returns values.
type currentRequest struct{}

func (*currentRequest) afterStep(w *world) {
	for _, label := range w.parents() {
		c := w.cases[label]
		changes := valueChanges(w, c)
		r := w.readRounds(label, func(r *rounds, e *journal.Entry) { checkReaction(w, label, r, e, changes[e.Seq]) })
		for _, shown := range c.Children {
			if q := r.find(shown.ID); shown.Replaced == r.isCurrent(q) {
				w.fail("the request %s is shown as replaced: %t", q.label, shown.Replaced)
			}
		}
		if w.isUnapproved { // nothing is delivered
			continue
		}
		for _, q := range r.inquiries {
			checkInquiry(w, c, r, q)
		}
		if c.State == "opinions" && c.Outcome == "" && len(r.awaited()) == 0 {
			w.fail("case %s still waits, although all its current requests have ended", label)
		}
	}
}

func (*currentRequest) atEnd(*world) {}

// valueChanges returns the entries of a case after which it has other values than before.
func valueChanges(w *world, c *view.CaseDetail) map[int64]bool {
	changes := map[int64]bool{}
	var before []journal.FieldValue
	w.fold(c.ID, func(e *journal.Entry, file *casefile.Case) {
		changes[e.Seq] = !slices.Equal(before, file.Data)
		before = slices.Clone(file.Data)
	})
	return changes
}

// checkReaction checks that an entry of a parent takes account of the current requests, and of no others.
func checkReaction(w *world, label string, r *rounds, e *journal.Entry, changesValues bool) {
	if q := r.find(e.Child.ID); q != nil {
		switch {
		case !r.isHeeded(q) && (e.Kind == journal.Moved || e.Kind == journal.NotTaken):
			w.fail("entry %d of case %s is triggered by %s, which is not current or is in doubt", e.Seq, label, q.label)
		case q.IsAdvisory() && e.Event == "objected":
			w.fail("entry %d of case %s follows any child, but an officer chose %s", e.Seq, label, q.label)
		case !r.isHeeded(q) && changesValues && (e.Kind == journal.ChildEnded || e.Kind == journal.Corrected):
			w.fail("entry %d of case %s takes a value from %s, which is not current or is in doubt", e.Seq, label, q.label)
		case !r.isCurrent(q) && e.Kind == journal.ChildReopened && e.Child.WasActedOn:
			w.fail("entry %d of case %s is put in doubt by %s, which is not current", e.Seq, label, q.label)
		// The question to the head may have waited behind another correction. It must still be asked if the request was
		// replaced or recalled meanwhile, because only a head decides whether to keep the transitions that rest on a
		// false answer.
		case !r.isCurrent(q) && e.Kind == journal.CorrectionRequested && !q.awaitsHead():
			w.fail("entry %d of case %s asks the head about %s, which is not current", e.Seq, label, q.label)
		}
	}
	// A wait does not rely on an opinion that an officer chose in an earlier step. It waits for that opinion to be
	// given again, but not for the head's decision about its reopening.
	blocks := func(q *inquiry) bool { return q.ended == 0 || !q.IsAdvisory() || r.isOfThisVisit(q) }
	awaited := filter(r.awaited(), blocks)
	if e.Event == "answered" && len(awaited) > 0 {
		w.fail("entry %d of case %s ends the wait for all children, although %s has not answered", e.Seq, label, awaited[0].label)
	}
	isRefused := slices.ContainsFunc(r.current(), func(q *inquiry) bool { return q.isObjection() && !q.awaitsHead() })
	if e.Event == "objected" && isRefused != (e.Kind == journal.Moved) {
		w.fail("entry %d of case %s is %s, but a current request has objected: %t", e.Seq, label, e.Kind, isRefused)
	}
}

// checkInquiry checks a child of the case c once everything is delivered.
func checkInquiry(w *world, c *view.CaseDetail, r *rounds, q *inquiry) {
	child := w.cases[q.label]
	if child == nil { // it waits for its procedure
		return
	}
	if !r.isCurrent(q) {
		// An office that reopens an old answer does so to correct it, and is left to do that.
		if child.Outcome == "" && !isTold(child) && !q.wasReopenedLate {
			w.fail("the request %s is no longer current, but is open and was not told", q.label)
		}
		return
	}
	// The steps of an earlier visit are not needed. They may have been recalled for a request that was dropped since.
	if c.Outcome != "" || (q.IsSteps && !r.isOfThisVisit(q)) {
		return
	}
	if child.State == "recalled" || child.Outcome == "" && isTold(child) {
		w.fail("the request %s is current, but was told that it is no longer needed", q.label)
	}
	if c.Procedure != "project" { // the adviser of a request is given its figure, and returns none
		return
	}
	// The project keeps the figure of a request under the name of that request.
	figure := child.Values.Text("figure")
	if q.Name != "roads" && q.ended > 0 && q.doubted == 0 && figure != "" && c.Values.Text(q.Name) != figure {
		w.fail("the current request %s has answered %s, but its parent has %q", q.label, figure, c.Values.Text(q.Name))
	}
}

// isTold reports whether the latest notice from a child's parent says that the child is no longer needed. A notice that
// arrives while the child is ended does not count.
func isTold(child *view.CaseDetail) bool {
	var told, hasEnded bool
	for _, e := range child.History {
		switch {
		case e.Outcome != "":
			hasEnded = true
		case e.Kind == journal.Reopened:
			hasEnded = false
		}

		if e.Event == journal.EventParentEnded && !hasEnded {
			told = true
		}
		if e.Event == journal.EventParentReopened {
			told = false
		}
	}
	return told
}
