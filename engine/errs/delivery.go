package errs

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// UnreachableError is what a handler or a sender returns if its destination is temporarily unavailable. The engine
// then pauses the whole destination, on every engine of the store, and afterwards tries one message before the others.
//
// The pause is 5 seconds, and doubles with each further failure up to 10 minutes.
type UnreachableError struct {
	// Err is the cause, and must not be nil. Its text is stored, so it must hold no personal data.
	Err error
	// RetryAfter is the pause that the destination has asked for, or 0. It lengthens the pause, up to an hour.
	RetryAfter time.Duration
}

// Error returns the text of the cause.
func (e *UnreachableError) Error() string { return e.Err.Error() }

// Text returns the text of the cause in both languages.
func (e *UnreachableError) Text() i18n.Text { return i18n.ErrorText(e.Err) }

// Unwrap returns the cause.
func (e *UnreachableError) Unwrap() error { return e.Err }

// RejectedError is what a handler or a sender returns if its destination will never accept this message. The engine
// keeps the message as a dead letter, shows that on its case, and continues with the next message. A dead letter is
// retried only on request, or when the address changes.
type RejectedError struct {
	// Err is the cause, and must not be nil. Its text is stored, so it must hold no personal data.
	Err error
	// IsAddress says that the recipient of a notification does not exist. No later notification then goes to that
	// address either.
	IsAddress bool
}

// Error returns the text of the cause.
func (e *RejectedError) Error() string { return e.Err.Error() }

// Text returns the text of the cause in both languages.
func (e *RejectedError) Text() i18n.Text { return i18n.ErrorText(e.Err) }

// Unwrap returns the cause.
func (e *RejectedError) Unwrap() error { return e.Err }
