package webui

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/slip"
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
	OtherLanguages  []web.LanguageLink
	Number, Letters string
	Error           string
	IsSent          bool // the applicant has just sent documents

	Case                     *view.Progress // nil until one is found
	IsPartWaiting            bool           // what is awaited is for a descendant, so the case's own time runs on
	Title                    string
	Promised, PromisedBefore string
	AwaitedBy                string
	Hours                    string   // when the desk is next open
	CounterHours             []string // when it is open on weekly days of rest
	Dial                     string   // the digits of its telephone number
	Stages                   []stage
	SupplyURL                string // where the documents are sent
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

// showLookup shows the public look-up page. A wrong number and wrong letters get the same response.
func (req *request) showLookup() error {
	query := req.r.URL.Query()
	page := lookupPage{Number: query.Get("number"), Letters: query.Get("letters"), IsSent: query.Has("sent")}
	return req.lookUp(http.StatusOK, page)
}

// lookUp shows the case that a page names. A link in a notice has only its number, and gets the form.
func (req *request) lookUp(status int, page lookupPage) error {
	if page.Number == "" || page.Letters == "" {
		return req.renderLookup(status, page)
	}

	progress, err := req.Access.Receipt(req.ctx(), page.Number, page.Letters, req.r.RemoteAddr, req.lang)
	if err != nil {
		status, page.Error = req.lookupFailure(err)
		return req.renderLookup(status, page)
	}
	page.fill(req, &progress)
	return req.renderLookup(status, page)
}

func (req *request) renderLookup(status int, p lookupPage) error {
	p.OtherLanguages = web.OtherLanguages(req.r)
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

// fill adds what the applicant sees of a case: its dates and stages, how to reach the desk, and where to send files.
func (p *lookupPage) fill(req *request, progress *view.Progress) {
	cal := progress.Calendar
	formatDue := func(at *time.Time) string {
		if at == nil {
			return ""
		}
		return view.LongDue(cal, *at, progress.Now).In(req.lang)
	}

	p.Case = progress
	p.IsPartWaiting = isPartWaiting(progress)
	p.Number = progress.Number
	p.Title = shortTitle(progress.Title)
	p.Promised = formatDue(progress.Promised)
	p.PromisedBefore = formatDue(progress.PromisedBefore)
	p.AwaitedBy = formatDue(progress.AwaitedBy)
	p.Stages = req.applicantStages(progress)

	// Fold drops spaces and punctuation, including a plus sign, so Viet Nam's country code first becomes the prefix 0.
	p.Dial = i18n.Fold(strings.Replace(progress.Desk.Phone, "+84", "0", 1))
	day := cal.DateOf(cal.NextOpen(progress.Now))
	weekday := i18n.Weekday(day.Weekday()).In(req.lang)
	p.Hours = req.say("Open on %s %s: %s", weekday, view.ShortDate(day).In(req.lang), formatHours(cal.Hours(day)))
	p.CounterHours = req.counterHours(cal, cal.DateOf(progress.Now))

	p.SupplyURL = slip.LookupURL("", progress.Number, p.Letters) + "&base=" + progress.Base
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
		hours := cal.CounterHours(day)
		if len(hours) == 0 {
			continue
		}
		weekday := i18n.Weekday(day.Weekday()).In(req.lang)
		line := req.say("The counter is also open on %s, except during holidays: %s", weekday, formatHours(hours))
		lines = append(lines, line)
	}
	return lines
}

// formatHours lists the sessions of a day, such as "08:00–12:00, 13:00–17:00".
func formatHours(spans []calendar.Session) string {
	var hours []string
	for _, span := range spans {
		hours = append(hours, strings.Replace(span.String(), "-", "–", 1))
	}
	return strings.Join(hours, ", ")
}

// applicantStages returns the stages of a case in the applicant's words. The duties of officers are not among them.
func (req *request) applicantStages(progress *view.Progress) []stage {
	day := func(at time.Time) string { return view.ShortDate(progress.Calendar.DateOf(at)).In(req.lang) }
	received := stage{Title: req.say("for_applicant::Received"), Note: day(progress.CountsFrom)}
	if progress.Ended != nil {
		return []stage{received, {Title: progress.StateTitle, Note: day(*progress.Ended), Current: true}}
	}

	waiting := stage{Title: req.say("Waiting for you"), Current: true}
	work := stage{Title: req.say("Examination and decision")}
	result := stage{Title: req.say("Collect the result"), Ahead: true}

	switch {
	// An applicant who must still bring documents is not yet told to collect the result.
	case progress.IsReady && len(progress.Lacks) == 0:
		result.Current = true
		result.Ahead = false

	case isPartWaiting(progress): // the case's own time runs on, so its date still holds
		work.Ahead = true
		if progress.Promised != nil {
			due := view.LongDue(progress.Calendar, *progress.Promised, progress.Now)
			result.Note = req.say("The result is due by %s.", due.In(req.lang))
		}
		return []stage{received, waiting, work, result}

	case progress.Awaits != "":
		latest := progress.Stages[len(progress.Stages)-1]
		waiting.Note = req.say("Since %s", day(latest.Since))
		work.Ahead = true
		if progress.Promised == nil { // no time limit gives a date while the case waits
			result.Note = req.say("You will get a date once the case is complete")
		}
		return []stage{received, waiting, work, result}

	case progress.Suspended:
		work.Current = true
		work.Note = req.say("Suspended for now")

	default:
		work.Current = true
		work.Note = req.say("At: %s", placeOf(progress.AtOffice(), progress.Holder))
	}
	return []stage{received, work, result}
}
