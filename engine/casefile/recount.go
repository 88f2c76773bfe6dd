package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// Premises are the assumptions of a what-if [Recount]. A zero field keeps what the journal records.
type Premises struct {
	// Machine is the version whose limits apply. States and clocks are matched by name, after the maps of the case's migrations.
	Machine *procedure.Machine
	// Clocks are clocks of Machine that the case's own version lacks, or starts, pauses or stops in other states.
	// They are run over the case's visits. A wait that Machine does not have pauses them.
	Clocks []*procedure.Clock
	// Calendar replaces every calendar of the case.
	Calendar *calendar.Calendar
	// Without holds the sequence numbers of corrections whose values and effects on timers are ignored.
	Without []int64
	// Predecessor is an earlier case whose due date still applies for the first run of its clock or,
	// if the case has no such clock, of the first one.
	Predecessor *Predecessor
	// EarlierClock is the clock of that due date, which gains the days that were closed after the earlier case had ended.
	EarlierClock *Timer
}

// RecountedRun is one visit of a case, or one run of a clock, counted under other premises.
type RecountedRun struct {
	// Timer is a clock's name or procedure.VisitClock. State is the state of a visit.
	Timer, State string
	// WasLate is what the journal records, and WouldBeLate what the premises give.
	WasLate, WouldBeLate bool
	// IsUnknown means that the other version has no such state or clock, or a limit that the
	// journal cannot determine. WouldBeLate then equals WasLate.
	IsUnknown bool
}

// Recount recomputes the timer runs of a journal, in the order in which they started, and then those
// of p.Clocks. It keeps every recorded time: starts, pauses, extensions and ends. A run that has not
// ended is counted until now.
//
// The errors are those of [Apply] and of the calendar.
func Recount(p Premises, calendars Calendars, entries []Entry, now time.Time) ([]RecountedRun, error) {
	r := recounter{decider: decider{m: p.Machine, c: new(Case)}, Premises: p}
	for i := range entries {
		if e := &entries[i]; e.Migration != nil {
			r.migrations = append(r.migrations, e)
		}
	}
	for i := range entries {
		if err := r.step(&entries[i]); err != nil {
			return nil, err
		}
	}
	continued := r.continuedRun()
	for i := range p.Clocks {
		r.runOverVisits(i)
	}
	all := make([]RecountedRun, len(r.runs))
	for i, run := range r.runs {
		if r.cal = cmp.Or(p.Calendar, calendars.Calendar(run.calendar)); r.cal == nil {
			return nil, errCalendar
		}
		end := cmp.Or(run.end, now)
		due, err := r.judge(run, end)
		if err != nil {
			return nil, err
		}
		run.WouldBeLate = run.WouldBeLate || run == continued && r.missesEarlierDue(run, due, end)
		all[i] = run.RecountedRun
	}
	return all, nil
}

// recounter folds a journal and keeps its runs. Its machine, if any, is the one whose limits are tried.
type recounter struct {
	decider
	Premises
	runs       []*recordedRun
	migrations []*Entry
}

// stateEntered returns the name that the tried version has for the state which an entry enters. A version that the case
// never left is taken to have the latest names, unless it is older than the first version of the case.
func (r *recounter) stateEntered(e *Entry) string {
	if r.m == nil || len(r.migrations) == 0 {
		return e.To
	}
	passed := slices.IndexFunc(r.migrations, func(x *Entry) bool { return x.Migration.From == r.m.Version })
	if passed < 0 {
		passed = len(r.migrations)
		if r.m.Version < r.migrations[0].Migration.From && r.m.Version != r.migrations[passed-1].Migration.Version {
			passed = 0
		}
	}
	name := e.To
	for _, x := range r.migrations[:passed] {
		if x.Seq > e.Seq {
			name = x.Migration.States.Rename(name)
		}
	}
	for _, x := range slices.Backward(r.migrations[passed:]) {
		if x.Seq < e.Seq {
			name = x.Migration.States.former(name)
		}
	}
	return name
}

