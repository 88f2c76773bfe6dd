package view

import "time"

// Migration is the result of moving the open cases of a procedure from one version to another. The
// totals count all cases, unless IsUncounted. Cases names only those that the caller may see.
type Migration struct {
	Procedure string `json:"procedure"` // the name of the procedure
	Title     string `json:"title"`     // its title
	From      int    `json:"from"`      // the version that the cases leave
	To        int    `json:"to"`        // the version that they go to
	DryRun    bool   `json:"dry_run"`   // whether nothing was recorded, so that it says what would happen
	Migrated  int    `json:"migrated"`  // how many cases go to the new version
	Later     int    `json:"later"`     // how many migrated cases get more time
	Stayed    int    `json:"stayed"`    // how many stay on the old version
	// IsUncounted reports that the procedure is confidential, and that the totals leave out the cases that the caller may
	// not see. Those cases still migrate.
	IsUncounted bool `json:"uncounted"`
	// Waived are the steps that migrating cases no longer pass as the old version required.
	Waived []WaivedStep `json:"waived"`
	// Reasons are why cases stay, the most frequent reason first.
	Reasons []MigrationReason `json:"reasons"`
	// Advice is what can be done with the cases that stay; omitted if none does.
	Advice string `json:"advice,omitempty"`
	// Cases are by district and number.
	Cases []MigrationCase `json:"cases"`
	// Missing are the districts that could not be read, and were left as they are.
	Missing Missing `json:"missing,omitempty"`
}

// WaivedStep counts the cases that lose one step by a migration.
type WaivedStep struct {
	State string `json:"state"` // the name of the step in the old version
	Title string `json:"title"` // its title
	Cases int    `json:"cases"` // how many
}

// MigrationReason counts the cases that stay on their version for one reason.
type MigrationReason struct {
	// Code is the obstacle of the refusal not_migrated, such as "open_child", or else the code of the refusal.
	Code   string `json:"code"`
	Reason string `json:"reason"` // in a sentence
	Cases  int    `json:"cases"`  // how many
}

// MigrationCase is what a migration does to one case.
type MigrationCase struct {
	ID         string     `json:"id"`          // the id of the case
	Number     string     `json:"number"`      // its public case number
	District   string     `json:"district"`    // the id of the district whose log has it
	State      string     `json:"state"`       // the name of its state in the old version
	StateTitle string     `json:"state_title"` // the title of that state
	Assignee   *Assignee  `json:"assignee"`    // who holds it, which does not change
	AnyOverdue bool       `json:"overdue"`     // whether an office is late, which does not change
	Migrated   bool       `json:"migrated"`    // whether it goes to the new version
	DueBefore  *time.Time `json:"due_before"`  // its earliest running due date under the old version; null if it has none
	DueAfter   *time.Time `json:"due_after"`   // its earliest running due date under the new version
	Reason     *string    `json:"reason"`      // why it stays; null if it migrates
	// Code is the code of Reason, as in the migration's reasons. It is omitted if the case migrates.
	Code string `json:"code,omitempty"`
	// Dues says in words how each running limit moves or, if none moves, what the due date remains.
	Dues []string `json:"dues"`
	// ResultOverdue reports whether the case is past the applicant's due date.
	ResultOverdue bool `json:"-"`
}

// VersionChange is the part of an entry that moved its case to another version of the procedure.
type VersionChange struct {
	From      int    `json:"from"`         // the version before
	To        int    `json:"to"`           // the version from this entry on
	RulesHash string `json:"rules_hash"`   // the SHA-256, in hexadecimal, of that version's rules
	By        string `json:"by,omitempty"` // the administrator's id, or "district:id"; omitted for the operator
	// States maps old states to their new names, or to "" for a step that may be waived.
	States map[string]string `json:"states,omitempty"`
	Waived []string          `json:"waived,omitempty"` // the steps of the old version that were waived for this case
}
