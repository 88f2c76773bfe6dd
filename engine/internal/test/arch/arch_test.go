package arch

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestEveryPackageFollowsArchitectureRules(t *testing.T) {
	for _, p := range load(t).sorted() {
		for _, breach := range check(p) {
			t.Error(breach)
		}
	}
}

// A rule about a path that no longer exists checks nothing, so a rename must update the rule too.
func TestArchitectureRulesReferOnlyToExistingPaths(t *testing.T) {
	paths := slices.Concat(
		slices.Concat(layers...), frontEnds, itemStores, pure, withoutExample, embedded, parts, embedderPackages, promised,
		[]string{districts, zoneReader, fsmCaller, catalogueInstaller},
	)
	imports := slices.Clone(rendering)
	for from, to := range importsInLayer {
		paths = append(paths, from, to)
	}
	for from, to := range onlyImports {
		paths = append(append(paths, from), to...)
	}
	for from, to := range responseUsers {
		paths = append(append(paths, from), to...)
	}
	for _, users := range libraryUsers {
		paths = append(paths, users...)
	}
	for _, b := range bans {
		paths = slices.Concat(paths, b.in, b.except)
		imports = append(imports, b.imports...)
	}
	for _, imported := range imports {
		if dir, ours := strings.CutPrefix(imported, module); ours {
			paths = append(paths, dir)
		}
	}
	for _, path := range paths {
		if _, err := os.Stat(filepath.Join(root, path)); err != nil {
			t.Errorf("a rule names %s, which is gone: %v", path, err)
		}
	}
}
