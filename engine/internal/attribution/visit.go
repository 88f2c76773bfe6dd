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

// StateVisit is one visit of a case to a state, from entering the state to leaving it. It records the visit's time
// budget, which is the working time that the visit was allowed.
//
// A new visit also begins without a change of state in three situations, because the earlier time limit no longer fits:
//
//   - the applicant has supplied the requested documents;
//   - the parent case grants more time to an overdue step;
//   - a unit head takes the step back from another office, which leaves the work to the front desk.
type StateVisit struct {
	// Case is the id of the case that made the visit: the breakdown's own case, or a voided case that it replaces.
	Case string
	// Step is the name of the state, as renamed by any later migrations.
	Step string
	// State is the state's definition in Machine, the procedure version in use at the end of the visit. Both are nil
	// for a case read from another system's log.
	State   *procedure.State
	Machine *procedure.Machine
	// End is the entry of the transition that ended the visit, or nil. It may belong to a replaced case.
	End *history.Entry
	// Expiries holds the sequence numbers of the entries that record the visit as overdue.
	Expiries []int64
	// Due is the visit's due date after any recalculations, or zero if it has none. The assignee may have been shown an
	// earlier date, if the case's total limit left less time than the procedure states for the step.
	Due time.Time

	// Row is the row of the time breakdown that includes this visit's time. It is nil if the whole visit was spent
	// waiting, or came after the result.
	Row *Row
	// Holdings lists how long each officer held the case during the visit.
	Holdings []Holding

	// allowed is the visit's time budget: the working time until Due.
	allowed time.Duration
	// extensions lists the extensions of time limits that were granted during the visit.
	extensions []extension
	// balance says how much of the step's time budget earlier visits had used. It is zero for a visit with splitAt set.
	balance sla.Balance
	// first links visits that share one time budget, because a case that returns to a step gets only the time left
	// over. It points to the earliest of those visits, or is nil if that one had no limit or has wasShownWholeLimit
	// set. Visits with a nil first are totalled by Step and round.
	first *StateVisit
	// isDated is true if the step's limit is a fixed date. isOffTimer is true if the timer for the applicant's due date
	// was not running when the visit began. Neither is set if wasShownWholeLimit is true.
	isDated, isOffTimer bool
	// wasShownWholeLimit is true if the visit began under the rules of release 0.4.0, which gave the step's whole limit
	// to every repeated visit. An officer who kept to that limit is not blamed personally.
	wasShownWholeLimit bool
	// splitAt is the start of the visit, if it began because the parent case extended an overdue step, or because the
	// step was taken back from another office. Such a visit is allowed only the time from splitAt until Due. For any
	// other visit, splitAt is zero.
	splitAt time.Time
	// formerDue is the step's due date before the parent case extended it. A repeated visit can be overdue before that
	// date, because earlier visits used up the time. Its extension then counts from formerDue rather than from splitAt.
	formerDue time.Time
	// round increases whenever one of the case's timers restarts, and whenever the result is withdrawn for reissue.
	// Visits in different rounds do not share a time budget.
	round int
	// total is the timer for the applicant's due date, or nil. isRest is true if the step has no fixed time budget, but
	// gets whatever time remains on that timer.
	isRest bool
	total  *sla.Timer
}

// Holding records how long one officer held a case during one visit to a state.
type Holding struct {
	Officer Party
	// Held is the working time for which the officer held the case. It excludes leave, and time that a unit head has
	// excused or charged to a unit. If the step took longer than its time budget, Overrun is the part of Held that is
	// blamed on the officer.
	Held, Overrun time.Duration
	// Until is the last time at which the officer held the case during the visit.
	Until time.Time
}

// visitKey identifies one visit of a case to a state. A new visit begins whenever any field changes.
//
// The number field counts the case's visits so far. Reopening a case can repeat a count, so started holds the time at
// which the step's timer started. The isSupplied field becomes true when the applicant supplies missing documents.
type visitKey struct {
	number     int
	started    int64
	isSupplied bool
	// recalled is normally empty. A step can be handed to another office as a child case. If a unit head takes the step
	// back, recalled is the id of that child case.
	recalled string
}

