package replay

import (
	"errors"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
	"github.com/motcua/motcua/engine/view"
)

// onBehalfActs returns the withdrawals and answers that officers recorded with nothing to show that the applicant
// wanted them, if the applicant had filed online and so could have acted alone. For anybody else that is the ordinary
// work of the desk.
func (ca *caseAudit) onBehalfActs() ([]act, error) {
	entries := ca.history.OnBehalf()
	if len(entries) == 0 { // as in most cases, whose parents then need not be read
		return nil, nil
	}
	isOnline, err := ca.wasFiledOnline()
	if err != nil {
		return nil, err
	}
	if !isOnline {
		return nil, nil
	}

	var acts []act
	for _, entry := range entries {
		what := i18n.T("answered for an applicant who had filed online")
		if entry.Outcome == procedure.Withdrawn {
			what = i18n.T("withdrew a case for an applicant who had filed online")
		}
		acts = append(acts, evidenceAct(view.CheckOnBehalf, entry.Entry, entry.Actor, what))
	}
	return acts, nil
}

// wasFiledOnline reports whether the applicant opened the case or, if it is a child, the case from which it descends.
// It reports false if the first entry of an ancestor is not in this database, or is damaged, which that case's own
// audit reports.
func (ca *caseAudit) wasFiledOnline() (bool, error) {
	first := &ca.entries[0]
	seen := map[casefile.CaseRef]bool{} // forged journals may be each other's parents

	// An ancestor may not have been audited, so a forged first entry may lack its Opening.
	for first.Opening != nil && first.Opening.Parent.Case != "" && !seen[first.Opening.Parent] {
		parent := first.Opening.Parent
		seen[parent] = true

		var err error
		first, err = ca.firstEntryOf(parent)
		if _, isDamaged := errors.AsType[*view.Discrepancy](err); isDamaged {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		if first == nil {
			return false, nil
		}
	}
	return first.Actor == casefile.Applicant, nil
}

// firstEntryOf returns the first entry of a related case, or nil if the store lacks that case.
func (ca *caseAudit) firstEntryOf(relative casefile.CaseRef) (*casefile.Entry, error) {
	key, err := record.Key(relative.District, relative.Case)
	if err != nil {
		return nil, ca.discrepancy(1, journal.Unreadable(err))
	}

	for rec, err := range ca.Journal(key) {
		if err != nil {
			return nil, ca.attribute(err, relative.Case, rec.Seq)
		}
		entry, err := record.DecodeEntry(rec)
		if err != nil {
			return nil, ca.audit.discrepancy(relative.Case, rec.Seq, journal.Unreadable(err))
		}
		return &entry, nil
	}
	return nil, nil
}

// longDelayDays is the most days by which an apology may put a result off without being listed.
const longDelayDays = 90

// apologyActs returns the apologies that promised a date long after the due date. They move no deadline, but may
// make an applicant stop asking.
func (ca *caseAudit) apologyActs() []act {
	var acts []act
	for _, entry := range ca.promises() {
		if promisedDelay(entry) > longDelayDays*24*time.Hour {
			what := i18n.T("put a result off by more than %d days in an apology", longDelayDays)
			acts = append(acts, evidenceAct(view.CheckApology, entry, entry.Actor, what))
		}
	}
	return acts
}

// promises returns the entries that promised a date. One that mends a typo takes the place of the one that it mends.
func (ca *caseAudit) promises() []*casefile.Entry {
	isPromise := func(change sla.Change) bool { return change.Kind == sla.Promise }

	var promises []*casefile.Entry
	var apology *casefile.Entry // the last of them that is no correction
	for i := range ca.entries {
		entry := &ca.entries[i]
		if !slices.ContainsFunc(entry.TimerChanges, isPromise) {
			continue
		}

		if apology != nil && history.MendsTypo(ca.history.Calendar, entry, apology) {
			promises[len(promises)-1] = entry
			continue
		}
		promises = append(promises, entry)
		if entry.Kind != casefile.Corrected {
			apology = entry
		}
	}
	return promises
}

// promisedDelay returns by how much an entry puts a result off. An apology promises one date for all active clocks, and
// the result may be due only on the last of them. The delay is 0 if it is unknown.
func promisedDelay(entry *casefile.Entry) time.Duration {
	var promised time.Time
	expected := entry.At // the due dates may have passed
	for _, change := range entry.TimerChanges {
		if change.Kind != sla.Promise {
			continue
		}
		if change.Due.IsZero() { // a paused clock, for example, which may have months left
			return 0
		}
		promised = change.Promised
		expected = calendar.Later(expected, change.Due)
	}
	return promised.Sub(expected)
}
