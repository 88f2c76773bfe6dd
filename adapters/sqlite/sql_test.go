package sqlite

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

// reference lists the tables that belong to no district.
var reference = []string{"compatibility", "definition", "clock", "copy", "sqlite_dbpage", "sqlite_schema", "sqlite_sequence"}

// statements returns the statements of this store, including the shared ones, as SQLite gets them.
func statements(t *testing.T) map[string]string {
	all := storetest.Statements(t, "../../engine/store/value.go", "../internal/sqlstore/sql.go", "sql.go")
	all["SQLSummaries"] = summariesStatement(&store.SummaryQuery{})
	for name, s := range all {
		all[name] = fromPostgres.Replace(s)
	}
	return all
}

func isReference(statement string) bool {
	for _, table := range reference {
		if regexp.MustCompile(`\b(from|into|update) ` + table + `\b`).MatchString(statement) {
			return true
		}
	}
	return false
}

var acrossDistricts = []string{
	"sqlAllDistricts", "SQLDirectory", "sqlCursors", "sqlAllItems", "sqlFirstEntries", "sqlIndicatorRecords",
}

func TestEveryStatementFiltersByDistrictFirst(t *testing.T) {
	for name, s := range statements(t) {
		if strings.Contains(s, "*") {
			t.Errorf("%s: a star", name)
		}
		if isReference(s) {
			continue
		}
		into := regexp.MustCompile(`^insert into \w+ \((district_id|name)\b`).MatchString(s)
		by := strings.Contains(s, "where district_id = ?1") || strings.Contains(s, "where district_id in (select value from json_each(?1))")
		named := strings.Contains(s, "from district where name = ?1")
		if !into && !by && !named && !slices.Contains(acrossDistricts, name) && !isStray(name) {
			t.Errorf("%s does not lead with the district: %s", name, s)
		}
	}
}

