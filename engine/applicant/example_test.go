package applicant_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// Ann applies through a portal. The office asks for a plan, and she sends it with the code on her receipt.
func Example() {
	ctx := context.Background()
	eng := must(engine.Open(ctx, engine.Config{
		Store:       memory.New(memory.Config{Virtual: true}),
		Attachments: new(memory.Attachments),
		Files:       os.DirFS("testdata"),
		Calendars:   procedures.Calendar,
		Language:    "en",
	}))
	if err := eng.Advance(ctx, time.Date(2026, time.March, 2, 10, 0, 0, 0, time.UTC)); err != nil {
		log.Fatal(err)
	}

	portal := &view.Service{Name: "portal", District: "town", ForApplicants: true}
	ann := applicant.WithLogin(eng, portal, "user-17")

	form := must(ann.Upload(ctx, "form.pdf", strings.NewReader("%PDF-1.7 the form")))
	filed := must(ann.Apply(ctx, applicant.Application{
		District:  "town",
		Procedure: "licence",
		Key:       "order-1",
		Input:     map[string]any{"name": "Ann Archer", "stalls": 2, "form": form.ID},
	}))
	fmt.Println(filed.Title+":", filed.Status)

	alice := eng.As(view.Identity{District: "town", Officer: "alice"})
	request := map[string]any{"reason": "Where will the stalls stand?", "lacks": "plan"}
	must(alice.Do(ctx, "order-1", engine.Command{Event: "accept"}))
	must(alice.Do(ctx, "order-1", engine.Command{Event: "request", Input: request}))

	holder := must(applicant.WithReceipt(ctx, eng, filed.Number, filed.Code))
	ask := must(holder.Case(ctx, filed.Number)).Asks[0]
	fmt.Println(ask.Documents[0].Title+":", ask.Reason)

	plan := must(holder.Upload(ctx, "plan.pdf", strings.NewReader("%PDF-1.7 the plan")))
	answered := must(holder.Do(ctx, filed.Number, ask.Actions[0].ID, map[string]any{"plan": plan.ID}))
	fmt.Println(answered.Title+":", answered.Status)
	for _, paper := range answered.Papers {
		fmt.Println("paper:", paper.Title)
	}
	// Output:
	// Market licence: filed
	// Plan of the stalls: Where will the stalls stand?
	// Market licence: in_progress
	// paper: Request for further information
	// paper: Receipt
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
