package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// The exit statuses other than 0.
const (
	StatusRejected = 1 // a command was refused or overtaken, or a check failed
	StatusBadInput = 2 // usage or bad input
	StatusFailed   = 3 // the store or the machine failed
	StatusLost     = 4 // an audit found that a restore has lost sealed history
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

// These errors set the exit status and print nothing. A command returns one when its output already shows the problem.
var (
	ErrRejected error = &ExitError{Status: StatusRejected}
	ErrBadInput error = &ExitError{Status: StatusBadInput}
)

// BadInput returns an error with [StatusBadInput]. The message is formatted by [i18n.T].
func BadInput(msg i18n.Msg, args ...any) error {
	return &ExitError{Status: StatusBadInput, Message: i18n.T(msg, args...)}
}

// Failed returns an error with [StatusFailed]. The message is formatted by [i18n.T] and followed by the cause.
func Failed(cause error, msg i18n.Msg, args ...any) error {
	return &ExitError{Status: StatusFailed, Message: withCause(i18n.T(msg, args...), cause), Cause: cause}
}

// Interruptible lets Ctrl-C cancel the context of a command, and reports an interrupted run as a failure.
func Interruptible(run RunFunc) RunFunc {
	return func(c *cobra.Command, args []string) error {
		ctx, stop := signal.NotifyContext(c.Context(), os.Interrupt)
		defer stop()
		c.SetContext(ctx)
		err := run(c, args)
		if ctx.Err() != nil {
			return &ExitError{Status: StatusFailed, Message: i18n.T("interrupted"), Cause: ctx.Err()}
		}
		return err
	}
}

// ReadError reports that an input file could not be read, with [StatusBadInput].
func ReadError(file string, cause error) error {
	message := i18n.T("cannot read file %q", file)
	return &ExitError{Status: StatusBadInput, Message: withCause(message, cause), Cause: cause}
}

// classify gives any error its exit status and message. An error without a translated text is a
// failed write to standard output, or else cobra's complaint about usage.
func classify(err error) (status int, message i18n.Text) {
	if e, ok := errors.AsType[*ExitError](err); ok {
		return e.Status, e.Message
	}
	translated, ok := errors.AsType[i18n.Error](err)
	if !ok {
		if e, ok := errors.AsType[*fs.PathError](err); ok && e.Op == "write" {
			return classify(Failed(err, "cannot write"))
		}
		return StatusBadInput, translateUsageError(err)
	}
	message, status = translated.Text(), StatusBadInput
	switch {
	case errors.Is(err, engine.ErrRefused), errors.Is(err, engine.ErrConflict), errors.Is(err, engine.ErrDenied):
		status = StatusRejected
	case errors.Is(err, engine.ErrCorrupt), errors.Is(err, engine.ErrUnavailable):
		status = StatusFailed
	}
	if r, ok := errors.AsType[*engine.RefusedError](err); ok {
		hint := cmp.Or(hintForRefusal(r.Refusal), hintFor(err))
		return status, view.WithAlternatives(withHint(message, "; ", hint), r.Refusal)
	}
	e, ok := errors.AsType[*engine.Error](err)
	switch {
	case !ok:
		return status, message
	case e.Noun == errs.NounTime && status == StatusFailed, // its cause is advice for a program
		errors.Is(err, store.ErrNoSpace): // its cause only repeats the message
		return status, withHint(e.Message, "\n  ", hintFor(err))
	case status == StatusFailed:
		return status, withHint(withCause(e.Message, e.Err), "\n  ", hintFor(err))
	}
	return status, withHint(e.Message, "; ", hintFor(err))
}

func withHint(message i18n.Text, separator string, hint i18n.Text) i18n.Text {
	if hint.IsZero() {
		return message
	}
	return i18n.Join([]i18n.Text{message, hint}, separator)
}

// hintForRefusal names the flag for the officer or the answer that a built-in event lacks.
func hintForRefusal(r *casefile.Refusal) i18n.Text {
	namesFields := casefile.BuiltinTitle(r.Event).IsZero() || casefile.IsCorrection(r.Event) // which may have any name
	if namesFields || r.Code != casefile.CodeNeeds || r.Args["problem"] == "not_accepted" {
		return i18n.Text{}
	}
	for _, name := range r.Names {
		if name == "officer" || name == "answer" {
			return i18n.T("use --%s", name)
		}
	}
	return i18n.Text{}
}

// hintFor says what to do about an error of the engine. The engine knows no commands or flags, so this table adds them:
// after its suggestions for an unknown name, and in place of any other hint.
func hintFor(err error) i18n.Text {
	e := &engine.Error{}
	errors.As(err, &e)
	isUnknown := e.Kind == engine.ErrNotFound
	isName := e.Noun == errs.NounOfficer || e.Noun == errs.NounUnit // as a filter, an unknown one is ErrInvalid
	for _, r := range []struct {
		is  bool
		msg i18n.Msg
	}{
		{isUnknown && e.Noun == errs.NounCase, "see motcua case list"},
		{isUnknown && e.Noun == errs.NounDistrict, "see motcua district show, or load one with motcua district load FILE or the name of a sample"},
		{e.Noun == errs.NounDistrict, "name the district with --district"},
		{isName, "see motcua district show"},
		{e.Noun == errs.NounClock || e.Noun == errs.NounEntry, "see motcua case show"},
		{e.Noun == errs.NounTime, "correct the system clock or, if it is right, run motcua recover clock DATE TIME"},
		{e.Noun == errs.NounCalendar, "see motcua case show --json"},
		{e.Noun == errs.NounDocument && e.Kind == engine.ErrUnavailable, "check --attachments, and the disk or the bucket"},
		{e.Noun == errs.NounDocument, "attach it with --doc DOCUMENT=FILE"},
		{e.Noun == signin.NounToken, "see motcua token list"},
		{errors.Is(err, store.ErrCorrupt), "run motcua audit replay; if the damaged file is a backup, use an earlier one"},
		{errors.Is(err, store.ErrNotVirtual), "leave the time out, or create the database with migrate --virtual-clock"},
	} {
		hint := i18n.T(r.msg)
		switch {
		case !r.is:
		case (isUnknown || isName) && !e.Hint.IsZero():
			return withHint(e.Hint, "; ", hint)
		default:
			return hint
		}
	}
	return e.Hint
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

// withCause appends the cause to a message. Drivers and operating systems report only in English, so their text goes on
// a second line, unless the translated explanation is complete.
func withCause(message i18n.Text, cause error) i18n.Text {
	if cause == nil {
		return message
	}
	explanation, isComplete := explainCause(cause)
	if !explanation.IsZero() {
		message = i18n.T("%v: %v", message, explanation)
	}
	if isComplete {
		return message
	}
	return i18n.T("%v\n  technical detail: %s", message, cause.Error())
}

// explainCause translates a system error, if it is a known one. The explanation is complete if the original text adds
// nothing.
func explainCause(err error) (explanation i18n.Text, isComplete bool) {
	if translated, ok := errors.AsType[i18n.Error](err); ok {
		return translated.Text(), true
	}
	var sqlite interface{ Code() int }
	code := 0
	if errors.As(err, &sqlite) {
		code = sqlite.Code() & 0xff // the primary result code
	}
	var unknown *net.DNSError
	var unreached *net.OpError
	state := sqlState(err)
	for _, r := range []struct {
		is         bool
		msg        i18n.Msg
		isComplete bool
	}{
		{errors.Is(err, context.Canceled), "cause::interrupted", true},
		{errors.Is(err, fs.ErrNotExist), "no such file or folder", true},
		{errors.Is(err, syscall.EISDIR), "it is a folder", true},
		{errors.Is(err, syscall.ENOSPC), "the disk is full", true},
		{errors.Is(err, fs.ErrPermission), "permission denied", true},
		{errors.Is(err, store.ErrReadOnly), "this account has read-only access", true},
		{errors.Is(err, syscall.EROFS), "the disk is read-only", true},
		{errors.Is(err, syscall.EADDRINUSE), "the address is already in use", true},
		{code == 13 || state == "53100", "the disk is full", true},
		{code == 5 || code == 6, "the database is locked by another program; try again later", true},
		{code == 14, "the folder does not exist or is not writable", false},
		{strings.HasPrefix(state, "28"), "wrong user name or password", false},
		{errors.As(err, &unknown), "unknown host", false},
		{errors.As(err, &unreached), "cannot connect to the server", false},
		{errors.Is(err, context.DeadlineExceeded), "timed out", false},
		{errors.Is(err, store.ErrCorrupt) || errors.Is(err, engine.ErrCorrupt), "it is corrupt or not a database", false},
	} {
		if r.is {
			return i18n.T(r.msg), r.isComplete
		}
	}
	return explanation, false
}
