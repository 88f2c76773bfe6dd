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
	lastEntries = 1000
	lastCases   = 150
	scaleRows   = 5 // of what to ask, and of what to praise
	roundRows   = 2 // of what to ask, for cases that are passed round
	tripRows    = 7
	sideBySide  = 4 // districts that are read closely, each with a column of its own
)

// cityView is how the work of some districts goes: what to ask today beside what to
// praise, the same procedure in each of them, and who sends work to whom.
type cityView struct {
	frameView
	Late, Circling  int64
	InTime, Settled int64
	Ask, Praise     []scaleView
	Places          []string
	Rows            []progressView
	Trips           []tripView
	Wall            bool
}

// scaleView is a case that somebody should ask about, or praise.
type scaleView struct {
	Address     string
	Thread      template.HTML
	Unit, Words string
	Place       string // where several districts are shown
	Much        string
	order       time.Duration
}

// progressView is a procedure in each district. Cells are in the order of Places.
type progressView struct {
	Title string
	Cells []cellView
	cases int64
}

// cellView has a stroke for each of the last cases: left of the line by the share of its
// time that was left, right of it where it was late. Its figures are of all cases.
type cellView struct {
	Strip           template.HTML
	Address         string // of these cases, "" for whoever may not list them
	InTime, Settled int64
}

// tripView are two units between whom work goes.
type tripView struct {
	A, B, Place  string
	Drawing      template.HTML
	Trips, Empty int    // Empty ones brought the case no further
	Address      string // of the list of cases
	cases        []string
}

func (v *visit) city() error {
	names, err := v.districts(access.Report)
	if err != nil {
		return err
	}
	sums, err := v.Overview(v.ctx(), engine.Grouping{Found: true}, names...)
	if err != nil {
		return err
	}
	x := v.town()
	x.watched = len(names) <= sideBySide
	x.page = cityView{frameView: v.frame(v.say("Điều hành", "Overview"), "/city"), Wall: v.r.URL.Query().Has("wall")}
	counted := make([]counted, len(sums))
	for i := range sums {
		if counted[i], err = x.count(&sums[i]); err != nil {
			return err
		}
	}
	if err := x.read(counted); err != nil {
		return err
	}
	x.rank()
	if len(names) == 1 { // the header already names the district
		x.page.hideDistricts()
	}
	if x.page.Wall {
		v.w.Header().Set("Refresh", "120")
	}
	return v.show(http.StatusOK, "city.html", x.page)
}

// rank sorts the lists of the page and keeps the top rows of each.
func (x *town) rank() {
	for _, list := range []*[]scaleView{&x.page.Ask, &x.page.Praise} {
		slices.SortStableFunc(*list, func(a, b scaleView) int { return cmp.Compare(b.order, a.order) })
		*list = firstN(*list, scaleRows)
	}
	x.round = slices.DeleteFunc(x.round, func(s scaleView) bool {
		return slices.ContainsFunc(x.page.Ask, func(late scaleView) bool { return late.Address == s.Address })
	})
	x.page.Ask = slices.Concat(firstN(x.round, roundRows), x.page.Ask)
	x.page.Ask = firstN(x.page.Ask, scaleRows)
	for _, r := range x.rows {
		for len(r.Cells) < len(x.page.Places) {
			r.Cells = append(r.Cells, cellView{})
		}
		x.page.Rows = append(x.page.Rows, *r)
	}
	slices.SortFunc(x.page.Rows, func(a, b progressView) int {
		return cmp.Or(cmp.Compare(b.cases, a.cases), cmp.Compare(a.Title, b.Title))
	})
	slices.SortStableFunc(x.page.Trips, func(a, b tripView) int { return cmp.Or(cmp.Compare(b.Empty, a.Empty), cmp.Compare(b.Trips, a.Trips)) })
	x.page.Trips = firstN(x.page.Trips, tripRows)
}

func (p *cityView) hideDistricts() {
	for i := range p.Ask {
		p.Ask[i].Place = ""
	}
	for i := range p.Praise {
		p.Praise[i].Place = ""
	}
	for i := range p.Trips {
		p.Trips[i].Place = ""
	}
}

func firstN[T any](s []T, n int) []T { return s[:min(len(s), n)] }

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}

// town gathers what the page says.
type town struct {
	*visit
	page   cityView
	rows   map[string]*progressView // by procedure
	places map[string]*place        // that were read
	round  []scaleView              // what is passed round
	// watched: dossiers of official systems count, too. They have no summaries, so a whole
	// city cannot be asked for them while somebody waits.
	watched bool
}

