package presenter

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// This file has the official forms, and the style in which they give dates.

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

	form, ok := SlipForm(kind, received)
	form.Language = d.Lang
	if !d.Calendar().Zone().IsVietnam() {
		form.Number = ""
		form.Source = ""
		form.Title = plainTitles[kind].In(d.Lang)
	}
	return form, ok
}

// SlipForm returns the title, number and legal source of the official Vietnamese form of the given kind, for a case
// received on the given date. It returns false if there is no such form. For a date before all the known regulations,
// it uses the earliest.
func SlipForm(kind view.SlipKind, received calendar.Date) (view.SlipForm, bool) {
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

// slipDay formats a date in the long style of official forms, such as "2 March 2026".
func (d *District) slipDay(date calendar.Date) string {
	day := startInUTC(date)
	if day.Month() > time.February { // Nghị định 30/2020/NĐ-CP, annex I, gives a leading zero only to the first two months
		return day.Format(d.tr("formal_date_layout_from_march::2 January 2006"))
	}
	return day.Format(d.tr("formal_date_layout::2 January 2006"))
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

// slipDue formats a due date for a printed form, like [District.slipTime]. It adds a note if the date may still change
// because that year's holidays have not been announced.
func (c *Case) slipDue(cal *calendar.Calendar, due time.Time) string {
	return c.slipTime(cal, due) + textIf(timetext.IsProvisional(cal, due),
		c.tr(" (provisional, because that year's holidays are not announced yet)"))
}
