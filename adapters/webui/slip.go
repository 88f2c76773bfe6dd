package webui

import (
	"html/template"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// slipPage shows an official slip or the register for printing. Their layout and wording
// are prescribed by law.
type slipPage struct {
	layout
	Slip    view.Slip
	CaseURL string // "" for the register
	// Next is the move that the user can make at once, from the receipt.
	Next *moveButton
	// CorrectURL is set on a receipt, where a mistake is often noticed first, if the user can correct the case.
	CorrectURL string
	// Letters and QRCode let the applicant look the case up at Site.
	Letters, Site string
	QRCode        template.HTML

	// For the register: On is the day or month shown, Month the month that contains it, and
	// First the number of the first row.
	On, Month, NextURL string
	First              int
}

// Row returns the number of the register row with index i.
func (p slipPage) Row(i int) int { return p.First + i }

// slipTitles holds the titles of slips for page titles.
var slipTitles = map[view.SlipKind]i18n.Text{
	view.SlipReceipt:    i18n.T("Receipt"),
	view.SlipSupplement: i18n.T("Supplement request"),
	view.SlipRefusal:    i18n.T("Refusal"),
	view.SlipApology:    i18n.T("Apology"),
	view.SlipStop:       i18n.T("Termination notice"),
	view.SlipControl:    i18n.T("slip::Control sheet"),
	view.SlipRegister:   i18n.T("Case register"),
}

// showSlip renders a slip of a case for printing.
func (req *request) showSlip() error {
	kind := view.SlipKind(req.r.PathValue("slip"))
	title, known := slipTitles[kind]
	if !known || kind == view.SlipRegister {
		return errNoPage
	}
	seq, _ := strconv.ParseInt(req.r.URL.Query().Get("entry"), 10, 64) // a missing or invalid number means the latest slip
	slip, err := req.client.Slip(req.ctx(), engine.SlipQuery{Kind: kind, Case: req.r.PathValue("case"), Entry: seq})
	if err != nil {
		return err
	}
	site := req.siteURL()
	if req.IsInternal {
		site = ""
	}
	p, err := newSlipPage(&slip, site)
	if err != nil {
		return err
	}
	p.layout = req.newLayout(title.In(req.lang), "")
	p.CaseURL = caseURL(req.r.PathValue("case")) // the slip of a child has the number of its root
	if kind == view.SlipReceipt {
		c, err := req.client.Case(req.ctx(), req.r.PathValue("case"))
		if err != nil {
			return err
		}
		if isPossible(c.Next, engine.Correct) {
			p.CorrectURL = correctURL(c.Number, "") + "?do=" + engine.Correct
		}
		if option := onwardMove(&c.Case, c.Next); option != nil && c.WaitsFor == nil && !needsInput(option) {
			p.Next = new(newMoveButton(&c.Case, option))
			p.Next.From = "/reception"
		}
	}
	return req.render(http.StatusOK, "slip.html", p)
}

func newSlipPage(slip *view.Slip, site string) (p slipPage, err error) {
	p = slipPage{Slip: *slip, Letters: slip.Code, Site: strings.TrimSuffix(site, "/")}
	if slip.Code == "" || site == "" {
		return p, nil
	}
	code, err := render.QRCode(lookupURL(site, slip.Case, slip.Code))
	p.QRCode = template.HTML(code)
	return p, err
}

// RenderSlip writes the slip of a case as a self-contained page for printing. site is the server's
// public address, for the look-up on a receipt. If it is empty, the receipt has no QR code.
func RenderSlip(w io.Writer, slip *view.Slip, site string) error {
	p, err := newSlipPage(slip, site)
	if err != nil {
		return err
	}
	return execute(w, "slipAlone", slip.Language, p)
}

// registerPageSize is the number of cases on a page of the register.
const registerPageSize = 200

// showRegister lists the cases that the district received on a day or in a month (?on).
// The default is today.
func (req *request) showRegister() error {
	q := req.r.URL.Query()
	day, on := req.cal.DateOf(req.now), q.Get("on")
	if on == "" {
		on = day.String()
	}
	from, isDay := req.cal.Zone().ParseDate(on)
	until := from + 1
	if !isDay {
		var isMonth bool
		if from, isMonth = calendar.ParseDate(on + "-01"); !isMonth {
			return badDate(on)
		}
		year, month, _ := from.Civil()
		until = calendar.DateOf(year, month+1, 1)
	}
	p := slipPage{layout: req.newLayout(slipTitles[view.SlipRegister].In(req.lang), ""), On: on, Month: from.String()[:len("2006-01")]}
	p.First, _ = strconv.Atoi(q.Get("first"))
	p.First = max(p.First, 1)
	var err error
	p.Slip, err = req.client.Slip(req.ctx(), engine.SlipQuery{
		Kind: view.SlipRegister, From: from, Until: until, After: q.Get("after"), Limit: registerPageSize,
	})
	if err != nil {
		return err
	}
	if next := p.Slip.Next; next != "" {
		p.NextURL = buildURL("/register", url.Values{"on": {on}, "after": {next}, "first": {strconv.Itoa(p.First + len(p.Slip.Cases))}})
	}
	return req.render(http.StatusOK, "slip.html", p)
}
