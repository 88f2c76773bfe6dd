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

// matchNames asks who is meant by each name in the official lists that fits no officer, or several.
func (c *change) matchNames() error {
	doc, err := external.For(c.client).CheckLists(c.ctx(), "", nil)
	if err != nil {
		return err
	}
	isTaken, err := c.usedIDs()
	if err != nil {
		return err
	}
	c.title = c.say("Match the names")
	c.lead = c.say("Each officer then finds their cases on their desk. Leave people of other offices as they are.")
	if len(doc.Unmatched) == 0 {
		c.lead = c.say("Every name in the lists matches an officer.")
	}
	for _, n := range doc.Unmatched {
		choices := c.officersWithUnits(n.Officers)
		if n.Officers == nil {
			choices = slices.Insert(choices, 0, view.Choice{Value: asNewcomer, Title: c.say("Add as a new officer")})
		}
		in := c.choose("name."+n.ListedAs, n.Name, "", c.say("Leave as it is"), choices).
			hint(strings.TrimPrefix(n.Unit+c.say(", %d {case|cases}", n.Open), ", "))
		switch id := in.Value(); id {
		case "":
		case asNewcomer:
			c.addListed(n, func(id string) bool { return isTaken(id) || c.file.HasOfficer(id) || c.file.Unit(id) != nil })
		default:
			person := c.file.People()[id]
			person.ListedAs = strings.TrimPrefix(person.ListedAs+"; "+n.ListedAs, "; ")
			c.file.SetPerson(id, person)
		}
	}
	return nil
}

// officersWithUnits returns some officers, or all for nil, so that namesakes can be told apart.
func (c *change) officersWithUnits(only []string) []view.Choice {
	list := slices.DeleteFunc(c.officers(), func(o view.Choice) bool { return only != nil && !slices.Contains(only, o.Value) })
	for i, o := range list {
		if at := slices.IndexFunc(c.file.Units, func(u organisation.Unit) bool { return u.ID != outsideUnit && u.HasMember(o.Value) }); at >= 0 {
			list[i].Title += ", " + c.file.Units[at].Title.In(c.lang)
		}
		if only != nil {
			list[i].Title += " (" + cmp.Or(c.file.People()[o.Value].Login, o.Value) + ")"
		}
	}
	return list
}

// addListed makes an officer of a name, in the unit that the list gives. It adds the unit if need be.
func (c *change) addListed(n external.UnmatchedName, isTaken func(id string) bool) {
	title := cmp.Or(n.Unit, c.district.Title)
	titled := organisation.UnitsTitled(c.file.Units, title)
	at := slices.IndexFunc(c.file.Units, func(u organisation.Unit) bool {
		return slices.Contains(titled, u.ID) || i18n.Fold(u.Title.VI) == i18n.Fold(title)
	})
	if at < 0 {
		at = len(c.file.Units)
		c.file.Units = append(c.file.Units, organisation.Unit{ID: organisation.NewID(title, isTaken), Title: i18n.Verbatim(title)})
	}
	id := organisation.NewID(n.Name, isTaken)
	c.file.SetPost(c.file.Units[at].ID, id, []string{organisation.ListReader})
	c.file.SetPerson(id, organisation.Person{Name: n.Name, Login: id})
	c.newcomers = append(c.newcomers, id)
}
