package record

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
)

// Passing records which districts are blamed for buck-passing in one case, for use in statistics. Buck-passing means
// sending a case on or back instead of dealing with it. The zero Passing means that nobody is blamed.
type Passing struct {
	// On is the date under which the case is counted, which is the day when it was received.
	On calendar.Date
	// passers is a sorted, space-separated list of "district=status" pairs, such as "ward=open". It is a string so that
	// Passing can be used as a key when similar cases are added up.
	passers string
}

// ExplanationStatus says whether the parties that are blamed for buck-passing in a case have justified it. It is "" if
// nobody is blamed.
type ExplanationStatus string

// The values of [ExplanationStatus]. Suspected buck-passing counts as Explained once a head has accepted an explanation
// for it.
const (
	Unexplained ExplanationStatus = "open"
	Explained   ExplanationStatus = "explained"
)

// NewPassing summarises the buck-passing in one case for statistics. It takes the day on which the case was received,
// and the units or offices that are blamed. It returns the zero Passing if nobody is blamed.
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

// Districts returns the districts that are blamed for buck-passing in the case, sorted and without duplicates. Outside
// bodies have no district, and are omitted.
func (p Passing) Districts() (districts []string) {
	for word := range strings.FieldsSeq(p.passers) {
		if district, _, _ := strings.Cut(word, "="); district != "" {
			districts = append(districts, district)
		}
	}
	return slices.Compact(districts)
}

// For returns how the case counts in one district's statistics on buck-passing. The lineage parameter lists that
// district and any districts merged with it. With no arguments, For considers everybody who is blamed, including
// outside bodies.
//
// The result is "" if no listed district is blamed. It is Explained if every blamed one has an accepted explanation,
// and Unexplained otherwise.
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
