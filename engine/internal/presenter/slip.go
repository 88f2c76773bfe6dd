package presenter

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Slip fills in a slip, on the form in force when the case was received. seq is the entry that
// issued the slip, or 0 for the latest one; it is ignored for the control sheet, which every
// case has. ok is false if there is no such slip. In Viet Nam the forms are prescribed, so Lang
// must be Vietnamese there.
func (c *Case) Slip(kind view.SlipKind, seq int64) (s view.Slip, ok bool) {
	h := c.History
	at := len(h.Entries) - 1
	for kind != view.SlipControl && at >= 0 && (seq != 0 && h.Entries[at].Seq != seq || !slices.Contains(issuedSlips(h.Entries[at].Entry), kind)) {
		at--
	}
	form, known := c.formOf(kind, h.Calendar.DateOf(c.File.Opened))
	if !known || at < 0 {
		return s, false
	}
	e, after := &h.Entries[at], h.Case
	if at+1 < len(h.Entries) {
		after = h.Entries[at+1].Before
	}
	due, limit := PromisedDue(after.Clocks)
	s = view.Slip{
		SlipForm: form, Case: c.Number, DistrictTitle: c.Title(), Procedure: c.Machine.Title.In(c.Lang), Limit: limit.In(c.Lang),
		Received: c.slipTime(h.Calendar, c.File.CountsFrom()), Day: c.slipDay(h.Calendar.DateOf(e.At)),
	}
	if kind == view.SlipControl {
		s.Day = c.slipDay(h.Calendar.DateOf(h.Until))
		s.Due = c.slipDue(h.Calendar, due)
		s.Office = c.UnitTitleAt(c.receivingUnit(), h.Entries[0].At)
		s.Handovers = c.handovers()
		return s, true
	}
	for i := at + 1; i < len(h.Entries); i++ {
		x := &h.Entries[i]
		if x.Kind != casefile.Corrected && (x.Migration == nil || !x.Migration.ForReceipt) {
			continue
		}
		s.Corrected = h.Calendar.Zone().FormatDate(h.Calendar.DateOf(x.At))
		if kind == view.SlipReceipt && slices.ContainsFunc(x.TimerChanges, func(t casefile.TimerChange) bool { return t.Timer != procedure.VisitClock }) {
			clocks := h.Case.Clocks
			if i+1 < len(h.Entries) {
				clocks = h.Entries[i+1].Before.Clocks
			}
			due, limit = PromisedDue(clocks)
			s.Limit = limit.In(c.Lang)
		}
	}
	unit := cmp.Or(e.Before.Holder.Unit, c.receivingUnit())
	s.Office = c.UnitTitleAt(unit, e.At)
	if u := c.Register.Timeline.At(e.At).Unit(unit); form.HeadSigns && u != nil && u.Head != "" {
		s.Signer = c.signerFor(u.Head, e)
	} else if !form.HeadSigns && e.ByOfficer() {
		s.Signer = c.OfficerAt(e.Actor, e.At)
	}
	switch kind {
	case view.SlipReceipt:
		if isReception := e.Before.Visits <= 1; isReception && c.countsFromStatedReceipt() {
			due = cmp.Or(c.backdatedDue(), due)
		} else if e.Kind != casefile.Opened {
			s.Received = c.slipTime(h.Calendar, cmp.Or(e.StatedSupply(), c.File.Predecessor.Receipt, e.At))
		}
		for i := range h.Entries[:at+1] {
			for _, d := range h.Entries[i].Documents {
				if t := c.DocumentTitle(d.Name); !slices.Contains(s.Documents, t) {
					s.Documents = append(s.Documents, t)
				}
			}
		}
	case view.SlipSupplement:
		due = after.Visit.Due
		for _, name := range e.Lacks {
			s.Documents = append(s.Documents, c.DocumentTitle(name))
		}
	case view.SlipRefusal:
		if signed := c.History.SignatureOf(at); signed != nil { // the prescribed form is for refusing to receive a case
			s.Number = ""
			s.Title = c.say("signed::Notice of refusal")
			s.HeadSigns = true
			s.Office = ""
			s.Signer = c.OfficerAt(signed.Actor, signed.At)
			s.SignerTitle = c.signerTitle(signed)
			if by := signed.Before.Holder; by.Role != procedure.RankSigner { // a body that decides in its own name
				s.Office = c.UnitTitleAt(by.Unit, signed.At)
			}
			s.ResultNumber = c.Values()[procedure.ResultNumber]
		}
	case view.SlipApology:
		before, _ := PromisedDue(e.Before.Clocks)
		s.Before = c.slipTime(h.Calendar, before)
	}
	s.Due = c.slipDue(h.Calendar, due)
	s.Applicant = c.Applicant()
	s.Reason = c.reasonForApplicant(e.Entry)
	s.Address, s.Phone, s.ResultBy = c.contact()
	s.Values, s.Desk = c.entered(), c.desk()
	if c.Root != nil {
		c.addressToRoot(&s, e.At)
	}
	return s, true
}

