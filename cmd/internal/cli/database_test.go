package cli

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
)

func TestRedactRemovesPasswords(t *testing.T) {
	for where, want := range map[string]string{
		"city.db":                                "city.db",
		"postgres://an@h/d":                      "postgres://an@h/d",
		"postgres://an:secret@h/d":               "postgres://an:xxxxx@h/d",
		"POSTGRES://an:secret@h/d":               "postgres://an:xxxxx@h/d",
		"postgresql://h/d?password=secret":       "postgresql://h/d?password=xxxxx",
		"postgresql://h/d?sslpassword=secret":    "postgresql://h/d?sslpassword=xxxxx",
		"postgres://an:secret@h:port/d":          "postgres://…",
		"postgres://h/d?password=sec%ret":        "postgres://…",
		"postgres://h/d?password=sec;ret":        "postgres://…",
		"postgres://an:sec%ret@h/d":              "postgres://…",
		"postgres://an:secret@h/d?sslmode=x":     "postgres://an:xxxxx@h/d?sslmode=x",
		"postgres://an:12#secret@h/d":            "postgres://…",
		"postgres://an:/secret@h/d":              "postgres://…",
		"postgres://an:12?secret@h/d":            "postgres://…",
		"postgres://an:top@se/cret@h/d":          "postgres://…",
		"postgres://h/d?password=top#secret":     "postgres://…",
		"postgres:an:secret@h/d":                 "…",
		"postgres:/an:secret@h/d":                "…",
		"mysql://an:secret@h/d":                  "…",
		"host=h dbname=d password=secret user=a": "…",
	} {
		if got := Redact(where); got != want {
			t.Errorf("%s is shown as %s, want %s", where, got, want)
		}
	}
	err := RedactError("postgres://an:secret@h/d", errors.New("cannot reach postgres://an:secret@h/d as an/secret"))
	if strings.Contains(err.Error(), "secret") {
		t.Error(err)
	}
}

// An address in another program's form must not become a SQLite file.
func TestIsMalformedAddressTellsNonURLDatabaseAddressesFromSQLiteFilePaths(t *testing.T) {
	for _, address := range []string{
		"host=127.0.0.1 port=5432 user=motcua dbname=motcua", "dbname = motcua", "127.0.0.1:5432", "localhost:5432/motcua", "[::1]:5432",
		"motcua@db.example:5432/motcua", "db1:5432,db2:5432", "motcua:secret@db/motcua",
	} {
		if !isMalformedAddress(address) {
			t.Errorf("%s is taken for a file", address)
		}
	}
	for _, file := range []string{
		"motcua.db", `C:\motcua\motcua.db`, "C:/motcua/motcua.db", "C:2026/motcua.db", `C:\Users\an@ward\motcua.db`, `\\nas\motcua\motcua.db`,
		"2026-12-24T06:30", "2026-12-24T06:30:00.db", "year=2026/motcua.db", "./host=a", "./db:5432",
	} {
		if isMalformedAddress(file) {
			t.Errorf("%s is taken for an address", file)
		}
	}
}

func TestHintForKeepsHintAlreadyAttachedToWrongAttachmentFolderError(t *testing.T) {
	err := errs.New(errs.ErrInvalid, "the attachments of this database are not in this folder or bucket").
		WithHint("all servers of one database must use the same folder or bucket for attachments").
		About(errs.NounDocument)
	if hint := hintFor(err).In(i18n.EN); !strings.HasPrefix(hint, "all servers") {
		t.Errorf("hintFor = %q, want the error's own hint about all servers", hint)
	}
}
