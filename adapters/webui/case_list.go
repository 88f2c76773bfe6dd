package webui

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// listPage is a page of search results, or of the cases behind a figure on the overview.
type listPage struct {
	layout
	Heading string // "" for search results
	// Total is the figure, whose cases may fill several pages. Hidden is how many of them a list of
	// one page lacks because they have changed.
	Total, Hidden int
	Rows          []caseRow
	NextURL       string // "" on the last page
	// IsUncounted is set on a list of several pages whose total is not known.
	IsUncounted bool
	// ReassignURL is set on the list of an officer whom the user leads.
	ReassignURL string
}

// listPageSize is the most rows on a page.
const listPageSize = 100

// search finds cases by number, name or telephone number, in the district of the URL or in all
// that the user may list. It redirects to a single match.
func (req *request) search() error {
	params := req.r.URL.Query()
	text := strings.TrimSpace(params.Get("q"))

	var page listPage
	if text != "" { // an empty query would list every case, so the page then has only the search field
		found, err := req.listCases(params.Get("district"), engine.Query{Text: text})
		if err != nil {
			return err
		}

		// Each page is sorted by itself. The pages begin with the latest openings, so the first one is the most likely
		// to have the open cases.
		slices.SortStableFunc(found.Cases, func(a, b view.ListedCase) int {
			return view.CompareUrgency(&a.Case, &b.Case, req.now)
		})
		page = req.newListPage(&found)
		for i := range page.Rows {
			req.countDownToResult(&page.Rows[i], &found.Cases[i])
		}

		// An earlier page, a district that did not answer or a damaged case may have more matches.
		isComplete := req.missing == nil && req.damaged == nil
		isOnlyMatch := len(page.Rows) == 1 && !params.Has("after") && isComplete
		if isOnlyMatch {
			return req.redirect(page.Rows[0].URL)
		}
	}

	page.layout = req.newLayout(req.say("Find a case"), "")
	page.SearchText = text
	return req.render(http.StatusOK, "case_list.html", page)
}

// showCaseList lists the results of a search, or the cases behind a figure on the overview or the desk.
func (req *request) showCaseList() error {
	params := req.r.URL.Query()
	switch {
	case params.Has("q"):
		return req.search()
	case params.Get("officer") != "":
		return req.showCasesOf(params.Get("officer"))
	case namesCountedCases(params):
		return req.showCountedCases()
	case params.Has("findings"):
		return req.showFollowUps()
	case params.Get("excess-in") != "":
		return req.showCasesWithExcess()
	}

	district := params.Get("district")
	doc, err := req.overview(district, report.OverviewQuery{Period: view.Period(params.Get("settled"))})
	if err != nil {
		return err
	}
	query, heading, total := req.figureOf(&doc, params)
	found, err := req.listCases(district, query)
	if err != nil {
		return err
	}

	// The heading names the district only if the user would otherwise take the list for that of their own.
	if district != "" && district != req.home.District {
		heading += ", " + cmp.Or(doc.District(district).Title, district)
	}
	page := req.newListPage(&found)
	page.layout = req.newLayout(heading, "/city")
	page.Heading = heading

	// The figure may be lower than the number of rows: it is 0 for a loop that the overview does not count.
	page.Total = max(total, len(page.Rows))

	// The list may lack cases that have changed since they were counted. With several pages, the difference would
	// include the rows of the other pages, so it is not shown.
	if found.Next == nil && !params.Has("after") {
		page.Hidden = req.countChanged(page.Total - len(page.Rows))
	}
	return req.render(http.StatusOK, "case_list.html", page)
}

// figureOf returns the query, the name and the value of the figure that a URL's parameters select.
func (req *request) figureOf(doc *report.City, params url.Values) (query engine.Query, name string, value int) {
	total := doc.Total()
	// An external case is in no loop, so Own changes neither list of loops. It saves reading the external cases.
	if params.Has("circling") {
		query = engine.Query{Circulating: true, Own: true, Order: view.ByUrgency}
		return query, req.say("Cases in a loop"), total.Circulating
	}
	if params.Get("between") != "" {
		units := [2]string{params.Get("between"), params.Get("and")}
		query = engine.Query{Between: units, Own: true, Order: view.ByUrgency}
		if loop := doc.Loop; loop != nil && loop.Units == units { // the overview counts only the worst loop
			return query, req.say("In a loop between %s and %s", loop.Titles[0], loop.Titles[1]), loop.Cases
		}
		return query, req.say("In a loop between two units"), 0
	}

	// The other figures count all cases, or those of one source.
	query = engine.Query{Own: params.Has("own"), External: params.Has("external")}
	counts := report.SourceCount{Overdue: total.Overdue, Punctuality: total.Punctuality}
	source := ""
	switch {
	case query.External:
		counts = total.External
		source = req.say(", on official lists")
	case query.Own:
		counts = total.Own()
		source = req.say(", received here")
	}

	// Without a period of settlement, the figure is that of the open cases that are late now.
	if !params.Has("settled") {
		query.Open = true
		query.Overdue = true
		query.Order = view.ByUrgency
		return query, req.say("Late cases") + source, counts.Overdue
	}

	query.Settled = doc.Period
	query.Late = params.Has("late")
	query.OnTime = params.Has("on-time")
	query.Order = view.ByChange
	results := counts.Punctuality
	scope := doc.Period.Title().In(req.lang) + source

	switch {
	case query.Late:
		return query, req.say("Settled late in %s", scope), results.Late()
	case query.OnTime:
		return query, req.say("Settled on time in %s", scope), results.OnTime
	}
	return query, req.say("Settled in %s", scope), results.Settled
}

