package sim

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// soundAudit is the invariant that the audit accepts honest work and detects tampering. An honest run passes the audit
// against the witness's checkpoints, once the auditor has accepted the restores. After any one stored cell is changed,
// either the audit fails, or no figure, list or history changes. Only what the auditor's guide lists as not proved is
// exempt.
type soundAudit struct{}

func (*soundAudit) afterStep(*world) {}

func (*soundAudit) atEnd(w *world) {
	if w.takeCheckpoints(w.step()); len(w.cases) == 0 {
		return // an audit of an empty database does not pass
	}
	attachments, err := newApp(w.database()).Attachments(w.database())
	w.check(err)
	verdict, err := audit.Replay(w.ctx, w.store, audit.Options{
		Attachments: attachments,
		Checkpoints: w.witness,
		Calendars:   procedures.Calendar,
	})
	w.check(err)
	if len(verdict.Losses) > 0 && verdict.OK {
		w.fail("the audit passes although sealed entries are lost")
	}
	var accepted []string
	for _, loss := range verdict.Losses {
		accepted = append(accepted, loss.Code)
	}
	if verdict, _ = verdict.Accept(accepted...); verdict.FirstDiscrepancy != nil {
		w.fail("the audit fails at the check "+string(verdict.FirstDiscrepancy.Check)+": %s", verdict.FirstDiscrepancy.English)
	}
	if verdict.MissingAttachments > 0 && w.restored < 0 {
		w.fail("an attachment is missing: %s", verdict.FirstMissingAttachment.English)
	}
	if w.forgery != nil {
		w.forgery.run(w, accepted)
	}
}

// forgery changes stored cells in a copy of a run's database, one at a time.
type forgery struct {
	// cells is how many to change.
	cells int
	// backupTo is the address of an empty database, or "" for a copy of the live file.
	backupTo string
	// changed counts the changes of each TABLE.COLUMN. The columns with the fewest come first.
	changed map[string]int
}

// unproved returns the columns and the kinds of items that hold what is shown but not proved.
var unproved = sync.OnceValue(func() (names []string) {
	for _, m := range searchSource(`(?m)^([a-z].*) \| `, "engine/internal/replay/stored.txt") {
		names = append(names, strings.Fields(m[1])...)
	}
	return names
})

func (f *forgery) run(w *world, accepted []string) {
	address, db := f.copyDatabase(w)
	defer db.Close()
	seed := fnv.New64a()
	fmt.Fprint(seed, w.steps)
	d := dice{rand.New(rand.NewPCG(seed.Sum64(), 0))}
	auditCopy := func() error {
		st, err := newApp(address).OpenStore(w.ctx, address, cli.ReadOnly, false)
		if err != nil {
			return err
		}
		defer st.Close()
		verdict, err := audit.Replay(w.ctx, st, audit.Options{Checkpoints: w.witness, Calendars: procedures.Calendar})
		if verdict, _ = verdict.Accept(accepted...); err != nil || verdict.OK {
			return err
		}
		return fmt.Errorf("first discrepancy %+v, losses %+v", verdict.FirstDiscrepancy, verdict.Losses)
	}
	if err := auditCopy(); err != nil { // otherwise every change would seem to be caught
		w.fail("the audit fails on an unchanged copy: %v", err)
	}
	var honest map[string]string
	columns := db.columns(w)
	for done := 0; done < f.cells && len(columns) > 0; {
		d.Shuffle(len(columns), func(i, j int) { columns[i], columns[j] = columns[j], columns[i] })
		column := slices.MinFunc(columns, func(a, b string) int { return f.changed[a] - f.changed[b] })
		c, ok := db.change(w, d, column)
		if !ok {
			columns = slices.DeleteFunc(columns, func(name string) bool { return name == column })
			continue
		}
		done, f.changed[column] = done+1, f.changed[column]+1
		var shown map[string]string
		if !c.isUnproved && auditCopy() == nil {
			shown = w.everythingShown(address)
		}
		if c.undo(); shown != nil && honest == nil {
			honest = w.everythingShown(address)
		}
		// Law 5 lets an overview of several districts count an open case as of its stored summary. Changing these
		// columns can make the overview recompute the case instead, so that overview is exempt. Its counts of cases,
		// and the overview of each single district, must still stay the same.
		isCursor := strings.HasPrefix(column, "reader.")
		if isCursor || column == "summary.edition" || column == "summary.again_at" {
			delete(shown, "the overview")
		}
		for _, what := range sortedKeys(shown) {
			if got, want := shown[what], honest[what]; got != want {
				from := 0
				for from < min(len(got), len(want)) && got[from] == want[from] {
					from++
				}
				from = max(0, from-80)
				w.fail("the audit passes after a change of "+column+" (%s), but %s shows\n%.200s\ninstead of\n%.200s", c.text, what, got[from:], want[from:])
			}
		}
	}
}

