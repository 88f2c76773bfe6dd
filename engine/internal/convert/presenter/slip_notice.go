package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/view"
)

// noticePaper describes a general notice, such as an invitation, for the applicant's list of papers.
func (c *Case) noticePaper(slip history.Paper) Paper {
	e := slip.Entry
	// Put the dates in the title, so that an applicant who does not open the notice still learns when to come.
	dates := MapSlice(c.fields(c.enteredDates(e)), func(date view.Value) string { return date.Title + ": " + date.Value })
	return Paper{
		Paper:      slip,
		Title:      c.noticeTitle(e) + inParentheses(dates, "; "),
		Reason:     c.noticeReason(e, e.Channel == journal.ChannelSignIn),
		IsOutdated: c.History.HasMovedOn(e) && !c.hasUpcomingDate(e),
	}
}

// hasUpcomingDate reports whether the notice that entry e issued mentions a date or time that has not yet passed, as an
// invitation does. Today's date has not passed.
func (c *Case) hasUpcomingDate(e *history.Entry) bool {
	for _, text := range c.enteredDates(e) {
		if at, err := time.Parse(time.RFC3339Nano, text); err == nil && at.After(c.Now) {
			return true
		}
		if day, isDate := calendar.ParseDate(text); isDate && day >= c.Calendar().DateOf(c.Now) {
			return true
		}
	}
	return false
}

// lapseReason says why e closed the case, if the applicant let a wait run out. No officer gives a reason for that.
func (c *Case) lapseReason(e *history.Entry) string {
	if e.Outcome != procedure.Lapsed || e.Before.Wait != procedure.WaitsForApplicant || e.Deadline.Due.IsZero() {
		return ""
	}
	due := c.slipTime(c.History.Calendar, e.Deadline.Due)
	return c.tr("The case is closed, because the time allowed to you ended (%s)", due) +
		textIf(len(e.Before.Lacks) > 0, "; "+c.lacking(e.Before.Lacks)) + "."
}

func (c *Case) noticeTitle(e *history.Entry) string {
	if e.OpensSuccessor() {
		return c.tr("Notice: Application transferred to %s", c.Title())
	}
	if e.Outcome == procedure.Lapsed { // the title of such a transition, such as "Never supplied", is the office's shorthand
		return c.tr("Notice: The case is closed")
	}
	return c.tr("Notice: %s", c.title(c.Labels.Events, e.Event))
}

// enteredDates returns the date and time values that were entered with e, keyed by field name, with later corrections
// applied. They are shown on the notice that e issued to the applicant, for example as the day of an appointment.
func (c *Case) enteredDates(e *history.Entry) map[string]string {
	if e.Opening != nil { // these values belong to the application, and not to the notice
		return nil
	}

	dates := map[string]string{}
	for _, fieldValue := range e.Data {
		field := e.Machine.Field(fieldValue.Name)
		isDate := field != nil && (field.Type == procedure.Date || field.Type == procedure.Instant)
		if !isDate {
			continue
		}
		if text, isKnown := c.textOfFieldValue(c.History.AsCorrected(e, fieldValue.Name)); isKnown {
			dates[fieldValue.Name] = text
		}
	}
	return dates
}

// noticeReason returns the reason to print on the notice that entry e issued to the applicant. The officer's reason is
// printed only if the entry closes, suspends or extends the application, or asks the applicant for something. Otherwise
// the result is "", because the reason is internal.
//
// The reason for a suspension or an extension may name a third party, so it also needs isChecked: an officer reads the
// notice before the applicant does, or typed the reason in a form that said who would read it.
func (c *Case) noticeReason(e *history.Entry, isChecked bool) string {
	after := c.History.CaseAfter(e.Seq)
	delays := isChecked && e.Rules.NoticesGiveReasons() && (e.Kind == journal.Suspended || e.ResultExtension() != nil)
	isDecision := (e.Outcome != "" || delays) && c.File.Parent.Case == ""
	asks := MayNeedApplicant(after) && stateAsksApplicant(e.Machine, after.State)
	return textIf(isDecision || asks, c.reasonForApplicant(e))
}

// stateAsksApplicant reports whether the named state waits for the applicant to do something other than collect the
// decision, such as pay or send documents.
func stateAsksApplicant(m *procedure.Machine, name string) bool {
	state := m.State(name)
	return state.WaitsFor == procedure.WaitsForApplicant && (!m.Settles(name) || asksBeforeHandOver(m, state))
}

// noticeReasonHelp returns help text for the reason field in a transition's form. It tells the officer whether the
// applicant will read the reason; see [Case.noticeReason].
//
// It returns "" if the transition issues no notice or apology. It also returns "" if there may be no applicant to read
// one, as for a child case, or for a confidential case unless the transition delays it.
func (c *Case) noticeReasonHelp(transition *procedure.Transition) string {
	delays := transition.Suspends != nil || slices.ContainsFunc(transition.Extends, isOfCaseTimer)
	if (c.Machine.Confidential && !delays) || c.File.Parent.Case != "" || !c.File.Started() || isByApplicant(transition) {
		return ""
	}

	help := ""
	for _, branch := range transition.Branches {
		issued := slices.Concat(transition.Issues, branch.Issues)
		if !slices.Contains(issued, procedure.Notice) && !slices.Contains(issued, procedure.Apology) {
			continue
		}

		to := cmp.Or(branch.To, c.File.State)
		closes := c.Machine.State(to).Outcome != ""
		if closes || delays || stateAsksApplicant(c.Machine, to) || slices.ContainsFunc(issued, alwaysStatesReason) {
			return c.tr("The applicant will read this, word for word.")
		}
		help = c.tr("The applicant gets a notice with the title and the dates, but without this reason.")
	}
	return help
}

func alwaysStatesReason(issued procedure.IssuedDocument) bool {
	return issued == procedure.Refusal || issued == procedure.Apology || issued == procedure.SupplementRequest
}

func isOfCaseTimer(extension procedure.Extension) bool { return extension.Timer != sla.StepTimer }
