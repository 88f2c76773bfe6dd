package lookup_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/view"
)

// A case is found by its key, and a unit by its title in any spelling.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng := must(engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("../../../examples/first"), Language: "en"}))

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	opened := must(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site}))

	ctx, call, err := apicall.Begin(ctx, apicall.Unwrap(alice), apicall.Query)
	if err != nil {
		log.Fatal(err)
	}

	found := must(call.Find.Case(ctx, "PP-1", auth.OpCaseShow))
	fmt.Println(found.Case.String() == opened.Case)

	unit := must(call.Find.Resolve(ctx, errs.NounUnit, "borough", "", "FRONT DESK"))
	fmt.Println(unit)
	// Output:
	// true
	// desk
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
