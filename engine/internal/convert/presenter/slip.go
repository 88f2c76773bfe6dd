package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Slip returns the content of a slip, which is a printed form such as a receipt or an apology. It uses the official
// form that was in force when the case was opened. ok is false if the case has issued no such slip.
//
// The seq parameter selects the journal entry that issued the slip; 0 means the latest slip of that kind. It is ignored
// for the control sheet, a log of handovers that every case has.
//
// For a district in Viet Nam, c.Lang must be Vietnamese, because the law prescribes the forms.
func (c *Case) Slip(kind view.SlipKind, seq int64) (slip view.Slip, ok bool) {
	hist := c.History
	form, isKnown := c.formOf(kind, hist.Calendar.DateOf(c.File.Opened))
	if kind == view.SlipControl {
		return c.controlSheet(form), true
	}
	entry := hist.Issuing(procedure.IssuedDocument(kind), seq)
	if !isKnown || entry == nil {
		return view.Slip{}, false
	}

	after := hist.CaseAfter(entry.Seq)
	due, received := after.Due(), c.receivedOnPaper(entry)
	slip = c.newSlip(form, entry.At)
	slip.Limit = c.limitOf(due)
	c.addIssuer(&slip, entry)

	switch kind {
	case view.SlipReceipt:
		receipt := hist.ReceiptOf(entry)
		due, received = receipt.Due, receipt.Received
		slip.FirstReceived = c.receivedBefore(received)
		slip.Limit = c.limitOf(due)
		slip.DueTitle = textIf(slip.Limit != "", c.stageOf(after))
		if slip.DueTitle != "" {
			next := c.stageAfter(after.LastResultTimer().Name)
			slip.Limit = c.tr("%s. This limit and the date below are only the “%s”; the “%s” starts afterwards", slip.Limit, slip.DueTitle, next.Title)
		}
		slip.Documents = MapSlice(receipt.Documents, c.DocumentTitle)
		slip.Fee = cmp.Or(c.Root, c).feeStatement()
	case view.SlipSupplement:
		due.Told = after.StepTimer.Due // the applicant's deadline, instead of the result's due date
		slip.Documents = MapSlice(entry.Lacks, c.DocumentTitle)
	case view.SlipRefusal:
		// A refusal that was signed before it was issued is a decision on the case, so it shows the signer's name.
		if signature := hist.SignatureOf(entry); signature != nil {
			c.makeSignedRefusal(&slip, signature)
		}
		slip.Advice = textIf(!c.Machine.IsRequest(), c.remedy())
	case view.SlipApology:
		slip.Before = c.slipTime(hist.Calendar, entry.Before.Due().Told)
		slip.IsBackdated = hist.MissedReceipt()
		due.Told = hist.PromiseOf(entry)
	}

	slip.Received = c.slipTime(hist.Calendar, received)
	slip.Due = c.slipDue(hist.Calendar, due.Told)
	slip.Applicant = c.Applicant()
	slip.Reason = c.reasonForApplicant(entry)
	slip.Address, slip.Phone, slip.ResultBy = c.contact()
	// A clerk must fill in the required values even to turn an applicant away, and the office has received none of them.
	isDeclined := kind == view.SlipRefusal && !slip.HeadSigns && len(hist.Receipts()) == 0
	if !isDeclined {
		slip.Values = c.entered()
	}
	slip.Desk = c.desk()
	if c.Root != nil { // the applicant knows only the root case's number
		c.addressToRoot(&slip, entry.At)
	}
	if kind == view.SlipNotice {
		c.makeNotice(&slip, entry)
	}
	if c.File.Voided {
		slip.Title = c.tr("%s (void, because the case was entered in error)", slip.Title)
	}
	if now := c.dueNow(kind, entry); slip.Due != "" && now != slip.Due {
		slip.NewDue = now
		if stage := c.stageOf(c.File); slip.DueTitle != "" && stage != slip.DueTitle {
			slip.NewDueTitle = cmp.Or(stage, c.tr("prescribed::Result due"))
		}
	}

	// A reprinted slip shows the current values, so mark it with the date of the last correction that changed it.
	shows := func(field string) bool { return c.isPrinted(&slip, kind, field) }
	if corrected := hist.CorrectedAt(entry, shows); !corrected.IsZero() {
		slip.Corrected = c.dayOf(corrected)
	}
	return slip, true
}

