package procedure

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

func init() { testenv.FixProperties(8) }

// catalogue holds definitions by name.
type catalogue map[string]*Definition

func (c catalogue) find(name string) *Definition { return c[name] }

// add adds a procedure with one open state, whose opening needs the given documents.
func (c catalogue) add(name string, attachments ...Document) *Definition {
	d := &Definition{
		Language: 1, Name: name, Version: 1, Title: t2(name), Legal: Legal{Basis: []string{"Điều 1"}},
		Roles: []Named{{"desk", t2("Desk")}},
		Open:  &TransitionDef{Title: t2("Open"), By: []string{"desk"}, To: "work"},
		States: []StateDef{
			{Name: "work", Owner: "desk", Duty: t2("Work"), Within: within("2 days"), Transitions: []TransitionDef{
				{Event: "finish", Title: t2("Finish"), To: "finished"},
				{Event: "pass", Title: t2("Pass on"), To: "other"},
			}},
			{Name: "other", Owner: "desk", Duty: t2("Work"), Within: within("2 days"), Transitions: []TransitionDef{
				{Event: "finish", To: "finished"}, {Event: "drop", Title: t2("Drop"), To: "dropped"},
			}},
			{Name: "finished", Title: t2("Finished"), Outcome: Done},
			{Name: "dropped", Title: t2("Dropped"), Outcome: Refused},
		},
	}
	for _, p := range attachments {
		p.Title = t2(p.Name)
		d.Documents = append(d.Documents, p)
		d.Open.Needs = append(d.Open.Needs, Need{Name: p.Name})
	}
	c[name] = d
	return d
}

func from(name string, procedures ...string) Document {
	return Document{Name: name, ResultOf: procedures}
}

// diagnostics compiles a procedure of the catalogue and lists its diagnostics.
func (c catalogue) diagnostics(t interface{ Fatalf(string, ...any) }, name string) string {
	m, diags := Compile(c[name], c.find)
	if m == nil {
		t.Fatalf("Compile(%s) gave no machine: %s", name, brief(diags))
	}
	return brief(diags)
}

func TestMutualResultDependencyIsReportedAsCycle(t *testing.T) {
	c := catalogue{}
	c.add("alley", from("land_plan", "land-use"))
	c.add("land-use", from("alley_plan", "alley"))
	c.add("house", from("land_plan", "land-use")) // depends on the cycle, but is not part of it
	c.add("renewal", from("old_card", "renewal"))
	c.add("far", from("title", "nowhere"))
	for name, want := range map[string]string{
		"alley":    "C42W documents.land_plan.result_of [alley (land_plan) → land-use (alley_plan) → alley]",
		"land-use": "C42W documents.alley_plan.result_of [land-use (alley_plan) → alley (land_plan) → land-use]",
		"house":    "",
		"renewal":  "C42W documents.old_card.result_of [renewal (old_card) → renewal]",
		"far":      "C43W documents.title.result_of [nowhere]",
	} {
		if got := c.diagnostics(t, name); got != want {
			t.Errorf("%s: got %s\nwant %s", name, got, want)
		}
	}
}

