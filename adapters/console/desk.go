package console

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Row limits for the lists of the desk. The most urgent cases come first.
const (
	listRows    = 10
	bulkRows    = 40 // while cases are being selected
	waitingRows = 60
)

// deskPage is the user's work, ordered by the time left.
type deskPage struct {
	layout
	Notice     *banner
	HasNoWork  bool // the user's post has no work list
	CanReceive bool // the user can open cases
	// Total counts the cases that need the user, claimed or not. The others count parts of it.
	Total, Late, Today, Unclaimed int
	PoolUnits                     string // where the unclaimed cases are
	Calls                         int    // cases that wait for the applicant
	FollowUp                      int    // cases with an unanswered finding that goes to the user, as a head

	Since      string // what happened after this instant is new
	Lists      []deskList
	Waiting    int
	WaitGroups []waitGroup
	CanSelect  bool        // there are enough cases for a bulk action
	Bulk       *bulkForm   // if set, rows have checkboxes instead of buttons
	Team       []colleague // the officers of the units that the user heads
}

// deskList is one page of a list on the desk.
type deskList struct {
	Name, Title          string
	Rows                 []caseRow
	PreviousURL, NextURL string
	Remaining            int                // the number of cases after this page
	cases                []*view.ListedCase // those of Rows
}

// waitGroup holds the cases that wait for the same thing.
type waitGroup struct {
	For   string
	Rows  []caseRow
	More  int                // cases beyond waitingRows
	cases []*view.ListedCase // those of Rows
}

func (req *request) showDesk() error {
	notice, err := req.deskBanner()
	if err != nil {
		return err
	}
	return req.renderDesk(http.StatusOK, notice, nil)
}

// deskBanner confirms the action that the query of a redirect describes, with the button that
// undoes it. It returns nil if there is none.
func (req *request) deskBanner() (*banner, error) {
	q := req.r.URL.Query()
	if n, err := strconv.Atoi(q.Get("recorded")); err == nil {
		return &banner{Text: req.say("Recorded for %d {case|cases}.", n)}, nil
	}
	if q.Get("done") == "" {
		return nil, nil
	}
	c, err := req.client.Case(req.ctx(), q.Get("done"))
	if errors.Is(err, engine.ErrNotFound) || errors.Is(err, engine.ErrInvalid) {
		return nil, nil // an outdated URL just shows no banner
	}
	notice := req.doneBanner(&c)
	if notice == nil {
		return nil, err
	}
	if c.Doubt != "" {
		notice.Lines = []string{c.Doubt + "."}
	}
	seq, _ := strconv.ParseInt(q.Get("seq"), 10, 64) // doneBanner has checked it
	undo := findOption(c.Next, engine.TakeBack)
	if c.Journal[seq-1].Event == engine.Claim {
		undo = findOption(c.Next, engine.Release)
	} else if seq != c.Seq { // it would take back a later move
		undo = nil
	}
	if undo != nil && undo.Possible {
		notice.Undo = new(newMoveButton(&c.Case, undo))
		notice.Undo.From, notice.Undo.Title = "desk", req.say("Undo")
	} else if seq == c.Seq {
		notice.Undo = req.undoHandOver(&c)
	}
	return notice, nil
}

