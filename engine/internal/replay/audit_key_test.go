package replay_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/internal/test/testcity"
)

func TestAuditDetectsDeletionOfMarkerThatDistrictHasCasesWithExternalKeys(t *testing.T) {
	c := testcity.NewCity(t, newSQLite(t).open(t), nil)
	o := testcity.PermitOpening("")
	o.Key = "PP-1"
	o.At = time.Time{}
	_, err := c.OpenCase(t.Context(), o)
	testcity.Must(t, err)
	c.CheckAudit()
	auditCopy := newSQLite(t).open(t)
	_, err = backup.Write(t.Context(), c.Engine, auditCopy, backup.Options{ForAudit: true})
	testcity.Must(t, err)
	testcity.AnotherNode(t, auditCopy, nil).CheckAudit()

	testcity.Must(t, kv.Keys.Delete(t.Context(), c.Store, "ward", ""))
	verdict, err := audit.Replay(t.Context(), c.Store, audit.Options{})
	testcity.Must(t, err)
	if verdict.OK || !strings.Contains(verdict.FirstDiscrepancy.English, "keys") {
		t.Errorf("the audit found %+v, want the missing item", verdict.FirstDiscrepancy)
	}
}
