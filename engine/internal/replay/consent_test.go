package replay_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/journal"
)

// The opening is forged to come from a case of another district. The audit always fails, but it reports a missing
// consent only if the district had given none.
func TestAuditReportsMissingConsentOnlyIfDistrictDidNotAcceptRequestsFromSender(t *testing.T) {
	const town = "language: 1\ndistrict: town\nprovince: delta\ncalendar: vietnam\nunits: {desk: {title: Desk}}\nroles: {}"
	for name, x := range map[string]struct {
		sender, consent string
		hasConsented    bool
	}{
		"by name":                     {"town", "answers: [town]", true},
		"one province":                {"town", "province: delta", true},
		"to another district":         {"town", "answers: [village]", false},
		"another province":            {"town", "province: coast", false},
		"to somebody, sender unknown": {"abroad", "province: coast", true},
		"to nobody, sender unknown":   {"abroad", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			s := inMemory()
			w := newWard(t, s)
			w.play(load(monday.Add(-2*time.Hour), "", town), load(monday.Add(-time.Hour), "", wardFile+"\n"+x.consent+"\n"))

			parent := journal.CaseRef{Case: "01990000-0000-7000-8000-000000000001", District: x.sender}
			w.start(forger{s, t, func(e *journal.Entry) { e.Opening.Parent = parent }})
			w.play(step{"open", monday, func(w *ward) error {
				opening := engine.Opening{Procedure: "permit", Command: engine.Command{Input: map[string]any{"name": "Lê Hà"}}}
				_, err := w.as("an", auth.SignedIn).OpenCase(w.Context(), opening)
				return err
			}})

			verdict := auditOf(t, s, nil)
			if verdict.OK || strings.Contains(verdict.FirstDiscrepancy.English, "had not agreed to accept cases") == x.hasConsented {
				t.Errorf("audit finds %+v; want a discrepancy, about missing consent: %t", verdict.FirstDiscrepancy, !x.hasConsented)
			}
		})
	}
}
