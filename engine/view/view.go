// Package view shows what the engine knows: one document and one text for each
// noun (case, entry, finding, district, report, procedure, calendar). The
// command line, the API and screens show these and nothing else.
//
// A document is a plain struct whose JSON is what `--json` prints. Its names are
// stable; instants are RFC 3339 in UTC; what there is not is null. Its Text says
// the same to people and is written from the document alone, so that programs
// get whatever people can read.
//
// The package decides nothing and writes nothing: it asks the engine.
//
//	doc, err := view.ShowCase(ctx, eng, i18n.EN, "ward", id)
//	json.NewEncoder(w).Encode(doc)    // for programs
//	fmt.Print(doc.Text(i18n.EN))      // for people
package view

import (
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Document is something to be shown.
type Document interface {
	// Text says it to people. Words that the document bears in one language
	// stay in that language.
	Text(i18n.Lang) string
}

// Printer writes text for people in one language.
type Printer struct {
	strings.Builder
	Lang i18n.Lang
}

// String is what was written, as [Visible].
func (p *Printer) String() string { return Sanitise(p.Builder.String()) }

// Sanitise shows characters that would drive a terminal, or turn round what stands beside
// them, as signs: people typed some of the text. A carriage return is left out.
func Sanitise(s string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case c == '\n' || c == '\t':
			return c
		case c == '\r':
			return -1
		case c < ' ':
			return '\u2400' + c // its control picture
		case unicode.IsControl(c) || unicode.Is(unicode.Bidi_Control, c):
			return unicode.ReplacementChar
		}
		return c
	}, s)
}

// Say chooses between the two languages.
func (p *Printer) Say(vi, en string) string { return i18n.Text{VI: vi, EN: en}.In(p.Lang) }

// Line writes a line.
func (p *Printer) Line(format string, args ...any) { fmt.Fprintf(p, format+"\n", args...) }

// Count writes a number and what is counted; English has a form for one.
func (p *Printer) Count(n int, vi, one, many string) string {
	if n == 1 {
		many = one
	}
	return fmt.Sprintf("%d %s", n, p.Say(vi, many))
}

// Cases counts cases.
func (p *Printer) Cases(n int) string { return p.Count(n, "hồ sơ", "case", "cases") }

// decimal writes a number with so many digits behind the point.
func (p *Printer) decimal(f float64) string {
	return strings.Replace(fmt.Sprintf("%.1f", f), ".", p.Say(",", "."), 1)
}

// Percent is a part of a whole in percent, one digit behind the point, "-" of
// nothing.
func (p *Printer) Percent(part, whole int64) string {
	if whole == 0 {
		return "-"
	}
	return FormatPoints(int((part*2000+whole)/(2*whole)), p.Lang) + "%"
}

// Table writes rows in columns: the first so many to the left, the others,
// which are numbers, to the right. Every line begins with indent.
func (p *Printer) Table(indent string, left int, rows ...[]string) {
	w := table.NewWriter()
	w.SetStyle(table.Style{Box: table.BoxStyle{PaddingRight: "  "}, Options: table.OptionsNoBordersAndSeparators})
	w.SuppressTrailingSpaces()
	var columns []table.ColumnConfig
	for _, row := range rows {
		cells := make(table.Row, len(row))
		for i, cell := range row {
			cells[i] = Sanitise(cell)
			if i >= left && i >= len(columns)+left {
				columns = append(columns, table.ColumnConfig{Number: i + 1, Align: text.AlignRight})
			}
		}
		w.AppendRow(cells)
	}
	w.SetColumnConfigs(columns)
	for line := range strings.Lines(w.Render()) {
		p.WriteString(strings.TrimRight(indent+line, " \n") + "\n")
	}
}

// Table is rows of cells.
type Table [][]string

// Row adds a row.
func (t *Table) Row(cells ...string) { *t = append(*t, cells) }

// FormatCount writes a number, and nothing as a dot.
func FormatCount(n int) string {
	if n == 0 {
		return "·"
	}
	return fmt.Sprint(n)
}

// truncate shortens a text to so many characters.
func truncate(s string, n int) string {
	if text.StringWidth(s) <= n {
		return s
	}
	return strings.TrimRight(text.Trim(s, n-1), " ,;") + "…"
}

