package presenter

import (
	"testing"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view/swimlane"
)

func TestAWaitIsDrawnByWhatTheCaseWaitedFor(t *testing.T) {
	for wait, want := range map[procedure.WaitsFor]swimlane.SegmentKind{
		casefile.WaitSuspended:      swimlane.SegmentPaused,
		procedure.WaitsForApplicant: swimlane.SegmentPaused,
		procedure.WaitsForDate:      swimlane.SegmentPaused,
		procedure.WaitsForChild:     swimlane.SegmentWaiting,
		casefile.WaitParent:         swimlane.SegmentWaiting,
	} {
		if got := segmentKind(&account.Span{Wait: string(wait)}); got != want {
			t.Errorf("a wait for %q has the kind %d, want %d", wait, got, want)
		}
	}
}
