package history_test

import (
	"errors"
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/procedures"
)

func init() { testenv.FixProperties(20) }

// district is a fake configuration log with one calendar, and a unit of two officers for each role of a procedure.
type district struct {
	calendar *calendar.Calendar
	org      *organisation.Timeline
	machine  *procedure.Machine
}

func (d *district) Calendar(string) *calendar.Calendar      { return d.calendar }
func (d *district) CalendarAt(time.Time) *calendar.Calendar { return d.calendar }
func (d *district) Organisation() *organisation.Timeline    { return d.org }

func newDistrict(t *testing.T) *district {
	text, err := os.ReadFile("../finding/testdata/land.yaml")
	if err != nil {
		t.Fatal(err)
	}
	m, _, diags := source.Procedure("land.yaml", text, procedures.Load)
	if m == nil {
		t.Fatal(diags.Err())
	}
	d := &district{machine: m}
	if d.calendar, err = procedures.Calendar("vietnam"); err != nil {
		t.Fatal(err)
	}
	f := organisation.File{District: "d1"}
	for _, r := range m.Roles {
		f.Units = append(f.Units, organisation.Unit{ID: r.Name, Level: "commune", Head: r.Name, Officers: []organisation.Officer{
			{ID: r.Name, Roles: []string{r.Name}}, {ID: r.Name + "2", Roles: []string{r.Name}},
		}})
		f.Roles = append(f.Roles, organisation.Binding{Role: r.Name, Units: []string{r.Name}})
	}
	if d.org, err = (*organisation.Timeline)(nil).With(7, begin.AddDate(-1, 0, 0), calendar.Vietnam.Zone(), f.Facts()); err != nil {
		t.Fatal(err)
	}
	return d
}

var begin = time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)

// wander sends random commands to a new case, some of which are refused. It returns the journal, and the time up to
// which timers were fired.
func (d *district) wander(t *rapid.T) (entries []journal.Entry, now time.Time) {
	c, now := &casefile.Case{ID: "c1", District: "d1"}, begin
	var buf decider.Decision
	put := func(cmd *decider.Command) {
		err := decider.Decide(d.machine, d.calendar, d.org, c, cmd, now, &buf)
		if refusal := (*casefile.Refusal)(nil); err != nil && !errors.As(err, &refusal) {
			t.Fatal(err)
		}
		for i := range buf.Entries {
			_, e, err := journal.DecodeEntry(journal.EncodeEntry(nil, [32]byte{}, &buf.Entries[i]))
			if err == nil {
				err = casefile.Apply(c, &e)
			}
			if err != nil {
				t.Fatal(err)
			}
			entries = append(entries, e)
		}
	}
	put(&decider.Command{ID: "x", Actor: "ward", Event: "open"})
	for range rapid.IntRange(0, 20).Draw(t, "steps") {
		now = now.Add(time.Duration(rapid.IntRange(0, 90).Draw(t, "hours")) * time.Hour)
		cmd := &decider.Command{ID: "x", Actor: rapid.SampledFrom([]string{"ward", "ward2", "branch", "branch2"}).Draw(t, "actor")}
		cmd.Event = rapid.SampledFrom([]string{"send", "return", "claim", "release", "note", "register"}).Draw(t, "event")
		if cmd.Event == "return" || cmd.Event == "note" {
			cmd.Inputs = []journal.Input{{Name: procedure.NeedReason, Commitment: journal.Commitment{1}}}
		}
		put(cmd)
	}
	return entries, now
}

func TestJournalEntryWithOutOfRangeBranchIndexCausesNoPanic(t *testing.T) {
	d := newDistrict(t)
	h := history.New(d, d.machine)
	for _, event := range []string{"open", "send"} {
		var decision decider.Decision
		c := h.Case.Clone()
		c.ID, c.District = "c1", "d1"
		cmd := &decider.Command{ID: event, Actor: "ward", Event: event}
		if err := decider.Decide(d.machine, d.calendar, d.org, c, cmd, begin, &decision); err != nil {
			t.Fatal(err)
		}

		forged := &decision.Entries[0]
		forged.Branch = 99
		if err := h.Append(forged); err != nil {
			t.Fatal(err)
		}
	}

	if sent := h.Entries[1]; sent.Transition == nil || sent.Route != history.Designed {
		t.Errorf("the entry has the move %v and the route %v, want a designed move", sent.Transition, sent.Route)
	}
}

