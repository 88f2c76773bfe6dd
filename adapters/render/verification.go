package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// Verification checks that the districts of one database, or several databases such as a database and its backup, have
// the same catalogue of procedures.
//
// Call Add or AddUnreadable for each database, and then call Compare once. The exported fields then hold the result.
type Verification struct {
	Sources []string `json:"sources"`
	// Procedures is the number of procedures whose latest version is in every readable database.
	Procedures  int          `json:"procedures"`
	Divergences []Divergence `json:"divergences"`
	// Reworded lists the procedures that have two copies with the same rules but different texts, such as titles, fees
	// or legal sources.
	Reworded []string `json:"reworded"`

	copies   map[string][]VersionCopy // keyed by procedure name
	readable []string                 // the databases that could be read
	last     view.Catalogue           // of the last of those databases
	grid     CatalogueGrid            // empty unless there is only one database
}

// Add records one database's catalogue of procedures, for [Verification.Compare] to check against the other databases.
// The source parameter is the name under which the result shows the database.
func (v *Verification) Add(source string, c view.Catalogue) {
	v.Sources = append(v.Sources, source)
	v.readable = append(v.readable, source)
	v.last = c
	if v.copies == nil {
		v.copies = map[string][]VersionCopy{}
	}

	for _, version := range c.Procedures {
		// Record one copy for the database itself, with the district "", and one for each district that uses the
		// version.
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

// AddUnreadable records that a database could not be compared because it is corrupt. It adds a [Divergence] of kind
// "unreadable", with the error's text as the message.
func (v *Verification) AddUnreadable(source string, why error) {
	v.Sources = append(v.Sources, source)
	v.Divergences = append(v.Divergences, Divergence{
		Kind:    "unreadable",
		Message: why.Error(),
		Copies:  []VersionCopy{{Source: source}},
	})
}

// Compare compares the catalogues of the databases that were added, and stores the result in v.Divergences,
// v.Procedures and v.Reworded. Call it once, after adding all the databases.
func (v *Verification) Compare(lang i18n.Lang) {
	v.Reworded = []string{}
	for name, copies := range sortedByKey(v.copies) {
		if hasRewordedCopy(copies) {
			v.Reworded = append(v.Reworded, name)
		}
		v.compareProcedure(name, copies, lang)
	}
	if len(v.Sources) == 1 {
		v.compareDistricts(lang)
	}
}

// compareDistricts sets v.grid, and adds a divergence for each procedure that only some of its districts run.
func (v *Verification) compareDistricts(lang i18n.Lang) {
	v.grid = NewCatalogueGrid(&v.last, lang)
	runs := versionsByDistrict(&v.last)
	for _, row := range v.grid.Rows {
		var lacking []VersionCopy
		for district, versions := range sortedByKey(runs) {
			if versions[row.Procedure] == 0 {
				lacking = append(lacking, VersionCopy{Source: v.Sources[0], District: district})
			}
		}
		if len(lacking) > 0 {
			message := i18n.T("some districts do not run it").In(lang)
			v.Divergences = append(v.Divergences,
				Divergence{Kind: "absent", Procedure: row.Procedure, Message: message, Copies: lacking})
		}
	}
}

// compareProcedure checks that several databases agree about the named procedure. The copies parameter lists every
// version of the procedure in every database. Each of these problems is added to v.Divergences:
//
//   - a database lacks the latest version
//   - one version has different rules in two places
//   - districts use different versions
//
// If every readable database has the latest version, the procedure is counted in v.Procedures.
func (v *Verification) compareProcedure(name string, copies []VersionCopy, lang i18n.Lang) {
	p := NewPrinter(lang)
	add := func(kind, message string, involved []VersionCopy) {
		if len(involved) > 0 { // conflictingCopies returns nothing if the copies agree
			v.Divergences = append(v.Divergences, Divergence{Kind: kind, Procedure: name, Message: message, Copies: involved})
		}
	}

	// Require only the latest version everywhere, because a newer database may never have had the old versions.
	latest := slices.MaxFunc(copies, func(a, b VersionCopy) int { return cmp.Compare(a.Version, b.Version) }).Version
	lacking := v.sourcesWithout(latest, copies)
	if len(lacking) == 0 {
		v.Procedures++
	} else {
		sources := joinMapped(lacking, ", ", func(c VersionCopy) string { return c.Source })
		add("missing", p.Tr("version %d is not in %s", latest, sources), lacking)
	}

	rulesDiffer := func(a, b VersionCopy) bool { return a.Version == b.Version && a.RulesHash != b.RulesHash }
	add("rules", p.Tr("copies of the same version have different rules"), conflictingCopies(copies, rulesDiffer))

	// Compare only the districts' copies. A database itself keeps old versions too, which is not a divergence.
	districtsDiffer := func(a, b VersionCopy) bool {
		return a.District != "" && b.District != "" && a.Version != b.Version
	}
	add("version", p.Tr("districts use different versions for new cases"), conflictingCopies(copies, districtsDiffer))
}

// sourcesWithout finds the databases (sources) that lack the given version of a procedure. It ignores databases that
// could not be read. copies lists every version of the procedure in every database. Each result names one database, and
// has only Source and Version set.
func (v *Verification) sourcesWithout(version int, copies []VersionCopy) (lacking []VersionCopy) {
	for _, source := range v.readable {
		if !slices.ContainsFunc(copies, func(c VersionCopy) bool { return c.Source == source && c.Version == version }) {
			lacking = append(lacking, VersionCopy{Source: source, Version: version})
		}
	}
	return lacking
}

// hasRewordedCopy reports whether a procedure's wording differs between two of its stored copies, although their rules
// are the same. For example, a title may have been corrected in only one of two databases.
func hasRewordedCopy(copies []VersionCopy) bool {
	textsHashes := map[string]string{} // keyed by rules hash
	for _, c := range copies {
		if seen := textsHashes[c.RulesHash]; seen != "" && seen != c.textsHash {
			return true
		}
		textsHashes[c.RulesHash] = c.textsHash
	}
	return false
}

// conflictingCopies finds the copies of a procedure, held by different databases or districts, that disagree with each
// other. The conflict function reports whether two copies disagree. The result includes every copy that disagrees with
// at least one other.
func conflictingCopies(copies []VersionCopy, conflict func(a, b VersionCopy) bool) (found []VersionCopy) {
	for _, c := range copies {
		if slices.ContainsFunc(copies, func(other VersionCopy) bool { return conflict(c, other) }) {
			found = append(found, c)
		}
	}
	return found
}

// Divergence is one difference between the procedure catalogues of several databases, as found by a Verification. Kind
// is one of:
//
//   - "missing": a database lacks the procedure's latest version
//   - "rules": the same version has different rules in two places
//   - "version": districts use different versions for new cases
//   - "absent": in a single database, the districts in Copies do not run a procedure that others do
//   - "unreadable": a database is corrupt
type Divergence struct {
	Kind      string        `json:"kind"`
	Procedure string        `json:"procedure"`
	Message   string        `json:"message"`
	Copies    []VersionCopy `json:"copies"`
}

// VersionCopy identifies one version of a procedure in one place, so that catalogues can be compared. The place is
// either a database (Source) that stores the version, or a district in that database that uses the version.
type VersionCopy struct {
	Source   string `json:"source"`
	District string `json:"district"` // empty for the database itself
	Version  int    `json:"version"`
	// a hash of the version's rules; empty if the database lacks this version or is unreadable
	RulesHash string `json:"rules_hash"`

	textsHash string
}

// verificationText formats the result of comparing the procedure catalogues of several databases. It lists each
// difference with the versions involved, or says that the catalogues are identical. For a single database with several
// districts, it prints their grid instead of the differences that the grid shows.
func verificationText(v Verification, lang i18n.Lang) string {
	p := NewPrinter(lang)
	for _, divergence := range v.Divergences {
		isShown := func(row GridRow) bool { return row.Differs && row.Procedure == divergence.Procedure }
		if (divergence.Kind == "version" || divergence.Kind == "absent") && slices.ContainsFunc(v.grid.Rows, isShown) {
			continue
		}
		p.Line("%s: %s", cmp.Or(divergence.Procedure, strings.Join(v.Sources, ", ")), divergence.Message)
		p.Table("  ", 3, p.versionCopyRows(divergence.Copies)...)
	}
	for _, name := range v.Reworded {
		p.Line("%s: %s", name, p.Tr("same rules, but different titles, fees, legal sources or national statuses"))
	}

	if v.grid.Districts > 1 {
		p.writeGrid(&v.grid)
	} else if len(v.Divergences) == 0 && len(v.Reworded) == 0 {
		p.Line("%s", p.Tr("Identical: ")+p.Tr("%d {procedure|procedures}", v.Procedures))
	}
	return p.String()
}

// versionCopyRows returns a table that shows which databases and districts have which version of a procedure. Each row
// has a version number, a hash of that version's rules, and the places that have it. If the same version has different
// rules in two places, it gets two rows.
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
