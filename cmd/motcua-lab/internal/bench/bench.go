// Package bench measures the engine end to end over real stores, beside what
// the store itself allows: the ceiling. Contenders run one after the other in
// each round, in an order that turns, and a ratio is always to the ceiling of
// the same round: a machine that is busy for a while slows both.
//
// It judges nothing, and knows nothing of the command line.
//
//	report, err := bench.Run(ctx, bench.Options{Stores: []string{"sqlite"}})
package bench

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"time"
)

// Options say what is measured. The zero values are a quick form.
type Options struct {
	// Stores are "sqlite" and "postgres".
	Stores []string
	// URL is an empty PostgreSQL database, as its owner; "" starts a throw-away
	// server.
	URL string
	// Districts are the numbers of districts over which the load is spread,
	// Callers those of callers at a time.
	Districts, Callers []int
	// Time is how long one contender runs in one round; Rounds how often.
	Time   time.Duration
	Rounds int
	// Cases is how many cases the load moves, over all its districts.
	Cases int
	// History is how many entries of cases long done the journals get before
	// anything is measured.
	History int
	// City, when not 0, measures what people ask of a city with so many cases of the past:
	// Program, a motcua, serves it. Steady is how long it is then loaded while its memory
	// is watched. Then nothing else is measured that is not asked for.
	City    int
	Program string
	Steady  time.Duration
	// Pending, when not 0, measures timers: so many cases wait for an instant
	// far away while Storm others fall due at one.
	Pending, Storm int
	// Events, when not 0, measures reading: journals for findings, and a foreign
	// log of so many events.
	Events int
	// Progress, if set, is told how many steps of how many are done.
	Progress func(done, of int)
}

// Callers of the ceiling: one connection each.
const ceilingCallers = 16

func (o Options) withDefaults() Options {
	if len(o.Districts) == 0 && o.City == 0 {
		o.Districts = []int{1, 20, 200}
	}
	if len(o.Callers) == 0 {
		o.Callers = []int{1, 16, 64, 256}
	}
	o.Time, o.Rounds = cmp.Or(o.Time, time.Second), cmp.Or(o.Rounds, 3)
	o.Cases = cmp.Or(o.Cases, 9_000) // a district has 9,999 case numbers a day
	if o.Progress == nil {
		o.Progress = func(int, int) {}
	}
	return o
}

// Report is what was measured.
type Report struct {
	Machine Machine        `json:"machine"`
	Rows    []Row          `json:"rows"`
	Timers  []TimerResult  `json:"timers,omitempty"`
	Served  []ServerResult `json:"served,omitempty"`
	// Reading is null when it was not asked for.
	Reading *ReadResult `json:"reading"`
}

// Row is one contender on one store: "ceiling" or "engine".
type Row struct {
	Store     string `json:"store"`
	Contender string `json:"contender"`
	Districts int    `json:"districts"`
	Callers   int    `json:"callers"`
	// Ratio is to the ceiling of the same round: the median, with the lowest
	// and the highest.
	Ratio        float64 `json:"ratio"`
	RatioLowest  float64 `json:"ratio_lowest"`
	RatioHighest float64 `json:"ratio_highest"`
	// PerSecond are transitions acknowledged a second, likewise.
	PerSecond float64 `json:"per_second"`
	Lowest    float64 `json:"lowest"`
	Highest   float64 `json:"highest"`
	// Commits, Rows, WAL bytes and processor microseconds for one transition;
	// null where the store does not tell.
	Commits *float64 `json:"commits"`
	Rows    *float64 `json:"rows"`
	WAL     *float64 `json:"wal_bytes"`
	CPU     *float64 `json:"cpu_us"`
	// P50 and P99 are how long a caller waited, in milliseconds.
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
}

// gcPercent is GOGC as a server does well to set it: what lives is small beside
// what each command allocates. It costs some 100 MB and saves a tenth of the
// processor time.
const gcPercent = 400

// Run measures. What it makes it removes; a database of the caller's keeps the
// cases.
func Run(ctx context.Context, o Options) (Report, error) {
	o = o.withDefaults()
	r := Report{Machine: thisMachine()}
	steps := &progress{report: o.Progress, total: o.stepCount()}
	if o.Events > 0 { // first: memory that stores took is not its own
		var err error
		if r.Reading, err = measureReading(ctx, o, steps); err != nil {
			return r, fmt.Errorf("reading: %w", err)
		}
	}
	if os.Getenv("GOGC") == "" {
		defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
	}
	for _, name := range o.Stores {
		p, err := openDatabase(ctx, name, o)
		if err != nil {
			return r, err
		}
		err = measureStore(ctx, o, p, &r, steps)
		p.close()
		if err != nil {
			return r, fmt.Errorf("%s: %w", name, err)
		}
	}
	return r, nil
}

