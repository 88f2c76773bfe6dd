package view

import "time"

// Timeline is the path of one case, ready to be drawn as a line that runs from left to right, in working
// time, through a lane for each unit that held the case. The style of the line shows what the case was
// doing, and its colour shows whether the case was late. Handovers are vertical lines between lanes.
// Package render draws it as SVG. Its fields refer to lanes by index.
type Timeline struct {
	// Heading says where the time was lost, or that none was.
	Heading string
	// Cause is nil unless time was lost.
	Cause *TimelineCause
	// Loops are the periods in which the case was passed back and forth, the earliest first. They do not overlap.
	Loops []TimelineLoop
	// Lanes are the units, in the order in which the case first reached them.
	Lanes []TimelineLane
	// Segments form the line, the earliest first. A segment that starts where the previous one
	// ends is joined to it, across lanes if necessary.
	Segments []TimelineSegment
	// Consultations are requests to other offices, which may overlap.
	Consultations []TimelineConsultation
	// Entries are the points on the line, the earliest first.
	Entries []TimelineEntry
	// Limits are the due times to mark.
	Limits []TimelineLimit
	// Findings are marked at the entries that prove them.
	Findings []TimelineFinding
	// Result, if set, is when the result was ready. The drawing marks its distance from the
	// first limit and labels it with ResultText, such as "sớm 10 giờ".
	Result     time.Time
	ResultText string
	// Now is the time of the drawing, or zero if the case has ended.
	Now time.Time
	// ViewedAt, if set, is an earlier time that the user is looking at. Everything after it is faded.
	ViewedAt time.Time
	// Label describes the drawing in a sentence, for screen readers.
	Label string
}

// TimelineLane is a unit. Short is its name on a phone; if it is empty, Title is truncated.
type TimelineLane struct{ Title, Short string }

// SegmentKind is the status of the case during a segment.
type SegmentKind uint8

// Only the first three kinds can be late.
const (
	SegmentClaimed           SegmentKind = iota // an officer holds it: solid
	SegmentUnclaimed                            // a unit holds it, but no officer: hollow
	SegmentUnknown                              // the holder is unknown: thin
	SegmentWaitsForApplicant                    // or for a date: dashed
	SegmentWaitsForOffice                       // dotted
	SegmentSuspended                            // charged to nobody: sparse dots
)

// TimelineSegment is a period that the case spent in one lane with one status.
type TimelineSegment struct {
	Lane     int
	From, To time.Time
	Kind     SegmentKind
	// Due is the time after which the segment is late, or zero.
	Due time.Time
	// Returned reports that the case was sent back to this lane for rework.
	Returned bool
}

// TimelineConsultation is a request from the unit in lane By to another office. To is zero until the
// office answers.
type TimelineConsultation struct {
	Office   TimelineLane
	By       int
	From, To time.Time
}

// TimelineEntry is an entry of the journal.
type TimelineEntry struct {
	Lane   int
	At     time.Time
	Number int64 // the sequence number; 0 is not drawn
	// Refused marks a move that was refused. Toward is the lane that it was aimed at.
	Refused bool
	Toward  int
}

// TimelineLimit is a due time with its caption: "hạn bước này hết thứ ba 15/12".
type TimelineLimit struct {
	At   time.Time
	Text string
	Late bool
}

// TimelineFinding marks a finding with the number that it has on the page. Entry and Cites are indexes
// into Entries: the last entry that proves it, and the others.
type TimelineFinding struct {
	Number int
	Entry  int
	Cites  []int
	// Lane has the mark. It is the lane of Entry, unless Entry only sent the case to the unit that the finding concerns.
	Lane int
}

// TimelineCause says where a case lost its time.
type TimelineCause struct {
	Unit    string // the title of the responsible unit; empty if no unit of the district is responsible
	Summary string // "Economy team: 3.5 days over"
	Detail  string // "Used 5.5 days, allowed 2 days"
}

// TimelineLoop is a period in which the case was passed back and forth, from the first handover to the last.
type TimelineLoop struct {
	From, To time.Time
	Returns  int
}