// showCasesOf lists the open cases of an officer of the user's district.
func (req *request) showCasesOf(officer string) error {
	found, err := req.listCases(req.home.District, engine.Query{Open: true, Officer: officer, Order: view.ByUrgency})
	if err != nil {
		return err
	}

	page := req.newListPage(&found)
	page.Heading = req.say("Cases held by %s", cmp.Or(req.home.Names[officer], officer))
	page.Total = len(page.Rows)
	page.layout = req.newLayout(page.Heading, "/city")
	if len(page.Rows) > 0 && req.leads(officer) {
		page.ReassignURL = reassignURL(officer)
	}
	return req.render(http.StatusOK, "case_list.html", page)
}

// showCasesWithExcess lists the cases behind the excess time of a period, which the URL may narrow to a unit, a
// procedure and a step.
func (req *request) showCasesWithExcess() error {
	params := req.r.URL.Query()
	query := engine.Query{
		ExcessIn:  view.Period(params.Get("excess-in")),
		Charged:   params.Get("charged"),
		Procedure: params.Get("procedure"),
		Step:      params.Get("step"),
	}
	found, err := req.listCases(params.Get("district"), query)
	if err != nil {
		return err
	}

	page := req.newListPage(&found)
	page.Heading = req.say("Cases that took longer than allowed, %s", query.ExcessIn.Title().In(req.lang))
	page.Total = len(page.Rows)
	page.IsUncounted = found.Next != nil || params.Has("after")
	page.layout = req.newLayout(page.Heading, "/city")
	return req.render(http.StatusOK, "case_list.html", page)
}

// showFollowUps lists the unanswered findings that go to the user, as a head. It has one page, so that all loops come
// first.
func (req *request) showFollowUps() error {
	query := engine.Query{FollowUp: true, Order: view.ByUrgency, Applicants: true}
	found, err := req.findCases(req.client.Within(req.home.District), query)
	if err != nil {
		return err
	}

	page := req.newListPage(&found)
	for i := range page.Rows {
		page.Rows[i].Findings = found.Cases[i].FollowUp
	}
	page.Heading = req.say("Unanswered findings in the units that you lead")
	page.Total = len(page.Rows)
	page.layout = req.newLayout(page.Heading, "/")
	return req.render(http.StatusOK, "case_list.html", page)
}

// listCases returns the page of a query that the URL names, in a district or in all for "".
func (req *request) listCases(district string, q engine.Query) (view.Cases, error) {
	q.After = req.r.URL.Query().Get("after")
	q.Limit = listPageSize
	q.Applicants = true
	found, err := req.findCases(req.client.Within(district), q)
	req.missing = found.AsOf.Missing
	return found, err
}

// findCases is [engine.Client.Cases] that has the page say which damaged cases it lacks.
func (req *request) findCases(client *engine.Client, q engine.Query) (view.Cases, error) {
	found, err := client.Cases(req.ctx(), q)
	req.noteDamaged(found.AsOf.Damaged)
	return found, err
}

// noteDamaged adds to the damaged cases that the page lacks. Several queries of a page may meet the same case. Those
// without a number cannot be told apart, so a district gets as many of them as any one query has met.
func (req *request) noteDamaged(damaged view.Damaged) {
	unmatched := slices.Clone(req.damaged)
	for _, c := range damaged {
		if i := slices.Index(unmatched, c); i >= 0 {
			unmatched = slices.Delete(unmatched, i, i+1)
		} else {
			req.damaged = append(req.damaged, c)
		}
	}
}

// countChanged returns how many of the cases that a list lacks have changed since they were counted. The page accounts
// for the damaged ones separately.
func (req *request) countChanged(lacking int) int { return max(0, lacking-len(req.damaged)) }

// newListPage returns the rows of what listCases found, and the link to the next page.
func (req *request) newListPage(found *view.Cases) (page listPage) {
	for i := range found.Cases {
		page.Rows = append(page.Rows, req.newCaseRow(&found.Cases[i]))
	}
	if found.Next != nil {
		params := req.r.URL.Query()
		params.Set("after", *found.Next)
		page.NextURL = buildURL(req.r.URL.Path, params)
	}
	return page
}
