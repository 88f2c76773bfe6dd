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

// snapshotRow is what one day's list said about a watched dossier.
type snapshotRow struct{ Day, Unit, Officer, Status string }

// addWatched fills the case page for a dossier of an official system from its lists.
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

// watchedApplicant returns the applicant of a watched dossier, or "" if the user may not
// see the name.
func (req *request) watchedApplicant(c *engine.Case) (string, error) {
	name := c.Watched.Seen[len(c.Watched.Seen)-1].Applicant
	if name == "" || c.Why == engine.WhyListed { // the list names the user as its holder
		return name, nil
	}
	may, err := req.canReadPersonal(c)
	if err != nil || !may {
		return "", err
	}
	return name, nil
}

// watchedThread builds the thread of a dossier from daily lists, which show who held it
// on each day but not what happened in between. hasGaps reports whether the dossier was
// overdue on days without a list.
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
	if n := len(t.Segments); n > 0 && t.Segments[n-1].To.Before(now) { // the latest list is older than today
		last := t.Segments[n-1]
		last.From, last.To, last.Kind = now, now, max(last.Kind, thread.Unknown)
		add(last)
	}
	return t, hasGaps
}

// gapBefore returns a segment for the overdue time before next that no list covers. The
// delay is known for that time, but the holder is not.
func gapBefore(cal *calendar.Calendar, segments []thread.Segment, next thread.Segment) (thread.Segment, bool) {
	if next.Kind > thread.Unknown || next.Due.IsZero() || !next.Due.Before(next.From) {
		return thread.Segment{}, false
	}
	from := next.Due
	if n := len(segments); n > 0 && segments[n-1].To.After(from) {
		from = segments[n-1].To
	}
	gap := thread.Segment{Lane: next.Lane, From: from, To: next.From, Kind: thread.Unknown, Due: next.Due}
	return gap, cal.Between(from, next.From) > 0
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
