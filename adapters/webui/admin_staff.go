package webui

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

var errGone = &engine.Error{Kind: engine.ErrNotFound, Message: i18n.T("the district no longer has this person, unit or day; somebody may just have changed it")}

// namedOfficer returns the officer of the URL, who must be in the file.
func (a *administration) namedOfficer() (string, error) {
	id := a.r.URL.Query().Get("officer")
	if !a.file.HasOfficer(id) {
		return "", errGone
	}
	return id, nil
}

// editOfficer changes the post that an officer has in the unit of the URL. Without a unit it adds
// a post, and without an officer a person.
func (c *change) editOfficer() error {
	id := c.r.URL.Query().Get("officer")
	from := c.r.URL.Query().Get("unit")
	var post organisation.Officer
	if u := c.file.Unit(from); u != nil && u.ListsOfficer(id) {
		post = u.Officers[slices.IndexFunc(u.Officers, func(o organisation.Officer) bool { return o.ID == id })]
	} else if from != "" || id != "" && !c.file.HasOfficer(id) {
		return errGone
	}
	person := c.file.People()[id]
	if c.title = c.say("Another post for %s", c.district.OfficerName(id)); id == "" || from != "" {
		c.title = cmp.Or(c.district.OfficerName(id), c.say("Add an officer"))
		person.Name = c.ask("name", "text", c.say("Full name"), person.Name).required().Value()
		person.Email = c.ask("email", "email", c.say("E-mail"), person.Email).hint(c.say("For notifications, if any.")).Value()
		if person.ListedAs != "" {
			person.ListedAs = c.ask("listed_as", "text", c.say("Name in official lists"), person.ListedAs).
				hint(c.say("Separate several with semicolons.")).Value()
		}
		login := c.ask("login", "text", c.say("Login"), person.Login)
		if person.Login = login.Value(); id == "" {
			login.hint(c.say("Leave it empty to generate one."))
		}
	}
	units := slices.DeleteFunc(c.units(""), func(u view.Choice) bool { return u.Value != from && c.file.Unit(u.Value).ListsOfficer(id) })
	to := c.choose("unit", c.say("Unit"), from, "", units).required().Value()
	isHead := c.confirm("head", c.say("Heads this unit"), from != "" && c.file.Unit(from).Head == id)
	roles := c.askRoles(post.Roles, from)
	if c.askDate(); id == "" {
		isTaken, err := c.usedIDs()
		if err != nil {
			return err
		}
		id = organisation.NewID(person.Name, isTaken)
		c.newcomers = []string{id}
		person.Login = cmp.Or(person.Login, id)
	}
	if u := c.file.Unit(from); u != nil && u.Head == id {
		u.Head = ""
	}
	if isHead && to != "" {
		c.file.Unit(to).Head = id
	}
	for _, role := range slices.Sorted(maps.Keys(c.district.Roles)) {
		if rank, body := procedure.SplitRole(role); body != "" && slices.Contains(c.boundTo(body), to) && roles.Has(rank) && !slices.Contains(c.boundTo(rank), to) {
			defer c.restoreBinding(rank, slices.Clone(c.boundTo(rank)))
		}
	}
	if isHead || len(roles.Values) > 0 {
		c.file.SetPost(to, id, roles.Values)
	} else {
		to = ""
	}
	if to != from {
		c.file.RemovePost(from, id)
	}
	if _, isListed := c.file.People()[id]; !isListed && len(roles.Values) == 0 {
		roles.refuse("Tick at least one role.")
	}
	c.file.SetPerson(id, person)
	return nil
}

// maxRoleBoxes is the most roles that a form shows without folding any.
const maxRoleBoxes = 8

