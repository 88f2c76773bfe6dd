package core_test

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

// A feature's method begins a call, checks the right, and then reads.
func Example() {
	countUnits := func(ctx context.Context, client *engine.Client) (int, error) {
		ctx, call, err := core.Begin(ctx, core.Unwrap(client), core.RegisterQuery)
		if err != nil {
			return 0, err
		}

		name, err := call.Rights.DistrictFor(ctx, auth.OpDistrictShow)
		if err != nil {
			return 0, err
		}

		district, err := call.District(ctx, name)
		if err != nil {
			return 0, err
		}
		return len(district.Organisation().Units()), nil
	}

	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}),
		Files: os.DirFS("../../examples/first"),
	})
	if err != nil {
		log.Fatal(err)
	}

	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	fmt.Println(countUnits(ctx, alice))

	// The borough has no officer of this name.
	mallory := eng.As(engine.Identity{District: "borough", Officer: "mallory"})
	_, err = countUnits(ctx, mallory)
	fmt.Println(errors.Is(err, engine.ErrDenied))
	// Output:
	// 2 <nil>
	// true
}
