package adminui

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// boundTo returns the units to which the file binds a role or a body, or nil.
func (c *change) boundTo(role string) []string {
	if i := slices.IndexFunc(c.file.Roles, func(b organisation.Binding) bool { return b.Role == role }); i >= 0 {
		return c.file.Roles[i].Units
	}
	return nil
}

// neededRole is a role of some procedures. One that only receives child cases needs a unit, and no officer.
type neededRole struct {
	procedure.Named
	procedures  []string // their titles
	needsPerson bool
	// needsTwo is set if it holds a case at a step that whoever made an earlier one may not make.
	needsTwo bool
	// needsUnit is set unless the role is only that of another office, for which the desk can act.
	needsUnit bool
}

// neededRoles returns the roles of some procedures that a district must or may bind, each once, with what all of the
// procedures need of it.
func (c *change) neededRoles(definitions []*procedure.Definition) []neededRole {
	var roles []neededRole
	for _, definition := range definitions {
		for _, role := range definition.Roles {
			// A role that only owns steps at another office is bound by that office's own district. One that names such
			// an office may stay unbound too, but is kept, because the office may be a unit of this district.
			mayBeUnbound := definition.MayBeUnbound(role.Name)
			if mayBeUnbound && !definition.IsOffice(role.Name) {
				continue
			}

			i := slices.IndexFunc(roles, func(r neededRole) bool { return r.Name == role.Name })
			if i < 0 {
				i = len(roles)
				roles = append(roles, neededRole{Named: role})
			}

			needsPerson, needsTwo := staffNeededFor(definition, role.Name)
			needed := &roles[i]
			needed.procedures = append(needed.procedures, definition.Title.In(c.Lang))
			needed.needsPerson = needed.needsPerson || needsPerson
			needed.needsTwo = needed.needsTwo || needsTwo
			needed.needsUnit = needed.needsUnit || !mayBeUnbound
		}
	}
	return roles
}

// staffNeededFor reports whether a procedure needs an officer in a role, and whether it needs a second one. A unit is
// enough for a role that owns no state and receives child cases, if these are all steps or run a procedure of
// their own, and so have their own roles. A second officer is taken to be needed if a state of the role has a move that
// excludes somebody.
func staffNeededFor(definition *procedure.Definition, role string) (needsPerson, needsTwo bool) {
	excludesSomebody := func(transition procedure.TransitionDef) bool { return len(transition.NotBy) > 0 }

	var owns, receives, answers bool
	for _, state := range definition.States {
		if state.Owner == role {
			owns = true
			needsTwo = needsTwo || slices.ContainsFunc(state.Transitions, excludesSomebody)
		}
		receives = receives || state.At == role
		for _, child := range state.Opens {
			if child.At == role {
				receives = true
				answers = answers || child.Procedure == "" // it asks for an opinion, which the role gives itself
			}
		}
	}

	onlyReceives := receives && !owns && !answers
	return !onlyReceives, needsTwo
}

// outsideSecond names the question for a second officer who enters their answers.
const outsideSecond = "outside_second"

var outsideTitle = i18n.T("Outside bodies")

