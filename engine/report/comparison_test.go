package report

import (
	"math"
	"math/rand/v2"
	"testing"
	"unique"
)

// casesOf returns the sample of a procedure.
func casesOf(procedure string, cases int, late float64) sample {
	return sample{kind: unique.Make(stepName{procedure: procedure}), cases: cases, observed: late}
}

func isNear(got, want float64) bool { return math.Abs(got-want) < 0.005 }

func TestVerdictsOnDistricts(t *testing.T) {
	// Of 160 permits 40 were late. The first ward expects 36 × 37/124, at the rate of the others.
	places := [][]sample{
		{casesOf("permit", 36, 3)},
		{casesOf("permit", 36, 0)},
		{casesOf("permit", 36, 16)},
		{casesOf("permit", 36, 21)},
		{casesOf("permit", 16, 0)},
		{casesOf("grant", 50, 50), casesOf("licence", 1, 0)},
		{casesOf("grant", 10, 0), casesOf("licence", 9, 0)},
		nil,
		{casesOf("burial", 23, 23)},
	}
	want := []Comparison{
		{36, 3, 10.741935, Better},
		{36, 0, 11.612903, Better},
		{36, 16, 6.967742, Watch},
		{36, 21, 5.516129, Worse},
		{16, 0, 4.444444, TooFew},
		{51, 50, 0, TooFew}, // the others have 19 cases of its procedures
		{19, 0, 10, TooFew},
		{0, 0, 0, TooFew},
		{23, 23, 9, TooFew}, // nobody else has burials, and 90 of the other 230 cases were late
	}

	got := compare(places)
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("place %d: got %+v, want %+v", i, got[i], want[i])
		}
	}
}

func TestAVerdictNeedsTwentyCasesOfKindsThatOthersHave(t *testing.T) {
	for births, want := range map[int]Verdict{19: TooFew, 20: AsExpected} {
		got := compare([][]sample{
			{casesOf("birth", births, 1), casesOf("opinion", 30, 0)},
			{casesOf("birth", 100, 2)},
		})
		if got[0].Verdict != want {
			t.Errorf("with %d births: got %s, want %s", births, got[0].Verdict, want)
		}
	}
}

// The first ward has the lower rate in both procedures, but the higher one in all: 27.5 % against 9.2 %.
func TestAWardWithHarderWorkIsNotWorse(t *testing.T) {
	got := compare([][]sample{
		{casesOf("land", 900, 270), casesOf("birth", 100, 1)},
		{casesOf("land", 100, 40), casesOf("birth", 900, 49)},
	})

	if c := got[0]; !isNear(c.Expected, 360+49.0/9) || c.Observed != 271 || c.Verdict != Better {
		t.Errorf("the ward with the land cases: %+v", c)
	}
	if c := got[1]; !isNear(c.Expected, 30+9) || c.Observed != 89 || c.Verdict != Worse {
		t.Errorf("the ward with the births: %+v", c)
	}
}

func TestTauIgnoresThePlacesThatStandOut(t *testing.T) {
	// Each place expects 25, so its weight is 100. The scores are -10, 10, and four each of -2 and 2. The first two are
	// drawn in, which makes the sum of squares 40, and τ² = (40 − 9) / (1000 − 100).
	var places []Comparison
	for _, observed := range []float64{0, 100, 16, 16, 16, 16, 36, 36, 36, 36} {
		places = append(places, Comparison{Observed: observed, Expected: 25})
	}
	ignored := []Comparison{{Observed: 9, Expected: 1, Verdict: TooFew}, {Expected: 0}}

	if tau := estimateTau(append(ignored, places...)); !isNear(900*tau*tau, 31) {
		t.Errorf("ten places have a tau of %v", tau)
	}
	if tau := estimateTau(append(ignored, places[1:]...)); tau != 0 {
		t.Errorf("nine places have a tau of %v", tau)
	}
}

// The spread is √(0.25 + 1.44) = 1.3, so the limits are 7.452² − 1, 12.548² and 14.017².
func TestOrdinaryVariationWidensTheLimits(t *testing.T) {
	for observed, want := range map[float64]Verdict{54: Better, 55: AsExpected, 157: AsExpected, 196: Watch, 197: Worse} {
		if got := judge(observed, 100, 0.12); got != want {
			t.Errorf("%v: got %s, want %s", observed, got, want)
		}
	}
}

