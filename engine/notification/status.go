package notification

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

// status is the part of a case's current state that its applicant needs to know. It is stored when a notification is
// sent, and is later compared with the case's new status to decide whether there is any news.
type status struct {
	// Topic is TopicSupplement while the office waits for something that it has requested from the applicant. It is
	// TopicResult if the result is ready or the case has ended. It is TopicStatus for a case that is in progress,
	// voided or transferred.
	Topic view.Topic
	// Seq is the sequence number of the journal entry that asked the applicant for something (TopicSupplement),
	// decided the case (TopicResult) or revoked a request (TopicStatus). It is 0 if there is no such entry.
	Seq int64 `json:",omitempty"`
	// Part is the id of the child case that made the request, or "" if no child case did. If Part is set, Seq refers to
	// the child's journal.
	Part string `json:",omitempty"`
	// Due is the applicant's deadline for TopicSupplement, and the date promised for the result while the case is in
	// progress. It is zero if there is no such date.
	Due time.Time `json:",omitzero"`
	// Ending is "" while the case is open. Afterwards it is the name of the final state, or "(voided)" or
	// "(transferred)".
	Ending string `json:",omitempty"`
	// Nudge is the sequence number of the latest warning or notice in the current wait for the applicant, or 0. Like Seq,
	// it may refer to the journal of Part. Earlier ones are not recorded, so an outage leaves one message to send.
	Nudge int64 `json:",omitempty"`
	// Fee changes whenever an entry changes the amount that a demand for a fee asks for. It is "" for any other status,
	// and in the records of releases whose demands gave no amount.
	Fee string `json:",omitempty"`
}

// These are the values of status.Ending for a voided and for a transferred case. The parentheses ensure that they
// cannot be the name of a state.
const (
	voided      = "(voided)"
	transferred = "(transferred)"
)

// statusOf returns what an applicant needs to know about their case now. The status is the first of these that applies:
//
//   - The case has ended, which includes being voided or transferred.
//   - The applicant has been asked for something, such as documents, a fee or a confirmation.
//   - The result is ready for collection.
//   - The case is in progress.
func statusOf(d *presenter.Case, progress *presenter.Progress) status {
	switch {
	case d.File.Voided: // checked before Ended, because a voided case has no result
		return status{Topic: view.TopicStatus, Ending: voided}
	case d.File.IsTransferred():
		return status{Topic: view.TopicStatus, Ending: transferred}
	case d.File.Ended():
		return status{Topic: view.TopicResult, Seq: d.History.ResolvedBy(), Ending: d.File.State}
	case progress.IsReady && len(d.Asking()) == 0:
		return status{Topic: view.TopicResult, Seq: d.History.ResolvedBy()}
	}

	// Find the journal entry, in this case or a child case, that asked the applicant for something. If there is none
	// (0), the case counts as ready or in progress.
	waiting := d.FirstWaiting()
	request := waiting.History.WaitBegan()
	if request == 0 && progress.IsReady {
		return status{Topic: view.TopicResult, Seq: d.History.ResolvedBy()}
	}
	if request == 0 {
		return status{Topic: view.TopicStatus, Seq: d.Revocation(), Due: presenter.Deref(progress.Promised)}
	}

	supplement := status{Topic: view.TopicSupplement, Seq: request, Due: waiting.File.StepTimer.Due}
	if fee, _ := waiting.FeeToPay(); fee != nil { // not the amount as of now, or a growing fee would be sent every day
		due := waiting.File.Value(procedure.FeeDue).Int
		supplement.Fee = strconv.FormatInt(due-waiting.File.TotalPaid(), 10)
	}
	if waiting != d {
		supplement.Part = waiting.File.ID
	}
	return supplement
}

// isInProgress reports whether s describes an open case that has no result yet and has no outstanding request to its
// applicant.
func (s status) isInProgress() bool { return s.Topic == view.TopicStatus && s.Ending == "" }

