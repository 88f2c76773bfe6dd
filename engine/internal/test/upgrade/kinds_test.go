package upgrade

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// kindDeclarations says in which folder each group of stored kinds is declared. Each pattern captures the stored text
// of a kind.
var kindDeclarations = []struct{ sort, folder, pattern string }{
	{"entry", "engine/domain/journal", `\w Kind = "(.+?)"`},
	{"timer change", "engine/domain/sla", `\w Kind = "(.+?)"`},
	{"record", "engine/domain/organisation", `\w +Kind = "(.+?)"`},
	{"record", "engine/domain/configlog", `\wKind += "(.+?)"`},
	{"item", "engine/internal/storage/kv", `= declare\("(.+?)"`},
	{"item", "engine/store", `(?:DeferredChild|Claim|File)Kind = "(.+?)"`},
}

// absentKinds are the kinds that no fixture has, each with the reason.
var absentKinds = map[string]string{
	"item damage":      "only the audit copy of a damaged store has it",
	"item held-file":   "it is held only until a restored database is approved",
	"item probe":       "it is deleted at once",
	"item publication": "only 0.8.0 wrote it, and nothing reads it",
	"item setup-lease": "it is held only while the first district is created",
	"item tree":        "it is a cache, and the first is written after 4,096 entries",
}

// A kind that the fixture of a release lacks could change without any test noticing.
func TestNewlyGeneratedFixtureContainsEveryCurrentRecordKind(t *testing.T) {
	stored := kindsOfFixture(t, fresh(t, sqliteBackend))
	declared := declaredKinds(t)
	for kind := range declared {
		why, isAbsent := absentKinds[kind]
		if !stored[kind] && !isAbsent {
			t.Errorf("the fixture has no %s; add one to the generator", kind)
		}
		if stored[kind] && isAbsent {
			t.Errorf("the fixture has the %s, although %s", kind, why)
		}
	}
	for kind := range stored {
		if !declared[kind] {
			t.Errorf("the fixture has the %s, which kindDeclarations does not find", kind)
		}
	}
}

// declaredKinds reads the kinds from the source, because no package exports a list of them.
func declaredKinds(t *testing.T) map[string]bool {
	kinds := map[string]bool{}
	for _, declaration := range kindDeclarations {
		pattern := regexp.MustCompile(declaration.pattern)
		paths, err := filepath.Glob(filepath.Join(root, declaration.folder, "*.go"))
		must(t, err)
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			source, err := os.ReadFile(path)
			must(t, err)
			for _, match := range pattern.FindAllStringSubmatch(string(source), -1) {
				kinds[declaration.sort+" "+match[1]] = true
			}
		}
	}
	return kinds
}

// kindsOfFixture returns the kinds in a fixture of SQLite, with those in its backup and its audit copy.
func kindsOfFixture(t *testing.T, dir string) map[string]bool {
	f := loadFixture(t, dir, sqliteBackend)
	kinds := map[string]bool{}
	for _, s := range []store.Store{f.migrate(t, f.address), f.openCopy(t, backupName), f.openCopy(t, auditCopyName)} {
		addStoredKinds(t, s, kinds)
	}
	return kinds
}

// addStoredKinds adds the kinds that a store holds to a set.
func addStoredKinds(t *testing.T, s store.Store, kinds map[string]bool) {
	items, err := s.Items(t.Context(), "", "")
	must(t, err)
	for _, item := range items {
		kinds["item "+item.Kind] = true
	}

	districts, err := s.Districts(t.Context())
	must(t, err)
	for _, district := range districts {
		for rec, err := range s.ConfigLog(t.Context(), district.Name, 0) {
			must(t, err)
			kinds["record "+rec.Kind] = true
		}
		for rec, err := range s.Log(t.Context(), district.Name, 0) {
			must(t, err)
			entry, err := record.DecodeEntry(rec)
			must(t, err)
			kinds["entry "+string(entry.Kind)] = true
			for _, change := range entry.TimerChanges {
				kinds["timer change "+string(change.Kind)] = true
			}
		}
	}
}
