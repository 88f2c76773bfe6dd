package view

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
)

// OriginalDue describes the earliest due date that the applicant was given, and what has postponed that date since. The
// date may have been given in an earlier case, if the application was transferred or filed again.
type OriginalDue struct {
	Due           time.Time                  `json:"due"`           // the original due date
	Status        casefile.OriginalDueStatus `json:"status"`        // whether the date was met, missed or postponed
	Postponements []Postponement             `json:"postponements"` // each delay of the legal due date, in order
	// Message states the date, followed by one sentence on why it was postponed or whether it was met. It is in the
	// reader's language.
	Message string `json:"-"`
}

// PostponementLines returns one line of text for each time that the applicant's due date was postponed, in the reader's
// language.
//
// If a case ends without a decision, the list of postponements has a last element that only accounts for the time used.
// That element has no message, and gets no line.
func (p *OriginalDue) PostponementLines() (lines []string) {
	for _, postponement := range p.Postponements {
		if postponement.Message != "" {
			lines = append(lines, postponement.Message)
		}
	}
	return lines
}

// Postponement is an amount of time by which a case's legal due date was moved later, for example by an extension or a
// wait for documents.
//
// A case can also end with neither a result nor a refusal, so that the applicant has waited in vain. A last
// Postponement then covers all the time since the application was first received.
type Postponement struct {
	// Entry is the sequence number of the journal entry that moved the date. If the date was moved in an earlier case,
	// as before a transfer, Entry is 1, the entry that opened this case.
	Entry int64 `json:"entry"`
	// Seconds is the length of the postponement in working time, by the calendar that was in force when the case was
	// opened.
	Seconds    int64            `json:"seconds"`
	AttestedBy journal.Attester `json:"attested_by"` // on whose word the reason rests, such as "applicant" or "office"
	// Message describes the postponement in the reader's language. It is "" in the last Postponement of a case that
	// ended with neither a result nor a refusal.
	Message string `json:"-"`
}
