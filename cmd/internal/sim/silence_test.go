package sim

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// silence: no silence that counts as agreement falls within a suspension of the asking case. Nor does it come after a
// suspension of which the request never heard, and whose time the office has therefore lost.
type silence struct{}

// suspension is a period in which a case was suspended. One that lasts ends at the present.
type suspension struct{ from, to time.Time }

func (*silence) afterStep(w *world) {
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "certificate" }) {
		suspensions := suspensionsOf(w, w.cases[label])
		for _, child := range w.cases[label].Children {
			if child.Silent && deref(child.Outcome) == string(procedure.Done) {
				checkSilence(w, w.labels[child.ID], suspensions)
			}
		}
	}
}

func (*silence) atEnd(*world) {}

// suspensionsOf returns the suspensions in the journal of a case.
func suspensionsOf(w *world, c *view.CaseDetail) (all []suspension) {
	endings := []journal.Kind{journal.Resumed, journal.TakenBack, journal.Reopened, journal.Moved, journal.Voided}
	isSuspended := false
	for _, e := range c.History {
		switch {
		case e.Kind == journal.Suspended:
			all = append(all, suspension{from: e.At, to: w.now})
			isSuspended = true
		case isSuspended && slices.Contains(endings, e.Kind):
			all[len(all)-1].to = e.At
			isSuspended = false
		}
	}
	return all
}

// checkSilence checks a request whose silence counts against the suspensions of its case.
func checkSilence(w *world, label string, suspensions []suspension) {
	request := w.cases[label]
	if request.Ended == nil { // it was reopened, and its case has yet to learn of that
		return
	}

	ended := *request.Ended
	var sent int
	for _, s := range suspensions {
		if ended.After(s.from) && ended.Before(s.to) {
			w.fail("the silence of %s falls within a suspension, and counts", label)
		}
		if s.from.After(request.Opened) && s.from.Before(ended) {
			sent++
		}
	}

	// A request that has answered or was recalled is not told, so one that was reopened may have missed a suspension.
	wasReopened := slices.ContainsFunc(request.History, func(e view.Entry) bool { return e.Kind == journal.Reopened })
	heard := filter(request.History, func(e view.Entry) bool { return e.Event == journal.EventParentSuspended })
	if len(heard) < sent && !wasReopened {
		w.fail("the silence of %s counts, although it has heard of only %d of %d suspensions", label, len(heard), sent)
	}
}
