package province_test

import (
	"bytes"
	"context"
	"embed"
	"fmt"
	"testing/fstest"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

//go:embed *.yaml
var embedded embed.FS

// A county deploys its catalogue to two wards, then a new version, and then rolls that back.
func Example() {
	db := memory.New(memory.Config{Virtual: true})
	files := firstRelease()
	deploy(db, files) // both wards run version 1

	edit(files, "permit.yaml", "version: 1", "version: 2")
	edit(files, "permit.yaml", "5 working days", "3 working days")
	edit(files, "county.yaml", "revision: 1", "revision: 2")
	deploy(db, files) // both run version 2

	files = firstRelease()
	deploy(db, files) // still version 2, with a warning: this may be an old replica

	edit(files, "county.yaml", "revision: 1", "revision: 3")
	deploy(db, files) // rolled back to version 1

	// Output:
	// map[east:1 west:1]
	// map[east:2 west:2]
	// map[east:2 west:2]
	// map[east:1 west:1]
}

// deploy starts the program with some files, and prints the version that each ward then runs.
func deploy(db store.Store, files fstest.MapFS) {
	ctx := context.Background()
	eng := must(engine.Open(ctx, engine.Config{Store: db, Files: files, Calendars: procedures.Calendar}))

	versions := map[string]int{}
	for _, ward := range []string{"east", "west"} {
		versions[ward] = must(eng.Operator().InDistrict(ward).District(ctx)).Procedures[0].Version
	}
	fmt.Println(versions)
}

// firstRelease returns a copy of the embedded files. A real program passes those to Open directly.
func firstRelease() fstest.MapFS {
	files := fstest.MapFS{}
	for _, entry := range must(embedded.ReadDir(".")) {
		files[entry.Name()] = &fstest.MapFile{Data: must(embedded.ReadFile(entry.Name()))}
	}
	return files
}

// edit stands for a commit to the program's repository.
func edit(files fstest.MapFS, name, before, after string) {
	files[name].Data = bytes.Replace(files[name].Data, []byte(before), []byte(after), 1)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
