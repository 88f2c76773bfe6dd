package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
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
	at := c.issuingEntry(kind, seq)
	form, isKnown := c.formOf(kind, hist.Calendar.DateOf(c.File.Opened))
	if !isKnown || at < 0 {
		return view.Slip{}, false
	}

	entry := &hist.Entries[at]
	after := c.caseAfter(at)
	due, limit := promisedDue(after.Timers)
	slip = view.Slip{
		SlipForm:      form,
		Case:          c.Number,
		DistrictTitle: c.Title(),
		Procedure:     c.Machine.Title.In(c.Lang),
		Limit:         limit.In(c.Lang),
		Received:      c.slipTime(hist.Calendar, c.File.CountsFrom()),
		Day:           c.slipDay(hist.Calendar.DateOf(entry.At)),
	}

	// The control sheet accompanies the case from unit to unit. No entry issues it, and it is not addressed to the
	// applicant. So date it at the end of the history, and skip the details below.
	if kind == view.SlipControl {
		slip.Day = c.slipDay(hist.Calendar.DateOf(hist.Until))
		slip.Due = c.slipDue(hist.Calendar, due)
		slip.Office = c.UnitTitleAt(c.receivingUnit(), hist.Entries[0].At)
		slip.Handovers = c.handovers()
		return slip, true
	}

	// A reprinted slip shows the current values, so mark it with the date of the last correction since it was issued.
	// If a correction changed a timer, a receipt also shows the new limit and due date.
	for i := at + 1; i < len(hist.Entries); i++ {
		later := &hist.Entries[i]
		migratesForReceipt := later.Migration != nil && later.Migration.ForReceipt
		if later.Kind != journal.Corrected && !migratesForReceipt && !correctsReceiptOf(later, entry) {
			continue
		}

		slip.Corrected = hist.Calendar.Zone().FormatDate(hist.Calendar.DateOf(later.At))
		if kind == view.SlipReceipt && changesTimer(later) {
			due, limit = promisedDue(c.caseAfter(i).Timers)
			slip.Limit = limit.In(c.Lang)
		}
	}

	// An application gets a new case if it is transferred, for example. Most slips show when its first case was
	// received. A receipt keeps this case's own time, because its due date is counted from that time.
	if kind != view.SlipReceipt {
		slip.Received = c.slipTime(hist.Calendar, c.firstReceived())
	}

	c.addIssuer(&slip, entry)
	switch kind {
	case view.SlipReceipt:
		// A head may have confirmed that the application arrived before it was entered. A receipt issued at the opening
		// or in the first step then shows a due date counted from the arrival.
		//
		// A later receipt, as for missing documents, may be for another visit by the applicant, and so has its own time
		// and due date.
		if isReception := entry.Before.Visits <= 1; isReception && c.countsFromStatedReceipt() {
			due = cmp.Or(c.backdatedDue(at), due)
		} else if entry.Kind != journal.Opened {
			slip.Received = c.slipTime(hist.Calendar, c.receivedAt(at))
		}
		slip.Documents = c.titlesOfDocumentsIn(hist.Entries[:at+1])
		slip.Fee = cmp.Or(c.Root, c).Fee()
	case view.SlipSupplement:
		due = after.StepTimer.Due // the applicant's deadline, instead of the result's due date
		for _, name := range entry.Lacks {
			slip.Documents = append(slip.Documents, c.DocumentTitle(name))
		}
	case view.SlipRefusal:
		// A refusal that was signed before it was issued is a decision on the case, so it shows the signer's name.
		if signature := hist.SignatureOf(at); signature != nil {
			c.makeSignedRefusal(&slip, signature)
		}
	case view.SlipApology:
		// An apology states both the previous due date and the new one.
		before, _ := promisedDue(entry.Before.Timers)
		slip.Before = c.slipTime(hist.Calendar, before)
		due, _ = promisedDue(c.caseAfter(c.lastPromiseOf(at)).Timers)
	}

	slip.Due = c.slipDue(hist.Calendar, due)
	slip.Applicant = c.Applicant()
	slip.Reason = c.reasonForApplicant(entry.Entry)
	slip.Address, slip.Phone, slip.ResultBy = c.contact()
	slip.Values = c.entered()
	slip.Desk = c.desk()
	// Root is set only for a child case or a deeper descendant. The applicant knows only the root case's number.
	if c.Root != nil {
		c.addressToRoot(&slip, entry.At)
	}
	if kind == view.SlipNotice {
		c.makeNotice(&slip, entry.Entry)
	}
	return slip, true
}

