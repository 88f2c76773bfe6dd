package journal

import (
	"time"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// Reply is the answer to a yes-or-no question that a command may leave open. It is "" if there was no answer.
type Reply string

// The values of Reply.
const (
	Yes Reply = "yes"
	No  Reply = "no"
)

// DatedPayment is the part of a [Correction] that says when a payment was really made.
type DatedPayment struct {
	Payment int64 // the entry that recorded the payment
	At      time.Time
}

// MovesMoney reports whether e records a payment or a refund of its own, as opposed to one in a transition.
func (e *Entry) MovesMoney() bool { return e.Kind == Paid || e.Kind == Refunded }

// ConcernsMoney reports whether e moves money, or requests, approves or declines a refund. Such an entry is nobody's
// work: it changes no finding, no charge and no right to take back a transition.
func (e *Entry) ConcernsMoney() bool {
	return e.MovesMoney() || (e.Correction != nil && e.Correction.Event == EventRefund)
}

// RecordsFee reports whether e gives the case's own value for [procedure.FeePaid]. It is false for an amount that was
// copied from a parent case, a child case or a transferred case, because the money was taken there.
func (e *Entry) RecordsFee() bool {
	isCopied := e.Actor == Parent || e.Child.ID != "" || e.OpensSuccessor()
	return !isCopied && FindFieldValue(e.Data, procedure.FeePaid) != nil
}

// ReturnsFee reports whether e applies a value for [procedure.FeePaid] that a child case has returned or corrected.
func (e *Entry) ReturnsFee() bool {
	isApplied := (e.Kind == ChildEnded || e.Kind == Corrected) && e.Child.ID != "" && !e.IsWithheld()
	total := FindFieldValue(e.Data, procedure.FeePaid)
	return isApplied && total != nil && total.Value.Type == procedure.Money
}

// UndoesPayment reports whether e, a Reopened or Voided entry, cancels the payments of the entries that it cancels.
func (e *Entry) UndoesPayment() bool { return e.Correction.NotPaid || !e.Rules.KeepsPayments() }
