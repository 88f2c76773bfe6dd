package replay_test

import (
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/service/storeaudit"
	"github.com/motcua/motcua/engine/store"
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
		expect(t, auditWithWorkers(t, w.store, nil, cores, 1), auditview.CheckRules, "version 2: the hash of the procedure's rules")
	}
}

// auditWithWorkers is like auditOf, but sets the number of cores and of cases per page.
func auditWithWorkers(t testing.TB, s store.Store, checkpoints checkpoint.Archive, cores, cases int) auditview.Audit {
	t.Helper()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
	config := replay.Config{PageCases: cases, PageEntries: 4 * int64(cases)}
	v, err := storeaudit.Replay(t.Context(), s, checkpoints, config, storeaudit.Options{})
	must(t, err)
	return v
}
