// Package thread draws the path of one case as an SVG timeline: a line that runs from left
// to right, in working time, through a lane for each unit that held the case.
//
// The style of the line shows what the case was doing, and its colour whether it was late.
// Handovers are vertical lines between lanes. [Draw] renders a [Thread] for a page or a
// phone, and [Axis.Row] as a row of a list. Pages need the style sheet [Style], and should
// also give every fact of a drawing as text.
//
// The package reads no journals and knows no pages: callers fill a Thread from journals,
// foreign logs or daily lists. It computes in whole tenths of a pixel, so the output is the
// same on every machine.
//
//	t := thread.Thread{
//		Lanes:    []thread.Lane{{Title: "Văn phòng"}},
//		Segments: []thread.Segment{{From: monday, To: tuesday, Due: monday.Add(6 * time.Hour)}},
//	}
//	svg := thread.Draw(&t, cal, thread.Wide, i18n.VI)
package thread

import (
	"time"
)

// Thread is the path of one case. Other fields refer to lanes by index.
type Thread struct {
	// Lanes are the units, in the order in which the case first reached them.
	Lanes []Lane
	// Segments form the line, the earliest first. A segment that starts where the previous one
	// ends is joined to it, across lanes if necessary.
	Segments []Segment
	// Consultations are requests to other offices, which may overlap.
	Consultations []Consultation
	// Entries are the points on the line, the earliest first.
	Entries []Entry
	// Limits are the due instants to mark.
	Limits []Limit
	// Findings are marked at the entries that prove them.
	Findings []Finding
	// Result, if set, is when the result was ready. The drawing marks its distance from the
	// first limit and labels it with ResultText, such as "sớm 10 giờ".
	Result     time.Time
	ResultText string
	// Now is the instant of the drawing, or zero if the case has ended.
	Now time.Time
	// ViewedAt, if set, is an earlier instant that the user is looking at. Everything after it
	// is faded.
	ViewedAt time.Time
	// Label describes the drawing in a sentence, for screen readers.
	Label string
}

// Lane is a unit. Short is its name on a phone; if it is empty, Title is truncated.
type Lane struct{ Title, Short string }

// Kind is the status of the case during a segment.
type Kind uint8

// Only the first three kinds can be late.
const (
	Claimed           Kind = iota // an officer holds it: solid
	Unclaimed                     // a unit holds it, but no officer: hollow
	Unknown                       // the holder is unknown: thin
	WaitsForApplicant             // or for a date: dashed
	WaitsForOffice                // dotted
	Suspended                     // charged to nobody: sparse dots
)

// Segment is a period that the case spent in one lane with one status.
type Segment struct {
	Lane     int
	From, To time.Time
	Kind     Kind
	// Due is the instant after which the segment is late, or zero.
	Due time.Time
	// Returned reports that the case was sent back to this lane for rework.
	Returned bool
}

// Consultation is a request from the unit in lane By to another office. To is zero until the
// office answers.
type Consultation struct {
	Office   Lane
	By       int
	From, To time.Time
}

// Entry is an entry of the journal.
type Entry struct {
	Lane   int
	At     time.Time
	Number int64 // the sequence number; 0 is not drawn
	// Refused marks a move that was refused. Toward is the lane that it was aimed at.
	Refused bool
	Toward  int
}

// Limit is a due instant with its caption: "hạn bước này hết thứ ba 15/12".
type Limit struct {
	At   time.Time
	Text string
	Late bool
}

// Finding marks a finding with the number that it has on the page. Entry and Cites are indexes
// into Entries: the last entry that proves it, and the others.
type Finding struct {
	Number int
	Entry  int
	Cites  []int
}
