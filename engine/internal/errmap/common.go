package errmap

import (
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/match"
	"github.com/motcua/motcua/engine/store"
)

// NoCase returns the ErrNotFound for a case that does not exist, or that the caller may not see.
func NoCase(ref string) *errs.Error {
	return errs.New(errs.ErrNotFound, "no case «%s»", ref).About(errs.NounCase)
}

// DamagedCase returns the ErrCorrupt for damage to one case. number is "" if the message must not name the case.
func DamagedCase(number string, cause error) *errs.Error {
	err := errs.New(errs.ErrCorrupt, "the data of a case is damaged")
	if number != "" {
		err = errs.New(errs.ErrCorrupt, "the data of case %s is damaged", number)
	}
	return err.WithHint("audit the journals to find the damage").About(errs.NounCase).WithCause(cause)
}

// NoDistrict returns the ErrNotFound for a district that was never loaded.
func NoDistrict(name string) *errs.Error {
	return errs.New(errs.ErrNotFound, "no district «%s»", name).About(errs.NounDistrict)
}

// Denied returns the ErrDenied for a missing right. what is the title of that right.
func Denied(what i18n.Text) *errs.Error {
	return errs.New(errs.ErrDenied, "you do not have this permission here: %s", what).
		WithHint("permissions depend on your post; ask an administrator")
}

// NotVirtualError returns the ErrInvalid for a caller who gives a time although the store has a real clock.
func NotVirtualError() error {
	return errs.New(errs.ErrInvalid,
		"a time can be given only if the database has a virtual clock").
		WithHint("leave the time out").WithCause(store.ErrNotVirtual)
}

// MissingError returns the ErrUnavailable for a call that needs districts which do not answer. Its message names
// the first few of them.
func MissingError(districts []string) *errs.Error {
	var names []i18n.Text
	for _, name := range districts[:min(len(districts), match.MaxSuggestions)] {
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

// ImpersonationError returns the ErrDenied for a caller who acts under another person's name.
func ImpersonationError() error {
	return errs.New(errs.ErrDenied, "nobody can act under another person's name")
}
