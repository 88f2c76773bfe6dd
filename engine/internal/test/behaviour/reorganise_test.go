package behaviour

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

const letter = `
language: 1
procedure: letter
version: 1
title: Đơn thư | A letter
legal: {basis: [Luật]}
roles: {office: Phòng | Office}
timers:
  legal: {title: Thời hạn | Limit, basis: [Luật], within: 10 working days, warn_at: [1 working day before]}
open: {title: Nhận | Receive, by: office, to: work}
states:
  work:
    owner: office
    duty: Trả lời | Answer
    within: 5 working days
    transitions:
      pass: {title: Chuyển | Pass on, to: check}
  check:
    owner: office
    duty: Soát lại | Look again
    within: 2 working days
    transitions:
      back: {title: Trả lại | Send back, sends_back: true, to: work}
      settle: {title: Xong | Settle, to: done}
  done: {title: Xong | Done, outcome: done}
`

// country is a set of wards that is loaded into two engines. The busy engine is swept and queried after every step, and
// the idle engine only at the end.
type country struct {
	*rapid.T
	busy, idle *engine.Engine
	stores     [2]*memory.Store
	now        time.Time
	wards      []township
	names      int // the number of names generated so far
	cases      []engine.Result
}

type township struct {
	name            string
	continues       []string
	units           []place
	people          []string
	closures, leave []string
}

type place struct {
	id       string
	officers []string
	succeeds []string
}

func (w *township) file() string {
	var b, bound strings.Builder
	fmt.Fprintf(&b, "language: 1\ndistrict: %s\ncalendar: vietnam\n", w.name)
	for _, list := range []struct {
		key   string
		items []string
	}{{"continues", w.continues}, {"closures", w.closures}, {"leave", w.leave}} {
		if len(list.items) > 0 {
			fmt.Fprintf(&b, "%s: [%s]\n", list.key, strings.Join(list.items, ", "))
		}
	}
	b.WriteString("units:\n")
	for i, u := range w.units {
		fmt.Fprintf(&b, "  %s: {title: %s, succeeds: [%s], officers: {", u.id, u.id, strings.Join(u.succeeds, ", "))
		for j, o := range u.officers {
			fmt.Fprintf(&b, "%s%s: [office]", map[bool]string{true: ", "}[j > 0], o)
		}
		b.WriteString("}}\n")
		fmt.Fprintf(&bound, "%s%s", map[bool]string{true: ", "}[i > 0], u.id)
	}
	fmt.Fprintf(&b, "roles: {office: [%s]}\nprocedures: {letter: {version: 1}}\n", bound.String())
	return b.String()
}

func (l *country) name(kind string) string { l.names++; return fmt.Sprint(kind, "-", l.names) }

func pick[T any](l *country, what string, list []T) T { return rapid.SampledFrom(list).Draw(l.T, what) }

// drawPeople draws a list of people, which may be empty.
func (l *country) drawPeople(people []string) []string {
	return slices.DeleteFunc(slices.Clone(people), func(string) bool { return rapid.IntRange(0, 2).Draw(l.T, "left") == 0 })
}

// load loads a ward's file into both engines. It returns an error if the file is invalid.
func (l *country) load(w *township) error {
	for i, e := range []*engine.Engine{l.busy, l.idle} {
		if err := l.stores[i].Advance(l.Context(), l.now); err != nil {
			l.Fatal(err)
		}
		_, err := admin.For(e.Operator()).LoadDistricts(l.Context(), []source.File{DistrictFile(w.file())}, admin.LoadOptions{})
		if errors.Is(err, errs.ErrInvalid) {
			return err
		}
		if err != nil {
			l.Fatalf("LoadDistricts = %v, want no error or ErrInvalid for:\n%s", err, w.file())
		}
	}
	return nil
}

