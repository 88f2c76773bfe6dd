package engine

import "github.com/motcua/motcua/engine/errs"

// Every error of the engine and its features matches one of these with errors.Is, except a failure of Config.Random
// and an error returned by Command.InTx. To show an error to a person, use errors.As to get the [errs.Error] or
// [errs.RefusedError], and choose a language from its Text, as in refused.Text().In("en").
var (
	ErrNotFound        = errs.ErrNotFound        // there is no such district, case or procedure
	ErrConflict        = errs.ErrConflict        // someone else changed it first, or the command's id is in use
	ErrRefused         = errs.ErrRefused         // the procedure does not allow the command; see [errs.RefusedError]
	ErrUnauthenticated = errs.ErrUnauthenticated // there is no identity, or the credential is not valid
	ErrDenied          = errs.ErrDenied          // the caller lacks the right
	ErrInvalid         = errs.ErrInvalid         // the command, file or configuration is invalid
	ErrQuota           = errs.ErrQuota           // the caller has too many uploads or drafts
	ErrGone            = errs.ErrGone            // a position in a log was lost in a restore; see [LostError]
	ErrCorrupt         = errs.ErrCorrupt         // the stored data is inconsistent or unreadable
	ErrUnavailable     = errs.ErrUnavailable     // the store failed or the context ended; retry with the same id
)
