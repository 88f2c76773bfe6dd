package bench

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

// Text formats the report for a terminal, in lang. It gives one line about the machine, followed by the results of each
// benchmark that ran.
func (r *Report) Text(lang i18n.Lang) string {
	out := render.NewPrinter(lang)
	m := &r.Machine
	fmt.Fprintf(out, "%s, %d %s, %s, %s; %s\n",
		m.CPU, m.Cores, out.Tr("cores"), m.OS, m.Go, strings.Join(m.Stores, ", "))

	printRows(out, r.Rows)
	for i := range r.Timers {
		printTimers(out, &r.Timers[i])
	}
	for i := range r.Served {
		printServed(out, &r.Served[i])
	}
	for i := range r.Audits {
		printAudit(out, &r.Audits[i])
	}
	printSubscribers(out, r.Subscribers)
	printTasks(out, r.Tasks)

	if r.Reads != nil {
		printReads(out, r.Reads)
	}
	if r.Life != nil {
		printLife(out, r.Life)
	}
	return out.String()
}

// printRows prints the results of the throughput benchmark, with one table for each combination of store and number of
// districts. Rows of the same table must be adjacent.
func printRows(p *render.Printer, rows []Row) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintln(p, p.Tr("Each ratio is a rate divided by the ceiling: the rate at which the database alone writes the same rows for 16 callers. Brackets show the lowest and highest."))

	for len(rows) > 0 {
		end := 1
		for end < len(rows) && rows[end].Store == rows[0].Store && rows[end].Districts == rows[0].Districts {
			end++
		}
		printTable(p, rows[:end])
		rows = rows[end:]
	}
}

// printTable prints results of the throughput benchmark as one table. There must be at least one row, and all rows must
// have the same Store and Districts.
func printTable(p *render.Printer, rows []Row) {
	names := map[string]string{"ceiling": p.Tr("ceiling"), "engine": p.Tr("engine"), "in-tx": p.Tr("with InTx")}

	fmt.Fprintf(p, "\n%s\n", p.Tr("%s, %d districts", rows[0].Store, rows[0].Districts))
	table := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, p.Tr("\tcallers\tratio\t\tper second\tcommits\trows\tWAL bytes\tCPU µs\tHOT\tsummary: WAL\tCPU µs\tp50 ms\tp99 ms\t"))
	for _, row := range rows {
		fmt.Fprintf(table, "%s\t%d\t%.2f\t(%.2f–%.2f)\t%.0f\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%.1f\t%.1f\t\n",
			names[row.Contender], row.Callers, row.Ratio, row.RatioLowest, row.RatioHighest, row.PerSecond,
			formatOptional(row.Commits, 3), formatOptional(row.Rows, 2), formatOptional(row.WAL, 0), formatOptional(row.CPU, 0),
			formatOptional(row.HOT, 2), formatOptional(row.SummaryWAL, 0), formatOptional(row.SummaryCPU, 0), row.P50, row.P99)
	}
	table.Flush()
}

// printTimers prints the result of the timer benchmark: how fast simultaneous timers fired, and how long a sweep takes
// if it finds none.
func printTimers(p *render.Printer, t *TimerResult) {
	fmt.Fprint(p, p.Tr("\n%s, timers: %d cases pending; %d due at the same instant fired in %.1f s (%.0f per second).\n",
		t.Store, t.Pending, t.Storm, t.Seconds, t.PerSecond))
	fmt.Fprint(p, p.Tr("Timer sweep with nothing due: %.2f ms before the timers fired, %.2f ms after", t.EmptyBefore, t.EmptyAfter))
	if t.EmptyHeld != nil {
		fmt.Fprint(p, p.Tr(", %.2f ms while a report holds an old snapshot", *t.EmptyHeld))
	}
	fmt.Fprint(p, p.Tr("; full round of the engine: %.2f ms.\n", t.Round))
}

// printServed prints the result of the `motcua serve` benchmark: a table of response times, and the throughput of
// transitions over HTTP relative to the Go library.
func printServed(p *render.Printer, s *ServerResult) {
	fmt.Fprintf(p, "\n%s, motcua serve", p.Tr("%s, %d districts", s.Store, s.Districts))
	if s.Peak != nil {
		fmt.Fprint(p, p.Tr("; peak memory %d MB", *s.Peak/1_000_000))
	}
	p.WriteString("\n")
	w := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, p.Tr("\tover\tcallers\tper second\tp50 ms\tp99 ms\tCPU µs\t"))
	for _, x := range s.Latencies {
		fmt.Fprintf(w, "\t%s\t%d\t%.0f\t%.1f\t%.1f\t%s\t\n",
			x.Over, x.Callers, x.PerSecond, x.P50, x.P99, formatOptional(x.CPU, 0))
	}
	w.Flush()
	for _, m := range s.Transitions {
		fmt.Fprint(p, p.Tr("rate of transitions over HTTP relative to the library, %d callers: %.2f (%.2f–%.2f); a minimal HTTP handler reaches %.2f\n",
			m.Callers, m.Ratio, m.Lowest, m.Highest, m.Ceiling))
	}
}

// formatOptional formats v with the given number of decimals. It returns a dot if v is nil, which means that the value
// was not measured.
func formatOptional(v *float64, digits int) string {
	if v == nil {
		return "·"
	}
	return fmt.Sprintf("%.*f", digits, *v)
}

// formatMegabytes formats a number of bytes as whole megabytes. It returns a dot if bytes is nil, which means that the
// value was not measured.
func formatMegabytes(bytes *int64) string {
	if bytes == nil {
		return formatOptional(nil, 0)
	}
	return fmt.Sprint(*bytes / 1_000_000)
}
