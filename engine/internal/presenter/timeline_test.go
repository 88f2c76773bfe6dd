package presenter

import (
	"testing"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

func TestAGapIsDrawnAsTheWaitThatItWas(t *testing.T) {
	for wait, want := range map[procedure.WaitsFor]view.SegmentKind{
		"":                          view.SegmentHeld,
		casefile.WaitSuspended:      view.SegmentPaused,
		procedure.WaitsForApplicant: view.SegmentPaused,
		procedure.WaitsForDate:      view.SegmentPaused,
		procedure.WaitsForChild:     view.SegmentWaiting,
		casefile.WaitParent:         view.SegmentWaiting,
	} {
		gap := casefile.Gap{Holder: casefile.Holder{Unit: "desk"}, Wait: string(wait)}
		b := &timelineBuilder{c: &Case{District: &District{}}, keys: []laneKey{{unit: "desk"}}}
		b.addGap(&history.Entry{Entry: &casefile.Entry{Kind: casefile.Reopened, Gap: gap}})
		if got := b.Segments[0].Kind; got != want {
			t.Errorf("a wait for %q has the kind %d, want %d", wait, got, want)
		}
	}
}
