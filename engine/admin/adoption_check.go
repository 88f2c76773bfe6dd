package admin

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/catalogue"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// draftCheck is the state of [adopter.checkStandard].
type draftCheck struct {
	*adopter
	std *standard
	// ward is a province's next new ward, which has only the standard. It is nil for an independent district.
	ward *register.State
	// checked are the districts that follow the standard, and ward.
	checked []*register.State
	// instants are now, and each later start or end of an adoption.
	instants []time.Time
}

// checkStandard adds to x.problems what refuses the draft of a standard.
func (x *adopter) checkStandard(ctx context.Context, std *standard) (err error) {
	if x.req.Calendar != nil {
		return x.checkCalendar(std)
	}

	check := draftCheck{adopter: x, std: std}
	check.checked = append([]*register.State{std.after}, std.followers[1:]...)
	check.instants = appendNew(std.after.StartsAndEnds(std.Now), std.Now)
	if std.isProvince() {
		check.ward, err = districts.Imagine(std.after.Timeline.Latest().Wards().File())
		if err != nil {
			return err
		}
		check.checked = append(check.checked, check.ward)
	}

	published, err := x.Node.Machines.List(ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	check.checkCodes(published)
	for _, change := range std.changes {
		if err := check.checkBindings(ctx, change); err != nil {
			return err
		}
	}
	return check.checkParents(ctx, published)
}

// refuse adds a reason for a refusal, once.
func (x *adopter) refuse(msg i18n.Msg, args ...any) {
	why := i18n.T(msg, args...)
	if !slices.Contains(x.doc.Problems, why.In(x.Lang)) {
		x.problems = append(x.problems, why)
		x.doc.Problems = append(x.doc.Problems, why.In(x.Lang))
	}
}

// version returns a version of a procedure, which the call may have yet to publish.
func (x *adopter) version(ctx context.Context, name string, number int) (catalogue.Published, error) {
	if subj := x.subjectNamed(name); subj != nil && subj.published.Version == number {
		return subj.published, nil
	}
	return x.Districts.Procedure(ctx, name, number)
}

// versionAfter returns the version that the draft gives a district at an instant, and whether that is its doing.
func (c draftCheck) versionAfter(district *register.State, name string, at time.Time) (version int, isChanged bool) {
	version = c.std.after.VersionFor(district, name, at)
	return version, version != c.std.Keeper.VersionFor(district, name, at)
}

// checkBindings lists the unbound roles of the versions that a change brings, or to which it returns.
func (c draftCheck) checkBindings(ctx context.Context, changed change) error {
	binders := map[int][]*register.State{} // by version
	for _, district := range c.checked {
		binder := district
		if district.Timeline.Latest().IsWard() {
			binder = c.ward
		}
		for _, at := range c.instants {
			if version, isChanged := c.versionAfter(district, changed.Procedure, at); isChanged && version != 0 {
				binders[version] = appendNew(binders[version], binder)
			}
		}
	}

	for _, number := range slices.Sorted(maps.Keys(binders)) {
		version, err := c.version(ctx, changed.Procedure, number)
		if err != nil {
			return err
		}
		for _, binder := range binders[number] {
			c.listUnbound(binder, version.Machine)
		}
	}
	return nil
}

// listUnbound refuses the roles of a procedure that a district must bind, and lists the offices that nobody binds.
func (c draftCheck) listUnbound(district *register.State, machine *procedure.Machine) {
	org := district.Timeline.Latest()
	required := source.UnboundRoles(org, machine)
	for _, role := range machine.Roles {
		binds := func(d *register.State) bool { return d.Timeline.Latest().BoundUnits(machine.Name, role.Name) != nil }
		isRequired := slices.Contains(required, role.Name)
		if !isRequired && (!machine.IsOffice(role.Name) || slices.ContainsFunc(c.checked, binds)) {
			continue
		}

		_, body := procedure.SplitRole(role.Name) // one binding of a body serves all its ranks
		name := cmp.Or(body, role.Name)
		why := i18n.T("%v: bind «%s» to a unit", cmp.Or(district.Title, i18n.T("the standard of the wards")), name)
		if org.Membership() != nil && org.IsDepartment() { // its bindings are in its own file
			if isRequired {
				c.refuse("%v", why)
			}
			continue
		}

		isSaid := slices.ContainsFunc(c.problems, why.Equal)
		if isRequired && !isSaid {
			c.problems = append(c.problems, why)
		}
		i := slices.IndexFunc(c.doc.Unbound, func(listed UnboundRole) bool { return listed.Role == name })
		if i < 0 {
			unbound := UnboundRole{Role: name, Title: role.Title.In(c.Lang), IsOffice: !isRequired}
			unbound.Unit = likelyUnit(org, name)
			c.doc.Unbound = append(c.doc.Unbound, unbound)
			continue
		}

		listed := &c.doc.Unbound[i]
		listed.IsOffice = listed.IsOffice && !isRequired
		if title := role.Title.In(c.Lang); len(title) > len(listed.Title) { // a short one may not name the body
			listed.Title = title
		}
	}
}

// likelyUnit returns the id of the unit with the shortest title that has all the words of a name, or "".
func likelyUnit(org *organisation.View, name string) string {
	words := strings.Split(name, "_")
	var likely organisation.Unit
	for _, unit := range org.Units() {
		title := i18n.Fold(unit.Title.VI)
		lacksWord := slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(title, word) })
		if !lacksWord && (likely.ID == "" || len(unit.Title.VI) < len(likely.Title.VI)) {
			likely = unit
		}
	}
	return likely.ID
}

