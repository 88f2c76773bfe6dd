package public

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// casesPage is the template data for the list of a signed-in applicant's cases.
type casesPage struct {
	layout
	Cases        []listedCase
	IsIncomplete bool // some districts cannot be reached now
}

// listedCase is a row of [casesPage].
type listedCase struct {
	applicant.Case
	Filed string // when the case was filed, to distinguish several cases of the same procedure
}

// showCases serves the list of the signed-in applicant's cases. It redirects any other visitor to the lookup page,
// where they can enter the details from a receipt or sign in.
func (req *request) showCases() error {
	if !req.isSignedIn {
		return req.redirect("/lookup")
	}

	all, err := req.login.Cases(req.ctx())
	if err != nil {
		return err
	}

	page := casesPage{layout: req.newLayout(req.tr("for_applicant::My cases"), ""), IsIncomplete: len(all.Missing) > 0}
	for _, own := range all.Cases {
		filed := req.tr("Filed at %s on %s", own.Received.Format("15:04"), req.day(&own, own.Received))
		page.Cases = append(page.Cases, listedCase{own, filed})
	}
	return req.render(http.StatusOK, "cases.html", page)
}

// Query parameters that make a case's page report the result of the form that the applicant has just posted.
const (
	sentQuery  = "sent"  // the form was accepted
	staleQuery = "stale" // the form was rejected because the case had changed
)

// casePage is the template data for the page on which an applicant follows their case. The page shows the case's
// status, what the office needs from the applicant (Asks), and the documents that the office has issued (Papers).
//
// After the applicant has posted a form, IsSent means that it went through, and IsStale means that it was out of date.
type casePage struct {
	layout
	Case            *applicant.Case
	IsSent, IsStale bool
	IsRefused       bool
	IsGranted       bool // the result is ready for collection, and is known not to be a refusal
	IsUnderWay      bool // the case has not ended, and its result is not ready

	// Lead is the first sentence of the case's status message, which is shown in large type. Rest is the remainder.
	Lead, Rest string

	OriginalDue string // the first due date if it changed or was missed; "" unless IsUnderWay
	Asks        []ask
	Stages      []stage // a progress indicator; empty unless the applicant only has to wait
	Papers      []paper
	// Notice is the office's latest notice to the applicant. It is shown at the top, because it may invite them to an
	// appointment. It is nil unless the applicant is waiting for the office and the notice is still current.
	Notice *paper
	// Downloads are the files that get a prominent button. These are the files of the result, or a file such as a draft
	// that the applicant may have to respond to.
	Downloads []paper
	Actions   []link // what the applicant can do without being asked, such as withdrawing

	Code  string    // the receipt's access code; set only for an applicant who has signed in
	Hours []openDay // when the desk is open
	Dial  string    // the desk's telephone number, for a "tel:" link
	// CanBring is true if the office is waiting for documents, which the applicant can bring to the desk. CanSend is
	// true if they can also be sent online.
	CanBring, CanSend bool
	// WithdrawsAtDesk shows a note that the case can be withdrawn only at the desk. It is set for a visitor who reached
	// the case with the access code printed on the receipt. Officers can read that code too, so it does not authorise a
	// withdrawal.
	WithdrawsAtDesk bool
}

// ask is the template data for something that the office needs from the applicant, such as missing documents or a fee.
// The page shows either Form inline, or Links to the pages on which the applicant can respond.
type ask struct {
	applicant.Ask
	DueText string
	Form    *form
	Links   []link
}

// stage is one item in the progress indicator of a case's page, such as "Received" or "Being processed". A stage with
// neither IsCurrent nor IsAhead is complete.
type stage struct {
	Title, Note        string
	IsCurrent, IsAhead bool
}

// openDay is one line of the front desk's opening hours. Hours is a separate field so that the template can prevent a
// line break within it on a narrow screen.
type openDay struct {
	Day, Hours string
}

type paper struct {
	link
	Day, Remark string
}

