package behaviour

import (
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/runtime/logtree"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
	"github.com/motcua/motcua/procedures"
)

// damages holds SQL statements that corrupt one journal entry. Parameter ?1 is the case ID, and ?2 is the entry's
// sequence number.
var damages = map[string]string{
	"garbage": `UPDATE journal SET bytes = x'ff00ff' WHERE case_id = ?1 AND seq = ?2`,
	"deleted": `DELETE FROM journal WHERE case_id = ?1 AND seq = ?2`,
	// This is the only damage after which the entry can still be decoded.
	"rehashed": `UPDATE journal SET hash = zeroblob(32) WHERE case_id = ?1 AND seq = ?2`,
	"flipped": `UPDATE journal SET bytes = CAST(substr(bytes, 1, 19) ||
		iif(substr(bytes, 20, 1) = x'41', x'42', x'41') || substr(bytes, 21) AS BLOB) WHERE case_id = ?1 AND seq = ?2`,
}

// damageCity is a city in a SQLite file, whose entries a test alters behind the engine's back.
type damageCity struct {
	*City
	config engine.Config
	db     *sql.DB
}

// newDamageCity returns a damageCity in which line is appended to every procedure file.
func newDamageCity(t *testing.T, line string) *damageCity {
	path := filepath.Join(t.TempDir(), "city.db")
	s, err := sqlite.Open(t.Context(), sqlite.Config{Path: path, Mode: sqlite.Create, Virtual: true})
	Must(t, err)
	t.Cleanup(func() { _ = s.Close() })

	db, err := sql.Open("sqlite", path+"?_pragma=busy_timeout(5000)")
	Must(t, err)
	t.Cleanup(func() { _ = db.Close() })

	config := engine.Config{Store: s, Calendars: procedures.Calendar, Language: "vi"}
	config.Procedures = func(name string) ([]byte, error) {
		text, err := ProcedureFile(name)
		return append(text, line...), err
	}
	c := &damageCity{City: OpenCity(t, config), config: config, db: db}
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	c.Load(Ward)
	c.Load(Police)
	return c
}

func (c *damageCity) restart() { c.City = OpenCity(c.T, c.config) }

// damage damages an entry, and returns the function that repairs it.
func (c *damageCity) damage(kind, id string, seq int64) (repair func()) {
	key := uuid.MustParse(id)
	Must(c.T, ErrOf(c.db.Exec(`CREATE TABLE kept AS SELECT * FROM journal WHERE case_id = ? AND seq = ?`, key[:], seq)))
	result, err := c.db.Exec(damages[kind], key[:], seq)
	Must(c.T, err)
	if n, _ := result.RowsAffected(); n != 1 {
		c.T.Fatalf("%d entries were damaged", n)
	}

	return func() {
		Must(c.T, ErrOf(c.db.Exec(`INSERT OR REPLACE INTO journal SELECT * FROM kept; DROP TABLE kept`)))
	}
}

// work does the background work, in which only the damaged case may fail.
func (c *damageCity) work() {
	c.T.Helper()
	if err := c.RunOnce(c.T.Context()); err != nil && !errors.Is(err, errs.ErrCorrupt) {
		c.T.Errorf("background work: %v", err)
	}
}

func (c *damageCity) hasAlert() bool {
	alerts, err := admin.Alerts(c.T.Context(), c.Engine)
	Must(c.T, err)
	return slices.ContainsFunc(alerts, func(a adminview.Alert) bool {
		return a.What == "damage" && a.District == "ward" && a.Left < 0
	})
}

