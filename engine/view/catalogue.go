package view

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Catalogue lists every procedure version in the store.
type Catalogue struct {
	Procedures []CatalogueVersion `json:"procedures"`        // one element for each version of each procedure
	Missing    Missing            `json:"missing,omitempty"` // the districts that could not be read, and so are not listed under any version
	// Warnings are the faults of files that were published all the same.
	Warnings []string `json:"-"`
}

// CatalogueVersion is one version, with the districts that use it for new cases.
type CatalogueVersion struct {
	VersionRef
	Title     string   `json:"title"`              // the title of the procedure in this version
	Code      string   `json:"code"`               // its code in the national catalogue; empty if it has none
	Level     string   `json:"level,omitempty"`    // commune or province; omitted if its file does not say
	Decision  string   `json:"decision,omitempty"` // the decision that issued it; omitted if its file names none
	Districts []string `json:"districts"`          // the ids of the districts that open new cases under this version
	// Adoptions say more of each of Districts.
	Adoptions []Adoption `json:"-"`
	// IsWithdrawn reports that the version was withdrawn, and that no district runs it. A client that is confined to a
	// district sees only the withdrawals in that district's register.
	IsWithdrawn bool `json:"-"`
}

// Adoption is the use of a version by one district.
type Adoption struct {
	DistrictTitle string
	// Since is when the district adopted it, or the zero time for from the beginning.
	Since time.Time
	// Tightened are the district's shorter limits in words, by the name of their clock or state.
	Tightened map[string][]string
}

// Usual returns, by procedure, the version that most districts run, and of several the highest.
func (c Catalogue) Usual() map[string]CatalogueVersion {
	usual := map[string]CatalogueVersion{}
	for _, v := range c.Procedures {
		if len(v.Districts) >= len(usual[v.Procedure].Districts) {
			usual[v.Procedure] = v
		}
	}
	return usual
}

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
	Source   string `json:"source"`
	District string `json:"district"` // "": the database itself
	Version  int    `json:"version"`
	Identity string `json:"identity"` // "": the database lacks this version

	wording string
}

// Add adds a database with its catalogue.
func (v *Verification) Add(source string, c Catalogue) {
	v.Sources = append(v.Sources, source)
	v.readable = append(v.readable, source)
	if v.copies == nil {
		v.copies = map[string][]VersionCopy{}
	}
	for _, x := range c.Procedures {
		for _, district := range append([]string{""}, x.Districts...) {
			v.copies[x.Procedure] = append(v.copies[x.Procedure], VersionCopy{source, district, x.Version, x.Identity, x.Wording})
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
	p := Printer{Lang: lang}
	v.Reworded = []string{}
	for name, copies := range sortedByKey(v.copies) {
		wordings := map[string]string{} // by identity
		for _, c := range copies {
			if cmp.Or(wordings[c.Identity], c.wording) != c.wording {
				v.Reworded = append(v.Reworded, name)
				break
			}
			wordings[c.Identity] = c.wording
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
			func(a, b *VersionCopy) bool { return a.Version == b.Version && a.Identity != b.Identity })
		check("version", p.Say("districts use different versions for new cases"),
			func(a, b *VersionCopy) bool { return a.District != "" && b.District != "" && a.Version != b.Version })
	}
}
