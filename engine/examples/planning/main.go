// Planning is an example service that handles householder planning applications for an English borough. The guide
// cmd/motcua/docs/go.md quotes its code. The service submits one application, and then runs until it is interrupted. It
// stores its cases in planning.db, or in PostgreSQL if DATABASE_URL is set.
//
//	go run ./engine/examples/planning
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"

	_ "github.com/lib/pq"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/store"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()

	if err := run(ctx, os.Getenv("DATABASE_URL"), demoCouncil()); err != nil {
		log.Fatal(err)
	}
}

// run opens the PostgreSQL database at url, or an SQLite file if url is empty, and runs the service until ctx is
// cancelled.
func run(ctx context.Context, url string, c council) error {
	if url == "" {
		db, err := sqlite.Open(ctx, sqlite.Config{Path: "planning.db", Mode: sqlite.Create})
		if err != nil {
			return err
		}
		return errors.Join(serve(ctx, db, c), db.Close())
	}

	pool, err := sql.Open("postgres", url) // a real program would reuse its existing connection pool
	if err != nil {
		return err
	}
	defer pool.Close()

	db, err := postgres.Open(ctx, postgres.Config{DB: pool, Mode: postgres.Create})
	if err != nil {
		return err
	}
	return errors.Join(serve(ctx, db, c), db.Close())
}

// serve starts the service, submits one sample application, and runs the engine's background work until ctx is
// cancelled.
func serve(ctx context.Context, db store.Store, c council) error {
	s, err := start(ctx, db, c)
	if err != nil {
		return err
	}
	if err := s.apply(ctx, "login-17", "26/00123/HOU", demoForm); err != nil {
		return err
	}
	return s.engine.Run(ctx) // timers, workers and subscribers, until ctx ends
}

var demoForm = map[string]any{"subject": "Rear extension", "site": "1 High St", "name": "Jill Archer"}

// demoCouncil returns fake versions of a council's other systems: a list of staff, a land registry, and a notifier that
// prints its messages.
func demoCouncil() council {
	return council{
		users: []user{
			{"alice@ambridge.gov.uk", "Alice Carter", "validation", "validator"},
			{"bob@ambridge.gov.uk", "Bob Pullen", "planning", "planner"},
			{"carol@ambridge.gov.uk", "Carol Tregorran", "committee", "clerk"},
		},
		findTitle: func(context.Context, string) (string, error) { return "BT123456", nil },
		notify: func(_ context.Context, _, text string) error {
			_, err := fmt.Println(text)
			return err
		},
	}
}
