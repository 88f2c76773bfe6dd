package attribution

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/sla"
)

// StateVisit is one stay of a case in a state. The time after the requested documents have arrived is a visit of its own,
// because the limit of the wait was the applicant's. So is the time that a parent grants to a step that is overdue,
// and the time for which the desk has a step that was recalled from another office.
type StateVisit struct {
	// Case is the id of the case in whose journal the visit is: that of the account, or one that it replaces.
	Case string
	// Step is the name of the state after all migrations.
	Step string
	// State is that state in Machine, the version under which the visit ended. Both are nil for an observed case.
	State   *procedure.State
	Machine *procedure.Machine
	// End is the move that ended the visit, or nil. It may be an entry of a replaced case.
	End *history.Entry
	// Expiries are the sequence numbers of the entries that record the visit as overdue.
	Expiries []int64
	// Due is the due date of the visit after all recounts, or zero if it has none. It is later than the date that the
	// holder was shown if the total had cut the published time of the step short.
	Due time.Time

	// Row is nil if all of the visit is waiting, or comes after the result.
	Row *Row
	// Holdings has the time of each officer who held the case in the visit.
	Holdings []Holding

	// allowed is the working time until Due.
	allowed time.Duration
	// extensions are those that the case got during the visit.
	extensions []extension
	// balance is that of the step's timer, unless splitAt is set.
	balance sla.Balance
	// first is the visit that began the allowance which this one uses. It is nil if that visit had no limit or was
	// entered under rules edition 4. Such visits share one row for their step and round.
	first *StateVisit
	// isDated reports that the visit lasts until a date, and isOffTimer that the total does not run during it. Neither
	// is set under rules edition 4.
	isDated, isOffTimer bool
	// wasShownWholeLimit is set under rules edition 4. An officer who kept to that limit is not charged by name.
	wasShownWholeLimit bool
	// splitAt is set if the visit is the remainder of a step, and so is allowed only the time from then until Due. It is
	// when the parent granted more time to an overdue step, or when a head recalled the step from another office.
	splitAt time.Time
	// formerDue is the due date that an extension has replaced. If it is after splitAt, as after a return, the remainder
	// is allowed only the time from then.
	formerDue time.Time
	// round grows whenever a timer of the case starts afresh, and with each reissue, even if that starts no timer.
	round int
	// isRest reports that the step gets the rest of the total. total is the timer of the applicant's due date, or nil.
	isRest bool
	total  *sla.Timer
}

// Holding is the time for which one officer held a case in one visit.
type Holding struct {
	Officer Party
	// Held leaves out leave and ruled time. Excess is the part of it that the row charges to the officer.
	Held, Overrun time.Duration
	// Until is the end of the officer's last span.
	Until time.Time
}

// visitKey identifies a visit in one journal. Its number alone would not: a reopening may give it to another visit.
type visitKey struct {
	number     int
	started    int64
	isSupplied bool
	// recalled is the id of the request whose recall has left the step to the desk, or "".
	recalled string
}

func visitKeyOf(c *casefile.Case) visitKey {
	key := visitKey{number: c.Visits, started: c.StepTimer.Started.UnixMicro(), isSupplied: c.Supplied}
	if request := c.RecalledSteps(); request != nil {
		key.recalled = request.ID
	}
	return key
}

// recallOf returns when an officer recalled the request with an id, or zero if none did.
func recallOf(h *history.History, id string) time.Time {
	for i := range h.Entries {
		if e := &h.Entries[i]; e.Event == journal.EventRequestRecall && e.Child.ID == id {
			return whole(e.At)
		}
	}
	return time.Time{}
}

