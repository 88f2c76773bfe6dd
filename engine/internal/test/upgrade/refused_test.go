package upgrade

import (
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/store"
)

// refused is the name of the archive of the files that release 0.6.0 wrote.
const refused = "refused"

// execute runs SQL on the database at an address, without opening a store.
func (b backend) execute(t *testing.T, address, statements string) {
	db, err := sql.Open(b.name, address)
	must(t, err)
	_, err = db.ExecContext(t.Context(), statements)
	must(t, errors.Join(err, db.Close()))
}

// upgradeTo080 applies the migrations with which release 0.8.0 upgrades a database of 0.6.0.
func (b backend) upgradeTo080(t *testing.T, address string) {
	note := map[string]string{
		"sqlite":   "insert into compatibility (version, oldest) values (%[1]d, %[1]d) on conflict do nothing",
		"postgres": "insert into motcua.goose_db_version (version_id, is_applied) values (%d, true)",
	}[b.name]
	files := get(filepath.Glob(filepath.Join(root, "adapters", b.name, "migration", "*.sql")))
	for _, version := range []int{4, 5} {
		b.execute(t, address, string(get(os.ReadFile(files[version-1]))))
		b.execute(t, address, fmt.Sprintf(note, version))
	}
}

// replaceIn replaces text in the column "bytes" of a table, in the rows that meet a condition.
func (b backend) replaceIn(t *testing.T, address, table, condition, old, text string) {
	statement := map[string]string{
		"sqlite":   "update %s set bytes = unhex(replace(lower(hex(bytes)), '%x', '%x')) where %s",
		"postgres": "update motcua.%s set bytes = decode(replace(encode(bytes, 'hex'), '%x', '%x'), 'hex') where %s",
	}[b.name]
	b.execute(t, address, fmt.Sprintf(statement, table, old, text, condition))
}

// wantRefused checks that the database at an address can be opened neither for reading nor for writing, that the
// errors name release 0.8.0, and that the attempts change nothing.
func (b backend) wantRefused(t *testing.T, address string) {
	snapshot := func() (lines []string) {
		if b.name == "postgres" {
			return b.schema(t, address)
		}
		for _, file := range get(filepath.Glob(address + "*")) {
			lines = append(lines, fmt.Sprintf("%s %x", file, sha256.Sum256(get(os.ReadFile(file)))))
		}
		return lines
	}
	before := snapshot()

	_, writing := b.open(t, address)
	var reading error
	if b.name == "postgres" {
		_, reading = postgres.Open(t.Context(), postgres.Config{URL: address, Mode: postgres.ReadOnly})
	} else {
		_, reading = sqlite.Open(t.Context(), sqlite.Config{Path: address, Mode: sqlite.ReadOnly})
	}
	for _, err := range []error{writing, reading} {
		if !errors.Is(err, store.ErrEdition) || !strings.Contains(err.Error(), "use that release") {
			t.Errorf("Open = %v, want ErrEdition with the release to use", err)
		}
	}
	equal(t, "the database", snapshot(), before)
}

func TestDatabaseWithDataFromBefore070IsRefusedUntouched(t *testing.T) {
	for _, b := range backends {
		t.Run(b.name, func(t *testing.T) {
			address := b.load(t, gunzip(t, unpacked(t, refused, b.dumpName)))
			t.Run("as 0.6.0 left it", func(t *testing.T) { b.wantRefused(t, address) })

			b.upgradeTo080(t, address)
			t.Run("upgraded by 0.8.0", func(t *testing.T) { b.wantRefused(t, address) })

			t.Run("with new entries in a district that 0.4.0 created", func(t *testing.T) {
				f := loadFixture(t, unpacked(t, "0.8.0", b.name), b)
				b.replaceIn(t, f.address, "register", "position = 3", "#e2206542efa9", "#8f1ddeb4ef68")
				b.wantRefused(t, f.address)
			})
		})
	}
}

func TestBackupAndAuditCopyFromBefore070AreRefusedUntouched(t *testing.T) {
	for _, name := range []string{backupName, auditCopyName} {
		t.Run(name, func(t *testing.T) {
			sqliteBackend.wantRefused(t, sqliteBackend.load(t, gunzip(t, unpacked(t, refused, name))))
		})
	}
}

func TestProofFromBefore070GetsNoVerdict(t *testing.T) {
	verdict, err := audit.VerifyProof(get(os.ReadFile(unpacked(t, refused, proofName))), nil)
	if err == nil || !strings.Contains(err.Error(), "verify it with the release that wrote it") {
		t.Errorf("VerifyProof = %+v, %v; want an error with the release to use", verdict, err)
	}
}

// The refusal must not let damage pass for old age.
func TestUnreadableFirstEntryIsReportedByAuditInsteadOfRefused(t *testing.T) {
	f := loadFixture(t, unpacked(t, "0.8.0", "sqlite"), sqliteBackend)
	f.execute(t, f.address, "update journal set bytes = x'01ff' where position = 1")

	verdict, _ := f.replay(t, f.migrate(t, f.address))
	if verdict.FirstDiscrepancy == nil {
		t.Error("the audit found no discrepancy")
	}
}
