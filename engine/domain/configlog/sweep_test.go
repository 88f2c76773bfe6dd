package configlog_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
)

const dossierProcedure = `
language: 1
procedure: dossier
version: 1
title: Hồ sơ | Dossier
legal: {basis: [Văn bản thử | A test text]}
roles: {office: Phòng | Office}
timers:
  legal: {title: Thời hạn | Time limit, basis: [Văn bản thử], within: 10 working days, warn_at: [1 working day before, 1 working day after]}
open: {title: Nộp | Submit, by: office, to: work}
states:
  work:
    owner: office
    duty: Giải quyết | Settle
    within: 3 working days
    warn_at: [50%]
    transitions:
      extend: {title: Gia hạn | Extend, needs: reason, extends: {legal: 2 working days}, issues: notice}
      escalate: {title: Nhắc | Escalate, after: expiry, to: late}
      settle: {title: Xong | Settle, to: done}
  late:
    owner: office
    duty: Giải quyết ngay | Settle at once
    within: 2 working days
    transitions:
      settle: {to: done}
  done: {title: Xong | Done, outcome: done}
`

// town is a district whose people, units, bindings and closures change at random.
type town struct {
	*rapid.T
	file   organisation.File
	closed []calendar.Closure
	state  *configlog.State
	units  int // number of units ever created
}

func (w *town) name() string { w.units++; return fmt.Sprint("unit-", w.units) }

// change makes one change, at least, and records it.
func (w *town) change(at time.Time) {
	f := &w.file
	i := rapid.IntRange(0, len(f.Units)-1).Draw(w.T, "unit")
	u := f.Units[i]
	for j := range f.Units {
		f.Units[j].Succeeds = nil
	}
	switch rapid.SampledFrom([]string{"people", "people", "merge", "rename", "split", "close"}).Draw(w.T, "change") {
	case "people":
		f.Units[i].Officers = w.people()
	case "merge":
		o := f.Units[(i+1)%len(f.Units)]
		f.Units = slices.DeleteFunc(f.Units, func(x organisation.Unit) bool { return x.ID == u.ID || x.ID == o.ID })
		officers := u.Officers
		for _, x := range o.Officers {
			if !slices.ContainsFunc(officers, func(y organisation.Officer) bool { return y.ID == x.ID }) {
				officers = append(officers[:len(officers):len(officers)], x)
			}
		}
		f.Units = append(f.Units, organisation.Unit{ID: w.name(), Officers: officers, Succeeds: []string{u.ID, o.ID}})
	case "rename":
		f.Units[i] = organisation.Unit{ID: w.name(), Officers: u.Officers, Succeeds: []string{u.ID}}
	case "split":
		f.Units[i] = organisation.Unit{ID: w.name(), Officers: w.people(), Succeeds: []string{u.ID}}
		f.Units = append(f.Units, organisation.Unit{ID: w.name(), Officers: w.people(), Succeeds: []string{u.ID}})
	case "close":
		day := calendar.DateOf(at.Date()) + calendar.Date(rapid.IntRange(-2, 9).Draw(w.T, "day"))
		if !slices.ContainsFunc(w.closed, func(c calendar.Closure) bool { return c.Date == day }) {
			w.closed = append(w.closed, calendar.Closure{Date: day})
		}
	}
	w.load(at)
}

func (w *town) people() (list []organisation.Officer) {
	for _, id := range []string{"an", "binh", "chi", "dao"} {
		if rapid.Bool().Draw(w.T, id) {
			list = append(list, organisation.Officer{ID: id, Roles: []string{"office"}})
		}
	}
	return list
}

func (w *town) load(at time.Time) {
	units := make([]string, len(w.file.Units))
	for i := range w.file.Units {
		units[i] = w.file.Units[i].ID
	}
	w.file.Roles = []organisation.Binding{{Role: "office", Units: units}}
	days, _ := calendar.ParseWeekdays("mon-fri")
	cal, err := calendar.New(calendar.Data{
		Name: "town", Edition: "1", Offset: 420, From: calendar.DateOf(2026, 1, 1), To: calendar.DateOf(2027, 12, 31),
		Sessions: []calendar.Sessions{{Days: days, Hours: []calendar.Session{{From: 480, To: 720}, {From: 780, To: 1020}}}}, Closures: w.closed,
	})
	if err != nil {
		w.Fatal(err)
	}
	records, err := w.state.RecordsForFile(&w.file, cal, nil, configlog.CommandLine, at)
	if err == nil {
		w.state, err = w.state.With(records)
	}
	if err != nil {
		w.Fatal(err)
	}
}

