package webui

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// listPage is a page of the list of cases.
type listPage struct {
	layout
	Heading string // precedes the count; only a sample has one
	Count   string // the number of cases in words; "" if the list was refused
	Fault   *banner
	Filters *listFilters // nil for a sample
	Rows    []caseRow
	NextURL string // "" on the last page
	// ReassignURL is set on the list of the workload of an officer whom the user leads.
	ReassignURL string
}

// A page has listPageSize rows, unless its URL asks for up to maxListPageSize. A list of several pages is counted up to
// maxCounted cases.
const (
	listPageSize    = 100
	maxListPageSize = 500
	maxCounted      = 1000
)

// showCaseList lists the cases that the parameters of the URL select. It redirects to the only match of a plain search.
func (req *request) showCaseList() error {
	values, err := url.ParseQuery(req.r.URL.RawQuery) // URL.Query would silently drop a malformed filter
	if err != nil {
		return req.refuseList(values, "", badRequest(err, "the address of this list is malformed"))
	}
	list, badName, err := parseCaseQuery(values)
	if err != nil {
		return req.refuseList(values, badName, err)
	}

	client, query, err := req.prepareList(&list)
	if err != nil {
		return req.explainListError(&list, err)
	}
	found, err := req.findCases(client, query)
	if err != nil {
		return req.explainListError(&list, err)
	}
	req.missing = found.AsOf.Missing

	// A further page, a district that did not answer or a damaged case may have more matches.
	isComplete := found.Next == nil && req.missing == nil && req.damaged == nil
	if list.isPlainSearch() && isComplete && len(found.Cases) == 1 {
		return req.redirect(caseURL(found.Cases[0].Number))
	}

	page := req.newCaseListPage(&list, &found)
	page.Count, err = req.countList(client, query, &list, &found)
	if err != nil {
		return err
	}
	return req.render(http.StatusOK, "caselist/list.html", page)
}

// prepareList returns the client and the query that read a page of a list.
func (req *request) prepareList(list *caseQuery) (client *engine.Client, query view.Query, err error) {
	query = list.Query
	query.Order = list.order()
	query.Applicants = true
	if query.Limit, err = list.pageSize(); err != nil {
		return nil, query, err
	}
	if list.isMine {
		if list.Text != "" {
			return nil, query, badRequest(nil, "a search cannot be limited to your own work")
		}
		query.Mine = req.user.Officer
	}

	client = req.client.InDistrict(list.district)
	if list.at == "" && list.dates == (engine.DateFilters{}) { // without a date to parse, the time zone is not needed
		return client, query, nil
	}

	// What was typed is in the local time of the list's district or, if it names none, of the user's.
	zone, err := req.engine.Zone(req.ctx(), cmp.Or(list.district, req.user.District))
	if err != nil {
		return nil, query, err
	}
	if list.at != "" {
		at, err := view.ParseAsOf(list.at, zone)
		if err != nil {
			return nil, query, badDate(list.at)
		}
		client = client.At(at)
	}
	err = list.dates.Apply(&query, zone)
	return client, query, err
}

// pageSize returns the most rows of a page, or 0 for all.
func (q *caseQuery) pageSize() (int, error) {
	switch {
	case q.limit == "" && q.Report.FollowUp: // loops come first only within a page
		return 0, nil
	case q.limit == "":
		return listPageSize, nil
	}

	size, _ := strconv.Atoi(q.limit) // anything but a number is 0
	if size < 1 || size > maxListPageSize {
		return 0, badRequest(nil, "a page has from 1 to %d cases", maxListPageSize)
	}
	return size, nil
}

// isBadFilter reports whether a list failed because of what its URL says. Only an unknown district is not found.
func isBadFilter(err error) bool {
	return errors.Is(err, engine.ErrInvalid) || errors.Is(err, engine.ErrNotFound)
}

// explainListError refuses a list that has failed because of a parameter, and returns any other error.
func (req *request) explainListError(list *caseQuery, err error) error {
	if !isBadFilter(err) {
		return err
	}

	// The engine does not say which filter it has refused. So add them one by one to a trial query, until that is
	// refused too. Its empty list of ids keeps it cheap by selecting no case, though the filter "mine" overrides that.
	trial := caseQuery{Query: view.Query{IDs: []string{}}}
	trialParams := trial.params()
	for i, param := range list.params() {
		if param.value() == "" {
			continue
		}
		_ = trialParams[i].set([]string{param.value()}) // the value has been parsed before

		client, query, trialErr := req.prepareList(&trial)
		if trialErr == nil {
			_, trialErr = client.Cases(req.ctx(), query)
		}
		if isBadFilter(trialErr) {
			return req.refuseList(list.values(), param.name, list.rewordRefusal(param, trialErr))
		}
	}
	// No trial has shown which parameter is at fault, so none is marked.
	return req.refuseList(list.values(), "", err)
}

// rewordRefusal says in the terms of the URL and the form why a parameter was refused. The engine knows neither, and
// has its examples in hints, which pages do not show.
func (q *caseQuery) rewordRefusal(param listParam, err error) error {
	if len(param.narrows) > 0 && !slices.ContainsFunc(param.narrows, q.values().Has) {
		return badRequest(err, "the filter «%s» needs a period: add «%s=2026-W50», for example",
			param.name, param.narrows[0])
	}

	_, _, isValidPeriod := view.Period(param.value()).Dates()
	if slices.Contains(periodNames, param.name) && !isValidPeriod {
		return badRequest(err, "cannot read the period «%s»; write it like 2026-W50, 2026-W38..2026-W50, 2026-11 or 2026",
			param.value())
	}

	if refusal, ok := errors.AsType[*errs.Error](err); ok && refusal.Noun == errs.NounState {
		return badRequest(err, "there is no step «%s»", param.value())
	}
	return err
}

