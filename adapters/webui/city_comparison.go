package webui

import (
	"math"
	"net/url"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// comparisonPage is the overview of several districts: how they compare, whom to follow up and to praise, and where
// the time was lost.
type comparisonPage struct {
	cityHead
	Measures []measureTab
	// Plot is nil if there is nothing to draw. NoPlot then says why.
	Plot   *funnelPlot
	NoPlot string
	Axis   string // the title of the horizontal axis
	Legend []verdictCount

	IsJudged          bool // some district has a verdict
	FollowUp, Praised folded[namedDistrict]
	Slowest           string // the sentence that names the worst bottleneck, or ""
	Bottlenecks       folded[bottleneckRow]
	Lost              folded[lostRow]
	Tiles             []tile
}

// maxLostOfSeveral is the most parties that lost time that the overview of several districts shows. A province has
// a thousand, and the workbook lists them all.
const maxLostOfSeveral = 20

// measureTab leads to the plot of one measure.
type measureTab struct {
	Title, URL string
	IsCurrent  bool
}

// verdictCount is a line of the plot's legend.
type verdictCount struct {
	Verdict report.Verdict
	Text    string
}

// namedDistrict is a district to follow up or to praise, with the figures that are the reason.
type namedDistrict struct {
	Title, URL string
	Cases      figure
	Reasons    []rowTag
}

// comparisonRow has a district's line in the table that gives the plots as text.
type comparisonRow struct {
	Title, URL string
	Cases      figure
	Measures   []comparisonCell
}

// comparisonCell is one measure of a district.
type comparisonCell struct {
	Observed, Expected string
	Verdict            rowTag
}

// measure is one of the figures by which districts are compared.
type measure struct {
	name        string // in a URL
	title, axis i18n.Text
	// describe gives the observed and the expected number in words.
	describe func(observed, expected string) i18n.Text
	of       func(*report.DistrictComparison) report.Comparison
	funnel   func(*report.Funnels) report.Funnel
}

// measures begin with lateness, which a page shows unless its URL names another.
var measures = []measure{{
	name:     "late",
	title:    i18n.T("Late in the district"),
	axis:     i18n.T("Late cases expected, for the district’s number and kinds of cases"),
	describe: func(observed, expected string) i18n.Text { return i18n.T("%s late, %s expected", observed, expected) },
	of:       func(c *report.DistrictComparison) report.Comparison { return c.Comparison },
	funnel:   func(f *report.Funnels) report.Funnel { return f.Late },
}, {
	name:  "excused",
	title: i18n.T("Excused or outside"),
	axis:  i18n.T("Late cases expected to be excused or caused outside, for the district’s number and kinds of cases"),
	describe: func(observed, expected string) i18n.Text {
		return i18n.T("%s excused or outside, %s expected", observed, expected)
	},
	of:     func(c *report.DistrictComparison) report.Comparison { return c.Excused },
	funnel: func(f *report.Funnels) report.Funnel { return f.Excused },
}, {
	name:  "refused",
	title: i18n.T("Refused or withdrawn"),
	axis:  i18n.T("Refusals and withdrawals expected, for the district’s number and kinds of cases"),
	describe: func(observed, expected string) i18n.Text {
		return i18n.T("%s refused or withdrawn, %s expected", observed, expected)
	},
	of:     func(c *report.DistrictComparison) report.Comparison { return c.Refused },
	funnel: func(f *report.Funnels) report.Funnel { return f.Refused },
}}

// comparisonPage returns the page that compares the districts. It plots the measure with the given name, or the first
// measure if the name is empty or unknown.
func (b *cityBuilder) comparisonPage(head cityHead, measureName string) comparisonPage {
	page := comparisonPage{
		cityHead:    head,
		FollowUp:    fold(b.namedDistricts(b.doc.FollowUp, report.Worse)),
		Praised:     fold(b.namedDistricts(b.doc.Praised, report.Better)),
		Bottlenecks: fold(b.bottleneckRows()),
		Lost:        fold(b.lostRows(firstN(b.doc.Lost, maxLostOfSeveral))),
		Tiles:       b.tiles(),
	}
	if len(b.doc.Bottlenecks) > 0 {
		slowest := &b.doc.Bottlenecks[0]
		page.Slowest = b.say("The worst bottleneck is «%s» (%s).", slowest.Title, slowest.ProcedureTitle)
	}

	current := max(slices.IndexFunc(measures, func(m measure) bool { return m.name == measureName }), 0)
	for i := range measures {
		query := url.Values{"period": {string(b.doc.Period)}, "measure": {measures[i].name}}
		tab := measureTab{Title: measures[i].title.In(b.lang), URL: buildURL("/city", query), IsCurrent: i == current}
		page.Measures = append(page.Measures, tab)
	}
	b.addPlot(&page, &measures[current])
	return page
}

// addPlot adds the plot of a measure, with its legend. A district without a verdict is counted but not drawn, because
// a dot outside the limits would judge it after all.
func (b *cityBuilder) addPlot(page *comparisonPage, shown *measure) {
	var judged []plotted
	counts := map[report.Verdict]int{}
	for _, district := range b.comparedDistricts() {
		comparison := shown.of(&district.Comparison)
		counts[comparison.Verdict]++
		if comparison.Verdict != report.TooFew {
			tooltip := district.Title + ": " + b.describe(shown, comparison)
			judged = append(judged, plotted{Comparison: comparison, title: district.Title, tooltip: tooltip})
		}
	}

	for _, verdict := range []report.Verdict{report.Worse, report.Watch, report.AsExpected, report.Better, report.TooFew} {
		if n := counts[verdict]; n > 0 {
			page.Legend = append(page.Legend, verdictCount{verdict, b.say("legend::%d %s", n, verdict.Title())})
		}
	}

	page.IsJudged = len(judged) > 0
	switch {
	case !page.IsJudged:
		page.NoPlot = b.say("A verdict needs 20 cases in the district, and 20 of the same procedures in the others. Try a longer period.")
	case !slices.ContainsFunc(judged, func(p plotted) bool { return p.Expected > 0 }):
		page.NoPlot = b.say("None of the districts that can be compared has such a case in this period.")
	default:
		page.Plot = newFunnelPlot(judged, shown.funnel(&b.doc.Funnels), b.decimal)
		page.Axis = shown.axis.In(b.lang)
	}
}

// comparedDistricts returns the districts that have cases to compare.
func (b *cityBuilder) comparedDistricts() (compared []*report.DistrictCount) {
	for i := range b.doc.Districts {
		if district := &b.doc.Districts[i]; district.Comparison.Cases > 0 {
			compared = append(compared, district)
		}
	}
	return compared
}

// comparedCases counts the cases on which the verdicts of a district rest.
func (b *cityBuilder) comparedCases(district *report.DistrictCount) figure {
	return b.figure(district.Comparison.Cases, district.District, engine.Query{
		Report: view.ReportFilter{ComparedIn: b.doc.Period},
	})
}

// namedDistricts describes some districts, each by the measures in which it has the given verdict. For Better, only
// lateness counts.
func (b *cityBuilder) namedDistricts(ids []string, verdict report.Verdict) (named []namedDistrict) {
	for _, id := range ids {
		district := b.doc.District(id)
		row := namedDistrict{
			Title: district.Title,
			URL:   b.districtURL(id),
			Cases: b.comparedCases(&district),
		}

		reasons := measures
		if verdict == report.Better { // refusing few cases earns no praise
			reasons = measures[:1]
		}
		for i := range reasons {
			if comparison := reasons[i].of(&district.Comparison); comparison.Verdict == verdict {
				row.Reasons = append(row.Reasons, rowTag{Text: b.describe(&reasons[i], comparison), Tone: toneOf(verdict)})
			}
		}
		named = append(named, row)
	}
	return named
}

// comparisonRows returns all measures of the compared districts. They are sorted by name, so that the table ranks
// nobody.
func (b *cityBuilder) comparisonRows() (rows []comparisonRow) {
	for _, district := range b.comparedDistricts() {
		row := comparisonRow{
			Title: district.Title,
			URL:   b.districtURL(district.District),
			Cases: b.comparedCases(district),
		}
		for i := range measures {
			comparison := measures[i].of(&district.Comparison)
			row.Measures = append(row.Measures, comparisonCell{
				Observed: b.decimal(comparison.Observed),
				Expected: b.decimal(comparison.Expected),
				Verdict:  b.verdictTag(comparison.Verdict),
			})
		}
		rows = append(rows, row)
	}

	slices.SortStableFunc(rows, func(x, y comparisonRow) int { return compareTitles(x.Title, y.Title) })
	return rows
}

func (b *cityBuilder) describe(m *measure, c report.Comparison) string {
	return m.describe(b.decimal(c.Observed), b.decimal(c.Expected)).In(b.lang)
}

// decimal formats a number of cases that may have a fraction. It has a decimal unless it is whole.
func (req *request) decimal(n float64) string {
	switch {
	case n == math.Trunc(n):
		return groupDigits(int(n), req.lang)
	case n < 0.1: // it must not read as none
		return "<" + req.decimal(0.1)
	}

	tenths := int(math.Round(10 * n))
	return groupDigits(tenths/10, req.lang) + req.say("number::.") + strconv.Itoa(tenths%10)
}

func (b *cityBuilder) verdictTag(verdict report.Verdict) rowTag {
	return rowTag{Text: verdict.Title().In(b.lang), Tone: toneOf(verdict)}
}

// toneOf returns the class that colours a verdict, or "".
func toneOf(verdict report.Verdict) string {
	switch verdict {
	case report.Worse:
		return "danger"
	case report.Watch:
		return "warning"
	case report.Better:
		return "success"
	}
	return ""
}

// maxUnfolded is how many rows of a long list show before the reader asks for the rest.
const maxUnfolded = 5

// folded is a list whose end opens on request.
type folded[Row any] struct{ First, Rest []Row }

func fold[Row any](rows []Row) folded[Row] {
	first := firstN(rows, maxUnfolded)
	return folded[Row]{First: first, Rest: rows[len(first):]}
}
