package eventlog

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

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
	// Assumed is the zone of times without an offset, which is the calendar's.
	Assumed calendar.Zone `json:"-"`
	// UnusedTimes are the CSV columns that hold only times and were not read. It is empty if starts were read.
	UnusedTimes []string `json:"-"`
}

// figuresPrinter writes figures in one language.
type figuresPrinter struct {
	*render.Printer
	AnalysisPage
}

// Text describes the whole log, then each perspective, and then the case that was asked for, if any.
func (p AnalysisPage) Text(lang i18n.Lang) string {
	out := &figuresPrinter{Printer: render.NewPrinter(lang), AnalysisPage: p}
	out.log()
	out.repetition()

	for _, units := range p.Units {
		out.perspective(out.Tr("Units"), units)
	}
	for _, actors := range p.Actors {
		out.perspective(out.Tr("People"), actors)
	}
	if len(p.Units) == 0 { // Analyse drops the default perspective if the log lacks its attribute
		out.Line("\n%s", out.Tr("The log has no org:group; use --unit KEY to see how cases move between units."))
	}

	for _, detail := range p.Details {
		out.detail(detail)
	}
	return out.String()
}

// log prints the size of the log and how long its cases took.
func (t *figuresPrinter) log() {
	figures := t.Figures
	t.Line("%s: %s, %s", figures.Log, t.Printer.Cases(figures.Cases), t.Tr("%d {event|events}", figures.Events))
	t.caveats()

	t.Line("")
	t.summary(t.Tr("Case duration (first to last event), days"), figures.Duration, 1)
	t.summary(t.Tr("Longest wait in a case, days"), figures.Idle, 1)
	if due := figures.Due; due != nil {
		lateShare := t.Percent(int64(due.Late), int64(due.Cases))
		t.Line("%s (%s): %s %s %d (%s)", t.Tr("Late"),
			due.Attribute, t.Printer.Cases(due.Cases), t.Tr("with a due date, late:"), due.Late, lateShare)
	}
}

// caveats prints what the log lacks, what was left out of the figures, and what had to be assumed.
func (t *figuresPrinter) caveats() {
	figures := t.Figures
	note := func(n int, msg i18n.Msg, args ...any) {
		if n > 0 {
			t.Line("  %s: %d", t.Tr(msg, args...), n)
		}
	}

	note(figures.EmptyCases, "cases without events")
	note(figures.Untimed, "events without a time")
	if figures.Dates != "" { // "" is the standard yyyy-mm-dd; any other order may be a wrong guess
		t.Line("  %s %s; %s", t.Tr("dates are read as"), figures.Dates, t.Tr("change this with --time-format"))
	}
	if figures.Times.Local { // some time had no offset, so its zone was assumed
		t.Line("  %s", t.Tr("times without an offset are read in the calendar's zone, %s (change this with --calendar, or offset in --map)", t.Assumed))
	}

	note(figures.Orphans, "events outside any case, not counted")
	note(figures.LeftOut, "events with other lifecycle transitions, not counted")
	note(figures.OutsideCalendar, "events outside the calendar's years, with unknown working time (choose another --calendar)")

	if figures.Ties > 0 {
		t.Line("  %s: %d (%s); %s", t.Tr("events with the same time as the previous one"), figures.Ties,
			t.Printer.Cases(figures.CasesWithTies), t.Tr("their order is taken from the file"))
	}
	if figures.OutOfOrder > 0 {
		order := t.Tr("sorted by time")
		switch {
		case t.FileOrder:
			order = t.Tr("kept in file order")
		case figures.IsNewestFirst:
			order = t.Tr("the file lists the newest event first, so it is read backwards")
		}
		t.Line("  %s: %d; %s", t.Tr("cases whose events are not in time order in the file"), figures.OutOfOrder, order)
	}
}

// summary prints a sample with its values divided by per.
func (t *figuresPrinter) summary(name string, s SampleSummary, per float64) {
	if s.N == 0 {
		t.Line("%s: %s", name, t.Tr("nothing to measure"))
		return
	}
	v := func(f Decimal) string { return t.number(float64(f) / per) }
	t.Line("%s: %s %s · %s %s · 90%% ≤ %s · 99%% ≤ %s · %s %s · %s %s (n=%d)", name,
		t.Tr("median"), v(s.P50), t.Tr("middle half"), v(s.P25)+"–"+v(s.P75), v(s.P90), v(s.P99),
		t.Tr("longest"), v(s.Max), t.Tr("mean"), v(s.Mean), s.N)
}

// number formats with two decimals, or with none from 100 up.
func (t *figuresPrinter) number(f float64) string {
	s := fmt.Sprintf("%.2f", f)
	if f >= 100 || f <= -100 {
		s = fmt.Sprintf("%.0f", f)
	}
	return strings.Replace(s, ".", t.Tr("number::."), 1)
}

func (t *figuresPrinter) repetition() {
	f := t.Figures
	t.Line("%s: %s (%s)", t.Tr("Repeated activities"),
		t.Printer.Cases(f.RepeatedCases), t.Percent(int64(f.RepeatedCases), int64(f.Cases)))
	loops := map[string]int{}
	for _, x := range f.ImmediateSelfLoop {
		loops[x.Activity] = x.Cases
	}
	printTop(t, f.RepeatedActivity, func(x ActivityCases) {
		t.Line("  %6d  %s%s", x.Cases, x.Activity,
			textIf(loops[x.Activity] > 0, t.Tr(" (in %d, repeated immediately)", loops[x.Activity])))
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
			t.Line("%s", t.Tr("          … %d more; --top N shows more", len(list)-i))
			return
		}
		printItem(item)
	}
}

