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
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// cityHead is what the overview and its full tables share: the headline and the menus. All figures count own and
// external cases together.
type cityHead struct {
	layout
	Doc      *report.City
	Dateline string
	Caveat   string // how current the figures of several districts are
	Results  string // the first sentence of the headline
	IsEmpty  bool
	Total    figureRow
	Period   string
	Periods  []periodOption
	Lists    listsPart
	Doubts   []string // about the lists

	OverviewURL, DetailsURL, ExcelURL string
}

// cityPage is the overview of one district: what was found in a period, which cases to follow up, which units to
// praise, and where the time was lost.
type cityPage struct {
	cityHead
	Tiles       []tile    // nil if the overview is empty
	Late        []caseRow // the most urgent of AllLate
	AllLate     figure
	SlowUnits   []namedUnit // those whose verdict is worse
	Praise      []namedUnit
	Lost        []lostRow
	Units       []unitRow
	Bottlenecks []bottleneckRow
}

// tile is the figure of one family of findings.
type tile struct {
	figure
	Title, Note, Tone string
}

// namedUnit is a unit that stands out, with the figure by which it does.
type namedUnit struct{ Title, Figure string }

type periodOption struct {
	Value      view.Period
	Title, URL string
}

// figure is a number of cases with the link to their list.
type figure struct {
	N         int
	Text, URL string
}

// figureRow has the figures of a ward, or of all.
type figureRow struct {
	Title, URL                               string
	Settled, OnTime, Late, Overdue, StepLate figure
}

// The most cases to follow up, and the most parties that lost time, that the overview of one district shows.
const (
	maxLateRows = 5
	maxLostRows = 3
)

// overview returns the overview of a district, or of all that the user may see for "".
func (req *request) overview(district string, q report.OverviewQuery) (report.City, error) {
	doc, err := report.For(req.client.Within(district)).Overview(req.ctx(), q)
	req.missing = doc.Missing
	req.noteDamaged(doc.Damaged)
	return doc, err
}

func (req *request) showCity() error {
	_, err := req.r.Cookie(applicantsCookie)
	return req.renderCity(http.StatusOK, req.r.URL.Query().Get("district"), listsPart{KeepsApplicants: err == nil})
}

// renderCity renders the overview of a district, or of all for "". A user who may load lists but not see the overview
// gets just the form for lists, unless they ask for a district other than their own.
func (req *request) renderCity(status int, district string, lists listsPart) error {
	params := req.r.URL.Query()
	showsDetails := params.Has("details") || lists.Notice != nil // an upload returns to the page that has the lists
	// Each page asks only for the extra that it shows: the message for the group needs the urgent cases, and the
	// tiles of the overview need the findings, which cost a read of journals.
	doc, err := req.overview(district, report.OverviewQuery{
		Period:   view.Period(params.Get("period")),
		Urgent:   showsDetails,
		Findings: !showsDetails,
	})
	mayLoad := req.can(auth.OpCaseExternal, req.user.District)
	if err != nil {
		isOwnDistrict := district == "" || district == req.user.District
		if errors.Is(err, engine.ErrDenied) && mayLoad && isOwnDistrict {
			return req.renderListsOnly(status, lists)
		}
		return err
	}

	// An overview of several districts has the lists of the user's own, if they may load them.
	head := cityHead{layout: req.newLayout(req.say("Overview"), "/city"), Lists: lists}
	if len(doc.Districts) == 1 {
		err = req.completeLists(&head.Lists, doc.Districts[0].District)
	} else if mayLoad {
		err = req.completeLists(&head.Lists, req.user.District)
	}
	if err != nil {
		return err
	}

	builder := cityBuilder{request: req, doc: &doc, district: district, showsDetails: showsDetails}
	builder.completeHead(&head)
	if showsDetails {
		return req.render(status, "city_details.html", builder.detailsPage(head))
	}
	// An empty overview has nothing to compare, so it gets the plain page, which says that there are no cases yet.
	if len(doc.Districts) > 1 && !head.IsEmpty {
		return req.render(status, "city_comparison.html", builder.comparisonPage(head, params.Get("measure")))
	}
	page, err := builder.overviewPage(head)
	if err != nil {
		return err
	}
	return req.render(status, "city.html", page)
}

// renderListsOnly renders the form that loads the lists of the user's district, without the overview.
func (req *request) renderListsOnly(status int, lists listsPart) error {
	head := cityHead{layout: req.newLayout(req.say("Overview"), "/city"), Lists: lists}
	if err := req.completeLists(&head.Lists, req.user.District); err != nil {
		return err
	}
	return req.render(status, "list.html", head)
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

// figure returns a number with the link to a list of a district's cases. filters are the names and
// values of the parameters of showCaseList.
func (b *cityBuilder) figure(n int, district string, filters ...string) figure {
	query := url.Values{}
	if b.doc.OmitsExternal { // the list must leave out what the figure does not count
		query.Set("own", "")
	}
	if district != "" {
		query.Set("district", district)
	}
	for pair := range slices.Chunk(filters, 2) {
		query.Set(pair[0], pair[1])
	}

	return figure{N: n, Text: groupDigits(n, b.lang), URL: buildURL("/cases", query)}
}

// groupDigits formats a count: "48.210" in Vietnamese, "48,210" in English.
func groupDigits(n int, lang i18n.Lang) string {
	digits := strconv.Itoa(n)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + i18n.T("thousands::,").In(lang) + digits[at:]
	}
	return digits
}

