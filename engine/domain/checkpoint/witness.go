package checkpoint

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Status is the outcome of comparing a district's new checkpoint with the previously saved checkpoint.
type Status string

// The possible outcomes when an independent witness fetches a district's checkpoint and compares it with the previous
// one. A checkpoint is a signed hash of the district's logs.
const (
	StatusFirst       Status = "first"       // no earlier checkpoint had been saved
	StatusProved      Status = "proved"      // the history that the earlier checkpoint covers is unchanged
	StatusUnproved    Status = "unproved"    // the checkpoint has changed, but came without a consistency proof
	StatusContradicts Status = "contradicts" // the checkpoint contradicts the earlier one, and both are saved
	StatusMissing     Status = "missing"     // no checkpoint could be obtained
)

// Witnessed is the result of one attempt to obtain, verify and save a district's checkpoint. Verification looks for a
// contradiction between the new checkpoint and the previous one.
type Witnessed struct {
	District string     `json:"district"`         // the district's ID
	Status   Status     `json:"status"`           // the outcome of the comparison with the previous checkpoint
	Entries  int64      `json:"size"`             // the number of journal entries that the checkpoint covers
	Received time.Time  `json:"received"`         // when the checkpoint arrived, by the receiver's clock
	File     string     `json:"file,omitempty"`   // the file in which the checkpoint was saved
	Earlier  *time.Time `json:"earlier"`          // when the previous checkpoint arrived, or null if none was compared
	Message  i18n.Text  `json:"message,omitzero"` // the contradiction, or why no checkpoint was obtained
}
