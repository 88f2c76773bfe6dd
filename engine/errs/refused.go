package errs

import (
	"errors"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// RefusedError reports that the procedure refused a command. The command changed nothing, although a refusal by the
// loop policy is recorded in the journal. Timers that were due before the command have still fired.
type RefusedError struct {
	// District and Case identify the case.
	District string
	Case     string
	// Err is the cause, for [errors.As]. Its type may change, so read Detail and Fields where they suffice.
	Err error
	// Detail is the refusal as a response, in the client's language. If somebody else changed the case first, it
	// has the entries after engine.Command.Base.
	Detail view.RefusalDetail
	// Fields lists every bad input, sorted by key. If there are several, the code is "needs". A single one may have a
	// more specific code, such as "past_date". It is empty if the refusal is about something else.
	Fields []FieldError
}

// FieldError says what is wrong with one key of engine.Command.Input.
type FieldError struct {
	// Field is the key.
	Field string `json:"field"`
	// Code is "missing", "invalid" or "not_accepted".
	Code casefile.Problem `json:"code"`
	// Detail is a sentence that names the input by its title, in the client's language.
	Detail string `json:"detail"`
}

// Error returns the case and the reason in English.
func (e *RefusedError) Error() string { return "case " + e.Case + ": " + e.Err.Error() }

// Text returns the reason in both languages.
func (e *RefusedError) Text() i18n.Text {
	if refusal, ok := errors.AsType[*casefile.Refusal](e.Err); ok {
		return refusal.Text()
	}
	return i18n.Verbatim(e.Detail.Reason)
}

// Unwrap returns Err.
func (e *RefusedError) Unwrap() error { return e.Err }

// Is matches ErrRefused or, if someone else changed the case first, ErrConflict instead.
func (e *RefusedError) Is(target error) bool {
	if e.Detail.Code == casefile.CodeStale {
		return target == ErrConflict
	}
	return target == ErrRefused
}