// firstReceived returns when the application was first received. For a transferred case, that was in another district.
func (c *Case) firstReceived() time.Time {
	return calendar.Earliest(c.File.Origin.Received, c.File.CountsFrom())
}

// issuingEntry returns the index in c.History.Entries of the entry that issued a slip of the given kind, or -1 if there
// is none. seq selects an entry by sequence number; 0 means the latest such entry. No entry issues the control sheet,
// so for that kind the result is the last entry.
func (c *Case) issuingEntry(kind view.SlipKind, seq int64) int {
	entries := c.History.Entries
	if kind == view.SlipControl {
		return len(entries) - 1
	}

	for i, e := range slices.Backward(entries) {
		isWanted := seq == 0 || e.Seq == seq
		if isWanted && slices.Contains(issuedSlips(e.Entry), kind) {
			return i
		}
	}
	return -1
}

// lastPromiseOf finds the entry that holds the final version of a promised date. An apology for a delay promises the
// applicant a new date, which later entries may correct.
//
// Given the apology's index in c.History.Entries, it returns the index of the last correction, or of the apology itself
// if there is none.
func (c *Case) lastPromiseOf(at int) int {
	last := at
	for i := at + 1; i < len(c.History.Entries); i++ {
		e := &c.History.Entries[i]
		if !slices.ContainsFunc(e.TimerChanges, isPromise) {
			continue
		}
		if e.Kind != journal.Corrected { // another apology, which has its own slip
			break
		}
		last = i
	}
	return last
}

func isPromise(change sla.Change) bool { return change.Kind == sla.Promise }

// caseAfter returns the state of the case just after c.History.Entries[i].
func (c *Case) caseAfter(i int) *casefile.Case {
	if i+1 < len(c.History.Entries) {
		return c.History.Entries[i+1].Before
	}
	return c.History.Case
}

// addIssuer sets the issuing office and the signer of a slip that entry e issued. The office is the unit that had the
// case at the time. The signer is that unit's head if slip.HeadSigns is set, and otherwise the officer who made the
// entry.
func (c *Case) addIssuer(slip *view.Slip, e *history.Entry) {
	unitID := cmp.Or(e.Before.Assignee.Unit, c.receivingUnit())
	slip.Office = c.UnitTitleAt(unitID, e.At)

	unit := c.ConfigLog.Timeline.At(e.At).Unit(unitID)
	switch {
	case slip.HeadSigns && unit != nil && unit.Head != "":
		slip.Signer = c.signerFor(unit.Head, e)
	case !slip.HeadSigns && e.ByOfficer():
		slip.Signer = c.signerAt(e.Actor, e.At)
	}
}

// titlesOfDocumentsIn returns the titles of the documents that were submitted with the given entries, without
// duplicates. A receipt lists them.
func (c *Case) titlesOfDocumentsIn(entries []history.Entry) []string {
	var titles []string
	for i := range entries {
		// Skip entries that mention documents without submitting them, such as an erasure or a request for a
		// correction.
		if entries[i].Kind.IsAnnotation() {
			continue
		}
		for _, document := range entries[i].Documents {
			if title := c.DocumentTitle(document.Name); !slices.Contains(titles, title) {
				titles = append(titles, title)
			}
		}
	}
	return titles
}

