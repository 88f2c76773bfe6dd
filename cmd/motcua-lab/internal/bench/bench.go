// Package bench measures the speed of the engine and the server on real databases. It implements `motcua-lab bench`,
// which parses the flags and calls [Run].
//
//	report, err := bench.Run(ctx, bench.Options{Stores: []string{"sqlite"}})
//
// The default benchmark measures transitions per second. It uses these terms:
//
//   - The ceiling is the baseline: the rate at which the database writes the same rows without the engine.
//   - A caller is a goroutine that sends one command after another without pausing.
//   - A contender is one configuration to measure, such as the ceiling, or the engine with 16 callers.
//   - A round runs each contender once. Each contender is compared with the ceiling of the same round, so a temporarily
//     busy machine slows both.
//   - A summary is a cached row about one case, which lists and reports read. The engine updates it in the background.
//
// The package only reports numbers. It does not decide whether they are good enough.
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

// Options selects the benchmarks that [Run] runs, and their sizes. Districts, Callers, Time, Rounds, Cases and the
// sizes for Reads have defaults.
//
// By default, Run measures transitions per second. Setting HTTP, Audit, Subscriber or Tasks runs that
// benchmark instead, unless Districts is set too.
type Options struct {
	// Stores lists the kinds of database to measure: "sqlite" and "postgres".
	Stores []string
	// URL is the address of an empty PostgreSQL database, with its owner's credentials. If URL is "", a temporary
	// server is started.
	URL string
	// Districts and Callers list the numbers of districts and of concurrent callers. Every combination is measured.
	Districts, Callers []int
	// Time is the length of one measurement, and Rounds is how many times each measurement is made.
	Time   time.Duration
	Rounds int
	// Cases is the number of open cases that receive the transitions, over all districts.
	Cases int
	// By says how commands name their case: by "id", by "number", or else by the key with which it was opened.
	By string
	// History is the number of journal entries of ended cases to write before measuring.
	History int
	// HTTP measures transitions through the server; see [ServerResult].
	HTTP bool
	// Program is the path of the motcua binary, which the HTTP and Reads benchmarks run.
	Program string
	// Pending, if not 0, measures timers. It is the number of cases with a distant deadline, and Storm is the number
	// that fall due at once; see [TimerResult].
	Pending, Storm int
	// Audit, if not 0, measures the audit of a district with that many entries. The district's log then grows to
	// Checkpointed entries, to time a checkpoint; see [AuditResult].
	Audit, Checkpointed int
	// Subscriber measures the cost of an event subscription; see [SubscriberResult].
	Subscriber bool
	// Tasks, if not 0, measures how fast workers do that many tasks; see [TaskResult]. River, if not "", is the path of
	// the program in cmd/motcua-lab/river, which measures River beside them on PostgreSQL.
	Tasks int
	River string
	// Life, if not 0, simulates a city on PostgreSQL for that many weeks, to measure the total cost of a case; see
	// [LifeResult]. It must be at least 2. No other benchmark runs.
	Life int
	// Reads, if not "", measures every read whose name matches the regular expression Only; see [ReadsResult]. It is the
	// folder for the databases, which a later run uses again. It needs Linux. No other benchmark runs.
	Reads, Only string
	// ReadWeeks and ReadWards list the sizes of those databases, smallest first. Every combination is measured.
	ReadWeeks, ReadWards []int
	// Backlogs adds a database for each of these numbers of cases, half of them open. If only Backlogs is set, only
	// those databases are measured.
	Backlogs []int
	// Progress, if set, is called with the number of finished steps and the total number of steps.
	Progress func(done, of int)
}

// ceilingCallers is the number of concurrent writers in the baseline measurement of the bare database. On PostgreSQL,
// each writer has its own connection.
const ceilingCallers = 16

func (o Options) withDefaults() Options {
	hasOtherBenchmark := o.HTTP || o.Audit != 0 || o.Subscriber || o.Tasks != 0
	if len(o.Districts) == 0 && !hasOtherBenchmark {
		o.Districts = []int{1, 20, 200}
	}
	if len(o.Callers) == 0 {
		o.Callers = []int{1, 16, 64, 256}
	}
	if len(o.ReadWeeks) == 0 && len(o.Backlogs) == 0 {
		o.ReadWeeks, o.ReadWards, o.Backlogs = []int{fewestWeeks, 50}, []int{3, mostWards}, []int{2000, 20_000}
	}

	o.Time = cmp.Or(o.Time, time.Second)
	o.Rounds = cmp.Or(o.Rounds, 3)
	o.Cases = cmp.Or(o.Cases, 9_000) // fits in the 9,999 case numbers that a district can issue in a day
	if o.Progress == nil {
		o.Progress = func(int, int) {}
	}
	return o
}