// recordedRun is what a journal records about one run of a timer.
type recordedRun struct {
	RecountedRun
	seq             int64 // the entry that started it
	timer           Timer // as it was last
	calendar        string
	end             time.Time // zero while it lasts
	recorded, tried procedure.Limit
	rechosen        procedure.Limit   // what a replacement chose in place of the limit that it inherited
	date            procedure.Value   // of a limit that lasts until a field's date
	clockLimits     []procedure.Limit // of a visit: what each of Premises.Clocks would get if it started with it
	isWait          bool
	extensions      []extension
	overdues        []int64 // the entries that record them
}

type extension struct {
	seq   int64
	at    time.Time
	added calendar.Limit
}

// run returns the record of a timer's current run, or nil.
func (r *recounter) run(t *Timer) *recordedRun {
	for _, run := range slices.Backward(r.runs) {
		if t != nil && run.Timer == t.Name && run.timer.Run == t.Run {
			return run
		}
	}
	return nil
}

func (r *recounter) step(e *Entry) error {
	if slices.Contains(r.Without, e.Seq) {
		e = new(*e)
		e.Data, e.TimerChanges = nil, nil
	}
	if e.Kind == Migrated && len(r.Without) > 0 {
		// A migration only repeats the limit of a finished timer, which an ignored entry may have set.
		e = new(*e)
		e.TimerChanges = slices.DeleteFunc(slices.Clone(e.TimerChanges), r.isOfFinishedTimer)
	}
	for i := range e.TimerChanges {
		r.change(e, &e.TimerChanges[i])
	}
	switch run := r.run(r.c.Timer(e.Deadline.Timer)); {
	case e.Kind == Expired && e.Deadline.Class == Overdue && run != nil:
		run.overdues = append(run.overdues, e.Seq)
	case e.Kind == Lifted:
		r.drop(func(seq int64) bool { return seq == e.Deadline.Lifts })
	case e.Kind == TakenBack, e.Kind == Reopened:
		r.drop(func(seq int64) bool { return seq >= e.TakesBack })
	}
	if err := Apply(r.c, e); err != nil {
		return err
	}
	for _, t := range append([]Timer{r.c.Visit}, r.c.Clocks...) {
		run := r.run(&t)
		if run == nil {
			continue
		}
		if t.Pauses = slices.Clone(t.Pauses); t.Active {
			run.calendar = r.c.Calendar
			run.date = r.c.Value(t.Limit.Until)
		}
		run.timer, run.end = t, t.Stopped
	}
	return nil
}

// isOfFinishedTimer reports whether a change concerns a timer that has stopped or run out.
func (r *recounter) isOfFinishedTimer(change TimerChange) bool {
	t := r.c.Timer(change.Timer)
	return t != nil && (t.Expired || !t.Active)
}

// change notes a change of a timer that has not been applied yet.
func (r *recounter) change(e *Entry, change *TimerChange) {
	run := r.run(r.c.Timer(change.Timer))
	if e.Opening != nil { // the case has no timers yet, but the opening may change one that it has just inherited
		run = r.run(e.Opening.Predecessor.clock(change.Timer))
	}
	switch {
	case change.Kind == TimerStart:
		next := &recordedRun{seq: e.Seq, timer: Timer{Run: change.Run}, calendar: e.Calendar}
		if next.Timer = change.Timer; next.Timer == procedure.VisitClock {
			next.State, next.isWait = r.stateEntered(e), e.Wait != ""
		}
		if run != nil && run.end.IsZero() {
			run.end = e.EffectiveAt()
		}
		r.runs = append(r.runs, next)
		r.choose(next, e, change.Limit)
		for _, clock := range r.Clocks {
			r.setFacts(e, e.To, e.EffectiveAt())
			_, limit, _ := r.chooseLimit(&clock.Within) // a guard that fails gives no limit
			next.clockLimits = append(next.clockLimits, limit)
		}
	case change.Kind == TimerInherit:
		r.inherit(e, change)
	case change.Kind == TimerRecount:
		r.noteRecount(e, change)
	case run == nil:
	case change.Kind == TimerCorrect:
		r.choose(run, e, cmp.Or(change.BaseLimit, change.Limit))
		if e.Correction == nil {
			run.rechosen = change.Limit
		}
	case change.Kind == TimerMigrate:
		run.recorded = change.BaseLimit
	case change.Kind == TimerExtend, change.Kind == TimerFollow:
		run.extensions = append(run.extensions, extension{e.Seq, e.At, change.Added})
	}
}

