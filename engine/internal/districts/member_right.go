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

// checkMemberRights limits what a member of a province can change by itself. It returns ErrDenied if a validated
// district file changes anything other than the member's units (with their staff) and staff leave, unless the author
// administers the province. It does not restrict the operator's command line, or a preview of a scheduled file
// (isForecast).
//
// No other code enforces this rule. Every form and command that changes a member does so by loading a file, and a
// scheduled file is checked again on its date.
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
				WithHint("export the file again and change only «units» and «leave», or ask the province's administrator")
		}
	}
	return errmap.Wrap(o.err)
}

// provincesConcerned returns the provinces whose administrators may have to approve a district file, because the file
// changes one of their member districts. These are the district's current province, its province after the load, and
// the provinces of any districts merged into it. A province counts only if the district is its member, and so follows
// its shared configuration.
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

// changeBeyondStaff returns the first YAML key, other than "units" and "leave", whose value a district file changes. It
// returns "" if there is none. A member of a province may change only those two keys without the province's
// administrator.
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

// changeBeyondFacts returns the YAML key of the first title or calendar setting that a district file changes, or "" if
// there is none. The state parameter is the district's current configuration log. The caller compares all other
// settings through [organisation.File.Facts], which leaves these out.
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