// showCase serves the page on which an applicant follows their case: its status, what the office needs from them, and
// the documents that the office has issued.
func (req *request) showCase(own *ownCase) error {
	now, err := req.engine.Now(req.ctx())
	if err != nil {
		return err
	}

	query := req.r.URL.Query()
	isUnderWay := own.Status != applicant.Ready && own.Status != applicant.Ended
	page := casePage{
		layout:          req.newLayout(req.tr("for_applicant::Case %s", own.Number), own.DistrictTitle),
		Case:            &own.Case,
		IsSent:          query.Has(sentQuery),
		IsStale:         query.Has(staleQuery),
		IsUnderWay:      isUnderWay,
		Asks:            req.asks(&own.Case, now),
		Papers:          req.papers(&own.Case),
		Actions:         actionLinks(&own.Case, own.Actions),
		Hours:           req.deskHours(own.Desk.Calendar, now),
		Dial:            dial(own.Desk.Phone),
		WithdrawsAtDesk: own.isByReceipt && isUnderWay,
	}

	page.Lead, page.Rest = cutSentence(own.Message)
	if !own.isByReceipt { // a visitor who used the receipt already has the code
		page.Code = own.Code
	}
	// If the office has asked for documents, the applicant can always bring them to the desk. They can be sent online
	// only if the request comes with an online form (Actions).
	if i := slices.IndexFunc(own.Asks, func(a applicant.Ask) bool { return len(a.Documents) > 0 }); i >= 0 {
		page.CanBring = true
		page.CanSend = len(own.Asks[i].Actions) > 0
	}

	// The status Ready does not say whether the result is a refusal, so look for a refusal among the issued documents
	// (Papers).
	page.IsRefused = slices.ContainsFunc(own.Papers, func(p applicant.Paper) bool {
		return p.Kind == string(view.SlipRefusal)
	})
	// A confidential case lists no documents, so a refusal cannot be ruled out.
	page.IsGranted = own.Status == applicant.Ready && !page.IsRefused && !own.IsConfidential

	// While the case is under way, show its original due date if the current due date (Promised) differs. Also show it
	// if the case is late and has no current due date.
	hasNewDate := own.Promised != nil && own.OriginalDue != nil && !own.Promised.Equal(*own.OriginalDue)
	isLateWithoutDate := own.Late && own.Promised == nil
	if isUnderWay && (hasNewDate || isLateWithoutDate) {
		page.OriginalDue = req.due(&own.Case, own.OriginalDue, now)
	}

	// Choose what to highlight:
	//
	//   - If the applicant only has to wait, show the case's progress.
	//   - If the office needs something and its latest document is a file, offer that file. It may be a draft that the
	//     applicant must respond to.
	//   - If the case is ready or has ended, offer the files of the result.
	isWithOffice := isUnderWay && len(own.Asks) == 0
	switch {
	case isWithOffice:
		page.Stages = req.stages(&own.Case)
		if i := slices.IndexFunc(own.Papers, isNotice); i >= 0 && !own.Papers[i].IsOutdated {
			page.Notice = &page.Papers[i]
		}
	case isUnderWay && len(own.Papers) > 0 && own.Papers[0].Kind == applicant.FileKind:
		page.Downloads = page.Papers[:1]
	case !isUnderWay:
		for i, issued := range own.Papers {
			if issued.IsResult {
				page.Downloads = append(page.Downloads, page.Papers[i])
			}
		}
	}
	return req.render(http.StatusOK, "case.html", page)
}

// cutSentence splits text after the first ". ". The first sentence keeps its full stop. If text is a single sentence,
// rest is "".
func cutSentence(text string) (first, rest string) {
	first, rest, hasMore := strings.Cut(text, ". ")
	if hasMore {
		first += "."
	}
	return first, rest
}

// asks returns the template data for each thing that the office needs from the applicant, such as missing documents or
// a fee.
func (req *request) asks(c *applicant.Case, now time.Time) []ask {
	asks := make([]ask, len(c.Asks))
	for i, asked := range c.Asks {
		asks[i] = ask{Ask: asked, DueText: req.due(c, asked.Due, now)}

		// Usually the only task is to send documents. Put that form directly on the case's page.
		isOnlySupplement := len(c.Asks) == 1 && len(asked.Actions) == 1 && len(asked.Documents) > 0
		if isOnlySupplement {
			action := asked.Actions[0]
			asks[i].Form = req.newForm(action.Form, actionURL(c, action), &answers{})
		} else {
			asks[i].Links = actionLinks(c, asked.Actions)
		}
	}
	return asks
}

