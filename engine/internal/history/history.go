// Package history describes what one case went through until an instant: what was done,
// the state of the case before each entry, and who held it in turn. A history has facts
// and no thresholds. Findings, counts, networks and exports are functions of histories.
//
// A [History] is built from the case's journal on demand and is the same for every
// caller at any time. It includes the deadlines that have passed until the instant,
// whether or not a sweep has written them yet.
//
//	h, err := history.Of(register, machine, entries, until)
//	for _, period := range h.HoldingPeriods[history.Units] {
//		fmt.Println(hold.Holder, "had it since", hold.At)
//	}
//
// The package does not judge a case or look at several: package finding does both.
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

// LogSkew is how much earlier than the entry before it in a district's log a command may be dated.
const LogSkew = 24 * time.Hour

// Register is the part of a district's register that a history reads. *register.State
// implements it.
type Register interface {
	casefile.Calendars
	// Organisation returns the district's units and people over time.
	Organisation() *organisation.Timeline
}

// History is what one case went through until an instant.
type History struct {
	Register Register
	Until    time.Time
	Machine  *procedure.Machine // the version that the case is pinned to at Until; nil for an observed case
	// Versions must hold every version that the entries pin the case to, by the time they are appended.
	Versions []*procedure.Machine
	// Case is the state at Until. Calendar is the calendar by which the case counts time,
	// with all corrections that have reached it.
	Case     *casefile.Case
	Calendar *calendar.Calendar
	// Entries are the journal's entries. Entries[i] has sequence number i+1.
	Entries []Entry
	// HoldingPeriods lists the successive holders of the case at each level.
	HoldingPeriods [NumLevels][]HoldingPeriod
	// Recounts lists the runs that a corrected calendar gave more time afterwards, in the order of the journal.
	Recounts []Recount

	// Settled is the instant since which no office owes work on the case, because its result
	// is ready for collection or it has ended. It is zero while work is owed.
	Settled time.Time

	progressSeq int64    // the last entry with progress
	pool        handover // how the case reached its unit, until an officer takes it
}

// Of builds the history of a case from its journal, ignoring entries after until. It
// keeps the entries, so the caller must not change them afterwards. Errors come from
// casefile.Apply or from [History.FireTimers]. former are the versions that the case has migrated from.
func Of(r Register, m *procedure.Machine, entries []casefile.Entry, until time.Time, former ...*procedure.Machine) (*History, error) {
	h := New(r, m)
	if h.Versions = append(h.Versions, former...); len(former) > 0 {
		h.Machine = former[0]
	}
	if err := h.Continue(entries, until); err != nil {
		return nil, err
	}
	return h, nil
}

// Continue appends the next entries of the journal and fires the due timers, as [Of] does. An earlier
// [History.FireTimers] must have added nothing. After an error the history is unusable.
func (h *History) Continue(entries []casefile.Entry, until time.Time) error {
	h.Entries = slices.Grow(h.Entries, len(entries))
	for i := range entries {
		if entries[i].At.After(until) {
			break
		}
		if err := h.Append(&entries[i]); err != nil {
			return err
		}
	}
	return h.FireTimers(until)
}

// New returns an empty history, for callers that read a log with the interleaved
// journals of many cases.
func New(r Register, m *procedure.Machine) *History {
	return &History{Machine: m, Versions: []*procedure.Machine{m}, Case: &casefile.Case{}, Register: r}
}

