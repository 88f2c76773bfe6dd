package replay

import (
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// procedureCopy is the adoption of a procedure with a national code that the district had run under another name.
type procedureCopy struct {
	adoption
	original *procedure.Machine // the version that was last adopted under that name by then
}

// findCopies returns the copies among a district's adoptions, by procedure. A copy got a code that another procedure
// had already. Procedures that got a code at the same instant are variants, and that code makes neither a copy of the
// other. Copies matter because a district could otherwise lengthen a limit unseen, by adopting the same procedure under
// a new name, which has no earlier version to compare with.
func findCopies(adoptions map[string][]adoption) map[string][]procedureCopy {
	namesByCode := map[string][]string{}      // the procedures that have had a code
	firstAdoption := map[[2]string]adoption{} // by procedure and code

	// Names and codes are sorted, because the order of the copies decides which of them a verdict names.
	for _, name := range slices.Sorted(maps.Keys(adoptions)) {
		for _, adopted := range adoptions[name] {
			for code := range strings.SplitSeq(adopted.machine.Code, ", ") {
				// A procedure without a code gives one empty string, which must not link it to others without one.
				if code != "" && !slices.Contains(namesByCode[code], name) {
					namesByCode[code] = append(namesByCode[code], name)
					firstAdoption[[2]string{name, code}] = adopted
				}
			}
		}
	}

	// A procedure is a copy of each one that had the code in its latest version, when the procedure first got it.
	copies := map[string][]procedureCopy{}
	for _, code := range slices.Sorted(maps.Keys(namesByCode)) {
		for _, name := range namesByCode[code] {
			adopted := firstAdoption[[2]string{name, code}]
			for _, other := range namesByCode[code] {
				// The other is no original if it had not been adopted before then, or did not have the code at that
				// time. This also skips the procedure itself, whose earlier versions did not have the code.
				original := adoptedBefore(adoptions[other], adopted)
				if original == nil || !slices.Contains(strings.Split(original.Code, ", "), code) {
					continue
				}

				adopted.text = i18n.T("put «%s» in force, which has the same code as «%s» (%s)", name, other, code)
				copies[name] = append(copies[name], procedureCopy{adoption: adopted, original: original})
			}
		}
	}
	return copies
}

// adoptedBefore returns the version of the last of the adoptions that is earlier than later, or nil.
func adoptedBefore(adoptions []adoption, later adoption) *procedure.Machine {
	for _, earlier := range slices.Backward(adoptions) {
		if earlier.record.At.Before(later.record.At) {
			return earlier.machine
		}
	}
	return nil
}

// copyActs returns the adoptions before the opening that made the case's procedure a copy whose limits may differ from
// those of its original.
func (ca *caseAudit) copyActs() []act {
	var acts []act
	opening := &ca.entries[0]
	for _, copied := range ca.limitChanges.copies[ca.c.Procedure] {
		if copied.record.At.Before(opening.At) && ca.hasOtherLimits(copied.original, copied.machine) {
			undo := underVersion(copied.original, ca.machines[opening.Pins()])
			acts = append(acts, recordAct(auditview.CheckAdoption, copied.record, copied.text, undo))
		}
	}
	return acts
}
