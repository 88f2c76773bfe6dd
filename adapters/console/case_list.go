package console

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// listPage is a page of search results, or of the cases behind a figure on the overview.
type listPage struct {
	layout
	Heading string // "" for search results
	Rows    []caseRow
	NextURL string // "" on the last page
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
	if text != "" {
		district := params.Get("district")
		found, err := req.listCases(district, engine.Query{Text: text})
		if err != nil {
			return err
		}
		if page = req.newListPage(district, &found); len(page.Rows) == 1 && !params.Has("after") && req.missing == nil {
			return req.redirect(page.Rows[0].URL)
		}
	}
	page.layout = req.newLayout(req.say("Tìm hồ sơ", "Find a case"), "")
	page.SearchText = text
	return req.render(http.StatusOK, "case_list.html", page)
}

// showCaseList lists the cases behind a figure on the overview or the desk.
func (req *request) showCaseList() error {
	params := req.r.URL.Query()
	district, heading := params.Get("district"), req.say("Hồ sơ đang trễ", "Late cases")
	q := engine.Query{Open: true, Overdue: true, Own: params.Has("own")}
	switch officer := params.Get("officer"); {
	case params.Has("settled"):
		heading = req.say("Hồ sơ đã có kết quả", "Settled cases")
		q = engine.Query{Settled: true, Own: true, Procedure: params.Get("settled"), Order: "-" + engine.ByChange}
	case params.Has("circling"):
		heading = req.say("Hồ sơ luân chuyển lòng vòng", "Cases going round in circles")
		q = engine.Query{Circulating: true, Own: true}
	case params.Get("between") != "":
		district = cmp.Or(district, req.home.District)
		q = engine.Query{Between: [2]string{params.Get("between"), params.Get("and")}, Order: "-" + engine.ByChange}
	case officer != "":
		district, heading = req.home.District, req.say("Hồ sơ của %s", "Cases held by %s", cmp.Or(req.home.Names[officer], officer))
		q = engine.Query{Open: true, Officer: officer}
	}
	found, err := req.listCases(district, q)
	if err != nil {
		return err
	}
	if found.Between != [2]string{} {
		heading = req.say("Giữa %s và %s", "Between %s and %s", found.Between[0], found.Between[1])
	}
	page := req.newListPage(district, &found)
	page.layout, page.Heading = req.newLayout(heading, "/city"), heading
	if q.Officer != "" && len(page.Rows) > 0 && req.leads(q.Officer) {
		page.ReassignURL = reassignURL(q.Officer)
	}
	return req.render(http.StatusOK, "case_list.html", page)
}

// listCases returns the page of a query that the URL names, in a district or in all for "".
func (req *request) listCases(district string, q engine.Query) (view.Cases, error) {
	q.After, q.Limit, q.Applicants = req.r.URL.Query().Get("after"), listPageSize, true
	found, err := req.client.Within(district).Cases(req.ctx(), q)
	req.missing = found.AsOf.Missing
	return found, err
}

// newListPage returns the rows of what listCases found, and the link to the next page.
func (req *request) newListPage(district string, found *view.Cases) (page listPage) {
	coversSeveral := district == "" && len(found.AsOf.Positions) > 1+len(req.home.Continues)
	for i := range found.Cases {
		c := &found.Cases[i]
		row := req.newListRow(c)
		if coversSeveral {
			row.Duty += ", " + c.DistrictTitle
		}
		page.Rows = append(page.Rows, row)
	}
	if found.Next != nil {
		params := req.r.URL.Query()
		params.Set("after", *found.Next)
		page.NextURL = buildURL(req.r.URL.Path, params)
	}
	return page
}

// newListRow returns the row of a case. Times follow the calendar of its own district.
func (req *request) newListRow(c *view.ListedCase) caseRow {
	row := req.newCaseRow(c)
	if row.Duty = c.StateTitle; c.Holder != nil {
		row.Duty += ", " + c.Holder.UnitTitle
	}
	if c.Settled != nil {
		row.Left = c.Calendar.Local(*c.Settled).Format("02/01/2006")
	} else if due := c.DueAt(req.now); !due.IsZero() {
		if row.Left = view.TimeLeft(c.Calendar, due, req.now).In(req.lang); due.Before(req.now) {
			row.Class = "late"
		}
	}
	return row
}
