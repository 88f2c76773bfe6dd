package webhook_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/view"
)

// printer is a Sender that prints each post. A real program uses package adapters/httppost.
type printer struct{}

func (printer) Check(string) error { return nil }

func (printer) Send(_ context.Context, url string, _ []string, _ string, body []byte) error {
	var post struct {
		Type      string
		Timestamp time.Time
		Data      struct{ Application struct{ Key string } }
	}
	if err := json.Unmarshal(body, &post); err != nil {
		return err
	}
	fmt.Println(url, post.Type, post.Data.Application.Key, post.Timestamp.Format(time.DateOnly))
	return nil
}

// A webhook posts every journal entry of the borough's permits to a portal.
func Example() {
	ctx := context.Background()
	eng := must(engine.Open(ctx, engine.Config{
		Store:    memory.New(memory.Config{Virtual: true}),
		Files:    os.DirFS("../../examples/first"),
		Language: "en",
		Plugins:  []engine.Plugin{webhook.New(webhook.Config{Sender: printer{}})},
	}))
	check(eng.Advance(ctx, time.Date(2026, time.March, 2, 10, 0, 0, 0, time.UTC)))

	// The response has the secret with which the portal verifies the posts.
	must(webhook.For(eng.Operator()).Add(ctx, webhook.Endpoint{
		URL:        "https://portal.example/motcua",
		Procedures: []string{"permit"},
	}))

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	must(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site}))
	must(alice.Do(ctx, "PP-1", engine.Command{Event: "validate"}))

	check(eng.RunOnce(ctx)) // a server calls Run instead
	// Output:
	// https://portal.example/motcua case.opened PP-1 2026-03-02
	// https://portal.example/motcua case.moved PP-1 2026-03-02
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
