package console

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/thread"
	"github.com/motcua/motcua/engine/watch"
)

// snapshotRow is what a list said of a watched dossier on a day.
type snapshotRow struct{ Day, Unit, Officer, Status string }

// addWatched shows a dossier of an official system as its lists do.
func (req *request) addWatched(p *casePage, c *engine.Case, doc *view.CaseDetail, cal *calendar.Calendar) {
	p.System, p.SystemURL = c.Watched.System, req.Systems[c.Watched.System]
	p.Duty, p.Officer = uncapitalise(c.StateTitle.In(req.lang)), c.Holder.Officer
	t, _ := watchedThread(cal, c.Watched.Seen, c.Due, req.now)
	t.Now = req.now
	t.Label = req.say("Đường đi hồ sơ %s, suy ra từ danh sách hằng ngày", "The way of case %s, inferred from daily lists", p.Number)
	if len(t.Segments) > 0 {
		req.drawThread(p, &t, cal)
	}
	for _, s := range slices.Backward(c.Watched.Seen) {
		p.Snapshots = append(p.Snapshots, snapshotRow{dayLabel(s.Day, req.lang), s.Unit, s.Officer, s.Status})
	}
	for i := range doc.Findings {
		p.Unavailable = append(p.Unavailable, remark{doc.Findings[i].Title, sentence(doc.Findings[i].Message)})
	}
}

// watchedApplicant is who applied for a watched dossier, as far as the reader may know it.
func (req *request) watchedApplicant(c *engine.Case) (string, error) {
	name := c.Watched.Seen[len(c.Watched.Seen)-1].Applicant
	if name == "" || c.Why == engine.WhyListed { // they have it
		return name, nil
	}
	may, err := req.canReadPersonal(c)
	if err != nil || !may {
		return "", err
	}
	return name, nil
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
