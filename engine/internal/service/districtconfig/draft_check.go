package districtconfig

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/catalogue"
)

// DraftCheck validates a proposed change to the procedure versions that a province or an independent district has in
// force. The change may come from a district file or from an administrator's command. Set Before, After, Members,
// Changed and MayShareCode, and then call [DraftCheck.Run].
type DraftCheck struct {
	// Before and After are the district's configuration log without and with the change. Members lists the province's
	// member districts to check as well.
	Before, After *configlog.State
	Members       []*configlog.State
	// Changed holds a version of each procedure that the change affects. The versions need not be published yet.
	Changed []catalogue.Published
	// A new procedure is refused as a duplicate if an existing one has the same code in the national list of
	// procedures. MayShareCode is called with the existing procedure's name, and returns true to allow the pair.
	MayShareCode func(procedure string) bool

	// Run sets the following fields:
	//
	//   - Districts lists the districts that were checked.
	//   - Arrivals lists the versions that they would start to run.
	//   - Problems lists the reasons to refuse the change.
	//   - Overrides lists the scheduled changes that would no longer take effect. The caller decides whether that is
	//     acceptable.
	Districts []*configlog.State
	Arrivals  []Arrival
	Problems  []Problem
	Overrides []Override
	// Misdirected holds warnings of child cases that would go to another unit than their parent names.
	Misdirected []i18n.Text

	service *Service
	// ward is a hypothetical local district that has only what the province prescribes. It stands in for all the
	// province's wards, and is nil for an independent district.
	ward *configlog.State
	// instants holds the times to check: now, and each later time at which a version starts or ends.
	instants []time.Time
}

// Arrival is a procedure version that a district would start to run, or return to, if a proposed change were made. The
// caller must check that the district has assigned the version's roles to units.
//
// All wards of a province share their role assignments, so District may be one hypothetical ward that stands in for
// them all.
type Arrival struct {
	District *configlog.State
	Machine  *procedure.Machine
}

// Unbound describes a role that a procedure needs but that a.District has not assigned to a unit. It returns the name
// that the administrator must assign, and a message that asks them to do so. For a role of the form "rank@department",
// such as "head@finance", the name is just the department. For any other role, it is the role itself.
func (a Arrival) Unbound(role string) (name string, why i18n.Text) {
	_, body := procedure.SplitRole(role) // assigning a department covers all its ranks
	name = cmp.Or(body, role)
	return name, i18n.T("%v: bind “%s” to a unit", cmp.Or(a.District.Title, i18n.T("the wards' standard configuration")), name)
}

// Problem is a conflict between two procedures that a change of versions would cause, such as a parent procedure that
// could no longer open its child.
type Problem struct {
	Procedures []string
	Text       i18n.Text
	// IsDuplicate means that the conflict is a shared national procedure code.
	IsDuplicate bool
}

// Run validates the proposed change of procedure versions, by comparing c.Before with c.After. It checks the present,
// and every later time at which a version starts or ends. It sets these results:
//
//   - c.Problems, the reasons to refuse the change;
//   - c.Arrivals, the versions that districts would start to run;
//   - c.Overrides, the scheduled changes that would no longer take effect.
//
// An error means that the check could not be completed, not that the change is invalid.
func (c *DraftCheck) Run(ctx context.Context, svc *Service, now time.Time) (err error) {
	c.service = svc
	c.Districts = append([]*configlog.State{c.After}, c.Members...)
	c.instants = AppendNew(c.After.StartsAndEnds(now), now)
	if wards := c.After.Timeline.Latest().Wards(); wards != nil {
		c.ward, err = Imagine(wards.File())
		if err != nil {
			return err
		}
		c.Districts = append(c.Districts, c.ward)
	}

	published, err := svc.Node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	c.checkCodes(published)
	for _, changed := range c.Changed {
		c.addOverrides(changed, now)
		if err := c.addArrivals(ctx, changed.Name); err != nil {
			return err
		}
	}
	c.addMisdirected(ctx)
	return c.checkParents(ctx, published)
}

// addMisdirected checks each of c.Arrivals with [source.MisdirectedRequests], and sets c.Misdirected.
func (c *DraftCheck) addMisdirected(ctx context.Context) {
	last := slices.MaxFunc(c.instants, time.Time.Compare)
	for _, arrival := range c.Arrivals {
		find := func(name string) *procedure.Machine {
			version := c.After.VersionFor(arrival.District, name, last)
			if version == 0 {
				return nil
			}
			child, _ := c.version(ctx, name, version) // checkParents reports a child that cannot be read
			return child.Machine
		}
		for _, warning := range source.MisdirectedRequests(arrival.District.Timeline.Latest(), arrival.Machine, find) {
			if !slices.ContainsFunc(c.Misdirected, warning.Equal) {
				c.Misdirected = append(c.Misdirected, warning)
			}
		}
	}
}

