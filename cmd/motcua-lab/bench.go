package main

import (
	"context"
	"errors"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/motcua-lab/internal/bench"
)

func benchCmd(app *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "bench",
		Short: app.Tr("Measure the engine's speed against the database's own limit"),
		Long: app.Tr("Measure the whole engine (guards, timers, hash chain) on SQLite and PostgreSQL, and compare it with\n" +
			"the ceiling: the same rows written by one prepared statement, one commit each, over 16 connections.\n" +
			"Each ratio is the engine's rate divided by the ceiling of the same round. The report gives the " +
			"median,\nlowest and highest ratio.\n\nWithout --db, a temporary SQLite file and a temporary PostgreSQL " +
			"server are used; PostgreSQL must be\ninstalled. With --db postgres://…, that database is measured, " +
			"and must be empty.\n\nWith --http, only transitions through motcua serve are measured, with 4 callers, unless you " +
			"also give\n--districts or --callers.\n\nWith --reads, every page, every GET route of the API and every " +
			"command that only reads is measured on\nSQLite, with 5 and 50 weeks of cases, 3 and 130 wards, and backlogs of " +
			"2,000 and 20,000 cases.\n" +
			"The report gives processor time, memory and their growth, the worst first. This needs Linux."),
		Example: "  motcua-lab bench\n" +
			"  motcua-lab bench --store postgres --districts 20 --time 5s --json\n" +
			"  motcua-lab bench --store postgres --districts 20 --timers\n" +
			"  motcua-lab bench --store postgres --districts 20 --history 1000000\n" +
			"  motcua-lab bench --subscriber --time 3s\n" +
			"  motcua-lab bench --audit 100000\n" +
			"  motcua-lab bench --life 8\n" +
			"  motcua-lab bench --store postgres --http --program ./motcua\n" +
			"  motcua-lab bench --reads samples --program ./motcua\n" +
			"  motcua-lab bench --reads samples --only '^/city'",
		Args: cobra.NoArgs,
	}

	flags := defaultBenchFlags()
	flags.declare(app.Flags(cmd))
	cmd.RunE = cli.Interruptible(func(cmd *cobra.Command, _ []string) error {
		if err := flags.resolve(app, cmd.Flags().Changed); err != nil {
			return err
		}
		if err := flags.check(); err != nil {
			return err
		}
		return runBench(cmd.Context(), app, flags.Options)
	})
	return cmd
}

// benchFlags holds the flags of `motcua-lab bench`. Most flags set a field of Options directly. The resolve method
// converts the other flags.
type benchFlags struct {
	bench.Options
	storeList, districtList, callerList, backlogList string // comma-separated
	withTimers                                       bool
}

func defaultBenchFlags() *benchFlags {
	return &benchFlags{
		Options: bench.Options{
			Time:         time.Second,
			Rounds:       3,
			Cases:        9000,
			By:           "key",
			Program:      "motcua",
			Pending:      1_000_000,
			Storm:        100_000,
			Checkpointed: 10_000_000,
		},
		storeList:    "sqlite,postgres",
		districtList: "1,20,200",
		callerList:   "1,16,64,256",
	}
}

func (b *benchFlags) declare(flags cli.Flags) {
	flags.Add(&b.storeList, "--store NAME,...", "Measure these stores: sqlite, postgres")
	flags.Add(&b.districtList, "--districts N,...", "Spread the load over these numbers of districts")
	flags.Add(&b.callerList, "--callers N,...", "Measure with these numbers of concurrent callers")
	flags.Add(&b.Time, "--time DURATION", "Run each measurement for this long in each round")
	flags.Range(&b.Rounds, 1, cli.Unlimited, "--rounds N", "Run N rounds")
	// Each concurrent caller spins until it finds a case that no other caller is using. The set-up runs 256 callers, so
	// require twice as many cases.
	flags.Range(&b.Cases, 512, cli.Unlimited, "--cases N", "Spread the transitions over N cases")
	flags.Add(&b.By, "--by NAME", "Name each case by its key, id or number")
	flags.Range(&b.History, 0, cli.Unlimited, "--history N", "Before measuring, fill the database with N journal entries of closed cases")

	flags.Add(&b.HTTP, "--http", "Measure transitions through motcua serve")
	flags.Add(&b.Reads, "--reads FOLDER", "Measure only pages, GET routes and reading commands; keep their databases in this folder for the next run")
	flags.Add(&b.Only, "--only REGEXP", "With --reads, measure only the URLs and commands that match")
	flags.Add(&b.backlogList, "--backlog N,...", "With --reads, measure only a ward with these numbers of cases, half of them open")
	flags.Add(&b.Program, "--program FILE", "With --http or --reads, run this motcua executable")

	// A district can issue 9,999 case numbers a day. At 20 entries per case, the maximum uses 9,000 numbers. That
	// leaves enough for the 600 cases that the checkpoint benchmark adds.
	flags.Range(&b.Audit, 400, 180_000, "--audit N", "Measure only the time to audit a ward with N entries, and to make its checkpoint")
	flags.Range(&b.Checkpointed, 0, cli.Unlimited, "--checkpointed N", "With --audit, lengthen the log to N entries before the checkpoint is made")
	flags.Add(&b.Subscriber, "--subscriber", "Measure only how much a subscriber slows transitions, and how soon its handler is called")
	// A district can issue 9,999 case numbers a day.
	flags.Range(&b.Tasks, 1, 9000, "--tasks N", "Measure only tasks per second, in Go and over HTTP, on N cases")
	flags.Add(&b.River, "--river FILE", "With --tasks, also run this build of cmd/motcua-lab/river, to compare with River on PostgreSQL")

	flags.Add(&b.withTimers, "--timers", "Also measure timers")
	flags.Range(&b.Pending, 100, cli.Unlimited, "--pending N", "With --timers, keep N cases waiting for a distant deadline")
	flags.Range(&b.Storm, 100, cli.Unlimited, "--storm N", "With --timers, make N cases fall due at the same instant")

	// Require two weeks: the last week is measured, and an earlier week must fill the city with open cases.
	flags.Range(&b.Life, 2, 52, "--life N", "Measure only the cost of a case from opening to end, and of an audit, in a sample city of N weeks on PostgreSQL")
}

