package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Assumptions describes the hypothetical situation that [WhatIf] evaluates. A zero field means that the facts in the
// journal apply.
type Assumptions struct {
	// Machine is the procedure version whose time limits apply instead of the recorded limits. States and timers are
	// matched by name, taking into account the states that the case's migrations renamed.
	Machine *procedure.Machine
	// Timers lists the timers of Machine that [WhatIf] must simulate from the states that the case visited. A timer
	// needs this if the case's own procedure version lacks it. It also needs this if the two versions start, pause or
	// stop it in different states.
	//
	// If the case waited in a state that Machine does not have, a simulated timer is paused for that time.
	Timers []*procedure.Timer
	// Calendar replaces every working calendar that the case used.
	Calendar *calendar.Calendar
	// Without holds the sequence numbers of correction entries to ignore: their field values and timer changes are not
	// applied.
	Without []int64
	// Received is an earlier time of receipt. If it is after the case was opened, it is the time at which the applicant
	// brought requested documents.
	Received time.Time
}

// WhatIfRun is the result of [WhatIf] for one run of a timer, from its start to its stop. Each visit to a state is one
// run of the step timer.
type WhatIfRun struct {
	// Timer is the name of a declared timer, or [sla.StepTimer]. For the step timer, State is the state that was
	// visited.
	Timer, State string
	// WasLate reports whether the run was actually late, and WouldBeLate whether it would be late under the
	// [Assumptions].
	WasLate, WouldBeLate bool
	// IsInner reports that the run is of a declared timer, but that its due date was internal, so that missing it does
	// not make the case late; see [casefile.Case.IsInternalDue].
	IsInner bool
}

// WhatIf works out whether a case would have been late under different assumptions, such as another calendar or
// procedure version. An audit uses it to find changes that made a late case appear on time.
//
// The entries are the case's journal, and c is the case that results from them. The times of starts, pauses, extensions
// and stops are taken from the journal. A timer that has not stopped is counted until now.
//
// The result has an element for each run of a timer, from its start to its stop, in order of starting. It omits runs
// that were undone, and recorded timers that set no deadline. If p.Timers lists extra timers to simulate, their runs
// come last.
//
// WhatIf fails if [casefile.Apply] rejects an entry, if a calendar that the case used is not available, or if a due
// date cannot be calculated. A due date beyond the end of the calendar is not an error, and is never missed.
func WhatIf(
	p Assumptions, calendars casefile.Calendars, c *casefile.Case, entries []journal.Entry, now time.Time,
) ([]WhatIfRun, error) {
	counter := whatIfCounter{decider: decider{env: env{m: p.Machine, c: new(casefile.Case)}}, Assumptions: p}
	counter.calendars = calendars
	if err := counter.readJournal(entries); err != nil {
		return nil, err
	}

	// p.Without lists corrections in the journal that the simulation ignores. If there are any, read the journal again
	// in full, to get the actual runs for comparison.
	actual := &counter
	if len(p.Without) > 0 {
		actual = &whatIfCounter{decider: decider{env: env{c: new(casefile.Case)}}}
		if err := actual.readJournal(entries); err != nil {
			return nil, err
		}
	}

	for i := range p.Timers {
		counter.runOverVisits(i)
	}

	if !p.Received.IsZero() {
		counter.moveToReceipt()
	}

	all := make([]WhatIfRun, len(counter.runs))
	for i, run := range counter.runs {
		counter.actualCalendar = calendars.Calendar(run.calendar)
		if counter.actualCalendar == nil {
			return nil, errCalendar
		}
		counter.cal = cmp.Or(p.Calendar, counter.actualCalendar)

		run.actual = actual.run(&run.timer)
		if timer := c.Timer(run.Timer); timer != nil && !run.isWait {
			isOfRun := func(miss sla.Miss) bool { return miss.Run == run.timer.Run }
			run.WasLate = slices.ContainsFunc(timer.Missed(now), isOfRun)
			run.IsInner = run.Timer != sla.StepTimer && c.IsInternalDue(run.Timer, run.firstDueOrEnd(timer, now))
		}
		if err := counter.judge(run, cmp.Or(run.end, now)); err != nil {
			return nil, err
		}
		all[i] = run.WhatIfRun
	}
	return all, nil
}