// everythingShown returns the figures, lists and histories of a database, or the errors in their place.
func (w *world) everythingShown(address string) map[string]string {
	st, err := newApp(address).OpenStore(w.ctx, address, cli.ReadOnly, false)
	w.check(err)
	defer st.Close()
	eng, err := engine.Open(w.ctx, engine.Config{
		Store:     st,
		Calendars: procedures.Calendar,
		Builtins:  engine.AllBuiltins(),
		Language:  "vi",
	})
	if err != nil {
		return map[string]string{"the overview": err.Error()}
	}
	shown := map[string]string{}
	show := func(what string) func(any, error) {
		return func(doc any, err error) {
			text, _ := json.Marshal(doc) // the API encodes the same responses
			shown[what] = fmt.Sprint(err, string(text))
		}
	}
	overview, err := report.For(eng.Operator()).Overview(w.ctx, report.OverviewQuery{})
	show("the overview")(overview, err)
	show("the cases in the overview")(overview.Districts, err)
	show("the metrics")(report.Totals(w.ctx, eng))
	for _, district := range sortedKeys(w.districts) {
		client := eng.Operator().InDistrict(district)
		show("the overview of " + district)(report.For(client).Overview(w.ctx, report.OverviewQuery{}))
		show("the report of " + district)(report.For(client).Report(w.ctx, report.ReportQuery{}))
		show("the history of " + district)(admin.For(client).DistrictHistory(w.ctx))
		for _, q := range []view.Query{
			{},
			{Open: true},
			{AnyOverdue: true},
			{Looping: true},
			{Report: view.ReportFilter{MissedIn: "2026"}},
			{Procedure: "permit"},
			{Text: "0001"},
		} {
			show(fmt.Sprintf("the list %+v of %s", q, district))(client.Cases(w.ctx, q))
		}
	}
	for label, c := range w.cases {
		client := eng.Operator().InDistrict(w.answersFor(c.District).District)
		show("the case " + label)(client.Case(w.ctx, c.Number))
		values, _ := json.Marshal(c)
		if marker := markerPattern.Find(values); marker != nil {
			show("the search for " + label)(client.Cases(w.ctx, view.Query{Text: string(marker)}))
		}
	}
	return shown
}

// tables is the operator's direct connection to a database.
type tables struct {
	*sql.DB
	schema string
}

func (f *forgery) copyDatabase(w *world) (address string, db tables) {
	open := func(driver, address string) *sql.DB {
		db, err := sql.Open(driver, address)
		w.check(err)
		return db
	}
	switch address = f.backupTo; {
	case address == "":
		address = filepath.Join(w.folder, "forged.db")
		live := open("sqlite", w.database())
		_, err := live.Exec("vacuum into $1", address)
		w.check(cmp.Or(err, live.Close()))
	case strings.HasSuffix(address, ".db"):
		_, err := newApp(w.database()).Backup(w.ctx, w.engine, address, backup.Options{})
		w.check(err)
	default:
		to, err := newApp(address).OpenStore(w.ctx, address, cli.Create, true)
		w.check(err)
		_, err = backup.Write(w.ctx, w.engine, to, backup.Options{})
		w.check(err)
		err = to.(store.Server).OnReconnect(w.ctx, func(context.Context, store.Store, store.Rewind) error { return nil }) // it records the server
		w.check(cmp.Or(err, to.Close()))
		return address, tables{open("postgres", address), "motcua."}
	}
	return address, tables{open("sqlite", address), ""}
}

