package districtconfig

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/storage/kv"
)

// warnOfLockouts adds a warning for each officer who signs in with a password alone, and to whom file gives a post that
// requires a second factor.
func (o *organisations) warnOfLockouts(file *checkedFile) error {
	if file.before == nil {
		return nil
	}

	type credentials struct { // the part of package signin's record that matters here
		Factor []byte `json:"factor"`
	}
	for _, id := range file.Promoted(file.before.File(file.District, nil)) {
		stored, hasPassword, err := kv.Get[credentials](o.ctx, o.service.Store, kv.Credentials, file.District, id)
		if err != nil {
			return errmap.Wrap(err)
		}
		if hasPassword && stored.Factor == nil {
			message := i18n.Rewordable("%v has only a password, which is not enough for the new post, and cannot sign in to that post without a new invitation",
				file.Mention(id))
			file.warnings = append(file.warnings, file.Warning("units", message))
		}
	}
	return nil
}