// checkQueries checks that every query over the ward succeeds, and that each response reports the cases in want as
// damaged. The sound parameter is an undamaged case, which the lists must contain.
func (c *damageCity) checkQueries(when, sound string, want []view.DamagedCase) {
	c.T.Helper()
	ctx := c.T.Context()
	check := func(what string, got []view.DamagedCase, err error) {
		c.T.Helper()
		if err != nil || !slices.Equal(got, want) {
			c.T.Errorf("%s, %s: damaged %v, want %v; error %v", when, what, got, want, err)
		}
	}

	an := c.AsOfficer("ward", "an")
	for what, query := range map[string]view.Query{
		"list": {Applicants: true, Details: true}, "work": {Mine: "an", Details: true},
	} {
		found, err := an.Cases(ctx, query)
		check(what, found.AsOf.Damaged, err)
		if !slices.ContainsFunc(found.Cases, func(listed view.ListedCase) bool { return listed.ID == sound }) {
			c.T.Errorf("%s, %s: the sound case is missing", when, what)
		}
	}

	all, err := collect(an.AllCases(ctx, view.Query{Limit: 1}))
	if len(all) == 0 || errors.Is(err, errs.ErrCorrupt) != (len(want) > 0) {
		c.T.Errorf("%s, AllCases: %d cases and the error %v; damaged are %v", when, len(all), err, want)
	}

	// A search must not give the number of a damaged case. An may read only her own cases, and would learn the name of
	// that case's applicant.
	found, err := an.Cases(ctx, view.Query{Text: "Trần"})
	isNamed := func(damaged view.DamagedCase) bool { return damaged.Number != "" }
	if err != nil || len(found.Cases) == 0 || slices.ContainsFunc(found.AsOf.Damaged, isNamed) {
		c.T.Errorf("%s, search: %d cases, damaged %v; error %v", when, len(found.Cases), found.AsOf.Damaged, err)
	}

	now, err := c.Engine.Now(ctx)
	Must(c.T, err)
	past, err := c.AsOf(now.Add(-time.Minute)).Cases(ctx, view.Query{})
	check("past list", past.AsOf.Damaged, err)
	logbook, err := an.Slip(ctx, engine.SlipQuery{Kind: view.SlipLogbook, From: April - 31, Until: April})
	check("logbook", logbook.Damaged, err)

	reports := report.For(c.Client)
	overview, err := reports.Overview(ctx, report.OverviewQuery{Rows: true, Findings: true})
	check("overview", overview.Damaged, err)
	for _, from := range []string{"", "2026-03-01"} {
		doc, err := reports.Report(ctx, report.ReportQuery{From: from})
		check("report from "+from, doc.AsOf.Damaged, err)
	}
	log, err := reports.WorkLog(ctx, "an", "2026-03")
	check("work log", log.AsOf.Damaged, err)

	if _, err := c.Feed(ctx, view.FeedID{}, 100); err != nil {
		c.T.Errorf("%s, feed: %v", when, err)
	}
}

func TestADamagedJournalHidesOnlyItsOwnCase(t *testing.T) {
	for kind := range damages {
		for _, isSummarised := range []bool{false, true} {
			for _, isRestarted := range []bool{false, true} {
				if !testenv.Full() && (!isSummarised || !isRestarted) {
					continue // without MOTCUA_TEST_FULL, each damage is tried only once
				}
				name := fmt.Sprintf("%s/summarised=%v/restarted=%v", kind, isSummarised, isRestarted)
				t.Run(name, func(t *testing.T) { testDamagedJournal(t, kind, isSummarised, isRestarted) })
			}
		}
	}
}