// query returns the columns of a result, and its rows.
func (db tables) query(w *world, statement string) (columns []*sql.ColumnType, all [][]any) {
	rows, err := db.Query(statement)
	w.check(err)
	defer rows.Close()
	columns, err = rows.ColumnTypes()
	w.check(err)
	for rows.Next() {
		row, targets := make([]any, len(columns)), make([]any, len(columns))
		for i := range row {
			targets[i] = &row[i]
		}
		w.check(rows.Scan(targets...))
		for i, v := range row {
			if text, isBytes := v.([]byte); isBytes && columns[i].DatabaseTypeName() == "UUID" {
				row[i] = string(text)
			} else if isBytes && text == nil {
				row[i] = []byte{}
			}
		}
		all = append(all, row)
	}
	w.check(rows.Err())
	return columns, all
}

// columns returns TABLE.COLUMN for every column of every table of motcua. The embedding program's own table is left out.
func (db tables) columns(w *world) (names []string) {
	statement := `select t.name || '.' || c.name from sqlite_schema t, pragma_table_info(t.name) c
		where t.type = 'table' and t.name not like 'sqlite%' order by 1`
	if db.schema != "" {
		statement = `select table_name || '.' || column_name from information_schema.columns where table_schema = 'motcua' order by 1`
	}
	_, rows := db.query(w, statement)
	for _, row := range rows {
		if name := fmt.Sprintf("%s", row[0]); !strings.HasPrefix(name, "program_row.") {
			names = append(names, name)
		}
	}
	return names
}

// cellChange is a change of one cell.
type cellChange struct {
	text       string
	isUnproved bool
	undo       func()
}

// change gives a random cell of a column another value. It reports false if the table is empty, or its constraints refuse all
// that it tries.
func (db tables) change(w *world, d dice, name string) (c cellChange, ok bool) {
	table, column, _ := strings.Cut(name, ".")
	columns, rows := db.query(w, "select * from "+db.schema+table)
	index := func(name string) int {
		return slices.IndexFunc(columns, func(c *sql.ColumnType) bool { return c.Name() == name })
	}
	at := index(column)
	set := func(row []any, value any) error {
		var where []string
		for i, c := range columns {
			isIgnored := c.Name() == "tstamp" // SQLite's driver does not write it as it was stored
			where = append(where, fmt.Sprintf("(%s is not distinct from $%d or %t)", c.Name(), i+1, isIgnored))
		}
		result, err := db.Exec(fmt.Sprintf("update %s%s set %s = $%d where %s", db.schema, table, column, len(row)+1, strings.Join(where, " and ")),
			append(slices.Clone(row), value)...)
		if err == nil {
			if n, _ := result.RowsAffected(); n != 1 {
				w.fail("a change of %s reaches %d rows", name, n)
			}
		}
		return err
	}
	kindOf := func(item []any) string { return fmt.Sprintf("%s", item[index("kind")]) }
	for try := 0; try < 20 && len(rows) > 0; try++ {
		row := pick(d, rows...)
		value := otherValue(d, row[at], pick(d, rows...)[at], columns[at].DatabaseTypeName())
		if fmt.Sprint(value) == fmt.Sprint(row[at]) || set(row, value) != nil {
			continue
		}
		c.text, c.isUnproved = fmt.Sprintf("%.60q to %.60q", fmt.Sprint(row[at]), fmt.Sprint(value)), slices.Contains(unproved(), name)
		changed := slices.Clone(row)
		changed[at] = value
		if table == "item" {
			before, after := kindOf(row), kindOf(changed)
			c.text = "an item of the kind " + before + ", " + c.text
			c.isUnproved = slices.Contains(unproved(), "kind:"+before) || slices.Contains(unproved(), "kind:"+after)
		}
		c.undo = func() { w.check(set(changed, row[at])) }
		return c, true
	}
	return c, false
}