// caseJournal is a case together with its encoded entries.
type caseJournal struct {
	c     *casefile.Case
	bytes []byte
	buf   decider.Decision
}

func (j *caseJournal) send(w *town, m *procedure.Machine, cmd *decider.Command, now time.Time) {
	err := decider.DecideIn(m, w.state, w.state.Timeline, j.c, cmd, now, &j.buf)
	if refused := (*casefile.Refusal)(nil); err != nil && !errors.As(err, &refused) {
		w.Fatal(err)
	}
	for i := range j.buf.Entries {
		e := &j.buf.Entries[i]
		j.bytes = journal.EncodeEntry(j.bytes, [32]byte{}, e)
		if err := casefile.Apply(j.c, e); err != nil {
			w.Fatal(err)
		}
	}
}

// People come and go, units merge, split and are renamed, and offices close, in any order while a case is open. The
// case is always assigned to an existing unit, and an officer who claimed it still has the role. Its journal is the
// same with or without a sweep after every change.
func TestCaseJournalIsSameWhetherOrNotTimerSweepFollowsEachConfigChange(t *testing.T) {
	m, _, fieldErrs := source.Procedure("dossier.yaml", []byte(dossierProcedure), nil)
	if m == nil {
		t.Fatalf("Procedure gave no machine: %v", fieldErrs)
	}
	rapid.Check(t, func(r *rapid.T) {
		now := time.Date(2026, 3, 2, 1, 0, 0, 0, time.UTC)
		w := &town{T: r, state: &configlog.State{District: "town"}}
		w.file = organisation.File{District: "town", Procedures: []organisation.Procedure{{Name: "dossier", Version: 1}}}
		for range 3 {
			w.file.Units = append(w.file.Units, organisation.Unit{ID: w.name(), Officers: []organisation.Officer{{ID: "an", Roles: []string{"office"}}}})
		}
		w.load(now)
		now = now.Add(time.Hour)
		busy, idle := &caseJournal{c: &casefile.Case{ID: "c", District: "town"}}, &caseJournal{c: &casefile.Case{ID: "c", District: "town"}}
		both := func(cmd *decider.Command) { busy.send(w, m, cmd, now); idle.send(w, m, cmd, now) }
		both(&decider.Command{Event: journal.EventOpen, Actor: "an", Unit: "unit-1"})
		for range rapid.IntRange(1, 25).Draw(r, "steps") {
			now = now.Add(time.Duration(rapid.IntRange(1, 60).Draw(r, "hours")) * time.Hour)
			if rapid.IntRange(0, 2).Draw(r, "register") > 0 {
				w.change(now)
				now = now.Add(calendar.Tick * time.Duration(rapid.IntRange(1, 3).Draw(r, "ticks")))
				busy.send(w, m, nil, now)
			} else {
				actor := rapid.SampledFrom([]string{"an", "binh", "chi", "dao"}).Draw(r, "actor")
				event := rapid.SampledFrom([]string{journal.EventClaim, journal.EventClaim, journal.EventRelease, "extend"}).Draw(r, "event")
				cmd := &decider.Command{Event: event, Actor: actor}
				if event == "extend" {
					cmd.Inputs = []journal.Input{{Name: procedure.NeedReason, Commitment: journal.Commitment{1}}}
				}
				both(cmd)
			}
			org, h := w.state.Timeline.At(now), busy.c.Assignee
			if org.Unit(h.Unit) == nil || h.Officer != "" && !org.HasRole(h.Officer, h.Unit, h.Role) {
				r.Fatalf("held by %+v, which is no more", h)
			}
		}
		both(nil)
		if !bytes.Equal(busy.bytes, idle.bytes) {
			r.Fatalf("swept often: %d entries, never: %d", busy.c.Seq, idle.c.Seq)
		}
	})
}
