package casefile

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
)

// RecountedRun is one visit of a case, or one run of a clock, counted under the limits of another version.
type RecountedRun struct {
	// Timer is a clock's name or procedure.VisitClock. State is the state of a visit.
	Timer, State string
	// WasLate is what the journal records, and WouldBeLate what the other limits give.
	WasLate, WouldBeLate bool
	// IsUnknown means that the other version has no such state or clock, or a limit that the
	// journal cannot determine. WouldBeLate then equals WasLate.
	IsUnknown bool
}

// Recount counts the runs of a journal again under the limits of m, in the order in which they
// started. It keeps every recorded instant: starts, pauses, extensions and ends. States and clocks
// are matched by name. A run that has not ended is counted until now.
//
// The errors are those of [Apply] and of the calendar.
func Recount(m *procedure.Machine, calendars Calendars, entries []Entry, now time.Time) ([]RecountedRun, error) {
	r := recounter{decider: decider{m: m, c: new(Case)}}
	for i := range entries {
		if err := r.step(&entries[i]); err != nil {
			return nil, err
		}
	}
	all := make([]RecountedRun, len(r.runs))
	for i, run := range r.runs {
		if r.cal = calendars.Calendar(run.calendar); r.cal == nil {
			return nil, ErrCalendar
		}
		if err := r.judge(run, cmp.Or(run.end, now)); err != nil {
			return nil, err
		}
		all[i] = run.RecountedRun
	}
	return all, nil
}

// recounter folds a journal and keeps its runs. Its machine is the one whose limits are tried.
type recounter struct {
	decider
	runs []*recordedRun
}

// recordedRun is what a journal records about one run of a timer.
type recordedRun struct {
	RecountedRun
	seq             int64 // the entry that started it
	timer           Timer // as it was last
	calendar        string
	end             time.Time // zero while it lasts
	recorded, tried procedure.Limit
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
	for i := range e.TimerChanges {
		r.change(e, &e.TimerChanges[i])
	}
	switch run := r.run(r.c.Timer(e.Deadline.Timer)); {
	case e.Kind == Expired && e.Deadline.Class == Overdue && run != nil:
		run.overdues = append(run.overdues, e.Seq)
	case e.Kind == Lifted:
		r.forget(func(seq int64) bool { return seq == e.Deadline.Lifts })
	case e.Kind == TakenBack, e.Kind == Reopened:
		r.forget(func(seq int64) bool { return seq >= e.TakesBack })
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
		}
		run.timer, run.end = t, t.Stopped
	}
	return nil
}

// change notes a change of a timer that has not been applied yet.
func (r *recounter) change(e *Entry, change *TimerChange) {
	run := r.run(r.c.Timer(change.Timer))
	switch {
	case change.Kind == TimerStart:
		next := &recordedRun{seq: e.Seq, timer: Timer{Run: change.Run}, calendar: e.Calendar}
		if next.Timer = change.Timer; next.Timer == procedure.VisitClock {
			next.State, next.isWait = e.To, e.Wait != ""
		}
		if run != nil && run.end.IsZero() {
			run.end = e.EffectiveAt()
		}
		r.runs = append(r.runs, next)
		r.choose(next, e, change.Limit)
	case run == nil:
	case change.Kind == TimerCorrect:
		r.choose(run, e, change.Limit)
	case change.Kind == TimerMigrate:
		run.recorded = change.BaseLimit
	case change.Kind == TimerExtend:
		run.extensions = append(run.extensions, extension{e.Seq, e.At, change.Added})
	}
}

// choose sets the limit that the tried version gives a run, by the facts of an entry.
func (r *recounter) choose(run *recordedRun, e *Entry, recorded procedure.Limit) {
	var within *procedure.Allowance
	if clock := r.m.Clock(run.Timer); clock != nil {
		within = &clock.Within
	} else if state := r.m.State(run.State); state != nil && !state.Final() {
		within = &state.Within
	}
	if run.recorded, run.IsUnknown = recorded, within == nil; run.IsUnknown {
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

// forget drops what the entries that were undone had recorded.
func (r *recounter) forget(isUndone func(seq int64) bool) {
	r.runs = slices.DeleteFunc(r.runs, func(run *recordedRun) bool { return isUndone(run.seq) })
	for _, run := range r.runs {
		run.overdues = slices.DeleteFunc(run.overdues, isUndone)
		run.extensions = slices.DeleteFunc(run.extensions, func(x extension) bool { return isUndone(x.seq) })
	}
}

// judge finds out whether a run that lasted until end would have been late.
func (r *recounter) judge(run *recordedRun, end time.Time) error {
	run.WasLate = len(run.overdues) > 0
	if run.tried.IsShare() && !run.IsUnknown {
		if err := r.resolveShare(run); err != nil {
			return err
		}
	}
	state := r.m.State(run.State)
	switch {
	case run.IsUnknown:
		run.WouldBeLate = run.WasLate
		return nil
	case state != nil && !state.Works():
		return nil // nobody is late when a wait runs out
	case run.tried == run.recorded && !run.isWait || run.tried.Until != "":
		run.WouldBeLate = run.WasLate
		return nil
	}
	t, limit := &run.timer, run.tried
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
	return err
}
