package decider

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// Assumptions are the assumptions of a [WhatIf]. A zero field keeps what the journal records.
type Assumptions struct {
	// Machine is the version whose limits apply. States and timers are matched by name, after the maps of the
	// case's migrations.
	Machine *procedure.Machine
	// Timers are timers of Machine that the case's own version lacks, or starts, pauses or stops in other states.
	// They are run over the case's visits. A wait that Machine does not have pauses them.
	Timers []*procedure.Timer
	// Calendar replaces every calendar of the case.
	Calendar *calendar.Calendar
	// Without holds the sequence numbers of corrections whose values and effects on timers are ignored.
	Without []int64
}

// WhatIfRun is one visit of a case, or one run of a declared timer, counted under other premises.
type WhatIfRun struct {
	// Timer is a declared timer's name or sla.Step. State is the state of a visit.
	Timer, State string
	// WasLate is what the case's timer says, and WouldBeLate what the premises give.
	WasLate, WouldBeLate bool
}

// WhatIf recomputes the timer runs of a journal that were not undone, in the order in which they started, and then
// those of p.Timers. It takes the times of starts, pauses, extensions and ends from the journal. A run that has not
// ended is counted until now. c is the case that the entries give.
//
// It fails if [casefile.Apply] rejects an entry, if the calendar of a run is missing, or if that calendar rejects the input of a
// count. A limit that ends beyond the calendar is no error, and has no due date.
func WhatIf(
	p Assumptions, calendars casefile.Calendars, c *casefile.Case, entries []journal.Entry, now time.Time,
) ([]WhatIfRun, error) {
	counter := whatIfCounter{decider: decider{env: env{m: p.Machine, c: new(casefile.Case)}}, Assumptions: p}
	if err := counter.readJournal(entries); err != nil {
		return nil, err
	}

	// The runs as they really went tell what the premises have changed.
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
		}
		if err := counter.judge(run, cmp.Or(run.end, now)); err != nil {
			return nil, err
		}
		all[i] = run.WhatIfRun
	}
	return all, nil
}

// whatIfCounter applies a journal entry by entry, and collects the runs of its timers. Its machine, if any, is the
// tried version: the one whose limits apply instead of the recorded ones.
type whatIfCounter struct {
	decider
	Assumptions
	runs       []*recordedRun   // in the order in which they started
	migrations []*journal.Entry // all those of the journal, in order

	actualCalendar *calendar.Calendar // of the run that is being judged, whatever the premises say
}

// readJournal collects the runs of a journal.
func (w *whatIfCounter) readJournal(entries []journal.Entry) error {
	// The migrations come first, because a later one may rename the state of an earlier visit.
	for i := range entries {
		if e := &entries[i]; e.Migration != nil {
			w.migrations = append(w.migrations, e)
		}
	}

	for i := range entries {
		if err := w.step(&entries[i]); err != nil {
			return err
		}
	}
	return nil
}

// stateEntered returns the name that the tried version has for the state which an entry enters.
func (w *whatIfCounter) stateEntered(e *journal.Entry) string {
	// Without a migration, nothing records that two versions name a state differently.
	if w.Machine == nil || len(w.migrations) == 0 {
		return e.To
	}
	split := w.migrationsBeforeTried()
	name := e.To

	// An entry from before the tried version needs the renames up to that version.
	for _, migration := range w.migrations[:split] {
		if migration.Seq > e.Seq {
			name = migration.Migration.States.Rename(name)
		}
	}

	// An entry from after it needs the renames since then undone, the latest first.
	for _, migration := range slices.Backward(w.migrations[split:]) {
		if migration.Seq < e.Seq {
			name = migration.Migration.States.Former(name)
		}
	}
	return name
}

// migrationsBeforeTried returns how many of the case's migrations precede the tried version. A version that the case
// never left is taken to have the latest names, unless it is older than the first version of the case.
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

// recordedRun is what a journal records about one run of a timer.
type recordedRun struct {
	WhatIfRun
	seq      int64            // the entry that started it
	timer    sla.Timer        // as it was last
	calendar string           // the version under which it was last counted
	end      time.Time        // zero while it lasts
	isWait   bool             // it is a visit in which the case waited
	stays    []*journal.Entry // of a visit: the moves that stayed in its state

	// acceptsTransfer means that the visit began with the acceptance of a case that counts from its arrival.
	acceptsTransfer bool

	// isUnknown means that the tried version has no such state or timer, or a limit that the journal cannot determine.
	// WouldBeLate then equals WasLate.
	isUnknown bool

	recorded    sla.Limit       // the limit in the journal, without extensions
	tried       sla.Limit       // the limit that the tried version gives instead
	date        procedure.Value // of a limit that lasts until a field's date
	timerLimits []sla.Limit     // of a visit: what each of Premises.Timers would get if it started with it

	extensions []extension
	replaced   []replacedLimit // since the limit was last corrected

	// actual is the same run with no correction ignored. It is nil for one of Premises.Timers.
	actual *recordedRun
}

