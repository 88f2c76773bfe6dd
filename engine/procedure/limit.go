package procedure

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Limit is a time limit. It is a count in the calendar or, if Until is set, lasts until the value
// of that date or instant field.
//
// The limit of a state may instead be a share of the total, which is the procedure's only deadline. A case turns it into
// working minutes when it enters the state, so no journal holds a share.
type Limit struct {
	calendar.Limit
	Until string
	// Of is the working minutes that all rows of a table add up to, of which this limit is N. It is 0 for a limit that
	// never shrinks.
	Of int64
	// IsRest means that the step has no time of its own, and is due at the total's last office minute.
	IsRest bool
}

// officeDay is the minutes that published tables count for a day.
const officeDay = 8 * 60

// IsShare reports whether the limit depends on the total.
func (l Limit) IsShare() bool { return l.Of != 0 || l.IsRest }

// OfficeMinutes returns the limit as published tables add it up: any day has eight office hours, and a month has
// 30 days. It is 0 for an "until" limit and for the rest of the total. The templates use it, so it must never
// change.
func (l Limit) OfficeMinutes() int64 {
	count := min(l.N, 1<<30) // capped, so that the products fit in 64 bits
	switch l.Unit {
	case calendar.WorkingMinute:
		return count
	case calendar.Minute:
		return count / 3 // 8 of 24 hours
	case calendar.SameDay, calendar.WorkingDay, calendar.Day:
		return max(count, 1) * officeDay
	case calendar.Month:
		return count * 30 * officeDay
	}
	return 0
}

// PublishedMinutes returns the working minutes of a share before it shrinks. A row without a time has those of
// the total.
func (l Limit) PublishedMinutes(total Limit) int64 {
	if l.IsRest {
		return total.OfficeMinutes()
	}
	return l.N
}

// String formats the limit as files write it.
func (l Limit) String() string {
	switch {
	case l.Until != "":
		return "until " + l.Until
	case l.IsRest:
		return l.Text().EN
	case l.Of != 0 && l.N%60 == 0 && l.Of%60 == 0:
		return fmt.Sprintf("%d of %d working hours", l.N/60, l.Of/60)
	case l.Of != 0:
		return fmt.Sprintf("%d of %d working minutes", l.N, l.Of)
	}
	return l.Limit.String()
}

// Text formats the limit for people. A share is shown with its published time, and 36 working hours also as the 4.5
// working days that tables write.
func (l Limit) Text() i18n.Text {
	endsInHalfDay := l.Unit == calendar.WorkingMinute && l.N > officeDay && l.N%officeDay == officeDay/2
	switch {
	case l.Until != "":
		return i18n.T("until %s", l.Until)
	case l.IsRest:
		return i18n.T("rest of the total")
	case l.Of == 0 && endsInHalfDay:
		return i18n.T("%d.5 working days (%d hours)", l.N/officeDay, l.N/60)
	}
	return l.Limit.Text()
}

// normaliseLimit returns the canonical form of a limit that has several.
func normaliseLimit(l Limit) Limit {
	if l.Until != "" {
		return Limit{Until: l.Until}
	}
	if l.Unit == calendar.SameDay {
		l.N = 1
	}
	return l
}

// Allowance is the time allowed for a clock or a visit: the first limit whose guard is true. A
// stated wait has no limits, and gives a Reason instead.
type Allowance struct {
	Limits []GuardedLimit // in the order of the file; the last has no guard
	Reason i18n.Text
}

// GuardedLimit is a limit that applies if its guard is true or nil.
type GuardedLimit struct {
	When       *Guard
	Limit      Limit
	UntilTitle i18n.Text // the title of the field that Limit.Until names
}

// Text describes the allowance for people: each limit with its condition, or the reason why
// there is none.
func (a Allowance) Text() i18n.Text {
	// A stated wait has no limits, so its reason is the whole text.
	text := a.Reason
	for i, guarded := range a.Limits {
		item := guarded.Limit.Text()
		// Limit.Text knows only the name of an until limit's field, and people know its title.
		if !guarded.UntilTitle.IsZero() {
			item = i18n.T("until “%s”", guarded.UntilTitle)
		}

		switch {
		case guarded.When != nil:
			item = i18n.T("%s if %s", item, guarded.When.Text())
		case i > 0: // the default after guarded limits; a single limit needs no such word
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

// reads reports whether one of the limits is chosen by a field, or lasts until its value.
func (a Allowance) reads(field string) bool {
	readsField := func(l GuardedLimit) bool { return l.When.Reads(field) || l.Limit.Until == field }
	return slices.ContainsFunc(a.Limits, readsField)
}

// Warning is given at Percent of an allowance, or Limit before its due time, or Limit after it if
// After is set.
type Warning struct {
	Percent int // 1 to 100, or 0 if Limit applies
	Limit   calendar.Limit
	After   bool
}

// sortedWarnings returns a sorted copy without repeats: warnings before due, then those after,
// then percentages.
func sortedWarnings(warnings []Warning) []Warning {
	afterDue := func(w Warning) int {
		if w.After {
			return 1
		}
		return 0
	}

	sorted := slices.Clone(warnings)
	slices.SortFunc(sorted, func(a, b Warning) int {
		return cmp.Or(
			cmp.Compare(a.Percent, b.Percent), // 0 for a warning with a limit
			cmp.Compare(afterDue(a), afterDue(b)),
			cmp.Compare(a.Limit.Unit, b.Limit.Unit),
			cmp.Compare(a.Limit.N, b.Limit.N),
		)
	})
	return slices.Compact(sorted)
}

// TriggerKind is the kind of event that an automatic move waits for.
type TriggerKind uint8

// The kinds of trigger.
const (
	TriggerLimit       TriggerKind = iota // a limit counted from entry
	TriggerExpiry                         // the expiry of the visit's limit
	TriggerExpiryOf                       // the expiry of a clock's current run
	TriggerAllChildren                    // the end of the last open child
	TriggerAnyChild                       // the end of any child
	TriggerSupplied                       // the arrival of the last requested document
)

// Trigger is the value of after: the event that an automatic move waits for.
type Trigger struct {
	Kind  TriggerKind
	Limit Limit  // for TriggerLimit
	Clock string // for TriggerExpiryOf
}

// Text describes the trigger for people.
func (t *Trigger) Text() i18n.Text {
	switch t.Kind {
	case TriggerExpiry:
		return i18n.T("on expiry")
	case TriggerExpiryOf:
		return i18n.T("on expiry of %s", t.Clock)
	case TriggerAllChildren:
		return i18n.T("when all child cases have ended")
	case TriggerAnyChild:
		return i18n.T("when any child case has ended")
	case TriggerSupplied:
		return i18n.T("when all requested documents have been supplied")
	}

	if t.Limit.Until != "" {
		return i18n.T("when %s has passed", t.Limit.Until)
	}
	return i18n.T("after %s", t.Limit.Text())
}

// Extension is the most that a move may add to a clock or to VisitClock.
type Extension struct {
	Clock string
	Limit Limit
}

// Suspension lasts at most Limit or, if Reason is set, until that reason no longer applies.
type Suspension struct {
	Limit  Limit // zero if Reason is set
	Reason i18n.Text
}
