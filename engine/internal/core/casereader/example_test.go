package casereader_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/core"
)

// A case is read with its journal, once package lookup has checked that the caller may see it.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng := must(engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("../../../examples/first"), Language: "en"}))

	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	must(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site}))

	ctx, call, err := core.Begin(ctx, core.Unwrap(alice), core.Query)
	if err != nil {
		log.Fatal(err)
	}

	key := must(call.Find.OwnCase(ctx, "PP-1", auth.OpCaseShow))
	permit := must(call.Read.Case(ctx, key))
	fmt.Println(permit.File.Procedure, permit.Entries[0].Kind)
	// Output: permit opened
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