// whatIfCounter holds the state of a call of [WhatIf]. It replays a journal to collect the runs of the case's timers,
// where a run lasts from a timer's start to its stop. It then judges whether each run would have been late under the
// Assumptions.
//
// Assumptions.Machine can supply a procedure version whose time limits replace the recorded ones. The code calls this
// the "tried" version.
type whatIfCounter struct {
	decider
	Assumptions
	runs        []*recordedRun   // in order of starting
	migrations  []*journal.Entry // the journal's migration entries, in order
	suspensions []calendar.Pause // the periods for which the case was suspended

	actualCalendar *calendar.Calendar // the calendar that the run being judged really used
}

// readJournal replays entries for [WhatIf]. It fills w.runs with an element for each start of one of the case's timers.
func (w *whatIfCounter) readJournal(entries []journal.Entry) error {
	// Collect the migrations first, because a later migration may rename a state that was visited earlier.
	for i := range entries {
		if e := &entries[i]; e.Migration != nil {
			w.migrations = append(w.migrations, e)
		}
	}

	for i := range entries {
		if w.m != nil { // a limit of that version may count from a date, which has a time only in a calendar
			w.cal = cmp.Or(w.calendars.Calendar(entries[i].Calendar), w.cal)
			if w.cal == nil {
				return errCalendar
			}
		}
		if err := w.step(&entries[i]); err != nil {
			return err
		}
	}
	return nil
}

// moveToReceipt moves the runs that started or resumed with a receipt, as a confirmation of w.Received would have.
func (w *whatIfCounter) moveToReceipt() {
	e := &journal.Entry{Correction: &journal.Correction{}, Gap: journal.Gap{From: w.Received}}
	for _, supplied := range w.c.Fold.Supplies {
		if w.Received.After(w.c.Opened) && !w.Received.Before(supplied.Awaited) && w.Received.Before(supplied.Came) {
			e.Correction.Supply = supplied.Seq
		}
	}

	for _, run := range w.runs {
		if e.Correction.Supply != 0 || (run.timer.FromReception && !w.Received.After(w.c.Opened)) {
			w.c.MoveToReceipt(&run.timer, e)
		}
	}
}

// stateEntered returns the name of the state that the entry enters, translated into the procedure version that [WhatIf]
// assumes. The result differs from e.To if one of the case's migrations renamed the state.
func (w *whatIfCounter) stateEntered(e *journal.Entry) string {
	name := cmp.Or(e.To, w.c.State) // a handover starts the step timer in the same state
	// Only a migration records that two versions name a state differently.
	if w.Machine == nil || len(w.migrations) == 0 {
		return name
	}
	split := w.migrationsBeforeTried()

	// If e is from an earlier version than w.Machine, apply the renames up to w.Machine.
	for _, migration := range w.migrations[:split] {
		if migration.Seq > e.Seq {
			name = migration.Migration.States.Rename(name)
		}
	}

	// If e is from a later version, undo the renames since w.Machine, the latest first.
	for _, migration := range slices.Backward(w.migrations[split:]) {
		if migration.Seq < e.Seq {
			name = migration.Migration.States.Former(name)
		}
	}
	return name
}

// migrationsBeforeTried returns how many migrations it took the case to reach the procedure version that [WhatIf] is
// trying out. For example, if the case migrated from version 1 to 2 and then to 3, the result for version 2 is 1. The
// caller needs this to translate state names between versions.
//
// If the case never used the version, the result is 0 for a version older than the case's first, and len(w.migrations)
// for any other. w.migrations must not be empty.
func (w *whatIfCounter) migrationsBeforeTried() int {
	leavesTried := func(e *journal.Entry) bool { return e.Migration.From == w.m.Version }
	if index := slices.IndexFunc(w.migrations, leavesTried); index >= 0 {
		return index
	}

	firstVersion := w.migrations[0].Migration.From
	lastVersion := w.migrations[len(w.migrations)-1].Migration.Version
	if w.m.Version < firstVersion && w.m.Version != lastVersion {
		return 0
	}
	return len(w.migrations)
}

