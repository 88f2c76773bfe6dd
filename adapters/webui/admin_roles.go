package webui

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

func (c *change) boundTo(role string) []string {
	if i := slices.IndexFunc(c.file.Roles, func(b organisation.Binding) bool { return b.Role == role }); i >= 0 {
		return c.file.Roles[i].Units
	}
	return nil
}

func isElsewhere(unit string) bool { return strings.Contains(unit, ":") }

// neededRole is a role of some procedures. One that only receives child cases needs a unit, and no officer.
type neededRole struct {
	procedure.Named
	procedures  []string // their titles
	needsPerson bool
	// needsTwo is set if it holds a case at a step that whoever made an earlier one may not make.
	needsTwo bool
}

func (c *change) neededRoles(list []*procedure.Definition) (roles []neededRole) {
	for _, d := range list {
		for _, role := range d.Roles {
			i := slices.IndexFunc(roles, func(r neededRole) bool { return r.Name == role.Name })
			if i < 0 {
				i = len(roles)
				roles = append(roles, neededRole{Named: role})
			}
			owns := slices.ContainsFunc(d.States, func(s procedure.StateDef) bool { return s.Owner == role.Name })
			receives := slices.ContainsFunc(d.States, func(s procedure.StateDef) bool {
				return slices.ContainsFunc(s.Opens, func(child procedure.ChildDef) bool { return child.At == role.Name })
			})
			answers := slices.ContainsFunc(d.States, func(s procedure.StateDef) bool {
				return slices.ContainsFunc(s.Opens, func(child procedure.ChildDef) bool { return child.At == role.Name && child.Procedure == "" })
			})
			roles[i].procedures = append(roles[i].procedures, d.Title.In(c.lang))
			roles[i].needsPerson = roles[i].needsPerson || owns || answers || !receives
			roles[i].needsTwo = roles[i].needsTwo || slices.ContainsFunc(d.States, func(s procedure.StateDef) bool {
				return s.Owner == role.Name && slices.ContainsFunc(s.Moves, func(m procedure.MoveDef) bool { return len(m.NotBy) > 0 })
			})
		}
	}
	return roles
}

// outsideUnit stands for the bodies that do not work in this database, such as other communes or the police. It is
// part of no other unit, so their time is charged to none of the ward's offices. An officer enters their answers.
const outsideUnit = "outside"

// outsideSecond names the question for a second officer who enters their answers.
const outsideSecond = "outside_second"

var outsideTitle = i18n.T("Outside bodies")

// fillRoles asks who has each role of some procedures that nobody has yet. An answer is a unit, for all its
// officers; a unit and an officer, with a space between; or outsideUnit. suggest returns the one to offer, or "".
func (c *change) fillRoles(list []*procedure.Definition, suggest func(neededRole) string) {
	outside := view.Choice{Value: outsideUnit, Title: outsideTitle.In(c.lang)}
	units, posts := c.units(outsideUnit), c.posts()
	var ofOutside []neededRole
	ofBody := map[string][]neededRole{}
	for _, role := range c.neededRoles(list) {
		if _, body := procedure.SplitRole(role.Name); body != "" && c.boundTo(role.Name) == nil {
			ofBody[body] = append(ofBody[body], role)
			continue
		}
		bound := c.boundTo(role.Name)
		isStaffed := slices.ContainsFunc(bound, func(id string) bool {
			return c.file.Unit(id) != nil && len(c.file.Unit(id).OfficersInRole(role.Name)) > 0
		})
		if isStaffed || bound != nil && !role.needsPerson {
			continue
		}
		label := c.say("Which unit is «%s»?", role.Title.In(c.lang))
		choices := units
		if role.needsPerson {
			label = c.say("Who is «%s»?", role.Title.In(c.lang))
			choices = slices.Concat(c.wholeUnits(), posts)
		}
		in := c.choose("role."+role.Name, label, suggest(role), "", append(slices.Clip(choices), outside)).hint(c.someOf(role.procedures))
		if answer := in.required().Value(); answer == outsideUnit {
			ofOutside = append(ofOutside, role)
		} else if answer != "" {
			c.giveRole(role, answer)
		}
	}
	for _, body := range slices.Sorted(maps.Keys(ofBody)) {
		if roles := ofBody[body]; c.boundTo(body) == nil && c.askBody(body, roles, suggest, append(slices.Clip(units), outside)) == outsideUnit {
			ofOutside = append(ofOutside, roles...)
		} else if c.boundTo(body) != nil {
			c.fillRanks(body, roles)
		}
	}
	c.fillOutside(ofOutside, suggest)
}

