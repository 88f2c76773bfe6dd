package view

import "time"

// Catalogue lists every procedure version in the store.
type Catalogue struct {
	Procedures []CatalogueVersion `json:"procedures"` // one element for each version of each procedure
	// Missing are the districts that could not be read, and so are not listed under any version.
	Missing Missing `json:"missing,omitempty"`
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
	// Tightened are the district's shorter limits in words, by the name of their timer or state.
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
