package admin

import "github.com/motcua/motcua/engine/calendar"

// Rollout reports what adopting versions of procedures, or a calendar, did in each district.
type Rollout struct {
	Procedure    string            `json:"procedure,omitempty"` // the name of the procedure; omitted for a calendar or a list
	Version      int               `json:"version,omitempty"`   // the version that was adopted or withdrawn; omitted for all of them
	Calendar     string            `json:"calendar,omitempty"`  // the calendar, as name@edition; omitted for a procedure
	Title        string            `json:"title"`               // the title of the procedure or calendar, or the decision
	IsWithdrawal bool              `json:"withdrawal"`          // the version was taken out of force
	IsDryRun     bool              `json:"dry_run"`             // nothing was written
	Districts    []RolloutDistrict `json:"districts"`           // the districts concerned, sorted by id
	// Versions lists the procedures of a decision or of several files. It is omitted for one procedure and for a calendar.
	Versions []RolloutVersion `json:"versions,omitempty"`
	// Unbound lists the roles without a unit. Any that is not another office's refuses the adoption.
	Unbound []UnboundRole `json:"unbound,omitempty"`
	// Vacancies lists the steps that nobody can take. They refuse nothing.
	Vacancies []VacantRole `json:"vacancies"`
	// Problems are the other reasons for a refusal, in the reader's language.
	Problems []string `json:"problems,omitempty"`
	// IsDuplicate reports that one of the problems is a second procedure with the same code and level.
	IsDuplicate bool `json:"duplicate,omitempty"`
	// Notes are consequences that the caller may not expect, in the reader's language.
	Notes []string `json:"notes,omitempty"`
	// Left lists the versions whose open cases can now be migrated.
	Left []LeftVersion `json:"-"`
	// Warnings are the faults of files that were published all the same.
	Warnings []string `json:"-"`
}

// RolloutVersion is one procedure of a decision.
type RolloutVersion struct {
	Procedure string `json:"procedure"` // the name of the procedure
	Version   int    `json:"version"`   // its version in the decision
	Title     string `json:"title"`     // its title, in the reader's language
	Districts int    `json:"districts"` // the number of districts that it concerns
	Replaces  []int  `json:"replaces"`  // the versions that those districts ran before; 0 for none
	IsAmended bool   `json:"amended"`   // it was left alone where a higher version has replaced it
}

// RolloutStatus is what an adoption did in one district.
type RolloutStatus string

// The statuses of a rollout. After a refusal, they say what would have happened.
const (
	RolloutAdopted   RolloutStatus = "adopted"   // it is in force from now
	RolloutUnchanged RolloutStatus = "unchanged" // the district runs what it ran before
	RolloutScheduled RolloutStatus = "scheduled" // it waits for its date
	RolloutBehind    RolloutStatus = "behind"    // the district could not be written, and will catch up by itself
)

// RolloutDistrict is the part of a rollout in one district.
type RolloutDistrict struct {
	District  string         `json:"district"`   // the id of the district
	Title     string         `json:"title"`      // its name, in the reader's language
	Status    RolloutStatus  `json:"status"`     // adopted, unchanged, scheduled or behind
	From      int            `json:"from"`       // the version that it ran before; 0 for none, and for a calendar or a list
	To        int            `json:"to"`         // the version that it runs afterwards; 0 for none, and for a calendar or a list
	On        *calendar.Date `json:"on"`         // the date of the change; null for at once
	OpenCases int            `json:"open_cases"` // the number of open cases that stay under a replaced version, except confidential ones
	MovedDues int            `json:"moved_dues"` // the number of due dates of open cases that a calendar moved
	// Zone is the local time, in whose order the text shows On.
	Zone calendar.Zone `json:"-"`
}

// UnboundRole is a role, or the body of several, that is bound to no unit.
type UnboundRole struct {
	Role     string `json:"role"`           // the name to bind
	Title    string `json:"title"`          // its title, in the reader's language
	IsOffice bool   `json:"office"`         // it stands for another office, and may stay unbound
	Unit     string `json:"unit,omitempty"` // the id of the unit that seems to be meant; omitted if none does
}

// LeftVersion is a version with open cases, which some districts have left for another.
type LeftVersion struct {
	Procedure, Title string
	From, To         int
}
