package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/sla"
)

// CaseDues explains the due dates of a case, the earliest first.
type CaseDues struct {
	Case
	Dues []CaseDue `json:"dues"`  // the running limits or, for an ended case, the last run of each timer
	AsOf AsOf      `json:"as_of"` // the time and the log positions that the response reflects
}

// CaseDue is one time limit of a case, with the proof of its date.
type CaseDue struct {
	Timer
	// Expires is the first moment that is late, a microsecond after Due. It is null if that is null.
	Expires *time.Time `json:"expires"`
	// Basis lists the legal provisions that set the limit. It is empty for the limit of a step.
	Basis []string `json:"basis"`
	// Proof shows how the date was counted. It is null if nothing is counted; then Explanation or
	// Until says why.
	Proof *calendar.Proof `json:"proof"`
	// Explanation says why no date can be counted: the procedure gives the limit only in words, or
	// the calendar ends too soon. Otherwise it is null.
	Explanation *string `json:"words"`
	// Published compares the time that the procedure publishes for the step with the time that this case allows, in the
	// reader's language. It is omitted unless the limit is a share of the total, or earlier visits have used some of it.
	Published *string `json:"published,omitempty"`
	// Until is the name of the field that holds the date, or null if the date is not taken from a
	// field.
	Until *string `json:"until"`
	// District is the district's own tighter date with its proof, or null.
	District *Due `json:"district_due"`
	// Changes are the entries that moved the due date in this run, the oldest first.
	Changes []DueChange `json:"changes"`
}

// DueChange is an entry that moved a due date, made it count from an earlier time, or asks for that.
type DueChange struct {
	Entry int64      `json:"entry"` // the sequence number of the entry
	At    time.Time  `json:"at"`    // when the entry was made
	Kind  sla.Kind   `json:"kind"`  // what the entry did to the limit
	Why   string     `json:"why"`   // the cause, in the reader's language
	Added *string    `json:"added"` // the amount of an extension, in words; otherwise null
	From  *time.Time `json:"from"`  // the due date before the entry; null if there was none
	To    *time.Time `json:"to"`    // the due date after the entry; null if there was none
}