// replacedLimit is the limit, without extensions, that a run had until a migration.
type replacedLimit struct {
	limit     sla.Limit
	migration *journal.Entry
}

// extension is time that an entry added to a run.
type extension struct {
	seq   int64
	at    time.Time
	added calendar.Limit
	// recorded and tried are those of the run at that time. A migration or a correction may have changed them since.
	recorded, tried sla.Limit
}

// run returns the record of a timer's current run. It returns nil if there is none, or if t is nil.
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

// step notes what an entry does to the runs, and applies it to the case.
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

	// A take-back or a reopening cancels the runs and extensions of every entry from TakesBack on.
	if e.Kind == journal.TakenBack || e.Kind == journal.Reopened {
		w.drop(func(seq int64) bool { return seq >= e.TakesBack })
	}

	if err := casefile.Apply(w.c, e); err != nil {
		return err
	}
	w.updateCurrentRuns()
	return nil
}

// withoutIgnoredEffects returns the entry, or a copy of it that lacks the effects of the corrections in
// Premises.Without.
func (w *whatIfCounter) withoutIgnoredEffects(e *journal.Entry) *journal.Entry {
	if slices.Contains(w.Without, e.Seq) {
		e = new(*e)
		e.Data = nil
		e.Place = "" // so the case keeps its classes
		e.TimerChanges = nil
	}

	// A migration only repeats the limit of a finished timer, which an ignored entry may have set.
	if e.Kind == journal.Migrated && len(w.Without) > 0 {
		e = new(*e)
		e.TimerChanges = slices.DeleteFunc(slices.Clone(e.TimerChanges), w.isOfFinishedTimer)
	}
	return e
}

// updateCurrentRuns copies each timer of the case into the record of its current run.
func (w *whatIfCounter) updateCurrentRuns() {
	for _, timer := range append([]sla.Timer{w.c.StepTimer}, w.c.Timers...) {
		run := w.run(&timer)
		if run == nil {
			continue
		}

		run.timer = timer
		run.timer.Pauses = slices.Clone(timer.Pauses) // the case reuses its slice for the next run
		run.end = timer.Stopped
		if timer.Active {
			run.calendar = w.c.Calendar
			run.date = w.c.Value(timer.Limit.Until)
		}
	}
}

// noteChange notes a change of a timer that has not been applied yet.
func (w *whatIfCounter) noteChange(e *journal.Entry, change *sla.Change) {
	timer := w.c.Timer(change.Timer)
	if e.Opening != nil {
		// The case has no timers yet, but the opening may change one that it has just inherited.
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
	case sla.Backdate: // it counts even a stopped run under the calendar of its own time
		if run != nil && !change.Due.Equal(change.OldDue) {
			run.calendar = e.Calendar
		}
	default:
		if run != nil { // a period has no run here, nor has an inherited timer that had stopped; see inherit
			w.noteNewLimit(e, change, run)
		}
	}
}

// noteStart adds the run that a change starts, and ends the timer's previous run, which may be nil.
func (w *whatIfCounter) noteStart(e *journal.Entry, change *sla.Change, previous *recordedRun) {
	if change.IsPeriod { // it makes nobody late, so it needs no what-if
		return
	}

	// The journal records no stop for a visit that another one follows, so this start is what ends it. A run that was
	// stopped has its end already.
	if previous != nil && previous.end.IsZero() {
		previous.end = e.EffectiveAt()
	}

	run := &recordedRun{seq: e.Seq, timer: sla.Timer{Run: change.Run}, calendar: e.Calendar}
	run.Timer = change.Timer
	if run.Timer == sla.StepTimer {
		run.State = w.stateEntered(e)
		run.isWait = e.Wait != ""
		run.acceptsTransfer = w.c.IsReception(e) && w.countsFromArrival(e)
	}
	w.runs = append(w.runs, run)
	w.choose(run, e, change.Limit)

	// A guard reads the case as it stands at this entry, which runOverVisits no longer has. So choose here the limit
	// that each of its timers would get if it started with this run.
	for _, declared := range w.Timers {
		w.setFacts(e, e.To, e.EffectiveAt())
		// The limit is zero, and so without a due date, if a guard cannot be evaluated.
		_, limit, _ := w.chooseLimit(&declared.Within)
		run.timerLimits = append(run.timerLimits, limit)
	}
}

// noteNewLimit notes a change that gives a run another limit or more time. It ignores any other change.
func (w *whatIfCounter) noteNewLimit(e *journal.Entry, change *sla.Change, run *recordedRun) {
	switch change.Kind {
	case sla.Correct:
		w.choose(run, e, cmp.Or(change.BaseLimit, change.Limit))
		run.replaced = nil
		if w.m == nil && change.BaseLimit == change.Limit { // the recorded limit now includes them; see refitRest
			run.extensions = nil
		}
	case sla.Migrate:
		run.replaced = append(run.replaced, replacedLimit{run.recorded, e})
		run.recorded = change.BaseLimit
	case sla.Extend, sla.Follow:
		run.extensions = append(run.extensions, extension{e.Seq, e.At, change.Added, run.recorded, run.tried})
	case sla.CorrectExtension:
		run.correctExtension(change)
	}
}

