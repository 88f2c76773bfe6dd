package view

import "strings"

// NoFinding is the value of Command.Finding for an explanation that answers only a head's question.
const NoFinding = "none"

// FindingIDs returns the value for Command.Finding that makes an explanation answer exactly o.Findings, even if another
// finding arises while the officer is writing.
func (o *Option) FindingIDs() string {
	if len(o.Findings) == 0 {
		return NoFinding
	}
	ids := make([]string, len(o.Findings))
	for i := range o.Findings {
		ids[i] = o.Findings[i].ID
	}
	return strings.Join(ids, " ")
}

// Supervision says what heads have asked and decided in a case, and how officers responded. Entries are given by their
// sequence numbers, where 0 means none.
//
// Supervision serves motcua's own pages, and may change in any release.
type Supervision struct {
	// Reminders lists the reminders that are no longer open, newest first.
	Reminders []PastReminder
	// Explanations holds the officers' explanations by entry.
	Explanations map[int64]Explanation
	// Deciders lists the ids of the heads who must decide between units that keep forwarding the case to each other.
	Deciders []string
	// Decision is the entry in which a head ended such a dispute, for as long as the case stays where they put it.
	Decision int64
}

// PastReminder is the entry of a head's reminder, with the next entry that a reminded person made.
//
// PastReminder serves motcua's own pages, and may change in any release.
type PastReminder struct{ Seq, Response int64 }

// Explanation says what an officer's explanation replies to.
//
// Explanation serves motcua's own pages, and may change in any release.
type Explanation struct {
	// Request is the entry in which a head had asked for the explanation, or for more detail.
	Request int64
	// Findings holds the indexes in CaseDetail.Findings of the findings that the explanation answers.
	Findings []int
}