// perspective prints how cases moved between the units of one rule, and how long the units held them.
func (t *figuresPrinter) perspective(heading string, stats *Perspective) {
	allCases := 0
	for _, n := range stats.PerCase {
		allCases += n
	}
	casesWithShare := func(n int) string {
		return fmt.Sprintf("%s (%s)", t.Printer.Cases(n), t.Percent(int64(n), int64(allCases)))
	}

	t.Line("\n%s: %s — %d", heading, stats.Name, stats.Units)
	if stats.Missing > 0 {
		policy := map[MissingPolicy]string{
			SkipMissing:    t.Tr("skipped"),
			BreakAtMissing: t.Tr("treated as a break in the sequence"),
			MissingAsUnit:  t.Tr("counted as a separate unit"),
		}[t.Missing]
		share := t.Percent(int64(stats.Missing), int64(stats.Missing+stats.WithUnit))
		t.Line("  %s: %d (%s), %s", t.Tr("events without a unit"), stats.Missing, share, policy)
	}

	// Without any handover, MaxHandoversCase is merely the first case, which is not worth naming.
	t.Line("  %s: %d, %s %d %s", t.Tr("Handovers"), stats.Handovers, t.Tr("at most"), stats.MaxHandovers,
		textIf(stats.MaxHandovers > 0, t.Tr("(case ")+stats.MaxHandoversCase+")"))
	t.histogram(t.Tr("handovers per case"), stats.PerCase)

	t.Line("  %s: %s, %s", t.Tr("Returned to a unit that held it before"), casesWithShare(stats.Returning),
		t.Tr("%d {time|times}", stats.Returns))
	t.Line("  %s: %s, %s, %d %s", t.Tr("Ping-pong (A-B-A)"), casesWithShare(stats.PingPongCases),
		t.Tr("%d {time|times}", stats.Windows), stats.Disjoint, t.Tr("without overlap"))
	printTop(t, stats.PingPongPairs, func(pair PingPongPair) {
		t.Line("  %6d  %s ⇄ %s", pair.Count, t.name(pair.A), t.name(pair.B))
	})
	t.histogram(t.Tr("longest A,B,A,B run per case, in visits"), stats.Longest)

	t.Line("  %s: %d", t.Tr("Handovers by pair of units (from → to)"), len(stats.Pairs))
	printTop(t, stats.Pairs, func(pair HandoverPair) {
		share := t.Percent(int64(pair.Count), int64(stats.Handovers))
		t.Line("  %6d %7s  %s → %s", pair.Count, share, t.name(pair.From), t.name(pair.To))
	})

	const secondsPerHour = 3600
	t.summary("  "+t.Tr("Time held before handover, hours"), stats.Holding, secondsPerHour)
	if stats.Working != nil { // nil if the analysis had no calendar
		t.summary("  "+t.Tr("… in working time, hours"), *stats.Working, secondsPerHour)
	}
}

// name returns the display name of a unit, which for the empty unit is "(none)".
func (t *figuresPrinter) name(unit string) string {
	if unit == "" {
		return t.Tr("(none)")
	}
	return unit
}

// barWidth is the length of the longest bar.
const barWidth = 30

// histogram draws a bar chart. The first t.Top keys, and at least one, get a bar each. The rest share one.
func (t *figuresPrinter) histogram(title string, counts Histogram) {
	keys := counts.Keys()
	if len(keys) == 0 { // the log has no cases
		return
	}
	ownBars := max(t.Top, 1)    // with --top 0, one shared bar of 100% would say nothing
	if len(keys) == ownBars+1 { // a shared bar for a single key would save no line
		ownBars++
	}

	type bar struct {
		label string
		count int
	}
	var bars []bar
	for i, key := range keys {
		switch {
		case i < ownBars:
			bars = append(bars, bar{fmt.Sprint(key), counts[key]})
		case i == ownBars:
			bars = append(bars, bar{fmt.Sprintf("≥%d", key), counts[key]})
		default:
			bars[ownBars].count += counts[key]
		}
	}

	var highest, total int
	for _, b := range bars {
		highest = max(highest, b.count)
		total += b.count
	}

	t.Line("    %s:", title)
	for _, b := range bars {
		length := (b.count*barWidth + highest - 1) / highest // rounded up, so that every bar shows
		t.Line("    %5s %7d %7s %s", b.label, b.count, t.Percent(int64(b.count), int64(total)), strings.Repeat("█", length))
	}
}

// detail prints the events and visits of one case.
func (t *figuresPrinter) detail(c CaseDetail) {
	t.Line("\n%s %s", t.Tr("label::Case"), c.Case)
	for _, e := range c.Events {
		t.Line("  %4d  %-27s %s", e.Event, t.instant(e.At), e.Activity)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Visits)) {
		t.Line("  %s:", name)
		for _, v := range c.Visits[name] {
			held := ""
			if v.Holding != nil { // nil unless a handover ended the visit and both times are known
				held = t.number(float64(*v.Holding)/3600) + t.Tr(" h")
			}
			mark := ""
			switch {
			case v.PingPong: // a return too, but the more specific mark says more
				mark = t.Tr("  ← ping-pong (A-B-A)")
			case v.Distance > 0: // the unit has held the case before
				mark = t.Tr("  ← back after ") + fmt.Sprint(v.Distance) + t.Tr(" visits")
			}
			t.Line("  %4d  %-27s %12s  %s%s", v.Event, t.instant(v.At), held, t.name(v.Unit), mark)
		}
	}
}

// instant shows a time in the calendar's zone, because in UTC it may fall on another date than in the office.
func (t *figuresPrinter) instant(text string) string {
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil { // the text is empty for an event without a time
		return t.Tr("(no time)")
	}
	return t.Assumed.Local(at).Format(time.RFC3339)
}
