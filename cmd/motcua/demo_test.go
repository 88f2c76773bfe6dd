package main

import (
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/auditview"
)

// small are the arguments of a quick demo.
var small = []string{"demo", "--weeks", "1", "--districts", "2"}

func runDemo(t *testing.T, more ...string) string {
	t.Helper()
	status, out, errs := run("", append(small, more...)...)
	if status != 0 || strings.Contains(errs, "motcua: ") {
		t.Fatalf("exit %d: %s", status, errs)
	}
	return out
}

// A seed gives the same text, byte for byte, whether or not the city is saved, and in whichever database.
func TestDemoOutputIsDeterministicForSeed(t *testing.T) {
	testenv.NeedFull(t)

	first := runDemo(t, "--seed", "7")
	t.Run("sqlite", func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "my city.db")
		status, again, errs := run("", append(small, "--seed", "7", "--db", file)...)
		if status != 0 || again != first {
			t.Errorf("exit %d; the same seed printed\n%s\nand\n%s", status, first, again)
		}
		if want := "\nLàm tiếp:\n  motcua case list --any-overdue --db '" + file + "'\n"; !strings.Contains(errs, want) {
			t.Errorf("nothing says %q:\n%s", want, errs)
		}
	})
	t.Run("postgres", func(t *testing.T) {
		url := pgtest.Start(t)
		t.Chdir(t.TempDir()) // for the folder of attachments
		if again := runDemo(t, "--seed", "7", "--db", url); again != first {
			t.Errorf("on SQLite\n%s\non PostgreSQL\n%s", first, again)
		}
		if status, out, errs := run("", "audit", "replay", "--db", url); status != 0 {
			t.Errorf("audit: exit %d: %s%s", status, out, errs)
		}
		if status, _, errs := run("", append(small, "--db", url)...); status != 2 || !strings.Contains(errs, "đã có dữ liệu") {
			t.Errorf("over an earlier city: exit %d: %s", status, errs)
		}
	})
	if other := runDemo(t, "--seed", "8"); first == other {
		t.Error("another seed printed the same")
	}
	for _, want := range []string{
		"Thành phố mẫu: 3 địa phương, 1 tuần, từ 30/11/2026 đến 04/12/2026, mã khởi tạo 7.\n",
		"Ai đang giữ:", "Thời gian mất ở đâu:", "Phường Hoàn Kiếm",
	} {
		if !strings.Contains(first, want) {
			t.Errorf("nothing says %q:\n%s", want, first)
		}
	}
}

// The city has a clock of its own, so the demo tells the same story today and in 200 days.
func TestDemoOutputStartsWithSameRepeatedlyReturnedCaseOnAnyDate(t *testing.T) {
	testenv.NeedFull(t)
	_, out, errs := run("", "demo", "--lang", "en")
	if !strings.HasPrefix(out, "Trần Thị Mai’s application was sent back 3 times and is overdue.\n") || strings.Count(out, "\n") > 30 {
		t.Errorf("want the story first, and at most 30 lines:\n%s%s", out, errs)
	}
	for _, want := range []string{
		"Current assignee: Trần Văn Sang",
		"Where the time was lost: Lê Mạnh Cường (Leaders of the Committee)",
		"Overdue by 9 h",
		"so the case is only 9 h late.",
	} {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("nothing says %q:\n%s", want, out)
		}
	}
	t.Setenv(envClockShift, "4800h")
	if _, later, _ := run("", "demo", "--lang", "en"); later != out {
		t.Errorf("in 200 days it prints:\n%s", later)
	}
}

