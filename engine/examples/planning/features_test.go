package main

import (
	"context"
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/httppost"
	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/procedures"
)

// To use an optional feature, pass its plugin to Open, and call its methods through a client.
func Example_features() {
	ctx, db := context.Background(), memory.New(memory.Config{Virtual: true})
	eng, err := engine.Open(ctx, engine.Config{
		Store: db, Files: files, Calendars: procedures.Calendar, Language: "en",
		Plugins: []engine.Plugin{webhook.New(webhook.Config{Sender: httppost.NewSender(nil)})},
	})
	if err != nil {
		log.Fatal(err)
	}
	client := eng.Operator().InDistrict("borough")
	overview, err := report.For(client).Overview(ctx, report.OverviewQuery{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(len(overview.Districts), "district,", overview.Cases, "cases")
	// Output: 1 district, 0 cases
}