func actionLinks(c *applicant.Case, actions []applicant.Action) []link {
	links := make([]link, len(actions))
	for i, action := range actions {
		links[i] = link{action.Title, actionURL(c, action)}
	}
	return links
}

// papers returns a link to each document that the office has issued to the applicant, latest first. It adds a remark to
// a superseded receipt, and to a file that could be mistaken for the result.
func (req *request) papers(c *applicant.Case) []paper {
	papers := make([]paper, len(c.Papers))
	for i, issued := range c.Papers {
		papers[i] = paper{link: link{issued.Title, paperURL(c, issued)}, Day: req.day(c, issued.Issued)}

		isEarlierFile := issued.Kind == applicant.FileKind && !issued.IsResult
		if isEarlierFile && (c.Status == applicant.Ready || c.Status == applicant.Ended) {
			papers[i].Remark = req.tr("We sent you this paper earlier. It is not your result.")
		}

		// The office may issue a new receipt, with a new due date, after it gets missing documents or a payment.
		if isReceipt(issued) && slices.ContainsFunc(c.Papers[:i], isReceipt) {
			papers[i].Remark = req.tr("Replaced by the later receipt above.")
		}
	}
	return papers
}

func isNotice(p applicant.Paper) bool { return p.Kind == string(view.SlipNotice) }

func isReceipt(p applicant.Paper) bool { return p.Kind == string(view.SlipReceipt) }

// stages returns the three items of the progress indicator for a case that the office is working on: received, being
// processed (the current stage), and the result. The first item says "Filed" until an officer has acted on the case.
func (req *request) stages(c *applicant.Case) []stage {
	first := stage{Title: req.tr("for_applicant::Received"), Note: req.day(c, c.Received)}
	work := stage{Title: req.tr("for_applicant::Being processed"), IsCurrent: true}
	result := stage{Title: req.tr("for_applicant::The result"), IsAhead: true}

	if c.Status == applicant.Filed {
		first.Title = req.tr("for_applicant::Filed")
	}
	if c.ResultBy == procedure.ResultOnline {
		result.Title = req.tr("for_applicant::The result, online")
	}
	return []stage{first, work, result}
}

// due formats one of a case's due times in the page's language, such as "17:00 Friday 25 Dec". It returns "" for a nil
// time. The year is added if the due time is more than three months in the future.
func (req *request) due(c *applicant.Case, at *time.Time, now time.Time) string {
	if at == nil {
		return ""
	}
	return timetext.LongDue(c.Calendar, *at, now).In(req.lang)
}

func (req *request) day(c *applicant.Case, at time.Time) string {
	return timetext.ShortDate(c.Calendar.DateOf(at)).In(req.lang)
}

// dial strips the spaces and punctuation from a telephone number, for a "tel:" link. It keeps a leading plus sign, so
// "+84 (24) 3825-1234" becomes "+842438251234".
func dial(phone string) string {
	if strings.HasPrefix(phone, "+") {
		return "+" + i18n.Fold(phone)
	}
	return i18n.Fold(phone)
}

// deskHours returns the front desk's opening hours, for a case's page. The first line gives today's hours or, if the
// desk will not be open again today, those of the next working day.
//
// Some districts also open a counter on a weekly day off, such as Saturday. Each such day in the coming week gets
// another line. That line names only the weekday and not the date, because the counter may stay closed on a weekend
// next to a holiday.
func (req *request) deskHours(cal *calendar.Calendar, now time.Time) []openDay {
	weekday := func(day calendar.Date) i18n.Text { return i18n.Weekday(day.Weekday()) }
	next := cal.DateOf(cal.NextOpen(now))
	heading := req.tr("Open on %s %s", weekday(next), timetext.ShortDate(next))
	lines := []openDay{{heading, web.FormatHours(cal.Hours(next))}}

	today := cal.DateOf(now)
	for day := today; day < today+7; day++ {
		if hours := web.FormatHours(cal.CounterHours(day)); hours != "" {
			lines = append(lines, openDay{req.tr("The counter is also open on %s, except during holidays", weekday(day)), hours})
		}
	}
	return lines
}