// The summary in the terminal has the same rows as the served overview. The overview's charts show a city that was
// about equally busy in all weeks.
func TestDemoCommandPrintsSameDistrictRowsAsOverviewOfDemoServer(t *testing.T) {
	testenv.NeedFull(t)
	st := memory.New(memory.Config{Virtual: true})
	log := slog.New(slog.DiscardHandler)
	eng, stop, err := server.StartDemo(t.Context(), st, &memory.Attachments{}, "en", "", &server.DemoClock{}, log, func(int) {})
	must(t, err)
	defer stop()
	served, err := report.For(eng.Operator().InLanguage("en")).Overview(t.Context(), report.OverviewQuery{})
	must(t, err)

	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	overview := render.Text(served, "en")
	_, out, errs := run("", "demo", "--lang", "en")
	_, table, _ := strings.Cut(out, "Last 4 weeks")
	if strings.Count(table, "\n") <= city.DemoSize() {
		t.Fatalf("want a row for each district:\n%s%s", out, errs)
	}
	for row := range strings.Lines(table) {
		if !strings.Contains(words(overview), words(row)) {
			t.Errorf("the served overview lacks %q:\n%s", row, overview)
		}
	}

	var received []int
	for _, week := range served.Weeks {
		received = append(received, week.Received)
	}
	// A holiday shortens one week, and the last is not over.
	if len(received) != 13 || slices.Max(received) > 2*slices.Min(received) {
		t.Errorf("the weeks received %v, want 13 of which none has twice as many as another", received)
	}
}

// The next steps go to standard error, so that the summary does not depend on where the city is kept.
func TestDemoCommandPrintsEnglishSummaryToStdoutAndSuggestedCommandsToStderr(t *testing.T) {
	status, out, errs := run("", append(small, "--lang", "en")...)
	for _, want := range []string{"A sample city: 3 districts", "Current assignee:", "Overdue now", "In a loop"} {
		if status != 0 || !strings.Contains(out, want) {
			t.Errorf("exit %d; nothing says %q", status, want)
		}
	}
	const last = "\n  motcua demo --weeks 2 --db city.db\n"
	if !strings.HasSuffix(errs, last) || !strings.Contains(errs, "serve --demo") || strings.Contains(out, last) {
		t.Errorf("want only standard error to suggest serve --demo, and to end with %q:\n%s", last, errs)
	}
}

func TestSavedDemoSuggestsTheTransferredCase(t *testing.T) {
	testenv.NeedFull(t)
	_, _, errs := run("", "demo", "--lang", "en", "--weeks", "2", "--db", filepath.Join(t.TempDir(), "city.db"))
	if !strings.Contains(errs, "# A citizen sent from ward to ward") {
		t.Errorf("want the transferred case among the next steps:\n%s", errs)
	}
}

// Simulating a city takes seconds, so the tests that only read one share it.
func TestDemoDatabaseIsValidAndSupportsReportsAndExports(t *testing.T) {
	testenv.NeedFull(t)
	db := filepath.Join(t.TempDir(), "city.db")
	var doc render.Demo
	must(t, json.Unmarshal([]byte(runDemo(t, "--json", "--seed", "1", "--weeks", "3", "--db", db)), &doc))
	t.Run("database is sound", func(t *testing.T) { testDatabaseIsSound(t, db, &doc) })
	t.Run("only the pilot is an exception, once the storm can move no case", func(t *testing.T) {
		const want = `1 exception; 2 of 3 wards follow the standard exactly.
  Division of a parcel of land, version 1: Xuan Huong ward
`
		if _, out, errs := run("", "catalogue", "coverage", "--lang", "en", "--db", db); out != want {
			t.Errorf("the coverage is:\n%s%s", out, errs)
		}
	})
	t.Run("report", func(t *testing.T) { testReport(t, db) })
	t.Run("export round trip", func(t *testing.T) { testExportRoundTrip(t, db) })
	t.Run("export keys are defined", func(t *testing.T) { testExportKeysAreDefined(t, db) })
}

