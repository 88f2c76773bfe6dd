package bench

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/motcua/motcua/adapters/render"
)

// ReadsResult is the cost of every page, every GET route of the API and every command that only reads, on SQLite
// databases of several sizes. The routes come from the routers, and the commands from the program's command tree.
type ReadsResult struct {
	Databases []ReadsDatabase `json:"databases"`
	// Reads is sorted by the highest processor time on any of the databases, the worst first.
	Reads []Read `json:"reads"`
	// Failed gives, by name, the error of each read that did not succeed on every database. Reads omits those.
	Failed map[string]string `json:"failed"`
}

// ReadsDatabase describes a database that `motcua demo` has filled for some weeks. Nearly all its cases are in one
// ward.
type ReadsDatabase struct {
	Weeks int `json:"weeks"`
	Wards int `json:"wards"`
	Cases int `json:"cases"`
	// Backlog is how many of the cases were added afterwards, half of them left open. It is omitted if 0.
	Backlog int `json:"backlog,omitempty"`
}

// Read is the cost of one request or command.
type Read struct {
	// Name is a URL or a command line with placeholders, such as "/cases/{case}?entry={entry}".
	Name string `json:"name"`
	// Costs has one element for each of [ReadsResult.Databases].
	Costs []ReadCost `json:"costs"`
	// ByCases compares the most weeks with the fewest, for the fewest wards. ByWards compares the most wards with the
	// fewest, for the most weeks. If only backlogs were measured, ByCases compares the last with the first.
	ByCases Growth `json:"growth_by_cases"`
	ByWards Growth `json:"growth_by_wards"`
}

// ReadCost is the cost of a [Read] on one database. A command runs once, and its cost includes starting the program.
type ReadCost struct {
	// As names the visitor for whom a request costs most. It is "" for a command.
	As string `json:"as"`
	// CPU is the least processor time of that visitor's requests, and First that of the first one, in milliseconds.
	CPU   float64 `json:"cpu_ms"`
	First float64 `json:"first_cpu_ms"`
	// Peak is the peak resident memory of the whole process, in bytes.
	Peak int64 `json:"peak_bytes"`
}

// Growth is the ratio of two values of [ReadCost].
type Growth struct {
	CPU  float64 `json:"cpu"`
	Peak float64 `json:"peak"`
}

func growth(from, to ReadCost) Growth {
	return Growth{to.CPU / from.CPU, float64(to.Peak) / float64(from.Peak)}
}

// worst returns the cost on the database on which r takes the most processor time.
func (r *Read) worst() ReadCost {
	return slices.MaxFunc(r.Costs, func(a, b ReadCost) int { return cmp.Compare(a.CPU, b.CPU) })
}

// walk holds the state of the benchmark that produces a [ReadsResult].
type walk struct {
	urls, commands []string
	costs          map[string][]ReadCost // by name
	failed         map[string]string
	steps          *progress
}

// measureReads measures every read whose name matches opts.Only on each database, and sets report.Reads.
func measureReads(ctx context.Context, opts Options, report *Report) error {
	w, err := newWalk(ctx, opts)
	if err != nil {
		return err
	}

	var databases []ReadsDatabase
	for _, wards := range opts.ReadWards {
		for _, weeks := range opts.ReadWeeks {
			databases = append(databases, ReadsDatabase{Weeks: weeks, Wards: wards})
		}
	}
	for _, cases := range opts.Backlogs {
		databases = append(databases, ReadsDatabase{Weeks: fewestWeeks, Wards: mostWards, Backlog: cases})
	}

	for i, db := range databases {
		town, err := openSampleCity(ctx, opts, db)
		if err != nil {
			return fmt.Errorf("%d weeks, %d wards: %w", db.Weeks, db.Wards, err)
		}
		databases[i].Cases = town.cases

		// Filling a database makes this process large, and a command's peak memory starts from its parent's.
		debug.FreeOSMemory()
		resetPeakMemory(os.Getpid())
		if err := w.measure(ctx, town); err != nil {
			return err
		}
	}

	report.Machine.Stores = []string{"sqlite"}
	report.Reads = &ReadsResult{databases, w.worstFirst(len(opts.ReadWeeks), len(opts.ReadWards)), w.failed}
	return nil
}

