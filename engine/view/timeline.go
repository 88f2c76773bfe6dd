package view

import (
	"cmp"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Timeline is the picture of one case: a lane for each unit, with a bar for each period in which the unit had the case.
// Package render draws it as SVG. Its parts refer to lanes and segments by index.
type Timeline struct {
	// Heading says where the time was lost, or that none was.
	Heading string
	// Cause is nil unless a unit is responsible for lost time.
	Cause *TimelineCause
	// Lanes are in the order in which the case first reached them, followed by the offices that were asked.
	Lanes []TimelineLane
	// Segments are the path of the case, the earliest first. They do not overlap.
	Segments []TimelineSegment
	// Requests are the periods that other offices took to answer, the earliest first. They may overlap.
	Requests []TimelineSegment
	// Loops are the parts of the path in which the case was passed back and forth. They do not overlap.
	Loops []TimelineLoop
	// Due is the applicant's due date, or zero. IsOverdue reports that it was missed.
	Due       time.Time
	IsOverdue bool
	// Result, if set, is when the result was ready. ResultText compares it with Due: "10 hours early".
	Result     time.Time
	ResultText string
	// Now is the time of the drawing, or zero if the case has ended.
	Now time.Time
	// ViewedAt, if set, is an earlier time that the user is looking at. Everything after it is faded.
	ViewedAt time.Time
	// EntryURL, if set, makes each bar a link. The number of the bar's entry is appended to it.
	EntryURL string
}

// TimelineCause says where a case lost its time.
type TimelineCause struct {
	Unit    string // the title of the responsible unit
	Summary string // "Economy team: 3.5 days over"
	Detail  string // "Used 5.5 days, allowed 2 days"
}

// TimelineLane is a unit, with the working time that it used.
type TimelineLane struct {
	Title string
	Short string // the name on a phone; Title if empty
	// Allowed is the sum of the limits of the unit's steps, or 0 if a step has none. Excess is the time by which it
	// went over them. Time saved in one step does not make up for another.
	Used, Allowed, Excess time.Duration
	IsAsked               bool // the lane has requests to an office, which did not hold the case
	IsResponsible         bool // the unit is the Cause
}

// SegmentKind is the status of the case during a segment.
type SegmentKind uint8

// The kinds of segment.
const (
	SegmentHeld    SegmentKind = iota // the unit owed work
	SegmentListed                     // a daily list of another system showed the case with the unit
	SegmentWaiting                    // the unit waited for another office or a program
	SegmentPaused                     // the case was suspended, or waited for the applicant or a date
)

// TimelineSegment is a period that the case spent in one lane and one step.
type TimelineSegment struct {
	Lane     int
	From, To time.Time
	Kind     SegmentKind
	Title    string    // the step, what the case waited for, or the status of a request
	Entry    int64     // the journal entry with which it began, or 0
	OverAt   time.Time // from when the unit was over its time, which may be before From; zero if it was not by To
	Returned bool      // it began when the case was sent back
}

// TimelineLoop lasts from the handover that began the segment First to the one that began the segment Last.
type TimelineLoop struct {
	First, Last int
	Returns     int
}

// Workday returns the length of a full working day when the case began.
func (t *Timeline) Workday(cal *calendar.Calendar) time.Duration {
	if len(t.Segments) == 0 {
		return workday
	}
	return WorkdayFrom(cal, cal.DateOf(t.Segments[0].From))
}

// WorkdayFrom returns the length of a full working day in the fortnight that starts on a date.
func WorkdayFrom(cal *calendar.Calendar, first calendar.Date) time.Duration {
	const fortnight = 14 // longer than any holiday
	var longest time.Duration
	for d := first; d < first+fortnight; d++ {
		longest = max(longest, cal.Between(cal.Midnight(d), cal.Midnight(d+1)))
	}
	return cmp.Or(longest, workday)
}

// WorkingSpan describes working time in minutes, or to a tenth of an hour or of a working day: "3.5 days".
func WorkingSpan(d, day time.Duration) i18n.Text {
	if d < time.Hour {
		// Minutes are rounded up, so that a few seconds do not read as no time at all.
		return i18n.T("%d min", int((d+time.Minute-1)/time.Minute))
	}

	unit := day
	if d < day {
		unit = time.Hour
	}
	tenths := int((d + unit/20) / (unit / 10)) // rounded to the nearest
	number := i18n.T("number::%d.%d", tenths/10, tenths%10)

	// A whole number drops its ".0", and has a message of its own because it may need the singular.
	switch {
	case d < day && tenths%10 == 0:
		return i18n.T("%d {hour|hours}", tenths/10)
	case d < day:
		return i18n.T("fraction::%s hours", number)
	case tenths%10 == 0:
		return i18n.T("%d {day|days}", tenths/10)
	}
	return i18n.T("fraction::%s days", number)
}
