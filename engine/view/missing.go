package view

// Missing are the districts that a response lacks because they could not be read, sorted by id.
type Missing []MissingDistrict

// MissingDistrict is a district whose database did not answer in time.
type MissingDistrict struct {
	District string `json:"district"` // its id
	Title    string `json:"title"`    // its name, or its id if the name could not be read either
}