// fillRoles asks who has each role of some procedures that nobody has yet. An answer is a unit, for all its
// officers; a unit and an officer, with a space between; or ui.OutsideUnit. suggest returns the one to offer, or "".
func (c *change) fillRoles(list []*procedure.Definition, suggest func(neededRole) string) {
	// Any unit but the leaders' may get a task, so the roles of that procedure are given out without a question.
	if slices.ContainsFunc(list, func(d *procedure.Definition) bool { return d.Name == taskProcedure }) {
		c.fillTaskRoles()
	}

	outside := view.Choice{Value: ui.OutsideUnit, Title: outsideTitle.In(c.Lang)}
	units := c.units(ui.OutsideUnit)
	posts := c.posts()

	var ofOutside []neededRole
	ofBody := map[string][]neededRole{}
	for _, role := range c.neededRoles(list) {
		// The roles of one body, written rank@body, share a question, which is asked below. A district file may also
		// bind such a role by its full name. That overrides the body's binding, so it is treated like any other role.
		if _, body := procedure.SplitRole(role.Name); body != "" && c.boundTo(role.Name) == nil {
			ofBody[body] = append(ofBody[body], role)
			continue
		}
		if c.isRoleFilled(role) {
			continue
		}

		// A role whose unit just receives child cases may need no officer. It is then offered units and no posts.
		label := c.Tr("Which unit is «%s»?", role.Title.In(c.Lang))
		choices := units
		if role.needsPerson {
			label = c.Tr("Who is «%s»?", role.Title.In(c.Lang))
			choices = slices.Concat(c.wholeUnits(), posts)
		}
		if !role.needsUnit { // it names another office, for which the desk can act, so an answer is optional
			c.askOffice(role, label, choices)
			continue
		}
		in := c.Choose("role."+role.Name, label, suggest(role), "", append(slices.Clip(choices), outside))
		in.WithHint(c.someOf(role.procedures)).Required()

		// The roles of outside bodies share their officers, so fillOutside asks for those once, at the end. The answer
		// is empty until the user has chosen.
		if answer := in.Value(); answer == ui.OutsideUnit {
			ofOutside = append(ofOutside, role)
		} else if answer != "" {
			c.giveRole(role, answer)
		}
	}

	for _, body := range slices.Sorted(maps.Keys(ofBody)) {
		roles := ofBody[body]
		if c.boundTo(body) == nil {
			answer := c.askBody(body, roles, suggest, append(slices.Clip(units), outside))
			if answer == ui.OutsideUnit {
				ofOutside = append(ofOutside, roles...)
				continue
			}
		}
		if c.boundTo(body) != nil { // askBody may just have bound it; it stays unbound until the user has chosen a unit
			c.fillRanks(body, roles)
		}
	}

	c.fillOutside(ofOutside, suggest)
}

// askOffice asks whether an office is one of the district's own units. Without an answer it stays unbound.
func (c *change) askOffice(role neededRole, label string, choices []view.Choice) {
	in := c.Choose("role."+role.Name, label, "", c.Tr("Another body; the desk records its answers"), choices)
	in.WithHint(c.someOf(role.procedures))
	if answer := in.Value(); answer != "" {
		c.giveRole(role, answer)
	}
}

// taskProcedure is the shipped procedure by which the leaders give a task to a unit.
const taskProcedure = "assigned-task"

// fillTaskRoles lets any unit but the leaders' lead or support a task, and gives its staff their ranks.
func (c *change) fillTaskRoles() {
	var units []string
	for i := range c.file.Units {
		unit := &c.file.Units[i]
		if c.isLeadersUnit(unit) {
			continue
		}
		units = append(units, unit.ID)
		for _, officer := range unit.Officers {
			c.addRank(unit.ID, officer.ID, usualRank(unit, officer.ID))
		}
	}

	for _, body := range catalogue.TaskBodies {
		c.file.Roles = organisation.WithBinding(c.file.Roles, body, units)
	}
}

// leadersName matches the folded title of the leaders' unit.
var leadersName = regexp.MustCompile("lanhdao|thuongtruc|chutich|leader|chair")

// isLeadersUnit reports whether a unit is the top unit, or has a title like that of the leaders.
func (c *change) isLeadersUnit(unit *organisation.Unit) bool {
	return unit.ID == ui.Deref(c.topUnit()).ID || leadersName.MatchString(i18n.Fold(unit.Title.VI))
}

// isRoleFilled reports whether a role has a unit and, if it needs one, an officer there.
func (c *change) isRoleFilled(role neededRole) bool {
	units := c.boundTo(role.Name)
	if !role.needsPerson {
		return units != nil
	}
	return slices.ContainsFunc(units, func(id string) bool {
		unit := c.file.Unit(id)
		return unit != nil && len(unit.OfficersInRole(role.Name)) > 0
	})
}

