package casefile

import (
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Case is one run of a procedure: the fold of its journal by Apply. Read it
// freely; only Apply changes it. Lists are sorted by name unless said
// otherwise. A case that is to be opened is empty but for ID, District,
// Applicant, Parent, Follows and Earlier.
type Case struct {
	ID, District string
	Procedure    string
	Version      int
	Identity     string
	Wording      string
	Applicant    Commitment
	Parent       CaseRef
	Follows      string
	Predecessor  Predecessor
	Tightened    []TightenedLimit

	Seq      int64     // of the last entry; 0 before the opening
	At       time.Time // of the last entry
	Opened   time.Time
	Calendar string // version under which the dues were counted

	State   string
	Outcome procedure.Outcome // "" while open
	Holder  Holder
	Wait    procedure.WaitsFor // whom the present state waits for
	// Suspension is zero unless the case is suspended.
	Suspension Suspension

	// Visits counts entries into states, the present one included; it numbers
	// the present visit.
	Visits int
	Visit  Timer // its name is procedure.VisitClock
	Clocks []Timer

	Data      []Datum    // the last value of each known field
	Documents []Document // the last of each name
	// Lacks are the papers asked for that the present visit still waits for.
	// Supplied: all are there, and the holder owes the next move.
	Lacks       []string
	Supplied    bool
	StateCounts []Tally // by state
	EventCounts []Tally // by event
	Children    []Child // in the order of their ordering

	// Notified: the parent's end has reached this child.
	Notified bool

	memory memory
}

// Tally is how often something happened.
type Tally struct {
	Name string
	N    int64
}

// memory is what only the fold knows and decisions need. All of it is encoded
// with the case.
type memory struct {
	firm   int64     // last entry by a person or that changed state or holder
	floor  time.Time // earliest instant at which a child's end may take effect
	visit  int64     // entry that began the present visit
	fired  []fired   // automatic moves used up in this visit
	marks  []mark    // expiries and warnings not lifted
	deeds  []deed    // who made which event
	desks  []desk    // last unit in each role
	paths  []path    // last handover of each pair of units
	backs  []back    // returns
	policy []pair    // pairs the loop policy refused in this visit
	bidden string    // the move by parent to be taken, once told
	asked  bool      // the present visit began with a request for papers
	final  string    // the unit that had the case when it ended
	done   lastMove  // what can be taken back
}

type (
	fired struct {
		event string
		child string    // of any child
		timer string    // of an expiry
		due   time.Time // likewise
	}
	mark struct {
		seq  int64
		at   time.Time
		kind Kind
		DeadlineEvent
		limit procedure.Limit // of the timer then
	}
	deed struct{ event, person string }
	desk struct{ role, unit string }
	pair struct{ a, b string } // a < b
	path struct {
		pair
		from string
		seq  int64
	}
	back struct {
		pair
		seq int64
	}
)

// Started reports whether the case has been opened.
func (c *Case) Started() bool { return c.Seq > 0 }

// Ended reports whether the case has reached a final state.
func (c *Case) Ended() bool { return c.Outcome != "" }

// Suspended reports whether the case is suspended.
func (c *Case) Suspended() bool { return c.Suspension.Event != "" }

// Clock returns the timer of a declared clock that was ever on, or nil.
func (c *Case) Clock(name string) *Timer {
	for i := range c.Clocks {
		if c.Clocks[i].Name == name {
			return &c.Clocks[i]
		}
	}
	return nil
}

// Timer returns the visit's timer for procedure.VisitClock, else the clock's.
func (c *Case) Timer(name string) *Timer {
	if name == procedure.VisitClock {
		return &c.Visit
	}
	return c.Clock(name)
}

// Value returns the last value of a field; unknown for a personal one.
func (c *Case) Value(field string) procedure.Value {
	if d := datumOf(c.Data, field); d != nil {
		return d.Value
	}
	return procedure.Value{}
}

// Relatives are the parent of the case, if it has one, and its children.
func (c *Case) Relatives() (all []CaseRef) {
	if c.Parent.Case != "" {
		all = append(all, c.Parent)
	}
	for i := range c.Children {
		all = append(all, CaseRef{Case: c.Children[i].ID, District: c.Children[i].District})
	}
	return all
}

// Child returns the child of that id, or nil.
func (c *Case) Child(id string) *Child {
	for i := range c.Children {
		if c.Children[i].ID == id {
			return &c.Children[i]
		}
	}
	return nil
}

// Timer is one time limit of a case: the limit of the present visit, or a
// declared clock. It keeps facts (started, paused, resumed, added); its dues
// were derived from them by the calendar and copied from an entry.
type Timer struct {
	Name string // of the clock; procedure.VisitClock for the visit
	// Active: a run has started and not ended; it may be paused.
	Active bool
	// Run counts starts from 1; 0 never started.
	Run int
	// Limit is what the run is allowed, extensions included; zero when there
	// are only words. Item is the place of the limit in its list.
	Limit      procedure.Limit
	LimitIndex int
	// Started and Stopped are those of the last run; Since is the start of run 1.
	Started, Stopped, FirstStarted time.Time
	// Pauses of the last run, sorted and disjoint; the last may be open.
	Pauses []calendar.Pause

	// FirstDue is the due instant of run 1 without any pause, Due the one in
	// force, Target the district's tighter one, Promised that of an apology.
	// Zero: none, or an open pause keeps it away, or it lies past the calendar.
	FirstDue, Due, Target, Promised time.Time

	// Expired: Due has passed and an entry says so. Missed: likewise Target.
	Expired, TargetMissed bool
}

// Paused reports whether the timer stands still.
func (t *Timer) Paused() bool {
	n := len(t.Pauses)
	return t.Active && n > 0 && t.Pauses[n-1].To.IsZero()
}

// TimerChange is what an entry does to one timer, with every result that Apply needs.
type TimerChange struct {
	Timer string // clock, or procedure.VisitClock
	Kind  TimerChangeKind
	// Run, Limit, Item and First go with a start; Limit also with an extension.
	Run        int
	Limit      procedure.Limit
	LimitIndex int
	FirstDue   time.Time
	// Added is what an extension adds.
	Added calendar.Limit
	// OldDue and OldTarget are the instants before an extension, a moved date or a
	// recomputation.
	OldDue, OldTarget time.Time
	// Due and Target are the instants from now on.
	Due, Target time.Time
	// DueAhead: the new due is still to come, so it can pass again.
	DueAhead bool
	// Promised is the date of an apology; Timely: given on a date before due.
	Promised time.Time
	Timely   bool
}

// TimerChangeKind says what happens to a timer.
type TimerChangeKind string

const (
	// TimerStop ends a run.
	TimerStop TimerChangeKind = "stop"
	// TimerPause freezes what is left.
	TimerPause TimerChangeKind = "pause"
	// TimerResume ends a pause.
	TimerResume TimerChangeKind = "resume"
	// TimerStart begins a run with its full allowance.
	TimerStart TimerChangeKind = "start"
	// TimerExtend raises the number counted, from the same start.
	TimerExtend TimerChangeKind = "extend"
	// TimerMove follows a new value of the field of an until limit.
	TimerMove TimerChangeKind = "move"
	// TimerPromise sets the promised date and moves no due.
	TimerPromise TimerChangeKind = "promise"
	// TimerRecompute counts again under a corrected calendar.
	TimerRecompute TimerChangeKind = "recompute"
)

// Status is what a screen shows of a case: who holds it, what they owe, by
// when, or what is waited for. Everything but the title is zero once
// ended, and the title too before the opening.
type Status struct {
	Title  i18n.Text // of the state
	Duty   i18n.Text
	Holder Holder
	// Due is the earliest date that runs, of the visit or a clock: the date to
	// work to. Zero: Wait and Words say why.
	Due time.Time
	// DueTimer is the timer whose date Due is; Own: the one that the district set
	// itself, which makes nobody overdue.
	DueTimer string
	IsTarget bool
	// Limit is the earliest date that runs without those that a district set
	// itself: from then on an office is late. LimitTimer is its timer.
	Limit      time.Time
	LimitTimer string
	// Wait is whom the case waits for, or WaitSuspended; "" when the holder works.
	Wait string
	// NoDueReason say why there is no due, where the procedure says it in words.
	NoDueReason i18n.Text
}

// StatusOf tells where a case stands. m is the procedure it is pinned to, in
// today's wording.
func StatusOf(m *procedure.Machine, c *Case) Status {
	if !c.Started() {
		return Status{}
	}
	state := m.State(c.State)
	s := Status{Title: state.Title}
	if c.Ended() {
		return s
	}
	s.Duty, s.Holder, s.Wait = state.Duty, c.Holder, string(c.Wait)
	if c.Supplied {
		s.Duty = m.SupplementMove(state).Title
	}
	if c.Suspended() {
		s.Wait, s.NoDueReason = WaitSuspended, state.Move(c.Suspension.Event).Suspends.Reason
		return s
	}
	if s.NoDueReason = state.Within.Reason; c.Supplied {
		s.NoDueReason = wordsSupplied
	}
	s.runs(&c.Visit)
	for i := range c.Clocks {
		s.runs(&c.Clocks[i])
	}
	return s
}

// runs takes the dates of a timer into account. A pause that began after its due changes
// nothing (time rule 4).
func (s *Status) runs(t *Timer) {
	if !t.Active || t.Paused() && (!t.Expired || t.Name == procedure.VisitClock) {
		return
	}
	if !t.Due.IsZero() && (s.Limit.IsZero() || t.Due.Before(s.Limit)) {
		s.Limit, s.LimitTimer = t.Due, t.Name
	}
	for _, at := range [...]time.Time{t.Due, t.Target} {
		if !at.IsZero() && (s.Due.IsZero() || at.Before(s.Due)) {
			s.Due, s.DueTimer, s.IsTarget = at, t.Name, at != t.Due
		}
	}
}

// Predecessor is what an opening says of the case it follows, if that was one of
// the same procedure: how it stood then. So a file that comes again is as old as
// it is, and its own journal shows it. It is zero after a case of another
// procedure, as of an appeal.
type Predecessor struct {
	// Inferred: nobody named the case; it was found by its applicant.
	Inferred bool
	// FirstOpened is when the first case of the chain was opened.
	FirstOpened time.Time
	// Seq is the last entry of the case followed, all else is as after it.
	Seq int64
	// Unit and Officer are who had it last while an office had to work.
	Unit    string
	Officer string
	// Outcome is how it ended, Ended when; zero while it is open.
	Outcome procedure.Outcome
	Ended   time.Time
	// Due is when the next of the clocks would have run out that its end
	// stopped, Since when that run had started; zero when none ran.
	Since time.Time
	Due   time.Time
}

// PredecessorBuilder reads the journal of a case that another one follows. The zero Past
// stands before its opening.
type PredecessorBuilder struct {
	c    Case
	last Holder   // while an office had to work
	was  []Holder // last, after each entry
}

// Step takes in the next entry. The error is Apply's.
func (p *PredecessorBuilder) Step(e *Entry) error {
	if err := Apply(&p.c, e); err != nil {
		return err
	}
	if e.Kind == TakenBack {
		p.last = p.was[e.TakesBack-2]
	} else if h := p.c.Holder; !h.IsZero() && p.c.Wait == "" {
		p.last = h
	}
	p.was = append(p.was, p.last)
	return nil
}

// Predecessor is what an opening of a procedure says that follows the case as it
// stands now.
func (p *PredecessorBuilder) Predecessor(of string) Predecessor {
	c := &p.c
	if c.Procedure != of {
		return Predecessor{}
	}
	b := Predecessor{FirstOpened: c.Received(), Seq: c.Seq, Unit: p.last.Unit, Officer: p.last.Officer, Outcome: c.Outcome}
	if !c.Ended() {
		return b
	}
	b.Ended = c.Visit.Stopped
	for i := range c.Clocks {
		if t := &c.Clocks[i]; t.Stopped.Equal(b.Ended) && !t.Due.IsZero() && (b.Due.IsZero() || t.Due.Before(b.Due)) {
			b.Since, b.Due = t.Started, t.Due
		}
	}
	return b
}

// Received is when the case was first received: its opening, or that of the
// first case of its procedure that it follows, and which did not count anew.
func (c *Case) Received() time.Time {
	if c.Predecessor.FirstOpened.IsZero() {
		return c.Opened
	}
	return c.Predecessor.FirstOpened
}
