package console

import (
	"html/template"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view/thread"
	"github.com/motcua/motcua/engine/watch"
)

// rowHeight is that of a thread in a list, in pixels.
const rowHeight = 34

// path draws the way of a dossier as the lists show it.
func (p *morningPage) path(code string) template.HTML {
	seen := p.m.Snapshots(code)
	if len(seen) == 0 {
		return ""
	}
	t, thin := listed(p.m.Calendar, seen, p.m.Deadline(seen[len(seen)-1].Due), p.m.AsOf)
	p.thin = p.thin || thin
	t.Label = say(p.lang, "Đường đi hồ sơ ", "The way of ") + watch.Number(code) + ": " + units(t.Lanes)
	return template.HTML(p.axis.Row(&t, rowHeight)) // the drawing escapes its words
}

// listed is the way of a dossier as lists show it: a list says who had it on a day, never
// what happened in between. thin reports that it was late on days without a list.
func listed(cal *calendar.Calendar, seen []watch.Snapshot, due, now time.Time) (t thread.Thread, thin bool) {
	lanes := map[string]int{}
	add := func(next thread.Segment) {
		if gap, ok := unseen(cal, t.Segments, next); ok {
			t.Segments = append(t.Segments, gap)
			thin = true
		}
		t.Segments = append(t.Segments, next)
	}
	for _, s := range seen {
		if !s.Condition.IsOpen() {
			continue
		}
		lane, known := lanes[s.Unit]
		if !known {
			lane = len(t.Lanes)
			lanes[s.Unit] = lane
			t.Lanes = append(t.Lanes, thread.Lane{Title: s.Unit})
		}
		add(thread.Segment{Lane: lane, From: cal.Midnight(s.Day), To: cal.Midnight(s.Day + 1), Kind: kind(s.Dossier), Due: due})
	}
	if n := len(t.Segments); n > 0 && t.Segments[n-1].To.Before(now) { // the latest list is not of today
		last := t.Segments[n-1]
		last.From, last.To, last.Kind = now, now, max(last.Kind, thread.Unknown)
		add(last)
	}
	return t, thin
}

// unseen is the time before a stretch of which there is no list, if the dossier
// was late by then: how late it is is known, who had it is not.
func unseen(cal *calendar.Calendar, line []thread.Segment, next thread.Segment) (thread.Segment, bool) {
	if next.Kind > thread.Unknown || next.Due.IsZero() || !next.Due.Before(next.From) {
		return thread.Segment{}, false
	}
	from := next.Due
	if n := len(line); n > 0 && line[n-1].To.After(from) {
		from = line[n-1].To
	}
	return thread.Segment{Lane: next.Lane, From: from, To: next.From, Kind: thread.Unknown, Due: next.Due}, cal.Between(from, next.From) > 0
}

func kind(d *watch.Dossier) thread.Kind {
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

func units(lanes []thread.Lane) string {
	names := make([]string, len(lanes))
	for i, l := range lanes {
		names[i] = l.Title
	}
	return strings.Join(names, ", ")
}
