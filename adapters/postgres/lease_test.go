package postgres

import (
	"errors"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// lockDistrict locks a district's row until the test ends.
func lockDistrict(t *testing.T, s *Store, district string) {
	t.Helper()
	tx := s.db.MustBegin()
	t.Cleanup(func() { _ = tx.Rollback() })
	if _, err := tx.Exec(sqlErase, sqlstore.DistrictID(district), uuid.New(), 1, 1, "{}"); err != nil {
		t.Fatal(err)
	}
}

// A batch of several districts soon gives up on one that is locked, and has then written nothing.
func TestMultiDistrictBatchFailsFastWithoutWritingIfOneDistrictIsLocked(t *testing.T) {
	s := fresh(t, false)
	enrol(t, s, "d1", "d2")
	lockDistrict(t, s, "d2")
	for _, again := range []int64{0, 1} { // a batch with the same case twice uses a different SQL function
		id := uuid.New()
		batch := []store.Change{transition("d1", id, 0), transition("d2", uuid.New(), 0), transition("d1", id, 1)}[:2+again]
		wantWithin(t, lockTimeout, func() {
			if _, err := s.Commit(ctx, batch); !errors.Is(err, store.ErrUnavailable) {
				t.Errorf("error %v, want unavailable", err)
			}
		})
		if out, err := s.Commit(ctx, batch[:1]); err != nil || out[0].Kind != store.Won {
			t.Errorf("alone: %v, %v", out, err)
		}
	}
}

func TestRequestForLeaseHeldByAnotherNodeReturnsErrFencedWithoutWaitingForDistrictLock(t *testing.T) {
	s := fresh(t, false)
	enrol(t, s, "d1")
	if _, err := s.Lease(ctx, "d1", uuid.New(), time.Minute); err != nil {
		t.Fatal(err)
	}
	lockDistrict(t, s, "d1")
	wantWithin(t, lockTimeout, func() {
		if _, err := s.Lease(ctx, "d1", uuid.New(), time.Minute); !errors.Is(err, store.ErrFenced) {
			t.Errorf("the lease of another: %v", err)
		}
	})
}

func TestListOfDueCasesIncludesIDOfCorruptRowAndStillReturnsHealthyRows(t *testing.T) {
	s := fresh(t, false)
	enrol(t, s, "d1")
	ids := []uuid.UUID{uuid.Must(uuid.NewV7()), uuid.Must(uuid.NewV7())}
	for _, id := range ids {
		c := transition("d1", id, 0)
		c.Row.Wake = c.Row.At.Add(time.Minute)
		if out, err := s.Commit(ctx, []store.Change{c}); err != nil || out[0].Kind != store.Won {
			t.Fatalf("Commit = %v, %v; want Won", out, err)
		}
	}
	if err := pgtest.Exec(address(s), "update motcua.cases set at = 'infinity' where case_id = $1", ids[0]); err != nil {
		t.Fatal(err)
	}
	due, _, _, err := s.Due(ctx, "d1", store.PageKey{}, start.Add(9*time.Hour), 10)
	if err != nil || len(due) != 2 || due[0].Case != ids[0] || due[0].Seq != 0 || due[1].Seq != 1 {
		t.Errorf("due: %+v, %v", due, err)
	}
}

func TestCorruptColumnAffectsOnlyItsOwnCaseAndIsReportedUnlessItIsDerivedData(t *testing.T) {
	const zeroID = "'00000000-0000-0000-0000-000000000000'"
	isReported := map[string]bool{
		"cases set at = 'infinity'":          true,
		"cases set wake_at = '-infinity'":    true,
		"cases set follows = " + zeroID:      true,
		"journal set hash = 'x'":             true,
		"journal set command_id = " + zeroID: true,
		"cases set sweep_at = '-infinity'":   false,
		"cases set sweep_at = 'infinity'":    false,
		"summary set again_at = '-infinity'": false,
		"summary set edition = 0":            false,
		"summary set edition = -7":           false,
	}
	s := fresh(t, false)
	for change, want := range isReported {
		t.Run(change, func(t *testing.T) {
			empty(t, address(s))
			loaded := storetest.DamageIsContained(t, connectTo(t, address(s), false), func(id uuid.UUID) {
				if err := pgtest.Exec(address(s), "update motcua."+change+" where case_id = $1", id); err != nil {
					t.Fatal(err)
				}
			})
			if errors.Is(loaded.Damage, store.ErrCorrupt) != want {
				t.Errorf("damage %v, want some: %v", loaded.Damage, want)
			}
		})
	}
}
