// Package history tells what one case went through until an instant: what was
// done, how the case stood each time, and who had it one after the other. These
// are facts, without any threshold. Findings, counts, networks and exports are
// functions of histories.
//
// A [History] is made from the journal of the case whenever somebody asks, and is
// the same whoever asks, and whenever. What fell due by itself until then is part
// of it, whether or not a sweep has written it yet.
//
//	h, err := history.Of(register, machine, entries, until)
//	for _, hold := range h.Holds[history.Units] {
//		fmt.Println(hold.Who, "had it since", hold.At)
//	}
//
// Not for: judging (package finding does), or several cases (package survey).
package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Register is what a history reads of a district's register, whose state is one.
type Register interface {
	casefile.Calendars
	// Organisation is the district's units and people through time.
	Organisation() *organisation.Timeline
}

// History is what one case went through until an instant.
type History struct {
	Register Register
	Until    time.Time
	Machine  *procedure.Machine // the procedure to which the case is pinned
	// Case is how it stood then. Calendar is the one by which it counts, with all
	// corrections that have reached it.
	Case     *casefile.Case
	Calendar *calendar.Calendar
	// Entries are those of the journal: the i-th has the sequence number i+1.
	Entries []Entry
	// Holds are who had the case, one after the other, at each level.
	Holds [NumLevels][]Hold

	// Settled is since when no office owes work on the case: its result is there to
	// be collected, or it has ended. Zero: somebody does.
	Settled time.Time

	progressSeq int64    // last entry that brought something new
	pool        handover // how the case came to its unit, until an officer takes it
}

// Of makes the history of a case from its journal. Entries after until are left
// out. It keeps the entries, which nobody may change afterwards. The error is
// that of casefile.Apply, or of casefile.DecideIn.
func Of(r Register, m *procedure.Machine, entries []casefile.Entry, until time.Time) (*History, error) {
	h := New(r, m)
	for i := range entries {
		if entries[i].At.After(until) {
			break
		}
		if err := h.Append(&entries[i]); err != nil {
			return nil, err
		}
	}
	return h, h.Settle(until)
}

// New begins a history that has no entries yet, for readers of a log that has
// the journals of many cases.
func New(r Register, m *procedure.Machine) *History {
	return &History{Machine: m, Case: &casefile.Case{}, Register: r}
}

// Append takes in the next entry, and keeps it. The error is that of casefile.Apply,
// after which the history is of no use.
func (h *History) Append(e *casefile.Entry) error {
	if e.Kind == casefile.TakenBack {
		return h.takeBack(e)
	}
	h.Entries = append(h.Entries, Entry{Entry: e, Before: h.snapshot(e), DayCalendar: h.Register.Calendar(e.Calendar)})
	x := &h.Entries[len(h.Entries)-1]
	h.Calendar = x.DayCalendar
	h.classify(x)
	h.trackHolders(x)
	if h.Settled.IsZero() && e.Kind.ChangesState() && (e.Outcome != "" || h.Machine != nil && settles(h.Machine, e.To, nil)) {
		h.Settled, x.Settles = e.EffectiveAt(), true
	}
	if e.Kind == casefile.Lifted && 0 < e.Deadline.Lifts && e.Deadline.Lifts < e.Seq {
		h.Entries[e.Deadline.Lifts-1].Refuted = true
	}
	return casefile.Apply(h.Case, e)
}

// takeBack takes in an entry that takes a move back. The move, and what followed from it,
// stay in their places but say nothing any more: the case went through none of it.
func (h *History) takeBack(e *casefile.Entry) error {
	if err := casefile.Apply(h.Case, e); err != nil {
		return err
	}
	h.Entries = append(h.Entries, Entry{Entry: e, DayCalendar: h.Register.Calendar(e.Calendar)})
	from := e.TakesBack - 1
	stood := h.Entries[from].Before
	for i := range h.Entries[from:] {
		x := &h.Entries[from:][i]
		silent := casefile.Entry{
			Seq: x.Seq, At: x.At, Kind: casefile.TakenBack, Event: x.Event, Actor: x.Actor, For: x.For,
			Rules: x.Rules, Register: x.Register, Calendar: x.Calendar, Holder: stood.Holder, Wait: stood.Wait, TakesBack: e.TakesBack,
		}
		*x = Entry{Entry: &silent, Before: stood, DayCalendar: x.DayCalendar}
	}
	h.Holds, h.Settled, h.progressSeq, h.pool = [NumLevels][]Hold{}, time.Time{}, 0, handover{}
	for i := range h.Entries[:from] {
		x := &h.Entries[i]
		if h.trackHolders(x); x.Settles {
			h.Settled = x.EffectiveAt()
		}
	}
	return nil
}