// askBody asks which unit a body is, and returns the answer. It binds the body to that unit, unless it is
// ui.OutsideUnit.
func (c *change) askBody(body string, roles []neededRole, suggest func(neededRole) string, units []view.Choice) string {
	// The question names the body by the role of its officers, or else by its first role.
	named := roles[0]
	isOfOfficer := func(r neededRole) bool { return strings.HasPrefix(r.Name, procedure.RankOfficer) }
	if i := slices.IndexFunc(roles, isOfOfficer); i >= 0 {
		named = roles[i]
	}

	label := c.Tr("Which unit has the role «%s»?", named.Title.In(c.Lang))
	suggestion := suggest(neededRole{Named: procedure.Named{Name: body}})
	in := c.Choose("role."+body, label, suggestion, "", units).Required()
	in.WithHint(c.Tr("The unit's head gets the role of head, and its other staff get the role of officer"))

	unit := in.Value()
	if unit != "" && unit != ui.OutsideUnit {
		c.file.Bind(body, unit)
	}
	return unit
}

// fillRanks gives the ranks of a body's roles that need a person and that nobody in its units has. Among those with a
// post in the body's first unit, its head becomes a head, and the others officers. It asks who has any such rank that
// is still missing.
func (c *change) fillRanks(body string, roles []neededRole) {
	units := c.boundTo(body)
	for _, role := range roles {
		// UnitsOfBody returns the units in which somebody has the rank, or else the body's first. The unit is nil if
		// this file lacks it, as it lacks those of other districts.
		unit := c.file.Unit(organisation.UnitsOfBody(units, role.Name, c.file.Unit)[0])
		if unit == nil || !role.needsPerson || len(unit.OfficersInRole(role.Name)) > 0 {
			continue
		}

		rank, _ := procedure.SplitRole(role.Name)
		for _, officer := range unit.Officers {
			if rank == usualRank(unit, officer.ID) {
				c.addRank(unit.ID, officer.ID, rank)
			}
		}
		if len(unit.OfficersInRole(role.Name)) > 0 {
			continue
		}

		// No default gives the rank of a signer or a clerk, and the unit may lack a head or other officers.
		label := c.Tr("Who is «%s»?", role.Title.In(c.Lang))
		in := c.Choose("role."+role.Name, label, "", "", c.posts()).WithHint(c.someOf(role.procedures)).Required()
		if in.Value() != "" {
			c.addRank(unit.ID, officerOf(in.Value()), rank)
		}
	}
}

// usualRank returns the rank that a member of a unit gets without a question.
func usualRank(unit *organisation.Unit, officer string) string {
	if officer == unit.Head {
		return procedure.RankHead
	}
	return procedure.RankOfficer
}

// addRank is addRole for a rank in a body. It does not bind the unit to the plain role of that name.
func (c *change) addRank(unit, officer, rank string) {
	bound := slices.Clone(c.boundTo(rank))
	c.addRole(unit, officer, rank)
	c.restoreBinding(rank, bound)
}

// restoreBinding binds a rank to the units that it had. Giving somebody a rank binds their unit to the plain role of
// that name, but the signer of a body must not become a signer of the ward.
func (c *change) restoreBinding(rank string, units []string) {
	c.file.Roles = slices.DeleteFunc(c.file.Roles, func(b organisation.Binding) bool { return b.Role == rank })
	if units != nil {
		c.file.Roles = append(c.file.Roles, organisation.Binding{Role: rank, Units: units})
	}
}

// addRole gives an officer one more role in a unit, and a post there if they have none.
func (c *change) addRole(unit, officer, role string) {
	var has []string
	for _, o := range c.file.Unit(unit).Officers {
		if o.ID == officer {
			has = o.Roles
		}
	}
	if !slices.Contains(has, role) {
		c.file.SetPost(unit, officer, append(slices.Clone(has), role))
	}
}

