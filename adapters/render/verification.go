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

	for _, version := range c.Procedures {
		// The district "" stands for the database itself.
		for _, district := range append([]string{""}, version.Districts...) {
			v.copies[version.Procedure] = append(v.copies[version.Procedure], VersionCopy{
				Source:    source,
				District:  district,
				Version:   version.Version,
				RulesHash: version.RulesHash,
				textsHash: version.TextsHash,
			})
		}
	}
}

// AddUnreadable adds a database that is corrupt, as a divergence.
func (v *Verification) AddUnreadable(source string, why error) {
	v.Sources = append(v.Sources, source)
	v.Divergences = append(v.Divergences, Divergence{
		Kind:    "unreadable",
		Message: why.Error(),
		Copies:  []VersionCopy{{Source: source}},
	})
}

// Compare finds the divergences between the databases that were added.
func (v *Verification) Compare(lang i18n.Lang) {
	v.Reworded = []string{}
	for name, copies := range sortedByKey(v.copies) {
		if hasRewordedCopy(copies) {
			v.Reworded = append(v.Reworded, name)
		}
		v.compareProcedure(name, copies, lang)
	}
}

// compareProcedure adds the divergences between the copies of one procedure.
func (v *Verification) compareProcedure(name string, copies []VersionCopy, lang i18n.Lang) {
	p := NewPrinter(lang)
	add := func(kind, message string, involved []VersionCopy) {
		if len(involved) > 0 { // conflictingCopies returns nothing if the copies agree
			v.Divergences = append(v.Divergences, Divergence{Kind: kind, Procedure: name, Message: message, Copies: involved})
		}
	}

	// Only the latest version has to be everywhere: a database that was set up later may never have had the old ones.
	latest := slices.MaxFunc(copies, func(a, b VersionCopy) int { return cmp.Compare(a.Version, b.Version) }).Version
	lacking := v.sourcesWithout(latest, copies)
	if len(lacking) == 0 {
		v.Procedures++
	} else {
		sources := joinMapped(lacking, ", ", func(c VersionCopy) string { return c.Source })
		add("missing", p.Tr("version %d is not in %s", latest, sources), lacking)
	}

	rulesDiffer := func(a, b VersionCopy) bool { return a.Version == b.Version && a.RulesHash != b.RulesHash }
	add("rules", p.Tr("the same version has different rules"), conflictingCopies(copies, rulesDiffer))

	// A copy without a district is the database's own. A database holds old versions too, which is no divergence.
	districtsDiffer := func(a, b VersionCopy) bool {
		return a.District != "" && b.District != "" && a.Version != b.Version
	}
	add("version", p.Tr("districts use different versions for new cases"), conflictingCopies(copies, districtsDiffer))
}

// sourcesWithout returns a copy without hashes for each readable source that has no copy of the version.
func (v *Verification) sourcesWithout(version int, copies []VersionCopy) (lacking []VersionCopy) {
	for _, source := range v.readable {
		if !slices.ContainsFunc(copies, func(c VersionCopy) bool { return c.Source == source && c.Version == version }) {
			lacking = append(lacking, VersionCopy{Source: source, Version: version})
		}
	}
	return lacking
}

// hasRewordedCopy reports whether two copies have the same rules but different texts.
func hasRewordedCopy(copies []VersionCopy) bool {
	textsHashes := map[string]string{} // by rules hash
	for _, c := range copies {
		if seen := textsHashes[c.RulesHash]; seen != "" && seen != c.textsHash {
			return true
		}
		textsHashes[c.RulesHash] = c.textsHash
	}
	return false
}

// conflictingCopies returns the copies that conflict with at least one other.
func conflictingCopies(copies []VersionCopy, conflict func(a, b VersionCopy) bool) (found []VersionCopy) {
	for _, c := range copies {
		if slices.ContainsFunc(copies, func(other VersionCopy) bool { return conflict(c, other) }) {
			found = append(found, c)
		}
	}
	return found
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
	for _, divergence := range v.Divergences {
		p.Line("%s: %s", cmp.Or(divergence.Procedure, strings.Join(v.Sources, ", ")), divergence.Message)
		p.Table("  ", 3, p.versionCopyRows(divergence.Copies)...)
	}
	for _, name := range v.Reworded {
		p.Line("%s: %s", name, p.Tr("same rules, but different titles, fees, legal sources or national statuses"))
	}

	if len(v.Divergences) == 0 && len(v.Reworded) == 0 {
		p.Line("%s", p.Tr("Identical: ")+p.Tr("%d {procedure|procedures}", v.Procedures))
	}
	return p.String()
}

// versionCopyRows returns a row for each version and rules hash, with the places that have such a copy.
func (p *Printer) versionCopyRows(copies []VersionCopy) (rows Table) {
	for _, c := range copies {
		if c.RulesHash == "" { // the database lacks this version, or is unreadable
			continue
		}

		version := fmt.Sprintf("%s %d", p.Tr("version"), c.Version)
		shortHash := c.RulesHash[:12]
		where := c.Source + textIf(c.District != "", ": "+c.District)
		i := slices.IndexFunc(rows, func(row []string) bool { return row[0] == version && row[1] == shortHash })
		if i < 0 {
			rows.Row(version, shortHash, where)
		} else {
			rows[i][2] = truncate(rows[i][2]+", "+where, 100)
		}
	}
	return rows
}
