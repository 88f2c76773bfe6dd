package view

import "github.com/motcua/motcua/engine/calendar"

// Catalogue lists every procedure version in the store.
type Catalogue struct {
	Procedures []CatalogueVersion `json:"procedures"` // one element for each version of each procedure
	// Missing are the districts that could not be read, and so are not listed under any version.
	Missing Missing `json:"missing,omitempty"`
	// Titles are the names of the districts, by id. Provinces and Departments are the ids of those that keep a standard
	// for wards, and of the members that are no wards.
	Titles                 map[string]string `json:"-"`
	Provinces, Departments []string          `json:"-"`
	// Divisions are the units that provinces give their wards, by their Vietnamese titles. Each is listed with every body
	// that is bound to it, such as "kinh_te", and then with "".
	Divisions []Choice `json:"-"`
	// Warnings are the faults of files that were published all the same.
	Warnings []string `json:"-"`
}

// CatalogueVersion is one version, with the districts that use it for new cases.
type CatalogueVersion struct {
	VersionRef
	Title     string   `json:"title"`              // the title of the procedure in this version
	Sector    string   `json:"sector,omitempty"`   // its field of work; omitted if its file does not say
	Code      string   `json:"code"`               // its code in the national catalogue; empty if it has none
	Level     string   `json:"level,omitempty"`    // commune or province; omitted if its file does not say
	Decision  string   `json:"decision,omitempty"` // the decision that issued it; omitted if its file names none
	Districts []string `json:"districts"`          // the ids of the districts that open new cases under this version
	// UnderWay are its pilots, and its adoptions that have yet to start or are going to end. It is omitted if empty.
	UnderWay []Adoption `json:"under_way,omitempty"`
	// IsAdopted reports that a district runs the version, or that it has an adoption which has not ended.
	IsAdopted bool `json:"-"`
	// IsWithdrawn reports that the version was withdrawn, and that no district runs it. A client that is confined to a
	// district sees only the withdrawals in that district's register.
	IsWithdrawn bool `json:"-"`
}

// Adoption says where and when a standard puts a version in force.
type Adoption struct {
	Districts []string      `json:"districts,omitempty"` // the ids of the districts; omitted for all wards
	From      calendar.Date `json:"from,omitzero"`       // the date on which it starts; omitted if it has started
	Until     calendar.Date `json:"until,omitzero"`      // the date from which it is withdrawn; omitted if there is none
	IsPilot   bool          `json:"pilot"`               // it gives some wards a higher version than the others have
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
