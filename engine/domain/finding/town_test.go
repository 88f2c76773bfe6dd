package finding_test

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/internal/service/indicatorsets"
	"github.com/motcua/motcua/procedures"
)

// town is a district with the procedures of testdata, many cases, and their log. Each role has a unit of the same name,
// with the officers "role" and "role2". The town also serves as the configuration log that surveys read.
type town struct {
	t            testing.TB
	machines     map[string]*procedure.Machine
	calendar     *calendar.Calendar
	before       *calendar.Calendar // the previous calendar, if any
	indicatorSet *finding.IndicatorSet
	org          *organisation.Timeline
	cases        map[string]*casefile.Case
	log          []line
	buf          decider.Decision
}

// line is an entry of the district's log.
type line struct {
	id string
	journal.Entry
}

func (w *town) Calendar(version string) *calendar.Calendar {
	if w.before != nil && w.before.Version() == version {
		return w.before
	}
	return w.calendar
}
func (w *town) CalendarAt(time.Time) *calendar.Calendar  { return w.calendar }
func (w *town) IndicatorSet(int64) *finding.IndicatorSet { return w.indicatorSet }
func (w *town) Organisation() *organisation.Timeline     { return w.org }

func newTown(t testing.TB) *town {
	t.Helper()
	w := &town{t: t, machines: map[string]*procedure.Machine{}, cases: map[string]*casefile.Case{}}
	f := organisation.File{District: "d1"}
	for _, name := range []string{"copy", "letter", "permit"} {
		text, err := os.ReadFile("testdata/town/" + name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		m, _, diags := source.Procedure(name+".yaml", text, nil)
		if m == nil {
			t.Fatal(diags.Err())
		}
		w.machines[name] = m
		for _, role := range m.Roles {
			if slices.ContainsFunc(f.Units, func(u organisation.Unit) bool { return u.ID == role.Name }) {
				continue
			}
			f.Units = append(f.Units, organisation.Unit{ID: role.Name, Level: "commune", Head: role.Name, Officers: []organisation.Officer{
				{ID: role.Name, Roles: []string{role.Name}}, {ID: role.Name + "2", Roles: []string{role.Name}},
			}})
			f.Roles = append(f.Roles, organisation.Binding{Role: role.Name, Units: []string{role.Name}})
		}
	}
	var err error
	if w.calendar, err = procedures.Calendar("vietnam"); err != nil {
		t.Fatal(err)
	}
	if w.indicatorSet, err = indicatorsets.IndicatorSet(""); err != nil {
		t.Fatal(err)
	}
	if w.org, err = (*organisation.Timeline)(nil).With(7, at("01/01/2025 00:00"), calendar.Vietnam.Zone(), f.Facts()); err != nil {
		t.Fatal(err)
	}
	return w
}

// open opens a case of a procedure that an applicant files.
func (w *town) open(id, procedure string, now time.Time) {
	w.t.Helper()
	w.receive(id, procedure, now, "applicant")
}

// receive opens a case of a procedure that somebody enters.
func (w *town) receive(id, procedure string, now time.Time, actor string) {
	w.t.Helper()
	w.cases[id] = &casefile.Case{ID: id, District: "d1", Procedure: procedure}
	w.do(id, now, actor, "open")
}

// do executes a command that must be accepted. Without words it only lets time pass.
func (w *town) do(id string, now time.Time, words ...string) {
	w.t.Helper()
	var cmd *decider.Command
	if len(words) > 0 {
		cmd = &decider.Command{ID: "x", Actor: words[0], Event: words[1]}
		for _, word := range words[2:] {
			name, value, _ := strings.Cut(word, "=")
			switch name {
			case "lacks":
				cmd.Lacks = []string{value}
			case "plan":
				cmd.Documents = append(cmd.Documents, journal.Document{Name: name, Commitment: journal.Commitment{2}})
			case "new_date":
				cmd.Inputs = append(cmd.Inputs, journal.Input{Name: name, Text: value})
			default:
				cmd.Inputs = append(cmd.Inputs, journal.Input{Name: name, Commitment: journal.Commitment{1}})
			}
		}
	}
	c := w.cases[id]
	m := w.machines[c.Procedure]
	if err := decider.DecideIn(m, w, w.org, c, cmd, now, &w.buf); err != nil {
		w.t.Fatalf("DecideIn for case %s at %s of %v: %v", id, now, words, err)
	}
	for i := range w.buf.Entries {
		_, e, err := journal.DecodeEntry(journal.EncodeEntry(nil, [32]byte{}, &w.buf.Entries[i]))
		if err == nil {
			err = casefile.Apply(c, &e)
		}
		if err != nil {
			w.t.Fatal(err)
		}
		w.log = append(w.log, line{id, e})
	}
}

// after returns the instant some working hours later.
func (w *town) after(from time.Time, hours int) time.Time {
	if hours == 0 {
		return from
	}
	due, _, err := w.calendar.Due(calendar.Limit{N: int64(hours) * 60, Unit: calendar.WorkingMinute}, from, nil)
	if err != nil {
		w.t.Fatal(err)
	}
	return due
}

// survey runs a survey over the log in order of time.
func (w *town) survey(s finding.Survey) *finding.Survey {
	w.t.Helper()
	for _, c := range w.cases {
		if !c.Ended() && c.At.Before(s.To) {
			w.do(c.ID, s.To)
		}
	}
	slices.SortStableFunc(w.log, func(a, b line) int { return cmp.Or(a.At.Compare(b.At), strings.Compare(a.id, b.id)) })
	s.ConfigLog, s.Machine = w, func(e *journal.Entry) (*procedure.Machine, error) {
		rulesHash := e.Pins()
		for _, m := range w.machines {
			if m.RulesHash == rulesHash {
				return m, nil
			}
		}
		w.t.Fatalf("no procedure %s", rulesHash)
		return nil, nil
	}
	for i := range w.log {
		if err := s.Add(w.log[i].id, &w.log[i].Entry); err != nil {
			w.t.Fatal(err)
		}
	}
	if err := s.Finish(); err != nil {
		w.t.Fatal(err)
	}
	return &s
}
