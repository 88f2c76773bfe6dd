package plugin_test

import (
	"context"
	"fmt"

	"github.com/motcua/motcua/engine/internal/service/plugin"
)

// Each plugin sets only the hooks that it needs, and the engine calls them all through one list.
func Example() {
	ctx := context.Background()
	alerts := plugin.Hooks{
		Reset: func(_ context.Context, district, officer, _, by string) error {
			fmt.Printf("%s has reset the password of %s in %s\n", by, officer, district)
			return nil
		},
	}
	mail := plugin.Hooks{Resends: func(context.Context, string) (int, error) { return 2, nil }}
	sms := plugin.Hooks{Resends: func(context.Context, string) (int, error) { return 1, nil }}
	hooks := plugin.List{alerts, mail, sms}

	// Only alerts has this hook.
	err := hooks.Reset(ctx, "borough", "bob", "invitation-1", "alice")
	fmt.Println(err)

	// The list adds up the counts of mail and sms.
	fmt.Println(hooks.Resends(ctx, "borough"))
	// Output:
	// alice has reset the password of bob in borough
	// <nil>
	// 3 <nil>
}