// askBody asks which unit a body is, and returns the answer. It binds the body to that unit, unless it is outsideUnit.
func (c *change) askBody(body string, roles []neededRole, suggest func(neededRole) string, choices []view.Choice) (unit string) {
	named := roles[max(0, slices.IndexFunc(roles, func(r neededRole) bool { return strings.HasPrefix(r.Name, procedure.RankOfficer) }))]
	label := c.say("Which unit has «%s»?", named.Title.In(c.lang))
	in := c.choose("role."+body, label, suggest(neededRole{Named: procedure.Named{Name: body}}), "", choices).required()
	in.hint(c.say("Its head gets the rank of head, the others that of officer"))
	if unit = in.Value(); unit != "" && unit != outsideUnit {
		c.file.Bind(body, unit)
	}
	return unit
}

// fillRanks gives the ranks of a body's roles that nobody in its units has: the unit's head becomes a head, and its other
// people officers. It asks who has any rank that is still missing.
func (c *change) fillRanks(body string, roles []neededRole) {
	units := c.boundTo(body)
	for _, role := range roles {
		u := c.file.Unit(organisation.UnitsOfBody(units, role.Name, c.file.Unit)[0])
		if u == nil || !role.needsPerson || len(u.OfficersInRole(role.Name)) > 0 {
			continue
		}
		rank, _ := procedure.SplitRole(role.Name)
		defer c.restoreBinding(rank, slices.Clone(c.boundTo(rank)))
		for _, o := range u.Officers {
			if rank == procedure.RankOfficer && o.ID != u.Head || rank == procedure.RankHead && o.ID == u.Head {
				c.addRole(u.ID, o.ID, rank)
			}
		}
		if len(u.OfficersInRole(role.Name)) > 0 {
			continue
		}
		in := c.choose("role."+role.Name, c.say("Who is «%s»?", role.Title.In(c.lang)), "", "", c.posts()).hint(c.someOf(role.procedures))
		if in.required().Value() != "" {
			c.addRole(u.ID, officerOf(in.Value()), rank)
		}
	}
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
	for _, choice := range c.units(outsideUnit) {
		if n := len(c.file.Unit(choice.Value).Officers); n > 1 {
			choices = append(choices, view.Choice{Value: choice.Value, Title: c.say("%s: all %d", choice.Title, n)})
		}
	}
	return choices
}

// posts returns each officer with their unit. Namesakes are told apart by their logins.
func (c *change) posts() (posts []view.Choice) {
	people, alike := c.file.People(), map[string]int{}
	for _, p := range people {
		alike[p.Name]++
	}
	for _, u := range c.file.Units {
		for _, o := range u.Officers {
			p := people[o.ID]
			name := cmp.Or(p.Name, o.ID)
			if alike[name] > 1 {
				name += " (" + cmp.Or(p.Login, o.ID) + ")"
			}
			if u.ID != outsideUnit {
				posts = append(posts, view.Choice{Value: u.ID + " " + o.ID, Title: name + ", " + u.Title.In(c.lang)})
			}
		}
	}
	return sortedChoices(posts)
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
	if c.file.Unit(outsideUnit) == nil {
		c.file.Units = append(c.file.Units, organisation.Unit{ID: outsideUnit, Title: outsideTitle})
	}
	u := c.file.Unit(outsideUnit)
	has := len(u.Officers)
	ask := func(name, label, hint string) {
		others := slices.DeleteFunc(c.posts(), func(post view.Choice) bool { return u.ListsOfficer(officerOf(post.Value)) })
		in := c.choose("role."+name, label, suggest(neededRole{Named: procedure.Named{Name: name}}), "", others).hint(hint).required()
		if in.Value() != "" {
			c.file.SetPost(outsideUnit, officerOf(in.Value()), nil)
		}
	}
	if has < 1 && slices.ContainsFunc(roles, func(r neededRole) bool { return r.needsPerson }) {
		ask(outsideUnit, c.say("Who enters the answers of outside bodies?"),
			c.say("Only for the roles that you gave to «Outside bodies»; the desk enters the answers in interlinked cases. The waiting time does not count against your offices."))
	}
	if has < 2 && slices.ContainsFunc(roles, func(r neededRole) bool { return r.needsPerson && r.needsTwo }) {
		ask(outsideSecond, c.say("Second person"),
			c.say("Some steps must be entered by a second person."))
	}
	for _, role := range roles {
		c.giveRole(role, outsideUnit)
	}
}

// officerOf returns the officer of one of [change.posts].
func officerOf(post string) string {
	_, officer, _ := strings.Cut(post, " ")
	return officer
}
