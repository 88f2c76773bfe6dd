package finding

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding/indicator"
	"github.com/motcua/motcua/engine/history"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
)

// Finding is one statement about a case. It is a plain value: what it says can
// be checked with the journal, the framework and the calendar alone.
type Finding struct {
	// Indicator is the id of the indicator, Framework the version that has it.
	Indicator string `json:"indicator"`
	Framework string `json:"framework"`
	// Seq is the entry that proves it, the last of Cites; At is when it became true:
	// that entry's instant, or the later one at which only time had to pass.
	Seq   int64     `json:"seq"`
	At    time.Time `json:"at"`
	Cites []int64   `json:"cites"` // entries, ascending
	// Since is when it was said first: what goes on is said again. Else it is At.
	Since time.Time `json:"since"`
	// From and To bound the time it speaks of; Lost is the working time in it.
	From time.Time     `json:"from"`
	To   time.Time     `json:"to"`
	Lost time.Duration `json:"lost"`
	// Count is how often it happened, where the indicator counts; else 0.
	Count int `json:"count,omitempty"`
	// Designed: the procedure designs it in, and it was asked for all the same.
	Designed bool `json:"designed,omitempty"`
	// Timer is the clock concerned, procedure.VisitClock for a visit's limit.
	Timer string `json:"timer,omitempty"`
	// Parties are who had a part in it; the first is answerable, if anybody is.
	Parties []Party `json:"parties"`
	// Parameters are those of the indicator.
	Parameters []indicator.Parameter `json:"parameters"`
}

// Party is a unit, or one of its officers, in its part of a finding.
type Party struct {
	Part    Part   `json:"part"`
	Unit    string `json:"unit"`
	Officer string `json:"officer,omitempty"`
}

// Part is the part somebody had in a finding.
type Part string

// The parts.
const (
	// Held: had the case all the time the finding speaks of.
	Held Part = "held"
	// Sent: handed it over.
	Sent Part = "sent"
	// Returned: gave it back to who had sent it.
	Returned Part = "returned"
	// Received: has it since; nothing is said against them.
	Received Part = "received"
	// Routed: the hub through which it went, as the procedure wants.
	Routed Part = "routed"
	// Broke: ended it, which is praise.
	Broke Part = "broke"
)

// Register is what findings need of a district's register, whose state is one.
type Register interface {
	history.Register
	// Framework returns the indicators in force at a register position, nil for
	// none.
	Framework(position int64) *Framework
}

// Of finds all that the journal of one case proves until an instant, in the order
// in which it became true. The indicators are those in force at the last entry
// until then. The error is that of history.Of.
func Of(r Register, m *procedure.Machine, entries []casefile.Entry, until time.Time) ([]Finding, error) {
	h, err := history.Of(r, m, entries, until)
	if err != nil {
		return nil, err
	}
	return Find(r, h, false), nil
}

// Find says what a history proves that was settled until an instant. designed has
// rounds counted that the procedure designs in, too: what is found only so is
// marked, all else is found as without it.
func Find(r Register, h *history.History, designed bool) []Finding {
	if len(h.Entries) == 0 {
		return nil
	}
	last := len(h.Entries) - 1
	for last > 0 && h.Entries[last].Kind.IsAnnotation() { // else an answer might change the question
		last--
	}
	f := r.Framework(h.Entries[last].Register)
	if f == nil {
		return nil
	}
	s := search{History: h, designed: designed, framework: f}
	for i := range f.cases {
		s.indicator, s.first = f.cases[i].indicator, len(s.found)
		f.cases[i].detector.find(&s)
	}
	slices.SortStableFunc(s.found, func(a, b Finding) int { return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Seq, b.Seq)) })
	return s.found
}

// ForeignSystem stands in for the register of a system whose cases are only observed,
// through its lists or its log. Units and people are called as it calls them. It is
// a [Register] and [Names].
type ForeignSystem struct {
	Hours      *calendar.Calendar
	Indicators *Framework // that observations can show
}

// Calendar implements [Register].
func (o ForeignSystem) Calendar(string) *calendar.Calendar { return o.Hours }

// CalendarAt implements [Register].
func (o ForeignSystem) CalendarAt(time.Time) *calendar.Calendar { return o.Hours }

// Organisation implements [Register]: nobody knows it.
func (o ForeignSystem) Organisation() *organisation.Timeline { return nil }

// Framework implements [Register].
func (o ForeignSystem) Framework(int64) *Framework { return o.Indicators }

// Timer implements [Names].
func (o ForeignSystem) Timer(string) i18n.Text { return i18n.Text{} }

// Local implements [Names].
func (o ForeignSystem) Local(t time.Time) time.Time { return o.Hours.Local(t) }

// Party implements [Names].
func (o ForeignSystem) Party(p Party) i18n.Text {
	if p.Officer == "" {
		return untranslated(p.Unit)
	}
	return untranslated(strings.Trim(p.Officer+", "+p.Unit, ", "))
}