// refuseList renders the filters of a list without any case. It says what is wrong, and marks the parameter badName.
func (req *request) refuseList(values url.Values, badName string, cause error) error {
	page := listPage{
		layout:  req.newLayout(req.say("list::Cases"), ""),
		Fault:   &banner{Text: req.explain(cause), IsError: true},
		Filters: req.newListFilters(values, badName),
	}
	page.SearchText = values.Get("q")
	return req.render(http.StatusBadRequest, "caselist/list.html", page)
}

// newCaseListPage returns a page of a list, without its count.
func (req *request) newCaseListPage(list *caseQuery, found *view.Cases) listPage {
	// The rows of a list about the past show the time that was left then.
	asOf := *req
	asOf.now = found.AsOf.At

	if list.sortsPagesByUrgency() {
		slices.SortStableFunc(found.Cases, func(a, b view.ListedCase) int {
			return view.CompareUrgency(&a.Case, &b.Case, asOf.now)
		})
	}

	page := listPage{layout: req.newLayout(req.say("list::Cases"), ""), Filters: req.newListFilters(list.values(), "")}
	page.SearchText = list.Text
	for i := range found.Cases {
		listed := &found.Cases[i]
		row := asOf.newCaseRow(listed)
		// A row shows the findings that its case is listed for: those of a period, or those that the user must follow
		// up.
		row.Findings = listed.Found
		if list.Report.FollowUp {
			row.Findings = listed.FollowUp
		}
		row.Shares = asOf.describeShares(listed.Shares)
		row.Excess = asOf.describeExcess(listed, page.Filters.chargedTitle)
		page.Rows = append(page.Rows, row)
	}

	if found.Next != nil {
		next := list.values()
		next.Set("after", *found.Next)
		page.NextURL = buildURL("/cases", next)
	}

	// A reassignment takes all of an officer's cases. Above a narrower list, it would seem to take only the listed ones.
	// Its page knows only the officers of the user's own district, and an empty list leaves nothing to reassign.
	isColleaguesWorkload := list.isWorkloadOfOfficer() && !req.isElsewhere(list.district)
	if isColleaguesWorkload && len(page.Rows) > 0 && req.leads(list.Officer) {
		page.ReassignURL = reassignURL(list.Officer)
	}
	return page
}

// describeExcess gives the excess for which a case is listed, or "" if it has none.
// It says whose the excess is, because the row also names the present holder, who may have had no part in it.
func (req *request) describeExcess(listed *view.ListedCase, chargedTitle string) string {
	if listed.ExcessSeconds == 0 {
		return ""
	}

	excess := req.hours(listed.ExcessSeconds)
	if chargedTitle == "" {
		return req.say("%s of excess in working time, not necessarily the present holder’s", excess)
	}
	return req.say("%s of excess in working time, charged to %s", excess, chargedTitle)
}

// describeShares names the parties with the largest shares of a case's lateness, or returns "" if it has none. The
// present holder may not be among them.
func (req *request) describeShares(shares []view.Share) string {
	if len(shares) == 0 {
		return ""
	}

	var largest []string
	for _, share := range firstN(shares, maxShareCells) {
		largest = append(largest, share.Party.Title+" "+share.PercentText())
	}
	return req.say("Whose time it was: %s", strings.Join(largest, "; "))
}

// countList says how many cases a list has, given one of its pages.
func (req *request) countList(
	client *engine.Client, query view.Query, list *caseQuery, page *view.Cases,
) (string, error) {
	isFirstPage := query.After == ""
	if isFirstPage && page.Next == nil {
		return req.say("%d {case|cases}", len(page.Cases)), nil
	}
	// Counting any other list could mean reading the district's whole history, and the cost of a page must not grow
	// with that. The list has several pages, so all that is said is that it has more cases than fit on one.
	if !list.selectsOpenCases() && !list.hasPeriod() {
		return req.say("More than %d {case|cases}", query.Limit), nil
	}

	query.After = ""
	query.Limit = maxCounted
	query.Applicants = false // a count needs no names, which would cost further reads
	all, err := client.Cases(req.ctx(), query)
	if err != nil {
		return "", err
	}
	if all.Next != nil {
		return req.say("More than %d {case|cases}", maxCounted), nil
	}
	return req.say("%d {case|cases}", len(all.Cases)), nil
}

// findCases is [engine.Client.Cases] that has the page say which damaged cases it lacks.
func (req *request) findCases(client *engine.Client, q view.Query) (view.Cases, error) {
	found, err := client.Cases(req.ctx(), q)
	req.noteDamaged(found.AsOf.Damaged)
	return found, err
}

// noteDamaged adds to the damaged cases that the page lacks. Several queries of a page may meet the same case. Those
// without a number cannot be told apart, so a district gets as many of them as any one query has met.
func (req *request) noteDamaged(damaged []view.DamagedCase) {
	unmatched := slices.Clone(req.damaged)
	for _, c := range damaged {
		if i := slices.Index(unmatched, c); i >= 0 {
			unmatched = slices.Delete(unmatched, i, i+1)
		} else {
			req.damaged = append(req.damaged, c)
		}
	}
}