// Runs reports whether a district would run the given procedure version, now or later, if the proposed change were
// made. Call [DraftCheck.Run] first.
func (c *DraftCheck) Runs(district *configlog.State, name string, version int) bool {
	runsAt := func(at time.Time) bool { return c.After.VersionFor(district, name, at) == version }
	return slices.ContainsFunc(c.instants, runsAt)
}

// Warning returns a warning if a newly adopted procedure would send requests that nobody can answer. Some procedures
// let an officer ask another district of the province for an opinion. A district receives such a request only if it has
// assigned the role "officer" to a unit.
//
// It returns the zero Text if there is nothing to warn about. Call [DraftCheck.Run] first.
func (c *DraftCheck) Warning() i18n.Text {
	asked := cmp.Or(c.ward, c.After).Timeline.Latest()
	isDeclined := func(a Arrival) bool {
		return asksChosenDistrict(a.Machine) && asked.BoundUnits(a.Machine.Name, procedure.RankOfficer) == nil
	}

	switch {
	case !slices.ContainsFunc(c.Arrivals, isDeclined):
		return i18n.Text{}
	case c.ward != nil:
		return i18n.T("A ward cannot receive requests for its opinion until the role “officer” is bound. In the province's file, under wards.roles, bind that role to the unit that answers them, usually the civil status unit.")
	case asked.Province() != "":
		return i18n.T("A district cannot receive requests for its opinion until the role “officer” is bound. In the district's file, under roles, bind that role to the unit that answers them.")
	default: // a district outside any province cannot be chosen
		return i18n.Text{}
	}
}

// asksChosenDistrict reports whether procedure m requests an opinion from a district that is chosen for each case in a
// form field.
func asksChosenDistrict(m *procedure.Machine) bool {
	isChosen := func(child procedure.Child) bool { return child.IsOpinion() && child.IsAtField }
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool { return slices.ContainsFunc(s.Opens, isChosen) })
}

// refuse adds a conflict between a parent procedure and its child procedure to c.Problems, unless the same message is
// already there.
func (c *DraftCheck) refuse(parent, child string, msg i18n.Msg, args ...any) {
	why := i18n.T(msg, args...)
	if !slices.ContainsFunc(c.Problems, func(p Problem) bool { return p.Text.Equal(why) }) {
		c.Problems = append(c.Problems, Problem{Procedures: []string{parent, child}, Text: why})
	}
}

// version returns a version of the named procedure. It looks in c.Changed before the catalogue, because the versions
// being checked may not be published yet.
func (c *DraftCheck) version(ctx context.Context, name string, number int) (catalogue.Published, error) {
	for _, changed := range c.Changed {
		if changed.Name == name && changed.Version == number {
			return changed, nil
		}
	}
	return c.service.Procedure(ctx, name, number)
}

// versionAfter returns the version of the named procedure that a district would run at the given time, if the proposed
// change that c is checking were made. It returns 0 for none. The second result reports whether the district would run
// a different version without the change.
func (c *DraftCheck) versionAfter(district *configlog.State, name string, at time.Time) (version int, isChanged bool) {
	version = c.After.VersionFor(district, name, at)
	return version, version != c.Before.VersionFor(district, name, at)
}

// addArrivals finds the versions of the named procedure that districts would start to run if a proposed change were
// made. It appends each version and district to c.Arrivals, so that the caller can check that the district has units
// for the version's roles.
func (c *DraftCheck) addArrivals(ctx context.Context, name string) error {
	// For each new version, list the districts whose units must be checked against its roles. All wards are checked as
	// one, using c.ward.
	binders := map[int][]*configlog.State{}
	for _, district := range c.Districts {
		binder := district
		if district.Timeline.Latest().IsWard() {
			binder = c.ward
		}
		for _, at := range c.instants {
			if version, isChanged := c.versionAfter(district, name, at); isChanged && version != 0 {
				binders[version] = AppendNew(binders[version], binder)
			}
		}
	}

	for _, number := range slices.Sorted(maps.Keys(binders)) {
		version, err := c.version(ctx, name, number)
		if err != nil {
			return err
		}
		for _, binder := range binders[number] {
			c.Arrivals = append(c.Arrivals, Arrival{District: binder, Machine: version.Machine})
		}
	}
	return nil
}

// checkCodes detects a procedure that is adopted twice under different names. Two procedures are duplicates if they
// have the same code in the national list of procedures, and the same level of government. If a district would start to
// run duplicates together, checkCodes adds a problem to c.Problems, unless c.MayShareCode allows the pair.
func (c *DraftCheck) checkCodes(published []catalogue.Listed) {
	known := slices.Clip(published)
	for _, machine := range c.Changed {
		own := source.Heading{
			Name: machine.Name, Version: machine.Version, Title: machine.Title,
			Code: machine.Code, Level: machine.Level,
		}
		for i := range known {
			other := &known[i].Heading
			isDuplicate := other.Name != own.Name && own.HasCodeOf(*other) && !c.MayShareCode(other.Name)
			if isDuplicate && c.bringsTogether(own.Name, other) {
				why := i18n.T("the procedure “%v” has the same code (%s) as “%v”; make the first a new version of the second, or confirm that it is a variant",
					own.Title, own.Code, other.Title)
				both := []string{own.Name, other.Name}
				c.Problems = append(c.Problems, Problem{Procedures: both, Text: why, IsDuplicate: true})
			}
		}
		known = append(known, catalogue.Listed{Heading: own})
	}
}

