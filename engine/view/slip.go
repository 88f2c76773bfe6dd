package view

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"rsc.io/qr"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// SlipKind identifies a printed form of the one-stop offices. A slip that a move issues has
// the name of its [procedure.IssuedDocument].
type SlipKind string

// The slips that have a prescribed form.
const (
	SlipReceipt    = SlipKind(procedure.Receipt)
	SlipSupplement = SlipKind(procedure.SupplementRequest)
	SlipRefusal    = SlipKind(procedure.Refusal)
	SlipApology    = SlipKind(procedure.Apology)
	SlipStop       = SlipKind("stop_notice")
	SlipControl    = SlipKind("control_sheet")
	SlipRegister   = SlipKind("register")
)

// SlipForm is a prescribed form. Source is the circular that prescribes it, and Title is its
// heading. HeadSigns means that the head of the office signs, rather than the author.
type SlipForm struct {
	Kind          SlipKind
	Number        string
	Source, Title string
	HeadSigns     bool
}

// forms holds the parts of each form that are the same in every circular.
var forms = []SlipForm{
	{Kind: SlipReceipt, Title: "Giấy tiếp nhận hồ sơ và hẹn trả kết quả"},
	{Kind: SlipSupplement, Title: "Phiếu yêu cầu bổ sung, hoàn thiện hồ sơ"},
	{Kind: SlipRefusal, Title: "Phiếu từ chối tiếp nhận giải quyết hồ sơ"},
	{Kind: SlipApology, Title: "Văn bản xin lỗi và đề nghị gia hạn thời gian giải quyết", HeadSigns: true},
	{Kind: SlipStop, Title: "Thông báo dừng giải quyết hồ sơ", HeadSigns: true},
	{Kind: SlipControl, Title: "Phiếu kiểm soát quá trình giải quyết hồ sơ"},
	{Kind: SlipRegister, Title: "Sổ theo dõi hồ sơ"},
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
	{calendar.DateOf(2025, time.September, 15), "Thông tư 03/2025/TT-VPCP", [7]string{"01", "02", "03", "04", "05", "06", "07"}},
	{calendar.DateOf(2026, time.October, 10), "Thông tư 13/2026/TT-BTP", [7]string{"01", "02", "03", "04", "06", "07", "08"}},
}

// slipForm returns the form in force for a case received on a date. Earlier dates get the
// first circular.
func slipForm(kind SlipKind, received calendar.Date) (SlipForm, bool) {
	i := slices.IndexFunc(forms, func(f SlipForm) bool { return f.Kind == kind })
	if i < 0 {
		return SlipForm{}, false
	}
	f, c := forms[i], &circulars[0]
	for j := range circulars {
		if circulars[j].from <= received {
			c = &circulars[j]
		}
	}
	f.Number, f.Source = c.numbers[i], c.source
	return f, true
}

// IssuedSlips returns the slips that an entry issues. An applicant who withdraws always gets
// the stop notice, even if the procedure does not issue it (Circular 03/2025/TT-VPCP art. 7).
func IssuedSlips(e *casefile.Entry) (kinds []SlipKind) {
	for _, d := range e.Issued {
		if d != procedure.Notice && d != procedure.Result {
			kinds = append(kinds, SlipKind(d))
		}
	}
	if e.Outcome == procedure.Withdrawn {
		kinds = append(kinds, SlipStop)
	}
	return kinds
}

// Slip is a form, filled in. The form is prescribed, so its text is always Vietnamese. Unknown
// values are "".
type Slip struct {
	SlipForm
	Case         string // the case number
	Ward, Office string // the issuer
	Day          string // the date of issue
	Applicant    string
	Address      string
	Phone        string
	ResultBy     string // how the applicant wants to get the result
	Procedure    string
	Papers       []string // handed in so far, or asked for by a supplement request
	Reason       string
	Limit        string // the time that the procedure allows
	Received     string
	Due          string // when the result is promised, or the papers are due
	Before       string // the date promised before an apology
	Signer       string
	Handovers    []SlipHandover
	Cases        []SlipCase
}

// SlipHandover is a row of the control sheet: one unit hands the case to another.
type SlipHandover struct {
	From, To     string
	Giver, Taker string // officers; "" if unknown
	At           string
	Result       string // whether the giver was early, on time or late
	Note         string
}

