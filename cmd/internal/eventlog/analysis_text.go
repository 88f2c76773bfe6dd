package eventlog

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// AnalysisPage presents the figures of a log as text.
type AnalysisPage struct {
	*Figures
	Top       int           `json:"-"` // the most lines of a list
	Missing   MissingPolicy `json:"-"` // as in AnalysisOptions
	FileOrder bool          `json:"-"`
	// Assumed is the zone of times without an offset. Office is the calendar's.
	Assumed, Office calendar.Zone `json:"-"`
	// UnusedTimes are the CSV columns that hold only times and were not read. It is empty if starts were read.
	UnusedTimes []string `json:"-"`
}

// figuresPrinter writes figures in one language.
type figuresPrinter struct {
	*render.Printer
	AnalysisPage
}

// Text describes the whole log, then each perspective.
func (p AnalysisPage) Text(lang i18n.Lang) string {
	f := p.Figures
	t := &figuresPrinter{Printer: render.NewPrinter(lang), AnalysisPage: p}
	t.log()
	t.repetition()
	for _, u := range f.Units {
		t.perspective(t.Say("Units"), u)
	}
	for _, u := range f.Actors {
		t.perspective(t.Say("People"), u)
	}
	if len(f.Units) == 0 {
		t.Line("\n%s", t.Say("The log has no org:group; use --unit KEY to see how cases move between units."))
	}
	for _, c := range f.Details {
		t.detail(c)
	}
	return t.String()
}

func (t *figuresPrinter) log() {
	f := t.Figures
	t.Line("%s: %s, %s", f.Log, t.Printer.Cases(f.Cases), t.Say("%d {event|events}", f.Events))
	note := func(n int, msg i18n.Msg, args ...any) {
		if n > 0 {
			t.Line("  %s: %d", t.Say(msg, args...), n)
		}
	}
	note(f.EmptyCases, "cases without events")
	note(f.Untimed, "events without a time")
	if f.Dates != "" {
		t.Line("  %s %s; %s", t.Say("dates are read as"), f.Dates, t.Say("change this with --time-format"))
	}
	if f.Times.Local {
		t.Line("  %s", t.Say("working time: times without an offset are read as %s, office hours as %s (change this with offset in --map)", t.Assumed, t.Office))
	}
	note(f.Orphans, "events outside any case, not counted")
	note(f.LeftOut, "events of other transitions, not counted")
	note(f.OutsideCalendar, "events outside the calendar's years, with unknown working time (choose another --calendar)")
	if f.Ties > 0 {
		t.Line("  %s: %d (%s); %s", t.Say("events with the same time as the previous one"), f.Ties,
			t.Printer.Cases(f.CasesWithTies), t.Say("only the file shows their order"))
	}
	if f.OutOfOrder > 0 {
		order := t.Say("sorted by time")
		if t.FileOrder {
			order = t.Say("kept in file order")
		}
		t.Line("  %s: %d; %s",
			t.Say("cases not in time order in the file"), f.OutOfOrder, order)
	}
	t.Line("")
	t.summary(t.Say("First to last event, days"), f.Duration, 1)
	t.summary(t.Say("Longest wait in a case, days"), f.Idle, 1)
	if d := f.Due; d != nil {
		t.Line("%s (%s): %s %s %d (%s)", t.Say("Past the due date"),
			d.Attribute, t.Printer.Cases(d.Cases), t.Say("with a due date, late:"), d.Late, t.Percent(int64(d.Late), int64(d.Cases)))
	}
}

// summary prints a sample with its values divided by per.
func (t *figuresPrinter) summary(name string, s SampleSummary, per float64) {
	if s.N == 0 {
		t.Line("%s: %s", name, t.Say("nothing to measure"))
		return
	}
	v := func(f Decimal) string { return t.number(float64(f) / per) }
	t.Line("%s: %s %s · %s %s · 90%% ≤ %s · 99%% ≤ %s · %s %s · %s %s (n=%d)", name,
		t.Say("median"), v(s.P50), t.Say("middle half"), v(s.P25)+"–"+v(s.P75), v(s.P90), v(s.P99),
		t.Say("longest"), v(s.Max), t.Say("mean"), v(s.Mean), s.N)
}

// number formats with two decimals, or with none from 100 up.
func (t *figuresPrinter) number(f float64) string {
	s := fmt.Sprintf("%.2f", f)
	if f >= 100 || f <= -100 {
		s = fmt.Sprintf("%.0f", f)
	}
	return strings.Replace(s, ".", t.Say("number::."), 1)
}

func (t *figuresPrinter) repetition() {
	f := t.Figures
	t.Line("%s: %s (%s)", t.Say("Repeated activities"),
		t.Printer.Cases(f.RepeatedCases), t.Percent(int64(f.RepeatedCases), int64(f.Cases)))
	loops := map[string]int{}
	for _, x := range f.ImmediateSelfLoop {
		loops[x.Activity] = x.Cases
	}
	printTop(t, f.RepeatedActivity, func(x ActivityCases) {
		t.Line("  %6d  %s%s", x.Cases, x.Activity,
			textIf(loops[x.Activity] > 0, t.Say(" (%d back to back)", loops[x.Activity])))
	})
}