// renderDesk renders the desk. If open is not nil, that form is shown instead of the one
// that the URL names.
func (req *request) renderDesk(status int, notice *banner, open *moveForm) error {
	work, err := req.client.Cases(req.ctx(), engine.Query{Mine: req.user.Officer})
	hasNoWork := errors.Is(err, engine.ErrDenied) // their post, such as an administrator's, has no work list
	if err != nil && !hasNoWork {
		return err
	}
	q, w := req.r.URL.Query(), req.sortWork(work.Cases)
	page := deskPage{
		layout: req.newLayout(req.say("My work"), "/"), Notice: notice, HasNoWork: hasNoWork, CanReceive: req.canReceive(),
		Unclaimed: len(w.pool), PoolUnits: unitTitles(w.pool), Calls: len(w.calls), Waiting: len(w.waiting),
		CanSelect: len(w.held)+len(w.pool)+len(w.unstaffed) > 1,
	}
	page.count(req, &w)
	followUp, err := req.client.Within(req.home.District).Cases(req.ctx(), engine.Query{FollowUp: true})
	if err != nil && !errors.Is(err, engine.ErrDenied) {
		return err
	}
	page.FollowUp = len(followUp.Cases)
	b := &deskBuilder{request: req, open: open, lastVisit: req.noteVisit(), pageSize: listRows, hasPrimary: page.CanReceive || open != nil || q.Has("do")}
	page.Since = b.lastVisit.UTC().Format(time.RFC3339Nano)
	isBulk := page.CanSelect && q.Has("many") || req.r.URL.Path == "/many"
	if isBulk {
		b.pageSize = bulkRows
	}
	page.Lists = slices.DeleteFunc([]deskList{
		b.pageOf("confirms", req.say("Corrections to confirm"), w.confirms),
		b.pageOf("held", req.say("In hand"), w.held),
		b.pageOf("pool", req.say("Not claimed at %s", page.PoolUnits), w.pool),
		b.pageOf("unstaffed", req.say("To assign"), w.unstaffed),
		b.pageOf("returned", req.say("With colleagues; you may take them over"), w.returned),
		b.pageOf("asked", req.say("To explain"), w.asked),
		b.pageOf("calls", req.say("To call or hand over"), w.calls),
		b.pageOf("answers", req.say("Awaiting another agency's answer"), w.answers),
	}, func(l deskList) bool { return len(l.cases) == 0 })
	var shown, shownWaiting []*view.ListedCase
	for _, l := range page.Lists {
		shown = append(shown, l.cases...)
	}
	page.WaitGroups, shownWaiting = b.groupWaiting(w.waiting)
	if err := errors.Join(req.complete(shown, true), req.complete(shownWaiting, false)); err != nil {
		return err
	}
	for i := range page.Lists {
		if err := b.addRows(&page.Lists[i]); err != nil {
			return err
		}
	}
	b.addWaitingRows(page.WaitGroups)
	if page.Team, err = req.teamWorkload(); err != nil {
		return err
	}
	if isBulk {
		page.Bulk = req.newBulkForm(page.Team, shown)
	}
	return req.render(status, "desk.html", page)
}

// deskWork is the user's work, sorted into the lists of the desk. Each case is in one of them.
type deskWork struct {
	held, pool []*view.ListedCase
	confirms   []*view.ListedCase // a correction waits for the user
	unstaffed  []*view.ListedCase // nobody can work on them until the user assigns somebody
	returned   []*view.ListedCase // they have returned to a colleague
	asked      []*view.ListedCase // they need only the user's answer to a finding
	calls      []*view.ListedCase // they wait for the applicant
	answers    []*view.ListedCase // they wait for another agency, whose answer the user records
	waiting    []*view.ListedCase // they wait for anything else
}

// sortWork fills each list in the order of the displayed due date, then of the number.
func (req *request) sortWork(work []view.ListedCase) (w deskWork) {
	for i := range work {
		c, list := &work[i], &w.held
		switch why := *c.Why; {
		case c.Confirms:
			list = &w.confirms
		case why == view.WhyUnclaimed:
			list = &w.pool
		case why == view.WhyVacant, why == view.WhyAbsent:
			list = &w.unstaffed
		case why == view.WhyAsked, c.Asked && (why == view.WhyWaiting || why == view.WhyReturned):
			list = &w.asked
		case why == view.WhyReturned:
			list = &w.returned
		case why == view.WhyWaiting && !c.Suspended && deref(c.WaitsFor) == string(procedure.WaitsForApplicant):
			list = &w.calls
		case why == view.WhyWaiting && !c.Suspended && deref(c.WaitsFor) == string(procedure.WaitsForAgency):
			list = &w.answers
		case why == view.WhyWaiting, why == view.WhyListed && (c.Suspended || c.WaitsFor != nil):
			list = &w.waiting
		}
		*list = append(*list, c)
	}
	for _, cases := range [][]*view.ListedCase{w.confirms, w.held, w.pool, w.unstaffed, w.returned, w.asked, w.calls, w.answers} {
		slices.SortFunc(cases, func(a, b *view.ListedCase) int {
			x, y := a.DueAt(req.now), b.DueAt(req.now)
			return cmp.Or(cmp.Compare(btoi(x.IsZero()), btoi(y.IsZero())), x.Compare(y), cmp.Compare(a.Number, b.Number))
		})
	}
	return w
}

