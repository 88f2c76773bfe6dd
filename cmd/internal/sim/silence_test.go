package sim

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view"
)

// silence: if an office's failure to answer counts as agreement, its time does not run out while the asking case is
// suspended. Nor does its silence count if the request was never notified of a suspension, because the office has then
// lost that time.
type silence struct{}

// suspension is a period in which a case was suspended. If the case is still suspended, the period ends now.
type suspension struct{ from, to time.Time }

func (*silence) afterStep(w *world) {
	for _, label := range w.labelsOf(func(c *view.CaseDetail) bool { return c.Procedure == "certificate" }) {
		suspensions := suspensionsOf(w, w.cases[label])
		for _, child := range w.cases[label].Children {
			if child.Silent && child.Outcome == view.OutcomeDone {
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

// checkSilence compares a request whose silence counted as agreement with the suspensions of its parent case.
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

	// A request that has answered or was recalled is not notified of suspensions, so a reopened request may have missed
	// one.
	wasReopened := slices.ContainsFunc(request.History, func(e view.Entry) bool { return e.Kind == journal.Reopened })
	heard := filter(request.History, func(e view.Entry) bool { return e.Event == journal.EventParentSuspended })
	if len(heard) < sent && !wasReopened {
		w.fail("the silence of %s counts, although it has heard of only %d of %d suspensions", label, len(heard), sent)
	}
}