// follows reports whether s, the current status of a case, contains no news for the applicant. notified is the status
// that the applicant was last told.
//
// Examples of news are a new request for documents, a decision, a new due date, a new amount to pay and the end of the
// case. It is not news that the case ended because the applicant collected the result.
func (s status) follows(notified status, d *presenter.Case, progress *presenter.Progress) bool {
	hasNoNewDate := s.Due.Equal(notified.Due) || s.Due.IsZero()
	if s.isInProgress() && notified.isInProgress() { // a new date is news only if the applicant can rely on it
		return hasNoNewDate || !isDateReliable(progress)
	}

	isCollected := notified.Ending == "" && s.isCollected(d)
	isSameEntry := s.Seq == notified.Seq && s.Part == notified.Part
	hasNoNewEnding := s.Ending == notified.Ending || isCollected
	hasNoNewFee := s.Fee == notified.Fee || notified.Fee == ""
	return s.Topic == notified.Topic && isSameEntry && hasNoNewEnding && hasNoNewDate && hasNoNewFee && !s.nudges(notified)
}

// nudges reports whether s has a warning or a notice that the status notified lacked.
func (s status) nudges(notified status) bool {
	return s.Nudge > 0 && (s.Nudge != notified.Nudge || s.Part != notified.Part)
}

// cancelsAppointment reports whether a pause has taken away the date for the result that the applicant was last given,
// while that date is still to come. For example, the receipt says 16 April, and on 14 April the timer is paused to ask
// another commune. s is the current status of case d.
//
// A timer that has stopped cancels nothing, because the result may only be waiting for its stamp.
func (s status) cancelsAppointment(notified status, d *presenter.Case, progress *presenter.Progress) bool {
	hasAppointment := notified.isInProgress() && notified.Due.After(d.Now)
	hasNoDate := s.isInProgress() && s.Due.IsZero() && !progress.IsWaiting
	isPaused := func(timer sla.Timer) bool { return timer.Active && timer.Paused() }
	return hasAppointment && hasNoDate && slices.ContainsFunc(d.File.Timers, isPaused)
}

// isDateReliable reports whether an applicant can rely on the date promised for the result. That is so if the case is
// neither late nor waiting for the applicant.
func isDateReliable(progress *presenter.Progress) bool {
	return !progress.IsLate && !progress.IsWaiting
}

// isNotWorthTelling reports whether the case was voided, was withdrawn online by the applicant, or ended with
// the collection of its result. Such an ending requires nothing of the applicant, so it is worth a message only if an
// earlier message has to be updated.
//
// A withdrawal that an officer recorded is told to an applicant who left an address, so that they can object.
func (s status) isNotWorthTelling(d *presenter.Case) bool {
	if d.File.Outcome == procedure.Withdrawn && s.Ending != voided {
		return contactOf(d.File) == "" || d.History.Ending().Actor == journal.Applicant
	}
	return s.Ending == voided || s.isCollected(d)
}

// isCollected reports whether a case ended because the applicant collected its result. It returns false if the case
// ended at the moment of its decision, without waiting for collection. The receiver must be the current status of case
// d.
func (s status) isCollected(d *presenter.Case) bool {
	switch d.File.Outcome {
	case procedure.Lapsed, procedure.Cancelled, procedure.Withdrawn:
		return false
	}

	// s.Seq is the number of the journal entry that decided the case. If that entry did not also end the case, the
	// result then waited for collection.
	return s.Ending != "" && s.Seq > 0 && d.History.Entries[s.Seq-1].Outcome == ""
}

