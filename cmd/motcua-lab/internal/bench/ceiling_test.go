package bench

import (
	"database/sql"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

// The ceiling benchmark measures the database without the engine. It must write as many bytes as the engine does, and
// update a case's row along with its journal.
func TestBareDatabaseBenchmarkWritesSameRowsAndBytesAsEngine(t *testing.T) {
	for _, name := range []string{"sqlite", "postgres"} {
		t.Run(name, func(t *testing.T) {
			o := tiny.withDefaults()
			o.Time = time.Millisecond // the engine's transitions are only a sample
			dsn := ""
			if name == "postgres" {
				o.URL = pgtest.Start(t)
				dsn = o.URL
			}
			p, err := openDatabase(t.Context(), name, o)
			if err != nil {
				t.Fatal(err)
			}
			defer p.close()
			c, err := newFixture(t.Context(), o, p, 2)
			if err != nil {
				t.Fatal(err)
			}
			ceil, err := p.newCeiling(t.Context(), c.districts)
			if err != nil {
				t.Fatal(err)
			}
			defer ceil.close()
			if _, err := ceil.run(t.Context(), 4, 0, 300*time.Millisecond); err != nil {
				t.Fatal(err)
			}
			journal, copies := "motcua.journal", "motcua_ceiling."
			if f, ok := p.(*sqliteDB); ok {
				journal, copies, dsn = "journal", "ceiling_", f.address()
			}
			db, err := sql.Open(name, dsn)
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			value := func(query string) (v float64) {
				if err := db.QueryRow(query).Scan(&v); err != nil {
					t.Fatalf("querying %s: %v", query, err)
				}
				return v
			}
			real := value(`select avg(length(bytes)) from ` + journal + ` where seq > 1`)
			ours := value(`select avg(length(bytes)) from ` + copies + `journal where seq > 1 and position > 1000000000`)
			if ours < real*0.98 || ours > real*1.02 {
				t.Errorf("entries of %.0f bytes, the engine's have %.0f", ours, real)
			}
			matching := value(`select count(*) from ` + copies + `cases c join ` + copies + `journal j using (district_id, case_id, seq)
				where j.position > 1000000000 and c.outcome = '' and c.wake_at > c.at`)
			moved := value(`select count(distinct case_id) from ` + copies + `journal where position > 1000000000`)
			if moved == 0 || matching != moved {
				t.Errorf("of %.0f moved cases, %.0f have the row of an open case at their last entry", moved, matching)
			}
		})
	}
}

func TestWriteCounterTracksRowsAndEntrySizePerTransition(t *testing.T) {
	var y writeCounter
	if _, _, ok := y.typicalTransition(); ok {
		t.Error("it knows rows before any were written")
	}
	wake := time.Now()
	change := func(seq int64, entry int) store.Change {
		return store.Change{Expect: seq - 1, Row: store.Row{District: "d", Case: uuid.Max, Seq: seq, Wake: wake},
			Entries: []store.Record{{Seq: seq, Bytes: make([]byte, entry)}}, Private: make([]store.PrivateValue, 1)}
	}
	batch := []store.Change{change(1, 9000), change(2, 10), change(4, 30)} // an opening does not count
	y.commit(batch, rowsOf(batch))
	if _, _, ok := y.typicalTransition(); ok {
		t.Error("it knows both rows of a move after one")
	}
	batch = []store.Change{change(3, 50)}
	y.commit(batch, rowsOf(batch))
	rows, entry, ok := y.typicalTransition()
	if !ok || rows[0].Seq != 4 || rows[1].Seq != 3 || len(entry.Bytes) != 30 {
		t.Errorf("%v: rows at %d and %d, entries of %d bytes", ok, rows[0].Seq, rows[1].Seq, len(entry.Bytes))
	}
	if commits, written := y.totals(); commits != 2 || written != 9+2+3+2 {
		t.Errorf("%d commits, %d rows", commits, written)
	}
	y.reset()
	if commits, written := y.totals(); commits != 0 || written != 0 {
		t.Errorf("after a reset %d commits, %d rows", commits, written)
	}
}
