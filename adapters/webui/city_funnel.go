package webui

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/motcua/motcua/engine/report"
)

// funnelPlot shows each district at its expected number, and at the ratio of its observed number to that. Both axes are
// scaled by the square root, on which the limits are computed, so that one extreme district does not flatten the rest.
//
// Positions are percentages of the plot's width and height. The plot can then fill any screen, while its marks and its
// type keep their size.
type funnelPlot struct {
	// Chance and Watch are the outlines of the areas in which a district is as expected, and at worst to watch.
	Chance, Watch string
	// Worse and Better are the lines beyond which a district has those verdicts.
	Worse, Better string
	Par           string // the height at which a district has just what was expected

	Columns, Rows []plotTick
	Dots          []plotDot
	// WideLabels name as many dots as there is room for on a desktop, and NarrowLabels on a phone.
	WideLabels, NarrowLabels []plotLabel
}

// plotTick is a number on an axis.
type plotTick struct{ At, Text string }

// plotDot is the mark of a district.
type plotDot struct {
	X, Y    string
	Verdict report.Verdict
	Tooltip string
}

// plotLabel is the name of a district, on one side of its dot.
type plotLabel struct {
	plotDot
	labelSide
	Text string
}

// plotted is a district that has a verdict.
type plotted struct {
	report.Comparison
	title, tooltip string
}

func (p plotted) standsOut() bool { return p.Verdict != report.AsExpected }

// ratio returns the observed number as a multiple of the expected one. If none was expected, none was observed.
func (p plotted) ratio() float64 {
	if p.Expected == 0 {
		return 1
	}
	return p.Observed / p.Expected
}

// newFunnelPlot draws some districts within the limits of a funnel. decimal formats a number for the reader.
func newFunnelPlot(districts []plotted, funnel report.Funnel, decimal func(float64) string) *funnelPlot {
	scale := newPlotScale(districts)
	worse := scale.curve(func(expected float64) float64 { return funnel.Limits(expected).Worse })
	watch := scale.curve(func(expected float64) float64 { return funnel.Limits(expected).Watch })
	better := scale.curve(func(expected float64) float64 { return funnel.Limits(expected).Better })

	// The outline of an area goes out along its upper limit, and back along its lower one.
	back := slices.Clone(better)
	slices.Reverse(back)
	plot := &funnelPlot{
		Chance: formatPoints(slices.Concat(watch, back)),
		Watch:  formatPoints(slices.Concat(worse, back)),
		Worse:  formatPoints(worse),
		Better: formatPoints(better),
		Par:    formatPercent(scale.y(1)),
	}

	for _, expected := range spacedTicks(scale.maxExpected) {
		plot.Columns = append(plot.Columns, plotTick{formatPercent(scale.x(expected)), decimal(expected)})
	}
	for _, ratio := range spacedTicks(scale.maxRatio) {
		plot.Rows = append(plot.Rows, plotTick{formatPercent(scale.y(ratio)), "×" + decimal(ratio)})
	}

	// Those that stand out come last, so that they are drawn over the ordinary ones.
	districts = slices.Clone(districts)
	slices.SortStableFunc(districts, func(a, b plotted) int { return btoi(a.standsOut()) - btoi(b.standsOut()) })
	for _, district := range districts {
		plot.Dots = append(plot.Dots, scale.dot(district))
	}
	plot.WideLabels = scale.labels(districts, widePlot)
	plot.NarrowLabels = scale.labels(districts, narrowPlot)
	return plot
}

// point is a position in a plot, from its top left corner.
type point struct{ x, y float64 }

func formatPercent(n float64) string { return strconv.FormatFloat(n, 'f', 1, 64) + "%" }

func formatPoints(points []point) string {
	var list strings.Builder
	for _, p := range points {
		fmt.Fprintf(&list, "%.1f,%.1f ", p.x, p.y)
	}
	return list.String()
}

// plotScale has the numbers at which the axes end.
type plotScale struct{ maxExpected, maxRatio float64 }

// newPlotScale returns a scale with room for the districts, and large enough to show the shape of the funnel.
func newPlotScale(districts []plotted) plotScale {
	const margin = 1.2
	maxExpected := 5.0
	maxRatio := 4.5
	for _, district := range districts {
		maxExpected = max(maxExpected, district.Expected)
		// One case where hardly any was expected gives a huge ratio that means nothing. Such a dot stays at the top edge.
		if district.standsOut() {
			maxRatio = max(maxRatio, district.ratio())
		}
	}
	return plotScale{maxExpected: margin * maxExpected, maxRatio: margin * maxRatio}
}

