package store

import (
	"cmp"
	"encoding/json"
	"slices"
)

// Figure is one line of the statistics that a case contributes to reports, such as the delay that one unit caused in
// one step. Party is who is responsible, such as that unit. A store treats Step and Party as opaque keys by which to
// sum the amounts; see [Totals].
type Figure struct {
	Step, Party string
	Amounts
}

// Amounts holds the numbers in one line of the statistics for reports; see [Figure]. A store adds them up without
// interpreting them.
//
//   - Count is the number of cases or steps that the line covers.
//   - Over is how many of them were late.
//   - Excused is how many cases were late for an excused reason, or because of an outside body.
//   - Refused is how many cases were refused, withdrawn or transferred.
//   - Overrun is the time used beyond a time budget, in seconds.
//
// Over and Excused are in millionths, because a delay can have several causes. For example, a late case adds 500,000 to
// Excused if half of its delay was excused.
type Amounts struct {
	Count, Over, Excused, Refused int64
	Overrun                       int64 `db:"excess"`
}

// Plus returns a + times*b, field by field. Pass -1 for times to subtract b.
func (a Amounts) Plus(times int64, b Amounts) Amounts {
	return Amounts{
		Count:   a.Count + times*b.Count,
		Over:    a.Over + times*b.Over,
		Excused: a.Excused + times*b.Excused,
		Refused: a.Refused + times*b.Refused,
		Overrun: a.Overrun + times*b.Overrun,
	}
}

// Figures is a case's report statistics, a list of [Figure] values, in encoded form. Equal lists give equal strings.
// The empty list is "". Any other list is a JSON array, which a database can parse. Each element has a figure's Step,
// its Party and the fields of its [Amounts], as in [["check","desk",1,0,0,0,3600]].
type Figures string

// figureFields holds pointers to the fields of a [Figure], in the order used by the JSON encoding in [Figures].
type figureFields [7]any

func (f *Figure) fields() figureFields {
	return figureFields{&f.Step, &f.Party, &f.Count, &f.Over, &f.Excused, &f.Refused, &f.Overrun}
}

// FiguresOf encodes a list of statistics for storage in a [Summary]. It first sorts the list in place by step and
// party, so that the encoding does not depend on the original order.
func FiguresOf(list []Figure) Figures {
	if len(list) == 0 {
		return ""
	}
	slices.SortStableFunc(list, func(a, b Figure) int {
		return cmp.Or(cmp.Compare(a.Step, b.Step), cmp.Compare(a.Party, b.Party))
	})

	lines := make([]figureFields, len(list))
	for i := range list {
		lines[i] = list[i].fields()
	}
	text, _ := json.Marshal(lines) // encoding strings and integers cannot fail
	return Figures(text)
}

// List decodes f, reversing [FiguresOf]. It returns an ErrInvalid if f is malformed.
func (f Figures) List() ([]Figure, error) {
	if f == "" {
		return nil, nil
	}

	var lines []json.RawMessage
	if err := json.Unmarshal([]byte(f), &lines); err != nil {
		return nil, invalid("figures: %v", err)
	}

	list := make([]Figure, len(lines))
	for i, line := range lines {
		if err := json.Unmarshal(line, new(list[i].fields())); err != nil {
			return nil, invalid("figure %d: %v", i, err)
		}
	}
	return list, nil
}

// TotalKey identifies one sum in a district's report statistics ([Totals]). There is one sum for each combination of
// period, procedure, step and party. A party is whoever the time is charged to, such as a unit; see [Figure].
type TotalKey struct {
	// Month is the reporting period (Summary.CountsIn). Despite the field's name, a period is a week or part of a week,
	// identified by its first day, such as "2026-03-09".
	Month                  string
	Procedure, Step, Party string
}

// Totals holds the sums of the statistics in case summaries (Summary.Figures), by period, procedure, step and party. A
// sum whose amounts are all zero has no key in the map.
type Totals map[TotalKey]Amounts

// Add multiplies the amounts by the given factor and adds them to t[key]. A factor of -1 subtracts them. If the sum
// becomes zero, the key is deleted.
func (t Totals) Add(key TotalKey, times int64, amounts Amounts) {
	if sum := t[key].Plus(times, amounts); sum != (Amounts{}) {
		t[key] = sum
	} else {
		delete(t, key)
	}
}

// AddSummary adds one case's statistics to the totals, or subtracts them. The times parameter is 1 to add a summary,
// and -1 to subtract a summary that is being replaced. If summary.Figures is malformed, AddSummary changes nothing and
// returns an ErrInvalid.
func (t Totals) AddSummary(times int64, summary *Summary) error {
	figures, err := summary.Figures.List()
	for _, figure := range figures {
		key := TotalKey{Month: summary.CountsIn, Procedure: summary.Procedure, Step: figure.Step, Party: figure.Party}
		t.Add(key, times, figure.Amounts)
	}
	return err
}

// Months returns the distinct values of TotalKey.Month in t, in ascending order.
func (t Totals) Months() (months []string) {
	for key := range t {
		months = append(months, key.Month)
	}
	slices.Sort(months)
	return slices.Compact(months)
}

// MonthRange selects the reporting periods from First to Last, inclusive. Despite the type's name, a period is a week
// or a part of a week, as in Summary.CountsIn. Each period is identified by its first day. For example, "2026-03-01" to
// "2026-03-31" selects all of March 2026.
type MonthRange struct{ First, Last string }

// Contains reports whether a period, given as a value of Summary.CountsIn, is within the range.
func (r MonthRange) Contains(month string) bool { return r.First <= month && month <= r.Last }

// Revision is a change counter for one district's summed statistics ([Totals]) in one reporting period. It lets a
// caller tell whether cached totals are still current. Despite its name, Month identifies a week or part of a week, as
// in [TotalKey].
type Revision struct {
	District, Month string
	// Number is at least 1, and increases with every write that changes the totals.
	Number int64
}
