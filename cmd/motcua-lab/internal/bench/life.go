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
// done every quarter of an hour, day and night. Its costs are divided by the cases that it opened. They include
// what the simulated officers read.
type LifeResult struct {
	Opened int `json:"opened"`
	// Open is the average number of open cases.
	Open float64 `json:"open"`
	// Renewals is how many summaries were written for each open case and day, beside those for new entries.
	Renewals float64 `json:"renewals"`
	// CPU, Statements and WAL are costs per case. CPU includes the server's if it runs on this machine.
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

	next   time.Time // the next quarter of an hour
	before *costs    // nil until the week begins

	seqs             map[uuid.UUID]int64 // of the last summary of each case
	open             map[uuid.UUID]bool
	opened, renewals int
	days, caseDays   float64
}

func measureLife(ctx context.Context, o Options, r *Report) error {
	db, err := openDatabase(ctx, "postgres", o)
	if err != nil {
		return err
	}
	defer db.close()
	version, err := db.version(ctx)
	if err != nil {
		return err
	}
	r.Machine.Stores = []string{db.name() + " " + version}
	l := &life{db: db.(*postgresDB), seqs: map[uuid.UUID]int64{}, open: map[uuid.UUID]bool{}}
	if r.Life, err = l.run(ctx, o); err != nil {
		return err
	}
	if err := db.vacuum(ctx); err != nil {
		return err
	}
	r.Life.Audit, err = measureOneAudit(ctx, db, o.Rounds, nil)
	return err
}

func (l *life) run(ctx context.Context, o Options) (*LifeResult, error) {
	files, err := city.SampleDistricts(sampleDistricts)
	if err != nil {
		return nil, err
	}
	if l.store, err = l.db.open(ctx); err != nil {
		return nil, err
	}
	counting(l.store).summarised = l.count
	l.town, err = city.New(ctx, city.Config{
		Store: l.store, Seed: 1, Weeks: o.Life, Rate: city.DemoRate, Pace: l.passQuarters,
		Progress: func(day int) { o.Progress(day, 7*o.Life) },
	}, files)
	if err != nil {
		return nil, errors.Join(err, l.store.Close())
	}
	l.next = l.town.End().Add(-7 * day)
	_, err = l.town.Run(ctx)
	if err := errors.Join(err, l.store.Close()); err != nil {
		return nil, err
	}
	after, err := l.db.readCounters(ctx)
	c, cases := after.since(*l.before), float64(l.opened)
	return &LifeResult{
		Opened: l.opened, Open: l.caseDays / l.days, Renewals: float64(l.renewals) / l.caseDays,
		CPU: c.cpu.Seconds() * 1000 / cases, Statements: float64(c.statements) / cases, WAL: float64(c.wal) / cases,
	}, err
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

// begin begins the measurement. It replaces the connections, because PostgreSQL counts a session's work at its end.
func (l *life) begin(ctx context.Context) error {
	if err := errors.Join(l.store.Close(), l.db.vacuum(ctx)); err != nil {
		return err
	}
	before, err := l.db.readCounters(ctx)
	if err != nil {
		return err
	}
	l.before = &before
	l.opened = 0
	l.renewals = 0
	s, err := l.db.open(ctx)
	if err != nil {
		return err
	}
	reconnect(l.store, s)
	return nil
}

// count counts the summaries that are written.
func (l *life) count(rows []store.Summary) {
	for _, s := range rows {
		switch l.seqs[s.Case] {
		case s.Seq:
			l.renewals++
		case 0:
			l.opened++
		}
		if l.seqs[s.Case], l.open[s.Case] = s.Seq, true; s.Outcome != "" {
			delete(l.open, s.Case)
		}
	}
}

func printLife(p *render.Printer, l *LifeResult) {
	p.WriteString("\n")
	p.Line("%s", p.Say("The sample city's last week: %d cases opened, and %.0f open on average.", l.Opened, l.Open))
	p.Line("%s", p.Say("The whole life of a case: %.1f ms of CPU, %.0f statements, %.0f bytes of WAL.", l.CPU, l.Statements, l.WAL))
	p.Line("%s", p.Say("Summaries written for each open case and day, beside those for new entries: %.2f.", l.Renewals))
	printAuditRow(p, "postgres", l.Audit)
}
