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
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// casesPage lists the cases of a login.
type casesPage struct {
	layout
	Cases        []listedCase
	IsIncomplete bool // some districts cannot be reached now
}

// listedCase is a row of [casesPage].
type listedCase struct {
	applicant.Case
	Filed string // when it was filed, which tells several cases of one procedure apart
}

// showCases lists the cases of the applicant who is signed in. Anybody else is asked for a receipt, or to sign in.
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

// The query of a case's page may report what became of a form.
const (
	sentQuery  = "sent"  // it was received
	staleQuery = "stale" // it was not, because the case had changed
)

// casePage is the one page of a case: what the applicant must know, what they must do, and their papers.
type casePage struct {
	layout
	Case            *applicant.Case
	IsSent, IsStale bool
	IsRefused       bool
	IsGranted       bool // a result is known to await its hand-over
	IsUnderWay      bool // the case is neither ready nor ended

	// Lead is the first sentence of the message, which is set large, and Rest the others.
	Lead, Rest string

	OriginalDue string // "" unless the date has changed and still matters
	Asks        []ask
	Stages      []stage // none unless the applicant only has to wait
	Papers      []paper
	// Notice is the latest notice while the case is with the office, unless it is outdated. It may be an invitation,
	// so it is shown first.
	Notice *paper
	// Downloads are the files that matter now: all of the decision or, during an ask, the latest paper, such as a draft.
	Downloads []paper
	Actions   []link // those that no ask holds

	Code  string    // for a login, which may have no receipt yet
	Hours []openDay // when the desk is open
	Dial  string    // the digits of its telephone number
	// CanBring says that documents are awaited, which the desk takes. CanSend says that these pages take them too.
	CanBring, CanSend bool
	// WithdrawsAtDesk says that the case is under way and was opened with a receipt. Officers can read its code, so a
	// receipt cannot withdraw a case.
	WithdrawsAtDesk bool
}

// ask is something that the office awaits from the applicant. It has either a Form, or links to its actions.
type ask struct {
	applicant.Ask
	DueText string
	Form    *form
	Links   []link
}

// stage is a past, current or future part of the way, as an applicant sees it.
type stage struct {
	Title, Note        string
	IsCurrent, IsAhead bool
}

// openDay is a day on which the desk is open. Its hours are apart, so that a narrow page does not break a line in them.
type openDay struct {
	Day, Hours string
}

type paper struct {
	link
	Day, Remark string
}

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
		Hours:           req.deskHours(own.Calendar, now),
		Dial:            dial(own.Desk.Phone),
		WithdrawsAtDesk: own.isByReceipt && isUnderWay,
	}

	page.Lead, page.Rest = cutSentence(own.Message)
	if !own.isByReceipt { // whoever came with a receipt has the code already
		page.Code = own.Code
	}
	// Awaited documents can be brought to the desk. They can be sent online only if their ask has an action.
	if i := slices.IndexFunc(own.Asks, func(a applicant.Ask) bool { return len(a.Documents) > 0 }); i >= 0 {
		page.CanBring = true
		page.CanSend = len(own.Asks[i].Actions) > 0
	}

	// A refusal that awaits collection has the status Ready too, and no outcome yet, so it is recognised by its slip.
	page.IsRefused = slices.ContainsFunc(own.Papers, func(p applicant.Paper) bool {
		return p.Kind == string(view.SlipRefusal)
	})
	// A confidential case has no slips here, so what it has ready may be a refusal.
	page.IsGranted = own.Status == applicant.Ready && !page.IsRefused && !own.IsConfidential

	// Promised is nil if no time limit runs. Once the case is ready or has ended, the first promise is of no use.
	hasNewDate := own.Promised != nil && own.OriginalDue != nil && !own.Promised.Equal(*own.OriginalDue)
	isLateWithoutDate := own.Late && own.Promised == nil
	if isUnderWay && (hasNewDate || isLateWithoutDate) {
		page.OriginalDue = req.due(&own.Case, own.OriginalDue, now)
	}

	// An applicant who only has to wait is shown the stages. One who is asked for something gets the latest paper,
	// which comes first, if that is a file: it may be a draft that the ask is about. Once the case is ready or has
	// ended, they get the files of the result.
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

// cutSentence returns the first sentence of a text, and the rest.
func cutSentence(text string) (first, rest string) {
	first, rest, hasMore := strings.Cut(text, ". ")
	if hasMore {
		first += "."
	}
	return first, rest
}

func (req *request) asks(c *applicant.Case, now time.Time) []ask {
	asks := make([]ask, len(c.Asks))
	for i, asked := range c.Asks {
		asks[i] = ask{Ask: asked, DueText: req.due(c, asked.Due, now)}

		// Most often, the one thing to do is to send documents. That form is then on the page itself.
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

func (req *request) papers(c *applicant.Case) []paper {
	papers := make([]paper, len(c.Papers))
	for i, issued := range c.Papers {
		papers[i] = paper{link: link{issued.Title, paperURL(c, issued)}, Day: req.day(c, issued.Issued)}

		isEarlierFile := issued.Kind == applicant.FileKind && !issued.IsResult
		if isEarlierFile && (c.Status == applicant.Ready || c.Status == applicant.Ended) {
			papers[i].Remark = req.tr("Sent earlier. This is not the result.")
		}

		// A supplement or a payment may issue another receipt, with a new date. The latest paper comes first.
		if isReceipt(issued) && slices.ContainsFunc(c.Papers[:i], isReceipt) {
			papers[i].Remark = req.tr("Replaced by the later receipt above.")
		}
	}
	return papers
}

func isNotice(p applicant.Paper) bool { return p.Kind == string(view.SlipNotice) }

func isReceipt(p applicant.Paper) bool { return p.Kind == string(view.SlipReceipt) }

// stages returns the way of a case that the office is working on.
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

// due formats a due time, or returns "" for nil.
func (req *request) due(c *applicant.Case, at *time.Time, now time.Time) string {
	if at == nil {
		return ""
	}
	return timetext.LongDue(c.Calendar, *at, now).In(req.lang)
}

func (req *request) day(c *applicant.Case, at time.Time) string {
	return timetext.ShortDate(c.Calendar.DateOf(at)).In(req.lang)
}

// dial returns the digits of a telephone number. Fold drops a plus sign too, so one in front is put back.
func dial(phone string) string {
	if strings.HasPrefix(phone, "+") {
		return "+" + i18n.Fold(phone)
	}
	return i18n.Fold(phone)
}

// deskHours says when the desk is next open, and on which days of rest in the coming week the counter is open too.
// Those lines name no date, because a calendar does not list the weekends that adjoin a holiday.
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
