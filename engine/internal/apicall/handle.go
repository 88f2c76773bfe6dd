package apicall

import "github.com/motcua/motcua/engine/internal/apicall/snapshot"

// Handle lets a public type, such as engine.Client, carry an internal value without exposing it. The public type embeds
// a Handle, which has no exported members. Other packages of this module get the value with [Unwrap]. Copying the
// public type also copies the value.
type Handle[T any] struct{ impl T }

// NewHandle returns a handle that holds impl.
func NewHandle[T any](impl T) Handle[T] { return Handle[T]{impl} }

func (h Handle[T]) unwrap() T { return h.impl }

// Unwrap returns the internal value that a public type keeps in its embedded [Handle]. That is an *[Engine] for an
// *engine.Engine, a snapshot.Scope for an *engine.Client, and the journal entry for an engine.Result. Only package
// engine and the feature packages, such as admin and report, call Unwrap.
func Unwrap[T any](public interface{ unwrap() T }) T { return public.unwrap() }

func (h *Handle[T]) rewrap(impl T) { h.impl = impl }

// clientPointer is a type constraint that stands for *engine.Client. This package cannot name that type, because
// importing package engine would create a cycle.
type clientPointer[Client any] interface {
	*Client
	unwrap() snapshot.Scope
	rewrap(snapshot.Scope)
}

// ForApplicant returns a copy of the operator's client that sends commands and uploads files on behalf of an applicant.
// Its commands are recorded with the actor "applicant", and with the portal and channel that the applicant used.
// Command ids and uploads are kept separately for each applicant. The client can open only the cases that the applicant
// may open.
//
// In all other respects the client keeps the operator's permissions. The calling code must therefore check that a case
// belongs to the applicant, and must filter responses and errors before showing them.
func ForApplicant[Client any, Pointer clientPointer[Client]](operator Pointer, who snapshot.Applicant) Pointer {
	scope := operator.unwrap()
	scope.Applicant = who

	derived := Pointer(new(*operator))
	derived.rewrap(scope)
	return derived
}
