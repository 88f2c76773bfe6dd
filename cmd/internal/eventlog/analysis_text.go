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

// AnalysisPage holds the statistics of an event log, and the settings needed to print them as a text report.
type AnalysisPage struct {
	*Figures
	Top       int           `json:"-"` // the maximum number of items to print in each list
	Missing   MissingPolicy `json:"-"` // how events without a unit were handled
	FileOrder bool          `json:"-"`
	// Assumed is the time zone that was assumed for timestamps without an offset. It is the calendar's zone.
	Assumed calendar.Zone `json:"-"`
	// UnusedTimes lists the CSV columns that contain only timestamps but were not used. One of them may say when each
	// activity began. The list is empty if the user has already named such a column.
	UnusedTimes []string `json:"-"`
	// UnreadSheets lists the sheets of a workbook that have content but were not analysed.
	UnreadSheets []string `json:"-"`
}

// figuresPrinter builds the text of an [AnalysisPage] in one language.
type figuresPrinter struct {
	*render.Printer
	AnalysisPage
}

// Text returns the report in the given language. It starts with the statistics of the whole log, followed by the
// handovers between units and between people. If a single case was requested, its events come last.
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
	if len(p.Units) == 0 { // Analyse drops the default unit rule if the log lacks its attribute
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
			due.Attribute, t.Printer.Cases(due.Cases), t.Tr("with a due date, of which late:"), due.Late, lateShare)
	}
}

// caveats prints notes on the quality of the log's data: what is missing, what was left out of the statistics, and what
// had to be assumed.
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
		t.Line("  %s", t.Tr("times without a UTC offset are read in the calendar's time zone, %s (to change it, use --calendar, or set offset in the --map file)", t.Assumed))
	}

	note(figures.Orphans, "events outside any case, not counted")
	note(figures.LeftOut, "events with other lifecycle transitions, not counted")
	note(figures.OutsideCalendar, "events in years that the calendar does not cover, so their working time is unknown (choose another --calendar)")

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

// summary prints one line with the median, percentiles, maximum and mean of a sample. Each value is divided by divisor;
// for example, 3600 converts seconds to hours.
func (t *figuresPrinter) summary(name string, s SampleSummary, divisor float64) {
	if s.N == 0 {
		t.Line("%s: %s", name, t.Tr("nothing to measure"))
		return
	}
	v := func(f Decimal) string { return t.number(float64(f) / divisor) }
	t.Line("%s: %s %s · %s %s · 90%% ≤ %s · 99%% ≤ %s · %s %s · %s %s (n=%d)", name,
		t.Tr("median"), v(s.P50), t.Tr("middle half"), v(s.P25)+"–"+v(s.P75), v(s.P90), v(s.P99),
		t.Tr("longest"), v(s.Max), t.Tr("mean"), v(s.Mean), s.N)
}

// number formats f with the language's decimal separator. It uses two decimal places, or none if the magnitude of f is
// at least 100.
func (t *figuresPrinter) number(f float64) string {
	s := fmt.Sprintf("%.2f", f)
	if f >= 100 || f <= -100 {
		s = fmt.Sprintf("%.0f", f)
	}
	return strings.Replace(s, ".", t.Tr("number::."), 1)
}

// repetition prints how many cases repeated an activity, and the activities that most cases repeated.
func (t *figuresPrinter) repetition() {
	f := t.Figures
	t.Line("%s: %s (%s)", t.Tr("Repeated activities"),
		t.Printer.Cases(f.RepeatedCases), t.Percent(int64(f.RepeatedCases), int64(f.Cases)))
	loops := map[string]int{}
	for _, x := range f.ImmediateSelfLoop {
		loops[x.Activity] = x.Cases
	}
	t.printTop(f.RepeatedActivity, func(x ActivityCases) {
		t.Line("  %6d  %s%s", x.Cases, x.Activity,
			textIf(loops[x.Activity] > 0, t.Tr(" (repeated immediately in %d {case|cases})", loops[x.Activity])))
	})
}

func textIf(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

// printTop calls printItem for the first t.Top items of the list. If there are more, it prints how many were left out.
func (t *figuresPrinter) printTop[T any](list []T, printItem func(T)) {
	for i, item := range list {
		if i == t.Top {
			t.Line("%s", t.Tr("          … %d more; --top N shows more", len(list)-i))
			return
		}
		printItem(item)
	}
}

// perspective prints one section of the report: how often cases were handed over between units (or people), how often
// they came back, and how long they were held.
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
	t.printTop(stats.PingPongPairs, func(pair PingPongPair) {
		t.Line("  %6d  %s ⇄ %s", pair.Count, t.name(pair.A), t.name(pair.B))
	})
	t.histogram(t.Tr("longest ping-pong (A-B-A-B) in each case, counted in visits to a unit"), stats.Longest)

	t.Line("  %s: %d", t.Tr("Handovers by pair of units (from → to)"), len(stats.Pairs))
	t.printTop(stats.Pairs, func(pair HandoverPair) {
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

// barWidth is the length of a histogram's longest bar, in characters.
const barWidth = 30

// histogram prints counts as a text bar chart, in ascending order of key. The first t.Top keys (at least one) get a bar
// each. If several keys remain, they share a final bar, with a label such as "≥5".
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

// detail prints the events of one case, followed by its visits. A visit is a period that the case spent with one unit,
// and is marked if the unit had held the case before. Each [UnitRule] assigns events to units in its own way, so the
// visits are listed once per rule.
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
			case v.PingPong: // checked first, because a ping-pong is also a return
				mark = t.Tr("  ← ping-pong (A-B-A)")
			case v.Distance > 0: // the unit has held the case before
				mark = t.Tr("  ← back after ") + fmt.Sprint(v.Distance) + t.Tr(" visits")
			}
			t.Line("  %4d  %-27s %12s  %s%s", v.Event, t.instant(v.At), held, t.name(v.Unit), mark)
		}
	}
}

// instant reformats an RFC 3339 timestamp in the calendar's time zone, so that the date is the one that the office saw.
// It returns "(no time)" if text is not a timestamp.
func (t *figuresPrinter) instant(text string) string {
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil { // the text is empty for an event without a time
		return t.Tr("(no time)")
	}
	return t.Assumed.Local(at).Format(time.RFC3339)
}
