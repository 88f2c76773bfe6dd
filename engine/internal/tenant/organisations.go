package tenant

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/view"
)

// organisations looks up the current organisations of districts during one operation, such as loading a district
// file. It keeps the store's error in err, because find is also a callback that cannot return one.
type organisations struct {
	registry *Registry
	ctx      context.Context
	err      error

	// These fields are read on first use.
	withdrawn Withdrawals
	published map[string][]int
	lineages  []*register.Outline
}

// find returns the current organisation of a district, or nil if the district is unknown or cannot be read.
func (o *organisations) find(district string) *organisation.View {
	state, err := o.registry.Node.Districts.Refresh(o.ctx, district)
	if errors.Is(err, node.ErrNoDistrict) {
		return nil
	}
	if err != nil {
		o.err = err
		return nil
	}
	return state.Timeline.Latest()
}

// serves reports whether an officer has a role in a district or heads one of its units.
// "district:officer" is looked up in that district.
func (o *organisations) serves(district, officer string) bool {
	if owner, id, foreign := strings.Cut(officer, ":"); foreign {
		district, officer = owner, id
	}
	org := o.find(district)
	return org != nil && org.IsServing(officer)
}

// maySign reports whether an officer can be the author of a file. The officer must serve before the file is loaded,
// unless it is the first file of its lineage.
func (o *organisations) maySign(file *organisation.File, officer string) bool {
	continued := o.allContinued(file)
	if len(continued) == 0 && o.find(file.District) == nil && file.HasOfficer(officer) {
		return true
	}
	return o.serves(file.District, officer) ||
		file.HasOfficer(officer) && slices.ContainsFunc(continued, func(log string) bool { return o.serves(log, officer) })
}

// allContinued returns the sorted districts that a file's district continues: those that
// the file names, those recorded before, and those that they continue.
func (o *organisations) allContinued(file *organisation.File) []string {
	var all []string
	todo := slices.Clone(file.Continues)
	if current := o.find(file.District); current != nil {
		todo = append(todo, current.Continues()...)
	}
	for len(todo) > 0 {
		name := todo[0]
		todo = todo[1:]
		if slices.Contains(all, name) || name == file.District {
			continue
		}
		all = append(all, name)
		if org := o.find(name); org != nil {
			todo = append(todo, org.Continues()...)
		}
	}
	slices.Sort(all)
	return all
}

// withNames is find with the display names of the district's officers.
func (o *organisations) withNames(district string) (*organisation.View, map[string]organisation.Person) {
	org := o.find(district)
	if org == nil {
		return nil, nil
	}
	names, err := o.registry.DisplayNames(o.ctx, district)
	if err != nil {
		o.err = err
		return org, nil
	}
	return org, names.Officers
}

// olderVersions returns the published versions that a file does not run, of the procedures that its lineage runs
// now or will run. Open cases may be pinned to these versions, and need their roles.
func (o *organisations) olderVersions(file *organisation.File) (list []*procedure.Machine, err error) {
	versions := map[string]int{} // 0 for a procedure that the file drops
	for _, log := range append(o.allContinued(file), file.District) {
		if org := o.find(log); org != nil {
			for _, p := range org.Procedures() {
				versions[p] = 0
			}
		}
	}
	if len(versions) == 0 {
		return nil, o.err // the lineage has no cases yet
	}
	for _, p := range file.Procedures {
		versions[p.Name] = p.Version
	}
	all, err := o.registry.Node.Machines.List(o.ctx)
	for _, p := range all {
		if version, isOwn := versions[p.Name]; isOwn && version != p.Version {
			m, err := o.registry.Node.Machines.Get(o.ctx, p.Identity)
			if err != nil {
				return nil, err
			}
			list = append(list, m)
		}
	}
	return list, errors.Join(err, o.err)
}

// strandedCaseWarnings warns of open cases that nobody can continue once a file is recorded, because their
// procedure was dropped or their version has a role that nobody has any more. For a confidential procedure it does
// not reveal whether there are such cases, and warns only at the time when the role is lost.
func (o *organisations) strandedCaseWarnings(name string, file *organisation.File, older []*procedure.Machine) (source.Faults, error) {
	org, err := (*organisation.Timeline)(nil).Preview(file)
	if err != nil {
		return nil, errs.Invalid(err)
	}
	var faults source.Faults
	for _, m := range older {
		role := vacantRole(org, m)
		for _, log := range append([]string{file.District}, file.Continues...) {
			if role == "" {
				break
			}
			open, err := o.openCasesText(log, m)
			if err != nil {
				return nil, Wrap(err)
			}
			if open.IsZero() {
				continue
			}
			faults = append(faults, source.Fault{
				File: name, Line: 1, Col: 1, Fault: procedure.Fault{Code: "C04", Path: "procedures", Warning: true},
				Message: i18n.Textf(
					"hồ sơ «%s» đang giải quyết ở «%s»: %v; không ai có vai trò «%s» của phiên bản %d; gắn vai trò này với một đơn vị có người đảm nhiệm đến khi xong",
					"open cases of «%s» in «%s»: %v; nobody has role «%s» of version %d; bind the role to a unit where someone has it, until these cases have ended",
					m.Name, log, open, role, m.Version),
			})
		}
	}
	return faults, nil
}

