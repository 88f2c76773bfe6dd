package engine

import "github.com/motcua/motcua/engine/errs"

// Every error of the engine and its features matches one of these with errors.Is, except a failure of Config.Random
// and an error returned by Command.InTx. To show an error to a person, use errors.As to get the [Error] or
// [RefusedError], and call its Text method.
var (
	ErrNotFound        = errs.ErrNotFound        // there is no such district, case or procedure
	ErrConflict        = errs.ErrConflict        // someone else changed it first, or the command's id is in use
	ErrRefused         = errs.ErrRefused         // the procedure does not allow the command; see [RefusedError]
	ErrUnauthenticated = errs.ErrUnauthenticated // the caller is not known
	ErrDenied          = errs.ErrDenied          // the caller lacks the right
	ErrInvalid         = errs.ErrInvalid         // the command, file or configuration is invalid
	ErrQuota           = errs.ErrQuota           // the caller has too many uploads or drafts
	ErrGone            = errs.ErrGone            // a position in a log was lost in a restore; see [LostError]
	ErrCorrupt         = errs.ErrCorrupt         // the stored data is inconsistent or unreadable
	ErrUnavailable     = errs.ErrUnavailable     // the store failed or the context ended; send the command again with the same id
)

// Error is any error other than a refusal. Get it with errors.As, as an *Error. Its fields are:
//
//	Kind    error     // one of the Err variables, or a kind that a feature defines; errors.Is matches it
//	Message i18n.Text // what happened
//	Hint    i18n.Text // what to do; may be empty
//	Noun    Noun      // the kind of thing that is unknown or must be named, or ""
//	Err     error     // the cause, or nil; errors.Is and errors.As find it
//
// Its method Text returns the message and hint as one i18n.Text, without the cause. Its method Error returns the
// message, hint and cause in English. Neither the message nor the hint names a command, flag or address, because the
// engine does not know which front end called it.
type Error = errs.Error

// RefusedError reports that the procedure refused a command. Get it with errors.As, as a *RefusedError. Its fields are:
//
//	District string             // the district of the case
//	Case     string             // the case
//	Refusal  *casefile.Refusal  // the code, the reason and the events that would be allowed
//	Detail   view.RefusalDetail // the refusal as a response, in the client's language
//
// Its method Text returns the reason as an i18n.Text. It matches [ErrRefused], unless somebody else changed the case
// first. It then matches [ErrConflict], and Detail has the entries after Command.Base.
//
// The command changed nothing, although a refusal by the loop policy is recorded in the journal. Timers that were due
// before the command have still fired.
type RefusedError = errs.RefusedError

// UnreachableError is what a handler or a sender returns, as a pointer, if its destination is temporarily unavailable.
// Its fields are:
//
//	Err        error         // the cause, not nil; its text is stored, so it must hold no personal data
//	RetryAfter time.Duration // the pause that the destination has asked for, or 0
//
// The engine then pauses the whole destination, on every engine of the store, and afterwards tries one message before
// the others. The pause is 5 seconds, and doubles with each further failure up to 10 minutes. RetryAfter lengthens it,
// up to an hour.
type UnreachableError = errs.UnreachableError

// RejectedError is what a handler or a sender returns, as a pointer, if its destination will never accept this message.
// Its fields are:
//
//	Err       error // the cause, not nil; its text is stored, so it must hold no personal data
//	IsAddress bool  // the recipient of a notification does not exist, so no later one goes to that address
//
// The engine keeps the message as a dead letter, shows that on its case, and continues with the next message. A dead
// letter is retried only on request, or when the address changes.
type RejectedError = errs.RejectedError

// Noun is a string that names a kind of thing that people refer to by name; see [Client.Resolve]. A front end can use
// the noun of an [Error] to tell its user where to find the valid names.
type Noun = errs.Noun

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
