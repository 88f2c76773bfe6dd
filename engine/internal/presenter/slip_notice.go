package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/view"
)

// issuesNotice reports whether an entry gives the applicant a notice. That of a transfer comes from the receiver, so
// that a transfer which never arrives has none. A withdrawal has the stop notice instead.
func issuesNotice(e *journal.Entry) bool {
	return e.OpensSuccessor() || (slices.Contains(e.Issued, procedure.Notice) && e.Outcome != procedure.Withdrawn)
}

// issuedNotices returns the notices that some entries of the case have issued, and that still stand.
func (c *Case) issuedNotices(entries []journal.Entry) []Paper {
	if c.File.Voided { // nobody must follow an invitation in a case that was entered by mistake
		return nil
	}

	var notices []Paper
	for i := range entries {
		e := &entries[i]
		isOfDecision := slices.Contains(e.Issued, procedure.Result) || slices.Contains(e.Issued, procedure.Refusal)
		isWithdrawn := isOfDecision && e.Seq < c.History.LastReissue()
		if !issuesNotice(e) || isWithdrawn {
			continue
		}

		// The title has the dates, so that an applicant who opens no paper still learns when to come.
		notice := Paper{Seq: e.Seq, At: e.At, Slip: view.SlipNotice, Title: c.noticeTitle(e), Reason: c.noticeReason(e)}
		dates := mapSlice(c.fields(c.enteredDates(e)), func(date view.Value) string { return date.Title + ": " + date.Value })
		if len(dates) > 0 {
			notice.Title += " (" + strings.Join(dates, "; ") + ")"
		}
		notice.IsOutdated = c.hasMovedOn(e, entries[i+1:]) && !c.namesComingDay(e)
		notices = append(notices, notice)
	}
	return notices
}

// hasMovedOn reports whether one of the later entries has ended the step or the suspension that an entry led to.
func (c *Case) hasMovedOn(e *journal.Entry, later []journal.Entry) bool {
	then := c.caseAfter(int(e.Seq - 1))
	return slices.ContainsFunc(later, func(next journal.Entry) bool {
		after := c.caseAfter(int(next.Seq - 1))
		isResumed := then.Suspended() && !after.Suspended()
		return after.State != then.State || after.Ended() || isResumed
	})
}

// namesComingDay reports whether a notice has a date or a time that has not passed, as an invitation does.
func (c *Case) namesComingDay(e *journal.Entry) bool {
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

// makeNotice turns a slip into the notice of an entry.
func (c *Case) makeNotice(slip *view.Slip, e *journal.Entry) {
	slip.Title = c.noticeTitle(e)
	slip.Values = c.fields(c.enteredDates(e))
	slip.Reason = c.noticeReason(e)

	// On any other notice, the result's due date could pass for the day on which to come or to pay.
	extendsResult := func(change sla.Change) bool { return change.Kind == sla.Extend && change.Timer != sla.StepTimer }
	if !slices.ContainsFunc(e.TimerChanges, extendsResult) {
		slip.Due = ""
	}
}

func (c *Case) noticeTitle(e *journal.Entry) string {
	if e.OpensSuccessor() {
		return c.tr("Notice: Application transferred to %s", c.Title())
	}
	return c.tr("Notice: %s", c.title(c.Labels.Events, e.Event))
}

// enteredDates returns the dates and times that were entered with a notice, as corrected since, by field.
func (c *Case) enteredDates(e *journal.Entry) map[string]string {
	if e.Opening != nil { // its values are those of the application
		return nil
	}

	dates := map[string]string{}
	for _, fieldValue := range e.Data {
		field := c.History.Entries[e.Seq-1].Machine.Field(fieldValue.Name)
		isDate := field != nil && (field.Type == procedure.Date || field.Type == procedure.Instant)
		if !isDate {
			continue
		}
		if text, isKnown := c.textOfFieldValue(c.asCorrected(fieldValue, e.Seq)); isKnown {
			dates[fieldValue.Name] = text
		}
	}
	return dates
}

// asCorrected returns a value of the entry seq with the corrections that it got before a move entered another.
func (c *Case) asCorrected(fieldValue journal.FieldValue, seq int64) *journal.FieldValue {
	for _, later := range c.History.Entries[seq:] {
		i := slices.IndexFunc(later.Data, func(other journal.FieldValue) bool { return other.Name == fieldValue.Name })
		if i < 0 || later.Kind.IsAnnotation() { // a request for a correction only proposes its values
			continue
		}
		if later.Kind != journal.Corrected {
			break
		}
		fieldValue = later.Data[i]
	}
	return &fieldValue
}

// noticeReason returns the reason of a notice that closes the application, or that asks the applicant for something.
// Any other reason is the office's own: that of a suspension, for example, may name a third party.
func (c *Case) noticeReason(e *journal.Entry) string {
	at := int(e.Seq - 1)
	after := c.caseAfter(at)

	closes := e.Outcome != "" && c.File.Parent.Case == ""
	asks := MayNeedApplicant(after) && stateAsksApplicant(c.History.Entries[at].Machine, after.State)
	return textIf(closes || asks, c.reasonForApplicant(e))
}

// stateAsksApplicant reports whether a state waits for the applicant to do more than collect the decision.
func stateAsksApplicant(m *procedure.Machine, name string) bool {
	state := m.State(name)
	return state.WaitsFor == procedure.WaitsForApplicant && (!m.Settles(name) || asksBeforeHandOver(m, state))
}

// noticeReasonHelp tells an officer whether a move's notice will show its reason; see [Case.noticeReason]. It returns
// "" if the move issues no notice or apology, or if the case may have no applicant who reads it.
func (c *Case) noticeReasonHelp(transition *procedure.Transition) string {
	if c.Machine.Confidential || c.File.Parent.Case != "" || !c.File.Started() || isByApplicant(transition) {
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
		if closes || stateAsksApplicant(c.Machine, to) || slices.ContainsFunc(issued, alwaysStatesReason) {
			return c.tr("The applicant will read this, word for word.")
		}
		help = c.tr("The applicant gets a notice with the title and the dates, but without this reason.")
	}
	return help
}

func alwaysStatesReason(issued procedure.IssuedDocument) bool {
	return issued == procedure.Refusal || issued == procedure.Apology || issued == procedure.SupplementRequest
}