// recordedRun describes one run of a timer, from its start to its stop. [WhatIf] uses it to recalculate the run under
// different assumptions, such as another procedure version. A run of the step timer is called a visit, because it
// covers one stay in a state.
type recordedRun struct {
	WhatIfRun
	seq      int64            // the entry that started the run
	timer    sla.Timer        // the timer's last state in this run
	calendar string           // the version of the calendar that last gave the run's due date
	end      time.Time        // zero if the run has not ended
	isWait   bool             // the run is a visit to a waiting state
	event    string           // the event of the entry that started the run
	stays    []*journal.Entry // for a visit: the transitions that stayed in the state

	// acceptsTransfer means that the visit began when the office accepted a case transferred from another district. The
	// deadlines of such a case count from its arrival.
	acceptsTransfer bool

	// isUnknown means that the run cannot be recalculated: the assumed procedure version has no such state or timer, or
	// the journal lacks the data to determine its limit. WouldBeLate then equals WasLate.
	isUnknown bool

	recorded sla.Limit       // the limit in the journal, without extensions
	tried    sla.Limit       // the limit under the assumed procedure version
	date     procedure.Value // the field's value, if the limit is a date field
	// timerLimits is set for a visit. For each of Assumptions.Timers, it holds the limit that the timer would have if
	// it started during the visit.
	timerLimits []sla.Limit

	extensions []extension
	replaced   []replacedLimit // earlier limits that migrations replaced; cleared when the timer is corrected

	// ignoresLimit means that the limit in the journal includes the effect of a correction in Assumptions.Without.
	ignoresLimit bool

	// actual is this run as it really happened, including the corrections that Assumptions.Without tells WhatIf to
	// ignore. It is nil for a simulated timer.
	actual *recordedRun
}

// firstDueOrEnd returns the first due date that the run missed by now. If it missed none, the result is the last
// instant of the run. timer is the run's timer as the case has it now.
func (run *recordedRun) firstDueOrEnd(timer *sla.Timer, now time.Time) time.Time {
	for _, miss := range timer.Missed(now) {
		if miss.Run == run.timer.Run {
			return miss.Due
		}
	}
	return cmp.Or(run.end, now).Add(-calendar.Tick)
}

// replacedLimit is the time limit, without extensions, that a timer had until a migration to another procedure version
// replaced it.
type replacedLimit struct {
	limit     sla.Limit
	migration *journal.Entry
}

// extension records, for [WhatIf], that a journal entry gave a timer more time. The seq field is the entry's sequence
// number.
type extension struct {
	seq   int64
	at    time.Time
	added calendar.Limit
	// These fields hold the timer's limit at the time of the extension. The first is the actual limit, from the
	// journal. The second is the limit under the procedure version that [WhatIf] is simulating. A migration or a
	// correction may have changed the limits since.
	recorded, tried sla.Limit
}

// run returns the element of w.runs that covers the time since t last started. It returns nil if there is none, or if t
// is nil.
func (w *whatIfCounter) run(t *sla.Timer) *recordedRun {
	if t == nil {
		return nil
	}
	for _, run := range slices.Backward(w.runs) {
		if run.Timer == t.Name && run.timer.Run == t.Run {
			return run
		}
	}
	return nil
}

// step replays one journal entry for [WhatIf]. It applies the entry to the case, and updates w.runs, which has an
// element for each start of a timer.
func (w *whatIfCounter) step(e *journal.Entry) error {
	e = w.withoutIgnoredEffects(e)
	for i := range e.TimerChanges {
		w.noteChange(e, &e.TimerChanges[i])
	}
	if e.Kind == journal.Stayed || e.Kind == journal.Suspended {
		if visit := w.run(&w.c.StepTimer); visit != nil {
			visit.stays = append(visit.stays, e)
		}
	}

	// Undoing a transition or reopening the case cancels every entry from e.TakesBack on, so forget the timer starts
	// and extensions in those entries.
	if e.Kind == journal.TakenBack || e.Kind == journal.Reopened {
		w.drop(func(seq int64) bool { return seq >= e.TakesBack })
	}

	wasSuspended := w.c.Suspended()
	if err := casefile.Apply(w.c, e); err != nil {
		return err
	}
	switch isSuspended := w.c.Suspended(); {
	case isSuspended && !wasSuspended:
		w.suspensions = append(w.suspensions, calendar.Pause{From: w.c.Suspension.Since})
	case wasSuspended && !isSuspended:
		w.suspensions[len(w.suspensions)-1].To = e.EffectiveAt()
	}
	w.updateCurrentRuns()
	return nil
}

