package notification

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// status is what an applicant must know of a case. It depends only on the case as it is, not on how that came about.
type status struct {
	// Topic is supplement while the case waits for what it has requested, result once it is decided, and else status.
	Topic view.Topic
	// Seq is the entry that made the request or decided the case.
	Seq int64 `json:",omitempty"`
	// Part is the id of the descendant that made the request, to which Seq then belongs. Otherwise it is "".
	Part string `json:",omitempty"`
	// Due is the last day for the applicant, or else the date that is promised for the result.
	Due time.Time `json:",omitzero"`
	// Ending is the state in which the case has ended, or voided.
	Ending string `json:",omitempty"`
}

// These are the Ending of a voided and of a transferred case. No state can have such a name.
const (
	voided      = "(voided)"
	transferred = "(transferred)"
)

// statusOf returns what an applicant must know of a case. That is the first of these that applies: it is voided, it has
// ended, the wait that the applicant is shown follows a request, its result is ready, or it is in progress.
func statusOf(d *presenter.Case, progress *presenter.Progress) status {
	switch {
	case progress.IsVoided: // such a case has ended too, but has no result
		return status{Topic: view.TopicStatus, Ending: voided}
	case d.File.IsTransferred():
		return status{Topic: view.TopicStatus, Ending: transferred}
	case d.File.Ended():
		return status{Topic: view.TopicResult, Seq: lastDecision(d), Ending: d.File.State}
	case progress.IsReady && len(d.Asking()) == 0:
		return status{Topic: view.TopicResult, Seq: lastDecision(d)}
	}

	// The wait may be that of a part, which is a descendant of the case. Only a request has a topic of its own, so
	// during any other wait the case counts as ready or as in progress.
	waiting := d.FirstWaiting()
	request := awaitedRequest(waiting)
	if request == 0 && progress.IsReady {
		return status{Topic: view.TopicResult, Seq: lastDecision(d)}
	}
	if request == 0 {
		return status{Topic: view.TopicStatus, Due: deref(progress.Promised)}
	}

	supplement := status{Topic: view.TopicSupplement, Seq: request, Due: waiting.File.StepTimer.Due}
	if waiting != d {
		supplement.Part = waiting.File.ID
	}
	return supplement
}

// lastDecision returns the last entry that decided a case, or 0 if there is none.
func lastDecision(d *presenter.Case) int64 {
	for _, e := range slices.Backward(d.History.Entries) {
		if e.Settles {
			return e.Seq
		}
	}
	return 0
}

// awaitedRequest returns the entry that asked the applicant for what a case waits for, or else 0. A request is for
// documents, for a fee, or for whatever a notice asks before the decision.
func awaitedRequest(d *presenter.Case) int64 {
	if d.File.Wait != procedure.WaitsForApplicant || d.File.Supplied {
		return 0
	}
	for _, e := range slices.Backward(d.History.Entries) {
		switch {
		case asksForDocuments(e.Entry):
			return e.Seq
		case e.Kind.ChangesState() && d.Machine.State(d.File.State).IsPayment():
			return e.Seq
		case e.Kind.ChangesState() && slices.Contains(e.Issued, procedure.Notice) && d.History.Resolved.IsZero():
			return e.Seq
		case e.Kind.ChangesState():
			return 0
		}
	}
	return 0
}

func asksForDocuments(e *journal.Entry) bool {
	return len(e.Lacks) > 0 || slices.Contains(e.Issued, procedure.SupplementRequest)
}

// isInProgress reports whether the case is neither waiting for what it has requested, nor decided, nor voided.
func (s status) isInProgress() bool { return s.Topic == view.TopicStatus && s.Ending == "" }

// follows reports whether somebody who was told the status told needs no message about s.
func (s status) follows(notified status, d *presenter.Case, progress *presenter.Progress) bool {
	hasNoNewDate := s.Due.Equal(notified.Due) || s.Due.IsZero()
	if s.isInProgress() && notified.isInProgress() { // a date is worth telling only if the applicant can rely on it
		return hasNoNewDate || !isDateReliable(progress)
	}

	isCollected := notified.Ending == "" && s.isCollected(d)
	isSameEntry := s.Seq == notified.Seq && s.Part == notified.Part
	hasNoNewEnding := s.Ending == notified.Ending || isCollected
	return s.Topic == notified.Topic && isSameEntry && hasNoNewEnding && hasNoNewDate
}

