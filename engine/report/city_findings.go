package report

import (
	"github.com/motcua/motcua/engine/finding"
)

// FamilyCount is what an overview has found of one family.
type FamilyCount struct {
	Family finding.Family
	// Unanswered counts the findings of the period that nobody has answered, and UnansweredCases are the ids of their
	// cases. In the current period, the earlier findings of undecided cases count too.
	Unanswered      int
	UnansweredCases []string
	// Units are those with office habits.
	Units []UnitPatterns
	// IsOmitted reports that the family was not looked for, because a log is corrupt.
	IsOmitted bool
}

// UnitPatterns are the findings about the habits of one unit, or of a whole district if Unit is empty.
type UnitPatterns struct {
	DistrictTitle   string
	Unit, UnitTitle string
	Findings        []OfficeFinding
}

// Family returns the element of Families for a family, or nil.
func (v City) Family(family finding.Family) *FamilyCount {
	for i := range v.Families {
		if v.Families[i].Family == family {
			return &v.Families[i]
		}
	}
	return nil
}

// IsCurrent reports whether the period includes the time that the overview describes.
func (v City) IsCurrent() bool {
	first, last, _ := v.Period.Dates()
	today := v.Zone.DateOf(v.Until)
	return first <= today && today <= last
}
