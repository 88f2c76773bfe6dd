package console

import (
	"html/template"
	"net/http"
	"net/url"
	"strconv"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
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

// slipTitles holds the titles of slips for links and page titles.
var slipTitles = map[view.SlipKind]i18n.Text{
	view.SlipReceipt:    text("Giấy hẹn", "Receipt"),
	view.SlipSupplement: text("Phiếu yêu cầu bổ sung", "Supplement request"),
	view.SlipRefusal:    text("Phiếu từ chối", "Refusal"),
	view.SlipApology:    text("Phiếu xin lỗi và hẹn lại", "Apology"),
	view.SlipStop:       text("Thông báo dừng giải quyết", "Termination notice"),
	view.SlipControl:    text("Phiếu kiểm soát quá trình", "Control sheet"),
	view.SlipRegister:   text("Sổ theo dõi hồ sơ", "Case register"),
}

// slipURL returns the URL of the slip that an entry issued.
func slipURL(number string, kind view.SlipKind, seq int64) string {
	return "/cases/" + url.PathEscape(number) + "/" + string(kind) + "?entry=" + strconv.FormatInt(seq, 10)
}

// showSlip renders a slip of a case for printing.
func (req *request) showSlip() error {
	kind := view.SlipKind(req.r.PathValue("slip"))
	title, known := slipTitles[kind]
	if !known || kind == view.SlipRegister {
		return errNoPage
	}
	c, err := req.findCase(req.r.PathValue("case"))
	if err != nil {
		return err
	}
	if kind != view.SlipControl { // the control sheet names no applicant
		may, err := req.canReadPersonal(&c)
		if err != nil {
			return err
		}
		if !may {
			return &engine.Error{
				Kind: access.ErrDenied,
				Message: text(
					"chỉ đơn vị đã xử lý hồ sơ mới xem được giấy tờ có tên người nộp",
					"only units that have worked on the case can see slips that name the applicant"),
			}
		}
	}
	seq, _ := strconv.ParseInt(req.r.URL.Query().Get("entry"), 10, 64) // a missing or invalid number means the latest slip
	p := slipPage{layout: req.newLayout(title.In(req.lang), ""), CaseURL: caseURL(&c)}
	if p.Slip, err = view.ShowSlip(req.ctx(), req.Engine, kind, c.District, c.ID, seq); err != nil {
		return err
	}
	if kind == view.SlipReceipt {
		if p.Letters, err = req.ReceiptCode(req.ctx(), c.District, c.ID); err != nil {
			return err
		}
		p.Site = req.siteURL()
		code, err := view.QRCode(lookupURL(p.Site, c.Number, p.Letters))
		if err != nil {
			return err
		}
		p.QRCode = template.HTML(code)
	}
	return req.render(http.StatusOK, "slip.html", p)
}

// registerPageSize is the number of cases on a page of the register.
const registerPageSize = 200

// showRegister lists the cases that the district received on a day or in a month (?on).
// The default is today.
func (req *request) showRegister() error {
	if err := req.authorise(access.CaseList, req.user.District); err != nil {
		return err
	}
	q := req.r.URL.Query()
	day, on := req.home.Calendar.DateOf(req.now), q.Get("on")
	if on == "" {
		on = day.String()
	}
	from, isDay := calendar.ParseDate(on)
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
	var next string
	p.Slip, next, err = view.ShowRegisterSlip(
		req.ctx(), req.Engine, req.user.District, req.user.Officer, from, until, q.Get("after"), registerPageSize)
	if err != nil {
		return err
	}
	if next != "" {
		p.NextURL = buildURL("/register", url.Values{"on": {on}, "after": {next}, "first": {strconv.Itoa(p.First + len(p.Slip.Cases))}})
	}
	return req.render(http.StatusOK, "slip.html", p)
}
