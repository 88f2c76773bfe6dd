package hook_test

import (
	"context"
	"fmt"

	"github.com/motcua/motcua/engine/internal/hook"
)

// Each plugin sets only the hooks that it needs, and the engine calls them all through one list.
func Example() {
	alerts := hook.Set{Reset: func(_ context.Context, district, officer, _, by string) error {
		fmt.Printf("%s has reset the password of %s in %s\n", by, officer, district)
		return nil
	}}
	mail := hook.Set{Failed: func() int64 { return 2 }}
	sms := hook.Set{Failed: func() int64 { return 1 }}
	hooks := hook.List{alerts, mail, sms}

	err := hooks.Reset(context.Background(), "borough", "bob", "invitation-1", "alice")
	fmt.Println(err, hooks.Failed())
	// Output:
	// alice has reset the password of bob in borough
	// <nil> 3
}
