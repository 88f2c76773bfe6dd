package external_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/externallist"
)

// The operator loads the list of 4 March, and a clerk reads which of its cases are overdue.
func Example() {
	ctx := context.Background()
	eng := must(engine.Open(ctx, engine.Config{
		Store:    memory.New(memory.Config{Virtual: true}),
		Files:    os.DirFS("../examples/first"),
		Language: "en",
	}))
	if err := eng.Advance(ctx, time.Date(2026, time.March, 4, 9, 0, 0, 0, time.UTC)); err != nil {
		log.Fatal(err)
	}

	// Package adapters/listfile reads such a list from another system's export.
	march := func(day int) calendar.Date { return calendar.DateOf(2026, time.March, day) }
	list := externallist.List{
		Day:  march(4),
		File: "export.xlsx",
		Cases: []externallist.Case{
			{Code: "H99.31-260223-0001", Unit: "Highways", Due: externallist.Moment{Date: march(2)}},
			{Code: "H99.31-260302-0002", Unit: "Front desk", Due: externallist.Moment{Date: march(9)}},
		},
	}

	result := must(external.For(eng.Operator()).Load(ctx, "portal", []externallist.List{list}))
	loaded := result.Lists[0]
	fmt.Printf("%s: %s, with %d cases\n", loaded.File, loaded.Effect, loaded.ExternalCases)

	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	daily := must(external.For(alice).DailyReport(ctx))
	for _, c := range daily.Overdue {
		fmt.Println("overdue:", c.Code)
	}
	// Output:
	// export.xlsx: added, with 2 cases
	// overdue: H99.31-260223-0001
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
