package bench

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
)

// Text returns the report as tables, one row per contender.
func (r *Report) Text(lang i18n.Lang) string {
	p := render.NewPrinter(lang)
	m := &r.Machine
	fmt.Fprintf(p, "%s, %d %s, %s, %s; %s\n", m.CPU, m.Cores, p.Say("cores"), m.OS, m.Go, strings.Join(m.Stores, ", "))
	if len(r.Rows) > 0 {
		fmt.Fprintln(p, p.Say("Ratios are to the ceiling: the store itself writing the same rows for 16 callers. Brackets show the lowest and highest."))
	}
	heading := ""
	var w *tabwriter.Writer
	for i := range r.Rows {
		row := &r.Rows[i]
		if at := p.Say("%s, %d districts", row.Store, row.Districts); at != heading {
			if w != nil {
				w.Flush()
			}
			heading = at
			fmt.Fprintf(p, "\n%s\n", heading)
			w = tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
			fmt.Fprintln(w, p.Say("\tcallers\tratio\t\tper second\tcommits\trows\tWAL bytes\tCPU µs\tHOT\tsummary: WAL\tCPU µs\tp50 ms\tp99 ms\t"))
		}
		name := map[string]string{
			"ceiling": p.Say("ceiling"), "engine": p.Say("engine"), "in-tx": p.Say("with InTx"),
		}[row.Contender]
		fmt.Fprintf(w, "%s\t%d\t%.2f\t(%.2f–%.2f)\t%.0f\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%.1f\t%.1f\t\n",
			name, row.Callers, row.Ratio, row.RatioLowest, row.RatioHighest, row.PerSecond,
			formatOptional(row.Commits, 3), formatOptional(row.Rows, 2), formatOptional(row.WAL, 0), formatOptional(row.CPU, 0),
			formatOptional(row.HOT, 2), formatOptional(row.SummaryWAL, 0), formatOptional(row.SummaryCPU, 0), row.P50, row.P99)
	}
	if w != nil {
		w.Flush()
	}
	for i := range r.Timers {
		t := &r.Timers[i]
		fmt.Fprint(p, p.Say("\n%s, timers: %d cases pending; %d due at the same instant fired in %.1f s (%.0f per second).\n",
			t.Store, t.Pending, t.Storm, t.Seconds, t.PerSecond))
		fmt.Fprint(p, p.Say("Empty sweep: %.2f ms before, %.2f ms after", t.EmptyBefore, t.EmptyAfter))
		if t.EmptyHeld != nil {
			fmt.Fprint(p, p.Say(", %.2f ms while a report holds an old snapshot", *t.EmptyHeld))
		}
		fmt.Fprint(p, p.Say("; full round of the engine: %.2f ms.\n", t.Round))
	}
	for i := range r.Served {
		printServed(p, &r.Served[i])
	}
	for i := range r.Audits {
		printAudit(p, &r.Audits[i])
	}
	for i := range r.Country {
		printCountry(p, &r.Country[i])
	}
	printSubscribers(p, r.Subscribers)
	if r.Years != nil {
		printYears(p, r.Years)
	}
	if r.Life != nil {
		printLife(p, r.Life)
	}
	return p.String()
}

// printServed prints the server's latencies, one row per query.
func printServed(p *render.Printer, s *ServerResult) {
	fmt.Fprint(p, p.Say("\n%s, motcua serve: %d districts, %d cases, of which %d can be moved; first response after %.1f s",
		s.Store, s.Districts, s.Summaries, s.Cases, s.FirstAnswer))
	if s.Peak != nil {
		fmt.Fprint(p, p.Say("; peak memory %d MB", *s.Peak/1_000_000))
	}
	p.WriteString("\n")
	w := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, p.Say("\tover\tcallers\tper second\tp50 ms\tp99 ms\t"))
	for _, x := range s.Latencies {
		fmt.Fprintf(w, "%s\t%s\t%d\t%.0f\t%.1f\t%.1f\t\n", x.Question, x.Over, x.Callers, x.PerSecond, x.P50, x.P99)
	}
	w.Flush()
	for _, m := range s.Moves {
		fmt.Fprint(p, p.Say("moves over HTTP against the library, %d callers: %.2f (%.2f–%.2f); a bare handler reaches %.2f\n",
			m.Callers, m.Ratio, m.Lowest, m.Highest, m.Ceiling))
	}
}

// printCountry prints the times of a clerk's first requests.
func printCountry(p *render.Printer, c *CountryResult) {
	fmt.Fprint(p, p.Say("\n%s, motcua serve, just started: %d wards\n", c.Store, c.Wards))
	w := tabwriter.NewWriter(p, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, p.Say("\tfirst ms\tagain ms\tpeak memory MB\t"))
	for _, x := range c.Requests {
		fmt.Fprintf(w, "%s\t%.0f\t%.0f\t%s\t\n", x.Path, x.First, x.Again, formatMegabytes(x.Peak))
	}
	w.Flush()
}

// formatOptional formats a value that the store may not report.
func formatOptional(v *float64, digits int) string {
	if v == nil {
		return "·"
	}
	return fmt.Sprintf("%.*f", digits, *v)
}

// formatMegabytes formats a number of bytes that the system may not report.
func formatMegabytes(bytes *int64) string {
	if bytes == nil {
		return formatOptional(nil, 0)
	}
	return fmt.Sprint(*bytes / 1_000_000)
}
