package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Exit statuses of a program.
const (
	StatusRejected = 1 // found something wrong; a command refused or overtaken
	StatusBadInput = 2 // usage or bad input
	StatusFailed   = 3 // the store or the machine failed
)

// ExitError is an error that knows its exit status and its words.
type ExitError struct {
	Status  int
	Message i18n.Text
	Cause   error
}

func (f *ExitError) Error() string { return f.Message.EN }
func (f *ExitError) Unwrap() error { return f.Cause }

// Text says it in both languages, without the cause.
func (f *ExitError) Text() i18n.Text { return f.Message }

// BadInput refuses the input: exit 2.
func BadInput(vi, en string) error {
	return &ExitError{Status: StatusBadInput, Message: i18n.Text{VI: vi, EN: en}}
}

// Wrong says that something was found wrong: exit 1. Without words nothing
// more is printed, the verb has said it all.
func Wrong(vi, en string) error {
	return &ExitError{Status: StatusRejected, Message: i18n.Text{VI: vi, EN: en}}
}

// Failed says that the store or the machine failed, and why: exit 3.
func Failed(vi, en string, cause error) error {
	return &ExitError{Status: StatusFailed, Message: withCause(i18n.Text{VI: vi, EN: en}, cause), Cause: cause}
}

// Interrupted is the error of a verb that somebody interrupted.
func Interrupted(cause error) error {
	return &ExitError{Status: StatusFailed, Message: i18n.Text{VI: "đã dừng giữa chừng", EN: "stopped half-way"}, Cause: cause}
}

// ReadError refuses a file that cannot be read, and says why.
func ReadError(file string, cause error) error {
	return &ExitError{Status: StatusBadInput, Message: withCause(i18n.Textf("không đọc được tệp %q", "cannot read file %q", file), cause), Cause: cause}
}

// usageError wraps an error of the command line.
func usageError(err error) error {
	return &ExitError{Status: StatusBadInput, Message: translateUsageError(err), Cause: err}
}

// Failing gives an error of the engine its exit status.
func Failing(err error) error {
	var f *ExitError
	var t interface{ Text() i18n.Text }
	if err == nil || errors.As(err, &f) || !errors.As(err, &t) {
		return err
	}
	text := t.Text()
	var failed *engine.Error
	switch {
	case errors.Is(err, engine.ErrRefused), errors.Is(err, engine.ErrConflict):
		return &ExitError{Status: StatusRejected, Message: instead(text, err), Cause: err}
	case errors.Is(err, engine.ErrCorrupt), errors.Is(err, engine.ErrUnavailable):
		if errors.As(err, &failed) {
			text = withCause(failed.Message, failed.Err)
			if !failed.Hint.IsZero() {
				text = i18n.Textf("%v\n  %v", "%v\n  %v", text, failed.Hint)
			}
		}
		return &ExitError{Status: StatusFailed, Message: text, Cause: err}
	}
	return &ExitError{Status: StatusBadInput, Message: text, Cause: err}
}

// instead adds to a refusal what would be possible.
func instead(text i18n.Text, err error) i18n.Text {
	var r *engine.RefusedError
	if !errors.As(err, &r) {
		return text
	}
	add := func(vi, en string, names []string) i18n.Text {
		list := func(l i18n.Lang) string {
			items := slices.Clone(names)
			for i, name := range names {
				if title := r.Refusal.Titles[name]; !title.IsZero() {
					items[i] += " (" + title.In(l) + ")"
				}
			}
			return strings.Join(items, ", ")
		}
		return i18n.Text{VI: text.VI + "\n  " + vi + ": " + list(i18n.VI), EN: text.EN + "\n  " + en + ": " + list(i18n.EN)}
	}
	switch code := r.Refusal.Code; {
	case code == casefile.CodeNameTheUnit && len(r.Refusal.Names) > 0:
		return add("đơn vị", "units", r.Refusal.Names)
	case code == casefile.CodeNeeds && len(r.Refusal.Names) > 0:
		return add("tên trong lệnh", "as the command calls it", r.Refusal.Names)
	case len(r.Refusal.Allowed) > 0:
		return add("hiện có thể", "possible now", r.Refusal.Allowed)
	}
	return text
}

// PrintError prints what went wrong and returns the exit status.
func (a *App) PrintError(err error) int {
	if err == nil {
		return 0
	}
	status, text := a.describe(err)
	if text != "" {
		fmt.Fprintf(a.Err, "%s: %s\n", a.Name, view.Sanitise(scrubPasswords(text)))
	}
	return status
}

// describe finds the exit status and the words of an error. An error that no
// verb has placed comes from the command line itself.
func (a *App) describe(err error) (int, string) {
	var f *ExitError
	if errors.As(err, &f) {
		return f.Status, f.Message.In(a.Lang)
	}
	var t interface{ Text() i18n.Text }
	if errors.As(err, &t) {
		return StatusBadInput, t.Text().In(a.Lang)
	}
	return StatusBadInput, usageError(err).(*ExitError).Message.In(a.Lang)
}

// Quote shows what somebody typed.
func Quote(s string) string { return strconv.Quote(s) }

var (
	passwordInAddress = regexp.MustCompile(`(?i)(postgres(?:ql)?://[^\s"':/@]*:)[^\s"']*@`)
	passwordInQuery   = regexp.MustCompile(`(?i)(password=)[^\s"'&]+`)
)

// scrubPasswords is a text without the passwords of addresses in it: an address may
// have been typed where none is asked for.
func scrubPasswords(text string) string {
	text = passwordInAddress.ReplaceAllString(text, "${1}"+redacted+"@")
	return passwordInQuery.ReplaceAllString(text, "${1}"+redacted)
}
