package console

import (
	"cmp"
	"fmt"
	"html/template"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/access"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/view"
)

// Limits of the overview. Its figures cover all cases and come from summaries; its
// details come from the recent activity of a few districts.
const (
	recentEntries  = 1000 // log entries read per district
	recentCases    = 150  // histories read per district
	maxHighlights  = 5    // rows in each of the follow-up and praise lists
	maxCirculating = 2    // follow-up rows for cases that are being passed around
	maxUnitPairs   = 7
	maxColumns     = 4 // districts compared side by side
)

// cityPage is the overview of one or more districts: cases to follow up or praise,
// progress by procedure, and the handovers between units.
type cityPage struct {
	layout
	Late, Circulating int64
	InTime, Settled   int64
	FollowUp, Praise  []highlight
	Districts         []string
	Rows              []progressRow
	Pairs             []unitPair
	OmitsWatched      bool // there are too many districts to count dossiers of official systems
	Wall              bool // for a wall screen, which reloads the page
}

// highlight is a case to follow up or to praise.
type highlight struct {
	URL        string
	Thread     template.HTML
	Unit, Text string
	District   string // set only if several districts are shown
	Badge      string
	weight     time.Duration // how late or early; the largest comes first
}

// progressRow compares one procedure across districts. Cells follow cityPage.Districts.
type progressRow struct {
	Title string
	Cells []progressCell
	cases int64
}

// progressCell is one procedure in one district. Strip shows recent cases; the figures
// count all.
type progressCell struct {
	Strip           template.HTML
	URL             string // lists these cases; "" if the user may not
	InTime, Settled int64
}

// unitPair is two units that hand cases to each other.
type unitPair struct {
	A, B, District     string
	Drawing            template.HTML
	Handovers, Detours int    // detours are the handovers that did not advance the case
	URL                string // lists the cases
	cases              []string
}

func (req *request) showCity() error {
	names, err := req.allowedDistricts(access.Report)
	if err != nil {
		return err
	}
	sums, err := req.Overview(req.ctx(), engine.Grouping{Found: true}, names...)
	if err != nil {
		return err
	}
	cb := req.newCityBuilder()
	cb.countWatched = len(names) <= maxColumns
	cb.page = cityPage{layout: req.newLayout(req.say("Điều hành", "Overview"), "/city"), Wall: req.r.URL.Query().Has("wall")}
	cb.page.OmitsWatched = !cb.countWatched
	counts := make([]lateCount, len(sums))
	for i := range sums {
		if counts[i], err = cb.addTotals(&sums[i]); err != nil {
			return err
		}
	}
	if err := cb.addDetails(counts); err != nil {
		return err
	}
	cb.rank()
	if len(names) == 1 { // the header already names the district
		cb.page.hideDistricts()
	}
	if cb.page.Wall {
		req.w.Header().Set("Refresh", "120")
	}
	return req.render(http.StatusOK, "city.html", cb.page)
}

// rank sorts the lists of the page and keeps the top rows of each.
func (cb *cityBuilder) rank() {
	for _, list := range []*[]highlight{&cb.page.FollowUp, &cb.page.Praise} {
		slices.SortStableFunc(*list, func(a, b highlight) int { return cmp.Compare(b.weight, a.weight) })
		*list = firstN(*list, maxHighlights)
	}
	cb.circulating = slices.DeleteFunc(cb.circulating, func(s highlight) bool {
		return slices.ContainsFunc(cb.page.FollowUp, func(late highlight) bool { return late.URL == s.URL })
	})
	cb.page.FollowUp = slices.Concat(firstN(cb.circulating, maxCirculating), cb.page.FollowUp)
	cb.page.FollowUp = firstN(cb.page.FollowUp, maxHighlights)
	for _, r := range cb.rows {
		for len(r.Cells) < len(cb.page.Districts) {
			r.Cells = append(r.Cells, progressCell{})
		}
		cb.page.Rows = append(cb.page.Rows, *r)
	}
	slices.SortFunc(cb.page.Rows, func(a, b progressRow) int {
		return cmp.Or(cmp.Compare(b.cases, a.cases), cmp.Compare(a.Title, b.Title))
	})
	slices.SortStableFunc(cb.page.Pairs, func(a, b unitPair) int {
		return cmp.Or(cmp.Compare(b.Detours, a.Detours), cmp.Compare(b.Handovers, a.Handovers))
	})
	cb.page.Pairs = firstN(cb.page.Pairs, maxUnitPairs)
}

