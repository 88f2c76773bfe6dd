package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// MisdirectedRequests returns a warning for each child case of parent that would go to another unit than its key "at"
// names, because that unit lacks the role of the child's first step. org is the organisation of the district that runs
// parent. find returns the version of a child's procedure that the district runs, or nil.
func MisdirectedRequests(
	org *organisation.View, parent *procedure.Machine, find func(name string) *procedure.Machine,
) (warnings []i18n.Text) {
	for _, state := range parent.States {
		for _, child := range state.Opens {
			if child.At == "" || child.IsAtField || child.IsOpinion() { // the role in "at" owns an opinion's only step
				continue
			}

			machine := parent.Request(child.Name)
			if !child.IsRequest() {
				machine = find(child.Procedure)
			}
			for _, asked := range org.BoundUnits(parent.Name, child.At) {
				role, actual := firstUnit(org, machine, asked)
				if actual == "" {
					continue
				}

				warning := i18n.T("the request “%[1]s” of the procedure “%[2]s” is meant for the unit “%[3]s”, but would go to “%[4]s”, because its first step needs the role “%[5]s”; give that role to “%[3]s” and one of its officers, or correct the key at",
					child.Key(), parent.Name, asked, actual, role)
				if !slices.ContainsFunc(warnings, warning.Equal) {
					warnings = append(warnings, warning)
				}
			}
		}
	}
	return warnings
}

// firstUnit returns the role of the first step of a child case, and the unit that would get the case instead of the
// unit asked. unit is "" if asked gets the case or is in another district, or if child is nil. If the child has
// several first steps, it is enough that asked gets one of them, because the parent's values may choose that step.
func firstUnit(org *organisation.View, child *procedure.Machine, asked string) (role, unit string) {
	if child == nil || strings.Contains(asked, ":") {
		return "", ""
	}

	for _, branch := range child.Open.Branches {
		first := child.State(branch.To)
		if first == nil || first.Final() {
			continue
		}

		units := org.BoundUnits(child.Name, first.Owner)
		if child.IsSteps() {
			units = casefile.UnitsForStep(org, child.Name, asked, first.Owner)
		}
		if slices.Contains(units, asked) {
			return "", ""
		}
		if len(units) > 0 && unit == "" {
			role, unit = first.Owner, units[0]
		}
	}
	return role, unit
}

// checkRequests adds the warnings of [MisdirectedRequests] for each procedure in the district file.
func (c *districtCheck) checkRequests(procedures ProcedureLookup) {
	org, err := (*organisation.Timeline)(nil).Preview(c.file)
	if err != nil { // such a file cannot be loaded anyway
		return
	}

	running := map[string]*procedure.Machine{}
	for _, p := range c.file.Procedures {
		running[p.Name], _ = procedures(p.Name, p.Version)
	}
	find := func(name string) *procedure.Machine { return running[name] }

	for _, p := range c.file.Procedures {
		for _, warning := range MisdirectedRequests(org, running[p.Name], find) {
			c.report(pathOf(&p), "%v", warning).Warning = true
		}
	}
}
