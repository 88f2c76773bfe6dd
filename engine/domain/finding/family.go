package finding

import "github.com/motcua/motcua/engine/i18n"

// Family is a group of related indicators. One incident produces only one finding within a family. For example, a
// unit's delay is reported as "idle" or as "overdue", but not as both.
type Family string

// The families of indicators. An indicator is a rule that detects a possible problem in the handling of cases.
const (
	BuckPassing    Family = "buck-passing"
	Delay          Family = "delay"
	Applicants     Family = "applicants"
	OfficePatterns Family = "office-habits"
)

// Families returns the groups of related indicators, in display order.
func Families() []Family { return []Family{BuckPassing, Delay, Applicants, OfficePatterns} }

var familyTitles = map[Family]i18n.Text{
	BuckPassing:    i18n.T("family::Possible buck-passing"),
	Delay:          i18n.T("family::Delay"),
	Applicants:     i18n.T("family::Applicants"),
	OfficePatterns: i18n.T("family::Office habits"),
}

// Title returns the family's display name.
func (f Family) Title() i18n.Text { return familyTitles[f] }

// Rank returns a sort key for showing findings: buck-passing first, then delays, duties towards applicants, and
// patterns across cases. Lower keys come first. The name is that of a built-in detector, such as "ping-pong" or "idle".
// Unknown names sort last.
func Rank(name string) int {
	if i := kindIndex(detectorKinds, name); i >= 0 {
		return i
	}
	return len(detectorKinds)
}

// FamilyOf returns the family of the named standard indicator or detector. For example, "idle" belongs to [Delay]. It
// returns "" for an unknown name.
func FamilyOf(name string) Family {
	if i := kindIndex(detectorKinds, name); i >= 0 {
		return detectorKinds[i].family
	}
	return ""
}
