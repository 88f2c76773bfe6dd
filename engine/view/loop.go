package view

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