func TestTheTrendOfAStep(t *testing.T) {
	before := sample{cases: 200, observed: 50} // so 36 cases expect 9
	for observed, want := range map[float64]Verdict{3: Better, 4: AsExpected, 15: AsExpected, 20: Watch, 21: Worse} {
		if got := judgeTrend(sample{cases: 36, observed: observed}, before); got != want {
			t.Errorf("%v of 36: got %s, want %s", observed, got, want)
		}
	}

	few := sample{cases: 19, observed: 19}
	if now, then := judgeTrend(few, before), judgeTrend(before, few); now != TooFew || then != TooFew {
		t.Errorf("with 19 cases in the period: %s; with 19 before it: %s", now, then)
	}
}

// simulatedCity has 120 wards whose cases are late equally often, but for random swings. Their sizes are log-normal.
type simulatedCity struct {
	random *rand.Rand
	months int     // the length of a period
	swing  float64 // the standard deviation of a ward's rate in a period, relative to the usual one
	// firstWardFactor multiplies the rate of the first ward, which has the median size.
	firstWardFactor float64
}

// period returns the verdicts of one period.
func (c simulatedCity) period() []Comparison {
	const wards, medianCases, spreadOfSizes, usualRate = 120, 400, 0.8, 0.03

	places := make([][]sample, wards)
	for i := range places {
		cases := c.months * int(medianCases*math.Exp(spreadOfSizes*c.random.NormFloat64()))
		rate := usualRate * c.drawSwing()
		if i == 0 {
			cases = c.months * medianCases
			rate *= c.firstWardFactor
		}
		places[i] = []sample{casesOf("permit", cases, c.lateAmong(cases, rate))}
	}

	verdicts := compare(places)
	return verdicts
}

// drawSwing draws a factor whose mean is 1 from a gamma distribution, which is the usual model of rates that vary.
func (c simulatedCity) drawSwing() (factor float64) {
	if c.swing == 0 {
		return 1
	}

	shape := math.Round(1 / square(c.swing))
	for range int(shape) {
		factor += c.random.ExpFloat64() / shape
	}
	return factor
}

// lateAmong draws how many of some cases are late. It skips from one late case to the next.
func (c simulatedCity) lateAmong(cases int, rate float64) (late float64) {
	skip := func() int { return int(c.random.ExpFloat64() / -math.Log1p(-rate)) }
	for next := skip(); next < cases; next += 1 + skip() {
		late++
	}
	return late
}

// Among equal wards, false verdicts stay well below the nominal 1 and 25 in 1,000. The guide to reports quotes the rates.
func TestFalseVerdictsAreRare(t *testing.T) {
	const periods = 1000
	for _, c := range []struct {
		swing         float64
		worse, better [2]float64 // in 1,000 verdicts
	}{
		{swing: 0, worse: [2]float64{0, 0.5}, better: [2]float64{7, 15}},
		{swing: 0.3, worse: [2]float64{3.5, 6.5}, better: [2]float64{30, 44}},
	} {
		city := simulatedCity{random: rand.New(rand.NewPCG(76, 1)), months: 1, swing: c.swing, firstWardFactor: 1}
		perThousand := map[Verdict]float64{}
		for range periods {
			wards := city.period()
			for _, ward := range wards {
				perThousand[ward.Verdict] += 1000 / float64(periods*len(wards))
			}
		}

		t.Logf("swings of %v: %.1f worse and %.1f better", c.swing, perThousand[Worse], perThousand[Better])
		if !isWithin(perThousand[Worse], c.worse) || !isWithin(perThousand[Better], c.better) {
			t.Errorf("want %v worse and %v better", c.worse, c.better)
		}
	}
}

func TestAWardThatIsLateTwiceAsOftenIsFound(t *testing.T) {
	const periods = 1000
	for months, want := range map[int][2]float64{1: {37, 47}, 3: {95, 99}} {
		city := simulatedCity{random: rand.New(rand.NewPCG(76, 2)), months: months, firstWardFactor: 2}
		var percent float64
		for range periods {
			if city.period()[0].Verdict == Worse {
				percent += 100.0 / periods
			}
		}

		t.Logf("worse in %.1f %% of the periods of %d months", percent, months)
		if !isWithin(percent, want) {
			t.Errorf("want %v", want)
		}
	}
}

func isWithin(x float64, bounds [2]float64) bool { return bounds[0] <= x && x <= bounds[1] }
