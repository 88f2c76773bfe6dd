package source

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file edits texts of the form "Vietnamese | English" for an editor that shows one language at a time.

// putWording is like [putText] for a cell that shows a text in lang. A bilingual text keeps its other language.
func putWording(n *node, key, cell string, lang i18n.Lang) bool {
	return putText(n, key, reworded(bothLanguages(n.get(key)), cell, lang))
}

// reworded returns what a file should say after old, shown in lang, was changed to cell. For example, "Ký | Sign" and
// the English cell "Approve" give "Ký | Approve". A cell that is empty, or has both languages, replaces the whole text.
func reworded(old i18n.Text, cell string, lang i18n.Lang) string {
	cell = tidy(cell)
	if both, ok := i18n.Parse(cell); ok && strings.Contains(cell, "|") {
		return both.String()
	}

	switch {
	case cell == "" || old.VI == old.EN || cellShows(cell, old):
		return cell
	case lang.Known() == i18n.VI:
		old.VI = cell
	default:
		old.EN = cell
	}
	return old.String()
}

// otherLanguage returns the language of a bilingual text that a cell in lang does not show.
func otherLanguage(lang i18n.Lang) i18n.Lang {
	if lang.Known() == i18n.VI {
		return i18n.EN
	}
	return i18n.VI
}

// rewordedLimit is like [reworded] for a cell that holds either a time limit or the reason why there is none. Only a
// reason has two languages.
func rewordedLimit(old i18n.Text, cell string, lang i18n.Lang) string {
	cell = tidy(cell)
	if _, isLimit := parseLimit(cell); isLimit || isDecimal(cell) || strings.EqualFold(cell, notCounted.VI) {
		return cell
	}
	return reworded(old, cell, lang)
}

// rewordedRole is like [reworded] for a cell that chooses a role or an office by its title, and which showed the one
// called name. A cell that has no word of the old title names somebody else, and so keeps nothing of that title.
func rewordedRole(roles []procedure.Named, name, cell string, lang i18n.Lang) string {
	i := indexOfNamed(roles, name)
	isInCell := func(word string) bool { return strings.Contains(i18n.Fold(cell), i18n.Fold(word)) }
	if i < 0 || !slices.ContainsFunc(strings.Fields(roles[i].Title.In(lang)), isInCell) {
		return cell
	}
	return reworded(roles[i].Title, cell, lang)
}
