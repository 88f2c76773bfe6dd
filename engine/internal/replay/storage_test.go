package replay_test

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/view/auditview"
)

// rebuildIndex returns SQL that rebuilds the index summary_changed from a false definition, and then puts the true
// definition's text back into the schema.
func rebuildIndex(definition string) string {
	return `create temp table was as select sql from sqlite_schema where name = 'summary_changed';
		drop index summary_changed;
		create index summary_changed on summary ` + definition + `;
		pragma writable_schema = on;
		update sqlite_schema set sql = (select sql from was) where name = 'summary_changed'`
}

func TestAuditDetectsTamperedDatabaseIndexesAndSchema(t *testing.T) {
	const integrity, schema = "fails SQLite's integrity check", " differs from the schema that motcua creates"
	for name, x := range map[string]struct {
		open         func(*testing.T) *database
		change, want string
	}{
		"the tables of a program":      {newSQLite, "create table fee (n); create index fee_n on fee (n); analyze", ""},
		"an index built anew":          {newSQLite, "reindex", ""},
		"an index that misplaces rows": {newSQLite, rebuildIndex("(district_id, iif(late, 0, changed_at), case_id)"), integrity},
		"an index that lacks rows":     {newSQLite, rebuildIndex("(district_id, changed_at, case_id) where not late"), integrity},
		"another index of that name": {
			newSQLite, "drop index summary_changed; create index summary_changed on summary (seq)", "“summary_changed”" + schema,
		},
		"a further index": {newSQLite, "create index extra on summary (seq)", "“extra”" + schema},
		"a trigger": {
			newSQLite, "create trigger hide before insert on SUMMARY begin select raise(ignore); end", "“hide”" + schema,
		},

		"PostgreSQL, the tables of a program": {newPostgres, "create table public.fee (n int)", ""},
		"PostgreSQL, a missing index":         {newPostgres, "drop index @summary_changed", "“summary_changed”" + schema},
		"PostgreSQL, a view for a table": {
			newPostgres,
			"alter table @summary rename to kept; create view @summary as select * from @kept; grant all on @summary to public",
			"“summary”" + schema,
		},
	} {
		t.Run(name, func(t *testing.T) {
			db := x.open(t)
			w := newWard(t, db.open(t))
			w.play(week()...)
			db.exec(t, x.change)

			s := &scene{ward: w}
			s.store = db.open(t) // as the auditor would, whose connections have read no earlier schema
			if x.want == "" {
				s.hasNoFindings()
			} else {
				s.isCaught(s.checkpoints, auditview.CheckStorage, x.want)
			}
		})
	}
}

// The case is received on Monday, and its first step is due on Tuesday. Nothing is written after Monday's copy, so that
// copy matches Friday's checkpoint.
func TestAuditOfOldDatabaseCopyComputesFiguresAsOfNewestCheckpoint(t *testing.T) {
	w := newWard(t, inMemory())
	w.play(load(monday.Add(-time.Hour), "an", wardFile), open(monday, "shelved"), fireTimers(monday), witness(monday))

	copied := monday.Add(time.Hour)
	friday := monday.Add(4 * day)
	w.now = copied
	write := func(to *sqlite.Store) error {
		_, err := backup.Write(t.Context(), w.engine, to, backup.Options{ForAudit: true})
		return err
	}
	config := sqlite.Config{Path: t.TempDir() + "/audit.db", Now: func() time.Time { return copied }}
	must(t, sqlite.WriteAtomically(t.Context(), config, true, write, func(old *sqlite.Store) error {
		v := expect(t, auditOf(t, old, w.checkpoints), "",
			"Figures are as of 02/03/2026 10:00. The audited database is dated 02/03/2026 10:00, and the witness received its newest checkpoint on 02/03/2026 09:00.")
		if !v.AsOf.Equal(copied) || v.Figures[0].Overdue != 0 {
			t.Errorf("under an older seal: as of %v, %+v", v.AsOf, v.Figures)
		}

		again := w.checkpoints["ward"][0]
		again.Received = friday
		w.checkpoints["ward"] = append(w.checkpoints["ward"], again)
		v = expect(t, auditOf(t, old, w.checkpoints), "",
			"Figures are as of 06/03/2026 09:00. The audited database is dated 02/03/2026 10:00, and the witness received its newest checkpoint on 06/03/2026 09:00.")
		if !v.AsOf.Equal(friday) || v.Figures[0].Overdue != 1 {
			t.Errorf("under a newer seal: as of %v, %+v", v.AsOf, v.Figures)
		}
		return nil
	}))
}

// Nothing shows what the ward did after Monday, so its step that was due on Tuesday may have been done in time.
func TestCheckpointOfAnotherDistrictMakesNoCaseOverdue(t *testing.T) {
	w := newWard(t, inMemory())
	yardFile := strings.Replace(wardFile, "district: ward", "district: yard", 1)
	w.play(load(monday.Add(-2*time.Hour), "an", yardFile), load(monday.Add(-time.Hour), "an", wardFile))
	w.play(open(monday, "shelved"), fireTimers(monday), witness(monday))
	w.checkpoints["yard"][0].Received = monday.Add(4 * day)

	copied := monday.Add(time.Hour)
	w.now = copied
	write := func(to *sqlite.Store) error {
		_, err := backup.Write(t.Context(), w.engine, to, backup.Options{ForAudit: true})
		return err
	}
	config := sqlite.Config{Path: t.TempDir() + "/audit.db", Now: func() time.Time { return copied }}
	must(t, sqlite.WriteAtomically(t.Context(), config, true, write, func(old *sqlite.Store) error {
		v := expect(t, auditOf(t, old, w.checkpoints), "", "Each district's figures are as of the database's date or that district's newest checkpoint, whichever is later.")
		for _, figures := range v.Figures {
			if figures.Overdue != 0 {
				t.Errorf("figures = %+v, want no overdue case", figures)
			}
		}
		return nil
	}))
}
