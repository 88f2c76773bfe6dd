package bench

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/engine/store"
)

// LifeResult is the average cost of one case over its whole life, from opening to result, including the background work
// while it waits.
//
// The benchmark simulates a sample city for several weeks. The earlier weeks fill the city with open cases of every
// age. Only the last week is measured, and its costs are divided by the number of cases opened in it. Background work
// runs every 15 minutes, day and night. The costs exclude SQL for the virtual clock, for polling and for the simulator,
// and nobody views a page.
type LifeResult struct {
	Opened int `json:"opened"`
	// Open is the average number of open cases.
	Open float64 `json:"open"`
	// Renewals is how often per day an open case's cached summary was rewritten although the case had no new entry.
	Renewals float64 `json:"renewals"`
	// CPU, Statements and WAL (bytes of write-ahead log) are costs per case. CPU includes the database server if that
	// runs on this machine. It is an upper bound, because it also includes the simulator.
	CPU        float64 `json:"cpu_ms"`
	Statements float64 `json:"statements"`
	WAL        float64 `json:"wal_bytes"`
	// Audit is the cost of auditing the whole city after the simulation.
	Audit AuditRow `json:"audit"`
}

const (
	sampleDistricts = 6
	quarter         = 15 * time.Minute
	day             = 24 * time.Hour
)

// life holds the state of the benchmark that produces a [LifeResult]. The benchmark simulates a city for several weeks,
// and measures the costs of the last week.
type life struct {
	db    *postgresDB
	store store.Store
	town  *city.City

	overhead overhead

	next   time.Time // when background work next runs, in simulated time
	before *costs    // the counters at the start of the last week; nil until then

	seqs             map[uuid.UUID]int64 // the Seq of each case's latest summary
	open             map[uuid.UUID]bool
	opened, renewals int
	days, caseDays   float64
}

// measureLife measures the average cost of a case over its whole life, and sets report.Life. It simulates a sample city
// on PostgreSQL for opts.Life weeks, and then times an audit of the result.
func measureLife(ctx context.Context, opts Options, report *Report) error {
	db, err := openDatabase(ctx, "postgres", opts)
	if err != nil {
		return err
	}
	defer db.close()

	version, err := db.version(ctx)
	if err != nil {
		return err
	}
	report.Machine.Stores = []string{db.name() + " " + version}

	lastWeek := &life{db: db.(*postgresDB), seqs: map[uuid.UUID]int64{}, open: map[uuid.UUID]bool{}}
	if report.Life, err = lastWeek.run(ctx, opts); err != nil {
		return err
	}

	if err := db.vacuum(ctx); err != nil {
		return err
	}
	report.Life.Audit, err = measureOneAudit(ctx, db, opts.Rounds, nil)
	return err
}

// run simulates a sample city for opts.Life weeks, and measures the last week. It divides that week's costs by the
// number of cases opened in the week. Database calls that are unrelated to cases, such as polling, are excluded. The
// caller must fill in the result's Audit field.
func (l *life) run(ctx context.Context, opts Options) (*LifeResult, error) {
	files, err := city.SampleDistricts(sampleDistricts)
	if err != nil {
		return nil, err
	}
	if l.store, err = l.db.open(ctx); err != nil {
		return nil, err
	}
	counting(l.store).summarised = l.count

	l.town, err = city.New(ctx, city.Config{
		Store:    engineStore{l.store.(countingWallStore), &l.overhead},
		Seed:     1,
		Weeks:    opts.Life,
		Rate:     city.DemoRate,
		Pace:     l.passQuarters,
		Progress: func(day int) { opts.Progress(day, 7*opts.Life) },
	}, files)
	if err != nil {
		return nil, errors.Join(err, l.store.Close())
	}
	l.town.Store = simulatorStore{l.store, &l.overhead} // affects only the simulator; the engine keeps its own store

	// Measure only the last week: passQuarters saves the starting counters in l.before when the simulation passes this
	// time.
	l.next = l.town.End().Add(-7 * day)

	// Close the store before reading the counters, because PostgreSQL may not have counted an open session's latest
	// work.
	_, runErr := l.town.Run(ctx)
	if err := errors.Join(runErr, l.store.Close()); err != nil {
		return nil, err
	}

	after, err := l.db.readCounters(ctx)
	if err != nil {
		return nil, err
	}
	unrelated, err := l.overhead.measure(ctx, l.db)
	if err != nil {
		return nil, err
	}

	spent := after.minus(*l.before).minus(unrelated)
	cases := float64(l.opened)
	return &LifeResult{
		Opened:     l.opened,
		Open:       l.caseDays / l.days,
		Renewals:   float64(l.renewals) / l.caseDays,
		CPU:        spent.cpu.Seconds() * 1000 / cases,
		Statements: float64(spent.statements) / cases,
		WAL:        float64(spent.wal) / cases,
	}, nil
}

