package engine

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// candidate is something that people may mean, with the names that they may use for it.
type candidate struct {
	id         string
	title      i18n.Text // zero if it has none
	aliases    []string  // other names
	gone       bool      // it no longer exists
	fullNumber string    // for a case: its number and district
}

// names returns everything that people may call the candidate.
func (c *candidate) names() []string {
	return append([]string{c.id, c.title.VI, c.title.EN}, c.aliases...)
}

// label returns the candidate's title with its id.
func (c *candidate) label() i18n.Text {
	if c.fullNumber != "" {
		return i18n.Verbatim(c.fullNumber)
	}
	withID := func(title string) string {
		if title == "" || title == c.id {
			return "«" + c.id + "»"
		}
		return title + " («" + c.id + "»)"
	}
	return bilingual(withID(c.title.VI), withID(c.title.EN))
}

// hasName reports whether a folded text is the candidate's id or one of its names.
func (c *candidate) hasName(folded string) bool {
	return folded != "" && slices.ContainsFunc(c.names(), func(n string) bool { return i18n.Fold(n) == folded })
}

type candidates []candidate

// maxSuggestions is how many candidates an error lists.
const maxSuggestions = 5

func (all *candidates) add(id string, gone bool, title i18n.Text, aliases ...string) {
	*all = append(*all, candidate{id: id, title: title, aliases: aliases, gone: gone})
}

// addProcedure adds a procedure or, for NounState, its states.
func (all *candidates) addProcedure(noun Noun, m *procedure.Machine, gone bool) {
	if noun == NounProcedure {
		all.add(m.Name, gone, m.Title)
		return
	}
	for _, s := range m.States {
		all.add(s.Name, gone, s.Title)
	}
}

// find returns the id of the one candidate that typed names. An id beats a name, and an
// existing candidate beats one that is gone.
func (all candidates) find(noun Noun, typed string) (string, error) {
	folded := i18n.Fold(typed)
	for _, fits := range []func(*candidate) bool{
		func(c *candidate) bool { return c.id == typed },
		func(c *candidate) bool { return !c.gone && c.hasName(folded) },
		func(c *candidate) bool { return c.hasName(folded) },
	} {
		var matches candidates
		for i := range all {
			if fits(&all[i]) && !slices.ContainsFunc(matches, func(c candidate) bool { return c.id == all[i].id }) {
				matches = append(matches, all[i])
			}
		}
		if len(matches) == 1 {
			return matches[0].id, nil
		}
		if len(matches) > 1 {
			hint := bilingual("nêu mã", "specify one by its id")
			if noun == NounCase {
				hint = bilingual("nêu mã đầy đủ", "specify one by its full number")
			}
			message := i18n.Textf("«%s» có thể là: %s", "«%s» is ambiguous: %s", typed, matches.list(maxSuggestions))
			return "", &Error{Kind: ErrInvalid, Message: message, Hint: hint}
		}
	}
	err := newError(ErrNotFound, "không có "+noun.title.VI+" «"+typed+"»", "no "+noun.title.EN+" «"+typed+"»")
	if suggestions := all.nearest(folded); len(suggestions) > 0 {
		err.Hint = i18n.Textf("gần nhất: %s", "nearest: %s", suggestions.list(maxSuggestions))
	}
	return "", err
}

// nearest returns the candidates that may have been meant, the closest first: few letters
// differ, or one name contains the other. If there are few candidates, it returns all.
func (all candidates) nearest(folded string) candidates {
	const contained, unrelated = 1 << 8, 1 << 10 // distances beyond any edit distance
	distance := func(c candidate) int {
		best := unrelated
		for _, name := range c.names() {
			switch name = i18n.Fold(name); {
			case name == "" || folded == "":
			case i18n.IsNear(folded, name):
				best = min(best, i18n.Distance(folded, name))
			case len(folded) > 2 && strings.Contains(name, folded) || len(name) > 2 && strings.Contains(folded, name):
				best = min(best, contained)
			}
		}
		return best
	}
	var distinct candidates
	for _, c := range all {
		if !slices.ContainsFunc(distinct, func(x candidate) bool { return x.id == c.id }) {
			distinct = append(distinct, c)
		}
	}
	slices.SortStableFunc(distinct, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(distance(a), distance(b)), cmp.Compare(a.id, b.id))
	})
	if len(distinct) > maxSuggestions {
		distinct = slices.DeleteFunc(distinct, func(c candidate) bool { return distance(c) == unrelated })
	}
	return distinct[:min(len(distinct), maxSuggestions)]
}

// list joins the labels of the candidates, up to limit of them.
func (all candidates) list(limit int) i18n.Text {
	var labels []i18n.Text
	for i := range all {
		if i == limit {
			labels = append(labels, i18n.Verbatim("…"))
			break
		}
		labels = append(labels, all[i].label())
	}
	return i18n.Join(labels, ", ")
}