// resolve fills in the rest of b.Options after the command line has been parsed. It parses the comma-separated lists,
// and applies the defaults that depend on other flags. The callback reports whether a flag was on the command line.
func (b *benchFlags) resolve(app *cli.App, given func(flag string) bool) (err error) {
	if b.HTTP && !given("callers") {
		b.callerList = "4" // callers never pause, so four already produce more load than a real city
	}
	if b.River != "" && b.Tasks == 0 {
		return cli.BadInput("--river needs --tasks")
	}
	if b.Only != "" && b.Reads == "" {
		return cli.BadInput("--only needs --reads")
	}
	if given("backlog") {
		if b.Reads == "" {
			return cli.BadInput("--backlog needs --reads")
		}
		if b.Backlogs, err = parseNumbers("--backlog", b.backlogList, 1, 200_000); err != nil {
			return err
		}
	}
	if b.Reads != "" && (given("db") || given("store")) {
		return cli.BadInput("--reads makes its own SQLite databases; leave out --db and --store")
	}

	// The default throughput benchmark runs only if b.Districts is filled in. Leave it empty if the user chose another
	// benchmark, unless --districts asks for both. (With --reads or --life, bench.Run ignores it anyway.)
	hasOtherBenchmark := b.startsServer() || b.Audit != 0 || b.Subscriber || b.Tasks != 0
	if !hasOtherBenchmark || given("districts") {
		if b.Districts, err = parseNumbers("--districts", b.districtList, 1, 1000); err != nil {
			return err
		}
	}
	if b.Callers, err = parseNumbers("--callers", b.callerList, 1, 4096); err != nil {
		return err
	}
	if b.Stores, err = parseStores(app, given("store"), given("db"), b.storeList); err != nil {
		return err
	}

	// Use app.DB only if --db is explicit. Otherwise it is MOTCUA_DB or motcua.db, which must not be filled with test
	// data.
	if given("db") {
		b.URL = app.DB
	}
	if !b.withTimers {
		b.Pending = 0 // turns the timer benchmark off
	}
	return nil
}

// check validates --time, --by and --only. If a benchmark needs the motcua program, check also verifies that the
// program exists.
func (b *benchFlags) check() error {
	if b.Time < 10*time.Millisecond {
		return cli.BadInput("--time must be at least 10ms")
	}
	if b.By != "key" && b.By != "id" && b.By != "number" {
		return cli.BadInput("--by must be key, id or number, not %q", b.By)
	}
	if _, err := regexp.Compile(b.Only); err != nil {
		return cli.BadInput("--only must be a regular expression, such as ^/city, not %q", b.Only)
	}

	if b.startsServer() { // fail now, not after minutes of filling the database
		if _, err := exec.LookPath(b.Program); err != nil {
			return cli.BadInput("program %q not found; run go build ./cmd/motcua and pass --program ./motcua", b.Program)
		}
	}
	return nil
}

// startsServer reports whether a selected benchmark runs `motcua serve`.
func (b *benchFlags) startsServer() bool { return b.HTTP || b.Reads != "" }

// parseNumbers parses a comma-separated list of integers, such as "1,20,200". Each integer must be in the range [least,
// most]. The flag's name is used only in the error message.
func parseNumbers(flag, list string, least, most int) (all []int, err error) {
	errInvalid := cli.BadInput("%s must be a comma-separated list of numbers from %d to %d, not %q",
		flag, least, most, list)

	for word := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(word))
		if err != nil {
			return nil, errInvalid
		}
		if n < least || n > most {
			return nil, errInvalid
		}
		all = append(all, n)
	}
	return all, nil
}

// parseStores returns the kinds of database to benchmark, "sqlite" or "postgres". The list parameter is the
// comma-separated value of --store. The hasStore and hasDB parameters report whether --store and --db were on the
// command line.
//
// If --db is given, it must be a PostgreSQL URL, and the default is then "postgres" alone.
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
	bar := a.Progress(-1, a.Tr("Measuring"))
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
