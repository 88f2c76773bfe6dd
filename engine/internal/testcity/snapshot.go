package testcity

import (
	"reflect"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/view"
)

// ComparableState is the state of a case without the sequence number and time of its last entry, which depend on
// when the sweeps ran.
type ComparableState struct {
	Case     view.Case
	Values   map[string]string
	Timers   []view.Timer
	Children []view.Child
	Next     []string
}

// Snapshot returns every case of the city by id, as of the time of the city's client.
// It also checks that the list, the proofs and the account agree with each case.
func (c *City) Snapshot() map[string]ComparableState {
	c.T.Helper()
	all := map[string]ComparableState{}
	for _, listed := range c.FindCases("", view.Query{}) {
		shown := c.CaseOf(listed.District, listed.ID)
		if !reflect.DeepEqual(listed.Case, shown.Case) {
			c.T.Errorf("case %s is listed otherwise than shown: %s", shown.ID, cmp.Diff(listed.Case, shown.Case))
		}
		c.CheckProofs(&shown)
		c.CheckBreakdown(&shown)

		shown.Seq = 0
		shown.ETag = ""
		shown.At = time.Time{}
		all[shown.ID] = ComparableState{shown.Case, shown.Values, shown.Timers, shown.Children, OptionEvents(shown.Next)}
	}
	return all
}

// CheckProofs checks that the proof of every due date of a case arrives at that due date.
func (c *City) CheckProofs(v *view.CaseDetail) {
	c.T.Helper()
	for _, d := range v.Dues {
		if d.Proof != nil && !Deref(d.Proof.Due).Equal(Deref(d.Due)) {
			c.T.Errorf("case %s, %s: due %v, proven %v", v.ID, d.Name, d.Due, d.Proof.Due)
		}
		if d.District != nil && !Deref(d.District.Due).Equal(Deref(d.Target)) {
			c.T.Errorf("case %s, %s: target %v, proven %v", v.ID, d.Name, d.Target, d.District.Due)
		}
	}
}

// CheckBreakdown checks that the spans of a case have no gap or overlap, and that the rows add up to the time of those
// that are not waiting.
func (c *City) CheckBreakdown(v *view.CaseDetail) {
	c.T.Helper()

	var inNoRow int64
	for i, span := range v.Breakdown.Spans {
		if i > 0 && !span.From.Equal(v.Breakdown.Spans[i-1].To) {
			c.T.Errorf("case %s: span %d does not begin where the one before it ends: %+v", v.ID, i, v.Breakdown.Spans)
		}
		if span.Reason != "waiting" {
			inNoRow += span.Seconds
		}
	}

	for _, row := range v.Breakdown.Steps {
		inNoRow -= row.UsedSeconds
	}
	if inNoRow != 0 {
		c.T.Errorf("case %s: the rows leave %d seconds of the spans", v.ID, inNoRow)
	}
}
