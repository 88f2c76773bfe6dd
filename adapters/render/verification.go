package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Verification compares databases that should hold and run the same catalogue. Call Add for
// each database, then Compare.
type Verification struct {
	Sources     []string     `json:"sources"`
	Procedures  int          `json:"procedures"` // procedures whose latest version every source holds
	Divergences []Divergence `json:"divergences"`
	// Reworded lists procedures of which one version has the same rules everywhere but differs
	// in titles, fees, legal sources or national statuses.
	Reworded []string `json:"reworded"`

	copies   map[string][]VersionCopy // by procedure
	readable []string                 // the sources that could be read
}

// Add adds a database with its catalogue.
func (v *Verification) Add(source string, c view.Catalogue) {
	v.Sources = append(v.Sources, source)
	v.readable = append(v.readable, source)
	if v.copies == nil {
		v.copies = map[string][]VersionCopy{}
	}
	for _, x := range c.Procedures {
		for _, district := range append([]string{""}, x.Districts...) {
			v.copies[x.Procedure] = append(v.copies[x.Procedure], VersionCopy{source, district, x.Version, x.RulesHash, x.TextsHash})
		}
	}
}

// AddUnreadable adds a database that is corrupt, as a divergence.
func (v *Verification) AddUnreadable(source string, why error) {
	v.Sources = append(v.Sources, source)
	v.Divergences = append(v.Divergences, Divergence{Kind: "unreadable", Message: why.Error(), Copies: []VersionCopy{{Source: source}}})
}

// Compare finds the divergences between the databases that were added.
func (v *Verification) Compare(lang i18n.Lang) {
	p := NewPrinter(lang)
	v.Reworded = []string{}
	for name, copies := range sortedByKey(v.copies) {
		textsHashes := map[string]string{} // by rules hash
		for _, c := range copies {
			if cmp.Or(textsHashes[c.RulesHash], c.textsHash) != c.textsHash {
				v.Reworded = append(v.Reworded, name)
				break
			}
			textsHashes[c.RulesHash] = c.textsHash
		}
		latest := slices.MaxFunc(copies, func(a, b VersionCopy) int { return cmp.Compare(a.Version, b.Version) }).Version
		var lacking []VersionCopy
		var where []string
		for _, source := range v.readable {
			if !slices.ContainsFunc(copies, func(c VersionCopy) bool { return c.Source == source && c.Version == latest }) {
				lacking = append(lacking, VersionCopy{Source: source, Version: latest})
				where = append(where, source)
			}
		}
		if lacking == nil {
			v.Procedures++
		} else {
			v.Divergences = append(v.Divergences, Divergence{"missing", name,
				p.Say("version %d is not in %s", latest, strings.Join(where, ", ")), lacking})
		}
		check := func(kind, message string, differ func(a, b *VersionCopy) bool) {
			var differing []VersionCopy
			for i := range copies {
				if slices.ContainsFunc(copies, func(o VersionCopy) bool { return differ(&copies[i], &o) }) {
					differing = append(differing, copies[i])
				}
			}
			if differing != nil {
				v.Divergences = append(v.Divergences, Divergence{kind, name, message, differing})
			}
		}
		check("rules", p.Say("the same version has different rules"),
			func(a, b *VersionCopy) bool { return a.Version == b.Version && a.RulesHash != b.RulesHash })
		check("version", p.Say("districts use different versions for new cases"),
			func(a, b *VersionCopy) bool { return a.District != "" && b.District != "" && a.Version != b.Version })
	}
}

// Divergence is one difference between the databases. Kind is one of:
//
//   - "missing": a database lacks the latest version that another holds
//   - "rules": the same version has different rules
//   - "version": districts use different versions for new cases
//   - "unreadable": a database is corrupt
type Divergence struct {
	Kind      string        `json:"kind"`
	Procedure string        `json:"procedure"`
	Message   string        `json:"message"`
	Copies    []VersionCopy `json:"copies"`
}

// VersionCopy is a procedure version as a database holds it, or as one of its districts runs
// it.
type VersionCopy struct {
	Source    string `json:"source"`
	District  string `json:"district"` // "": the database itself
	Version   int    `json:"version"`
	RulesHash string `json:"rules_hash"` // "": the database lacks this version

	textsHash string
}

// verificationText lists each divergence with the versions involved.
func verificationText(v Verification, lang i18n.Lang) string {
	p := NewPrinter(lang)
	for _, d := range v.Divergences {
		p.Line("%s: %s", cmp.Or(d.Procedure, strings.Join(v.Sources, ", ")), d.Message)
		var rows [][]string
		for _, c := range d.Copies {
			if c.RulesHash == "" {
				continue
			}
			version := fmt.Sprintf("%s %d", p.Say("version"), c.Version)
			where := c.Source + textIf(c.District != "", ": "+c.District)
			i := slices.IndexFunc(rows, func(r []string) bool { return r[0] == version && r[1] == c.RulesHash[:12] })
			if i < 0 {
				rows = append(rows, []string{version, c.RulesHash[:12], where})
				continue
			}
			rows[i][2] = truncate(rows[i][2]+", "+where, 100)
		}
		p.Table("  ", 3, rows...)
	}
	for _, name := range v.Reworded {
		p.Line("%s: %s", name, p.Say("same rules, but different titles, fees, legal sources or national statuses"))
	}
	if len(v.Divergences) == 0 && len(v.Reworded) == 0 {
		p.Line("%s", p.Say("Identical: ")+p.Say("%d {procedure|procedures}", v.Procedures))
	}
	return p.String()
}
