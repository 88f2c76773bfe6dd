package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// session is a database opened for one verb, and the engine over it.
type session struct {
	*engine.Engine
	app    *app
	store  store.Store
	isPast bool // as of an instant or an entry
}

// openForUpdate opens --db to change something, has do use it, and closes it again. What was
// due by now is settled before: no command meets a case as it no longer stands.
func (a *app) openForUpdate(ctx context.Context, access cli.OpenMode, do func(*session) error) error {
	return a.open(ctx, a.DB, access, func(s *session) error {
		if access != cli.ReadOnly {
			s.settle(ctx)
		}
		return do(s)
	})
}

// open opens a database, be it that of --db or another.
func (a *app) open(ctx context.Context, where string, access cli.OpenMode, do func(*session) error) error {
	st, err := a.OpenStore(ctx, where, access, false)
	if err != nil {
		return err
	}
	defer st.Close()
	eng, err := engine.Open(ctx, engine.Config{Store: st, Papers: a.Papers(where), Procedures: procedures.Load, Calendars: procedures.Calendar, Indicators: procedures.Framework})
	if err != nil {
		return err
	}
	return do(&session{Engine: eng, app: a, store: st})
}

// asOfFlags says as of when somebody asks.
type asOfFlags struct {
	at    string // an instant or a date, "" for now
	entry int64  // of case id in district; 0 for none

	district, caseID string
}

func (q *asOfFlags) addAt(a *app, c *cobra.Command) {
	c.Flags().StringVar(&q.at, "at", "", a.Say("như vào thời điểm hoặc cuối ngày này (2026-12-01)", "as of this instant, or the end of this date (2026-12-01)"))
}

func (q *asOfFlags) addEntry(a *app, c *cobra.Command) {
	c.Flags().Int64Var(&q.entry, "entry", 0, a.Say("như ngay sau mục nhật ký này", "as it stood after this entry of its journal"))
	c.MarkFlagsMutuallyExclusive("at", "entry")
}

// openAsOf opens --db to answer a question. Not a byte changes there: what was due by then
// and is not written down is reckoned in memory.
func (a *app) openAsOf(ctx context.Context, q *asOfFlags, do func(*session) error) error {
	at, err := view.ParseAsOf(q.at, view.DefaultOffset)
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

func (s *session) rewind(ctx context.Context, q *asOfFlags, at time.Time) (err error) {
	made, err := s.BackupInfo(ctx)
	if err != nil {
		return err
	}
	if s.isPast = q.at != "" || q.entry != 0 || !made.At.IsZero(); q.entry == 0 {
		s.Engine, err = s.AsOf(ctx, at)
		return err
	}
	if err := s.resolveCase(ctx, &q.district, &q.caseID); err != nil {
		return err
	}
	if q.district == "" {
		if q.district, err = s.DistrictOf(ctx, "", q.caseID); err != nil {
			return err
		}
	}
	s.Engine, err = s.AsOfEntry(ctx, q.district, q.caseID, q.entry)
	return err
}

// printAsOf prints an answer, and as of when it is if somebody asked for the past.
func (s *session) printAsOf(doc view.Document, at view.AsOf) error {
	if s.isPast && !s.app.JSON {
		if err := s.app.Print(at); err != nil {
			return err
		}
	}
	return s.app.Print(doc)
}

// settle does what is due. What it cannot do is said, and stops nothing: the
// verb's own case may be sound.
func (s *session) settle(ctx context.Context) {
	s.warnUnsettled(s.Settle(ctx))
}

func (s *session) warnUnsettled(err error) {
	if err != nil {
		fmt.Fprintf(s.app.Err, "motcua: %s: %v\n", s.app.Say("có việc đến hạn chưa làm được", "something due could not be done"), err)
	}
}

// dryRun tries on nothing what is to be done, when there is no database yet, so that
// a faulty file leaves none behind.
func (a *app) dryRun(ctx context.Context, try func(*engine.Engine) error) error {
	if !a.IsStoreMissing(ctx) {
		return nil
	}
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{}), Procedures: procedures.Load, Calendars: procedures.Calendar, Indicators: procedures.Framework,
	})
	if err == nil {
		err = try(eng)
	}
	return err
}