// withoutIgnoredEffects lets [WhatIf] replay a journal as if some corrections had never been made. If
// Assumptions.Without lists the entry, it returns a copy without the field values and timer changes. The entry itself
// is not modified, but the runs whose limits it changed are marked.
func (w *whatIfCounter) withoutIgnoredEffects(e *journal.Entry) *journal.Entry {
	if slices.Contains(w.Without, e.Seq) {
		for _, change := range e.TimerChanges {
			if run := w.run(w.c.Timer(change.Timer)); run != nil && change.Limit != (sla.Limit{}) {
				run.ignoresLimit = true
			}
		}
		e = new(*e)
		e.Data = nil
		e.Place = "" // an entry that sets Place changes the district labels, such as "remote", that select limits
		e.TimerChanges = nil
	}

	// For a timer that has stopped or expired, a migration only repeats the existing limit. Drop that change, because
	// the limit may come from an ignored correction.
	if e.Kind == journal.Migrated && len(w.Without) > 0 {
		e = new(*e)
		e.TimerChanges = slices.DeleteFunc(slices.Clone(e.TimerChanges), w.isOfFinishedTimer)
	}
	return e
}

// updateCurrentRuns saves the current state of each of the case's timers in w.runs. [WhatIf] calls it after each
// replayed entry, because the case forgets a timer's earlier state when the timer starts again.
func (w *whatIfCounter) updateCurrentRuns() {
	for _, timer := range append([]sla.Timer{w.c.StepTimer}, w.c.Timers...) {
		run := w.run(&timer)
		if run == nil {
			continue
		}

		run.timer = timer
		run.timer.Pauses = slices.Clone(timer.Pauses) // the case reuses this slice for the next run
		run.end = timer.Stopped
		if w.m == nil && !run.ignoresLimit {
			run.fitToLimit()
		}
		if timer.Active {
			run.calendar = w.c.Calendar
			run.date = w.c.Value(timer.Limit.Until)
		}
	}
}

// fitToLimit adjusts run.recorded so that, with its extensions, it adds up to the timer's limit. For example, if a
// limit that was extended by 2 days is corrected to 11 days, run.recorded becomes 9 days. It does nothing if the units
// differ.
//
// The timer changes alone do not give that amount. A correction records only the whole limit, and a step that follows
// the total can get a new limit with any change; see setStepDue.
func (run *recordedRun) fitToLimit() {
	whole := run.timer.Limit
	if !run.isAllIn(whole.Unit) {
		return
	}

	run.recorded = whole
	for _, ext := range run.extensions {
		run.recorded.N -= max(ext.added.N, 1) // an N of 0, as in "same day", means 1
	}
	if run.recorded.N < 1 { // less time is left than the extensions added
		run.recorded, run.extensions = whole, nil
	}
}

// isAllIn reports whether run.recorded and all its extensions are in the given unit.
func (run *recordedRun) isAllIn(unit calendar.Unit) bool {
	isInOther := func(ext extension) bool { return ext.added.Unit != unit }
	return run.recorded.Unit == unit && !slices.ContainsFunc(run.extensions, isInOther)
}

// noteChange is part of the journal replay in [WhatIf]. It records one of the entry's timer changes in w.runs, which
// has an element for each start of a timer. It must be called before the entry is applied to the case.
func (w *whatIfCounter) noteChange(e *journal.Entry, change *sla.Change) {
	timer := w.c.Timer(change.Timer)
	if e.Opening != nil {
		// The case has no timers yet, but the opening may change a timer that it inherits from a voided case.
		timer = e.Opening.Predecessor.InheritedTimer(change.Timer)
	}
	run := w.run(timer)

	switch change.Kind {
	case sla.Start:
		w.noteStart(e, change, run)
	case sla.Inherit:
		w.inherit(e, change)
	case sla.Recalculate:
		w.noteRecalculation(e, change)
	case sla.Backdate: // a corrected time of receipt recounts even a stopped run, in the calendar of e
		// An earlier receipt leaves the due date unchanged if closures make up for it, as when the receipt moves back
		// two working days and the office has since closed on two.
		if run != nil && (!change.Due.Equal(change.OldDue) || (timer.Run == 1 && !e.PostponesReceipt())) {
			run.calendar = e.Calendar
		}
	default:
		if run != nil { // nil for a timer that sets no deadline, or was inherited after it stopped
			w.noteNewLimit(e, change, run)
		}
	}

	isExtension := change.Kind == sla.Extend || change.Kind == sla.Follow || change.Kind == sla.CorrectExtension
	replacesLimit := change.Limit != sla.Limit{} && change.Kind != sla.Start && !isExtension
	if run == nil || w.m != nil || !replacesLimit {
		return
	}
	run.ignoresLimit = false

	// The new limit includes the extensions. If nothing says how much of it they are, do not add them again.
	hasBase := change.BaseLimit != sla.Limit{} && change.BaseLimit != change.Limit
	isExtendedAgain := change.Extension != 0 // the step's recorded gains were those of its old limit
	if isExtendedAgain || (!hasBase && !run.isAllIn(change.Limit.Unit)) {
		run.recorded, run.extensions = change.Limit, nil
	}
}