// makeSignedRefusal turns a refusal slip into the notice of a signed decision. The official refusal form is only for
// declining to accept an application. It does not fit an application that was examined and then refused, so
// makeSignedRefusal replaces its title and signer.
//
// signature is the journal entry in which the decision was signed.
func (c *Case) makeSignedRefusal(slip *view.Slip, signature *history.Entry) {
	slip.Number = ""
	slip.Title = c.tr("signed::Notice of refusal")
	if !c.hasWithdrawnNumber() {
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

// hasWithdrawnNumber reports whether the number of the case's result, such as a permit number, is out of date and must
// not be printed. That is so if the office has withdrawn the result in order to reissue it, and has not yet entered a
// new number.
func (c *Case) hasWithdrawnNumber() bool {
	isNumber := func(fieldValue journal.FieldValue) bool { return fieldValue.Name == procedure.ResultNumber }
	givesNumber := func(e history.Entry) bool {
		// Skip annotations, such as a request for a correction, which only proposes a new value.
		return !e.Kind.IsAnnotation() && slices.ContainsFunc(e.Data, isNumber)
	}

	reissue := c.History.LastReissue()
	return reissue > 0 && !slices.ContainsFunc(c.History.Entries[reissue:], givesNumber)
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

// correctsReceiptOf reports whether entry e corrects a time of receipt in a way that affects the forms printed for an
// earlier entry. That is so if e does either of the following:
//
//   - It corrects when the applicant brought further documents, and those were recorded in or before the earlier entry.
//   - It changes the application's time of receipt to a later time.
func correctsReceiptOf(e, earlier *history.Entry) bool {
	if e.Kind == journal.ReceivedEarlier && e.Correction.Supply != 0 {
		return e.Correction.Supply <= earlier.Seq
	}
	return e.PostponesReceipt()
}

// countsFromStatedReceipt reports whether one of the case's timers counts from before the case was opened. That happens
// when an application arrives before it is entered in the system, and a head confirms the earlier time.
func (c *Case) countsFromStatedReceipt() bool {
	file := c.File
	startsAtArrival := func(t sla.Timer) bool { return t.FirstStarted.Equal(file.Arrived) }
	return file.Arrived.Before(file.Opened) && slices.ContainsFunc(file.Timers, startsAtArrival)
}

// receivedAt returns the "received at" time to print on a receipt that was issued after the case was opened, as when
// the applicant brings more documents. index is the position in c.History.Entries of the entry that issued the receipt.
//
// The result is the time at which the applicant came, if an officer stated it, or else the entry's own time. If no
// earlier entry issued a receipt, there are two exceptions:
//
//   - A case that came by transfer shows its time of arrival, if a timer still counts from then.
//   - A case that replaces a voided case shows when the voided case was received, unless an officer stated a time.
func (c *Case) receivedAt(index int) time.Time {
	entry := &c.History.Entries[index]
	came := cmp.Or(c.History.CorrectedSupply(entry), entry.StatedSupply())
	issuesReceipt := func(e history.Entry) bool { return slices.Contains(e.Issued, procedure.Receipt) }
	if slices.ContainsFunc(c.History.Entries[:index], issuesReceipt) {
		return cmp.Or(came, entry.At)
	}

	countsFromArrival := func(t sla.Timer) bool { return t.Active && t.Started.Equal(c.File.Arrived) }
	if c.File.CameByTransfer() && slices.ContainsFunc(c.caseAfter(index).Timers, countsFromArrival) {
		return c.File.Arrived
	}
	return cmp.Or(came, c.File.Predecessor.ReceivedAt, entry.At)
}

// backdatedDue returns the due date to print on a receipt, for an application that arrived before it was entered in the
// system. Once a head has confirmed the time of arrival, the time limits count from then, so the due date that the case
// had when the receipt was issued is wrong.
//
// index is the position in c.History.Entries of the entry that issued the receipt. The result is zero if no timer gives
// a date.
func (c *Case) backdatedDue(index int) time.Time {
	// An officer may also have corrected the length of the time limit. If so, find the last entry that issued the
	// receipt, corrected the limit or changed the time of arrival. Use the due date that the case had just after that
	// entry.
	last := index
	isLimitCorrected := false
	for i := range c.History.Entries {
		e := &c.History.Entries[i]
		correctsLimit := e.Kind == journal.Corrected && changesTimer(e)
		isLimitCorrected = isLimitCorrected || correctsLimit
		datesApplication := e.Kind == journal.ReceivedEarlier && e.Correction.Supply == 0
		if correctsLimit || datesApplication {
			last = max(last, i)
		}
	}
	if isLimitCorrected {
		due, _ := promisedDue(c.caseAfter(last).Timers)
		return due
	}

	// Otherwise use FirstDue, the initial due date, of the timers that count from the arrival.
	var timers []sla.Timer
	for _, timer := range c.File.Timers {
		if timer.FirstStarted.Equal(c.File.Arrived) {
			timer.Active = true
			timer.Due = timer.FirstDue
			timer.Promised = time.Time{}
			timers = append(timers, timer)
		}
	}

	due, _ := promisedDue(timers)
	return due
}

// changesTimer reports whether a journal entry changes a timer in a way that can affect the due date on the applicant's
// receipt. It ignores:
//
//   - the timer of a single step, which is internal to the office;
//   - a new date promised in a letter of apology for a delay, which is printed in that letter instead.
func changesTimer(e *history.Entry) bool {
	isOfCaseTimer := func(change sla.Change) bool {
		return change.Timer != sla.StepTimer && !isPromise(change)
	}
	return slices.ContainsFunc(e.TimerChanges, isOfCaseTimer)
}

// slipDue formats a due date for a printed form, like [District.slipTime]. It adds a note if the date may still change
// because that year's holidays have not been announced.
func (c *Case) slipDue(cal *calendar.Calendar, due time.Time) string {
	return c.slipTime(cal, due) + textIf(timetext.IsProvisional(cal, due),
		c.tr(" (provisional, because that year's holidays are not announced yet)"))
}

// entered returns the current values of the fields that were filled in when the case was opened, for printing on a form
// for the applicant. It omits the applicant's name and contact details, which have their own lines on the form. It also
// omits fields that are internal to the office.
func (c *Case) entered() []view.Value {
	withOwnLine := []string{c.ApplicantField(), procedure.Address, procedure.Phone, procedure.ResultBy}
	return slices.DeleteFunc(c.fields(c.Values()), func(value view.Value) bool {
		field := c.Machine.Field(value.Name)
		isInternal := field != nil && field.By == procedure.ByOffice
		if isInternal || slices.Contains(withOwnLine, value.Name) {
			return true
		}
		return !slices.ContainsFunc(c.Entries[0].Data, func(d journal.FieldValue) bool { return d.Name == value.Name })
	})
}

// contact returns the applicant's address and phone number, and the display title of the way in which they want to get
// the result, such as by post.
func (c *Case) contact() (address, phone, resultBy string) {
	values := c.Values()
	resultBy = c.title(c.Labels.Choices[procedure.ResultBy], values[procedure.ResultBy])
	return values[procedure.Address], values[procedure.Phone], resultBy
}

// prescribedForm describes one of the official Vietnamese forms, such as the receipt. If headSigns is set, the head of
// the unit must sign the form. The form's number varies by regulation; see the [circulars] table.
type prescribedForm struct {
	kind      view.SlipKind
	title     i18n.Msg
	headSigns bool
}

var forms = []prescribedForm{
	{kind: view.SlipReceipt, title: "prescribed::Receipt and appointment for the result"},
	{kind: view.SlipSupplement, title: "prescribed::Request to supplement and complete the application"},
	{kind: view.SlipRefusal, title: "prescribed::Refusal to receive the application"},
	{kind: view.SlipApology, title: "prescribed::Apology and request for more time", headSigns: true},
	{kind: view.SlipStop, title: "prescribed::Notice that processing has stopped", headSigns: true},
	{kind: view.SlipControl, title: "prescribed::Control sheet of the case"},
	{kind: view.SlipLogbook, title: "prescribed::Logbook of cases"},
}

// plainTitles has the titles of the printed forms for districts outside Viet Nam, where no official forms apply. Lists
// of issued papers use these titles in every district.
var plainTitles = map[view.SlipKind]i18n.Text{
	view.SlipReceipt:    i18n.T("slip::Receipt"),
	view.SlipSupplement: i18n.T("Request for further information"),
	view.SlipRefusal:    i18n.T("Notice of refusal"),
	view.SlipApology:    i18n.T("Apology for a delay"),
	view.SlipStop:       i18n.T("Termination notice"),
	view.SlipControl:    i18n.T("Control sheet"),
	view.SlipLogbook:    i18n.T("Case logbook"),
}

// circulars lists the Vietnamese regulations that prescribe the official forms, oldest first. A case uses the
// regulation that was in force when it was opened. In each regulation, numbers[i] is the official number of forms[i].
//
// The 2026 circular inserts a new form 05, the applicant's request to stop, which shifts the later numbers. The numbers
// 07 and 08 are inferred from that shift, and no jurist has confirmed them.
var circulars = []struct {
	from    calendar.Date
	source  string
	numbers [7]string
}{
	{calendar.DateOf(2025, time.September, 15), "03/2025/TT-VPCP", [7]string{"01", "02", "03", "04", "05", "06", "07"}},
	{calendar.DateOf(2026, time.October, 10), "13/2026/TT-BTP", [7]string{"01", "02", "03", "04", "06", "07", "08"}},
}

// formOf returns the heading of a printed form of the given kind, for a case received on the given date. In Viet Nam,
// the heading has the official title, form number and legal source. Elsewhere it has only a plain title. The second
// result is false if the kind is unknown.
func (d *District) formOf(kind view.SlipKind, received calendar.Date) (view.SlipForm, bool) {
	// These kinds have no official form, so use the letterhead of the receipt. The caller supplies the title.
	if kind == view.SlipNotice || kind == view.SlipTransfer {
		receipt, ok := d.formOf(view.SlipReceipt, received)
		return view.SlipForm{Kind: kind, Source: receipt.Source, Language: receipt.Language}, ok
	}

	form, ok := slipForm(kind, received)
	form.Language = d.Lang
	if !d.Calendar().Zone().IsVietnam() {
		form.Number = ""
		form.Source = ""
		form.Title = plainTitles[kind].In(d.Lang)
	}
	return form, ok
}

// slipForm returns the title, number and legal source of the official Vietnamese form of the given kind, for a case
// received on the given date. It returns false if there is no such form. For a date before all the known regulations,
// it uses the earliest.
func slipForm(kind view.SlipKind, received calendar.Date) (view.SlipForm, bool) {
	i := slices.IndexFunc(forms, func(f prescribedForm) bool { return f.kind == kind })
	if i < 0 {
		return view.SlipForm{}, false
	}

	inForce := circulars[0]
	for _, circular := range circulars {
		if circular.from <= received {
			inForce = circular
		}
	}

	return view.SlipForm{
		Kind:      kind,
		Title:     forms[i].title.In(i18n.VI),
		HeadSigns: forms[i].headSigns,
		Number:    inForce.numbers[i],
		Source:    i18n.T("prescribed::Circular %s", inForce.source).In(i18n.VI),
	}, true
}

// issuedSlips returns the kinds of slip that entry e issues. An applicant who withdraws always gets a notice that
// processing has stopped, even if the procedure does not issue one (Circular 03/2025/TT-VPCP art. 7).
func issuedSlips(e *journal.Entry) (kinds []view.SlipKind) {
	for _, d := range e.Issued {
		if d != procedure.Notice && d != procedure.Result {
			kinds = append(kinds, view.SlipKind(d))
		}
	}
	if issuesNotice(e) {
		kinds = append(kinds, view.SlipNotice)
	}
	if e.Outcome == procedure.Withdrawn {
		kinds = append(kinds, view.SlipStop)
	}
	return kinds
}

// promisedDue returns the date by which the applicant should get the result, and the text of the time limit behind that
// date, such as "5 working days".
//
// The date is the latest due date among the active timers, or among all the timers if none is active. A later date that
// was promised in an apology replaces a timer's due date. Both results are zero if there is no date.
func promisedDue(timers []sla.Timer) (due time.Time, limit i18n.Text) {
	anyRuns := slices.ContainsFunc(timers, func(t sla.Timer) bool { return t.Active })
	for i := range timers {
		timer := &timers[i]
		if anyRuns && !timer.Active {
			continue
		}

		if last := calendar.Later(timer.Due, timer.Promised); last.After(due) {
			due = last
			limit = limitForApplicants(timer.Limit)
		}
	}
	return due, limit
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

// handovers returns the rows of the control sheet, an official form that tracks a case from unit to unit. There is one
// row for each handover, which says who passed the case to whom, when, and whether that was on time.
func (c *Case) handovers() []view.SlipHandover {
	hist := c.History
	periods := hist.HoldingPeriods[history.Units]

	var rows []view.SlipHandover
	for i := 1; i < len(periods); i++ {
		from := &periods[i-1]
		to := &periods[i]
		entry := &hist.Entries[to.Seq-1]
		row := view.SlipHandover{
			From:   c.PartyTitleAt(from.Assignee, to.At),
			Taker:  c.firstOfficerIn(periods, i),
			To:     c.PartyTitleAt(to.Assignee, to.At),
			At:     c.slipTime(hist.Calendar, to.At),
			Result: c.timeliness(from, to),
			Note:   c.Labels.Events[entry.Event].In(c.Lang),
		}

		if entry.ByOfficer() { // no officer hands the case over if the engine or the applicant made the transition
			row.Giver = c.OfficerAt(entry.Actor, entry.At)
		}

		// If the entry records a visit by the applicant, the case was waiting for them. The step's deadline was then
		// the applicant's, so do not rate the unit as early or late.
		if stated := cmp.Or(hist.CorrectedSupply(entry), entry.StatedSupply()); !stated.IsZero() {
			row.Result = ""
			row.Note += c.tr(" (the applicant came at %s)", c.slipTime(hist.Calendar, stated))
		}
		if c.wasReceivedOverdue(from) {
			row.Note += c.tr(" (received overdue)")
		}
		if to.Return > 0 { // the case was sent back; the returns between two units are numbered
			row.Note += c.tr(" (return %d)", to.Return)
		}
		rows = append(rows, row)
	}
	return rows
}

// firstOfficerIn returns the name of the officer who took the case when it reached a unit, for the printed log of
// handovers. The unit had the case during periods[i].
//
// That officer is the first who held the case during the period or, failing that, the first who acted on it. The result
// is "" if there is no such officer.
func (c *Case) firstOfficerIn(periods []history.HoldingPeriod, i int) string {
	period := &periods[i]
	isLast := i+1 == len(periods)
	for _, officer := range c.History.HoldingPeriods[history.Officers] {
		isDuringPeriod := !officer.At.Before(period.At) && (isLast || officer.At.Before(periods[i+1].At))
		if officer.Unit == period.Assignee && isDuringPeriod && !officer.IsAtOffice() {
			return c.OfficerAt(officer.Assignee, officer.At)
		}
	}

	// Include the entry that ends the period, because an officer of this unit made it.
	entries := c.History.Entries[period.Seq:]
	if !isLast {
		entries = c.History.Entries[period.Seq:periods[i+1].Seq]
	}
	for _, e := range entries {
		if e.HeldBy != "" && e.Before.Assignee.Office.IsZero() {
			return c.OfficerAt(e.HeldBy, e.At)
		}
	}
	return ""
}

// slipDay formats a date in the long style of official forms, such as "2 March 2026".
func (d *District) slipDay(date calendar.Date) string {
	return startInUTC(date).Format(d.tr("formal_date_layout::2 January 2006"))
}

// slipTime formats a time in the style of official forms, such as "15:04, Monday 2 March 2026". It returns "" for the
// zero time. Midnight is treated as the end of the previous day, and only that day is shown.
func (d *District) slipTime(cal *calendar.Calendar, t time.Time) string {
	if t.IsZero() {
		return ""
	}

	date := cal.DueDate(t)
	written := i18n.Text{VI: cal.Zone().FormatDate(date), EN: d.slipDay(date)}
	day := d.tr("weekday_and_date::%s %s", i18n.Weekday(date.Weekday()), written)

	if t.Equal(cal.Midnight(date + 1)) {
		return day
	}
	return cal.Local(t).Format(d.tr("slip::15:04, ")) + day
}
