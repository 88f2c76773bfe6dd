package finding

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/procedure"
)

// dueMoved finds a due that was postponed, by an extension or a new date, after it had
// passed, more often than is lawful, or without a ground where the procedure asks for
// one. A move that the procedure allows several times may postpone it as often. A
// correction that postpones it is always reported. It
// cannot know whether a ground is good.
type dueMoved struct{ times int }

func (d dueMoved) find(s *search) {
	if !s.mayReport(postponesAny) {
		return
	}
	moved := map[string][]int64{} // by clock, the entries that postponed its current run
	for i := range s.Entries {
		e, reported := &s.Entries[i], false
		for j := range e.TimerChanges {
			u := &e.TimerChanges[j]
			if u.Kind == casefile.TimerStart {
				delete(moved, u.Timer)
			}
			if !postpones(e, u) {
				continue
			}
			before := moved[u.Timer]
			moved[u.Timer] = append(before, e.Seq)
			f := Finding{Count: len(before) + 1, From: u.OldDue, To: u.Due, Timer: u.Timer, Parties: []Party{actingHolder(Held, e)}}
			if reported || !u.Later && !e.Before.Clock(u.Timer).Expired && f.Count <= max(d.times, atMost(e)) && !lacksGround(e) {
				continue
			}
			if len(before) > 0 {
				f.Cites = []int64{before[len(before)-1]}
			}
			if f.From.IsZero() || f.To.IsZero() { // the clock is paused
				f.From, f.To = e.EffectiveAt(), e.EffectiveAt()
			}
			s.report(e, f)
			reported = true
		}
	}
}

// postpones reports whether a timer change gives a clock a later due, by an extension or
// a later date. A date set while the case waited only makes up for the time that the
// office lost. A migration is not the holder's doing; the audit reports it.
func postpones(e *history.Entry, u *casefile.TimerChange) bool {
	if u.Timer == procedure.VisitClock || e.Kind == casefile.ChildEnded || e.Kind == casefile.Migrated {
		return false
	}
	return u.Later || u.Kind == casefile.TimerExtend || u.Kind == casefile.TimerMove && e.Before.Wait == "" && !u.OldDue.IsZero() && u.Due.After(u.OldDue)
}

func postponesAny(e *history.Entry) bool {
	return slices.ContainsFunc(e.TimerChanges, func(u casefile.TimerChange) bool { return postpones(e, &u) })
}

// lacksGround reports whether a move could have carried a ground but did not.
func lacksGround(e *history.Entry) bool {
	return e.Move != nil && len(e.Move.Needs) > 0 && e.Reason.IsZero() && len(e.Documents)+len(e.Data) == 0
}

// liftedOverdue finds a clock that had run out and was given more time by a calendar
// corrected afterwards, whether it was still running or had stopped. A closure recorded in advance
// lifts nothing, nor does one after which the case is still late. Nobody is at fault, but it should
// be visible. It cannot know when a closure was decided, only when it was recorded.
type liftedOverdue struct{}

func (liftedOverdue) find(s *search) {
	for e := range s.reportable() {
		if e.Kind != casefile.Lifted || e.Deadline.Class != casefile.Overdue {
			continue
		}
		t := e.Before.Clock(e.Deadline.Timer)
		if t == nil || s.wasLiftedBefore(e) {
			continue
		}
		// An overdue that is lifted because a child's end was reported late keeps its due.
		isPunctual := t.Due.After(e.EffectiveAt())
		if slices.ContainsFunc(s.Recounts, func(r history.Recount) bool { return r.Lifted == e.Entry }) {
			isPunctual = !s.IsLate(t.Name, e.Deadline.Run)
		}
		if isPunctual {
			s.report(e, Finding{Cites: []int64{e.Deadline.Lifts}, From: e.Deadline.Due, Timer: t.Name, Parties: s.holderUntil(e.Deadline.Due, e)})
		}
	}
}

// wasLiftedBefore reports whether a recount had lifted the same record as e, before a reopening brought it back.
func (s *search) wasLiftedBefore(e *history.Entry) bool {
	return slices.ContainsFunc(s.Recounts, func(r history.Recount) bool {
		return r.Lifted != nil && r.Lifted.Seq < e.Seq && r.Lifted.Deadline.Lifts == e.Deadline.Lifts
	})
}

// emptyStep finds a unit that completed a step within minutes, without the papers or
// facts that the procedure lets it add, so that the step looks done in time, and that
// later overran a limit with the work still before it or sent back to it. Quick work
// that adds something or gives a reason does not count, nor does a step with nothing to add,
// nor lateness elsewhere. It cannot know whether an optional paper was needed.
type emptyStep struct{ under calendar.Limit }

