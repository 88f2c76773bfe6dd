// Package namematch resolves text that a user typed to the ID of a unit, officer, procedure or similar thing. Commands
// and queries use it so that they accept an ID, a title or a name, with or without diacritics. If nothing matches, the
// error suggests the closest names.
//
// Add the possible results to a [Candidates] list, and call [Candidates.Find].
package namematch

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

// MaxSuggestions is the maximum number of candidates that an error message lists.
const MaxSuggestions = 5

// Candidate is one possible result of a lookup by name, such as a unit or an officer.
type Candidate struct {
	ID      string
	Title   i18n.Text // zero if the candidate has no title
	aliases []string  // other names that match
	gone    bool      // the candidate existed once, but no longer does
}

// names returns all strings that identify the candidate: its ID, its title in both languages, and its aliases. A
// missing title gives empty strings.
func (c *Candidate) names() []string {
	return append([]string{c.ID, c.Title.VI, c.Title.EN}, c.aliases...)
}

// Label returns the candidate's title followed by its id, such as "Justice (“justice”)", or only the id if it has
// no title.
func (c *Candidate) Label() i18n.Text {
	withID := func(title string) string {
		if title == "" || title == c.ID {
			return "“" + c.ID + "”"
		}
		return title + " (“" + c.ID + "”)"
	}
	return i18n.Compose(func(in func(i18n.Text) string) string { return withID(in(c.Title)) })
}

// hasName reports whether the given text matches the candidate's ID, title or an alias. The caller must already have
// normalised the text with [i18n.Fold].
func (c *Candidate) hasName(folded string) bool {
	return folded != "" && slices.ContainsFunc(c.names(), func(n string) bool { return i18n.Fold(n) == folded })
}

// Candidates is a list in which to look up a name. The zero value is an empty list.
type Candidates []Candidate

// Add adds a candidate that can be found by its ID, its title or any of its aliases. Pass true for a candidate that no
// longer exists, such as a removed unit; an existing candidate with the same name then takes precedence. The same ID
// may be added more than once.
func (all *Candidates) Add(id string, gone bool, title i18n.Text, aliases ...string) {
	*all = append(*all, Candidate{ID: id, Title: title, aliases: aliases, gone: gone})
}

// AddStates adds each state of a procedure as a candidate. Pass true if these states are no longer current, so that a
// current state with the same name takes precedence.
func (all *Candidates) AddStates(m *procedure.Machine, gone bool) {
	for _, s := range m.States {
		all.Add(s.Name, gone, s.Title)
	}
}

// Find returns the ID of the candidate that matches the text that a user typed. An exact ID matches first. Otherwise
// IDs, titles and aliases are compared ignoring case, diacritics and punctuation, and existing candidates take
// precedence over those that no longer exist.
//
// Find returns ErrInvalid if several candidates match equally well, and ErrNotFound with suggestions if none matches.
// The noun tells the error message what was sought, such as a unit or an officer.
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
			// Count each ID only once, so that an ID that was added twice does not make the name ambiguous.
			if fits(&all[i]) && !matches.hasID(all[i].ID) {
				matches = append(matches, all[i])
			}
		}

		if len(matches) == 1 {
			return matches[0].ID, nil
		}
		if len(matches) > 1 {
			message := i18n.T("“%s” has several matches: %s", typed, matches.List(MaxSuggestions))
			return "", &errs.Error{Kind: errs.ErrInvalid, Message: message, Hint: i18n.T("use the id of the one that you mean")}
		}
	}
	return "", all.Unknown(noun, typed)
}

func (all Candidates) hasID(id string) bool {
	return slices.ContainsFunc(all, func(c Candidate) bool { return c.ID == id })
}

// Unknown returns the ErrNotFound for typed text that matches no candidate. The error's hint suggests up to
// [MaxSuggestions] of the closest candidates.
func (all Candidates) Unknown(noun errs.Noun, typed string) error {
	err := errs.New(errs.ErrNotFound, cmp.Or(notFound[noun], "no “%s”"), typed).About(noun)
	if suggestions := all.nearest(i18n.Fold(typed)); len(suggestions) > 0 {
		err.Hint = i18n.T("nearest: %s", suggestions.List(MaxSuggestions))
	}
	return err
}

// nearest returns up to [MaxSuggestions] candidates to suggest for a mistyped name, closest first. The name must
// already be normalised with [i18n.Fold]. A candidate qualifies if its name differs in only a few letters, or if one
// name contains the other. If there are at most MaxSuggestions candidates in total, all of them qualify.
func (all Candidates) nearest(folded string) Candidates {
	var distinct Candidates
	distances := map[string]int{} // by ID
	for _, c := range all {
		if _, isKnown := distances[c.ID]; !isKnown {
			distances[c.ID] = c.distance(folded)
			distinct = append(distinct, c)
		}
	}

	slices.SortStableFunc(distinct, func(a, b Candidate) int {
		return cmp.Or(cmp.Compare(distances[a.ID], distances[b.ID]), cmp.Compare(a.ID, b.ID))
	})
	if len(distinct) > MaxSuggestions {
		distinct = slices.DeleteFunc(distinct, func(c Candidate) bool { return distances[c.ID] == distanceUnrelated })
	}
	return distinct[:min(len(distinct), MaxSuggestions)]
}

// Special results of Candidate.distance. They are larger than any realistic edit distance, so these candidates sort
// last.
const (
	distanceContained = 1 << 8 // one text contains the other
	distanceUnrelated = 1 << 10
)

// distance measures how well a mistyped name matches the candidate, for ranking suggestions. Smaller is better. The
// name must already be normalised with [i18n.Fold]. It is compared with the candidate's ID, title and aliases, and the
// best result counts:
//
//   - the edit distance, if the two differ in only a few letters;
//   - distanceContained, if one contains the other;
//   - otherwise distanceUnrelated.
func (c *Candidate) distance(folded string) int {
	// Require at least three bytes, because one or two letters occur in too many names.
	contains := func(whole, part string) bool { return len(part) > 2 && strings.Contains(whole, part) }

	best := distanceUnrelated
	for _, name := range c.names() {
		name = i18n.Fold(name)
		// Skip a missing title, which would otherwise be a perfect match for empty input.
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

// List formats the candidates as a comma-separated list for an error message. It shows at most limit candidates, and
// adds an ellipsis if there are more.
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

// notFound holds the error message that [Candidates.Unknown] uses for each kind of thing.
var notFound = map[errs.Noun]i18n.Msg{
	errs.NounDistrict:   "mistyped::no district “%s”",
	errs.NounUnit:       "no unit “%s”",
	errs.NounOfficer:    "no officer “%s”",
	errs.NounProcedure:  "no procedure “%s”",
	errs.NounState:      "no state “%s”",
	errs.NounCase:       "no case “%s”",
	errs.NounTransition: "no transition “%s”",
	errs.NounFinding:    "no finding “%s”",
	errs.NounTimer:      "no time limit “%s”",
	errs.NounDocument:   "no document “%s”",
	errs.NounTask:       "no task “%s”",
}