// There is no cycle if some path to the result avoids it.
func TestDocumentDependencyCycleIsNotReportedIfSomePathToResultAvoidsIt(t *testing.T) {
	opening := func(d *Definition) *TransitionDef { return d.Open }
	for name, change := range map[string]func(alley *Definition, c catalogue){
		"another procedure gives the paper too": func(d *Definition, c catalogue) {
			c.add("survey")
			d.Documents[0].ResultOf = []string{"land-use", "survey"}
		},
		"a procedure that nobody here knows gives it too": func(d *Definition, _ catalogue) {
			d.Documents[0].ResultOf = []string{"land-use", "nowhere"}
		},
		"it is had otherwise": func(d *Definition, _ catalogue) { d.Documents[0].ResultOf = nil },
		"it may be left out":  func(d *Definition, _ catalogue) { opening(d).Needs[0].Optional = true },
		"one branch does without": func(d *Definition, _ catalogue) {
			o := opening(d)
			o.Choose = []BranchDef{{When: "count.finish > 0", To: "work", Needs: o.Needs}, {To: "other"}}
			o.Needs, o.To = nil, ""
		},
		"only a refusal wants it": func(d *Definition, _ catalogue) {
			d.transitionDef("other", "drop").Needs, opening(d).Needs = opening(d).Needs, nil
		},
		"only a detour wants it": func(d *Definition, _ catalogue) {
			d.transitionDef("work", "pass").Needs, opening(d).Needs = opening(d).Needs, nil
		},
	} {
		c := catalogue{}
		alley := c.add("alley", from("land_plan", "land-use"))
		c.add("land-use", from("alley_plan", "alley"))
		if got := c.diagnostics(t, "alley"); !strings.HasPrefix(got, "C42W") {
			t.Fatalf("before: %s", got)
		}
		change(alley, c)
		for _, p := range []string{"alley", "land-use"} {
			if got := c.diagnostics(t, p); strings.Contains(got, "C42") {
				t.Errorf("%s: faults of %s = %s; want no C42", name, p, got)
			}
		}
	}
}

// A document that only a refusal needs is not reported along with one that the result needs.
func TestDependencyCycleWarningOmitsDocumentNeededOnlyForRefusal(t *testing.T) {
	c := catalogue{}
	d := c.add("alley", from("land_plan", "land-use"), from("old_plan", "land-use"))
	c.add("land-use", from("alley_plan", "alley"))
	d.Open.Needs = nil
	d.transitionDef("work", "finish").Needs, d.transitionDef("other", "finish").Needs = needs("land_plan"), needs("land_plan")
	d.transitionDef("other", "drop").Needs = needs("old_plan")
	if got := c.diagnostics(t, "alley"); got != "C42W documents.land_plan.result_of [alley (land_plan) → land-use (alley_plan) → alley]" {
		t.Errorf("faults of alley = %s; want only C42W, for the circle through land_plan and alley_plan", got)
	}
}

// A cycle of any length is reported at each of its procedures, and not at those that merely
// depend on it.
func TestDependencyCycleOfAnyLengthIsReportedAtEachMember(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 40).Draw(t, "length")
		c := catalogue{}
		for i := range n {
			c.add(fmt.Sprintf("ring%d", i), from("next", fmt.Sprintf("ring%d", (i+1)%n)), from("plain", "leaf"))
		}
		c.add("leaf")
		c.add("beside", from("ring", "ring0"))
		for _, name := range []string{"leaf", "beside", "ring0", fmt.Sprintf("ring%d", n/2), fmt.Sprintf("ring%d", n-1)} {
			got := c.diagnostics(t, name)
			if ring := strings.HasPrefix(name, "ring"); ring != (strings.Count(got, "C42") == 1) || ring && strings.Count(got, "→") != n {
				t.Fatalf("%s of %d: %s", name, n, got)
			}
		}
	})
}

// In any catalogue, a cycle is reported exactly when a naive search finds a result that an applicant cannot obtain
// without already having some result. Once the reported cycles are fixed, every result is obtainable.
func TestDependencyCyclesAgreeWithNaiveSearch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := catalogue{}
		names := []string{"a", "b", "c", "d"}
		for _, name := range names {
			var attachments []Document
			for i := range rapid.IntRange(0, 4).Draw(t, name+" papers") {
				givers := rapid.SliceOfNDistinct(rapid.SampledFrom(append(names, "nowhere")), 1, 2, rapid.ID[string]).Draw(t, name+" givers")
				attachments = append(attachments, from(fmt.Sprintf("p%d", i), givers...))
			}
			d := c.add(name, attachments...)
			places := []*[]Need{
				&d.Open.Needs,
				&d.transitionDef("work", "finish").Needs,
				&d.transitionDef("work", "pass").Needs,
				&d.transitionDef("other", "finish").Needs,
				&d.transitionDef("other", "drop").Needs,
			}
			d.Open.Needs = nil
			for _, p := range attachments {
				for range rapid.IntRange(1, 2).Draw(t, "places") {
					at := rapid.SampledFrom(places).Draw(t, "place")
					if !slices.ContainsFunc(*at, func(n Need) bool { return n.Name == p.Name }) {
						*at = append(*at, Need{Name: p.Name, Optional: rapid.IntRange(0, 5).Draw(t, "optional") == 0})
					}
				}
			}
		}
		stuck := func() (list []string) {
			for _, name := range names {
				if !c.obtainable(name, nil) {
					list = append(list, name)
				}
			}
			return list
		}
		before := stuck()
		mended := map[*Document]bool{}
		for _, name := range names {
			_, diags := Compile(c[name], c.find)
			for _, f := range diags {
				if f.Code != "C42" {
					continue
				}
				if !slices.Contains(before, name) {
					t.Fatalf("%s can be had, yet %s", name, f)
				}
				c.follow(t, f.Args[0])
				for i := range c[name].Documents {
					if d := &c[name].Documents[i]; f.Path == "documents."+d.Name+".result_of" {
						mended[d] = true
					}
				}
			}
		}
		for d := range mended {
			d.ResultOf = nil
		}
		if (len(mended) > 0) != (len(before) > 0) || len(stuck()) > 0 {
			t.Fatalf("cannot be had: %v, when %d papers are mended %v", before, len(mended), stuck())
		}
	})
}

