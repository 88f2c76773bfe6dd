package procedure

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"

	"github.com/motcua/motcua/engine/i18n"
)

// See [licence] for the procedure that these tests change, and [reported] for the notation of diagnostics.

// vector is one line of testdata/guard/vectors.jsonl: a guard, facts, and the expected result
// (true, false or a GuardReason). An omitted field is unknown, and an omitted count is 0.
type vector struct {
	Guard    string
	Data     map[string]any
	Visits   map[string]int64
	Count    map[string]int64
	Children map[string]struct{ State, Outcome string }
	Overdue  map[string]bool
	Expired  map[string]bool
	Classes  []string
	Want     any
}

// vectorProcedure has a field of every type, and one name of everything else.
func vectorProcedure() *Definition {
	d := &Definition{
		Name: "vector",
		Data: []Field{
			{Name: "s", Type: String}, {Name: "n", Type: Integer}, {Name: "m", Type: Money}, {Name: "b", Type: Boolean},
			{Name: "d", Type: Date}, {Name: "i", Type: Instant}, {Name: "j", Type: Instant},
			{Name: "e", Type: Enum, Values: []string{"grant", "refuse"}}, {Name: "p", Type: String, Personal: true},
		},
		Timers:  []TimerDef{{Name: "legal"}},
		Classes: []Named{{Name: "remote"}, {Name: "island"}},
	}
	d.States = []StateDef{{Name: "here", Transitions: []TransitionDef{{Event: "go"}}, Opens: []ChildDef{{Name: "one"}, {Name: "two"}}}}
	return d
}

// facts implements Facts for a vector.
type facts struct{ *vector }

func (f facts) Has(field string) bool     { return f.Data[field] != nil }
func (f facts) Visits(state string) int64 { return f.vector.Visits[state] }
func (f facts) Count(event string) int64  { return f.vector.Count[event] }
func (f facts) Overdue(timer string) bool { return f.vector.Overdue[timer] }
func (f facts) Expired(timer string) bool { return f.vector.Expired[timer] }
func (f facts) Classes() []string         { return f.vector.Classes }
func (f facts) Received() calendar.Date   { return calendar.DateOf(2026, 3, 4) }
func (f facts) DaysOver(string) int64     { return 0 }

func (f facts) DistrictCalendar() *calendar.Calendar { return nil }
func (f facts) Child(n string) (string, Outcome) {
	c := f.Children[n]
	return c.State, Outcome(c.Outcome)
}

func (f facts) Outcomes() []Outcome {
	var all []Outcome
	for _, n := range []string{"one", "two"} {
		if o := f.Children[n].Outcome; o != "" {
			all = append(all, Outcome(o))
		}
	}
	return all
}

func (f facts) Value(field string) Value {
	v := f.Data[field]
	switch t := vectorProcedure().field(field).Type; x := v.(type) {
	case string:
		if t == Instant {
			at, err := time.Parse(time.RFC3339Nano, x)
			if err != nil {
				panic(err)
			}
			return Value{Type: t, Time: at}
		}
		return Value{Type: t, Text: x}
	case bool:
		if x {
			return Value{Type: t, Int: 1}
		}
		return Value{Type: t}
	case json.Number:
		n, err := x.Int64()
		if err != nil {
			panic(err)
		}
		return Value{Type: t, Int: n}
	}
	return Value{}
}

