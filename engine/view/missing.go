package view

// Missing lists the districts that are left out of a response because they could not be read, sorted by id.
type Missing []MissingDistrict

// MissingDistrict identifies a district that is left out of a response because its database did not respond in time.
type MissingDistrict struct {
	District string `json:"district"` // the id of the district
	Title    string `json:"title"`    // the district's name, or its id if the name could not be read either
}