// FormatHours writes working time as hours and minutes.
func FormatHours(d time.Duration) string {
	return fmt.Sprintf("%d:%02d", d/time.Hour, d%time.Hour/time.Minute)
}

// formatTime is an instant on the wall clock, to the minute.
func formatTime(t time.Time, at calendar.Offset) string {
	return wallClock(t, at).Format("02/01/2006 15:04")
}

// wallClock returns t shifted so that its UTC fields read as local time.
func wallClock(t time.Time, at calendar.Offset) time.Time {
	return t.Add(time.Duration(at) * time.Minute).UTC()
}

// formatAsOf formats the instant of an answer. The last tick of a date reads as its 24:00.
func formatAsOf(t time.Time) string {
	return formatDue(t.Add(calendar.Tick).Truncate(time.Minute), DefaultOffset)
}

// formatSpans formats opening hours, each with a leading space.
func formatSpans(hours []calendar.Span) string {
	return joinMapped(hours, "", func(h calendar.Span) string { return " " + h.String() })
}

// formatDue is a due instant on the wall clock: the end of a date is its 24:00.
func formatDue(t time.Time, at calendar.Offset) string {
	wall := wallClock(t, at)
	if wall.Equal(wall.Truncate(24 * time.Hour)) {
		return wall.Add(-time.Minute).Format("02/01/2006") + " 24:00"
	}
	return formatTime(t, at)
}

// formatDate is a date for people.
func formatDate(d calendar.Date) string {
	year, month, day := d.Civil()
	return fmt.Sprintf("%02d/%02d/%d", day, month, year)
}

// textIf gives a text only if something holds.
func textIf(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

// orNull is a text, or null for none.
func orNull[T comparable](v T) *T {
	var zero T
	if v == zero {
		return nil
	}
	return &v
}

// timeOrNull is an instant, or null for none.
func timeOrNull(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	return &t
}

// nonNil is a list that is never null.
func nonNil[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}

// deref is a text that may be null.
func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// mapSlice applies f to each element. The result is never nil, so it encodes as a JSON array.
func mapSlice[T, U any](s []T, f func(T) U) []U {
	out := make([]U, len(s))
	for i, v := range s {
		out[i] = f(v)
	}
	return out
}

// joinMapped applies f to each element and joins the results with sep.
func joinMapped[T any](s []T, sep string, f func(T) string) string {
	return strings.Join(mapSlice(s, f), sep)
}

// firstN returns at most the first n elements.
func firstN[T any](s []T, n int) []T { return s[:min(len(s), n)] }

// textsIn returns each text in lang.
func textsIn(texts []i18n.Text, lang i18n.Lang) []string {
	return mapSlice(texts, func(t i18n.Text) string { return t.In(lang) })
}

// inParentheses returns " (a; b)" for the items a and b, and "" for none.
func inParentheses(items []string, sep string) string {
	return textIf(len(items) > 0, " ("+strings.Join(items, sep)+")")
}

// uncapitalise puts the first letter in lower case, for use inside a sentence.
func uncapitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToLower(s[:n]) + s[n:]
}

// capitalise puts the first letter in upper case.
func capitalise(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

// sortedByKey walks a map in the order of its keys.
func sortedByKey[T any](m map[string]T) iter.Seq2[string, T] {
	return func(yield func(string, T) bool) {
		for _, name := range slices.Sorted(maps.Keys(m)) {
			if !yield(name, m[name]) {
				return
			}
		}
	}
}

// inputError refuses what somebody asked for.
type inputError struct{ message i18n.Text }

func (e inputError) Error() string   { return e.message.EN }
func (e inputError) Text() i18n.Text { return e.message }

func invalid(vi, en string) error { return inputError{i18n.Text{VI: vi, EN: en}} }

// ParseInstant reads an instant as people type it: local unless it has an offset.
func ParseInstant(s string, at calendar.Offset) (time.Time, error) {
	t, ok := calendar.ParseInstant(s, at)
	if !ok {
		return t, invalid("thời điểm "+strconv.Quote(s)+" không đọc được; viết như 2026-03-02T08:30 hoặc 2026-03-02T08:30:00+07:00",
			"instant "+strconv.Quote(s)+" is not understood; write as in 2026-03-02T08:30 or 2026-03-02T08:30:00+07:00")
	}
	return t, nil
}
