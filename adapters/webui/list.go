package webui

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
)

// listsPart takes the lists of official systems, and shows what only they can tell. The overview has its warnings, and
// the form while that is due.
type listsPart struct {
	Notice  *banner
	MayLoad bool
	// IsDoubted offers to load lists in spite of the warnings in Notice.
	IsDoubted       bool
	KeepsApplicants bool
	// Latest is the date of the latest list, or "". IsStale is set if a working day has begun since.
	Latest       string
	IsStale      bool
	DailyReport  *dailyReportPage // nil without a list, or without the right to see it
	MayApologise bool
	// Unmatched is set for those who load lists, and MayMatch for administrators.
	Unmatched []external.UnmatchedName
	MayMatch  bool
}

// IsFormDue reports whether the form is the first thing to do, because today's list is missing or was just refused.
func (p listsPart) IsFormDue() bool {
	wasRefused := p.Notice != nil && p.Notice.IsError
	return p.MayLoad && (p.IsStale || wasRefused)
}

// applicantsCookie remembers that the names of applicants are kept.
const applicantsCookie = "applicants"

// listsPage shows the official lists of a district in detail, and loads new ones.
type listsPage struct {
	layout
	Lists       listsPart
	OverviewURL string // "" for a user who may not see the overview
}

// newListsPart returns the part as a page that was not posted shows it, before completeLists.
func (req *request) newListsPart() listsPart {
	_, err := req.r.Cookie(applicantsCookie)
	return listsPart{KeepsApplicants: err == nil}
}

func (req *request) showLists() error {
	district := cmp.Or(req.r.URL.Query().Get("district"), req.user.District)
	return req.renderLists(http.StatusOK, district, req.newListsPart())
}

// renderLists renders the page of a district's lists, for a user who may load them or see the overview.
func (req *request) renderLists(status int, district string, lists listsPart) error {
	page := listsPage{layout: req.newLayout(req.say("Official lists"), "/city"), Lists: lists}
	if err := req.completeLists(&page.Lists, district); err != nil {
		return err
	}

	refusal := req.client.Within(district).Can(req.ctx(), auth.OpReport, "")
	switch {
	case refusal == nil:
		page.OverviewURL = buildURL("/city", url.Values{"district": {district}})
	case !page.Lists.MayLoad:
		return refusal
	}
	return req.render(status, "list.html", page)
}

// postLists stores all the uploaded lists, or none. Lists with warnings must be sent again, and confirmed.
func (req *request) postLists() error {
	if err := req.client.Can(req.ctx(), auth.OpCaseExternal, ""); err != nil {
		return err
	}

	var part listsPart
	status := http.StatusOK
	err := req.loadLists(&part)
	switch {
	case errors.Is(err, engine.ErrInvalid):
		status, part.Notice = req.rejection(err)
		part.Notice.Text = req.say("Nothing is loaded. ") + part.Notice.Text
	case err != nil:
		return err
	}
	return req.renderCity(status, req.user.District, part)
}

// loadLists stores the uploaded lists unless they have unconfirmed warnings, and reports the outcome in part.Notice.
func (req *request) loadLists(part *listsPart) error {
	uploaded, err := req.readUpload(req.cal.DateOf(req.now))
	part.KeepsApplicants = req.r.PostFormValue("applicants") != "" // a refused form keeps this choice too
	if err != nil {
		return err
	}

	doc, err := external.For(req.client).CheckLists(req.ctx(), "", uploaded.Lists)
	if err != nil {
		return err
	}
	hasWarnings := slices.ContainsFunc(doc.Lists, func(list external.CheckedList) bool { return len(list.Warnings) > 0 })
	part.IsDoubted = hasWarnings && req.r.PostFormValue("anyway") == ""

	if part.IsDoubted {
		part.Notice = &banner{IsError: true, Text: req.say("Nothing is loaded. Check the files:")}
	} else {
		if doc, err = external.For(req.client).Load(req.ctx(), "", uploaded.Lists); err != nil {
			return err
		}
		part.Notice = &banner{Text: req.say("%d {list|lists} read.", len(doc.Lists))}
		req.rememberApplicantsChoice(part.KeepsApplicants)
	}

	// A list with warnings always gets a line. While the lists are doubted nothing is loaded, so the others get none.
	// An upload can have the lists of many days, and a line for each would bury the unusual ones. So of those that were
	// simply added, only the last list of the upload, in the order of system, day and file, gets a line.
	for i, list := range doc.Lists {
		isNoteworthy := list.Effect != external.ListAdded || i == len(doc.Lists)-1
		if len(list.Warnings) > 0 || (isNoteworthy && !part.IsDoubted) {
			part.Notice.Lines = append(part.Notice.Lines, list.Message().In(req.lang))
			part.Notice.Lines = append(part.Notice.Lines, list.Warnings...)
		}
	}
	for _, note := range uploaded.Notes {
		part.Notice.Lines = append(part.Notice.Lines, note.In(req.lang)+".")
	}
	return nil
}

// rememberApplicantsChoice sets applicantsCookie if the user keeps the names of applicants, and otherwise deletes it.
func (req *request) rememberApplicantsChoice(keepsApplicants bool) {
	maxAge := -1
	if keepsApplicants {
		maxAge = web.AboutAYear
	}
	web.SetCookie(req.w, applicantsCookie, "keep", "/", maxAge)
}

// completeLists adds what the user may know of the lists of a district, and may do with them.
func (req *request) completeLists(part *listsPart, district string) error {
	client := external.For(req.client.Within(district))
	// postLists and showApologies act on the user's own district, so the overview of another one offers neither.
	isHome := district == req.user.District
	part.MayLoad = isHome && req.can(auth.OpCaseExternal, district)
	part.MayMatch = req.can(auth.OpDistrictLoad, district)

	// The date of the latest list has two sources, because a user may be allowed to load lists but not to see the
	// report, or the other way round.
	var latest calendar.Date
	if part.MayLoad {
		stored, err := client.CheckLists(req.ctx(), "", nil) // without lists, it describes the stored ones
		if err != nil {
			return err
		}
		for _, system := range stored.Systems {
			latest = max(latest, system.Listed)
		}
		part.Unmatched = stored.Unmatched
	}

	report, err := client.DailyReport(req.ctx())
	switch {
	case errors.Is(err, engine.ErrNotFound), errors.Is(err, engine.ErrDenied):
		// No list is loaded, or the user may not see its cases, as an administrator may not.
	case err != nil:
		return err
	default:
		latest = report.Days[len(report.Days)-1]
		part.DailyReport = new(newDailyReportPage(report, req.lang, true))
		// The worklists have the cases that are overdue or nearly due. Without any, there is nothing to apologise for.
		part.MayApologise = isHome && len(report.Worklists()) > 0
	}

	if latest != 0 {
		part.Latest = req.cal.Zone().FormatDate(latest)
		part.IsStale = req.cal.Between(req.cal.Midnight(latest+1), req.now) > 0
	}
	return nil
}

// remindOfExternal reminds the holder of an external case, which has no base and no entry to show.
func (req *request) remindOfExternal(ref string, cmd engine.Command) error {
	_, err := req.client.Do(req.ctx(), ref, cmd)
	switch {
	case isRefusal(err):
		return req.renderRefusal(ref, err)
	case err != nil:
		return err
	case req.r.PostFormValue("from") == "city":
		return req.redirect("/city#late")
	}
	return req.redirect(caseURL(ref))
}
