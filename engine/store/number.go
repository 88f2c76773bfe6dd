package store

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Number is the number by which people refer to a case. "H29.12-261201-0001" is the first case that
// an office received on 1 December 2026, and "H29.12-261201-0001.2" is its second child case. It is
// not hashed and never changes.
type Number struct {
	// Series is everything before the count, including the separator. The store counts from 1 in a
	// series that ends in "-"; a child case gets its count from its parent.
	Series string
	Count  int64
}

// MaxPerSeries is the highest count in a series.
const MaxPerSeries = 9999

// String formats the number. It returns "" for the zero Number.
func (n Number) String() string {
	switch {
	case n.Count == 0:
		return ""
	case n.isCounted():
		return fmt.Sprintf("%s%04d", n.Series, n.Count)
	}
	return n.Series + strconv.FormatInt(n.Count, 10)
}

// EndsWith reports whether [Cases.CasesByNumberEnd] would find this number for end.
func (n Number) EndsWith(end Number) bool {
	return n.isCounted() && n.Count == end.Count && strings.HasSuffix(n.Series, end.Series)
}

// isCounted reports whether the store assigns the counts in this series. Other series belong to
// child cases, which are found through their parent.
func (n Number) isCounted() bool { return strings.HasSuffix(n.Series, "-") }

// Parent returns the number of the parent case and this child's index, from 1. It reports false if
// n is not the number of a child case.
func (n Number) Parent() (parent Number, nth int, ok bool) {
	if n.isCounted() || n.Series == "" {
		return n, 0, false
	}
	parent, ok = ParseNumber(childSeparator.ReplaceAllString(n.Series, ""))
	return parent, int(n.Count), ok
}

// childSeparator matches what stands between the number of a parent and the index of its child. After a restore it
// includes the mark of the epoch, as in "H29.12-261201-0001.R482913.2".
var childSeparator = regexp.MustCompile(`(\.R\d{6})?\.$`)

// confidentialSeriesEnd ends the series in which a district numbers its confidential cases.
const confidentialSeriesEnd = "M-"

// IsConfidential reports whether the number is that of a confidential case, or of a child of one.
func (n Number) IsConfidential() bool {
	if parent, _, isChild := n.Parent(); isChild {
		return parent.IsConfidential()
	}
	return strings.HasSuffix(n.Series, confidentialSeriesEnd)
}

// Part returns the number of the nth child case, or the zero Number if n is zero.
func (n Number) Part(nth int) Number {
	if n.Count == 0 {
		return Number{}
	}
	return Number{Series: n.String() + ".", Count: int64(nth)}
}

// ParseNumber is the inverse of [Number.String].
func ParseNumber(text string) (n Number, ok bool) {
	separator := strings.LastIndexAny(text, "-.")
	if separator < 1 {
		return Number{}, false
	}

	// Formatting the result again rejects both a count that is no number and one with the wrong padding.
	n.Series = text[:separator+1]
	n.Count, _ = strconv.ParseInt(text[separator+1:], 10, 64)
	return n, n.String() == text
}

// check returns an ErrInvalid if an opening cannot ask for this number.
func (n Number) check() error {
	// A child case brings its count. Any other case has no number, or leaves the count to the store.
	isChild := n.Series != "" && !n.isCounted()
	hasCount := n.Count > 0
	if n.Count < 0 || hasCount != isChild {
		return invalid("invalid number %d in series %q", n.Count, n.Series)
	}
	return checkText(n.Series)
}
