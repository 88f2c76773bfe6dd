package decider

import (
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/internal/test/generate"
)

// For the notation of times and commands, see world_test.go.

func init() { testenv.FixProperties(20) }

// catalogue is where the shipped procedures are.
const catalogue = "../../../procedures/catalogue"

// TestRandomCasesOfShippedProceduresSatisfyDeciderInvariants runs the laws on random cases of the real procedures.
func TestRandomCasesOfShippedProceduresSatisfyDeciderInvariants(t *testing.T) {
	onTheCatalogue(t, func(r *rapid.T, h *history) {
		if h.wander(r, t); h.c.Started() {
			h.checkLaws(r, t)
		}
	})
}

func TestRandomCasesOfRandomProceduresSatisfyDeciderInvariants(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		drawn := generate.NewProcedure(r, generate.Choices{"confidential": "no", "rooms": "no"})
		m, _, problems := source.Procedure(generate.Name+".yaml", []byte(drawn.Text), drawn.File)
		if m == nil {
			r.Fatal(problems)
		}

		h := newHistory(m, weekdays(t), timeline(t, everyRole(m)))
		if h.wander(r, t); h.c.Started() {
			h.checkLaws(r, t)
		}
	})
}

// newHistory returns the history of a case of m before its first step.
func newHistory(m *procedure.Machine, cal *calendar.Calendar, org *organisation.Timeline) *history {
	fresh := func() *world {
		c := &casefile.Case{ID: "case-1", District: "d1", Parent: journal.CaseRef{Case: "case-0", District: "d1"}}
		return &world{m: m, cal: cal, org: org, c: c}
	}
	return &history{world: fresh(), fresh: fresh}
}

// onTheCatalogue checks a property on new cases of each shipped procedure. It runs a
// fifth of the usual checks for each, because they are many and alike.
func onTheCatalogue(t *testing.T, property func(*rapid.T, *history)) {
	usual, _ := strconv.Atoi(flag.Lookup(rapidChecks).Value.String())
	setChecks(t, max(usual/5, 1))
	for _, m := range append(catalogueMachines(t), machine(t, "objection")) { // the last has dated limits and repeats
		t.Run(m.Name, func(t *testing.T) {
			org := timeline(t, everyRole(m))
			cal := weekdays(t)
			rapid.Check(t, func(r *rapid.T) { property(r, newHistory(m, cal, org)) })
		})
	}
}

const rapidChecks = "rapid.checks"

// setChecks sets how many random cases each property gets, until the test ends.
func setChecks(t *testing.T, n int) {
	usual := flag.Lookup(rapidChecks).Value.String()
	_ = flag.Set(rapidChecks, strconv.Itoa(n))
	t.Cleanup(func() { _ = flag.Set(rapidChecks, usual) })
}

// catalogueMachines compiles the shipped procedures.
func catalogueMachines(t *testing.T) (all []*procedure.Machine) {
	files, err := filepath.Glob(filepath.Join(catalogue, "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no procedures in %s: %v", catalogue, err)
	}
	lookup := func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(catalogue, name+".yaml")) }
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		b, err := lookup(name)
		if err != nil {
			t.Fatal(err)
		}
		m, _, fieldErrs := source.Procedure(file, b, lookup)
		if m == nil {
			t.Fatalf("Procedure(%s) gave no machine: %v", file, fieldErrs)
		}
		all = append(all, m)
	}
	return all
}

// everyRole binds each role of a procedure to two units of two officers.
func everyRole(m *procedure.Machine) organisation.File {
	f := organisation.File{District: "d1"}
	for _, role := range m.Roles {
		b := organisation.Binding{Role: role.Name}
		for _, n := range []string{"-1", "-2"} {
			unit := role.Name + n
			f.Units = append(f.Units, organisation.Unit{
				ID: unit, Head: unit + "-a", Officers: officers(unit+"-a:"+role.Name, unit+"-b:"+role.Name),
			})
			b.Units = append(b.Units, unit)
		}
		f.Roles = append(f.Roles, b)
	}
	return f
}

// wander draws steps of any procedure.
func (h *history) wander(r *rapid.T, tb testing.TB) {
	now := at("2026-03-02 09:00")
	for n := rapid.IntRange(1, 20).Draw(r, "steps"); n > 0; n-- {
		cmd := h.drawEnd(r, now)
		if cmd == nil {
			cmd = h.drawTransition(r, now)
		}
		h.step(tb, step{now, cmd})
		now = now.Add(gap(r))
	}
}
