package kv_test

import (
	"context"
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// Each table declares how it is erased, so the code that stores an officer's settings needs no erasure logic of its
// own.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{})

	type settings struct{ Phone string }
	if err := kv.Choice.Put(ctx, db, "ward", "an", settings{Phone: "0912345678"}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(kv.Get[settings](ctx, db, kv.Choice, "ward", "an"))

	// Each table whose values may name an officer needs an eraser. Here those tables are empty.
	findNothing := func() (found bool, err error) { return false, nil }
	erasers := map[kv.Table]kv.Eraser{kv.Plan: findNothing, kv.Alert: findNothing}
	if _, err := kv.EraseOfficer(ctx, db, []string{"ward"}, "an", erasers); err != nil {
		log.Fatal(err)
	}
	fmt.Println(kv.Get[settings](ctx, db, kv.Choice, "ward", "an"))
	// Output:
	// {0912345678} true <nil>
	// {} false <nil>
}
