package districtconfig

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// warnOfLockouts adds a warning for each officer who signs in with a password alone, and to whom file gives a post that
// requires a second factor.
func (o *organisations) warnOfLockouts(file *checkedFile) error {
	logs := o.merging(file.File)
	if logs == nil && file.before != nil {
		logs = append(logs, o.configLog(file.District))
	}
	if o.err != nil {
		return errmap.Wrap(o.err)
	}

	for _, state := range logs {
		for _, id := range file.Promoted(state.Timeline.Latest().File(state.District, nil)) {
			isLockedOut, err := o.hasOnlyPassword(state, id)
			if err != nil {
				return errmap.Wrap(err)
			}
			if isLockedOut {
				message := i18n.Rewordable("%v has only a password, which is not enough for the new post, and cannot sign in to that post without a new invitation",
					file.Mention(id))
				file.warnings = append(file.warnings, file.Warning("units", message))
			}
		}
	}
	return nil
}

// hasOnlyPassword reports whether an officer of the district whose log is state has a password, but no second factor.
func (o *organisations) hasOnlyPassword(state *configlog.State, officer string) (bool, error) {
	type credentials struct { // the part of package signin's record that matters here
		Factor []byte `json:"factor"`
		InheritedPassword
	}
	stored, found, err := kv.Get[credentials](o.ctx, o.service.Store, kv.Credentials, state.District, officer)
	if err != nil || !found {
		return false, err
	}

	if !slices.Contains(state.Timeline.Latest().Continues(), stored.From) {
		return stored.Factor == nil, nil
	}
	former := o.configLog(stored.From)
	if former == nil {
		return false, o.err
	}
	return o.hasOnlyPassword(former, officer)
}
