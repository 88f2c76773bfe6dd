package behaviour

import (
	"bytes"
	"database/sql"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

// draftedCase is an open case in a SQLite file, for which An has saved a draft that quotes draftMarker.
type draftedCase struct {
	*City
	path, id string
}

const draftMarker = "only-in-the-draft"

func newDraftedCase(t *testing.T) draftedCase {
	path := filepath.Join(t.TempDir(), "city.db")
	config := sqlite.Config{Path: path, Mode: sqlite.Create, Virtual: true, Busy: 100 * time.Millisecond}
	db, err := sqlite.Open(t.Context(), config)
	Must(t, err)
	t.Cleanup(func() { _ = db.Close() })

	c := draftedCase{City: NewCity(t, db, nil), path: path}
	c.Load(StaffedWard)
	c.id = c.Open("").Case
	Must(t, c.saveDraft(map[string][]string{"value.reason": {draftMarker}}))
	if !c.filesHaveMarker() {
		t.Fatal("the draft is not in the files to begin with")
	}
	return c
}

func (c draftedCase) saveDraft(form map[string][]string) error {
	return c.AsOfficer("ward", "an").SaveDraft(c.T.Context(), c.id, "pass", form)
}

// filesHaveMarker reports whether the database file or its write-ahead log has the bytes of the draft.
func (c draftedCase) filesHaveMarker() bool {
	for _, name := range []string{c.path, c.path + "-wal"} {
		content, err := os.ReadFile(name)
		Must(c.T, err)
		if bytes.Contains(content, []byte(draftMarker)) {
			return true
		}
	}
	return false
}

func TestDraftCanBeReplacedAndDeletedWhileSQLiteReadTransactionIsOpen(t *testing.T) {
	c := newDraftedCase(t)
	other, err := sql.Open("sqlite", c.path)
	Must(t, err)
	defer other.Close()
	query, err := other.BeginTx(t.Context(), nil)
	Must(t, err)
	defer func() { _ = query.Rollback() }()
	var entries int
	Must(t, query.QueryRow("select count(*) from journal").Scan(&entries))

	Must(t, c.saveDraft(map[string][]string{"value.reason": {"changed"}}))
	Must(t, c.saveDraft(nil))
}

func TestAnErasureRemovesTheBytesOfDraftsFromSQLite(t *testing.T) {
	for name, before := range map[string]func(draftedCase) error{
		"a saved draft":    func(draftedCase) error { return nil },
		"a replaced draft": func(c draftedCase) error { return c.saveDraft(map[string][]string{"value.reason": {"x"}}) },
		"a deleted draft":  func(c draftedCase) error { return c.saveDraft(nil) },
	} {
		c := newDraftedCase(t)
		Must(t, before(c))
		Must(t, ErrOf(c.Do(t.Context(), c.id, Erasure("name"))))
		Must(t, c.RunOnce(t.Context()))
		if c.filesHaveMarker() {
			t.Errorf("the bytes of %s are still in the files", name)
		}
	}
}

// An erasure can find a draft but no stored value, for example when it is repeated or is passed on to a child case.
func TestErasingOnlyADraftRemovesItsBytesFromSQLite(t *testing.T) {
	c := newDraftedCase(t)
	Must(t, kv.EraseCase(t.Context(), c.Store, store.Key{District: "ward", Case: uuid.MustParse(c.id)}))
	if c.filesHaveMarker() {
		t.Error("the bytes of the draft are still in the files")
	}
}
