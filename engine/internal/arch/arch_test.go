package arch

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"
)

// planted breaks by hand the rules that no table lists. A line's comment is part of the expected report.
var planted = map[string]string{
	"engine/casefile/planted/planted.go": `package planted

import (
	"cmp"
	_ "github.com/motcua/motcua/engine/store" // may not import
	_ "github.com/looplab/fsm" // may not import
	_ "os" // may not import
	_ "math/rand/v2" // may not import
	"maps"
	"slices"
	t "time"
)

type silentTable map[string]int

func planted(m silentTable, f func() map[int]int, d t.Duration, at t.Time) {
	_ = t.Now() // time.Now
	_ = at.Local() // (time.Time).Local
	go planted(m, f, d, at) // waits
	_ = make(chan int) // waits
	_ = d.Hours() // fraction
	_ = 3 * 0.5 // fraction
	for range m { // walks a map
	}
	for range f() { // walks a map
	}
	for range maps.Keys(m) { // maps.Keys
	}
	_ = slices.Sorted(maps.Keys(m))
}

func Silent() {} // Silent is exported
type Mute int // Mute is exported
const Dumb = 1
func (Mute) Say() {} // Say is exported
`,
	"cmd/motcua/planted/items.go": `package planted

import (
	"context"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/store"
)

type writer interface {
	PutItems(context.Context, string, []store.Item) error
}

func items(ctx context.Context, s store.Store, m *memory.Store, w writer) {
	_ = s.PutItems(ctx, "ward", nil) // may not call PutItems
	_ = m.PutItems // may not call PutItems
	_ = w.PutItems(ctx, "ward", nil) // may not call PutItems
	_, _ = s.Item(ctx, "secret", "ward", "") // may not call Item
	_, _ = s.Items(ctx, "secret", "ward") // may not call Items
	_ = store.Item{Kind: "secret"} // without a table
	_ = []store.Item{{Kind: "secret"}} // without a table
}
`,
	"adapters/memory/planted/planted.go": `package planted

import (
	"cmp"
	_ "database/sql" // may not import
	_ "github.com/motcua/motcua/adapters/sqlite" // may not import
	_ "github.com/motcua/motcua/engine" // may not import
	_ "github.com/goccy/go-yaml" // may not import
)
`,
}

// plant returns the planted files, and one more that breaks each entry of each table.
func plant() map[string]string {
	files := maps.Clone(planted)
	add := func(room, code string) {
		if path.Ext(room) != ".go" { // a rule about one file takes the same way as one about a folder
			files[fmt.Sprintf("%s/planted/breach%d.go", room, len(files))] = "package planted\n" + code + "\n"
		}
	}
	importing := func(room, imported, want string) { add(room, `import _ "`+imported+`" // `+want) }
	for i, groups := range layers[:len(layers)-1] {
		for _, room := range groups {
			importing(room, module+layers[i+1][0], "may not import")
		}
	}
	for _, room := range pure {
		add(room, "import \"time\"\nvar _ = time.Now() // time.Now")
	}
	for _, library := range slices.Sorted(maps.Keys(libraryUsers)) {
		importing("engine/access", library, "may not import")
	}
	for _, b := range bans {
		for _, room := range b.in {
			for _, imported := range b.imports {
				importing(room, imported, b.rule)
			}
			for _, name := range b.uses {
				parts := strings.Split(name, ".")
				if len(parts) == 3 {
					name = "(*" + parts[0] + "." + parts[1] + ")." + parts[2]
				}
				elsewhere := map[string]string{"time": "time", "http": "net/http", "csv": "encoding/csv", "excelize": "github.com/xuri/excelize/v2", "engine": module + "engine"}
				imported := cmp.Or(elsewhere[parts[0]], module+"engine/"+parts[0])
				add(room, `import "`+imported+"\"\nvar _ = "+name+" // "+b.rule)
			}
		}
	}
	return files
}

// root is the folder of the module, as seen from this package.
const root = "../../.."

// loaded holds the packages of the module with the planted ones.
var loaded = sync.OnceValues(func() ([]*packages.Package, error) {
	dir, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	overlay := map[string][]byte{}
	for name, text := range plant() {
		overlay[filepath.Join(dir, name)] = []byte(text)
	}
	return packages.Load(&packages.Config{
		Dir: dir, Overlay: overlay,
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo,
	}, "./...")
})

func isPlanted(p *packages.Package) bool { return path.Base(p.PkgPath) == "planted" }

// load returns either the planted packages or the real ones.
func load(t *testing.T, planted bool) (some []*packages.Package) {
	t.Helper()
	all, err := loaded()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range all {
		if !isPlanted(p) && len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
		if isPlanted(p) == planted {
			some = append(some, p)
		}
	}
	return some
}

func TestEveryRoomKeepsItsRules(t *testing.T) {
	for _, p := range load(t, false) {
		for _, fault := range check(p) {
			t.Error(fault)
		}
	}
}

func TestRulesNameWhatExists(t *testing.T) {
	names := slices.Concat(slices.Concat(layers...), pure, doors, itemStores)
	for _, b := range bans {
		names = slices.Concat(names, b.in, b.except)
	}
	for _, name := range names {
		if _, err := os.Stat(filepath.Join(root, name)); err != nil {
			t.Errorf("a rule names %s, which is gone: %v", name, err)
		}
	}
}

func TestEveryRuleCatchesAPlantedBreach(t *testing.T) {
	var found []string
	for _, p := range load(t, true) {
		found = append(found, check(p)...)
	}
	for name, text := range plant() {
		for i, line := range strings.Split(text, "\n") {
			_, want, ok := strings.Cut(line, " // ")
			place := fmt.Sprintf("%s:%d: ", name, i+1)
			if ok && !slices.ContainsFunc(found, func(f string) bool { return strings.HasPrefix(f, place) && strings.Contains(f, want) }) {
				t.Errorf("%s is not found: %s", place, line)
			}
		}
	}
	if !slices.Contains(found, "engine/casefile/planted: package has no doc comment") {
		t.Error("a package without a comment is not found")
	}
}