// isPrinted reports whether slip prints the named field, or would if a correction had not removed its value.
func (c *Case) isPrinted(slip *view.Slip, kind view.SlipKind, field string) bool {
	field = procedure.FieldOf(field) // a cell is printed with its list
	switch field {
	case c.ApplicantField():
		return true
	case procedure.Address, procedure.Phone:
		return kind == view.SlipReceipt || kind == view.SlipSupplement || kind == view.SlipRefusal
	case procedure.ResultBy, procedure.FeeDue, procedure.FeePaid:
		return kind == view.SlipReceipt
	case procedure.ResultNumber:
		return slip.ResultNumber != ""
	}

	wasEntered := journal.FindFieldValue(c.History.Entries[0].Data, field) != nil
	isRemoved := wasEntered && journal.FindFieldValue(c.File.Data, field) == nil
	isListed := slices.ContainsFunc(slip.Values, func(value view.Value) bool { return value.Name == field })
	return isListed || (isRemoved && kind != view.SlipNotice)
}

// dueNow returns the date that now holds in place of the due date on a slip that e issued, or "" if there is none.
func (c *Case) dueNow(kind view.SlipKind, e *history.Entry) string {
	current := cmp.Or(c.Successor, cmp.Or(c.Root, c).File)
	timer := current.ResultTimer()
	isPaused := timer != nil && timer.Paused() && current.Due().Told.IsZero()
	isStoppedForDocuments := timer == nil && !current.Ended() && len(current.Lacks) > 0

	switch {
	case kind == view.SlipSupplement && c.History.WaitBegan() == e.Seq:
		return c.slipDue(c.History.Calendar, c.AwaitedBy())
	case kind == view.SlipSupplement, kind == view.SlipRefusal, kind == view.SlipStop:
		return ""
	case current == c.File && c.File.Ended() && !c.File.IsTransferred() && c.History.Decided().IsZero():
		return c.tr("none, because the case is closed")
	case isPaused, isStoppedForDocuments:
		return c.tr("not set yet, because the time limit is paused")
	}
	return c.slipDue(c.History.Calendar, current.Due().Told)
}

// newSlip returns a slip with the heading that all slips of a case share. issued gives its date.
func (c *Case) newSlip(form view.SlipForm, issued time.Time) view.Slip {
	return view.Slip{
		SlipForm:      form,
		Case:          c.Number,
		DistrictTitle: c.Title(),
		Procedure:     c.Machine.Title.In(c.Lang),
		Day:           c.slipDay(c.History.Calendar.DateOf(issued)),
	}
}

// firstReceived returns when the application was first received. For a transferred case, that was in another district.
func (c *Case) firstReceived() time.Time {
	return calendar.Earliest(c.File.Origin.Received, c.File.CountsFrom())
}

// receivedOnPaper returns the time of receipt for a slip that e issued. It is that of the receipt which the applicant
// then held, and so may be when missing documents arrived.
func (c *Case) receivedOnPaper(e *history.Entry) time.Time {
	for _, receipt := range slices.Backward(c.History.Receipts()) {
		if receipt.Seq <= e.Seq && !c.File.CameByTransfer() {
			return c.History.ReceiptOf(receipt).Received
		}
	}
	return c.firstReceived()
}

// receivedBefore formats when a transferred application was first received, for a slip that gives a later time of
// receipt. Otherwise it returns "".
func (c *Case) receivedBefore(received time.Time) string {
	first := c.firstReceived()
	return textIf(c.File.CameByTransfer() && first.Before(received), c.slipTime(c.History.Calendar, first))
}

// addIssuer sets the issuing office and the signer of a slip that entry e issued. The office is the unit that had the
// case at the time. The signer is that unit's head if slip.HeadSigns is set, and otherwise the officer who made the
// entry.
func (c *Case) addIssuer(slip *view.Slip, e *history.Entry) {
	c.addIssuingUnit(slip, e, cmp.Or(e.Before.Assignee.Unit, c.History.ReceivingUnit()))
}

func (c *Case) addIssuingUnit(slip *view.Slip, e *history.Entry, unitID string) {
	slip.Office = c.UnitTitleAt(unitID, e.At)

	unit := c.ConfigLog.Timeline.At(e.At).Unit(unitID)
	switch {
	case slip.HeadSigns && unit != nil && unit.Head != "":
		slip.Signer = c.signerFor(unit.Head, e)
	case !slip.HeadSigns && e.ByOfficer():
		slip.Signer = c.signerAt(e.Actor, e.At)
	}
}

