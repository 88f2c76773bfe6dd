package console

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// lookupPage shows anyone who holds a receipt where the case is and when it is due. It
// names no person.
type lookupPage struct {
	District, OtherLanguageURL string
	Number, Letters            string
	Error                      string
	Title, Unit                string
	Promised                   string // when the result is promised
	Late                       bool
	Lacks                      []string // the papers that the applicant must supply
	Awaits                     string   // anything else that the applicant must do
	Ready                      bool     // the result can be collected
	Result                     string   // the final state
	Stages                     []stage
}

// stage is a past, current or future state of the case.
type stage struct {
	Title, Date string // Date is "" for a future state
	Current     bool
}

// siteURL returns the server's public address.
func (req *request) siteURL() string {
	scheme := "http://"
	if req.r.TLS != nil {
		scheme = "https://"
	}
	return cmp.Or(req.PublicURL, scheme+req.r.Host)
}

// lookupURL returns the target of the QR code on a receipt.
func lookupURL(site, number, letters string) string {
	return strings.TrimSuffix(site, "/") + buildURL("/lookup", url.Values{"number": {number}, "letters": {letters}})
}

// serveLookup serves the public look-up page. A wrong number and wrong letters get the
// same response.
func (s *server) serveLookup(w http.ResponseWriter, r *http.Request) {
	if switchLanguage(w, r) {
		return
	}
	req, q := s.newRequest(w, r), r.URL.Query()
	p := lookupPage{Number: q.Get("number"), Letters: q.Get("letters")}
	status := http.StatusOK
	if p.Number != "" {
		if doc, err := s.Access.Receipt(req.ctx(), p.Number, p.Letters, r.RemoteAddr, req.lang); err == nil {
			p.fill(&doc, req.lang)
		} else {
			status, p.Error = req.lookupFailure(err)
		}
	}
	p.OtherLanguageURL = req.otherLanguageURL(q)
	if err := req.render(status, "lookup.html", p); err != nil {
		http.Error(w, p.Error, http.StatusInternalServerError)
	}
}

// lookupFailure returns the status and the message for a look-up that failed.
func (req *request) lookupFailure(err error) (status int, message string) {
	code, status := web.Classify(err)
	switch code {
	case web.CodeSignedOut: // nobody signs in here: the receipt names no case
		status = web.Status(web.CodeNotFound)
	case web.CodeTooManyAttempts:
		req.w.Header().Set("Retry-After", "60")
	default:
		req.Log.ErrorContext(req.ctx(), "a page failed", "route", req.r.Pattern, "error", err)
		return status, req.say("Chưa tra cứu được. Hãy thử lại.", "The lookup is unavailable. Please try again.")
	}
	return status, sentence(i18n.ErrorText(err).In(req.lang))
}

// fill fills in the status of a case, with the stages behind it and those ahead.
func (p *lookupPage) fill(c *view.Progress, lang i18n.Lang) {
	p.District, p.Number, p.Title, p.Unit = c.DistrictTitle, c.Number, shortTitle(c.Title), deref(c.Holder).UnitTitle
	p.Late, p.Ready, p.Awaits, p.Lacks = c.IsLate, c.IsReady, c.Awaits, c.Lacks
	if c.Promised != nil {
		p.Promised = view.LongDue(c.Calendar, *c.Promised).In(lang)
	}
	g, reached := newDiagram(c.Procedure.Machine, c.Procedure.Definition), 0
	for _, s := range c.Stages {
		if at := g.rowOf(s.State); at >= 0 && g.rows[at].onMainPath {
			reached = at
		}
		visited := stage{Title: shortTitle(s.Title), Date: c.Calendar.Local(s.Since).Format("02/01")}
		p.Stages = slices.DeleteFunc(p.Stages, func(s stage) bool { return s.Title == visited.Title }) // keep only the latest visit
		p.Stages = append(p.Stages, visited)
	}
	if n := len(p.Stages); n > 0 {
		p.Stages[n-1].Current = true
	}
	if c.Outcome != nil {
		p.Result = c.StateTitle
		return
	}
	for i := g.nextOnMainPath(reached); i < len(g.rows); i = g.nextOnMainPath(i) {
		title := shortTitle(g.state(i).Title.In(lang))
		p.Stages = slices.DeleteFunc(p.Stages, func(s stage) bool { return s.Title == title && !s.Current }) // the case was sent back and will pass it again
		p.Stages = append(p.Stages, stage{Title: title})
	}
}