// signerFor returns the name of whoever signs the slip of an entry for a head: the head or, during the head's leave, a
// substitute who is present. If there is none, it returns "", so that the name can be written by hand.
func (c *Case) signerFor(head string, e *history.Entry) string {
	org := c.Register.Timeline.At(e.At)
	if e.Actor == head || org.AwayUntil(head, e.At).IsZero() {
		return c.OfficerAt(head, e.At)
	}
	for _, officer := range append([]string{e.Actor}, org.People()...) {
		if org.IsSubstitute(officer, head, e.At) && org.AwayUntil(officer, e.At).IsZero() {
			return c.OfficerAt(officer, e.At)
		}
	}
	return ""
}

// countsFromStatedReceipt reports whether a clock of the case starts at a confirmed, earlier time of receipt.
func (c *Case) countsFromStatedReceipt() bool {
	f := c.File
	return f.Arrived.Before(f.Opened) && slices.ContainsFunc(f.Clocks, func(t casefile.Timer) bool { return t.FirstStarted.Equal(f.Arrived) })
}

// backdatedDue returns the due that a receipt promises when it counts from the confirmed, earlier time.
func (c *Case) backdatedDue() time.Time {
	clocks := slices.Clone(c.File.Clocks)
	for i := range clocks {
		t := &clocks[i]
		t.Active = t.FirstStarted.Equal(c.File.Arrived)
		t.Due = t.FirstDue
		t.Promised = time.Time{}
	}
	due, _ := PromisedDue(slices.DeleteFunc(clocks, func(t casefile.Timer) bool { return !t.Active }))
	return due
}

// slipDue is slipTime for a due. It tells the applicant if the date may still move, and why.
func (c *Case) slipDue(cal *calendar.Calendar, due time.Time) string {
	return c.slipTime(cal, due) + textIf(view.IsProvisional(cal, due),
		c.say(" (provisional, because that year's holidays are not announced yet)"))
}

// entered returns the values that were entered at the opening, as they are now, without those
// for which the forms have a line of their own.
func (c *Case) entered() []view.Value {
	return slices.DeleteFunc(c.fields(c.Values()), func(v view.Value) bool {
		return slices.Contains([]string{c.ApplicantField(), procedure.Address, procedure.Phone, procedure.ResultBy}, v.Name) ||
			!slices.ContainsFunc(c.Entries[0].Data, func(d casefile.Datum) bool { return d.Name == v.Name })
	})
}

// contact returns the applicant's contact details, and how they want to get the result.
func (c *Case) contact() (address, phone, resultBy string) {
	values := c.Values()
	return values[procedure.Address], values[procedure.Phone], c.title(c.Labels.Choices[procedure.ResultBy], values[procedure.ResultBy])
}

// RegisterSlip returns the register of cases without its rows, on the form in force on a date.
func (d *District) RegisterSlip(on calendar.Date) view.Slip {
	form, _ := d.formOf(view.SlipRegister, on)
	return view.Slip{SlipForm: form, DistrictTitle: d.Title()}
}