func visitKeyOf(c *casefile.Case) visitKey {
	key := visitKey{number: c.Visits, started: c.StepTimer.Started.UnixMicro(), isSupplied: c.Supplied}
	if request := c.RecalledSteps(); request != nil {
		key.recalled = request.ID
	}
	return key
}

// recallOf returns the time at which a request to another office was taken back, or zero if it never was. Each such
// request is a child case, and id is the id of that case.
func recallOf(h *history.History, id string) time.Time {
	for i := range h.Entries {
		if e := &h.Entries[i]; e.Event == journal.EventRequestRecall && e.Child.ID == id {
			return whole(e.At)
		}
	}
	return time.Time{}
}

// visitOf returns the record of a case's visit to its current state, and appends a new record to r.visits if there is
// none yet. Each call also updates the visit's step, due date and time budget (the working time that it is allowed).
//
// The c and m parameters are the case and its procedure at some point in the history. Visits that were recorded under
// the oldest rules (journal.FirstRulesEdition) each got the step's whole limit, and are marked wasShownWholeLimit.
func (r *recorder) visitOf(m *procedure.Machine, c *casefile.Case) *StateVisit {
	key := visitKeyOf(c)
	visit := r.ownVisits[key]
	if visit == nil {
		visit = &StateVisit{Case: r.history.Case.ID, round: restarts(c) + r.reissues}
		if key.recalled != "" { // the step was taken back from another office, so count only the time since then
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
	if m == nil { // a case read from another system's log has no procedure, and so no limits
		return visit
	}

	visit.Machine = m
	visit.State = m.State(c.State)
	// isRest marks a step that has no fixed limit, but gets whatever remains of the case's total time. It is false if
	// the visit got its own due date in the middle of the step (splitAt is set), or began while the total time was not
	// being counted (isOffTimer).
	visit.isRest = getsRestBy(visit.State, c.StepTimer.LimitIndex) && visit.splitAt.IsZero() && !visit.isOffTimer
	// total is the timer for the applicant's due date. Keep its previous value if it has no due date at present, as
	// during an unfinished pause.
	if total := totalOf(r.history, c); total != nil {
		visit.total = total
	}

	// Keep the previous budget if the step timer has no due date, because the step has no limit or is paused. Do the
	// same once documents are supplied, because the timer then still has the applicant's limit rather than the
	// assignee's.
	if !c.StepTimer.Due.IsZero() && !c.Supplied {
		visit.Due, visit.allowed = budgetOf(r.history, m, c)
		if !visit.splitAt.IsZero() { // the visit began in the middle of the step, so count only from then
			from := calendar.Later(visit.splitAt, visit.formerDue)
			visit.allowed = running(r.history.Calendar, from, calendar.Later(from, visit.Due), c.StepTimer.Pauses)
		}
	}
	return visit
}

// followTimer copies the facts about a new visit's time limit from the case's timers. The c parameter is the case at
// the start of the visit. The visit is marked isDated if its limit is a fixed date, and isOffTimer if the timer for the
// applicant's due date is absent or paused.
//
// When a case returns to a step, it may get only the time that its earlier visits left unused. The step timer's Balance
// is then non-zero, and followTimer sets visit.first to the first visit that shares this time. If the visit gets a
// fresh time limit, visit.first is the visit itself.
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
		// The earlier visit got a new due date in the middle of the step, through an extension or when the step was
		// taken back from another office. Start a new total, so that the added time does not cancel an earlier delay.
		if !earlier.splitAt.IsZero() {
			visit.first = visit
		}
	}
}

// extendsOverdueStep reports whether an entry records that the parent case gave more time to a step that was already
// late. A step is late if its due date has passed, or if repeated visits have together exceeded its time limit. The at
// parameter is when the extension takes effect.
func (r *recorder) extendsOverdueStep(e *history.Entry, at time.Time) bool {
	isOfStep := func(change sla.Change) bool { return change.Timer == sla.StepTimer }
	if e.Kind != journal.RequestChanged || !e.IsFromParent() || !slices.ContainsFunc(e.TimerChanges, isOfStep) {
		return false
	}

	visit := r.visitOf(e.Machine, e.Before)
	return !visit.Due.IsZero() && (at.After(visit.Due) || r.hasOverrunWithEarlierVisits(visit, at))
}

