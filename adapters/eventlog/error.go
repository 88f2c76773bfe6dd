package eventlog

import (
	"github.com/motcua/motcua/engine/i18n"
)

// Error says where a file is wrong, and what. Line and column count from 1,
// the column in bytes; both are 0 when the file has no lines, as in a broken
// archive.
type Error struct {
	Line, Col int
	text      i18n.Text
	cause     error
}

func (e *Error) Error() string { return e.Text().EN }

// Text is the error in both languages.
func (e *Error) Text() i18n.Text {
	if e.Line == 0 {
		return e.text
	}
	return i18n.Textf("dòng %d, cột %d: %s", "line %d, column %d: %s", e.Line, e.Col, e.text)
}

// Unwrap gives the error of the reader below, if one caused this.
func (e *Error) Unwrap() error { return e.cause }

// at sets the position of the error and returns it.
func (e *Error) at(line, col int) *Error {
	e.Line, e.Col = line, col
	return e
}

// newError makes an Error without a position; the scanner adds it.
func newError(vi, en string, args ...any) *Error { return &Error{text: i18n.Textf(vi, en, args...)} }

// wrapError is fault with the error that caused it.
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
