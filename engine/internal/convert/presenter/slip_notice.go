package presenter

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/view"
)

// issuesNotice reports whether entry e issues a general notice to the applicant, such as an invitation. A notice of
// withdrawal does not count, because it has a printed form of its own.
//
// A transfer also has a notice. It is issued when the new case opens in the receiving district, so that a failed
// transfer has none.
func issuesNotice(e *journal.Entry) bool {
	return e.OpensSuccessor() || (slices.Contains(e.Issued, procedure.Notice) && e.Outcome != procedure.Withdrawn)
}

// issuedNotices returns the general notices, such as invitations, that the given journal entries issued to the
// applicant. If the office has withdrawn a result or a refusal, the notice that accompanied it is omitted.
func (c *Case) issuedNotices(entries []journal.Entry) []Paper {
	if c.File.Voided { // the applicant must not act on an invitation from a case that was entered by mistake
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

		// Put the dates in the title, so that an applicant who does not open the notice still learns when to come.
		notice := Paper{Seq: e.Seq, At: e.At, Slip: view.SlipNotice, Title: c.noticeTitle(e), Reason: c.noticeReason(e)}
		dates := mapSlice(c.fields(c.enteredDates(e)), func(date view.Value) string { return date.Title + ": " + date.Value })
		if len(dates) > 0 {
			notice.Title += " (" + strings.Join(dates, "; ") + ")"
		}
		notice.IsOutdated = c.hasMovedOn(e, entries[i+1:]) && !c.hasUpcomingDate(e)
		notices = append(notices, notice)
	}
	return notices
}

// hasMovedOn reports whether the case has moved on since entry e, in which case a notice from that entry may be
// outdated. A case moves on when it changes state, ends, or resumes after a suspension. later holds the journal entries
// that follow e.
func (c *Case) hasMovedOn(e *journal.Entry, later []journal.Entry) bool {
	then := c.caseAfter(int(e.Seq - 1))
	return slices.ContainsFunc(later, func(next journal.Entry) bool {
		after := c.caseAfter(int(next.Seq - 1))
		isResumed := then.Suspended() && !after.Suspended()
		return after.State != then.State || after.Ended() || isResumed
	})
}

// hasUpcomingDate reports whether the notice that entry e issued mentions a date or time that has not yet passed, as an
// invitation does. Today's date has not passed.
func (c *Case) hasUpcomingDate(e *journal.Entry) bool {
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

// makeNotice fills in the printed form for a general notice, such as an invitation, that entry e issued to the
// applicant. It sets the title, the reason and any dates that the officer entered. The form shows the result's due date
// only if the entry extended that date.
func (c *Case) makeNotice(slip *view.Slip, e *journal.Entry) {
	slip.Title = c.noticeTitle(e)
	slip.Values = c.fields(c.enteredDates(e))
	slip.Reason = c.noticeReason(e)

	// Hide the result's due date unless it was extended, because the applicant could mistake it for the day on which to
	// come or to pay.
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

// enteredDates returns the date and time values that were entered with e, keyed by field name, with later corrections
// applied. They are shown on the notice that e issued to the applicant, for example as the day of an appointment.
func (c *Case) enteredDates(e *journal.Entry) map[string]string {
	if e.Opening != nil { // these values belong to the application, and not to the notice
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

// asCorrected returns a field value from an earlier journal entry, with any later corrections applied. The seq
// parameter is that entry's sequence number.
//
// A later step may give the field a new value. Corrections after that step concern the new value, and so are ignored.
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

// noticeReason returns the reason to print on the notice that entry e issued to the applicant. The officer's reason is
// printed only if the entry closes the application or asks the applicant for something.
//
// Otherwise the result is "", because the reason is internal. The reason for a suspension, for example, may name a
// third party.
func (c *Case) noticeReason(e *journal.Entry) string {
	at := int(e.Seq - 1)
	after := c.caseAfter(at)

	closes := e.Outcome != "" && c.File.Parent.Case == ""
	asks := MayNeedApplicant(after) && stateAsksApplicant(c.History.Entries[at].Machine, after.State)
	return textIf(closes || asks, c.reasonForApplicant(e))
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
// one, as for a confidential case or a child case.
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
