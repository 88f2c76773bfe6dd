package render_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

func TestCaveatOnCaseOutcomeAppearsInTextOfCommandResultDetailOptionsAndList(t *testing.T) {
	now := new(time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC))
	c := view.Case{Number: "ward-260302-0001", Outcome: view.OutcomeDone, Ended: now, Received: now, Caveat: "The answer was withdrawn"}
	for _, response := range []any{
		view.CommandResult{Case: c}, view.CaseDetail{Case: c}, view.Options{Caveat: c.Caveat}, view.Cases{Cases: []view.ListedCase{{Case: c}}},
	} {
		if text, _ := render.TextOf(response, i18n.EN); !strings.Contains(text, ": The answer was withdrawn.\n") {
			t.Errorf("TextOf(%T) lacks the doubt:\n%s", response, text)
		}
	}
}
