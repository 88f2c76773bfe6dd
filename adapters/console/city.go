package console

import (
	"bytes"
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// cityPage is the overview of one ward or of several: the results of a period, whom to follow up
// and whom to praise, the worst loop, and the trend. Its figures count own and external cases together.
type cityPage struct {
	layout
	Doc     *view.City
	Scope   string // the ward's name, or the number of wards
	Chosen  string // the district that the URL names, or ""
	Wall    bool   // for a wall screen, which reloads the page
	Period  string
	Periods []periodOption
	Total   figureRow
	// Circling are the cases in any loop, and InLoop those in the worst.
	Circling, InLoop figure
	WallURL          string
	// Sources divide Total between own and external cases, if there are lists.
	Sources     []figureRow
	Definitions []string
	Lists       listsPart

	// For one ward.
	Late     []lateRow
	More     figure // the overdue cases that Late leaves out; its URL lists all
	Units    []figureRow
	Unplaced int      // the results that count for no unit
	Doubts   []string // about the lists
	Message  string   // for the group chat; "" if nothing is urgent
	// For several.
	FollowUp, Others []figureRow
	Share            string // says how much of the lateness is in FollowUp

	Praise []figureRow
	Trend  []trendBar
}

type periodOption struct {
	Value view.Period
	Title string
}

// figure is a number of cases with the link to their list.
type figure struct {
	N         int
	Text, URL string
}

// figureRow has the figures of a ward or a unit, or of all.
type figureRow struct {
	Title, URL, Slowest            string
	Settled, OnTime, Late, Overdue figure
}

// lateRow is an overdue case.
type lateRow struct {
	When, Title, URL, Where string
	Reminder                string      // says who has sent one
	Move                    *moveButton // nil unless the user leads its holder
}

// maxLateRows is the most overdue cases that the page shows.
const maxLateRows = 10

// trendBar is a month of the trend. The coordinates are those of the drawing in city.html.
type trendBar struct {
	figure
	Month, Label  string
	X, Y, Height  int
	HasAnyResults bool
}

// overview returns the overview of a district, or of all that the user may see for "".
func (req *request) overview(district string, q report.OverviewQuery) (view.City, error) {
	doc, err := report.For(req.client.Within(district)).Overview(req.ctx(), q)
	req.missing = doc.Missing
	return doc, err
}

func (req *request) showCity() error {
	_, err := req.r.Cookie(applicantsCookie)
	return req.renderCity(http.StatusOK, req.r.URL.Query().Get("district"), listsPart{KeepsApplicants: err == nil})
}

// renderCity renders the overview of a district, or of all for "". A user who may only load lists gets just that form.
func (req *request) renderCity(status int, district string, lists listsPart) error {
	params := req.r.URL.Query()
	doc, err := req.overview(district, report.OverviewQuery{Period: view.Period(params.Get("period")), Urgent: !params.Has("wall")})
	onlyLoads := errors.Is(err, engine.ErrDenied) && cmp.Or(district, req.user.District) == req.user.District && req.can(engine.OpCaseExternal, req.user.District)
	if err != nil && !onlyLoads {
		return err
	}
	page, name := cityPage{}, "list.html"
	if !onlyLoads {
		if page, err = req.newCityPage(&doc, district, params.Has("wall")); err != nil {
			return err
		}
		name = "city.html"
	}
	if page.layout, page.Lists = req.newLayout(req.say("Overview"), "/city"), lists; len(doc.Districts) == 1 {
		err = req.completeLists(&page.Lists, doc.Districts[0].District)
	} else if req.can(engine.OpCaseExternal, req.user.District) {
		err = req.completeLists(&page.Lists, req.user.District)
	}
	if err != nil {
		return err
	}
	if req.dropLanguageLink(&page.layout); page.Wall {
		req.w.Header().Set("Refresh", "120")
	}
	return req.render(status, name, page)
}

func (req *request) newCityPage(doc *view.City, district string, isWall bool) (cityPage, error) {
	b := cityBuilder{req, doc, district}
	total := doc.Total()
	page := cityPage{
		Doc: doc, Chosen: b.district, Wall: isWall,
		Period: doc.Period.Title().In(req.lang), Periods: b.periods(), Trend: b.trend(),
		Total: b.wardRow(b.district, &total), Circling: b.figure(total.Circulating, b.district, "circling", ""),
		WallURL: buildURL("/city", url.Values{"district": {b.district}, "wall": {""}}),
	}
	if l := doc.Loop; l != nil {
		page.InLoop = b.figure(l.Cases, l.District, "between", l.Units[0], "and", l.Units[1])
	}
	if len(doc.Systems) > 0 || total.External != (view.SourceCount{}) {
		page.Sources = []figureRow{
			b.sourceRow(req.say("Received here"), total.Own(), "own"), b.sourceRow(doc.ListsTitle().In(req.lang), total.External, "external"),
		}
	}
	for _, text := range doc.Definitions() {
		page.Definitions = append(page.Definitions, text.In(req.lang))
	}
	if len(doc.Districts) != 1 {
		b.addWards(&page)
		return page, nil
	}
	err := b.addUnitsAndCases(&page)
	return page, err
}

func (req *request) downloadCity() error {
	params := req.r.URL.Query()
	doc, err := req.overview(params.Get("district"), report.OverviewQuery{Period: view.Period(params.Get("period")), Rows: true})
	if err != nil {
		return err
	}
	var file bytes.Buffer
	if err := render.Workbook(&file, doc, req.lang); err != nil {
		return err
	}
	req.w.Header().Set("Content-Type", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet")
	req.w.Header().Set("Content-Disposition", `attachment; filename="`+req.say("overview-")+string(doc.Period)+`.xlsx"`)
	_, _ = req.w.Write(file.Bytes()) // a failed write means that the client has gone
	return nil
}

// cityBuilder turns an overview into the parts of its page.
type cityBuilder struct {
	*request
	doc      *view.City
	district string // as the URL names it
}

// figure returns a number with the link to a list of a district's cases. filters are the names and
// values of the parameters of showCaseList.
func (b *cityBuilder) figure(n int, district string, filters ...string) figure {
	q := url.Values{}
	if b.doc.OmitsExternal {
		q.Set("own", "")
	}
	if district != "" {
		q.Set("district", district)
	}
	for pair := range slices.Chunk(filters, 2) {
		q.Set(pair[0], pair[1])
	}
	return figure{N: n, Text: groupDigits(n, b.lang), URL: buildURL("/cases", q)}
}

// groupDigits formats a count: "48.210" in Vietnamese, "48,210" in English.
func groupDigits(n int, lang i18n.Lang) string {
	digits := strconv.Itoa(n)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + i18n.T("city::,").In(lang) + digits[at:]
	}
	return digits
}

// resultRow returns the results of the period in a district, narrowed by filters.
func (b *cityBuilder) resultRow(p view.Punctuality, district string, filters ...string) figureRow {
	filters = slices.Clip(append(filters, "settled", string(b.doc.Period)))
	return figureRow{
		Settled: b.figure(p.Settled, district, filters...),
		OnTime:  b.figure(p.OnTime, district, append(filters, "on-time", "")...),
		Late:    b.figure(p.Late(), district, append(filters, "late", "")...),
	}
}

func (b *cityBuilder) wardRow(district string, n *view.DistrictCount) figureRow {
	row := b.resultRow(n.Punctuality, district)
	row.Title, row.Slowest = n.Title, n.Slowest
	row.URL = buildURL("/city", url.Values{"district": {district}, "period": {string(b.doc.Period)}})
	row.Overdue = b.figure(n.Overdue, district)
	return row
}

// sourceRow returns the figures of the source "own" or "external".
func (b *cityBuilder) sourceRow(title string, n view.SourceCount, source string) figureRow {
	row := b.resultRow(n.Punctuality, b.district, source, "")
	row.Title = title
	row.Overdue = b.figure(n.Overdue, b.district, source, "")
	return row
}

func (b *cityBuilder) unitRow(u view.UnitCount) figureRow {
	row := b.resultRow(u.Punctuality, b.doc.Districts[0].District, "by", u.Unit)
	row.Title = u.Label().In(b.lang)
	return row
}

// addWards adds the rows of several wards. Offices without cases have none.
func (b *cityBuilder) addWards(page *cityPage) {
	late := 0
	for _, id := range b.doc.FollowUp {
		ward := b.doc.District(id)
		page.FollowUp = append(page.FollowUp, b.wardRow(id, &ward))
		late += ward.Late()
	}
	for _, id := range b.doc.Praised {
		page.Praise = append(page.Praise, b.wardRow(id, new(b.doc.District(id))))
	}
	for i := range b.doc.Districts {
		if ward := &b.doc.Districts[i]; ward.Cases+ward.Children+ward.Settled+ward.Overdue > 0 && !slices.Contains(b.doc.FollowUp, ward.District) {
			page.Others = append(page.Others, b.wardRow(ward.District, ward))
		}
	}
	slices.SortStableFunc(page.Others, func(x, y figureRow) int { return compareTitles(x.Title, y.Title) })
	page.Scope = b.say("city::%d {district|districts}", len(page.FollowUp)+len(page.Others))
	if all := page.Total.Late; late > 0 && len(page.Others) > 0 {
		page.Share = b.say("That is %s of the period's %s late results.", groupDigits(late, b.lang), all.Text)
	}
}

// addUnitsAndCases adds the rows of a single ward. Except on a wall screen, its overdue cases have
// their applicants and what the user can do.
func (b *cityBuilder) addUnitsAndCases(page *cityPage) (err error) {
	ward := &b.doc.Districts[0]
	page.Scope, page.More = ward.Title, page.Total.Overdue
	overdue := b.doc.Overdue[:min(len(b.doc.Overdue), maxLateRows)]
	page.More.N -= len(overdue)
	for _, s := range b.doc.Systems {
		page.Doubts = append(page.Doubts, s.Doubts...)
	}
	if !page.Wall && len(overdue)+len(b.doc.DueToday)+len(b.doc.DueNext) > 0 {
		page.Message = render.OverviewMessage(*b.doc, b.lang)
	}
	page.Unplaced = ward.Settled
	for _, u := range b.doc.Units {
		page.Units = append(page.Units, b.unitRow(u))
		page.Unplaced = page.Unplaced - u.Settled
	}
	for _, id := range b.doc.Praised {
		page.Praise = append(page.Praise, b.unitRow(b.doc.Unit(id)))
	}
	q := engine.Query{Applicants: true, Details: true}
	listed := view.Cases{}
	for i := range overdue {
		q.IDs = append(q.IDs, overdue[i].ID)
	}
	if q.IDs != nil && !page.Wall {
		listed, err = b.client.Within(ward.District).Cases(b.ctx(), q)
	}
	for i := range overdue {
		c, details := &overdue[i], view.ListedCase{}
		if at := slices.IndexFunc(listed.Cases, func(l view.ListedCase) bool { return l.ID == c.ID }); at >= 0 {
			details = listed.Cases[at]
		}
		page.Late = append(page.Late, b.lateRow(c, &details))
	}
	return err
}

func (b *cityBuilder) lateRow(c *view.OverdueCase, details *view.ListedCase) lateRow {
	holder := deref(c.Holder) // a list may name none
	row := lateRow{
		When: view.TimeLeft(c.Calendar, c.PassedAt, b.doc.Until).In(b.lang), URL: caseURL(c.Number),
		Title: c.Heading() + ", " + cmp.Or(details.Applicant, deref(details.External).Applicant, externallist.Number(c.Number)),
		Where: holder.UnitTitle + ", " + cmp.Or(holder.OfficerName, b.say("not claimed")),
	}
	switch {
	case c.External != nil:
		who := cmp.Or(holder.Label(), c.StateTitle)
		if c.External.Origin != "" {
			who += " " + c.External.Origin
		}
		row.Where = b.say("%s; according to the lists from %s", who, c.External.System)
	case c.Inherited != nil:
		row.Where = cmp.Or(holder.OfficerName, holder.UnitTitle) + " " + c.Inherited.Message
	}
	var isRemindedToday bool
	for _, p := range c.Prompts {
		if p.Kind == casefile.Reminded {
			row.Reminder = view.Capitalise(p.Message)
			isRemindedToday = c.Calendar.DateOf(p.At) == c.Calendar.DateOf(b.doc.Until)
		}
	}
	switch title := b.say("Remind"); {
	case deref(findOption(details.Next, engine.AcceptAnswer)).Possible:
		row.Move = &moveButton{Title: b.say("Read the answer"), FormURL: row.URL}
	case isRemindedToday || !deref(findOption(details.Next, engine.Remind)).Possible:
	case c.External != nil: // it takes no words, so it needs no form
		row.Move = &moveButton{Title: title, Case: c.Number, Event: engine.Remind, From: "city"}
	default:
		row.Move = &moveButton{Title: title, FormURL: formURL(c.Number, engine.Remind)}
	}
	return row
}

// periods returns the last twelve months, four quarters and two years, and the period shown.
func (b *cityBuilder) periods() (options []periodOption) {
	add := func(p view.Period) {
		if !slices.ContainsFunc(options, func(o periodOption) bool { return o.Value == p }) {
			options = append(options, periodOption{p, view.Capitalise(p.Title().In(b.lang))})
		}
	}
	year, month, _ := b.doc.Zone.DateOf(b.doc.Until).Civil()
	for back := range time.Month(12) {
		add(view.MonthOf(calendar.DateOf(year, month-back, 1)))
	}
	for back := range time.Month(4) {
		add(view.QuarterOf(calendar.DateOf(year, month-3*back, 1)))
	}
	add(view.Period(strconv.Itoa(year)))
	add(view.Period(strconv.Itoa(year - 1)))
	add(b.doc.Period)
	return options
}

// trend returns the bars of the late results, or nil if no month has results.
func (b *cityBuilder) trend() (bars []trendBar) {
	const base, tallest, pitch = 150, 116, 70
	if !slices.ContainsFunc(b.doc.Trend, func(m view.MonthCount) bool { return m.Settled > 0 }) {
		return nil
	}
	most := max(1, slices.MaxFunc(b.doc.Trend, func(x, y view.MonthCount) int { return cmp.Compare(x.Late(), y.Late()) }).Late())
	for i, m := range b.doc.Trend {
		first, _, _ := m.Month.Dates()
		_, month, _ := first.Civil()
		height := max(2, tallest*m.Late()/most)
		bars = append(bars, trendBar{
			figure: b.figure(m.Late(), b.district, "settled", string(m.Month), "late", ""),
			Month:  i18n.Text{VI: "tháng " + strconv.Itoa(int(month)), EN: month.String()[:3]}.In(b.lang),
			Label:  b.say("%d late {result|results}, %s", m.Late(), m.Month.Title().In(b.lang)),
			X:      pitch*i + pitch/2, Y: base - height, Height: height, HasAnyResults: m.Settled > 0,
		})
	}
	return bars
}
