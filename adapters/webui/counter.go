package webui

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// counterPage has everything that a clerk does while an applicant stands at the counter. Its main card has either the
// form that opens a case or what a search found. The cases that wait at the counter are beside it.
type counterPage struct {
	layout
	reception
	Notice   *banner
	Frequent []view.Choice // the procedures that have a button
	Query    string        // what the user searched for
	Found    []caseRow
	HasMore  bool // the search found more cases than Found has
	Queue    counterQueue
	// IsReady reports that the user has begun nothing yet, so the form is only a suggestion.
	IsReady bool
}

// FocusesMatch reports whether the first of several procedures that a search found has the focus.
func (p *counterPage) FocusesMatch() bool {
	return p.Query != "" && len(p.Matches) > 1 && p.Found == nil
}

// FocusesSearch reports whether the search field has the focus, because nothing else waits for input.
func (p *counterPage) FocusesSearch() bool {
	hasForm := p.Chosen.Value != "" || len(p.Found) > 0 && p.Found[0].Form != nil
	return p.IsReady || !hasForm && !p.FocusesMatch()
}

// counterRows is the most cases that a list at the counter shows at once.
const counterRows = 5

// showHome shows the work list. After a sign-in, it sends those who receive applications to the counter.
func (req *request) showHome() error {
	if !req.r.URL.Query().Has(web.SignedInParameter) {
		return req.showDesk()
	}
	if slices.ContainsFunc(req.home.Procedures, func(p view.DistrictProcedure) bool { return p.MayOpen && p.IsForPublic }) {
		return req.redirect("/reception")
	}
	return req.redirect("/")
}

func (req *request) showCounter() error {
	notice, err := req.deskBanner()
	if err != nil {
		return err
	}
	p, err := req.newCounterPage(notice)
	if err != nil {
		return err
	}
	params := req.r.URL.Query()
	p.Query = strings.TrimSpace(params.Get("q"))
	switch {
	case params.Get("case") != "":
		err = req.addCase(p, params.Get("case"), nil)
	case p.Query != "":
		err = req.searchAtCounter(p)
	case params.Has("procedure"):
		err = req.chooseProcedure(p, params.Get("procedure"))
	default:
		p.IsReady = true
		p.choose(req.usualProcedure(p), p.Procedures)
	}
	if err != nil {
		return err
	}
	if err := req.addOpening(p, nil); err != nil {
		return err
	}
	return req.render(http.StatusOK, "counter.html", p)
}

// renderCounterRefusal shows a case at the counter again, with the form of the move that was refused. form may be nil.
func (req *request) renderCounterRefusal(status int, notice *banner, ref string, form *moveForm) error {
	p, err := req.newCounterPage(notice)
	if err != nil {
		return err
	}
	if err := req.addCase(p, ref, form); err != nil {
		return err
	}
	return req.render(status, "counter.html", p)
}

// newCounterPage returns the counter with an empty main card.
func (req *request) newCounterPage(notice *banner) (p *counterPage, err error) {
	p = &counterPage{layout: req.newLayout(req.say("One-stop counter"), "/reception"), Notice: notice}
	if err := req.addDistricts(&p.reception); err != nil {
		return nil, err
	}
	if err := req.addProcedures(&p.reception); err != nil {
		return nil, err
	}
	p.Frequent, err = req.frequentProcedures(p.Procedures)
	if err != nil {
		return nil, err
	}
	p.Queue, err = req.newCounterQueue()
	return p, err
}

// usualProcedure returns the procedure that the user received last, or else the most frequent one, or "".
func (req *request) usualProcedure(p *counterPage) string {
	last, err := req.r.Cookie(procedureCookie)
	if err == nil && hasChoice(p.Procedures, last.Value) {
		return last.Value
	}
	if len(p.Frequent) == 0 {
		return ""
	}
	return p.Frequent[0].Value
}

// searchAtCounter finds both cases and procedures. If nothing else matches, it chooses the procedure. If the only open
// case awaits a supplement, it opens that form.
func (req *request) searchAtCounter(p *counterPage) error {
	found, err := req.counterCases(engine.Query{Text: p.Query, Limit: listPageSize})
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return req.chooseProcedure(p, p.Query)
	}
	p.choose(p.Query, p.Procedures)
	p.Chosen = view.Choice{}
	slices.SortStableFunc(found, func(a, b *view.ListedCase) int {
		return cmp.Or(btoi(a.Outcome != nil)-btoi(b.Outcome != nil), view.CompareUrgency(&a.Case, &b.Case, req.now))
	})
	p.HasMore = len(found) > counterRows
	found = found[:min(len(found), counterRows)]
	p.Found, err = req.newCounterRows(found, p.Queue.URL)
	if err != nil {
		return err
	}
	for i, c := range found {
		req.countDownToResult(&p.Found[i], c)
	}
	first := &p.Found[0]
	if first.Move == nil || len(found) > 1 && found[1].Outcome == nil {
		return nil
	}
	if first.Move.FormURL == "" {
		first.Move.Primary = true
		return nil
	}
	first.Form, err = req.newRowForm(found[0], first.Move.Event, p.Queue.URL)
	return err
}

// addCase puts one case into the main card, with a form. If form is nil, it is the one that the URL names.
func (req *request) addCase(p *counterPage, ref string, form *moveForm) error {
	c, err := req.client.Case(req.ctx(), ref)
	if err != nil {
		return err
	}
	listed := &view.ListedCase{Case: c.Case, Calendar: req.cal}
	p.Found, err = req.newCounterRows([]*view.ListedCase{listed}, p.Queue.URL)
	if err != nil {
		return err
	}
	if form == nil {
		form, err = req.newRowForm(listed, req.r.URL.Query().Get("do"), p.Queue.URL)
	}
	p.Found[0].Form = form
	return err
}

// The buttons of the counter are the procedures that the district received most often lately.
const (
	frequentButtons = 4
	frequentDays    = 30
)

// frequentProcedures returns those of the procedures that get a button, the most frequent first.
func (req *request) frequentProcedures(among []view.Choice) ([]view.Choice, error) {
	received, err := req.countReceived()
	if err != nil {
		return nil, err
	}
	sorted := slices.Clone(among)
	slices.SortStableFunc(sorted, func(a, b view.Choice) int { return received[b.Value] - received[a.Value] })
	return sorted[:min(len(sorted), frequentButtons)], nil
}

// intake is how many cases of each procedure a district had received lately, at some time.
type intake struct {
	at     time.Time
	counts map[string]int
}

// countReceived counts the district's recent cases by procedure. Where that takes more than a page of cases, the count
// is reused for an hour. Each user has their own, because not all of them see the same confidential cases.
func (req *request) countReceived() (map[string]int, error) {
	user := [2]string{req.user.District, req.user.Officer}
	stored, _ := req.intakes.Load(user)
	if last, ok := stored.(intake); ok && req.now.Sub(last.at).Abs() < time.Hour {
		return last.counts, nil
	}
	recent, err := req.counterCases(engine.Query{Own: true, Opened: view.TimeRange{From: req.now.AddDate(0, 0, -frequentDays)}})
	if err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for _, c := range recent {
		if c.Parent == nil {
			counts[c.Procedure]++
		}
	}
	if len(recent) > listPageSize {
		req.intakes.Store(user, intake{at: req.now, counts: counts})
	}
	return counts, nil
}
