package presenter_test

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/view"
)

func TestTimelineShowsWaitForApplicantOrDateAsPausedAndWaitForRelatedCaseAsWaiting(t *testing.T) {
	for wait, want := range map[procedure.WaitsFor]view.SegmentKind{
		journal.WaitSuspended:       view.SegmentPaused,
		procedure.WaitsForApplicant: view.SegmentPaused,
		procedure.WaitsForDate:      view.SegmentPaused,
		procedure.WaitsForChild:     view.SegmentWaiting,
		journal.WaitParent:          view.SegmentWaiting,
	} {
		if got := presenter.SegmentKind(&attribution.Span{Wait: string(wait)}); got != want {
			t.Errorf("a wait for %q has the kind %d, want %d", wait, got, want)
		}
	}
}

func TestRequestCancelledBeforeOpeningIsShownAsNotAcceptedRatherThanRecalled(t *testing.T) {
	for endState, want := range map[string]string{"": "Not accepted", "recalled": "Recalled"} {
		child := casefile.Child{
			ID: "opinion", Procedure: "permit--fire", AtDesk: journal.OfficeUnbound,
			Progress: casefile.ChildFinished, EndedSeq: 2, EndState: endState, Outcome: procedure.Cancelled,
		}
		past := &history.History{Case: &casefile.Case{Children: []casefile.Child{child}}}
		c := &presenter.Case{District: &presenter.District{Lang: i18n.EN}, History: past}

		request := &attribution.Request{ChildRequest: &journal.ChildRequest{ID: child.ID}}
		if got := c.RequestStatus(request); got != want {
			t.Errorf("a request that was cancelled in the state %q is %q, want %q", endState, got, want)
		}
	}
}