// The database agrees with the demo's summary and passes an audit. A second demo does not touch it.
func testDatabaseIsSound(t *testing.T, db string, doc *render.Demo) {
	sum := doc.Cases
	for _, d := range doc.Districts {
		sum -= d.Cases
	}
	if doc.Cases == 0 || sum != 0 || doc.Story == nil || doc.DB == nil || *doc.DB != db {
		t.Errorf("%d cases, %d more than in the districts, story %v", doc.Cases, sum, doc.Story)
	}
	if all := doc.Total(); *all.Working+*all.Waiting+*all.Suspended != all.Open || *doc.Children == 0 || len(doc.AnyOverdue) != all.AnyOverdue {
		t.Errorf("%d children, %d listed as overdue, %+v", *doc.Children, len(doc.AnyOverdue), all)
	}
	if len(doc.AnyOverdue) == 0 {
		t.Error("nothing is overdue")
	}
	for _, l := range doc.AnyOverdue {
		if l.Assignee == nil || l.Duty == nil || !l.AnyOverdue || l.LateMinutes < 0 || !l.PassedAt.Before(doc.Until) || l.Limit == "" {
			t.Errorf("overdue: %+v", l)
		}
	}
	status, out, errs := run("", "audit", "replay", "--json", "--db", db)
	var verdict struct {
		OK       bool
		Entries  int
		Figures  []auditview.AuditFigures
		Findings []auditview.AuditFinding
	}
	if err := json.Unmarshal([]byte(out), &verdict); err != nil {
		t.Fatalf("decoding the output of audit replay: %v\n%s", err, errs)
	}
	applications := 0
	for _, figures := range verdict.Figures {
		applications += int(figures.Cases)
	}
	if status != 0 || !verdict.OK || applications != doc.Cases || verdict.Entries != doc.Entries {
		t.Errorf("audit: exit %d, %+v, told %d and %d", status, verdict, doc.Cases, doc.Entries)
	}
	for _, f := range verdict.Findings {
		if f.Check == auditview.CheckAttachments {
			t.Errorf("audit replay found %q, want no finding about attachments", f.Message.EN)
		}
	}
	_, out, _ = run("", "case", "list", "--any-overdue", "--json", "--db", db)
	var listed struct{ Cases []view.Case }
	if err := json.Unmarshal([]byte(out), &listed); err != nil || len(listed.Cases) != len(doc.AnyOverdue) {
		t.Errorf("case list tells of %d overdue, the demo of %d (%v)", len(listed.Cases), len(doc.AnyOverdue), err)
	}
	before, err := os.ReadFile(db)
	must(t, err)
	if status, _, errs := run("", "demo", "--db", db); status != cli.StatusBadInput || !strings.Contains(errs, "không ghi đè") {
		t.Errorf("again: exit %d, %s", status, errs)
	}
	if after, err := os.ReadFile(db); err != nil || string(after) != string(before) {
		t.Errorf("the database was touched (%v)", err)
	}
}

func TestDemoMakesAsManyDistrictsAsAsked(t *testing.T) {
	files, err := city.DemoDistricts(10)
	must(t, err)
	var names []string
	for _, f := range files {
		names = append(names, f.Name)
		if !strings.Contains(string(f.Text), "\ndistrict: "+strings.TrimSuffix(f.Name, ".yaml")+"\n") {
			t.Errorf("%s is called otherwise inside", f.Name)
		}
	}
	const want = "thanh-pho.yaml phuong-hoan-kiem.yaml phuong-xuan-huong.yaml xa-dong-anh.yaml phuong-hoan-kiem-2.yaml phuong-xuan-huong-2.yaml " +
		"xa-song-xanh.yaml xa-doi-che.yaml xa-ben-do.yaml xa-dong-lua.yaml xa-nui-may.yaml van-phong-dat-dai.yaml"
	if got := strings.Join(names, " "); got != want {
		t.Errorf("districts: %s", got)
	}

	testenv.NeedFull(t)
	_, out, _ := run("", "demo", "--districts", "9", "--weeks", "1")
	if !strings.Contains(out, "  Phường Hoàn Kiếm 2 ") {
		t.Errorf("no cases in the last district:\n%s", out)
	}
}

func TestDemoRejectsInvalidArguments(t *testing.T) {
	for _, args := range [][]string{{"--districts", "0"}, {"--districts", "201"}, {"--weeks", "0"}, {"--weeks", "53"}, {"--seed", "-1"}, {"extra"}} {
		if status, out, errs := run("", append([]string{"demo"}, args...)...); status != cli.StatusBadInput || out != "" || errs == "" {
			t.Errorf("%v: exit %d, %q, %q", args, status, out, errs)
		}
	}
}
