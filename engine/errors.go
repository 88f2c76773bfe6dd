package engine

import (
	"errors"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/store"
)

// What can go wrong, as callers tell it apart with errors.Is. Every error of
// this package is one of these and has a Text method in both languages.
var (
	// ErrNotFound: no such district, case or procedure here.
	ErrNotFound = errors.New("not found")
	// ErrConflict: overtaken. Somebody changed the case since the sequence the
	// caller expected, or used the command's id for something else.
	ErrConflict = errors.New("conflict")
	// ErrRefused: the procedure does not allow it; a *RefusedError says why and
	// what would be allowed.
	ErrRefused = errors.New("refused")
	// ErrInvalid: the command, the file or the setting itself is faulty.
	ErrInvalid = errors.New("invalid")
	// ErrCorrupt: what the store holds does not hold together.
	ErrCorrupt = errors.New("corrupt")
	// ErrUnavailable: the store failed or the context ended. After a command the
	// outcome is unknown: send the same command with the same id again.
	ErrUnavailable = errors.New("store unavailable")
)

// Error is an error of this package that is no refusal: its kind, what
// happened, what to do about it, and the cause if there is one.
type Error struct {
	// Kind is one of the errors above, or of a package that stands on this one.
	Kind error
	// Message is what happened, Hint what to do; Hint may be empty.
	Message i18n.Text
	Hint    i18n.Text
	// Err is the cause, or nil.
	Err error
}

// Error says it in English.
func (e *Error) Error() string {
	s := e.Text().EN
	if e.Err != nil && e.Err.Error() != e.Message.EN {
		s += ": " + e.Err.Error()
	}
	return s
}

// Text says it in both languages, without the cause.
func (e *Error) Text() i18n.Text {
	if e.Hint.IsZero() {
		return e.Message
	}
	return i18n.Text{VI: e.Message.VI + "; " + e.Hint.VI, EN: e.Message.EN + "; " + e.Hint.EN}
}

// Unwrap gives the kind and the cause.
func (e *Error) Unwrap() []error {
	if e.Err == nil {
		return []error{e.Kind}
	}
	return []error{e.Kind, e.Err}
}

// RefusedError is an ErrRefused, or, when somebody was faster, an ErrConflict:
// the procedure answered no. Nothing of the command was written; what fell due
// before it was.
type RefusedError struct {
	District string
	Case     string
	// Refusal has the code, the words and the events that would be allowed.
	Refusal *casefile.Refusal
	// Since are the entries after the sequence the caller expected, when that
	// is why: what changed.
	Since []casefile.Entry
}

// Error says it in English, with the case.
func (e *RefusedError) Error() string { return "case " + e.Case + ": " + e.Refusal.Error() }

// Text says it in both languages.
func (e *RefusedError) Text() i18n.Text { return e.Refusal.Text() }

// Unwrap gives the refusal.
func (e *RefusedError) Unwrap() error { return e.Refusal }

// Is makes it an ErrRefused, or an ErrConflict when the caller was overtaken.
func (e *RefusedError) Is(target error) bool {
	if e.Refusal.Code == casefile.CodeStale {
		return target == ErrConflict
	}
	return target == ErrRefused
}

func bilingual(vi, en string) i18n.Text { return i18n.Text{VI: vi, EN: en} }

func newError(kind error, vi, en string) *Error {
	return &Error{Kind: kind, Message: bilingual(vi, en)}
}

func (e *Error) withHint(vi, en string) *Error {
	e.Hint = bilingual(vi, en)
	return e
}

func (e *Error) withCause(err error) *Error {
	e.Err = err
	return e
}

// invalid returns an ErrInvalid with the message of its cause.
func invalid(err error) error {
	return &Error{Kind: ErrInvalid, Message: i18n.ErrorText(err), Err: err}
}

// errNotVirtual refuses an instant on a database whose time is real.
func errNotVirtual() error {
	return newError(ErrInvalid,
		"chỉ cơ sở dữ liệu có đồng hồ ảo mới nhận thời điểm cho trước", "only a database with a virtual clock takes an instant").
		withHint("bỏ thời điểm, hoặc tạo cơ sở dữ liệu với migrate --virtual-clock",
			"leave it out, or make the database with migrate --virtual-clock")
}

// wrap gives an error of the store the kind that callers know it by.
func wrap(err error) error {
	if err == nil {
		return nil
	}
	_, isError := errors.AsType[*Error](err)
	_, isRefusal := errors.AsType[*RefusedError](err)
	skew, isSkew := errors.AsType[*node.SkewError](err)
	switch {
	case isError || isRefusal:
		return err
	case isSkew:
		by := skew.By.Round(time.Millisecond).String()
		return newError(ErrUnavailable,
			"đồng hồ máy này nhanh hơn đồng hồ cơ sở dữ liệu "+by+" (số âm: chậm hơn)",
			"this machine's clock is ahead of the database's by "+by+" (negative: behind)").
			withHint("chỉnh lại đồng hồ của máy sai", "set the wrong one right").withCause(err)
	case errors.Is(err, store.ErrNotFound):
		return newError(ErrNotFound, "không có trong cơ sở dữ liệu này", "not in this database").
			withCause(err)
	case errors.Is(err, store.ErrCorrupt):
		return newError(ErrCorrupt, "dữ liệu lưu không đọc được", "what is stored cannot be read").
			withHint("chạy motcua audit replay", "run motcua audit replay").withCause(err)
	case errors.Is(err, store.ErrFull):
		return newError(ErrConflict, "đã dùng hết số hồ sơ của ngày hôm nay", "today's case numbers are used up").
			withHint("tiếp nhận vào ngày mai", "open the case tomorrow").withCause(err)
	case errors.Is(err, store.ErrNotVirtual):
		return errNotVirtual()
	case errors.Is(err, store.ErrInvalid):
		return newError(ErrInvalid, "cơ sở dữ liệu không nhận", "the store does not take it").
			withCause(err)
	}
	return newError(ErrUnavailable, "cơ sở dữ liệu không trả lời", "the store did not answer").
		withHint("gửi lại đúng lệnh ấy với cùng mã", "send the same command with the same id again").withCause(err)
}

// notFound gives an ErrNotFound better words.
func notFound(err error, says i18n.Text) error {
	if errors.Is(err, ErrNotFound) || errors.Is(err, store.ErrNotFound) {
		return &Error{Kind: ErrNotFound, Message: says}
	}
	return wrap(err)
}

func noCase(district, id string) i18n.Text {
	return bilingual("không có hồ sơ «"+id+"» ở «"+district+"»", "no case «"+id+"» in «"+district+"»")
}

func noDistrict(name string) i18n.Text {
	return bilingual("chưa có địa phương «"+name+"»", "no district «"+name+"»")
}