// correctExtension replaces or removes the extension that a change names. The change is not applied yet.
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

	// The run is a step that began after the extension, so that time was a part of the limit with which it started.
	run.recorded.N += change.Limit.N - run.timer.Limit.N
}

// isOfFinishedTimer reports whether a change concerns a timer that has stopped or run out.
func (w *whatIfCounter) isOfFinishedTimer(change sla.Change) bool {
	t := w.c.Timer(change.Timer)
	return t != nil && (t.Expired || !t.Active)
}

// inherit notes a timer that an opening takes over while it runs, with the extensions of that run. A timer that had
// stopped is judged in the voided case.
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
		addedBefore += max(past.Added.N, 1) // "same day" may have an N of 0
	}
}

// noteRecalculation counts a finished run under the calendar of the entry that recounts it, and from its time of receipt.
func (w *whatIfCounter) noteRecalculation(e *journal.Entry, change *sla.Change) {
	if run := w.run(&sla.Timer{Name: change.Timer, Run: change.Run}); run != nil {
		run.calendar = e.Calendar
		if e.Kind == journal.ReceivedEarlier && e.Rules > journal.FirstRulesEdition {
			w.c.MoveToReceipt(&run.timer, e)
		}
	}
}

// choose sets the recorded limit of a run, and the limit that the tried version gives it by the facts of an entry.
// It marks the run as unknown if that limit cannot be determined.
func (w *whatIfCounter) choose(run *recordedRun, e *journal.Entry, recorded sla.Limit) {
	run.recorded = recorded
	if w.m == nil { // the premises name no other version, so the recorded limit applies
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
	if err != nil { // a guard cannot be evaluated, for example because it reads a value that the case lacks
		run.isUnknown = true
		return
	}

	// The record has the date of the recorded limit only, so a limit that lasts until another field cannot be counted.
	run.isUnknown = tried.Until != "" && tried != recorded
}

// budgetIn returns the allowance of a run in a version, or nil if that version has no such timer or open state.
func budgetIn(m *procedure.Machine, run *recordedRun) *procedure.Budget {
	if timer := m.Timer(run.Timer); timer != nil {
		return &timer.Within
	}
	if state := m.State(run.State); state != nil && !state.Final() {
		return &state.Within
	}
	return nil
}

// drop removes what the entries that were undone had recorded.
func (w *whatIfCounter) drop(isUndone func(seq int64) bool) {
	w.runs = slices.DeleteFunc(w.runs, func(run *recordedRun) bool { return isUndone(run.seq) })
	for _, run := range w.runs {
		run.stays = slices.DeleteFunc(run.stays, func(e *journal.Entry) bool { return isUndone(e.Seq) })
		run.extensions = slices.DeleteFunc(run.extensions, func(x extension) bool { return isUndone(x.seq) })
	}
}

// runOverVisits adds the runs that one of w.Timers would have had, by starting, pausing and stopping it in the states
// that the case has visited.
func (w *whatIfCounter) runOverVisits(index int) {
	declared := w.Timers[index]
	recorded := w.runs // without the runs that this loop adds

	var run *recordedRun // nil while the timer does not run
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

			// The journal may lack this timer, so the run gets the extensions of the recorded runs of timers that
			// started with it or later.
			run = &recordedRun{
				WhatIfRun:  WhatIfRun{Timer: declared.Name},
				timer:      sla.Timer{Started: start},
				tried:      visit.timerLimits[index],
				extensions: timerExtensionsSince(recorded, startSeq),
			}
			w.runs = append(w.runs, run)
		}

		run.timer.Pauses = calendar.MergePauses(append(run.timer.Pauses, w.pausesDuring(visit, declared)...))
		run.calendar = visit.calendar
		run.end = visit.end
	}
}

// startDuring returns when a visit would have started a declared timer, or zero.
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

// timerExtensionsSince returns the extensions of the runs of all timers that started with the given entry or later.
func timerExtensionsSince(runs []*recordedRun, seq int64) []extension {
	var extensions []extension
	for _, run := range runs {
		if run.Timer != sla.StepTimer && run.seq >= seq {
			extensions = append(extensions, run.extensions...)
		}
	}
	return extensions
}

// pausesDuring returns the pauses that a declared timer of the tried version would have had during a visit. A wait that
// this version does not have pauses the timer throughout.
func (w *whatIfCounter) pausesDuring(visit *recordedRun, timer *procedure.Timer) []calendar.Pause {
	wholeVisit := []calendar.Pause{{From: visit.timer.Started, To: visit.end}}
	if slices.Contains(timer.PausedIn, visit.State) {
		return wholeVisit
	}
	if visit.isWait && w.m.State(visit.State) == nil {
		return wholeVisit
	}
	return visit.timer.Pauses
}
