package store

import (
	"cmp"
	"encoding/json"
	"slices"
)

// Figure is one line of what a case adds to the totals of Summary.CountsIn. A store only adds up the amounts of equal
// steps and parties, and gives neither a meaning.
type Figure struct {
	Step, Party string
	Amounts
}

// Amounts are the numbers of a [Figure]. Excess is in seconds.
type Amounts struct {
	Count, Over, Excused, Refused int64
	Overrun                       int64 `db:"excess"`
}

// Plus returns a with b added a number of times, which may be negative.
func (a Amounts) Plus(times int64, b Amounts) Amounts {
	return Amounts{
		Count:   a.Count + times*b.Count,
		Over:    a.Over + times*b.Over,
		Excused: a.Excused + times*b.Excused,
		Refused: a.Refused + times*b.Refused,
		Overrun: a.Overrun + times*b.Overrun,
	}
}

// Figures is a list of [Figure] in a canonical form, so that equal lists are equal strings. The empty list is "". Any
// other is a JSON array, which a database can take apart. Each of its elements is an array of the step, the party and
// the amounts, in the order of their fields.
type Figures string

// figureFields points to the fields of a figure, in the order in which [Figures] has them.
type figureFields [7]any

func (f *Figure) fields() figureFields {
	return figureFields{&f.Step, &f.Party, &f.Count, &f.Over, &f.Excused, &f.Refused, &f.Overrun}
}

// FiguresOf returns the canonical form of a list, which it sorts.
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
	text, _ := json.Marshal(lines) // strings and integers cannot fail
	return Figures(text)
}

// List returns the figures. It returns an ErrInvalid if they are malformed.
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

// TotalKey names one total of a district.
type TotalKey struct {
	// Month is a Summary.CountsIn.
	Month                  string
	Procedure, Step, Party string
}

// Totals are sums of the figures of summaries. A total whose amounts are all zero is left out.
type Totals map[TotalKey]Amounts

// Add adds amounts to a total a number of times, which may be negative.
func (t Totals) Add(key TotalKey, times int64, amounts Amounts) {
	if sum := t[key].Plus(times, amounts); sum != (Amounts{}) {
		t[key] = sum
	} else {
		delete(t, key)
	}
}

// AddSummary adds the figures of a summary a number of times, which may be negative. If they are malformed, it adds
// nothing and returns an ErrInvalid.
func (t Totals) AddSummary(times int64, summary *Summary) error {
	figures, err := summary.Figures.List()
	for _, figure := range figures {
		key := TotalKey{Month: summary.CountsIn, Procedure: summary.Procedure, Step: figure.Step, Party: figure.Party}
		t.Add(key, times, figure.Amounts)
	}
	return err
}

// Months returns the distinct months of the totals, in order.
func (t Totals) Months() (months []string) {
	for key := range t {
		months = append(months, key.Month)
	}
	slices.Sort(months)
	return slices.Compact(months)
}

// MonthRange is the values of Summary.CountsIn from First to Last, both inclusive.
type MonthRange struct{ First, Last string }

// Contains reports whether a month is within the range.
func (r MonthRange) Contains(month string) bool { return r.First <= month && month <= r.Last }

// Revision tells whether the totals of a district under one Summary.CountsIn have changed.
type Revision struct {
	District, Month string
	// Number is at least 1, and grows with every write that changes one of those totals.
	Number int64
}
