package casework

import (
	"bytes"
	"cmp"
	"net/http"
	"net/url"
	"strconv"

	"github.com/motcua/motcua/adapters/internal/slip"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
)

// logbookPage is the template data for the logbook of cases and the book of fees.
type logbookPage struct {
	ui.Layout
	slip.Sheet
	// From and To are the first and the last day shown, such as "2026-10-05". To is "" if the period is one day.
	From, To string
	// MonthURL is "" if the whole month is shown, and NextURL is "" on the last page.
	MonthURL, NextURL string
	// OtherURL leads from the logbook to the book of fees alone, and back.
	OtherURL, DownloadURL string
	// TakenBy is the ID of the officer to whom the book of fees is narrowed, or "". Takers link to the book of each
	// officer who handled money in the period. A narrowed book links back to the whole instead.
	TakenBy string
	Takers  []ui.DocumentLink
}

// logbookPageSize is the number of cases on a page of the logbook.
const logbookPageSize = 200

// ShowLogbook serves one page of the printable logbook of the district's cases. The first page also has the book of
// fees, which the URL parameter "only=fees" shows alone. The parameter "by" narrows that book to one officer.
// See parsePeriod for the other parameters.
func ShowLogbook(req *ui.Request) error {
	query := req.R.URL.Query()
	from, until, err := parsePeriod(req, query)
	if err != nil {
		return err
	}

	first, _ := strconv.Atoi(query.Get("first")) // the number of the first row; defaults to 1
	page := logbookPage{
		Layout: req.NewLayout(slipTitles[view.SlipLogbook].In(req.Lang), ""),
		Sheet:  slip.Sheet{First: max(first, 1), OnlyFees: query.Get("only") == "fees"},
		From:   from.String(),
	}
	if page.OnlyFees {
		page.TakenBy = query.Get("by")
	}
	page.Slip, err = req.Client.Slip(req.Ctx(), engine.SlipQuery{
		Kind:     view.SlipLogbook,
		From:     from,
		Until:    until,
		After:    query.Get("after"),
		Limit:    logbookPageSize,
		OnlyFees: page.OnlyFees,
		TakenBy:  page.TakenBy,
	})
	if err != nil {
		return err
	}
	req.NoteDamaged(page.Slip.Damaged)

	period := url.Values{"on": {page.From}}
	if until > from+1 {
		page.To = (until - 1).String()
		period.Set("to", page.To)
	}
	page.OtherURL = ui.BuildURL("/register", period)
	page.linkTakers(req, page.OtherURL+"&only=fees")
	by := ""
	if page.TakenBy != "" {
		by = "&by=" + url.QueryEscape(page.TakenBy)
	}
	page.DownloadURL = ui.BuildURL("/fees.xlsx", period) + by
	only := "&only=fees" + by
	if !page.OnlyFees {
		page.OtherURL += only
		only = ""
	}

	month := page.From[:len("2006-01")]
	if start, end, _ := parseDayOrMonth(req, month); start != from || end != until {
		page.MonthURL = "/register?on=" + month + only
	}
	// Pass the next row number in the link, so that the numbering continues on the next page.
	if cursor := page.Slip.Next; cursor != "" {
		period.Set("after", cursor)
		period.Set("first", strconv.Itoa(page.First+len(page.Slip.Cases)))
		page.NextURL = ui.BuildURL("/register", period)
	}
	return req.Render(http.StatusOK, "casework/logbook.html", page)
}

// linkTakers sets p.Takers. bookURL is the address of the whole book of fees.
func (p *logbookPage) linkTakers(req *ui.Request, bookURL string) {
	if p.TakenBy != "" {
		p.Takers = []ui.DocumentLink{{Title: req.Tr("fee::All clerks"), URL: bookURL}}
		return
	}
	for _, taker := range ui.Deref(p.Slip.Fees).ByTaker {
		if taker.Officer != "" {
			p.Takers = append(p.Takers, ui.DocumentLink{Title: taker.Title, URL: bookURL + "&by=" + url.QueryEscape(taker.Officer)})
		}
	}
}

// DownloadFees responds with the book of fees as an Excel file. It takes the same period and officer as [ShowLogbook].
func DownloadFees(req *ui.Request) error {
	from, until, err := parsePeriod(req, req.R.URL.Query())
	if err != nil {
		return err
	}
	logbook, err := req.Client.Slip(req.Ctx(), engine.SlipQuery{
		Kind: view.SlipLogbook, From: from, Until: until, OnlyFees: true, TakenBy: req.R.URL.Query().Get("by"),
	})
	if err != nil {
		return err
	}
	req.NoteDamaged(logbook.Damaged)

	var file bytes.Buffer
	if err := render.FeeWorkbook(&file, logbook.Fees, render.Text(req.Damaged, req.Lang), logbook.Language); err != nil {
		return err
	}
	req.SendWorkbook(req.Tr("fees-")+from.String()+"_"+(until-1).String()+".xlsx", file.Bytes())
	return nil
}

// parsePeriod returns the half-open range of days [from, until) that query selects. The parameter "on" is a day, or a
// month such as "2026-10", and defaults to today. The parameter "to" extends the period to another day or month.
func parsePeriod(req *ui.Request, query url.Values) (from, until calendar.Date, err error) {
	from, until, err = parseDayOrMonth(req, cmp.Or(query.Get("on"), req.Cal.DateOf(req.Now).String()))
	if err != nil || query.Get("to") == "" {
		return from, until, err
	}

	_, until, err = parseDayOrMonth(req, query.Get("to"))
	if err == nil && until <= from {
		err = ui.BadRequest(nil, "the period ends before it begins; choose a later last day, or leave it empty")
	}
	return from, until, err
}

// parseDayOrMonth parses a date or a month, and returns it as the half-open range of days [from, until). For example,
// "2026-10" gives 1 October and 1 November 2026.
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
