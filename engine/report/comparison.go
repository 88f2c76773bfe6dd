package report

import (
	"math"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Places are compared by indirect standardisation, as in D. Spiegelhalter, "Funnel plots for comparing
// institutional performance", Statistics in Medicine 24 (2005). The square root of a count of rare events is close to
// normal with a variance of a quarter, whatever its mean, so the limits need nothing but square roots.
const (
	// minCompared is the fewest cases on which a verdict rests, both of a place and of those that it is compared with.
	minCompared = 20
	// minPlacesForTau is the fewest places from which their ordinary variation is estimated.
	minPlacesForTau = 10

	// By chance alone, a place lies this many standard deviations to one side once in 40 times, and once in 1,000.
	unusualDeviations = 1.96
	alarmDeviations   = 3.09
)

// Verdict says whether a figure differs from what was expected by more than chance would explain.
type Verdict string

// The verdicts. The first that applies decides.
const (
	TooFew     Verdict = "too_few"     // there are under 20 comparable cases, or under 20 to compare them with
	Worse      Verdict = "worse"       // the figure is so high that chance hardly explains it
	Watch      Verdict = "watch"       // it is unusually high
	Better     Verdict = "better"      // it is unusually low
	AsExpected Verdict = "as_expected" // the difference means nothing
)

// Title returns the verdict in words.
func (v Verdict) Title() i18n.Text {
	switch v {
	case Worse:
		return i18n.T("verdict::worse")
	case Watch:
		return i18n.T("verdict::to watch")
	case Better:
		return i18n.T("verdict::better")
	case AsExpected:
		return i18n.T("verdict::as expected")
	}
	return i18n.T("verdict::too few to say")
}

// Comparison sets a figure of a district or a unit against what the others would have had with the same work.
type Comparison struct {
	Cases int `json:"cases"` // the number of cases that are compared or, for a unit, of its steps
	// Observed is how many of them the figure counts. A case or a step may count as a fraction.
	Observed float64 `json:"observed"`
	// Expected is the sum, over its procedures or steps, of its cases times the rate of the others.
	Expected float64 `json:"expected"`
	Verdict  Verdict `json:"verdict"` // whether the difference is more than chance
}

// isHigh reports whether the figure is unusually high, or higher still.
func (c Comparison) isHigh() bool { return c.Verdict == Worse || c.Verdict == Watch }

// DistrictComparison compares the late cases of a district, each less its shares that are excused, outside or another
// district's. It also compares two figures by which a district could make that one look better.
type DistrictComparison struct {
	Comparison
	Excused Comparison `json:"excused"` // the shares of late cases that are excused or belong to outside bodies
	Refused Comparison `json:"refused"` // the cases that were refused or withdrawn
}

// judge returns the verdict on a figure that rests on enough cases. tau is the ordinary variation between places.
func judge(observed, expected, tau float64) Verdict {
	root := math.Sqrt(expected)
	spread := math.Sqrt(0.25 + expected*tau*tau)

	switch {
	case math.Sqrt(observed) > root+alarmDeviations*spread:
		return Worse
	case math.Sqrt(observed) > root+unusualDeviations*spread:
		return Watch
	case math.Sqrt(observed+1) < root-unusualDeviations*spread: // one more, because the approximation is poor near zero
		return Better
	}
	return AsExpected
}

func square(x float64) float64 { return x * x }

// sample is the work of one kind that a place has done. The kind is a procedure or, for a unit, a step.
type sample struct {
	kind     stepKey
	cases    int
	observed float64
}

// compare judges some places against each other. A place has at most one sample of each kind, and no empty one. The
// comparisons are in the order of the places.
func compare(places [][]sample) []Comparison {
	var whole sample
	pooled := map[stepKey]sample{}
	for _, samples := range places {
		for _, s := range samples {
			all := pooled[s.kind]
			all.cases += s.cases
			all.observed += s.observed
			pooled[s.kind] = all
			whole.cases += s.cases
			whole.observed += s.observed
		}
	}

	comparisons := make([]Comparison, len(places))
	for i, samples := range places {
		comparisons[i] = standardise(samples, pooled, whole)
	}

	tau := estimateTau(comparisons)
	for i := range comparisons {
		if c := &comparisons[i]; c.Verdict != TooFew {
			c.Verdict = judge(c.Observed, c.Expected, tau)
		}
	}
	return comparisons
}

// standardise returns the comparison of a place, given the samples of all places together, by kind and as a whole. It
// sets no verdict but TooFew.
func standardise(samples []sample, pooled map[stepKey]sample, whole sample) (c Comparison) {
	var casesOfOthers, unmatched int
	for _, s := range samples {
		c.Cases += s.cases
		c.Observed += s.observed

		all := pooled[s.kind]
		others := all.cases - s.cases
		if others == 0 {
			unmatched += s.cases
			continue
		}
		c.Expected += float64(s.cases) * (all.observed - s.observed) / float64(others)
		casesOfOthers += others
	}

	// Work that nobody else has is held to the others' overall rate. Leaving it out would hide any failure in it.
	if others := whole.cases - c.Cases; others > 0 {
		c.Expected += float64(unmatched) * max(whole.observed-c.Observed, 0) / float64(others)
	}

	// The samples come in no order, which would otherwise show in the last digits of the sums.
	c.Observed = roundToMillionths(c.Observed)
	c.Expected = roundToMillionths(c.Expected)

	// Such work cannot make up the number, though, or a verdict could rest on a single comparable case.
	if c.Cases-unmatched < minCompared || casesOfOthers < minCompared {
		c.Verdict = TooFew
	}
	return c
}

func roundToMillionths(x float64) float64 { return math.Round(x*1e6) / 1e6 }

// estimateTau measures how much more the places that get a verdict vary than chance explains.
func estimateTau(comparisons []Comparison) float64 {
	var scores []float64
	var weights, squaredWeights float64
	for _, c := range comparisons {
		// Nothing is expected of a place if nobody has the figure in its kinds of work. It cannot vary then, and its
		// score of 0 would make the places look more alike than they are.
		if c.Verdict == TooFew || c.Expected == 0 {
			continue
		}
		scores = append(scores, 2*(math.Sqrt(c.Observed)-math.Sqrt(c.Expected)))
		weights += 4 * c.Expected
		squaredWeights += square(4 * c.Expected)
	}
	n := len(scores)
	if n < minPlacesForTau {
		return 0
	}

	// The scores are winsorised: the tenth at either end is drawn in. Otherwise the places that stand out would widen
	// the limits, and hide in them.
	slices.Sort(scores)
	lowest, highest := scores[n/10], scores[n-1-n/10]
	var squaredScores float64
	for _, score := range scores {
		squaredScores += square(min(max(score, lowest), highest))
	}

	// By chance alone the squares add up to about n-1. If they fall short of that, there is no extra variation.
	beyondChance := max(squaredScores-float64(n-1), 0)
	return math.Sqrt(beyondChance / (weights - squaredWeights/weights))
}

// judgeTrend compares a period with the rate of the time before it.
func judgeTrend(period, before sample) Verdict {
	if period.cases < minCompared || before.cases < minCompared {
		return TooFew
	}

	expected := float64(period.cases) * before.observed / float64(before.cases)
	return judge(period.observed, expected, 0)
}
