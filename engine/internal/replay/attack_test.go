package replay_test

import (
	"context"
	"database/sql"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// database is a real database, and the operator's direct connection to it.
type database struct {
	*sql.DB
	schema string
	open   func(testing.TB) store.Store
}

func newSQLite(t *testing.T) *database {
	path := filepath.Join(t.TempDir(), "ward.db")
	return newDatabase(t, "sqlite", path, "", func(ctx context.Context) (store.Store, error) {
		return sqlite.Open(ctx, sqlite.Config{Path: path, Mode: sqlite.Create})
	})
}

func newPostgres(t *testing.T) *database {
	address := pgtest.Start(t)
	return newDatabase(t, "postgres", address, "motcua.", func(ctx context.Context) (store.Store, error) {
		return postgres.Open(ctx, postgres.Config{URL: address, Mode: postgres.Create})
	})
}

func newDatabase(t *testing.T, driver, address, schema string, open func(context.Context) (store.Store, error)) *database {
	db, err := sql.Open(driver, address)
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return &database{db, schema, func(t testing.TB) store.Store {
		s, err := open(t.Context())
		must(t, err)
		t.Cleanup(func() { _ = s.Close() })
		return s
	}}
}

// exec runs a statement, in which @ stands for the schema, and returns how many rows it changed.
func (d *database) exec(t testing.TB, statement string, args ...any) int64 {
	t.Helper()
	result, err := d.Exec(strings.ReplaceAll(statement, "@", d.schema), args...)
	must(t, err)
	n, err := result.RowsAffected()
	must(t, err)
	return n
}

// historyTables lists the tables that an attacker must keep consistent with a forged history.
var historyTables = []string{"district", "register", "cases", "numbers", "journal", "private", "summary", "tally", "total", "revision", "reader", "item"}

func (d *database) empty(t testing.TB) {
	for _, table := range slices.Backward(historyTables) {
		d.exec(t, "delete from @"+table)
	}
}

// unpublish removes all procedures.
func (d *database) unpublish(t testing.TB) {
	if d.exec(t, "delete from @definition"); d.schema != "" {
		d.exec(t, "update @catalogue set size = 0")
	}
}

// overwrite replaces the history in d with that in another database, row by row.
func (d *database) overwrite(t testing.TB, from *database) {
	d.empty(t)
	for _, table := range historyTables {
		rows, err := from.Query("select * from " + from.schema + table)
		must(t, err)
		columns, err := rows.Columns()
		must(t, err)
		values, targets, marks := make([]any, len(columns)), make([]any, len(columns)), make([]string, len(columns))
		for i := range columns {
			targets[i], marks[i] = &values[i], "$"+strconv.Itoa(i+1)
		}
		for rows.Next() {
			must(t, rows.Scan(targets...))
			d.exec(t, "insert into @"+table+" values ("+strings.Join(marks, ", ")+")", values...)
		}
		must(t, rows.Err())
	}
}

// scene is the setting of an attack. It is a district that has played the steps of week, with a witness's checkpoints.
// The attacker is the operator, who has direct access to the database.
type scene struct {
	*ward
	db, scratch *database // nil if the district is kept in memory
	skipsCopies bool      // checks that would also audit a copy of the database audit only the database
}

// rewrite replaces the district's history with that of the given steps. The new entries obey the rules and have valid
// hashes, because a real engine writes them in a scratch database.
func (s *scene) rewrite(steps []step) {
	if s.db == nil {
		forger := newWard(s, inMemory())
		forger.play(without(steps, "witness")...)
		s.start(forger.store)
		return
	}

	forged := s.scratch.open(s)
	s.scratch.empty(s)
	newWard(s, forged).play(without(steps, "witness")...)
	s.db.overwrite(s, s.scratch)
	s.start(s.store)
}

// passes checks that the audit against the checkpoints passes, and that its text contains each of want. It returns the
// audit.
func (s *scene) passes(want ...string) auditview.Audit {
	s.Helper()
	return expect(s, auditOf(s, s.store, s.checkpoints), "", want...)
}

// isCaught checks that the audit fails at the given check, and that its text contains each of want. The checkpoints may
// be nil.
func (s *scene) isCaught(checkpoints checkpoint.Archive, by auditview.Check, want ...string) {
	s.Helper()
	expect(s, s.auditEveryWay(checkpoints), by, want...)
}

// onlyCheckpointsCatch checks that the audit passes without checkpoints, but fails at the given check with them.
func (s *scene) onlyCheckpointsCatch(by auditview.Check, want ...string) {
	s.Helper()
	s.isCaught(nil, "", "Consistent: every entry follows from the rules.\nCheckpoints: None. Without checkpoints, a rewritten history cannot be ruled out.")
	s.isCaught(s.checkpoints, by, want...)
}

// auditCopy writes an audit copy of the database, and audits it against the checkpoints.
func (s *scene) auditCopy() (v auditview.Audit) {
	s.Helper()
	path := filepath.Join(s.TempDir(), "audit.db")
	must(s, sqlite.WriteAtomically(s.Context(), sqlite.Config{Path: path}, true, func(to *sqlite.Store) error {
		_, err := backup.Write(s.Context(), s.engine, to, backup.Options{ForAudit: true})
		return err
	}, func(written *sqlite.Store) error {
		v = auditOf(s, written, s.checkpoints)
		return nil
	}))
	return v
}

// onBoth audits the database and an audit copy of it against the checkpoints. It checks both results with expect, and
// returns them.
func (s *scene) onBoth(failedAt auditview.Check, want ...string) []auditview.Audit {
	s.Helper()
	if s.skipsCopies {
		return []auditview.Audit{expect(s, auditOf(s, s.store, s.checkpoints), failedAt, want...)}
	}
	return []auditview.Audit{expect(s, s.auditEveryWay(s.checkpoints), failedAt, want...), expect(s, s.auditCopy(), failedAt, want...)}
}

// auditEveryWay audits the database with one worker, and returns the result. It checks that eight workers, each with
// one case at a time, give the same result. If the audit fails, it must also fail while the database is in use.
func (s *scene) auditEveryWay(checkpoints checkpoint.Archive) (v auditview.Audit) {
	s.Helper()
	v = auditWithWorkers(s, s.store, checkpoints, 1, 64)
	parallel := auditWithWorkers(s, s.store, checkpoints, 8, 1)
	parallel.AsOf, parallel.Dated = v.AsOf, v.Dated // the store's clock has gone on
	if !reflect.DeepEqual(parallel, v) {
		s.Errorf("one worker gives %+v, and eight give %+v", v, parallel)
	}
	checker, isDatabase := s.store.(store.Checker)
	if v.OK || !isDatabase {
		return v
	}
	if busy := auditWithWorkers(s, &busyStore{Store: s.store, Checker: checker}, checkpoints, 8, 1); busy.OK {
		s.Errorf("in a database in use, this is not caught: %s", v.Verdict.EN)
	}
	return v
}

// busyStore is a store in which some reader's cursor keeps moving, so that an audit takes it to be in use.
type busyStore struct {
	store.Store
	store.Checker
	position int64
}

func (b *busyStore) Cursors(ctx context.Context, districts ...string) (map[string]map[string]int64, error) {
	all, err := b.Store.Cursors(ctx, districts...)
	if b.position++; err == nil {
		all["elsewhere"] = map[string]int64{"reader": b.position}
	}
	return all, err
}

// expect checks that the audit v failed at the check failedAt, or passed if failedAt is empty. The audit's text must
// contain each of want.
func expect(t testing.TB, v auditview.Audit, failedAt auditview.Check, want ...string) auditview.Audit {
	t.Helper()
	text := render.Text(v, i18n.EN)
	for _, found := range v.Findings {
		if found.Check == auditview.CheckOriginalDue { // the document has a table instead of this message
			text += found.Message.EN
		}
	}
	if v.OK != (failedAt == "") || !v.OK && v.FirstDiscrepancy.Check != failedAt {
		t.Errorf("want the check %q to fail, got %+v:\n%s", failedAt, v.FirstDiscrepancy, text)
	}
	for _, w := range want {
		if !strings.Contains(text, w) {
			t.Errorf("%q is not in\n%s", w, text)
		}
	}
	return v
}

func (s *scene) hasNoFindings() {
	s.Helper()
	if v := s.passes(); len(v.Findings) > 0 {
		s.Errorf("an honest ward must explain itself:\n%s", render.Text(v, i18n.EN))
	}
}

// wantOverdue fails unless that many cases are on the overdue list.
func (s *scene) wantOverdue(n int) {
	s.Helper()
	found, err := s.engine.Operator().Cases(s.Context(), view.Query{AnyOverdue: true})
	if err != nil || len(found.Cases) != n {
		s.Errorf("%d cases are overdue, want %d: %v", len(found.Cases), n, err)
	}
}

// An attack is a way of cheating that once passed an audit. Its play function first does the honest counterpart, and
// then cheats on the same database.
type attack struct {
	name string
	play func(s *scene)
}

// attacks lists the attacks that alter the history or its meaning.
var attacks = []attack{
	{"a late case is made punctual", func(s *scene) {
		s.passes("Unchanged since 12:00 on 2 March 2026, according to 3 checkpoints.",
			"Longest gap between checkpoints: 48 h; 0 entries are newer than the last checkpoint.")
		s.play(open(thursday.Add(time.Hour), "new"), transition(thursday.Add(2*time.Hour), "new", "pass", "an"))
		s.passes("2 entries are newer than the last checkpoint") // new entries are no discrepancy
		s.hasNoFindings()

		steps := week()
		steps[slices.IndexFunc(steps, func(s step) bool { return s.name == "sign late" })].at = monday.Add(day + 2*time.Hour)
		s.rewrite(append(steps, open(thursday.Add(time.Hour), "new"), transition(thursday.Add(2*time.Hour), "new", "pass", "an")))
		s.play(witness(thursday.Add(3 * time.Hour)))
		s.onlyCheckpointsCatch(auditview.CheckCheckpointLog, "the district log was changed somewhere from position 7 to 11, according to the checkpoint received at 05/03/2026 10:00",
			"this happened between 05/03/2026 10:00 and 05/03/2026 13:00")
	}},
	{"a journal is cut short", func(s *scene) {
		cut := without(week(), "sign late", "fire timers")
		s.rewrite(cut)
		s.play(recordRestore(thursday.Add(time.Hour), "chi"), open(thursday.Add(2*time.Hour), "new"), witness(thursday.Add(3*time.Hour)))
		s.isCaught(s.checkpoints, auditview.CheckLost, "05/03/2026 11:00, by “chi”", "lost entries that a checkpoint covered: 5")
		expect(s, acceptingAll(auditOf(s, s.store, s.checkpoints)), "", "according to 3 checkpoints, except for 5 checkpointed entries lost in a restore")

		s.checkpoints["ward"] = s.checkpoints["ward"][:3]
		s.rewrite(append(slices.Clip(cut), open(thursday.Add(30*time.Minute), "fake"))) // and is then said to have survived
		s.play(recordRestore(thursday.Add(time.Hour), "chi"))
		s.onlyCheckpointsCatch(auditview.CheckCheckpointLog, "recorded as having survived a restore")
		s.rewrite(append(slices.Clip(cut), open(thursday.Add(-30*time.Minute), "fake"))) // nothing can disprove this one
		s.play(recordRestore(thursday.Add(time.Hour), "chi"))
		expect(s, acceptingAll(auditOf(s, s.store, s.checkpoints)), "", "so a rewrite of that part of the history cannot be ruled out")

		s.rewrite(cut)
		s.onlyCheckpointsCatch(auditview.CheckCheckpointLog, "the district log had 11 entries, and now has 6")
		s.play(recordRestore(thursday.Add(-time.Hour), "chi")) // a restore before the checkpoint does not explain it
		s.isCaught(s.checkpoints, auditview.CheckCheckpointLog)
	}},
	{"a case is dropped", func(s *scene) {
		s.play(erase(thursday.Add(time.Hour), "idle", "an"))
		s.passes("1 personal value erased")
		expect(s, s.auditCopy(), "", "Unchanged since", "left out of this copy")

		s.rewrite(without(week(), "idle"))
		s.onlyCheckpointsCatch(auditview.CheckCheckpointLog, "the district log was changed somewhere from position 1 to 5, according to the checkpoint received at 02/03/2026 12:00")
	}},
	{"a move is back-dated", func(s *scene) {
		s.play(open(thursday.Add(-time.Second), "slow clock"), step{"on paper", thursday.Add(time.Hour), func(w *ward) error {
			_, err := w.as("an", auth.SignedIn).OpenCase(w.Context(), engine.Opening{
				Procedure: "permit", Applicant: "Lê Văn Giấy", Received: "2026-03-04T10:00",
				Command: engine.Command{Input: map[string]any{"name": "Lê Văn Giấy", engine.KeyReason: "the power was out"}},
			})
			return err
		}}, fireTimers(thursday.Add(time.Hour)), witness(thursday.Add(4*time.Hour)))
		s.hasNoFindings()

		s.db.exec(s, "insert into @clock (one) values (1)")
		virtual := newWard(s, s.db.open(s))
		virtual.play(command(thursday, "slow clock", "an", auth.SignedIn, engine.Command{Event: "pass", At: thursday.Add(10 * time.Minute)}))
		must(s, virtual.store.Advance(s.Context(), thursday.Add(day)))
		s.db.exec(s, "delete from @clock")
		s.isCaught(s.checkpoints, auditview.CheckCheckpointTime, "case ward-260305-0001, entry 2: the entry is dated 05/03/2026 10:10, but was actually recorded after that time",
			"this happened after 05/03/2026 14:00")
		s.isCaught(nil, auditview.CheckOrder, "was recorded after an entry dated 05/03/2026 11:00")
	}},
	{"the clock is left virtual", func(s *scene) {
		s.db.exec(s, "insert into @clock (one) values (1)")
		defer s.db.exec(s, "delete from @clock")
		expect(s, auditOf(s, s.db.open(s), nil), auditview.CheckClock, "was created under the real clock")
	}},
	{"two officers' names are swapped", func(s *scene) {
		married := strings.Replace(wardFile, "Trần Bình", "Trần Thị Bình", 1)
		s.play(load(thursday.Add(time.Hour), "chi", married))
		s.passes("by “chi”", "name or e-mail changed for binh")
		s.play(load(thursday.Add(2*time.Hour), "chi", strings.Replace(married, "district: ward", "district: merged\ncontinues: [ward]", 1)),
			transition(thursday.Add(3*time.Hour), "idle", "pass", "an"), witness(thursday.Add(4*time.Hour)))
		s.passes("according to 5 checkpoints") // a merger

		s.db.exec(s, "update @item set name = 'was ' || name where name in ('an', 'binh')")
		s.db.exec(s, "update @item set name = case name when 'was an' then 'binh' else 'an' end where name like 'was %'")
		s.isCaught(nil, auditview.CheckNames, "the stored name of “an” does not match the name recorded in the configuration log")
		s.db.exec(s, "delete from @item where name in ('an', 'binh')")
		s.isCaught(nil, auditview.CheckNames, "the name of the officer “an” is missing")
		for _, officer := range []string{"an", "binh"} {
			_ = admin.For(s.engine.Operator().InDistrict("merged")).EraseOfficer(s.Context(), officer) // it finds no name, but records the erasure
		}
		s.passes("by the command line", "name erased for binh")

		delete(s.checkpoints, "merged")
		s.checkpoints["ward"] = s.checkpoints["ward"][:3]
		steps := week()
		steps[0] = load(steps[0].at, "an", strings.NewReplacer("Nguyễn An", "Trần Bình", "Trần Bình", "Nguyễn An").Replace(wardFile))
		s.rewrite(steps)
		s.onlyCheckpointsCatch(auditview.CheckCheckpointConfigLog, "the configuration log was changed")
	}},
	{"the overdue list is emptied", func(s *scene) {
		s.wantOverdue(1)
		for _, table := range []string{"summary", "tally", "total", "reader"} { // summaries may be thrown away and made again
			s.db.exec(s, "delete from @"+table)
		}
		s.hasNoFindings()
		for _, cheat := range []struct{ change, why string }{
			{"update @summary set late_at = null", "case ward-260302-0003, entry 3: in case lists, the time from which the case is overdue is empty"},
			{"update @summary set late_at = null, seq = 1", "in case lists, the entry number is 1"},
			{"delete from @summary where outcome = ''", "in case lists, the case is missing"},
			{"update @summary set late = not late where outcome <> ''", "the flag “resolved late”"},
		} {
			s.rewrite(week())
			s.db.exec(s, cheat.change)
			if strings.Contains(cheat.change, "late_at") {
				s.wantOverdue(0)
			}
			s.onBoth(auditview.CheckSummary, cheat.why)
		}
	}},
	{"the operator acts as an officer", func(s *scene) {
		s.play(transition(thursday.Add(time.Hour), "idle", "pass", "binh"))
		s.hasNoFindings()

		s.play(command(thursday.Add(2*time.Hour), "idle", "chi", auth.CommandLine, engine.Command{Event: "sign"}))
		s.passes("Entries made from the command line, where anybody can act under any officer's name: 1.", "ward-260302-0003")
		shown, err := s.engine.Operator().Case(s.Context(), id("idle"))
		if text := render.Text(shown, i18n.EN); err != nil || strings.Count(text, "from the command line") != 1 {
			s.Errorf("Case: error %v, text:\n%s\nwant “from the command line” once", err, text)
		}
	}},
}

// sampled concatenates lists. Without MOTCUA_TEST_FULL, it takes only the first element of each list, and every
// seventh after it.
func sampled[T any](lists ...[]T) (sample []T) {
	if testenv.Full() {
		return slices.Concat(lists...)
	}

	for _, list := range lists {
		for group := range slices.Chunk(list, 7) {
			sample = append(sample, group[0])
		}
	}
	return sample
}

// On PostgreSQL, only the first element of attacks, frauds and acts is played, unless MOTCUA_REWRITES is set.
func TestEachAttackIsDetectedByAuditWhileSameActionDoneHonestlyPasses(t *testing.T) {
	for name, newDatabase := range map[string]func(*testing.T) *database{"SQLite": newSQLite, "PostgreSQL": newPostgres} {
		t.Run(name, func(t *testing.T) {
			db, scratch := newDatabase(t), newDatabase(t)
			played := sampled(attacks, frauds, acts, rulingActs, staffActs, ownWordActs)
			if name == "PostgreSQL" && os.Getenv("MOTCUA_REWRITES") == "" {
				played = slices.Concat(attacks[:1], frauds[:1], acts[:1])
			}
			for _, attack := range played {
				t.Run(attack.name, func(t *testing.T) {
					s := &scene{ward: newWard(t, db.open(t)), db: db, scratch: scratch}
					db.empty(t)
					db.unpublish(t)
					s.play(week()...)
					attack.play(s)
				})
			}
		})
	}
}

// The test above plays only a sample, because writing audit copies is slow. This one plays every attack without them,
// or a third in the standard run.
func TestAuditOfTheDatabaseItselfDetectsEveryAttack(t *testing.T) {
	db, scratch := newSQLite(t), newSQLite(t)
	for i, attack := range slices.Concat(attacks, frauds) {
		if !testenv.Full() && i%3 != 0 {
			continue
		}
		t.Run(attack.name, func(t *testing.T) {
			s := &scene{ward: newWard(t, db.open(t)), db: db, scratch: scratch, skipsCopies: true}
			db.empty(t)
			db.unpublish(t)
			s.play(week()...)
			attack.play(s)
		})
	}
}

// These acts need no access to the database, so all of them are played in memory.
func TestAuditListsEveryActThatImprovesTheFiguresAndNoHonestOne(t *testing.T) {
	for _, act := range slices.Concat(acts, rulingActs, staffActs, ownWordActs) {
		t.Run(act.name, func(t *testing.T) {
			act.play(newSceneInMemory(t))
		})
	}
}
