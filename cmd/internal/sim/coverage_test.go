package sim

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
)

// exempt takes the place of an action in testdata/operations.txt, for an operation that the simulation leaves out.
const exempt = "!"

// readOperations returns the action of each name in testdata/operations.txt.
func readOperations(t *testing.T) map[string]string {
	text, err := os.ReadFile(filepath.Join("testdata", "operations.txt"))
	if err != nil {
		t.Fatal(err)
	}
	table, action := map[string]string{}, ""
	for _, line := range parseScript(string(text)) {
		switch sign, rest, _ := strings.Cut(string(line), " "); {
		case sign == exempt && rest != "":
			action = exempt
		case sign == "=" && findAction(rest) == nil:
			t.Errorf("operations.txt names the action %q, which does not exist", rest)
		case sign == "=":
			action = rest
		default:
			for name := range strings.SplitSeq(string(line), ", ") {
				table[name] = action
			}
		}
	}
	return table
}

// libraryOperations returns the operations of the core and its features: the exported functions that take a context,
// and the exported methods of their main types.
func libraryOperations() (names []string) {
	const (
		method   = `\((?:\w+ )?\*?(Client|Engine|Access|Checkpointer)\) ([A-Z]\w*)\(`
		function = `([A-Z]\w*)\(\s*ctx\b`
	)
	folders := []string{
		"engine", "engine/admin", "engine/audit", "engine/signin", "engine/backup", "engine/notification",
		"engine/notification/webhook", "engine/report",
	}
	for _, folder := range folders {
		for _, m := range searchSource(`(?m)^func (?:`+method+`|`+function+`)`, folder+"/*.go") {
			parts := filter(m[1:], func(part string) bool { return part != "" })
			names = append(names, filepath.Base(folder)+"."+strings.Join(parts, "."))
		}
	}
	return names
}

// storedKinds returns the kinds of entry, record and item that the source declares, such as "entry opened".
func storedKinds() (names []string) {
	for class, found := range map[string][][]string{
		"entry ":  searchSource(`\w Kind = "(.+?)"`, "engine/domain/journal/kind.go"),
		"record ": searchSource(`Kind += "(.+?)"`, "engine/domain/configlog/*.go", "engine/domain/organisation/fact.go"),
		"item ":   searchSource(`= declare\("(.+?)"`, "engine/internal/storage/kv/tables.go"),
	} {
		for _, m := range found {
			names = append(names, class+m[1])
		}
	}
	return names
}

// Every operation must have an action, or a reason why it has none. A test in cmd/motcua checks the same for the
// command line.
func TestEveryOperationIsSimulatedOrExempted(t *testing.T) {
	table, operations := readOperations(t), slices.Concat(libraryOperations(), routes())
	for _, name := range operations {
		if table[name] == "" && !strings.HasPrefix(name, "GET ") {
			t.Errorf("%s is not in the simulation; give it an action or an exemption in testdata/operations.txt", name)
		}
	}
	for _, name := range slices.Concat(operations, storedKinds()) {
		delete(table, name)
	}
	for name := range table {
		if !strings.HasPrefix(name, "motcua ") {
			t.Errorf("%s does not exist; remove it from testdata/operations.txt", name)
		}
	}
}

// coverage records what has occurred in some runs. A nil coverage records nothing.
type coverage struct {
	// seen has the kinds that were stored, and each route that has succeeded, followed by the action that used it.
	seen map[string]bool
	mux  *http.ServeMux
}

func newCoverage() *coverage {
	c := &coverage{seen: map[string]bool{}, mux: http.NewServeMux()}
	for _, route := range routes() {
		c.mux.Handle(route, http.NotFoundHandler())
	}
	return c
}

// addRequest records a request that has succeeded.
func (c *coverage) addRequest(action string, r request) {
	if c != nil {
		_, route := c.mux.Handler(httptest.NewRequest(r.method, r.path, nil))
		c.seen[route+" "+action] = true
	}
}

// addStored records what the database holds after a step.
func (c *coverage) addStored(w *world) {
	if c == nil {
		return
	}
	for label := range w.cases {
		for _, e := range w.newEntries(label) {
			c.seen["entry "+string(e.Kind)] = true
		}
	}
	c.addItems(w)
	if w.step() != ending[0] { // the configuration log only grows, so read it once, at the end
		return
	}
	for _, district := range []string{wardA, wardB} {
		history, err := admin.For(w.engine.Operator().InDistrict(district)).DistrictHistory(w.ctx)
		w.check(err)
		for _, change := range history.Changes {
			c.seen["record "+change.Kind] = true
		}
	}
}

// addItems records the kinds of item that the database holds now.
func (c *coverage) addItems(w *world) {
	if c == nil {
		return
	}
	items, err := w.store.Items(w.ctx, "", "")
	w.check(err)
	for _, item := range items {
		c.seen["item "+item.Kind] = true
	}
}

// missing returns what should have occurred, but has not, sorted.
func (c *coverage) missing(table map[string]string) (names []string) {
	for _, kind := range storedKinds() {
		if !c.seen[kind] && table[kind] != exempt {
			names = append(names, kind)
		}
	}
	for _, route := range routes() {
		if action := table[route]; action != "" && action != exempt && !c.seen[route+" "+action] {
			names = append(names, route)
		}
	}
	slices.Sort(names)
	return names
}