// change makes one random change to a ward's configuration, unless the new file would be invalid.
func (l *country) change() {
	at := rapid.IntRange(0, len(l.wards)-1).Draw(l.T, "ward")
	w := l.wards[at]
	w.units = slices.Clone(w.units)
	for i := range w.units {
		w.units[i].succeeds = nil
	}
	i := rapid.IntRange(0, len(w.units)-1).Draw(l.T, "unit")
	day := l.now.AddDate(0, 0, rapid.IntRange(-2, 6).Draw(l.T, "day")).Format(time.DateOnly)
	var gone []string
	switch pick(l, "change", []string{"people", "people", "rename", "split", "join", "close", "leave", "merge"}) {
	case "people":
		w.units[i].officers = l.drawPeople(w.people)
	case "rename":
		w.units[i] = place{l.name("unit"), w.units[i].officers, []string{w.units[i].id}}
	case "split":
		old := w.units[i].id
		w.units[i] = place{l.name("unit"), l.drawPeople(w.people), []string{old}}
		w.units = append(w.units, place{l.name("unit"), l.drawPeople(w.people), []string{old}})
	case "join":
		next := place{l.name("unit"), l.drawPeople(w.people), nil}
		for _, u := range w.units {
			next.succeeds = append(next.succeeds, u.id)
		}
		w.units = []place{next}
	case "close":
		w.closures = append(slices.Clone(w.closures), `{date: "`+day+`", title: Bão}`)
	case "leave":
		w.leave = []string{`{officer: ` + pick(l, "officer", w.people) + `, from: "` + day + `", to: "` + day + `"}`}
	case "merge":
		o := l.wards[(at+1)%len(l.wards)]
		if gone = []string{w.name, o.name}; w.name == o.name {
			gone = gone[:1]
		} else {
			w.people = slices.Concat(w.people, o.people)
			for _, u := range o.units {
				w.units = append(w.units, place{u.id, u.officers, nil})
			}
		}
		w.name, w.continues = l.name("ward"), gone
	}
	if l.load(&w) != nil {
		return
	}
	l.wards[at] = w
	if len(gone) > 1 {
		l.wards = slices.DeleteFunc(l.wards, func(o township) bool { return o.name == gone[1] })
	}
}

// act opens a case, or does something to one, in both engines alike.
func (l *country) act() {
	w := &l.wards[rapid.IntRange(0, len(l.wards)-1).Draw(l.T, "ward")]
	cmd := engine.Command{ID: uuid.NewSHA1(uuid.Nil, []byte(l.name("command"))).String(), Actor: pick(l, "actor", w.people), At: l.now}
	open := len(l.cases) == 0 || rapid.IntRange(0, 4).Draw(l.T, "open") == 0
	var id string
	if open {
		cmd.Input = map[string]any{engine.KeyUnit: pick(l, "unit", w.units).id}
	} else {
		id = pick(l, "case", l.cases).Case
		cmd.Event = pick(l, "event", []string{engine.Claim, engine.Claim, engine.Release, engine.TakeBack, "pass", "back", "settle"})
		if cmd.Event == "pass" || cmd.Event == "back" {
			cmd.Input = map[string]any{engine.KeyUnit: pick(l, "unit", w.units).id}
		}
	}
	var said [2]string
	for i, e := range []*engine.Engine{l.busy, l.idle} {
		var a engine.Result
		var err error
		if open {
			a, err = e.Operator().InDistrict(w.name).OpenCase(l.Context(), engine.Opening{Procedure: "letter", Command: cmd})
		} else {
			a, err = e.Operator().InDistrict(w.name).Do(l.Context(), id, cmd)
		}
		if said[i] = fmt.Sprint(err); err == nil && open && i == 0 {
			l.cases = append(l.cases, a)
		}
	}
	if said[0] != said[1] {
		l.Fatalf("%+v\nswept: %s\nnever: %s", cmd, said[0], said[1])
	}
}

// checkAssignees checks that every open case is assigned to a unit of its ward. Either an officer of that unit can act,
// or the case must be shown as vacant.
func (l *country) checkAssignees() {
	if err := l.busy.Advance(l.Context(), l.now); err != nil {
		l.Fatal(err)
	}
	listed := 0
	for _, w := range l.wards {
		client := l.busy.Operator().InDistrict(w.name)
		all, err := client.Cases(l.Context(), view.Query{})
		if err != nil {
			l.Fatal(err)
		}
		for _, c := range all.Cases {
			if listed++; c.Outcome != "" {
				continue
			}
			i := slices.IndexFunc(w.units, func(u place) bool { return u.id == c.Assignee.Unit })
			if i < 0 {
				l.Fatalf("case %s of %s is with %q, which is no unit of %s", c.ID, c.District, c.Assignee.Unit, w.name)
			}
			able := w.units[i].officers
			if c.Assignee.Vacant != (len(able) == 0) || c.Assignee.Officer != nil && !slices.Contains(able, *c.Assignee.Officer) {
				l.Fatalf("case %s is with %+v, vacant %v; there are %v", c.ID, c.Assignee, c.Assignee.Vacant, able)
			}
			if c.Assignee.Vacant {
				continue
			}
			who := able[0]
			if c.Assignee.Officer != nil {
				who = *c.Assignee.Officer
			}
			may, err := l.busy.As(view.Identity{District: w.name, Officer: who}).Options(l.Context(), c.ID, engine.Command{})
			if err != nil || !slices.ContainsFunc(may.Options, func(o view.Option) bool { return o.Possible && (o.Event == "pass" || o.Event == "settle") }) {
				l.Fatalf("%s may do %v to case %s, %v", who, may, c.ID, err)
			}
		}
	}
	if listed != len(l.cases) {
		l.Fatalf("%d cases are listed, %d were opened", listed, len(l.cases))
	}
}