// RegisterRow returns the row of the case in the register.
func (c *Case) RegisterRow() view.SlipCase {
	cal := c.Calendar()
	row := view.SlipCase{
		Number: c.Number, Procedure: c.Machine.Title.In(c.Lang), Received: cal.Zone().FormatDate(cal.DateOf(c.File.CountsFrom())), Applicant: c.Applicant(),
	}
	address, phone, resultBy := c.contact()
	row.Contact = address + textIf(address != "" && phone != "", ", ") + phone
	row.ResultBy = resultBy
	if due, _ := PromisedDue(c.File.Clocks); !due.IsZero() {
		row.Due = cal.Zone().FormatDate(cal.DueDate(due)) + view.ProvisionalNote(view.IsProvisional(cal, due)).In(c.Lang)
	}
	day := func(t time.Time) string { return textIf(!t.IsZero(), cal.Zone().Format(t, "{date}")) }
	row.Decided = day(c.History.Decided())
	row.HandedOver = day(c.History.HandedOver())
	if c.File.Ended() {
		row.Notes = []string{casefile.StatusOf(c.Machine, c.File).Title.In(c.Lang) + textIf(row.Decided == "", ", "+day(c.File.Visit.Stopped))}
	} else if c.Ending().IsRefusal {
		row.Notes = []string{c.say("Refused")}
	}
	for _, v := range c.fields(c.Values()) {
		switch v.Name {
		case procedure.CollectedBy:
			row.Recipient = v.Value
		case procedure.ResultNumber, procedure.PostalCode, procedure.FeePaid:
			row.Notes = append(row.Notes, v.Title+": "+v.Value)
		}
	}
	return row
}

// prescribedForm holds the parts of a form that are the same in every circular.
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
	{kind: view.SlipRegister, title: "prescribed::Register of cases"},
}

// plainTitles are the titles of the forms where none are prescribed.
var plainTitles = map[view.SlipKind]i18n.Text{
	view.SlipReceipt:    i18n.T("slip::Receipt"),
	view.SlipSupplement: i18n.T("Request for further information"),
	view.SlipRefusal:    i18n.T("Notice of refusal"),
	view.SlipApology:    i18n.T("Apology for a delay"),
	view.SlipStop:       i18n.T("Termination notice"),
	view.SlipControl:    i18n.T("Control sheet"),
	view.SlipRegister:   i18n.T("Case register"),
}

// circulars prescribe the forms for cases received from their date until the next circular.
// Their numbers are in the order of forms. The 2026 circular inserts the applicant's request
// to stop as form 05; the numbers after 06 are inferred from that, and no jurist has confirmed
// them.
var circulars = []struct {
	from    calendar.Date
	source  string
	numbers [7]string
}{
	{calendar.DateOf(2025, time.September, 15), "03/2025/TT-VPCP", [7]string{"01", "02", "03", "04", "05", "06", "07"}},
	{calendar.DateOf(2026, time.October, 10), "13/2026/TT-BTP", [7]string{"01", "02", "03", "04", "06", "07", "08"}},
}

// formOf is slipForm for a district. Outside Viet Nam nothing is prescribed, and a form has only a title.
func (d *District) formOf(kind view.SlipKind, received calendar.Date) (view.SlipForm, bool) {
	f, ok := slipForm(kind, received)
	if f.Language = d.Lang; !d.Calendar().Zone().IsVietnam() {
		f.Number = ""
		f.Source = ""
		f.Title = plainTitles[kind].In(d.Lang)
	}
	return f, ok
}

// slipForm returns the form in force for a case received on a date. Earlier dates get the
// first circular.
func slipForm(kind view.SlipKind, received calendar.Date) (view.SlipForm, bool) {
	i := slices.IndexFunc(forms, func(f prescribedForm) bool { return f.kind == kind })
	if i < 0 {
		return view.SlipForm{}, false
	}
	c := &circulars[0]
	for j := range circulars {
		if circulars[j].from <= received {
			c = &circulars[j]
		}
	}
	return view.SlipForm{
		Kind:      kind,
		Title:     forms[i].title.In(i18n.VI),
		HeadSigns: forms[i].headSigns,
		Number:    c.numbers[i],
		Source:    i18n.T("prescribed::Circular %s", c.source).In(i18n.VI),
	}, true
}

// issuedSlips returns the slips that an entry issues. An applicant who withdraws always gets
// the stop notice, even if the procedure does not issue it (Circular 03/2025/TT-VPCP art. 7).
func issuedSlips(e *casefile.Entry) (kinds []view.SlipKind) {
	for _, d := range e.Issued {
		if d != procedure.Notice && d != procedure.Result {
			kinds = append(kinds, view.SlipKind(d))
		}
	}
	if e.Outcome == procedure.Withdrawn {
		kinds = append(kinds, view.SlipStop)
	}
	return kinds
}

