package errmap

import (
	"errors"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/store"
)

// NoCase returns the ErrNotFound for a case that does not exist, or that the caller may not see.
func NoCase(ref string) *errs.Error {
	return errs.New(errs.ErrNotFound, "no case “%s”", ref).About(errs.NounCase)
}

// CiteCase makes err, if it is a refusal, cite its case as ref, the name that the caller used. It returns err.
func CiteCase(err error, ref string) error {
	if refused, isRefusal := errors.AsType[*errs.RefusedError](err); isRefusal {
		refused.Ref = ref
	}
	return err
}

// DamagedCase returns the ErrCorrupt for a case whose stored data is damaged. The message includes the case number,
// unless number is "". Pass "" if the user may not be allowed to know the number.
func DamagedCase(number string, cause error) *errs.Error {
	err := errs.New(errs.ErrCorrupt, "the data of a case is damaged")
	if number != "" {
		err = errs.New(errs.ErrCorrupt, "the data of case %s is damaged", number)
	}
	return err.WithHint("audit the journals to find the damage").About(errs.NounCase).WithCause(cause)
}

// NoDistrict returns the ErrNotFound for a district that does not exist.
func NoDistrict(name string) *errs.Error {
	return errs.New(errs.ErrNotFound, "no district “%s”", name).About(errs.NounDistrict)
}

// Denied returns the ErrDenied for a user who lacks the access right with the given title.
func Denied(right i18n.Text) *errs.Error {
	return errs.New(errs.ErrDenied, "you do not have this permission here: %s", right).
		WithHint("permissions depend on your post; ask an administrator")
}

// NotVirtualError returns the ErrInvalid for a caller who specifies the time of an operation although the store uses
// the real clock. Only a store with a virtual clock allows that.
func NotVirtualError() error {
	return errs.New(errs.ErrInvalid,
		"you can set the time of a command only in a database that runs on simulated time (a virtual clock)").
		WithHint("leave the time out").WithCause(store.ErrNotVirtual)
}

// MissingError returns the ErrUnavailable for a call that failed because the given districts cannot be read at present.
// The message names only the first few districts.
func MissingError(districts []string) *errs.Error {
	var names []i18n.Text
	for _, name := range districts[:min(len(districts), namematch.MaxSuggestions)] {
		names = append(names, i18n.Verbatim(name))
	}
	if len(districts) > len(names) {
		names = append(names, i18n.Verbatim("…"))
	}

	return &errs.Error{
		Kind:    errs.ErrUnavailable,
		Message: i18n.T("the data of %v cannot be read right now", i18n.Join(names, ", ")),
		Hint:    i18n.T("try again later, or name another district"),
	}
}

// ImpersonationError returns the ErrDenied for a caller who tries to act under another person's name.
func ImpersonationError() error {
	return errs.New(errs.ErrDenied, "nobody can act under another person's name")
}
