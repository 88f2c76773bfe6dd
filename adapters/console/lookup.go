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
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// lookUpView is what anybody with a receipt may know: where the case is and when it is due.
// It names no person.
type lookUpView struct {
	Place, Other    string
	Number, Letters string
	Fault           string
	Title, Unit     string
	When            string // until when the result is promised
	Late            bool
	Lacks           []string // papers that are waited for
	Awaits          string   // what else the applicant is to do
	Ready           bool     // the result is there to be collected
	Result          string   // how it ended
	Way             []stayView
}

// stayView is a state in which the case was, is or will be.
type stayView struct {
	Title, Date string // Date is "" for what lies ahead
	Here        bool
}

// site is the address of the server as people know it.
func (v *visit) site() string {
	scheme := "http://"
	if v.r.TLS != nil {
		scheme = "https://"
	}
	return cmp.Or(v.PublicURL, scheme+v.r.Host)
}

// lookUpAddress is where the code on a receipt leads.
func lookUpAddress(site, number, letters string) string {
	return strings.TrimSuffix(site, "/") + address("/lookup", url.Values{"number": {number}, "letters": {letters}})
}

// lookUp answers anybody. What is wrong with the number or the letters is not told apart.
func (s *server) lookUp(w http.ResponseWriter, r *http.Request) {
	if chosen(w, r) {
		return
	}
	v, q := s.newRequest(w, r), r.URL.Query()
	p := lookUpView{Number: q.Get("number"), Letters: q.Get("letters")}
	status, err := http.StatusOK, error(nil)
	if v.now, err = v.Now(v.ctx()); err == nil && p.Number != "" {
		err = v.whereabouts(&p)
	}
	if err != nil {
		e, known := errors.AsType[*engine.Error](err)
		switch {
		case known && e.Kind == access.ErrUnauthenticated:
			status, p.Fault = http.StatusNotFound, sentence(e.Text().In(v.lang))
		case known && e.Kind == access.ErrTooManyAttempts:
			status, p.Fault = http.StatusTooManyRequests, sentence(e.Text().In(v.lang))
			w.Header().Set("Retry-After", "60")
		default:
			status, p.Fault = http.StatusServiceUnavailable, v.say("Chưa tra cứu được. Hãy thử lại.", "No answer now. Please try again.")
			s.Log.ErrorContext(r.Context(), "a page failed", "route", r.Pattern, "error", err)
		}
	}
	p.Other = v.otherLanguageURL(q)
	if err := v.show(status, "lookup.html", p); err != nil {
		http.Error(w, p.Fault, http.StatusInternalServerError)
	}
}

// whereabouts fills in where the case of a receipt is.
func (v *visit) whereabouts(p *lookUpView) error {
	c, err := v.Access.CaseByReceipt(v.ctx(), p.Number, p.Letters, v.r.RemoteAddr)
	if err != nil {
		return err
	}
	h, err := v.History(v.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	p.Place, p.Number = c.DistrictTitle.In(v.lang), c.Number
	p.Title, p.Unit, p.Late = brief(c.Title.In(v.lang)), c.UnitTitle.In(v.lang), c.Overdue
	if c.Outcome != "" {
		p.Result = c.StateTitle.In(v.lang)
	} else if due := promised(&c); !due.IsZero() {
		p.When = view.LongDue(h.Calendar, due).In(v.lang)
		p.Late = due.Before(v.now) // a step that is late inside is not yet a broken promise
	}
	p.Ready = c.Outcome == "" && !h.Settled.IsZero()
	if c.WaitsFor == procedure.WaitsForApplicant {
		p.Awaits = lower(c.StateTitle.In(v.lang))
		if status := h.Machine.State(c.State).NationalStatus; status.NeedsApplicant() {
			p.Awaits = status.Text().In(v.lang)
		}
	}
	for _, name := range h.Case.Lacks {
		if i := slices.IndexFunc(h.Machine.Documents, func(d procedure.Document) bool { return d.Name == name }); i >= 0 {
			p.Lacks = append(p.Lacks, h.Machine.Documents[i].Title.In(v.lang))
		}
	}
	m, d, err := v.Procedure(v.ctx(), c.Procedure, c.Version)
	if err != nil {
		return err
	}
	road, reached := newRoad(m, d), 0
	for i := range h.Entries {
		e := &h.Entries[i]
		if e.To == "" {
			continue
		}
		if at := road.row(e.To); at >= 0 && road.rows[at].on {
			reached = at
		}
		stay := stayView{Title: brief(h.Machine.State(e.To).Title.In(v.lang)), Date: h.Calendar.Local(e.At).Format("02/01")}
		p.Way = slices.DeleteFunc(p.Way, func(s stayView) bool { return s.Title == stay.Title }) // it came back
		p.Way = append(p.Way, stay)
	}
	if n := len(p.Way); n > 0 {
		p.Way[n-1].Here = true
	}
	if c.Outcome != "" {
		return nil
	}
	for i := road.next(reached); i < len(road.rows); i = road.next(i) {
		title := brief(road.state(i).Title.In(v.lang))
		p.Way = slices.DeleteFunc(p.Way, func(s stayView) bool { return s.Title == title && !s.Here }) // it was sent back
		p.Way = append(p.Way, stayView{Title: title})
	}
	return nil
}

// promised is when the applicant may come for the result: the last of the dates that run,
// as on the receipt, or that of an apology.
func promised(c *engine.Case) (due time.Time) {
	for _, k := range c.Clocks {
		at := k.Due
		if k.Promised.After(at) {
			at = k.Promised
		}
		if k.On && at.After(due) {
			due = at
		}
	}
	return due
}
