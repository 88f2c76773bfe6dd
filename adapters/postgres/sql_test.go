package postgres

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/lib/pq/oid"

	"github.com/motcua/motcua/adapters/internal/sqlstore"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// reference lists the tables that belong to no district.
var reference = []string{"compatibility", "directory", "definition", "catalogue", "clock", "server", "goose_db_version"}

func isReference(statement string) bool {
	return regexp.MustCompile(`\b(from|into|update) (motcua\.)?(` + strings.Join(reference, "|") + `)\b`).MatchString(statement)
}

// statements returns the statements of this store, including the shared ones.
func statements(t *testing.T) map[string]string {
	return storetest.Statements(t, "../../engine/store/value.go", "../internal/sqlstore/sql.go", "sql.go")
}

// migrated is the text of all migrations, without comments.
func migrated(t *testing.T) string {
	t.Helper()
	files, err := fs.Glob(migrations, "migration/*.sql")
	if err != nil || len(files) == 0 {
		t.Fatalf("migration files = %v, %v; want at least one", files, err)
	}
	var all strings.Builder
	for _, name := range files {
		b, err := migrations.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(regexp.MustCompile(`(?m)--.*$`).ReplaceAll(b, nil))
	}
	return all.String()
}

// Date arithmetic belongs in Go, not in SQL. Statements must also name their columns.
func TestSQLHasNoDateArithmeticOrWildcardColumns(t *testing.T) {
	all := statements(t)
	all["the migrations"] = migrated(t)
	all["the functions"] = regexp.MustCompile(`(?m)--.*$`).ReplaceAllString(functions, "")
	delete(all, "sqlFacts") // the clock of the server, as a number
	delete(all, "sqlWorkerFacts")
	for name, s := range all {
		dateArithmetic := regexp.MustCompile(`(?i)\b(date|date_trunc|date_part|extract|to_char|age|` +
			`current_\w+date|localtime\w*|now\(\)|make_interval)\b|::(date|time)\b`)
		if m := dateArithmetic.FindString(s); m != "" {
			t.Errorf("%s: date arithmetic: %s", name, m)
		}
		if regexp.MustCompile(`(?i)(select|\.)\s*\*|returning\s+\*`).MatchString(s) {
			t.Errorf("%s: a star", name)
		}
		singleServer := regexp.MustCompile(`(?i)\b(serial|identity (by|always)|create sequence|` +
			`listen|notify|lock table|create trigger|deferrable|advisory)\b`)
		if singleServer.MatchString(s) {
			t.Errorf("%s: what keeps the schema from growing over many servers", name)
		}
	}
	for _, name := range []string{"the migrations", "the functions"} {
		if n := strings.Count(all[name], "interval '"); n != 1 {
			t.Errorf("%s have %d intervals, want that of the lease only", name, n)
		}
	}
}

func TestEveryStatementIsUsedAndDeclaredInSQLFile(t *testing.T) {
	own, err := filepath.Glob("*.go")
	shared, sharedErr := filepath.Glob("../internal/sqlstore/*.go")
	if err := errors.Join(err, sharedErr); err != nil {
		t.Fatal(err)
	}
	var code strings.Builder
	stray := regexp.MustCompile("(?i)[\"`](select|insert|update|delete|with|create) [a-z(]+ ?[a-z_.]+[ ,(]")
	for _, file := range append(own, shared...) {
		if strings.HasSuffix(file, "_test.go") || filepath.Base(file) == "sql.go" {
			continue
		}
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if m := stray.Find(b); m != nil && !strings.Contains(string(m), "from journal") {
			t.Errorf("%s holds a statement of its own: %s", file, m)
		}
		code.Write(b)
	}
	for name := range statements(t) {
		if !regexp.MustCompile(`\b` + name + `\b`).MatchString(code.String()) {
			t.Errorf("%s is not used", name)
		}
	}
}