// askRoles asks for the ranks and roles of an officer in a unit, which is "" for a new post. Where titles are alike, it
// names procedures that have the role. If there are many, it folds away those that the unit is unlikely to need.
func (c *change) askRoles(current []string, unit string) *input {
	titles := maps.Clone(c.district.Roles)
	users := map[string][]string{}
	for role := range c.district.Roles {
		if rank, body := procedure.SplitRole(role); body != "" {
			delete(titles, role)
			titles[rank] = procedure.Ranks[slices.IndexFunc(procedure.Ranks, func(r procedure.Named) bool { return r.Name == rank })].Title.In(c.lang)
		}
	}
	for _, role := range current { // one may be left of a procedure that was dropped
		titles[role] = cmp.Or(titles[role], c.district.Roles[role], role)
	}
	for _, p := range c.district.Procedures {
		for role := range p.Roles {
			users[role] = append(users[role], p.Title)
		}
	}
	alike := map[string]int{}
	for _, title := range titles {
		alike[title]++
	}
	var choices []view.Choice
	notes := map[string]string{
		organisation.Administrator: c.say("Uses these pages; sees no cases"),
		organisation.ListReader:    c.say("Only for those who have no other role"),
		organisation.Auditor:       c.say("Reads every case of the district"),
	}
	for role, title := range titles {
		choices = append(choices, view.Choice{Value: role, Title: view.Capitalise(title)})
		if users[role] != nil && alike[title] > 1 {
			notes[role] = c.someOf(users[role])
		}
	}
	in := c.tick("roles", c.say("Roles"), current, sortedChoices(choices))
	if in.Notes = notes; len(choices) > maxRoleBoxes {
		in.fold(func(role string) bool {
			return procedure.IsRank(role) || role == "one_stop" || slices.Contains(c.boundTo(role), unit)
		})
	}
	return in
}

// someOf names one of some procedures, and counts the others.
func (c *change) someOf(titles []string) string {
	shortest := shortTitle(slices.MinFunc(titles, func(a, b string) int { return len(a) - len(b) }))
	if len(titles) == 1 {
		return shortest
	}
	return c.say("%s and %d more", shortest, len(titles)-1)
}

// usedIDs returns a test for the ids that were ever given in the district, or that are logins. A
// newcomer with the id of a leaver would get their history.
func (c *change) usedIDs() (func(string) bool, error) {
	used := map[string]bool{}
	for _, p := range c.file.People() {
		used[p.Login] = true
	}
	history, err := admin.For(c.client).DistrictHistory(c.ctx())
	for _, ch := range history.Changes {
		var u organisation.Unit
		if ch.Kind == string(organisation.UnitFact) && json.Unmarshal(ch.After, &u) == nil {
			used[ch.Key] = true
			for _, o := range u.Officers {
				used[o.ID] = true
			}
		}
	}
	return func(id string) bool { return used[id] || c.district.Names[id] != "" }, err
}

func (c *change) removeOfficer() error {
	id, err := c.namedOfficer()
	c.title = c.say("%s leaves", c.district.OfficerName(id))
	c.lead = c.say("They can no longer sign in. The cases that they hold return to their unit, with the same due dates.")
	for i := range c.file.Units {
		if u := &c.file.Units[i]; u.Head == id && err == nil {
			label := c.say("Who will head %s?", u.Title.In(c.lang))
			u.Head = c.choose("head."+u.ID, label, "", c.say("Nobody yet"), c.colleagues(id)).Value()
		}
	}
	c.askDate()
	c.file.RemoveOfficer(id)
	return err
}

// colleagues returns all officers but one, those who share a unit with them first.
func (c *change) colleagues(officer string) []view.Choice {
	isNear := func(other string) bool {
		return slices.ContainsFunc(c.file.Units, func(u organisation.Unit) bool { return u.ListsOfficer(officer) && u.ListsOfficer(other) })
	}
	list := slices.DeleteFunc(c.officers(), func(o view.Choice) bool { return o.Value == officer })
	slices.SortStableFunc(list, func(x, y view.Choice) int { return btoi(isNear(y.Value)) - btoi(isNear(x.Value)) })
	return list
}

// editAbsence records an absence, or changes the one that begins on the date of the URL.
func (c *change) editAbsence() error {
	id, err := c.namedOfficer()
	if err != nil {
		return err
	}
	c.title = c.say("Absence of %s", c.district.OfficerName(id))
	c.lead = c.say("A substitute can work on the absent officer's cases. Due dates do not change.")
	l := organisation.Leave{Officer: id, From: c.today}
	begins, isEdited := calendar.ParseDate(c.r.URL.Query().Get("from"))
	if i := slices.IndexFunc(c.file.Leave, func(l organisation.Leave) bool { return l.Officer == id && l.From == begins }); i >= 0 {
		l = c.file.Leave[i]
		c.file.Leave = slices.Delete(c.file.Leave, i, i+1)
	} else if isEdited {
		return errGone
	}
	from := c.ask("from", "date", c.say("First day"), dateValue(l.From)).required()
	to := c.ask("to", "date", c.say("Last day"), dateValue(l.To)).required()
	l.From, l.To = from.date(), to.date()
	l.Substitute = c.choose("substitute", c.say("Substitute"), l.Substitute, c.say("Nobody"), c.colleagues(id)).Value()
	if l.To < l.From {
		to.refuse("The last day is before the first.")
	}
	if !isEdited || !c.confirm("cancel", c.say("Cancel this absence"), false) {
		c.file.Leave = append(c.file.Leave, l)
	}
	return nil
}