// passQuarters imitates a running server by doing the engine's background work every 15 minutes of simulated time. The
// simulator calls it with the time of its next event. passQuarters advances the clock towards that time in 15-minute
// steps, and counts the open cases at each step.
//
// Only the last week of the simulation is measured, so there are no steps before that week. The very first step starts
// the measurement.
func (l *life) passQuarters(ctx context.Context, event time.Time) error {
	for ; l.next.Before(event); l.next = l.next.Add(quarter) {
		err := errors.Join(l.town.Engine.Advance(ctx, l.next), l.town.Engine.RunOnce(ctx))
		if err != nil {
			return err
		}
		if l.before == nil {
			if err := l.begin(ctx); err != nil {
				return err
			}
		}
		const share = float64(quarter) / float64(day)
		l.days = l.days + share
		l.caseDays = l.caseDays + share*float64(len(l.open))
	}
	return nil
}

// begin starts the measurement by saving the database's cost counters in l.before. It closes the store's connections
// first and reopens them afterwards, because PostgreSQL may not have counted an open session's latest work.
func (l *life) begin(ctx context.Context) error {
	if err := errors.Join(l.store.Close(), l.db.vacuum(ctx)); err != nil {
		return err
	}

	before, err := l.db.readCounters(ctx)
	if err != nil {
		return err
	}
	l.before = &before
	l.overhead.begin()
	// Discard the totals from before the measurement. Keep l.seqs and l.open, which describe the existing cases.
	l.opened = 0
	l.renewals = 0

	st, err := l.db.open(ctx)
	if err != nil {
		return err
	}
	reconnect(l.store, st)
	return nil
}

// count updates the benchmark's statistics whenever the engine writes case summaries. A case's first summary counts as
// an opened case. A summary that is rewritten although the case has no new journal entry counts as a renewal. count
// also tracks which cases are open.
func (l *life) count(rows []store.Summary) {
	for _, summary := range rows {
		switch l.seqs[summary.Case] {
		case summary.Seq: // the case has no new entry
			l.renewals++
		case 0: // the case's first summary
			l.opened++
		}
		l.seqs[summary.Case] = summary.Seq

		if summary.Outcome == "" {
			l.open[summary.Case] = true
		} else {
			delete(l.open, summary.Case)
		}
	}
}

func printLife(p *render.Printer, l *LifeResult) {
	p.WriteString("\n")
	p.Line("%s", p.Tr("The sample city's last week: %d cases opened, and %.0f open on average.", l.Opened, l.Open))
	p.Line("%s", p.Tr("Cost of one case from opening to end: %.1f ms of CPU, %.0f SQL statements, %.0f bytes of WAL.", l.CPU, l.Statements, l.WAL))
	p.Line("%s", p.Tr("Writes of a case's summary row per open case per day, excluding writes caused by new entries: %.2f.", l.Renewals))
	printAuditRow(p, "postgres", l.Audit)
}
