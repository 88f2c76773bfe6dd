package webui

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/report"
)

func plotOf(districts ...plotted) *funnelPlot {
	return newFunnelPlot(districts, report.Funnel{}, func(n float64) string { return fmt.Sprint(n) })
}

func plottedAs(title string, observed, expected float64, verdict report.Verdict) plotted {
	return plotted{title: title, Comparison: report.Comparison{Observed: observed, Expected: expected, Verdict: verdict}}
}

func labelTexts(labels []plotLabel) (texts []string) {
	for _, label := range labels {
		texts = append(texts, label.Text)
	}
	return texts
}

func TestAPlotOfManyDistrictsNamesOnlyThoseThatStandOut(t *testing.T) {
	districts := []plotted{plottedAs("Worse", 60, 20, report.Worse), plottedAs("Better", 10, 60, report.Better)}
	for n := 1.0; n <= 118; n++ {
		districts = append(districts, plottedAs("Ordinary", n, n, report.AsExpected))
	}

	plot := plotOf(districts...)
	for _, labels := range [][]plotLabel{plot.WideLabels, plot.NarrowLabels} {
		if got := labelTexts(labels); !slices.Equal(got, []string{"Better", "Worse"}) {
			t.Errorf("the plot names %q", got)
		}
	}
	if len(plot.Dots) != 120 {
		t.Errorf("the plot has %d dots", len(plot.Dots))
	}
}

// There is room for one name on each of the four sides of a dot.
func TestNamesInAPlotDoNotCoverEachOther(t *testing.T) {
	twins := slices.Repeat([]plotted{plottedAs("Twin", 2, 2, report.AsExpected)}, 6)
	if got := labelTexts(plotOf(twins...).WideLabels); len(got) != 4 {
		t.Errorf("six districts in one place get the names %q", got)
	}
}

func TestAMeaninglessRatioStaysInsideThePlot(t *testing.T) {
	plot := plotOf(plottedAs("One case", 1, 0.01, report.AsExpected), plottedAs("None expected", 0, 0, report.AsExpected))
	if top := plot.Dots[0]; top.Y != "0.0%" {
		t.Errorf("a hundred times the expected number stands at %s", top.Y)
	}
	if none := plot.Dots[1]; none.X != "0.0%" || none.Y != plot.Par {
		t.Errorf("a district of which nothing was expected stands at %s, %s", none.X, none.Y)
	}
}

// With 25 cases expected and τ = 0.1, the spread is √0.5. So the limits are (5 + 1.96 √0.5)² = 40.8 for watch,
// (5 + 3.09 √0.5)² = 51.6 for worse, and (5 − 1.96 √0.5)² − 1 = 12.1 for better.
func TestTheDrawnLimitsAreThoseOfTheVerdicts(t *testing.T) {
	districts := []plotted{plottedAs("A", 25, 25, report.AsExpected)}
	plot := newFunnelPlot(districts, report.Funnel{Tau: 0.1}, func(float64) string { return "" })
	scale := newPlotScale(districts)

	// heightAt reads a curve, which runs from left to right, where the district is.
	heightAt := func(curve string) float64 {
		var before, after point
		for pair := range strings.FieldsSeq(curve) {
			before = after
			if _, err := fmt.Sscanf(pair, "%f,%f", &after.x, &after.y); err != nil {
				t.Fatal(err)
			}
			if after.x >= scale.x(25) {
				break
			}
		}
		return before.y + (after.y-before.y)*(scale.x(25)-before.x)/(after.x-before.x)
	}

	for curve, cases := range map[string]float64{plot.Chance: 40.8, plot.Watch: 51.6, plot.Worse: 51.6, plot.Better: 12.1} {
		if got, want := heightAt(curve), scale.y(cases/25); math.Abs(got-want) > 0.3 {
			t.Errorf("the limit of %v cases is drawn at %.1f, want %.1f", cases, got, want)
		}
	}
}
