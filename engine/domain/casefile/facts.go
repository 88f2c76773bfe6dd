package casefile

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// Facts implements [procedure.Facts]. It supplies the data that guards read while a new journal entry is being decided.
// Guards see the case as if the new entry's values were already applied, and its destination state already entered.
type Facts struct {
	Case    *Case
	Draft   *journal.Entry // the entry being decided; nil if there is no input
	To      string         // the destination state; "" if the state does not change
	Instant time.Time      // timer expiries after this time are ignored
	// Calendar is the district's calendar, in which days are counted. If it is nil, days begin at midnight UTC, and
	// due() fails.
	Calendar *calendar.Calendar
	// ReadsOnlyCurrent matters when another office has objected, and has then been asked again. Guards normally still
	// see the old objection. With this flag, they see only the latest request.
	//
	// It is set for transitions that fire as soon as any office answers. They must not act on an objection that is
	// being reconsidered.
	ReadsOnlyCurrent bool

	isPast bool // Instant is before the case's last entry, so a timer may have stopped or run out since
}

// DistrictCalendar returns f.Calendar.
func (f *Facts) DistrictCalendar() *calendar.Calendar { return f.Calendar }

func (f *Facts) zone() calendar.Zone {
	if f.Calendar == nil {
		return calendar.Zone{}
	}
	return f.Calendar.Zone()
}

// Has reports whether a field is set, personal fields included.
func (f *Facts) Has(field string) bool { return f.FieldValue(field) != nil }

// Value returns the latest value of a field. It looks first in the journal entry that is about to be written (f.Draft),
// and then in the case. The result is the zero Value if the field is not set, or if it holds personal data, which is
// stored outside the case.
func (f *Facts) Value(field string) procedure.Value {
	if d := f.FieldValue(field); d != nil {
		return d.Value
	}
	return procedure.Value{}
}

// FieldValue returns the value of a field, or nil if it is not set. It looks first in the journal entry that is about
// to be written (f.Draft), and then in the case.
func (f *Facts) FieldValue(field string) *journal.FieldValue {
	var given *journal.FieldValue
	if f.Draft != nil {
		given = journal.FindFieldValue(f.Draft.Data, field)
	}

	switch {
	case given == nil:
		return journal.FindFieldValue(f.Case.Data, field)
	case given.IsRemoval():
		return nil
	}
	return given
}

// Document returns the named document, or nil if there is none. It looks first in the journal entry that is about to be
// written (f.Draft), and then in the case.
func (f *Facts) Document(name string) *journal.Document {
	if f.Draft != nil {
		if d := journal.FindDocument(f.Draft.Documents, name); d != nil {
			return d
		}
	}
	return journal.FindDocument(f.Case.Documents, name)
}

// Visits returns how often the case has entered the given state. If the case is about to enter that state (f.To), the
// count includes that visit.
func (f *Facts) Visits(state string) int64 {
	n := CountOf(f.Case.StateCounts, state)
	if state == f.To {
		n++
	}
	return n
}

// Count returns how often the case has made the named transition. A transition that the case is only about to make does
// not count.
func (f *Facts) Count(event string) int64 { return CountOf(f.Case.EventCounts, event) }

// Overdue reports whether the named timer has ever missed its limit, in its latest run or before it was restarted. A
// run has missed its limit if it expired by f.Instant, or stopped after its due date. An expiry that was later
// retracted, as after a calendar correction, does not count.
func (f *Facts) Overdue(timer string) bool {
	if t := f.Case.DeclaredTimer(timer); t != nil && t.WasLate() && (!f.isPast || t.Due.Before(f.Instant)) {
		return true
	}

	for i := range f.Case.Fold.Deadlines {
		passed := &f.Case.Fold.Deadlines[i]
		if passed.isLimitExpiry() && passed.Timer == timer && !passed.At.After(f.Instant) {
			return true
		}
	}
	return false
}

