package replay

import (
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// procedureCopy records that a district adopted a procedure with the same national procedure code as another of its
// procedures. The new procedure may be a renamed copy with longer time limits.
type procedureCopy struct {
	adoption
	original *procedure.Machine // the other procedure's latest adopted version at that time
}

// findCopies finds procedures that may be renamed copies of a district's other procedures. A procedure counts as a copy
// if it was adopted with a national procedure code that was already in use in the district. Both maps are keyed by
// procedure name.
//
// Without this check, a district could lengthen a time limit unnoticed by adopting the same procedure under a new name.
// Procedures that got the same code at the same instant do not count as copies.
func findCopies(adoptions map[string][]adoption) map[string][]procedureCopy {
	namesByCode := map[string][]string{}      // the procedures that have ever had each code
	firstAdoption := map[[2]string]adoption{} // by procedure and code

	// Sort the names and codes, because the order of the copies decides which of them the report names.
	for _, name := range slices.Sorted(maps.Keys(adoptions)) {
		for _, adopted := range adoptions[name] {
			for code := range strings.SplitSeq(adopted.machine.Code, ", ") {
				// A procedure without a code yields one empty string, which must not count as a shared code.
				if code != "" && !slices.Contains(namesByCode[code], name) {
					namesByCode[code] = append(namesByCode[code], name)
					firstAdoption[[2]string{name, code}] = adopted
				}
			}
		}
	}

	// Treat a procedure as a copy of each procedure that was already using the same code when this one first got it.
	copies := map[string][]procedureCopy{}
	for _, code := range slices.Sorted(maps.Keys(namesByCode)) {
		for _, name := range namesByCode[code] {
			adopted := firstAdoption[[2]string{name, code}]
			for _, other := range namesByCode[code] {
				// Skip a procedure that had not been adopted by then, or did not have the code. This also skips the
				// procedure itself, whose earlier versions lacked the code.
				original := adoptedBefore(adoptions[other], adopted)
				if original == nil || !slices.Contains(strings.Split(original.Code, ", "), code) {
					continue
				}

				adopted.text = i18n.T("put the procedure “%s” in force, although the procedure “%s” has the same code (%s)", name, other, code)
				copies[name] = append(copies[name], procedureCopy{adoption: adopted, original: original})
			}
		}
	}
	return copies
}

// adoptedBefore returns the last procedure version in the list that was adopted strictly before the given adoption, or
// nil if there is none. The list must be sorted by time.
func adoptedBefore(adoptions []adoption, later adoption) *procedure.Machine {
	for _, earlier := range slices.Backward(adoptions) {
		if earlier.record.At.Before(later.record.At) {
			return earlier.machine
		}
	}
	return nil
}

// copyActs detects a district that may have lengthened a time limit by adopting a copy of a procedure under a new name;
// see findCopies. If this case runs such a copy, copyActs returns the copy's adoption as an action for the audit to
// examine. The caller tests whether the case would have been late under the original procedure.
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
