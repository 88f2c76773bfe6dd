package engine_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"testing/fstest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

var searchFiles = fstest.MapFS{
	"town.yaml": {Data: []byte(`language: 1
district: town
calendar: weekdays
units: {desk: {title: Desk, officers: {cleo: [clerk]}}}
roles: {clerk: desk}
procedures: {search: {}}
`)},
	"search.yaml": {Data: []byte(`language: 1
procedure: search
version: 1
title: Title search
legal: {basis: [Land Registration Act]}
roles: {clerk: Clerk}
data: {site: {type: string, title: Site}}
open: {title: Receive, by: clerk, needs: [site], to: registry}
states:
  registry:
    owner: clerk
    duty: Look the site up
    task: registry
    attempts: 3
    within: 24 hours
    transitions:
      found: {title: Found, by: program, to: done}
      failed: {title: Look-up failed, after: failure, to: by_hand}
      silent: {title: No answer, after: expiry, to: by_hand}
  by_hand: {owner: clerk, duty: Ring the registry, within: 2 working days, transitions: {rang: {title: Done, to: done}}}
  done: {title: Done, outcome: done}
`)},
}

var errNoSuchSite = errors.New("no such site")

// askRegistry stands for a call to another system, which fails.
func askRegistry(_ context.Context, _, _ string) error { return errors.New("status 500") }

// A task is tried three times, and then a person takes over.
func ExampleEngine_Work() {
	ctx := context.Background()
	must := func(err error) {
		if err != nil {
			log.Fatal(err)
		}
	}
	config := engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Files: searchFiles, Calendars: procedures.Calendar,
		Log: slog.New(slog.DiscardHandler),
	}
	config.MaxHandlers = map[string]int{"registry": 4}
	config.GracePeriod = 20 * time.Second
	monday := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	must(config.Store.Advance(ctx, monday))
	eng, err := engine.Open(ctx, config)
	must(err)

	err = eng.Work(ctx, "registry", func(ctx context.Context, c view.CaseDetail) (engine.Command, error) {
		fmt.Println("attempt", engine.Attempt(ctx))
		err := askRegistry(ctx, c.Values.Text("site"), c.TaskID)
		if errors.Is(err, errNoSuchSite) {
			err = &errs.RejectedError{Err: err} // trying again cannot help
		}
		return engine.Command{Event: "found"}, err
	})
	must(err)

	cleo := eng.As(view.Identity{District: "town", Officer: "cleo"})
	site := engine.Command{Input: map[string]any{"site": "1 High Street"}}
	_, err = cleo.OpenCase(ctx, engine.Opening{Procedure: "search", Key: "A", Command: site})
	must(err)
	must(eng.Advance(ctx, monday.Add(time.Minute))) // a service calls eng.Run instead

	c, err := cleo.Case(ctx, "A")
	must(err)
	fmt.Println(c.State)
	// Output:
	// attempt 1
	// attempt 2
	// attempt 3
	// by_hand
}