// ShowSlip fills in a slip for a case, on the form in force when the case was received. seq is
// the entry that issued the slip, or 0 for the latest one; it is ignored for the control
// sheet, which every case has. If there is no such slip, the error is engine.ErrNotFound.
//
// The caller must check that the user may read personal values. A control sheet has none.
func ShowSlip(ctx context.Context, eng *engine.Engine, kind SlipKind, district, id string, seq int64) (s Slip, err error) {
	notFound := &engine.Error{
		Kind:    engine.ErrNotFound,
		Message: i18n.Text{VI: "hồ sơ này không có giấy tờ ấy", EN: "this case has no such slip"},
	}
	c, err := eng.Case(ctx, district, id)
	if err != nil {
		return s, err
	}
	if c.Watched != nil { // the official system prints its slips
		return s, notFound
	}
	h, err := eng.History(ctx, c.District, c.ID)
	if err != nil {
		return s, err
	}
	names, err := FetchNames(ctx, eng, &c)
	if err != nil {
		return s, err
	}
	at := len(h.Entries) - 1
	for kind != SlipControl && at >= 0 && (seq != 0 && h.Entries[at].Seq != seq || !slices.Contains(IssuedSlips(h.Entries[at].Entry), kind)) {
		at--
	}
	form, known := slipForm(kind, h.Calendar.DateOf(c.Opened))
	if !known || at < 0 {
		return s, notFound
	}
	e := &h.Entries[at]
	s = Slip{
		SlipForm: form, Case: c.Number, Ward: c.DistrictTitle.VI, Procedure: c.Title.VI,
		Received: slipTime(h.Calendar, c.Opened), Day: slipDay(h.Calendar.DateOf(e.At)),
	}
	after := h.Case
	if at+1 < len(h.Entries) {
		after = h.Entries[at+1].Before
	}
	due, limit := promisedDue(after.Clocks)
	s.Limit = limit
	if kind == SlipControl {
		s.Day, s.Due = slipDay(h.Calendar.DateOf(h.Until)), slipTime(h.Calendar, due)
		s.Office = names.unitTitle(h.Entries[0].Holder.Unit, h.Entries[0].At).VI
		s.addHandovers(h, &names)
		return s, nil
	}
	unit := cmp.Or(e.Before.Holder.Unit, e.Holder.Unit)
	s.Office = names.unitTitle(unit, e.At).VI
	if u := h.Register.Organisation().At(e.At).Unit(unit); form.HeadSigns && u != nil && u.Head != "" {
		s.Signer = names.People.Officer(u.Head)
	} else if !form.HeadSigns && e.ByOfficer() {
		s.Signer = names.People.Officer(e.Actor)
	}
	switch kind {
	case SlipReceipt:
		s.Received = slipTime(h.Calendar, e.At)
		for i := range h.Entries[:at+1] {
			for _, d := range h.Entries[i].Documents {
				if t := names.Labels.Documents[d.Name].VI; !slices.Contains(s.Papers, t) {
					s.Papers = append(s.Papers, t)
				}
			}
		}
	case SlipSupplement:
		due = after.Visit.Due
		for _, name := range e.Lacks {
			s.Papers = append(s.Papers, names.Labels.Documents[name].VI)
		}
	case SlipApology:
		before, _ := promisedDue(e.Before.Clocks)
		s.Before = slipTime(h.Calendar, before)
	}
	s.Due = slipTime(h.Calendar, due)
	if s.Applicant, err = eng.ApplicantName(ctx, c.District, c.ID, ""); err != nil {
		return s, err
	}
	if s.Address, s.Phone, s.ResultBy, err = fetchContact(ctx, eng, &c); err != nil {
		return s, err
	}
	reasons, _, err := eng.Reasons(ctx, c.District, c.ID, "")
	s.Reason = reasons[e.Seq]
	return s, err
}

// fetchContact returns the applicant's contact details, and how they want to get the result.
func fetchContact(ctx context.Context, eng *engine.Engine, c *engine.Case) (address, phone, resultBy string, err error) {
	values, err := eng.PersonalValues(ctx, c.District, c.ID)
	if err != nil {
		return "", "", "", err
	}
	labels, err := eng.Labels(ctx, c.Identity)
	by := values[procedure.ResultBy]
	return values[procedure.Address], values[procedure.Phone], cmp.Or(labels.Choices[procedure.ResultBy][by].VI, by), err
}

// promisedDue returns the date by which the result is promised, and the limit that sets it.
// That is the latest date among the running clocks, or among all if none runs, including a
// date promised in an apology.
func promisedDue(clocks []casefile.Timer) (due time.Time, limit string) {
	runs := slices.ContainsFunc(clocks, func(k casefile.Timer) bool { return k.Active })
	for i := range clocks {
		k := &clocks[i]
		last := calendar.Later(k.Due, k.Promised)
		if k.Active == runs && last.After(due) {
			due, limit = last, k.Limit.Text().VI
		}
	}
	return due, limit
}

