package authz_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/internal/core"
)

// Alice heads the front desk. She may list cases, but only an administrator may load a district file.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng := must(engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("../../../examples/first"), Language: "en"}))
	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})

	ctx, call, err := core.Begin(ctx, core.Unwrap(alice), core.Present)
	if err != nil {
		log.Fatal(err)
	}

	err = call.Rights.Check(ctx, auth.OpCaseList, "borough", "")
	fmt.Println(err)

	err = call.Rights.Check(ctx, auth.OpDistrictLoad, "borough", "")
	fmt.Println(errors.Is(err, engine.ErrDenied))
	// Output:
	// <nil>
	// true
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
