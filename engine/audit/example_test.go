package audit_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/view"
)

// This example audits a store. It then makes a proof of one case, which can be verified without access to the store.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{Virtual: true})
	eng := must(engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("../examples/first"), Language: "en"}))
	check(eng.Advance(ctx, time.Date(2026, time.March, 2, 10, 0, 0, 0, time.UTC)))

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	must(alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site}))
	must(alice.Do(ctx, "PP-1", engine.Command{Event: "validate"}))

	result := must(audit.Replay(ctx, db, audit.Options{}))
	fmt.Printf("store intact: %t (%d case, %d entries)\n", result.OK, result.Cases, result.Entries)

	// A proof travels as JSON, and is verified without the store.
	proof := must(audit.For(eng.Operator()).Prove(ctx, "PP-1", audit.ProofOptions{}))
	genuine := must(json.Marshal(proof))
	fmt.Println("proof holds:", must(audit.VerifyProof(genuine, nil)).OK)

	proof.Entries[1].Position++
	altered := must(json.Marshal(proof))
	fmt.Println("altered proof holds:", must(audit.VerifyProof(altered, nil)).OK)
	// Output:
	// store intact: true (1 case, 2 entries)
	// proof holds: true
	// altered proof holds: false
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