// noteStart records that a timer starts while [WhatIf] replays a journal. It appends a run, which covers the time from
// this start to the timer's stop, to w.runs.
//
// previous is the same timer's preceding run, or nil. If that run has not ended yet, it ends when the entry takes
// effect.
func (w *whatIfCounter) noteStart(e *journal.Entry, change *sla.Change, previous *recordedRun) {
	if change.IsPeriod { // this timer sets no deadline, so it can never be late
		return
	}

	// The journal records no stop for a step that is followed by another step, so the new start marks its end.
	if previous != nil && previous.end.IsZero() {
		previous.end = e.EffectiveAt()
	}

	run := &recordedRun{seq: e.Seq, event: e.Event, timer: sla.Timer{Run: change.Run}, calendar: e.Calendar}
	run.Timer = change.Timer
	if run.Timer == sla.StepTimer {
		run.State = w.stateEntered(e)
		run.isWait = e.Wait != ""
		run.acceptsTransfer = w.c.IsReception(e) && w.countsFromArrival(e)
	}
	w.runs = append(w.runs, run)
	w.choose(run, e, change.Limit)

	// The hypothetical timers in w.Timers are simulated after the replay. A timer's limit depends on the case's data
	// when it starts, so save the limit that each would get if it started here.
	for _, declared := range w.Timers {
		w.setFacts(e, e.To, e.EffectiveAt())
		// If a condition cannot be evaluated, the limit is zero and the timer is never due.
		_, limit, _ := w.chooseLimit(&declared.Within)
		run.timerLimits = append(run.timerLimits, limit)
	}
}

// noteNewLimit records a correction, migration or extension of a timer's limit while [WhatIf] replays a journal. It
// updates the given recordedRun, which tracks the timer since its last start. Other kinds of change are ignored.
func (w *whatIfCounter) noteNewLimit(e *journal.Entry, change *sla.Change, run *recordedRun) {
	switch change.Kind {
	case sla.Correct:
		w.choose(run, e, cmp.Or(change.BaseLimit, change.Limit))
		run.replaced = nil
	case sla.Move:
		run.recorded.From, run.tried = change.Limit.From, w.withStartDateIn(e, run.tried)
	case sla.Migrate:
		run.replaced = append(run.replaced, replacedLimit{run.recorded, e})
		run.recorded = change.BaseLimit
	case sla.Extend, sla.Follow:
		run.extensions = append(run.extensions, extension{e.Seq, e.At, change.Added, run.recorded, run.tried})
	case sla.CorrectExtension:
		run.correctExtension(change)
	}
}

// correctExtension updates [WhatIf]'s record of a timer when the amount of an earlier extension is corrected, as when
// 30 days were granted instead of 3. An amount of zero removes the extension. It must be called before the change is
// applied to run.timer.
func (run *recordedRun) correctExtension(change *sla.Change) {
	for i, ext := range slices.Backward(run.extensions) {
		if ext.seq != change.Extension {
			continue
		}
		if change.Added == (calendar.Limit{}) {
			run.extensions = slices.Delete(run.extensions, i, i+1)
		} else {
			run.extensions[i].added = change.Added
		}
		return
	}

	// No extension matched, so this timer is for a step that began after the extension. Its starting limit already
	// included the extra time, so correct that limit.
	run.recorded.N += change.Limit.N - run.timer.Limit.N
}

// isOfFinishedTimer reports whether change concerns a timer that has stopped or expired.
func (w *whatIfCounter) isOfFinishedTimer(change sla.Change) bool {
	t := w.c.Timer(change.Timer)
	return t != nil && (t.Expired || !t.Active)
}