// checkCodes refuses a procedure that is new to a district which also has another with its national code and level.
func (c draftCheck) checkCodes(published []catalogue.Listed) {
	if c.req.IsVariant || c.req.Withdraw {
		return
	}

	known := slices.Clip(published)
	for _, changed := range c.std.changes {
		machine := changed.published
		own := source.Heading{
			Name: machine.Name, Version: machine.Version, Title: machine.Title,
			Code: machine.Code, Level: machine.Level,
		}
		for i := range known {
			other := &known[i].Heading
			if other.Name != own.Name && own.HasCodeOf(*other) && c.bringsTogether(changed, other) {
				c.doc.IsDuplicate = true
				c.refuse("«%v» has the code %s, like «%v»; make it a new version of that procedure, or confirm that it is a variant",
					own.Title, own.Code, other.Title)
			}
		}
		known = append(known, catalogue.Listed{Heading: own})
	}
}

// bringsTogether reports whether a change introduces its procedure in a district that runs another at the same time.
// Two that already run side by side, as in a pilot, were confirmed then.
func (c draftCheck) bringsTogether(changed change, other *source.Heading) bool {
	runsBoth := func(district *register.State) bool {
		org := district.Timeline.Latest()
		return org.Version(changed.Procedure) != 0 && org.Version(other.Name) != 0
	}
	if slices.ContainsFunc(c.std.followers, runsBoth) {
		return false
	}

	for _, district := range c.checked {
		for _, at := range c.instants {
			_, isChanged := c.versionAfter(district, changed.Procedure, at)
			isNew := isChanged && c.std.Keeper.VersionFor(district, changed.Procedure, at) == 0
			if isNew && c.std.after.VersionFor(district, other.Name, at) == other.Version {
				return true
			}
		}
	}
	return false
}

// checkParents checks the children of the subjects, and of each published version that may have any.
func (c draftCheck) checkParents(ctx context.Context, published []catalogue.Listed) error {
	for _, changed := range c.std.changes {
		if err := c.checkChildren(ctx, changed.published); err != nil {
			return err
		}
	}

	rulesHashes, err := c.Node.Machines.Mentioning(ctx, "opens")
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

// checkChildren refuses a draft that leaves a version unable to open a child in a district that runs it. A misfit that
// the draft has no part in is no reason to refuse it.
func (c draftCheck) checkChildren(ctx context.Context, parent catalogue.Published) error {
	var children []catalogue.Version
	for _, district := range c.checked {
		for _, name := range localChildren(district.Timeline.Latest(), parent.Machine) {
			for _, at := range c.instants {
				running, isParentChanged := c.versionAfter(district, parent.Name, at)
				number, isChildChanged := c.versionAfter(district, name, at)
				if running == parent.Version && (isParentChanged || isChildChanged) {
					children = appendNew(children, catalogue.Version{Name: name, Number: number})
				}
			}
		}
	}

	for _, ref := range children {
		if ref.Number == 0 {
			c.refuse("version %d of «%s» opens «%s», which would not be in force; adopt or withdraw both together",
				parent.Version, parent.Name, ref.Name)
			continue
		}
		child, err := c.version(ctx, ref.Name, ref.Number)
		if err != nil {
			return err
		}
		if !c.Node.Machines.CanOpen(parent, child) || parent.Confidential != child.Confidential {
			c.refuse("version %d of «%s» cannot open version %d of «%s»; adopt a fitting version of the part first, or both together",
				parent.Version, parent.Name, child.Version, child.Name)
		}
	}
	return nil
}

// localChildren returns the written procedures that a parent may open in the district itself.
func localChildren(org *organisation.View, parent *procedure.Machine) (names []string) {
	isLocal := func(unit string) bool { return !strings.Contains(unit, ":") }
	for _, state := range parent.States {
		for _, child := range state.Opens {
			if child.IsRequest() {
				continue
			}
			if child.At == "" || slices.ContainsFunc(org.BoundUnits(parent.Name, child.At), isLocal) {
				names = appendNew(names, child.Procedure)
			}
		}
	}
	return names
}

// checkCalendar refuses a calendar that a district could not take.
func (x *adopter) checkCalendar(std *standard) error {
	if x.req.Withdraw {
		return nil
	}
	start := std.changes[0].at
	current := std.Keeper.LatestCalendar()
	before := current.Data()
	after := x.req.Calendar.Data()
	format := current.Zone().FormatDate

	if day := current.DateOf(start); std.hasClock() && !x.req.Calendar.Covers(day) {
		return errs.New(errs.ErrInvalid, "%v does not cover %s", x.subjectText(), format(day))
	}
	if day := max(before.From, after.From); !current.Midnight(day).Equal(x.req.Calendar.Midnight(day)) {
		x.refuse("the calendar is for another time zone")
	}
	if after.From > before.From || after.To < before.To {
		x.note("the calendar covers only %s to %s, and the one before covered %s to %s; no limit can be counted outside it",
			format(after.From), format(after.To), format(before.From), format(before.To))
	}

	for _, district := range std.followers {
		records, err := districts.Difference(std.after, district, start)
		if err != nil { // its own hours or days off do not fit
			x.refuse("%v: %v", district.Title, i18n.ErrorText(err))
		}

		differs := len(records) > 0 && records[0].Kind == register.CalendarKind
		if differs && !x.bringsCalendarTo(district) && !district.IsBehind(std.Keeper, std.Now) {
			x.refuse("edition «%s» is in force with other contents; give the changed calendar a new «edition»", after.Edition)
		}
	}
	return nil
}
