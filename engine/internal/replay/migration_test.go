package replay_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
)

// migrationTime is when the case "a" has missed the limit of its step, but not that of the whole case.
var migrationTime = monday.Add(2 * day)

// beforeMigration returns a district with one case on version 1. Version 2 is in force, and allows more time.
func beforeMigration(t *testing.T) *ward {
	w := newWard(t, inMemory())
	w.play(load(monday.Add(-time.Hour), "an", wardFile), open(monday, "a"))
	for version, days := range map[string]string{"2": "4", "3": "40"} {
		text := strings.NewReplacer(
			"version: 1", "version: "+version,
			"within: 2 working", "within: "+days+" working",
			"within: 1 working day", "within: 2 working days",
		).Replace(permit)
		_, err := admin.For(w.engine.Operator()).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(text)})
		must(t, err)
	}
	w.play(load(monday.Add(time.Hour), "an", strings.Replace(wardFile, "version: 1", "version: 2", 1)), fireTimers(migrationTime))
	return w
}

func migrate(w *ward) error {
	_, err := w.engine.Operator().Migrate(w.Context(), engine.Migration{Procedure: "permit", From: 1, To: 2, Reason: "mistyped"})
	return err
}

// forgeMigration returns a district whose migration was altered, and then stored with fresh hashes and a row to match.
func forgeMigration(t *testing.T, alter func(w *ward, e *journal.Entry)) *ward {
	ctx, honest, w := t.Context(), beforeMigration(t), beforeMigration(t)
	honest.play(step{"migrate", migrationTime, migrate})
	key := uuid.MustParse(id("a"))
	loaded, err := w.store.Load(ctx, []store.Key{{District: "ward", Case: key}})
	must(t, err)
	folded, err := record.Fold(&loaded[0])
	must(t, err)
	row, c, head := loaded[0].Row, folded.Case, folded.Head
	var e journal.Entry
	for rec, err := range honest.store.Journal(ctx, "ward", key, c.Seq) {
		must(t, err)
		e, err = record.DecodeEntry(rec)
		must(t, err)
	}
	alter(w, &e)
	rec, err := record.EncodeEntry(head, &e)
	must(t, err)
	change := store.Change{Expect: c.Seq, Since: c.At, ConfigLog: e.ConfigLog, Entries: []store.Record{rec}}
	if casefile.Apply(c, &e) != nil {
		c.Seq, c.At = e.Seq, e.At
	}
	change.Row, err = record.RowOf(c)
	must(t, err)
	after, err := store.Case(ctx, honest.store, "ward", key)
	must(t, err)
	change.Row.Number, change.Row.Wake = row.Number, after.Wake
	private, err := store.PrivateOf(ctx, honest.store, "ward", key)
	must(t, err)
	for _, p := range private {
		if p.Seq == e.Seq {
			change.Private = append(change.Private, p)
		}
	}
	out, err := w.store.Commit(ctx, []store.Change{change})
	if must(t, err); out[0].Kind != store.Won {
		t.Fatalf("Commit of the forgery = %+v, want Won", out[0])
	}
	w.start(w.store)
	return w
}

