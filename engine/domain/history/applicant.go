package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// This file has the facts that tell an applicant where their case stands, what is asked of them, and where to go.

// IsTakenUp reports whether the office has started work on the case, so that it is no longer merely filed. That is so
// once an officer or the office's program has acted on it, and in a case that was transferred from another district.
func (h *History) IsTakenUp() bool {
	return h.last(func(e *Entry) bool { return e.ByOfficer() || e.Actor == journal.Program || e.OpensSuccessor() }) != nil
}

// WaitBegan returns the sequence number of the entry with which the case began to wait for the applicant: the latest
// request for documents, or else the transition into the current state. The result is 0 if the case is not waiting for
// the applicant, or if the requested documents or the fee have arrived.
func (h *History) WaitBegan() int64 {
	if h.Case.Wait != procedure.WaitsForApplicant || h.Case.Supplied {
		return 0
	}
	if h.Machine != nil && h.Case.IsPaidUp(h.Machine, h.Calendar) {
		return 0
	}
	return h.last(func(e *Entry) bool { return e.AsksForDocuments() || e.Kind.ChangesState() }).Seq
}

// Request returns the entry that last asked the applicant for documents or sent them a notice. It returns nil if the
// case has changed state since. A timed reminder does not count, because it only repeats the request.
func (h *History) Request() *Entry {
	asks := func(e *Entry) bool {
		return e.AsksForDocuments() || (e.Issues(procedure.Notice) && !e.IsTimedReminder())
	}
	if e := h.last(func(e *Entry) bool { return asks(e) || e.Kind.ChangesState() }); e != nil && asks(e) {
		return e
	}
	return nil
}

// LastNudge returns the latest warning or notice that the applicant has been given since [History.WaitBegan]. It
// returns nil if there is none, or if the case is not waiting for the applicant.
func (h *History) LastNudge() *Entry {
	began := h.WaitBegan()
	if began == 0 {
		return nil
	}
	return h.last(func(e *Entry) bool {
		isWarning := e.Kind == journal.Warned && e.Deadline.Class == journal.ApplicantReminder && !e.Refuted
		isNotice := e.Issues(procedure.Notice) && e.Rules.SendsReminders()
		return e.Seq > began && (isWarning || isNotice)
	})
}

// FirstRequest returns the sequence number of the first request for documents that the applicant has seen, even if it
// was revoked afterwards. It returns 0 if there is none.
func (h *History) FirstRequest() int64 {
	return int64(slices.IndexFunc(h.Entries, func(e Entry) bool { return len(e.Lacks) > 0 || e.IsRevokedRequest }) + 1)
}

// RevokedRequests returns the times of the requests for documents that were taken back after the applicant saw them.
func (h *History) RevokedRequests() (times []time.Time) {
	for _, e := range h.Entries {
		if e.IsRevokedRequest {
			times = append(times, e.At)
		}
	}
	return times
}

// Revocation returns the sequence number of the entry that took back the latest request for documents, or 0 if that
// request stands or there is none.
func (h *History) Revocation() int64 {
	e := h.lastEntry(func(e *Entry) bool { return e.Recorded.RevokesRequest() || len(e.Lacks) > 0 })
	if !e.Recorded.RevokesRequest() {
		return 0
	}
	return e.Seq
}

// Apology returns the latest apology for a delay. It returns nil if there is none, or if the office has since withdrawn
// its decision in order to issue a new one.
func (h *History) Apology() *Entry {
	return h.lastSinceReissue(func(e *Entry) bool { return e.Issues(procedure.Apology) })
}

// LastChange returns the latest entry that may have changed what the applicant sees or is asked to do, or else the
// opening. It is used to detect that an applicant is acting on an outdated page. Internal entries, such as notes,
// assignments, timer warnings and timed reminders, are skipped.
func (h *History) LastChange() *journal.Entry {
	return h.lastRecord(func(e *journal.Entry) bool {
		switch e.Kind {
		case journal.Opened, journal.Moved, journal.Stayed, journal.Supplied, journal.HandedBack,
			journal.TakenBack, journal.Corrected, journal.Reopened, journal.Migrated:
			return !e.IsTimedReminder()
		}
		return false
	})
}

