package presenter

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Notice returns a warning to show to the user whose command has just created entry e, or nil if there is none. For
// example, it warns that a requested correction has no effect until a unit head confirms it.
func (c *Case) Notice(e *journal.Entry) *string {
	if e.HasEffect(journal.ApprovesRefund) {
		return new(c.tr("The refund is approved. Whoever gives the money back must record that it was paid out"))
	}

	switch e.Kind {
	case journal.CorrectionRequested:
		heads := c.confirmers(e.At)
		if heads != "" && e.ConcernsMoney() {
			return new(c.tr("Give no money back until %s confirms the refund", heads))
		}
		if heads != "" {
			return c.withPaymentNotice(new(c.tr("Nothing changes until %s confirms the correction", heads)), e.Correction)
		}
	case journal.Paid:
		if due := c.File.Value(procedure.FeeDue); due.Type == procedure.Money && c.File.TotalPaid() > due.Int {
			return new(c.tr("The case has now been paid %s more than its fee", c.amount(c.File.TotalPaid()-due.Int).Text))
		}
	case journal.Opened:
		return c.withDateNotice(c.withReceiptNotice(c.openingNotice()), e)
	}

	var notice *string
	if c.File.Pending.ChangesContent() && (e.IssuesDecision() || (e.IsTransition() && e.Outcome != "")) {
		notice = new(c.tr("A correction is still waiting for %s to confirm it, so the paper may be wrong",
			cmp.Or(c.confirmers(e.At), c.tr("a head"))))
	}
	return c.withDateNotice(notice, e)
}

// withDateNotice adds a sentence to notice, which may be nil, for each date in e that is probably mistyped. Pages ask
// before they send such a date, but the command line and programs cannot be asked.
func (c *Case) withDateNotice(notice *string, e *journal.Entry) *string {
	cal := c.Calendar()
	for _, value := range slices.DeleteFunc(slices.Clone(e.Data), journal.FieldValue.IsComputed) {
		date, isDate := calendar.ParseDate(value.Value.Text)
		if value.Value.Type == procedure.Instant {
			date = cal.DateOf(value.Value.Time)
		} else if !isDate || value.Value.Type != procedure.Date {
			continue
		}

		kind := timetext.AnyDate
		if c.Machine.IsDeadline(value.Name) {
			kind = timetext.Deadline
		}
		if doubt := kind.Doubt(date, cal.DateOf(e.At), cal.Zone()); !doubt.IsZero() {
			notice = extendNotice(notice, c.tr("Check “%s”: %s", c.fieldTitle(value.Name), doubt))
		}
	}
	return notice
}

// openingNotice returns a warning for the officer who has just opened the case, or nil if there is none. It warns in
// these situations:
//
//   - The officer stated an earlier time of receipt, which a head has yet to confirm.
//   - The case replaces a voided case, and takes over its time limits.
//   - The procedure version has expired.
//   - The application arrived before the district adopted the procedure, so work on it began on paper.
func (c *Case) openingNotice() *string {
	zone := c.Calendar().Zone()
	if pending := c.File.Pending; pending != nil {
		from := view.FormatTime(pending.Stated, zone)
		notice := new(c.tr("The time limits will count from %s once %s confirms", from, c.confirmers(c.Now)))
		return c.withPaymentNotice(notice, &pending.Correction)
	}

	voided := &c.File.Predecessor
	if len(voided.Timers) > 0 {
		return new(c.tr("This case replaces a voided one, and takes over its time limits as they stood"))
	}
	if voided.TakesOver(c.Calendar(), c.File.Opened) {
		from := view.FormatTime(voided.ReceivedAt, zone)
		return new(c.tr("This case replaces a voided one, so its time limits count from %s", from))
	}

	notice := OrNull(procedure.ExpiryWarning(c.Machine, c.File.Opened, zone).In(c.Lang))
	adoptedAtReceipt := c.ConfigLog.Organisation().VersionsBefore(c.File.Procedure, c.File.Arrived)
	precedesAdoption := c.File.Arrived.Before(c.File.Opened) && len(adoptedAtReceipt) == 0
	if precedesAdoption {
		notice = extendNotice(notice, c.tr("Work that was done on paper does not pause the time limits. If the applicant was asked for documents and has brought them, correct the time of receipt to when the documents arrived. If the documents have not arrived yet, correct the time of receipt to when this case was entered, and record the request for documents today. If a public notice was already posted, void this case and finish it on paper, because the notice would have to be posted again"))
	}
	return notice
}

// withReceiptNotice adds advice for an officer who has just opened c after an earlier case was cancelled. The advice
// says whether the applicant can still use the earlier case's receipt. It also warns if that case's time limits do not
// carry over.
//
// notice is the message to append to, and may be nil. It is returned unchanged if c does not follow a cancelled case.
func (c *Case) withReceiptNotice(notice *string) *string {
	if c.File.Predecessor.Outcome != procedure.Cancelled {
		return notice
	}
	if c.File.Predecessor.ReceivedAt.IsZero() {
		notice = extendNotice(notice, c.tr("This case does not take over the time limits of the earlier one"))
	}
	if c.File.Origin.Case != "" {
		return extendNotice(notice, c.tr("The applicant keeps the first receipt, whose number and code still work"))
	}
	return extendNotice(notice, c.tr("Give the applicant the new receipt: the earlier receipt cannot be used to look up this case"))
}

// WithCalendarNotice adds a sentence to the warning that is shown after a command, if the district's working calendar
// is too short for one of the case's time limits. Such a limit has no due date until an administrator loads a longer
// calendar.
//
// Otherwise it returns notice unchanged. A nil notice means that there is no warning yet.
func (c *Case) WithCalendarNotice(notice *string) *string {
	if len(c.File.BeyondCalendar()) == 0 {
		return notice
	}

	last := c.Calendar().Zone().FormatDate(c.Calendar().Data().To)
	text := c.tr("A time limit has no due date yet, because the calendar ends on %s; ask an administrator to load a longer one", last)
	return extendNotice(notice, text)
}

// WithVoidedNotice adds a sentence to the warning for a retried command, saying that the case has since been voided.
// The response to a retry shows the case as the first attempt left it, so the user would not otherwise know. A nil
// notice means that there is no warning yet.
//
// Set isFollowed if a later case is already linked to the voided case. Otherwise the sentence also explains how to
// enter the case again.
func (c *Case) WithVoidedNotice(notice *string, isFollowed bool) *string {
	if isFollowed {
		return extendNotice(notice, c.tr("This case has since been voided, and another case has replaced it"))
	}

	name := cmp.Or(c.File.Key, c.Number)
	text := i18n.T("This case has since been voided; to enter the application again, open a new case and link it to “%s” as the earlier case", name)
	return extendNotice(notice, text.In(c.Lang))
}

// extendNotice appends a sentence to a warning, which may be nil, and returns the combined text. It does not modify
// *notice.
func extendNotice(notice *string, sentence string) *string {
	if notice == nil {
		return &sentence
	}
	return new(*notice + ". " + sentence)
}