// An audit replays the migration, both in the database and in an audit copy. The verifier of a proof has no procedure
// rules to replay, but rejects changes that no migration may make.
func TestAuditDetectsForgedCaseMigrationEntry(t *testing.T) {
	for name, x := range map[string]struct {
		alter            func(w *ward, e *journal.Entry)
		isSound, isProof bool
	}{
		"none":              {func(*ward, *journal.Entry) {}, true, true},
		"a later due":       {func(_ *ward, e *journal.Entry) { e.TimerChanges[1].Due = e.TimerChanges[1].Due.Add(day) }, false, true},
		"by the holder":     {func(_ *ward, e *journal.Entry) { e.Migration.By = "binh" }, false, true},
		"by a stranger":     {func(_ *ward, e *journal.Entry) { e.Migration.By = "province:x" }, false, true},
		"a lifted overdue":  {func(_ *ward, e *journal.Entry) { e.TimerChanges[0].DueAhead = true }, false, false},
		"a missed due":      {func(_ *ward, e *journal.Entry) { e.TimerChanges[0].Due = e.At.Add(day) }, false, false},
		"past the signing":  {func(_ *ward, e *journal.Entry) { e.To, e.Outcome = "done", "done" }, false, false},
		"to another holder": {func(_ *ward, e *journal.Entry) { e.Assignee.Unit = "office" }, false, false},
		"under older rules": {func(_ *ward, e *journal.Entry) { e.Rules = 1 }, false, true},
		"under later rules": {func(_ *ward, e *journal.Entry) { e.Rules++ }, false, true},
		"in a note":         {func(_ *ward, e *journal.Entry) { e.Kind = journal.Noted }, false, false},
		"to a version that is not in force": {func(w *ward, e *journal.Entry) {
			p, err := w.engine.Operator().Procedure(w.Context(), "permit", 3)
			must(w, err)
			e.Migration.Version, e.Migration.RulesHash, e.Migration.TextsHash = 3, p.RulesHash, p.TextsHash
		}, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := forgeMigration(t, x.alter)
			v := auditOf(t, w.store, nil)
			if v.OK != x.isSound || !v.OK && v.FirstDiscrepancy.Seq != 3 {
				t.Errorf("the audit:\n%s", render.Text(v, "en"))
			}
			err := sqlite.WriteAtomically(t.Context(), sqlite.Config{Path: filepath.Join(t.TempDir(), "copy.db")}, true, func(to *sqlite.Store) error {
				_, err := backup.Write(t.Context(), w.engine, to, backup.Options{ForAudit: true})
				return err
			}, func(auditCopy *sqlite.Store) error {
				v = auditOf(t, auditCopy, nil)
				return nil
			})
			if (err == nil && v.OK) != x.isSound {
				t.Errorf("the audit copy: %v\n%s", err, render.Text(v, "en"))
			}
			doc, err := audit.For(w.engine.Operator()).Prove(t.Context(), id("a"), audit.ProofOptions{})
			must(t, err)
			if check, err := audit.VerifyProof(marshal(t, doc), nil); err != nil || check.OK != x.isProof {
				t.Errorf("the proof: %+v, %v", check, err)
			}
		})
	}
}

// The case is at the desk when both steps get more time, and then goes on. A working day has 8 hours.
func TestAuditListsMigrationThatExtendsTimeLimitsOfSeveralSteps(t *testing.T) {
	w := newWard(t, inMemory())
	w.play(load(monday.Add(-time.Hour), "an", wardFile), open(monday, "a"))

	longer := strings.NewReplacer("version: 1", "version: 2", "within: 1 working day", "within: 2 working days")
	file := source.File{Name: "permit.yaml", Text: []byte(longer.Replace(permit))}
	_, err := admin.For(w.engine.Operator()).Publish(t.Context(), file)
	must(t, err)
	w.play(
		load(monday.Add(time.Minute), "an", longer.Replace(wardFile)),
		migrateTo(monday.Add(time.Hour), 2),
		transition(monday.Add(4*day), "a", "pass", "an"),
	)

	verdict := auditOf(t, w.store, nil)
	isMigration := func(f auditview.AuditFinding) bool { return f.Check == auditview.CheckMigration }
	if !slices.ContainsFunc(verdict.Findings, isMigration) || verdict.Figures[0].OriginalDues[casefile.OriginalDueLate] != 1 {
		t.Errorf("the audit:\n%s", render.Text(verdict, "en"))
	}
}

