package snapshot_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/view"
)

// A snapshot reads a district once, however often the call needs it.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng := must(engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("../../../examples/first"), Language: "en"}))
	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})

	s := snapshot.New(apicall.Unwrap(alice))
	first := must(s.District(ctx, "borough"))
	second := must(s.District(ctx, "borough"))
	fmt.Println(first.UnitTitle("desk"), first == second)
	// Output: Front desk true
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