func newWalk(ctx context.Context, opts Options) (*walk, error) {
	only, err := regexp.Compile(opts.Only)
	if err != nil {
		return nil, err
	}
	w := &walk{costs: map[string][]ReadCost{}, failed: map[string]string{}}
	if w.urls, err = readURLs(ctx); err != nil {
		return nil, err
	}
	if w.commands, err = readCommands(ctx, opts.Program); err != nil {
		return nil, err
	}

	isLeftOut := func(name string) bool { return !only.MatchString(name) }
	w.urls = slices.DeleteFunc(w.urls, isLeftOut)
	w.commands = slices.DeleteFunc(w.commands, isLeftOut)
	databases := len(opts.ReadWeeks)*len(opts.ReadWards) + len(opts.Backlogs)
	w.steps = &progress{report: opts.Progress, total: databases * (len(w.urls) + len(w.commands))}
	return w, nil
}

// measure measures every read on one database. A read that fails is recorded in w.failed, and does not stop the walk.
func (w *walk) measure(ctx context.Context, s *sampleCity) error {
	site, err := s.serve(ctx)
	if err != nil {
		return err
	}
	for _, name := range w.urls {
		cost, err := site.measure(ctx, name)
		w.add(name, cost, err)
		if err := site.restartIfGrown(ctx); err != nil {
			return err
		}
	}
	if err := site.server.stop(); err != nil {
		return err
	}

	for _, name := range w.commands {
		cost, err := s.measureCommand(ctx, name)
		w.add(name, cost, err)
	}
	return ctx.Err()
}

func (w *walk) add(name string, cost ReadCost, err error) {
	w.costs[name] = append(w.costs[name], cost)
	if err != nil {
		w.failed[name] = err.Error()
	}
	w.steps.step()
}

// worstFirst returns the reads that succeeded. The databases begin with the given numbers of lengths and
// provinces in every combination, and end with the backlogs.
func (w *walk) worstFirst(lengths, provinces int) []Read {
	reads := []Read{}
	for _, name := range slices.Sorted(maps.Keys(w.costs)) {
		if costs := w.costs[name]; w.failed[name] == "" {
			long, wide := costs[len(costs)-1], costs[len(costs)-1]
			if lengths > 0 {
				long, wide = costs[lengths-1], costs[lengths*provinces-1]
			}
			reads = append(reads, Read{name, costs, growth(costs[0], long), growth(long, wide)})
		}
	}
	slices.SortStableFunc(reads, func(a, b Read) int { return cmp.Compare(b.worst().CPU, a.worst().CPU) })
	return reads
}

func printReads(p *render.Printer, r *ReadsResult) {
	p.WriteString("\n")
	p.Line("%s", p.Tr("Processor time in ms, for each number of cases/wards, and peak memory of the slowest. Each × is the growth with more cases, and with more wards."))
	table := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, db := range r.Databases {
		fmt.Fprintf(table, "%d/%d\t", db.Cases, db.Wards)
	}
	fmt.Fprintln(table, p.Tr("× cases\t× wards\tMB\t× cases\t× wards\t"))

	for _, read := range r.Reads {
		for _, cost := range read.Costs {
			fmt.Fprintf(table, "%.1f\t", cost.CPU)
		}
		worst := read.worst()
		name := read.Name
		if worst.As != "" {
			name += " (" + worst.As + ")"
		}
		fmt.Fprintf(table, "%.1f\t%.1f\t%d\t%.1f\t%.1f\t  %s\n",
			read.ByCases.CPU, read.ByWards.CPU, worst.Peak/1_000_000, read.ByCases.Peak, read.ByWards.Peak, name)
	}
	table.Flush()

	for _, name := range slices.Sorted(maps.Keys(r.Failed)) {
		reason, _, _ := strings.Cut(r.Failed[name], "\n")
		fmt.Fprintln(p, p.Tr("Not measured: %s: %s", name, reason))
	}
}
