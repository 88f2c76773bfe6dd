package admin

import "github.com/motcua/motcua/engine/calendar"

// Rollout reports what adopting versions of procedures, or a calendar, did in each district.
type Rollout struct {
	Procedure    string            `json:"procedure,omitempty"` // the name of the procedure; omitted for a calendar or a list
	Version      int               `json:"version,omitempty"`   // the version that was adopted, cancelled or withdrawn; omitted for all of them
	Calendar     string            `json:"calendar,omitempty"`  // the calendar, as name@edition; omitted for a procedure
	Title        string            `json:"title"`               // the title of the procedure or calendar, or the decision
	IsWithdrawal bool              `json:"withdrawal"`          // the version was taken out of force
	IsDryRun     bool              `json:"dry_run"`             // nothing was written
	Districts    []RolloutDistrict `json:"districts"`           // the districts concerned, sorted by id
	// Versions lists the procedures of a decision or of several files. It is omitted for one procedure and for a calendar.
	Versions []RolloutVersion `json:"versions,omitempty"`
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

// The statuses of a rollout. If any district is refused, the others say what would have happened.
const (
	RolloutAdopted   RolloutStatus = "adopted"   // it is in force from now
	RolloutUnchanged RolloutStatus = "unchanged" // it was in force already
	RolloutScheduled RolloutStatus = "scheduled" // it waits for its date
	RolloutCancelled RolloutStatus = "cancelled" // it is no longer scheduled
	RolloutBarred    RolloutStatus = "barred"    // it was withdrawn while no district ran it
	RolloutRefused   RolloutStatus = "refused"   // the district is not ready
	RolloutLeft      RolloutStatus = "left"      // it could not be written
)

// RolloutDistrict is the part of a rollout in one district.
type RolloutDistrict struct {
	District    string         `json:"district"`            // the id of the district
	Title       string         `json:"title"`               // its name, in the reader's language
	Status      RolloutStatus  `json:"status"`              // adopted, unchanged, scheduled, cancelled, barred, refused or left
	From        int            `json:"from"`                // the version that it ran before; 0 for none, and for a calendar or a list
	To          int            `json:"to"`                  // the version that it runs afterwards; 0 for none, and for a calendar or a list
	On          *calendar.Date `json:"on"`                  // the date of the change; null for at once
	OpenCases   int            `json:"open_cases"`          // the number of open cases that stay under a replaced version, except confidential ones
	MovedDues   int            `json:"moved_dues"`          // the number of due dates of open cases that a calendar moved
	IsDuplicate bool           `json:"duplicate,omitempty"` // it would have two procedures with one code and level
	Unfilled    []UnfilledRole `json:"unfilled,omitempty"`  // the roles that it must still fill
	Problems    []string       `json:"problems,omitempty"`  // what else the district must fix first, in the reader's language
	Warnings    []string       `json:"warnings,omitempty"`  // what it loses, such as years that its calendar covered, in the reader's language
	// Zone is the local time, in whose order the text shows On.
	Zone calendar.Zone `json:"-"`
}

// UnfilledRole is a role that is bound to no unit, or that nobody has in a unit that needs it.
type UnfilledRole struct {
	Role  string `json:"role"`           // the name of the role
	Title string `json:"title"`          // its title, in the reader's language
	Unit  string `json:"unit,omitempty"` // the title of the unit that seems to be its body; omitted if none does
}
