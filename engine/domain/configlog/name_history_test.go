package configlog

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/organisation"
)

// career records one change to the officer binh each day, and keeps the name that a store would hold.
type career struct {
	t      *testing.T
	state  *State
	stored Name
	days   []time.Time
}

func (c *career) step(what string) {
	at := time.Date(2026, 3, 1+len(c.days), 0, 0, 0, 0, time.UTC)
	c.days = append(c.days, at)
	var records []Record
	var err error
	switch what {
	case "join", "leave":
		unit := organisation.Unit{ID: "land"}
		if what == "join" {
			unit.Officers = []organisation.Officer{{ID: "binh", Roles: []string{"clerk"}}}
		}
		facts := c.state.Timeline.DiffFile(&organisation.File{District: "ward", Units: []organisation.Unit{unit}})
		records, err = c.state.RecordsForFacts(facts, CommandLine, at)
	case "tamper":
		c.stored.Name = "Forged"
	case "erase":
		c.stored = Name{}
		records, err = c.state.WithNames(nil, Names{"binh": ""}, nil, CommandLine, at)
	default:
		c.stored = Name{Person: organisation.Person{Name: what}, Earlier: c.state.EarlierNames("binh", c.stored)}
		records, err = c.state.WithNames(nil, Names{"binh": c.stored.Commitment()}, nil, CommandLine, at)
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.state, err = c.state.With(records)
	if err != nil {
		c.t.Fatal(err)
	}
}

func TestNameAtReturnsOfficersNameAtGivenTime(t *testing.T) {
	for _, test := range []struct{ steps, want []string }{
		{[]string{"join", "A", "B", "C"}, []string{"A", "A", "B", "C"}},
		{[]string{"join", "A", "leave", "join", "B"}, []string{"A", "A", "A", "A", "B"}},
		{[]string{"join", "A", "B", "erase", "C"}, []string{"", "", "", "C", "C"}},
		{[]string{"join", "A", "tamper", "B"}, []string{"", "", "", "B"}},
		{[]string{"join", "leave", "join", "A"}, []string{"", "A", "A", "A"}},
	} {
		c := career{t: t, state: &State{District: "ward"}}
		for _, step := range test.steps {
			c.step(step)
		}
		var got []string
		for _, day := range c.days {
			got = append(got, c.state.NameAt("binh", c.stored.History(), day.Add(time.Hour)))
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("after each of %q: got %q, want %q", test.steps, got, test.want)
		}
	}
}

func TestCommitmentHashChangesWithOfficersEarlierNames(t *testing.T) {
	a := Name{Person: organisation.Person{Name: "A"}}
	b := Name{Person: organisation.Person{Name: "B"}}
	seen := map[string]bool{}
	for _, earlier := range [][]Name{nil, {{}}, {a}, {b}, {a, b}, {b, a}} {
		commitment := Name{Person: a.Person, Earlier: earlier}.Commitment()
		if seen[commitment] {
			t.Errorf("the earlier names %v do not change the commitment", earlier)
		}
		seen[commitment] = true
	}
}

func TestCraftedFieldCannotForgeCommitmentToEarlierNames(t *testing.T) {
	first := Name{Person: organisation.Person{Name: "An"}}
	second := Name{Person: organisation.Person{Name: "Bình"}, Earlier: []Name{first}}
	for _, person := range []organisation.Person{
		{Name: "Bình\x00\x00\x00" + first.Commitment()},
		{Name: "Bình", Email: "\x00\x00" + first.Commitment()},
	} {
		forged := Name{Person: person}
		if forged.Commitment() == second.Commitment() {
			t.Errorf("%#v passes for a name that has replaced another", person)
		}
	}
}
