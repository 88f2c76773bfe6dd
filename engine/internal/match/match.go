// Package match finds the thing that a person means by what they typed: an id, a title or a name, with or without
// diacritics. If nothing fits, the error suggests the nearest names.
//
// Collect the things that may be meant in [Candidates], and call [Candidates.Find].
package match

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// MaxSuggestions is how many candidates an error lists.
const MaxSuggestions = 5

// Candidate is something that people may mean, with the names that they may use for it.
type Candidate struct {
	ID      string
	Title   i18n.Text // zero if it has none
	aliases []string  // other names
	gone    bool      // it no longer exists
}

// names returns everything that people may call the candidate.
func (c *Candidate) names() []string {
	return append([]string{c.ID, c.Title.VI, c.Title.EN}, c.aliases...)
}

// Label returns the candidate's title followed by its id, such as "Justice («justice»)", or only the id if it has
// no title.
func (c *Candidate) Label() i18n.Text {
	withID := func(title string) string {
		if title == "" || title == c.ID {
			return "«" + c.ID + "»"
		}
		return title + " («" + c.ID + "»)"
	}
	return i18n.Compose(func(in func(i18n.Text) string) string { return withID(in(c.Title)) })
}

// hasName reports whether a folded text is the candidate's id or one of its names.
func (c *Candidate) hasName(folded string) bool {
	return folded != "" && slices.ContainsFunc(c.names(), func(n string) bool { return i18n.Fold(n) == folded })
}

// Candidates are the things among which a name is looked up. The zero value is an empty list.
type Candidates []Candidate

// Add adds a candidate. gone says that the candidate no longer exists, so that an existing one takes precedence.
// aliases are further names for it. The same id may be added more than once.
func (all *Candidates) Add(id string, gone bool, title i18n.Text, aliases ...string) {
	*all = append(*all, Candidate{ID: id, Title: title, aliases: aliases, gone: gone})
}

// AddStates adds the states of a procedure.
func (all *Candidates) AddStates(m *procedure.Machine, gone bool) {
	for _, s := range m.States {
		all.Add(s.Name, gone, s.Title)
	}
}

// Find returns the id of the one candidate that typed names. An exact id takes precedence over a name, and an
// existing candidate over one that is gone. Find returns ErrInvalid if several candidates fit equally, and the
// error of [Candidates.Unknown] if none fits. noun is the word that the error uses for a candidate.
func (all Candidates) Find(noun errs.Noun, typed string) (string, error) {
	folded := i18n.Fold(typed)
	byPrecedence := []func(*Candidate) bool{
		func(c *Candidate) bool { return c.ID == typed },
		func(c *Candidate) bool { return !c.gone && c.hasName(folded) },
		func(c *Candidate) bool { return c.hasName(folded) },
	}

	for _, fits := range byPrecedence {
		var matches Candidates
		for i := range all {
			// An id that was added more than once is one candidate, and must not make the name ambiguous.
			if fits(&all[i]) && !matches.hasID(all[i].ID) {
				matches = append(matches, all[i])
			}
		}

		if len(matches) == 1 {
			return matches[0].ID, nil
		}
		if len(matches) > 1 {
			message := i18n.T("«%s» is ambiguous: %s", typed, matches.List(MaxSuggestions))
			return "", &errs.Error{Kind: errs.ErrInvalid, Message: message, Hint: i18n.T("specify one by its id")}
		}
	}
	return "", all.Unknown(noun, typed)
}

func (all Candidates) hasID(id string) bool {
	return slices.ContainsFunc(all, func(c Candidate) bool { return c.ID == id })
}

// Unknown returns the ErrNotFound for a name that fits no candidate. Its hint lists up to [MaxSuggestions] of the
// nearest candidates.
func (all Candidates) Unknown(noun errs.Noun, typed string) error {
	err := errs.New(errs.ErrNotFound, cmp.Or(notFound[noun], "no «%s»"), typed).About(noun)
	if suggestions := all.nearest(i18n.Fold(typed)); len(suggestions) > 0 {
		err.Hint = i18n.T("nearest: %s", suggestions.List(MaxSuggestions))
	}
	return err
}

// nearest returns the candidates that may have been meant, the closest first. A candidate is near if few letters
// differ, or if one name contains the other. If there are at most MaxSuggestions candidates, it returns all of
// them.
func (all Candidates) nearest(folded string) Candidates {
	var distinct Candidates
	for _, c := range all {
		if !distinct.hasID(c.ID) {
			distinct = append(distinct, c)
		}
	}

	slices.SortStableFunc(distinct, func(a, b Candidate) int {
		return cmp.Or(cmp.Compare(a.distance(folded), b.distance(folded)), cmp.Compare(a.ID, b.ID))
	})
	if len(distinct) > MaxSuggestions {
		distinct = slices.DeleteFunc(distinct, func(c Candidate) bool { return c.distance(folded) == distanceUnrelated })
	}
	return distinct[:min(len(distinct), MaxSuggestions)]
}

// Distances beyond any edit distance.
const (
	distanceContained = 1 << 8 // one text contains the other
	distanceUnrelated = 1 << 10
)

// distance returns how far a folded text is from the closest of the candidate's names.
func (c *Candidate) distance(folded string) int {
	// One or two letters occur in too many names to be a sign of anything.
	contains := func(whole, part string) bool { return len(part) > 2 && strings.Contains(whole, part) }

	best := distanceUnrelated
	for _, name := range c.names() {
		name = i18n.Fold(name)
		// A missing title is an empty name, which must not count as a perfect match for an empty input.
		if name == "" {
			continue
		}

		switch {
		case i18n.IsNear(folded, name):
			best = min(best, i18n.Distance(folded, name))
		case contains(name, folded) || contains(folded, name):
			best = min(best, distanceContained)
		}
	}
	return best
}

// List joins the labels of the first limit candidates with commas, and adds an ellipsis if there are more.
func (all Candidates) List(limit int) i18n.Text {
	var labels []i18n.Text
	for i := range all {
		if i == limit {
			labels = append(labels, i18n.Verbatim("…"))
			break
		}
		labels = append(labels, all[i].Label())
	}
	return i18n.Join(labels, ", ")
}

// notFound has the message of [Candidates.Unknown] for each noun.
var notFound = map[errs.Noun]i18n.Msg{
	errs.NounDistrict:   "mistyped::no district «%s»",
	errs.NounUnit:       "no unit «%s»",
	errs.NounOfficer:    "no officer «%s»",
	errs.NounProcedure:  "no procedure «%s»",
	errs.NounState:      "no state «%s»",
	errs.NounCase:       "no case «%s»",
	errs.NounTransition: "no transition «%s»",
	errs.NounFinding:    "no finding «%s»",
	errs.NounTimer:      "no time limit «%s»",
	errs.NounDocument:   "no document «%s»",
	errs.NounTask:       "no task «%s»",
}
