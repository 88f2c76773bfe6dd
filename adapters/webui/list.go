package webui

import (
	"errors"
	"net/http"
	"slices"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
)

// listsPart is the part of the overview that takes the lists of official systems, and shows what only they can tell.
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
	return p.MayLoad && (p.IsStale || p.Notice != nil && p.Notice.IsError)
}

// applicantsCookie remembers that the names of applicants are kept.
const applicantsCookie = "applicants"

// leaveLists leads from the address to which lists are posted to the page that has their form.
func (req *request) leaveLists() error { return req.redirect("/city?details#lists") }

// postLists stores all the uploaded lists, or none. Lists with warnings must be sent again, and confirmed.
func (req *request) postLists() error {
	if err := req.client.Can(req.ctx(), auth.OpCaseExternal, ""); err != nil {
		return err
	}
	var p listsPart
	status, err := http.StatusOK, req.loadLists(&p)
	switch {
	case errors.Is(err, engine.ErrInvalid):
		status, p.Notice = req.rejection(err)
		p.Notice.Text = req.say("Nothing is loaded. ") + p.Notice.Text
	case err != nil:
		return err
	}
	return req.renderCity(status, req.user.District, p)
}

func (req *request) loadLists(p *listsPart) error {
	up, err := req.readUpload(req.cal.DateOf(req.now))
	if p.KeepsApplicants = req.r.PostFormValue("applicants") != ""; err != nil {
		return err
	}
	doc, err := external.For(req.client).CheckLists(req.ctx(), "", up.Lists)
	if err != nil {
		return err
	}
	p.IsDoubted = req.r.PostFormValue("anyway") == "" && slices.ContainsFunc(doc.Lists, func(l external.CheckedList) bool { return len(l.Warnings) > 0 })
	p.Notice = &banner{IsError: p.IsDoubted, Text: req.say("Nothing is loaded. Check the files:")}
	if !p.IsDoubted {
		if doc, err = external.For(req.client).Load(req.ctx(), "", up.Lists); err != nil {
			return err
		}
		p.Notice.Text = req.say("%d {list|lists} read.", len(doc.Lists))
		setCookie(req.w, applicantsCookie, "keep", "/", []int{-1, aboutAYear}[btoi(p.KeepsApplicants)])
	}
	for i, l := range doc.Lists {
		if isNews := l.Effect != external.ListAdded || i == len(doc.Lists)-1; len(l.Warnings) > 0 || isNews && !p.IsDoubted {
			p.Notice.Lines = append(append(p.Notice.Lines, l.Message().In(req.lang)), l.Warnings...)
		}
	}
	for _, note := range up.Notes {
		p.Notice.Lines = append(p.Notice.Lines, note.In(req.lang)+".")
	}
	return nil
}

// completeLists adds what the user may know of the lists of a district, and may do with them.
func (req *request) completeLists(p *listsPart, district string) error {
	client := external.For(req.client.Within(district))
	isHome := district == req.user.District
	p.MayLoad = isHome && req.can(auth.OpCaseExternal, district)
	p.MayMatch = req.can(auth.OpDistrictLoad, district)
	var latest calendar.Date
	if p.MayLoad {
		doc, err := client.CheckLists(req.ctx(), "", nil)
		if err != nil {
			return err
		}
		for _, s := range doc.Systems {
			latest = max(latest, s.Listed)
		}
		p.Unmatched = doc.Unmatched
	}
	switch m, err := client.DailyReport(req.ctx()); {
	case err == nil:
		latest = m.Days[len(m.Days)-1]
		p.DailyReport = new(newDailyReportPage(m, req.lang, true))
		p.MayApologise = isHome && len(m.Worklists()) > 0
	case !errors.Is(err, engine.ErrNotFound) && !errors.Is(err, engine.ErrDenied): // an administrator sees no dossiers
		return err
	}
	if latest != 0 {
		p.Latest = req.cal.Zone().FormatDate(latest)
		p.IsStale = req.cal.Between(req.cal.Midnight(latest+1), req.now) > 0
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
