package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// originalDueTexts describe a first promise that was never postponed. The other statuses need a postponement.
var originalDueTexts = map[casefile.OriginalDueStatus]i18n.Text{
	casefile.OriginalDueLate:    i18n.T("The legal due date was missed too."),
	casefile.OriginalDuePending: i18n.T("The case has not missed that date so far."),
	casefile.OriginalDueKept:    i18n.T("That date was met."),
}

var attesterTexts = map[journal.Attester]i18n.Text{
	journal.AttestedByApplicant:     i18n.T("confirmed by the applicant"),
	journal.AttestedByOtherDistrict: i18n.T("confirmed by another office's answer"),
	journal.AttestedByProcedure:     i18n.T("as the procedure prescribes"),
	journal.AttestedByOffice:        i18n.T("recorded by the office alone"),
}

// originalDue describes the first promise. It is nil if the case has none or has passed it on. It needs History.
func (c *Case) originalDue() *view.OriginalDue {
	promise := c.History.OriginalDue()
	if promise == nil || promise.Status == "" {
		return nil
	}

	due := view.FormatDue(promise.Due, c.Calendar().Zone())
	doc := &view.OriginalDue{
		Due:           promise.Due,
		Status:        promise.Status,
		Postponements: []view.Postponement{},
		Message:       c.tr("The original due date was %s. %s", due, c.fateOfPromise(promise)),
	}
	for _, delay := range promise.Postponements {
		doc.Postponements = append(doc.Postponements, view.Postponement{
			Entry:      delay.Entry,
			Seconds:    seconds(delay.Time),
			AttestedBy: delay.AttestedBy,
			Message:    c.describePostponement(delay),
		})
	}
	return doc
}

// fateOfPromise says in one sentence why the first due date no longer applies or, if it does, whether it was met.
func (c *Case) fateOfPromise(promise *history.OriginalDue) i18n.Text {
	var reasons []i18n.Text
	for _, delay := range promise.Postponements {
		if !delay.IsAll {
			if reason := c.postponementOf(delay).reason; !slices.Contains(reasons, reason) {
				reasons = append(reasons, reason)
			}
		} else if promise.Status != casefile.OriginalDueLate { // the date may still lie ahead, and a successor meet it
			return i18n.T("This case has ended without a result or a refusal (%s).", attesterTexts[delay.AttestedBy])
		}
	}
	if len(reasons) == 0 {
		return originalDueTexts[promise.Status]
	}

	last := len(reasons) - 1
	because := reasons[last]
	if last > 0 {
		because = i18n.T("%s and %s", i18n.Join(reasons[:last], ", "), because)
	}
	return i18n.T("It was postponed because %s.", because)
}

// describePostponement returns the line for a deduction in the list of postponements, or "" for an ending.
func (c *Case) describePostponement(delay history.Postponement) string {
	if delay.IsAll {
		return ""
	}

	zone := c.Calendar().Zone()
	amount := calendar.DurationText(delay.Time)
	attester := attesterTexts[delay.AttestedBy]
	cause := c.postponementOf(delay)
	if cause.at.IsZero() {
		to := view.FormatDue(delay.To, zone)
		return c.tr("Postponed to %s in an earlier case, by %s of working time, %s.", to, amount, attester)
	}
	at := view.FormatTime(cause.at, zone)
	return c.tr("%s, %s: due date postponed by %s of working time, %s.", at, cause.title, amount, attester)
}

// postponement is the event that moved a legal date.
type postponement struct {
	at     time.Time // zero if it is known only to have happened in an earlier case
	title  i18n.Text // labels the event in a list
	reason i18n.Text // a clause that follows "because"
}

// postponementOf returns the event behind a deduction.
func (c *Case) postponementOf(delay history.Postponement) postponement {
	if delay.IsInherited {
		return c.inheritedPostponement(delay.To)
	}

	e := &c.History.Entries[delay.Entry-1]
	if e.Kind == journal.Opened && len(c.EarlierCases) > 0 {
		return postponementAfter(c.EarlierCases[len(c.EarlierCases)-1], e.At)
	}

	// A deduction with a new date belongs to the entry that ended a wait. One without belongs to the entry that began
	// the wait.
	wait := procedure.WaitsFor(e.Wait)
	if e.Before != nil && !delay.To.IsZero() {
		wait = e.Before.Wait
	}
	title, reason := causeOfPostponement(e, wait)
	if e.Transition != nil && e.Kind != journal.Opened {
		title = e.Transition.Title
	}
	return postponement{at: e.At, title: title, reason: reason}
}

// inheritedPostponement returns the event by which an earlier case moved the legal date to a given one. A case inherits
// only the dates, so the event is known only if an earlier case started with that date.
func (c *Case) inheritedPostponement(to time.Time) postponement {
	for i := 1; i < len(c.EarlierCases); i++ {
		if slices.ContainsFunc(c.EarlierCases[i].FirstDues, to.Equal) {
			return postponementAfter(c.EarlierCases[i-1], c.EarlierCases[i].Received)
		}
	}
	return postponement{reason: i18n.T("an earlier case was given more time")}
}

// postponementAfter describes the restart of a time limit in the case that followed earlier, at the given time.
func postponementAfter(earlier ChainCase, at time.Time) postponement {
	if earlier.Outcome == procedure.Transferred {
		return postponement{at, i18n.T("Transfer from %s", earlier.DistrictTitle), i18n.T("the case was transferred")}
	}
	return postponement{at, i18n.T("New application"), i18n.T("the application was filed again")}
}

// causeOfPostponement says what an entry did to move a legal date, as the title and the reason of a postponement. wait is
// what the case waited for in the deducted time, or "".
func causeOfPostponement(e *history.Entry, wait procedure.WaitsFor) (title, reason i18n.Text) {
	isSuspension := e.Kind == journal.Suspended || e.Kind == journal.Resumed

	switch {
	case e.Kind == journal.Opened:
		return i18n.T("Replacement of an earlier case"), i18n.T("the case replaces an earlier one")
	case e.Kind == journal.Recomputed:
		return i18n.T("Change of the calendar"), i18n.T("the working calendar changed")
	case e.Kind.IsCorrection():
		return i18n.T("Correction of a mistake"), i18n.T("a mistake was corrected")
	case isSuspension:
		return i18n.T("Suspension of the case"), i18n.T("the case was suspended")
	case wait == procedure.WaitsForApplicant, e.Kind == journal.Supplied:
		return i18n.T("Wait for the applicant"), i18n.T("the office had to wait for the applicant")
	case wait == procedure.WaitsForDate:
		return i18n.T("Waiting period"), i18n.T("a waiting period had to pass")
	case wait != "":
		return i18n.T("Wait for an answer"), i18n.T("the office had to wait for an answer")
	}
	return i18n.T("Change of the time limit"), i18n.T("the time limit was changed")
}
