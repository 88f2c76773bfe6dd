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
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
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
		m, _, diags := source.Procedure(name+".yaml", b, lookup)
		if m == nil {
			t.Fatal(diags.Err())
		}
		list = append(list, m)
	}
	return list
}

// walk is a random history of one case in a district whose configuration changes.
type walk struct {
	*rapid.T
	machine   *procedure.Machine
	file      organisation.File
	configLog *configlog.State
	closed    []calendar.Closure
	now       time.Time
	c         *casefile.Case
	entries   []journal.Entry
	buf       decider.Decision
}

// newWalk binds each role to two units of three officers.
func newWalk(t *rapid.T, m *procedure.Machine) *walk {
	w := &walk{T: t, machine: m, configLog: &configlog.State{District: "d1"}, now: at("02/03/2026 09:00")}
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
		w.c.Parent = journal.CaseRef{Case: "p1", District: "d1"}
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
	records, err := w.configLog.RecordsForFile(&w.file, cal, rapid.SampledFrom(editions()).Draw(w.T, "indicators"), configlog.CommandLine, at)
	if err == nil {
		w.configLog, err = w.configLog.With(records)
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

// editions returns the standard indicator set, and a stricter one.
var editions = sync.OnceValue(func() []*finding.IndicatorSet {
	text, err := os.ReadFile("../../internal/service/indicatorsets/standard.yaml")
	if err != nil {
		panic(err)
	}
	stricter := strings.NewReplacer("5 working days", "2 working days", "16 working hours", "3 working hours", "returns: 2", "returns: 1").Replace(string(text))
	var list []*finding.IndicatorSet
	for _, text := range []string{string(text), stricter} {
		f, err := indicatorsets.Read("standard.yaml", []byte(text))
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
		day := w.configLog.LatestCalendar().DateOf(w.now) + calendar.Date(rapid.IntRange(-9, 9).Draw(w.T, "day"))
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
func (w *walk) decide(cmd *decider.Command) {
	err := decider.DecideIn(w.machine, w.configLog, w.configLog.Timeline, w.c, cmd, w.now, &w.buf)
	if _, refused := err.(*casefile.Refusal); err != nil && !refused {
		w.Fatal(err)
	}
	for i := range w.buf.Entries {
		_, e, err := journal.DecodeEntry(journal.EncodeEntry(nil, [32]byte{}, &w.buf.Entries[i]))
		if err != nil {
			w.Fatal(err)
		}
		w.entries = append(w.entries, e)
		if err := casefile.Apply(w.c, &e); err != nil {
			w.Fatal(err)
		}
	}
}

// command returns the end of a child, or a command that somebody may send now, with the input that its transition
// needs.
func (w *walk) command() *decider.Command {
	for i := range w.c.Children {
		if ch := &w.c.Children[i]; ch.Open() && rapid.Bool().Draw(w.T, "ends") {
			ended := w.now.Add(-time.Duration(rapid.IntRange(0, 99).Draw(w.T, "ago")) * time.Hour)
			if ended.Before(w.c.StepTimer.Started) {
				ended = w.c.StepTimer.Started
			}
			return &decider.Command{Event: journal.EventChildEnded, End: &decider.ChildEnd{Case: ch.ID, State: "x", Outcome: procedure.Done, At: ended}}
		}
	}
	var options []decider.Option
	var actors []string
	ask := func(actor string) {
		for _, o := range decider.OptionsFor(w.machine, w.configLog.Timeline, w.c, actor, "", w.now) {
			final := o.Transition != nil && slices.ContainsFunc(o.Transition.Branches, func(b procedure.Branch) bool {
				s := w.machine.State(b.To)
				return s != nil && s.Final()
			})
			if o.Event != journal.EventNote && !final || rapid.IntRange(0, 9).Draw(w.T, "seldom") == 0 {
				options, actors = append(options, o), append(actors, actor)
			}
		}
	}
	ask(journal.Applicant)
	ask(journal.Parent)
	for _, u := range w.file.Units {
		ask(rapid.SampledFrom(u.Officers).Draw(w.T, "officer").ID)
	}
	if len(options) == 0 {
		return nil
	}
	i := rapid.IntRange(0, len(options)-1).Draw(w.T, "option")
	cmd := &decider.Command{ID: "x", Actor: actors[i], Event: options[i].Event}
	w.furnish(cmd, options[i].Transition)
	return cmd
}

// furnish gives a command what one of its branches needs.
func (w *walk) furnish(cmd *decider.Command, trans *procedure.Transition) {
	if trans == nil {
		cmd.Inputs = []journal.Input{{Name: procedure.NeedReason, Commitment: journal.Commitment{1}}}
		cmd.Officer = w.c.Assignee.Unit + "-b"
		if cmd.Event == journal.EventForward {
			cmd.Unit = rapid.SampledFrom(w.file.Units).Draw(w.T, "unit").ID
		}
		return
	}
	b := rapid.SampledFrom(trans.Branches).Draw(w.T, "branch")
	if s := w.machine.State(b.To); s != nil && !s.Final() {
		cmd.Unit = fmt.Sprint(s.Owner, "-", rapid.IntRange(1, 2).Draw(w.T, "desk"))
		for _, ch := range s.Opens {
			if ch.At != "" {
				cmd.Units = append(cmd.Units, decider.ChildUnit{Child: ch.Name, Unit: ch.At + "-2"})
			}
		}
	}
	for _, n := range slices.Concat(trans.Needs, b.Needs) {
		switch f := w.machine.Field(n.Name); {
		case n.Optional && rapid.Bool().Draw(w.T, "left out"):
		case n.Name == procedure.NeedLacks:
			cmd.Lacks = []string{rapid.SampledFrom(w.machine.Documents).Draw(w.T, "lacks").Name}
		case n.Name == procedure.NeedReason:
			cmd.Inputs = append(cmd.Inputs, journal.Input{Name: n.Name, Commitment: journal.Commitment{1}})
		case f == nil:
			cmd.Documents = append(cmd.Documents, journal.Document{Name: n.Name, Commitment: journal.Commitment{2}})
		default:
			g := journal.Input{Name: n.Name, Text: w.text(f)}
			if f.Personal {
				g.Commitment = journal.Commitment{3}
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
