package casework

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"

	"github.com/motcua/motcua/adapters/internal/slip"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// slipPage shows an official slip or the logbook for printing. Their layout and wording
// are prescribed by law.
type slipPage struct {
	ui.Layout
	slip.Sheet
	CaseURL string // "" for the logbook
	// IsAtCounter is set if the applicant waits for the slip. It then prints itself, and leads on to the next person.
	IsAtCounter bool
	// Next is the move that the user can make at once, from the receipt.
	Next *ui.TransitionButton
	// CorrectURL is set on a receipt, where a mistake is often noticed first, if the user can correct the case.
	CorrectURL string

	// For the logbook: On is the day or month shown, and Month the month that contains it.
	On, Month, NextURL string
}

// slipTitles holds the titles of slips for page titles.
var slipTitles = map[view.SlipKind]i18n.Text{
	view.SlipReceipt:    i18n.T("Receipt"),
	view.SlipSupplement: i18n.T("Supplement request"),
	view.SlipNotice:     i18n.T("slip::Notice"),
	view.SlipRefusal:    i18n.T("Refusal"),
	view.SlipApology:    i18n.T("Apology"),
	view.SlipStop:       i18n.T("Termination notice"),
	view.SlipTransfer:   i18n.T("Notice of transfer"),
	view.SlipControl:    i18n.T("slip::Control sheet"),
	view.SlipLogbook:    i18n.T("Case logbook"),
}

// atCounterParam marks the address of a slip that the counter has just issued. A receipt needs no such mark.
const atCounterParam = "at-counter"

// ShowSlip renders a slip of a case for printing.
func ShowSlip(req *ui.Request) error {
	ref := req.R.PathValue("case")
	kind := view.SlipKind(req.R.PathValue("slip"))
	title, known := slipTitles[kind]
	if !known || kind == view.SlipLogbook { // the logbook belongs to no case; ShowLogbook serves it
		return ui.ErrNoPage
	}

	// If entry is missing or is no number, seq is 0, which means the latest slip.
	seq, _ := strconv.ParseInt(req.R.URL.Query().Get("entry"), 10, 64)
	filled, err := req.Client.Slip(req.Ctx(), engine.SlipQuery{Kind: kind, Case: ref, Entry: seq})
	if err != nil {
		return err
	}

	site := req.SiteURL()
	if req.IsInternal { // applicants cannot reach this server, so the slip must not send them to its look-up
		site = ""
	}
	sheet, err := slip.New(&filled, site)
	if err != nil {
		return err
	}
	page := slipPage{Layout: req.NewLayout(title.In(req.Lang), ""), Sheet: sheet}
	page.CaseURL = ui.CaseURL(ref) // the slip of a child case may carry the number of the applicant's case instead
	// The applicant is assumed to be waiting for a receipt. For any other slip, the URL has to say so.
	page.IsAtCounter = kind == view.SlipReceipt || req.R.URL.Query().Has(atCounterParam)

	if kind == view.SlipReceipt {
		if err := addReceiptActions(req, &page, ref); err != nil {
			return err
		}
	}
	return req.Render(http.StatusOK, "casework/slip.html", page)
}

// addReceiptActions offers beside a receipt to correct the case, and to make its next move if that needs no input.
func addReceiptActions(req *ui.Request, page *slipPage, ref string) error {
	c, err := req.Client.Case(req.Ctx(), ref)
	if err != nil {
		return err
	}

	if forms.IsPossible(c.Next, engine.Correct) {
		page.CorrectURL = correctURL(c.Number, "") + "?do=" + engine.Correct
	}
	option := onwardTransition(&c.Case, c.Next)
	if option != nil && c.WaitsFor == nil && !forms.NeedsInput(option) {
		page.Next = new(forms.NewTransitionButton(&c.Case, option))
		page.Next.From = "/reception"
	}
	return nil
}

// logbookPageSize is the number of cases on a page of the logbook.
const logbookPageSize = 200

// ShowLogbook shows one page of the district's logbook of cases for a day or a month (?on). The default is today.
func ShowLogbook(req *ui.Request) error {
	query := req.R.URL.Query()
	on := cmp.Or(query.Get("on"), req.Cal.DateOf(req.Now).String())
	from, until, err := parseDayOrMonth(req, on)
	if err != nil {
		return err
	}

	first, _ := strconv.Atoi(query.Get("first")) // without a number, the rows count from 1
	page := slipPage{
		Layout: req.NewLayout(slipTitles[view.SlipLogbook].In(req.Lang), ""),
		On:     on,
		Month:  from.String()[:len("2006-01")],
		Sheet:  slip.Sheet{First: max(first, 1)},
	}
	page.Slip, err = req.Client.Slip(req.Ctx(), engine.SlipQuery{
		Kind:  view.SlipLogbook,
		From:  from,
		Until: until,
		After: query.Get("after"),
		Limit: logbookPageSize,
	})
	if err != nil {
		return err
	}
	req.NoteDamaged(page.Slip.Damaged)

	// The logbook has further rows. The link passes on the number of the next one, so that the count goes on.
	if cursor := page.Slip.Next; cursor != "" {
		nextFirst := strconv.Itoa(page.First + len(page.Slip.Cases))
		page.NextURL = ui.BuildURL("/register", url.Values{"on": {on}, "after": {cursor}, "first": {nextFirst}})
	}
	return req.Render(http.StatusOK, "casework/slip.html", page)
}

// parseDayOrMonth reads a date, or a month such as "2026-10". It returns the first day and the day after the last.
func parseDayOrMonth(req *ui.Request, text string) (from, until calendar.Date, err error) {
	if day, isDay := req.Cal.Zone().ParseDate(text); isDay {
		return day, day + 1, nil
	}

	from, isMonth := calendar.ParseDate(text + "-01")
	if !isMonth {
		return 0, 0, ui.BadDate(text)
	}
	year, month, _ := from.Civil()
	return from, calendar.DateOf(year, month+1, 1), nil
}
