package finding_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/procedures"
)

// machines returns all shipped procedures and those of testdata.
func machines(t testing.TB) []*procedure.Machine {
	var list []*procedure.Machine
	for _, name := range append(procedures.Names(), "land", "licence", "reply") {
		b, err := lookup(name)
		if err != nil {
			t.Fatal(err)
		}
		m, _, faults := source.Procedure(name+".yaml", b, lookup)
		if m == nil {
			t.Fatal(faults.Err())
		}
		list = append(list, m)
	}
	return list
}

// walk is a random history of one case in a district whose register changes.
type walk struct {
	*rapid.T
	machine  *procedure.Machine
	file     organisation.File
	register *register.State
	closed   []calendar.Closure
	now      time.Time
	c        *casefile.Case
	entries  []casefile.Entry
	buf      casefile.Decision
}

// newWalk binds each role to two units of three officers.
func newWalk(t *rapid.T, m *procedure.Machine) *walk {
	w := &walk{T: t, machine: m, register: &register.State{District: "d1"}, now: at("02/03/2026 09:00")}
	w.file = organisation.File{District: "d1", Calendar: "vietnam"}
	for _, r := range m.Roles {
		b := organisation.Binding{Role: r.Name}
		for _, unit := range []string{r.Name + "-1", r.Name + "-2"} {
			u := organisation.Unit{ID: unit, Head: unit + "-a", Level: rapid.SampledFrom([]string{"commune", "province"}).Draw(t, "level")}
			for _, o := range []string{"-a", "-b", "-c"} {
				u.Officers = append(u.Officers, organisation.Officer{ID: unit + o, Roles: []string{r.Name}})
			}
			w.file.Units, b.Units = append(w.file.Units, u), append(b.Units, unit)
		}
		w.file.Roles = append(w.file.Roles, b)
	}
	w.load(w.now.Add(-time.Hour))
	w.c = &casefile.Case{ID: "c1", District: "d1"}
	if slices.Contains(m.Open.By, procedure.ByParent) {
		w.c.Parent = casefile.CaseRef{Case: "p1", District: "d1"}
	}
	return w
}

// load records the district's state from now on, with its closures and one of two
// editions of the indicators.
func (w *walk) load(at time.Time) {
	cal, err := vietnam().WithOverrides(calendar.Overrides{District: "d1", Closures: w.closed})
	if err != nil {
		w.Fatal(err)
	}
	records, err := w.register.RecordsForFile(&w.file, cal, rapid.SampledFrom(editions()).Draw(w.T, "indicators"), register.CommandLine, at)
	if err == nil {
		w.register, err = w.register.With(records)
	}
	if err != nil {
		w.Fatal(err)
	}
}

var vietnam = sync.OnceValue(func() *calendar.Calendar {
	c, err := procedures.Calendar("vietnam")
	if err != nil {
		panic(err)
	}
	return c
})

// editions are the standard framework, and a stricter one.
var editions = sync.OnceValue(func() []*finding.Framework {
	text, err := os.ReadFile("../internal/indicator/shipped/standard.yaml")
	if err != nil {
		panic(err)
	}
	stricter := strings.NewReplacer("5 working days", "2 working days", "16 working hours", "3 working hours", "returns: 2", "returns: 1").Replace(string(text))
	var list []*finding.Framework
	for _, text := range []string{string(text), stricter} {
		f, err := shipped.Read("standard.yaml", []byte(text))
		if err != nil {
			panic(err)
		}
		list = append(list, f)
	}
	return list
})

// step lets time pass and something happen: mostly a command.
func (w *walk) step() {
	unit := rapid.SampledFrom([]time.Duration{0, time.Microsecond, time.Hour, 24 * time.Hour, 24 * time.Hour}).Draw(w.T, "unit")
	w.now = w.now.Add(unit * time.Duration(rapid.IntRange(0, 9).Draw(w.T, "times")))
	switch {
	case rapid.IntRange(0, 9).Draw(w.T, "register") > 0:
	case rapid.Bool().Draw(w.T, "closure"):
		day := w.register.LatestCalendar().DateOf(w.now) + calendar.Date(rapid.IntRange(-9, 9).Draw(w.T, "day"))
		if !slices.ContainsFunc(w.closed, func(c calendar.Closure) bool { return c.Date == day }) {
			w.closed = append(w.closed, calendar.Closure{Date: day})
		}
		w.load(w.now)
	default: // a unit is relieved of its work, or gets it back
		b := &w.file.Roles[rapid.IntRange(0, len(w.file.Roles)-1).Draw(w.T, "role")]
		b.Units = []string{b.Role + "-2", b.Role + "-1"}[:rapid.IntRange(1, 2).Draw(w.T, "units")]
		w.load(w.now)
	}
	w.decide(w.command())
}

