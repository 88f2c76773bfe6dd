// Package errs defines the errors that the engine and its features return.
//
// Test an error's kind with errors.Is and one of the Err variables. To show an error to a person, use errors.As to
// get the [Error] or [RefusedError], and call its Text method, which returns the message in Vietnamese and English.
//
// Version 1 will keep the API of this package.
package errs

import (
	"errors"

	"github.com/motcua/motcua/engine/i18n"
)

// The kinds of error. Every error of the engine matches one of them with errors.Is, except a failure
// of engine.Config.Random and an error returned by engine.Command.InTx.
var (
	// ErrNotFound means that there is no such district, case or procedure.
	ErrNotFound = errors.New("not found")
	// ErrConflict means that somebody else has made a change first, such as to a case after the state that
	// engine.Command.Base names, or that a command's id was used for another command.
	ErrConflict = errors.New("conflict")
	// ErrRefused means that the procedure does not allow the command. A [RefusedError] says why, and what would be
	// allowed.
	ErrRefused = errors.New("refused")
	// ErrUnauthenticated means that the caller is not known: the view.Identity is zero, or a credential was never
	// issued, has expired, was revoked, or belongs to someone who has left.
	ErrUnauthenticated = errors.New("unknown identity")
	// ErrDenied means that the officer is known but lacks the right.
	ErrDenied = errors.New("denied")
	// ErrInvalid means that the command, file or configuration itself is not valid.
	ErrInvalid = errors.New("invalid")
	// ErrQuota means that the caller has as many uploads or drafts as one person may have, or that the disk has no
	// room for an applicant's upload.
	ErrQuota = errors.New("quota exceeded")
	// ErrGone means that a position in a log belongs to a history that was lost, as when the database is restored
	// from a backup. The error wraps an *engine.LostError.
	ErrGone = errors.New("lost history")
	// ErrCorrupt means that the stored data is inconsistent or unreadable.
	ErrCorrupt = errors.New("corrupt")
	// ErrUnavailable means that the store failed or the context ended. The outcome of a
	// command is then unknown: send it again with the same id.
	ErrUnavailable = errors.New("store unavailable")
)

// Error is any error of the engine other than a refusal.
type Error struct {
	// Kind is one of the Err variables of this package, or a kind that a package built on this one defines.
	Kind error
	// Message says what happened. Hint says what to do, and may be empty. Neither names a
	// command, flag or address, because the engine does not know which front end called it.
	Message i18n.Text
	Hint    i18n.Text
	// Noun is the kind of thing that is unknown or must be named, or "". A front end can use
	// it to tell its user where to find the valid names. An ErrCorrupt has [NounCase] if the damage is in one case.
	Noun Noun
	// Err is the cause, or nil.
	Err error
}

// Error returns the message, hint and cause in English.
func (e *Error) Error() string {
	s := e.Text().EN
	if e.Err != nil && e.Err.Error() != e.Message.EN {
		s += ": " + e.Err.Error()
	}
	return s
}

// Text returns the message and hint in both languages, without the cause.
func (e *Error) Text() i18n.Text {
	if e.Hint.IsZero() {
		return e.Message
	}
	return i18n.T("%s; %s", e.Message, e.Hint)
}

// Unwrap returns the kind and the cause.
func (e *Error) Unwrap() []error {
	if e.Err == nil {
		return []error{e.Kind}
	}
	return []error{e.Kind, e.Err}
}

// WithHint sets the hint in both languages, and returns e.
func (e *Error) WithHint(msg i18n.Msg, args ...any) *Error {
	e.Hint = i18n.T(msg, args...)
	return e
}

// About sets the noun, and returns e.
func (e *Error) About(noun Noun) *Error {
	e.Noun = noun
	return e
}

// WithCause sets the cause, and returns e.
func (e *Error) WithCause(err error) *Error {
	e.Err = err
	return e
}

// New returns an error of a kind, with its message in Vietnamese and in English.
func New(kind error, msg i18n.Msg, args ...any) *Error {
	return &Error{Kind: kind, Message: i18n.T(msg, args...)}
}

// Invalid returns an ErrInvalid with the message of its cause.
func Invalid(err error) error {
	return &Error{Kind: ErrInvalid, Message: i18n.ErrorText(err), Err: err}
}

// IsDamagedCase reports whether an error says that the data of one case is damaged. Trying again does not help, but
// other cases are not affected.
func IsDamagedCase(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Noun == NounCase && errors.Is(e.Kind, ErrCorrupt)
}
