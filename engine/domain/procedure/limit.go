package procedure

import (
	"cmp"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// normaliseLimit clears or fixes the fields of a time limit that do not affect its length, so that equivalent limits
// compare equal and give the same hash. For example, N is always 1 in a "same day" limit.
func normaliseLimit(l sla.Limit) sla.Limit {
	if l.Until != "" {
		return sla.Limit{Until: l.Until, Lead: l.Lead}
	}
	if l.Unit == calendar.SameDay {
		l.N = 1
	}
	return l
}

// Budget is the time allowed for a timer or for a state. It is a list of limits, and the first limit whose condition is
// true applies.
//
// A waiting state may have no time limit at all. Limits is then empty, and Reason explains why, as in "It may be
// collected at any time".
type Budget struct {
	Limits []GuardedLimit // in the order of the procedure file; the last has no condition
	Reason i18n.Text
}

// GuardedLimit is a time limit with a condition. The limit applies if When is nil or evaluates to true.
type GuardedLimit struct {
	When        *Guard
	Limit       sla.Limit
	AnchorTitle i18n.Text // the title of the field or timer whose date Limit depends on, if any
}

// Text describes the limit for display, without its condition. It shows a field or timer by its title.
func (l GuardedLimit) Text() i18n.Text {
	if l.AnchorTitle.IsZero() {
		return l.Limit.Text()
	}
	return l.Limit.TextWith(i18n.T("“%s”", l.AnchorTitle))
}

// LimitText describes a limit that a case of m has, like [GuardedLimit.Text].
func (m *Machine) LimitText(limit sla.Limit) i18n.Text {
	return GuardedLimit{Limit: limit, AnchorTitle: m.AnchorTitle(limit)}.Text()
}

// AnchorTitle returns the title of the field or timer whose date limit depends on, or the zero Text if there is none.
func (m *Machine) AnchorTitle(limit sla.Limit) i18n.Text {
	if field := m.Field(limit.Field()); field != nil {
		return field.Title
	}
	if timer := m.Timer(limit.ExpiryOf()); timer != nil {
		return timer.Title
	}
	return i18n.Text{}
}

// CountsBackFromExpiry reports whether a timer or state of m has a limit such as "5 days before expiry of legal".
func (m *Machine) CountsBackFromExpiry() bool { return m.countsBackFromExpiry }

// EndOfDay returns 24:00 on the date in v, or the time itself if v is an instant. It is zero for any other value.
func (v Value) EndOfDay(cal *calendar.Calendar) time.Time {
	if date, isDate := calendar.ParseDate(v.Text); isDate && v.Type == Date {
		return cal.Midnight(date + 1)
	}
	return v.Time
}

// Text describes the time budget for display, as in "15 working days if kind is shop; otherwise: 10 working days". If
// the budget has no limits, Text returns its Reason. Conditions are omitted if they all give the default limit.
func (a Budget) Text() i18n.Text {
	limits := a.Limits
	if last := len(limits) - 1; last > 0 && limits[last].When == nil {
		// Compare the texts, because equal limits may be stored as shares of different totals.
		differs := func(other GuardedLimit) bool { return other.Limit.Text() != limits[last].Limit.Text() }
		if !slices.ContainsFunc(limits, differs) {
			limits = limits[last:]
		}
	}

	text := a.Reason
	for i, guarded := range limits {
		item := guarded.Text()
		switch {
		case guarded.When != nil:
			item = i18n.T("%s if %s", item, guarded.When.Text())
		case i > 0: // the default, which follows the conditional limits
			item = i18n.T("otherwise: %s", item)
		}

		if i == 0 {
			text = item
		} else {
			text = i18n.T("%s; %s", text, item)
		}
	}
	return text
}

// reads reports whether the time budget depends on the named field. That is so if a limit's condition mentions the
// field, or if a limit depends on the date that the field holds.
func (a Budget) reads(field string) bool {
	readsField := func(l GuardedLimit) bool { return l.When.Reads(field) || l.Limit.Field() == field }
	return slices.ContainsFunc(a.Limits, readsField)
}

// sortedWarnings returns a sorted copy of a timer's warnings, without duplicates. Warnings before the due date come
// first, then those after the due date, then those that repeat, then those at a percentage of the limit.
func sortedWarnings(warnings []sla.Warning) []sla.Warning {
	afterDue := func(w sla.Warning) int {
		switch {
		case w.Repeats:
			return 2
		case w.After:
			return 1
		}
		return 0
	}

	sorted := slices.Clone(warnings)
	slices.SortFunc(sorted, func(a, b sla.Warning) int {
		return cmp.Or(
			cmp.Compare(a.Percent, b.Percent), // 0 unless the warning is at a percentage
			cmp.Compare(afterDue(a), afterDue(b)),
			cmp.Compare(a.Limit.Unit, b.Limit.Unit),
			cmp.Compare(a.Limit.N, b.Limit.N),
		)
	})
	return slices.Compact(sorted)
}

// TriggerKind says what causes an automatic transition.
type TriggerKind uint8

// The things that can cause an automatic transition.
const (
	TriggerLimit       TriggerKind = iota // a given time has passed since the case entered the state
	TriggerExpiry                         // the state's own time limit has expired
	TriggerExpiryOf                       // a named timer has expired
	TriggerAllChildren                    // the last open child case has ended
	TriggerAnyChild                       // any child case has ended
	TriggerSupplied                       // the last requested document has arrived
	TriggerEvery                          // a given time has passed once more since the case entered the state
	TriggerFailure                        // the state's task has used up its attempts, or was rejected
)

// Trigger says when the engine makes an automatic transition. It is the value of the "after" key in a procedure file.
type Trigger struct {
	Kind  TriggerKind
	Limit sla.Limit // how long to wait, for TriggerLimit and TriggerEvery
	Timer string    // the timer's name, for TriggerExpiryOf
}

// Text describes for display when the automatic transition happens, as in "after 2 days" or "when all child cases have
// ended".
func (t *Trigger) Text() i18n.Text {
	switch t.Kind {
	case TriggerExpiry:
		return i18n.T("on expiry")
	case TriggerExpiryOf:
		return i18n.T("on expiry of %s", t.Timer)
	case TriggerAllChildren:
		return i18n.T("when all child cases have ended")
	case TriggerAnyChild:
		return i18n.T("when any child case has ended")
	case TriggerSupplied:
		return i18n.T("when all requested documents have been supplied")
	case TriggerEvery:
		return i18n.T("every %s", t.Limit.Text())
	case TriggerFailure:
		return i18n.T("when the task has failed")
	}

	if t.Limit.IsDated() && t.Limit != (sla.Limit{Until: t.Limit.Field()}) {
		return i18n.T("on expiry of %s", t.Limit.Text())
	}
	if t.Limit.Until != "" {
		return i18n.T("when %s has passed", t.Limit.Until)
	}
	return i18n.T("after %s", t.Limit.Text())
}

// Extension allows a transition to add time to a timer, up to Limit. Timer is the name of a timer that the procedure
// declares, or [sla.StepTimer] for the time limit of the current state.
type Extension struct {
	Timer string
	Limit sla.Limit
}

// Suspension describes how long a transition may suspend a case, which pauses the case's timers. Either Limit gives the
// maximum length, or Reason says in words what the case waits for.
type Suspension struct {
	Limit  sla.Limit // zero if Reason is set
	Reason i18n.Text
}