// bringsTogether reports whether a proposed change would introduce the named procedure in a district that also runs a
// suspected duplicate of it. other is the duplicate's version.
//
// The result is false if some district already runs both procedures, because the pair has then been accepted before.
func (c *DraftCheck) bringsTogether(name string, other *source.Heading) bool {
	runsBoth := func(district *configlog.State) bool {
		org := district.Timeline.Latest()
		return org.Version(name) != 0 && org.Version(other.Name) != 0
	}
	if slices.ContainsFunc(append([]*configlog.State{c.Before}, c.Members...), runsBoth) {
		return false
	}

	for _, district := range c.Districts {
		for _, at := range c.instants {
			_, isChanged := c.versionAfter(district, name, at)
			isNew := isChanged && c.Before.VersionFor(district, name, at) == 0
			if isNew && c.After.VersionFor(district, other.Name, at) == other.Version {
				return true
			}
		}
	}
	return false
}

// checkParents verifies that procedures could still open their child procedures after a proposed change of versions. It
// adds any conflicts to c.Problems. Changing a child can break a parent that is itself unchanged, so it checks every
// published version that may have children, as well as the changed versions.
func (c *DraftCheck) checkParents(ctx context.Context, published []catalogue.Listed) error {
	for _, changed := range c.Changed {
		if err := c.checkChildren(ctx, changed); err != nil {
			return err
		}
	}

	rulesHashes, err := c.service.Node.Machines.Mentioning(ctx, "opens")
	if err != nil {
		return errmap.Wrap(err)
	}
	for _, listed := range published {
		if !slices.Contains(rulesHashes, listed.RulesHash) {
			continue
		}
		parent, err := c.version(ctx, listed.Name, listed.Version)
		if err != nil {
			return err
		}
		if err := c.checkChildren(ctx, parent); err != nil {
			return err
		}
	}
	return nil
}

// checkChildren verifies that a parent procedure could still open its child cases after a proposed change of versions.
// Every district that runs the parent must also run a version of each child procedure that the parent can open. The
// parent and the child must be both confidential, or neither.
//
// A mismatch is added to c.Problems only if the change affects the parent's version or the child's.
func (c *DraftCheck) checkChildren(ctx context.Context, parent catalogue.Published) error {
	var children []catalogue.Version
	for _, district := range c.Districts {
		for _, name := range localChildren(district.Timeline.Latest(), parent.Machine) {
			for _, at := range c.instants {
				running, isParentChanged := c.versionAfter(district, parent.Name, at)
				number, isChildChanged := c.versionAfter(district, name, at)
				if running == parent.Version && (isParentChanged || isChildChanged) {
					children = AppendNew(children, catalogue.Version{Name: name, Number: number})
				}
			}
		}
	}

	for _, ref := range children {
		if ref.Number == 0 {
			c.refuse(parent.Name, ref.Name,
				"version %d of “%s” opens child cases of “%s”, which would not be in force; adopt or withdraw both procedures together",
				parent.Version, parent.Name, ref.Name)
			continue
		}
		child, err := c.version(ctx, ref.Name, ref.Number)
		if err != nil {
			return err
		}
		if !catalogue.CanOpen(parent, child) || parent.Confidential != child.Confidential {
			c.refuse(parent.Name, ref.Name,
				"version %d of “%s” cannot open a child case under version %d of “%s”; adopt a compatible version of the child procedure first, or adopt both together",
				parent.Version, parent.Name, child.Version, child.Name)
		}
	}
	return nil
}

// localChildren returns the names of the child procedures that a district must run in order to run the parent
// procedure. The org parameter is the district's organisation.
//
// Two kinds of child are omitted:
//
//   - a request to another office, whose procedure is generated automatically from the parent;
//   - a child case that is sent to a role (child.At) which no unit of this district fills.
func localChildren(org *organisation.View, parent *procedure.Machine) (names []string) {
	isLocal := func(unit string) bool { return !strings.Contains(unit, ":") }
	for _, state := range parent.States {
		for _, child := range state.Opens {
			if child.IsRequest() {
				continue
			}
			if child.At == "" || slices.ContainsFunc(org.BoundUnits(parent.Name, child.At), isLocal) {
				names = AppendNew(names, child.Procedure)
			}
		}
	}
	return names
}

// AppendNew appends value to list, unless list already contains it.
func AppendNew[T comparable](list []T, value T) []T {
	if slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}
