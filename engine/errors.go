package engine

import (
	"errors"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
)

// Every error of the engine and its features matches one of these with errors.Is. They are the
// errors of package errs, repeated here so that most programs need only one import.
var (
	ErrNotFound        = errs.ErrNotFound        // there is no such district, case or procedure
	ErrConflict        = errs.ErrConflict        // someone else changed it first, or the command's id is in use
	ErrRefused         = errs.ErrRefused         // the procedure does not allow the command; see [RefusedError]
	ErrUnauthenticated = errs.ErrUnauthenticated // the caller is not known
	ErrDenied          = errs.ErrDenied          // the caller lacks the right
	ErrInvalid         = errs.ErrInvalid         // the command, file or configuration is faulty
	ErrQuota           = errs.ErrQuota           // the caller has too many uploads or drafts
	ErrGone            = errs.ErrGone            // a position in a log was lost in a restore; see [LostError]
	ErrCorrupt         = errs.ErrCorrupt         // the stored data is inconsistent or unreadable
	ErrUnavailable     = errs.ErrUnavailable     // the store failed; send the command again with the same id
)

type (
	// Error is any error other than a refusal. It has a message and a hint in both languages.
	Error = errs.Error
	// RefusedError reports that the procedure refused a command, and what it would allow.
	RefusedError = errs.RefusedError
	// Noun is a kind of thing that people refer to by name; see [Client.Resolve].
	Noun = errs.Noun
)

// The nouns. [Client.Resolve] takes those from NounDistrict to NounFinding. The others occur only in errors.
const (
	NounDistrict  = errs.NounDistrict
	NounUnit      = errs.NounUnit
	NounOfficer   = errs.NounOfficer
	NounProcedure = errs.NounProcedure
	NounState     = errs.NounState
	NounCase      = errs.NounCase
	NounMove      = errs.NounMove
	NounFinding   = errs.NounFinding
	NounClock     = errs.NounClock
	NounDocument  = errs.NounDocument
	NounEntry     = errs.NounEntry
	NounCalendar  = errs.NounCalendar
	NounTime      = errs.NounTime
)

// errNotVirtual rejects a given instant on a store with a real clock.
func errNotVirtual() error {
	return errs.New(ErrInvalid,
		"chỉ cơ sở dữ liệu có đồng hồ ảo mới nhận thời điểm cho trước", "a time can be given only if the database has a virtual clock").
		WithHint("bỏ thời điểm", "leave the time out").WithCause(store.ErrNotVirtual)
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
		return errs.New(ErrUnavailable,
			"đồng hồ máy này nhanh hơn đồng hồ cơ sở dữ liệu "+by+" (số âm: chậm hơn)",
			"this machine's clock is ahead of the database's by "+by+" (behind if negative)").
			WithHint("chỉnh lại đồng hồ của máy sai", "correct the clock that is wrong").WithCause(err)
	case errors.Is(err, store.ErrNotFound):
		return errs.New(ErrNotFound, "không có trong cơ sở dữ liệu này", "not found in this database").
			WithCause(err)
	case errors.Is(err, store.ErrCorrupt):
		return errs.New(ErrCorrupt, "dữ liệu lưu không đọc được", "the stored data cannot be read").
			WithHint("kiểm tra lại nhật ký để tìm chỗ hỏng", "audit the journals to find the damage").WithCause(err)
	case errors.Is(err, store.ErrFull):
		return errs.New(ErrConflict, "đã dùng hết số hồ sơ của ngày hôm nay", "today's case numbers are used up").
			WithHint("tiếp nhận vào ngày mai", "open the case tomorrow").WithCause(err)
	case errors.Is(err, store.ErrNotVirtual):
		return errNotVirtual()
	case errors.Is(err, store.ErrInvalid):
		return errs.New(ErrInvalid, "cơ sở dữ liệu không nhận", "the database rejected the data").
			WithCause(err)
	}
	if missing, _ := node.Missing(err); missing != nil {
		return errMissing(missing).WithCause(err)
	}
	return errs.New(ErrUnavailable, "cơ sở dữ liệu không trả lời", "the database did not respond").
		WithHint("gửi lại đúng lệnh ấy với cùng mã", "send the same command again with the same id").WithCause(err)
}

// notFound is wrap with a specific error for ErrNotFound.
func notFound(err error, specific *Error) error {
	if errors.Is(err, ErrNotFound) || errors.Is(err, store.ErrNotFound) {
		return specific
	}
	return wrap(err)
}
