package casefile

import (
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// TransferredTitle is displayed instead of the state's title once a case has been transferred to another district.
var TransferredTitle = i18n.T("Transferred to another district")

// IsTransferred reports whether the case was ended by [journal.EventTransfer], so that a new case continues it in
// another district. It returns false if one of the procedure's own transitions ended the case with the outcome
// "transferred", because that opens no new case.
func (c *Case) IsTransferred() bool { return c.TransferredTo.Case != "" }

// CameByTransfer reports whether the case continues a case that another district transferred here.
// [journal.Predecessor.Previous] identifies that earlier case.
func (c *Case) CameByTransfer() bool { return c.Fold.cameByTransfer }

// Application identifies the application to which the case belongs. One application spans several cases if it was
// transferred to another district, or if a case was voided and replaced. The result describes the first of those cases,
// which may be c itself. It also says whether the application was already late at any transfer.
//
// The caller must pass c's case number, because the journal does not hold it.
func (c *Case) Application(number string) journal.Origin {
	origin := c.Origin
	if origin.Case == "" {
		origin = journal.Origin{
			CaseRef:  journal.CaseRef{Case: c.ID, District: c.District},
			Number:   number,
			Key:      c.Key,
			Service:  c.Fold.service,
			Received: c.CountsFrom().UTC(),
		}
	}
	if c.Fold.Rules.DatesEachApplication() { // the receipt of a replacement may have been corrected
		origin.Received = calendar.Earliest(origin.Received, c.CountsFrom()).UTC()
	}
	origin.WasLate = origin.WasLate || c.wasTransferredLate()
	origin.HadOriginalDue = origin.HadOriginalDue || c.brokeOriginalDueByTransfer()
	return origin
}

// IsInternalTask reports whether the case is a task within the office, which statistics count apart from applications
// and child cases. m is the case's procedure, or nil for a case from another system's log.
func (c *Case) IsInternalTask(m *procedure.Machine) bool {
	return m != nil && m.IsInternal() && c.Parent.Case == ""
}

// CountsAsApplication reports whether statistics should count the case as an application. A child case never counts.
// The result does not depend on the procedure, so the caller must check [Case.IsInternalTask] too.
//
// An application that is transferred between districts has several cases, and must be counted only once. Normally its
// last case counts. But if a case was already late when it was transferred, the first such case counts instead. A
// transfer therefore neither hides lateness nor passes it to the receiving district.
func (c *Case) CountsAsApplication() bool {
	if c.Parent.Case != "" || c.Origin.WasLate {
		return false
	}
	return !c.IsTransferred() || c.wasTransferredLate()
}

// AnswersForOriginalDue reports whether statistics should hold this case responsible for meeting the first due date
// that the applicant was given.
//
// An application that is transferred between districts has one case in each, and only one case is responsible. Normally
// that is the last. But once a district transfers the application too late, its case stays responsible, and the later
// cases have Origin.HadOriginalDue set. A child case is never responsible.
func (c *Case) AnswersForOriginalDue() bool {
	if c.Parent.Case != "" || c.Origin.HadOriginalDue {
		return false
	}
	return !c.IsTransferred() || c.brokeOriginalDueByTransfer()
}

// wasTransferredLate reports whether the case was transferred to another district after it had missed a time limit.
//
// A transfer opens a new case in the other district, and statistics must count only one of the two cases. After a late
// transfer they count the old case, and the new one is permanently marked as not counted. The result therefore stays
// true even if a corrected calendar later excuses the delay.
func (c *Case) wasTransferredLate() bool {
	return c.IsTransferred() && (c.Fold.leftLate || c.HasMissedLimit())
}

// brokeOriginalDueByTransfer reports whether the case was transferred so late that the sending district stays
// responsible for the original due date, the earliest date that the applicant was given.
func (c *Case) brokeOriginalDueByTransfer() bool {
	return c.IsTransferred() && (c.Fold.endingBreaksOriginalDue || c.wasTransferredLate())
}

// trackFee sets c.Fold.HasLaterFee if entry e charges a fee or records a payment after the opening. Without
// [journal.Edition.KeepsCashBook], such a case must not be transferred to another district, because the new case there
// would start at the first step and ask for the fee again.
//
// A fee that was recorded at the opening does not count, because a transfer copies it like any other value. Nor does a
// correction of its amount, or a computed fee. Call trackFee before e's values are applied.
func (c *Case) trackFee(e *journal.Entry) {
	if e.Kind == journal.Opened {
		return
	}

	for _, fieldValue := range e.Data {
		if fieldValue.Name != procedure.FeeDue && fieldValue.Name != procedure.FeePaid {
			continue
		}

		correctsAmount := e.Kind.IsCorrection() && isCharge(journal.FindFieldValue(c.Data, fieldValue.Name))
		if isCharge(&fieldValue) && !correctsAmount && !fieldValue.IsComputed() {
			c.Fold.HasLaterFee = true
		}
	}
}

// isCharge reports whether fee is set and may be more than zero. A value that the journal holds only as a hash
// (Commitment) counts, because its amount is unknown.
func isCharge(fee *journal.FieldValue) bool {
	return fee != nil && (fee.Value.Int != 0 || !fee.Commitment.IsZero())
}