// count adds the figures of the headline, and puts the total into the title and the tab.
func (p *deskPage) count(req *request, w *deskWork) {
	toDo := slices.Concat(w.held, w.pool, w.unstaffed)
	for _, c := range toDo {
		switch due := c.DueAt(req.now); {
		case c.IsLateAt(req.now):
			p.Late++
		case !due.IsZero() && req.cal.DueDate(due) == req.cal.DateOf(req.now):
			p.Today++
		}
	}
	if p.Total = len(toDo) + len(w.confirms) + len(w.asked); p.Total > 0 {
		total := "(" + strconv.Itoa(p.Total) + ")"
		p.Title = total + " " + p.Title
	}
}

// visitCookie holds when the desk was last shown in this browser, and to whom.
const visitCookie = "visited"

// noteVisit records this visit to the desk. It returns the time of the user's previous one, or
// now if that is unknown. A desk that updates itself is no visit, and says when the previous one was.
func (req *request) noteVisit() time.Time {
	if since, err := time.Parse(time.RFC3339Nano, req.r.Header.Get(web.UnattendedHeader)); err == nil {
		return since
	}
	user := url.QueryEscape(req.user.Officer) + "@"
	setCookie(req.w, visitCookie, user+req.now.UTC().Format(time.RFC3339Nano), "/", aboutAYear)
	if c, err := req.r.Cookie(visitCookie); err == nil {
		if at, err := time.Parse(time.RFC3339Nano, strings.TrimPrefix(c.Value, user)); err == nil {
			return at
		}
	}
	return req.now
}

// complete adds the applicants to the cases that the desk shows and, with details, their moves
// and latest entries. The work list leaves these out, because each costs a read.
func (req *request) complete(cases []*view.ListedCase, details bool) error {
	if len(cases) == 0 {
		return nil
	}
	q := engine.Query{Applicants: true, Details: details}
	for _, c := range cases {
		q.IDs = append(q.IDs, c.ID)
	}
	doc, err := req.client.Cases(req.ctx(), q)
	for _, full := range doc.Cases {
		c := cases[slices.Index(q.IDs, full.ID)]
		full.Why = c.Why
		full.Asked = c.Asked
		full.Confirms = c.Confirms
		full.For = c.For
		full.ForName = c.ForName
		*c = full
	}
	return err
}

// unitTitles lists the units that hold the cases.
func unitTitles(cases []*view.ListedCase) string {
	var units []string
	for _, c := range cases {
		if !slices.Contains(units, c.Holder.UnitTitle) {
			units = append(units, c.Holder.UnitTitle)
		}
	}
	return strings.Join(units, ", ")
}

// colleague is the workload of an officer in a unit that the user heads.
type colleague struct {
	ID, Name    string
	Unit        string // set only if the user heads several units
	Cases, Late int
	Away        string // says until when they are on leave
}

// teamWorkload returns the officers of the units that the user heads, the least loaded first.
// Waiting cases do not count as load.
func (req *request) teamWorkload() (team []colleague, err error) {
	today := req.cal.DateOf(req.now)
	for _, u := range req.home.Units {
		if deref(u.Head) != req.user.Officer {
			continue
		}
		for _, id := range slices.Sorted(maps.Keys(u.Officers)) {
			member := colleague{ID: id, Name: req.home.OfficerName(id), Unit: u.Title}
			if l := req.home.LeaveOn(id, today); l != nil {
				member.Away = req.say("away until %s", view.ShortDate(l.To).In(req.lang))
			}
			held, err := req.client.Cases(req.ctx(), engine.Query{Unit: u.ID, Officer: id, Open: true})
			if err != nil {
				return nil, err
			}
			for i := range held.Cases {
				if c := &held.Cases[i]; c.WaitsFor == nil {
					member.Cases++
					member.Late += btoi(c.IsHolderLate())
				}
			}
			team = append(team, member)
		}
	}
	if !slices.ContainsFunc(team, func(member colleague) bool { return member.Unit != team[0].Unit }) {
		for i := range team {
			team[i].Unit = ""
		}
	}
	slices.SortStableFunc(team, func(a, b colleague) int { return a.Cases - b.Cases })
	return team, nil
}