// openCasesText says how many open cases a procedure version has in one district's log. It returns the
// zero text if there is nothing to warn of.
func (o *organisations) openCasesText(log string, m *procedure.Machine) (text i18n.Text, err error) {
	org := o.find(log)
	if org == nil {
		return text, o.err
	}
	if m.Confidential {
		if vacantRole(org, m) == "" && slices.Contains(o.registry.Node.Districts.Cached(log).Timeline.Versions(m.Name), m.Version) {
			text = i18n.T("có thể có (bảo mật)", "there may be some (confidential)")
		}
		return text, nil
	}
	open, err := o.registry.config.Above.OpenCases(o.ctx, log, m.Name, time.Time{}, time.Time{})
	if n := len(slices.DeleteFunc(open.Cases, func(c view.ListedCase) bool { return c.District != log || c.Version != m.Version })); n > 0 {
		text = i18n.Verbatim(strconv.Itoa(n))
	}
	return text, err
}

// currentUnit returns the current name of a unit in a binding of district. A unit of a district that was continued
// belongs to the continuing district.
func (o *organisations) currentUnit(unit, district string) string {
	for {
		owner, own, foreign := strings.Cut(unit, ":")
		if !foreign {
			return unit
		}
		org := o.find(owner)
		if org == nil || org.ContinuedBy() == "" {
			return unit
		}
		if unit = org.CurrentUnit(own); org.ContinuedBy() != district {
			unit = org.ContinuedBy() + ":" + unit
		}
	}
}

// currentUnits applies currentUnit to a binding, and drops duplicates.
func (o *organisations) currentUnits(units []string, district string) []string {
	var list []string
	for _, u := range units {
		if u = o.currentUnit(u, district); !slices.Contains(list, u) {
			list = append(list, u)
		}
	}
	return list
}

// updateBindings replaces the units of other districts in a file's bindings with their current names.
func (o *organisations) updateBindings(file *organisation.File) {
	bindings := func(list []organisation.Binding) {
		for i := range list {
			list[i].Units = o.currentUnits(list[i].Units, file.District)
		}
	}
	bindings(file.Roles)
	for _, p := range file.Procedures {
		bindings(p.Roles)
	}
}

// redirectOthers rebinds the other districts that send new cases to a district that the file continues, so that
// they send those cases to the file's district. Their own files may go on naming the old district.
func (o *organisations) redirectOthers(file *organisation.File, by string) error {
	if len(file.Continues) == 0 {
		return nil
	}
	all, err := o.registry.AllLineages(o.ctx)
	if err != nil {
		return err
	}
	for _, district := range all {
		name := district.District
		if name == file.District || !slices.ContainsFunc(file.Continues, func(gone string) bool { return slices.Contains(district.Bound, gone) }) {
			continue
		}
		_, err = o.registry.AppendToRegister(o.ctx, name, func(s *register.State, now time.Time) ([]register.Record, error) {
			changes, err := o.redirectedBindings(s.Timeline.Facts(), name, file.Continues)
			if err != nil || len(changes) == 0 {
				return nil, err
			}
			return s.RecordsForFacts(changes, by, now)
		})
		if err != nil {
			return err
		}
	}
	return Wrap(o.err)
}

// redirectedBindings returns new facts for those bindings of a district that name units of the districts in gone.
func (o *organisations) redirectedBindings(facts []organisation.Fact, district string, gone []string) (changes []organisation.Fact, err error) {
	for _, fact := range facts {
		isBound := func(name string) bool { return strings.Contains(fact.Body, `"`+name+":") }
		if fact.Kind != organisation.BindingFact || !slices.ContainsFunc(gone, isBound) {
			continue
		}
		units, err := organisation.ParseBody[[]string](fact.Body)
		if err != nil {
			return nil, err
		}
		body, err := json.Marshal(o.currentUnits(units, district))
		if err != nil {
			return nil, err
		}
		changes = append(changes, organisation.Fact{Kind: fact.Kind, Key: fact.Key, Body: string(body)})
	}
	return changes, nil
}

// vacantRole returns the first owner role of a procedure that nobody has in an organisation, or "".
func vacantRole(org *organisation.View, m *procedure.Machine) string {
	for _, s := range m.States {
		if s.Owner != "" && !IsStaffed(org, m.Name, s.Owner) {
			return s.Owner
		}
	}
	return ""
}

// IsStaffed reports whether a role of a procedure is bound to a unit in which someone has
// it, or to a unit of another district.
func IsStaffed(org *organisation.View, procedure, role string) bool {
	return slices.ContainsFunc(org.BoundUnits(procedure, role), func(unit string) bool {
		return strings.Contains(unit, ":") || len(org.OfficersInRole(unit, role)) > 0
	})
}
