package console

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/view"
)

// listPage is a page of search results, or of the cases behind a figure on the overview.
type listPage struct {
	layout
	Heading string // "" for search results
	Rows    []caseRow
	NextURL string // "" on the last page
}

// listPageSize is the number of cases in one query, and the number of rows at which a
// page is full.
const listPageSize = 100

// listBuilder builds a listPage from queries that may cover several districts.
type listBuilder struct {
	*request
	page      listPage
	districts []string       // the districts to list
	queries   []engine.Query // run in order
	// filter, if set, reports whether a case belongs to the list.
	filter func(*engine.Case) (bool, error)
	// settled holds, by case id, when each case got its result. Only selectSettled fills it.
	settled map[string]time.Time
	city    *cityBuilder // supplies districts and their recent activity
}

// newListBuilder starts a list of the district in the URL or, without one, of all
// districts that the user may list, their own first.
func (req *request) newListBuilder() (b *listBuilder, err error) {
	b = &listBuilder{request: req, city: req.newCityBuilder()}
	named := req.r.URL.Query().Get("district")
	if named == "" {
		b.districts, err = req.allowedDistricts(access.CaseList)
		return b, err
	}
	b.districts = []string{named}
	return b, req.authorise(access.CaseList, named)
}

// queryEachDistrict adds q once for each district.
func (b *listBuilder) queryEachDistrict(q engine.Query) {
	for _, q.District = range b.districts {
		b.queries = append(b.queries, q)
	}
}

// readPage runs the queries until the page is full. The URL says where to resume: "part"
// is the index of a query and "after" its cursor.
func (b *listBuilder) readPage() error {
	params := b.r.URL.Query()
	part, _ := strconv.Atoi(params.Get("part"))
	for after := params.Get("after"); part >= 0 && part < len(b.queries); {
		if len(b.page.Rows) >= listPageSize {
			params.Set("part", strconv.Itoa(part))
			params.Set("after", after)
			b.page.NextURL = buildURL(b.r.URL.Path, params)
			break
		}
		q := b.queries[part]
		q.After, q.Limit, q.Brief = after, listPageSize, true
		found, err := b.Page(b.ctx(), q)
		if err != nil {
			return err
		}
		for i := range found.Cases {
			if err := b.addRow(&found.Cases[i]); err != nil {
				return err
			}
		}
		if after = found.Next; after == "" {
			part++
		}
	}
	return nil
}

// addRow adds a case if it passes the filter. Times follow the calendar of its own
// district.
func (b *listBuilder) addRow(c *engine.Case) error {
	if b.filter != nil {
		if yes, err := b.filter(c); err != nil || !yes {
			return err
		}
	}
	district, err := b.city.district(c.District)
	if err != nil {
		return err
	}
	r, err := b.newCaseRow(c)
	if r.Duty = c.StateTitle.In(b.lang); c.Outcome == "" {
		r.Duty += ", " + c.UnitTitle.In(b.lang)
	}
	if len(b.districts) > 1 {
		r.Duty += ", " + district.title
	}
	if at := b.settled[c.ID]; !at.IsZero() {
		r.Left = district.Calendar.Local(at).Format("02/01/2006")
	} else if due := workingDue(c, b.now); c.Outcome == "" && !due.IsZero() {
		if r.Left = view.TimeLeft(district.Calendar, due, b.now).In(b.lang); due.Before(b.now) {
			r.Class = "late"
		}
	}
	b.page.Rows = append(b.page.Rows, r)
	return err
}

// search finds cases by number, name or telephone number. It redirects to a single
// match.
func (req *request) search() error {
	b, err := req.newListBuilder()
	if err != nil {
		return err
	}
	b.page.layout = req.newLayout(req.say("Tìm hồ sơ", "Find a case"), "")
	if b.page.SearchText = strings.TrimSpace(req.r.URL.Query().Get("q")); b.page.SearchText != "" {
		b.queryEachDistrict(engine.Query{Text: b.page.SearchText, MayRead: req.Access.PersonalChecker(req.user)})
	}
	if err := b.readPage(); err != nil {
		return err
	}
	if len(b.page.Rows) == 1 && !req.r.URL.Query().Has("part") {
		return req.redirect(b.page.Rows[0].URL)
	}
	return req.render(http.StatusOK, "case_list.html", b.page)
}

