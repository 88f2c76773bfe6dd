package districts

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
)

// checkCentralKeys returns ErrDenied if a file changes a key that only a central administrator or the operator may
// change, and its author is neither. Such a key gives a district something that it must not take for itself.
func (o *organisations) checkCentralKeys(file *checkedFile) error {
	// A scheduled file was checked when it was scheduled, and only the changes that it made then are applied.
	if !file.opts.IsAlone || file.opts.plannedFor != 0 {
		return nil
	}

	// The administrator of a province can create districts, so no district makes itself one.
	wasProvince := file.before != nil && file.before.Wards() != nil
	if isProvince := file.Wards != nil; isProvince != wasProvince {
		return errCentralKey("wards")
	}

	// A province decides who its members are, and their classes; see checkMemberRights.
	isLeaving := file.Province == "" && file.before != nil && file.before.Membership() != nil
	if file.Membership != nil || isLeaving {
		return nil
	}

	// A merger gives the file's keys to the districts that it continues, so it must not change theirs either.
	for _, district := range append([]string{file.District}, file.Continues...) {
		before := cmp.Or(o.find(district), new(organisation.View)) // a new district has had no key set
		if o.err != nil {
			return errmap.Wrap(o.err)
		}
		if err := checkKeepsCentralKeys(file.File, before); err != nil {
			return err
		}
	}
	return nil
}

// checkKeepsCentralKeys returns ErrDenied if a file has another province or other classes than an organisation.
func checkKeepsCentralKeys(file *organisation.File, before *organisation.View) error {
	switch {
	case file.Province != before.Province(): // the districts of a province consent to each other's requests
		return errCentralKey("province")
	case !slices.Equal(slices.Compact(slices.Sorted(slices.Values(file.Classes))), before.Classes()):
		return errCentralKey("classes") // a class may have longer time limits
	default:
		return nil
	}
}

// errCentralKey returns the error for a change to a key that the author of the file may not make.
// The key is not in quotation marks, because the HTTP API hides whatever a message quotes from the caller's input.
func errCentralKey(key string) error {
	return errs.New(errs.ErrDenied,
		"only an administrator of all districts or the operator can set or change the key %s in a district file", key).
		WithHint("leave it as it is, or ask one of them to load the file")
}