func measureStore(ctx context.Context, o Options, p database, r *Report, steps *progress) error {
	version, err := p.version(ctx)
	if err != nil {
		return err
	}
	r.Machine.Stores = append(r.Machine.Stores, p.name()+" "+version)
	for _, districts := range o.Districts {
		rows, err := compare(ctx, o, p, districts, steps)
		if err != nil {
			return err
		}
		r.Rows = append(r.Rows, rows...)
	}
	if o.Pending > 0 {
		t, err := measureTimers(ctx, o, p, steps)
		if err != nil {
			return fmt.Errorf("timers: %w", err)
		}
		r.Timers = append(r.Timers, t)
	}
	if o.City > 0 {
		s, err := measureServer(ctx, o, p, steps)
		if err != nil {
			return fmt.Errorf("serve: %w", err)
		}
		r.Served = append(r.Served, s)
	}
	return nil
}

// contender is what takes its turn in a round.
type contender struct {
	row     Row
	run     func(ctx context.Context, callers int, warm, measured time.Duration) (sample, error)
	samples []sample
}

// compare measures the ceiling and the engine over so many districts.
func compare(ctx context.Context, o Options, p database, districts int, steps *progress) ([]Row, error) {
	c, err := newFixture(ctx, o, p, districts)
	if err != nil {
		return nil, err
	}
	steps.step()
	ceil, err := p.newCeiling(ctx, c.districts)
	if err != nil {
		return nil, fmt.Errorf("ceiling: %w", err)
	}
	defer ceil.close()
	all := []*contender{{row: Row{Contender: "ceiling", Callers: ceilingCallers}, run: ceil.run}}
	for _, n := range o.Callers {
		all = append(all, &contender{row: Row{Contender: "engine", Callers: n}, run: c.run})
	}
	if err := p.vacuum(ctx); err != nil {
		return nil, err
	}
	for round := range o.Rounds {
		for i := range all {
			k := all[(i+round)%len(all)]
			l, err := p.measure(ctx, func() (sample, error) { return k.run(ctx, k.row.Callers, o.Time/4, o.Time) })
			if err != nil {
				return nil, fmt.Errorf("%s, %d callers: %w", k.row.Contender, k.row.Callers, err)
			}
			k.samples = append(k.samples, l)
			steps.step()
		}
	}
	var rows []Row
	for _, k := range all {
		k.row.Store, k.row.Districts = p.name(), districts
		rows = append(rows, k.summarise(all[0].samples))
	}
	return rows, nil
}

// summarise makes the row of a contender's rounds.
func (k *contender) summarise(ceiling []sample) Row {
	var ratios, rates, p50, p99 []float64
	for i, l := range k.samples {
		ratios = append(ratios, l.rate()/ceiling[i].rate())
		rates = append(rates, l.rate())
		p50, p99 = append(p50, l.quantile(50)), append(p99, l.quantile(99))
	}
	r := k.row
	r.Ratio, r.RatioLowest, r.RatioHighest = medianAndRange(ratios)
	r.PerSecond, r.Lowest, r.Highest = medianAndRange(rates)
	r.P50 = median(p50)
	r.P99 = median(p99)
	r.Commits = k.perTransition(func(s sample) int64 { return s.commits })
	r.Rows = k.perTransition(func(s sample) int64 { return s.rows })
	r.WAL = k.perTransition(func(s sample) int64 { return s.wal })
	r.CPU = k.perTransition(func(s sample) int64 { return s.cpu.Microseconds() })
	return r
}

// perTransition returns the median of a cost per transition, or nil if the cost is unknown for any round.
func (k *contender) perTransition(cost func(sample) int64) *float64 {
	var all []float64
	for _, s := range k.samples {
		if cost(s) <= 0 {
			return nil
		}
		all = append(all, float64(cost(s))/float64(s.total))
	}
	return new(median(all))
}

// medianAndRange is the median with the lowest and the highest.
func medianAndRange(all []float64) (median, lowest, highest float64) {
	s := slices.Sorted(slices.Values(all))
	return s[len(s)/2], s[0], s[len(s)-1]
}

// progress tells how far a run has come.
type progress struct {
	report       func(done, of int)
	count, total int
}

func (s *progress) step() {
	s.count++
	s.report(s.count, s.total)
}

func (o Options) stepCount() int {
	each := len(o.Districts) * (1 + o.Rounds*(1+len(o.Callers)))
	if o.Pending > 0 {
		each += timerSteps
	}
	if o.City > 0 {
		each += 1 + len(o.Callers)*queryCount
	}
	all := each * len(o.Stores)
	if o.Events > 0 {
		all += o.Rounds
	}
	return all
}

func median(all []float64) float64 {
	m, _, _ := medianAndRange(all)
	return m
}
