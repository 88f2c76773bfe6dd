package main

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	_ "modernc.org/sqlite"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// auditTampered copies the database, changes the copy and audits it.
func (d *desk) auditTampered(change string, args ...any) (status int, verdict map[string]any, changed int64) {
	d.t.Helper()
	b, err := os.ReadFile(d.db)
	must(d.t, err)
	other := &desk{t: d.t, db: filepath.Join(d.t.TempDir(), "tampered.db")}
	must(d.t, os.WriteFile(other.db, b, 0o600))
	// Without the attachments, every audit of the copy would fail, whatever was changed.
	const folder = "motcua-attachments"
	attachments := os.DirFS(filepath.Join(filepath.Dir(d.db), folder))
	err = os.CopyFS(filepath.Join(filepath.Dir(other.db), folder), attachments)
	if !errors.Is(err, fs.ErrNotExist) { // a desk that has stored no file has no such folder
		must(d.t, err)
	}

	db, err := sql.Open("sqlite", other.db)
	must(d.t, err)
	res, err := db.Exec(change, args...)
	if err == nil {
		changed, err = res.RowsAffected()
	}
	if err != nil {
		d.t.Fatalf("executing %s: %v", change, err)
	}
	must(d.t, db.Close())
	status, verdict = other.audit()
	return status, verdict, changed
}

func (d *desk) audit() (status int, verdict map[string]any) {
	d.t.Helper()
	status, out, errs := d.run("audit", "replay", "--json")
	verdict = map[string]any{}
	if err := json.Unmarshal([]byte(out), &verdict); err != nil {
		d.t.Fatalf("audit: %v, exit %d, %s%s", err, status, out, errs)
	}
	return status, verdict
}

// columns returns the columns of a table that an audit checks.
func (d *desk) columns(table string) []string {
	return d.query("select name from pragma_table_info(?) where name <> 'sweep_at'", table)
}

// altered returns an expression whose value differs from the column's.
func altered(column string) string {
	return fmt.Sprintf(`case typeof(%[1]s)
		when 'integer' then %[1]s + 1000
		when 'text' then %[1]s || 'x'
		when 'blob' then cast(substr(%[1]s, 1, length(%[1]s) / 2) ||
			iif(substr(%[1]s, length(%[1]s) / 2 + 1, 1) = x'21', x'22', x'21') ||
			substr(%[1]s, length(%[1]s) / 2 + 2) as blob)
		else case when '%[1]s' in ('wake_at', 'late_at', 'settled_at') then 1000 else x'ff' end end`, column)
}

func TestAuditCommandNamesCaseWhoseJournalOrCaseRowWasAlteredOrDeleted(t *testing.T) {
	d := newDesk(t)
	id := d.copy()
	d.ok("case", "do", id, "submit", "--as", "em", "--at", "2026-11-16T10:30")
	d.ok("case", "do", id, "send_back", "--as", "anh", "--set", "reason=sai", "--at", "2026-11-16T10:40")
	d.copy()
	if status, v := d.audit(); status != 0 || v["ok"] != true || v["entries"] != 6.0 {
		t.Fatalf("untouched: exit %d, %v", status, v)
	}
	hex := "hex(case_id) = upper(replace('" + id + "', '-', ''))"
	entries := []int{1, 2, 3, 4}
	if !testenv.Full() {
		entries = []int{4}
	}
	for _, seq := range entries {
		where := fmt.Sprintf(" where %s and seq = %d", hex, seq)
		for _, column := range d.columns("journal") {
			d.expectBlamed(t, fmt.Sprintf("update journal set %s = %s%s", column, altered(column), where), id, float64(seq))
		}
		d.expectBlamed(t, "delete from journal"+where, id, float64(seq))
	}
	for _, column := range d.columns("cases") {
		d.expectBlamed(t, fmt.Sprintf("update cases set %s = %s where %s", column, altered(column), hex), id, 0)
	}
	d.expectBlamed(t, "delete from cases where "+hex, id, 0)
	for _, column := range d.columns("register") {
		d.expectBlamed(t, fmt.Sprintf("update register set %s = %s where position = 9", column, altered(column)), "", 0)
	}
	d.expectBlamed(t, "delete from register where position = (select max(position) from register)", "", 0)
	for _, column := range []string{"name", "log_size", "register_size", "last_at"} {
		d.expectBlamed(t, fmt.Sprintf("update district set %s = %s", column, altered(column)), "*", 0)
	}
	for _, column := range []string{"salt", "value"} {
		d.expectBlamed(t, fmt.Sprintf("update private set %s = %s where seq = 1 and %s", column, altered(column), hex), id, 1)
	}
	d.expectBlamed(t, "delete from private where seq = 1 and "+hex, id, 1)
	harmless := "update cases set sweep_at = sweep_at - 1"
	if status, v, n := d.auditTampered(harmless); status != 0 || n == 0 {
		t.Errorf("%s: exit %d, %v, %d rows", harmless, status, v, n)
	}
}

// expectBlamed tampers with the database and expects the audit to name a case and an entry; "*" and 0 match any.
func (d *desk) expectBlamed(t *testing.T, change, id string, seq float64) {
	t.Helper()
	status, v, n := d.auditTampered(change)
	bad, _ := v["first_bad"].(map[string]any)
	if n == 0 || status != 1 || v["ok"] != false || bad == nil {
		t.Errorf("%s: %d rows, exit %d, %v", change, n, status, v)
		return
	}
	if id != "*" && bad["case"] != id || seq != 0 && bad["seq"] != seq {
		t.Errorf("%s: blames %v", change, bad)
	}
}

func TestAuditCommandNamesJournalEntryInWhichOneByteWasChanged(t *testing.T) {
	d := newDesk(t)
	id := d.copy()
	original := d.query("select bytes from journal")[0]
	stride := 13
	if !testenv.Full() {
		stride = 130
	}
	for at := 1; at <= len(original); at += stride {
		change := fmt.Sprintf("update journal set bytes = cast(substr(bytes, 1, %d) || x'%02x' || substr(bytes, %d) as blob)", at-1, at%256, at+1)
		status, v, _ := d.auditTampered(change)
		bad, _ := v["first_bad"].(map[string]any)
		if status != 1 || bad == nil || bad["case"] != id || bad["seq"] != 1.0 {
			if status == 0 && original[at-1] == byte(at) { // the byte did not change
				continue
			}
			t.Errorf("byte %d: exit %d, %v", at, status, v)
		}
	}
}
