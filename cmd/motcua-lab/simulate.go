package main

import (
	"context"
	"encoding/json"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/report"
)

// simulate implements `motcua-lab simulate`, and holds its flags. The command simulates a city in which some officers
// misbehave, to test how well the engine detects misconduct.
type simulate struct {
	a                *cli.App
	indicatorSet     *finding.IndicatorSet
	seed             uint64
	weeks, daily     int
	rate, runs       int
	score, keep      bool
	only, labelsFile string
}

func simulateCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "simulate",
		Short: a.Tr("Simulate a city with planted delays and loops, and score how well motcua detects them"),
		Long: a.Tr("Simulate a city as motcua demo does, and plant the patterns that the indicators look for: cases that\n" +
			"are passed back and forth, left idle, or have their timers paused. An equal number of cases are " +
			"controls:\ncorrect work that looks similar, such as leave with a substitute, a lawful transfer or a " +
			"real withdrawal.\n\nThe simulation records what it planted. With --score, that record is compared with " +
			"what the engine\nfinds in the journals. The same seed gives the same result.\n\nThe city runs in " +
			"memory. To keep it, give an empty database with --db."),
		Example: "  motcua-lab simulate --score\n" +
			"  motcua-lab simulate --score --runs 5 --only ping-pong\n" +
			"  motcua-lab simulate --seed 7 --db city.db && motcua report findings --db city.db",
		Args: cobra.NoArgs,
	}

	sim := &simulate{a: a, seed: 1, weeks: 8, daily: 6, rate: 20, runs: 1}
	flags := a.Flags(cmd)
	flags.Add(&sim.seed, "--seed N", "Seed the simulation with N")
	flags.Range(&sim.weeks, 2, 52, "--weeks N", "Simulate N weeks")
	flags.Range(&sim.daily, 1, 100, "--daily N", "Give each district N new cases a day on average")
	flags.Range(&sim.rate, 0, 50, "--rate N", "Plant misconduct in N per cent of cases")
	flags.Add(&sim.only, "--only INDICATOR", "Plant only the pattern that this indicator detects")
	flags.Add(&sim.score, "--score", "Compare what was planted with what was found")
	flags.Range(&sim.runs, 1, 1000, "--runs N", "With --score, run N consecutive seeds and add up the results")
	flags.Add(&sim.labelsFile, "--labels FILE", "Write what was planted to FILE as JSON lines")
	// This cannot fail, because the flag exists and has no completion yet.
	_ = cmd.RegisterFlagCompletionFunc("only", completeIndicator)

	cmd.RunE = cli.Interruptible(func(cmd *cobra.Command, _ []string) error {
		// Write the city to a database only if --db is explicit, because the flag has a default value.
		sim.keep = cmd.Flags().Changed("db")
		if err := sim.check(); err != nil {
			return err
		}
		return sim.run(cmd.Context())
	})
	return cmd
}

// completeIndicator provides shell completion for --only. It offers the IDs of the indicators that a simulation can
// score.
func completeIndicator(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	indicatorSet, err := report.IndicatorSet("")
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	return scorableIndicators(indicatorSet), cobra.ShellCompDirectiveNoFileComp
}

// check validates the flags. It also loads the default indicators into s.indicatorSet, so it must be called before run.
func (s *simulate) check() (err error) {
	if s.indicatorSet, err = report.IndicatorSet(""); err != nil {
		return err
	}
	known := scorableIndicators(s.indicatorSet)
	switch {
	case s.runs > 1 && (!s.score || s.keep):
		return cli.BadInput("--runs above 1 requires --score and cannot be used with --db")
	case s.only != "" && !slices.Contains(known, s.only):
		list := strings.Join(known, ", ")
		return cli.BadInput("unknown indicator %q; choose from: %s", s.only, list)
	}
	return nil
}

// run simulates s.runs cities with consecutive random seeds, one after another, and prints their combined results.
func (s *simulate) run(ctx context.Context) error {
	var sum outcome
	bar := s.a.Progress(int64(7*s.weeks*s.runs), s.a.Tr("Simulating"))
	defer bar.Done()
	for n := range s.runs {
		one, err := s.runCity(ctx, s.seed+uint64(n), func(day int) { bar.Set(7*s.weeks*n + day) })
		if err != nil {
			return err
		}
		sum.add(one)
	}
	bar.Done()
	if err := s.writeLabels(sum.labels); err != nil {
		return err
	}
	return s.a.Print(s.summarise(&sum))
}

// writeLabels writes the labels to the file named by --labels, as JSON lines. It does nothing if that flag is not set.
// Each label records one simulated act: either misconduct, or lawful behaviour that resembles misconduct.
func (s *simulate) writeLabels(labels []city.Label) error {
	if s.labelsFile == "" {
		return nil
	}
	return cli.WriteFile(s.labelsFile, func(w io.Writer) error {
		lines := json.NewEncoder(w)
		for i := range labels {
			if err := lines.Encode(&labels[i]); err != nil {
				return cli.WriteError(s.labelsFile, err)
			}
		}
		return nil
	})
}
