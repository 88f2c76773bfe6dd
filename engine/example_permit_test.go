package engine_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/view"
)

// The folder examples/first has three files: the procedure for a skip permit, a calendar, and a borough with two
// officers. Open publishes the procedure and creates the borough.
func ExampleOpen() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store:    memory.New(memory.Config{}), // or that of sqlite.Open or postgres.Open
		Files:    os.DirFS("examples/first"),  // or an embed.FS
		Language: "en",
	})
	check(err)

	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	borough, err := alice.District(ctx)
	check(err)
	for _, p := range borough.Procedures {
		fmt.Println(p.Title)
	}
	// Output: Skip permit
}

// A key is the program's own name for a case. It also makes the opening safe to send again.
func ExampleClient_OpenCase() {
	ctx := context.Background()
	db := memory.New(memory.Config{Virtual: true}) // its clock moves only with Advance
	eng, err := engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("examples/first"), Language: "en"})
	check(err)
	monday := time.Date(2026, time.November, 16, 10, 0, 0, 0, time.UTC)
	check(eng.Advance(ctx, monday))

	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	opened, err := alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site})
	check(err)
	fmt.Println(opened.Number)

	permit, err := alice.Case(ctx, "PP-1")
	check(err)
	fmt.Printf("%s: %s\n", permit.Holder.UnitTitle, *permit.Duty)
	fmt.Println("due", permit.Due.Format("Monday 15:04"))
	// Output:
	// borough-261116-0001
	// Front desk: Check the application
	// due Wednesday 17:00
}

// A move with an ID takes effect once, however often it is sent. A move that the procedure does not allow is refused
// with a reason.
func ExampleClient_Do() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng, err := engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("examples/first"), Language: "en"})
	check(err)

	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	_, err = alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site})
	check(err)

	for range 2 {
		result, err := alice.Do(ctx, "PP-1", engine.Command{ID: "validate PP-1", Event: "validate"})
		check(err)
		fmt.Printf("now in %s, replayed: %t\n", result.Entry.To, result.Replayed)
	}

	// Only the inspector may grant the permit.
	_, err = alice.Do(ctx, "PP-1", engine.Command{Event: "grant"})
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok {
		fmt.Println("refused:", refused.Detail.Code)
	}
	// Output:
	// now in inspection, replayed: false
	// now in inspection, replayed: true
	// refused: not_yours
}

// Query.Mine lists the work of an officer, the most urgent first.
func ExampleClient_Cases() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng, err := engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("examples/first"), Language: "en"})
	check(err)

	// Alice opens two cases, and hands the second to Bob, the inspector.
	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	for _, key := range []string{"PP-1", "PP-2"} {
		_, err := alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: key, Command: site})
		check(err)
	}
	_, err = alice.Do(ctx, "PP-2", engine.Command{Event: "validate"})
	check(err)

	for _, officer := range []string{"alice", "bob"} {
		client := eng.As(engine.Identity{District: "borough", Officer: officer})
		work, err := client.Cases(ctx, engine.Query{Mine: officer, Limit: 20})
		check(err)
		for _, permit := range work.Cases {
			fmt.Printf("%s has %s: %s\n", officer, permit.Key, *permit.Duty)
		}
	}
	// Output:
	// alice has PP-1: Check the application
	// bob has PP-2: Inspect the site and decide
}

// A subscription is durable: after a restart, the same name resumes where it stopped.
func ExampleEngine_On() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng, err := engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("examples/first"), Language: "en"})
	check(err)

	err = eng.On(ctx, "letters", func(_ context.Context, event view.Event) error {
		switch event.Entry.Kind {
		case view.EntryOpened:
			fmt.Println(event.Key, "was received")
		case view.EntryMoved:
			fmt.Println(event.Key, "has moved on")
		}
		return nil // after an error, the event is delivered again
	})
	check(err)

	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	_, err = alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site})
	check(err)
	_, err = alice.Do(ctx, "PP-1", engine.Command{Event: "validate"})
	check(err)

	check(eng.RunOnce(ctx)) // a server calls Run instead, in a goroutine
	// Output:
	// PP-1 was received
	// PP-1 has moved on
}

// InTx writes the program's own rows in the transaction of a move. Both commit, or neither does.
func ExampleCommand_inTx() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "motcua-example")
	check(err)
	defer os.RemoveAll(dir)

	path := filepath.Join(dir, "cases.db")
	db, err := sqlite.Open(ctx, sqlite.Config{Path: path, Mode: sqlite.Create})
	check(err)
	defer db.Close()

	// To share a transaction with the cases, the program's table is in the same file.
	own, err := sql.Open("sqlite", path+"?_pragma=busy_timeout(5000)")
	check(err)
	defer own.Close()
	_, err = own.ExecContext(ctx, `create table fee (permit text, pence integer)`)
	check(err)

	eng, err := engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("examples/first"), Language: "en"})
	check(err)

	alice := eng.As(engine.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	_, err = alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site})
	check(err)

	chargeFee := func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, `insert into fee values ('PP-1', 4500)`)
		return err
	}
	for range 2 { // the retry has the same ID, so it adds no second row
		_, err := alice.Do(ctx, "PP-1", engine.Command{ID: "validate PP-1", Event: "validate", InTx: chargeFee})
		check(err)
	}

	var pence int
	check(own.QueryRowContext(ctx, `select sum(pence) from fee`).Scan(&pence))
	fmt.Println(pence, "pence charged")
	// Output: 4500 pence charged
}