// Append adds the next entry and keeps the pointer. After an error, which comes from
// casefile.Apply, the history is unusable.
func (h *History) Append(e *casefile.Entry) error {
	if e.Kind == casefile.TakenBack {
		return h.takeBack(e)
	}
	if e.Kind == casefile.Reopened && 0 < e.TakesBack && e.TakesBack < e.Seq {
		h.cancel(h.Entries[e.TakesBack-1:])
	}
	h.Entries = append(h.Entries, Entry{Entry: e, Before: h.snapshot(), Machine: h.Machine, DayCalendar: h.Register.Calendar(e.Calendar)})
	x := &h.Entries[len(h.Entries)-1]
	h.Calendar = x.DayCalendar
	h.classify(x)
	h.trackHolders(x)
	if h.Settled.IsZero() && (e.Kind.ChangesState() || e.Kind == casefile.Voided) && (e.Outcome != "" || h.Machine != nil && settles(h.Machine, e.To, nil)) {
		h.Settled, x.Settles = e.EffectiveAt(), true
	}
	if e.Kind == casefile.Lifted && 0 < e.Deadline.Lifts && e.Deadline.Lifts < e.Seq {
		h.Entries[e.Deadline.Lifts-1].Refuted = true
	}
	h.noteRecounts(e)
	if e.Migration != nil {
		if err := h.migrate(e); err != nil {
			return err
		}
	}
	return casefile.Apply(h.Case, e)
}

// migrate switches to the version of a migration that has not been applied yet.
func (h *History) migrate(e *casefile.Entry) error {
	i := slices.IndexFunc(h.Versions, func(m *procedure.Machine) bool { return m != nil && m.RulesHash == e.Migration.RulesHash })
	if i < 0 || h.Machine.RulesHash != h.Case.RulesHash {
		return &casefile.FoldError{Case: h.Case.ID, Seq: e.Seq, Reason: "migrates between versions that were not given"}
	}
	h.Machine = h.Versions[i]
	return nil
}

// takeBack adds an entry that undoes a move. The move and its consequences keep their
// positions but are blanked, as if the case had gone through none of them.
func (h *History) takeBack(e *casefile.Entry) error {
	if err := casefile.Apply(h.Case, e); err != nil {
		return err
	}
	h.Entries = append(h.Entries, Entry{Entry: e, Machine: h.Machine, DayCalendar: h.Register.Calendar(e.Calendar)})
	from := e.TakesBack - 1
	before := h.Entries[from].Before
	for i := range h.Entries[from:] {
		x := &h.Entries[from:][i]
		blank := casefile.Entry{
			Seq: x.Seq, At: x.At, Kind: casefile.TakenBack, Event: x.Event, Actor: x.Actor, For: x.For,
			Rules: x.Rules, Register: x.Register, Calendar: x.Calendar, Holder: before.Holder, Wait: before.Wait, TakesBack: e.TakesBack,
		}
		*x = Entry{Entry: &blank, Before: before, Machine: x.Machine, DayCalendar: x.DayCalendar}
	}
	h.HoldingPeriods = [NumLevels][]HoldingPeriod{}
	h.Settled = time.Time{}
	h.progressSeq = 0
	h.pool = handover{}
	for i := range h.Entries[:from] {
		x := &h.Entries[i]
		if h.trackHolders(x); x.Settles {
			h.Settled = x.EffectiveAt()
		}
	}
	return nil
}

// cancel takes from the entries that a reopening undoes what they issued and settled. Unlike a move that is
// taken back, they still show who held the case and which step was late. The clocks are counted again, and
// record again what has run out.
func (h *History) cancel(entries []Entry) {
	for i := range entries {
		x := &entries[i]
		if x.Settles {
			h.Settled, x.Settles = time.Time{}, false
		}
		switch {
		case x.Outcome != "":
			blankEnding(x)
		case len(x.Issued)+len(x.IssuedFiles) > 0:
			x.Entry = new(*x.Entry)
			x.Issued, x.IssuedFiles = nil, nil
		case x.Kind == casefile.Expired || x.Kind == casefile.Warned || x.Kind == casefile.TargetMissed:
			x.Refuted = x.Refuted || x.Deadline.Timer != procedure.VisitClock
		}
	}
}

