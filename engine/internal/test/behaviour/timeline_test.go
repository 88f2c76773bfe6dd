package behaviour

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestTimelineAttributesWaitForOpinionToAskedOffice(t *testing.T) {
	a := newAsking(t, askingWard)
	a.ask("chi") // a minute after the case was opened
	a.advance(a.CaseOf("ward", a.parent).Opened.Add(24*time.Hour + time.Minute))
	got := a.CaseOf("ward", a.parent).Timeline
	if len(got.Lanes) != 2 || len(got.Requests) != 1 || len(got.Segments) != 2 {
		t.Fatalf("want two lanes, one request and two segments: %+v", got)
	}
	if desk := got.Lanes[0]; desk.Used != time.Minute || got.Segments[1].Kind != view.SegmentWaiting {
		t.Errorf("the desk is charged with the wait: %+v", got)
	}
	if office := got.Lanes[1]; !office.IsAsked || office.Used != 8*time.Hour || office.Overrun != 0 {
		t.Errorf("the lane of the office is %+v", office)
	}
}

// An asks for an optional opinion, so the case stays in her step while she waits.
func TestTimelineDoesNotShowWaitForOpinionAsOfficersWork(t *testing.T) {
	c := VirtualCity(t)
	id := c.Open("").Case
	Must(t, c.Advance(t.Context(), Monday.Add(time.Hour)))
	question := map[string]any{"request": "office", engine.KeyReason: "Is it sound?"}
	ask := engine.Command{Event: engine.AskRequest, Input: question}
	Must(t, ErrOf(c.AsOfficer("ward", "an").Do(t.Context(), id, ask)))
	Must(t, c.RunOnce(t.Context()))
	Must(t, c.Advance(t.Context(), Monday.Add(2*time.Hour)))

	segments := c.CaseOf("ward", id).Timeline.Segments
	if len(segments) != 2 || segments[0].Kind != view.SegmentHeld || segments[1].Kind != view.SegmentWaiting {
		t.Errorf("the segments are %+v, want an hour of work and then a wait", segments)
	}
}
