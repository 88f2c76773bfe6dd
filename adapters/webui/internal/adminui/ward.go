package adminui

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// editWard builds the form that edits a district's name, its code for case numbers, and its chair. It applies the
// submitted values to c.file.
func (c *change) editWard() error {
	c.title = c.Tr("Name, code and chair")
	name := c.Ask("ward", "text", c.Tr("Name on receipts"), c.file.Title.In(c.Lang)).Required()
	c.file.Title = name.Title(c.file.Title)
	c.askCode()

	current := ui.Deref(c.topUnit()).Head
	if chair := c.chooseChair(current, c.Tr("Nobody yet"), c.officers()).Value(); chair != current {
		c.setChair(chair)
	}

	c.askDate()
	return nil
}

// askCode adds the input for the district's optional code, such as "H99.12.07", which is the prefix of new case
// numbers. It stores the code in c.file in upper case, and marks the input if the code is invalid.
func (c *change) askCode() *forms.Input {
	in := c.Ask("code", "text", c.Tr("The office's code"), c.file.Code)
	in.WithHint(c.Tr("Optional. Case numbers begin with this code, such as H99.12.07"))
	c.file.Code = strings.ToUpper(in.Value())
	if slices.ContainsFunc(c.file.Check(), func(f organisation.Diagnostic) bool { return f.Path == "code" }) {
		in.Refuse("A code has only letters, digits, and dots between them.")
	}
	return in
}

// chooseChair adds the menu for choosing the chair, who leads the district. current is the id of the officer to
// preselect, and emptyLabel is the label of the empty option.
func (c *change) chooseChair(current, emptyLabel string, people []view.Choice) *forms.Input {
	return c.Choose("chair", c.Tr("Who is the chair?"), current, emptyLabel, people).WithHint(
		c.Tr("The chair can read and reassign the cases of all units, and send reminders about them."))
}

// committeeUnit is the id that setChair gives to the district's top unit, the People's Committee, if it has to create
// that unit.
const committeeUnit = "committee"

// topUnit returns the district's top unit, whose head is the chair. Only units without a parent qualify. It prefers a
// unit that is titled "People's Committee", Viet Nam's local executive, and otherwise takes the first unit that has
// subunits. It returns nil if neither exists.
func (a *Administration) topUnit() *organisation.Unit {
	var top *organisation.Unit
	for i := range a.file.Units {
		unit := &a.file.Units[i]
		if unit.Parent != "" {
			continue
		}
		if committeeName.MatchString(i18n.Fold(unit.Title.VI)) {
			return unit
		}

		isBelow := func(other organisation.Unit) bool { return other.Parent == unit.ID }
		if top == nil && slices.ContainsFunc(a.file.Units, isBelow) {
			top = unit
		}
	}
	return top
}

// setChair puts the district's units under the given chair, the officer who leads the district. It makes that officer
// the head of the top unit, and creates the top unit if necessary. Every other unit without a parent becomes a subunit
// of the top unit, except ui.OutsideUnit, which stands for bodies outside the district.
func (c *change) setChair(chair string) {
	top := c.topUnit()
	if top == nil {
		committee := organisation.Unit{
			ID:    committeeUnit,
			Title: i18n.T("People's Committee"),
			Level: catalogue.CommuneLevel,
		}
		c.file.Units = append(c.file.Units, committee)
		top = &c.file.Units[len(c.file.Units)-1]
	}
	top.Head = chair

	for i := range c.file.Units {
		if unit := &c.file.Units[i]; unit.Parent == "" && unit != top && unit.ID != ui.OutsideUnit {
			unit.Parent = top.ID
		}
	}
}
