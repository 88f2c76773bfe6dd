package report_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// Two applications for a permit are received. One is granted the next day, and the other is left until it is overdue.
func Example() {
	ctx := context.Background()
	eng := must(engine.Open(ctx, engine.Config{
		Store:    memory.New(memory.Config{Virtual: true}),
		Files:    os.DirFS("../examples/first"),
		Language: "en",
	}))
	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	bob := eng.As(view.Identity{District: "borough", Officer: "bob"})

	monday := time.Date(2026, time.March, 2, 10, 0, 0, 0, time.UTC)
	check(eng.Advance(ctx, monday))
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	must(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site}))
	must(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-2", Command: site}))

	// A week passes, in which only PP-1 is dealt with.
	must(alice.Do(ctx, "PP-1", engine.Command{Event: "validate"}))
	must(bob.Do(ctx, "PP-1", engine.Command{Event: "grant", At: monday.AddDate(0, 0, 1)}))
	check(eng.Advance(ctx, monday.AddDate(0, 0, 7)))

	overview := must(report.For(alice).Overview(ctx, report.OverviewQuery{}))
	for _, d := range overview.Districts {
		fmt.Printf("%s: %d done, %d open, %d overdue\n", d.District, d.Done, d.Open, d.AnyOverdue)
	}

	// Without an officer's name, WorkLog returns the caller's own.
	work := must(report.For(bob).WorkLog(ctx, "", "2026-03"))
	fmt.Printf("%s completed %d step in %s\n", work.Officer, len(work.Items), work.Month)

	// Alice is not the head of Bob's unit.
	_, err := report.For(alice).WorkLog(ctx, "bob", "2026-03")
	fmt.Println("denied:", errors.Is(err, errs.ErrDenied))
	// Output:
	// borough: 1 done, 1 open, 1 overdue
	// bob completed 1 step in 2026-03
	// denied: true
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
