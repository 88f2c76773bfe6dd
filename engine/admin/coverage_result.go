package admin

import "github.com/motcua/motcua/engine/calendar"

// Coverage reports where districts differ from their province's standard. The standard consists of the procedure
// versions, calendar and units that a province prescribes for its wards. Each difference is called an exception.
//
// Wards can belong to classes, such as "remote". If there are no exceptions, an application gets the same steps,
// documents, fee and due date in all of a province's wards that have the same classes.
type Coverage struct {
	Provinces  int               `json:"provinces"`       // the number of provinces that have a standard
	Wards      int               `json:"wards"`           // the number of wards in those provinces that could be read
	Identical  int               `json:"identical"`       // how many of those wards have no exception
	Procedures int               `json:"procedures"`      // the number of procedures that at least one district runs
	Exceptions []Exception       `json:"exceptions"`      // the differences, sorted by kind and subject
	Vacancies  []VacantRole      `json:"vacancies"`       // the roles that lack staff, sorted by role
	Titles     map[string]string `json:"district_titles"` // the names of all districts, by id
	// Classes lists the ids of the wards in each class. A class is a category of wards for which a procedure may set
	// different time limits. Such differences are not exceptions.
	Classes map[string][]string `json:"classes"`
	// Common lists the sorted titles of the procedures that all the counted wards run in the same version, now and
	// on every later date.
	Common []string `json:"-"`
}

// Exception is one way in which some districts differ from the configuration that their province prescribes.
type Exception struct {
	Kind ExceptionKind `json:"kind"` // version, calendar, behind or independent
	// Subject identifies what differs. Its form depends on the kind:
	//
	//   - "version": NAME@VERSION, where version 0 means that the procedure is not run;
	//   - "calendar": a date, "hours" or NAME@EDITION;
	//   - "behind": "standard" if the district has not copied the latest changes, or "unreachable";
	//   - "independent": empty.
	Subject   string   `json:"subject"`
	Title     string   `json:"title"`     // a description of the difference, in the reader's language
	Districts []string `json:"districts"` // the ids of the districts that differ in this way, sorted
	// From is the date on which a scheduled difference of version begins. It is omitted if the districts differ now.
	From calendar.Date `json:"from,omitzero"`
}

// ExceptionKind says how a district differs from the configuration that its province prescribes.
type ExceptionKind string

// The ways in which a district can differ from the configuration that its province prescribes.
const (
	// ExceptionVersion means that the district runs a different version of a procedure, now or from a later date.
	ExceptionVersion  ExceptionKind = "version"
	ExceptionCalendar ExceptionKind = "calendar" // the district has different hours or days off, as after a storm
	// ExceptionBehind means that the district has not copied the province's latest changes, or cannot be read.
	ExceptionBehind ExceptionKind = "behind"
	// ExceptionIndependent means that the district follows no province, and manages its own procedures and calendar.
	ExceptionIndependent ExceptionKind = "independent"
)