func (d emptyStep) find(s *search) {
	if !s.mayReport((*history.Entry).IsOverdue) {
		return
	}
	var empty *history.Entry // the last empty step, until its unit is late
	brought := false         // the current visit has added papers or facts
	for i := range s.Entries {
		e := &s.Entries[i]
		brought = brought || len(e.Documents)+len(e.Data) > 0
		switch {
		case e.Kind == casefile.Moved:
			if !brought && e.Reason.IsZero() && !e.Route.IsDetour() && e.ByOfficer() && e.Before.Wait == "" && canCarryInput(e.Move) {
				empty = e
			}
			brought = false
		case e.Kind == casefile.Opened:
			brought = false
		case empty != nil && e.IsOverdue() && e.Before.Holder.Unit == empty.Before.Holder.Unit:
			since := empty.Before.Visit.Started
			if long, _, err := empty.DayCalendar.Due(d.under, since, nil); err == nil && !empty.EffectiveAt().After(long) {
				s.report(e, Finding{
					Cites: []int64{empty.Seq}, From: since, To: e.Deadline.Due, Timer: e.Deadline.Timer,
					Parties: []Party{actingHolder(Held, empty)},
				})
			}
			empty = nil
		}
	}
}

// canCarryInput reports whether a move can bring papers or facts.
func canCarryInput(mv *procedure.Move) bool {
	return mv != nil && slices.ContainsFunc(mv.Needs, func(n procedure.Need) bool {
		return n.Name != procedure.NeedReason && n.Name != procedure.NeedLacks
	})
}

// early is praise: a case reached its result with much of every clock left, at least the
// limit "least", and nothing was found against it. The finding covers the time saved. It
// cannot know whether the result is right.
type early struct {
	left  int
	least calendar.Limit
}

func (d early) find(s *search) {
	e := s.FinalEntry()
	if e == nil || e.Outcome != procedure.Done || slices.ContainsFunc(s.found, s.isAdverse) {
		return
	}
	f := Finding{}
	for i := range e.Before.Clocks {
		t := &e.Before.Clocks[i]
		at := t.Stopped
		if t.Active {
			at = e.EffectiveAt()
		}
		if !d.hasMuchLeft(s, t, at) {
			return
		}
		if saved := s.Calendar.Between(at, t.Due); f.Lost == 0 || saved < f.Lost {
			f.From = at
			f.To = t.Due
			f.Lost = saved
			f.Timer = t.Name
		}
	}
	if f.Timer == "" {
		return
	}
	for _, h := range s.Holds[history.Units] {
		if p := (Party{Part: Held, Unit: h.Holder}); !slices.Contains(f.Parties, p) {
			f.Parties = append(f.Parties, p)
		}
	}
	s.report(e, f)
}

// isAdverse reports whether a finding speaks against the case.
func (s *search) isAdverse(f Finding) bool {
	g := s.framework.Indicator(f.Indicator).Severity
	return g == indicator.Serious || g == indicator.Warning
}

// hasMuchLeft reports whether a clock that stopped at an instant had enough time left.
func (d early) hasMuchLeft(s *search, t *casefile.Timer, at time.Time) bool {
	if t.Due.IsZero() {
		return false
	}
	ahead, _, err := s.Calendar.Due(d.least, at, nil)
	left := s.Calendar.Between(at, t.Due)
	return err == nil && !ahead.After(t.Due) && left*100 >= runningTime(s.Calendar, t.Started, t.Due, t.Pauses)*time.Duration(d.left)
}

// backdated finds a dossier that was entered later than a limit allows after its receipt on paper.
// The clocks count the time in between, and the unit that received the dossier is answerable for
// it. One working day is lawful: papers that come as the desk closes or on a closed day are entered
// on the next open day. It cannot know why a dossier was entered late: a system may have been down
// for days. The backlog that a district enters when it begins to use a procedure is not reported.
type backdated struct{ apart calendar.Limit }

func (d backdated) find(s *search) {
	from, to := s.Case.Arrived, s.Case.Opened
	if !from.Before(to) || s.isBacklog() {
		return
	}
	if full, _, err := s.Calendar.Due(d.apart, s.endOf(s.Calendar.DateOf(from)), nil); err != nil || s.Calendar.DueDate(full) >= s.Calendar.DateOf(to) {
		return
	}
	for _, e := range slices.Backward(s.Entries) {
		if e.Kind == casefile.ReceivedEarlier {
			s.report(&e, Finding{Cites: []int64{1}, From: from, To: to, Parties: []Party{gapHolder(&e)}})
			return
		}
	}
}

// isBacklog reports whether the case was received before its district began to use the procedure, so that nobody
// answers for the time before its opening.
func (s *search) isBacklog() bool {
	return slices.ContainsFunc(s.Entries, func(e history.Entry) bool {
		return e.Kind == casefile.ReceivedEarlier && e.Gap.Holder.IsZero()
	})
}

// gapHolder returns who is charged with the gap of an entry.
func gapHolder(e *history.Entry) Party {
	return Party{Part: Held, Unit: e.Gap.Holder.Unit, Officer: e.Gap.Holder.Officer}
}

// endOf returns the last instant of a date.
func (s *search) endOf(d calendar.Date) time.Time {
	return s.Calendar.Midnight(d + 1).Add(-calendar.Tick)
}

