package upgrade

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store"
)

func TestUpgradeDeletesLegacyExternalCasesOnlyAfterConfirmation(t *testing.T) {
	for _, b := range backends {
		t.Run(b.name, func(t *testing.T) {
			f := loadFixture(t, filepath.Join("testdata/0.4.0", b.name), b)

			for range 2 { // the second attempt shows that the first has removed nothing
				_, err := f.open(t, f.address, false)
				got, _ := errors.AsType[*store.ExternalCasesError](err)
				equal(t, "the refusal", got, &store.ExternalCasesError{Cases: 20, Lists: 2})
			}
			if b.name == "sqlite" && !bytes.Equal(get(os.ReadFile(f.address)), gunzip(t, filepath.Join(f.dir, b.dumpName))) {
				t.Error("the refused file has changed, want the same bytes")
			}

			s := f.migrate(t, f.address)
			equal(t, "the lists that remain", len(get(s.Items(t.Context(), store.ExternalListKind, ""))), 0)
			must(t, f.replayUnchanged(t, s))

			again, err := f.open(t, f.address, false)
			must(t, err)
			must(t, again.Close())
		})
	}
}

func TestBackupIsRefusedIfItWouldDropLegacyExternalCases(t *testing.T) {
	f := loadFixture(t, "testdata/0.4.0/sqlite", sqliteBackend)
	eng, err := engine.Open(t.Context(), engine.Config{
		Store:    f.openCopy(t, backupName),
		Builtins: engine.AllBuiltins(),
	})
	must(t, err)

	_, err = backup.Write(t.Context(), eng, f.migrate(t, f.empty(t)), backup.Options{})
	if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "(cases: 20)") {
		t.Errorf("Write: got %v, want a refusal that counts 20 cases", err)
	}
}
