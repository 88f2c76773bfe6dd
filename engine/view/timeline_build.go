package view

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// NewTimeline converts the history of a case into a timeline: its path
// through the units, its entries and its consultations.
func NewTimeline(h *history.History, n *Names, lang i18n.Lang) Timeline {
	b := threadBuilder{names: n, lang: lang, lanes: map[string]int{}}
	for i := range h.Entries {
		after, end := h.Case, h.Until
		if i+1 < len(h.Entries) {
			after, end = h.Entries[i+1].Before, h.Entries[i+1].At
		}
		b.addEntry(&h.Entries[i])
		if !after.Ended() {
			b.addSegment(&h.Entries[i], after, end)
		}
	}
	if !h.Case.Ended() {
		b.Now = h.Until
	}
	return b.Timeline
}

// threadBuilder accumulates a thread, entry by entry.
type threadBuilder struct {
	Timeline
	names    *Names
	lang     i18n.Lang
	lanes    map[string]int
	lane     int      // the current lane
	childIDs []string // in the order of Consultations
}

// laneOf returns the lane of a unit, adding one on the first visit.
func (b *threadBuilder) laneOf(e *casefile.Entry, unit string) int {
	lane, known := b.lanes[unit]
	if !known {
		lane = len(b.Lanes)
		b.lanes[unit] = lane
		title := cmp.Or(b.names.Units[unit], i18n.Verbatim(unit))
		if unit == e.Holder.Unit {
			title = b.names.holderTitle(e)
		}
		b.Lanes = append(b.Lanes, TimelineLane{Title: title.In(b.lang), Short: shortUnitTitle(title.In(b.lang))})
	}
	return lane
}

// shortUnitTitle drops the generic first words of a unit's title, for narrow screens.
func shortUnitTitle(title string) string {
	for _, kind := range []string{"Trung tâm ", "Phòng ", "Tổ ", "Bộ phận ", "Công chức "} {
		if rest, ok := strings.CutPrefix(title, kind); ok {
			return capitalise(rest)
		}
	}
	return title
}

func (b *threadBuilder) addEntry(e *history.Entry) {
	lane := b.lane
	if e.Kind == casefile.Opened {
		lane = b.laneOf(e.Entry, e.Holder.Unit)
	}
	x := TimelineEntry{Lane: lane, At: e.At, Number: e.Seq}
	if e.Kind == casefile.RefusedByPolicy {
		x.Refused, x.Toward = true, b.laneOf(e.Entry, e.Handover.To)
	}
	b.Entries = append(b.Entries, x)
	for i := range e.ChildRequests {
		title := e.ChildRequests[i].Procedure
		if t := b.names.Units[e.ChildRequests[i].Unit]; !t.IsZero() && !e.ChildRequests[i].InOtherDistrict {
			title = t.In(b.lang)
		}
		b.Consultations = append(b.Consultations, TimelineConsultation{Office: TimelineLane{Title: title}, By: lane, From: e.At})
		b.childIDs = append(b.childIDs, e.ChildRequests[i].ID)
	}
	if i := slices.Index(b.childIDs, e.Child.ID); i >= 0 && e.Kind == casefile.ChildEnded {
		b.Consultations[i].To = e.At
	}
}

// addSegment adds the time from e until end, during which the case was c.
func (b *threadBuilder) addSegment(e *history.Entry, c *casefile.Case, end time.Time) {
	b.lane = b.laneOf(e.Entry, c.Holder.Unit)
	if !end.After(e.At) {
		return
	}
	s := TimelineSegment{Lane: b.lane, From: e.At, To: end, Due: c.Visit.Due, Returned: e.Handover.ReturnNumber > 0}
	switch {
	case c.Suspended():
		s.Kind = SegmentSuspended
	case c.Supplied && c.Holder.Officer != "": // the papers arrived, so the holder is working again
	case c.Supplied:
		s.Kind = SegmentUnclaimed
	case c.Wait == procedure.WaitsForApplicant || c.Wait == procedure.WaitsForDate:
		s.Kind = SegmentWaitsForApplicant
	case c.Wait != "":
		s.Kind = SegmentWaitsForOffice
	case c.Holder.Officer == "":
		s.Kind = SegmentUnclaimed
	}
	b.Segments = append(b.Segments, s)
}

// AnnotateTimeline adds to t the due dates of the case, its findings, numbered as in found, and
// how early or late its result was.
func AnnotateTimeline(t *Timeline, c *engine.Case, h *history.History, found []Finding, lang i18n.Lang) {
	cal := h.Calendar
	mark := func(title i18n.Text, due time.Time, late bool) {
		if !due.IsZero() {
			t.Limits = append(t.Limits, TimelineLimit{At: due, Text: uncapitalise(title.In(lang)) + " " + LongDue(cal, due).In(lang), Late: late})
		}
	}
	for i := range h.Case.Clocks {
		k := &h.Case.Clocks[i]
		if title := h.Machine.Clock(k.Name).Title; k.Active && !k.Paused() {
			mark(title, k.Due, k.Expired)
		} else if !k.Active && k.Stopped.Equal(h.Settled) && t.Result.IsZero() && !k.Due.IsZero() {
			mark(title, k.Due, false)
			t.Result, t.ResultText = h.Settled, TimeSaved(cal, h.Settled, k.Due).In(lang)
			t.Limits[0], t.Limits[len(t.Limits)-1] = t.Limits[len(t.Limits)-1], t.Limits[0] // the result is measured against the first limit
		}
	}
	if c.Outcome == "" && h.Settled.IsZero() {
		mark(i18n.Text{VI: "hạn bước này", EN: "this step"}, c.Due, c.Due.Before(t.Now))
	}
	for i := range found {
		cited := found[i].Entries
		n := len(cited) - 1
		if n < 0 || int(cited[n]) > len(t.Entries) {
			continue
		}
		f := TimelineFinding{Number: i + 1, Entry: int(cited[n]) - 1}
		for _, seq := range cited[:n] {
			f.Cites = append(f.Cites, int(seq)-1)
		}
		t.Findings = append(t.Findings, f)
	}
}
