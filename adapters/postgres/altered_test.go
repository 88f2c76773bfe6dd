package postgres_test

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view/auditview"
	"github.com/motcua/motcua/procedures"
)

const ward = "phuong-nho"

// small is a minimal district, because each audit compiles all its procedures.
const small = `
language: 1
district: phuong-nho
calendar: vietnam
units:
  trung-tam: {title: Trung tâm | Centre, head: diep, officers: {diep: [one_stop], em: [one_stop]}}
  lanh-dao: {title: Lãnh đạo | Leaders, head: anh, officers: {anh: [signer]}}
  van-thu: {title: Văn thư | Registry, head: kim, officers: {kim: [clerk]}}
roles: {one_stop: [trung-tam], signer: [lanh-dao], clerk: [van-thu]}
procedures: {certified-copy: {}, certified-signature: {}}
`

// unchecked lists, by table, the columns in which an audit cannot detect a change, because a store could have written
// the new value. Altering them must not make the audit fail.
var unchecked = map[string]string{
	"summary":  "edition again_at",              // they only say when to renew a row
	"revision": "number",                        // it only tells a node when to read totals again
	"reader":   "reader",                        // others keep it
	"district": "fence lease_owner lease_until", // who works on the district
}

// lost lists the tables from which a row may be deleted without the audit noticing.
var lost = map[string]bool{"reader": true}

// archive is a database with one fully populated district, a store that audits it, and a direct
// connection.
type archive struct {
	*testing.T
	address string
	db      *sql.DB
	store   *postgres.Store
	tables  []string // the tables with a district column, except the items, which are not hashed
}

func newArchive(t *testing.T) *archive {
	t.Helper()
	a := &archive{T: t, address: pgtest.Start(t)}
	ctx := t.Context()
	s, err := postgres.Open(ctx, postgres.Config{URL: a.address, Mode: postgres.Create, Virtual: true})
	a.must(err)
	defer s.Close()
	e, err := engine.Open(ctx, engine.Config{
		Store:          s,
		DiscardUploads: true,
		Procedures:     procedures.Load,
		Calendars:      procedures.Calendar,
		Builtins:       engine.AllBuiltins(),
		Language:       "vi",
	})
	a.must(err)
	client := e.Operator().InDistrict(ward)
	files := []source.File{{Name: ward + ".yaml", Text: []byte(small)}}
	_, err = admin.For(client).LoadDistricts(ctx, files, admin.LoadOptions{})
	a.must(err)
	at := time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)
	scan, err := client.Upload(ctx, strings.NewReader("scan"))
	a.must(err)
	open := func(follows string) string {
		opened, err := client.OpenCase(ctx, engine.Opening{Procedure: "certified-copy", Follows: follows, Applicant: "Nguyễn Thị C", Command: engine.Command{
			Actor: "diep", At: at,
			Input: map[string]any{"requester": "Nguyễn Thị C", "copies": "2", "original": scan.ID, "copy": scan.ID},
		}})
		a.must(err)
		return opened.Case
	}
	first := open("")
	for i, c := range []engine.Command{
		{Event: "submit", Actor: "em"},
		{Event: "send_back", Actor: "anh", Input: map[string]any{engine.KeyReason: "sai"}},
	} {
		c.At = at.Add(time.Duration(i+1) * 10 * time.Minute)
		_, err := client.Do(ctx, first, c)
		a.must(err)
	}
	at = at.Add(25 * time.Minute)
	open(first)
	ended := open("")
	_, err = client.Do(ctx, ended, engine.Command{Event: "withdraw", Actor: engine.ActorApplicant, At: at.Add(time.Minute)})
	a.must(err)
	at = at.AddDate(0, 0, 14)
	a.must(e.Advance(ctx, at)) // they are overdue
	a.must(e.RunOnce(ctx))     // and summarised
	open("")                   // and one in which something still falls due
	for i, reader := range []string{"figures", "portal"} {
		a.must(s.SetCursor(ctx, ward, reader, 0, int64(i)+1))
	}
	_, err = s.Lease(ctx, ward, uuid.New(), time.Hour)
	a.must(err)

	a.db, err = sql.Open("postgres", a.address)
	a.must(err)
	t.Cleanup(func() { _ = a.db.Close() })
	a.store, err = postgres.Open(ctx, postgres.Config{URL: a.address, Mode: postgres.ReadOnly})
	a.must(err)
	t.Cleanup(func() { _ = a.store.Close() })
	a.tables = a.query(`select c.relname from pg_class c join pg_attribute a on a.attrelid = c.oid
		where c.relnamespace = 'motcua'::regnamespace and c.relkind = 'r' and a.attname = 'district_id' and c.relname <> 'item' order by c.relname`)
	if len(a.tables) != 11 {
		t.Fatalf("tables with a district: %v", a.tables)
	}
	for _, table := range append(a.tables, "definition", "catalogue", "clock", "item") {
		a.must(pgtest.Exec(a.address, fmt.Sprintf("create table public.kept_%[1]s as select * from motcua.%[1]s", table)))
		if a.count(table) == "0" {
			t.Fatalf("%s has no row", table)
		}
	}
	if v := a.audit(); !v.OK || v.Entries < 6 {
		t.Fatalf("untouched: %+v, %v", v, v.FirstDiscrepancy)
	}
	return a
}

