package kv_test

import (
	"context"
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/internal/kv"
)

// The code that stores an officer's settings says nothing about erasure. The table's rule does.
func Example() {
	type settings struct{ Phone string }
	ctx, s := context.Background(), memory.New(memory.Config{})
	if err := kv.Choice.Put(ctx, s, "ward", "an", settings{Phone: "0912345678"}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(kv.Get[settings](ctx, s, kv.Choice, "ward", "an"))

	nothing := func() (found bool, err error) { return false, nil }
	if _, err := kv.ForgetOfficer(ctx, s, []string{"ward"}, "an", map[kv.Table]kv.Eraser{kv.Plan: nothing, kv.Alert: nothing}); err != nil {
		log.Fatal(err)
	}
	fmt.Println(kv.Get[settings](ctx, s, kv.Choice, "ward", "an"))
	// Output:
	// {0912345678} true <nil>
	// {} false <nil>
}