// Report holds the results of [Run]. The field of a benchmark that did not run is empty.
type Report struct {
	Machine     Machine            `json:"machine"`
	Rows        []Row              `json:"rows"`
	Timers      []TimerResult      `json:"timers,omitempty"`
	Served      []ServerResult     `json:"served,omitempty"`
	Audits      []AuditResult      `json:"audits,omitempty"`
	Subscribers []SubscriberResult `json:"subscribers,omitempty"`
	Tasks       []TaskResult       `json:"tasks,omitempty"`
	Life        *LifeResult        `json:"life,omitempty"`
	Reads       *ReadsResult       `json:"reads,omitempty"`
}

// Row is the throughput and cost of one configuration in the default benchmark. Contender says what was measured:
//
//   - "ceiling": the bare database, writing the same rows as the engine;
//   - "engine": the engine;
//   - "in-tx": the engine, with an extra application row inserted in each transition's transaction.
type Row struct {
	Store     string `json:"store"`
	Contender string `json:"contender"`
	Districts int    `json:"districts"`
	Callers   int    `json:"callers"`
	// Ratio is the median throughput relative to "ceiling" over all rounds. RatioLowest and RatioHighest give the
	// range.
	Ratio        float64 `json:"ratio"`
	RatioLowest  float64 `json:"ratio_lowest"`
	RatioHighest float64 `json:"ratio_highest"`
	// PerSecond is the median number of committed transitions per second. Lowest and Highest give the range. For the
	// engine, the time includes updating one case summary for each transition.
	PerSecond float64 `json:"per_second"`
	Lowest    float64 `json:"lowest"`
	Highest   float64 `json:"highest"`
	// Commits, Rows, WAL and CPU are costs per transition. WAL is bytes of write-ahead log, and CPU is microseconds.
	// Each is null if the store does not report it.
	Commits *float64 `json:"commits"`
	Rows    *float64 `json:"rows"`
	WAL     *float64 `json:"wal_bytes"`
	CPU     *float64 `json:"cpu_us"`
	// SummaryWAL and SummaryCPU are the costs of updating one case summary. In real use, each transition causes one
	// such update.
	//
	// HOT is the fraction of updates to case rows that PostgreSQL made without writing to an index.
	SummaryWAL *float64 `json:"summary_wal_bytes"`
	SummaryCPU *float64 `json:"summary_cpu_us"`
	HOT        *float64 `json:"hot"`
	// P50 and P99 are the 50th and 99th percentiles of a transition's latency, in milliseconds.
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
}

// gcPercent is the GOGC value that the benchmarks use. It suits a server, whose live heap is small compared with what
// commands allocate. It costs about 100 MB and saves a tenth of the CPU time.
const gcPercent = 400