// hasOverrunWithEarlierVisits reports whether a case that has returned to a step is over the step's time limit,
// counting its earlier visits. For example, two earlier visits of 5 hours each exceed a limit of 8 hours. The visit
// parameter is the current visit.
//
// Normally visit.balance has the answer. Journals written by release 0.4.0 have no balance, so the time of all the
// visits up to the given instant is added up instead.
func (r *recorder) hasOverrunWithEarlierVisits(visit *StateVisit, at time.Time) bool {
	if visit.isRest || !visit.splitAt.IsZero() { // the visit has a due date, but no fixed amount of time to exceed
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

// splitVisit ends the case's current visit to a state, and begins a new visit to the same state at the given time. It
// is called with the entry in which a parent case gives more time to an overdue step.
//
// The first visit keeps the due dates from before the extension, both for the step and for the whole case (its total
// field). Otherwise the extension would erase the delay of those who were late.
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

// restarts returns the total number of times that c's timers have been restarted.
func restarts(c *casefile.Case) (n int) {
	for i := range c.Timers {
		n += max(c.Timers[i].Run-1, 0)
	}
	return n
}

// GetsRest reports whether a step has no fixed time limit, but gets whatever remains of the case's total time. A
// breakdown totals all such steps in one [Row].
//
// A step can have several limits for different kinds of district. GetsRest checks only the last, which is the default.
func GetsRest(state *procedure.State) bool {
	return state != nil && len(state.Within.Limits) > 0 && getsRestBy(state, len(state.Within.Limits)-1)
}

// getsRestBy reports whether the time limit at index in state's list of limits is "whatever remains of the case's total
// time". It returns false if state is nil or has no such limit.
func getsRestBy(state *procedure.State, index int) bool {
	return state != nil && index < len(state.Within.Limits) && state.Within.Limits[index].Limit.IsRest
}

// budgetOf returns the due date of a case's current step, and the working time that the step is allowed. The c and m
// parameters are the case and its procedure at some point in the history.
//
// The results normally come from the step's timer. But the timer may allow less than the time that the procedure states
// for the step (its published time), as when the steps' times add up to more than the case's total. That is not the
// assignee's fault, so budgetOf then returns the published time and a due date to match.
func budgetOf(h *history.History, m *procedure.Machine, c *casefile.Case) (due time.Time, allowed time.Duration) {
	timer := &c.StepTimer
	due = h.DueOf(timer)

	// A change of calendar does not move the due date of a visit that has already ended on time. If the date has not
	// moved, measure it in the original calendar, so that a holiday declared later does not shorten the allowed time.
	cal := h.Calendar
	if due.Equal(timer.Due) {
		cal = h.ConfigLog.Calendar(c.Calendar)
	}
	allowed = running(cal, timer.Started, due, timer.Pauses)

	// Keep the timer's values if they allow at least the published time. Also keep them for a step that gets whatever
	// remains of the case's total time, because setBudget handles such a step.
	published, _ := casefile.PublishedTime(m, c)
	publishedTime := time.Duration(published.N) * time.Minute
	if getsRestBy(m.State(c.State), timer.LimitIndex) || publishedTime <= allowed {
		return due, allowed
	}

	// If the calendar ends too soon to give a date, keep the old date but still allow the published time.
	if publishedDue, _, err := h.Calendar.Due(published, timer.Started, timer.Pauses); err == nil {
		due = calendar.Later(due, publishedDue)
	}
	return due, publishedTime
}

// totalOf returns the timer that counts down to the applicant's due date, or nil if there is none. The step timer does
// not count. The c parameter is the case at some point in the history.
//
// totalOf prefers the timer's state at the end of the history, which includes later extensions and corrections. If the
// timer was restarted or lost its due date in the meantime, it uses the state in c instead. It never returns a timer
// without a due date.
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