func testDamagedJournal(t *testing.T, kind string, isSummarised, isRestarted bool) {
	ctx := t.Context()
	c := newDamageCity(t, "")
	broken := c.Open("")
	sound := c.Open("")
	Must(t, c.Store.Advance(ctx, Monday.Add(time.Hour)))
	if isSummarised {
		Must(t, c.RunOnce(ctx))
	}
	repair := c.damage(kind, broken.Case, 1) // its only entry, so after a deletion the log has no trace of it
	if isRestarted {
		c.restart()
	}

	want := []view.DamagedCase{{District: "ward", Number: broken.Number}}
	c.checkQueries("at once", sound.Case, want)
	police, policeErr := report.For(c.InDistrict("police")).Overview(ctx, report.OverviewQuery{})
	if policeErr != nil || police.Damaged != nil {
		t.Errorf("the overview of the police: damaged %v; error %v", police.Damaged, policeErr)
	}
	c.work()
	c.checkQueries("after background work", sound.Case, want)
	if !c.hasAlert() {
		t.Error("there is no alert")
	}
	for text, want := range map[string][]view.DamagedCase{broken.Number: want, "Trần": {{District: "ward"}}} {
		found, err := c.AsOfficer("ward", "an").Cases(ctx, view.Query{Text: text})
		if err != nil || !slices.Equal(found.AsOf.Damaged, want) {
			t.Errorf("a search for %s: damaged %v, want %v; error %v", text, found.AsOf.Damaged, want, err)
		}
	}

	if _, err := c.Case(ctx, broken.Number); !errors.Is(err, errs.ErrCorrupt) {
		t.Errorf("its page: %v", err)
	}
	if _, err := c.Do(ctx, broken.Case, engine.Command{Event: "pass", Actor: "an"}); !errors.Is(err, errs.ErrCorrupt) {
		t.Errorf("its command: %v", err)
	}
	verdict, err := audit.Replay(ctx, c.Store, audit.Options{})
	Must(t, err)
	if found := Deref(verdict.FirstDiscrepancy); found.Case != broken.Case || found.Seq != 1 {
		t.Errorf("the audit: %+v", found)
	}

	again := PermitOpening("")
	again.At = time.Time{}
	wantSimilar(t, c.Client, again, sound.Number)
	Must(t, ErrOf(c.OpenCase(ctx, again)))
	c.Act(sound.Case, "more", "an")
	c.Load(Replaced(Ward, "units:", PowerCut))
	c.work()

	repair()
	Must(t, c.Advance(ctx, Monday.Add(2*time.Hour)))
	Must(t, c.RunOnce(ctx))
	if c.hasAlert() {
		t.Error("the alert outlasts the repair")
	}
	c.checkQueries("after the repair", broken.Case, nil)
	c.Act(broken.Case, "pass", "an")
	c.CheckAudit()
}

// Nobody need read a case for the alert to fire, even if its lost entry leaves only a gap in the log.
func TestBackgroundWorkDetectsDamagedCaseWithoutReads(t *testing.T) {
	for kind := range damages {
		c := newDamageCity(t, "")
		broken := c.Open("")
		c.Open("")
		c.damage(kind, broken.Case, 1)
		c.restart()

		c.work()
		if !c.hasAlert() {
			t.Errorf("%s: there is no alert", kind)
		}
	}
}

func TestCasesRelatedToDamagedCaseStayUsable(t *testing.T) {
	for _, relative := range []string{"parent", "child", "voided", "follower"} {
		t.Run(relative, func(t *testing.T) {
			ctx := t.Context()
			c := newDamageCity(t, "")
			c.Load(strings.NewReplacer(`"police:hq"]`, "desk]\n  expert: [desk]", "an: [desk]", "an: [desk, expert]",
				"procedures:", "procedures:\n  opinion: {version: 1}").Replace(Ward))

			ids := map[string]string{}
			ids["parent"], ids["child"] = c.Consult(Monday.Add(time.Hour))
			ids["voided"] = c.OpenNow()
			Must(t, ErrOf(c.Do(ctx, ids["voided"], engine.Command{Event: engine.Void, Actor: "an", Input: anyReason})))
			again := PermitOpening("")
			again.At = time.Time{}
			again.Follows = ids["voided"]
			ids["follower"] = mustOpen(c.City, again)
			if follows := c.Row("ward", ids["follower"]).Follows; follows != ids["voided"] {
				t.Fatalf("the follower follows %q", follows)
			}
			numbers := map[string]string{}
			for name, id := range ids {
				numbers[name] = c.CaseOf("ward", id).Number
			}

			c.damage("flipped", ids[relative], 1)
			c.restart()
			c.work()
			an := c.AsOfficer("ward", "an")
			for name, number := range numbers {
				var want error
				if name == relative {
					want = errs.ErrCorrupt
				}
				if _, err := an.Case(ctx, number); !errors.Is(err, want) {
					t.Errorf("the page of the %s: %v, want %v", name, err, want)
				}
			}

			sound := c.OpenNow()
			Must(t, c.Store.Advance(ctx, Monday.Add(2*time.Hour)))
			c.checkQueries("later", sound, []view.DamagedCase{{District: "ward", Number: numbers[relative]}})
			if relative != "child" {
				c.MustDo(ids["child"], "agree", "an", Monday.Add(3*time.Hour))
			} else {
				c.MustDo(ids["parent"], "withdraw", "an", Monday.Add(3*time.Hour))
			}
		})
	}
}

