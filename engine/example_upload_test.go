package engine_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// Scans are uploaded first, and a command then names them. The move that follows is safe to send twice.
func ExampleClient_Upload() {
	leave := inEmptyFolder()
	defer leave()

	ctx, stop := context.WithCancel(context.Background())
	db, err := sqlite.Open(ctx, sqlite.Config{Path: "cases.db", Mode: sqlite.Create}) // or postgres.Open
	check(err)
	defer db.Close()
	defer stop()

	eng, err := engine.Open(ctx, engine.Config{
		Store:       db,
		Attachments: folder.NewAttachments("attachments"),
		Procedures:  procedures.Load,
		Calendars:   procedures.Calendar,
	})
	check(err)
	go eng.Run(ctx) // until ctx ends

	ward, err := procedures.District("phuong-hoan-kiem")
	check(err)
	operator := admin.For(eng.Operator())
	_, err = operator.LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: ward}, admin.LoadOptions{})
	check(err)

	// Each upload returns an ID, which the command gives under the name of the document.
	diep := eng.As(engine.Identity{District: "phuong-hoan-kiem", Officer: "diep"}).In(i18n.EN)
	input := map[string]any{"requester": "Nguyễn Văn A", "copies": 2}
	for _, document := range []string{"original", "copy"} {
		scan, err := diep.Upload(ctx, strings.NewReader("a scan"))
		check(err)
		input[document] = scan.ID
	}

	opened, err := diep.OpenCase(ctx, engine.Opening{Procedure: "certified-copy", Command: engine.Command{Input: input}})
	check(err)

	seen, err := diep.Case(ctx, opened.Number)
	check(err)
	usual := seen.Next[0] // the usual move comes first
	fmt.Println(usual.Event, usual.Title, usual.Possible)

	// Base ties the move to the case as the officer saw it, and ID lets the engine recognise the repeat.
	submit := engine.Command{ID: "form 4711", Event: "submit", Base: seen.Base}
	for range 2 {
		result, err := diep.Do(ctx, seen.Number, submit)
		if refused, ok := errors.AsType[*engine.RefusedError](err); ok {
			fmt.Println(refused.Detail.Reason, refused.Detail.Allowed)
		}
		fmt.Println("replayed:", result.Replayed, "error:", err)
	}
	// Output:
	// submit Submit for signature true
	// replayed: false error: <nil>
	// replayed: true error: <nil>
}

// inEmptyFolder changes to a new temporary folder, and returns the function that leaves and removes it.
func inEmptyFolder() (leave func()) {
	before, err := os.Getwd()
	check(err)
	dir, err := os.MkdirTemp("", "motcua-example")
	check(err)
	check(os.Chdir(dir))

	return func() {
		check(os.Chdir(before))
		check(os.RemoveAll(dir))
	}
}
