package eventlog

import (
	"github.com/motcua/motcua/engine/i18n"
)

// Error describes what is wrong with a file, and where. Line and Col count from 1, Col
// in bytes. Both are 0 if there is no position, as in a damaged archive.
type Error struct {
	Line, Col int
	text      i18n.Text
	cause     error
}

func (e *Error) Error() string { return e.Text().EN }

// Text returns the message in both languages.
func (e *Error) Text() i18n.Text {
	if e.Line == 0 {
		return e.text
	}
	return i18n.Textf("dòng %d, cột %d: %s", "line %d, column %d: %s", e.Line, e.Col, e.text)
}

// Unwrap returns the underlying error, if any.
func (e *Error) Unwrap() error { return e.cause }

// at sets the position of the error and returns it.
func (e *Error) at(line, col int) *Error {
	e.Line, e.Col = line, col
	return e
}

// newError returns an Error without a position.
func newError(vi, en string, args ...any) *Error { return &Error{text: i18n.Textf(vi, en, args...)} }

// wrapError returns an Error without a position that wraps cause.
func wrapError(cause error, vi, en string) *Error {
	return &Error{text: i18n.Textf(vi+": %s", en+": %s", cause), cause: cause}
}

// Errors that several formats share. Each call returns a new one, because the caller sets
// its position.

func errNotUTF8() *Error { return newError("chữ không theo UTF-8", "text that is not UTF-8") }

func errRead(cause error) *Error {
	return wrapError(cause, "không đọc tiếp được", "cannot read on")
}

func errTraceTooLong(limit int) *Error {
	return newError("một hồ sơ dài quá %d byte", "one trace is longer than %d bytes", limit)
}

func errLogTooLarge(limit int64) *Error {
	return newError("nhật ký cần giữ hơn %d byte trong bộ nhớ", "the log needs more than %d bytes to be held in memory", limit)
}
