package districtconfig

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// checkCentralKeys stops a local administrator from giving their own district extra privileges through these keys of a
// district file:
//
//   - "wards", which makes the district a province;
//   - "province", which decides whose requests the district accepts;
//   - "classes", which can give the district longer time limits.
//
// It returns ErrDenied if the file adds or removes "wards". Unless the district is a member of a province, it also
// refuses a change to the other two keys. The operator and administrators of all districts are not restricted.
func (o *organisations) checkCentralKeys(file *checkedFile) error {
	// IsAlone is set only if the author is a local administrator. A file that was scheduled for a later date
	// (plannedFor) passed this check when it was scheduled, and only the changes that were checked then are applied.
	if !file.opts.IsAlone || file.opts.plannedFor != 0 {
		return nil
	}

	// A province's administrator can create districts, so a district must not turn itself into a province.
	wasProvince := file.before != nil && file.before.Wards() != nil
	if isProvince := file.Wards != nil; isProvince != wasProvince {
		return errCentralKey("wards")
	}

	// For a member of a province, the province's administrator decides the other two keys. checkMemberRights enforces
	// that.
	isLeaving := file.Province == "" && file.before != nil && file.before.Membership() != nil
	if file.Membership != nil || isLeaving {
		return nil
	}

	// A merger also applies the file to the merged districts, so it must not change their keys either.
	for _, district := range append([]string{file.District}, file.Continues...) {
		before := cmp.Or(o.find(district), new(organisation.View)) // a new district starts with both keys empty
		if o.err != nil {
			return errmap.Wrap(o.err)
		}
		if err := checkKeepsCentralKeys(file.File, before); err != nil {
			return err
		}
	}
	return nil
}

// checkKeepsCentralKeys compares a district file with the district's current organisation. It returns ErrDenied if the
// file changes the district's province or its classes (categories such as "remote"). It is called when the file's
// author is only a local administrator, who may not change either.
func checkKeepsCentralKeys(file *organisation.File, before *organisation.View) error {
	switch {
	case file.Province != before.Province(): // districts of one province accept each other's requests
		return errCentralKey("province")
	case !slices.Equal(slices.Compact(slices.Sorted(slices.Values(file.Classes))), before.Classes()):
		return errCentralKey("classes") // a class may have longer time limits
	default:
		return nil
	}
}

// errCentralKey returns the error for a district file in which a local administrator changes a key that they may not
// change.
//
// Unlike most messages, this one does not put the key in quotation marks. The HTTP API hides quoted text that also
// occurs in the request, and would hide the key.
func errCentralKey(key string) error {
	return errs.New(errs.ErrDenied,
		"only an administrator of all districts or the operator can set or change the key %s in a district file", key).
		WithHint("leave the key unchanged, or ask the operator or an administrator of all districts to load the file")
}
