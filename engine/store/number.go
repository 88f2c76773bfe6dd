package store

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Number is the public number by which people refer to a case. For example, "H29.12-261201-0001" is the first case that
// office H29.12 received on 1 December 2026. "H29.12-261201-0001.2" is its second child case, such as a request to
// another office. A number never changes, and is not covered by the journal's hashes.
type Number struct {
	// Series is everything before the count, including the separator, such as "H29.12-261201-". If Series ends in "-",
	// the store assigns Count, starting at 1. For a child case, Series ends in "." and Count is the child's index among
	// its parent's children.
	Series string
	Count  int64
}

// MaxPerSeries is the highest count that a store assigns in a series of case numbers. Opening a further case in the
// series fails with [ErrFull].
const MaxPerSeries = 9999

// String formats a case number as n.Series followed by n.Count. The count is padded to four digits, as in
// "H29.12-261201-0001", except in the number of a child case. String returns "" if n.Count is 0.
func (n Number) String() string {
	switch {
	case n.Count == 0:
		return ""
	case n.isCounted():
		return fmt.Sprintf("%s%04d", n.Series, n.Count)
	}
	return n.Series + strconv.FormatInt(n.Count, 10)
}

// EndsWith reports whether n matches a partial case number, by the rule of [Cases.CasesByNumberEnd]. For example,
// "H29.12-261201-0001" ends with "1201-0001". Both must have the same Count (here 0001), and end.Series must be a
// suffix of n.Series. The number of a child case never matches.
func (n Number) EndsWith(end Number) bool {
	return n.isCounted() && n.Count == end.Count && strings.HasSuffix(n.Series, end.Series)
}

// isCounted reports whether the store assigns n.Count, the serial number at the end of a case number. It is false for a
// child case, whose number is derived from its parent's number.
func (n Number) isCounted() bool { return strings.HasSuffix(n.Series, "-") }

// Parent splits the number of a child case into the parent's number and the child's index, counted from 1. For example,
// "H29.12-261201-0001.2" gives "H29.12-261201-0001" and 2. The last result is false if n is not the number of a child
// case.
func (n Number) Parent() (parent Number, nth int, ok bool) {
	if n.isCounted() || n.Series == "" {
		return n, 0, false
	}
	parent, ok = ParseNumber(childSeparator.ReplaceAllString(n.Series, ""))
	return parent, int(n.Count), ok
}

// childSeparator matches the separator at the end of a child case's Number.Series. A child's number consists of its
// parent's number, a separator and a count; the series is all but the count. The separator is normally ".". After a
// restore from backup it also identifies the restore, like ".R482913." in "H29.12-261201-0001.R482913.2".
var childSeparator = regexp.MustCompile(`(\.R\d{6})?\.$`)

// confidentialSeriesEnd marks the number of a confidential case. It ends the series, which is the part of a case number
// before the counter.
const confidentialSeriesEnd = "M-"

// IsConfidential reports whether n is the number of a confidential case, or of a child case that descends from a
// confidential case.
func (n Number) IsConfidential() bool {
	if parent, _, isChild := n.Parent(); isChild {
		return parent.IsConfidential()
	}
	return strings.HasSuffix(n.Series, confidentialSeriesEnd)
}

// Part returns the number of the case's nth child case, counted from 1. For example, child 2 of "H29.12-261201-0001" is
// "H29.12-261201-0001.2". Part returns the zero Number if n.Count is 0.
func (n Number) Part(nth int) Number {
	if n.Count == 0 {
		return Number{}
	}
	return Number{Series: n.String() + ".", Count: int64(nth)}
}

// ParseNumber parses a case number such as "H29.12-261201-0001" or "H29.12-261201-0001.2". It returns false unless text
// is exactly what [Number.String] would produce.
func ParseNumber(text string) (n Number, ok bool) {
	separator := strings.LastIndexAny(text, "-.")
	if separator < 1 {
		return Number{}, false
	}

	// Format the result again and compare, to reject a count that is not a number or has the wrong padding.
	n.Series = text[:separator+1]
	n.Count, _ = strconv.ParseInt(text[separator+1:], 10, 64)
	return n, n.String() == text
}

// check validates the number in a change that opens a case, and returns an ErrInvalid if it is malformed. A child case
// must give both Series and Count, because its number is derived from its parent's. Any other case must leave Count at
// 0 for the store to assign, and its Series is optional.
func (n Number) check() error {
	isChild := n.Series != "" && !n.isCounted()
	hasCount := n.Count > 0
	if n.Count < 0 || hasCount != isChild {
		return invalid("invalid number %d in series %q", n.Count, n.Series)
	}
	return checkText(n.Series)
}