func (a *archive) must(err error) {
	a.Helper()
	if err != nil {
		a.Fatal(err)
	}
}

// query runs a query and returns the first column of each row.
func (a *archive) query(question string, args ...any) (answer []string) {
	a.Helper()
	rows, err := a.db.QueryContext(a.Context(), question, args...)
	a.must(err)
	defer rows.Close()
	for rows.Next() {
		var s string
		a.must(rows.Scan(&s))
		answer = append(answer, s)
	}
	a.must(rows.Err())
	return answer
}

func (a *archive) count(table string) string {
	return a.query("select count(*) from motcua." + table)[0]
}

func (a *archive) audit() auditview.Audit {
	a.Helper()
	v, err := audit.Replay(a.Context(), a.store, audit.Options{})
	a.must(err)
	return v
}

// tampered runs the SQL statement change, audits the database, and restores the table. It returns the result of the
// audit.
func (a *archive) tampered(table, change string) (v auditview.Audit) {
	a.Helper()
	res, err := a.db.ExecContext(a.Context(), change)
	if err != nil {
		a.Fatalf("executing %s: %v", change, err)
	}
	if n, err := res.RowsAffected(); n == 0 || err != nil {
		a.Errorf("%s changes %d rows, %v", change, n, err)
	}
	v = a.audit()
	if v.OK != (v.FirstDiscrepancy == nil) {
		a.Errorf("audit after %q = %+v, want either OK or a discrepancy", change, v)
	}
	if err := a.store.Check(a.Context()); v.OK && err != nil || err != nil && !errors.Is(err, store.ErrCorrupt) {
		a.Errorf("%s: audited %v, check: %v", change, v.OK, err)
	}
	const restore = "begin; delete from motcua.%[1]s; insert into motcua.%[1]s select * from public.kept_%[1]s; commit"
	_, err = a.db.ExecContext(a.Context(), fmt.Sprintf(restore, table))
	a.must(err)
	return v
}

// finds tampers with a table, and expects the audit to fail with a message that contains the text in why.
func (a *archive) finds(table, change, why string) {
	a.Helper()
	v := a.tampered(table, change)
	if v.OK || v.FirstDiscrepancy == nil || !strings.Contains(v.FirstDiscrepancy.English, why) {
		a.Errorf("%s: %+v, want %q", change, v.FirstDiscrepancy, why)
	}
}

// alterations has, for each column type, SQL expressions that yield a different value. @ stands for the column.
var alterations = map[string][]string{
	"bigint":  {"coalesce(@, 0) + 1000"},
	"integer": {"@ + 1"},
	"boolean": {"not @"},
	"text":    {"@ || 'x'"},
	"bytea": {
		`coalesce(@, '') || '\x00'`,
		`case when length(@) > 0 then set_byte(@, length(@) / 2, 255 - get_byte(@, length(@) / 2)) else '\x01' end`,
	},
	"uuid":                     {"gen_random_uuid()"},
	"timestamp with time zone": {"coalesce(@, '2026-11-16') + interval '1000 hours'", "'infinity'", "'-infinity'"},
}

func TestAuditDetectsEveryAlteredColumn(t *testing.T) {
	a := newArchive(t)
	tried := 0
	for _, table := range a.tables {
		key := strings.Join(a.query(`select a.attname from pg_index i join pg_attribute a on a.attrelid = i.indrelid and a.attnum = any (i.indkey)
			where i.indrelid = ('motcua.' || $1::text)::regclass and i.indisprimary order by array_position(i.indkey::int2[], a.attnum)`, table), ", ")
		rows := a.query(fmt.Sprintf("select ctid from motcua.%s order by %s", table, key))
		for _, column := range a.query("select column_name::text from information_schema.columns where table_schema = 'motcua' and table_name = $1", table) {
			kind := a.query(`select data_type::text from information_schema.columns
				where table_schema = 'motcua' and table_name = $1 and column_name = $2`, table, column)[0]
			if len(alterations[kind]) == 0 {
				t.Fatalf("%s.%s: how is %s altered?", table, column, kind)
			}
			for _, offset := range []int{0, len(rows) - 1} {
				for _, value := range alterations[kind] {
					where := fmt.Sprintf("(%[1]s) = (select %[1]s from public.kept_%[2]s order by %[1]s limit 1 offset %[3]d)", key, table, offset)
					if column == "sweep_at" {
						where = "wake_at is not null" // sweep_at matters only for a case with a wake time
					}
					change := fmt.Sprintf("update motcua.%s set %s = %s where %s", table, column, strings.ReplaceAll(value, "@", column), where)
					hidden := strings.Contains(" "+unchecked[table]+" ", " "+column+" ")
					if v := a.tampered(table, change); v.OK != hidden {
						t.Errorf("%s: found %v (%v)", change, !v.OK, v.FirstDiscrepancy)
					}
					tried++
				}
			}
		}
	}
	if tried < 120 {
		t.Errorf("only %d alterations tried", tried)
	}
	if v := a.audit(); !v.OK {
		t.Errorf("put back: %v", v.FirstDiscrepancy)
	}
}

