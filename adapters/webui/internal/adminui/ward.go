package adminui

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/adapters/webui/internal/catalogue"
	"github.com/motcua/motcua/adapters/webui/internal/forms"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/view"
)

// editWard changes the ward's name, its code and its chair.
func (c *change) editWard() error {
	c.title = c.Tr("Name, code and chair")
	name := c.Ask("ward", "text", c.Tr("Name on receipts"), c.file.Title.In(c.Lang)).Required()
	c.file.Title = name.Title(c.file.Title)
	c.askCode()

	current := ui.Deref(c.topUnit()).Head
	if chair := c.chooseChair(current, c.Tr("Nobody yet"), c.officers()).Value(); chair != current {
		c.putUnder(chair)
	}

	c.askDate()
	return nil
}

// askCode asks for the code with which the numbers of new cases begin.
func (c *change) askCode() *forms.Input {
	in := c.Ask("code", "text", c.Tr("The office's code"), c.file.Code)
	in.WithHint(c.Tr("Optional. Case numbers begin with this code, such as H99.12.07"))
	c.file.Code = strings.ToUpper(in.Value())
	if slices.ContainsFunc(c.file.Check(), func(f organisation.Diagnostic) bool { return f.Path == "code" }) {
		in.Refuse("A code has only letters, digits, and dots between them.")
	}
	return in
}

// chooseChair asks who the chair is. none is the title of the empty choice.
func (c *change) chooseChair(current, none string, people []view.Choice) *forms.Input {
	return c.Choose("chair", c.Tr("Who is the chair?"), current, none, people).WithHint(
		c.Tr("The chair can read and reassign the cases of all units, and send reminders about them."))
}

// committeeUnit is the id of the unit above all others, if the staff list names no such unit.
const committeeUnit = "committee"

// topUnit returns the unit that the chair heads: one that is part of no other, and is called the committee or else has
// units below it. It returns nil if there is none.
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

// putUnder makes an officer the head of the top unit, which it adds if need be. Units that were part of no other become
// part of that one, except the outside bodies.
func (c *change) putUnder(chair string) {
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