func (v *visit) town() *town {
	return &town{visit: v, rows: map[string]*progressView{}, places: map[string]*place{}}
}

// counted is how many cases of a district are late, the first of them since an instant.
type counted struct {
	name  string
	late  int64
	since time.Time
}

// count adds a district to the figures.
func (x *town) count(sum *engine.Overview) (counted, error) {
	c := counted{name: sum.District}
	for _, g := range sum.Groups {
		x.page.Settled, x.page.InTime = x.page.Settled+g.Settled, x.page.InTime+g.Settled-g.SettledLate
		if g.Outcome == "" && slices.ContainsFunc(g.Found, circulates) {
			x.page.Circling += g.Cases
		}
		if c.late += g.Late; c.since.IsZero() || !g.LateSince.IsZero() && g.LateSince.Before(c.since) {
			c.since = g.LateSince
		}
	}
	if x.watched {
		late, err := x.Page(x.ctx(), engine.Query{District: c.name, Watched: true, Overdue: true})
		if err != nil {
			return c, err
		}
		c.late += int64(len(late.Cases))
	}
	x.page.Late += c.late
	return c, nil
}

// read looks closely at some of the districts. What has been late for longest lies in those
// whose first late case is the oldest. Beside each other stand the reader's own and, of more
// than there is room for, those with most late.
func (x *town) read(all []counted) error {
	late := slices.DeleteFunc(slices.Clone(all), func(c counted) bool { return c.late == 0 })
	slices.SortStableFunc(late, func(a, b counted) int { return a.since.Compare(b.since) })
	for _, c := range firstN(late, scaleRows) {
		if err := x.ask(c.name); err != nil {
			return err
		}
	}
	if len(all) > sideBySide {
		slices.SortStableFunc(all[1:], func(a, b counted) int { return cmp.Compare(b.late, a.late) })
		all = all[:sideBySide]
	}
	now, err := x.Status(x.ctx())
	if err != nil {
		return err
	}
	for i, c := range all {
		if err := x.district(c.name, i, now.Positions[c.name]); err != nil {
			return err
		}
	}
	return nil
}

// place is one district, and what happened there last.
type place struct {
	engine.District
	title  string
	names  view.Names
	strips map[string][]float64 // by procedure: the share of their time that was left
	trips  map[[2]string]*tripView
	praise []scaleView
	round  []scaleView // open cases that are passed round
	read   time.Time
}

// latelyLasts is for how long what happened last in a district is not looked for anew.
const latelyLasts = time.Minute

func (x *town) place(name string) (*place, error) {
	if p := x.places[name]; p != nil {
		return p, nil
	}
	d, err := x.District(x.ctx(), name)
	if err != nil {
		return nil, err
	}
	p := &place{District: d, title: d.Names.District.In(x.lang), strips: map[string][]float64{}, trips: map[[2]string]*tripView{}, read: x.now}
	p.names = view.Names{People: d.Names, Units: map[string]i18n.Text{}, Offset: d.Calendar.Offset()}
	for _, u := range slices.Concat(d.Former, d.Units) {
		p.names.Units[u.ID] = u.Title
	}
	x.places[name] = p
	return p, nil
}

// ask adds the cases of a district that have been late for longest.
func (x *town) ask(name string) error {
	p, err := x.place(name)
	if err != nil {
		return err
	}
	found, err := x.Page(x.ctx(), engine.Query{District: name, Open: true, Overdue: true, Own: !x.watched, Order: engine.ByDue, Limit: scaleRows, Brief: true})
	for i := 0; err == nil && i < len(found.Cases); i++ {
		err = x.late(p, &found.Cases[i])
	}
	return err
}

// district gives one a column, and tells what went on there up to a position of its log.
func (x *town) district(name string, column int, end int64) error {
	p, err := x.last(name, end)
	if err != nil {
		return err
	}
	sums, err := x.Overview(x.ctx(), engine.Grouping{Procedure: true}, name)
	if err != nil {
		return err
	}
	x.page.Places = append(x.page.Places, p.title)
	x.progress(p, column, sums[0].Groups)
	x.page.Praise, x.round = append(x.page.Praise, p.praise...), append(x.round, p.round...)
	for _, key := range slices.SortedFunc(maps.Keys(p.trips), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		if t := p.trips[key]; t.Trips > 1 {
			x.page.Trips = append(x.page.Trips, *t)
		}
	}
	return nil
}

// circulates tells the indicators that find cases passed round.
func circulates(id string) bool {
	return slices.Contains([]string{"ping-pong", "ping-pong-divisions", "cycle", "return-to-sender", "push-across", "push-up", "hot-potato", "pass-through"}, id)
}

