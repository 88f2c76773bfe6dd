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
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// boundTo returns the ids of the units that perform a role in the configuration being edited, or nil if there are none.
// It also accepts the name of a department, such as "tax" for the roles "head@tax" and "officer@tax".
func (c *change) boundTo(role string) []string {
	if i := slices.IndexFunc(c.file.Roles, func(b organisation.Binding) bool { return b.Role == role }); i >= 0 {
		return c.file.Roles[i].Units
	}
	return nil
}

// neededRole describes a role that the selected procedures use, and what the district must assign to it. Most roles
// need both a unit and an officer. needsPerson is false if a unit is enough, as for a role that only says where child
// cases are sent.
type neededRole struct {
	procedure.Named
	procedures  []string // the titles of the procedures that use the role
	needsPerson bool
	// needsTwo is true if the role may need a second officer, as when whoever drafts a result must not approve it.
	needsTwo bool
	// needsUnit is false if the role may stay unassigned, because it stands for an office that may be outside the
	// district.
	needsUnit bool
}

// neededRoles returns the roles that a district must or may assign to its units in order to run the given procedures. A
// role that several procedures use appears once, with their requirements combined.
func (c *change) neededRoles(definitions []*procedure.Definition) []neededRole {
	var roles []neededRole
	for _, definition := range definitions {
		for _, role := range definition.Roles {
			// Skip the roles of another office's staff, because that office assigns them. Keep the role that stands for
			// the office itself, because the office may be a unit of this district.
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

// staffNeededFor reports whether a district needs an officer in the given role to run a procedure, and whether it needs
// a second officer.
//
// Most roles need an officer. The exception is a role whose sole purpose is to identify the unit that receives child
// cases. The child's procedure has its own roles for doing the work.
//
// A second officer is assumed to be needed if one of the role's transitions requires a separation of duties (NotBy).
// For example, whoever drafted a result may be barred from approving it.
func staffNeededFor(definition *procedure.Definition, role string) (needsPerson, needsTwo bool) {
	excludesSomebody := func(transition procedure.TransitionDef) bool { return len(transition.NotBy) > 0 }

	var owns, receives, answers bool
	for _, state := range definition.States {
		if state.Owner == role {
			owns = true
			needsTwo = needsTwo || slices.ContainsFunc(state.Transitions, excludesSomebody)
		}
		receives = receives || state.At == role
		for _, child := range definition.Opens(&state) {
			if child.At == role {
				receives = true
				// a request for an opinion, which an officer in this role must give
				answers = answers || child.Procedure == ""
			}
		}
	}

	onlyReceives := receives && !owns && !answers
	return !onlyReceives, needsTwo
}

// outsideSecond is a pseudo-role on the set-up form, which asks who fills each role. When a body outside the district
// performs a step, an officer records its answer. Under outsideSecond, the form asks for a second officer who can do
// so.
const outsideSecond = "outside_second"

var outsideTitle = i18n.T("Outside bodies")

// fillRoles adds a menu to the form for each role of the listed procedures that nobody performs yet, and applies the
// submitted choices to s.file. The value of a menu is one of these:
//
//   - A unit id, which gives the role to those officers of that unit who handle cases.
//   - A unit id and an officer id, separated by a space.
//   - ui.OutsideUnit, if a body outside the district performs the role.
func (s *setup) fillRoles(list []*procedure.Definition) {
	// The built-in procedure for internal tasks can involve almost any unit, so fill its roles without asking.
	if slices.ContainsFunc(list, func(d *procedure.Definition) bool { return d.Name == taskProcedure }) {
		s.fillTaskRoles()
	}

	outside := view.Choice{Value: ui.OutsideUnit, Title: outsideTitle.In(s.Lang)}
	units := s.units(ui.OutsideUnit)
	posts := s.posts()

	var ofOutside []neededRole
	ofBody := map[string][]neededRole{}
	for _, role := range s.neededRoles(list) {
		// Roles such as "head@tax" and "officer@tax" belong to one body (department), here "tax". Collect them for a
		// shared menu, which is added below. A role that already has a unit of its own is handled separately.
		if _, body := procedure.SplitRole(role.Name); body != "" && s.boundTo(role.Name) == nil {
			ofBody[body] = append(ofBody[body], role)
			continue
		}
		if s.isRoleFilled(role) {
			continue
		}

		// If the role needs no officer, offer only units.
		label := s.Tr("Which unit is “%s”?", role.Title.In(s.Lang))
		choices := units
		if role.needsPerson {
			label = s.Tr("Who is “%s”?", role.Title.In(s.Lang))
			choices = slices.Concat(s.wholeUnits(), posts)
		}
		if !role.needsUnit { // optional: the front desk can record another office's answers
			s.askOffice(role, label, choices)
			continue
		}
		in := s.Choose("role."+role.Name, label, s.suggest(role), "", append(slices.Clip(choices), outside))
		in.WithHint(s.summariseTitles(role.procedures)).Required()

		// Leave the roles of outside bodies to fillOutside, which asks once who will record all their answers.
		if answer := in.Value(); answer == ui.OutsideUnit {
			ofOutside = append(ofOutside, role)
		} else if answer != "" {
			s.giveRole(role, answer)
		}
	}

	for _, body := range slices.Sorted(maps.Keys(ofBody)) {
		roles := ofBody[body]
		if s.boundTo(body) == nil {
			answer := s.askBody(body, roles, append(slices.Clip(units), outside))
			if answer == ui.OutsideUnit {
				ofOutside = append(ofOutside, roles...)
				continue
			}
		}
		if s.boundTo(body) != nil { // nil until the user has chosen a unit in askBody
			s.fillRanks(body, roles)
		}
	}

	s.fillOutside(ofOutside)
}

// askOffice adds an optional menu for a role that stands for another office, such as an office that gives opinions. If
// the office is part of this district, the user picks its unit or officer, who then gets the role. Otherwise the role
// stays unassigned, and the front desk records the office's answers.
func (s *setup) askOffice(role neededRole, label string, choices []view.Choice) {
	in := s.Choose("role."+role.Name, label, "", s.Tr("An outside body; the desk records its answers"), choices)
	in.WithHint(s.summariseTitles(role.procedures))
	if answer := in.Value(); answer != "" {
		s.giveRole(role, answer)
	}
}

// taskProcedure names the shipped procedure with which a district's leaders give a task to a unit.
const taskProcedure = "assigned-task"

// fillTaskRoles assigns the roles for the procedure that a district's leaders use to give tasks to units
// (taskProcedure). Every unit, except the one that the leaders belong to, becomes eligible to take charge of a task or
// to help with one. On such a task, each of the unit's staff has their [setup.usualRank].
func (s *setup) fillTaskRoles() {
	var units []string
	for i := range s.file.Units {
		unit := &s.file.Units[i]
		if s.isLeadersUnit(unit) {
			continue
		}
		units = append(units, unit.ID)
		for _, officer := range unit.Officers {
			if rank := s.usualRank(unit, officer.ID); rank != "" {
				s.addRank(unit.ID, officer.ID, rank)
			}
		}
	}

	for _, body := range catalogue.TaskBodies {
		s.file.Roles = organisation.WithBinding(s.file.Roles, body, units)
	}
}

// leadersName matches the usual titles for the unit of a district's leaders, after [i18n.Fold] has removed case,
// accents and spaces.
var leadersName = regexp.MustCompile("lanhdao|thuongtruc|chutich|leader|chair")

// isLeadersUnit guesses whether a unit consists of the district's leaders. That is so if it is the top unit, or if its
// title contains a word such as "leader" or "chair".
func (c *change) isLeadersUnit(unit *organisation.Unit) bool {
	return unit.ID == ui.Deref(c.topUnit()).ID || leadersName.MatchString(i18n.Fold(unit.Title.VI))
}

// isRoleFilled reports whether the district already has somebody to perform a role, so that the form need not ask. The
// role must be assigned to a unit. If the role needs a person, an officer of such a unit must also hold it.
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

// askBody adds a menu that asks which of the district's units acts as a given body. A body is a department that
// procedures refer to, such as "tax" in the role "head@tax". The caller passes the body's roles, of which there must be
// at least one.
//
// It returns the id of the chosen unit, or "" if none is chosen yet, and records the choice in s.file. If the user says
// that the body is outside the district, it returns ui.OutsideUnit and records nothing.
func (s *setup) askBody(body string, roles []neededRole, units []view.Choice) string {
	// Describe the body by the title of its "officer" role if it has one, and otherwise by its first role.
	named := roles[0]
	isOfOfficer := func(r neededRole) bool { return strings.HasPrefix(r.Name, procedure.RankOfficer) }
	if i := slices.IndexFunc(roles, isOfOfficer); i >= 0 {
		named = roles[i]
	}

	label := s.Tr("Which unit has the role “%s”?", named.Title.In(s.Lang))
	suggestion := s.suggest(neededRole{Named: procedure.Named{Name: body}})
	in := s.Choose("role."+body, label, suggestion, "", units).Required()
	in.WithHint(s.Tr("The unit's head gets the role of head, and the others who handle cases, except the registry clerk, get the role of officer"))

	unit := in.Value()
	if unit != "" && unit != ui.OutsideUnit {
		s.file.Bind(body, unit)
	}
	return unit
}

// fillRanks finds officers for the roles of one body (a department), such as "head@tax" and "officer@tax". The part
// before the "@" is the rank. The body must already be assigned to a unit. Roles that have an officer, or need none,
// are skipped.
//
// Without asking, it gives the unit's staff their [setup.usualRank]. For any role that is then still unfilled, it adds a menu
// in which the user picks an officer.
func (s *setup) fillRanks(body string, roles []neededRole) {
	units := s.boundTo(body)
	for _, role := range roles {
		// A body can span several units. Take the first in which somebody holds this role, or else the first of all.
		// The lookup gives nil if that unit is not in s.file, as when it belongs to another district.
		unit := s.file.Unit(organisation.UnitsOfBody(units, role.Name, s.file.Unit)[0])
		if unit == nil || !role.needsPerson || len(unit.OfficersInRole(role.Name)) > 0 {
			continue
		}

		rank, _ := procedure.SplitRole(role.Name)
		for _, officer := range unit.Officers {
			if rank == s.usualRank(unit, officer.ID) {
				s.addRank(unit.ID, officer.ID, rank)
			}
		}
		if len(unit.OfficersInRole(role.Name)) > 0 {
			continue
		}

		// The role is still unfilled, so ask the user. Either it has another rank, such as "signer", or the unit has no
		// head or no other officers.
		label := s.Tr("Who is “%s”?", role.Title.In(s.Lang))
		in := s.Choose("role."+role.Name, label, "", "", s.posts()).
			WithHint(s.summariseTitles(role.procedures)).Required()
		if in.Value() != "" {
			s.addRank(unit.ID, officerOf(in.Value()), rank)
		}
	}
}

// usualRank returns an officer's default rank in a unit: "head" for the unit's head, "officer" for the others who
// handle cases, except registry clerks, and otherwise "". A rank is the first part of a role such as "head@tax". It
// holds for all of the unit's work, so a clerk with the rank "officer" would be asked to draft birth certificates.
func (s *setup) usualRank(unit *organisation.Unit, officer string) string {
	switch {
	case officer == unit.Head:
		return procedure.RankHead
	case !slices.Contains(s.workers, officer) || s.isRegistryClerk(officer):
		return ""
	}
	return procedure.RankOfficer
}

// addRank gives an officer a rank in a unit. A rank is the first part of a department's role, such as "signer" in
// "signer@tax".
//
// A district-wide role may have the same name as the rank. Calling addRole alone could give that role to the officer's
// unit, so addRank undoes this side effect.
func (c *change) addRank(unit, officer, rank string) {
	bound := slices.Clone(c.boundTo(rank))
	c.addRole(unit, officer, rank)
	c.restoreBinding(rank, bound)
}

// restoreBinding sets the units that perform a district-wide role, such as "signer". If units is nil, the role is left
// without any.
//
// It undoes a side effect of [organisation.File.SetPost]. Making an officer the signer of one department also gives
// their unit the district-wide role "signer", which it must not get.
func (c *change) restoreBinding(rank string, units []string) {
	c.file.Roles = slices.DeleteFunc(c.file.Roles, func(b organisation.Binding) bool { return b.Role == rank })
	if units != nil {
		c.file.Roles = append(c.file.Roles, organisation.Binding{Role: rank, Units: units})
	}
}

// addRole gives an officer a role in a unit, and keeps their other roles. It adds the officer to the unit if necessary.
// The unit must exist in c.file.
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

// wholeUnits returns the menu options that give a role to everybody who handles cases in a unit. There is one option
// for each of the district's own units that has at least two such officers.
func (s *setup) wholeUnits() (choices []view.Choice) {
	for _, choice := range s.units(ui.OutsideUnit) {
		if n := len(s.workersOf(choice.Value)); n > 1 {
			choices = append(choices, view.Choice{Value: choice.Value, Title: s.Tr("%s: all %d who handle cases", choice.Title, n)})
		}
	}
	return choices
}

// posts returns a menu option for each officer in each of the district's own units, sorted by title. An option's value
// is the unit id and the officer id, separated by a space. If several officers have the same name, their titles include
// their logins.
func (c *change) posts() []view.Choice {
	people := c.file.People()
	namesakes := organisation.Namesakes(people)

	var posts []view.Choice
	for _, unit := range c.file.Units {
		if unit.ID == ui.OutsideUnit { // stands for outside bodies, and borrows its officers from the other units
			continue
		}
		for _, officer := range unit.Officers {
			name := cmp.Or(namesakes[officer.ID], people[officer.ID].Name, officer.ID)
			title := name + ", " + unit.Title.In(c.Lang)
			posts = append(posts, view.Choice{Value: unit.ID + " " + officer.ID, Title: title})
		}
	}
	return forms.SortedChoices(c.Lang, posts)
}

// giveRole applies the user's choice of who performs a role. The answer is a unit id, optionally followed by a space
// and an officer id. giveRole binds the role to that unit. If the role needs officers, the named officer gets the role,
// or those of the unit who handle cases if the answer names none.
func (s *setup) giveRole(role neededRole, answer string) {
	unit, officer, isPerson := strings.Cut(answer, " ")
	u := s.file.Unit(unit)
	for _, o := range u.Officers {
		isOfWholeUnit := !isPerson && (unit == ui.OutsideUnit || slices.Contains(s.workers, o.ID))
		if role.needsPerson && (o.ID == officer || isOfWholeUnit) {
			s.addRole(unit, o.ID, role.Name)
		}
	}
	s.file.Bind(role.Name, unit)
}

// fillOutside assigns the roles of bodies outside the district, such as the land registry. Those bodies do not use this
// system, so the district's own officers enter their answers.
//
// The roles go to a stand-in unit, ui.OutsideUnit, which is created if necessary. The roles may need one or two
// officers. If the unit has too few, fillOutside adds menus to choose them.
func (s *setup) fillOutside(roles []neededRole) {
	if roles == nil {
		return
	}
	if s.file.Unit(ui.OutsideUnit) == nil {
		s.file.Units = append(s.file.Units, organisation.Unit{ID: ui.OutsideUnit, Title: outsideTitle})
	}
	unit := s.file.Unit(ui.OutsideUnit)

	// Leave out officers who are already in the unit, so that the second officer differs from the first.
	askOfficer := func(name, label, hint string) {
		others := slices.DeleteFunc(s.posts(), func(post view.Choice) bool {
			return unit.ListsOfficer(officerOf(post.Value))
		})
		suggestion := s.suggest(neededRole{Named: procedure.Named{Name: name}})
		in := s.Choose("role."+name, label, suggestion, "", others).WithHint(hint).Required()
		if in.Value() != "" {
			s.file.SetPost(ui.OutsideUnit, officerOf(in.Value()), nil)
		}
	}

	staff := len(unit.Officers) // counted before askOfficer adds any
	hasAnswers := func(r neededRole) bool { return r.needsPerson }
	if staff < 1 && slices.ContainsFunc(roles, hasAnswers) {
		askOfficer(ui.OutsideUnit, s.Tr("Who enters the answers of outside bodies?"),
			s.Tr("This person records the answers for the roles that you gave to “Outside bodies”. Answers to child cases are recorded by the desk instead. Time spent waiting for an answer is not charged to your units."))
	}
	if staff < 2 && slices.ContainsFunc(roles, func(r neededRole) bool { return r.needsPerson && r.needsTwo }) {
		askOfficer(outsideSecond, s.Tr("Second person"), s.Tr("Some steps must be entered by a different person from the one who entered an earlier step."))
	}

	for _, role := range roles {
		s.giveRole(role, ui.OutsideUnit)
	}
}

// officerOf returns the officer id from a menu value made by [change.posts], which has the form "unitID officerID".
func officerOf(post string) string {
	_, officer, _ := strings.Cut(post, " ")
	return officer
}