// PromisedDue returns the date by which the result is promised, and the limit that sets it.
// That is the latest date among the running clocks, or among all if none runs, including a
// date promised in an apology.
func PromisedDue(clocks []casefile.Timer) (due time.Time, limit i18n.Text) {
	runs := slices.ContainsFunc(clocks, func(k casefile.Timer) bool { return k.Active })
	for i := range clocks {
		k := &clocks[i]
		last := calendar.Later(k.Due, k.Promised)
		if k.Active == runs && last.After(due) {
			due, limit = last, limitForApplicants(k.Limit)
		}
	}
	return due, limit
}

// limitForApplicants formats a limit, and explains its cut-off.
func limitForApplicants(l procedure.Limit) i18n.Text {
	if l.CutOff <= 0 {
		return l.Text()
	}
	hour, minute := l.CutOff/60, l.CutOff%60
	at := i18n.T("time_of_day::%02d:%02d", hour, minute)
	if minute == 0 {
		at = i18n.T("time_of_day::%02d:00", hour)
	}
	if l.CutOff = 0; l.Unit == calendar.SameDay {
		return i18n.T("%s; the next working day if received after %s", l.Text(), at)
	}
	return i18n.T("%s; a case received after %s counts as the next day's", l.Text(), at)
}

// handovers returns the rows of the control sheet. A unit was late if a visit expired while it
// held the case.
func (c *Case) handovers() (rows []view.SlipHandover) {
	h := c.History
	periods := h.HoldingPeriods[history.Units]
	for i := 1; i < len(periods); i++ {
		from, to := &periods[i-1], &periods[i]
		e := &h.Entries[to.Seq-1]
		x := view.SlipHandover{
			From: c.UnitTitleAt(from.Holder, to.At), To: c.UnitTitleAt(to.Holder, to.At), At: c.slipTime(h.Calendar, to.At),
		}
		if e.ByOfficer() {
			x.Giver = c.OfficerAt(e.Actor, e.At)
		}
		for _, o := range h.HoldingPeriods[history.Officers] {
			if o.Unit == to.Holder && !o.At.Before(to.At) && (i+1 == len(periods) || o.At.Before(periods[i+1].At)) {
				x.Taker = c.OfficerAt(o.Holder, o.At)
				break
			}
		}
		if due := h.DueOf(&e.Before.Visit); !due.IsZero() {
			x.Result = c.say("Early")
			if h.Calendar.DueDate(due) == h.Calendar.DateOf(to.At) {
				x.Result = c.say("On time")
			}
		}
		if slices.ContainsFunc(h.Entries[from.Seq-1:to.Seq], func(e history.Entry) bool {
			return e.Kind == casefile.Expired && !e.Refuted && e.Deadline.Timer == procedure.VisitClock && e.Deadline.Class == casefile.Overdue
		}) {
			x.Result = c.say("Late")
		}
		x.Note = c.Labels.Events[e.Event].In(c.Lang)
		if stated := e.StatedSupply(); !stated.IsZero() {
			x.Result = "" // the limit was the applicant's, and says nothing of the time until the entry
			x.Note += c.say(" (the applicant came at %s)", c.slipTime(h.Calendar, stated))
		}
		if to.Return > 0 {
			x.Note += c.say(" (return %d)", to.Return)
		}
		rows = append(rows, x)
	}
	return rows
}

// slipDay formats a date as official forms do.
func (d *District) slipDay(date calendar.Date) string {
	return startInUTC(date).Format(d.say("formal_date_layout::2 January 2006"))
}

// slipTime formats an instant as official forms do, or returns "" for zero. Midnight is
// written as the date that it ends.
func (d *District) slipTime(cal *calendar.Calendar, t time.Time) string {
	if t.IsZero() {
		return ""
	}
	date := cal.DueDate(t)
	written := i18n.Text{VI: cal.Zone().FormatDate(date), EN: d.slipDay(date)}
	day := d.say("weekday_and_date::%s %s", i18n.Weekday(date.Weekday()), written)
	if t.Equal(cal.Midnight(date + 1)) {
		return day
	}
	return cal.Local(t).Format(d.say("slip::15:04, ")) + day
}