func (p *cityPage) hideDistricts() {
	for i := range p.FollowUp {
		p.FollowUp[i].District = ""
	}
	for i := range p.Praise {
		p.Praise[i].District = ""
	}
	for i := range p.Pairs {
		p.Pairs[i].District = ""
	}
}

// cityBuilder builds a cityPage.
type cityBuilder struct {
	*request
	page        cityPage
	rows        map[string]*progressRow      // by procedure
	districts   map[string]*districtActivity // those loaded so far
	circulating []highlight                  // cases that are being passed around
	// countWatched includes dossiers of official systems. They have no summaries, so
	// counting them for a whole city would take too long.
	countWatched bool
}

func (req *request) newCityBuilder() *cityBuilder {
	return &cityBuilder{request: req, rows: map[string]*progressRow{}, districts: map[string]*districtActivity{}}
}

// lateCount is the number of late cases in a district, and since when the oldest is
// late.
type lateCount struct {
	district string
	late     int64
	since    time.Time
}

// addTotals adds a district's summaries to the figures of the page.
func (cb *cityBuilder) addTotals(sum *engine.Overview) (lateCount, error) {
	c := lateCount{district: sum.District}
	for _, g := range sum.Groups {
		cb.page.Settled, cb.page.InTime = cb.page.Settled+g.Settled, cb.page.InTime+g.Settled-g.SettledLate
		if g.Outcome == "" && slices.ContainsFunc(g.Found, isCirculation) {
			cb.page.Circulating += g.Cases
		}
		if c.late += g.Late; c.since.IsZero() || !g.LateSince.IsZero() && g.LateSince.Before(c.since) {
			c.since = g.LateSince
		}
	}
	if cb.countWatched {
		late, err := cb.Page(cb.ctx(), engine.Query{District: c.district, Watched: true, Overdue: true})
		if err != nil {
			return c, err
		}
		c.late += int64(len(late.Cases))
	}
	cb.page.Late += c.late
	return c, nil
}

// addDetails adds the details of a few districts. It takes the most overdue cases from
// the districts whose oldest late case is oldest. Columns go to the user's own district
// and, if there are too many others, to those with the most late cases.
func (cb *cityBuilder) addDetails(all []lateCount) error {
	late := slices.DeleteFunc(slices.Clone(all), func(c lateCount) bool { return c.late == 0 })
	slices.SortStableFunc(late, func(a, b lateCount) int { return a.since.Compare(b.since) })
	for _, c := range firstN(late, maxHighlights) {
		if err := cb.addLateCases(c.district); err != nil {
			return err
		}
	}
	if len(all) > maxColumns {
		slices.SortStableFunc(all[1:], func(a, b lateCount) int { return cmp.Compare(b.late, a.late) })
		all = all[:maxColumns]
	}
	status, err := cb.Status(cb.ctx())
	if err != nil {
		return err
	}
	for i, c := range all {
		if err := cb.addColumn(c.district, i, status.Positions[c.district]); err != nil {
			return err
		}
	}
	return nil
}

// addLateCases adds the most overdue cases of a district.
func (cb *cityBuilder) addLateCases(name string) error {
	act, err := cb.district(name)
	if err != nil {
		return err
	}
	found, err := cb.Page(cb.ctx(), engine.Query{
		District: name, Open: true, Overdue: true, Own: !cb.countWatched,
		Order: engine.ByDue, Limit: maxHighlights, Brief: true,
	})
	for i := 0; err == nil && i < len(found.Cases); i++ {
		err = cb.addLateCase(act, &found.Cases[i])
	}
	return err
}

// addColumn adds a district's column, and its recent activity up to the log position
// end.
func (cb *cityBuilder) addColumn(name string, column int, end int64) error {
	act, err := cb.cachedActivity(name, end)
	if err != nil {
		return err
	}
	sums, err := cb.Overview(cb.ctx(), engine.Grouping{Procedure: true}, name)
	if err != nil {
		return err
	}
	cb.page.Districts = append(cb.page.Districts, act.title)
	cb.addProgress(act, column, sums[0].Groups)
	cb.page.Praise, cb.circulating = append(cb.page.Praise, act.praise...), append(cb.circulating, act.circulating...)
	for _, key := range slices.SortedFunc(maps.Keys(act.pairs), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		if pair := act.pairs[key]; pair.Handovers > 1 {
			cb.page.Pairs = append(cb.page.Pairs, *pair)
		}
	}
	return nil
}

