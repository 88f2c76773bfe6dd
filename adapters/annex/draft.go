package annex

import (
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/view"
)

// Draft is a procedure of an annex on its way into a catalogue.
type Draft struct {
	*Procedure
	// Text is its file, under a name that no other draft and no published procedure has.
	Text []byte
	// Replaces is the name of the published procedure that it is a new version of, or "".
	Replaces string
}

// Drafts returns a draft for each procedure. A draft replaces the published procedure with its
// Vietnamese title, unless their national codes differ, or else the one with its code. If several
// published procedures or several tables would match, as the cases of one procedure do, it replaces none.
func (r *Report) Drafts(published []view.CatalogueVersion) []Draft {
	theirs, codesOf, taken := map[string][]string{}, map[string][]string{}, map[string]bool{}
	for _, v := range published {
		taken[v.Procedure], codesOf[v.Procedure] = true, nationalCode().FindAllString(v.Code, -1)
		for _, key := range keysOf(v.Title, codesOf[v.Procedure]) {
			if !slices.Contains(theirs[key], v.Procedure) {
				theirs[key] = append(theirs[key], v.Procedure)
			}
		}
	}
	drafts, claims := make([]Draft, len(r.Procedures)), map[string]int{}
	for i := range drafts {
		p := &r.Procedures[i]
		name := p.name
		for n := 2; taken[name]; n++ {
			name = fmt.Sprint(p.name, "-", n)
		}
		taken[name], drafts[i] = true, Draft{Procedure: p, Text: p.Source(name)}
		for _, key := range keysOf(p.title, p.codes) {
			if names := theirs[key]; len(names) == 1 && agree(codesOf[names[0]], p.codes) {
				drafts[i].Replaces = names[0]
				claims[names[0]]++
				break
			}
		}
	}
	for i, d := range drafts {
		if claims[d.Replaces] > 1 {
			drafts[i].Replaces = ""
		}
	}
	return drafts
}

// keysOf returns what a procedure is recognised by.
func keysOf(title string, codes []string) []string {
	return append([]string{strings.ToLower(title)}, codes...)
}

// agree reports whether two lists of codes can be those of one procedure.
func agree(a, b []string) bool {
	return len(a) == 0 || len(b) == 0 || slices.ContainsFunc(a, func(code string) bool { return slices.Contains(b, code) })
}
