package councils_test

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

//go:embed *.yaml
var files embed.FS

func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{Virtual: true})
	eng, err := engine.Open(ctx, engine.Config{
		Store: db, Files: files, Language: "en",
		Builtins: []string{engine.Transfer},
	})
	check(err)
	check(eng.Advance(ctx, time.Date(2026, time.June, 1, 10, 0, 0, 0, time.UTC)))

	for council, clerk := range map[string]string{"ash": "alice", "birch": "bob"} {
		post := engine.Post{Unit: "records", Officer: clerk, Roles: []string{"clerk"}, IsHead: true}
		check(eng.SetStaff(ctx, council, engine.Staff{Posts: []engine.Post{post}}))
	}
	alice := eng.As(view.Identity{District: "ash", Officer: "alice"})
	bob := eng.As(view.Identity{District: "birch", Officer: "bob"})

	// Ash receives a request that Birch must answer.
	subject := engine.Command{Input: map[string]any{"subject": "Potholes in Birch Lane"}}
	_, err = alice.OpenCase(ctx, engine.Opening{Procedure: "request", Key: "ASH-17", Command: subject})
	check(err)
	_, err = alice.Do(ctx, "ASH-17", engine.Command{
		Event: engine.Transfer,
		Input: map[string]any{engine.KeyDistrict: "birch", engine.KeyReason: "The road is in Birch"},
	})
	check(err)

	// Ash receives a second request, and does nothing about it.
	subject = engine.Command{Input: map[string]any{"subject": "Street lights in Birch Square"}}
	_, err = alice.OpenCase(ctx, engine.Opening{Procedure: "request", Key: "ASH-18", Command: subject})
	check(err)

	work, err := bob.Cases(ctx, view.Query{Mine: "bob"})
	check(err)
	for _, c := range work.Cases {
		fmt.Printf("Bob has %s: %s, due %s\n", c.Application.Key, c.Subject, view.FormatDue(*c.Result.Due, c.Zone))
	}

	// For Alice, the key names the case that ended with the transfer. For Bob, it names the successor in Birch. He
	// answers four days late.
	check(eng.Advance(ctx, time.Date(2026, time.July, 3, 10, 0, 0, 0, time.UTC)))
	_, err = alice.Do(ctx, "ASH-17", engine.Command{Event: "disclose"})
	fmt.Println("Alice is refused:", errors.Is(err, errs.ErrRefused))
	_, err = bob.Do(ctx, "ASH-17", engine.Command{Event: "disclose"})
	check(err)

	// Ash transfers the second request after its due date. Birch gets a new time limit, and the delay counts in Ash.
	_, err = alice.Do(ctx, "ASH-18", engine.Command{
		Event: engine.Transfer,
		Input: map[string]any{engine.KeyDistrict: "birch", engine.KeyReason: "The square is in Birch"},
	})
	check(err)

	late, err := countLate(ctx, eng.Operator(), "2026-06")
	check(err)
	fmt.Println("late in June:", late)
	// Output:
	// Bob has ASH-17: Potholes in Birch Lane, due 29/06/2026 17:00
	// Alice is refused: true
	// late in June: 2
}

// countLate counts the applications that first missed a due date in a period, whatever has become of them since.
func countLate(ctx context.Context, client *engine.Client, period view.Period) (int, error) {
	late := 0
	for _, err := range client.AllCases(ctx, view.Query{Report: view.ReportFilter{MissedIn: period}}) {
		if err != nil {
			return 0, err
		}
		late++
	}
	return late, nil
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
