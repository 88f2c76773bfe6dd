package report

import (
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/view"
)

// CaseKey identifies a case that a figure of an overview counts.
type CaseKey struct {
	District string // the district of the overview that counts it
	ID       string // as in [view.Case]
}

// FamilyCount is what an overview has found of one family.
type FamilyCount struct {
	Family finding.Family
	// Cases have a finding of the family that arose in the period. In the current period, the earlier findings of
	// undecided cases count too. The delays also include every late result and, in the current period, every overdue case.
	Cases []CaseKey
	// Findings are those of Cases, by the id of the case. They have no ids and no answers.
	Findings map[string][]view.Finding
	// Unanswered is how many of Findings nobody has answered, and UnansweredCases are the cases that have those.
	Unanswered      int
	UnansweredCases []CaseKey
	// Units take the place of Cases for office habits.
	Units []UnitHabits
	// Indicators are the titles of the indicators that found something.
	Indicators []string
	// IsOmitted reports that the family was not looked for, because there are too many districts or a log is corrupt.
	IsOmitted bool
}

// Count returns the number of cases or, for office habits, of units.
func (f FamilyCount) Count() int { return len(f.Cases) + len(f.Units) }

// UnitHabits are the findings about the habits of one unit, or of a whole district if Unit is empty.
type UnitHabits struct {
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
