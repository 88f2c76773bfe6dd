package webui

import (
	"bytes"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// cityHead is what the meeting, the comparison and its full tables share: the headline and the menus.
type cityHead struct {
	layout
	Doc      *report.City
	Dateline string
	Caveat   string // how current the figures of several districts are
	IsEmpty  bool
	Total    figureRow
	Missed   figure // the cases of a single district that missed their due date in the period
	Period   string
	Periods  []periodOption

	OverviewURL, ExcelURL string
	MessageURL            string // "" unless the overview is of one district
	DetailsURL            string // "" unless it is of several
}

// tile is the figure of one family of findings.
type tile struct {
	figure
	Title, Note, Tone string
	Parts             []figure // they precede Note, and count some of the cases
}

type periodOption struct {
	Value      view.Period
	Title, URL string
}

// figure is a number of cases with the link to their list, if they have one.
type figure struct {
	N         int
	Text, URL string
}

// figureRow has the figures of a ward, or of all.
type figureRow struct {
	Title, URL                               string
	Settled, OnTime, Late, Overdue, StepLate figure
}

// overview returns the overview of a district, or of all that the user may see for "".
func (req *request) overview(district string, q report.OverviewQuery) (report.City, error) {
	doc, err := report.For(req.client.Within(district)).Overview(req.ctx(), q)
	req.missing = doc.Missing
	req.noteDamaged(doc.Damaged)
	return doc, err
}

// showCity renders the overview of the district that the URL names, or else of all.
func (req *request) showCity() error {
	params := req.r.URL.Query()
	district := params.Get("district")
	doc, err := req.openingOverview(district, report.OverviewQuery{
		Period:   view.Period(params.Get("period")),
		Urgent:   params.Has("message"), // only the message for the group needs the urgent cases
		Findings: true,                  // the full tables show none, but must know whether the period is empty
	})
	if err != nil {
		return err
	}

	head := cityHead{layout: req.newLayout(req.say("Overview"), "/city")}
	isOfSeveral := len(doc.Districts) > 1
	builder := cityBuilder{request: req, doc: &doc, district: district, showsDetails: isOfSeveral && params.Has("details")}
	builder.completeHead(&head)
	if builder.showsDetails {
		return req.render(http.StatusOK, "city_details.html", builder.detailsPage(head))
	}
	// An empty overview has nothing to compare, so it gets the meeting's page, which says that there are no cases yet.
	if isOfSeveral && !head.IsEmpty {
		return req.render(http.StatusOK, "city_comparison.html", builder.comparisonPage(head, params.Get("measure")))
	}

	page, err := builder.meetingPage(head, params.Has("message"))
	if err != nil {
		return err
	}
	return req.render(http.StatusOK, "meeting.html", page)
}

// openingOverview is overview with the page's default period: this week for one district, and this month for several.
func (req *request) openingOverview(district string, query report.OverviewQuery) (report.City, error) {
	if query.Period != "" {
		return req.overview(district, query)
	}

	// Only the overview knows on how many districts the user may report. It refuses a week for several before it counts
	// anything.
	weekly := query
	weekly.Period = view.WeekOf(req.cal.DateOf(req.now))
	doc, err := req.overview(district, weekly)
	if errors.Is(err, engine.ErrInvalid) {
		return req.overview(district, query)
	}
	return doc, err
}

// downloadCity sends the overview as an Excel workbook.
func (req *request) downloadCity() error {
	params := req.r.URL.Query()
	query := report.OverviewQuery{Period: view.Period(params.Get("period")), Rows: true}
	doc, err := req.overview(params.Get("district"), query)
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
	doc          *report.City
	district     string // as the URL names it
	showsDetails bool
}

// figure returns a number with the link to the cases that a query selects in a district.
func (b *cityBuilder) figure(n int, district string, query engine.Query) figure {
	return figure{N: n, Text: groupDigits(n, b.lang), URL: casesURL(district, query)}
}

// inCases ends a text that counts steps or findings with the number of their cases, if that is another. A link with the
// text then tells how long its list is.
func (req *request) inCases(text string, count, cases int) string {
	if count == cases {
		return text
	}
	return req.say("%[2]s in %[1]d {case|cases}", cases, text)
}

// groupDigits formats a count: "48.210" in Vietnamese, "48,210" in English.
func groupDigits(n int, lang i18n.Lang) string {
	digits := strconv.Itoa(n)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + i18n.T("thousands::,").In(lang) + digits[at:]
	}
	return digits
}

