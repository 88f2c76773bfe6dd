package view

// ApplicationRef identifies an application by its first case. One application can span several cases, if it is
// transferred to another district, or is cancelled as a mistake and entered again.
//
// A child case, such as a request to another office, always counts as its own first case. So does a confidential case,
// because its readers may have no right to know of earlier cases.
type ApplicationRef struct {
	// District is the id of the district in which the first case was opened.
	District string `json:"district"`
	// Number is the number of the first case, which is printed on the applicant's receipt.
	Number string `json:"number"`
	// Key is the identifier that the caller's own system gave the application when it opened the first case. The key
	// stays the same after a transfer, but is unique only within District. It is omitted if no key was given.
	Key string `json:"key,omitempty"`
}
