package behaviour

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
)

// To change a district, edit its current file and load it. This change is scheduled for a date.
func Example_scheduleDistrictChange() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}),
		Files: os.DirFS("../../../examples/first"),
	})
	if err != nil {
		log.Fatal(err)
	}
	registry := apicall.Unwrap(eng).Districts

	// Carol joins the front desk on 2 March.
	district, _, err := registry.CurrentFile(ctx, "borough")
	if err != nil {
		log.Fatal(err)
	}
	desk := district.Unit("desk")
	desk.Officers = append(desk.Officers, organisation.Officer{ID: "carol", Roles: []string{"clerk"}})

	file := source.File{Name: "borough.yaml", Text: source.FormatDistrict(district)}
	options := districtconfig.LoadOptions{On: calendar.DateOf(2026, time.March, 2), By: configlog.CommandLine}
	if _, err := registry.Load(ctx, districtconfig.ParseFile(file), options); err != nil {
		log.Fatal(err)
	}

	// ApplyPlans leaves the change alone until its day has come.
	for _, day := range []int{1, 2} {
		noon := time.Date(2026, time.March, day, 12, 0, 0, 0, time.UTC)
		if _, err := registry.ApplyPlans(ctx, noon); err != nil {
			log.Fatal(err)
		}

		post, err := registry.PostOf(ctx, "borough", "carol", "borough")
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println("March", day, post.IsOfficer)
	}
	// Output:
	// March 1 false
	// March 2 true
}
