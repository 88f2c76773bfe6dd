package webui

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// counterPage has everything that a clerk does while an applicant stands at the counter. Its main card has either the
// form that opens a case or what a search found. The cases that wait at the counter are beside it.
type counterPage struct {
	layout
	openingPart
	Notice   *banner
	Frequent []catalogueRow // the procedures that have a button
	Query    string         // what the user searched for
	Found    []caseRow
	HasMore  bool // the search found more cases than Found has
	Queue    counterQueue
	// IsReady reports that the user has begun nothing yet, so the form is only a suggestion.
	IsReady bool
}

// FocusesMatch reports whether the first of the procedures that a search found has the focus.
func (p *counterPage) FocusesMatch() bool {
	return p.Query != "" && len(p.Matches) > 0 && p.Chosen.Value == "" && p.Found == nil
}

// FocusesSearch reports whether the search field has the focus, because nothing else waits for input.
func (p *counterPage) FocusesSearch() bool {
	if p.IsReady {
		return true
	}
	hasOpeningForm := p.Chosen.Value != ""
	hasMoveForm := len(p.Found) > 0 && p.Found[0].Form != nil
	return !hasOpeningForm && !hasMoveForm && !p.FocusesMatch()
}

// counterRows is the most cases that a list at the counter shows at once.
const counterRows = 5

// showCounter renders the counter. Its main card has the case, the search or the procedure that the URL names, or
// else the form of the usual procedure.
func (req *request) showCounter() error {
	notice, err := req.myWorkBanner()
	if err != nil {
		return err
	}
	page, err := req.newCounterPage(notice)
	if err != nil {
		return err
	}

	params := req.r.URL.Query()
	page.Query = strings.TrimSpace(params.Get("q"))
	switch {
	case params.Get("case") != "":
		err = req.addCase(page, params.Get("case"), nil)
	case page.Query != "":
		err = req.searchAtCounter(page)
	case params.Has("procedure"):
		err = req.chooseProcedure(page, params.Get("procedure"))
	default:
		page.IsReady = true
		page.choose(req.usualProcedure(page), page.Procedures)
	}
	if err != nil {
		return err
	}

	if err := req.addOpening(page, nil); err != nil {
		return err
	}
	return req.renderCounter(http.StatusOK, page)
}

// renderCounter renders the counter with one page of the procedures that match.
func (req *request) renderCounter(status int, page *counterPage) error {
	page.Matches, page.Pages = web.PageOf(page.Matches, req.r.URL)
	return req.render(status, "casework/counter.html", page)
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
	return req.render(status, "casework/counter.html", p)
}

// newCounterPage returns the counter with an empty main card.
func (req *request) newCounterPage(notice *banner) (*counterPage, error) {
	page := &counterPage{layout: req.newLayout(req.say("One-stop counter"), "/reception"), Notice: notice}
	page.Follows = req.r.FormValue(followsParam)
	if err := req.addDistricts(&page.openingPart); err != nil {
		return nil, err
	}
	if err := req.addProcedures(&page.openingPart); err != nil {
		return nil, err
	}

	work, err := req.outlineWork()
	if err != nil && !errors.Is(err, engine.ErrDenied) {
		return nil, err
	}
	byUse := func(a, b catalogueRow) int { return work.Received[b.Name] - work.Received[a.Name] }
	page.Frequent = firstN(slices.SortedStableFunc(slices.Values(page.Procedures), byUse), frequentButtons)

	page.Queue, err = req.newCounterQueue(work)
	if err != nil {
		return nil, err
	}
	return page, nil
}

// usualProcedure returns the procedure that the user received last, or else the most frequent one, or "".
func (req *request) usualProcedure(page *counterPage) string {
	last, _ := req.r.Cookie(procedureCookie) // nil if the browser has none
	isLast := func(row catalogueRow) bool { return row.Name == last.Value }
	if last != nil && slices.ContainsFunc(page.Procedures, isLast) {
		return last.Value
	}
	if len(page.Frequent) == 0 {
		return ""
	}
	return page.Frequent[0].Name
}

// searchAtCounter finds both cases and procedures. If no case matches, the query chooses the procedure. If at most one
// of the cases is open, and the usual move of the first needs input, such as a supplement, it opens that form.
func (req *request) searchAtCounter(page *counterPage) error {
	found, err := req.counterCases(view.Query{Text: page.Query, Limit: listPageSize})
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return req.chooseProcedure(page, page.Query)
	}

	// The procedures that match are offered beside the cases, but none is chosen.
	page.choose(page.Query, page.Procedures)
	page.Chosen = view.Choice{}
	if page.IsPartial { // a person's name may share words with a title by chance
		page.Matches = nil
	}

	slices.SortStableFunc(found, func(a, b *view.ListedCase) int {
		openFirst := btoi(a.Outcome != nil) - btoi(b.Outcome != nil)
		return cmp.Or(openFirst, view.CompareUrgency(&a.Case, &b.Case, req.now))
	})
	page.HasMore = len(found) > counterRows
	found, err = req.addFound(page, firstN(found, counterRows))
	if err != nil || len(found) == 0 {
		return err
	}

	// If several cases are open, the clerk must pick one, so no move is put forward. Otherwise the applicant has most
	// likely come about the first case: its move gets the primary button or, if it needs input, its form is opened.
	// It has no move if it does not wait at the counter, or if the user cannot make one as its holder.
	first := &page.Found[0]
	severalAreOpen := len(found) > 1 && found[1].Outcome == nil
	if first.Move == nil || severalAreOpen {
		return nil
	}
	if first.Move.FormURL == "" {
		first.Move.Primary = true
		return nil
	}
	first.Form, err = req.newRowForm(found[0], first.Move.Event, page.Queue.URL)
	return err
}

// addCase puts one case into the main card, with a form. If form is nil, it is the one that the URL names.
func (req *request) addCase(page *counterPage, ref string, form *moveForm) error {
	c, err := req.client.Case(req.ctx(), ref)
	if err != nil {
		return err
	}

	found, err := req.addFound(page, []*view.ListedCase{{Case: c.Case}})
	if err != nil || len(found) == 0 {
		return err
	}

	if form == nil {
		form, err = req.newRowForm(found[0], req.r.URL.Query().Get("do"), page.Queue.URL)
	}
	page.Found[0].Form = form
	return err
}

// addFound puts the rows of cases into the main card, and returns the cases with their details.
func (req *request) addFound(page *counterPage, cases []*view.ListedCase) ([]*view.ListedCase, error) {
	var wanted []*view.OutlinedCase
	for _, c := range cases {
		wanted = append(wanted, &view.OutlinedCase{ID: c.ID})
	}

	found, err := req.readWork(wanted)
	for _, c := range found {
		page.Found = append(page.Found, req.newCounterRow(c, page.Queue.URL))
	}
	return found, err
}

// frequentButtons is how many of the procedures that the district received most often lately have a button.
const frequentButtons = 4
