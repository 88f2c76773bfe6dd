package checkpoint

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// Status says how a seal relates to the one that a witness had before.
type Status string

// The values of Status.
const (
	StatusFirst       Status = "first"       // there was none
	StatusProved      Status = "proved"      // it has everything that the earlier one covers
	StatusUnproved    Status = "unproved"    // it covers more, and came without a proof
	StatusContradicts Status = "contradicts" // both are kept
	StatusMissing     Status = "missing"     // none could be taken
)

// Witnessed is what a witness did about one district.
type Witnessed struct {
	District string     `json:"district"`         // the id of the district
	Status   Status     `json:"status"`           // how the seal relates to the one before
	Entries  int64      `json:"size"`             // the number of entries of the log that it covers
	Received time.Time  `json:"received"`         // by the witness's clock
	File     string     `json:"file,omitempty"`   // where the seal is kept
	Earlier  *time.Time `json:"earlier"`          // when the seal that it was held against was received
	Message  i18n.Text  `json:"message,omitzero"` // what contradicts, or why no seal was taken
}
