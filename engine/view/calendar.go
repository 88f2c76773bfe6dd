package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Due is a due date with its proof.
type Due struct {
	// Due is the last moment that is on time; null while an open pause stops the count.
	Due *time.Time `json:"due"`
	// Expires is the first moment that is late, a microsecond after Due; null if that is null.
	Expires *time.Time `json:"expires"`
	// Proof is how the date was counted, day by day.
	Proof *calendar.Proof `json:"proof"`
}

// NewDue returns the response for a proof.
func NewDue(p calendar.Proof) Due { return Due{Due: p.Due, Expires: p.Expires, Proof: &p} }
