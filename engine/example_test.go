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

// Embedding: a store, the catalogue that ships, a district, and an officer who opens a case.
func Example() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}), // its clock moves only with Advance
		Procedures: procedures.Load,
		Calendars:  procedures.Calendar,
		Language:   i18n.EN,
	})
	check(err)
	ward, err := procedures.District("phuong-hoan-kiem")
	check(err)
	_, err = admin.For(eng.Operator()).LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: ward}, admin.LoadOptions{})
	check(err)
	monday := time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC) // 09:00 in Viet Nam
	check(eng.Advance(ctx, monday))

	diep := eng.As(engine.Identity{District: "phuong-hoan-kiem", Officer: "diep"})
	original, err := diep.Upload(ctx, strings.NewReader("a scan")) // an open file, as a rule
	check(err)
	photocopy, err := diep.Upload(ctx, strings.NewReader("another scan"))
	check(err)
	opened, err := diep.OpenCase(ctx, engine.Opening{Procedure: "certified-copy", Command: engine.Command{
		Values:    map[string]string{"requester": "Nguyễn Văn A", "copies": "2"},
		Documents: map[string]string{"original": original.ID, "copy": photocopy.ID},
	}})
	check(err)

	c, err := diep.Case(ctx, opened.Number)
	check(err)
	fmt.Println(c.Holder.UnitTitle)
	fmt.Println(*c.Duty)
	fmt.Println("for", c.Values["requester"], "by", c.Due.Format(time.RFC3339))

	check(eng.Advance(ctx, monday.AddDate(0, 0, 14))) // nobody laid a hand on it
	c, err = diep.Case(ctx, opened.Number)
	check(err)
	for _, f := range c.Findings {
		if f.Indicator == "overdue" {
			fmt.Println(f.Message)
		}
	}
	// Output:
	// Public administration service centre
	// Compare copies with the original, count the fee, submit for signature
	// for Nguyễn Văn A by 2026-11-16T02:45:00Z
	// «Time limit for certification» ran out on 16/11/2026 17:00; the time allowed for the step at Public administration service centre was used up on 16/11/2026 09:45
}

// One command for several cases. A refusal stops no other case, and the id makes the batch safe to send again.
func ExampleClient_DoEach() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Procedures: procedures.Load, Calendars: procedures.Calendar, Language: i18n.EN,
	})
	check(err)
	ward, err := procedures.District("phuong-hoan-kiem")
	check(err)
	_, err = admin.For(eng.Operator()).LoadDistrict(ctx, engine.File{Name: "ward.yaml", Text: ward}, admin.LoadOptions{})
	check(err)
	check(eng.Advance(ctx, time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)))
	diep := eng.As(engine.Identity{District: "phuong-hoan-kiem", Officer: "diep"})

	batch := engine.Batch{Command: engine.Command{ID: "form 4711", Event: "submit"}}
	for _, key := range []string{"A-1", "A-2", "A-3"} {
		_, err := diep.OpenCase(ctx, engine.Opening{Procedure: "certified-copy", Key: key, Command: engine.Command{
			Values:    map[string]string{"requester": "Nguyễn Văn A", "copies": "2"},
			Documents: map[string]string{"original": engine.OnPaper, "copy": engine.OnPaper},
		}})
		check(err)
		seen, err := diep.Case(ctx, key)
		check(err)
		batch.Cases = append(batch.Cases, engine.BatchCase{Ref: key, Base: seen.Base})
	}
	_, err = diep.Do(ctx, "A-2", engine.Command{Event: "submit"}) // so its base is out of date
	check(err)

	results, err := diep.DoEach(ctx, batch)
	check(err)
	for i, r := range results {
		if refused, ok := errors.AsType[*engine.RefusedError](r.Err); ok {
			fmt.Println(batch.Cases[i].Ref, "is refused:", refused.Detail.Code)
			continue
		}
		check(r.Err)
		fmt.Println(batch.Cases[i].Ref, "has entry", r.Result.Entry.Seq)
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
	d := procedure.FromEvents("check", fsm.Events{
		{Name: "grant", Src: []string{"check"}, Dst: "granted"},
	})
	d.Name, d.Title, d.Legal.Basis = "licence", i18n.Verbatim("Street trading licence"), []string{"London Local Authorities Act 1990"}
	d.Roles, d.Open.By = []procedure.Named{{Name: "clerk", Title: i18n.Verbatim("Clerk")}}, []string{"clerk"}
	s := d.State("check")
	s.Owner, s.Duty, s.Within = "clerk", i18n.Verbatim("Check the application"), procedure.Within(5, calendar.WorkingDay)

	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{Store: memory.New(memory.Config{}), Definitions: []*procedure.Definition{d}, Language: "en"})
	check(err)
	published, err := eng.Operator().Procedure(ctx, "licence", 1)
	check(err)
	fmt.Println(published.Title)
	// Output: Street trading licence
}
