// Package backlog fills wards of the sample city with cases that stay open, for the benchmark of reads.
package backlog

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const (
	// Procedure is the procedure of the cases that make up a backlog; see adopt. Its time limit is
	// 8 working days.
	Procedure = "land-change"
	// backlogDays is the number of weekdays over which those cases arrive.
	backlogDays = 40
	// stepsPerDay is how many of backlogSteps a case takes on each of those days.
	stepsPerDay = 2
	// casesPerWard is the number of cases that each of the other wards gets.
	casesPerWard = 5
)

// backlogSteps lists the commands that take a case of Procedure from its opening to its end.
var backlogSteps = []engine.Command{
	{Event: "accept", Actor: "diep"},
	{Event: "to_tax", Actor: "van"},
	{Event: "assessed", Actor: "van", Input: map[string]any{"tax_notice": engine.OnPaper}},
	{Event: "paid", Actor: "diep", Input: map[string]any{"payment_proof": engine.OnPaper}},
	{Event: "submit", Actor: "van"},
	{Event: "sign", Actor: "thinh"},
	{Event: "give_result", Actor: "diep"},
}

// OpenInWard gives a sample ward casesPerWard accepted cases of the named procedure, a building permit.
func OpenInWard(ctx context.Context, ward *engine.Client, procedure string) error {
	district, err := ward.District(ctx)
	if err != nil {
		return err
	}
	desk := slices.IndexFunc(district.Units, func(unit view.Unit) bool { return unit.ID == "trung-tam" })
	clerk := *district.Units[desk].Head

	for n := range casesPerWard {
		opened, err := ward.OpenCase(ctx, engine.Opening{Procedure: procedure, Command: engine.Command{
			Actor: clerk,
			Input: map[string]any{
				"owner_name": applicantName(n), "floors": 3,
				"application": engine.OnPaper, "land_title": engine.OnPaper, "drawings": engine.OnPaper,
			},
		}})
		if err != nil {
			return err
		}
		if _, err := ward.Do(ctx, opened.Case, engine.Command{Event: "accept", Actor: clerk}); err != nil {
			return err
		}
	}
	return nil
}

// Each calls do for each number below n, perhaps concurrently, and returns the first error.
type Each func(n int, do func(i int) error) error

// Add adds the given number of cases to a sample ward, as in a land office that cannot keep up. They arrive evenly
// over backlogDays. Every second case is completed, and the others are left in each of the steps alike, so that about
// two in five of those are overdue. The clock stops on a weekday morning.
func Add(ctx context.Context, eng *engine.Engine, st store.Store, ward string, cases int, each Each) error {
	if err := adopt(ctx, eng.Operator().InDistrict(ward)); err != nil {
		return err
	}
	now, err := eng.Now(ctx)
	if err != nil {
		return err
	}
	zone, err := eng.Zone(ctx, ward)
	if err != nil {
		return err
	}

	office := backlog{ward: eng.Operator().InDistrict(ward), ids: make([]string, cases)}
	date := zone.DateOf(now)
	for day := range backlogDays + len(backlogSteps)/stepsPerDay {
		date++
		for date.Weekday() == time.Saturday || date.Weekday() == time.Sunday {
			date++
		}
		// Move the store's clock, because Engine.Advance would rebuild every open case's summary at each midnight.
		now = zone.At(date, 9*60)
		if err := st.Advance(ctx, now); err != nil {
			return err
		}
		if err := each(cases, func(n int) error { return office.work(ctx, n, day) }); err != nil {
			return err
		}
	}
	return st.Advance(ctx, now.Add(time.Hour))
}

// adopt gives a ward a copy of the shipped procedure land-transfer, which is for departments only.
func adopt(ctx context.Context, ward *engine.Client) error {
	shipped, err := procedures.Load("land-transfer")
	if err != nil {
		return err
	}
	forWard := strings.NewReplacer(
		"procedure: land-transfer", "procedure: "+Procedure,
		"level: province\n", "",
		"issues: [notice, tax_notice]", "issues: notice", // so that the cases need no files
	)
	file := source.File{Name: Procedure + ".yaml", Text: []byte(forWard.Replace(string(shipped)))}
	_, err = admin.For(ward).Adopt(ctx, admin.Adoption{Files: []source.File{file}})
	return err
}

// backlog holds the ids of the cases that [Add] has opened so far.
type backlog struct {
	ward *engine.Client
	ids  []string
}

// work sends the commands that case n gets on the given day, counted from 0.
func (b *backlog) work(ctx context.Context, n, day int) error {
	age := day - n*backlogDays/len(b.ids)
	if age < 0 {
		return nil
	}
	if age == 0 {
		opened, err := b.ward.OpenCase(ctx, engine.Opening{Procedure: Procedure, Command: engine.Command{
			Actor: "diep",
			Input: map[string]any{
				"buyer":       applicantName(n),
				"application": engine.OnPaper, "contract": engine.OnPaper, "certificate": engine.OnPaper,
			},
		}})
		if err != nil {
			return err
		}
		b.ids[n] = opened.Case
	}

	steps := len(backlogSteps)
	if staysOpen := n%2 == 1; staysOpen {
		steps = 1 + n/2%(steps-1)
	}
	for i := age * stepsPerDay; i < min((age+1)*stepsPerDay, steps); i++ {
		if _, err := b.ward.Do(ctx, b.ids[n], backlogSteps[i]); err != nil {
			return fmt.Errorf("%s: %w", backlogSteps[i].Event, err)
		}
	}
	return nil
}

// applicantName returns a different name for each n, so that no case is taken for a repeated application.
//
//i18n:keep sample
func applicantName(n int) string {
	surnames := []string{"Nguyễn", "Trần", "Lê", "Phạm"}
	return fmt.Sprintf("%s Văn %d", surnames[n%len(surnames)], n)
}
