package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Migration reports the result of moving the open cases of a procedure from one version to another. The totals count
// every case, unless IsUncounted is true. Cases lists only the cases that the caller may see.
type Migration struct {
	Procedure string `json:"procedure"` // the name of the procedure
	Title     string `json:"title"`     // the title of the procedure
	From      int    `json:"from"`      // the old version
	To        int    `json:"to"`        // the new version
	DryRun    bool   `json:"dry_run"`   // whether this is only a preview, and nothing was changed
	Migrated  int    `json:"migrated"`  // how many cases go to the new version
	Later     int    `json:"later"`     // how many migrated cases get more time
	Stayed    int    `json:"stayed"`    // how many cases stay on the old version
	// Earlier counts the migrated cases for which a due date moves earlier. It is omitted if there are none.
	Earlier int `json:"earlier,omitempty"`
	// ReceivedFrom is omitted unless the migration covers only the applications that were received from this date on.
	ReceivedFrom calendar.Date `json:"received_from,omitzero"`
	// IsUncounted reports whether the totals leave out the cases that the caller may not see. It is true for a
	// confidential procedure, so that the totals do not reveal hidden cases. Those cases are migrated all the same.
	IsUncounted bool `json:"uncounted"`
	// Waived lists the steps that the old version required, but that migrated cases will skip.
	Waived []WaivedStep `json:"waived"`
	// WaivedConditions lists the steps in which migrated cases get a changed condition.
	WaivedConditions []WaivedStep `json:"waived_conditions,omitempty"`
	// ChangedConditions lists the steps whose changed condition keeps cases on the old version, because it was not
	// waived.
	ChangedConditions []WaivedStep `json:"changed_conditions,omitempty"`
	// Reasons lists why cases stay on the old version, the most frequent reason first.
	Reasons []MigrationReason `json:"reasons"`
	// Advice warns if the fee of a migrated case changes, and suggests what to do with the cases that stay on the old
	// version. It is omitted if neither applies.
	Advice string `json:"advice,omitempty"`
	// Cases gives the result for each case, sorted by district and case number.
	Cases []MigrationCase `json:"cases"`
	// Missing lists the districts that could not be read. Their cases were not migrated.
	Missing Missing `json:"missing,omitempty"`
}

// WaivedStep counts the cases that need a waiver for one step of a procedure in order to migrate to another version.
type WaivedStep struct {
	State string `json:"state"` // the name of the step in the old version
	Title string `json:"title"` // the title of the step
	Cases int    `json:"cases"` // how many cases need the waiver
}

// MigrationReason is one reason why cases could not be migrated to another version of their procedure, with the number
// of cases affected.
type MigrationReason struct {
	// Code identifies the reason for programs, such as "open_child". It is normally the code of the error that
	// prevented the migration. If that code is just "not_migrated", Code holds the error's "obstacle" argument, which
	// is more specific.
	Code   string `json:"code"`
	Reason string `json:"reason"` // the reason, in a sentence
	Cases  int    `json:"cases"`  // how many cases have this reason
}

// MigrationCase is the result for one case when a procedure's open cases are migrated to another version.
type MigrationCase struct {
	ID         string    `json:"id"`          // the id of the case
	Number     string    `json:"number"`      // the public case number
	District   string    `json:"district"`    // the id of the district that stores the case
	State      string    `json:"state"`       // the name of the case's state in the old version
	StateTitle string    `json:"state_title"` // the title of that state
	Assignee   *Assignee `json:"assignee"`    // who must act next; a migration does not change this
	// AnyOverdue reports whether an office has missed a time limit of the case. A migration does not change this.
	AnyOverdue bool `json:"any_overdue"`
	Migrated   bool `json:"migrated"` // whether the case goes to the new version
	// DueBefore is the earliest due date of the running timers under the old version. It is null if there is no such
	// date.
	DueBefore *time.Time `json:"due_before"`
	// DueAfter is like DueBefore, but after the migration. It equals DueBefore if the case stays on the old version.
	DueAfter *time.Time `json:"due_after"`
	Reason   *string    `json:"reason"` // why the case stays on the old version; null if it migrates
	// Code identifies Reason for programs, such as "open_child". It is omitted if the case migrates.
	Code string `json:"code,omitempty"`
	// Dues describes in words each time limit that changes. If no limit changes, it has one element with the due date
	// that the case keeps.
	Dues []string `json:"dues"`
	// FeeBefore is the case's fee before the migration, in decimal digits. It is omitted if the case has no amount of its
	// own, or stays on the old version.
	FeeBefore string `json:"fee_before,omitempty"`
	// FeeAfter is like FeeBefore, but after the migration.
	FeeAfter string `json:"fee_after,omitempty"`
	// Fee says in words what happens to the fee. It is omitted if FeeBefore and FeeAfter are.
	Fee string `json:"fee,omitempty"`

	// # For motcua's own pages; these fields may change in any release
	//
	// ResultOverdue reports whether the case is past the applicant's due date.
	ResultOverdue bool `json:"-"`
}

// VersionChange holds the details of a journal entry that migrated a case to another version of its procedure.
type VersionChange struct {
	From      int    `json:"from"`       // the old version
	To        int    `json:"to"`         // the new version, which applies from this entry on
	RulesHash string `json:"rules_hash"` // the SHA-256 of the new version's rules, in hexadecimal
	// By is the id of the administrator who migrated the case, or "district:id" for an administrator of another
	// district. It is omitted if the operator of the server migrated the case.
	By string `json:"by,omitempty"`
	// States maps the names of states in the old version to their names in the new version. An empty new name means
	// that cases may skip the old step.
	States map[string]string `json:"states,omitempty"`
	Waived []string          `json:"waived,omitempty"` // the steps of the old version that this case skips
	// WaivedConditions lists the steps of the old version in which this case gets a changed condition.
	WaivedConditions []string `json:"waived_conditions,omitempty"`
}
