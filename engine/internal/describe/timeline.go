package describe

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Timeline returns the way of the case through the units, with its entries and consultations.
func (c *Case) Timeline() view.Timeline {
	h := c.History
	b := timelineBuilder{district: c.District, childTitle: c.childTitle, lanes: map[string]int{}}
	for i := range h.Entries {
		after, end := h.Case, h.Until
		if i+1 < len(h.Entries) {
			after, end = h.Entries[i+1].Before, h.Entries[i+1].At
		}
		b.addEntry(&h.Entries[i])
		if !after.Ended() {
			b.addSegment(&h.Entries[i], after, h.DueOf(&after.Visit), end)
		}
	}
	if !h.Case.Ended() {
		b.Now = h.Until
	}
	return b.Timeline
}

// timelineBuilder accumulates a timeline, entry by entry.
type timelineBuilder struct {
	view.Timeline
	district   *District
	childTitle func(name, procedure string) string
	lanes      map[string]int
	lane       int      // the current lane
	childIDs   []string // in the order of Consultations
}

// laneOf returns the lane of a unit, adding one on the first visit.
func (b *timelineBuilder) laneOf(e *casefile.Entry, unit string) int {
	lane, known := b.lanes[unit]
	if !known {
		lane = len(b.Lanes)
		b.lanes[unit] = lane
		title := b.district.unitTitleAt(unit, e.At)
		b.Lanes = append(b.Lanes, view.TimelineLane{Title: title, Short: shortUnitTitle(title)})
	}
	return lane
}

// shortUnitTitle drops the generic first words of a unit's title, for narrow screens.
func shortUnitTitle(title string) string {
	for _, kind := range []string{"Trung tâm ", "Phòng ", "Tổ ", "Bộ phận ", "Công chức "} {
		if rest, ok := strings.CutPrefix(title, kind); ok {
			return view.Capitalise(rest)
		}
	}
	return title
}

func (b *timelineBuilder) addEntry(e *history.Entry) {
	lane := b.lane
	if e.Kind == casefile.Opened {
		lane = b.laneOf(e.Entry, e.Holder.Unit)
	}
	x := view.TimelineEntry{Lane: lane, At: e.At, Number: e.Seq}
	if e.Kind == casefile.RefusedByPolicy {
		x.Refused, x.Toward = true, b.laneOf(e.Entry, e.Handover.To)
	}
	b.Entries = append(b.Entries, x)
	for i := range e.ChildRequests {
		title := cmp.Or(b.childTitle(e.ChildRequests[i].Name, e.ChildRequests[i].Procedure), e.ChildRequests[i].Name)
		if u := b.district.Unit(e.ChildRequests[i].Unit); u != nil && !e.ChildRequests[i].InOtherDistrict {
			title = u.Title.In(b.district.Lang)
		}
		b.Consultations = append(b.Consultations, view.TimelineConsultation{Office: view.TimelineLane{Title: title}, By: lane, From: e.At})
		b.childIDs = append(b.childIDs, e.ChildRequests[i].ID)
	}
	if i := slices.Index(b.childIDs, e.Child.ID); i >= 0 && e.Kind == casefile.ChildEnded {
		b.Consultations[i].To = e.At
	} else if i >= 0 && e.Kind == casefile.ChildReopened {
		b.Consultations[i].To = time.Time{}
	}
}

// addSegment adds the time from e until end, during which the case was c and its step was due at due.
func (b *timelineBuilder) addSegment(e *history.Entry, c *casefile.Case, due, end time.Time) {
	b.lane = b.laneOf(e.Entry, c.Holder.Unit)
	if !end.After(e.At) {
		return
	}
	s := view.TimelineSegment{Lane: b.lane, From: e.At, To: end, Due: due, Returned: e.Handover.ReturnNumber > 0}
	switch {
	case c.Suspended():
		s.Kind = view.SegmentSuspended
	case c.Supplied && c.Holder.Officer != "": // the documents arrived, so the holder is working again
	case c.Supplied:
		s.Kind = view.SegmentUnclaimed
	case c.Wait == procedure.WaitsForApplicant || c.Wait == procedure.WaitsForDate:
		s.Kind = view.SegmentWaitsForApplicant
	case c.Wait != "":
		s.Kind = view.SegmentWaitsForOffice
	case c.Holder.Officer == "":
		s.Kind = view.SegmentUnclaimed
	}
	b.Segments = append(b.Segments, s)
}

// annotate adds to t the due dates of the case, its findings, numbered as in doc, and
// how early or late its result was.
func (c *Case) annotate(t *view.Timeline, doc *view.CaseDetail) {
	h := c.History
	cal := c.History.Calendar
	lang := c.Lang
	found := doc.Findings
	mark := func(title i18n.Text, due time.Time, late bool) {
		if !due.IsZero() {
			t.Limits = append(t.Limits, view.TimelineLimit{At: due, Text: view.Uncapitalise(title.In(lang)) + " " + view.LongDue(cal, due, c.Now).In(lang), Late: late})
		}
	}
	for i := range h.Case.Clocks {
		k := &h.Case.Clocks[i]
		if title := h.Machine.Clock(k.Name).Title; k.Active && !k.Paused() {
			mark(title, k.Due, k.Expired)
		} else if !k.Active && k.Stopped.Equal(h.Settled) && t.Result.IsZero() && !k.Due.IsZero() {
			mark(title, k.Due, false)
			t.Result = h.Settled
			t.ResultText = view.TimeSaved(cal, h.Settled, k.Due).In(lang)
			t.Limits[0], t.Limits[len(t.Limits)-1] = t.Limits[len(t.Limits)-1], t.Limits[0] // the result is measured against the first limit
		}
	}
	if due := deref(doc.StepDue); doc.Outcome == nil && h.Settled.IsZero() {
		mark(i18n.T("timeline::this step"), due, due.Before(t.Now))
	}
	for i := range found {
		cited := found[i].Entries
		n := len(cited) - 1
		if n < 0 || int(cited[n]) > len(t.Entries) {
			continue
		}
		f := view.TimelineFinding{Number: i + 1, Entry: int(cited[n]) - 1}
		f.Lane = c.findingLane(t, &found[i], f.Entry)
		for _, seq := range cited[:n] {
			f.Cites = append(f.Cites, int(seq)-1)
		}
		t.Findings = append(t.Findings, f)
	}
}

// findingLane returns the lane for a finding whose last proof is the i-th entry. An entry that hands the case over is
// on the sender's lane, but a finding about the receiver belongs on the receiver's.
func (c *Case) findingLane(t *view.Timeline, f *view.Finding, i int) int {
	switch {
	case len(f.Parties) == 0 || f.Parties[0].Unit == "" || f.Parties[0].Unit != c.History.Entries[i].Holder.Unit:
	case i+1 < len(t.Entries):
		return t.Entries[i+1].Lane
	case len(t.Segments) > 0 && t.Segments[len(t.Segments)-1].From.Equal(t.Entries[i].At):
		return t.Segments[len(t.Segments)-1].Lane
	}
	return t.Entries[i].Lane
}