// informed records the last notification that was sent to a case's applicant. It also records whether a mail server or
// gateway has rejected a later one. One record is stored per case, in the table kv.Sent.
type informed struct {
	// At is when the last notification was sent, or zero if none was. Topic and Status say what that notification
	// contained. Contact is a hash of the address, from contactOf.
	At      time.Time  `json:",omitzero"`
	Topic   view.Topic `json:",omitempty"`
	Status  status     `json:",omitzero"`
	Contact string     `json:",omitempty"`
	// CalledBy is the ID of the officer who rang the applicant instead, or "".
	CalledBy string `json:",omitempty"`
	// RejectedAt is when a later notification was permanently rejected, or zero. RejectedContact is the hash of that
	// notification's address.
	RejectedAt      time.Time `json:",omitzero"`
	RejectedContact string    `json:",omitempty"`
	// RejectedID is the ID of the rejected notification. It is "" if the address itself was rejected, which blocks
	// every notification to that address.
	RejectedID string `json:",omitempty"`
}

// difference describes the message that would bring an applicant up to date on their case. The zero value means that no
// message is needed.
type difference struct {
	topic view.Topic
	// replaces says whether the message must also correct what the applicant was told before:
	//
	//   - TopicResult: the message withdraws an earlier message about the result.
	//   - TopicStatus: the message says that it supersedes all earlier messages. For example, the applicant was told
	//     that the case was voided, but that is no longer true.
	//   - "": there is nothing to correct.
	replaces view.Topic
	// cancels is the date for the result that the applicant knows, if a pause has cancelled it. Otherwise it is zero.
	cancels time.Time
	// revokes reports that the office has taken back its request for documents.
	revokes bool
	// nudges reports that the message passes on a warning or a notice; see status.Nudge.
	nudges bool
}

// differenceTo decides which message would bring an applicant up to date, by comparing the last message with the case's
// current status. The result gives the new message's topic, and says whether it must correct an earlier message. The
// zero value means that no message is needed.
//
// If the applicant's contact details have changed, the case's personal data must be loaded, so that the old and new
// addresses can be compared.
func (i *informed) differenceTo(current status, presented *presenter.Case, progress *presenter.Progress) difference {
	owed := difference{topic: current.Topic, nudges: current.nudges(i.Status)}
	// The promised date may no longer be the one printed on the applicant's receipt. Announce it as a new date, because
	// a plain status would not say that the printed date is wrong.
	if current.isInProgress() && progress.PromisedBefore != nil && isDateReliable(progress) {
		owed.topic = view.TopicNewDate
	}
	// Always announce that a request was revoked. The applicant may have it on paper, even if no message was sent.
	if current.isInProgress() && current.Seq > 0 && (current.Seq != i.Status.Seq || !i.Status.isInProgress()) {
		owed.revokes = true
		return owed
	}
	// A database restore may have lost the record of the last message, so say that this message replaces any earlier
	// one.
	if i.mayBeLostInRestore(presented) {
		owed.replaces = view.TopicStatus
		return owed
	}

	// What the applicant was last told counts only if it was sent to their current address.
	notified := i.Status
	if i.Topic == "" || !isSameContact(presented, i.Contact) {
		// No message was sent to this address, so there is none to correct. Stay silent about an ending that
		// requires nothing of the applicant.
		if current.isNotWorthTelling(presented) {
			return difference{}
		}

		// Send a message if the applicant must supply something, the result is ready or the case has ended. A case that
		// is merely in progress is news in only two situations. If the address was corrected, the applicant may have
		// missed a message. If this case replaces a voided case, the applicant may know only the old case number.
		isReplacement := !presented.File.Predecessor.ReceivedAt.IsZero()
		isNewAddress := i.Topic != ""
		if isNewAddress || !current.isInProgress() || isReplacement {
			return owed
		}

		// An applicant was not there to be handed the receipt of a backdated case, or that of a district to which the
		// case was transferred. A transfer is news only if it has moved the date.
		isMoved := presented.File.CameByTransfer() && !current.Due.Equal(presenter.Deref(progress.OriginalDue))
		lacksDate := isMoved || presented.History.MissedReceipt()
		if lacksDate && !current.Due.IsZero() && isDateReliable(progress) {
			return difference{topic: view.TopicNewDate}
		}

		// Otherwise, treat the applicant's printed receipt as the last message. If there is no receipt, there is
		// nothing to correct.
		if len(presented.History.Receipts()) == 0 {
			return difference{}
		}
		notified = status{Topic: view.TopicStatus, Due: presented.History.DueOnReceipt()}
	}

	// If the last message announced a result, check whether that result still stands. The journal entry that it
	// reported (notified.Seq) must still be the case's latest decision.
	//
	// Comparing with current.Seq is not enough, because that may refer to a later request, such as for a fee. It may
	// even refer to the journal of a child case (current.Part).
	isSameEntry := notified.Seq == current.Seq && current.Part == ""
	isStillReady := progress.IsReady && notified.Seq == presented.History.ResolvedBy()
	isSameResult := notified.Ending == "" && (isSameEntry || isStillReady)
	switch {
	case current.cancelsAppointment(notified, presented, progress):
		owed.cancels = notified.Due
	case current.follows(notified, presented, progress):
		return difference{}
	case notified.Topic == view.TopicResult && isSameResult:
		// The earlier message about the result needs no correction. Send only the news, for example that a fee is now
		// due.
	case notified.Topic == view.TopicResult: // the announced result or ending is no longer true
		owed.replaces = view.TopicResult
	case notified.Ending != "": // the applicant was told that the case was voided or transferred
		owed.replaces = view.TopicStatus
	case notified.isInProgress() && current.isInProgress(): // only the date can have changed
		owed.topic = view.TopicNewDate
	}
	return owed
}