// isDateReliable reports whether an applicant can rely on the promised date: the case is not late, and does not wait
// for the applicant.
func isDateReliable(progress *presenter.Progress) bool {
	return !progress.IsLate && !progress.IsWaiting
}

// isNotWorthTelling reports whether the case has ended in a way that matters only to an applicant who was told
// something else: it was voided or withdrawn, or its result was collected.
func (s status) isNotWorthTelling(d *presenter.Case) bool {
	return s.Ending == voided || d.File.Outcome == procedure.Withdrawn || s.isCollected(d)
}

// isCollected reports whether the case has ended with the handing over of a result that was ready.
func (s status) isCollected(d *presenter.Case) bool {
	switch d.File.Outcome {
	case procedure.Lapsed, procedure.Cancelled, procedure.Withdrawn:
		return false
	}

	// If the entry that decided the case did not also end it, the result was ready in between.
	return s.Ending != "" && s.Seq > 0 && d.History.Entries[s.Seq-1].Outcome == ""
}

// hasEndedBefore reports whether a case has ended, and did so before a time.
func hasEndedBefore(d *presenter.Case, at time.Time) bool {
	endsLater := func(e journal.Entry) bool { return e.Outcome != "" && !e.At.Before(at) }
	return d.File.Ended() && !slices.ContainsFunc(d.Entries, endsLater)
}

// informed records what an applicant was last told, and at which address. The table kv.Sent holds one for each case.
type informed struct {
	// At is when the sender accepted the last notification, or zero if it has accepted none. Topic is the topic of that
	// notification, and Contact is the [contactOf] the case at that time.
	At      time.Time  `json:",omitzero"`
	Topic   view.Topic `json:",omitempty"`
	Status  status     `json:",omitzero"`
	Contact string     `json:",omitempty"`
	// RejectedAt is when a later notification was rejected for good, and RejectedContact is where it was to go.
	RejectedAt      time.Time `json:",omitzero"`
	RejectedContact string    `json:",omitempty"`
	// RejectedID is the id of that notification. It is "" if the address itself was rejected, and so every notification.
	RejectedID string `json:",omitempty"`
}

// difference is a message that an applicant is owed.
type difference struct {
	topic view.Topic
	// replaces says what the message does to earlier ones. TopicResult withdraws a message about the result. TopicStatus
	// replaces any earlier message, as after a restore that may have lost the record of what was sent. "" does neither.
	replaces view.Topic
}

