package main

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// session is an engine over the database that one verb has opened.
type session struct {
	*engine.Engine
	app    *app
	store  store.Store
	isPast bool // the query is about an instant, an entry or a backup
}

// action is the body of a verb that works on the database.
type action func(ctx context.Context, s *session, args []string) error

// update returns the RunE of a verb that changes an existing database.
func (a *app) update(run action) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		return a.openForUpdate(c.Context(), cli.Existing, func(s *session) error { return run(c.Context(), s, args) })
	}
}

// query returns the RunE of a verb that reads the database as of when.
func (a *app) query(when *asOfFlags, run action) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		return a.openAsOf(c.Context(), when, func(s *session) error { return run(c.Context(), s, args) })
	}
}

// openEngine opens an engine that knows the shipped procedures, calendars and indicators. Papers and log may be nil.
func openEngine(ctx context.Context, st store.Store, papers store.Papers, log *slog.Logger) (*engine.Engine, error) {
	return engine.Open(ctx, engine.Config{
		Store: st, Papers: papers, Log: log,
		Procedures: procedures.Load, Calendars: procedures.Calendar, Indicators: procedures.Framework,
	})
}

// open opens a database, calls do, and closes the database.
func (a *app) open(ctx context.Context, db string, mode cli.OpenMode, do func(*session) error) error {
	st, err := a.OpenStore(ctx, db, mode, false)
	if err != nil {
		return err
	}
	defer st.Close()
	eng, err := openEngine(ctx, st, a.Papers(db), nil)
	if err != nil {
		return err
	}
	return do(&session{Engine: eng, app: a, store: st})
}

// openForUpdate opens --db and settles the work that is due before it calls do, so that no command sees a stale case.
func (a *app) openForUpdate(ctx context.Context, mode cli.OpenMode, do func(*session) error) error {
	return a.open(ctx, a.DB, mode, func(s *session) error {
		s.warnUnsettled(s.Settle(ctx))
		return do(s)
	})
}

// asOfFlags select the instant as of which a query is answered.
type asOfFlags struct {
	at      string  // an instant or a date; "" means now
	entry   int64   // a sequence number in the journal of entryOf; 0 means none
	entryOf caseRef // as the user typed it
}

func (q *asOfFlags) addAt(a *app, c *cobra.Command) {
	a.Flags(c).Add(&q.at, "--at TIME", "như vào thời điểm hoặc cuối ngày này (2026-12-01)", "as of this instant, or the end of this date (2026-12-01)")
}

// openAsOf opens --db for a query. It changes no byte: work that is due but not yet recorded is projected in memory.
func (a *app) openAsOf(ctx context.Context, q *asOfFlags, do func(*session) error) error {
	at, err := view.ParseAsOf(q.at, calendar.Vietnam)
	if err != nil {
		return err
	}
	return a.open(ctx, a.DB, cli.ReadOnly, func(s *session) error {
		if err := s.rewind(ctx, q, at); err != nil {
			return err
		}
		err := do(s)
		s.warnUnsettled(s.ProjectionErr())
		return err
	})
}

// rewind replaces the engine with one that answers as of the instant, or as of the entry in the flags.
func (s *session) rewind(ctx context.Context, q *asOfFlags, at time.Time) error {
	backup, err := s.BackupInfo(ctx)
	if err != nil {
		return err
	}
	s.isPast = q.at != "" || q.entry != 0 || !backup.At.IsZero()
	if q.entry == 0 {
		s.Engine, err = s.AsOf(ctx, at)
		return err
	}
	ref := q.entryOf
	if err := s.resolveCase(ctx, &ref); err != nil {
		return err
	}
	if err := s.locate(ctx, &ref); err != nil {
		return err
	}
	s.Engine, err = s.AsOfEntry(ctx, ref.district, ref.id, q.entry)
	return err
}

// printAsOf prints a document. For a query about the past, the text begins with the instant.
func (s *session) printAsOf(doc view.Document, at view.AsOf) error {
	if s.isPast && !s.app.JSON {
		if err := s.app.Print(at); err != nil {
			return err
		}
	}
	return s.app.Print(doc)
}

// warnUnsettled prints a failure of background work. The verb goes on, because its own case may be unaffected.
func (s *session) warnUnsettled(err error) {
	if err != nil {
		fmt.Fprintf(s.app.Err, "motcua: %s: %v\n", s.app.Say("có việc đến hạn chưa làm được", "something due could not be done"), err)
	}
}

// dryRun calls try on an empty engine in memory if --db does not exist yet, so that a faulty file leaves no database
// behind. If --db exists, it does nothing.
func (a *app) dryRun(ctx context.Context, try func(*engine.Engine) error) error {
	if !a.IsStoreMissing(ctx) {
		return nil
	}
	eng, err := openEngine(ctx, memory.New(memory.Config{}), nil, nil)
	if err != nil {
		return err
	}
	return try(eng)
}
