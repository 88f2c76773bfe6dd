package decider

import (
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

func TestReasonIsRefusedByATransitionThatTakesNone(t *testing.T) {
	w := newWorld(t, kiosk)
	w.badInputs(t, kioskOpening+" reason=x", casefile.CodeNeeds, "reason:"+string(casefile.NotAccepted))
}

func TestReasonMustBeGivenOnceAndWithItsHash(t *testing.T) {
	w := kioskAfter(t, kiosk)
	w.refused(t, kioskMorning, "han ask lacks=plan reason=x reason=y", casefile.CodeNeeds)

	cmd := w.cmd("han ask lacks=plan reason=x")
	cmd.Inputs[0].Commitment = journal.Commitment{}
	if err := w.send(t, cmd, at(kioskMorning)); codeOfRefusal(t, err) != casefile.CodeNeeds {
		t.Errorf("a reason without a hash gives %v, want %s", err, casefile.CodeNeeds)
	}
	w.do(t, kioskMorning, "han ask lacks=plan reason=x")
}

func TestRequestedDocumentsAreRecordedSortedAndOnce(t *testing.T) {
	e := kioskAfter(t, kiosk).do(t, kioskMorning, "han ask reason=x lacks=plan,form,plan")
	if want := []string{"form", "plan"}; !slices.Equal(e.Lacks, want) {
		t.Errorf("requested are %q, want %q", e.Lacks, want)
	}
}

func TestApplicantWhoMistypesAnInputIsToldOnlyOfInputsThatTheyMayGive(t *testing.T) {
	for mistyped, wantHint := range map[string]bool{"seats": true, "inspect": false} { // only the office inspects
		line := "applicant open seats=2 " + mistyped + "x=1"
		reason := newWorld(t, limitedKiosk).refused(t, filingTime, line, casefile.CodeNeeds).Reason.EN
		if got := strings.Contains(reason, "“"+mistyped+"”"); got != wantHint {
			t.Errorf("the reason is %q, want it to suggest %s = %v", reason, mistyped, wantHint)
		}
	}
}
