package report

import (
	"math"
	"math/rand/v2"
	"testing"
	"unique"

	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/view"
)

// casesOf returns the sample of a procedure.
func casesOf(procedure string, cases int, late float64) sample {
	return sample{kind: unique.Make(stepName{procedure: procedure}), cases: cases, observed: late}
}

func isNear(got, want float64) bool { return math.Abs(got-want) < 0.005 }

func TestVerdictsOnDistricts(t *testing.T) {
	// A quarter of the 160 cases were late, so 36 cases expect 9, whose root is 3. With a spread of a half, the roots of
	// the limits are 2.02, 3.98 and 4.545.
	places := [][]sample{
		{casesOf("permit", 36, 3)},
		{casesOf("permit", 36, 0)},
		{casesOf("permit", 36, 16)},
		{casesOf("permit", 36, 21)},
		{casesOf("permit", 16, 0)},
		{casesOf("grant", 50, 50), casesOf("licence", 1, 0)},
		{casesOf("grant", 10, 0), casesOf("licence", 9, 0)},
		nil,
	}
	want := []Comparison{
		{36, 3, 9, Better},
		{36, 0, 9, Better},
		{36, 16, 9, Watch},
		{36, 21, 9, Worse},
		{16, 0, 4, TooFew},
		{51, 50, 41.666667, TooFew}, // the others have 19 cases of its procedures
		{19, 0, 8.333333, TooFew},
		{0, 0, 0, TooFew},
	}

	got, funnel := compare(places)
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("place %d: got %+v, want %+v", i, got[i], want[i])
		}
	}
	if funnel.Tau != 0 {
		t.Errorf("four districts have a tau of %v", funnel.Tau)
	}
}

// A recount has changed the shares of a case that the totals did not have yet.
func TestAChangeWithoutItsCaseIsNotCompared(t *testing.T) {
	key := figureKey{Step: unique.Make(stepName{procedure: "permit"}), Party: nobody}
	change := figureLine{Key: key, Amounts: account.Amounts{Over: -account.Whole / 4, Excused: account.Whole / 4}}
	figures := figureSums{{"ward", "2026-03"}: {{change}}}

	got, _ := compare(sumPeriod(figures, []string{"ward"}, []view.Period{"2026-03"}).late)
	if want := (Comparison{Verdict: TooFew}); got[0] != want {
		t.Errorf("got %+v, want %+v", got[0], want)
	}
}

// The first ward has the lower rate in both procedures, but the higher one in all: 27.5 % against 9.2 %.
func TestAWardWithHarderWorkIsNotWorse(t *testing.T) {
	got, _ := compare([][]sample{
		{casesOf("land", 900, 270), casesOf("birth", 100, 1)},
		{casesOf("land", 100, 40), casesOf("birth", 900, 49)},
	})

	// The rates of both together are 31 % and 5 %.
	if c := got[0]; !isNear(c.Expected, 279+5) || c.Observed != 271 || c.Verdict != AsExpected {
		t.Errorf("the ward with the land cases: %+v", c)
	}
	if c := got[1]; !isNear(c.Expected, 31+45) || c.Observed != 89 || c.Verdict != AsExpected {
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

func TestTheLimitsOfAFunnel(t *testing.T) {
	for _, c := range []struct {
		tau, expected float64
		want          Limits
	}{
		{0, 9, Limits{2.02*2.02 - 1, 3.98 * 3.98, 4.545 * 4.545}},
		{0, 0, Limits{0, 0.98 * 0.98, 1.545 * 1.545}},
		{0, 2.25, Limits{0, 2.48 * 2.48, 3.045 * 3.045}},
		{0.12, 100, Limits{7.452*7.452 - 1, 12.548 * 12.548, 14.017 * 14.017}}, // the spread is √(0.25 + 1.44) = 1.3
	} {
		got := Funnel{Tau: c.tau}.Limits(c.expected)
		if !isNear(got.Better, c.want.Better) || !isNear(got.Watch, c.want.Watch) || !isNear(got.Worse, c.want.Worse) {
			t.Errorf("tau %v, %v expected: got %+v, want %+v", c.tau, c.expected, got, c.want)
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

	verdicts, _ := compare(places)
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