// visitOf returns the visit in which a case stands, and brings it up to date with that case.
func (r *recorder) visitOf(m *procedure.Machine, c *casefile.Case) *StateVisit {
	key := visitKeyOf(c)
	visit := r.ownVisits[key]
	if visit == nil {
		visit = &StateVisit{Case: r.history.Case.ID, round: restarts(c) + r.reissues}
		if key.recalled != "" { // the desk answers only for the time since the step was recalled from the other office
			visit.splitAt = recallOf(r.history, key.recalled)
		} else if r.history.Entries[c.Seq-1].Rules > journal.FirstRulesEdition {
			r.followTimer(visit, c)
		} else {
			visit.wasShownWholeLimit = true
		}
		r.ownVisits[key] = visit
		r.visits = append(r.visits, visit)
	}

	visit.Step = c.State
	if m == nil { // an observed case has no procedure, and so no limits
		return visit
	}

	visit.Machine = m
	visit.State = m.State(c.State)
	// The remainder of a step, which has splitAt, is allowed the time until its due date, and not the rest of the
	// total.
	visit.isRest = getsRestBy(visit.State, c.StepTimer.LimitIndex) && visit.splitAt.IsZero() && !visit.isOffTimer
	// The timer may have no due date, as in a pause that has not ended. The visit then keeps the total that it had.
	if total := totalOf(r.history, c); total != nil {
		visit.total = total
	}

	// The timer has no due date if the step has no limit, or while a pause defers it; the visit then keeps any
	// allowance that it had. Once the documents are supplied, the timer still has the applicant's limit, which is no
	// allowance for the holder.
	if !c.StepTimer.Due.IsZero() && !c.Supplied {
		visit.Due, visit.allowed = budgetOf(r.history, m, c)
		if !visit.splitAt.IsZero() { // the time before belongs to an earlier visit
			from := calendar.Later(visit.splitAt, visit.formerDue)
			visit.allowed = running(r.history.Calendar, from, calendar.Later(from, visit.Due), c.StepTimer.Pauses)
		}
	}
	return visit
}

// followTimer lets the step's timer say whether the visit that a case has just begun has new time.
func (r *recorder) followTimer(visit *StateVisit, c *casefile.Case) {
	if c.Supplied || c.StepTimer.Limit == (sla.Limit{}) {
		return
	}

	total := c.ResultTimer()
	visit.isOffTimer = total == nil || total.Paused()
	visit.isDated = c.StepTimer.Limit.Until != ""
	visit.balance = c.StepTimer.Balance
	visit.first = visit
	if visit.balance.IsZero() {
		return
	}

	for _, earlier := range r.visits {
		if earlier.Step != c.State || earlier.round != visit.round || earlier.isDated {
			continue
		}
		visit.first = earlier.first
		if !earlier.splitAt.IsZero() { // the row from before the split must keep its excess
			visit.first = visit
		}
	}
}

// extendsOverdueStep reports whether an entry is a parent's extension that gives time to a step which was overdue, or
// had an excess, at the instant at, when the extension takes effect.
func (r *recorder) extendsOverdueStep(e *history.Entry, at time.Time) bool {
	isOfStep := func(change sla.Change) bool { return change.Timer == sla.StepTimer }
	if e.Kind != journal.RequestChanged || !e.IsFromParent() || !slices.ContainsFunc(e.TimerChanges, isOfStep) {
		return false
	}

	visit := r.visitOf(e.Machine, e.Before)
	return !visit.Due.IsZero() && (at.After(visit.Due) || r.hasOverrunWithEarlierVisits(visit, at))
}

// hasOverrunWithEarlierVisits reports whether a return has found its step over the allowance, or has taken it there by
// an instant. Under rules edition 4 the visit itself has a new due date, and so need not be overdue.
func (r *recorder) hasOverrunWithEarlierVisits(visit *StateVisit, at time.Time) bool {
	if visit.isRest || !visit.splitAt.IsZero() { // its allowance is not that of a step
		return false
	}
	if !visit.balance.IsZero() {
		return visit.balance.IsOverdrawn()
	}

	var used, allowed time.Duration
	var isReturn bool
	for i := range r.spans {
		span := &r.spans[i]
		isInRow := span.Unruled.Reason != Waiting && keyOf(span, 0) == rowKey{step: visit.Step, round: visit.round}
		if isInRow && span.From.Before(at) {
			used += r.history.Calendar.Between(span.From, calendar.Earliest(span.To, at))
			allowed = max(allowed, span.Visit.allowed)
			isReturn = isReturn || span.Visit != visit
		}
	}
	return isReturn && used > max(allowed, visit.allowed)
}

