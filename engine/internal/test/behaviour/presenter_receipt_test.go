package behaviour

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// The first receipt of a replacement shows the date of the voided case. A later receipt for a supplement does not.
func TestReplacementCasePrintsOriginalReceivedDateOnlyOnItsFirstReceipt(t *testing.T) {
	permit := WithSupplement.Replace(ProcedureTexts["permit"])
	c := CityRunning(t, Replaced(permit, `"plan?"], to: check`, `"plan?"], issues: receipt, to: check`))
	voided := c.Open("").Case
	void := engine.Command{Event: engine.Void, Actor: "an", Input: map[string]any{engine.KeyReason: "nhầm"}}
	Must(t, ErrOf(c.Do(t.Context(), voided, void)))

	opening := PermitOpening("")
	opening.Follows = voided
	opening.At = Monday.AddDate(0, 0, 1)
	opened, err := c.OpenCase(t.Context(), opening)
	Must(t, err)
	wantReceived := func(date string) {
		t.Helper()
		slip, err := c.Slip(t.Context(), engine.SlipQuery{Kind: view.SlipReceipt, Case: opened.Case})
		if Must(t, err); !strings.Contains(slip.Received, date) {
			t.Errorf("received %q, want %s", slip.Received, date)
		}
	}
	wantReceived("02/03/2026")

	request := map[string]any{engine.KeyReason: "thiếu", engine.KeyLacks: []string{"plan"}}
	Must(t, ErrOf(c.Do(t.Context(), opened.Case, engine.Command{Event: "request", Actor: "an", Input: request})))
	supply := engine.Command{Event: "supplied", Actor: "an", At: Monday.AddDate(0, 0, 3)}
	supply.Input = map[string]any{"plan": ScanID}
	Must(t, ErrOf(c.Do(t.Context(), opened.Case, supply)))
	wantReceived("05/03/2026")
}