// A history has the state of the case before each entry, and its assignees. It depends neither on later entries nor on
// whether due timers were written.
func TestHistoryMatchesCaseStateReplayedFromJournalAtEachEntry(t *testing.T) {
	d := newDistrict(t)
	stood := cmp.Options{
		cmpopts.EquateEmpty(), cmpopts.IgnoreTypes(casefile.FoldState{}), cmpopts.IgnoreUnexported(sla.PastLimit{}),
		cmpopts.IgnoreFields(casefile.Case{}, "Data", "Documents", "Lacks", "StateCounts", "EventCounts", "Children"),
	}
	rapid.Check(t, func(r *rapid.T) {
		entries, now := d.wander(r)
		h, err := history.Of(d, d.machine, entries, now)
		if err != nil || len(h.Entries) != len(entries) {
			r.Fatalf("%d entries of %d: %v", len(h.Entries), len(entries), err)
		}
		c := &casefile.Case{}
		for i := range entries {
			if diff := cmp.Diff(c, h.Entries[i].Before, stood); diff != "" {
				r.Fatalf("before entry %d: %s", i+1, diff)
			}
			if err := casefile.Apply(c, &entries[i]); err != nil {
				r.Fatal(err)
			}
			for l, who := range []string{c.Assignee.Officer, c.Assignee.Unit} {
				if had := last(h.HoldingPeriods[l], int64(i+1)); who != "" && had != who {
					r.Fatalf("after entry %d %q had it, not %q", i+1, who, had)
				}
			}
		}
		n := rapid.IntRange(1, len(entries)).Draw(r, "until")
		for n < len(entries) && entries[n].At.Equal(entries[n-1].At) {
			n++
		}
		swept := n
		for swept > 1 && entries[swept-1].Actor == journal.Engine {
			swept--
		}
		until := entries[n-1].At
		then, err := history.Of(d, d.machine, entries[:swept], until)
		if err != nil {
			r.Fatal(err)
		}
		later, err := history.Of(d, d.machine, entries, until)
		if err != nil {
			r.Fatal(err)
		}
		same := cmp.Options{
			cmpopts.EquateEmpty(),
			cmpopts.IgnoreTypes(casefile.FoldState{}), cmpopts.IgnoreUnexported(history.History{}),
			cmp.Comparer(func(a, b *calendar.Calendar) bool { return a == b }),
			cmp.Comparer(func(a, b *procedure.Machine) bool { return a == b }),
			cmp.Comparer(func(a, b *procedure.Transition) bool { return a == b }),
			cmpopts.IgnoreFields(history.History{}, "ConfigLog"),
		}
		if diff := cmp.Diff(then, later, same); diff != "" {
			r.Fatalf("until %v: %s", until, diff)
		}
	})
}

// last returns the assignee after entry seq, or "".
func last(line []history.HoldingPeriod, seq int64) (who string) {
	for _, h := range line {
		if h.Seq <= seq {
			who = h.Assignee
		}
	}
	return who
}

// A case is resolved when it only awaits collection. It is not resolved while the applicant's answer would give an
// office more work.
func TestCaseIsResolvedOnlyWhenNoOfficeOwesWork(t *testing.T) {
	collected := 0
	for _, name := range procedures.Names() {
		text, err := procedures.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		m, _, diags := source.Procedure(name, text, procedures.Load)
		if m == nil {
			t.Fatal(diags.Err())
		}
		for _, s := range m.States {
			if s.WaitsFor != procedure.WaitsForApplicant {
				continue
			}
			collect := s.Name == "collect" || s.Name == "collect_refusal" || s.Name == "signing" // as the catalogue calls it
			if m.Settles(s.Name) != collect {
				t.Errorf("Settles(%s, %s) = %t, want %t", name, s.Name, !collect, collect)
			}
			if collect {
				collected++
			}
		}
	}
	if collected < 5 {
		t.Errorf("only %d procedures have something to collect", collected)
	}
}