// blankEnding blanks an ending that proved false, so that no count, finding or slip rests on it.
// Nobody holds the case from then until it is reopened.
func blankEnding(x *Entry) {
	blank := casefile.Entry{
		Seq: x.Seq, At: x.At, Effective: x.Effective, Kind: casefile.TakenBack, Event: x.Event, Actor: x.Actor, For: x.For,
		Rules: x.Rules, Register: x.Register, Calendar: x.Calendar, TakesBack: x.Seq,
	}
	*x = Entry{Entry: &blank, Before: x.Before, Machine: x.Machine, DayCalendar: x.DayCalendar}
}

// FireTimers appends the entries that fall due until an instant and are not written yet,
// exactly as the next sweep will write them. Errors come from deciding or applying them.
func (h *History) FireTimers(until time.Time) error {
	h.Until = until
	if h.Machine == nil || !h.Case.Started() || !until.After(h.Case.At) {
		return nil
	}
	if h.Case.Ended() && !casefile.IsBehindRegister(h.Register, h.Register.Organisation(), h.Case, until) {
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

// Wake returns the next instant after Until at which something falls due by itself, or zero if there is none.
func (h *History) Wake() time.Time {
	var d casefile.Decision
	if h.Machine != nil && h.Case.Started() && !h.Case.Ended() {
		_ = casefile.DecideIn(h.Machine, h.Register, h.Register.Organisation(), h.Case, nil, h.Until, &d) // FireTimers reports its errors
	}
	return d.Wake
}

// snapshot copies the current case. Apply changes timers in place, so they are cloned;
// the other fields that it changes in place are dropped.
func (h *History) snapshot() *casefile.Case {
	c := *h.Case
	c.Data, c.Documents, c.Lacks, c.StateCounts, c.EventCounts, c.Children = nil, nil, nil, nil, nil, nil
	c.Clocks = make([]casefile.Timer, len(h.Case.Clocks))
	for i := range c.Clocks {
		c.Clocks[i] = h.Case.Clocks[i]
		c.Clocks[i].Pauses = append([]calendar.Pause(nil), c.Clocks[i].Pauses...)
		c.Clocks[i].Past = slices.Clone(c.Clocks[i].Past)
	}
	c.Visit.Pauses = append([]calendar.Pause(nil), c.Visit.Pauses...)
	c.Visit.Past = slices.Clone(c.Visit.Past)
	return &c
}

// ValueBefore returns the last value that a field was given before the entry with that
// sequence number. The value of a personal field is unknown.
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

// FinalEntry returns the entry that ended the case, or nil.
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

// settles reports whether a case that reaches a state has its result: the state is
// final, or it waits for the applicant and no path from it leads to more work for an
// office. seen holds the states on the path so far.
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

// Observation is a highWaterMark of a case in another system: a row of its list or an event
// in its log. It shows who has the case, but not why.
type Observation struct {
	At     time.Time // not earlier than the previous observation
	State  string    // as the other system names it; may be empty
	Holder casefile.Holder
	// WaitsForApplicant is set while the case waits for the applicant. The end of the wait
	// counts as the applicant's action.
	WaitsForApplicant bool
}

// Observe appends the next observation of a case that has no procedure. A history has
// either observations or journal entries, never both. A case that goes straight back to
// the previous unit counts as returned. Errors come from casefile.Apply.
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
	if periods := h.HoldingPeriods[Units]; len(periods) > 1 && periods[len(periods)-2].Holder == o.Holder.Unit {
		e.Handover = casefile.Handover{From: periods[len(periods)-1].Holder, To: o.Holder.Unit}
		e.Handover.ReturnNumber = returnCount(periods, e.Handover) + 1
	}
	return h.Append(e)
}

// returnCount returns the number of returns between two units so far.
func returnCount(periods []HoldingPeriod, between casefile.Handover) int {
	for i := len(periods) - 1; i > 0; i-- {
		from, to := periods[i-1].Holder, periods[i].Holder
		if periods[i].Return > 0 && (from == between.From && to == between.To || from == between.To && to == between.From) {
			return periods[i].Return
		}
	}
	return 0
}
