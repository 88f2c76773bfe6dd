package view

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
)

// ListTimeline builds the timeline of an external case from daily lists, which show who held it on
// each day but not what happened in between.
func ListTimeline(cal *calendar.Calendar, snapshots []externallist.Snapshot, due, now time.Time) (t Timeline) {
	lanes := map[string]int{}
	add := func(next TimelineSegment) {
		if gap, ok := gapBefore(cal, t.Segments, next); ok {
			t.Segments = append(t.Segments, gap)
		}
		t.Segments = append(t.Segments, next)
	}
	for _, s := range snapshots {
		if !s.Condition.IsOpen() {
			continue
		}
		lane, known := lanes[s.Unit]
		if !known {
			lane = len(t.Lanes)
			lanes[s.Unit] = lane
			t.Lanes = append(t.Lanes, TimelineLane{Title: s.Unit})
		}
		add(TimelineSegment{Lane: lane, From: cal.Midnight(s.Day), To: cal.Midnight(s.Day + 1), Kind: segmentKind(s.Case), Due: due})
	}
	if n := len(t.Segments); n > 0 && t.Segments[n-1].To.Before(now) { // the latest list is older than today
		last := t.Segments[n-1]
		last.From = now
		last.To = now
		last.Kind = max(last.Kind, SegmentUnknown)
		add(last)
	}
	return t
}

// gapBefore returns a segment for the overdue time before next that no list covers. The
// delay is known for that time, but the holder is not.
func gapBefore(cal *calendar.Calendar, segments []TimelineSegment, next TimelineSegment) (TimelineSegment, bool) {
	if next.Kind > SegmentUnknown || next.Due.IsZero() || !next.Due.Before(next.From) {
		return TimelineSegment{}, false
	}
	from := next.Due
	if n := len(segments); n > 0 && segments[n-1].To.After(from) {
		from = segments[n-1].To
	}
	gap := TimelineSegment{Lane: next.Lane, From: from, To: next.From, Kind: SegmentUnknown, Due: next.Due}
	return gap, cal.Between(from, next.From) > 0
}

func segmentKind(d *externallist.Case) SegmentKind {
	switch {
	case d.Condition.IsWaiting():
		return SegmentWaitsForApplicant
	case d.Condition == externallist.Suspended:
		return SegmentSuspended
	case d.Officer == "":
		return SegmentUnclaimed
	}
	return SegmentClaimed
}