// journalOf returns all entries of a case.
func (l *country) journalOf(s store.Store, a engine.Result) []byte {
	var all []byte
	for rec, err := range s.Journal(l.Context(), a.District, uuid.MustParse(a.Case), 0) {
		if err != nil {
			l.Fatal(err)
		}
		all = append(all, rec.Bytes...)
	}
	return all
}

// checkChargedTime checks that the spans of a case add up to its whole working time.
func (l *country) checkChargedTime(a engine.Result) {
	client := l.busy.Operator().InDistrict(a.District)
	cal, err := client.Calendar(l.Context(), "")
	if err != nil {
		l.Fatal(err)
	}
	shown, err := client.Case(l.Context(), a.Case)
	if err != nil {
		l.Fatal(err)
	}

	var sum time.Duration
	for _, span := range shown.Breakdown.Spans {
		sum += time.Duration(span.Seconds) * time.Second
	}
	end := cmp.Or(Deref(shown.Resolved), l.now)
	if whole := cal.Between(shown.Opened.Truncate(time.Second), end.Truncate(time.Second)); sum != whole {
		l.Fatalf("case %s: %v charged, %v in all", a.Case, sum, whole)
	}
}

// People, units, wards, bindings, leave and closures change in any order while cases are
// open. No work is lost, and no journal depends on who queried or swept, or when.
func TestRandomReorganisationsLoseNoOpenCase(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		l := &country{T: r, now: Monday}
		for i := range l.stores {
			l.stores[i] = memory.New(memory.Config{Virtual: true})
			e, err := engine.Open(r.Context(), engine.Config{
				Store: l.stores[i], Calendars: procedures.Calendar, Procedures: func(string) ([]byte, error) { return []byte(letter), nil },
				Builtins: engine.AllBuiltins(),
			})
			if err != nil {
				r.Fatal(err)
			}
			if i == 0 {
				l.busy = e
			} else {
				l.idle = e
			}
		}
		for range 3 {
			w := township{name: l.name("ward")}
			w.people = []string{l.name("an"), l.name("binh"), l.name("chi")}
			w.units = []place{{l.name("unit"), w.people, nil}, {l.name("unit"), w.people[:1], nil}}
			if err := l.load(&w); err != nil {
				r.Fatalf("loading a new ward = %v, want no error for:\n%s", err, w.file())
			}
			l.wards = append(l.wards, w)
		}
		for range rapid.IntRange(1, 20).Draw(r, "steps") {
			l.now = l.now.Add(time.Duration(rapid.IntRange(1, 50).Draw(r, "hours")) * time.Hour)
			if rapid.Bool().Draw(r, "register") {
				l.change()
				l.now = l.now.Add(time.Second)
			} else {
				l.act()
			}
			l.checkAssignees()
		}
		if err := l.idle.Advance(r.Context(), l.now); err != nil {
			r.Fatal(err)
		}
		for _, a := range l.cases {
			if !bytes.Equal(l.journalOf(l.stores[0], a), l.journalOf(l.stores[1], a)) {
				r.Fatalf("case %s has another journal where nobody looked", a.Case)
			}
			l.checkChargedTime(a)
		}
		for i := range l.stores {
			if v, err := audit.Replay(r.Context(), l.stores[i], audit.Options{}); err != nil || !v.OK && v.Entries > 0 {
				r.Fatalf("audit.Replay finds %+v, %v; want no discrepancy", v.FirstDiscrepancy, err)
			}
		}
	})
}