// obtainable reports whether an applicant can get the result of a procedure. It tries every path, and every procedure
// that supplies a document on that path. The under parameter lists the procedures that are waiting for this result.
func (c catalogue) obtainable(name string, under []string) bool {
	d := c[name]
	if d == nil {
		return true
	}
	if slices.Contains(under, name) {
		return false
	}
	under = append(slices.Clone(under), name)
	have := func(needs []Need) bool {
		for _, n := range needs {
			i := slices.IndexFunc(d.Documents, func(p Document) bool { return p.Name == n.Name })
			givers := d.Documents[i].ResultOf
			if !n.Optional && len(givers) > 0 && !slices.ContainsFunc(givers, func(g string) bool { return c.obtainable(g, under) }) {
				return false
			}
		}
		return true
	}
	way := func(transitions ...*TransitionDef) bool {
		return !slices.ContainsFunc(transitions, func(m *TransitionDef) bool { return !have(m.Needs) })
	}
	return way(d.Open, d.transitionDef("work", "finish")) || way(d.Open, d.transitionDef("work", "pass"), d.transitionDef("other", "finish"))
}

// follow checks a formatted cycle: each document must be the result of the next procedure.
func (c catalogue) follow(t *rapid.T, circle string) {
	steps := strings.Split(circle, " → ")
	for i, step := range steps[:len(steps)-1] {
		name, attachment, _ := strings.Cut(strings.TrimSuffix(step, ")"), " (")
		next, _, _ := strings.Cut(steps[i+1], " (")
		if !slices.ContainsFunc(c[name].Documents, func(d Document) bool { return d.Name == attachment && slices.Contains(d.ResultOf, next) }) {
			t.Fatalf("%s: %s does not want %s of %s", circle, name, attachment, next)
		}
	}
	if first, _, _ := strings.Cut(steps[0], " ("); first != steps[len(steps)-1] {
		t.Fatalf("%s does not come back", circle)
	}
}

func TestDependencyCycleIsReportedEvenIfItAlsoWaitsForAnotherCycle(t *testing.T) {
	c := catalogue{}
	c.add("alley", from("land_plan", "land-use"))
	c.add("land-use", from("alley_plan", "alley"), from("card", "renewal"))
	c.add("renewal", from("card", "renewal"))
	want := "C42W documents.land_plan.result_of [alley (land_plan) → land-use (alley_plan) → alley]"
	if got := c.diagnostics(t, "alley"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProcedureMayNameItselfAsIssuerBeforeItIsInCatalogue(t *testing.T) {
	runLicence(t, reported("C43"), []licenceCase{
		{"itself", func(l *licence) { l.Documents[1].ResultOf = []string{"licence"} }, ""},
		{"another unknown procedure", func(l *licence) {
			l.Documents[1].ResultOf = []string{"survey"}
		}, "C43W documents.plan.result_of [survey]"},
	})
}
