package view

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Sample says how a sample of cases was drawn, so that it can be drawn again.
type Sample struct {
	Seed  string           `json:"seed"`  // the seed that determined the sample
	Among int              `json:"among"` // the number of cases that it was drawn from
	UpTo  map[string]int64 `json:"up_to"` // the last position of each district's log whose cases took part
}

// Message describes the draw in a sentence.
func (s *Sample) Message() i18n.Text {
	cases := i18n.T("%d {case|cases}", s.Among)
	return i18n.T("Random sample from %s, drawn with the seed %q, up to log entry %s", cases, s.Seed, formatPositions(s.UpTo))
}

// formatPositions writes positions in logs as "north:120,south:95".
func formatPositions(positions map[string]int64) string {
	logs := slices.Sorted(maps.Keys(positions))
	return joinMapped(logs, ",", func(log string) string { return log + ":" + strconv.FormatInt(positions[log], 10) })
}

// ParsePositions reads positions in logs, written as "north:120,south:95". It returns an empty map for "".
func ParsePositions(text string) (map[string]int64, error) {
	positions := map[string]int64{}
	for _, part := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' }) {
		log, number, _ := strings.Cut(part, ":")
		position, err := strconv.ParseInt(number, 10, 64)
		if err != nil {
			return nil, i18n.NewError("%q must be a district and a number of entries, such as phuong-a:120", part)
		}
		positions[log] = position
	}
	return positions, nil
}
