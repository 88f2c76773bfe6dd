// Package bench measures the engine end to end on real databases, and compares it with the ceiling: the rate at which
// the database itself writes the same rows. The contenders take turns in a rotating order, and each ratio uses the
// ceiling of the same round, so a temporarily busy machine slows both.
//
// The package passes no judgement on the results and knows nothing about the command line.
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

// Options select what is measured. Zero values select defaults.
type Options struct {
	// Stores are "sqlite" and "postgres".
	Stores []string
	// URL is the owner's address of an empty PostgreSQL database. If it is "", a temporary server is started.
	URL string
	// Districts and Callers list the numbers of districts and of concurrent callers to measure.
	Districts, Callers []int
	// Time is how long each contender runs in each of the Rounds.
	Time   time.Duration
	Rounds int
	// Cases is the number of cases that the load moves, over all districts.
	Cases int
	// History is the number of entries of ended cases that are written first.
	History int
	// City, if not 0, is the number of past cases in a city that Program, a motcua binary, serves.
	// With City, Districts has no default.
	City    int
	Program string
	// Wards, if not 0, is the number of wards on which Program is started; see CountryResult. With Wards, Districts has
	// no default.
	Wards int
	// Pending, if not 0, turns the timer benchmark on; see TimerResult.
	Pending, Storm int
	// Audit, if not 0, is the number of entries of a ward that is audited, and Sealed the length at which it is
	// then sealed; see AuditResult. With Audit, Districts has no default.
	Audit, Checkpointed int
	// Subscriber measures a subscription; see SubscriberResult. With Subscriber, Districts has no default.
	Subscriber bool
	// Life, if not 0, is the number of weeks for which the sample city is simulated on PostgreSQL; see LifeResult. It
	// must be at least 2, and nothing else is then measured.
	Life int
	// Years, if not 0, is the length of a ward's history, at Cases a year, that Program serves beside one of a quarter;
	// see YearsResult. It needs two temporary PostgreSQL servers, so URL must be "". Nothing else is then measured.
	Years int
	// Progress, if set, is called after each step.
	Progress func(done, of int)
}

// ceilingCallers is the number of callers of the ceiling. On PostgreSQL each has its own connection.
const ceilingCallers = 16

func (o Options) withDefaults() Options {
	hasOtherBenchmark := o.City != 0 || o.Wards != 0 || o.Audit != 0 || o.Subscriber
	if len(o.Districts) == 0 && !hasOtherBenchmark {
		o.Districts = []int{1, 20, 200}
	}
	if len(o.Callers) == 0 {
		o.Callers = []int{1, 16, 64, 256}
	}

	o.Time = cmp.Or(o.Time, time.Second)
	o.Rounds = cmp.Or(o.Rounds, 3)
	o.Cases = cmp.Or(o.Cases, 9_000) // a district has 9,999 case numbers a day
	if o.Progress == nil {
		o.Progress = func(int, int) {}
	}
	return o
}

// Report holds all results.
type Report struct {
	Machine     Machine            `json:"machine"`
	Rows        []Row              `json:"rows"`
	Timers      []TimerResult      `json:"timers,omitempty"`
	Served      []ServerResult     `json:"served,omitempty"`
	Audits      []AuditResult      `json:"audits,omitempty"`
	Country     []CountryResult    `json:"country,omitempty"`
	Subscribers []SubscriberResult `json:"subscribers,omitempty"`
	Life        *LifeResult        `json:"life,omitempty"`
	Years       *YearsResult       `json:"years,omitempty"`
}

// Row is the result of one contender on one store: "ceiling", "engine", or "in-tx", which is the engine with a row of
// the program in each move's transaction.
type Row struct {
	Store     string `json:"store"`
	Contender string `json:"contender"`
	Districts int    `json:"districts"`
	Callers   int    `json:"callers"`
	// Ratio is the rate relative to the ceiling of the same round: the median, lowest and highest of the rounds.
	Ratio        float64 `json:"ratio"`
	RatioLowest  float64 `json:"ratio_lowest"`
	RatioHighest float64 `json:"ratio_highest"`
	// PerSecond is the number of acknowledged transitions per second: the median, lowest and highest. Except for the
	// ceiling, it includes the time for their summaries.
	PerSecond float64 `json:"per_second"`
	Lowest    float64 `json:"lowest"`
	Highest   float64 `json:"highest"`
	// Commits, Rows, WAL and CPU are costs per transition. They are null if the store does not report them.
	Commits *float64 `json:"commits"`
	Rows    *float64 `json:"rows"`
	WAL     *float64 `json:"wal_bytes"`
	CPU     *float64 `json:"cpu_us"`
	// SummaryWAL and SummaryCPU are the costs of a summary. In real work each transition gets one, because the next
	// comes much later. HOT is the share of the updates of cases that PostgreSQL made without writing to an index.
	SummaryWAL *float64 `json:"summary_wal_bytes"`
	SummaryCPU *float64 `json:"summary_cpu_us"`
	HOT        *float64 `json:"hot"`
	// P50 and P99 are latencies in milliseconds.
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
}