// goesRound reports whether one of them finds something in a case.
func (v *visit) goesRound(district, id string) (bool, error) {
	found, err := v.Findings(v.ctx(), district, id)
	return slices.ContainsFunc(found, func(f engine.Finding) bool { return circulates(f.Indicator) }), err
}

// late adds an overdue case to what is to be asked, if it is among the latest.
func (x *town) late(p *place, c *engine.Case) error {
	due := dueOf(c, x.now)
	s := scaleView{Address: caseAddress(c), Place: p.title, Unit: c.UnitTitle.In(x.lang), order: p.Calendar.Between(due, x.now), Much: view.TimeLeft(p.Calendar, due, x.now).In(x.lang)}
	if !due.Before(x.now) { // another limit passed
		s.order, s.Much = 0, x.say("quá hạn", "overdue")
	}
	if len(x.page.Ask) >= scaleRows && s.order <= slices.MinFunc(x.page.Ask, func(a, b scaleView) int { return cmp.Compare(a.order, b.order) }).order {
		return nil
	}
	if c.Watched != nil {
		way, _ := listed(p.Calendar, c.Watched.Seen, c.Due, x.now)
		s.Words = x.say("%s, theo danh sách của %s.", "%s, by the lists of %s.", c.Title.In(x.lang), c.Watched.System)
		s.Thread = template.HTML(thread.SpanAxis(p.Calendar, slices.MinFunc([]time.Time{c.Opened, due}, time.Time.Compare), x.now, 230).Row(&way, 30)) // the drawing escapes its words
		x.page.Ask = append(x.page.Ask, s)
		return nil
	}
	holder := x.say("chưa phân công", "not claimed")
	if c.OfficerName != "" {
		holder = x.say("%s đang xử lý", "%s has it", c.OfficerName)
	}
	s.Words = c.Duty.In(x.lang) + ", " + holder + "."
	h, err := x.History(x.ctx(), c.District, c.ID)
	if err != nil {
		return err
	}
	s.Thread = x.alone(p, h, due)
	x.page.Ask = append(x.page.Ask, s)
	return nil
}

// alone draws the way of a case that stands alone in a list.
func (x *town) alone(p *place, h *history.History, due time.Time) template.HTML {
	way := view.NewThread(h, &p.names, x.lang)
	if n := len(way.Segments); n > 0 && !due.IsZero() {
		way.Segments[n-1].Due = due
	}
	until := h.Until
	if h.Case.Ended() {
		until = h.Case.At
	}
	return template.HTML(thread.SpanAxis(p.Calendar, h.Entries[0].At, until, 230).Row(&way, 30)) // the drawing escapes its words
}

// last is a district with what happened there last, which nobody changes any more: all who
// look at it within a minute share it.
func (x *town) last(name string, end int64) (*place, error) {
	key := [2]string{name, string(x.lang)}
	if kept, there := x.server.lately.Load(key); there {
		if p := kept.(*place); !x.now.Before(p.read) && x.now.Sub(p.read) < latelyLasts {
			return p, nil
		}
	}
	p, err := x.place(name)
	if err == nil {
		err = x.lately(p, end)
	}
	if err != nil {
		return nil, err
	}
	for _, t := range p.trips {
		t.Drawing = zigzag(t.Trips, t.Empty)
	}
	x.server.lately.Store(key, p)
	return p, nil
}

// lately reads the cases that changed last.
func (x *town) lately(p *place, end int64) error {
	var ids []string
	for l, err := range x.Feed(x.ctx(), p.Name, max(0, end-lastEntries)) {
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
		if seen[id] = true; len(seen) > lastCases {
			break
		}
		h, err := x.History(x.ctx(), p.Name, id)
		if err != nil || h == nil || h.Machine == nil {
			return err
		}
		x.travelled(p, h)
		if err := x.circles(p, h); err != nil {
			return err
		}
		if err := x.settled(p, h); err != nil {
			return err
		}
	}
	return nil
}

// circles notes an open case that is passed round.
func (x *town) circles(p *place, h *history.History) error {
	if h.Case.Ended() || !slices.ContainsFunc(h.Holds[history.Units], func(hold history.Hold) bool { return hold.Route.IsDetour() }) {
		return nil
	}
	if round, err := x.goesRound(p.Name, h.Case.ID); err != nil || !round {
		return err
	}
	c, err := x.Case(x.ctx(), p.Name, h.Case.ID)
	if err != nil {
		return err
	}
	p.round = append(p.round, scaleView{
		Address: caseAddress(&c), Place: p.title, Unit: c.UnitTitle.In(x.lang), Thread: x.alone(p, h, time.Time{}), Much: x.say("luân chuyển lòng vòng", "going round"),
		Words: x.say("%s, đã qua %d đơn vị.", "%s, went through %d units.", h.Machine.Title.In(x.lang), len(unitsOf(h))),
	})
	return nil
}