// resultRow returns the results of the period in a district, narrowed by filters.
func (b *cityBuilder) resultRow(p report.Punctuality, district string, filters ...string) figureRow {
	filters = slices.Clip(append(filters, "settled", string(b.doc.Period)))
	return figureRow{
		Settled: b.figure(p.Settled, district, filters...),
		OnTime:  b.figure(p.OnTime, district, append(filters, "on-time", "")...),
		Late:    b.figure(p.Late(), district, append(filters, "late", "")...),
	}
}

func (b *cityBuilder) districtRow(district string, count *report.DistrictCount) figureRow {
	row := b.resultRow(count.Punctuality, district)
	row.Title = count.Title
	row.URL = b.districtURL(district)
	row.Overdue = b.figure(count.ResultOverdue, district, "overdue", "")
	row.StepLate = b.figure(count.StepLate, district, "step-late", "")
	return row
}

// districtURL returns the URL of the overview of one district, for the same period.
func (b *cityBuilder) districtURL(district string) string {
	return buildURL("/city", url.Values{"district": {district}, "period": {string(b.doc.Period)}})
}

// link returns the URL of a page about the same districts, for a period.
func (b *cityBuilder) link(path string, period view.Period, withDetails bool) string {
	q := url.Values{"period": {string(period)}}
	if b.district != "" {
		q.Set("district", b.district)
	}
	if withDetails {
		q.Set("details", "")
	}
	return buildURL(path, q)
}

// completeHead adds the headline and the menus.
func (b *cityBuilder) completeHead(head *cityHead) {
	doc := b.doc
	total := doc.Total()
	head.Doc = doc
	head.Caveat = doc.Caveat().In(b.lang)
	head.Total = b.districtRow(b.district, &total)
	for _, system := range doc.Systems {
		head.Doubts = append(head.Doubts, system.Doubts...)
	}

	head.Period = view.Capitalise(doc.Period.Title().In(b.lang))
	head.Periods = b.periods()
	head.OverviewURL = b.link("/city", doc.Period, false)
	head.DetailsURL = b.link("/city", doc.Period, true)
	head.ExcelURL = b.link("/city/excel", doc.Period, false)

	scope := b.say("%d {district|districts}", len(b.districtRows()))
	if len(doc.Districts) == 1 {
		scope = doc.Districts[0].Title
	}
	head.Dateline = b.say("%s · %s · as of %s", scope, head.Period, view.FormatTime(doc.Until, doc.Zone))

	hasFindings := slices.ContainsFunc(doc.Families, func(f report.FamilyCount) bool { return f.Count() > 0 })
	// Cases and Children count own cases, so external ones show through Settled, Overdue and Systems. Behind counts the
	// entries that the figures do not include yet. A voided case may be in no figure, and still have a finding.
	hasFigures := total.Cases+total.Children+total.Settled+total.Overdue+doc.Behind+len(doc.Systems) != 0
	head.IsEmpty = !hasFindings && !hasFigures
	switch {
	case head.IsEmpty:
		head.Results = b.say("There are no cases to report on yet.")
	case total.Settled == 0:
		head.Results = b.say("In %s, no case was settled.", doc.Period.Title().In(b.lang))
	default:
		settled := b.say("%s {case|cases}", head.Total.Settled.Text)
		head.Results = b.say("%s of %s settled on time.", head.Total.OnTime.Text, settled)
	}
}

// overviewPage adds to the head the findings, the time lost, and whom to follow up and to praise. An empty overview has
// none of these, because tiles that say "Nothing found" would suggest that cases were checked.
func (b *cityBuilder) overviewPage(head cityHead) (cityPage, error) {
	page := cityPage{cityHead: head}
	if head.IsEmpty {
		return page, nil
	}

	page.Tiles = b.tiles()
	page.Lost = b.lostRows(firstN(b.doc.Lost, maxLostRows))
	page.Units = b.unitRows()
	page.Bottlenecks = b.bottleneckRows()
	page.SlowUnits = b.namedUnits(b.doc.FollowUp)
	page.Praise = b.namedUnits(b.doc.Praised)

	late := slices.Concat(b.doc.ResultOverdue, b.doc.StepLate)
	page.AllLate = b.figure(len(late), b.district, "overdue", "", "step-late", "")
	found, err := b.readCases(firstN(late, maxLateRows), engine.Query{Applicants: true, Details: true})
	if err != nil {
		return cityPage{}, err
	}
	for i := range found.Cases {
		page.Late = append(page.Late, b.followUpRow(&found.Cases[i]))
	}
	return page, nil
}