// splitVisit ends the visit that an entry extends, and begins another at an instant. The first keeps the limits that it
// had, so that the extension takes no excess off those who were late.
func (r *recorder) splitVisit(e *history.Entry, at time.Time) {
	overdue := r.visitOf(e.Machine, e.Before)
	if overdue.total != nil {
		total := *overdue.total
		total.Due = cmp.Or(e.Before.DeclaredTimer(total.Name).Due, total.Due)
		overdue.total = &total
	}

	rest := &StateVisit{Case: overdue.Case, round: overdue.round, splitAt: at, formerDue: overdue.Due}
	r.ownVisits[visitKeyOf(e.Before)] = rest
	r.visits = append(r.visits, rest)
}

// restarts returns how often the timers of a case have started afresh.
func restarts(c *casefile.Case) (n int) {
	for i := range c.Timers {
		n += max(c.Timers[i].Run-1, 0)
	}
	return n
}

// GetsRest reports whether a step has no time of its own in the published table. Such steps share one [Row].
// If classes of districts have tables of their own, it goes by the one for all other districts.
func GetsRest(state *procedure.State) bool {
	return state != nil && len(state.Within.Limits) > 0 && getsRestBy(state, len(state.Within.Limits)-1)
}

// getsRestBy is GetsRest for a visit that has the state's limit with the given index.
func getsRestBy(state *procedure.State, index int) bool {
	return state != nil && index < len(state.Within.Limits) && state.Within.Limits[index].Limit.IsRest
}

// budgetOf returns the due date of the visit in which a case stands, and the working time until then. A step with a
// published time of its own gets at least that, because its holder does not answer for a limit that was cut short, as
// by a table whose rows do not fit into its total.
func budgetOf(h *history.History, m *procedure.Machine, c *casefile.Case) (due time.Time, allowed time.Duration) {
	timer := &c.StepTimer
	due = h.DueOf(timer)

	// A due date is measured in the calendar that gave it. A visit that ended in time is not recounted, so a day that
	// is closed afterwards would otherwise shorten its allowance.
	cal := h.Calendar
	if due.Equal(timer.Due) {
		cal = h.ConfigLog.Calendar(c.Calendar)
	}
	allowed = running(cal, timer.Started, due, timer.Pauses)

	// The published time counts whoever is responsible for the shorter limit, so the second result is not needed. A
	// step that gets the rest of the total has no published time of its own; setBudget works out what it is allowed.
	published, _ := casefile.PublishedTime(m, c)
	publishedTime := time.Duration(published.N) * time.Minute
	if getsRestBy(m.State(c.State), timer.LimitIndex) || publishedTime <= allowed {
		return due, allowed
	}

	// If the calendar ends too soon, the published time still counts, but has no date.
	if publishedDue, _, err := h.Calendar.Due(published, timer.Started, timer.Pauses); err == nil {
		due = calendar.Later(due, publishedDue)
	}
	return due, publishedTime
}

// totalOf returns the run of the case timer that sets the applicant's due date while a case stands as c, or nil if no
// timer does. If the history ends in that run and with a due date, the run has its later extensions and corrections.
func totalOf(h *history.History, c *casefile.Case) *sla.Timer {
	timer := c.ResultTimer()
	if timer == nil || timer == &c.StepTimer {
		return nil
	}

	if final := h.Case.DeclaredTimer(timer.Name); final != nil && final.Run == timer.Run && !final.Due.IsZero() {
		return final
	}
	if timer.Due.IsZero() {
		return nil
	}
	return timer
}