// refiled finds a case that was withdrawn or refused and then filed again, which restarts the clock. That is
// reported if the earlier case ended when its time was nearly out. However much was left, it is also reported
// if an officer ended it, it came back at once, and the new case runs past the earlier due. The last holder of
// the earlier case is answerable, and the finding covers the time since the first receipt. It cannot know
// whether the papers are the same, nor who wanted the withdrawal.
type refiled struct {
	within calendar.Limit
	left   int
}

func (d refiled) find(s *search) {
	b := s.predecessor(d.within)
	if b == nil || b.Outcome != procedure.Withdrawn && b.Outcome != procedure.Refused || b.Due.IsZero() {
		return
	}
	opening := &s.Entries[0]
	f := Finding{From: b.FirstOpened, Parties: lastHolder(b)}
	cal := opening.DayCalendar
	if isSpent(cal.Between(b.Ended, b.Due), cal.Between(b.Since, b.Due), d.left) {
		s.report(opening, f)
		return
	}
	x := s.firstRun(b.Clock)
	k := x.state.Clock(b.Clock)
	if k == nil || !k.FirstDue.After(b.Due) || !b.IsRestarted(cal, opening.At) {
		return
	}
	left := calendar.Limit{N: int64(cal.Between(k.Started, b.Due)/time.Minute) + 1, Unit: calendar.WorkingMinute}
	if at := s.expiry(left, k.Started, &x, k.Pauses); !at.IsZero() {
		f.Cites = []int64{1}
		f.To = opening.At
		f.Lost = s.Calendar.Between(f.From, at)
		s.add(calendar.Later(at, opening.At), f)
	}
}

// firstRun returns the span from the opening until a clock is first stopped or extended.
func (s *search) firstRun(clock string) span {
	ends := func(u casefile.TimerChange) bool {
		return u.Timer == clock && (u.Kind == casefile.TimerStop || u.Kind == casefile.TimerExtend)
	}
	for i := range s.Entries {
		if e := &s.Entries[i]; slices.ContainsFunc(e.TimerChanges, ends) {
			return span{from: &s.Entries[0], to: e, end: e.EffectiveAt(), state: e.Before}
		}
	}
	return span{from: &s.Entries[0], end: s.Until, state: s.Case}
}

// mutualRefusal finds two offices that refused the same matter one after the other, each
// soon after it came: each says that it is the other's, so nobody handles it. Two
// refusals by one office are not about competence and do not count. It cannot know the
// grounds: both refusals may be lawful.
type mutualRefusal struct{ within calendar.Limit }

func (d mutualRefusal) find(s *search) {
	e, b := s.FinalEntry(), &s.Case.Predecessor
	if e == nil || !turnsAway(e.Outcome) || !turnsAway(b.Outcome) || b.Unit == "" || b.Unit == e.Before.Holder.Unit {
		return
	}
	if isWithin(e.DayCalendar, d.within, b.FirstOpened, b.Ended) && isWithin(e.DayCalendar, d.within, s.Case.Opened, e.EffectiveAt()) {
		s.report(e, Finding{From: b.FirstOpened, Parties: []Party{{Part: Returned, Unit: b.Unit, Officer: b.Officer}, actingHolder(Returned, e)}})
	}
}

// turnsAway reports whether an outcome sends the applicant elsewhere.
func turnsAway(o procedure.Outcome) bool { return o == procedure.Refused || o == procedure.Transferred }

// reopened finds every ending that was undone, other than a hand-over, and a case that reached its result and was
// soon continued by another case of the same procedure, which suggests that the result was
// not one. An appeal is a different procedure. It cannot know whose fault the new work is. If no
// officer made the ending, the last holder is only asked to explain.
type reopened struct{ within calendar.Limit }

func (d reopened) find(s *search) {
	if b := s.predecessor(d.within); b != nil && b.Outcome == procedure.Done {
		s.report(&s.Entries[0], Finding{From: b.Ended, Parties: lastHolder(b)})
	}
	for e := range s.reportable() {
		if e.Kind != casefile.Reopened || e.Child.ID != "" { // a relative's mistake is reported there
			continue
		}
		if s.UndoesHandOver(e) {
			continue
		}
		f := Finding{Cites: []int64{e.TakesBack}, From: e.Gap.From, Parties: []Party{gapHolder(e)}}
		if ending := &s.Entries[e.TakesBack-1]; !ending.ByOfficer() {
			f.Parties[0].Part = Received
			f.OtherActor = otherActors[ending.Actor]
		}
		s.report(e, f)
	}
}

// predecessor returns the case of the same procedure that this one follows, if it ended
// within the limit before the opening, and otherwise nil.
func (s *search) predecessor(within calendar.Limit) *casefile.Predecessor {
	b, e := &s.Case.Predecessor, &s.Entries[0]
	if b.Ended.IsZero() {
		return nil
	}
	if until, _, err := e.DayCalendar.Due(within, b.Ended, nil); err != nil || e.EffectiveAt().After(until) {
		return nil
	}
	return b
}

// lastHolder returns the last holder who owed work on an earlier case.
func lastHolder(b *casefile.Predecessor) []Party {
	return []Party{{Part: Held, Unit: b.Unit, Officer: b.Officer}}
}
