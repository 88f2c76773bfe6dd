package errs

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// errNoCause is the text of an [UnreachableError] or a [RejectedError] whose Err is nil.
var errNoCause error = i18n.NewError("the handler gave no reason")

// UnreachableError is returned by an event handler or a notification sender to say that its destination, such as a mail
// server, is temporarily unavailable. All engines that share the store then pause all deliveries to that destination.
// After the pause, one message is tried before the others are sent. The worker of a task can return it too, and then
// uses no attempt.
//
// The first pause is 5 seconds. It doubles with each further failure, up to 10 minutes.
type UnreachableError struct {
	// Err is the cause. Its text is stored, so it must not contain personal data.
	Err error
	// RetryAfter is the delay that the destination asked for, or 0. It can lengthen the pause, up to an hour.
	RetryAfter time.Duration
	// IsGone means that the receiver of a webhook wants no more events, as the HTTP status 410 says. The webhook then
	// stops until an administrator retries or changes it. Other destinations are paused as usual.
	IsGone bool
}

// Error returns the text of the cause.
func (e *UnreachableError) Error() string { return cmp.Or(e.Err, errNoCause).Error() }

// Text returns the text of the cause, in Vietnamese and English.
func (e *UnreachableError) Text() i18n.Text { return i18n.ErrorText(cmp.Or(e.Err, errNoCause)) }

// Unwrap returns the cause.
func (e *UnreachableError) Unwrap() error { return e.Err }

// RejectedError is returned by an event handler or a notification sender to say that its destination will never accept
// this message. The engine keeps the message as a dead letter, shows the failure on the message's case, and continues
// with the next message. A dead letter is retried only on request, or when the recipient's address changes.
//
// The worker of a task returns it to give up at once, because trying again cannot help.
type RejectedError struct {
	// Err is the cause. Its text is stored, so it must not contain personal data.
	Err error
	// IsAddress means that the address of a notification's recipient is invalid or does not exist. Later notifications
	// are then not sent to that address either.
	IsAddress bool
}

// Error returns the text of the cause.
func (e *RejectedError) Error() string { return cmp.Or(e.Err, errNoCause).Error() }

// Text returns the text of the cause, in Vietnamese and English.
func (e *RejectedError) Text() i18n.Text { return i18n.ErrorText(cmp.Or(e.Err, errNoCause)) }

// Unwrap returns the cause.
func (e *RejectedError) Unwrap() error { return e.Err }