// inherit notes a clock that an opening takes over while it runs, with the extensions of that run. A clock that had
// stopped is judged in the voided case.
func (r *recounter) inherit(e *Entry, change *TimerChange) {
	if e.Opening == nil {
		return
	}
	clock := e.Opening.Predecessor.clock(change.Timer)
	if clock == nil || !clock.Active {
		return
	}
	run := &recordedRun{RecountedRun: RecountedRun{Timer: clock.Name}, seq: e.Seq, timer: Timer{Run: clock.Run}, calendar: e.Calendar}
	for _, past := range clock.extensions() {
		run.extensions = append(run.extensions, extension{e.Seq, past.Stopped, past.Added})
	}
	r.runs = append(r.runs, run)
	r.choose(run, e, clock.unextendedLimit())
}

// noteRecount counts a finished run under the calendar of the entry that recounts it.
func (r *recounter) noteRecount(e *Entry, change *TimerChange) {
	if run := r.run(&Timer{Name: change.Timer, Run: change.Run}); run != nil {
		run.calendar = e.Calendar
	}
}

// choose sets the limit that the tried version gives a run, by the facts of an entry.
func (r *recounter) choose(run *recordedRun, e *Entry, recorded procedure.Limit) {
	if run.recorded = recorded; r.m == nil {
		return
	}
	var within *procedure.Allowance
	if clock := r.m.Clock(run.Timer); clock != nil {
		within = &clock.Within
	} else if state := r.m.State(run.State); state != nil && !state.Final() {
		within = &state.Within
	}
	if run.IsUnknown = within == nil; run.IsUnknown {
		return
	}
	r.setFacts(e, e.To, e.EffectiveAt())
	var err error
	_, run.tried, err = r.chooseLimit(within)
	run.IsUnknown = err != nil || run.tried.Until != "" && run.tried != recorded
}

// resolveShare replaces the tried share of a step by what the tried total would have allowed when the step began.
func (r *recounter) resolveShare(step *recordedRun) (err error) {
	var total Timer
	for _, run := range r.runs {
		if run.Timer == r.m.Clocks[0].Name && run.seq <= step.seq && !run.IsUnknown {
			total = Timer{Active: true, Limit: run.tried, Started: run.timer.Started}
			total.Pauses = slices.DeleteFunc(slices.Clone(run.timer.Pauses), func(p calendar.Pause) bool { return p.Open() || p.To.After(step.timer.Started) })
		}
	}
	total.Due, err = r.limitDue(total.Limit, total.Started, total.Pauses)
	step.tried = r.allowedOf(step.tried, &total, step.timer.Started)
	return err
}

// drop removes what the entries that were undone had recorded.
func (r *recounter) drop(isUndone func(seq int64) bool) {
	r.runs = slices.DeleteFunc(r.runs, func(run *recordedRun) bool { return isUndone(run.seq) })
	for _, run := range r.runs {
		run.overdues = slices.DeleteFunc(run.overdues, isUndone)
		run.extensions = slices.DeleteFunc(run.extensions, func(x extension) bool { return isUndone(x.seq) })
	}
}

// runOverVisits adds the runs that one of r.Clocks would have had. It gets the extensions of any clock.
func (r *recounter) runOverVisits(index int) {
	clock, recorded := r.Clocks[index], r.runs
	var run *recordedRun
	for _, visit := range recorded {
		if visit.Timer != procedure.VisitClock {
			continue
		}
		if slices.Contains(clock.Stops, visit.State) {
			run = nil
			continue
		}
		if run == nil && (slices.Contains(clock.Starts, visit.State) || len(clock.Starts) == 0 && visit.seq == 1) {
			run = &recordedRun{RecountedRun: RecountedRun{Timer: clock.Name}, timer: Timer{Started: visit.timer.Started}, tried: visit.clockLimits[index]}
			for _, other := range recorded {
				if other.Timer != procedure.VisitClock && other.seq >= visit.seq {
					run.extensions = append(run.extensions, other.extensions...)
				}
			}
			r.runs = append(r.runs, run)
		}
		if run == nil {
			continue
		}
		pauses := visit.timer.Pauses
		if slices.Contains(clock.PausedIn, visit.State) || visit.isWait && r.m.State(visit.State) == nil {
			pauses = []calendar.Pause{{From: visit.timer.Started, To: visit.end}}
		}
		run.timer.Pauses = calendar.MergePauses(append(run.timer.Pauses, pauses...))
		run.calendar, run.end = visit.calendar, visit.end
	}
}