// Expired reports whether the latest run of the named timer has missed its limit: it expired by f.Instant, or stopped
// after its due date. Unlike [Facts.Overdue], it ignores earlier runs. It returns false if the timer has never started.
//
// With [journal.Edition.PostponesExpiry], it also returns false if f.Draft has moved the timer's date ahead.
func (f *Facts) Expired(declared string) bool {
	timer := f.Case.DeclaredTimer(declared)
	if timer == nil || (f.isPast && !timer.Due.Before(f.Instant)) {
		return false
	}
	isPostponed := func(c sla.Change) bool { return c.Timer == declared && c.Kind == sla.Move && c.DueAhead }
	if f.Draft != nil && f.Draft.Rules.PostponesExpiry() && slices.ContainsFunc(f.Draft.TimerChanges, isPostponed) {
		return false
	}
	return timer.EndedLate() || (timer.Expired && !timer.Due.After(f.Instant))
}

// IsRequiredBy reports whether the case must ask another office for its opinion. declared is one of the child cases
// that state declares. The result is false unless that child asks for an opinion, or is about an item.
//
// The opinion is required once the case has entered the state. But if the child has a When condition that is false, the
// opinion is required only while the office has an unresolved objection.
func (f *Facts) IsRequiredBy(state *procedure.State, declared *procedure.Child) bool {
	if (!declared.IsOpinion() && declared.Item == 0) || f.Visits(state.Name) == 0 {
		return false
	}
	if declared.When == nil || f.Case.Objection(declared.Name) != nil {
		return true
	}

	isTrue, err := declared.When.Eval(f)
	if err != nil {
		return true // to be safe, require the request if its condition cannot be evaluated
	}
	return isTrue
}

// Child returns the final state and the outcome of the named child case, which is a request to another office. If the
// request was made several times, Child uses the latest, unless an earlier one was refused and that refusal still
// stands (see [Case.Objects]). If f.ReadsOnlyCurrent is set, it always uses the latest.
//
// Both results are empty if the request was never made, was abandoned or withdrawn, or is still open. They are also
// empty if the child was reopened and a unit head has yet to decide whether to roll the parent case back.
func (f *Facts) Child(name string) (string, procedure.Outcome) {
	if objection := f.Case.Objection(name); objection != nil && !f.ReadsOnlyCurrent {
		return objection.EndState, objection.Outcome
	}

	current := CurrentAmong(f.Case.Children, name)
	if current == nil || current.IsRollbackPending() {
		return "", ""
	}
	return current.EndState, current.Outcome
}

// Outcomes returns the outcome, as given by [Facts.Child], of each request to another office that has been answered, in
// order of request name. Guards use it to count agreements and objections.
//
// An extra opinion that an officer chose to ask for is included only if it is an objection, because otherwise an
// officer could reach a quorum by asking friendly offices. The same goes for the request of a removed item.
func (f *Facts) Outcomes() []procedure.Outcome {
	var names []string
	for child := range f.Case.Requests {
		if f.isInOutcomes(child) {
			names = append(names, child.Name)
		}
	}
	slices.Sort(names)

	outcomes := make([]procedure.Outcome, 0, len(names))
	for _, name := range slices.Compact(names) {
		if _, outcome := f.Child(name); outcome != "" {
			outcomes = append(outcomes, outcome)
		}
	}
	return outcomes
}

func (f *Facts) isInOutcomes(ch *Child) bool {
	if ch.IsAdvisory() {
		isRead := !f.ReadsOnlyCurrent || f.Case.IsCurrent(ch)
		return isRead && f.Case.Objects(ch)
	}
	if f.IsOfRemovedItem(ch) {
		return f.Case.Objects(ch)
	}
	return !ch.IsSteps // an office that does steps answers with a transition, not with an opinion
}

// Classes returns the categories, such as "remote", of the district that the case concerns. It looks first in the
// journal entry that is about to be written (f.Draft), and then in the case.
func (f *Facts) Classes() []string {
	if f.Draft != nil && f.Draft.SetsClasses() {
		return f.Draft.Classes
	}
	return f.Case.Classes
}