// differenceTo compares what an applicant was told with the current status, and returns the message that they are
// owed. Its topic is "" if there is none. The case must have its personal values if its contact has changed.
func (i *informed) differenceTo(current status, presented *presenter.Case, progress *presenter.Progress) difference {
	owed := difference{topic: current.Topic}
	// If the promised date is no longer that on the receipt, as after an apology, the message must say so. A plain
	// status would give the date without saying that it replaces the other.
	if current.isInProgress() && progress.PromisedBefore != nil && isDateReliable(progress) {
		owed.topic = view.TopicNewDate
	}
	// A restore may have lost the record of the last message, so this one replaces any earlier one.
	if i.mayBeLostInRestore(presented) {
		owed.replaces = view.TopicStatus
		return owed
	}

	// If nothing has been sent to the current address, the recorded status does not count.
	notified := i.Status
	if i.Topic == "" || !isSameContact(presented, i.Contact) {
		// At this address there is no earlier message to correct, and such an ending asks nothing of the applicant.
		if current.isNotWorthTelling(presented) {
			return difference{}
		}

		// The status is sent to a corrected address, which may have missed messages, and when it asks for documents or
		// gives a result. So is that of a replacement, whose applicant may know only the number of the voided case.
		isReplacement := !presented.File.Predecessor.ReceivedAt.IsZero()
		isNewAddress := i.Topic != ""
		if isNewAddress || !current.isInProgress() || isReplacement {
			return owed
		}

		// Otherwise they know what their receipt says. Without a receipt there is no printed date to correct.
		onReceipt, hasReceipt := statusOnReceipt(presented)
		if !hasReceipt {
			return difference{}
		}
		notified = onReceipt
	}

	// The result is the same if they were told that it was ready, with no ending yet, and no later entry has decided
	// the case anew. If a part asks for documents, Seq is an entry of that part's journal, and may equal told.Seq by
	// chance. If a ready case asks for a fee, Seq is that request, and the decision has to be looked up.
	isSameEntry := notified.Seq == current.Seq && current.Part == ""
	isStillReady := progress.IsReady && notified.Seq == lastDecision(presented)
	isSameResult := notified.Ending == "" && (isSameEntry || isStillReady)
	switch {
	case current.follows(notified, presented, progress):
		return difference{}
	case notified.Topic == view.TopicResult && isSameResult:
		// What they were told was true, so it is not replaced, as when the result is not collected, or a fee is due.
	case notified.Topic == view.TopicResult: // the result or the ending of which they were told no longer holds
		owed.replaces = view.TopicResult
	case notified.Ending != "": // they were told that the case was voided or transferred
		owed.replaces = view.TopicStatus
	case notified.isInProgress() && current.isInProgress(): // follows was false, so the date is new to them
		owed.topic = view.TopicNewDate
	}
	return owed
}

// mayBeLostInRestore reports whether the applicant may have been told something that is not recorded: the case was
// open when the database was last restored, and nothing has been sent since.
func (i *informed) mayBeLostInRestore(d *presenter.Case) bool {
	restoredAt := d.ConfigLog.LastRestore().At
	wasOpen := d.Entries[0].At.Before(restoredAt) && !hasEndedBefore(d, restoredAt)
	return wasOpen && i.At.Before(restoredAt) && contactOf(d.File) != "" && !d.Machine.Confidential
}

// statusOnReceipt returns the status that the first receipt of a case has told its applicant, if one was issued.
func statusOnReceipt(d *presenter.Case) (_ status, hasReceipt bool) {
	issuesReceipt := func(e history.Entry) bool { return slices.Contains(e.Issued, procedure.Receipt) }
	i := slices.IndexFunc(d.History.Entries, issuesReceipt)
	if i < 0 {
		return status{}, false
	}
	return status{Topic: view.TopicStatus, Due: d.PromisedAfter(int64(i) + 1)}, true
}

// contactOf identifies the value of a case that may contain its applicant's address, without revealing it. It returns
// "" if the case has no such value. A child case has none.
func contactOf(c *casefile.Case) string {
	if c.Parent.Case != "" {
		return ""
	}
	return contactIn(c.Data)
}

// contactIn is [contactOf] for the values of a case or an entry.
func contactIn(data []journal.FieldValue) string {
	i := slices.IndexFunc(data, func(d journal.FieldValue) bool { return d.Name == procedure.Phone })
	if i < 0 {
		return ""
	}

	commitment := data[i].Commitment
	if commitment.IsZero() { // the procedure does not treat it as personal, so the journal has its text
		commitment = sha256.Sum256([]byte(data[i].Value.Text))
	}
	return hex.EncodeToString(commitment[:])
}

// isSameContact reports whether an earlier [contactOf] a case has the addresses that the case has now. An earlier
// contact of "" counts as the same, and a former one whose text is not among the personal values as different.
func isSameContact(d *presenter.Case, earlier string) bool {
	if earlier == "" || earlier == contactOf(d.File) {
		return true
	}

	// Two texts can differ and still have the same addresses, so look up the earlier text.
	var commitment journal.Commitment
	decoded, _ := hex.DecodeString(earlier)
	copy(commitment[:], decoded)
	typed := d.PrivateValue(procedure.Phone, commitment)
	return typed != nil && presenter.ParseContact(string(typed)) == presenter.ParseContact(d.Values()[procedure.Phone])
}
