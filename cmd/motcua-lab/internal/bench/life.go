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

// LifeResult is the cost of a case in the sample city, from its opening to its result, waiting included.
//
// The earlier weeks fill the city with open cases of every age. The last week is measured, with the background work
// done every quarter of an hour, day and night. Its costs are divided by the cases that it opened. They exclude the
// statements of the virtual clock, of polling and of the simulator, and nobody reads a page.
type LifeResult struct {
	Opened int `json:"opened"`
	// Open is the average number of open cases.
	Open float64 `json:"open"`
	// Renewals is how many summaries were written for each open case and day, beside those for new entries.
	Renewals float64 `json:"renewals"`
	// CPU, Statements and WAL are costs per case. CPU includes the server's if it runs on this machine. It is an
	// upper bound, because it also includes what the simulator computes.
	CPU        float64 `json:"cpu_ms"`
	Statements float64 `json:"statements"`
	WAL        float64 `json:"wal_bytes"`
	// Audit is that of the whole city afterwards.
	Audit AuditRow `json:"audit"`
}

const (
	sampleDistricts = 6
	quarter         = 15 * time.Minute
	day             = 24 * time.Hour
)

// life measures the last week of a city.
type life struct {
	db    *postgresDB
	store store.Store
	town  *city.City

	overhead overhead

	next   time.Time // the next quarter of an hour
	before *costs    // nil until the week begins

	seqs             map[uuid.UUID]int64 // of the last summary of each case
	open             map[uuid.UUID]bool
	opened, renewals int
	days, caseDays   float64
}

// measureLife simulates the sample city on PostgreSQL, audits it, and sets report.Life.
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

// run simulates the city, and returns the costs of its last week.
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
	l.town.Store = simulatorStore{l.store, &l.overhead} // the engine keeps the store that it was opened with

	// passQuarters starts a week before the end, and sets l.before on its first quarter.
	l.next = l.town.End().Add(-7 * day)

	// The store is closed before the counters are read, because PostgreSQL may not count an open session's latest work.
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

// passQuarters does the background work of each quarter of an hour of the last week that lies before an event.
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

// begin begins the measurement. It closes the store's connections before it reads the counters, because PostgreSQL may
// not count an open session's latest work, and then opens new ones.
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
	// count has also run during the earlier weeks. Its totals start again, but it must still know the existing cases.
	l.opened = 0
	l.renewals = 0

	st, err := l.db.open(ctx)
	if err != nil {
		return err
	}
	reconnect(l.store, st)
	return nil
}

// count counts the summaries that are written.
func (l *life) count(rows []store.Summary) {
	for _, summary := range rows {
		switch l.seqs[summary.Case] {
		case summary.Seq: // the case has no new entry
			l.renewals++
		case 0: // its first summary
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
