package backup_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
)

func TestRestoreRefusesRequestAndParentFromMismatchedBackups(t *testing.T) {
	ctx := t.Context()
	c := VirtualCity(t)
	backUp := func(district string) store.Store {
		to := memory.New(memory.Config{Virtual: true})
		Must(t, ErrOf(backup.Write(ctx, c.Engine, to, backup.Options{District: district})))
		return to
	}
	beforeFiling := backUp("")
	opened := c.Open("")

	emptyStore := func() store.Store {
		s, err := sqlite.Open(ctx, sqlite.Config{Path: filepath.Join(t.TempDir(), "new.db"), Mode: sqlite.Create, Virtual: true})
		Must(t, err)
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	emptyEngine := func() *engine.Engine { return AnotherNode(t, emptyStore(), nil).Engine }
	restore := func(what string, into *engine.Engine, from store.Store, district string, want error) {
		t.Helper()
		_, _, err := backup.Restore(ctx, into, from, backup.Options{District: district})
		if !errors.Is(err, want) || (err != nil && !strings.Contains(err.Error(), opened.Number)) {
			t.Errorf("%s: Restore of %q = %v, want %v, which must name the case", what, district, err, want)
		}
	}
	restoreEach := func(what string, want error) {
		t.Helper()
		whole := backUp("")
		restore(what, emptyEngine(), whole, "ward", want)
		restore(what, emptyEngine(), whole, "police", want)
		restore(what, emptyEngine(), whole, "", nil)
	}
	before := backUp("")

	c.MustDo(opened.Case, "consult", "an", Monday)
	restoreEach("an undelivered request", errs.ErrConflict)
	Must(t, c.RunOnce(ctx))
	restoreEach("an open request", errs.ErrConflict)

	restore("the file of one district", emptyEngine(), backUp("ward"), "", errs.ErrConflict)

	wardAlone := emptyStore()
	Must(t, ErrOf(backup.Write(ctx, c.Engine, wardAlone, backup.Options{District: "ward"})))
	waiting := AnotherNode(t, wardAlone, nil).Engine
	restore("a request of which only the target knows", waiting, before, "police", errs.ErrConflict)

	request := c.Row("ward", opened.Case).Children[0].ID
	c.AtPolice().MustDo(request, "agree", "dung", Monday.Add(time.Hour))
	restoreEach("an undelivered answer", errs.ErrConflict)
	restore("an undelivered answer without its case", emptyEngine(), backUp("police"), "police", errs.ErrConflict)

	Must(t, c.RunOnce(ctx))
	restoreEach("a delivered answer", nil)
	restore("a delivered answer without its case", emptyEngine(), backUp("police"), "police", nil)

	// The ward has not asked yet, and the police have answered already.
	files := map[string]store.Store{"ward": before, "police": backUp("")}
	for first, second := range map[string]string{"ward": "police", "police": "ward"} {
		mixed, matching := emptyEngine(), emptyEngine()
		restore("the first of two hours", mixed, files[first], first, nil)
		restore("the second of two hours", mixed, files[second], second, errs.ErrConflict)
		restore("the first of one hour", matching, files["police"], first, nil)
		restore("the second of one hour", matching, files["police"], second, nil)
	}

	answered := emptyEngine()
	restore("an answer alone", answered, files["police"], "police", nil)
	restore("an answer to a lost case", answered, beforeFiling, "ward", errs.ErrConflict)
}
