package view

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// WitnessStatus says how a seal relates to the one that a witness had before.
type WitnessStatus string

// The values of WitnessStatus.
const (
	SealFirst       WitnessStatus = "first"       // there was none
	SealProved      WitnessStatus = "proved"      // it has everything that the earlier one covers
	SealUnproved    WitnessStatus = "unproved"    // it covers more, and came without a proof
	SealContradicts WitnessStatus = "contradicts" // both are kept
	SealMissing     WitnessStatus = "missing"     // none could be taken
)

// WitnessedSeal is what a witness did about one district.
type WitnessedSeal struct {
	District string        `json:"district"`
	Status   WitnessStatus `json:"status"`
	Entries  int64         `json:"size"`
	Received time.Time     `json:"received"`
	File     string        `json:"file,omitempty"`   // where the seal is kept
	Earlier  *time.Time    `json:"earlier"`          // when the seal that it was held against was received
	Message  i18n.Text     `json:"message,omitzero"` // what contradicts, or why no seal was taken
}