var digit = regexp.MustCompile(`\d`)

// otherValue returns a value for a cell: that of another row, none, an empty one, or one that is slightly different.
func otherValue(d dice, value, another any, columnType string) any {
	switch d.IntN(6) {
	case 0, 1:
		return another
	case 2:
		return nil
	}
	if value == nil {
		value = map[string]any{
			"INTEGER":     begin.UnixMicro(),
			"TIMESTAMPTZ": begin,
			"BLOB":        make([]byte, 16),
			"UUID":        "019aaaaa-0000-7000-8000-00000000abcd",
		}[columnType]
	}
	switch v := value.(type) {
	case bool:
		return !v
	case int64:
		return pick(d, 0, v-1, v+1, v-24*time.Hour.Microseconds(), v+24*time.Hour.Microseconds())
	case time.Time:
		return v.Add(pick(d, -time.Microsecond, time.Microsecond, -24*time.Hour, 24*time.Hour))
	case string:
		return pick(d, "", v+"x", digit.ReplaceAllString(v, strconv.Itoa(d.IntN(10))))
	case []byte:
		if len(v) == 0 || d.oneIn(4) {
			return pick(d, []byte{}, append(slices.Clone(v), 'x'))
		}
		v = slices.Clone(v)
		v[d.IntN(len(v))] ^= 1 << d.IntN(8)
		return v
	}
	return another
}

// TestAuditDetectsChangedCellsInEveryDatabaseColumn changes as many cells as MOTCUA_CELLS says, evenly from all columns. The runs take turns with a live
// SQLite file, a backup, and PostgreSQL.
func TestAuditDetectsChangedCellsInEveryDatabaseColumn(t *testing.T) {
	total, err := strconv.Atoi(os.Getenv("MOTCUA_CELLS"))
	if err != nil {
		t.Skip("MOTCUA_CELLS is not set; ./test.sh checkpoints sets it")
	}
	const cellsPerRun = 125 // more than a database has columns
	changed := map[string]int{}
	count := func() (n int) {
		for _, times := range changed {
			n += times
		}
		return n
	}
	first, _ := strconv.ParseUint(seedSetting, 10, 64)
	for seed := max(1, first); count() < total && !t.Failed(); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			f := &forgery{cells: min(cellsPerRun, total-count()), changed: map[string]int{}}
			if seed%3 == 2 {
				f.backupTo = filepath.Join(t.TempDir(), "backup.db")
			} else if seed%3 == 0 {
				f.backupTo = pgtest.Start(t)
			}
			_, found := simulateWith(t, seed, []string{"audit"}, func(w *world) { w.forgery = f })
			for _, v := range found {
				t.Errorf("invariant %s is violated: %s", v.invariant, v.message)
			}
			for column, n := range f.changed {
				changed[column] += n
			}
		})
	}
	t.Logf("%d cells of %d columns were changed", count(), len(changed))
	for _, m := range searchSource(`(?m)^([a-z_]+): (.*)`, "engine/internal/replay/stored.txt") {
		for column := range strings.FieldsSeq(m[2]) {
			// Only Citus fills the directory, and a constraint allows the column "one" no other value.
			if name := m[1] + "." + column; changed[name] == 0 && total >= 3*cellsPerRun && m[1] != "kind" && m[1] != "directory" && column != "one" {
				t.Errorf("no cell of %s was changed", name)
			}
		}
	}
}
