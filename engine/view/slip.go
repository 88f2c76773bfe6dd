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

// SlipKind names an official paper of the one-stop offices. One that a move issues has the
// name of its [procedure.IssuedDocument].
type SlipKind string

// The papers that have a prescribed form.
const (
	SlipReceipt    = SlipKind(procedure.Receipt)
	SlipSupplement = SlipKind(procedure.SupplementRequest)
	SlipRefusal    = SlipKind(procedure.Refusal)
	SlipApology    = SlipKind(procedure.Apology)
	SlipStop       = SlipKind("stop_notice")
	SlipControl    = SlipKind("control_sheet")
	SlipRegister   = SlipKind("register")
)

// SlipForm is a prescribed form. Source is the circular that prescribes it, Title the heading
// of the paper. Heads: the head of the office signs, not who wrote it.
type SlipForm struct {
	Kind          SlipKind
	Number        string
	Source, Title string
	HeadSigns     bool
}

// forms are what the forms have in common from one circular to the next.
var forms = []SlipForm{
	{Kind: SlipReceipt, Title: "Giấy tiếp nhận hồ sơ và hẹn trả kết quả"},
	{Kind: SlipSupplement, Title: "Phiếu yêu cầu bổ sung, hoàn thiện hồ sơ"},
	{Kind: SlipRefusal, Title: "Phiếu từ chối tiếp nhận giải quyết hồ sơ"},
	{Kind: SlipApology, Title: "Văn bản xin lỗi và đề nghị gia hạn thời gian giải quyết", HeadSigns: true},
	{Kind: SlipStop, Title: "Thông báo dừng giải quyết hồ sơ", HeadSigns: true},
	{Kind: SlipControl, Title: "Phiếu kiểm soát quá trình giải quyết hồ sơ"},
	{Kind: SlipRegister, Title: "Sổ theo dõi hồ sơ"},
}

// circulars prescribe the forms for cases received from a day on, until the next one does.
// Numbers are those of forms, in their order. The circular of 2026 inserts the applicant's
// own request to stop as form 05; the numbers after 06 follow from that, and no jurist has
// confirmed them.
var circulars = []struct {
	from    calendar.Date
	source  string
	numbers [7]string
}{
	{calendar.DateOf(2025, time.September, 15), "Thông tư 03/2025/TT-VPCP", [7]string{"01", "02", "03", "04", "05", "06", "07"}},
	{calendar.DateOf(2026, time.October, 10), "Thông tư 13/2026/TT-BTP", [7]string{"01", "02", "03", "04", "06", "07", "08"}},
}

// slipForm is the form of a paper for a case received on a day. Before the first circular
// that is known here, it is the form of that one.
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

// IssuedSlips are the papers with a prescribed form that an entry gives out. The applicant who
// withdraws gets the notice of stopping, whether or not the procedure says so (Circular
// 03/2025/TT-VPCP art. 7).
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

// Slip is an official paper, filled in. Its form is prescribed, so its words are Vietnamese
// for every reader. What is not known is "".
type Slip struct {
	SlipForm
	Case         string // its number
	Ward, Office string // who gives it out
	Day          string // on which it does
	Applicant    string
	Address      string
	Phone        string
	ResultBy     string // how the applicant wants to get the result
	Procedure    string
	Papers       []string // handed in until then, or those that a supplement request asks for
	Reason       string
	Limit        string // the time that the procedure allows
	Received     string
	Due          string // when the result is promised, or the papers are awaited
	Before       string // for when it was promised before an apology
	Signer       string
	Handovers    []SlipHandover
	Cases        []SlipCase
}

// SlipHandover is a row of a control sheet: a unit gives the case to another.
type SlipHandover struct {
	From, To     string
	Giver, Taker string // the officers, "" where none is known
	At           string
	Result       string // whether the giver was early, on time or late
	Note         string
}

// ShowSlip fills in a paper about a case, on the form in force on the day of its receipt.
// seq is the entry that gives it out, 0 for the last that does. Of the control sheet, which
// every case has, it is not regarded. The error is engine.ErrNotFound where there is no such
// paper. Whether the reader may see personal values is for the caller to ask; a control
// sheet has none.
func ShowSlip(ctx context.Context, eng *engine.Engine, kind SlipKind, district, id string, seq int64) (s Slip, err error) {
	none := &engine.Error{Kind: engine.ErrNotFound, Message: i18n.Text{VI: "hồ sơ này không có giấy tờ ấy", EN: "this case has no such paper"}}
	c, err := eng.Case(ctx, district, id)
	if err != nil {
		return s, err
	}
	if c.Watched != nil { // its official system prints them
		return s, none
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
		return s, none
	}
	e := &h.Entries[at]
	s = Slip{SlipForm: form, Case: c.Number, Ward: c.DistrictTitle.VI, Procedure: c.Title.VI, Received: slipTime(h.Calendar, c.Opened), Day: slipDay(h.Calendar.DateOf(e.At))}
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
	said, _, err := eng.Reasons(ctx, c.District, c.ID, "")
	s.Reason = said[e.Seq]
	return s, err
}

