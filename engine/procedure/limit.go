package procedure

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Limit is an allowance of time: a count of the calendar's, or, when Until
// names a field of type date or instant, until that.
type Limit struct {
	calendar.Limit
	Until string
}

// String writes the limit as files do.
func (l Limit) String() string {
	if l.Until != "" {
		return "until " + l.Until
	}
	return l.Limit.String()
}

// Text writes the limit for people.
func (l Limit) Text() i18n.Text {
	if l.Until != "" {
		return i18n.Text{VI: "đến " + l.Until, EN: "until " + l.Until}
	}
	return l.Limit.Text()
}

// normaliseLimit gives the one form of a limit that may be said in two.
func normaliseLimit(l Limit) Limit {
	if l.Until != "" {
		return Limit{Until: l.Until}
	}
	if l.Unit == calendar.SameDay {
		l.N = 1
	}
	return l
}

// Allowance is the time a clock or a visit has: the first limit whose guard is
// true, or words why there is none.
type Allowance struct {
	Limits []GuardedLimit // in the order of the file; the last has no guard
	Reason i18n.Text
}

// GuardedLimit is a limit that holds when its guard, if any, is true.
type GuardedLimit struct {
	When       *Guard
	Limit      Limit
	UntilTitle i18n.Text // what people call the date that Limit.Until names
}

// Text writes the allowance for people: every limit with its condition, or the
// words why there is none.
func (a Allowance) Text() i18n.Text {
	t := a.Reason
	for i, l := range a.Limits {
		one := l.Limit.Text()
		if !l.UntilTitle.IsZero() {
			one = i18n.Textf("đến “%s”", "until “%s”", l.UntilTitle)
		}
		switch {
		case l.When != nil:
			one = i18n.Textf("%s nếu %s", "%s if %s", one, l.When.Text())
		case i > 0:
			one = i18n.Textf("trường hợp khác: %s", "in other cases: %s", one)
		}
		if i > 0 {
			one = i18n.Textf("%s; %s", "%s; %s", t, one)
		}
		t = one
	}
	return t
}

// Warning falls at Percent of an allowance, or Limit before its due instant,
// or Limit after it when After is set.
type Warning struct {
	Percent int // 1 to 99; 0 when Limit counts
	Limit   calendar.Limit
	After   bool
}

// sortedWarnings puts what is before due first, then what is after, then shares.
func sortedWarnings(warnings []Warning) []Warning {
	out := slices.Clone(warnings)
	slices.SortFunc(out, func(a, b Warning) int {
		after := func(w Warning) int {
			if w.After {
				return 1
			}
			return 0
		}
		return cmp.Or(cmp.Compare(a.Percent, b.Percent), cmp.Compare(after(a), after(b)),
			cmp.Compare(a.Limit.Unit, b.Limit.Unit), cmp.Compare(a.Limit.N, b.Limit.N))
	})
	return slices.Compact(out)
}

// TriggerKind says what an automatic move waits for.
type TriggerKind uint8

// What automatic moves wait for.
const (
	TriggerLimit       TriggerKind = iota // a limit counted from entry
	TriggerExpiry                         // the expiry of the visit's limit
	TriggerExpiryOf                       // the expiry of a clock's current run
	TriggerAllChildren                    // no child of the case being open
	TriggerAnyChild                       // the end of any child
	TriggerSupplied                       // the last of the papers asked for
)

// Trigger is the value of after.
type Trigger struct {
	Kind  TriggerKind
	Limit Limit  // of TriggerLimit
	Clock string // of TriggerExpiryOf
}

// Text writes for people what an automatic move waits for.
func (t *Trigger) Text() i18n.Text {
	switch t.Kind {
	case TriggerExpiry:
		return i18n.Text{VI: "khi hết hạn", EN: "on expiry"}
	case TriggerExpiryOf:
		return i18n.Text{VI: "khi hết hạn " + t.Clock, EN: "on expiry of " + t.Clock}
	case TriggerAllChildren:
		return i18n.Text{VI: "khi mọi hồ sơ con đã xong", EN: "when all children have ended"}
	case TriggerAnyChild:
		return i18n.Text{VI: "khi một hồ sơ con đã xong", EN: "when any child has ended"}
	case TriggerSupplied:
		return i18n.Text{VI: "khi đã đủ giấy tờ được yêu cầu", EN: "when the papers asked for are there"}
	}
	if f := t.Limit.Until; f != "" {
		return i18n.Text{VI: "khi đã qua " + f, EN: "when " + f + " has passed"}
	}
	l := t.Limit.Text()
	return i18n.Text{VI: "sau " + l.VI, EN: "after " + l.EN}
}

// Extension is the most that a move may add to a clock, or to VisitClock.
type Extension struct {
	Clock string
	Limit Limit
}

// Suspension lasts at most Limit, or until the reason in Words has gone.
type Suspension struct {
	Limit  Limit // zero when Words count
	Reason i18n.Text
}
