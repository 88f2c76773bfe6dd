package webui

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// lookupPage tells anyone who holds a receipt where the case is and what they must do. It
// names no person.
type lookupPage struct {
	OtherLanguages  []languageLink
	Number, Letters string
	Error           string
	IsSent          bool // the applicant has just sent papers

	Case                     *view.Progress // nil until one is found
	IsPartWaiting            bool           // what is awaited is for a descendant, so the case's own time runs on
	Title                    string
	Promised, PromisedBefore string
	AwaitedBy                string
	Hours                    string   // when the desk is next open
	CounterHours             []string // when it is open on weekly days of rest
	Dial                     string   // the digits of its telephone number
	Stages                   []stage
	SupplyURL                string // where the papers are sent
	MaxFileMB, MaxFiles      int
}

// stage is a past, current or future part of the way, as an applicant sees it.
type stage struct {
	Title, Note    string
	Current, Ahead bool
}

// siteURL returns the server's public address, without a final slash.
func (req *request) siteURL() string {
	scheme := "http://"
	if req.r.TLS != nil {
		scheme = "https://"
	}
	return cmp.Or(strings.TrimSuffix(req.PublicURL, "/"), scheme+req.r.Host)
}

// lookupURL returns the target of the QR code on a receipt.
func lookupURL(site, number, letters string) string {
	return site + buildURL("/lookup", url.Values{"number": {number}, "letters": {letters}})
}

// showLookup shows the public look-up page. A wrong number and wrong letters get the same response.
func (req *request) showLookup() error {
	q := req.r.URL.Query()
	return req.lookUp(http.StatusOK, lookupPage{Number: q.Get("number"), Letters: q.Get("letters"), IsSent: q.Has("sent")})
}

// lookUp shows the case that a page names. A link in a notice has only its number, and gets the form.
func (req *request) lookUp(status int, p lookupPage) error {
	if p.Number != "" && p.Letters != "" {
		if doc, err := req.Access.Receipt(req.ctx(), p.Number, p.Letters, req.r.RemoteAddr, req.lang); err == nil {
			p.fill(req, &doc)
		} else {
			status, p.Error = req.lookupFailure(err)
		}
	}
	return req.renderLookup(status, p)
}

func (req *request) renderLookup(status int, p lookupPage) error {
	p.OtherLanguages = req.otherLanguages()
	return req.render(status, "lookup.html", p)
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
		return status, req.say("The lookup is unavailable. Please try again.")
	}
	return status, sentence(i18n.ErrorText(err).In(req.lang))
}

// fill fills in the status of a case.
func (p *lookupPage) fill(req *request, c *view.Progress) {
	cal := c.Calendar
	due := func(at *time.Time) string {
		if at == nil {
			return ""
		}
		return view.LongDue(cal, *at, c.Now).In(req.lang)
	}
	p.Case = c
	p.IsPartWaiting = isPartWaiting(c)
	p.Number = c.Number
	p.Title = shortTitle(c.Title)
	p.Promised = due(c.Promised)
	p.PromisedBefore = due(c.PromisedBefore)
	p.AwaitedBy = due(c.AwaitedBy)
	p.Dial = i18n.Fold(strings.Replace(c.Desk.Phone, "+84", "0", 1))
	if open := cal.NextOpen(c.Now); !open.IsZero() {
		day := cal.DateOf(open)
		p.Hours = req.say("Open on %s %s: %s", i18n.Weekday(day.Weekday()).In(req.lang), view.ShortDate(day).In(req.lang), formatHours(cal.Hours(day)))
	}
	p.CounterHours = req.counterHours(cal, cal.DateOf(c.Now))
	p.Stages = req.way(c)
	p.SupplyURL = lookupURL("", c.Number, p.Letters) + "&base=" + c.Base
	p.MaxFileMB = engine.MaxSupplyFileSize >> 20
	p.MaxFiles = engine.MaxSupplyFiles
}

// isPartWaiting reports whether it is a descendant of a case that waits for the applicant, and not the case itself.
func isPartWaiting(c *view.Progress) bool {
	return c.Awaits != "" && deref(c.WaitsFor) != string(procedure.WaitsForApplicant)
}

// counterHours returns a line for each day of rest in the coming week on which the counter is open. The lines name no
// date, because a calendar does not list the weekends that adjoin a holiday.
func (req *request) counterHours(cal *calendar.Calendar, today calendar.Date) (lines []string) {
	for day := today; day < today+7; day++ {
		if hours := cal.CounterHours(day); len(hours) > 0 {
			lines = append(lines, req.say("The counter is also open on %s, except during holidays: %s", i18n.Weekday(day.Weekday()).In(req.lang), formatHours(hours)))
		}
	}
	return lines
}

// formatHours lists the sessions of a day, such as "08:00–12:00, 13:00–17:00".
func formatHours(spans []calendar.Span) string {
	var hours []string
	for _, span := range spans {
		hours = append(hours, strings.Replace(span.String(), "-", "–", 1))
	}
	return strings.Join(hours, ", ")
}

// way returns the stages of a case in the applicant's words. The duties of officers are not among them.
func (req *request) way(c *view.Progress) []stage {
	day := func(at time.Time) string { return view.ShortDate(c.Calendar.DateOf(at)).In(req.lang) }
	received := stage{Title: req.say("for_applicant::Received"), Note: day(c.CountsFrom)}
	if c.Ended != nil {
		return []stage{received, {Title: c.StateTitle, Note: day(*c.Ended), Current: true}}
	}
	work := stage{Title: req.say("Examination and decision")}
	result := stage{Title: req.say("Collect the result"), Ahead: true}
	switch {
	case c.IsReady && len(c.Lacks) == 0:
		result.Current, result.Ahead = true, false
	case isPartWaiting(c):
		work.Ahead = true
		if c.Promised != nil {
			result.Note = req.say("The result is due by %s.", view.LongDue(c.Calendar, *c.Promised, c.Now).In(req.lang))
		}
		return []stage{received, {Title: req.say("Waiting for you"), Current: true}, work, result}
	case c.Awaits != "":
		waiting := stage{Title: req.say("Waiting for you"), Current: true}
		waiting.Note = req.say("Since %s", day(c.Stages[len(c.Stages)-1].Since))
		work.Ahead = true
		if c.Promised == nil {
			result.Note = req.say("You will get a date once the case is complete")
		}
		return []stage{received, waiting, work, result}
	case c.Suspended:
		work.Current, work.Note = true, req.say("Suspended for now")
	default:
		work.Current, work.Note = true, req.say("At: %s", c.Holder.UnitTitle)
	}
	return []stage{received, work, result}
}
