package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
)

// demo holds the flags of `motcua demo`, which simulates a few weeks of work in an invented city.
type demo struct {
	*app
	sample city.Demo
	keep   bool // --db was given, so the city is saved in that database
}

func demoCmd(app *app) *cobra.Command {
	demo := &demo{app: app, sample: city.DefaultDemo()}
	cmd := &cobra.Command{
		Use:   "demo",
		Short: app.Tr("Simulate a few weeks of work in a small city"),
		Long: app.Tr("Simulate a few weeks of work in a small city, using the built-in procedures and a virtual clock. The\n" +
			"summary begins with one case that was passed between units: who holds it, and where the time was " +
			"lost.\nThe figures of each district follow. The same seed gives the same output. All names are " +
			"invented.\n\nThe city runs in memory. To keep it, name a new file or an empty PostgreSQL database with " +
			"--db; this\ncommand ignores MOTCUA_DB. The documents of the cases are then stored as that database's " +
			"attachments.\n\nThere are three sample wards and five small communes, which motcua report overview " +
			"compares. Further\ndistricts are copies of the wards. If you ask for fewer than three, the remaining " +
			"wards only answer\nrequests from the others."),
		Example: "  motcua demo\n  motcua demo --seed 7 --db city.db\n  motcua demo --seed 7 --db postgres://motcua@localhost/city",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return suggestDemo(args[0])
			}
			return nil
		},
		RunE: cli.Interruptible(demo.run),
	}

	flags := app.Flags(cmd)
	flags.Add(&demo.sample.Seed, "--seed N", "Seed the simulation with N")
	flags.Range(&demo.sample.Districts, 1, 200, "--districts N", "Simulate N districts")
	flags.Range(&demo.sample.Weeks, 1, city.MaxDemoWeeks, "--weeks N", "Simulate N weeks")
	return cmd
}

func (d *demo) run(cmd *cobra.Command, _ []string) (err error) {
	ctx := cmd.Context()
	// Write to the database only if --db was given explicitly. d.DB has a default, which may be the real database.
	d.keep = cmd.Flags().Changed("db")

	var st store.Store = memory.New(memory.Config{Virtual: true})
	// Provide an attachment store even in memory. Without it, applicants could not ask for results online, and the
	// simulation would differ from that of `motcua serve --demo`.
	var attachments store.Attachments = &memory.Attachments{}
	if d.keep {
		if attachments, err = d.Attachments(d.DB); err != nil {
			return err
		}
		if st, err = d.OpenEmptyStore(ctx, d.DB); err != nil {
			return err
		}
	}
	defer st.Close()

	bar := d.Progress(int64(d.sample.Days()), d.Tr("Simulating"))
	defer bar.Done()
	d.sample.Lang = d.Lang
	town, err := d.sample.New(ctx, st, attachments)
	if err != nil {
		return err
	}

	town.Progress = bar.Set
	town.StopAt = d.sample.ShownAt()
	stats, err := town.Run(ctx)
	bar.Done()
	if err != nil {
		return err
	}

	doc, err := d.summarise(ctx, town.Engine.Operator().InLanguage(d.Lang), st, stats)
	if err != nil {
		return err
	}
	if err := d.Print(doc); err != nil {
		return err
	}
	if !d.JSON { // the suggestions are meant for people, not scripts
		d.printNextSteps(doc.Story)
	}
	return nil
}

// summarise builds the report that `motcua demo` prints after simulating a city. It includes each district's figures,
// and one example case.
func (d *demo) summarise(
	ctx context.Context, operator *engine.Client, st store.Store, stats city.Stats,
) (render.Demo, error) {
	overview, err := report.For(operator).Overview(ctx, report.OverviewQuery{})
	if err != nil {
		return render.Demo{}, err
	}
	if err := addCensus(ctx, operator, &overview); err != nil {
		return render.Demo{}, err
	}

	doc := render.Demo{
		Seed:     d.sample.Seed,
		Weeks:    d.sample.Weeks,
		From:     d.sample.From(),
		Accepted: stats.Accepted,
		City:     overview,
	}
	doc.SetRefusals(stats.Refused)
	if d.keep {
		doc.DB = new(cli.Redact(d.DB))
	}

	if doc.Coverage, err = admin.For(operator).Coverage(ctx); err != nil {
		return render.Demo{}, err
	}
	if doc.Story, err = city.ChooseStory(ctx, operator); err != nil {
		return render.Demo{}, err
	}

	districts, err := st.Districts(ctx)
	if err != nil {
		return render.Demo{}, err
	}
	for _, district := range districts {
		doc.Entries += int(district.Log) // the position of a log's last entry equals its number of entries
	}
	return doc, nil
}

// printNextSteps suggests commands for exploring the city that `motcua demo` has simulated. The story parameter is the
// example case to suggest, and may be nil. The suggestions go to standard error, so that standard output does not
// depend on where the city is stored.
func (d *demo) printNextSteps(story *render.Story) {
	var dbFlag string
	switch {
	case !d.keep: // saving a city is slow, so suggest a short simulation, which then prints its own case numbers
		fmt.Fprintf(d.Err, "\n%s\n", d.Tr("To see the sample city in a browser, run motcua serve --demo."))
		fmt.Fprintf(d.Err, "%s\n  motcua demo --weeks 2 --db city.db\n", d.Tr("To explore it in the terminal:"))
		return
	case cli.IsPostgres(d.DB): // do not print the URL, which may contain a password
		fmt.Fprintf(d.Err, "\n%s\n", d.Tr("Set MOTCUA_DB to the URL that you gave with --db, and then try:"))
	default:
		dbFlag = " --db " + cli.ShellQuote(d.DB)
		fmt.Fprintf(d.Err, "\n%s\n", d.Tr("Try next:"))
	}

	fmt.Fprintf(d.Err, "  motcua case list --any-overdue%s\n", dbFlag)
	if story != nil {
		fmt.Fprintf(d.Err, "  motcua case show %s%s\n", story.Number, dbFlag)
	}
	if story != nil && story.Transferred != nil {
		label := d.Tr("A citizen sent from ward to ward")
		fmt.Fprintf(d.Err, "  motcua case show %s%s  # %s\n", story.Transferred.Number, dbFlag, label)
	}
	fmt.Fprintf(d.Err, "  motcua catalogue coverage%s\n", dbFlag)
	fmt.Fprintf(d.Err, "  motcua audit replay%s\n", dbFlag)
}