// settled notes how much of its time a case had left when its result was there. What counts,
// and what is late, is as in a report.
func (x *town) settled(p *place, h *history.History) error {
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
	p.strips[h.Machine.Name] = append(p.strips[h.Machine.Name], share)
	if !late && h.Case.Outcome != procedure.Refused && left >= workingDay && x.now.Sub(at) < 7*24*time.Hour {
		return x.praise(p, h, left, due)
	}
	return nil
}

// workingDay is the least time saved that is told.
const workingDay = 8 * time.Hour

// praise adds a case that was early.
func (x *town) praise(p *place, h *history.History, left time.Duration, due time.Time) error {
	if len(p.praise) >= 4*scaleRows && left < p.praise[len(p.praise)-1].order {
		return nil
	}
	c, err := x.Case(x.ctx(), p.Name, h.Case.ID)
	if err != nil {
		return err
	}
	s := scaleView{Address: caseAddress(&c), Place: p.title, order: left, Much: view.TimeSaved(p.Calendar, h.Settled, due).In(x.lang), Words: h.Machine.Title.In(x.lang)}
	units := unitsOf(h)
	s.Unit = p.unit(units[0], x.lang)
	if n := len(units) - 1; n > 0 {
		s.Words += x.say(", cùng %d đơn vị khác", ", with %d other unit(s)", n)
	}
	s.Words += "."
	if i := slices.IndexFunc(p.praise, func(o scaleView) bool { return o.Unit == s.Unit }); i >= 0 { // a unit is praised once
		if p.praise[i].order >= left {
			return nil
		}
		p.praise = slices.Delete(p.praise, i, i+1)
	}
	s.Thread = x.alone(p, h, time.Time{})
	p.praise = append(p.praise, s)
	return nil
}

func (p *place) unit(id string, l i18n.Lang) string {
	if t := p.names.Units[id]; !t.IsZero() {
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

// travelled counts how a case went between units.
func (x *town) travelled(p *place, h *history.History) {
	holds := h.Holds[history.Units]
	for i := 1; i < len(holds); i++ {
		a, b := holds[i-1].Holder, holds[i].Holder
		pair := [2]string{min(a, b), max(a, b)}
		t := p.trips[pair]
		if t == nil {
			t = &tripView{A: p.unit(pair[0], x.lang), B: p.unit(pair[1], x.lang), Place: p.title}
			t.Address = address("/cases", url.Values{"district": {p.Name}, "between": pair[:1], "and": pair[1:]})
			p.trips[pair] = t
		}
		t.cases = slices.Compact(append(t.cases, h.Case.ID))
		if t.Trips++; holds[i].Route.IsDetour() {
			t.Empty++
		}
	}
}

// progress adds a district's column to the comparison.
func (x *town) progress(p *place, column int, groups []engine.Group) {
	cells := map[string]cellView{}
	for _, g := range groups {
		if c := cells[g.Procedure]; g.Settled > 0 {
			c.Settled, c.InTime = c.Settled+g.Settled, c.InTime+g.Settled-g.SettledLate
			cells[g.Procedure] = c
		}
	}
	lists := x.authorise(access.CaseList, p.Name) == nil
	for name, c := range cells {
		r := x.rows[name]
		if r == nil {
			r = &progressView{Title: name}
			if i := slices.IndexFunc(p.Runs, func(run engine.DistrictProcedure) bool { return run.Procedure == name }); i >= 0 {
				r.Title = p.Runs[i].Title.In(x.lang)
			}
			x.rows[name] = r
		}
		for len(r.Cells) < column {
			r.Cells = append(r.Cells, cellView{})
		}
		c.Strip = strip(p.strips[name])
		if lists {
			c.Address = address("/cases", url.Values{"district": {p.Name}, "settled": {name}})
		}
		r.cases += c.Settled
		r.Cells = append(r.Cells, c)
	}
}

// strip draws a stroke for each case by the share of its time that was left.
func strip(shares []float64) template.HTML {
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

// zigzag draws a stroke for each time that work crossed between two units, red for those
// that brought it no further.
func zigzag(trips, empty int) template.HTML {
	const most = 40
	shown := min(trips, most)
	red := min(shown, (empty*shown+trips-1)/trips)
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