func TestEveryReadUsesItsIndex(t *testing.T) {
	s := fresh(t, false)
	enrol(t, s, "d1", "d2")
	var batch []store.Change
	for i := range 600 {
		c := transition([]string{"d1", "d2"}[i%2], uuid.Must(uuid.NewV7()), 0)
		c.Row.Follows = uuid.New()
		c.Row.Wake = c.Row.At.Add(time.Duration(i) * time.Hour)
		c.Row.Number.Series = fmt.Sprint("s", i%20, "-")
		c.Private = []store.PrivateValue{{Seq: 1, Name: "n"}, {Seq: 1, Name: store.HandleName, Value: []byte{byte(i)}}}
		batch = append(batch, c)
	}
	if _, err := s.Commit(ctx, batch); err != nil {
		t.Fatal(err)
	}
	for i, district := range []string{"d1", "d2"} {
		var rows []store.Summary
		for ; i < len(batch); i += 2 {
			r := &batch[i].Row
			rows = append(rows, store.Summary{
				Case:      r.Case,
				Seq:       1,
				Edition:   1,
				RefreshAt: r.Wake,
				Opened:    r.Wake,
				Changed:   r.Wake,
				Received:  r.Wake,
				Procedure: fmt.Sprint("p", i%9),
			})
		}
		if err := s.Summarise(ctx, district, "", 0, 0, rows); err != nil {
			t.Fatal(err)
		}
	}
	if err := pgtest.Exec(address(s), "analyze"); err != nil {
		t.Fatal(err)
	}
	district, id, at := sqlstore.DistrictID("d1"), batch[0].Row.Case, start
	districts, cases := array{elem: oid.T_int8}, array{elem: oid.T_uuid}
	districts.int(district)
	cases.id(id)
	const head = "reader_pkey cases_sweep summary_again item_pkey"
	for name, c := range map[string]struct {
		indexes string
		args    []any
	}{
		"sqlConfigLogPage":    {"register_pkey", []any{district, 0, 5}},
		"sqlRows":             {"cases_pkey", []any{district, cases.bytes()}},
		"sqlCases":            {"cases_pkey", []any{district, id, 5, 1}},
		"sqlSummaryOfMany":    {"summary_pkey", []any{district, cases.bytes()}},
		"sqlNumberedCases":    {"cases_pkey", []any{district, cases.bytes()}},
		"sqlLoad":             {"cases_pkey journal_pkey", []any{district, cases.bytes()}},
		"sqlLoadOne":          {"cases_pkey journal_pkey", []any{district, id}},
		"sqlPrivateOfOne":     {"private_pkey", []any{district, id}},
		"sqlSearchAny":        {"private_found", []any{district, `{h}`, `{i}`, 5}},
		"sqlCaseByNumber":     {"numbers_pkey", []any{district, "s", 5}},
		"sqlFollowers":        {"cases_follows", []any{district, id}},
		"sqlDue":              {"cases_sweep", []any{district, at, id, at.Add(time.Hour), 5}},
		"sqlMixedRows":        {"cases_pkey", []any{districts.bytes(), cases.bytes()}},
		"sqlMixedLoad":        {"cases_pkey journal_pkey", []any{districts.bytes(), cases.bytes()}},
		"sqlAllDistricts":     {head, nil},
		"sqlOneDistrict":      {"district_pkey " + head, []any{district}},
		"sqlSomeDistricts":    {"district_pkey " + head, []any{districts.bytes()}},
		"sqlJournal":          {"journal_pkey", []any{district, id, 0, 5}},
		"sqlLog":              {"journal_position", []any{district, 0, 5}},
		"SQLCommand":          {"journal_command", []any{district, id}},
		"sqlReplays":          {"journal_command", []any{district, cases.bytes()}},
		"sqlPrivate":          {"private_pkey", []any{district, cases.bytes()}},
		"sqlSearch":           {"private_found", []any{district, []byte("h"), []byte("i"), 5}},
		"sqlCasesByNumberEnd": {"numbers_end", []any{district, "0001", "s", 5}},
		"sqlCasesByHandle":    {"private_handle", []any{district, []byte("h"), 5}},
		"sqlSecret":           {"district_pkey", []any{district}},
		"sqlItem":             {"item_pkey", []any{district, "k", "n"}},
		"sqlItems":            {"item_pkey", []any{district, "k"}},
		"sqlCursor":           {"reader_pkey", []any{district, "r"}},
		"SQLSummaries":        {"summary_opened", []any{district, at, id, 5, "o", 0, "u", "", "s", "x", nil, at, at, at, at, at, at, at, at}},
		"sqlSearchSummaries": {"summary_opened", []any{
			district, at, id, 5, "o", 0, "u", "", "s", "x", nil, at, at, at, at, at, at, at, at,
			[]byte("h"), []byte("i"), []byte("h"), []byte("i"), "0001", "s",
		}},
		"sqlAwaitingAnswer": {"summary_asked", []any{district, at}},
		"sqlOutdated":       {"summary_again", []any{district, 1, at, 5}},
		"sqlCount":          {"tally_pkey", []any{districts.bytes(), at, 1, true, false, false, false}},
		"sqlTotals":         {"total_pkey", []any{districts.bytes(), "2026-03", "2026-04"}},
		"sqlRevisions":      {"revision_pkey", []any{districts.bytes(), "2026-03", "2026-04"}},
		"sqlKeysOfNumbers":  {"numbers_pkey", []any{district, 5, "s", 0}},
		"sqlKeysOfPrivate":  {"private_pkey", []any{district, 5, id, 0, "n"}},
	} {
		tx := s.db.MustBegin()
		if _, err := tx.Exec("set local enable_seqscan = off; set local enable_bitmapscan = off"); err != nil {
			t.Fatal(err)
		}
		var plan []string
		if err := tx.Select(&plan, "explain (format json) "+statements(t)[name], c.args...); err != nil {
			t.Fatalf("explaining %s: %v", name, err)
		}
		text := strings.Join(plan, "\n")
		for index := range strings.FieldsSeq(c.indexes) {
			if !json.Valid([]byte(text)) || !strings.Contains(text, `"Index Name": "`+index+`"`) {
				t.Errorf("%s does not use %s:\n%s", name, index, text)
			}
		}
		allowedScans := 0
		if name == "sqlAllDistricts" {
			allowedScans = 1 // of the table district; the others have an index each, as checked above
		}
		sortsNeedlessly := strings.Contains(text, `"Sort"`) && name != "sqlCount" && name != "sqlCasesByNumberEnd"
		if strings.Count(text, `"Seq Scan"`) > allowedScans || sortsNeedlessly ||
			strings.Contains(text, "One-Time Filter") ||
			!regexp.MustCompile(`"Index Cond": "\(*district_id = `).MatchString(text) {
			t.Errorf("plan of %s:\n%s\nwant an index searched by district, and no needless scan, sort or one-time filter", name, text)
		}
		if err := tx.Rollback(); err != nil {
			t.Fatal(err)
		}
	}
}

