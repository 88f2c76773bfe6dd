package engine

import "github.com/motcua/motcua/engine/errs"

// Every error of the engine and its features matches one of these with errors.Is. They are the
// errors of package errs, repeated here so that most programs need only one import.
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
