package journal

import "github.com/motcua/motcua/engine/domain/procedure"

// RecordsFee reports whether e gives the case's own value for [procedure.FeePaid]. It is false for an amount that was
// copied from a parent case, a child case or a transferred case, because the money was taken there.
func (e *Entry) RecordsFee() bool {
	isCopied := e.Actor == Parent || e.Child.ID != "" || e.OpensSuccessor()
	return !isCopied && FindFieldValue(e.Data, procedure.FeePaid) != nil
}

// UndoesPayment reports whether e, a Reopened or Voided entry, cancels the payments of the entries that it cancels.
func (e *Entry) UndoesPayment() bool { return e.Correction.NotPaid || !e.Rules.KeepsPayments() }
