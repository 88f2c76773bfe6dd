package bench

import (
	"context"
	"errors"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/cmd/motcua-lab/internal/backlog"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// backlogProcedure is the procedure of the cases that [sampleCity.addBacklog] adds.
const backlogProcedure = backlog.Procedure

// withEngine calls use with an engine on the city's database, and afterwards finishes the background work.
func (c *sampleCity) withEngine(ctx context.Context, use func(*engine.Engine, store.Store) error) (err error) {
	st, err := sqlite.Open(ctx, sqlite.Config{Path: c.db()})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()

	eng, err := engine.Open(ctx, engine.Config{
		Store: st, Procedures: procedures.Load, Calendars: procedures.Calendar, Builtins: engine.AllBuiltins(),
	})
	if err != nil {
		return err
	}
	if err := use(eng, st); err != nil {
		return err
	}
	return eng.RunOnce(ctx)
}

// openInWards gives each of the wards a few accepted cases of sampleProcedure.
func (c *sampleCity) openInWards(ctx context.Context, wards []string) error {
	return c.withEngine(ctx, func(eng *engine.Engine, _ store.Store) error {
		return inParallel(len(wards), func(i int) error {
			return backlog.OpenInWard(ctx, eng.Operator().InDistrict(wards[i]), sampleProcedure)
		})
	})
}

// addBacklog adds the given number of cases to sampleWard, and leaves half of them open.
func (c *sampleCity) addBacklog(ctx context.Context, cases int) error {
	return c.withEngine(ctx, func(eng *engine.Engine, st store.Store) error {
		return backlog.Add(ctx, eng, st, sampleWard, cases, inParallel)
	})
}
