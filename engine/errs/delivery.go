package errs

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// UnreachableError is returned by an event handler or a notification sender to say that its destination, such as a mail
// server, is temporarily unavailable. All engines that share the store then pause all deliveries to that destination.
// After the pause, one message is tried before the others are sent.
//
// The first pause is 5 seconds. It doubles with each further failure, up to 10 minutes.
type UnreachableError struct {
	// Err is the cause, and must not be nil. Its text is stored, so it must not contain personal data.
	Err error
	// RetryAfter is the delay that the destination asked for, or 0. It can lengthen the pause, up to an hour.
	RetryAfter time.Duration
	// IsGone means that the receiver of a webhook wants no more events, as the HTTP status 410 says. The webhook then
	// stops until an administrator retries or changes it. Other destinations are paused as usual.
	IsGone bool
}

// Error returns the text of the cause.
func (e *UnreachableError) Error() string { return e.Err.Error() }

// Text returns the text of the cause, in Vietnamese and English.
func (e *UnreachableError) Text() i18n.Text { return i18n.ErrorText(e.Err) }

// Unwrap returns the cause.
func (e *UnreachableError) Unwrap() error { return e.Err }

// RejectedError is returned by an event handler or a notification sender to say that its destination will never accept
// this message. The engine keeps the message as a dead letter, shows the failure on the message's case, and continues
// with the next message. A dead letter is retried only on request, or when the recipient's address changes.
type RejectedError struct {
	// Err is the cause, and must not be nil. Its text is stored, so it must not contain personal data.
	Err error
	// IsAddress means that the address of a notification's recipient is invalid or does not exist. Later notifications
	// are then not sent to that address either.
	IsAddress bool
}

// Error returns the text of the cause.
func (e *RejectedError) Error() string { return e.Err.Error() }

// Text returns the text of the cause, in Vietnamese and English.
func (e *RejectedError) Text() i18n.Text { return i18n.ErrorText(e.Err) }

// Unwrap returns the cause.
func (e *RejectedError) Unwrap() error { return e.Err }
