package backup_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/view"
)

// A store in memory is backed up, and the backup is restored into a new SQLite database.
func Example() {
	ctx := context.Background()
	original := must(engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}),
		Files: os.DirFS("../examples/first"),
	}))
	if err := original.Advance(ctx, time.Date(2026, time.March, 2, 10, 0, 0, 0, time.UTC)); err != nil {
		log.Fatal(err)
	}

	alice := view.Identity{District: "borough", Officer: "alice"}
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	must(original.As(alice).OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site}))

	// A backup is itself a store.
	saved := memory.New(memory.Config{Virtual: true})
	written := must(backup.Write(ctx, original, saved, backup.Options{}))
	if err := backup.Verify(ctx, saved, written); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("saved %d district with %d case\n", written.Districts, written.Cases)

	dir := must(os.MkdirTemp("", "restore"))
	defer os.RemoveAll(dir)
	db := must(sqlite.Open(ctx, sqlite.Config{
		Path:    filepath.Join(dir, "cases.db"),
		Mode:    sqlite.Create,
		Virtual: true,
	}))
	defer db.Close()

	// The new engine gets no Files, because the procedure and the district come from the backup.
	restored := must(engine.Open(ctx, engine.Config{Store: db, Language: "en"}))
	_, epochs, err := backup.Restore(ctx, restored, saved, backup.Options{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("new epoch in", epochs[0].District)

	permit := must(restored.As(alice).Case(ctx, "PP-1"))
	fmt.Println(*permit.Duty)
	// Output:
	// saved 1 district with 1 case
	// new epoch in borough
	// Check the application
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
