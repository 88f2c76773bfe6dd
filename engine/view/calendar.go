package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Due is a due date with its proof.
type Due struct {
	Due     *time.Time      `json:"due"`     // the last moment that is on time; null while an open pause stops the count
	Expires *time.Time      `json:"expires"` // the first moment that is late, a microsecond after Due; null if that is null
	Proof   *calendar.Proof `json:"proof"`   // how the date was counted, day by day
}

// NewDue returns the response for a proof.
func NewDue(p calendar.Proof) Due { return Due{Due: p.Due, Expires: p.Expires, Proof: &p} }
