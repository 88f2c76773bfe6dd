package attribution_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/procedures"
)

// Binh keeps a case for 60 working hours in a step with a time budget of 32, and Cuc then has it for 30. Binh is
// charged the hours by which he missed his due date. Cuc meets hers. Their unit is charged the rest of the overrun,
// because it changed officers.
func Example() {
	ctx := context.Background()
	db := memory.New(memory.Config{Virtual: true})
	eng := must(engine.Open(ctx, engine.Config{
		Store:     db,
		Files:     os.DirFS("testdata"),
		Calendars: procedures.Calendar,
		Builtins:  []string{engine.Claim, engine.Assign},
	}))
	ward := eng.Operator().InDistrict("ward")

	receipt := engine.Command{Actor: "em", At: instant(0)}
	id := must(ward.OpenCase(ctx, engine.Opening{Procedure: "licence", Command: receipt})).Case
	must(ward.Do(ctx, id, engine.Command{Actor: "em", Event: engine.Claim, At: instant(0)}))
	must(ward.Do(ctx, id, engine.Command{
		Actor: "em", Event: "pass", At: instant(4 * 60),
		Input: map[string]any{"unit": "land"},
	}))
	must(ward.Do(ctx, id, engine.Command{Actor: "binh", Event: engine.Claim, At: instant(4 * 60)}))
	must(ward.Do(ctx, id, engine.Command{
		Actor: "an", Event: engine.Assign, At: instant(64 * 60),
		Input: map[string]any{"officer": "cuc"},
	}))
	must(ward.Do(ctx, id, engine.Command{Actor: "cuc", Event: "submit", At: instant(94 * 60)}))

	ctx, call, err := apicall.Begin(ctx, apicall.Unwrap(ward), apicall.Query)
	if err != nil {
		log.Fatal(err)
	}
	a := attribution.Of(must(call.Read.Case(ctx, record.CaseKey("ward", id))).History)

	fmt.Println("late by", a.Lateness)
	for _, share := range a.Shares {
		percent := 100 * float64(share.Fraction) / attribution.Whole
		fmt.Printf("%s %s: %v, %.0f%%\n", share.Party.Kind, nameOf(share.Party), share.Time, percent)
	}
	// Output:
	// late by 6h0m0s
	// unit land: 30h0m0s, 52%
	// officer binh: 28h0m0s, 48%
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
