package console

import (
	"cmp"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// followUpRows is the length of the list of cases to follow up.
const followUpRows = 5

// cityPage is the overview of one or more districts: cases to follow up or praise,
// progress by procedure, and the handovers between units.
type cityPage struct {
	layout
	Total            view.DistrictCount
	Behind           int  // entries that the figures do not include yet
	OmitsWatched     bool // the figures leave out dossiers of official systems
	FollowUp, Praise []highlight
	Districts        []string // the titles of the columns
	Rows             []progressRow
	Pairs            []unitPair
	Wall             bool // for a wall screen, which reloads the page
}

// highlight is a case to follow up or to praise.
type highlight struct {
	URL        string
	Thread     template.HTML
	Unit, Text string
	District   string // set only if several districts are shown
	Badge      string
}

// progressRow compares one procedure across districts. Cells follow cityPage.Districts.
type progressRow struct {
	Title string
	Cells []progressCell
}

// progressCell is one procedure in one district. Strip shows recent cases; the figures
// count all.
type progressCell struct {
	view.Punctuality
	Strip template.HTML
	URL   string // lists these cases; "" if the user may not
}

// unitPair is two units that hand cases to each other.
type unitPair struct {
	view.UnitPair
	DistrictTitle string // set only if several districts are shown
	Drawing       template.HTML
	URL           string // lists the cases
}

func (req *request) showCity() error {
	city, err := req.client.Within("").Overview(req.ctx())
	if err != nil {
		return err
	}
	req.missing = city.Missing
	page := cityPage{
		layout: req.newLayout(req.say("Điều hành", "Overview"), "/city"), Wall: req.r.URL.Query().Has("wall"),
		Total: city.Total(), Behind: city.Behind, OmitsWatched: city.OmitsWatched, Rows: req.progressRows(&city),
	}
	for i := range city.Circulating {
		page.FollowUp = append(page.FollowUp, req.circulatingRow(&city, &city.Circulating[i]))
	}
	for i := range firstN(city.Overdue, followUpRows-len(page.FollowUp)) {
		page.FollowUp = append(page.FollowUp, req.overdueRow(&city, &city.Overdue[i].Highlight))
	}
	for i := range city.Early {
		page.Praise = append(page.Praise, req.earlyRow(&city, &city.Early[i]))
	}
	titles := map[string]string{}
	for i := range city.Districts {
		titles[city.Districts[i].District] = city.Districts[i].Title
	}
	for _, district := range city.Compared {
		page.Districts = append(page.Districts, titles[district])
	}
	for _, p := range city.Pairs {
		pair := unitPair{UnitPair: p, Drawing: drawHandovers(p.Handovers, p.Detours)}
		pair.URL = buildURL("/cases", url.Values{"district": {p.District}, "between": {p.Units[0]}, "and": {p.Units[1]}})
		if len(city.Districts) > 1 {
			pair.DistrictTitle = titles[p.District]
		}
		page.Pairs = append(page.Pairs, pair)
	}
	if page.Wall {
		req.w.Header().Set("Refresh", "120")
	}
	return req.render(http.StatusOK, "city.html", page)
}

// newHighlight starts the row of a case, with its thread on a time axis of its own.
func newHighlight(city *view.City, c *view.Highlight) highlight {
	from, until := c.Opened, city.Until
	if c.Watched != nil && c.Due != nil && c.Due.Before(from) { // it was overdue before the first list that has it
		from = *c.Due
	}
	if c.Outcome != nil {
		until = c.At
	}
	row := highlight{URL: caseURL(c.Number), Unit: deref(c.Holder).UnitTitle}
	row.Thread = template.HTML(view.SpanAxis(c.Calendar, from, until, 230).Row(&c.Timeline, 30)) // package view escapes its text
	// The header already names a single district.
	if len(city.Districts) > 1 {
		row.District = c.DistrictTitle
	}
	return row
}

func (req *request) circulatingRow(city *view.City, c *view.Highlight) highlight {
	row := newHighlight(city, c)
	row.Badge = req.say("luân chuyển lòng vòng", "going in circles")
	row.Text = req.say("%s, đã qua %d đơn vị.", "%s, passed through %d units.", c.Title, len(c.Units))
	return row
}

func (req *request) overdueRow(city *view.City, c *view.Highlight) highlight {
	row := newHighlight(city, c)
	row.Badge = req.say("quá hạn", "overdue") // by another limit than the one to work to
	if due := c.DueAt(city.Until); !due.IsZero() && due.Before(city.Until) {
		row.Badge = view.TimeLeft(c.Calendar, due, city.Until).In(req.lang)
	}
	switch {
	case c.Watched != nil:
		row.Text = req.say("%s, theo danh sách của %s.", "%s, according to the lists from %s.", c.Title, c.Watched.System)
	case c.Inherited != nil:
		row.Unit = c.Inherited.UnitTitle
		row.Text = req.say("%s, nay ở %s: %s.", "%s, now with %s: %s.", deref(c.Duty), cmp.Or(c.Holder.OfficerName, c.Holder.UnitTitle), c.Inherited.Message)
	case c.Holder.OfficerName != "":
		row.Text = req.say("%s, %s đang xử lý.", "%s, held by %s.", deref(c.Duty), c.Holder.OfficerName)
	default:
		row.Text = req.say("%s, chưa phân công.", "%s, not claimed.", deref(c.Duty))
	}
	return row
}

func (req *request) earlyRow(city *view.City, c *view.EarlyCase) highlight {
	row := newHighlight(city, &c.Highlight)
	row.Unit, row.Text = c.Units[0], c.Title+"."
	if others := len(c.Units) - 1; others > 0 {
		row.Text = req.say("%s, cùng %d đơn vị khác.", "%s, with %d other unit(s).", c.Title, others)
	}
	row.Badge = view.TimeSaved(c.Calendar, c.Settled, c.Deadline).In(req.lang)
	return row
}

func (req *request) progressRows(city *view.City) []progressRow {
	rows := make([]progressRow, len(city.Procedures))
	for column, district := range city.Compared {
		mayList := req.can(engine.OpCaseList, district)
		for i, p := range city.Procedures {
			cell := progressCell{Punctuality: p.Districts[column].Punctuality, Strip: drawMargins(p.Districts[column].Margins)}
			if mayList {
				cell.URL = buildURL("/cases", url.Values{"district": {district}, "settled": {p.Procedure}})
			}
			rows[i].Title, rows[i].Cells = p.Title, append(rows[i].Cells, cell)
		}
	}
	return rows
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

// drawHandovers draws a zigzag with one stroke for each handover, red for the detours.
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