// fetchContact is where the applicant can be reached, and how they want to get the result.
func fetchContact(ctx context.Context, eng *engine.Engine, c *engine.Case) (address, phone, resultBy string, err error) {
	values, err := eng.PersonalValues(ctx, c.District, c.ID)
	if err != nil {
		return "", "", "", err
	}
	words, err := eng.Labels(ctx, c.Identity)
	by := values[procedure.ResultBy]
	return values[procedure.Address], values[procedure.Phone], cmp.Or(words.Choices[procedure.ResultBy][by].VI, by), err
}

// promisedDue is when the result is promised by the time limits of a case: the last date of
// those that run, or of all once none does. That of an apology counts, too.
func promisedDue(clocks []casefile.Timer) (due time.Time, limit string) {
	runs := slices.ContainsFunc(clocks, func(k casefile.Timer) bool { return k.Active })
	for i := range clocks {
		k := &clocks[i]
		last := k.Due
		if k.Promised.After(last) {
			last = k.Promised
		}
		if k.Active == runs && last.After(due) {
			due, limit = last, k.Limit.Text().VI
		}
	}
	return due, limit
}

// addHandovers are the rows of the control sheet. A unit was late if a step of its own ran
// over while it had the case.
func (s *Slip) addHandovers(h *history.History, names *Names) {
	holds := h.Holds[history.Units]
	for i := 1; i < len(holds); i++ {
		from, to := &holds[i-1], &holds[i]
		e := &h.Entries[to.Seq-1]
		x := SlipHandover{From: names.unitTitle(from.Holder, to.At).VI, To: names.unitTitle(to.Holder, to.At).VI, At: slipTime(h.Calendar, to.At)}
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
			if DueDate(h.Calendar, due) == h.Calendar.DateOf(to.At) {
				x.Result = "Đúng hạn"
			}
		}
		if slices.ContainsFunc(h.Entries[from.Seq-1:to.Seq], func(e history.Entry) bool {
			return e.Kind == casefile.Expired && !e.Refuted && e.Deadline.Timer == procedure.VisitClock && e.Deadline.Class == casefile.Overdue
		}) {
			x.Result = "Quá hạn"
		}
		x.Note = names.eventTitle(e.Event).VI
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
	Note              string // how it ended
}

// ShowRegisterSlip fills in the register of the cases that a district received from one day
// until before another, in their order, on the form in force on the first. It names the
// applicants whom a person may read; "" is who keeps the store. after is the cursor that the
// page before returned, "" for the first page, as next is on the last. Parts of other cases
// and dossiers of official systems are not received here.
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
	page, err := eng.Page(ctx, engine.Query{District: district, Opened: engine.Span{From: cal.Midnight(from), Until: cal.Midnight(until)}, Own: true, After: after, Limit: limit, Brief: true})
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
		if x.Applicant != "" { // the reader may know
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
			x.Due = formatDate(DueDate(cal, due))
		}
		if c.Outcome != "" {
			x.Ended, x.Note = formatDate(cal.DateOf(c.Ended)), c.StateTitle.VI
		}
		s.Cases = append(s.Cases, x)
	}
	return s, page.Next, nil
}

// slipDay is a date as official papers write it.
func slipDay(d calendar.Date) string {
	year, month, day := d.Civil()
	return fmt.Sprintf("ngày %02d tháng %02d năm %d", day, month, year)
}

// slipTime is an instant as official papers write it, "" for none. The end of a day is that
// day.
func slipTime(cal *calendar.Calendar, t time.Time) string {
	if t.IsZero() {
		return ""
	}
	d := DueDate(cal, t)
	day := i18n.Weekday(d.Weekday()).VI + " ngày " + formatDate(d)
	if t.Equal(cal.Midnight(d + 1)) {
		return day
	}
	return cal.Local(t).Format("15 giờ 04, ") + day
}

// QRCode draws a text as a QR code that cameras read, as SVG with a margin.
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