// addHandovers adds the rows of the control sheet. A unit was late if a visit expired while it
// held the case.
func (s *Slip) addHandovers(h *history.History, names *Names) {
	holds := h.Holds[history.Units]
	for i := 1; i < len(holds); i++ {
		from, to := &holds[i-1], &holds[i]
		e := &h.Entries[to.Seq-1]
		x := SlipHandover{
			From: names.unitTitle(from.Holder, to.At).VI, To: names.unitTitle(to.Holder, to.At).VI, At: slipTime(h.Calendar, to.At),
		}
		if e.ByOfficer() {
			x.Giver = names.People.Officer(e.Actor)
		}
		for _, o := range h.Holds[history.Officers] {
			if o.Unit == to.Holder && !o.At.Before(to.At) && (i+1 == len(holds) || o.At.Before(holds[i+1].At)) {
				x.Taker = names.People.Officer(o.Holder)
				break
			}
		}
		if due := e.Before.Visit.Due; !due.IsZero() {
			x.Result = "Trước hạn"
			if h.Calendar.DueDate(due) == h.Calendar.DateOf(to.At) {
				x.Result = "Đúng hạn"
			}
		}
		if slices.ContainsFunc(h.Entries[from.Seq-1:to.Seq], func(e history.Entry) bool {
			return e.Kind == casefile.Expired && !e.Refuted && e.Deadline.Timer == procedure.VisitClock && e.Deadline.Class == casefile.Overdue
		}) {
			x.Result = "Quá hạn"
		}
		x.Note = names.Labels.Events[e.Event].VI
		if to.Return > 0 {
			x.Note += fmt.Sprintf(" (lần %d)", to.Return)
		}
		s.Handovers = append(s.Handovers, x)
	}
}

// SlipCase is a row of the register.
type SlipCase struct {
	Number, Procedure string
	Applicant         string
	Contact           string // address and telephone
	ResultBy          string
	Received          string
	Due, Ended        string
	Note              string // the final state
}

// ShowRegisterSlip fills in the register of the cases that a district received in [from,
// until), in order of receipt, on the form in force on from. It names only the applicants that
// person may read, and leaves out child cases and watched dossiers.
//
// after is the cursor of the page, "" for the first. next is "" on the last page.
func ShowRegisterSlip(ctx context.Context, eng *engine.Engine, district, person string, from, until calendar.Date, after string, limit int) (s Slip, next string, err error) {
	d, err := eng.District(ctx, district)
	if err != nil {
		return s, "", err
	}
	cal := d.Calendar
	s.SlipForm, _ = slipForm(SlipRegister, from)
	s.Ward = d.Name
	if d.Names != nil {
		s.Ward = d.Names.District.VI
	}
	page, err := eng.Page(ctx, engine.Query{
		District: district, Opened: engine.Span{From: cal.Midnight(from), Until: cal.Midnight(until)},
		Own: true, After: after, Limit: limit, Brief: true,
	})
	if err != nil {
		return s, "", err
	}
	for i := range page.Cases {
		c := &page.Cases[i]
		if c.Parent.Case != "" {
			continue
		}
		x := SlipCase{Number: c.Number, Procedure: c.Title.VI, Received: formatDate(cal.DateOf(c.Opened))}
		if x.Applicant, err = eng.ApplicantName(ctx, c.District, c.ID, person); err != nil {
			return s, "", err
		}
		if x.Applicant != "" { // person may read this case
			address, phone, by, err := fetchContact(ctx, eng, c)
			if err != nil {
				return s, "", err
			}
			x.Contact, x.ResultBy = strings.Join(slices.DeleteFunc([]string{address, phone}, func(s string) bool { return s == "" }), ", "), by
		}
		clocks := make([]casefile.Timer, len(c.Clocks))
		for j, k := range c.Clocks {
			clocks[j] = casefile.Timer{Active: k.On, Due: k.Due, Promised: k.Promised}
		}
		if due, _ := promisedDue(clocks); !due.IsZero() {
			x.Due = formatDate(cal.DueDate(due))
		}
		if c.Outcome != "" {
			x.Ended, x.Note = formatDate(cal.DateOf(c.Ended)), c.StateTitle.VI
		}
		s.Cases = append(s.Cases, x)
	}
	return s, page.Next, nil
}

// slipDay formats a date as official forms do.
func slipDay(d calendar.Date) string {
	year, month, day := d.Civil()
	return fmt.Sprintf("ngày %02d tháng %02d năm %d", day, month, year)
}

// slipTime formats an instant as official forms do, or returns "" for zero. Midnight is
// written as the date that it ends.
func slipTime(cal *calendar.Calendar, t time.Time) string {
	if t.IsZero() {
		return ""
	}
	d := cal.DueDate(t)
	day := i18n.Weekday(d.Weekday()).VI + " ngày " + formatDate(d)
	if t.Equal(cal.Midnight(d + 1)) {
		return day
	}
	return cal.Local(t).Format("15 giờ 04, ") + day
}

// QRCode encodes text as a QR code in SVG, with the margin that scanners need.
func QRCode(text string) (string, error) {
	code, err := qr.Encode(text, qr.M)
	if err != nil {
		return "", err
	}
	const margin = 4
	var b strings.Builder
	fmt.Fprintf(&b, `<svg viewBox="0 0 %d %[1]d" role="img" aria-label="QR"><path fill="#fff" d="M0 0h%[1]dv%[1]dH0z"/><path d="`, code.Size+2*margin)
	for y := range code.Size {
		for x := range code.Size {
			if code.Black(x, y) {
				fmt.Fprintf(&b, "M%d %dh1v1h-1z", x+margin, y+margin)
			}
		}
	}
	b.WriteString(`"/></svg>`)
	return b.String(), nil
}