// inherit adds a timer to [WhatIf]'s records when a new case takes it over from a voided case. A timer that had already
// stopped is skipped, because it is judged as part of the voided case.
//
// The limit and its extensions are recorded separately. For example, a limit of 10 days that the voided case extended
// to 13 is recorded as 10 days plus an extension of 3.
func (w *whatIfCounter) inherit(e *journal.Entry, change *sla.Change) {
	if e.Opening == nil {
		return
	}
	declared := e.Opening.Predecessor.InheritedTimer(change.Timer)
	if declared == nil || !declared.Active {
		return
	}

	run := &recordedRun{seq: e.Seq, timer: sla.Timer{Run: declared.Run}, calendar: e.Calendar}
	run.Timer = declared.Name
	w.runs = append(w.runs, run)
	w.choose(run, e, declared.UnextendedLimit())

	var addedBefore int64
	for _, past := range declared.Extensions() {
		unextended := past.Limit
		unextended.N = max(unextended.N-addedBefore, 1)
		run.extensions = append(run.extensions, extension{e.Seq, past.Stopped, past.Added, unextended, run.tried})
		addedBefore += max(past.Added.N, 1) // an N of 0, as in "same day", means 1
	}
}

// noteRecalculation updates [WhatIf]'s copy of a timer when entry e has recalculated one of the timer's past due dates.
// That happens, for example, after the calendar is corrected. The copy switches to e's calendar. If e corrects when the
// application was received, the copy's start is adjusted too.
func (w *whatIfCounter) noteRecalculation(e *journal.Entry, change *sla.Change) {
	if run := w.run(&sla.Timer{Name: change.Timer, Run: change.Run}); run != nil {
		run.calendar = e.Calendar
		if e.Kind == journal.ReceivedEarlier {
			w.c.MoveToReceipt(&run.timer, e)
		}
	}
}

// choose sets a timer's actual and hypothetical time limits for [WhatIf], when entry e starts the timer or corrects its
// limit. The caller passes in the actual limit, which is stored in run.recorded.
//
// If WhatIf is simulating another procedure version (w.m is not nil), the limit that this version would have given is
// stored in run.tried. If that limit cannot be determined, choose sets run.isUnknown.
func (w *whatIfCounter) choose(run *recordedRun, e *journal.Entry, recorded sla.Limit) {
	run.recorded = recorded
	if w.m == nil { // no other version is assumed, so the recorded limit applies
		return
	}

	budget := budgetIn(w.m, run)
	if budget == nil {
		run.isUnknown = true
		return
	}

	w.setFacts(e, e.To, e.EffectiveAt())
	_, tried, err := w.chooseLimit(budget)
	run.tried = tried
	if err != nil { // a condition cannot be evaluated, for example because it reads a field that the case lacks
		run.isUnknown = true
		return
	}

	// A limit may be a date field ("until FIELD"). The replay saves that field's value only for the recorded limit, so
	// it cannot calculate the due date for any other such limit.
	run.isUnknown = tried.Until != "" && tried != recorded
}

// budgetIn returns the time limits that procedure version m declares for the timer run.Timer or, failing that, for the
// step run.State. It returns nil if m has neither.
func budgetIn(m *procedure.Machine, run *recordedRun) *procedure.Budget {
	if timer := m.Timer(run.Timer); timer != nil {
		return &timer.Within
	}
	if state := m.State(run.State); state != nil && !state.Final() {
		return &state.Within
	}
	return nil
}

// drop makes [WhatIf] forget journal entries that were later undone. It removes their timer starts, extensions and
// transitions from w.runs. The isUndone function identifies those entries by sequence number.
func (w *whatIfCounter) drop(isUndone func(seq int64) bool) {
	w.runs = slices.DeleteFunc(w.runs, func(run *recordedRun) bool { return isUndone(run.seq) })
	for _, run := range w.runs {
		run.stays = slices.DeleteFunc(run.stays, func(e *journal.Entry) bool { return isUndone(e.Seq) })
		run.extensions = slices.DeleteFunc(run.extensions, func(x extension) bool { return isUndone(x.seq) })
	}
}

