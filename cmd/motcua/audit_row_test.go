package main

import (
	"crypto/sha256"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// unchecked lists, by table, the columns that an audit cannot check: lazy bounds, leases, and the state of readers.
var unchecked = map[string]string{
	"cases":         "sweep_at",
	"reader":        "district_id reader position",
	"summary":       "edition again_at asked counted_at", // an instant nearby gives the same figures
	"tally":         "procedure month unit",              // not every grouping reads them
	"revision":      "number",                            // it only tells a node when to read totals again
	"copy":          "one at audit",                      // it has a row in a copy only
	"item":          "district_id district kind name value",
	"district":      "fence lease_owner lease_until epoch_at",
	"clock":         "one", // its schema allows one value
	"compatibility": "version oldest",
}

// query returns the first column of the answer.
func (d *desk) query(question string, args ...any) (answer []string) {
	d.t.Helper()
	db, err := sql.Open("sqlite", d.db)
	must(d.t, err)
	defer db.Close()
	rows, err := db.Query(question, args...)
	if err != nil {
		d.t.Fatalf("querying %s: %v", question, err)
	}
	defer rows.Close()
	for rows.Next() {
		var s string
		must(d.t, rows.Scan(&s))
		answer = append(answer, s)
	}
	must(d.t, rows.Err())
	return answer
}

// newBusyDesk returns a desk with cases that have moved and waited.
func newBusyDesk(t *testing.T) (d *desk, id string) {
	d = newDesk(t)
	id = d.copy()
	d.ok("case", "do", id, "submit", "--as", "em", "--at", "2026-11-16T10:30")
	d.ok("case", "do", id, "send_back", "--as", "anh", "--set", "reason=sai", "--at", "2026-11-16T10:40")
	d.copy("--follows", id)
	d.copy()
	d.ok("case", "do", id, "note", "--as", "diep", "--set", "reason=chờ", "--at", "2026-12-16T10:40")
	return d, id
}

// alterRow returns a statement that alters a column of one row, selected by its offset in key order.
func (d *desk) alterRow(table, column string, offset int) string {
	key := strings.Join(d.query("select name from pragma_table_info(?) where pk > 0 order by pk", table), ", ")
	value := altered(column)
	if table == "clock" { // a later time would be legitimate
		value = "0"
	}
	if table == "summary" && column == "late" { // no other number can be read
		value = "1 - late"
	}
	return fmt.Sprintf("update %[1]s set %[2]s = %[3]s where (%[4]s) = (select %[4]s from %[1]s order by %[4]s limit 1 offset %[5]d)",
		table, column, value, key, offset)
}

func TestAuditCommandDetectsAlteredValueInEveryCheckedColumnOfEveryTable(t *testing.T) {
	testenv.NeedFull(t)
	d, _ := newBusyDesk(t)
	d.query("delete from tally where cases = 0 returning cases") // nothing reads them
	d.query("delete from total where count = 0 and excess = 0 returning count")
	checked := 0
	for _, table := range d.query("select name from sqlite_schema where type = 'table' order by name") {
		var rows int
		if _, err := fmt.Sscan(d.query("select count(*) from " + table)[0], &rows); err != nil {
			t.Fatal(err)
		}
		for _, column := range d.query("select name from pragma_table_info(?)", table) {
			if strings.Contains(" "+unchecked[table]+" ", " "+column+" ") {
				continue
			}
			if rows == 0 {
				t.Errorf("%s has no row to alter", table)
				break
			}
			offsets := []int{0}
			if rows > 1 {
				offsets = append(offsets, rows-1)
			}
			for _, offset := range offsets {
				d.expectFound(d.alterRow(table, column, offset))
				checked++
			}
		}
	}
	if checked < 55 {
		t.Errorf("only %d alterations tried", checked)
	}
}

// expectFound tampers with the database, expects the audit to fail, and returns the reason.
func (d *desk) expectFound(change string) (why string) {
	d.t.Helper()
	status, v, n := d.auditTampered(change)
	bad, _ := v["first_bad"].(map[string]any)
	if n == 0 || status != 1 || bad == nil {
		d.t.Errorf("%s: %d rows, exit %d, %v", change, n, status, v)
		return ""
	}
	return bad["why"].(string)
}

func TestAuditFindsOrphanRowsAndUnrecordedErasures(t *testing.T) {
	testenv.NeedFull(t)
	d, id := newBusyDesk(t)
	hex := "hex(case_id) = upper(replace('" + id + "', '-', ''))"
	for _, c := range []struct{ change, why string }{
		{"delete from district", ".district_id"},
		{"insert into journal select 99, case_id, seq, position, command_id, hash, bytes from journal limit 1", "journal.district_id"},
		{"insert into cases select 99, case_id, seq, at, outcome, follows, wake_at, sweep_at, series, number from cases limit 1", "cases.district_id"},
		{"insert into register select 99, position, at, kind, hash, bytes from register limit 1", "register.district_id"},
		{"insert into private select 99, case_id, seq, name, salt, value from private limit 1", "private.seq"},
		{"insert into private select district_id, x'01', seq, name, salt, value from private limit 1", "private.seq"},
		{"insert into private select district_id, case_id, seq, 'zzz', salt, value from private where seq = 1 and " + hex + " limit 1", `"zzz"`},
		{"update private set name = 'copies' where name = 'requester'", `"copies"`},
		{"update private set salt = cast(salt || x'00' as blob) where name = 'requester'", `"requester"`},
		{"update journal set command_id = zeroblob(16) where rowid = (select min(rowid) from journal where command_id is null)", "“journal”"},
		{"update cases set follows = zeroblob(16) where rowid = (select min(rowid) from cases where follows is null)", "“cases”"},
		{"update cases set wake_at = -62135596800000000 where wake_at is null", "“cases”"},
		{"update cases set number = number + 1", "does not find this case"},
		{"update cases set series = 'x'", "the case number is"},
		{"delete from numbers", "does not find this case"},
		{"update item set district = 'elsewhere'", "item.district"},
		{"insert into numbers select district_id, series, number + 100, case_id from numbers limit 1", "numbers.number"},
		{"update cases set number = number + 1; update numbers set number = number + 100; update numbers set number = number - 99", ", not "},
		{"delete from definition where number = (select max(number) from definition)", "is missing"},
		{"delete from definition where number = 1", ""},
		{"update definition set number = 2 * number + 1000", "definition.number"},
		{"update clock set now = null", "simulated time"},
	} {
		if strings.Contains(c.change, "wake_at is null") && len(d.query("select seq from cases where wake_at is null")) == 0 {
			d.ok("case", "do", id, "withdraw", "--as", "applicant", "--at", "2026-11-16T13:00")
		}
		if why := d.expectFound(c.change); !strings.Contains(why, c.why) {
			t.Errorf("audit after %q says %q, want %q in it", c.change, why, c.why)
		}
	}
	for _, erasure := range []string{
		"delete from private where name = 'requester'", "update private set salt = null", "update private set value = null",
		"update private set salt = null, value = null",
	} {
		if why := d.expectFound(erasure); !strings.Contains(why, "no entry records its erasure") {
			t.Errorf("audit after %q says %q, want it to say that no entry records the erasure", erasure, why)
		}
	}
}

func TestAuditReportsPositionOfConfigLogRecordThatBreaksHashChain(t *testing.T) {
	d := newDesk(t)
	configLog := d.query("select bytes from register order by position")
	prev := sha256.Sum256([]byte(configLog[0]))
	other := prev
	other[0] ^= 1
	second := []byte(strings.Replace(configLog[1], string(prev[:]), string(other[:]), 1))
	hash := sha256.Sum256(second)
	status, v, _ := d.auditTampered("update register set bytes = ?, hash = ? where position = 2", second, hash[:])
	if bad, _ := v["first_bad"].(map[string]any); status != 1 || bad["seq"] != 2.0 || len(configLog) < 3 {
		t.Errorf("of %d records: exit %d, %v", len(configLog), status, v)
	}
}

func TestAuditFailsOnUnreadableData(t *testing.T) {
	d, _ := newBusyDesk(t)
	b, err := os.ReadFile(d.db)
	must(t, err)
	auditSpoiled := func(name string, spoil func(path string) error) (status int, out, errs string) {
		t.Helper()
		other := &desk{t: t, db: filepath.Join(t.TempDir(), "spoiled.db")}
		err := os.WriteFile(other.db, b, 0o600)
		if err == nil {
			err = spoil(other.db)
		}
		if err != nil {
			t.Fatalf("%s: spoiling a copy of the database: %v", name, err)
		}
		return other.run("audit", "replay", "--json")
	}
	fails := func(name string, spoil func(path string) error) {
		t.Helper()
		if status, out, errs := auditSpoiled(name, spoil); status != 3 || errs == "" || out != "" {
			t.Errorf("%s: exit %d, %s%s", name, status, out, errs)
		}
	}
	for _, change := range []string{
		"drop table journal",
		"drop table cases",
		"drop table register",
		"drop table district",
		"drop table private",
		"drop table definition",
		"alter table journal rename column bytes to bites",
		"alter table district rename column register_size to x",
		"drop index private_handle; drop index private_found; alter table private drop column value",
	} {
		status, out, errs := auditSpoiled(change, func(path string) error {
			db, err := sql.Open("sqlite", path)
			if err == nil {
				_, err = db.Exec(change)
			}
			if err == nil {
				err = db.Close()
			}
			return err
		})
		if status != 1 || !strings.Contains(out, `"check": "storage"`) {
			t.Errorf("%s: exit %d, %s%s", change, status, out, errs)
		}
	}
	fails("garbage", func(path string) error { return os.WriteFile(path, []byte(strings.Repeat("garbage ", 1000)), 0o600) })
	fails("garbage after the first page", func(path string) error {
		return os.WriteFile(path, append(b[:4096:4096], []byte(strings.Repeat("x", len(b)-4096))...), 0o600)
	})
}
