package console

import (
	"html/template"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view/thread"
	"github.com/motcua/motcua/engine/watch"
)

// morningRowHeight is that of a thread in a list, in pixels.
const morningRowHeight = 34

// drawThread draws the way of a dossier as the lists show it.
func (b *morningBuilder) drawThread(code string) template.HTML {
	snapshots := b.m.Snapshots(code)
	if len(snapshots) == 0 {
		return ""
	}
	t, hasGaps := watchedThread(b.m.Calendar, snapshots, b.m.Deadline(snapshots[len(snapshots)-1].Due), b.m.AsOf)
	b.hasGaps = b.hasGaps || hasGaps
	t.Label = say(b.lang, "Đường đi hồ sơ ", "The way of ") + watch.Number(code) + ": " + laneTitles(t.Lanes)
	return template.HTML(b.axis.Row(&t, morningRowHeight)) // the drawing escapes its words
}

// watchedThread is the way of a dossier as lists show it: a list says who had it on a day, never
// what happened in between. thin reports that it was late on days without a list.
func watchedThread(cal *calendar.Calendar, snapshots []watch.Snapshot, due, now time.Time) (t thread.Thread, hasGaps bool) {
	lanes := map[string]int{}
	add := func(next thread.Segment) {
		if gap, ok := gapBefore(cal, t.Segments, next); ok {
			t.Segments = append(t.Segments, gap)
			hasGaps = true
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
			t.Lanes = append(t.Lanes, thread.Lane{Title: s.Unit})
		}
		add(thread.Segment{Lane: lane, From: cal.Midnight(s.Day), To: cal.Midnight(s.Day + 1), Kind: segmentKind(s.Dossier), Due: due})
	}
	if n := len(t.Segments); n > 0 && t.Segments[n-1].To.Before(now) { // the latest list is not of today
		last := t.Segments[n-1]
		last.From, last.To, last.Kind = now, now, max(last.Kind, thread.Unknown)
		add(last)
	}
	return t, hasGaps
}

// gapBefore is the time before a stretch of which there is no list, if the dossier
// was late by then: how late it is is known, who had it is not.
func gapBefore(cal *calendar.Calendar, segments []thread.Segment, next thread.Segment) (thread.Segment, bool) {
	if next.Kind > thread.Unknown || next.Due.IsZero() || !next.Due.Before(next.From) {
		return thread.Segment{}, false
	}
	from := next.Due
	if n := len(segments); n > 0 && segments[n-1].To.After(from) {
		from = segments[n-1].To
	}
	return thread.Segment{Lane: next.Lane, From: from, To: next.From, Kind: thread.Unknown, Due: next.Due}, cal.Between(from, next.From) > 0
}

func segmentKind(d *watch.Dossier) thread.Kind {
	switch {
	case d.Condition.IsWaiting():
		return thread.WaitsForApplicant
	case d.Condition == watch.Suspended:
		return thread.Suspended
	case d.Officer == "":
		return thread.Unclaimed
	}
	return thread.Claimed
}

func laneTitles(lanes []thread.Lane) string {
	names := make([]string, len(lanes))
	for i, l := range lanes {
		names[i] = l.Title
	}
	return strings.Join(names, ", ")
}