// mayBeLostInRestore reports whether the record of the last message to an applicant may be out of date, because the
// database was restored from a backup. A message sent after that backup would have left no trace.
//
// That is possible if the case was open at the last restore, and nothing has been sent since. The result is false for
// cases that never get messages: confidential cases and cases without contact details.
func (i *informed) mayBeLostInRestore(d *presenter.Case) bool {
	restoredAt := d.ConfigLog.LastRestore().At
	wasOpen := d.File.Opened.Before(restoredAt) && !d.History.EndedBefore(restoredAt)
	return wasOpen && i.At.Before(restoredAt) && contactOf(d.File) != "" && !d.Machine.Confidential
}

// contactOf returns a hash of the field that holds the applicant's e-mail address or telephone number. Storing the hash
// makes it possible to detect a change of address without copying personal data.
//
// It returns "" if the case has no such field. It also returns "" for a child case, because the applicant is notified
// only through the top-level case.
func contactOf(c *casefile.Case) string {
	if c.Parent.Case != "" {
		return ""
	}
	return contactIn(c.Data)
}

// contactIn returns a hex-encoded hash of the applicant's contact details, taken from a case's field values. The hash
// lets a change of address be detected without storing personal data. The result is "" if the contact field,
// [procedure.Phone], is absent.
func contactIn(data []journal.FieldValue) string {
	contact := journal.FindFieldValue(data, procedure.Phone)
	if contact == nil {
		return ""
	}

	commitment := contact.Commitment
	if commitment.IsZero() { // the field is not declared personal, so the journal has its text
		commitment = sha256.Sum256([]byte(contact.Value.Text))
	}
	return hex.EncodeToString(commitment[:])
}

// isSameContact reports whether the applicant still has the same e-mail address and telephone number as at some earlier
// time. earlier is the hash that [contactOf] returned at that time. An empty hash counts as unchanged.
//
// Contact details are free text, so retyping them can change the hash without changing the addresses. If the hashes
// differ, isSameContact therefore looks up the earlier text in the case's personal data, and compares the addresses. It
// returns false if that text is not available.
func isSameContact(d *presenter.Case, earlier string) bool {
	if earlier == "" || earlier == contactOf(d.File) {
		return true
	}

	// Different texts can contain the same addresses, so look up the earlier text and parse both.
	var commitment journal.Commitment
	decoded, _ := hex.DecodeString(earlier)
	copy(commitment[:], decoded)
	typed := d.PrivateValue(procedure.Phone, commitment)
	return typed != nil && presenter.ParseContact(string(typed)) == presenter.ParseContact(d.Values()[procedure.Phone])
}