// addLateCase adds an overdue case to the follow-up list, unless the list is already
// full of cases that are later.
func (cb *cityBuilder) addLateCase(act *districtActivity, c *engine.Case) error {
	due := workingDue(c, cb.now)
	row := highlight{
		URL: caseURL(c), District: act.title, Unit: c.UnitTitle.In(cb.lang),
		weight: act.Calendar.Between(due, cb.now),
		Badge:  view.TimeLeft(act.Calendar, due, cb.now).In(cb.lang),
	}
	if !due.Before(cb.now) { // it is overdue by another limit
		row.weight, row.Badge = 0, cb.say("quá hạn", "overdue")
	}
	byWeight := func(a, b highlight) int { return cmp.Compare(a.weight, b.weight) }
	if len(cb.page.FollowUp) >= maxHighlights && row.weight <= slices.MinFunc(cb.page.FollowUp, byWeight).weight {
		return nil
	}
	if c.Watched != nil {
		t, _ := watchedThread(act.Calendar, c.Watched.Seen, c.Due, cb.now)
		row.Text = cb.say("%s, theo danh sách của %s.", "%s, according to the lists from %s.", c.Title.In(cb.lang), c.Watched.System)
		from := slices.MinFunc([]time.Time{c.Opened, due}, time.Time.Compare)
		row.Thread = template.HTML(view.SpanAxis(act.Calendar, from, cb.now, 230).Row(&t, 30)) // package view escapes its text
		cb.page.FollowUp = append(cb.page.FollowUp, row)
		return nil
	}
	holder := cb.say("chưa phân công", "not claimed")
	if c.OfficerName != "" {
		holder = cb.say("%s đang xử lý", "held by %s", c.OfficerName)
	}
	row.Text = c.Duty.In(cb.lang) + ", " + holder + "."
	h, err := cb.History(cb.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	row.Thread = cb.drawThread(act, h, due)
	cb.page.FollowUp = append(cb.page.FollowUp, row)
	return nil
}

// drawThread draws the thread of a case on its own time axis.
func (cb *cityBuilder) drawThread(act *districtActivity, h *history.History, due time.Time) template.HTML {
	t := view.NewTimeline(h, &act.names, cb.lang)
	if n := len(t.Segments); n > 0 && !due.IsZero() {
		t.Segments[n-1].Due = due
	}
	until := h.Until
	if h.Case.Ended() {
		until = h.Case.At
	}
	return template.HTML(view.SpanAxis(act.Calendar, h.Entries[0].At, until, 230).Row(&t, 30)) // package view escapes its text
}

// addProgress adds a district's cells to the progress table.
func (cb *cityBuilder) addProgress(act *districtActivity, column int, groups []engine.Group) {
	cells := map[string]progressCell{}
	for _, g := range groups {
		if c := cells[g.Procedure]; g.Settled > 0 {
			c.Settled, c.InTime = c.Settled+g.Settled, c.InTime+g.Settled-g.SettledLate
			cells[g.Procedure] = c
		}
	}
	mayList := cb.authorise(access.CaseList, act.Name) == nil
	for name, c := range cells {
		r := cb.rows[name]
		if r == nil {
			r = &progressRow{Title: name}
			if i := slices.IndexFunc(act.Runs, func(run engine.DistrictProcedure) bool { return run.Procedure == name }); i >= 0 {
				r.Title = act.Runs[i].Title.In(cb.lang)
			}
			cb.rows[name] = r
		}
		for len(r.Cells) < column {
			r.Cells = append(r.Cells, progressCell{})
		}
		c.Strip = drawMargins(act.margins[name])
		if mayList {
			c.URL = buildURL("/cases", url.Values{"district": {act.Name}, "settled": {name}})
		}
		r.cases += c.Settled
		r.Cells = append(r.Cells, c)
	}
}

// drawMargins draws one stroke for each case, placed by the share of its time limit that
// was left: left of the line if it was early, right of it if it was late.
func drawMargins(shares []float64) template.HTML {
	const line = 102
	var b strings.Builder
	b.WriteString(`<svg class="strip" viewBox="0 0 134 18" width="134" height="18" preserveAspectRatio="none" aria-hidden="true"><path class="base" d="M0 9H134"/>`)
	for _, s := range shares {
		if s < 0 {
			fmt.Fprintf(&b, `<path class="late" d="M%.0f 2v14"/>`, min(line+4-s*60, 132))
			continue
		}
		fmt.Fprintf(&b, `<path d="M%.1f 3v12"/>`, line-2-min(s, 1)*98)
	}
	fmt.Fprintf(&b, `<path class="edge" d="M%d 0v18"/></svg>`, line)
	return template.HTML(b.String())
}