// textIf returns text if the condition holds, and otherwise "".
func textIf(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

// printTop prints the first t.Top items of a list, then how many were left out.
func printTop[T any](t *figuresPrinter, list []T, printItem func(T)) {
	for i, item := range list {
		if i == t.Top {
			t.Line("%s", t.Say("          … %d more; --top N shows more", len(list)-i))
			return
		}
		printItem(item)
	}
}

func (t *figuresPrinter) perspective(what string, u *Perspective) {
	cases := 0
	for _, n := range u.PerCase {
		cases += n
	}
	of := func(n int) string {
		return fmt.Sprintf("%s (%s)", t.Printer.Cases(n), t.Percent(int64(n), int64(cases)))
	}
	t.Line("\n%s: %s — %d", what, u.Name, u.Units)
	if u.Missing > 0 {
		policy := map[MissingPolicy]string{
			SkipMissing:    t.Say("skipped"),
			BreakAtMissing: t.Say("treated as a break in the sequence"),
			MissingAsUnit:  t.Say("counted as a separate unit"),
		}[t.Missing]
		t.Line("  %s: %d (%s), %s", t.Say("events without a unit"), u.Missing,
			t.Percent(int64(u.Missing), int64(u.Missing+u.WithUnit)), policy)
	}
	t.Line("  %s: %d, %s %d %s", t.Say("Handovers"), u.Handovers, t.Say("at most"), u.MaxHandovers,
		textIf(u.MaxHandovers > 0, t.Say("(case ")+u.MaxHandoversCase+")"))
	t.histogram(t.Say("handovers per case"), u.PerCase)
	t.Line("  %s: %s, %s", t.Say("Returned to a unit that held it before"), of(u.Returning),
		t.Say("%d {time|times}", u.Returns))
	t.Line("  %s: %s, %s, %d %s", t.Say("Ping-pong (A-B-A)"), of(u.PingPongCases),
		t.Say("%d {time|times}", u.Windows), u.Disjoint, t.Say("without overlap"))
	printTop(t, u.PingPongPairs, func(p PingPongPair) {
		t.Line("  %6d  %s ⇄ %s", p.Count, t.name(p.A), t.name(p.B))
	})
	t.histogram(t.Say("longest A,B,A,B run per case, in visits"), u.Longest)
	t.Line("  %s: %d%s", t.Say("Directed handover pairs"), len(u.Pairs),
		textIf(len(u.Pairs) > 0, ", "+t.Percent(int64(u.Reciprocal*1000+0.5), 1000)+t.Say(" of them in both directions")))
	printTop(t, u.Pairs, func(p HandoverPair) {
		t.Line("  %6d %7s  %s → %s", p.Count, t.Percent(int64(p.Count), int64(u.Handovers)), t.name(p.From), t.name(p.To))
	})
	t.components(u)
	t.summary("  "+t.Say("Time held before handover, hours"), u.Holding, 3600)
	if u.Working != nil {
		t.summary("  "+t.Say("… in working time, hours"), *u.Working, 3600)
	}
}

// components prints the groups of units in which work can circulate.
func (t *figuresPrinter) components(u *Perspective) {
	if len(u.SCC.Components) == 0 {
		t.Line("  %s", t.Say("There is no group of units in which work can loop."))
		return
	}
	t.Line("  %s (%s ≥ %d):", t.Say("Groups in which work can loop"),
		t.Say("handovers"), u.SCC.MinCount)
	printTop(t, u.SCC.Components, func(g []string) {
		names := make([]string, 0, t.Top)
		for _, n := range g[:min(len(g), t.Top)] {
			names = append(names, t.name(n))
		}
		t.Line("  %6d  %s%s", len(g), strings.Join(names, ", "), textIf(len(g) > t.Top, ", …"))
	})
}

// name returns the display name of a unit, which for the empty unit is "(none)".
func (t *figuresPrinter) name(unit string) string {
	if unit == "" {
		return t.Say("(none)")
	}
	return unit
}

// barWidth is the length of the longest bar.
const barWidth = 30

// histogram draws a bar chart. Keys beyond the first t.Top share one bar.
func (t *figuresPrinter) histogram(what string, c Histogram) {
	keys := c.Keys()
	lines := max(t.Top, 1)
	highest, whole := 0, 0
	type bar struct {
		label string
		n     int
	}
	var list []bar
	for i, k := range keys {
		whole += c[k]
		if i < lines || len(keys) == lines+1 {
			list = append(list, bar{fmt.Sprint(k), c[k]})
		} else if i == lines {
			list = append(list, bar{fmt.Sprintf("≥%d", k), c[k]})
		} else {
			list[len(list)-1].n += c[k]
		}
	}
	for _, b := range list {
		highest = max(highest, b.n)
	}
	if len(list) > 0 {
		t.Line("    %s:", what)
	}
	for _, b := range list {
		t.Line("    %5s %7d %7s %s", b.label, b.n, t.Percent(int64(b.n), int64(whole)), strings.Repeat("█", (b.n*barWidth+highest-1)/highest))
	}
}

// detail prints the events and visits of one case.
func (t *figuresPrinter) detail(c CaseDetail) {
	t.Line("\n%s %s", t.Say("label::Case"), c.Case)
	for _, e := range c.Events {
		t.Line("  %4d  %-27s %s", e.Event, t.instant(e.At), e.Activity)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Visits)) {
		t.Line("  %s:", name)
		for _, v := range c.Visits[name] {
			held := ""
			if v.Holding != nil {
				held = t.number(float64(*v.Holding)/3600) + t.Say(" h")
			}
			mark := ""
			switch {
			case v.PingPong:
				mark = t.Say("  ← ping-pong (A-B-A)")
			case v.Distance > 0:
				mark = t.Say("  ← back after ") + fmt.Sprint(v.Distance) + t.Say(" visits")
			}
			t.Line("  %4d  %-27s %12s  %s%s", v.Event, t.instant(v.At), held, t.name(v.Unit), mark)
		}
	}
}

func (t *figuresPrinter) instant(at string) string {
	if at == "" {
		return t.Say("(no time)")
	}
	return at
}