// wholeUnits returns the units that have several officers, as choices for a role.
func (c *change) wholeUnits() (choices []view.Choice) {
	for _, choice := range c.units(ui.OutsideUnit) {
		if n := len(c.file.Unit(choice.Value).Officers); n > 1 {
			choices = append(choices, view.Choice{Value: choice.Value, Title: c.Tr("%s: all %d", choice.Title, n)})
		}
	}
	return choices
}

// posts returns a choice for each post, except those in ui.OutsideUnit. Namesakes are told apart by their logins.
func (c *change) posts() []view.Choice {
	people := c.file.People()
	namesakes := map[string]int{}
	for _, person := range people {
		namesakes[person.Name]++
	}

	var posts []view.Choice
	for _, unit := range c.file.Units {
		if unit.ID == ui.OutsideUnit { // fillRoles offers it as a whole, and fillOutside picks its staff from this list
			continue
		}
		for _, officer := range unit.Officers {
			person := people[officer.ID]
			name := cmp.Or(person.Name, officer.ID)
			if namesakes[name] > 1 {
				name += " (" + cmp.Or(person.Login, officer.ID) + ")"
			}
			title := name + ", " + unit.Title.In(c.Lang)
			posts = append(posts, view.Choice{Value: unit.ID + " " + officer.ID, Title: title})
		}
	}
	return forms.SortedChoices(posts)
}

// giveRole records an answer of fillRoles.
func (c *change) giveRole(role neededRole, answer string) {
	unit, officer, isPerson := strings.Cut(answer, " ")
	u := c.file.Unit(unit)
	for _, o := range u.Officers {
		if role.needsPerson && (o.ID == officer || !isPerson) {
			c.addRole(unit, o.ID, role.Name)
		}
	}
	c.file.Bind(role.Name, unit)
}

// fillOutside gives roles to the outside unit, and asks for as many officers as it lacks for them.
func (c *change) fillOutside(roles []neededRole, suggest func(neededRole) string) {
	if roles == nil {
		return
	}
	if c.file.Unit(ui.OutsideUnit) == nil {
		c.file.Units = append(c.file.Units, organisation.Unit{ID: ui.OutsideUnit, Title: outsideTitle})
	}
	unit := c.file.Unit(ui.OutsideUnit)

	// The choices leave out those who are in the unit already, so that the second officer differs from the first.
	askOfficer := func(name, label, hint string) {
		others := slices.DeleteFunc(c.posts(), func(post view.Choice) bool {
			return unit.ListsOfficer(officerOf(post.Value))
		})
		suggestion := suggest(neededRole{Named: procedure.Named{Name: name}})
		in := c.Choose("role."+name, label, suggestion, "", others).WithHint(hint).Required()
		if in.Value() != "" {
			c.file.SetPost(ui.OutsideUnit, officerOf(in.Value()), nil)
		}
	}

	staff := len(unit.Officers) // before the answers add to them
	hasAnswers := func(r neededRole) bool { return r.needsPerson }
	if staff < 1 && slices.ContainsFunc(roles, hasAnswers) {
		askOfficer(ui.OutsideUnit, c.Tr("Who enters the answers of outside bodies?"),
			c.Tr("This applies only to roles that you gave to «Outside bodies». In interlinked cases, the desk enters the answers. The waiting time is not charged to your units."))
	}
	if staff < 2 && slices.ContainsFunc(roles, func(r neededRole) bool { return r.needsPerson && r.needsTwo }) {
		askOfficer(outsideSecond, c.Tr("Second person"), c.Tr("Some steps must be entered by a second person."))
	}

	for _, role := range roles {
		c.giveRole(role, ui.OutsideUnit)
	}
}

// officerOf returns the officer of one of [change.posts].
func officerOf(post string) string {
	_, officer, _ := strings.Cut(post, " ")
	return officer
}
