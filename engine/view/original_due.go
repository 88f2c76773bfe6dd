package view

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
)

// OriginalDue is the earliest due date that a matter was ever given, in this case or in an earlier one.
type OriginalDue struct {
	Due           time.Time                  `json:"due"`           // that date
	Status        casefile.OriginalDueStatus `json:"status"`        // what has become of it
	Postponements []Postponement             `json:"postponements"` // whatever has moved the legal date later, in order
	// Message gives the date, and one sentence on why it no longer applies or what became of it, in the reader's
	// language.
	Message string `json:"-"`
}

// PostponementLines returns one line in the reader's language for each deduction that moved the due date.
func (p *OriginalDue) PostponementLines() (lines []string) {
	for _, postponement := range p.Postponements {
		if postponement.Message != "" {
			lines = append(lines, postponement.Message)
		}
	}
	return lines
}

// Postponement is time by which the legal date was moved. An ending without a result or a refusal deducts all the time
// since the first receipt.
type Postponement struct {
	Entry      int64            `json:"entry"`       // the entry that moved the date; 1 if an earlier case did
	Seconds    int64            `json:"seconds"`     // the working time, by the calendar of the opening
	AttestedBy journal.Attester `json:"attested_by"` // on whose word it rests
	// Message describes the deduction in the reader's language. It is "" for an ending, which postpones nothing.
	Message string `json:"-"`
}
