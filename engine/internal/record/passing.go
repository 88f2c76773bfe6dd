package record

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
)

// Passing says for which districts a case counts as buck-passing. It is zero if the case does not count.
type Passing struct {
	// On is the day of the case's receipt.
	On calendar.Date
	// passers are sorted words such as "ward=open". They are one string, so that equal cases add up under one key.
	passers string
}

// ExplanationStatus is how a case counts in the figures of buck-passing. It is "" if the case is in neither.
type ExplanationStatus string

// The standings.
const (
	Unexplained ExplanationStatus = "open"
	Explained   ExplanationStatus = "explained"
)

// NewPassing returns the Passing of a case that was received on a day.
func NewPassing(received calendar.Date, passers []finding.Passer) Passing {
	if len(passers) == 0 {
		return Passing{}
	}

	var words []string
	for _, passer := range passers {
		status := Unexplained
		if passer.IsExplained {
			status = Explained
		}
		words = append(words, passer.District+"="+string(status))
	}
	slices.Sort(words)
	return Passing{On: received, passers: strings.Join(slices.Compact(words), " ")}
}

// Districts returns the districts whose parties are named, sorted.
func (p Passing) Districts() (districts []string) {
	for word := range strings.FieldsSeq(p.passers) {
		if district, _, _ := strings.Cut(word, "="); district != "" {
			districts = append(districts, district)
		}
	}
	return slices.Compact(districts)
}

// For returns how the case counts for the districts of one lineage. Given none, it returns how the case counts in a
// total, which includes outside bodies.
func (p Passing) For(lineage ...string) (status ExplanationStatus) {
	for word := range strings.FieldsSeq(p.passers) {
		district, own, _ := strings.Cut(word, "=")
		isAskedFor := len(lineage) == 0 || slices.Contains(lineage, district)
		if isAskedFor && status != Unexplained {
			status = ExplanationStatus(own)
		}
	}
	return status
}
