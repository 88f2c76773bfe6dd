package view

import (
	"time"

	"github.com/motcua/motcua/engine/i18n"
)

// SealedLogs lists the districts that have a seal.
type SealedLogs struct {
	// Districts are their ids, sorted. They include districts that another has taken over.
	Districts []string `json:"districts"`
}

// SealSizes says how much a seal covers.
type SealSizes struct {
	// Entries is the number of entries of the district's log.
	Entries int64 `json:"size"`
	// Records is the number of records of its register.
	Records int64 `json:"register_size"`
}

// Seal is a signed checkpoint of one district's log and register.
type Seal struct {
	// District is the id of the district.
	District string `json:"district"`
	SealSizes
	// Root is the RFC 6962 root of the log, in base64.
	Root string `json:"root"`
	// Epoch is the id of the latest restore or other break in the history. It is omitted if there is none.
	Epoch string `json:"epoch,omitempty"`
	// Key is the public key that verifies the signature.
	Key string `json:"key"`
	// Signed is the seal itself, a C2SP checkpoint. Keep this text: the fields above only repeat it.
	Signed string `json:"seal"`
	// Proof is the RFC 6962 consistency proof from the earlier size of the log that was asked for,
	// in base64. It is empty if none was, or if the log is not longer than that.
	Proof []string `json:"proof"`
	// RegisterProof is the same for the register.
	RegisterProof []string `json:"register_proof"`
}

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
