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
	"github.com/motcua/motcua/engine/view/thread"
)

// NewThread is the way of a case through the units that had it, as its history tells it, to be
// drawn by package thread: the line, its entries, and what was asked elsewhere.
func NewThread(h *history.History, n *Names, lang i18n.Lang) thread.Thread {
	w := threadBuilder{names: n, lang: lang, lanes: map[string]int{}}
	for i := range h.Entries {
		after, end := h.Case, h.Until
		if i+1 < len(h.Entries) {
			after, end = h.Entries[i+1].Before, h.Entries[i+1].At
		}
		w.addEntry(&h.Entries[i])
		if !after.Ended() {
			w.addSegment(&h.Entries[i], after, end)
		}
	}
	if !h.Case.Ended() {
		w.Now = h.Until
	}
	return w.Thread
}

// threadBuilder is a thread in the making.
type threadBuilder struct {
	thread.Thread
	names    *Names
	lang     i18n.Lang
	lanes    map[string]int
	lane     int      // where the case is
	childIDs []string // the children, in the order of Asked
}

// laneOf gives the lane of a unit, a new one if the case was never there.
func (w *threadBuilder) laneOf(e *casefile.Entry, unit string) int {
	lane, known := w.lanes[unit]
	if !known {
		lane = len(w.Lanes)
		w.lanes[unit] = lane
		title := cmp.Or(w.names.Units[unit], i18n.Text{VI: unit, EN: unit})
		if unit == e.Holder.Unit {
			title = w.names.holderTitle(e)
		}
		w.Lanes = append(w.Lanes, thread.Lane{Title: title.In(w.lang), Short: shortUnitTitle(title.In(w.lang))})
	}
	return lane
}

// shortUnitTitle is what tells a unit from others where there is little room.
func shortUnitTitle(title string) string {
	for _, kind := range []string{"Trung tâm ", "Phòng ", "Tổ ", "Bộ phận ", "Công chức "} {
		if rest, ok := strings.CutPrefix(title, kind); ok {
			return capitalise(rest)
		}
	}
	return title
}

func (w *threadBuilder) addEntry(e *history.Entry) {
	lane := w.lane
	if e.Kind == casefile.Opened {
		lane = w.laneOf(e.Entry, e.Holder.Unit)
	}
	x := thread.Entry{Lane: lane, At: e.At, Number: e.Seq}
	if e.Kind == casefile.RefusedByPolicy {
		x.Refused, x.Toward = true, w.laneOf(e.Entry, e.Handover.To)
	}
	w.Entries = append(w.Entries, x)
	for i := range e.ChildRequests {
		title := e.ChildRequests[i].Procedure
		if t := w.names.Units[e.ChildRequests[i].Unit]; !t.IsZero() && !e.ChildRequests[i].InOtherDistrict {
			title = t.In(w.lang)
		}
		w.Consultations = append(w.Consultations, thread.Consultation{Office: thread.Lane{Title: title}, By: lane, From: e.At})
		w.childIDs = append(w.childIDs, e.ChildRequests[i].ID)
	}
	if i := slices.Index(w.childIDs, e.Child.ID); i >= 0 && e.Kind == casefile.ChildEnded {
		w.Consultations[i].To = e.At
	}
}

// addSegment adds the time after an entry: who had the case then, and whether they worked.
func (w *threadBuilder) addSegment(e *history.Entry, c *casefile.Case, end time.Time) {
	w.lane = w.laneOf(e.Entry, c.Holder.Unit)
	if !end.After(e.At) {
		return
	}
	s := thread.Segment{Lane: w.lane, From: e.At, To: end, Due: c.Visit.Due, Returned: e.Handover.ReturnNumber > 0}
	switch {
	case c.Suspended():
		s.Kind = thread.Suspended
	case c.Supplied && c.Holder.Officer != "": // they came, and the holder goes on
	case c.Supplied:
		s.Kind = thread.Unclaimed
	case c.Wait == procedure.WaitsForApplicant || c.Wait == procedure.WaitsForDate:
		s.Kind = thread.WaitsForApplicant
	case c.Wait != "":
		s.Kind = thread.WaitsForOffice
	case c.Holder.Officer == "":
		s.Kind = thread.Unclaimed
	}
	w.Segments = append(w.Segments, s)
}

// AnnotateThread marks on the way of a case when it is due, what was found in it, numbered as in
// the list, and, once the result is there, how early or late that was.
func AnnotateThread(t *thread.Thread, c *engine.Case, h *history.History, found []Finding, lang i18n.Lang) {
	cal := h.Calendar
	mark := func(title i18n.Text, due time.Time, late bool) {
		if !due.IsZero() {
			t.Limits = append(t.Limits, thread.Limit{At: due, Text: uncapitalise(title.In(lang)) + " " + LongDue(cal, due).In(lang), Late: late})
		}
	}
	for i := range h.Case.Clocks {
		k := &h.Case.Clocks[i]
		if title := h.Machine.Clock(k.Name).Title; k.Active && !k.Paused() {
			mark(title, k.Due, k.Expired)
		} else if !k.Active && k.Stopped.Equal(h.Settled) && t.Result.IsZero() && !k.Due.IsZero() {
			mark(title, k.Due, false)
			t.Result, t.ResultText = h.Settled, TimeSaved(cal, h.Settled, k.Due).In(lang)
			t.Limits[0], t.Limits[len(t.Limits)-1] = t.Limits[len(t.Limits)-1], t.Limits[0] // the one that it is measured by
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
		f := thread.Finding{Number: i + 1, Entry: int(cited[n]) - 1}
		for _, seq := range cited[:n] {
			f.Cites = append(f.Cites, int(seq)-1)
		}
		t.Findings = append(t.Findings, f)
	}
}
