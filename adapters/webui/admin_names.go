package webui

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/external"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// asNewcomer is the choice that makes an officer of a name. No id has a space.
const asNewcomer = "new officer"

// matchNames asks who is meant by each name that holds open cases in the official lists and fits no officer, or
// several.
func (c *change) matchNames() error {
	doc, err := external.For(c.client).CheckLists(c.ctx(), "", nil)
	if err != nil {
		return err
	}
	wasUsed, err := c.usedIDs()
	if err != nil {
		return err
	}
	// An earlier answer of the same form may have added an officer or a unit to the file.
	isTaken := func(id string) bool { return wasUsed(id) || c.file.HasOfficer(id) || c.file.Unit(id) != nil }

	c.title = c.say("Match the names")
	c.lead = c.say("Each officer then finds their cases on their desk. Leave people of other offices as they are.")
	if len(doc.Unmatched) == 0 {
		c.lead = c.say("Every name in the lists matches an officer.")
	}

	for _, name := range doc.Unmatched {
		choices := c.officersWithUnits(name.Officers)
		// A name that fits several officers is one of them, so a new officer is offered only if it fits nobody.
		if name.Officers == nil {
			choices = slices.Insert(choices, 0, view.Choice{Value: asNewcomer, Title: c.say("Add as a new officer")})
		}
		in := c.choose("name."+name.ListedAs, name.Name, "", c.say("Leave as it is"), choices).
			hint(strings.TrimPrefix(name.Unit+c.say(", %d {case|cases}", name.Open), ", "))

		switch id := in.Value(); id {
		case "": // left as it is
		case asNewcomer:
			c.addListed(name, isTaken)
		default: // the name joins those by which the lists know this officer, which semicolons separate
			person := c.file.People()[id]
			person.ListedAs = strings.TrimPrefix(person.ListedAs+"; "+name.ListedAs, "; ")
			c.file.SetPerson(id, person)
		}
	}
	return nil
}

// officersWithUnits returns some officers, or all for nil, so that namesakes can be told apart.
func (c *change) officersWithUnits(only []string) []view.Choice {
	list := c.officers()
	if only != nil {
		list = slices.DeleteFunc(list, func(o view.Choice) bool { return !slices.Contains(only, o.Value) })
	}

	for i, officer := range list {
		id := officer.Value
		isTheirUnit := func(u organisation.Unit) bool { return u.ID != outsideUnit && u.HasMember(id) }
		if at := slices.IndexFunc(c.file.Units, isTheirUnit); at >= 0 {
			list[i].Title += ", " + c.file.Units[at].Title.In(c.lang)
		}
		if only != nil {
			list[i].Title += " (" + cmp.Or(c.file.People()[id].Login, id) + ")"
		}
	}
	return list
}

// addListed makes an officer of a name, in the unit that the list gives. It adds the unit if need be.
func (c *change) addListed(name external.UnmatchedName, isTaken func(id string) bool) {
	title := cmp.Or(name.Unit, c.district.Title)
	titled := organisation.UnitsTitled(c.file.Units, title)
	at := slices.IndexFunc(c.file.Units, func(u organisation.Unit) bool {
		return slices.Contains(titled, u.ID) || i18n.Fold(u.Title.VI) == i18n.Fold(title)
	})
	if at < 0 {
		at = len(c.file.Units)
		unit := organisation.Unit{ID: organisation.NewID(title, isTaken), Title: i18n.Verbatim(title)}
		c.file.Units = append(c.file.Units, unit)
	}

	id := organisation.NewID(name.Name, isTaken)
	c.file.SetPost(c.file.Units[at].ID, id, []string{organisation.ListReader})
	c.file.SetPerson(id, organisation.Person{Name: name.Name, Login: id})
	c.newcomers = append(c.newcomers, id)
}
