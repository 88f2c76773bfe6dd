package webui

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// layout is the model of the header. Every signed-in page model embeds it.
type layout struct {
	Title           string
	District        string
	User, Unit      string
	Tabs            []navTab // the main bar
	SubTabs         []navTab // the pages of Procedures, on one of them
	Menu            []navTab // the user's menu
	HasSearch       bool     // false at the counter, which has its own
	Day, TimeOfDay  string
	SearchText      string // the content of the search box
	OtherLanguages  []web.LanguageLink
	UntrustedClock  string // says that the clock is in doubt
	MayConfirmClock bool
	Epoch           string // says that work was lost lately, or that the district has moved away
	AwaitsApproval  bool   // the user's district sends nothing until an administrator approves it
	Missing         string // names the districts that the page lacks
	// Damaged names the cases that the page lacks. It is a function, because a page may list cases after it has its
	// layout. It is nil on a page that belongs to no request.
	Damaged  func() string
	ClockBar *clockBar // nil outside a demo

	MayWriteProcedures bool
}

// navTab is a link in the navigation bar.
type navTab struct {
	URL, Title string
	Current    bool
}

// addNavigation fills in the main bar, the tabs below it and the user's menu. current is the
// address of the entry to mark.
func (req *request) addNavigation(header *layout, current string) {
	link := func(address, title string) navTab {
		return navTab{URL: address, Title: title, Current: address == current}
	}

	procedures := link("/procedures", req.say("Procedures"))
	subTabs := []navTab{
		link("/procedures", req.say("Catalogue")),
		link("/coverage", req.say("By district")),
	}
	header.MayWriteProcedures = req.mayWriteProcedures()
	if header.MayWriteProcedures {
		subTabs = append(subTabs, link("/editor/annex", req.say("Import an annex")), link("/editor", req.say("Editor")))
	}
	if slices.ContainsFunc(subTabs, func(t navTab) bool { return t.Current }) {
		procedures.Current = true
		header.SubTabs = subTabs
	}

	overview := link("/city", req.say("Overview"))
	if period := req.chosenPeriod(); period != "" {
		overview.URL = periodURL("/city", "", period)
	}

	if req.canReceive() {
		header.Tabs = append(header.Tabs, link("/reception", req.say("Counter")))
	}
	header.Tabs = append(header.Tabs, link("/", req.say("My work")), overview, procedures)

	district := req.user.District
	audit := link("/audit", req.say("Audit"))
	// The main bar gets the tab of the user's own job: Admin for an administrator, or else Audit for an auditor, who is
	// known by the right to export. Anybody else who may audit finds that page in the menu.
	switch {
	case req.can(auth.OpDistrictLoad, district):
		header.Tabs = append(header.Tabs, link("/admin", req.say("Admin")))
	case req.can(auth.OpAuditExport, district):
		header.Tabs = append(header.Tabs, audit)
	}

	// The logbook lists the cases that are received here, and a district that runs no procedure receives none.
	if len(req.home.Procedures) > 0 && req.can(auth.OpCaseList, district) {
		header.Menu = append(header.Menu, link("/register", req.say("Case logbook")))
	}
	if req.can(auth.OpAudit, district) && !slices.Contains(header.Tabs, audit) {
		header.Menu = append(header.Menu, audit)
	}
	header.Menu = append(header.Menu, link("/history", req.say("History of changes")))
	if !req.Demo { // the users of a demo have no addresses and no passwords
		header.Menu = append(header.Menu,
			link("/notifications", req.say("Notifications")),
			link("/password", req.say("Change your password")))
	}
	header.Menu = append(header.Menu, link("/guide", req.say("Guide")))
}

// newLayout returns the layout of a page. tab is the address of its entry in the navigation, or "".
func (req *request) newLayout(title, tab string) layout {
	header := layout{
		Title:     title,
		ClockBar:  req.newClockBar(),
		Missing:   render.Text(req.missing, req.lang),
		Damaged:   func() string { return render.Text(req.damaged, req.lang) },
		District:  cmp.Or(req.home.Title, req.user.District),
		User:      req.home.OfficerName(req.user.Officer),
		HasSearch: tab != "/reception",
	}

	if req.untrustedClock != nil {
		header.UntrustedClock = render.Text(*req.untrustedClock, req.lang)
		header.MayConfirmClock = req.can(auth.OpClockConfirm, "")
	}
	header.Epoch = req.epochNotice()
	header.AwaitsApproval = slices.ContainsFunc(req.home.Epochs, func(e view.Epoch) bool { return e.AwaitsApproval })

	if req.cal != nil { // it is nil on the error page that is shown if request.load fails
		header.Day = view.LongDate(req.cal.DateOf(req.now)).In(req.lang)
		header.TimeOfDay = req.cal.Local(req.now).Format("15:04")
	}

	// Show the user's first unit. An officer only enters the answers of the outside bodies, and does not
	// belong to them, so that unit is the last resort.
	for _, unit := range slices.Backward(req.home.Units) {
		isMember := unit.Officers[req.user.Officer] != nil
		if isMember && (unit.ID != outsideUnit || header.Unit == "") {
			header.Unit = unit.Title
		}
	}

	req.addNavigation(&header, tab)
	if req.r.Method != http.MethodPost { // the link would lose what was posted
		header.OtherLanguages = web.OtherLanguages(req.r)
	}
	return header
}

// newPublicLayout returns the layout of a page that needs no sign-in.
func (req *request) newPublicLayout(title string) layout {
	return layout{Title: title, OtherLanguages: web.OtherLanguages(req.r)}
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
	Lines     []string     // the refusals of a bulk action, or what an erasure has left
	Undo      *moveButton
	// ReceiptURL is set if the action has issued a receipt, or corrected a case that has one.
	ReceiptURL string
	// ApologyURL is set if the action has issued an apology, or corrected its date.
	ApologyURL string
	// badFields are the inputs that a refusal names, for a page that builds its form anew.
	badFields []errs.FieldError
}
