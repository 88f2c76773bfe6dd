package districts

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/organisation"
)

// checkMemberRights returns ErrDenied if a valid file changes more of a member than its units and leave, and its
// author does not administer the province. Every form and command that changes a member loads a file, and a scheduled
// file is checked again on its date, so this is the only such check.
func (o *organisations) checkMemberRights(file *checkedFile) error {
	if file.opts.By == configlog.CommandLine || file.opts.isForecast {
		return nil
	}

	home, officer := o.author(file.File, file.opts.By)
	for _, province := range o.provincesConcerned(file.File) {
		if o.administers(home, officer, province) {
			continue
		}

		key, err := o.changeBeyondStaff(file)
		if err := cmp.Or(o.err, err); err != nil { // a right that could not be read is not a missing right
			return errmap.Wrap(err)
		}
		if key != "" {
			title := o.service.DistrictTitle(o.ctx, province)
			return errs.New(errs.ErrDenied, "only an administrator of %v can change the key %s for its members", title, key).
				WithHint("export the file again and change only «units» and «leave», or ask the province's administrator")
		}
	}
	return errmap.Wrap(o.err)
}

// provincesConcerned returns the provinces of which a district of the file's lineage is, or becomes, a member.
func (o *organisations) provincesConcerned(file *organisation.File) (provinces []string) {
	if file.Membership != nil {
		provinces = append(provinces, file.Province)
	}
	for _, district := range append(o.allContinued(file), file.District) {
		if org := o.find(district); org != nil && org.Membership() != nil {
			provinces = append(provinces, org.Province())
		}
	}
	return slices.Compact(provinces)
}

// changeBeyondStaff returns a key that a file changes besides the units and leave of a member, or "" if there is none.
func (o *organisations) changeBeyondStaff(file *checkedFile) (key string, err error) {
	state := o.configLog(file.District)
	if state == nil {
		return "district", nil
	}
	org := state.Timeline.Latest()
	if !slices.Equal(o.allContinued(file.File), org.Continues()) {
		return "continues", nil
	}
	if org.Membership() == nil || file.Membership == nil || file.Province != org.Province() {
		return "province", nil
	}

	// The allowed file is the district as it is, with the author's units and leave, and with what the standard gives.
	allowed := org.File(file.District, nil)
	allowed.Follow(file.Membership)
	o.updateBindings(allowed)
	allowed.Procedures = file.Procedures
	allowed.Continues = file.Continues
	allowed.Units = file.Units
	allowed.Leave = file.Leave
	if changes := organisation.Diff(allowed.Facts(), file.Facts()); len(changes) > 0 {
		return cmp.Or(keysOfFacts[changes[0].Kind], string(changes[0].Kind)), nil
	}
	return changeBeyondFacts(file.File, state)
}

// keysOfFacts has the key in a district file for each kind of fact that is called otherwise.
var keysOfFacts = map[organisation.Kind]string{
	organisation.BindingFact:     "roles",
	organisation.ApplyOnlineFact: "apply_online",
}

// changeBeyondFacts returns a key with which a file changes the title or the calendar in a register, or "".
func changeBeyondFacts(file *organisation.File, state *configlog.State) (key string, err error) {
	kept, err := overridesOf(state)
	if err != nil {
		return "", err
	}

	switch {
	case !cmp.Or(file.Title, i18n.Verbatim(file.District)).Equal(state.Title):
		return "title", nil
	case file.SessionsFrom != 0:
		return "sessions_from", nil
	case !isSameList(file.Sessions, kept.Overrides.Sessions):
		return "sessions", nil
	case !isSameList(file.Closures, kept.Overrides.Closures):
		return "closures", nil
	case !isSameList(file.Worked, kept.Overrides.Worked):
		return "worked", nil
	case !isSameList(file.Announced, kept.Overrides.Announced):
		return "announced", nil
	}
	return "", nil
}

// isSameList reports whether two lists would be recorded alike.
func isSameList[T any](a, b []T) bool {
	return slices.EqualFunc(a, b, func(x, y T) bool { return jsonOf(x) == jsonOf(y) })
}
