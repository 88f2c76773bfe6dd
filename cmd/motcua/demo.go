package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// demo is `motcua demo`.
type demo struct {
	*app
	seed             uint64
	districts, weeks int
	keep             bool // --db was given
}

func demoCmd(a *app) *cobra.Command {
	d := &demo{app: a, seed: 1, districts: 3, weeks: 6}
	c := &cobra.Command{
		Use:   "demo",
		Short: a.Say("Simulate a few weeks of work in a small city"),
		Long: a.Say(`Simulate a few weeks of work in a small city, using the built-in procedures and a virtual clock. The
summary begins with one case that was passed round: who holds it, and where the time was lost. The
figures of each district follow. The same seed gives the same output. All names are invented.

The city runs in memory. To keep it, name a new file or an empty PostgreSQL database with --db; this
command ignores MOTCUA_DB. The city's files then go to the attachments of that database.

There are three sample districts. Further districts are copies of them. If you ask for fewer, the
remaining samples only answer requests from the others.`),
		Example: "  motcua demo\n  motcua demo --seed 7 --db city.db\n  motcua demo --seed 7 --db postgres://motcua@localhost/city",
		Args:    cobra.NoArgs,
		RunE:    cli.Interruptible(d.run),
	}
	f := a.Flags(c)
	f.Add(&d.seed, "--seed N", "Seed the simulation with N")
	f.Range(&d.districts, 1, 200, "--districts N", "Simulate N districts")
	f.Range(&d.weeks, 1, 52, "--weeks N", "Simulate N weeks")
	return c
}

func (d *demo) run(c *cobra.Command, _ []string) (err error) {
	ctx := c.Context()
	var st store.Store = memory.New(memory.Config{Virtual: true})
	var attachments store.Attachments
	if d.keep = c.Flags().Changed("db"); d.keep {
		if attachments, err = d.Attachments(d.DB); err != nil {
			return err
		}
		if st, err = d.OpenEmptyStore(ctx, d.DB); err != nil {
			return err
		}
	}
	defer st.Close()
	files, err := city.SampleDistricts(d.districts)
	if err != nil {
		return err
	}
	bar := d.Progress(int64(7*d.weeks), d.Say("Simulating"))
	defer bar.Done()
	town, err := city.New(ctx, city.Config{Store: st, Attachments: attachments, Seed: d.seed, Weeks: d.weeks, Rate: city.DemoRate, Progress: bar.Set}, files)
	if err != nil {
		return err
	}
	town.StoryAt = town.End()
	stats, err := town.Run(ctx)
	if bar.Done(); err != nil {
		return err
	}
	operator := town.Engine.Operator().In(d.Lang)
	summary, err := report.For(operator).Overview(ctx, report.OverviewQuery{})
	if err != nil {
		return err
	}
	if err := addCensus(ctx, operator, &summary); err != nil {
		return err
	}
	summary.Districts = slices.DeleteFunc(summary.Districts, func(c report.DistrictCount) bool { return c.District == procedures.CityOffices })
	doc := render.Demo{Seed: d.seed, Weeks: d.weeks, From: city.Start, Accepted: stats.Accepted, City: summary, ActiveDistricts: d.districts}
	doc.SetRefusals(stats.Refused)
	doc.Story, err = city.ChooseStory(ctx, operator)
	if err != nil {
		return err
	}
	logs, err := st.Districts(ctx)
	if err != nil {
		return err
	}
	for _, log := range logs {
		doc.Entries += int(log.Log)
	}
	if d.keep {
		doc.DB = new(cli.Redact(d.DB))
	}
	if err := d.Print(doc); err != nil || d.JSON {
		return err
	}
	d.printNextSteps(doc.Story)
	return nil
}

// printNextSteps suggests commands to try. They go to standard error, so that standard output does not depend on where
// the city is kept.
func (d *demo) printNextSteps(story *render.Story) {
	a, dbFlag := d.app, " --db city.db"
	switch {
	case !d.keep:
		fmt.Fprintf(a.Err, "\n%s\n  motcua demo --seed %d%s\n", a.Say("Try next:"), d.seed, dbFlag)
	case cli.IsPostgres(a.DB): // the address may contain a password
		dbFlag = ""
		fmt.Fprintf(a.Err, "\n%s\n", a.Say("Try next, with MOTCUA_DB set to that URL:"))
	default:
		dbFlag = " --db " + shellQuote(a.DB)
		fmt.Fprintf(a.Err, "\n%s\n", a.Say("Try next:"))
	}
	fmt.Fprintf(a.Err, "  motcua case list --overdue%s\n", dbFlag)
	if story != nil {
		fmt.Fprintf(a.Err, "  motcua case show %s%s\n", story.Number, dbFlag)
	}
	fmt.Fprintf(a.Err, "  motcua audit replay%s\n", dbFlag)
}

// shellQuote quotes a file name if a shell needs that.
func shellQuote(s string) string {
	if regexp.MustCompile(`[^\w./-]`).MatchString(s) {
		return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
	}
	return s
}