// Settle adds what falls due by itself until an instant and is not written yet,
// exactly as the next sweep will write it. The error is that of
// casefile.DecideIn.
func (h *History) Settle(until time.Time) error {
	h.Until = until
	if h.Machine == nil || !h.Case.Started() || h.Case.Ended() || !until.After(h.Case.At) {
		return nil
	}
	var d casefile.Decision
	if err := casefile.DecideIn(h.Machine, h.Register, h.Register.Organisation(), h.Case, nil, until, &d); err != nil {
		return err
	}
	for i := range d.Entries {
		if err := h.Append(&d.Entries[i]); err != nil {
			return err
		}
	}
	return nil
}

// snapshot is the case as it stands before an entry. Its timers are copied, as they
// change in place; what else changes so is left out.
func (h *History) snapshot(e *casefile.Entry) *casefile.Case {
	c := *h.Case
	c.Data, c.Documents, c.Lacks, c.StateCounts, c.EventCounts, c.Children = nil, nil, nil, nil, nil, nil
	c.Clocks = make([]casefile.Timer, len(h.Case.Clocks))
	for i := range c.Clocks {
		c.Clocks[i] = h.Case.Clocks[i]
		c.Clocks[i].Pauses = append([]calendar.Pause(nil), c.Clocks[i].Pauses...)
	}
	c.Visit.Pauses = append([]calendar.Pause(nil), c.Visit.Pauses...)
	return &c
}

// ValueBefore is the last value of a field before an entry; unknown for a personal one.
func (h *History) ValueBefore(field string, before int64) procedure.Value {
	for i := before - 2; i >= 0; i-- {
		e := &h.Entries[i]
		if e.Kind == casefile.RefusedByPolicy {
			continue
		}
		for j := range e.Data {
			if e.Data[j].Name == field {
				return e.Data[j].Value
			}
		}
	}
	return procedure.Value{}
}

// FinalEntry is the entry that ended the case, or nil.
func (h *History) FinalEntry() *Entry {
	if !h.Case.Ended() {
		return nil
	}
	for i := len(h.Entries) - 1; i >= 0; i-- {
		if e := &h.Entries[i]; e.Kind.ChangesState() {
			return e
		}
	}
	return nil
}

// settles reports whether a case that comes to a state has its result: the state is
// final, or waits for the applicant while no way on leads to an office that would
// have to work again. seen are the states on the way there.
func settles(m *procedure.Machine, name string, seen []string) bool {
	s := m.State(name)
	if s == nil || s.Final() || slices.Contains(seen, name) {
		return s != nil
	}
	if s.WaitsFor != procedure.WaitsForApplicant {
		return false
	}
	seen = append(seen, name)
	for _, move := range s.Moves {
		for i := range move.Branches {
			if to := move.Branches[i].To; to != "" && !settles(m, to, seen) {
				return false
			}
		}
	}
	return true
}

// Observation is what an onlooker sees of a case: a line in the list of another
// system, or an event in its log. It says who has the case, and not why.
type Observation struct {
	At     time.Time // no earlier than the observation before it
	State  string    // in the words of that system; may be empty
	Holder casefile.Holder
	// WaitsForApplicant for the applicant. When that is over, they have done their part.
	WaitsForApplicant bool
}

// Observe takes in the next observation of a case that no procedure explains. A
// history has observations or the entries of a journal, never both. What comes
// straight back to the unit that had it before counts as a return. The error is that
// of casefile.Apply.
func (h *History) Observe(o Observation) error {
	e := &casefile.Entry{Seq: h.Case.Seq + 1, At: o.At, Kind: casefile.Observed, To: cmp.Or(o.State, "?"), Holder: o.Holder}
	if o.WaitsForApplicant {
		e.Wait = procedure.WaitsForApplicant
	}
	switch {
	case e.Seq == 1:
		e.Kind, e.Opening = casefile.Opened, &casefile.Opening{}
	case h.Case.Wait != "" && !o.WaitsForApplicant:
		e.Actor = casefile.Applicant
	}
	if line := h.Holds[Units]; len(line) > 1 && line[len(line)-2].Holder == o.Holder.Unit {
		e.Handover = casefile.Handover{From: line[len(line)-1].Holder, To: o.Holder.Unit}
		e.Handover.ReturnNumber = returnCount(line, e.Handover) + 1
	}
	return h.Append(e)
}

// returnCount is how many returns two units have made, as the last one says.
func returnCount(line []Hold, between casefile.Handover) int {
	for i := len(line) - 1; i > 0; i-- {
		from, to := line[i-1].Holder, line[i].Holder
		if line[i].Return > 0 && (from == between.From && to == between.To || from == between.To && to == between.From) {
			return line[i].Return
		}
	}
	return 0
}