// continuedRun returns the run for which the predecessor's due holds, or nil. In a case without clocks it is the last visit.
func (r *recounter) continuedRun() (found *recordedRun) {
	if r.Predecessor == nil {
		return nil
	}
	for _, run := range r.runs {
		if run.Timer == r.Predecessor.Clock {
			return run
		}
		if found == nil || found.Timer == procedure.VisitClock {
			found = run
		}
	}
	return found
}

// earlierDue returns the due date that the predecessor would have had under the calendar of the run.
func (r *recounter) earlierDue() time.Time {
	if r.EarlierClock == nil || r.EarlierClock.Limit.Until != "" {
		return r.Predecessor.Due
	}
	due, err := r.timerDue(r.EarlierClock)
	if err != nil {
		return r.Predecessor.Due
	}
	return calendar.Later(due, r.Predecessor.Due)
}

// missesEarlierDue reports whether a run with a due needed the time that it gained over the predecessor.
func (r *recounter) missesEarlierDue(run *recordedRun, due, end time.Time) bool {
	t := &run.timer
	earlier := r.earlierDue()
	if t.Name == procedure.VisitClock || t.FirstDue.IsZero() {
		return end.After(earlier)
	}
	gained := t.FirstDue
	if k := r.EarlierClock; k != nil && run.rechosen.N > 0 { // an inherited clock keeps its first due date
		longer, err := r.limitDue(run.rechosen, k.Started, k.Pauses)
		if err == nil {
			gained = calendar.Later(gained, longer)
		}
	}
	return end.After(earlier) && gained.After(earlier) && !due.IsZero() && r.cal.Between(end, due) <= r.cal.Between(earlier, gained)
}

// judge finds out whether a run that lasted until end would have been late, and returns the due that it would have had.
func (r *recounter) judge(run *recordedRun, end time.Time) (time.Time, error) {
	run.WasLate = len(run.overdues) > 0
	if run.tried.IsShare() && !run.IsUnknown {
		if err := r.resolveShare(run); err != nil {
			return time.Time{}, err
		}
	}
	t := &run.timer
	limit := run.recorded
	isWait := run.isWait
	if r.m != nil {
		state := r.m.State(run.State)
		limit, isWait = run.tried, state != nil && !state.Works()
	}
	isSame := limit == run.recorded && !run.isWait && r.Calendar == nil && len(r.Without) == 0
	switch {
	case isWait && !run.IsUnknown:
		return t.Due, nil // nobody is late when a wait runs out
	case run.IsUnknown || isSame || limit.Until != "" && len(t.Pauses) > 0:
		run.WouldBeLate = run.WasLate
		return t.Due, nil
	case limit.Until != "":
		due, err := r.valueDue(run.date)
		run.WouldBeLate = run.WasLate || !due.IsZero() && end.After(calendar.Later(due, t.Started))
		return due, err
	}
	due, err := r.limitDue(limit, t.Started, t.Pauses)
	for _, x := range run.extensions {
		if err != nil || due.IsZero() || x.at.After(due) { // an extension after the due comes too late
			break
		}
		if x.added.Unit == limit.Unit {
			limit.N = max(limit.N, 1) + max(x.added.N, 1)
			due, err = r.limitDue(limit, t.Started, t.Pauses)
		} else {
			due, err = r.limitDue(procedure.Limit{Limit: x.added}, due, pausesAfter(&Timer{Due: due, Pauses: t.Pauses}))
		}
	}
	run.WouldBeLate = !due.IsZero() && end.After(due)
	return due, err
}
