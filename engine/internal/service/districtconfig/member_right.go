package districtconfig

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
)

// checkMemberRights limits changes to a member district, which takes its settings from its province. It returns
// ErrDenied if the validated district file changes more than units, staff and leave, unless its author administers the
// province. The check does not apply to the operator's command line, or to a preview of a scheduled file (isForecast).
//
// No other code enforces this rule. Every form and command that changes such a district does so by loading a file, and
// a scheduled file is checked again on its date.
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
		if err := cmp.Or(o.err, err); err != nil { // a store error must not be reported as a denial
			return errmap.Wrap(err)
		}
		if key != "" {
			title := o.service.DistrictTitle(o.ctx, province)
			return errs.New(errs.ErrDenied, "only an administrator of %v can change the key %s for its members", title, key).
				WithHint("export the file again and change only “units” and “leave”, or ask the province's administrator")
		}
	}
	return errmap.Wrap(o.err)
}

// provincesConcerned returns the provinces that would be affected by loading a district's configuration file, so that
// the author's rights in those provinces can be checked. They are:
//
//   - the province that the district is a member of now;
//   - the province that it will be a member of after the load;
//   - the provinces whose members are merged into it.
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

// changeBeyondStaff checks whether a district file changes anything besides the YAML keys "units" and "leave". It
// returns the first other key that changes, or "" if there is none. In a district that takes its settings from its
// province, such a change needs the province's administrator.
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

	// Build the file that the author is allowed to load: the current district, with the author's units and leave, and
	// with the province's settings. Any difference from the actual file is a change beyond staff.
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

// keysOfFacts maps a kind of configuration fact to its YAML key in a district file, for use in error messages. Kinds
// that have the same name as their key are omitted.
var keysOfFacts = map[organisation.Kind]string{
	organisation.BindingFact:     "roles",
	organisation.ApplyOnlineFact: "apply_online",
}

// changeBeyondFacts checks whether a district file changes the district's title or calendar settings. It returns the
// YAML key of the first such change, or "" if there is none. The state parameter is the district's current
// configuration log. The caller compares all other settings through [organisation.File.Facts], which omits the title
// and the calendar.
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

// isSameList reports whether a and b have the same elements in the same order, comparing the elements as JSON.
func isSameList[T any](a, b []T) bool {
	return slices.EqualFunc(a, b, func(x, y T) bool { return jsonOf(x) == jsonOf(y) })
}
