package main

import (
	"context"
	"log/slog"
	"path/filepath"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// openBackend opens the engine to serve, and returns a function that closes it. The sample city of --demo is in memory
// unless --db was given.
func (s *serve) openBackend(ctx context.Context, hasDB bool, log *slog.Logger) (b server.Backend, stop func(), err error) {
	var st store.Store
	papers := s.Papers(s.DB)
	switch {
	case s.Demo && !hasDB:
		st, papers = memory.New(memory.Config{Virtual: true}), &memory.Papers{}
	case s.Demo:
		st, err = s.OpenEmptyStore(ctx, s.DB)
	default:
		st, err = s.OpenStore(ctx, s.DB, cli.Create, false)
		if s.Backups == "" && !cli.IsPostgres(s.DB) {
			s.Backups = filepath.Join(filepath.Dir(s.DB), "backups")
		}
	}
	if err != nil {
		return b, nil, err
	}
	var eng *engine.Engine
	stopCity := func() {}
	if s.Demo {
		bar := s.Progress(server.DemoWarmUpDays, s.Say("Dựng thành phố mẫu", "Building the sample city"))
		eng, stopCity, err = server.StartDemo(ctx, st, papers, log, bar.Set)
		bar.Done()
	} else {
		eng, err = openEngine(ctx, engine.Config{Store: st, Papers: papers, Log: log})
	}
	if err != nil {
		_ = st.Close() // the first error is the one to report
		return b, nil, err
	}
	return s.newBackend(eng, st), func() { stopCity(); _ = st.Close() }, nil
}

// newBackend gives the server the same copies and exports as `backup` and `audit export` write.
func (a *app) newBackend(eng *engine.Engine, st store.Store) server.Backend {
	return server.Backend{
		Engine: eng,
		Backup: func(ctx context.Context, file string, forAudit bool) error {
			_, err := a.Backup(ctx, eng, file, forAudit)
			return err
		},
		NewExport: func(ctx context.Context, lang i18n.Lang, district string) (*eventlog.Export, error) {
			return newExport(ctx, eng, st, lang, district)
		},
	}
}