// resultRow returns the results of the period among the cases that a query selects in a district.
func (b *cityBuilder) resultRow(p report.Punctuality, district string, query engine.Query) figureRow {
	query.Report.Settled = b.doc.Period
	onTime := query
	onTime.Report.OnTime = true
	late := query
	late.Report.Late = true

	return figureRow{
		Settled: b.figure(p.Settled, district, query),
		OnTime:  b.figure(p.OnTime, district, onTime),
		Late:    b.figure(p.Late(), district, late),
	}
}

func (b *cityBuilder) districtRow(district string, count *report.DistrictCount) figureRow {
	row := b.resultRow(count.Punctuality, district, engine.Query{})
	row.Title = count.Title
	row.URL = b.districtURL(district)
	row.Overdue = b.figure(count.ResultOverdue, district, engine.Query{ResultOverdue: true})
	row.StepLate = b.figure(count.StepLate, district, engine.Query{Report: view.ReportFilter{StepLate: true}})
	return row
}

// districtURL returns the URL of the overview of one district, for the same period.
func (b *cityBuilder) districtURL(district string) string {
	return buildURL("/city", url.Values{"district": {district}, "period": {string(b.doc.Period)}})
}

// link returns the URL of a page about the same districts, for a period. flags are parameters without a value.
func (b *cityBuilder) link(path string, period view.Period, flags ...string) string {
	query := url.Values{"period": {string(period)}}
	if b.district != "" {
		query.Set("district", b.district)
	}
	for _, flag := range flags {
		query.Set(flag, "")
	}
	return buildURL(path, query)
}

// completeHead adds the headline and the menus.
func (b *cityBuilder) completeHead(head *cityHead) {
	doc := b.doc
	total := doc.Total()
	head.Doc = doc
	head.Caveat = doc.Caveat().In(b.lang)
	head.Total = b.districtRow(b.district, &total)

	head.Period = view.Capitalise(doc.Period.Title().In(b.lang))
	head.Periods = b.periods()
	head.Dateline = b.dateline()

	head.OverviewURL = b.link("/city", doc.Period)
	head.ExcelURL = b.link("/city/excel", doc.Period)
	if len(doc.Districts) == 1 {
		head.MessageURL = b.link("/city", doc.Period, "message")
	} else {
		head.DetailsURL = b.link("/city", doc.Period, "details")
	}

	hasFindings := slices.ContainsFunc(doc.Families, func(f report.FamilyCount) bool { return f.Count() > 0 })
	// Behind counts the entries that the figures do not include yet. A voided case may be in no figure, and still have
	// a finding.
	hasFigures := total.Cases+total.Children+total.Settled+total.AnyOverdue+doc.Behind != 0
	head.IsEmpty = !hasFindings && !hasFigures
	head.Missed = b.figure(doc.InPeriod.Missed, b.district, engine.Query{
		Report: view.ReportFilter{MissedIn: doc.Period},
	})
}

// dateline says of which districts, period and time the overview is.
func (b *cityBuilder) dateline() string {
	scope := b.say("%d {district|districts}", len(b.districtRows()))
	if len(b.doc.Districts) == 1 {
		scope = b.doc.Districts[0].Title
	}

	period := view.Capitalise(b.doc.Period.Title().In(b.lang))
	if b.doc.Period.IsWeekly() { // few people know a week by its number
		first, last, _ := b.doc.Period.Dates()
		period = b.say("%s, %s to %s", period, view.ShortDate(first), view.ShortDate(last))
	}
	return b.say("%s · %s · as of %s", scope, period, view.FormatTime(b.doc.Until, b.doc.Zone))
}

