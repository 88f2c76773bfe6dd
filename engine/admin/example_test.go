package admin_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/view"
)

// A new version of a procedure is first published, and then adopted.
func Example() {
	ctx := context.Background()
	eng := openEngine(ctx)
	operator := admin.For(eng.Operator())

	must(operator.Publish(ctx, secondVersion()))
	rollout := must(operator.Adopt(ctx, admin.Adoption{Procedure: "permit", Version: 2}))
	for _, d := range rollout.Districts {
		fmt.Printf("%s: %s, from version %d to %d\n", d.District, d.Status, d.Versions[0].From, d.Versions[0].To)
	}

	// A clerk is not an administrator.
	alice := admin.For(eng.As(view.Identity{District: "borough", Officer: "alice"}))
	_, err := alice.Adopt(ctx, admin.Adoption{Procedure: "permit", Version: 2, Withdraw: true})
	fmt.Println("denied:", errors.Is(err, errs.ErrDenied))
	// Output:
	// borough: changed, from version 1 to 2
	// denied: true
}

// To change a district, export its current file, edit it and load it. The exported file names its base, which is the
// state that it was exported from. The engine uses the base to avoid overwriting other people's changes.
func ExampleClient_LoadDistricts() {
	ctx := context.Background()
	eng := openEngine(ctx)
	borough := admin.For(eng.Operator().InDistrict("borough"))

	current := must(borough.DistrictFile(ctx))
	edited := source.File{
		Name: "borough.yaml",
		Text: []byte(strings.ReplaceAll(current.File, "Front desk", "Reception")),
	}
	result := must(borough.LoadDistricts(ctx, []source.File{edited}, admin.LoadOptions{}))
	fmt.Println("records:", result.Districts[0].Records)

	// A second edit starts from the same file, whose base is now out of date.
	edited.Text = []byte(strings.ReplaceAll(current.File, "Front desk", "Counter"))
	_, err := borough.LoadDistricts(ctx, []source.File{edited}, admin.LoadOptions{})
	fmt.Println("conflict:", errors.Is(err, errs.ErrConflict))
	// Output:
	// records: 1
	// conflict: true
}

// A trial runs cases under a draft of a procedure, without publishing the draft.
func ExampleClient_Trial() {
	ctx := context.Background()
	eng := openEngine(ctx)
	alice := view.Identity{District: "borough", Officer: "alice"}

	// A trial is a second engine, with a store of its own.
	scratch := memory.New(memory.Config{Virtual: true})
	trial := must(admin.For(eng.As(alice)).Trial(ctx, scratch, secondVersion()))

	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	opened := must(trial.As(alice).OpenCase(ctx, engine.Opening{Procedure: "permit", Command: site}))
	permit := must(trial.As(alice).Case(ctx, opened.Number))
	fmt.Println("version", permit.Version)
	// Output: version 2
}

// openEngine opens an engine in memory. Its district "borough" runs version 1 of the procedure "permit".
func openEngine(ctx context.Context) *engine.Engine {
	return must(engine.Open(ctx, engine.Config{
		Store:    memory.New(memory.Config{Virtual: true}),
		Files:    os.DirFS("../examples/first"),
		Language: "en",
	}))
}

// secondVersion returns version 2 of "permit", which allows less time for the inspection.
func secondVersion() source.File {
	text := must(os.ReadFile("../examples/first/permit.yaml"))
	text = bytes.Replace(text, []byte("version: 1"), []byte("version: 2"), 1)
	text = bytes.Replace(text, []byte("5 working days"), []byte("3 working days"), 1)
	return source.File{Name: "permit.yaml", Text: text}
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