// Run runs the benchmarks that opts selects, and returns their results. It removes the temporary databases that it
// creates. If opts.URL names a database, the benchmark's data is left in that database.
func Run(ctx context.Context, opts Options) (Report, error) {
	opts = opts.withDefaults()
	report := Report{Machine: thisMachine()}
	// Respect a GOGC that the user has set, so that other values can be measured.
	if os.Getenv("GOGC") == "" {
		previous := debug.SetGCPercent(gcPercent)
		defer debug.SetGCPercent(previous)
	}

	// These two benchmarks need databases with a virtual clock, so each runs alone and ignores the other benchmarks'
	// options.
	if opts.Reads != "" {
		if err := measureReads(ctx, opts, &report); err != nil {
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

// measureStore runs the benchmarks that opts selects on one database, and appends their results to report.
func measureStore(ctx context.Context, opts Options, db database, report *Report, steps *progress) error {
	version, err := db.version(ctx)
	if err != nil {
		return err
	}
	report.Machine.Stores = append(report.Machine.Stores, db.name()+" "+version)

	// Run the audit first, because it would also read the data that the other benchmarks leave in the database.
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

	if opts.Tasks > 0 {
		results, err := measureTasks(ctx, opts, db, steps)
		if err != nil {
			return fmt.Errorf("tasks: %w", err)
		}
		report.Tasks = append(report.Tasks, results...)
	}

	if opts.Pending > 0 {
		result, err := measureTimers(ctx, opts, db, steps)
		if err != nil {
			return fmt.Errorf("timers: %w", err)
		}
		report.Timers = append(report.Timers, result)
	}

	if opts.HTTP {
		result, err := measureServer(ctx, opts, db, steps)
		if err != nil {
			return fmt.Errorf("serve: %w", err)
		}
		report.Served = append(report.Served, result)
	}
	return nil
}

// contender is one configuration that a benchmark measures, such as the bare database or the engine with 16 concurrent
// callers. It collects one sample for each round of the benchmark.
type contender struct {
	row     Row
	run     func(ctx context.Context, callers int, warm, measured time.Duration) (sample, error)
	samples []sample
	// summaries holds, for each round, the cost of updating the cached case summaries afterwards. It is empty for the
	// bare database.
	summaries []sample
}

// compare runs the default benchmark, which compares the engine's transitions per second with those of the bare
// database. The cases are spread over the given number of districts.
//
// The first Row of the result is the bare database, which is called the ceiling. The engine then has one Row for each
// number of concurrent callers in opts.Callers. If the database supports Command.InTx (an application's own SQL in a
// command's transaction), a last Row measures that too.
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
	// Skip this contender on Citus, which cannot run Command.InTx.
	if supportsInTx(ctx, db) {
		contenders = append(contenders, &contender{row: Row{Contender: "in-tx", Callers: ceilingCallers}, run: fix.runInTx})
	}

	if err := db.vacuum(ctx); err != nil {
		return nil, err
	}
	// Finish the background work that the set-up has left, so that the first round does not pay for it.
	if _, err := fix.summarise(ctx); err != nil {
		return nil, err
	}
	fix.countChanged()

	for round := range opts.Rounds {
		for i := range contenders {
			next := contenders[(i+round)%len(contenders)] // rotate the order in each round
			if err := next.measureTransitions(ctx, db, opts.Time); err != nil {
				return nil, err
			}
			// The engine must also pay for updating its cached case summaries. The bare database has none to update.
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

// measureTransitions runs one round of the benchmark for this configuration, and appends the throughput and costs to
// k.samples. The length parameter is the duration of the measurement, which follows a warm-up a quarter as long.
func (k *contender) measureTransitions(ctx context.Context, db database, length time.Duration) error {
	transitions, err := db.measure(ctx, func() (sample, error) { return k.run(ctx, k.row.Callers, length/4, length) })
	if err != nil {
		return fmt.Errorf("%s, %d callers: %w", k.row.Contender, k.row.Callers, err)
	}
	k.samples = append(k.samples, transitions)
	return nil
}

// measureSummaries measures the background work that a round of transitions has left: updating the summaries of the
// changed cases. It appends the cost to k.summaries.
//
// The time also counts against that round's throughput, so call measureSummaries right after measureTransitions.
func (k *contender) measureSummaries(ctx context.Context, fix *fixture) error {
	summaries, err := fix.db.measure(ctx, func() (sample, error) { return fix.summarise(ctx) })
	if err != nil {
		return fmt.Errorf("summaries: %w", err)
	}
	k.summaries = append(k.summaries, summaries)
	k.samples[len(k.samples)-1].chargeSummaries(summaries.duration, fix.countChanged())
	return nil
}

// summarise combines the measurements of all rounds of a benchmark into one result row of medians and ranges. The
// ceiling parameter holds the measurements of a baseline, such as the bare database. Each round is compared with the
// same round of the baseline.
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
	// HOT is the fraction of updates that wrote to no index. Only PostgreSQL counts updates, and only for the engine's
	// cases table, so HOT stays nil for SQLite and for the bare database.
	if updates > 0 {
		row.HOT = new(float64(hotUpdates) / float64(updates))
	}
	return row
}

// perAction returns the median cost of one operation, such as a transition, over several rounds of a benchmark. The
// cost function picks the total to use, such as a round's CPU time.
//
// The result is nil if there are no rounds, or if that cost was not measured. A total of zero or less counts as not
// measured.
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

// progress counts the finished steps of a run, and reports each step to Options.Progress.
type progress struct {
	report       func(done, of int)
	count, total int
}

func (s *progress) step() {
	s.count++
	s.report(s.count, s.total)
}

// stepCount returns the total number of progress steps that the selected benchmarks will report, for a progress bar.
func (o Options) stepCount() int {
	each := len(o.Districts) * (1 + o.Rounds*(2+len(o.Callers)))
	if o.Audit > 0 {
		each += auditSteps
	}
	if o.Subscriber {
		each += o.Rounds * len(o.Callers)
	}
	if o.Tasks > 0 {
		each += o.Rounds
	}
	if o.Pending > 0 {
		each += timerSteps
	}
	if o.HTTP {
		each += 1 + len(o.Callers)*o.Rounds
	}
	return each * len(o.Stores)
}

func median(all []float64) float64 {
	m, _, _ := medianAndRange(all)
	return m
}
