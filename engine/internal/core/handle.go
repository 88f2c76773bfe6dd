package core

import "github.com/motcua/motcua/engine/internal/core/snapshot"

// Handle carries the implementation of a public type, which embeds it. It has no exported member, so it adds nothing
// to that type's API. It holds its value directly, so a copy of a client never shares its scope.
type Handle[T any] struct{ impl T }

// NewHandle returns a handle that holds impl.
func NewHandle[T any](impl T) Handle[T] { return Handle[T]{impl} }

func (h Handle[T]) unwrap() T { return h.impl }

// Unwrap returns what the [Handle] of a public value holds: an *[Engine] for an *engine.Engine, a snapshot.Scope for an
// *engine.Client, and the entry for an engine.Result. Only package engine and the features call it.
func Unwrap[T any](public interface{ unwrap() T }) T { return public.unwrap() }

//nolint:unused // ForApplicant calls it through a type parameter, which the linter does not follow
func (h *Handle[T]) rewrap(impl T) { h.impl = impl }

// clientPointer is *engine.Client, which this package cannot name.
type clientPointer[Client any] interface {
	*Client
	unwrap() snapshot.Scope
	rewrap(snapshot.Scope)
}

// ForApplicant returns a copy of the operator's client that sends commands and uploads for an applicant. Its commands
// have the actor "applicant", with the applicant's service and channel. Its command ids and its uploads are the
// applicant's own, and it opens cases only as their login may.
//
// In everything else it remains the operator. So the caller must check that a case is the applicant's, and must not
// pass on a response or an error as it is.
func ForApplicant[Client any, Pointer clientPointer[Client]](operator Pointer, who snapshot.Applicant) Pointer {
	scope := operator.unwrap()
	scope.Applicant = who

	derived := Pointer(new(*operator))
	derived.rewrap(scope)
	return derived
}