// Date arithmetic belongs in Go, not in SQL.
func TestSQLHasNoDateArithmetic(t *testing.T) {
	for name, s := range statements(t) {
		if regexp.MustCompile(`\b(date|datetime|strftime|julianday|unixepoch|current_\w+)\b`).MatchString(s) {
			t.Errorf("%s: date arithmetic: %s", name, s)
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
	stray := regexp.MustCompile("(?i)[\"`](select|insert|update|delete|with|create) ")
	for _, file := range append(own, shared...) {
		if strings.HasSuffix(file, "_test.go") || filepath.Base(file) == "sql.go" {
			continue
		}
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if stray.Match(b) {
			t.Errorf("%s holds a statement of its own", file)
		}
		code.Write(b)
	}
	for name := range statements(t) {
		if !regexp.MustCompile(`\b` + name + `\b`).MatchString(code.String()) {
			t.Errorf("%s is not used", name)
		}
	}
}

// isStray reports whether a statement looks for rows of no district.
func isStray(name string) bool { return strings.HasPrefix(name, "sqlStray") }

// scans are the statements that may scan or sort: they read few rows, count a whole district, or use virtual tables.
var scans = map[string]bool{
	"sqlCount":            true,
	"sqlAllDistricts":     true,
	"SQLDirectory":        true,
	"sqlCursors":          true,
	"sqlAllItems":         true,
	"sqlSameVersion":      true,
	"sqlFirstEntries":     true,
	"sqlIndicatorRecords": true,
	"sqlTables":           true,
	"sqlSchema":           true,
	"sqlWrongTally":       true,
	"sqlErasablePages":    true,
	"sqlSetPage":          true,
}

// explain returns the query plan of a statement.
func explain(t *testing.T, s *Store, statement string) (steps []string) {
	t.Helper()
	var args []any
	for i := range 25 {
		if strings.Contains(statement, fmt.Sprintf("?%d", i+1)) {
			args = append(args, nil)
		}
	}
	var plan []struct {
		ID, Parent, Notused int
		Detail              string
	}
	if err := s.readers.Select(&plan, "explain query plan "+statement, args...); err != nil {
		t.Errorf("explaining %s: %v", statement, err)
	}
	for _, step := range plan {
		steps = append(steps, step.Detail)
	}
	return steps
}

func TestEveryStatementUsesAnIndex(t *testing.T) {
	s := create(t, false)
	for name, statement := range statements(t) {
		plan := explain(t, s, statement)
		for _, detail := range plan {
			isScan := strings.HasPrefix(detail, "SCAN") &&
				!strings.HasPrefix(detail, "SCAN json_each") && detail != "SCAN sought"
			bad := !scans[name] && !isStray(name) && (isScan || strings.Contains(detail, "TEMP B-TREE"))
			if strings.HasPrefix(detail, "SEARCH") && !strings.Contains(detail, "(district_id=?") &&
				!strings.Contains(detail, "district USING INDEX") && !strings.Contains(detail, "INTEGER PRIMARY KEY") && !isReference(statement) {
				bad = true
			}
			if bad {
				t.Errorf("plan of %s has %q, want an index searched by district, without a scan or sort", name, detail)
			}
		}
		for table, index := range map[string]string{
			"sqlDue":            "cases_sweep",
			"sqlFollowers":      "cases_follows",
			"sqlFirstEntries":   "journal_position",
			"sqlLog":            "journal_position",
			"sqlAwaitingAnswer": "summary_asked",
			"sqlOutdated":       "summary_again",
			"SQLCommand":        "journal_command",
			"sqlCasesByHandle":  "private_handle",
		} {
			if name == table && !strings.Contains(fmt.Sprint(plan), index) {
				t.Errorf("%s does not use %s: %v", name, index, plan)
			}
		}
	}
}

// The cost of reading a district's head must not grow with its cases. The statement for all districts may scan only the
// table of districts.
func TestDistrictStatusQueriesUseIndexesWithoutScanningCasesOrSorting(t *testing.T) {
	s := create(t, false)
	defer s.Close()

	lookups := []string{
		"r USING PRIMARY KEY (district_id=? AND reader=?)",
		"cases_sweep (district_id=?",
		"summary_again (district_id=?)",
		"(district_id=? AND kind=?)",
	}
	wasteful := regexp.MustCompile(`SCAN [rcsi]\b|TEMP B-TREE`)
	for _, name := range []string{"sqlAllDistricts", "sqlOneDistrict", "sqlSomeDistricts"} {
		plan := strings.Join(explain(t, s, statements(t)[name]), "\n")
		for _, lookup := range lookups {
			if !strings.Contains(plan, lookup) {
				t.Errorf("%s does not search %s:\n%s", name, lookup, plan)
			}
		}
		if wasteful.MatchString(plan) {
			t.Errorf("%s scans or sorts:\n%s", name, plan)
		}
	}
}

func TestLoadCaseQueryLooksUpRowsByDistrictAndCaseID(t *testing.T) {
	s := create(t, false)
	defer s.Close()

	plan := strings.Join(explain(t, s, statements(t)["sqlLoad"]), "\n")
	if n := strings.Count(plan, "(district_id=? AND case_id=?)"); n != 2 {
		t.Errorf("%d lookups by case, want 2:\n%s", n, plan)
	}
}

// The cost of a list depends on its page, its period or the open cases, never on the number of ended cases.
func TestListQueryUsesIndexMatchingItsFilter(t *testing.T) {
	s := create(t, false)
	defer s.Close()
	now := time.Now()
	for name, c := range map[string]struct {
		q    store.SummaryQuery
		plan string
		sort bool
	}{
		"all": {store.SummaryQuery{}, "summary_opened (district_id=? AND (opened_at,case_id)>(?,?)", false},
		"the latest": {
			store.SummaryQuery{Order: store.ByChange, Descending: true},
			"summary_changed (district_id=? AND changed_at>? AND (changed_at,case_id)<(?,?)",
			false,
		},
		"of a period": {
			store.SummaryQuery{Changed: store.TimeRange{From: now}},
			"summary_changed (district_id=? AND changed_at>? AND changed_at<?)",
			true,
		},
		"of a period, a later page": {
			store.SummaryQuery{Changed: store.TimeRange{From: now}, After: &store.PageKey{At: now}},
			"summary_opened (district_id=? AND (opened_at,case_id)>(?,?)",
			false,
		},
		"of a procedure":       {store.SummaryQuery{Procedure: "p"}, "summary_procedure (district_id=? AND procedure=?", false},
		"open":                 {store.SummaryQuery{Status: store.Open}, "summary_late (district_id=?)", true},
		"open, by due":         {store.SummaryQuery{Status: store.Open, Order: store.ByDue}, "summary_due (district_id=? AND (due_at,case_id)>(?,?)", false},
		"ended, by due":        {store.SummaryQuery{Status: store.Ended, Order: store.ByDue}, "sqlite_autoindex_summary_1 (district_id=?)", false},
		"somebody's":           {store.SummaryQuery{Officer: "o"}, "summary_late (district_id=?)", true},
		"of a unit, late":      {store.SummaryQuery{Unit: "u", Late: now, Order: store.ByDue}, "summary_due (district_id=?", false},
		"due within some days": {store.SummaryQuery{Due: store.TimeRange{From: now}}, "summary_late (district_id=?)", true},
	} {
		c.q.District, c.q.Limit = "d", 50
		clear(s.prepared)
		if _, err := s.Summaries(t.Context(), c.q); err != nil {
			t.Fatalf("Summaries (%s): %v", name, err)
		}
		for statement := range s.prepared {
			got := strings.Join(explain(t, s, fromPostgres.Replace(statement.text)), "; ")
			if !strings.Contains(got, c.plan) || strings.Contains(got, "ORDER BY") != c.sort {
				t.Errorf("plan of the list %q = %q; want %q in it, sorting: %t", name, got, c.plan, c.sort)
			}
		}
	}
}

func TestEveryKeyAndIndexLeadsWithTheDistrict(t *testing.T) {
	s := create(t, false)
	defer s.Close()
	var tables []string
	if err := s.readers.Select(&tables, sqlTables); err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, table := range tables {
		if isReference("from " + table) {
			continue
		}
		var schema string
		if err := s.readers.Get(&schema, "select sql from sqlite_schema where name = ?", table); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(schema, "STRICT") {
			t.Errorf("%s is not STRICT", table)
		}
		var indexes []string
		if err := s.readers.Select(&indexes, "select name from pragma_index_list(?)", table); err != nil {
			t.Fatal(err)
		}
		for _, index := range indexes {
			var first string
			if err := s.readers.Get(&first, "select name from pragma_index_info(?) where seqno = 0", index); err != nil {
				t.Fatal(err)
			}
			// this index finds a district's ID by its name
			if first != "district_id" && (table != "district" || first != "name") {
				t.Errorf("%s on %s leads with %s", index, table, first)
			}
			checked++
		}
	}
	if checked < 12 {
		t.Errorf("only %d indexes looked at", checked)
	}
}
