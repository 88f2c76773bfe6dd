package engine

import (
	"errors"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// The errors of this package match one of these with errors.Is, and have a Text method that
// returns the message in both languages. Only a failure of Config.Random is a plain error.
var (
	// ErrNotFound means that there is no such district, case or procedure.
	ErrNotFound = errors.New("not found")
	// ErrConflict means that someone else changed the case after Command.Expect, or that the
	// command's id was used for another command.
	ErrConflict = errors.New("conflict")
	// ErrRefused means that the procedure does not allow the command. A *RefusedError says
	// why, and what would be allowed.
	ErrRefused = errors.New("refused")
	// ErrUnauthenticated means that the caller is not known: the Identity is zero, or a
	// credential was never issued, has expired, was revoked, or belongs to someone who left.
	ErrUnauthenticated = errors.New("unknown identity")
	// ErrDenied means that the officer is known but lacks the right.
	ErrDenied = errors.New("denied")
	// ErrInvalid means that the command, file or configuration itself is faulty.
	ErrInvalid = errors.New("invalid")
	// ErrQuota means that the officer has as many uploads or drafts as one person may have.
	ErrQuota = errors.New("quota exceeded")
	// ErrGone means that a position in a log belongs to a history that is lost. The error wraps a
	// *LostError.
	ErrGone = errors.New("lost history")
	// ErrCorrupt means that the stored data is inconsistent or unreadable.
	ErrCorrupt = errors.New("corrupt")
	// ErrUnavailable means that the store failed or the context ended. The outcome of a
	// command is then unknown: send it again with the same id.
	ErrUnavailable = errors.New("store unavailable")
)

// Error is any error of this package other than a refusal.
type Error struct {
	// Kind is one of the errors above, or one that a package built on this one defines.
	Kind error
	// Message says what happened. Hint says what to do, and may be empty. Neither names a
	// command, flag or address, because the engine does not know through which door it is asked.
	Message i18n.Text
	Hint    i18n.Text
	// Noun is the kind of thing that is unknown or must be named, or "". A door can tell from
	// it where its user finds the names.
	Noun Noun
	// Err is the cause, or nil.
	Err error
}

// Error returns the message, hint and cause in English.
func (e *Error) Error() string {
	s := e.Text().EN
	if e.Err != nil && e.Err.Error() != e.Message.EN {
		s += ": " + e.Err.Error()
	}
	return s
}

// Text returns the message and hint in both languages, without the cause.
func (e *Error) Text() i18n.Text {
	if e.Hint.IsZero() {
		return e.Message
	}
	return i18n.Text{VI: e.Message.VI + "; " + e.Hint.VI, EN: e.Message.EN + "; " + e.Hint.EN}
}

// Unwrap returns the kind and the cause.
func (e *Error) Unwrap() []error {
	if e.Err == nil {
		return []error{e.Kind}
	}
	return []error{e.Kind, e.Err}
}

// RefusedError reports that the procedure refused a command. The command changed nothing,
// though a refusal by the loop policy is journalled. Whatever fell due before it was committed.
type RefusedError struct {
	District string
	Case     string
	// Refusal has the code, the reason and the events that would be allowed.
	Refusal *casefile.Refusal
	// Detail is the refusal as a document, in the client's language. If the command was
	// overtaken, it has the entries after Command.Expect.
	Detail view.RefusalDetail
}

// Error returns the case and the reason in English.
func (e *RefusedError) Error() string { return "case " + e.Case + ": " + e.Refusal.Error() }

// Text returns the reason in both languages.
func (e *RefusedError) Text() i18n.Text { return e.Refusal.Text() }

// Unwrap returns the refusal.
func (e *RefusedError) Unwrap() error { return e.Refusal }

// Is matches ErrConflict if someone else changed the case first, and ErrRefused otherwise.
func (e *RefusedError) Is(target error) bool {
	if e.Refusal.Code == casefile.CodeStale {
		return target == ErrConflict
	}
	return target == ErrRefused
}

func newError(kind error, vi, en string) *Error {
	return &Error{Kind: kind, Message: i18n.T(vi, en)}
}

func (e *Error) withHint(vi, en string) *Error {
	e.Hint = i18n.T(vi, en)
	return e
}

func (e *Error) about(noun Noun) *Error {
	e.Noun = noun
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

// errNotVirtual rejects a given instant on a store with a real clock.
func errNotVirtual() error {
	return newError(ErrInvalid,
		"chỉ cơ sở dữ liệu có đồng hồ ảo mới nhận thời điểm cho trước", "a time can be given only if the database has a virtual clock").
		withHint("bỏ thời điểm", "leave the time out").withCause(store.ErrNotVirtual)
}

// wrap converts an error of the store or the node into an *Error.
func wrap(err error) error {
	if err == nil {
		return nil
	}
	_, isError := errors.AsType[*Error](err)
	_, isRefusal := errors.AsType[*RefusedError](err)
	skew, isSkew := errors.AsType[*node.SkewError](err)
	hold, isHeld := errors.AsType[*node.HoldError](err)
	switch {
	case isError || isRefusal:
		return err
	case isHeld:
		return errHeld(hold)
	case errors.Is(err, register.ErrLeft):
		return errLeft(err)
	case isSkew:
		by := skew.By.Round(time.Millisecond).String()
		return newError(ErrUnavailable,
			"đồng hồ máy này nhanh hơn đồng hồ cơ sở dữ liệu "+by+" (số âm: chậm hơn)",
			"this machine's clock is ahead of the database's by "+by+" (behind if negative)").
			withHint("chỉnh lại đồng hồ của máy sai", "correct the clock that is wrong").withCause(err)
	case errors.Is(err, store.ErrNotFound):
		return newError(ErrNotFound, "không có trong cơ sở dữ liệu này", "not found in this database").
			withCause(err)
	case errors.Is(err, store.ErrCorrupt):
		return newError(ErrCorrupt, "dữ liệu lưu không đọc được", "the stored data cannot be read").
			withHint("kiểm tra lại nhật ký để tìm chỗ hỏng", "audit the journals to find the damage").withCause(err)
	case errors.Is(err, store.ErrFull):
		return newError(ErrConflict, "đã dùng hết số hồ sơ của ngày hôm nay", "today's case numbers are used up").
			withHint("tiếp nhận vào ngày mai", "open the case tomorrow").withCause(err)
	case errors.Is(err, store.ErrNotVirtual):
		return errNotVirtual()
	case errors.Is(err, store.ErrInvalid):
		return newError(ErrInvalid, "cơ sở dữ liệu không nhận", "the database rejected the data").
			withCause(err)
	}
	if missing, _ := node.Missing(err); missing != nil {
		return errMissing(missing).withCause(err)
	}
	return newError(ErrUnavailable, "cơ sở dữ liệu không trả lời", "the database did not respond").
		withHint("gửi lại đúng lệnh ấy với cùng mã", "send the same command again with the same id").withCause(err)
}

// notFound is wrap with a specific error for ErrNotFound.
func notFound(err error, specific *Error) error {
	if errors.Is(err, ErrNotFound) || errors.Is(err, store.ErrNotFound) {
		return specific
	}
	return wrap(err)
}

func noCase(ref string) *Error {
	return newError(ErrNotFound, "không có hồ sơ «"+ref+"»", "no case «"+ref+"»").about(NounCase)
}

func noDistrict(name string) *Error {
	return newError(ErrNotFound, "chưa có địa phương «"+name+"»", "no district «"+name+"»").about(NounDistrict)
}