// definitions says what the figures count.
func (b *cityBuilder) definitions() (texts []string) {
	for _, text := range b.doc.Definitions() {
		texts = append(texts, text.In(b.lang))
	}
	return texts
}

func (b *cityBuilder) tiles() (tiles []tile) {
	for i := range b.doc.Families {
		tiles = append(tiles, b.tile(&b.doc.Families[i]))
	}
	return tiles
}

// maxTileIndicators is the most indicators that a tile names.
const maxTileIndicators = 2

// tile returns the figure of a family of findings, with its colour and a note on what was found.
func (b *cityBuilder) tile(family *report.FamilyCount) tile {
	result := tile{
		figure: b.figure(family.Count(), b.district, engine.Query{
			Report: view.ReportFilter{FoundIn: b.doc.Period, Family: string(family.Family)},
		}),
		Title: family.Family.Title().In(b.lang),
		Tone:  "warning",
	}

	if family.Family == finding.OfficeHabits { // it counts units, so there is no list of cases to link to
		result.URL = ""
	}

	// The cases that are overdue now say nothing about a period that is over.
	total := b.doc.Total()
	overdue := 0
	if b.doc.IsCurrent() {
		overdue = total.ResultOverdue
	}

	switch {
	// A family that was not looked for must not show 0. Habits cost too much to find in many districts at once, but the
	// page of a single district looks for them.
	case family.IsOmitted:
		result.figure = figure{Text: "–"}
		result.Tone = "muted"
		result.Note = b.say("See each district")
	case result.N == 0:
		result.Tone = "success"
		result.Note = b.say("Nothing found")
	// Delay is red only if an applicant's due date was missed. Other delays, such as idle cases, stay a warning.
	case family.Family == finding.Delay && overdue+total.Late() > 0:
		result.Tone = "danger"
		result.Parts = b.delayParts(overdue, total.Late())
		// The family counts further cases, such as those that lay idle.
		if result.N > overdue+total.Late() {
			result.Note = b.say("tile::and others")
		}
	case len(family.Indicators) > maxTileIndicators:
		result.Note = strings.Join(family.Indicators[:maxTileIndicators], " · ") + "…"
	default:
		result.Note = strings.Join(family.Indicators, " · ")
	}
	return result
}

// delayParts counts the delayed cases that are overdue and those that were settled late, if there are any.
func (b *cityBuilder) delayParts(overdue, settledLate int) []figure {
	now := b.figure(overdue, b.district, engine.Query{ResultOverdue: true})
	now.Text = b.say("tile::%d overdue", overdue)
	settled := b.figure(settledLate, b.district, engine.Query{
		Report: view.ReportFilter{Settled: b.doc.Period, Late: true},
	})
	settled.Text = b.say("tile::%d settled late", settledLate)
	return slices.DeleteFunc([]figure{now, settled}, func(part figure) bool { return part.N == 0 })
}

// periods returns the last twelve months, four quarters and two years, and the period shown. For one district, the
// weeks of its charts come first. An overview of several districts cannot be had by the week.
func (b *cityBuilder) periods() []periodOption {
	var flags []string
	if b.showsDetails { // a reader of the full tables stays on them when choosing another period
		flags = []string{"details"}
	}

	var options []periodOption
	add := func(period view.Period) {
		// The period shown is added last, and is usually in the menu already.
		if slices.ContainsFunc(options, func(o periodOption) bool { return o.Value == period }) {
			return
		}
		options = append(options, periodOption{
			Value: period,
			Title: view.Capitalise(period.Title().In(b.lang)),
			URL:   b.link("/city", period, flags...),
		})
	}

	today := b.doc.Zone.DateOf(b.doc.Until)
	if len(b.doc.Districts) == 1 {
		charted := view.WeeksUntil(today, chartWeeks)
		for _, week := range slices.Backward(charted.Weeks()) {
			add(week)
		}
		add(charted)
	}

	year, month, _ := today.Civil()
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