func TestAuditDetectsEveryDeletedRow(t *testing.T) {
	a := newArchive(t)
	for _, table := range a.tables {
		columns := strings.Join(a.query(`select quote_ident(column_name) from information_schema.columns
			where table_schema = 'motcua' and table_name = $1 order by ordinal_position`, table), ", ")
		rows := a.query(fmt.Sprintf("select md5(row(%[1]s)::text) from motcua.%[2]s order by 1", columns, table))
		for i, row := range rows {
			if len(rows) > 20 && i%4 != 0 && i != len(rows)-1 {
				continue // the configuration log is long, and its records are all alike
			}
			change := fmt.Sprintf("delete from motcua.%s where md5(row(%s)::text) = '%s'", table, columns, row)
			if v := a.tampered(table, change); v.OK && !lost[table] {
				t.Errorf("%s: not found", change)
			}
		}
	}
}

func TestAuditDetectsOrphanRows(t *testing.T) {
	a := newArchive(t)
	for _, table := range a.tables {
		if table == "district" {
			continue
		}
		columns := strings.Join(a.query(`select column_name::text from information_schema.columns
			where table_schema = 'motcua' and table_name = $1 and column_name <> 'district_id'
			order by ordinal_position`, table), ", ")
		const insert = "insert into motcua.%[1]s (district_id, %[2]s) select %[3]s, %[2]s from motcua.%[1]s limit 1"
		for _, district := range []string{"99", "-9223372036854775808"} {
			a.finds(table, fmt.Sprintf(insert, table, columns, district), "“"+table+".district_id”")
		}
	}
	zero := "'00000000-0000-0000-0000-000000000000'"
	for _, c := range []struct{ table, change, why string }{
		{"private", "update motcua.private set case_id = gen_random_uuid() where name = 'requester'", "private.seq"},
		{
			"private",
			"update motcua.private set case_id = " + zero +
				" where name = 'requester' and case_id = (select min(case_id::text)::uuid from motcua.private)",
			"private.seq",
		},
		{"private", "update motcua.private set seq = -5 where name = 'requester'", `"requester"`},
		{"private", "update motcua.private set name = 'copies' where name = 'requester'", `"copies"`},
		{"private", "delete from motcua.private where name = 'requester'", "no entry records its erasure"},
		{"district", "update motcua.district set lease_owner = null", "lease_owner"},
		{"district", "update motcua.district set fence = 0", "lease_owner"},
		{"district", "update motcua.district set name = 'elsewhere'", ""},
		{"district", "insert into motcua.district (district_id, name) values (5, 'elsewhere')", "district.district_id"},
		{
			"journal",
			"update motcua.journal set command_id = " + zero +
				" where command_id = (select min(command_id::text)::uuid from motcua.journal)",
			"contains an invalid value",
		},
		{"journal", "update motcua.journal set case_id = " + zero + " where position = 1", ""},
		{"cases", "update motcua.cases set follows = " + zero + " where follows is null", "contains an invalid value"},
		{
			"cases",
			"update motcua.cases set case_id = " + zero +
				" where case_id = (select max(case_id::text)::uuid from motcua.cases where follows is not null)",
			"",
		},
		{"cases", "update motcua.cases set wake_at = '0001-01-01 00:00:00+00' where wake_at is null", "contains an invalid value"},
		{"cases", "update motcua.cases set sweep_at = null where wake_at is not null", "sweep_at"},
		{"cases", "update motcua.cases set sweep_at = greatest(wake_at, at) + interval '1 microsecond' where wake_at is not null", "sweep_at"},
		{"item", "update motcua.item set district = 'elsewhere'", "item.district"},
		{"reader", "update motcua.reader set position = -1", "reader.position"},
		{"definition", "delete from motcua.definition where number = (select max(number) from motcua.definition)", ""},
		{"definition", "update motcua.definition set number = 2 * number + 1000", "definition.number"},
		{"catalogue", "update motcua.catalogue set size = size + 1", "catalogue.size"},
		{"catalogue", "delete from motcua.catalogue", "catalogue.size"},
		{"clock", "update motcua.clock set now = 'infinity'", "clock.now"},
	} {
		a.finds(c.table, c.change, c.why)
	}
	harmless := "update motcua.cases set sweep_at = at"
	if v := a.tampered("cases", harmless); !v.OK {
		t.Errorf("audit after %q found %v, want no discrepancy", harmless, v.FirstDiscrepancy)
	}
}
