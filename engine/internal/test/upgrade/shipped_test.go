package upgrade

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/procedures"
)

// procedureSum is the format of a line of procedures.sum: a procedure's name, version and rules hash.
const procedureSum = "%s %d %s\n"

// A database refuses other rules for a version that it has published, so it could never adopt such a change.
// A template or the compiler can change the rules too, without any edit of the procedure's file.
func TestShippedProcedureWithChangedRulesHasNewVersion(t *testing.T) {
	shipped := shippedProcedures(t)
	for _, release := range releases(t) {
		sums, err := os.ReadFile(filepath.Join(release, "procedures.sum"))
		must(t, err)

		for line := range strings.Lines(string(sums)) {
			var name, hash string
			var version int
			_, err := fmt.Sscanf(line, procedureSum, &name, &version, &hash)
			must(t, err)

			current, stillShips := shipped[name]
			if stillShips && current.RulesHash != hash && current.Version <= version {
				t.Errorf("the rules of %s have changed since release %s; raise its version above %d",
					name, filepath.Base(release), version)
			}
		}
	}
}

// shippedProcedures compiles the catalogue, the examples and the retired procedures, and returns them by name.
func shippedProcedures(t *testing.T) map[string]*procedure.Machine {
	names := procedures.Names()
	for _, folder := range []string{"examples", "retired"} {
		for _, path := range get(filepath.Glob(filepath.Join(root, "procedures", folder, "*.yaml"))) {
			names = append(names, strings.TrimSuffix(filepath.Base(path), ".yaml"))
		}
	}

	shipped := map[string]*procedure.Machine{}
	for _, name := range names {
		machine, _, diags := source.Procedure(name, get(procedures.Load(name)), procedures.Load)
		if machine == nil {
			t.Fatalf("%s does not compile: %v", name, diags)
		}
		shipped[name] = machine
	}
	return shipped
}

// procedureSums returns the content of procedures.sum for what ships today.
func procedureSums(t *testing.T) (lines []byte) {
	shipped := shippedProcedures(t)
	for _, name := range slices.Sorted(maps.Keys(shipped)) {
		lines = fmt.Appendf(lines, procedureSum, name, shipped[name].Version, shipped[name].RulesHash)
	}
	return lines
}