// makeSignedRefusal turns a refusal slip into the notice of a signed decision. The official refusal form is only for
// declining to accept an application. It does not fit an application that was examined and then refused, so
// makeSignedRefusal replaces its title and signer.
//
// signature is the journal entry in which the decision was signed.
func (c *Case) makeSignedRefusal(slip *view.Slip, signature *history.Entry) {
	slip.Number = ""
	slip.Title = c.tr("signed::Notice of refusal")
	if !c.File.IsWithdrawn(c.Machine, procedure.ResultNumber) {
		slip.ResultNumber = c.Values()[procedure.ResultNumber]
	}

	slip.HeadSigns = true
	slip.Signer = c.signerAt(signature.Actor, signature.At)
	slip.SignerTitle = c.signerTitle(signature)
	slip.Office = ""
	// An officer in the role RankSigner signs for the whole agency. Any other officer signs for their unit, so print
	// its title.
	if assignee := signature.Before.Assignee; assignee.Role != procedure.RankSigner {
		slip.Office = c.UnitTitleAt(assignee.Unit, signature.At)
	}
}

// signerFor returns the name to print as the signer of a form that a unit's head must sign. The form was issued by
// journal entry e.
//
// The result is the head's name, unless the head was on leave and somebody else made the entry. It is then the name of
// a substitute who was at work. If there was no such substitute, the result is "", so that the name can be written by
// hand.
func (c *Case) signerFor(head string, e *history.Entry) string {
	org := c.ConfigLog.Timeline.At(e.At)
	if e.Actor == head || org.AwayUntil(head, e.At).IsZero() {
		return c.signerAt(head, e.At)
	}

	for _, officer := range append([]string{e.Actor}, org.People()...) {
		if org.IsSubstitute(officer, head, e.At) && org.AwayUntil(officer, e.At).IsZero() {
			return c.signerAt(officer, e.At)
		}
	}
	return ""
}

// entered returns the current values of the fields that were filled in when the case was opened, for printing on a form
// for the applicant. It omits the applicant's name, contact details and fee, which have their own lines on the form. It
// also omits fields that are internal to the office, or computed.
func (c *Case) entered() []view.Value {
	withOwnLine := []string{
		c.ApplicantField(), procedure.Address, procedure.Phone, procedure.ResultBy, procedure.FeeDue, procedure.FeePaid,
	}
	isInternal := func(value view.Value) bool {
		field := c.Machine.Field(value.Name)
		return field != nil && (field.By == procedure.ByOffice || field.Computed != "")
	}
	values := MapSlice(c.fields(c.Values()), func(value view.Value) view.Value { return value.WithoutColumns(isInternal) })
	return slices.DeleteFunc(values, func(value view.Value) bool {
		if isInternal(value) || value.Value == "" || slices.Contains(withOwnLine, value.Name) {
			return true
		}
		return journal.FindFieldValue(c.History.Entries[0].Data, value.Name) == nil
	})
}

// contact returns the applicant's address and phone number, and the display title of the way in which they want to get
// the result, such as by post.
func (c *Case) contact() (address, phone, resultBy string) {
	values := c.Values()
	resultBy = c.title(c.Labels.Choices[procedure.ResultBy], values[procedure.ResultBy])
	return values[procedure.Address], values[procedure.Phone], resultBy
}

// limitOf returns the text of the time limit behind a due date, such as "5 working days", or "" if there is no date.
func (c *Case) limitOf(due casefile.ResultDue) string {
	limit := procedure.GuardedLimit{Limit: due.Limit, AnchorTitle: c.Machine.AnchorTitle(due.Limit)}
	return textIf(!due.Told.IsZero(), guardedLimitForApplicants(limit).In(c.Lang))
}

// limitForApplicants formats a time limit for applicants. If the limit has a cut-off (a time of day, in minutes after
// midnight), the text explains it: "5 working days; a case received after 15:00 counts as received on the next day".
func limitForApplicants(limit sla.Limit) i18n.Text {
	if limit.CutOff <= 0 {
		return limit.Text()
	}

	hour := limit.CutOff / 60
	minute := limit.CutOff % 60
	cutOff := i18n.T("time_of_day::%02d:%02d", hour, minute)
	if minute == 0 {
		cutOff = i18n.T("time_of_day::%02d:00", hour)
	}

	limit.CutOff = 0 // otherwise limit.Text would mention the cut-off too
	if limit.Unit == calendar.SameDay {
		return i18n.T("%s; the next working day if received after %s", limit.Text(), cutOff)
	}
	return i18n.T("%s; a case received after %s counts as received on the next day", limit.Text(), cutOff)
}
