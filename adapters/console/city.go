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
	"github.com/motcua/motcua/engine/view/thread"
)

// What the city page reads closely: what happened last in a few districts, however many
// there are. Figures are of all cases, from their summaries.
const (
	recentEntries  = 1000
	recentCases    = 150
	maxHighlights  = 5 // of what to ask, and of what to praise
	maxCirculating = 2 // of what to ask, for cases that are passed round
	maxUnitPairs   = 7
	maxColumns     = 4 // districts that are read closely, each with a column of its own
)

// cityPage is how the work of some districts goes: what to ask today beside what to
// praise, the same procedure in each of them, and who sends work to whom.
type cityPage struct {
	layout
	Late, Circulating int64
	InTime, Settled   int64
	FollowUp, Praise  []highlight
	Districts         []string
	Rows              []progressRow
	Pairs             []unitPair
	Wall              bool
}

// highlight is a case that somebody should ask about, or praise.
type highlight struct {
	URL        string
	Thread     template.HTML
	Unit, Text string
	District   string // where several districts are shown
	Badge      string
	weight     time.Duration
}

// progressRow is a procedure in each district. Cells are in the order of Places.
type progressRow struct {
	Title string
	Cells []progressCell
	cases int64
}

// progressCell has a stroke for each of the last cases: left of the line by the share of its
// time that was left, right of it where it was late. Its figures are of all cases.
type progressCell struct {
	Strip           template.HTML
	URL             string // of these cases, "" for whoever may not list them
	InTime, Settled int64
}

// unitPair are two units between whom work goes.
type unitPair struct {
	A, B, District     string
	Drawing            template.HTML
	Handovers, Detours int    // Empty ones brought the case no further
	URL                string // of the list of cases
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

// cityBuilder gathers what the page says.
type cityBuilder struct {
	*request
	page        cityPage
	rows        map[string]*progressRow      // by procedure
	districts   map[string]*districtActivity // that were read
	circulating []highlight                  // what is passed round
	// countWatched: dossiers of official systems count, too. They have no summaries, so a whole
	// city cannot be asked for them while somebody waits.
	countWatched bool
}

func (req *request) newCityBuilder() *cityBuilder {
	return &cityBuilder{request: req, rows: map[string]*progressRow{}, districts: map[string]*districtActivity{}}
}

// lateCount is how many cases of a district are late, the first of them since an instant.
type lateCount struct {
	district string
	late     int64
	since    time.Time
}

// addTotals adds a district to the figures.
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

// addDetails looks closely at some of the districts. What has been late for longest lies in those
// whose first late case is the oldest. Beside each other stand the reader's own and, of more
// than there is room for, those with most late.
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

// addLateCases adds the cases of a district that have been late for longest.
func (cb *cityBuilder) addLateCases(name string) error {
	act, err := cb.district(name)
	if err != nil {
		return err
	}
	found, err := cb.Page(cb.ctx(), engine.Query{District: name, Open: true, Overdue: true, Own: !cb.countWatched, Order: engine.ByDue, Limit: maxHighlights, Brief: true})
	for i := 0; err == nil && i < len(found.Cases); i++ {
		err = cb.addLateCase(act, &found.Cases[i])
	}
	return err
}

// addColumn gives one a column, and tells what went on there up to a position of its log.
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

// addLateCase adds an overdue case to what is to be asked, if it is among the latest.
func (cb *cityBuilder) addLateCase(act *districtActivity, c *engine.Case) error {
	due := workingDue(c, cb.now)
	s := highlight{URL: caseURL(c), District: act.title, Unit: c.UnitTitle.In(cb.lang), weight: act.Calendar.Between(due, cb.now), Badge: view.TimeLeft(act.Calendar, due, cb.now).In(cb.lang)}
	if !due.Before(cb.now) { // another limit passed
		s.weight, s.Badge = 0, cb.say("quá hạn", "overdue")
	}
	if len(cb.page.FollowUp) >= maxHighlights && s.weight <= slices.MinFunc(cb.page.FollowUp, func(a, b highlight) int { return cmp.Compare(a.weight, b.weight) }).weight {
		return nil
	}
	if c.Watched != nil {
		t, _ := watchedThread(act.Calendar, c.Watched.Seen, c.Due, cb.now)
		s.Text = cb.say("%s, theo danh sách của %s.", "%s, by the lists of %s.", c.Title.In(cb.lang), c.Watched.System)
		s.Thread = template.HTML(thread.SpanAxis(act.Calendar, slices.MinFunc([]time.Time{c.Opened, due}, time.Time.Compare), cb.now, 230).Row(&t, 30)) // the drawing escapes its words
		cb.page.FollowUp = append(cb.page.FollowUp, s)
		return nil
	}
	holder := cb.say("chưa phân công", "not claimed")
	if c.OfficerName != "" {
		holder = cb.say("%s đang xử lý", "%s has it", c.OfficerName)
	}
	s.Text = c.Duty.In(cb.lang) + ", " + holder + "."
	h, err := cb.History(cb.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	s.Thread = cb.drawThread(act, h, due)
	cb.page.FollowUp = append(cb.page.FollowUp, s)
	return nil
}

// drawThread draws the way of a case that stands alone in a list.
func (cb *cityBuilder) drawThread(act *districtActivity, h *history.History, due time.Time) template.HTML {
	t := view.NewThread(h, &act.names, cb.lang)
	if n := len(t.Segments); n > 0 && !due.IsZero() {
		t.Segments[n-1].Due = due
	}
	until := h.Until
	if h.Case.Ended() {
		until = h.Case.At
	}
	return template.HTML(thread.SpanAxis(act.Calendar, h.Entries[0].At, until, 230).Row(&t, 30)) // the drawing escapes its words
}

// addProgress adds a district's column to the comparison.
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

// drawMargins draws a stroke for each case by the share of its time that was left.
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
