package forms

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// SortedChoices sorts a list by title, in place, and returns it.
func SortedChoices(list []view.Choice) []view.Choice {
	slices.SortFunc(list, func(x, y view.Choice) int {
		return cmp.Or(ui.CompareTitles(x.Title, y.Title), cmp.Compare(x.Value, y.Value))
	})
	return list
}

// HasChoice reports whether one of the choices has a value.
func HasChoice(choices []view.Choice, value string) bool {
	return slices.ContainsFunc(choices, func(c view.Choice) bool { return c.Value == value })
}

// ChoicesOf returns the choices of an option's field, or nil if its form has no field with that key.
func ChoicesOf(option *view.Option, key string) []view.Choice {
	return ui.Deref(option.Form.Field(key)).Choices
}
