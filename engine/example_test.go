package engine_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/looplab/fsm"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// A program opens an engine with the procedures that ship with motcua, and loads a district. An officer then opens a
// case, which becomes overdue.
func Example() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store:       memory.New(memory.Config{Virtual: true}), // its clock moves only with Advance
		Attachments: new(memory.Attachments),
		Procedures:  procedures.Load,
		Calendars:   procedures.Calendar,
		Language:    i18n.EN,
	})
	check(err)

	// A district's file names its units, its officers and the procedures that it runs.
	ward, err := procedures.District("phuong-hoan-kiem")
	check(err)
	operator := admin.For(eng.Operator())
	_, err = operator.LoadDistricts(ctx, []source.File{{Name: "ward.yaml", Text: ward}}, admin.LoadOptions{})
	check(err)

	monday := time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC) // 09:00 in Viet Nam
	check(eng.Advance(ctx, monday))

	// The officer uploads two scans, and opens a case that refers to them.
	diep := eng.As(view.Identity{District: "phuong-hoan-kiem", Officer: "diep"})
	original, err := diep.Upload(ctx, strings.NewReader("a scan")) // usually an open file
	check(err)
	photocopy, err := diep.Upload(ctx, strings.NewReader("another scan"))
	check(err)
	opened, err := diep.OpenCase(ctx, engine.Opening{
		Procedure: "certified-copy",
		Input: map[string]any{
			"requester": "Nguyễn Văn A",
			"copies":    "2",
			"original":  original.ID,
			"copy":      photocopy.ID,
		},
	})
	check(err)

	// The case says who holds it, what they must do, and by when.
	seen, err := diep.Case(ctx, opened.Number)
	check(err)
	fmt.Println(seen.Assignee.UnitTitle)
	fmt.Println(*seen.Duty)
	fmt.Println("for", seen.Values.Text("requester"), "by", view.FormatDue(*seen.EarliestDue, seen.Zone))

	// Two weeks pass, in which nobody works on it.
	check(eng.Advance(ctx, monday.AddDate(0, 0, 14)))
	seen, err = diep.Case(ctx, opened.Number)
	check(err)
	for _, finding := range seen.Findings {
		if finding.Indicator == "overdue" {
			fmt.Println(finding.Message)
		}
	}
	// Output:
	// Public administration service centre
	// Compare copies with the original, count the fee, submit for signature
	// for Nguyễn Văn A by 16/11/2026 09:45
	// “Time limit for certification” ran out on 16/11/2026 17:00, and the case is late by 65 h of working time. Measured against each step's own limit, an overrun of 71 h 15 min is charged to Public administration service centre
}

// DoEach sends one command to several cases. If one case refuses it, the others are not affected. The ID makes the
// batch safe to send again.
func ExampleClient_DoEach() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Procedures: procedures.Load,
		Calendars:  procedures.Calendar,
		Language:   i18n.EN,
	})
	check(err)

	ward, err := procedures.District("phuong-hoan-kiem")
	check(err)
	operator := admin.For(eng.Operator())
	_, err = operator.LoadDistricts(ctx, []source.File{{Name: "ward.yaml", Text: ward}}, admin.LoadOptions{})
	check(err)
	check(eng.Advance(ctx, time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)))

	diep := eng.As(view.Identity{District: "phuong-hoan-kiem", Officer: "diep"})
	application := engine.Command{
		Input: map[string]any{
			"requester": "Nguyễn Văn A",
			"copies":    "2",
			"original":  engine.OnPaper,
			"copy":      engine.OnPaper,
		},
	}

	// Each case joins the batch with its ETag, which ties the transition to the case as the officer saw it.
	batch := engine.Batch{Command: engine.Command{ID: "form 4711", Event: "submit"}}
	for _, key := range []string{"A-1", "A-2", "A-3"} {
		_, err := diep.OpenCase(ctx, engine.Opening{Procedure: "certified-copy", Key: key, Command: application})
		check(err)
		seen, err := diep.Case(ctx, key)
		check(err)
		batch.Cases = append(batch.Cases, engine.BatchCase{Ref: key, IfMatch: seen.ETag})
	}

	// A-2 moves before the batch is sent, so its ETag is out of date.
	_, err = diep.Do(ctx, "A-2", engine.Command{Event: "submit"})
	check(err)

	results, err := diep.DoEach(ctx, batch)
	check(err)
	for i, outcome := range results {
		key := batch.Cases[i].Ref
		if refused, ok := errors.AsType[*errs.RefusedError](outcome.Err); ok {
			fmt.Println(key, "is refused:", refused.Detail.Code)
			continue
		}
		check(outcome.Err)
		fmt.Println(key, "has entry", outcome.Result.Seq)
	}
	// Output:
	// A-1 has entry 2
	// A-2 is refused: stale
	// A-3 has entry 2
}

