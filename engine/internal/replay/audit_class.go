package replay

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/journal"
)

// This file checks the classes that an entry has taken from elsewhere. Those of the case's own district need no check
// here, because deciding the entry again reads them from its register.

// classTolerance is how long before or after an entry its classes may have been in force. They are read before the
// decision, and the commit does not notice if another district's register changes meanwhile.
const classTolerance = time.Minute

// auditClasses checks the classes of a request against its parent's journal, and those of a place against the register
// of that district, as far as the store has these.
func (ca *caseAudit) auditClasses(entry *journal.Entry) error {
	if entry.Opening != nil && ca.m.IsRequest() {
		return ca.auditRequestClasses(entry)
	}
	if entry.Place == "" || entry.Place == ca.row.District {
		return nil
	}

	place := ca.OtherConfigLog(entry.Place)
	if place == nil || mayHaveHadClasses(place, entry.Classes, entry.At) {
		return nil
	}
	return ca.classesDiffer(entry, place.Timeline.At(entry.At).Classes())
}

// auditRequestClasses checks that a request has the classes with which its parent asked.
func (ca *caseAudit) auditRequestClasses(entry *journal.Entry) error {
	// There is nothing to check if the request records no class, and its procedure declares none whose omission could
	// change a limit.
	if len(entry.Classes) == 0 && len(ca.m.Classes) == 0 {
		return nil
	}

	request, err := ca.readRequest(entry.Opening)
	// Damage in the journal of another district is left to the audit of that district.
	_, isDamaged := errors.AsType[*auditview.Discrepancy](err)
	if isDamaged && entry.Opening.Parent.District != ca.row.District {
		return nil
	}
	if err != nil {
		return err
	}
	if request == nil || slices.Equal(entry.Classes, request.Classes) { // the parent may be in another database
		return nil
	}
	return ca.classesDiffer(entry, request.Classes)
}

// classesDiffer returns the discrepancy of an entry that should have recorded the classes want.
func (ca *caseAudit) classesDiffer(entry *journal.Entry, want []string) error {
	return ca.discrepancy(entry.Seq, canonical.Differs("classes", strings.Join(entry.Classes, " "), strings.Join(want, " ")))
}

// mayHaveHadClasses reports whether a district had exactly these classes within classTolerance of an instant, or may have
// lost the records that would show it.
func mayHaveHadClasses(district *configlog.State, classes []string, at time.Time) bool {
	isLaterLoss := func(epoch configlog.Epoch) bool { return epoch.Cause.IsLoss() && epoch.At.After(at) }
	if slices.ContainsFunc(district.Epochs(), isLaterLoss) {
		return true
	}

	instant := at.Add(-classTolerance)
	if began := district.Timeline.NextChange(time.Time{}); !instant.After(began) {
		instant = began.Add(calendar.Tick) // having no classes before it existed proves nothing
	}
	for !slices.Equal(district.Timeline.At(instant).Classes(), classes) {
		next := district.Timeline.NextChange(instant)
		if next.IsZero() || next.After(at.Add(classTolerance)) {
			return false
		}
		instant = next.Add(calendar.Tick)
	}
	return true
}
