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
	defer inEmptyFolder()()
	ctx, stop := context.WithCancel(context.Background())
	db, err := sqlite.Open(ctx, sqlite.Config{Path: "cases.db", Mode: sqlite.Create}) // or postgres.Open
	check(err)
	defer db.Close()
	defer stop()
	eng, err := engine.Open(ctx, engine.Config{
		Store: db, Attachments: folder.NewAttachments("attachments"), Procedures: procedures.Load, Calendars: procedures.Calendar,
	})
	check(err)
	go eng.Run(ctx) // until ctx ends

	ward, err := procedures.District("phuong-hoan-kiem")
	check(err)
	_, err = admin.For(eng.Operator()).LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: ward}, admin.LoadOptions{})
	check(err)
	diep := eng.As(engine.Identity{District: "phuong-hoan-kiem", Officer: "diep"}).In(i18n.EN)
	attachments := map[string]string{}
	for _, name := range []string{"original", "copy"} {
		scan, err := diep.Upload(ctx, strings.NewReader("a scan"))
		check(err)
		attachments[name] = scan.ID
	}
	opened, err := diep.OpenCase(ctx, engine.Opening{Procedure: "certified-copy", Command: engine.Command{
		Values: map[string]string{"requester": "Nguyễn Văn A", "copies": "2"}, Documents: attachments,
	}})
	check(err)
	c, err := diep.Case(ctx, opened.Number)
	check(err)

	usual := c.Next[0] // the usual move comes first
	fmt.Println(usual.Event, usual.Title, usual.Possible)
	for range 2 {
		result, err := diep.Do(ctx, c.Number, engine.Command{ID: "form 4711", Event: "submit", Base: c.Base})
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
	return func() { check(errors.Join(os.Chdir(before), os.RemoveAll(dir))) }
}
