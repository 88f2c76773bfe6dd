package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
)

// CaseDues lists the due dates of a case, earliest first, and explains how each was counted.
type CaseDues struct {
	Case
	Dues []CaseDue `json:"dues"`  // the active timers and periods and, for a resolved or ended case, the stopped ones
	AsOf AsOf      `json:"as_of"` // the time and the log positions that the response reflects
	// NextReminder is when the next warning or timed reminder comes if nobody acts. It is omitted if there is none
	// before the case leaves its step.
	NextReminder *time.Time `json:"next_reminder,omitempty"`
}

// CaseDue describes one time limit of a case, and explains how its due date was counted.
type CaseDue struct {
	Timer
	// Expires is the first moment that is late, one microsecond after Due. It is null if Due is null.
	Expires *time.Time `json:"expires"`
	// Basis lists the legal provisions that set the limit. It is empty for the limit of a step.
	Basis []string `json:"basis"`
	// Proof shows how the date was counted, day by day. If it is null, Explanation or Until says why.
	Proof *calendar.Proof `json:"proof"`
	// Explanation says why there is no Proof, for example because the procedure gives the limit only in words, or
	// because the calendar ends too soon. It also names the date from which a limit is counted, if that is not the
	// timer's start. Otherwise it is null.
	Explanation *string `json:"words"`
	// Published is a note that compares a step's published time limit with its actual limit in this case. It is in the
	// reader's language. It is present if the step's limit is a share of the case's total time, or if earlier visits to
	// the step have used some of that limit.
	Published *string `json:"published,omitempty"`
	// Until is the name of the case's field that holds the due date, or the date from which the limit is counted back.
	// It is null if there is no such field.
	Until *string `json:"until"`
	// Changes lists the entries that affected the due date since the timer last started, oldest first.
	Changes []DueChange `json:"changes"`
}

// DueChange describes a journal entry that affected a due date, for example by extending the limit or backdating its
// start. It can also describe an unconfirmed request to backdate the start.
type DueChange struct {
	Entry int64           `json:"entry"` // the sequence number of the entry
	At    time.Time       `json:"at"`    // when the entry was made
	Kind  TimerChangeKind `json:"kind"`  // what the entry did to the limit
	Why   string          `json:"why"`   // the cause, in the reader's language
	Added *string         `json:"added"` // the amount of an extension, in words; otherwise null
	From  *time.Time      `json:"from"`  // the due date before the entry; null if there was none
	To    *time.Time      `json:"to"`    // the due date after the entry; null if there was none
}