// namedUnits describes some units of the overview's only district.
func (b *cityBuilder) namedUnits(ids []string) (units []namedUnit) {
	for _, id := range ids {
		unit := b.doc.Unit(b.doc.Districts[0].District, id)
		figure := b.say("%s of %d steps over the limit", b.decimal(unit.Over), unit.Count)
		units = append(units, namedUnit{Title: unit.Label().In(b.lang), Figure: figure})
	}
	return units
}

func (b *cityBuilder) tiles() (tiles []tile) {
	for i := range b.doc.Families {
		tiles = append(tiles, b.tile(&b.doc.Families[i]))
	}
	return tiles
}

// maxTileIndicators is the most indicators that a tile names.
const maxTileIndicators = 2

func (b *cityBuilder) tile(family *report.FamilyCount) tile {
	result := tile{
		figure: b.figure(family.Count(), b.district, "family", string(family.Family), "period", string(b.doc.Period)),
		Title:  family.Family.Title().In(b.lang),
		Tone:   "warning",
	}

	// The cases that are overdue now say nothing about a period that is over.
	total := b.doc.Total()
	overdue := 0
	if b.doc.IsCurrent() {
		overdue = total.ResultOverdue
	}

	switch {
	// A family that was not looked for must not show 0. Among several districts the usual cause is the cost, and the
	// page of each district has the figure. In a single district the cause is a corrupt log.
	case family.IsOmitted:
		result.figure = figure{Text: "–", URL: b.link("/city", b.doc.Period, true)}
		result.Tone = "muted"
		result.Note = b.say("Could not be checked")
		if len(b.doc.Districts) > 1 {
			result.Note = b.say("See each district")
		}
	case result.N == 0:
		result.Tone = "success"
		result.Note = b.say("Nothing found")
	// Delay is red only if an applicant's due date was missed. Other delays, such as idle cases, stay a warning.
	case family.Family == finding.Delay && overdue+total.Late() > 0:
		result.Tone = "danger"
		result.Note = b.delayNote(overdue, total.Late(), result.N)
	case len(family.Indicators) > maxTileIndicators:
		result.Note = strings.Join(family.Indicators[:maxTileIndicators], " · ") + "…"
	default:
		result.Note = strings.Join(family.Indicators, " · ")
	}
	return result
}

// delayNote divides the delayed cases. The rest lay idle or were late requests, or are late results of another period.
func (b *cityBuilder) delayNote(overdue, settledLate, all int) string {
	var parts []string
	if overdue > 0 {
		parts = append(parts, b.say("tile::%d overdue", overdue))
	}
	if settledLate > 0 {
		parts = append(parts, b.say("tile::%d settled late", settledLate))
	}
	if rest := all - overdue - settledLate; rest > 0 {
		parts = append(parts, b.say("tile::%d other", rest))
	}
	return strings.Join(parts, ", ")
}

// followUpRow returns the row of a late case, which says who has already sent a reminder.
func (b *cityBuilder) followUpRow(c *view.ListedCase) caseRow {
	row := b.newCaseRow(c)
	row.Duty = "" // a leader needs the holder and the cause, and the card is narrow

	row.Move = b.followUpMove(c)
	if row.Move != nil && row.System != "" { // the button takes the place in which a row names its system
		row.Tags = append(row.Tags, rowTag{Text: row.System})
	}

	for _, prompt := range c.Prompts {
		if prompt.Kind == casefile.Reminded {
			row.Remark = view.Capitalise(prompt.Message)
		}
	}
	return row
}

// followUpMove returns what the user can do about a late case, or nil. It offers no second reminder on one day.
func (b *cityBuilder) followUpMove(c *view.ListedCase) *moveButton {
	isRemindedToday := slices.ContainsFunc(c.Prompts, func(p view.Prompt) bool {
		return p.Kind == casefile.Reminded && c.Calendar.DateOf(p.At) == c.Calendar.DateOf(b.doc.Until)
	})

	switch {
	case isPossible(c.Next, engine.AcceptAnswer):
		return &moveButton{Title: b.say("Read the answer"), FormURL: caseURL(c.Number)}
	case deref(c.Holder).Officer == nil && isPossible(c.Next, engine.Assign):
		return &moveButton{Title: b.say("Assign"), FormURL: formURL(c.Number, engine.Assign)}
	case isRemindedToday || !isPossible(c.Next, engine.Remind):
		return nil
	case c.External != nil: // it takes no words, so it needs no form
		return &moveButton{Title: b.say("Remind"), Case: c.Number, Event: engine.Remind, From: "city"}
	}
	return &moveButton{Title: b.say("Remind"), FormURL: formURL(c.Number, engine.Remind)}
}

// periods returns the last twelve months, four quarters and two years, and the period shown.
func (b *cityBuilder) periods() []periodOption {
	var options []periodOption
	add := func(period view.Period) {
		if slices.ContainsFunc(options, func(o periodOption) bool { return o.Value == period }) {
			return
		}
		options = append(options, periodOption{
			Value: period,
			Title: view.Capitalise(period.Title().In(b.lang)),
			URL:   b.link("/city", period, b.showsDetails),
		})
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