// showCaseList lists the cases behind a figure on the overview or the desk.
func (req *request) showCaseList() error {
	b, err := req.newListBuilder()
	if err != nil {
		return err
	}
	switch q := req.r.URL.Query(); {
	case q.Has("settled"):
		b.selectSettled(q.Get("settled"))
	case q.Has("circling"):
		err = b.selectCirculating()
	case q.Has("between"):
		err = b.addBetween(q.Get("between"), q.Get("and"))
	case q.Get("officer") != "":
		b.page.Heading = req.say("Hồ sơ của %s", "Cases held by %s", req.home.Names.Officer(q.Get("officer")))
		b.districts = slices.DeleteFunc(b.districts, func(name string) bool { return name != req.home.Name })
		b.queryEachDistrict(engine.Query{Open: true, Officer: q.Get("officer")})
	default:
		b.page.Heading = req.say("Hồ sơ đang trễ", "Late cases")
		b.queryEachDistrict(engine.Query{Open: true, Overdue: true, Own: len(b.districts) > maxColumns}) // matches cityBuilder.countWatched
	}
	if err == nil {
		err = b.readPage()
	}
	if err != nil {
		return err
	}
	b.page.layout = req.newLayout(b.page.Heading, "/city")
	return req.render(http.StatusOK, "case_list.html", b.page)
}

// selectSettled selects the settled cases of a procedure, or of all procedures for "".
func (b *listBuilder) selectSettled(procedure string) {
	b.page.Heading, b.settled = b.say("Hồ sơ đã có kết quả", "Settled cases"), map[string]time.Time{}
	b.queryEachDistrict(engine.Query{Procedure: procedure, Own: true, Order: "-" + engine.ByChange})
	b.filter = func(c *engine.Case) (bool, error) {
		h, err := b.History(b.ctx(), c.District, c.ID)
		if err == nil {
			b.settled[c.ID], _ = finding.SettledAt(h)
		}
		return !b.settled[c.ID].IsZero(), err
	}
}

// selectCirculating selects the open cases that are being passed around. It searches
// only the units whose summaries show such cases.
func (b *listBuilder) selectCirculating() error {
	b.page.Heading = b.say("Hồ sơ luân chuyển lòng vòng", "Cases going round in circles")
	b.filter = func(c *engine.Case) (bool, error) { return b.isCirculating(c.District, c.ID) }
	sums, err := b.Overview(b.ctx(), engine.Grouping{Unit: true, Found: true}, b.districts...)
	for _, sum := range sums {
		units := map[string]bool{}
		for _, g := range sum.Groups {
			if g.Outcome == "" && slices.ContainsFunc(g.Found, isCirculation) {
				units[g.Unit] = true
			}
		}
		for _, unit := range slices.Sorted(maps.Keys(units)) {
			b.queries = append(b.queries, engine.Query{District: sum.District, Unit: unit, Open: true, Own: true})
		}
	}
	return err
}

// addBetween adds the cases that recently moved between two units of the first district.
func (b *listBuilder) addBetween(unitA, unitB string) error {
	status, err := b.Status(b.ctx())
	if err != nil {
		return err
	}
	district, err := b.city.cachedActivity(b.districts[0], status.Positions[b.districts[0]])
	if err != nil {
		return err
	}
	b.page.Heading = b.say("Giữa %s và %s", "Between %s and %s", district.unitTitle(unitA, b.lang), district.unitTitle(unitB, b.lang))
	for _, id := range cmp.Or(district.pairs[[2]string{unitA, unitB}], &unitPair{}).cases {
		c, err := b.Case(b.ctx(), district.Name, id)
		if err == nil {
			err = b.addRow(&c)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
