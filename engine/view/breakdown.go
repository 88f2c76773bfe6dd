package view

import (
	"fmt"
	"math"
	"time"
)

// TimeBreakdown says whose time a case took, from its receipt to its result or to now. Every report adds up such accounts.
// All amounts are working time.
type TimeBreakdown struct {
	// Spans cover the whole time without gap or overlap, the earliest first.
	Spans []Span `json:"spans"`
	// Steps are the rows in which the spans add up, in the order in which they began. Waiting is in no row.
	Steps []BreakdownRow `json:"steps"`
	// LateSeconds is the time for which the time limits of the whole case ran beyond their due dates.
	LateSeconds int64 `json:"late_seconds"`
	// Shares divide the lateness, the largest first. A punctual case has none. They add up to more than LateSeconds if
	// other steps were quick.
	Shares []Share `json:"shares"`

	// Notes explain the lateness and the shares in sentences, or say that the case is punctual.
	Notes []string `json:"-"`
	// Rulings are the sequence numbers of the case's rulings that have not been revoked. Revocable are those of them
	// that the caller may revoke. Both are empty in the account of a request.
	Rulings, Revocable []int64 `json:"-"`
}

// Span is a period of a case with one step, one reason and at most one party.
type Span struct {
	From    time.Time `json:"from"`    // when it began
	To      time.Time `json:"to"`      // when it ended, or the time of the response if it still lasts
	Seconds int64     `json:"seconds"` // the working time from From to To
	// Step is the name of the state. It is null for a period that was recorded in hindsight, such as a backlog.
	Step *string `json:"step"`
	// Reason is the first of these that applies: "ruled", "backlog", "unrecorded", "waiting", "outside", "asked",
	// "vacant", "unassigned", "leave" or "held".
	Reason string `json:"reason"`
	// Party is whose time it is. It is null for the reasons "waiting" and "asked".
	Party *Party `json:"party"`
	// Entry is the sequence number of the entry that began the period, or that records it in hindsight.
	Entry int64 `json:"entry"`

	// Text says the reason and the party in the reader's language.
	Text string `json:"-"`
}

// BreakdownRow is the time of one step. All visits to the step add up in it, unless a timer of the case starts afresh.
// Each wait for other offices has a row of its own, and so has each period that was recorded in hindsight.
type BreakdownRow struct {
	// Step is the name of the state. It is null for a period that was recorded in hindsight.
	Step        *string `json:"step"`
	UsedSeconds int64   `json:"used_seconds"` // the time of the row's spans
	// AllowedSeconds is the longest time that any of the visits was given. It is null for a wait for requests, whose
	// own accounts have the allowances, and for a wait without a time limit.
	AllowedSeconds *int64 `json:"allowed_seconds"`
	// OverrunSeconds is the time used beyond the allowance. For a wait for requests it is the largest excess of one of
	// them, but at most UsedSeconds.
	OverrunSeconds int64 `json:"overrun_seconds"`
	// Charges divide the excess, and add up to it exactly.
	Charges []Charge `json:"charges"`

	// Title names the row in the reader's language.
	Title string `json:"-"`
	// Note says what a reader needs to check the row, if it has more to it than UsedSeconds less AllowedSeconds.
	Note string `json:"-"`
	// Spans are those that add up to UsedSeconds.
	Spans []Span `json:"-"`
	// Requests are those that belong to a wait for requests.
	Requests []BreakdownRequest `json:"-"`
	// Ruling has the values with which to begin the form of a ruling on the row: its period and its officer. It is nil
	// if the caller may rule on none of its time.
	Ruling map[string]string `json:"-"`
}

// BreakdownRequest is a request, as the row of its parent's wait shows it.
type BreakdownRequest struct {
	Title     string         // its number, and the office that was asked
	Breakdown *TimeBreakdown // nil if the request cannot be read, or is confidential while its parent is not
}

// Charge is working time that belongs to a party.
type Charge struct {
	Party   Party `json:"party"`   // whose time it is
	Seconds int64 `json:"seconds"` // how much

	// Why explains a charge of a row in the reader's language. It is empty elsewhere.
	Why string `json:"-"`
}

// Share is a party's part of the lateness of a case.
type Share struct {
	Charge
	// Percent is its part of all shares together, from 0 to 100.
	Percent float64 `json:"percent"`
}

// PercentText formats the share to a whole percent: "24%".
func (s *Share) PercentText() string { return fmt.Sprintf("%.0f%%", math.Round(s.Percent)) }

// Party is whom working time is charged to. A field that does not apply is null.
type Party struct {
	// Kind is "officer"; "unit", for which its head answers; "outside", a body whose work no journal shows; "excused"
	// by a ruling; "backlog", the time on paper before adoption; or "procedure", whose limits do not fit its total.
	Kind     string  `json:"kind"`
	District *string `json:"district"` // the id of the district of an officer or a unit
	Unit     *string `json:"unit"`     // the id of the unit, or of the officer's unit; null for another district's desk
	Officer  *string `json:"officer"`  // the id of the officer
	Agency   *string `json:"agency"`   // the title of an outside body, in the reader's language
	Request  *string `json:"request"`  // the number of the request through which the charge came

	// Title names the party in the reader's language. An officer's name is followed by their unit.
	Title string `json:"-"`
}
