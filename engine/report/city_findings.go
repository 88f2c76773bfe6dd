package report

import (
	"github.com/motcua/motcua/engine/domain/finding"
)

// FamilyCount summarises one family of findings in the overview of a district. A finding is a suspicious pattern in the
// journals, and a family groups related patterns, such as all kinds of delay.
type FamilyCount struct {
	Family finding.Family
	// Unanswered counts the period's findings to which nobody has responded, and UnansweredCases lists the ids of their
	// cases. If the period includes today, both also cover the earlier findings of cases that are still undecided.
	Unanswered      int
	UnansweredCases []string
	// Units lists the units in which a pattern across many cases was found. It is set only for the family
	// [finding.OfficePatterns].
	Units []UnitPatterns
	// IsOmitted reports that the search for this family's findings was abandoned, because the district's log is
	// corrupt.
	IsOmitted bool
}

// UnitPatterns holds the findings about patterns across many cases of one unit, such as finishing easy cases while hard
// ones wait. If Unit is empty, the findings concern the whole district.
type UnitPatterns struct {
	DistrictTitle   string
	Unit, UnitTitle string
	Findings        []OfficeFinding
}

// Family returns the overview's figures for one family of findings, such as [finding.Delay]. The result points into
// v.Families, and is nil if v.Families does not include that family.
func (v City) Family(family finding.Family) *FamilyCount {
	for i := range v.Families {
		if v.Families[i].Family == family {
			return &v.Families[i]
		}
	}
	return nil
}

// IsCurrent reports whether the overview's period includes today. In an overview of a past time, "today" is the date of
// that time, v.Until.
func (v City) IsCurrent() bool {
	first, last, _ := v.Period.Dates()
	today := v.Zone.DateOf(v.Until)
	return first <= today && today <= last
}