// gcPercent is the GOGC that suits a server, whose live heap is small compared with what commands allocate. It costs
// about 100 MB and saves a tenth of the CPU time.
const gcPercent = 400

// Run runs the benchmarks. It removes the databases that it creates; a database at Options.URL keeps the cases.
func Run(ctx context.Context, opts Options) (Report, error) {
	opts = opts.withDefaults()
	report := Report{Machine: thisMachine()}
	// A GOGC that the user has set wins, so that other settings can be measured.
	if os.Getenv("GOGC") == "" {
		previous := debug.SetGCPercent(gcPercent)
		defer debug.SetGCPercent(previous)
	}

	// These two need PostgreSQL with a virtual clock, so each runs alone, whatever else the options ask for.
	if opts.Years > 0 {
		if err := measureYears(ctx, opts, &report); err != nil {
			return Report{}, err
		}
		return report, nil
	}
	if opts.Life > 0 {
		if err := measureLife(ctx, opts, &report); err != nil {
			return Report{}, err
		}
		return report, nil
	}

	steps := &progress{report: opts.Progress, total: opts.stepCount()}
	for _, name := range opts.Stores {
		db, err := openDatabase(ctx, name, opts)
		if err != nil {
			return Report{}, err
		}
		err = measureStore(ctx, opts, db, &report, steps)
		db.close()
		if err != nil {
			return Report{}, fmt.Errorf("%s: %w", name, err)
		}
	}
	return report, nil
}

// measureStore runs the selected benchmarks on one database, and adds their results to the report.
func measureStore(ctx context.Context, opts Options, db database, report *Report, steps *progress) error {
	version, err := db.version(ctx)
	if err != nil {
		return err
	}
	report.Machine.Stores = append(report.Machine.Stores, db.name()+" "+version)

	// The audit comes first, because it reads everything that the database holds.
	if opts.Audit > 0 {
		result, err := measureAudit(ctx, opts, db, steps)
		if err != nil {
			return fmt.Errorf("audit: %w", err)
		}
		report.Audits = append(report.Audits, result)
	}

	for _, districts := range opts.Districts {
		rows, err := compare(ctx, opts, db, districts, steps)
		if err != nil {
			return err
		}
		report.Rows = append(report.Rows, rows...)
	}

	if opts.Subscriber {
		results, err := measureSubscriber(ctx, opts, db, steps)
		if err != nil {
			return fmt.Errorf("subscriber: %w", err)
		}
		report.Subscribers = append(report.Subscribers, results...)
	}

	if opts.Pending > 0 {
		result, err := measureTimers(ctx, opts, db, steps)
		if err != nil {
			return fmt.Errorf("timers: %w", err)
		}
		report.Timers = append(report.Timers, result)
	}

	if opts.City > 0 {
		result, err := measureServer(ctx, opts, db, steps)
		if err != nil {
			return fmt.Errorf("serve: %w", err)
		}
		report.Served = append(report.Served, result)
	}

	if opts.Wards > 0 {
		result, err := measureCountry(ctx, opts, db, steps)
		if err != nil {
			return fmt.Errorf("wards: %w", err)
		}
		report.Country = append(report.Country, result)
	}
	return nil
}

// contender is the ceiling, or the engine with some number of callers.
type contender struct {
	row     Row
	run     func(ctx context.Context, callers int, warm, measured time.Duration) (sample, error)
	samples []sample
	// summaries are the costs of summarising the cases that each round has moved. The ceiling has none.
	summaries []sample
}

// compare measures the ceiling and the engine with the load spread over some districts.
func compare(ctx context.Context, opts Options, db database, districts int, steps *progress) ([]Row, error) {
	fix, err := newFixture(ctx, opts, db, districts)
	if err != nil {
		return nil, err
	}
	steps.step()

	ceil, err := db.newCeiling(ctx, fix.districts)
	if err != nil {
		return nil, fmt.Errorf("ceiling: %w", err)
	}
	defer ceil.close()

	baseline := &contender{row: Row{Contender: "ceiling", Callers: ceilingCallers}, run: ceil.run}
	contenders := []*contender{baseline}
	for _, callers := range opts.Callers {
		contenders = append(contenders, &contender{row: Row{Contender: "engine", Callers: callers}, run: fix.run})
	}
	// Citus cannot run Command.InTx, so it is measured without this contender.
	if canJoin(ctx, db) {
		contenders = append(contenders, &contender{row: Row{Contender: "in-tx", Callers: ceilingCallers}, run: fix.runInTx})
	}

	if err := db.vacuum(ctx); err != nil {
		return nil, err
	}
	// Write the summaries of the fixture's own moves now, so that no round pays for them.
	if _, err := fix.summarise(ctx); err != nil {
		return nil, err
	}

	for round := range opts.Rounds {
		for i := range contenders {
			next := contenders[(i+round)%len(contenders)] // the order rotates from round to round
			if err := next.measureTransitions(ctx, db, opts.Time); err != nil {
				return nil, err
			}
			// The ceiling writes only to copies of the tables, so its moves leave nothing to summarise.
			if next != baseline {
				if err := next.measureSummaries(ctx, fix); err != nil {
					return nil, err
				}
			}
			steps.step()
		}
	}

	var rows []Row
	for _, k := range contenders {
		k.row.Store = db.name()
		k.row.Districts = districts
		rows = append(rows, k.summarise(baseline.samples))
	}
	return rows, nil
}

