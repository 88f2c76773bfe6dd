package replay

import (
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// procedureCopy is the adoption of a procedure with a national code that the district had run under another name.
type procedureCopy struct {
	adoption
	original *procedure.Machine // the version that was last adopted under that name by then
}

// findCopies returns the copies among a district's adoptions, by procedure. Procedures that were first adopted together
// are variants, and neither is a copy of the other.
func findCopies(adoptions map[string][]adoption) map[string][]procedureCopy {
	names := map[string][]string{}    // of the procedures that have had a code
	first := map[[2]string]adoption{} // by procedure and code
	for _, name := range slices.Sorted(maps.Keys(adoptions)) {
		for _, x := range adoptions[name] {
			for code := range strings.SplitSeq(x.machine.Code, ", ") {
				if code != "" && !slices.Contains(names[code], name) {
					names[code] = append(names[code], name)
					first[[2]string{name, code}] = x
				}
			}
		}
	}
	copies := map[string][]procedureCopy{}
	for _, code := range slices.Sorted(maps.Keys(names)) {
		for _, name := range names[code] {
			x := first[[2]string{name, code}]
			for _, other := range names[code] {
				original := adoptedBefore(adoptions[other], x)
				if original == nil || !slices.Contains(strings.Split(original.Code, ", "), code) {
					continue
				}
				x.text = i18n.T("put «%s» in force, which has the same code as «%s» (%s)", name, other, code)
				copies[name] = append(copies[name], procedureCopy{x, original})
			}
		}
	}
	return copies
}

// adoptedBefore returns the version of the last adoption that is earlier than x, or nil.
func adoptedBefore(adoptions []adoption, x adoption) *procedure.Machine {
	for _, earlier := range slices.Backward(adoptions) {
		if earlier.record.At.Before(x.record.At) {
			return earlier.machine
		}
	}
	return nil
}

// copyActs returns the adoption of the case's procedure, if that is a copy with other limits than its original.
func (ca *caseAudit) copyActs() (acts []act) {
	opening := &ca.entries[0]
	for _, x := range ca.limitChanges.copies[ca.c.Procedure] {
		if x.record.At.Before(opening.At) && ca.hasOtherLimits(x.original, x.machine) {
			acts = append(acts, recordAct(view.CheckAdoption, x.record, x.text, underVersion(x.original, ca.machines[opening.Pins()])))
		}
	}
	return acts
}
