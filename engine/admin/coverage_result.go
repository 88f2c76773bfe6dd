package admin

// Coverage says where districts differ from the standard of their province. If it has no exception, the same
// application gets the same steps, documents, fee and due date in all of a province's wards that have the same classes.
type Coverage struct {
	Provinces  int               `json:"provinces"`       // the number of provinces that have a standard
	Wards      int               `json:"wards"`           // the number of their wards that could be read
	Identical  int               `json:"identical"`       // how many of Wards have no exception
	Procedures int               `json:"procedures"`      // the number of procedures that some district runs
	Exceptions []Exception       `json:"exceptions"`      // the differences, sorted by kind and subject
	Vacancies  []VacantRole      `json:"vacancies"`       // the roles that nobody has, sorted
	Titles     map[string]string `json:"district_titles"` // the names of all districts, by id
	// Classes lists the ids of the wards in each class. Procedures may give a class other limits, which is no exception.
	Classes map[string][]string `json:"classes"`
	// Common are the sorted titles of the procedures that all of Wards run in the same version.
	Common []string `json:"-"`
}

// Exception is one difference from the standard.
type Exception struct {
	Kind ExceptionKind `json:"kind"` // version, calendar, behind or independent
	// Subject says what differs. For a version it is NAME@VERSION, with 0 for none. For a calendar it is a date,
	// "hours" or NAME@EDITION. A district is behind in the "standard", or is "unreachable". Otherwise it is empty.
	Subject   string   `json:"subject"`
	Title     string   `json:"title"`     // the difference in words, in the reader's language
	Districts []string `json:"districts"` // the ids of the districts that have it, sorted
}

// ExceptionKind is the way in which a district differs from the standard.
type ExceptionKind string

// The kinds of exceptions.
const (
	ExceptionVersion     ExceptionKind = "version"     // it runs another version, as in a pilot
	ExceptionCalendar    ExceptionKind = "calendar"    // it has other hours or days off, as after a storm
	ExceptionBehind      ExceptionKind = "behind"      // it has yet to copy the standard, or cannot be read
	ExceptionIndependent ExceptionKind = "independent" // it keeps a standard of its own
)
