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

// slipPage is an official paper to be printed: its form and its letter are prescribed.
type slipPage struct {
	layout
	Slip    view.Slip
	CaseURL string // of the case
	// Letters and Code are for whoever asks where the case is, at Site.
	Letters, Site string
	QRCode        template.HTML

	// On is the day or the month of a register, Month the month of that day, Next the
	// address of its next page. First is the number of the first row.
	On, Month, NextURL string
	First              int
}

// Row is the number of the i-th row on the page of a register.
func (p slipPage) Row(i int) int { return p.First + i }

// slipTitles name the papers on the pages that lead to them.
var slipTitles = map[view.SlipKind]i18n.Text{
	view.SlipReceipt:    text("Giấy hẹn", "Receipt"),
	view.SlipSupplement: text("Phiếu yêu cầu bổ sung", "Supplement request"),
	view.SlipRefusal:    text("Phiếu từ chối", "Refusal"),
	view.SlipApology:    text("Phiếu xin lỗi và hẹn lại", "Apology"),
	view.SlipStop:       text("Thông báo dừng giải quyết", "Notice of stopping"),
	view.SlipControl:    text("Phiếu kiểm soát quá trình", "Control sheet"),
	view.SlipRegister:   text("Sổ theo dõi hồ sơ", "Register of cases"),
}

// slipURL is that of the paper which an entry gave out.
func slipURL(number string, kind view.SlipKind, seq int64) string {
	return "/cases/" + url.PathEscape(number) + "/" + string(kind) + "?entry=" + strconv.FormatInt(seq, 10)
}

// showSlip shows a paper of a case as it is printed.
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
	if kind != view.SlipControl { // which names no applicant
		may, err := req.canReadPersonal(&c)
		if err != nil {
			return err
		}
		if !may {
			return &engine.Error{Kind: access.ErrDenied, Message: text("chỉ đơn vị đã xử lý hồ sơ mới xem được giấy tờ có tên người nộp", "only units that have worked on the case see papers that name the applicant")}
		}
	}
	seq, _ := strconv.ParseInt(req.r.URL.Query().Get("entry"), 10, 64) // what is no number is the last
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

// registerPageSize is how many cases a page of the register has.
const registerPageSize = 200

// showRegister shows the cases that the district received on a day or in a month, today unless
// the address says otherwise.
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
	if p.Slip, next, err = view.ShowRegisterSlip(req.ctx(), req.Engine, req.user.District, req.user.Officer, from, until, q.Get("after"), registerPageSize); err != nil {
		return err
	}
	if next != "" {
		p.NextURL = buildURL("/register", url.Values{"on": {on}, "after": {next}, "first": {strconv.Itoa(p.First + len(p.Slip.Cases))}})
	}
	return req.render(http.StatusOK, "slip.html", p)
}
