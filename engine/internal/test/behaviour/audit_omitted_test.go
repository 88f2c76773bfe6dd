package behaviour

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view/auditview"
)

// checkOmitted checks that the audit fails but still has figures for both districts. It also checks how many cases the
// audit counted in the ward, and how many it omitted.
func (c *damageCity) checkOmitted(counted, omitted int64) auditview.Audit {
	c.T.Helper()
	v, err := audit.Replay(c.T.Context(), c.Store, audit.Options{})
	Must(c.T, err)
	if v.OK || !v.IsUnverified || v.Omitted != omitted || len(v.Figures) != 2 || v.Figures[1].Cases != counted {
		c.T.Errorf("got %+v; want %d cases counted in the ward, and %d omitted", v, counted, omitted)
	}
	return v
}

func TestAuditWithDamagedCasesStillReportsOnIntactCases(t *testing.T) {
	statements := []string{
		`DELETE FROM cases WHERE case_id = ?1 AND seq = ?2`,
		`UPDATE cases SET seq = 9 WHERE case_id = ?1 AND seq = ?2`,
	}
	for _, statement := range damages {
		statements = append(statements, statement)
	}

	for _, statement := range statements {
		c := newDamageCity(t, "")
		ids := []string{c.Open("").Case, c.Open("").Case, c.Open("").Case, c.Open("").Case, c.Open("").Case}
		for _, id := range []string{ids[0], ids[3]} {
			key := uuid.MustParse(id)
			Must(t, ErrOf(c.db.Exec(statement, key[:], 1)))
		}

		v := c.checkOmitted(3, 2)
		for _, text := range []string{render.Text(v, i18n.EN), render.AuditSummary{Audit: v}.Text(i18n.EN)} {
			for _, want := range []string{"MISMATCH: ", "\nUNVERIFIED: ", "in the figures: 3; left out: 2.", "\nAudit of "} {
				if !strings.Contains(text, want) {
					t.Errorf("after %s, %q is not in\n%s", statement, want, text)
				}
			}
		}
	}
}

// The police are audited before the ward, whose two cases are sound.
func TestAuditStillReportsOnOtherDistrictsAfterFindingCorruptJournalInOne(t *testing.T) {
	c := newDamageCity(t, "")
	c.Open("")
	_, request := c.Consult(Monday.Add(time.Hour))
	c.damage("garbage", request, 1)
	if v := c.checkOmitted(2, 1); v.FirstDiscrepancy.Case != request {
		t.Errorf("the verdict is %s", v.Verdict.EN)
	}
}

func TestAFailedAuditNamesNoCaseThatMayBeConfidential(t *testing.T) {
	c := newDamageCity(t, "")
	c.Open("")
	unreadable := c.Open("")
	c.damage("garbage", unreadable.Case, 1)

	v, err := audit.For(c.AsOfficer("ward", "chi")).Audit(t.Context(), "", audit.ClientOptions{})
	Must(t, err)
	text, err := json.Marshal(v)
	Must(t, err)
	isNamed := strings.Contains(string(text), unreadable.Case) || strings.Contains(string(text), unreadable.Number)
	if isNamed || !strings.Contains(string(text), `"unverified":true,"omitted":1,"cases":1`) {
		t.Errorf("a head is told %s", text)
	}
}
