package core

// Handle carries the implementation of a public type, which embeds it. It has no exported member, so it adds nothing
// to that type's API. It holds its value directly, so a copy of a client never shares its request.
type Handle[T any] struct{ impl T }

// NewHandle returns a handle that holds impl.
func NewHandle[T any](impl T) Handle[T] { return Handle[T]{impl} }

func (h Handle[T]) unwrap() T { return h.impl }

// Unwrap returns what the [Handle] of a public value holds: an *[Engine] for an *engine.Engine, and a
// snapshot.Request for an *engine.Client. Only package engine and the features call it.
func Unwrap[T any](public interface{ unwrap() T }) T { return public.unwrap() }
