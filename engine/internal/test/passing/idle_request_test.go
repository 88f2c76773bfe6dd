package passing

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// See [matter.play] for the notation of stories.

// Lea asks at hour 1, so the office's five days end with her step, at hour 48. She last touches the case at hour 40.
func TestOfficerGetsNoIdleFindingWhileWaitingForLateAnswerOfConsultedOffice(t *testing.T) {
	const asks = "1 lea request.ask request=county:police reason; "
	for story, want := range map[string]bool{
		asks + "40 lea mark plan=2; 90 county/pat @agree; 90 lea submit": false,
		asks + "39 county/pat @agree; 40 lea mark plan=2; 90 lea submit": true,
	} {
		found := playMatter(t, story).show(i18n.EN).Findings
		isIdle := func(f view.Finding) bool { return f.Indicator == "idle" }
		if got := slices.ContainsFunc(found, isIdle); got != want {
			t.Errorf("%s: idle is %t, want %t, in %+v", story, got, want, found)
		}
	}
}

// findingsOfRequest returns those of the case's first request.
func (m *matter) findingsOfRequest() []view.Finding {
	request := *m
	request.number += ".1"
	return request.show(i18n.EN).Findings
}

// Land has three officers, and its five days end at hour 48.
func TestUnassignedOpinionRequestCausesNoFindingBeforeItsDueDate(t *testing.T) {
	const (
		asks    = "lea request.ask request=south:land reason"
		extends = "2 lea request.extend request=south:land due=2026-03-12 reason; "
	)
	for story, want := range map[string]bool{
		"40 south/lou @agree":           false,
		"40 " + asks:                    false,
		extends + "60 south/lou @agree": false,
		"60 south/lou @agree":           true,
	} {
		if found := playMatter(t, "1 "+asks+"; "+story).findingsOfRequest(); (len(found) > 0) != want {
			t.Errorf("%s: found %+v", story, found)
		}
	}
}