// migrateTo migrates the only case from the version before.
func migrateTo(at time.Time, version int) step {
	return step{"migrate", at, func(w *ward) error {
		migration := engine.Migration{Procedure: "permit", From: version - 1, To: version, Reason: "mistyped"}
		done, err := w.engine.Operator().Migrate(w.Context(), migration)
		if err == nil && done.Migrated != 1 {
			return fmt.Errorf("the case stayed:\n%s", render.Text(done, "en"))
		}
		return err
	}}
}

func TestProofIncludesEveryProcedureVersionOfItsCase(t *testing.T) {
	w := beforeMigration(t)
	w.play(step{"migrate", migrationTime, migrate})
	doc, err := audit.For(w.engine.Operator()).Prove(t.Context(), id("a"), audit.ProofOptions{})
	must(t, err)
	check := func(name string, p auditview.CaseProof, want bool) {
		file, path := marshal(t, p), filepath.Join(t.TempDir(), "proof.json")
		if v, err := audit.VerifyProof(file, nil); err != nil || v.OK != want || want && v.Version != 2 {
			t.Errorf("%s: VerifyProof = %+v, %v; want OK: %t, and version 2 if so", name, v, err, want)
		}
		must(t, os.WriteFile(path, file, 0o600))
		t.Run("in Python, "+name, func(t *testing.T) {
			err := exec.CommandContext(t.Context(), testenv.Program(t, "python3"), "-IS", "check_proof.py", path).Run()
			if (err == nil) != want {
				t.Errorf("check_proof.py ended with %v; want it to accept the proof: %t", err, want)
			}
		})
	}
	check("as it is", doc, true)
	doc.Migrations = []string{doc.Definition}
	check("with another version", doc, false)
	doc.Migrations = nil
	check("without the version", doc, false)
}

// forger is a store that passes each opening entry to alter before storing it.
type forger struct {
	store.Store
	t     *testing.T
	alter func(e *journal.Entry)
}

func (s forger) Commit(ctx context.Context, changes []store.Change) ([]store.Outcome, error) {
	for i := range changes {
		if x := &changes[i]; x.Expect == 0 {
			e, err := record.DecodeEntry(x.Entries[0])
			must(s.t, err)
			s.alter(&e)
			x.Entries[0], err = record.EncodeEntry([32]byte{}, &e)
			must(s.t, err)
		}
	}
	return s.Store.Commit(ctx, changes)
}

func TestAuditDetectsCaseOpenedUnderUnknownRulesOrInactiveProcedureVersion(t *testing.T) {
	for name, x := range map[string]struct {
		at    time.Time
		alter func(w *ward, e *journal.Entry)
		want  string
	}{
		"as it is":          {monday.Add(time.Hour), func(*ward, *journal.Entry) {}, ""},
		"under older rules": {monday.Add(time.Hour), func(_ *ward, e *journal.Entry) { e.Rules = 3 }, "which this version of motcua does not know"},
		"under a version that was only published": {monday.Add(time.Hour), func(w *ward, e *journal.Entry) {
			p, err := w.engine.Operator().Procedure(w.Context(), "permit", 2)
			must(w, err)
			e.Opening.Version, e.Opening.RulesHash = 2, p.RulesHash
		}, "had never put in force"},
	} {
		t.Run(name, func(t *testing.T) {
			s := inMemory()
			w := newWard(t, s)
			w.play(load(monday.Add(-time.Hour), "an", wardFile), open(monday, "a"))
			second := strings.Replace(permit, "version: 1", "version: 2", 1)
			_, err := admin.For(w.engine.Operator()).Publish(t.Context(), source.File{Name: "permit.yaml", Text: []byte(second)})
			must(t, err)
			w.start(forger{s, t, func(e *journal.Entry) { x.alter(w, e) }})
			w.play(open(x.at, "b"))
			if v := auditOf(t, s, nil); v.OK != (x.want == "") || !v.OK && !strings.Contains(v.FirstDiscrepancy.English, x.want) {
				t.Errorf("the audit:\n%s", render.Text(v, "en"))
			}
		})
	}
}