// A procedure can be defined in Go instead of YAML. This one starts from the events of looplab/fsm.
func ExampleConfig_definitions() {
	licence := procedure.FromEvents("check", fsm.Events{
		{Name: "grant", Src: []string{"check"}, Dst: "granted"},
	})
	licence.Name = "licence"
	licence.Title = i18n.Verbatim("Street trading licence")
	licence.Legal.Basis = []string{"London Local Authorities Act 1990"}
	licence.Roles = []procedure.Named{{Name: "clerk", Title: i18n.Verbatim("Clerk")}}
	licence.Open.By = []string{"clerk"}

	state := licence.State("check")
	state.Owner = "clerk"
	state.Duty = i18n.Verbatim("Check the application")
	state.Within = procedure.Within(5, calendar.WorkingDay)

	// Open publishes the definitions.
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store:       memory.New(memory.Config{}),
		Definitions: []*procedure.Definition{licence},
		Language:    "en",
	})
	check(err)

	published, err := eng.Operator().Procedure(ctx, "licence", 1)
	check(err)
	fmt.Println(published.Title)
	// Output: Street trading licence
}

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

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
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

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	opened, err := alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site})
	check(err)
	fmt.Println(opened.Number)

	permit, err := alice.Case(ctx, "PP-1")
	check(err)
	fmt.Printf("%s: %s\n", permit.Assignee.UnitTitle, *permit.Duty)
	fmt.Println("due", permit.Step.LastDay)
	// Output:
	// borough-261116-0001
	// Front desk: Check the application
	// due 2026-11-18
}

// A command with an ID takes effect once, however often it is sent. A transition that the procedure does not allow is
// refused with a reason.
func ExampleClient_Do() {
	ctx := context.Background()
	db := memory.New(memory.Config{})
	eng, err := engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("examples/first"), Language: "en"})
	check(err)

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	_, err = alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site})
	check(err)

	for range 2 {
		result, err := alice.Do(ctx, "PP-1", engine.Command{ID: "validate PP-1", Event: "validate"})
		check(err)
		answer, err := alice.Describe(ctx, result)
		check(err)
		fmt.Printf("now in %s, replayed: %t\n", answer.State, result.Replayed)
	}

	// Only the inspector may grant the permit.
	_, err = alice.Do(ctx, "PP-1", engine.Command{Event: "grant"})
	if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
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
	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	for _, key := range []string{"PP-1", "PP-2"} {
		_, err := alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: key, Command: site})
		check(err)
	}
	_, err = alice.Do(ctx, "PP-2", engine.Command{Event: "validate"})
	check(err)

	for _, officer := range []string{"alice", "bob"} {
		client := eng.As(view.Identity{District: "borough", Officer: officer})
		work, err := client.Cases(ctx, view.Query{Mine: officer, Limit: 20})
		check(err)
		for _, permit := range work.Cases {
			fmt.Printf("%s has %s: %s\n", officer, permit.Application.Key, *permit.Duty)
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
			fmt.Println(event.Application.Key, "was received")
		case view.EntryMoved:
			fmt.Println(event.Application.Key, "has moved on")
		}
		return nil // after an error, the event is delivered again
	})
	check(err)

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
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

// InTx writes the program's own rows in the transaction of a command. Both commit, or neither does.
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
	_, err = own.ExecContext(ctx, `create table fee (case_id text, pence integer)`)
	check(err)

	eng, err := engine.Open(ctx, engine.Config{Store: db, Files: os.DirFS("examples/first"), Language: "en"})
	check(err)

	alice := eng.As(view.Identity{District: "borough", Officer: "alice"})
	site := engine.Command{Input: map[string]any{"site": "1 High St"}}
	_, err = alice.OpenCase(ctx, engine.Opening{Procedure: "permit", Key: "PP-1", Command: site})
	check(err)

	chargeFee := func(ctx context.Context, tx *sql.Tx, entry view.EntryRef) error {
		_, err := tx.ExecContext(ctx, `insert into fee values ($1, 4500)`, entry.Case)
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

// Scans are uploaded first, and the command that opens the case then names them. The command that follows is safe to
// send twice.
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
		Language:    i18n.VI,
	})
	check(err)
	go eng.Run(ctx) // until ctx ends

	ward, err := procedures.District("phuong-hoan-kiem")
	check(err)
	operator := admin.For(eng.Operator())
	_, err = operator.LoadDistricts(ctx, []source.File{{Name: "ward.yaml", Text: ward}}, admin.LoadOptions{})
	check(err)

	// Each upload returns an ID, which the command gives under the name of the document.
	diep := eng.As(view.Identity{District: "phuong-hoan-kiem", Officer: "diep"}).InLanguage(i18n.EN)
	input := map[string]any{"requester": "Nguyễn Văn A", "copies": 2}
	for _, document := range []string{"original", "copy"} {
		scan, err := diep.Upload(ctx, strings.NewReader("a scan"))
		check(err)
		input[document] = scan.ID
	}

	opened, err := diep.OpenCase(ctx, engine.Opening{Procedure: "certified-copy", Input: input})
	check(err)

	seen, err := diep.Case(ctx, opened.Number)
	check(err)
	usual := seen.Next[0] // the usual move comes first
	fmt.Println(usual.Event, usual.Title, usual.Possible)

	// IfMatch ties the transition to the case as the officer saw it, and ID lets the engine recognise the repeat.
	submit := engine.Command{ID: "form 4711", Event: "submit", IfMatch: seen.ETag}
	for range 2 {
		result, err := diep.Do(ctx, seen.Number, submit)
		if refused, ok := errors.AsType[*errs.RefusedError](err); ok {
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

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