// scans returns the number of sequential scans of the districts' tables, and the number of rows fetched by index.
func scans(t *testing.T, s *Store) (seq, rows int64) {
	t.Helper()
	const query = `select coalesce(sum(seq_scan), 0), coalesce(sum(idx_tup_fetch), 0) from pg_stat_user_tables
		where schemaname = 'motcua' and relname in ('district', 'register', 'reader', 'cases', 'journal',
			'private', 'summary', 'item', 'tally', 'total', 'revision', 'numbers')`
	if err := s.db.QueryRow(query).Scan(&seq, &rows); err != nil {
		t.Fatal(err)
	}
	return seq, rows
}

// The functions are planned on empty tables, and must not keep scanning them as they grow. Their
// work depends on the batch, not on the size of the tables.
func TestFunctionsNeverReadAWholeTable(t *testing.T) {
	s := fresh(t, false)
	if err := pgtest.Exec(address(s), "vacuum analyze"); err != nil { // so that the planner knows how empty they are
		t.Fatal(err)
	}
	watch := connectTo(t, address(s), false)
	before, _ := scans(t, watch)
	enrol(t, s, "d1", "d2")
	var last []store.Change
	commit := func(n int, expect int64) {
		var batch []store.Change
		for i := range n {
			c := transition([]string{"d1", "d2"}[i%2], uuid.Must(uuid.NewV7()), 0)
			if expect > 0 {
				c = transition(last[i].Row.District, last[i].Row.Case, expect)
			}
			c.Row.Wake = c.Row.At.Add(time.Hour)
			c.Private = []store.PrivateValue{{Seq: expect + 1, Name: "n", Value: []byte("v")}}
			batch = append(batch, c)
		}
		out, err := s.Commit(ctx, batch)
		if err != nil || out[0].Kind != store.Won || out[n-1].Kind != store.Won {
			t.Fatalf("Commit = %v, %v; want Won", out, err)
		}
		last = batch
	}
	for range 4 {
		commit(500, 0)
	}
	for expect := range int64(3) {
		commit(500, expect+1)
	}
	if _, err := s.Commit(ctx, last); err != nil { // replays
		t.Fatal(err)
	}
	if _, err := call[string](ctx, s, sqlMoveSweep, sqlstore.DistrictID("d1"), one(last[0].Row.Case), oneInt(4)); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Erase(ctx, "d1", last[0].Row.Case, 1, math.MaxInt64); err != nil {
		t.Fatal(err)
	}
	if err := s.SetCursor(ctx, "d1", "r", 0, 5); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Lease(ctx, "d1", uuid.New(), time.Hour); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil { // counters are written when a session ends
		t.Fatal(err)
	}
	testenv.WaitUntil(t, "the end of the store's sessions", func() bool {
		var sessions int
		must(t, watch.db.Get(&sessions, `select count(*) from pg_stat_activity
			where datname = current_database() and application_name = 'motcua'`))
		return sessions <= watch.db.Stats().OpenConnections
	})
	after, rows := scans(t, watch)
	if after != before {
		t.Errorf("%d scans of whole tables", after-before)
	}
	var other []string // secondary indexes that a commit was planned over
	if err := watch.db.Select(&other, `select indexrelname from pg_stat_user_indexes where schemaname = 'motcua' and idx_scan > 0
		and indexrelname in ('cases_sweep', 'cases_follows')`); err != nil || len(other) > 0 {
		t.Errorf("cases are looked up over %v (%v)", other, err)
	}
	if perChange := rows / 3500; rows == 0 || perChange > 40 {
		t.Errorf("%d rows read by index for 3500 changes", rows)
	}
}

