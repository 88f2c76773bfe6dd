package console

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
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
	status, err := http.StatusOK, error(nil)
	if req.now, err = req.Now(req.ctx()); err == nil && p.Number != "" {
		err = req.fillLookup(&p)
	}
	if err != nil {
		e, known := errors.AsType[*engine.Error](err)
		switch {
		case known && e.Kind == access.ErrUnauthenticated:
			status, p.Error = http.StatusNotFound, sentence(e.Text().In(req.lang))
		case known && e.Kind == access.ErrTooManyAttempts:
			status, p.Error = http.StatusTooManyRequests, sentence(e.Text().In(req.lang))
			w.Header().Set("Retry-After", "60")
		default:
			status, p.Error = http.StatusServiceUnavailable, req.say("Chưa tra cứu được. Hãy thử lại.", "The lookup is unavailable. Please try again.")
			s.Log.ErrorContext(r.Context(), "a page failed", "route", r.Pattern, "error", err)
		}
	}
	p.OtherLanguageURL = req.otherLanguageURL(q)
	if err := req.render(status, "lookup.html", p); err != nil {
		http.Error(w, p.Error, http.StatusInternalServerError)
	}
}

// fillLookup verifies the receipt and fills in the status of its case.
func (req *request) fillLookup(p *lookupPage) error {
	c, err := req.Access.CaseByReceipt(req.ctx(), p.Number, p.Letters, req.r.RemoteAddr)
	if err != nil {
		return err
	}
	h, err := req.History(req.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	p.District, p.Number = c.DistrictTitle.In(req.lang), c.Number
	p.Title, p.Unit, p.Late = shortTitle(c.Title.In(req.lang)), c.UnitTitle.In(req.lang), c.Overdue
	if c.Outcome != "" {
		p.Result = c.StateTitle.In(req.lang)
	} else if due := promisedDue(&c); !due.IsZero() {
		p.Promised = view.LongDue(h.Calendar, due).In(req.lang)
		p.Late = due.Before(req.now) // the applicant sees only the promised date, not internal delays
	}
	p.Ready = c.Outcome == "" && !h.Settled.IsZero()
	if c.WaitsFor == procedure.WaitsForApplicant {
		p.Awaits = uncapitalise(c.StateTitle.In(req.lang))
		if status := h.Machine.State(c.State).NationalStatus; status.NeedsApplicant() {
			p.Awaits = status.Text().In(req.lang)
		}
	}
	for _, name := range h.Case.Lacks {
		if i := slices.IndexFunc(h.Machine.Documents, func(d procedure.Document) bool { return d.Name == name }); i >= 0 {
			p.Lacks = append(p.Lacks, h.Machine.Documents[i].Title.In(req.lang))
		}
	}
	m, d, err := req.Procedure(req.ctx(), c.Procedure, c.Version)
	if err != nil {
		return err
	}
	g, reached := newDiagram(m, d), 0
	for i := range h.Entries {
		e := &h.Entries[i]
		if e.To == "" {
			continue
		}
		if at := g.rowOf(e.To); at >= 0 && g.rows[at].onMainPath {
			reached = at
		}
		visited := stage{Title: shortTitle(h.Machine.State(e.To).Title.In(req.lang)), Date: h.Calendar.Local(e.At).Format("02/01")}
		p.Stages = slices.DeleteFunc(p.Stages, func(s stage) bool { return s.Title == visited.Title }) // keep only the latest visit
		p.Stages = append(p.Stages, visited)
	}
	if n := len(p.Stages); n > 0 {
		p.Stages[n-1].Current = true
	}
	if c.Outcome != "" {
		return nil
	}
	for i := g.nextOnMainPath(reached); i < len(g.rows); i = g.nextOnMainPath(i) {
		title := shortTitle(g.state(i).Title.In(req.lang))
		p.Stages = slices.DeleteFunc(p.Stages, func(s stage) bool { return s.Title == title && !s.Current }) // the case was sent back and will pass it again
		p.Stages = append(p.Stages, stage{Title: title})
	}
	return nil
}

// promisedDue returns when the applicant can collect the result: the latest due date of
// the running clocks, as on the receipt, or a later date promised in an apology.
func promisedDue(c *engine.Case) (due time.Time) {
	for _, k := range c.Clocks {
		if at := calendar.Later(k.Due, k.Promised); k.On && at.After(due) {
			due = at
		}
	}
	return due
}
