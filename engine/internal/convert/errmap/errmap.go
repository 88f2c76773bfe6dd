// Package errmap converts low-level errors, such as those of the store, into the user-facing errors of package errs,
// which say in Vietnamese and English what happened and what to do. The packages that implement the engine's API call
// [Wrap] wherever a low-level error would otherwise reach their caller.
//
// The package also has constructors for errors that several packages return, so that the wording is the same
// everywhere.
package errmap

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/runtime/clock"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Wrap converts a low-level error, such as a store error, into a user-facing [errs.Error]. It returns err unchanged if
// err is nil, or is or wraps an *errs.Error or an *errs.RefusedError. An unrecognised error becomes an ErrUnavailable.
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

	// Clock errors need their own cases, or they would be reported as an unresponsive database.
	//
	// Several hints say to send the command again with the same ID. The command may already have been stored, and the
	// ID then prevents a duplicate.
	switch {
	case isError || isRefusal:
		return err
	case isUntrusted:
		return errUntrustedClock(untrusted)
	case errors.Is(err, configlog.ErrLeft): // a retry cannot help, so send the user to the district's new server
		return errLeft(err)
	case isSkew:
		by := skew.By.Round(time.Millisecond).String()
		return errs.New(errs.ErrUnavailable,
			"this machine's clock is ahead of the database's by %s (behind if negative)", by).
			WithHint("check both clocks, and correct the one that is wrong").WithCause(err)
	case errors.Is(err, context.Canceled):
		return errs.New(errs.ErrUnavailable, "the call was cancelled").
			WithHint("if it was a command, send it again with the same id").WithCause(err)
	case errors.Is(err, store.ErrNotFound):
		return errs.New(errs.ErrNotFound, "the requested item was not found in this database").
			WithCause(err)
	// Distinguish damage to one case from other damage, such as in a configuration log, so that a caller can handle
	// that case alone. Omit the case number, because the user may not be allowed to know it.
	case isDamage && damage.Case != uuid.Nil:
		return DamagedCase("", err)
	case errors.Is(err, store.ErrCorrupt), isBroken: // isBroken means that a journal's entries are inconsistent
		return Unreadable(err)
	case errors.Is(err, store.ErrFull): // case numbers are allocated per day
		return errs.New(errs.ErrConflict, "today's case numbers are used up").
			WithHint("open the case tomorrow").WithCause(err)
	case errors.Is(err, store.ErrNoSpace):
		return errs.New(errs.ErrUnavailable, "the database's disk is full").
			WithHint("tell the operator, and then send the same command again with the same id").WithCause(err)
	case errors.Is(err, store.ErrNewer):
		return errs.New(errs.ErrUnavailable, "a newer motcua has upgraded the database, so this server can save nothing").
			WithHint("tell the operator, and then send the same command again with the same id").WithCause(err)
	case errors.Is(err, store.ErrNotVirtual): // the caller tried to set the time of a real clock
		return NotVirtualError()
	case errors.Is(err, store.ErrInvalid):
		return errs.New(errs.ErrInvalid, "the database rejected the data").
			WithCause(err)
	}

	// If only some districts have failed, name them instead of reporting that the whole database is down.
	if missing, _ := directory.Missing(err); missing != nil {
		return MissingError(missing).WithCause(err)
	}
	return errs.New(errs.ErrUnavailable, "the database did not respond").
		WithHint("send the same command again with the same id").WithCause(err)
}

// Unreadable converts an error from decoding stored data into an ErrCorrupt. It returns nil if err is nil. Use it
// instead of [Wrap] for such errors, because Wrap would mistake them for an outage and advise a useless retry.
func Unreadable(err error) error {
	if err == nil {
		return nil
	}
	return errs.New(errs.ErrCorrupt, "the stored data cannot be read").
		WithHint("audit the journals to find the damage").WithCause(err)
}

// NotFound replaces a generic "not found" error with a more specific one, such as [NoCase]. Any other error is passed
// to [Wrap].
func NotFound(err error, specific *errs.Error) error {
	if errors.Is(err, errs.ErrNotFound) || errors.Is(err, store.ErrNotFound) {
		return specific
	}
	return Wrap(err)
}

// WrapFileError converts an error from processing a procedure file or a district's configuration file. An error about
// the file's content becomes an ErrInvalid. Any other error is passed to [Wrap].
func WrapFileError(err error) error {
	// Errors about a file's content are written for its author, so they can be recognised by being translatable.
	_, isTranslatable := errors.AsType[i18n.Error](err)
	if !isTranslatable || errors.Is(err, store.ErrUnavailable) {
		return Wrap(err)
	}
	return errs.Invalid(err)
}

// errUntrustedClock returns the error for a write that is refused because the engine suspects that the system clock is
// wrong.
func errUntrustedClock(untrusted *clock.UntrustedClockError) *errs.Error {
	times := view.UntrustedClock{Seen: untrusted.Seen, Trusted: untrusted.Trusted, Zone: untrusted.Zone}
	return &errs.Error{
		Kind:    errs.ErrUnavailable,
		Noun:    errs.NounTime,
		Message: times.Caveat(),
		Hint:    i18n.T("correct the server's clock; if the clock is already right, ask an administrator to confirm the date and time"),
		Err:     errors.New("a program confirms them with ConfirmClock of package admin"),
	}
}

// errLeft returns the error for a write to a district that has been relocated to another database.
func errLeft(err error) *errs.Error {
	return errs.New(errs.ErrConflict, "the district has been relocated to another database, and is read-only here").
		WithHint("use the district's new server; if this database is the copy that was made for the relocation, restore it as you would a backup").WithCause(err)
}

// AsInvalid changes the kind of an ErrNotFound to ErrInvalid, in place, and returns err. Other errors are unchanged.
// Use it when the unknown name is only an argument, such as the unit by which a list is filtered, and not the thing
// being requested. An unknown district always stays an ErrNotFound.
func AsInvalid(err error) error {
	unknown, ok := errors.AsType[*errs.Error](err)
	if ok && errors.Is(unknown.Kind, errs.ErrNotFound) && unknown.Noun != errs.NounDistrict {
		unknown.Kind = errs.ErrInvalid
	}
	return err
}