// decide executes a command, which may be refused.
func (w *walk) decide(cmd *casefile.Command) {
	err := casefile.DecideIn(w.machine, w.register, w.register.Timeline, w.c, cmd, w.now, &w.buf)
	if _, refused := err.(*casefile.Refusal); err != nil && !refused {
		w.Fatal(err)
	}
	for i := range w.buf.Entries {
		_, e, err := casefile.DecodeEntry(casefile.EncodeEntry(nil, [32]byte{}, &w.buf.Entries[i]))
		if err != nil {
			w.Fatal(err)
		}
		w.entries = append(w.entries, e)
		if err := casefile.Apply(w.c, &e); err != nil {
			w.Fatal(err)
		}
	}
}

// command returns the end of a child, or a command that somebody may give now with the
// input that its move needs.
func (w *walk) command() *casefile.Command {
	for i := range w.c.Children {
		if ch := &w.c.Children[i]; ch.Open() && rapid.Bool().Draw(w.T, "ends") {
			ended := w.now.Add(-time.Duration(rapid.IntRange(0, 99).Draw(w.T, "ago")) * time.Hour)
			if ended.Before(w.c.Visit.Started) {
				ended = w.c.Visit.Started
			}
			return &casefile.Command{Event: casefile.EventChildEnded, End: &casefile.ChildEnd{Case: ch.ID, State: "x", Outcome: procedure.Done, At: ended}}
		}
	}
	var options []casefile.Option
	var actors []string
	ask := func(actor string) {
		for _, o := range casefile.OptionsFor(w.machine, w.register.Timeline, w.c, actor, "", w.now) {
			final := o.Move != nil && slices.ContainsFunc(o.Move.Branches, func(b procedure.Branch) bool {
				s := w.machine.State(b.To)
				return s != nil && s.Final()
			})
			if o.Event != casefile.EventNote && !final || rapid.IntRange(0, 9).Draw(w.T, "seldom") == 0 {
				options, actors = append(options, o), append(actors, actor)
			}
		}
	}
	ask(casefile.Applicant)
	ask(casefile.Parent)
	for _, u := range w.file.Units {
		ask(rapid.SampledFrom(u.Officers).Draw(w.T, "officer").ID)
	}
	if len(options) == 0 {
		return nil
	}
	i := rapid.IntRange(0, len(options)-1).Draw(w.T, "option")
	cmd := &casefile.Command{ID: "x", Actor: actors[i], Event: options[i].Event}
	w.furnish(cmd, options[i].Move)
	return cmd
}

// furnish gives a command what one of its branches needs.
func (w *walk) furnish(cmd *casefile.Command, mv *procedure.Move) {
	if mv == nil {
		cmd.Inputs = []casefile.Input{{Name: procedure.NeedReason, Commitment: casefile.Commitment{1}}}
		cmd.Officer = w.c.Holder.Unit + "-b"
		if cmd.Event == casefile.EventForward {
			cmd.Unit = rapid.SampledFrom(w.file.Units).Draw(w.T, "unit").ID
		}
		return
	}
	b := rapid.SampledFrom(mv.Branches).Draw(w.T, "branch")
	if s := w.machine.State(b.To); s != nil && !s.Final() {
		cmd.Unit = fmt.Sprint(s.Owner, "-", rapid.IntRange(1, 2).Draw(w.T, "desk"))
		for _, ch := range s.Opens {
			if ch.At != "" {
				cmd.Units = append(cmd.Units, casefile.ChildUnit{Child: ch.Name, Unit: ch.At + "-2"})
			}
		}
	}
	for _, n := range slices.Concat(mv.Needs, b.Needs) {
		switch f := w.machine.Field(n.Name); {
		case n.Optional && rapid.Bool().Draw(w.T, "left out"):
		case n.Name == procedure.NeedLacks:
			cmd.Lacks = []string{rapid.SampledFrom(w.machine.Documents).Draw(w.T, "lacks").Name}
		case n.Name == procedure.NeedReason:
			cmd.Inputs = append(cmd.Inputs, casefile.Input{Name: n.Name, Commitment: casefile.Commitment{1}})
		case f == nil:
			cmd.Documents = append(cmd.Documents, casefile.Document{Name: n.Name, Commitment: casefile.Commitment{2}})
		default:
			g := casefile.Input{Name: n.Name, Text: w.text(f)}
			if f.Personal {
				g.Commitment = casefile.Commitment{3}
			}
			cmd.Inputs = append(cmd.Inputs, g)
		}
	}
}

// text returns a valid value for a field.
func (w *walk) text(f *procedure.Field) string {
	day := w.now.AddDate(0, 0, rapid.IntRange(0, 20).Draw(w.T, "in days"))
	switch f.Type {
	case procedure.Boolean:
		return fmt.Sprint(rapid.Bool().Draw(w.T, f.Name))
	case procedure.Date:
		return day.Format(time.DateOnly)
	case procedure.Instant:
		return day.Format(time.RFC3339)
	case procedure.PersonalNumber:
		return fmt.Sprintf("001090%06d", rapid.IntRange(1, 9).Draw(w.T, f.Name))
	case procedure.Enum:
		return rapid.SampledFrom(f.Values).Draw(w.T, f.Name)
	}
	return fmt.Sprint(rapid.IntRange(1, 9).Draw(w.T, f.Name))
}
