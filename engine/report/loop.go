package report

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/internal/presenter"
)

// Loop is two units of a district between which open cases go back and forth.
type Loop struct {
	District      string `json:"district"`       // the id of the district
	DistrictTitle string `json:"district_title"` // its name, in the reader's language
	// Units are the ids of the unit that sends the cases, and of the one that returns them.
	Units    [2]string `json:"units"`
	Titles   [2]string `json:"titles"`   // their names
	Cases    int       `json:"cases"`    // the number of these cases
	Sent     int       `json:"sent"`     // how often the first unit handed them to the second
	Returned int       `json:"returned"` // how often they came back from there
}

// worstLoop returns the district's loop with the most cases, and then the most returns, or nil.
func worstLoop(d *presenter.District, loops []presenter.Loop) *Loop {
	if len(loops) == 0 {
		return nil
	}

	worst := slices.MaxFunc(loops, func(a, b presenter.Loop) int {
		return cmp.Or(cmp.Compare(a.Cases, b.Cases), cmp.Compare(a.Returned, b.Returned))
	})
	return &Loop{
		District:      d.Register.District,
		DistrictTitle: d.Title(),
		Units:         worst.Units,
		Titles:        worst.Titles,
		Cases:         worst.Cases,
		Sent:          worst.Sent,
		Returned:      worst.Returned,
	}
}