func (s plotScale) x(expected float64) float64 { return 100 * math.Sqrt(expected/s.maxExpected) }

func (s plotScale) y(ratio float64) float64 { return 100 - 100*math.Sqrt(ratio/s.maxRatio) }

func (s plotScale) position(district plotted) point {
	return point{s.x(district.Expected), max(s.y(district.ratio()), 0)}
}

func (s plotScale) dot(district plotted) plotDot {
	at := s.position(district)
	return plotDot{X: formatPercent(at.x), Y: formatPercent(at.y), Verdict: district.Verdict, Tooltip: district.tooltip}
}

// curve traces a limit from left to right. It may pass above the plot, where the drawing cuts it off.
func (s plotScale) curve(limit func(expected float64) float64) []point {
	const steps = 80
	points := make([]point, steps+1)
	for i := range points {
		fraction := max(float64(i)/steps, 0.001) // there is no ratio to 0
		expected := s.maxExpected * fraction * fraction
		points[i] = point{s.x(expected), s.y(limit(expected) / expected)}
	}
	return points
}

// spacedTicks returns round numbers from 0 to the end of an axis, far enough apart to be read on a phone.
func spacedTicks(end float64) []float64 {
	const minGap = 0.11 // as a fraction of the axis
	ticks := []float64{0}
	for magnitude := 1.0; magnitude <= end; magnitude *= 10 {
		for _, tick := range []float64{magnitude, 2 * magnitude, 5 * magnitude} {
			gap := math.Sqrt(tick/end) - math.Sqrt(ticks[len(ticks)-1]/end)
			if tick <= end && gap >= minGap {
				ticks = append(ticks, tick)
			}
		}
	}
	return ticks
}

// The smallest sizes of a plot in pixels, on a desktop and on a phone. They follow style/comparison.css.
var (
	widePlot   = point{520, 400}
	narrowPlot = point{270, 280}
)

// The sizes of what a plot shows, in pixels.
const (
	dotRadius   = 5
	letterWidth = 7 // on average
	labelHeight = 14
)

// maxNamedDots is the most districts that a plot names if they are as expected.
const maxNamedDots = 12

// labelSide says where a label stands relative to its dot, with the attributes of an SVG text.
type labelSide struct {
	DX, DY float64 // to the middle of the line
	Anchor string
}

// labelSides are tried in order: right, left, above, below, and above to either side for a dot near an edge.
var labelSides = []labelSide{
	{10, 0, "start"}, {-10, 0, "end"}, {0, -15, "middle"}, {0, 15, "middle"}, {-5, -15, "start"}, {5, -15, "end"},
}

// box returns the area that a text takes on this side of a dot.
func (side labelSide) box(dot point, text string) box {
	width := float64(letterWidth * utf8.RuneCountInString(text))
	left := dot.x + side.DX
	switch side.Anchor {
	case "middle":
		left -= width / 2
	case "end":
		left -= width
	}

	top := dot.y + side.DY - labelHeight/2
	return box{left: left, top: top, right: left + width, bottom: top + labelHeight}
}

// box is a rectangle in pixels.
type box struct{ left, top, right, bottom float64 }

func (a box) overlaps(b box) bool {
	return max(a.left, b.left) < min(a.right, b.right) && max(a.top, b.top) < min(a.bottom, b.bottom)
}

func (a box) fitsIn(size point) bool {
	return min(a.left, a.top) >= 0 && a.right <= size.x && a.bottom <= size.y
}

// labels names the districts in a plot of a size, from the last to the first. It leaves out a name that would leave the
// plot or cover a dot or another name. Among more than maxNamedDots districts, it names only those that stand out.
func (s plotScale) labels(districts []plotted, size point) (labels []plotLabel) {
	centres := make([]point, len(districts))
	taken := make([]box, len(districts))
	for i, district := range districts {
		at := s.position(district)
		x, y := at.x*size.x/100, at.y*size.y/100
		centres[i] = point{x, y}
		taken[i] = box{left: x - dotRadius, top: y - dotRadius, right: x + dotRadius, bottom: y + dotRadius}
	}

	// newFunnelPlot has put the districts that stand out last, so going backwards places their names first.
	for i, district := range slices.Backward(districts) {
		if !district.standsOut() && len(districts) > maxNamedDots {
			continue
		}
		for _, side := range labelSides {
			area := side.box(centres[i], district.title)
			if area.fitsIn(size) && !slices.ContainsFunc(taken, area.overlaps) {
				labels = append(labels, plotLabel{plotDot: s.dot(district), labelSide: side, Text: district.title})
				taken = append(taken, area)
				break
			}
		}
	}
	return labels
}
