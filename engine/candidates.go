package engine

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// candidate is something with what people may call it.
type candidate struct {
	id         string
	names      []string // Vietnamese, English, and any others
	gone       bool     // it is no more
	fullNumber string   // the number of a case, with its district
}

// format shows it in a language, with its id.
func (c *candidate) format(l i18n.Lang) string {
	if c.fullNumber != "" {
		return c.fullNumber
	}
	name := ""
	if len(c.names) > 0 {
		name = c.names[0]
	}
	if l == i18n.EN && len(c.names) > 1 {
		name = c.names[1]
	}
	if name == "" || name == c.id {
		return "«" + c.id + "»"
	}
	return name + " («" + c.id + "»)"
}

// hasName reports whether a folded name is one of its own.
func (c *candidate) hasName(folded string) bool {
	return folded != "" && (i18n.Fold(c.id) == folded || slices.ContainsFunc(c.names, func(n string) bool { return i18n.Fold(n) == folded }))
}

type candidates []candidate

// maxSuggestions is how many names an error tells.
const maxSuggestions = 5

func (all *candidates) add(id string, gone bool, names ...string) {
	*all = append(*all, candidate{id: id, names: names, gone: gone})
}

// addProcedure adds a procedure or, for NounState, its states.
func (all *candidates) addProcedure(noun Noun, m *procedure.Machine, gone bool) {
	if noun == NounProcedure {
		all.add(m.Name, gone, m.Title.VI, m.Title.EN)
		return
	}
	for _, s := range m.States {
		all.add(s.Name, gone, s.Title.VI, s.Title.EN)
	}
}

func (all candidates) find(noun Noun, typed string) (string, error) {
	folded := i18n.Fold(typed)
	for _, fits := range []func(*candidate) bool{
		func(c *candidate) bool { return c.id == typed },
		func(c *candidate) bool { return !c.gone && c.hasName(folded) },
		func(c *candidate) bool { return c.hasName(folded) },
	} {
		var meant candidates
		for i := range all {
			if fits(&all[i]) && !slices.ContainsFunc(meant, func(c candidate) bool { return c.id == all[i].id }) {
				meant = append(meant, all[i])
			}
		}
		if len(meant) == 1 {
			return meant[0].id, nil
		}
		if len(meant) > 1 {
			hint := bilingual("nêu mã", "name one by its id")
			if noun == NounCase {
				hint = bilingual("nêu mã đầy đủ", "name one by its whole number")
			}
			return "", &Error{Kind: ErrInvalid, Message: meant.list("«"+typed+"» có thể là: ", "«"+typed+"» may mean: "), Hint: hint}
		}
	}
	err := newError(ErrNotFound, "không có "+noun.title.VI+" «"+typed+"»", "no "+noun.title.EN+" «"+typed+"»")
	if near := all.nearest(folded); len(near) > 0 {
		err.Hint = near.list("gần nhất: ", "nearest: ")
	}
	return "", err
}

// nearest are those that may have been meant: few letters differ, or one name is part of
// the other; all where they are few.
func (all candidates) nearest(folded string) candidates {
	distance := func(c candidate) int {
		best := 1 << 10
		for _, name := range append([]string{c.id}, c.names...) {
			switch name = i18n.Fold(name); {
			case name == "" || folded == "":
			case i18n.IsNear(folded, name):
				best = min(best, i18n.Distance(folded, name))
			case len(folded) > 2 && strings.Contains(name, folded) || len(name) > 2 && strings.Contains(folded, name):
				best = min(best, 1<<8)
			}
		}
		return best
	}
	var list candidates
	for _, c := range all {
		if !slices.ContainsFunc(list, func(x candidate) bool { return x.id == c.id }) {
			list = append(list, c)
		}
	}
	slices.SortStableFunc(list, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(distance(a), distance(b)), cmp.Compare(a.id, b.id))
	})
	if len(list) > maxSuggestions {
		list = slices.DeleteFunc(list, func(c candidate) bool { return distance(c) == 1<<10 })
	}
	return list[:min(len(list), maxSuggestions)]
}

// format lists all of them in a language.
func (all candidates) format(l i18n.Lang) string {
	words := make([]string, len(all))
	for i := range all {
		words[i] = all[i].format(l)
	}
	return strings.Join(words, ", ")
}

// list is a list of them behind some words, cut short where they are many.
func (all candidates) list(vi, en string) i18n.Text {
	list := func(l i18n.Lang) string {
		if len(all) > maxSuggestions {
			return all[:maxSuggestions].format(l) + ", …"
		}
		return all.format(l)
	}
	return bilingual(vi+list(i18n.VI), en+list(i18n.EN))
}