// measureTransitions runs the contender for one round, after a warm-up of a quarter of its length.
func (k *contender) measureTransitions(ctx context.Context, db database, length time.Duration) error {
	transitions, err := db.measure(ctx, func() (sample, error) { return k.run(ctx, k.row.Callers, length/4, length) })
	if err != nil {
		return fmt.Errorf("%s, %d callers: %w", k.row.Contender, k.row.Callers, err)
	}
	k.samples = append(k.samples, transitions)
	return nil
}

// measureSummaries measures the summaries of the cases that the contender has just moved, and charges their time to
// that round.
func (k *contender) measureSummaries(ctx context.Context, fix *fixture) error {
	summaries, err := fix.db.measure(ctx, func() (sample, error) { return fix.summarise(ctx) })
	if err != nil {
		return fmt.Errorf("summaries: %w", err)
	}
	k.summaries = append(k.summaries, summaries)
	k.samples[len(k.samples)-1].catchUp = summaries.duration
	return nil
}

// summarise combines the rounds of a contender into its row. Each ratio is to the same round of ceiling.
func (k *contender) summarise(ceiling []sample) Row {
	var ratios, rates, p50, p99 []float64
	for i, round := range k.samples {
		ratios = append(ratios, round.rate()/ceiling[i].rate())
		rates = append(rates, round.rate())
		p50 = append(p50, round.quantile(50))
		p99 = append(p99, round.quantile(99))
	}

	row := k.row
	row.Ratio, row.RatioLowest, row.RatioHighest = medianAndRange(ratios)
	row.PerSecond, row.Lowest, row.Highest = medianAndRange(rates)
	row.P50 = median(p50)
	row.P99 = median(p99)

	wal := func(s sample) int64 { return s.wal }
	cpu := func(s sample) int64 { return s.cpu.Microseconds() }
	row.Commits = perAction(k.samples, func(s sample) int64 { return s.commits })
	row.Rows = perAction(k.samples, func(s sample) int64 { return s.rows })
	row.WAL = perAction(k.samples, wal)
	row.CPU = perAction(k.samples, cpu)
	row.SummaryWAL = perAction(k.summaries, wal)
	row.SummaryCPU = perAction(k.summaries, cpu)

	var updates, hotUpdates int64
	for _, round := range k.samples {
		updates += round.updates
		hotUpdates += round.hotUpdates
	}
	// Only PostgreSQL reports updates, and only those of the real cases. So HOT stays null for SQLite, and for the
	// ceiling, which moves copies.
	if updates > 0 {
		row.HOT = new(float64(hotUpdates) / float64(updates))
	}
	return row
}

// perAction returns the median of a cost per transition or summary, or nil if the cost is unknown for any round.
func perAction(rounds []sample, cost func(sample) int64) *float64 {
	var all []float64
	for _, s := range rounds {
		if cost(s) <= 0 {
			return nil
		}
		all = append(all, float64(cost(s))/float64(s.total))
	}
	if len(all) == 0 {
		return nil
	}
	return new(median(all))
}

func medianAndRange(all []float64) (median, lowest, highest float64) {
	s := slices.Sorted(slices.Values(all))
	return s[len(s)/2], s[0], s[len(s)-1]
}

// progress counts the steps for Options.Progress.
type progress struct {
	report       func(done, of int)
	count, total int
}

func (s *progress) step() {
	s.count++
	s.report(s.count, s.total)
}

func (o Options) stepCount() int {
	each := len(o.Districts)*(1+o.Rounds*(2+len(o.Callers))) + o.Wards
	if o.Audit > 0 {
		each += auditSteps
	}
	if o.Subscriber {
		each += o.Rounds * len(o.Callers)
	}
	if o.Pending > 0 {
		each += timerSteps
	}
	if o.City > 0 {
		each += 1 + len(o.Callers)*(queryCount+o.Rounds)
	}
	return each * len(o.Stores)
}

func median(all []float64) float64 {
	m, _, _ := medianAndRange(all)
	return m
}
