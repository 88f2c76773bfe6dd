package view

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Sample records how a random sample of cases was drawn, so that anybody can draw the same sample again.
type Sample struct {
	Seed  string           `json:"seed"`  // the seed that determined the sample
	Among int              `json:"among"` // the number of matching cases from which the sample was drawn
	UpTo  map[string]int64 `json:"up_to"` // for each district, the last position in its log that was considered
}

// Message describes how the sample was drawn: from how many cases, with which seed, and how far each district's log was
// read. An example is `Random sample from 215 cases, drawn with the seed "abc", up to log entry north:120,south:95`.
//
// Message serves motcua's own pages, and may change in any release.
func (s *Sample) Message() i18n.Text {
	cases := i18n.T("%d {case|cases}", s.Among)
	return i18n.T("Random sample from %s, drawn with the seed %q, up to log entry %s", cases, s.Seed, formatPositions(s.UpTo))
}

// formatPositions formats a map from district ids to log positions as "north:120,south:95", sorted by district. It is
// the inverse of [ParsePositions].
func formatPositions(positions map[string]int64) string {
	logs := slices.Sorted(maps.Keys(positions))
	return joinMapped(logs, ",", func(log string) string { return log + ":" + strconv.FormatInt(positions[log], 10) })
}

// ParsePositions parses a list of districts with a position in each district's log, such as "north:120,south:95", into
// a map for [Sampling.UpTo]. The elements are separated by commas or spaces. An empty text gives an empty map.
//
// ParsePositions serves motcua's own pages, and may change in any release.
func ParsePositions(text string) (map[string]int64, error) {
	positions := map[string]int64{}
	for _, part := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' }) {
		log, number, _ := strings.Cut(part, ":")
		position, err := strconv.ParseInt(number, 10, 64)
		if err != nil {
			return nil, i18n.NewError("%q must be a district, a colon and a position in that district's log, such as phuong-a:120", part)
		}
		positions[log] = position
	}
	return positions, nil
}
