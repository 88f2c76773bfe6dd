package engine_test

import (
	"context"
	"fmt"
	"log"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

// Embedding: a store, the catalogue that ships, a district, a case.
func Example() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store:      memory.New(memory.Config{Virtual: true}),
		Procedures: procedures.Load,
		Calendars:  procedures.Calendar,
	})
	check(err)
	file, err := procedures.District("phuong-hoan-kiem")
	check(err)
	_, err = eng.Load(ctx, "phuong-hoan-kiem.yaml", file, nil)
	check(err)

	scan, err := eng.Receive(ctx, strings.NewReader("scan")) // an open file, as a rule
	check(err)
	at := time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC) // Monday 09:00 in Viet Nam
	opened, err := eng.OpenCase(ctx, engine.Opening{
		Procedure: "certified-copy",
		Command: engine.Command{
			District: "phuong-hoan-kiem", Actor: "diep", At: at,
			Values:    map[string]string{"requester": "Nguyễn Văn A", "copies": "2"},
			Documents: map[string]string{"original": scan.ID, "copy": scan.ID},
		},
	})
	check(err)
	c, err := eng.Case(ctx, opened.District, opened.Case)
	check(err)
	fmt.Println(c.UnitTitle.In(i18n.EN))
	fmt.Println(c.Duty.In(i18n.EN))
	fmt.Println("by", c.Due.Format(time.RFC3339))

	check(eng.Advance(ctx, at.AddDate(0, 0, 14))) // nobody laid a hand on it
	found, err := eng.Findings(ctx, opened.District, opened.Case)
	check(err)
	for _, f := range found {
		if f.Indicator == "overdue" {
			fmt.Println(f.Message.In(i18n.EN))
		}
	}
	// Output:
	// Public administration service centre
	// Compare copies with the original, count the fee, submit for signature
	// by 2026-11-16T02:45:00Z
	// «Time limit for certification» ran out on 16/11/2026 17:00; the case had been with Public administration service centre
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
