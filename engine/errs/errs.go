// Package errs defines the errors that the engine and its related packages return. Programs that call the engine use it
// to tell the errors apart and to display them.
//
// Test an error's kind with errors.Is and one of the Err variables. To show an error to a person, use errors.As to get
// the [Error] or [RefusedError], and call its Text method, which returns the message in Vietnamese and English.
//
// The API of this package will stay the same in version 1.
package errs

import (
	"errors"

	"github.com/motcua/motcua/engine/i18n"
)

// The kinds of error. Every error that the engine returns matches one of them with errors.Is, except an error from
// engine.Config.Random or from engine.Command.InTx.
var (
	// ErrNotFound means that there is no such district, case or procedure.
	ErrNotFound = errors.New("not found")
	// ErrConflict means that somebody else made a change first, for example to a case since the version that
	// engine.Command.IfMatch names. It also means that a command's ID was already used for a different command.
	ErrConflict = errors.New("conflict")
	// ErrRefused means that the procedure does not allow the command. The error is a [RefusedError], which says why,
	// and what would be allowed.
	ErrRefused = errors.New("refused")
	// ErrUnauthenticated means that the caller could not be identified. Either the view.Identity is zero, or the
	// credential was never issued, has expired, was revoked, or belongs to somebody who has left.
	ErrUnauthenticated = errors.New("unknown identity")
	// ErrDenied means that the caller was identified but lacks the necessary right.
	ErrDenied = errors.New("denied")
	// ErrInvalid means that the command, file or configuration itself is not valid.
	ErrInvalid = errors.New("invalid")
	// ErrQuota means that the caller has reached the limit on uploads or saved drafts, or that the disk has no room for
	// an applicant's upload.
	ErrQuota = errors.New("quota exceeded")
	// ErrGone means that the caller asked to read a district's log from a position that no longer exists, for example
	// because the database was restored from a backup. The error wraps an *engine.LostError.
	ErrGone = errors.New("lost history")
	// ErrCorrupt means that the stored data is inconsistent or unreadable.
	ErrCorrupt = errors.New("corrupt")
	// ErrUnavailable means that the store failed, or that the context was cancelled or timed out. A command may or may
	// not have been committed, so send it again with the same ID.
	ErrUnavailable = errors.New("store unavailable")
)

// Error is an engine error with a message that can be shown to users. A command that its procedure does not allow gives
// a [RefusedError] instead.
type Error struct {
	// Kind classifies the error for errors.Is. It is one of this package's Err variables, or a similar variable of
	// another package.
	Kind error
	// Message says what happened. Hint says what to do, and may be empty. Neither mentions a command-line flag, a
	// subcommand or a URL, because the engine does not know which front end called it.
	Message i18n.Text
	Hint    i18n.Text
	// Noun is set if the error is about an unknown or missing name. It says what kind of name that was, such as a
	// district's, so that a front end can tell the user where to find the valid names. Noun is also set to [NounCase]
	// in an ErrCorrupt that affects only one case.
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

// Text returns the message and the hint for display, in Vietnamese and English. It leaves out the cause.
func (e *Error) Text() i18n.Text {
	if e.Hint.IsZero() {
		return e.Message
	}
	return i18n.T("%s; %s", e.Message, e.Hint)
}

// Unwrap returns e.Kind and, if it is not nil, e.Err, so that errors.Is and errors.As match both.
func (e *Error) Unwrap() []error {
	if e.Err == nil {
		return []error{e.Kind}
	}
	return []error{e.Kind, e.Err}
}

// WithHint sets e.Hint, which tells the user what to do, and returns e. The message is translated and formatted with
// args, as by [i18n.T].
func (e *Error) WithHint(msg i18n.Msg, args ...any) *Error {
	e.Hint = i18n.T(msg, args...)
	return e
}

// About sets e.Noun, the kind of thing that the error is about, and returns e.
func (e *Error) About(noun Noun) *Error {
	e.Noun = noun
	return e
}

// WithCause sets e.Err, the underlying error, and returns e.
func (e *Error) WithCause(err error) *Error {
	e.Err = err
	return e
}

// New returns an Error of the given kind, such as [ErrInvalid]. Its message is msg, translated into Vietnamese and
// English and formatted with args, as by [i18n.T].
func New(kind error, msg i18n.Msg, args ...any) *Error {
	return &Error{Kind: kind, Message: i18n.T(msg, args...)}
}

// Invalid wraps err in an [Error] of kind [ErrInvalid], using err's text as the message.
func Invalid(err error) error {
	return &Error{Kind: ErrInvalid, Message: i18n.ErrorText(err), Err: err}
}

// IsDamagedCase reports whether err means that the stored data of a single case is corrupt. Retrying will not help, but
// other cases are not affected, so a caller that processes many cases can continue with the next case.
func IsDamagedCase(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Noun == NounCase && errors.Is(e.Kind, ErrCorrupt)
}
