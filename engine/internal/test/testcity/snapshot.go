package testcity

import (
	"reflect"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/engine/view"
)

// ComparableState is the state of a case in a form that tests can compare between runs. The sequence number, time and
// ETag of the last entry are cleared, because they depend on when background work ran.
type ComparableState struct {
	Case     view.Case
	Values   view.Values
	Timers   []view.Timer
	Children []view.Child
	Next     []string
}

// Snapshot returns the state of every case in every district, keyed by case ID, as the city's client sees it. It also
// fails the test if a case's entry in the case list differs from its detail view, or if the case fails
// [City.CheckProofs] or [City.CheckBreakdown].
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
		all[shown.ID] = ComparableState{
			shown.Case, shown.Values, shown.Timers, shown.Children, OptionEvents(shown.Next),
		}
	}
	return all
}

// CheckProofs checks each due date and target date of a case against its proof, which is the step-by-step calculation
// shown to users. It fails the test if the calculation arrives at a different date.
func (c *City) CheckProofs(v *view.CaseDetail) {
	c.T.Helper()
	for _, d := range v.Dues {
		if d.Proof != nil && !Deref(d.Proof.Due).Equal(Deref(d.Due)) {
			c.T.Errorf("case %s, %s: due %v, proven %v", v.ID, d.Name, d.Due, d.Proof.Due)
		}
	}
}

// CheckBreakdown fails the test if a case's time breakdown is inconsistent. The breakdown divides the case's life into
// spans, and each span must begin where the previous one ends.
//
// The breakdown also gives the time used in each step. These times must add up to the total length of the spans. Spans
// with the reason "waiting", as during a suspension, are not counted.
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
