package main

import (
	"path/filepath"
	"testing"
)

// A witness needs no login. It goes on after a district that fails, and exits with status 1 once the server's history
// differs from what it saw before.
func TestAuditWitnessFailsWhenServerContradictsSavedCheckpoints(t *testing.T) {
	fixClock(t)
	checkpoints := t.TempDir()
	serve := func() (db, address string) {
		db = filepath.Join(t.TempDir(), "ward.db")
		wantOutput(t, 0, "", "district", "load", "thanh-pho", "--db", db)
		return db, startServer(t, "--db", db)["url"]
	}
	db, address := serve()
	wantOutput(t, 0, "thanh-pho: 0 entries, the first checkpoint", "audit", "witness", "--checkpoints", checkpoints, "--once", "--from", address)
	wantOutput(t, 0, "", "district", "load", "xa-dong-anh", "--db", db)
	wantOutput(t, 0, "thanh-pho: 0 entries, extends the checkpoint of", "audit", "witness", "--checkpoints", checkpoints, "--once", "--from", address)

	_, address = serve()
	for _, want := range []string{"thanh-pho: CONTRADICTS", "xa-dong-anh: NO CHECKPOINT: checkpoints of this district were saved earlier, but the server or database no longer has the district"} {
		wantOutput(t, 1, want, "audit", "witness", "--checkpoints", checkpoints, "--once", "--from", address)
	}
}
