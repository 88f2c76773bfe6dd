package pagetest

import (
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/view/auditview"
)

// The first case is received on Monday 16 November, and is due on Monday the 23rd. The second is received on that day.
const withdrawnNumber, refiledNumber = "xa-a-261116-0001", "xa-a-261123-0001"

// withdrawAndEnterAgain has a clerk record a withdrawal an hour before the deadline, enter the application again, and
// give an answer to the counter's question.
func withdrawAndEnterAgain(t *testing.T, answer string) *fixture {
	act := newFixtureWith(t, strings.Replace(permit, ", starts: [sign], stops: [done]", "", 1))
	form := url.Values{"procedure": {"permit"}, "value.owner": {"Vũ Văn Ba"}}
	act.expect(act.post("an", "/reception", form), http.StatusSeeOther)

	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 7).Add(7*time.Hour)))
	withdraw := url.Values{"do": {"withdraw"}, "etag": {act.etag(withdrawnNumber)}}
	act.expect(act.post("an", "/cases/"+withdrawnNumber, withdraw), http.StatusSeeOther)

	choice := `type="radio" name="follows" value="` + answer + `"`
	act.expect(act.post("an", "/reception", form), http.StatusConflict, withdrawnNumber, choice)
	form.Set("follows", answer)
	act.expect(act.post("an", "/reception", form), http.StatusSeeOther)
	return act
}

// refilingsInAuditCopy makes an audit copy of the database, audits it, and returns the findings of CheckRefiling.
func (act *fixture) refilingsInAuditCopy() []auditview.AuditFinding {
	act.t.Helper()
	ctx := act.t.Context()
	config := sqlite.Config{Path: filepath.Join(act.t.TempDir(), "audit.db"), Mode: sqlite.Create, Virtual: true}
	copied, err := sqlite.Open(ctx, config)
	act.check(err)
	defer func() { act.check(copied.Close()) }()
	_, err = backup.Write(ctx, act.Engine, copied, backup.Options{ForAudit: true})
	act.check(err)

	verdict, err := audit.Replay(ctx, copied, audit.Options{})
	act.check(err)
	if !verdict.OK {
		act.t.Fatal(verdict.Verdict.EN)
	}
	return slices.DeleteFunc(verdict.Findings, func(f auditview.AuditFinding) bool { return f.Check != auditview.CheckRefiling })
}

func TestAuditListsWithdrawnCaseReenteredWithoutLinkOnceOriginalDueDatePasses(t *testing.T) {
	act := withdrawAndEnterAgain(t, "none")
	if lines := act.refilingsInAuditCopy(); len(lines) > 0 {
		t.Errorf("before the first due date the audit lists %+v, want nothing", lines)
	}

	act.check(act.Advance(t.Context(), monday.AddDate(0, 0, 8)))
	lines := act.refilingsInAuditCopy()
	if len(lines) != 1 {
		t.Fatalf("the audit lists %+v, want one pair", lines)
	}
	if got := lines[0].Rows[0]; got.Earlier != withdrawnNumber || got.Case != refiledNumber {
		t.Errorf("the row is %+v, want it to name %s and %s", got, withdrawnNumber, refiledNumber)
	}
}

func TestClerkCanLinkResubmittedApplicationToWithdrawnCase(t *testing.T) {
	act := withdrawAndEnterAgain(t, withdrawnNumber)
	refiled, err := act.Operator().Case(t.Context(), refiledNumber)
	act.check(err)
	if refiled.Follows == nil || refiled.Received.Sub(monday) > time.Second {
		t.Errorf("the case follows %v and was first received at %v, want %s and %v", refiled.Follows, refiled.Received, withdrawnNumber, monday)
	}
}
