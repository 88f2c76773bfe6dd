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
	"github.com/motcua/motcua/engine/finding/measure"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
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

func firstN[T any](s []T, n int) []T { return s[:min(len(s), n)] }

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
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

// districtActivity is one district, and what happened there last.
type districtActivity struct {
	engine.District
	title       string
	names       view.Names
	margins     map[string][]float64 // by procedure: the share of their time that was left
	pairs       map[[2]string]*unitPair
	praise      []highlight
	circulating []highlight // open cases that are passed round
	readAt      time.Time
}

// activityTTL is for how long what happened last in a district is not looked for anew.
const activityTTL = time.Minute

func (cb *cityBuilder) district(name string) (*districtActivity, error) {
	if act := cb.districts[name]; act != nil {
		return act, nil
	}
	d, err := cb.District(cb.ctx(), name)
	if err != nil {
		return nil, err
	}
	act := &districtActivity{District: d, title: d.Names.District.In(cb.lang), margins: map[string][]float64{}, pairs: map[[2]string]*unitPair{}, readAt: cb.now}
	act.names = view.Names{People: d.Names, Units: map[string]i18n.Text{}, Offset: d.Calendar.Offset()}
	for _, u := range slices.Concat(d.Former, d.Units) {
		act.names.Units[u.ID] = u.Title
	}
	cb.districts[name] = act
	return act, nil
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

// isCirculation tells the indicators that find cases passed round.
func isCirculation(id string) bool {
	return slices.Contains([]string{"ping-pong", "ping-pong-divisions", "cycle", "return-to-sender", "push-across", "push-up", "hot-potato", "pass-through"}, id)
}

// isCirculating reports whether one of them finds something in a case.
func (req *request) isCirculating(district, id string) (bool, error) {
	found, err := req.Findings(req.ctx(), district, id)
	return slices.ContainsFunc(found, func(f engine.Finding) bool { return isCirculation(f.Indicator) }), err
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

// cachedActivity is a district with what happened there last, which nobody changes any more: all who
// look at it within a minute share it.
func (cb *cityBuilder) cachedActivity(name string, end int64) (*districtActivity, error) {
	key := [2]string{name, string(cb.lang)}
	if cached, ok := cb.server.activity.Load(key); ok {
		if act := cached.(*districtActivity); !cb.now.Before(act.readAt) && cb.now.Sub(act.readAt) < activityTTL {
			return act, nil
		}
	}
	act, err := cb.district(name)
	if err == nil {
		err = cb.readActivity(act, end)
	}
	if err != nil {
		return nil, err
	}
	for _, pair := range act.pairs {
		pair.Drawing = drawHandovers(pair.Handovers, pair.Detours)
	}
	cb.server.activity.Store(key, act)
	return act, nil
}

// readActivity reads the cases that changed last.
func (cb *cityBuilder) readActivity(act *districtActivity, end int64) error {
	var ids []string
	for l, err := range cb.Feed(cb.ctx(), act.Name, max(0, end-recentEntries)) {
		if err != nil {
			return err
		}
		ids = append(ids, l.Case)
	}
	slices.Reverse(ids)
	seen := map[string]bool{}
	for _, id := range ids {
		if seen[id] {
			continue
		}
		if seen[id] = true; len(seen) > recentCases {
			break
		}
		h, err := cb.History(cb.ctx(), act.Name, id)
		if err != nil || h == nil || h.Machine == nil {
			return err
		}
		cb.noteHandovers(act, h)
		if err := cb.noteCirculation(act, h); err != nil {
			return err
		}
		if err := cb.noteResult(act, h); err != nil {
			return err
		}
	}
	return nil
}

// noteCirculation notes an open case that is passed round.
func (cb *cityBuilder) noteCirculation(act *districtActivity, h *history.History) error {
	if h.Case.Ended() || !slices.ContainsFunc(h.Holds[history.Units], func(hold history.Hold) bool { return hold.Route.IsDetour() }) {
		return nil
	}
	if circulating, err := cb.isCirculating(act.Name, h.Case.ID); err != nil || !circulating {
		return err
	}
	c, err := cb.Case(cb.ctx(), act.Name, h.Case.ID)
	if err != nil {
		return err
	}
	act.circulating = append(act.circulating, highlight{
		URL: caseURL(&c), District: act.title, Unit: c.UnitTitle.In(cb.lang), Thread: cb.drawThread(act, h, time.Time{}), Badge: cb.say("luân chuyển lòng vòng", "going round"),
		Text: cb.say("%s, đã qua %d đơn vị.", "%s, went through %d units.", h.Machine.Title.In(cb.lang), len(unitsOf(h))),
	})
	return nil
}

// noteResult notes how much of its time a case had left when its result was there. What counts,
// and what is late, is as in a report.
func (cb *cityBuilder) noteResult(act *districtActivity, h *history.History) error {
	at, late := measure.SettledAt(h)
	if at.IsZero() {
		return nil
	}
	share, left, due := 0.0, time.Duration(0), time.Time{}
	for i := range h.Case.Clocks {
		if k := &h.Case.Clocks[i]; !k.Active && k.Stopped.Equal(at) && !k.Due.IsZero() {
			due, left = k.Due, h.Calendar.Between(at, k.Due)
			if due.Before(at) {
				left = -h.Calendar.Between(due, at)
			}
			share = float64(left) / float64(max(h.Calendar.Between(k.Started, due), time.Hour))
			break
		}
	}
	if late {
		share = min(share, -0.01)
	} else {
		share = max(share, 0)
	}
	act.margins[h.Machine.Name] = append(act.margins[h.Machine.Name], share)
	if !late && h.Case.Outcome != procedure.Refused && left >= minPraisedMargin && cb.now.Sub(at) < 7*24*time.Hour {
		return cb.notePraise(act, h, left, due)
	}
	return nil
}

// minPraisedMargin is the least time saved that is told.
const minPraisedMargin = 8 * time.Hour

// notePraise adds a case that was early.
func (cb *cityBuilder) notePraise(act *districtActivity, h *history.History, left time.Duration, due time.Time) error {
	if len(act.praise) >= 4*maxHighlights && left < act.praise[len(act.praise)-1].weight {
		return nil
	}
	c, err := cb.Case(cb.ctx(), act.Name, h.Case.ID)
	if err != nil {
		return err
	}
	s := highlight{URL: caseURL(&c), District: act.title, weight: left, Badge: view.TimeSaved(act.Calendar, h.Settled, due).In(cb.lang), Text: h.Machine.Title.In(cb.lang)}
	units := unitsOf(h)
	s.Unit = act.unitTitle(units[0], cb.lang)
	if n := len(units) - 1; n > 0 {
		s.Text += cb.say(", cùng %d đơn vị khác", ", with %d other unit(s)", n)
	}
	s.Text += "."
	if i := slices.IndexFunc(act.praise, func(o highlight) bool { return o.Unit == s.Unit }); i >= 0 { // a unit is praised once
		if act.praise[i].weight >= left {
			return nil
		}
		act.praise = slices.Delete(act.praise, i, i+1)
	}
	s.Thread = cb.drawThread(act, h, time.Time{})
	act.praise = append(act.praise, s)
	return nil
}

func (act *districtActivity) unitTitle(id string, l i18n.Lang) string {
	if t := act.names.Units[id]; !t.IsZero() {
		return t.In(l)
	}
	return id
}

// unitsOf are the units that had a case, each once, in the order in which they first did.
func unitsOf(h *history.History) (units []string) {
	for _, hold := range h.Holds[history.Units] {
		if !slices.Contains(units, hold.Holder) {
			units = append(units, hold.Holder)
		}
	}
	return units
}

// noteHandovers counts how a case went between units.
func (cb *cityBuilder) noteHandovers(act *districtActivity, h *history.History) {
	holds := h.Holds[history.Units]
	for i := 1; i < len(holds); i++ {
		from, to := holds[i-1].Holder, holds[i].Holder
		key := [2]string{min(from, to), max(from, to)}
		pair := act.pairs[key]
		if pair == nil {
			pair = &unitPair{A: act.unitTitle(key[0], cb.lang), B: act.unitTitle(key[1], cb.lang), District: act.title}
			pair.URL = buildURL("/cases", url.Values{"district": {act.Name}, "between": key[:1], "and": key[1:]})
			act.pairs[key] = pair
		}
		pair.cases = slices.Compact(append(pair.cases, h.Case.ID))
		if pair.Handovers++; holds[i].Route.IsDetour() {
			pair.Detours++
		}
	}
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

// drawHandovers draws a stroke for each time that work crossed between two units, red for those
// that brought it no further.
func drawHandovers(handovers, detours int) template.HTML {
	const most = 40
	shown := min(handovers, most)
	red := min(shown, (detours*shown+handovers-1)/handovers)
	stroke := func(class string, from, to int) string {
		d := fmt.Sprintf("M%d %d", 2+from*7, 2+from%2*12)
		for i := from + 1; i <= to; i++ {
			d += fmt.Sprintf("L%d %d", 2+i*7, 2+i%2*12)
		}
		return `<path class="` + class + `" d="` + d + `"/>`
	}
	b := fmt.Sprintf(`<svg class="strip" viewBox="0 0 %d 16" width="%[1]d" height="16" aria-hidden="true">`, 4+shown*7)
	if red < shown {
		b += stroke("way", 0, shown-red)
	}
	if red > 0 {
		b += stroke("late", shown-red, shown)
	}
	return template.HTML(b + "</svg>")
}
