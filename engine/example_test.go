package engine_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strings"
	"time"

	"github.com/looplab/fsm"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/procedures"
)

// A program opens an engine with the procedures that ship with motcua, and loads a district. An officer then opens a
// case, which becomes overdue.
func Example() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}), // its clock moves only with Advance
		Procedures: procedures.Load,
		Calendars:  procedures.Calendar,
		Language:   i18n.EN,
	})
	check(err)

	// A district's file names its units, its officers and the procedures that it runs.
	ward, err := procedures.District("phuong-hoan-kiem")
	check(err)
	operator := admin.For(eng.Operator())
	_, err = operator.LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: ward}, admin.LoadOptions{})
	check(err)

	monday := time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC) // 09:00 in Viet Nam
	check(eng.Advance(ctx, monday))

	// The officer uploads two scans, and opens a case that refers to them.
	diep := eng.As(engine.Identity{District: "phuong-hoan-kiem", Officer: "diep"})
	original, err := diep.Upload(ctx, strings.NewReader("a scan")) // usually an open file
	check(err)
	photocopy, err := diep.Upload(ctx, strings.NewReader("another scan"))
	check(err)
	opened, err := diep.OpenCase(ctx, engine.Opening{
		Procedure: "certified-copy",
		Command: engine.Command{
			Input: map[string]any{
				"requester": "Nguyễn Văn A",
				"copies":    "2",
				"original":  original.ID,
				"copy":      photocopy.ID,
			},
		},
	})
	check(err)

	// The case says who holds it, what they must do, and by when.
	seen, err := diep.Case(ctx, opened.Number)
	check(err)
	fmt.Println(seen.Holder.UnitTitle)
	fmt.Println(*seen.Duty)
	fmt.Println("for", seen.Values["requester"], "by", seen.Due.Format(time.RFC3339))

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
	// for Nguyễn Văn A by 2026-11-16T02:45:00Z
	// «Time limit for certification» ran out on 16/11/2026 17:00; 71 h 15 min of working time beyond the time allowed is charged to Public administration service centre
}

// One command for several cases. A refusal stops no other case, and the id makes the batch safe to send again.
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
	_, err = operator.LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: ward}, admin.LoadOptions{})
	check(err)
	check(eng.Advance(ctx, time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)))

	diep := eng.As(engine.Identity{District: "phuong-hoan-kiem", Officer: "diep"})
	application := engine.Command{
		Input: map[string]any{
			"requester": "Nguyễn Văn A",
			"copies":    "2",
			"original":  engine.OnPaper,
			"copy":      engine.OnPaper,
		},
	}

	// Each case joins the batch with its Base, which ties the move to the case as the officer saw it.
	batch := engine.Batch{Command: engine.Command{ID: "form 4711", Event: "submit"}}
	for _, key := range []string{"A-1", "A-2", "A-3"} {
		_, err := diep.OpenCase(ctx, engine.Opening{Procedure: "certified-copy", Key: key, Command: application})
		check(err)
		seen, err := diep.Case(ctx, key)
		check(err)
		batch.Cases = append(batch.Cases, engine.BatchCase{Ref: key, Base: seen.Base})
	}

	// A-2 moves before the batch is sent, so its Base is out of date.
	_, err = diep.Do(ctx, "A-2", engine.Command{Event: "submit"})
	check(err)

	results, err := diep.DoEach(ctx, batch)
	check(err)
	for i, outcome := range results {
		key := batch.Cases[i].Ref
		if refused, ok := errors.AsType[*engine.RefusedError](outcome.Err); ok {
			fmt.Println(key, "is refused:", refused.Detail.Code)
			continue
		}
		check(outcome.Err)
		fmt.Println(key, "has entry", outcome.Result.Entry.Seq)
	}
	// Output:
	// A-1 has entry 2
	// A-2 is refused: stale
	// A-3 has entry 2
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// A procedure as Go values, begun from the events of looplab/fsm.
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
