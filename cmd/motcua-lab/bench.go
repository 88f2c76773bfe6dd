package main

import (
	"context"
	"errors"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/motcua-lab/internal/bench"
)

func benchCmd(a *cli.App) *cobra.Command {
	o := bench.Options{Time: time.Second, Rounds: 3, Cases: 9000, Program: "motcua", Pending: 1_000_000, Storm: 100_000, Sealed: 10_000_000}
	stores := "sqlite,postgres"
	districts := "1,20,200"
	callers := "1,16,64,256"
	var timers bool
	c := &cobra.Command{
		Use:   "bench",
		Short: a.Say("Measure the engine's speed against the database's own limit"),
		Long: a.Say(`Measure the whole engine (guards, clocks, hash chain) on SQLite and PostgreSQL, and compare it with
the ceiling: the same rows written by one prepared statement, one commit each, over 16 connections.
Each ratio is to the ceiling of the same round; the report gives the median, lowest and highest.

Without --db, a temporary SQLite file and a temporary PostgreSQL server are used; PostgreSQL must be
installed. With --db postgres://…, that database is measured, and must be empty.

With --city, only motcua serve is measured, with 4 callers, unless you also give --districts
or --callers. The same goes for --wards.`),
		Example: "  motcua-lab bench\n" +
			"  motcua-lab bench --store postgres --districts 20 --time 5s --json\n" +
			"  motcua-lab bench --store postgres --districts 20 --timers\n" +
			"  motcua-lab bench --store postgres --districts 20 --history 1000000\n" +
			"  motcua-lab bench --subscriber --time 3s\n" +
			"  motcua-lab bench --audit 100000\n" +
			"  motcua-lab bench --life 8\n" +
			"  motcua-lab bench --years 5 --program ./motcua\n" +
			"  motcua-lab bench --store postgres --wards 3300 --program ./motcua\n" +
			"  motcua-lab bench --city 6000000 --program ./motcua",
		Args: cobra.NoArgs,
	}
	f := a.Flags(c)
	f.Add(&stores, "--store NAME,...", "Measure these stores: sqlite, postgres")
	f.Add(&districts, "--districts N,...", "Spread the load over these numbers of districts")
	f.Add(&callers, "--callers N,...", "Measure with these numbers of concurrent callers")
	f.Add(&o.Time, "--time DURATION", "Run each contender for this long in each round")
	f.Range(&o.Rounds, 1, cli.Unlimited, "--rounds N", "Run N rounds")
	f.Range(&o.Cases, 512, cli.Unlimited, "--cases N", "Spread the moves over N cases")
	f.Range(&o.History, 0, cli.Unlimited, "--history N", "First write N journal entries of closed cases")
	f.Add(&o.City, "--city N", "Measure motcua serve on a city of 120 districts with N past cases")
	f.Range(&o.Wards, 0, cli.Unlimited, "--wards N", "Measure the first requests and the memory of motcua serve with N wards")
	f.Add(&o.Program, "--program FILE", "With --city, --wards or --years, start this motcua program")
	f.Range(&o.Audit, 400, 180_000, "--audit N", "Measure only the audit of a ward with N entries, and then its seal") // a district has 9,999 case numbers a day
	f.Range(&o.Sealed, 0, cli.Unlimited, "--sealed N", "With --audit, lengthen the log to N entries before it is sealed")
	f.Add(&o.Subscriber, "--subscriber", "Measure only a subscription: what it costs the moves, and how soon its handler is called")
	f.Add(&timers, "--timers", "Also measure timers")
	f.Range(&o.Pending, 100, cli.Unlimited, "--pending N", "With --timers, keep N cases waiting for a distant deadline")
	f.Range(&o.Storm, 100, cli.Unlimited, "--storm N", "With --timers, make N cases fall due at the same instant")
	f.Range(&o.Life, 2, 52, "--life N", "Measure only the whole life of a case in a sample city of N weeks, on PostgreSQL, and then its audit")
	f.Range(&o.Years, 1, 6, "--years N", "Measure only motcua serve on a ward with N years of history and with one quarter, on PostgreSQL, at 5,000 cases a year") // the calendar begins in 2020
	c.RunE = cli.Interruptible(func(c *cobra.Command, _ []string) error {
		var err error
		given := c.Flags().Changed
		if o.City > 0 && !given("callers") {
			callers = "4" // callers never pause, so four exceed the load of a city
		}
		if o.Years > 0 && given("db") {
			return cli.BadInput("--years starts two databases of its own; leave out --db")
		}
		if o.Years > 0 && !given("cases") {
			o.Cases = 5000
		}
		serves := o.City > 0 || o.Wards > 0 || o.Years > 0
		if !serves && o.Audit == 0 && !o.Subscriber || given("districts") {
			if o.Districts, err = parseNumbers("--districts", districts, 1, 1000); err != nil {
				return err
			}
		}
		if o.Callers, err = parseNumbers("--callers", callers, 1, 4096); err != nil {
			return err
		}
		if o.Stores, err = parseStores(a, given("store"), given("db"), stores); err != nil {
			return err
		}
		if given("db") {
			o.URL = a.DB
		}
		if !timers {
			o.Pending = 0
		}
		if o.Time < 10*time.Millisecond || o.City != 0 && o.City < 120 {
			return cli.BadInput("--time must be at least 10ms, and --city 0 or at least 120")
		}
		if serves { // fail now, not after minutes of filling the database
			if _, err := exec.LookPath(o.Program); err != nil {
				return cli.BadInput("program %q not found; run go build ./cmd/motcua and pass --program ./motcua", o.Program)
			}
		}
		return runBench(c.Context(), a, o)
	})
	return c
}

// parseNumbers parses the comma-separated numbers of a flag.
func parseNumbers(flag, list string, least, most int) (all []int, err error) {
	for word := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(word))
		if err != nil || n < least || n > most {
			return nil, cli.BadInput("%s must be a comma-separated list of numbers from %d to %d, not %q", flag, least, most, list)
		}
		all = append(all, n)
	}
	return all, nil
}

// parseStores returns the stores to measure. The booleans tell whether --store and --db were given.
func parseStores(a *cli.App, hasStore, hasDB bool, list string) (all []string, err error) {
	if hasDB && !cli.IsPostgres(a.DB) {
		return nil, cli.BadInput("--db must be a postgres:// URL; bench measures SQLite in a temporary file")
	}
	if hasDB && !hasStore {
		return []string{"postgres"}, nil
	}
	for word := range strings.SplitSeq(list, ",") {
		word = strings.TrimSpace(word)
		if word != "sqlite" && word != "postgres" {
			return nil, cli.BadInput("unknown store %q; use sqlite or postgres", word)
		}
		all = append(all, word)
	}
	return all, nil
}

func runBench(ctx context.Context, a *cli.App, o bench.Options) error {
	bar := a.Progress(-1, a.Say("Measuring"))
	defer bar.Done()
	o.Progress = bar.Update
	r, err := bench.Run(ctx, o)
	bar.Done()
	switch {
	case errors.Is(err, bench.ErrInUse):
		return cli.NotEmptyError(a.DB)
	case errors.Is(err, bench.ErrNoPostgres):
		return cli.Failed(err, "PostgreSQL is not installed; install it, or use --db or --store sqlite")
	case err != nil:
		return cli.Failed(cli.RedactError(a.DB, err), "the benchmark failed")
	}
	return a.Print(&r)
}
