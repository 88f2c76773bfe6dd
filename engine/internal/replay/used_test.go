package replay_test

import (
	"bytes"
	"context"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/store"
)

// rewordedStore has an altered duty in the file of one version, which is named as in "permit@1".
type rewordedStore struct {
	store.Store
	version string
}

func (s rewordedStore) ListDefinitions(ctx context.Context, after int) ([]store.Definition, error) {
	all, err := s.Store.ListDefinitions(ctx, after)
	all = slices.Clone(all)
	for i, def := range all {
		if def.Procedure+"@"+def.Version == s.version {
			all[i].Source = bytes.ReplaceAll(def.Source, []byte("| Check"), []byte("| Wait"))
		}
	}
	return all, err
}

// wardOfManyProcedures has the case "a", which has migrated from version 1 of the permit to version 2. The permit has
// the code of "twin", may open "part", and takes the result of "supplier". It has nothing to do with "other".
func wardOfManyProcedures(t *testing.T) *ward {
	const code = "\ncode: \"1.000001\""
	first := strings.NewReplacer(
		"version: 1", "version: 1"+code,
		"timers:", "documents: {proof: {title: Giấy | Proof, result_of: supplier}}\ntimers:",
		"    owner: boss", "    owner: boss\n    opens: {part: {procedure: part, with: {name: name}}}",
		"issues: result,", "after: all children,",
		"{title: Trình | Pass,", "{title: Trình | Pass, needs: [proof],",
	).Replace(permit)

	w := newWard(t, inMemory())
	w.configure = func(config *engine.Config) {
		config.Procedures = func(string) ([]byte, error) { return nil, fs.ErrNotExist }
	}
	w.start(w.store)
	for _, text := range []string{
		strings.NewReplacer("permit", "part", "by: [desk]", "by: [parent]").Replace(permit),
		strings.Replace(permit, "permit", "supplier", 1),
		strings.Replace(permit, "permit", "other", 1),
		strings.Replace(permit, "permit", "twin"+code, 1),
		first,
		strings.Replace(first, "version: 1", "version: 2", 1),
	} {
		_, err := admin.For(w.engine.Operator()).Publish(t.Context(), source.File{Name: "p.yaml", Text: []byte(text)})
		must(t, err)
	}

	file := strings.Replace(wardFile, "{version: 1}", "{version: 1}, part: {version: 1}, other: {version: 1}", 1)
	w.play(
		load(monday.Add(-time.Hour), "an", file),
		open(monday, "a"),
		load(monday.Add(time.Hour), "an", strings.Replace(file, "version: 1", "version: 2", 1)),
		step{"migrate", monday.Add(2 * time.Hour), migrate},
	)
	return w
}

func TestSingleCaseAuditDetectsAlteredProcedureDefinitionOnlyIfCaseUsesIt(t *testing.T) {
	w := wardOfManyProcedures(t)
	honest := w.store
	for version, isUsed := range map[string]bool{
		"permit@1": true, "permit@2": true, "part@1": true, "supplier@1": true, "twin@1": true, "other@1": false,
	} {
		t.Run(version, func(t *testing.T) {
			w.start(rewordedStore{Store: honest, version: version})
			whole := auditOf(t, w.store, nil).FirstDiscrepancy
			if whole == nil || !strings.HasPrefix(whole.English, "definition of") {
				t.Fatalf("the whole audit finds %v, want the altered definition", whole)
			}

			one, err := audit.For(w.engine.Operator()).Audit(t.Context(), id("a"), audit.ClientOptions{})
			must(t, err)
			switch got := one.FirstDiscrepancy; {
			case isUsed && (got == nil || got.English != whole.English):
				t.Errorf("the audit of the case finds %v, want %v", got, whole)
			case !isUsed && got != nil:
				t.Errorf("the audit of the case finds %v, in a procedure that it need not compile", got)
			}
		})
	}
}
