package presenter

import (
	"testing"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

func TestAWaitIsDrawnByWhatTheCaseWaitedFor(t *testing.T) {
	for wait, want := range map[procedure.WaitsFor]view.SegmentKind{
		casefile.WaitSuspended:      view.SegmentPaused,
		procedure.WaitsForApplicant: view.SegmentPaused,
		procedure.WaitsForDate:      view.SegmentPaused,
		procedure.WaitsForChild:     view.SegmentWaiting,
		casefile.WaitParent:         view.SegmentWaiting,
	} {
		if got := segmentKind(&account.Span{Wait: string(wait)}); got != want {
			t.Errorf("a wait for %q has the kind %d, want %d", wait, got, want)
		}
	}
}
