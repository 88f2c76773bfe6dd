package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// Due is a computed due date, with a day-by-day explanation of how it was counted.
//
// Due serves motcua's own pages, and may change in any release.
type Due struct {
	// Due is the last moment that is on time. It is null if the date is not known until a pause ends.
	Due *time.Time `json:"due"`
	// Expires is the first moment that is late, one microsecond after Due. It is null if Due is null.
	Expires *time.Time `json:"expires"`
	// Proof shows how the date was counted, day by day.
	Proof *calendar.Proof `json:"proof"`
}

// NewDue builds a Due from p, the calendar's day-by-day calculation of a due date.
//
// NewDue serves motcua's own pages, and may change in any release.
func NewDue(p calendar.Proof) Due { return Due{Due: p.Due, Expires: p.Expires, Proof: &p} }
