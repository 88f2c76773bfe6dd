package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/view"
)

// correctability is the invariant that a promptly corrected mistake does no harm. The case must have the same version,
// due dates, key and outcome as in a paired run without the mistake. An application that is entered late gets the
// version that it would have got if entered at once.
type correctability struct{}

func (*correctability) afterStep(w *world) {
	for _, label := range sortedKeys(w.cases) {
		choosesVersion := func(e view.Entry) bool { // an ended case has no assignee, and does not migrate
			return e.Kind == journal.Opened || statesReceipt(w.cases[label], e) && e.Assignee != nil
		}
		if slices.ContainsFunc(w.newEntries(label), choosesVersion) {
			checkVersion(w, label)
		}
	}
	for _, m := range w.mistakes {
		if m.obstacle != "" {
			w.fail("a mistake in case %s cannot be corrected: "+m.obstacle, m.label)
		}
	}
}

// statesReceipt reports whether an entry says when the application was received, and not a supplement.
func statesReceipt(c *view.CaseDetail, e view.Entry) bool {
	return e.Kind == journal.ReceivedEarlier && !e.Correction.Stated.After(c.Opened)
}

// checkVersion checks that a case has the version that was in force at its receipt.
func checkVersion(w *world, label string) {
	c := w.cases[label]
	isOverridden := slices.ContainsFunc(w.sent, func(wr *write) bool {
		return wr.isAccepted && wr.step.get("procedure") == c.Procedure && (wr.step.has("withdraw") || wr.step.action() == "migrate")
	})
	if isOverridden || c.Parent != nil || w.answersFor(c.District).District != c.District {
		return
	}
	if earlier, isSuccessor := strings.CutSuffix(label, "t"); isSuccessor && c.Version == w.cases[earlier].Version {
		return // a transferred case keeps its version
	}
	received := receiptOf(w, c)
	then, err := w.engine.Operator().InDistrict(c.District).At(received).District(w.ctx)
	w.check(err)
	// Going back to an earlier version withdraws the later one, whose cases the earlier one then takes.
	wasAdopted := slices.ContainsFunc(w.sent, func(wr *write) bool {
		return wr.isAccepted && wr.step.action() == "adopt" && wr.step.get("procedure") == c.Procedure && wr.step.number("version") == c.Version &&
			w.survives(wr.index) && !w.times[wr.index].Before(received)
	})
	wentBack := c.Version < versionIn(&then, c.Procedure) && (wasAdopted || c.Version == versionIn(w.answersFor(c.District), c.Procedure))
	if versionIn(&then, c.Procedure) != c.Version && !wentBack {
		w.fail("case %s has version %d, but version %d was in force at its receipt", label, c.Version, versionIn(&then, c.Procedure))
	}
}

// receiptOf returns the time of receipt that determines the version of a case. A replacement uses the time of receipt
// of the voided case, but not that of a case which the voided one merely followed.
func receiptOf(w *world, c *view.CaseDetail) time.Time {
	received := c.Opened
	// A replacement inherits time limits that may have expired, so their entries can precede the entry that states the
	// time of receipt.
	afterOpening := slices.IndexFunc(c.History, func(e view.Entry) bool { return e.Seq > 1 && e.Actor != journal.Engine })
	for i, e := range c.History {
		// A time of receipt that is stated with the opening determines the version even before a head confirms it.
		isPending := i == afterOpening && c.Pending != nil && c.Pending.Event == engine.ReceivedEarlier && e.At.Sub(c.Opened) < time.Millisecond
		if statesReceipt(c, e) || isPending {
			received = *e.Correction.Stated
		}
	}
	if c.Follows == nil || !isVoided(w.cases[w.labels[*c.Follows]]) {
		return received
	}
	voided := w.cases[w.labels[*c.Follows]]
	inherited := *c.Received
	if voided.Follows != nil {
		inherited = calendar.Later(inherited, receiptOf(w, voided))
	}
	return calendar.Earliest(received, inherited)
}

// standing describes, as text, the properties of a case that a corrected mistake must not change.
func standing(c *view.CaseDetail) string {
	text := fmt.Sprintf("version %d, key %q, state %s, outcome %q",
		c.Version, c.Application.Key, c.State, c.Outcome)
	for _, timer := range c.Timers {
		if timer.Running && timer.Name != sla.StepTimer {
			text += fmt.Sprintf(", %s due %s", timer.Name, deref(timer.Due).Truncate(time.Second))
		}
	}
	return text
}

func (*correctability) atEnd(w *world) {
	for _, m := range w.mistakes {
		w.pair(w.steps[:m.index+1], m.index, func(pair *world) {
			tree := pair.caseTree(m.label)
			for _, label := range tree {
				if slices.ContainsFunc(pair.newEntries(label), func(e view.Entry) bool { return e.Kind == journal.Moved || e.Kind == journal.Resumed }) {
					return // a timer changed the case meanwhile, so the correction was not prompt
				}
			}
			if c := pair.cases[m.label]; c != nil && w.steps[m.index].get("remedy") == "void" {
				// If the ward has returned to an earlier version meanwhile, the replacement gets that version, which
				// has other time limits.
				if current := versionIn(pair.answersFor(c.District), c.Procedure); current > 0 && current < c.Version {
					c.Version, c.Timers = current, deref(m.after[m.label]).Timers
				}
			}
			for _, label := range tree {
				allowForSuspension(w, m, m.after[label], pair.cases[label])
				if got, want := standing(cmp.Or(m.after[label], new(view.CaseDetail))), standing(pair.cases[label]); got != want {
					w.fail("after a corrected mistake, case %s has\n%s; without the mistake it has\n%s", label, got, want)
				}
			}
		})
	}
}

// allowForSuspension adjusts the expected due dates of a request whose parent was suspended by mistake. The other
// office could not work during the suspension, so its due dates may be later by up to that time.
func allowForSuspension(w *world, m mistake, got, want *view.CaseDetail) {
	isSuspension := func(e view.Entry) bool { return e.Event == journal.EventParentSuspended }
	if got == nil || len(filter(got.History, isSuspension)) <= len(filter(want.History, isSuspension)) {
		return
	}

	cal, err := w.engine.Operator().InDistrict(got.District).Calendar(w.ctx, "")
	w.check(err)
	lasted := w.steps[m.index].duration("for")
	for i := range min(len(got.Timers), len(want.Timers)) {
		is, was := deref(got.Timers[i].Due), deref(want.Timers[i].Due)
		if !was.IsZero() && is.After(was) && cal.Between(was, is).Truncate(time.Second) <= lasted {
			want.Timers[i].Due = &is
		}
	}
}

func isVoided(c *view.CaseDetail) bool {
	return slices.ContainsFunc(deref(c).History, func(e view.Entry) bool { return e.Kind == journal.Voided })
}
