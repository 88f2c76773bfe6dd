// Package errmap converts the errors of the store and the node into those of package errs, which say in Vietnamese
// and English what happened and what to do. Call [Wrap] wherever such an error would otherwise reach a caller.
//
// The package also builds the errors that several packages return, so that each has one wording.
package errmap

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/node/clock"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Wrap converts an error of the store or the node into an [errs.Error]. It returns nil, an *errs.Error and an
// *errs.RefusedError unchanged. An error that it does not recognise becomes an ErrUnavailable.
func Wrap(err error) error {
	if err == nil {
		return nil
	}

	_, isError := errors.AsType[*errs.Error](err)
	_, isRefusal := errors.AsType[*errs.RefusedError](err)
	skew, isSkew := errors.AsType[*clock.SkewError](err)
	untrusted, isUntrusted := errors.AsType[*clock.UntrustedClockError](err)
	damage, isDamage := errors.AsType[*store.CorruptError](err)
	_, isBroken := errors.AsType[*casefile.FoldError](err)

	// Each case gives the caller the kind on which to act, which an error of package errs has already. The clock's
	// errors have cases of their own, or they would be reported as a database that does not respond. A cancelled
	// command may have been stored, so it must be sent again with the same id, which prevents a duplicate.
	switch {
	case isError || isRefusal:
		return err
	case isUntrusted:
		return errUntrustedClock(untrusted)
	case errors.Is(err, configlog.ErrLeft): // a retry cannot help, so the user is sent to the district's new server
		return errLeft(err)
	case isSkew:
		by := skew.By.Round(time.Millisecond).String()
		return errs.New(errs.ErrUnavailable,
			"this machine's clock is ahead of the database's by %s (behind if negative)", by).
			WithHint("correct the clock that is wrong").WithCause(err)
	case errors.Is(err, context.Canceled):
		return errs.New(errs.ErrUnavailable, "the call was cancelled").
			WithHint("if it was a command, send it again with the same id").WithCause(err)
	case errors.Is(err, store.ErrNotFound):
		return errs.New(errs.ErrNotFound, "not found in this database").
			WithCause(err)
	// Damage to one case is told apart from damage elsewhere, such as in a register, so that a caller can deal with
	// that case alone. Its number is left out, because the user's right to learn it is not known here.
	case isDamage && damage.Case != uuid.Nil:
		return DamagedCase("", err)
	case errors.Is(err, store.ErrCorrupt), isBroken: // a journal whose entries do not follow one another is damaged too
		return Unreadable(err)
	case errors.Is(err, store.ErrFull): // a series of case numbers covers one day, so only the next day has more
		return errs.New(errs.ErrConflict, "today's case numbers are used up").
			WithHint("open the case tomorrow").WithCause(err)
	case errors.Is(err, store.ErrNoSpace):
		return errs.New(errs.ErrUnavailable, "the database's disk is full").
			WithHint("tell the operator, and then send the same command again with the same id").WithCause(err)
	case errors.Is(err, store.ErrNewer):
		return errs.New(errs.ErrUnavailable, "a newer motcua has upgraded the database, so this server can save nothing").
			WithHint("tell the operator, and then send the same command again with the same id").WithCause(err)
	case errors.Is(err, store.ErrNotVirtual): // the caller has tried to set the time of a real clock
		return NotVirtualError()
	case errors.Is(err, store.ErrInvalid):
		return errs.New(errs.ErrInvalid, "the database rejected the data").
			WithCause(err)
	}

	// If only some districts have failed, the user is told which, and not that the whole database is down.
	if missing, _ := directory.Missing(err); missing != nil {
		return MissingError(missing).WithCause(err)
	}
	return errs.New(errs.ErrUnavailable, "the database did not respond").
		WithHint("send the same command again with the same id").WithCause(err)
}

// Unreadable converts an error in decoding stored data into an ErrCorrupt, and returns nil unchanged. [Wrap] would take
// a decoder's error for an outage, and advise a retry that cannot help.
func Unreadable(err error) error {
	if err == nil {
		return nil
	}
	return errs.New(errs.ErrCorrupt, "the stored data cannot be read").
		WithHint("audit the journals to find the damage").WithCause(err)
}

// NotFound is [Wrap], except that it returns specific if err says that something was not found.
func NotFound(err error, specific *errs.Error) error {
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrNotFound) {
		return specific
	}
	return Wrap(err)
}

// WrapFileError turns an error about the content of procedure or district files into an ErrInvalid. It passes any
// other error to [Wrap].
func WrapFileError(err error) error {
	// The faults of a file are written for its author, and so are translatable.
	_, isTranslatable := errors.AsType[i18n.Error](err)
	if !isTranslatable || errors.Is(err, store.ErrUnavailable) {
		return Wrap(err)
	}
	return errs.Invalid(err)
}

// errUntrustedClock returns the error for a change while the clock is untrusted.
func errUntrustedClock(untrusted *clock.UntrustedClockError) *errs.Error {
	times := view.UntrustedClock{Seen: untrusted.Seen, Trusted: untrusted.Trusted, Zone: untrusted.Zone}
	return &errs.Error{
		Kind:    errs.ErrUnavailable,
		Noun:    errs.NounTime,
		Message: times.Caveat(),
		Hint:    i18n.T("correct the system clock or, if it is right, ask an administrator to confirm the date and time"),
		Err:     errors.New("a program confirms them with ConfirmClock of package admin"),
	}
}

// errLeft returns the error for a change in a district that has moved to another database.
func errLeft(err error) *errs.Error {
	return errs.New(errs.ErrConflict, "the district has been relocated to another database, and is read-only here").
		WithHint("use the district's new server; if this is the relocation file, restore it before you use it").WithCause(err)
}

// AsInvalid changes the kind of the ErrNotFound for an unknown name to ErrInvalid, in place, and returns err. Use
// it when the name is a filter or an argument, and not the thing that was asked for. An unknown district stays an
// ErrNotFound.
func AsInvalid(err error) error {
	unknown, ok := errors.AsType[*errs.Error](err)
	if ok && errors.Is(unknown.Kind, errs.ErrNotFound) && unknown.Noun != errs.NounDistrict {
		unknown.Kind = errs.ErrInvalid
	}
	return err
}
