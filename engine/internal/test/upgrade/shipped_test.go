package upgrade

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/procedures"
)

// A database refuses other rules or texts for a version that it has published, so it could never adopt such a change.
// A template or the compiler can change a procedure too, without any edit of the procedure's file.
func TestChangedShippedProcedureHasNewVersion(t *testing.T) {
	shipped := shippedProcedures(t)
	var sums []string
	for _, release := range releases(t) {
		sums = append(sums, get(filepath.Glob(unpacked(t, release, "procedures*.sum")))...)
	}

	for _, path := range sums {
		for line := range strings.Lines(string(get(os.ReadFile(path)))) {
			fields := strings.Fields(line)
			name, version, hashes := fields[0], get(strconv.Atoi(fields[1])), fields[2:]
			current, stillShips := shipped[name]
			if !stillShips || current.Version > version {
				continue
			}

			// Releases before 0.9.0 recorded only the hash of the rules.
			currentHashes := []string{current.RulesHash, current.TextsHash}[:len(hashes)]
			if !slices.Equal(currentHashes, hashes) {
				t.Errorf("the rules or texts of %s differ from those of release %s; raise its version above %d",
					name, filepath.Base(filepath.Dir(path)), version)
			}
		}
	}
}

// shippedProcedures compiles the catalogue and the examples, and returns them by name.
func shippedProcedures(t *testing.T) map[string]*procedure.Machine {
	names := procedures.Names()
	for _, path := range get(filepath.Glob(filepath.Join(root, "procedures", "examples", "*.yaml"))) {
		names = append(names, strings.TrimSuffix(filepath.Base(path), ".yaml"))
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

// procedureSums returns the content of procedures.sum for what ships today. Each line has a procedure's name, its
// version, and the hashes of its rules and texts.
func procedureSums(t *testing.T) (lines []byte) {
	shipped := shippedProcedures(t)
	for _, name := range slices.Sorted(maps.Keys(shipped)) {
		m := shipped[name]
		lines = fmt.Appendln(lines, name, m.Version, m.RulesHash, m.TextsHash)
	}
	return lines
}
