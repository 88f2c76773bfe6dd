package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"regexp"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// The exit statuses other than 0.
const (
	StatusRejected = 1 // a command was refused or overtaken, or a check failed
	StatusBadInput = 2 // usage or bad input
	StatusFailed   = 3 // the store or the machine failed
)

// ExitError is an error with an exit status and a message for the user.
type ExitError struct {
	Status  int
	Message i18n.Text
	Cause   error
}

func (f *ExitError) Error() string { return f.Message.EN }
func (f *ExitError) Unwrap() error { return f.Cause }

// Text returns the message in both languages.
func (f *ExitError) Text() i18n.Text { return f.Message }

// These errors set the exit status and print nothing. A verb returns one when its output already shows the problem.
var (
	ErrRejected error = &ExitError{Status: StatusRejected}
	ErrBadInput error = &ExitError{Status: StatusBadInput}
)

// BadInput returns an error with [StatusBadInput]. The message is formatted by [i18n.Textf].
func BadInput(vi, en string, args ...any) error {
	return &ExitError{Status: StatusBadInput, Message: i18n.Textf(vi, en, args...)}
}

// Failed returns an error with [StatusFailed]. The message is formatted by [i18n.Textf] and followed by the cause.
func Failed(cause error, vi, en string, args ...any) error {
	return &ExitError{Status: StatusFailed, Message: withCause(i18n.Textf(vi, en, args...), cause), Cause: cause}
}

// Interruptible calls run with a context that Ctrl-C cancels, and reports an interrupted run as a failure.
func Interruptible(ctx context.Context, run func(context.Context) error) error {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt)
	defer stop()
	err := run(ctx)
	if ctx.Err() != nil {
		return &ExitError{Status: StatusFailed, Message: i18n.Text{VI: "đã dừng giữa chừng", EN: "stopped half-way"}, Cause: ctx.Err()}
	}
	return err
}

// ReadError reports that an input file could not be read, with [StatusBadInput].
func ReadError(file string, cause error) error {
	message := i18n.Textf("không đọc được tệp %q", "cannot read file %q", file)
	return &ExitError{Status: StatusBadInput, Message: withCause(message, cause), Cause: cause}
}

// classify gives any error its exit status and message. An error without a translated text comes from cobra.
func classify(err error) (status int, message i18n.Text) {
	if e, ok := errors.AsType[*ExitError](err); ok {
		return e.Status, e.Message
	}
	translated, ok := errors.AsType[i18n.Error](err)
	if !ok {
		return StatusBadInput, translateUsageError(err)
	}
	message = translated.Text()
	switch {
	case errors.Is(err, engine.ErrRefused), errors.Is(err, engine.ErrConflict):
		if r, ok := errors.AsType[*engine.RefusedError](err); ok {
			message = view.WithAlternatives(message, r.Refusal)
		}
		return StatusRejected, message
	case errors.Is(err, engine.ErrCorrupt), errors.Is(err, engine.ErrUnavailable):
		if e, ok := errors.AsType[*engine.Error](err); ok {
			message = withCause(e.Message, e.Err)
			if !e.Hint.IsZero() {
				message = i18n.Textf("%v\n  %v", "%v\n  %v", message, e.Hint)
			}
		}
		return StatusFailed, message
	}
	return StatusBadInput, message
}

// PrintError prints the message of err, if it has one, and returns the exit status. The status of nil is 0.
func (a *App) PrintError(err error) int {
	if err == nil {
		return 0
	}
	status, message := classify(err)
	if text := message.In(a.Lang); text != "" {
		fmt.Fprintf(a.Err, "%s: %s\n", a.Name, view.Sanitise(scrubPasswords(text)))
	}
	return status
}

var (
	passwordInAddress = regexp.MustCompile(`(?i)(postgres(?:ql)?://[^\s"':/@]*:)[^\s"']*@`)
	passwordInQuery   = regexp.MustCompile(`(?i)(password=)[^\s"'&]+`)
)

// scrubPasswords removes the passwords of addresses from a message, because a user may type an address in any argument.
func scrubPasswords(text string) string {
	text = passwordInAddress.ReplaceAllString(text, "${1}"+redacted+"@")
	return passwordInQuery.ReplaceAllString(text, "${1}"+redacted)
}

// TooSmall refuses the value of a flag that is below its minimum.
func TooSmall(flag string, least int) error {
	return BadInput("%s phải từ %d trở lên", "%s must be at least %d", flag, least)
}

// OutOfRange refuses the value of a flag that is outside its bounds.
func OutOfRange(flag string, least, most int) error {
	return BadInput("%s phải từ %d đến %d", "%s must be %d to %d", flag, least, most)
}

// MissingFlag refuses a command line that lacks a flag.
func MissingFlag(flag string) error { return BadInput("thiếu %s", "%s is missing", flag) }
