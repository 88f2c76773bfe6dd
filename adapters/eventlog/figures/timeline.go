package figures

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/thread"
)

// timedEvent is an event with what order and repetition need of it.
type timedEvent struct {
	event      *eventlog.Event
	at         int64 // microseconds since 1970
	timed      bool
	sortKey    int64 // what it is sorted by
	activity   string
	transition string
}

// timeline is the events of one case in order. It is used for one case after
// the other.
type timeline struct {
	events     []timedEvent
	untimed    int
	leftOut    int  // events of transitions that do not count
	disordered bool // some timed event is earlier than the one before it in the file
	times      TimeStats
}

// read takes the events as the file has them.
func (l *timeline) read(t *eventlog.Trace, o *Options) {
	*l = timeline{events: l.events[:0], times: l.times}
	// What has no instant stays behind the event before it; what stands before
	// the first instant stays first.
	last := int64(math.MinInt64)
	for i := range t.Events {
		e := &t.Events[i]
		m := timedEvent{event: e}
		m.transition, _ = eventlog.LastText(e.Attrs, o.Lifecycle)
		if len(o.Transitions) > 0 && m.transition != "" && !slices.Contains(o.Transitions, strings.ToLower(m.transition)) {
			l.leftOut++
			continue
		}
		m.activity = activity(e, o.Activity)
		if text, ok := eventlog.LastText(e.Attrs, o.Instant); ok {
			m.at, m.timed = eventlog.ParseInstant(text, o.Local)
			l.times.note(t, e, text, m.timed)
		}
		if m.timed {
			l.disordered = l.disordered || m.at < last
			last = m.at
		} else {
			l.untimed++
		}
		m.sortKey = last
		l.events = append(l.events, m)
	}
}

// note keeps what is to be said of the time of an event.
func (t *TimeStats) note(trace *eventlog.Trace, e *eventlog.Event, text string, timed bool) {
	switch {
	case timed:
		t.Read++
		t.Local = t.Local || !eventlog.HasOffset(text)
	case text != "":
		if t.Unreadable++; t.First == nil {
			t.First = &BadTime{e.Line, TraceID(trace), text}
		}
	}
}

// activity is the text of an attribute, or of several joined.
func activity(e *eventlog.Event, keys []string) string {
	if len(keys) == 1 {
		text, _ := eventlog.LastText(e.Attrs, keys[0])
		return text
	}
	parts := make([]string, len(keys))
	for i, key := range keys {
		parts[i], _ = eventlog.LastText(e.Attrs, key)
	}
	return strings.Join(parts, "+")
}

// sort puts the events in order of time; those of one instant keep the order
// of the file, which is the only evidence there is.
func (l *timeline) sort() {
	byPlace := func(a, b timedEvent) int { return cmp.Compare(a.sortKey, b.sortKey) }
	if !slices.IsSortedFunc(l.events, byPlace) {
		slices.SortStableFunc(l.events, byPlace)
	}
}

// end is the latest instant of a case that has one.
func (l *timeline) end() int64 {
	end := int64(math.MinInt64)
	for _, m := range l.events {
		if m.timed {
			end = max(end, m.at)
		}
	}
	return end
}

// due is when the case was to be done with, by the last event that says it.
func (l *timeline) due(t *eventlog.Trace, o *Options) (int64, bool) {
	if o.Deadline == "" {
		return 0, false
	}
	if own, ok := strings.CutPrefix(o.Deadline, "case:"); ok {
		if text, ok := eventlog.LastText(t.Attrs, own); ok {
			return eventlog.ParseInstant(text, o.Local)
		}
	}
	for _, m := range slices.Backward(l.events) {
		if text, ok := eventlog.LastText(m.event.Attrs, o.Deadline); ok && text != "" {
			return eventlog.ParseInstant(text, o.Local)
		}
	}
	return 0, false
}

// detail tells the events.
func (l *timeline) detail(id string) *CaseDetail {
	c := &CaseDetail{Case: id, Events: []CaseEvent{}, Visits: map[string][]CaseVisit{}}
	for i := range l.events {
		m := &l.events[i]
		c.Events = append(c.Events, CaseEvent{m.event.Seq, m.text(), m.activity})
	}
	return c
}

// is reports whether the event is of a transition; of "" all are.
func (m *timedEvent) is(transition string) bool {
	return transition == "" || strings.EqualFold(m.transition, transition)
}

// text is the instant as people write it; "" when there is none.
func (m *timedEvent) text() string {
	if !m.timed {
		return ""
	}
	return time.UnixMicro(m.at).UTC().Format(time.RFC3339Nano)
}

// workingTime is the working time between two events, negative when the second is
// earlier. It is not known where one has no instant, or one in a year that the
// calendar does not have: that nobody worked then would be no answer.
func workingTime(cal *calendar.Calendar, a, b *timedEvent) (working time.Duration, known bool) {
	if cal == nil || !a.timed || !b.timed || isOutside(cal, a) || isOutside(cal, b) {
		return 0, false
	}
	from, to := time.UnixMicro(a.at), time.UnixMicro(b.at)
	return cal.Between(from, to) - cal.Between(to, from), true // one of them is 0
}

// isOutside reports whether the calendar does not hold for an event's date.
func isOutside(cal *calendar.Calendar, m *timedEvent) bool {
	return !cal.Covers(cal.DateOf(time.UnixMicro(m.at)))
}

// Thread is the way of the case through the units of a reading, to be drawn. Events
// without a time are left out; the case ends with the last one.
func (c *CaseDetail) Thread(reading string, l i18n.Lang) thread.Thread {
	t := thread.Thread{}
	lanes := map[string]int{}
	visits := c.Visits[reading]
	var end time.Time
	lane := 0
	for _, e := range c.Events {
		at, err := time.Parse(time.RFC3339Nano, e.At)
		if err != nil {
			continue
		}
		for len(visits) > 0 && visits[0].Event == e.Event {
			v, known := visits[0], false
			if lane, known = lanes[v.Unit]; !known {
				lane = len(t.Lanes)
				lanes[v.Unit], t.Lanes = lane, append(t.Lanes, thread.Lane{Title: v.Unit})
			}
			t.Segments = append(t.Segments, thread.Segment{Lane: lane, From: at, Returned: v.Distance > 0})
			visits = visits[1:]
		}
		if n := len(t.Segments); n > 0 {
			t.Entries = append(t.Entries, thread.Entry{Lane: lane, At: at, Number: int64(e.Event)})
			end = at
		}
	}
	for i := range t.Segments {
		t.Segments[i].To = end
		if i+1 < len(t.Segments) {
			t.Segments[i].To = t.Segments[i+1].From
		}
	}
	t.Label = i18n.Textf("Đường đi hồ sơ %s: %d sự kiện, %d lượt, %d đơn vị", "The way of case %s: %d events, %d visits, %d units",
		c.Case, len(t.Entries), len(t.Segments), len(t.Lanes)).In(l)
	return t
}
