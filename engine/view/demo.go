package view

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/casefile"
)

// Demo is the result of `motcua demo`: the parameters of a simulation and the city that it produced.
// Only this City has a census: the figures for which every case must be listed.
type Demo struct {
	Seed     uint64         `json:"seed"`
	Weeks    int            `json:"weeks"`
	From     time.Time      `json:"from"`
	DB       *string        `json:"db"`       // null if the database was not kept
	Entries  int            `json:"entries"`  // in all journals
	Accepted int            `json:"accepted"` // commands
	Refused  int            `json:"refused"`
	Refusals []RefusalCount `json:"refusals"` // the most frequent first
	Story    *Story         `json:"story"`    // the case that the text begins with; null if no case is open
	City
	ActiveDistricts int `json:"-"` // districts that received cases of their own
}

// RefusalCount is the number of commands that were refused with one code.
type RefusalCount struct {
	Code  casefile.Code `json:"code"`
	Count int           `json:"count"`
}

// SetRefusals fills in Refused and Refusals from counts by code.
func (d *Demo) SetRefusals(counts map[casefile.Code]int) {
	d.Refused, d.Refusals = 0, []RefusalCount{}
	for code, n := range counts {
		d.Refused += n
		d.Refusals = append(d.Refusals, RefusalCount{code, n})
	}
	slices.SortFunc(d.Refusals, func(a, b RefusalCount) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Code, b.Code)) })
}