func one(id uuid.UUID) []byte { a := array{elem: oid.T_uuid}; a.id(id); return a.bytes() }
func oneInt(n int64) []byte   { a := array{elem: oid.T_int8}; a.int(n); return a.bytes() }

// The commit function must see the rows of the transaction whose lock it waited for. It therefore refuses any other
// isolation level.
func TestCommitFunctionRejectsIsolationLevelsAboveReadCommitted(t *testing.T) {
	s := fresh(t, false)
	enrol(t, s, "d1")
	args := commitArgs([]pending{{Change: new(transition("d1", uuid.New(), 0)), district: sqlstore.DistrictID("d1")}})
	for level, wrong := range map[sql.IsolationLevel]bool{sql.LevelReadCommitted: false, sql.LevelRepeatableRead: true, sql.LevelSerializable: true} {
		for statement, args := range map[string][]any{sqlCommit: args, sqlBatch: args[1:]} {
			tx, err := s.db.BeginTxx(ctx, &sql.TxOptions{Isolation: level})
			if err != nil {
				t.Fatal(err)
			}
			if _, err := tx.Exec(statement, args...); (err != nil) != wrong {
				t.Errorf("%v, %.23s: error %v", level, statement, err)
			}
			if err := tx.Rollback(); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestDistrictTablesHaveRowSecurityAndIndexesThatStartWithDistrictID(t *testing.T) {
	s := fresh(t, false)
	var indexes []struct{ Table, Index, First string }
	if err := s.db.Select(&indexes, `select t.relname as table, i.relname as index, a.attname as first
		from pg_index x join pg_class t on t.oid = x.indrelid join pg_class i on i.oid = x.indexrelid
		join pg_attribute a on a.attrelid = t.oid and a.attnum = x.indkey[0]
		where t.relnamespace = 'motcua'::regnamespace`); err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, x := range indexes {
		if isReference("from " + x.Table) {
			continue
		}
		if checked++; x.First != "district_id" {
			t.Errorf("%s on %s leads with %s", x.Index, x.Table, x.First)
		}
	}
	if checked < 11 {
		t.Errorf("only %d indexes looked at", checked)
	}
	var tables []struct {
		Name             string
		Secured, Written bool
	}
	if err := s.db.Select(&tables, `select relname as name, relrowsecurity as secured,
		has_table_privilege(oid, 'insert, update, delete, truncate, references, trigger') or has_any_column_privilege(oid, 'insert, update') as written
		from pg_class where relnamespace = 'motcua'::regnamespace and relkind = 'r'`); err != nil {
		t.Fatal(err)
	}
	if len(tables) != len(districtTables)+len(reference) {
		t.Errorf("%d tables", len(tables))
	}
	for _, x := range tables {
		if x.Written || x.Secured == isReference("from "+x.Name) {
			t.Errorf("%s: written by the application %v, row level security %v", x.Name, x.Written, x.Secured)
		}
	}
	var functions []struct {
		Name                  string
		Definer, Public, Mine bool
	}
	if err := s.db.Select(&functions, `select proname as name, prosecdef as definer, has_function_privilege('pg_monitor', oid, 'execute') as public,
		pg_has_role(proowner, 'usage') as mine from pg_proc where pronamespace = 'motcua'::regnamespace`); err != nil {
		t.Fatal(err)
	}
	if len(functions) < 9 {
		t.Errorf("only %d functions", len(functions))
	}
	for _, f := range functions {
		if !f.Definer || f.Public || f.Mine || !regexp.MustCompile(`^[a-z_]+(_v[1-8])?$`).MatchString(f.Name) {
			t.Errorf("function %s", fmt.Sprintf("%+v", f))
		}
	}
}