func TestADamagedConfidentialCaseIsNotNamed(t *testing.T) {
	ctx := t.Context()
	c := newDamageCity(t, "confidential: true\n")
	broken := c.Open("")
	sound := c.Open("")
	Must(t, c.Store.Advance(ctx, Monday.Add(time.Hour)))
	c.damage("garbage", broken.Case, 1)

	want := []view.DamagedCase{{District: "ward"}}
	c.checkQueries("at once", sound.Case, want)
	c.work()
	c.checkQueries("after background work", sound.Case, want)

	_, err := c.Case(ctx, broken.Case)
	if !errors.Is(err, errs.ErrCorrupt) || strings.Contains(err.Error(), broken.Number) {
		t.Errorf("its page: %v", err)
	}
}

// lose deletes the rows of a case from some tables.
func (c *damageCity) lose(id string, tables ...string) {
	key := uuid.MustParse(id)
	for _, table := range tables {
		Must(c.T, ErrOf(c.db.Exec(`DELETE FROM `+table+` WHERE case_id = ?`, key[:])))
	}
}

// Only the row has the number, so the case is counted but not named.
func TestCaseWithMissingDatabaseRowIsReportedAsDamagedAndRaisesAlert(t *testing.T) {
	for _, isSummarised := range []bool{false, true} {
		t.Run(fmt.Sprintf("summarised=%v", isSummarised), func(t *testing.T) {
			c := newDamageCity(t, "")
			broken := c.Open("")
			sound := c.Open("")
			Must(t, c.Store.Advance(t.Context(), Monday.Add(time.Hour)))
			if isSummarised {
				Must(t, c.RunOnce(t.Context()))
			}
			c.lose(broken.Case, "cases")
			c.restart()

			want := []view.DamagedCase{{District: "ward"}}
			c.checkQueries("at once", sound.Case, want)
			c.work()
			c.checkQueries("after background work", sound.Case, want)
			if !c.hasAlert() {
				t.Error("there is no alert")
			}
		})
	}
}

func TestCaseWithSummaryButNoRowOrJournalIsReportedAsDamagedAndRaisesAlert(t *testing.T) {
	ctx := t.Context()
	c := newDamageCity(t, "")
	broken := c.Open("")
	c.Open("")
	Must(t, c.RunOnce(ctx))
	c.lose(broken.Case, "journal", "cases")
	c.restart()

	found, err := c.Cases(ctx, view.Query{})
	if err != nil || len(found.Cases) != 1 || !slices.Equal(found.AsOf.Damaged, []view.DamagedCase{{District: "ward"}}) {
		t.Errorf("%d cases, damaged %v; error %v", len(found.Cases), found.AsOf.Damaged, err)
	}
	c.work()
	if !c.hasAlert() {
		t.Error("there is no alert")
	}
}

func TestBatchRefusesOnlyTheDamagedCase(t *testing.T) {
	// Resolving a reference loads the case only if it may be confidential. The damage is then found by the lookup,
	// before the command runs.
	for _, line := range []string{"", "confidential: true\n"} {
		c := newDamageCity(t, line)
		batch := engine.Batch{Command: engine.Command{Event: "pass", Actor: "an"}}
		for range 3 {
			batch.Cases = append(batch.Cases, engine.BatchCase{Ref: c.Open("").Case})
		}
		c.damage("flipped", batch.Cases[1].Ref, 1)
		c.restart()

		results, err := c.DoEach(t.Context(), batch)
		Must(t, err)
		for i, want := range []error{nil, errs.ErrCorrupt, nil} {
			if !errors.Is(results[i].Err, want) {
				t.Errorf("%q, case %d: %v, want %v", line, i, results[i].Err, want)
			}
		}
	}
}

