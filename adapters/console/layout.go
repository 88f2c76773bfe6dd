package console

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// layout is the model of the header and footer. Every signed-in page model embeds it.
type layout struct {
	Title            string
	District         string
	User, Unit       string
	Tabs             []navTab
	Day, Clock       string
	SearchText       string // the content of the search box
	Help             string // explains the page on the first visit
	HelpURL          string // shows Help again; "" if the page has none
	OtherLanguageURL string // this page in the other language
	Hold             string // says that the clock is in doubt
	MayConfirmClock  bool
	Epoch            string    // says that work was lost lately, or that the district has moved away
	AwaitsApproval   bool      // the user's district sends nothing until an administrator approves it
	Missing          string    // names the districts that the page lacks
	HasRegister      bool      // the district receives cases of its own
	Demo             bool      // users have no passwords
	ClockBar         *clockBar // nil outside a demo
}

// navTab is a link in the navigation bar.
type navTab struct {
	URL, Title string
	Current    bool
}

// tabs lists the pages of the navigation bar with their help texts. A page without a
// title has no tab of its own and belongs to the one before it.
var tabs = []struct {
	address     string
	title, help i18n.Text
}{
	{"/", i18n.T("My work"), i18n.T("Cases are sorted by time left, most urgent first. The button in each row makes the next move; you do not need to claim the case first.")},
	{"/reception", i18n.T("Reception"), i18n.T("Choose the procedure and fill in the form from top to bottom; the receipt is then ready to print.")},
	{"/city", i18n.T("Overview"), i18n.T("Shows the results of a period, including external cases, and which units need follow-up or did well. Click a figure to see its cases.")},
	{"/procedures", i18n.T("Procedures"), i18n.T("Each procedure is drawn as a route: the thick line leads to the result, and arcs on the left are returns.")},
	{"/coverage", i18n.Text{}, i18n.T("All districts should run the same procedures in the same versions. Differences come first; open cases keep their version.")},
	{"/editor", i18n.Text{}, i18n.T("Edit the procedure as a table or as a file. The page draws its route and points out errors as you type. A draft has no effect until it is published.")},
	{"/editor/walk", i18n.Text{}, i18n.T("Choose who acts and when, then click a move: the trial case and its time limits behave like real ones.")},
	{"/audit", i18n.T("Audit"), i18n.T("Check whether the journal follows the rules; this page changes nothing.")},
	{"/admin", i18n.T("Admin"), i18n.T("Each change is previewed with the cases that it affects, and recorded only when you confirm it.")},
}

// helpCookie holds the indexes of the tabs whose help the user has seen.
const helpCookie = "helped"

// helpText returns the help of a tab on the first visit or if the URL has ?help, and ""
// otherwise.
func (req *request) helpText(tab int, help i18n.Text) string {
	seen := ""
	if c, err := req.r.Cookie(helpCookie); err == nil {
		seen = c.Value
	}
	mark := strconv.FormatInt(int64(tab), 36) // one character
	if !strings.Contains(seen, mark) {
		setCookie(req.w, helpCookie, seen+mark, "/", aboutAYear)
	} else if !req.r.URL.Query().Has("help") {
		return ""
	}
	return help.In(req.lang)
}

// newLayout returns the layout of a page. tab is the address of its entry in tabs, or
// "".
func (req *request) newLayout(title, tab string) layout {
	l := layout{
		Title: title, Demo: req.Demo, ClockBar: req.newClockBar(), Missing: render.Text(req.missing, req.lang),
		District: cmp.Or(req.home.Title, req.user.District), User: req.home.OfficerName(req.user.Officer),
	}
	if req.hold != nil {
		l.Hold = render.Text(*req.hold, req.lang)
		l.MayConfirmClock = req.can(engine.OpClockConfirm, "")
	}
	l.HasRegister = len(req.home.Procedures) > 0 && req.can(engine.OpCaseList, req.user.District)
	l.Epoch = req.epochNotice()
	l.AwaitsApproval = slices.ContainsFunc(req.home.Epochs, func(e view.Epoch) bool { return e.AwaitsApproval })
	if req.cal != nil { // else this is the error page of load
		l.Day = view.LongDate(req.cal.DateOf(req.now)).In(req.lang)
		l.Clock = req.cal.Local(req.now).Format("15:04")
	}
	for _, u := range slices.Backward(req.home.Units) { // the first, but nobody belongs to the outside bodies
		if u.Officers[req.user.Officer] != nil && (u.ID != outsideUnit || l.Unit == "") {
			l.Unit = u.Title
		}
	}
	q := url.Values{}
	if req.r.Method == "GET" {
		q = req.r.URL.Query()
	}
	for i, t := range tabs {
		current := t.address == tab
		if current {
			q.Set("help", "")
			l.HelpURL = buildURL(req.r.URL.Path, q)
			q.Del("help")
			l.Help = req.helpText(i, t.help)
		}
		switch {
		case t.address == "/reception" && !req.canReceive(): // hidden
		case t.address == "/audit" && !req.can(engine.OpAudit, req.user.District): // hidden
		case t.address == "/admin" && !req.can(engine.OpDistrictLoad, req.user.District): // hidden
		case t.title.IsZero():
			last := &l.Tabs[len(l.Tabs)-1]
			last.Current = last.Current || current
		default:
			l.Tabs = append(l.Tabs, navTab{t.address, t.title.In(req.lang), current})
		}
	}
	l.OtherLanguageURL = req.otherLanguageURL(q)
	return l
}

// newPublicLayout returns the layout of a page that needs no sign-in.
func (req *request) newPublicLayout(title string) layout {
	return layout{Title: title, OtherLanguageURL: req.otherLanguageURL(req.r.URL.Query())}
}

// epochNoticeLife is how long every page names the lost hours. The audit page always does.
const epochNoticeLife = 7 * 24 * time.Hour

// epochNotice returns what the user must know of the latest epoch of their district, or "".
func (req *request) epochNotice() string {
	if len(req.home.Epochs) == 0 {
		return ""
	}
	switch e := req.home.Epochs[len(req.home.Epochs)-1]; {
	case e.HasLeft():
		return req.say("Note: ") + e.Message().In(req.lang) + "."
	case e.IsLoss() && req.now.Sub(e.At) < epochNoticeLife:
		return req.say("Note: ") + e.Message().In(req.lang) + req.say(
			". Repeat only the work that is missing. If you cannot find a case, receive it again, with the time of receipt that is on its slip.")
	}
	return ""
}

// banner reports the outcome of an action at the top of a page.
type banner struct {
	Text      string
	IsError   bool
	Number    string
	URL       string
	Applicant string
	Since     []view.Entry // the entries that others have added in the meantime
	Lines     []string     // the refusals of a bulk action
	Undo      *moveButton
}
