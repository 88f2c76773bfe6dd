package view

// ApplicationRef names an application by its first case. A child case and a confidential case name themselves.
type ApplicationRef struct {
	// District is the id of the district in which the first case was opened.
	District string `json:"district"`
	// Number is the number of that case, which is on the applicant's receipt.
	Number string `json:"number"`
	// Key is the key under which the caller's own system opened it, and is unique only within District. It names the
	// application in every district that has held it. It is omitted if there is none.
	Key string `json:"key,omitempty"`
}