// Desk identifies where the applicant asks about a case, and collects its result.
type Desk struct {
	Unit string
	// IsElsewhere is true if Unit belongs to another district, which took in the application for this one.
	IsElsewhere bool
	// Officer is whom to ask for in a confidential case, because their colleagues may be unable to see it.
	Officer string
}

// Desk returns the front desk that received the application. receiver is the organisation of the district that took it
// in. Pass nil if that is the case's own district, or if it cannot be read.
func (h *History) Desk(receiver *organisation.View) Desk {
	if unit := h.unitOfReceiver(receiver); unit != "" {
		return Desk{Unit: unit, IsElsewhere: true}
	}

	unit := h.ReceivingUnit()
	readers := decider.Readers(h.Machine, h.ConfigLog.Organisation(), h.Case, h.Until)
	if len(readers) == 0 {
		return Desk{Unit: unit}
	}
	// Prefer the officer who received the case, and then a colleague.
	reader := h.Entries[0].Actor
	if !slices.Contains(readers, reader) {
		isAtDesk := func(officer string) bool { return h.UnitOfOfficer(officer, h.Until, unit) == unit }
		reader = readers[max(0, slices.IndexFunc(readers, isAtDesk))]
	}
	return Desk{Unit: cmp.Or(h.UnitOfOfficer(reader, h.Until, unit), unit), Officer: reader}
}

// ReceivingUnit returns the ID of the unit of the case's own district that received the application. If no desk did, as
// for an online application, it returns the first unit that the case was assigned to.
func (h *History) ReceivingUnit() string {
	return cmp.Or(casefile.ReceivingUnit(h.Machine, h.ConfigLog.Organisation(), h.Case), h.Entries[0].Assignee.Unit)
}

// unitOfReceiver returns the unit of receiver that took in the application, preferring the receiving officer's unit. It
// returns "" if no unit there may open such a case. It also does so unless both districts are still in one province,
// because only then do they accept applications for each other.
func (h *History) unitOfReceiver(receiver *organisation.View) (first string) {
	province := h.ConfigLog.Organisation().Latest().Province()
	if receiver == nil || province == "" || receiver.Province() != province {
		return ""
	}

	// The officer may since have left or changed posts. The applicant still needs a desk, so fall back on the first
	// unit.
	_, officer := h.Case.TakenInBy()
	for _, role := range h.Machine.Open.By {
		for _, unit := range receiver.BoundUnits(h.Machine.Name, role) {
			if receiver.HasRole(officer, unit, role) {
				return unit
			}
			first = cmp.Or(first, unit)
		}
	}
	return first
}

// DecidingDistrict returns the ID of the district that decides or has decided the application, as far as this case
// knows. That need not be the district whose desk received it.
func (h *History) DecidingDistrict() string {
	return cmp.Or(h.Case.TransferredTo.District, h.DistrictAt(cmp.Or(h.Resolved, h.Until)))
}

// OnBehalf returns the entries in which an officer acted in the applicant's name, with no document to show that the
// applicant wanted it. In each entry, the officer either withdrew the application or answered a question for the
// applicant. Callers tell the applicant about these entries, so that the applicant can object.
//
// A transition that was taken back is left out, and so is a withdrawal that was undone by reopening the case.
func (h *History) OnBehalf() []*Entry { return h.all((*Entry).isOnBehalf) }

func (e *Entry) isOnBehalf() bool {
	isOfficerTransition := e.Kind == journal.Moved && e.Transition != nil && e.ByOfficer()
	if !isOfficerTransition || !slices.Contains(e.Transition.By, procedure.ByApplicant) || len(e.Documents) > 0 {
		return false
	}

	// Recording that missing documents arrived makes no statement for the applicant, even if the entry lists no
	// documents.
	isSupplement := len(e.Before.Lacks) > 0 || e.Issues(procedure.Receipt)

	// Require that the case was still waiting. If the applicant had already ended the wait, the officer only confirms
	// what they sent.
	isAnswer := e.Before.Wait == procedure.WaitsForApplicant && !isSupplement
	return isAnswer || e.Outcome == procedure.Withdrawn
}
