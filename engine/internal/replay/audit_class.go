package replay

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/view/auditview"
)

// A class is a category of districts, such as "remote", for which a procedure can set different time limits. This file
// checks the classes that an entry took from a parent case or from another district. The classes of the case's own
// district need no check here, because replaying the entry reads them from the configuration log.

// classTolerance is used to audit an entry that records another district's classes. The audit accepts the classes if
// the district had them within this interval before or after the entry. A command reads the classes shortly before it
// writes its entry, and they may change in between.
const classTolerance = time.Minute

// auditClasses verifies the classes that an entry records. A class is a category of districts, such as "remote". It can
// select a longer time limit, so a forged class could hide lateness.
//
// A child case that was opened by a request must have the classes that its parent sent. If the entry's Place field
// names another district, the entry must have that district's classes. The check is skipped if the store lacks the
// parent or the other district.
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

// auditRequestClasses verifies that the first entry of a request records exactly the classes that its parent passed on.
// A request is a child case that asks another office for work. A class is a category of districts, such as "remote",
// that may have longer time limits.
func (ca *caseAudit) auditRequestClasses(entry *journal.Entry) error {
	// If the request records no class and its procedure declares none, no time limit can be affected.
	if len(entry.Classes) == 0 && len(ca.m.Classes) == 0 {
		return nil
	}

	request, err := ca.readRequest(entry.Opening)
	// Leave damage in another district's journal to the audit of that district.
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

// classesDiffer returns the discrepancy for an entry whose Classes field differs from want.
func (ca *caseAudit) classesDiffer(entry *journal.Entry, want []string) error {
	return ca.discrepancy(
		entry.Seq, canonical.Differs("classes", strings.Join(entry.Classes, " "), strings.Join(want, " ")),
	)
}

// mayHaveHadClasses reports whether a district may have had exactly the given classes at the given time, give or take
// classTolerance. A class is a label, such as "remote", that can select a longer time limit. The audit uses this to
// check the classes that a journal entry records for another district.
//
// The result is also true if a later database restore may have lost the evidence.
func mayHaveHadClasses(district *configlog.State, classes []string, at time.Time) bool {
	isLaterLoss := func(epoch configlog.Epoch) bool { return epoch.Cause.IsLoss() && epoch.At.After(at) }
	if slices.ContainsFunc(district.Epochs(), isLaterLoss) {
		return true
	}

	instant := at.Add(-classTolerance)
	if began := district.Timeline.NextChange(time.Time{}); !instant.After(began) {
		instant = began.Add(calendar.Tick) // skip the time before the district existed, when it had no classes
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