// runOverVisits works out, for [WhatIf], how a timer from another procedure version would have run in this case. The
// timer is w.Timers[index].
//
// It goes through the states that the case visited, and starts, restarts, pauses and stops the timer as its declaration
// says. Each start adds an element to w.runs.
//
// Some timers start when the office accepts the case. If the case was transferred from another district, they count
// from its arrival instead.
func (w *whatIfCounter) runOverVisits(index int) {
	declared := w.Timers[index]
	recorded := w.runs // excludes the runs that the loop appends

	var run *recordedRun // nil while the timer is stopped
	begin := func(visit *recordedRun, start time.Time, seq int64) {
		// The journal may have no extensions for this timer, so borrow those of the recorded timers that started at the
		// same entry or later.
		run = &recordedRun{
			WhatIfRun:  WhatIfRun{Timer: declared.Name},
			timer:      sla.Timer{Started: start},
			tried:      visit.timerLimits[index],
			extensions: timerExtensionsSince(recorded, seq),
		}
		w.runs = append(w.runs, run)
	}
	runUntil := func(visit *recordedRun, end time.Time) {
		run.timer.Pauses = calendar.MergePauses(append(run.timer.Pauses, w.pausesDuring(visit, declared)...))
		run.calendar = visit.calendar
		run.end = end
	}

	for _, visit := range recorded {
		if visit.Timer != sla.StepTimer {
			continue
		}
		if slices.Contains(declared.Stops, visit.State) {
			run = nil
			continue
		}

		if run == nil {
			start := startDuring(visit, declared)
			if start.IsZero() {
				continue
			}
			startSeq := visit.seq
			if visit.acceptsTransfer && slices.Contains(declared.Starts, visit.State) {
				start, startSeq = w.c.Arrived, 1
			}
			begin(visit, start, startSeq)
		} else if slices.Contains(declared.Restarts, visit.event) {
			begin(visit, visit.timer.Started, visit.seq)
		}

		for _, stay := range visit.stays {
			if at := stay.EffectiveAt(); slices.Contains(declared.Restarts, stay.Event) && at.After(run.timer.Started) {
				runUntil(visit, at)
				begin(visit, at, stay.Seq)
			}
		}
		runUntil(visit, visit.end)
	}
}

// startDuring helps [WhatIf] to simulate a timer. It returns when the timer would have started during one visit of the
// case to a state, or the zero time if it would not have started.
//
// A timer can start at the beginning of the visit. It can also start later, with one of the transitions that did not
// leave the state (visit.stays).
func startDuring(visit *recordedRun, timer *procedure.Timer) time.Time {
	startsAtOpening := timer.StartsAtOpening() && visit.seq == 1
	if startsAtOpening || slices.Contains(timer.Starts, visit.State) {
		return visit.timer.Started
	}
	for _, stay := range visit.stays {
		if slices.Contains(timer.StartTransitions, stay.Event) {
			return stay.EffectiveAt()
		}
	}
	return time.Time{}
}

// timerExtensionsSince collects the extensions of every timer that started at or after journal entry seq, except the
// step timer. [WhatIf] applies them to a simulated timer, for which the journal may have no extensions.
func timerExtensionsSince(runs []*recordedRun, seq int64) []extension {
	var extensions []extension
	for _, run := range runs {
		if run.Timer != sla.StepTimer && run.seq >= seq {
			extensions = append(extensions, run.extensions...)
		}
	}
	return extensions
}

// pausesDuring helps [WhatIf] to simulate a timer of another procedure version. It returns the pauses that the timer
// would have had during one visit of the case to a state.
//
// The whole visit is a pause if the state pauses the timer, or if it is a waiting state that the other version does not
// have. Otherwise the timer has the same pauses as the visit, except that a wait for an optional opinion pauses only
// the step.
func (w *whatIfCounter) pausesDuring(visit *recordedRun, timer *procedure.Timer) []calendar.Pause {
	wholeVisit := []calendar.Pause{{From: visit.timer.Started, To: visit.end}}
	if slices.Contains(timer.PausedIn, visit.State) {
		return wholeVisit
	}
	if visit.isWait && w.m.State(visit.State) == nil {
		return wholeVisit
	}
	if visit.isWait {
		return visit.timer.Pauses
	}

	var pauses []calendar.Pause
	for _, pause := range visit.timer.Pauses {
		for _, suspension := range w.suspensions {
			from, to := calendar.Later(pause.From, suspension.From), calendar.Earliest(pause.To, suspension.To)
			if to.IsZero() || to.After(from) {
				pauses = append(pauses, calendar.Pause{From: from, To: to})
			}
		}
	}
	return pauses
}
