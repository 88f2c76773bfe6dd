package finding

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Family is a group of related indicators. Within a family, one episode gives one finding.
type Family string

// The families.
const (
	BuckPassing  Family = "buck-passing"
	Delay        Family = "delay"
	Applicants   Family = "applicants"
	Figures      Family = "figures"
	OfficeHabits Family = "office-habits"
)

// Families returns the families in the order in which they are shown.
func Families() []Family { return []Family{BuckPassing, Delay, Applicants, Figures, OfficeHabits} }

var familyTitles = map[Family]i18n.Text{
	BuckPassing:  i18n.T("family::Passing the buck"),
	Delay:        i18n.T("family::Delay"),
	Applicants:   i18n.T("family::Applicants"),
	Figures:      i18n.T("family::Figures"),
	OfficeHabits: i18n.T("family::Office habits"),
}

// Title returns the name of the family for readers.
func (f Family) Title() i18n.Text { return familyTitles[f] }

// standardIndicator is an indicator of the standard framework. Its detector has the same name.
type standardIndicator struct {
	name     string
	family   Family
	replaces []string // indicators and detectors of 0.1.0 and 0.2.0
}

// standardIndicators is in the order in which detectors run and findings are shown.
var standardIndicators = []standardIndicator{
	{"ping-pong", BuckPassing, []string{"ping-pong-officers", "ping-pong-divisions", "cycle", "return-to-sender", "repeated-return", "loop-refused"}},
	{"passed-on", BuckPassing, []string{"push-up", "push-across", "hot-potato", "mutual-refusal"}},
	{"repeated-consultation", BuckPassing, nil},
	{"overdue", Delay, []string{"late-pass", "late-reply", "no-reply"}},
	{"idle", Delay, []string{"answered-untouched", "unclaimed", "warning-ignored"}},
	{"improper-supplement", Applicants, []string{"repeated-supplement", "piecemeal-supplement", "late-supplement", "supplement-at-deadline"}},
	{"missing-apology", Applicants, []string{"late-apology", "second-apology"}},
	{"clock-stopped", Figures, []string{"parked-clock", "late-withdrawal", "late-void"}},
	{"due-moved", Figures, []string{"lifted-overdue", "backdated-receipt"}},
	{"refiled", Figures, []string{"reopened"}},
	{"waived-step", Figures, nil},
	{"easy-first", OfficeHabits, nil},
	{"too-good", OfficeHabits, []string{"closing-batch"}},
	{"after-cut-off", OfficeHabits, nil},
}

// removedIndicators are the indicators of 0.1.0 and 0.2.0 that have no successor.
var removedIndicators = []string{"overdue-step", "rework", "pass-through", "empty-step", "void-rate", "early", "loop-broken"}

// Rank returns the place of a standard indicator or a detector in the order in which findings are shown. A retired
// name has the place of its successor, and any other name comes last.
func Rank(name string) int {
	for i, x := range standardIndicators {
		if x.name == name || slices.Contains(x.replaces, name) {
			return i
		}
	}
	return len(standardIndicators)
}

// lookUp returns the standard indicator that has or replaces a name, or the zero value.
func lookUp(name string) standardIndicator {
	i := Rank(name)
	if i == len(standardIndicators) {
		return standardIndicator{}
	}
	return standardIndicators[i]
}

// FamilyOf returns the family of a standard indicator or a detector, or "" for an unknown name.
func FamilyOf(name string) Family { return lookUp(name).family }

// Successor reports whether a name is that of an indicator or a detector which only releases up to 0.2.0 had. If so, it
// returns the name that replaces it, or "" if none does. Any other name is returned as it is.
func Successor(name string) (successor string, isRetired bool) {
	x := lookUp(name)
	if slices.Contains(x.replaces, name) || slices.Contains(removedIndicators, name) {
		return x.name, true
	}
	return name, false
}

// Retirement tells somebody who uses a retired name what has become of it. It is zero for any other name.
func Retirement(name string) i18n.Text {
	successor, isRetired := Successor(name)
	switch {
	case !isRetired:
		return i18n.Text{}
	case successor == "":
		return i18n.T("«%s» was removed, and nothing replaces it", name)
	}
	return i18n.T("«%s» is now part of «%s»; use that name", name, successor)
}