// editUnit changes the unit of the URL, or adds one.
func (c *change) editUnit() error {
	id := c.r.URL.Query().Get("unit")
	u := c.file.Unit(id)
	if u == nil && id != "" {
		return errGone
	}
	parents := c.units(id)
	if u == nil {
		c.file.Units = append(c.file.Units, organisation.Unit{Parent: deref(c.topUnit()).ID})
		u = c.file.Unit("")
	}
	c.title = cmp.Or(u.Title.In(c.lang), c.say("Add a unit"))
	u.Title = c.ask("title", "text", c.say("of_unit::Name"), u.Title.In(c.lang)).required().title(u.Title)
	u.Parent = c.choose("parent", c.say("Part of"), u.Parent, c.say("No other unit"), parents).Value()
	u.Head = c.choose("head", c.say("Head"), u.Head, c.say("Nobody yet"), c.officers()).Value()
	forApplicants := c.say("Applicants see it.")
	u.Phone = c.ask("phone", "tel", c.say("Telephone"), u.Phone).hint(forApplicants).Value()
	u.Address = c.ask("address", "text", c.say("Address"), u.Address).hint(forApplicants).Value()
	bodies := c.askBodies(id)
	defer func() { c.bindBodies(u.ID, bodies) }() // a new unit gets its id below
	if c.askDate(); id != "" {
		return nil
	}
	if parent := c.file.Unit(u.Parent); parent != nil {
		u.Level = parent.Level
	}
	isTaken, err := c.usedIDs()
	u.ID = organisation.NewID(strings.Join(strings.Fields(u.Title.VI), ""), isTaken)
	return err
}

// askBodies asks for which of the procedures' bodies a unit works. It returns nil if they name no body.
func (c *change) askBodies(unit string) *input {
	var choices []view.Choice
	var current []string
	for _, role := range slices.Backward(slices.Sorted(maps.Keys(c.district.Roles))) { // an officer before a head
		if _, body := procedure.SplitRole(role); body != "" && !hasChoice(choices, body) {
			choices = append(choices, view.Choice{Value: body, Title: c.district.Roles[role]})
			if slices.Contains(c.boundTo(body), unit) {
				current = append(current, body)
			}
		}
	}
	if choices == nil {
		return nil
	}
	return c.tick("bodies", c.say("In procedures, this unit has"), current, sortedChoices(choices))
}

// bindBodies records the answer of askBodies.
func (c *change) bindBodies(unit string, in *input) {
	for _, body := range deref(in).Choices {
		if in.Has(body.Value) {
			c.file.Bind(body.Value, unit)
		} else if i := slices.IndexFunc(c.file.Roles, func(b organisation.Binding) bool { return b.Role == body.Value }); i >= 0 {
			c.file.Roles[i].Units = slices.DeleteFunc(c.file.Roles[i].Units, func(id string) bool { return id == unit })
		}
	}
}

func (c *change) mergeUnit() error {
	u := c.file.Unit(c.r.URL.Query().Get("unit"))
	if u == nil {
		return errGone
	}
	c.title = c.say("Merge %s", u.Title.In(c.lang))
	c.lead = c.say("Its officers, roles and open cases go to the unit that takes over.")
	successor := c.choose("successor", c.say("Unit that takes over"), "", "", c.units(u.ID)).required().Value()
	c.askDate()
	if heir := c.file.Unit(successor); heir != nil && heir.Head != "" && u.Head != "" && heir.Head != u.Head {
		c.warnings = append(c.warnings, c.say("%s ceases to be a head; %s stays the head of «%s». To change that, edit the unit after the merger.", c.district.OfficerName(u.Head), c.district.OfficerName(heir.Head), heir.Title.In(c.lang)))
	}
	c.file.Dissolve(u.ID, successor)
	return nil
}