// Each entry of two interleaved cases is damaged in turn, so that the first and the last of the log are among them.
func TestABackupCopiesADamagedCase(t *testing.T) {
	statements := maps.Clone(damages)
	statements["emptied"] = `UPDATE journal SET bytes = x'' WHERE case_id = ?1 AND seq = ?2`
	statements["short hash"] = `UPDATE journal SET hash = x'01' WHERE case_id = ?1 AND seq = ?2`
	statements["cut short"] = `DELETE FROM journal WHERE case_id = ?1 AND seq >= ?2`
	statements["lost row"] = `DELETE FROM cases WHERE case_id = ?1 AND seq >= ?2`

	for kind, statement := range statements {
		for _, i := range testenv.Choose([]int{0, 3}, []int{0, 1, 2, 3}) {
			t.Run(fmt.Sprint(kind, "/position ", i+1), func(t *testing.T) {
				ctx := t.Context()
				c := newDamageCity(t, "")
				cases := []engine.Result{c.Open(""), c.Open("")}
				for _, opened := range cases {
					c.MustDo(opened.Case, "pass", "an", Monday.Add(time.Hour))
				}
				Must(t, c.RunOnce(ctx))
				broken, sound := cases[i%2], cases[1-i%2]
				id := uuid.MustParse(broken.Case)
				Must(t, ErrOf(c.db.Exec(statement, id[:], 1+i/2)))

				to := memory.New(memory.Config{Virtual: true})
				written, err := backup.Write(ctx, c.Engine, to, backup.Options{})
				Must(t, err)
				Must(t, backup.Verify(ctx, to, written))
				want := []view.DamagedCase{{District: "ward", Number: broken.Number}}
				if !slices.Equal(written.Damaged, want) {
					t.Errorf("Write names %v as damaged, want %v", written.Damaged, want)
				}
				c.work()
				if !c.hasAlert() {
					t.Error("there is no alert")
				}

				if kind == "lost row" { // the copy has rebuilt it
					want = nil
					AnotherNode(t, to, nil).CheckAudit()
				}
				wantRestoredDamage(t, to, want)
				if got := AnotherNode(t, to, nil).CaseOf("ward", sound.Case); got.Number != sound.Number || got.State != "sign" {
					t.Errorf("the copy of the sound case is %s in %s, want %s in sign", got.Number, got.State, sound.Number)
				}
			})
		}
	}
}

// A backup stores a placeholder for a lost entry. A checkpoint that covered the placeholder would make the history look
// rewritten once the entry is repaired.
func TestBackupWithLostJournalEntryIsReportedCorruptWhenLogTreesAreRead(t *testing.T) {
	c := newDamageCity(t, "")
	c.damage("deleted", c.Open("").Case, 1)
	to := memory.New(memory.Config{Virtual: true})
	Must(t, ErrOf(backup.Write(t.Context(), c.Engine, to, backup.Options{})))

	ward, err := to.Districts(t.Context(), "ward")
	Must(t, err)
	if _, err := logtree.ReadTrees(t.Context(), to, ward[0]); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("ReadTrees of the copy = %v, want ErrCorrupt", err)
	}
}

// wantRestoredDamage restores a backup into an empty store, which must report the damage that the backup has.
func wantRestoredDamage(t *testing.T, from store.Store, want []view.DamagedCase) {
	t.Helper()
	config := sqlite.Config{Path: filepath.Join(t.TempDir(), "restored.db"), Mode: sqlite.Create, Virtual: true}
	to, err := sqlite.Open(t.Context(), config)
	Must(t, err)
	defer to.Close()
	empty, err := engine.Open(t.Context(), engine.Config{Store: to, Builtins: engine.AllBuiltins(), Language: "vi"})
	Must(t, err)

	restored, _, err := backup.Restore(t.Context(), empty, from, backup.Options{})
	if err != nil || !slices.Equal(restored.Damaged, want) {
		t.Errorf("the restore reports %v, want %v: %v", restored.Damaged, want, err)
	}
}