func TestGuardExpressionsEvaluateToResultsListedInTestVectorFile(t *testing.T) {
	file, err := os.Open(filepath.Join("testdata", "guard", "vectors.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	d := vectorProcedure()
	c := &compiler{def: d, children: children, guards: newGuardEnv(d, children)}
	in := json.NewDecoder(file)
	in.UseNumber()
	in.DisallowUnknownFields()
	n := 0
	for ; in.More(); n++ {
		var v vector
		if err := in.Decode(&v); err != nil {
			t.Fatal(err)
		}
		c.diagnostics = nil
		g := c.buildGuard("vector", v.Guard)
		if len(c.diagnostics) > 0 {
			t.Errorf("faults of buildGuard(%q) = %v; want none", v.Guard, c.diagnostics)
			continue
		}
		var got any
		got, err = g.Eval(facts{&v})
		if failed, ok := errors.AsType[*GuardError](err); ok {
			got = string(failed.Reason)
		} else if err != nil {
			t.Errorf("%s: the error is a %T", v.Guard, err)
		}
		if got != v.Want {
			t.Errorf("%s over %v: got %v, want %v", v.Guard, v, got, v.Want)
		}
	}
	if n < 60 {
		t.Errorf("only %d vectors", n)
	}
}

func TestNilGuardEvaluatesToTrue(t *testing.T) {
	var g *Guard
	if ok, err := g.Eval(nil); !ok || err != nil {
		t.Errorf("Eval of a nil guard = %v, %v; want true", ok, err)
	}
}

func BenchmarkGuard(b *testing.B) {
	d := vectorProcedure()
	c := &compiler{def: d, children: children, guards: newGuardEnv(d, children)}
	g := c.buildGuard("bench", "has(data.n) && count.go < 2")
	v := facts{&vector{Count: map[string]int64{"go": 1}, Data: map[string]any{"n": "x"}}}
	b.ReportAllocs()
	for b.Loop() {
		if ok, err := g.Eval(v); !ok || err != nil {
			b.Fatalf("Eval = %v, %v; want true", ok, err)
		}
	}
}

// A guard is described in words, with the titles of the procedure. If that is impossible, its
// source is shown.
func TestGuardsAreDescribedInPlainLanguage(t *testing.T) {
	d := permit()
	d.field("proposal").Titles = map[string]i18n.Text{"grant": t2("Grant it")}
	d.Data = append(d.Data, Field{Name: "outcome", Title: t2("Result of the check"), Type: Enum, Values: []string{"done"}})
	c := &compiler{def: d, children: func(string) *Definition { return consultation() }}
	c.guards = newGuardEnv(d, c.children)
	for guard, want := range map[string]string{
		"data.remote":                                                "remote area",
		"!data.remote && data.floors > 6":                            "not “Remote area” and floors is over 6",
		"has(data.remote) && data.remote":                            "remote area",
		"!has(data.remote) || data.floors == 1":                      "“Remote area” is not given or floors is 1",
		"data.proposal == 'grant'":                                   "proposal is grant it",
		"visits.sign + visits.check > 0":                             "the case has been in “Sign” or the case has been in “Check”",
		"data.outcome == 'done'":                                     "result of the check is done",
		"children.fire.outcome == 'done'":                            "“Consultation” is done",
		"data.remote && (data.floors > 6 || count.send_back > 0)":    "remote area and (floors is over 6 or “Send back” has happened)",
		"data.remote && visits.sign + visits.check > 0":              "remote area and (the case has been in “Sign” or the case has been in “Check”)",
		"data.remote || data.floors > 6 || count.send_back > 0":      "remote area or floors is over 6 or “Send back” has happened",
		"count.send_back == 0":                                       "“Send back” has not happened",
		"count.send_back < 2":                                        "the number of “Send back” is under 2",
		"count.sign <= count.send_back + visits.sign + visits.check": "the number of “Sign” is at most the number of “Send back”, “Sign” and “Check”",
		"!clocks.legal.overdue":                                      "“Time limit” has not run out",
		"'refused' in outcomes":                                      "a child case is refused",
		"outcomes.all(o, o == 'done')":                               "every child case is done",
		"data.floors * 2 > 6 && data.remote":                         "data.floors * 2 > 6 && data.remote",
		"data.area_note.startsWith('a')":                             "data.area_note.startsWith('a')",
		"outcomes.exists(o, 'done' == o)":                            "outcomes.exists(o, 'done' == o)",
		"(data.floors > 1 ? 1 : 2) == 1":                             "(data.floors > 1 ? 1 : 2) == 1",
		"data.floors > 1 == data.remote || true":                     "data.floors > 1 == data.remote || true",
	} {
		g := c.buildGuard("at", guard)
		if len(c.diagnostics) > 0 {
			t.Fatalf("faults of buildGuard(%q) = %v; want none", guard, c.diagnostics)
		}
		if got := g.Text().EN; got != want {
			t.Errorf("%s: %q, want %q", guard, got, want)
		}
	}
}

func TestHasProtectsOnlyReadsThatDependOnItsBeingTrue(t *testing.T) {
	for guard, isSafe := range map[string]bool{
		"has(data.large) ? data.large : false":             true,
		"!has(data.large) ? false : data.large":            true,
		"data.large ? true : false":                        false,
		"!has(data.large) ? data.large : false":            false,
		"has(data.large) ? false : data.large":             false,
		"data.large && data.large":                         false,
		"has(data.large) && has(data.note) || data.large":  false,
		"!has(data.large) && has(data.note) || data.large": false,
	} {
		l, want := newLicence(), ""
		l.Open.When = guard
		if !isSafe {
			want = "C21 open.when [large] [open]"
		}
		if got := reported("C18", "C21")(l); got != want {
			t.Errorf("%s gives %q, want %q", guard, got, want)
		}
	}
}

func TestConditionOfMoreThan400CharactersIsReportedWhereverItAppears(t *testing.T) {
	condition := func(length int, letter string) string {
		return "data.note == '" + strings.Repeat(letter, length-len("data.note == ''")) + "'"
	}
	runLicence(t, reported("C19"), []licenceCase{
		{"400 characters", func(l *licence) { l.Open.When = condition(400, "ế") }, ""},
		{"401 characters in two places", func(l *licence) {
			l.Open.When = condition(401, "a")
			l.pass.When = l.Open.When
		}, "C19 open.when\nC19 states.check.transitions.pass.when"},
	})
}
