package errs

import (
	"errors"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// RefusedError reports that a case's procedure does not allow a command.
//
// The command has no effect, but the case's journal may still have grown, for two reasons. Timers that were already due
// fire before a command is checked. And if the command was refused because the case has been sent back and forth too
// often, the journal records the attempt.
type RefusedError struct {
	// District and Case identify the case.
	District string
	Case     string
	// Ref is the case as the caller named it: its key, number or ID. It is "" if the command would have opened a case
	// without a key.
	Ref string
	// Err is the underlying error, for [errors.As]. Its type may change between releases, so prefer Detail and Fields.
	Err error
	// Detail describes the refusal for display, in the client's language. If the command was refused because somebody
	// else changed the case first, Detail includes the entries made since engine.Command.IfMatch.
	Detail view.RefusalDetail
	// Fields lists every bad input of the command, sorted by key. It is empty if the refusal is not about the inputs.
	// With several bad inputs, Detail.Code is the general code "needs". With only one, the code may be more specific,
	// such as "past_date".
	Fields []FieldError
}

// FieldError says what is wrong with one input of a refused command.
type FieldError struct {
	// Field is the key of the input in engine.Command.Input.
	Field string `json:"field"`
	// Code is "missing", "invalid" or "not_accepted".
	Code Problem `json:"code"`
	// Detail describes the problem in a sentence, in the client's language. It refers to the input by its display
	// title.
	Detail string `json:"detail"`
}

// Error returns Ref and the reason for the refusal, in English.
func (e *RefusedError) Error() string {
	if e.Ref == "" {
		return e.Err.Error()
	}
	return "case " + e.Ref + ": " + e.Err.Error()
}

// Text returns the reason for the refusal, in Vietnamese and English.
func (e *RefusedError) Text() i18n.Text {
	if refusal, ok := errors.AsType[*casefile.Refusal](e.Err); ok {
		return refusal.Text()
	}
	return i18n.Verbatim(e.Detail.Reason)
}

// Unwrap returns Err.
func (e *RefusedError) Unwrap() error { return e.Err }

// Is makes errors.Is match [ErrRefused]. If the command was refused because somebody else changed the case first, it
// matches [ErrConflict] instead.
func (e *RefusedError) Is(target error) bool {
	if e.Detail.Code == CodeStale {
		return target == ErrConflict
	}
	return target == ErrRefused
}
