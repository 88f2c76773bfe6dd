package notification_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/outbound"
)

// printer is a Sender that prints each notification. A real program uses package adapters/mail or adapters/httppost.
type printer struct{}

func (printer) SendNotification(_ context.Context, n outbound.Notification) error {
	fmt.Println(n.To.Officer, n.To.Phone, n.Topics)
	return nil
}

// An officer gives a telephone number, and gets a digest of her work the next morning.
func Example() {
	ctx := context.Background()
	eng := must(engine.Open(ctx, engine.Config{
		Store:    memory.New(memory.Config{Virtual: true}),
		Files:    os.DirFS("../examples/first"),
		Language: "en",
		Plugins:  []engine.Plugin{notification.New(notification.Config{Gateway: printer{}})},
	}))
	check(eng.Advance(ctx, time.Date(2026, time.March, 2, 16, 0, 0, 0, time.UTC)))

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	settings := must(notification.For(alice).Settings(ctx, "")) // her own
	settings.Phone = "+44 7700 900123"
	must(notification.For(alice).SetSettings(ctx, settings))

	// The new case stays at her desk overnight.
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	must(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site}))

	check(eng.Advance(ctx, time.Date(2026, time.March, 3, 9, 0, 0, 0, time.UTC)))
	check(eng.RunOnce(ctx)) // a server calls Run instead
	// Output:
	// alice +447700900123 [digest]
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
