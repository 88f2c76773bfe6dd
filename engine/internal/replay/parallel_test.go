package replay_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/view/auditview"
)

// Definitions are compiled in parallel, and an unreadable one fails sooner than one whose hash is wrong. No case uses
// either of them.
func TestAuditReportsFirstForgedProcedureRegardlessOfWorkerCount(t *testing.T) {
	db := newSQLite(t)
	w := newWard(t, db.open(t))
	w.play(load(monday.Add(-time.Hour), "an", wardFile), open(monday, "good"))

	stored, err := w.store.ListDefinitions(t.Context(), 0)
	must(t, err)
	for i, text := range []string{strings.Replace(permit, "version: 1", "version: 2", 1), "["} {
		forged := stored[0]
		forged.Version = strconv.Itoa(i + 2)
		forged.RulesHash = strings.Repeat(forged.Version, 64)
		forged.Source = []byte(text)
		stored = append(stored, forged)
	}
	must(t, w.store.PutDefinitions(t.Context(), stored))

	for _, cores := range []int{1, 8} {
		replay.WithWorkers(cores, 1, func() {
			expect(t, auditOf(t, w.store, nil), auditview.CheckRules, "version 2: the hash of the procedure's rules")
		})
	}
}
