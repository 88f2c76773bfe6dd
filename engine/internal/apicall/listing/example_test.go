package listing_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/view"
)

// ResolveQuery first resolves the names in a query, and checks that the caller may run it. Page then lists the cases.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng := must(engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("../../../examples/first"), Language: "en"}))

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	must(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site}))

	ctx, call, err := apicall.Begin(ctx, apicall.Unwrap(alice), apicall.Query)
	if err != nil {
		log.Fatal(err)
	}

	// The query names the unit by its title.
	query := &view.Query{Unit: "Front desk", Open: true, Limit: 10}
	district := must(call.List.ResolveQuery(ctx, query))

	page, _, err := call.List.Page(ctx, district, query)
	if err != nil {
		log.Fatal(err)
	}
	for _, item := range page {
		fmt.Println(item.View.Application.Key, item.View.Assignee.Unit)
	}
	// Output: PP-1 desk
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
