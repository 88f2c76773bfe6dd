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

// standardIndicator describes one of the standard rules for detecting problems in cases. It pairs the rule's name, such
// as "idle", with its family, such as [Delay]. The built-in detector that implements the rule has the same name.
type standardIndicator struct {
	name   string
	family Family
}

// standardIndicators lists the built-in detectors in the order in which they run, which is also the order in which
// their findings are shown.
var standardIndicators = []standardIndicator{
	{"ping-pong", BuckPassing},
	{"passed-on", BuckPassing},
	{"rallies", BuckPassing}, // used only for the event logs of other systems
	{"overdue", Delay},
	{"idle", Delay},
	{"improper-supplement", Applicants},
	{"missing-apology", Applicants},
	{"easy-first", OfficePatterns},
}

// Rank returns a sort key for showing findings: buck-passing first, then delays, duties towards applicants, and
// patterns across cases. Lower keys come first. The name is that of a built-in detector, such as "ping-pong" or "idle".
// Unknown names sort last.
func Rank(name string) int {
	for i, x := range standardIndicators {
		if x.name == name {
			return i
		}
	}
	return len(standardIndicators)
}

// FamilyOf returns the family of the named standard indicator or detector. For example, "idle" belongs to [Delay]. It
// returns "" for an unknown name.
func FamilyOf(name string) Family {
	i := Rank(name)
	if i == len(standardIndicators) {
		return ""
	}
	return standardIndicators[i].family
}
