package store

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
)

// Summary holds the facts about a case that lists and reports need. Unit, Officer, Due and Late are
// zero once the case has ended.
type Summary struct {
	Case uuid.UUID
	// Seq is the seq of the last entry summarised.
	Seq int64
	// Edition is the edition of the code that computed the row. A later edition recomputes it.
	Edition int64
	// RefreshAt is the first time at which the passing of time alone may change the row, so that it
	// must be recomputed then. It is zero for never.
	RefreshAt time.Time
	Procedure string
	State     string
	Outcome   string // "" while open; see also [Uncounted]
	Unit      string
	Officer   string
	// Month is the local month of Settled, such as "2026-03". It is "" if Settled is zero.
	Month string
	// Opened and Changed are the times of the first and the last entry.
	Opened, Changed time.Time
	// Received is the receipt from which the case counts. It is before Opened if the case was entered late, or
	// replaces a voided one.
	Received time.Time
	// Due is the earliest running due date. Late is the time after which an office is late. Each is
	// zero if there is none.
	Due, Late time.Time
	// Resolved is when a case filed by an applicant was settled under a time limit, or zero. ResolvedLate reports
	// whether that was after the due date in force.
	Resolved     time.Time
	ResolvedLate bool
	// Found lists the ids of the indicators that have findings: sorted, distinct and separated by spaces. They follow
	// [ConfidentialMark] in a confidential case, or else any [ChildMark] or [ElsewhereMark]. A final "*" marks an
	// overdue case.
	Found string
	// AwaitsAnswerFrom lists the officers and units that owe an answer to a finding, separated by
	// spaces. A unit is followed by "/", and an officer whom a leader has asked by "?".
	AwaitsAnswerFrom string
	// WorklistRow is what else a work list needs to count and sort the case, in a form that a store does not interpret. It
	// is "" in a case that has ended or is confidential.
	WorklistRow string

	// Figures are what the case adds to the [Totals] of CountsIn. That is the part of a local month that lies in one
	// week, named by its first day: "2026-03-09". Both are "" in a case that is confidential or [Uncounted].
	Figures  Figures
	CountsIn string
	// CountedAt is the instant as of which the figures of an open case were counted. It is zero while time cannot
	// change them: until the case is late or has its result, and once it has ended.
	CountedAt time.Time
}

// SummaryQuery selects summaries of one district. An empty filter matches all.
type SummaryQuery struct {
	District  string
	Procedure string
	State     string
	Outcome   string
	Unit      string
	Officer   string
	Status    Status
	// Late selects rows whose Late is set and before this time.
	Late time.Time
	// Due, Opened, Changed and Received select rows whose field of that name is within the range.
	Due, Opened, Changed, Received TimeRange
	// Search selects the cases that match the terms.
	Search SearchTerms
	// Order sorts the rows, and Descending reverses that order.
	Order      Order
	Descending bool
	// After is the key of the last row of the previous page, or nil.
	After *PageKey
	// Limit is the page size, at least 1.
	Limit int
}

// SearchTerms selects the cases that match any of its fields. The zero value selects all cases.
type SearchTerms struct {
	// NumberEnd is the end of a case number, as for [Cases.CasesByNumberEnd].
	NumberEnd Number
	// Prefixes are beginnings of search values, as for [PrivateValues.Search].
	Prefixes [2]string
}

// Matches reports whether value is a search value that begins with one of the prefixes.
func (s *SearchTerms) Matches(value PrivateValue) bool {
	if !strings.HasPrefix(value.Name, SearchPrefix) {
		return false
	}
	return slices.ContainsFunc(s.Prefixes[:], func(prefix string) bool {
		return prefix != "" && strings.HasPrefix(string(value.Value), prefix)
	})
}

// TimeRange is the time from From, inclusive, to Until, exclusive. A zero bound is open.
type TimeRange struct{ From, Until time.Time }

// Contains reports whether t is within the range. Only the zero TimeRange contains the zero time.
func (r TimeRange) Contains(t time.Time) bool {
	if r == (TimeRange{}) {
		return true
	}
	if t.IsZero() || t.Before(r.From) {
		return false
	}
	return r.Until.IsZero() || t.Before(r.Until)
}

// Order sorts cases by one of their timestamps, with the zero time last, and then by id.
type Order uint8

const (
	// ByOpening sorts by Summary.Opened.
	ByOpening Order = iota
	// ByDue sorts by Summary.Due.
	ByDue
	// ByChange sorts by Summary.Changed.
	ByChange
)

// PageKey returns the summary's key in an order.
func (s *Summary) PageKey(order Order) PageKey {
	times := [...]time.Time{ByOpening: s.Opened, ByDue: s.Due, ByChange: s.Changed}
	return PageKey{At: times[order], Case: s.Case}
}

// Compare orders keys by time, with the zero time last, and then by id.
func (k PageKey) Compare(other PageKey) int {
	if k.At.IsZero() != other.At.IsZero() {
		return other.At.Compare(k.At) // reversed, because the zero time is the earliest
	}
	return cmp.Or(k.At.Compare(other.At), bytes.Compare(k.Case[:], other.Case[:]))
}

// Grouping selects the fields by which cases are counted.
type Grouping struct{ Procedure, Month, Unit, Found bool }

// StoredGroupings are the groupings whose counts the SQL stores maintain, each under its index
// here. The first two serve reports on whole cities; every other grouping is summed from the last.
var StoredGroupings = [3]Grouping{
	{Found: true},
	{Procedure: true},
	{Procedure: true, Month: true, Unit: true, Found: true},
}

// StoredIndex returns the index of the stored grouping from which this one is summed.
func (by Grouping) StoredIndex() int {
	if i := slices.Index(StoredGroupings[:], by); i >= 0 {
		return i
	}
	return len(StoredGroupings) - 1
}

// Reduce returns g without the fields that this grouping ignores.
func (by Grouping) Reduce(g Group) Group {
	if !by.Procedure {
		g.Procedure = ""
	}
	if !by.Month {
		g.Month = ""
	}
	if !by.Unit {
		g.Unit = ""
	}
	if !by.Found {
		g.Found = ""
	}
	return g
}

// Group returns the summary's group in the finest grouping.
func (s *Summary) Group() Group {
	return Group{Procedure: s.Procedure, Month: s.Month, Unit: s.Unit, Outcome: s.Outcome, Found: s.Found}
}

// Count returns the summary's contribution to its group, without Late and LateSince.
func (s *Summary) Count() Count {
	c := Count{Group: s.Group(), Cases: 1}
	if !s.Resolved.IsZero() {
		c.Resolved = 1
	}
	if s.ResolvedLate {
		c.ResolvedLate = 1
	}
	return c
}

// Group holds the values that counted cases share. Outcome is always set; the other fields only if
// the grouping selects them.
type Group struct {
	Procedure, Month, Unit string
	Outcome                string
	Found                  string
}

// ConfidentialMark begins Summary.Found in a confidential case, so that its counts stay apart from the others.
const ConfidentialMark = "!"

// IsConfidential reports whether the group is of confidential cases. Only a grouping by Found can tell.
func (g Group) IsConfidential() bool { return strings.HasPrefix(g.Found, ConfidentialMark) }

// ChildMark begins Summary.Found in a child case that is not confidential.
const ChildMark = "+"

// IsChild reports whether the group is of child cases. Only a grouping by Found can tell.
func (g Group) IsChild() bool { return strings.HasPrefix(g.Found, ChildMark) }

// ElsewhereMark begins Summary.Found in a case whose application counts in another case, because of a transfer.
const ElsewhereMark = "="

// IsApplication reports whether the cases of a shared group count as applications. Only a grouping by Found can tell.
func (g Group) IsApplication() bool {
	return !g.IsChild() && !strings.HasPrefix(g.Found, ElsewhereMark)
}

// Uncounted is the Summary.Outcome of a voided case that is listed, but counts in no figure.
const Uncounted = "uncounted"

// IsShared reports whether the group counts in shared totals: its cases are neither confidential nor [Uncounted].
func (g Group) IsShared() bool { return !g.IsConfidential() && g.Outcome != Uncounted }

// Count counts a district's cases in one group. Late counts open cases in which an office is late.
// Settled counts cases in which no office owes work any more, and ResolvedLate those among them that
// were settled late.
type Count struct {
	Group
	Cases, Late  int64
	Resolved     int64 `db:"settled"`
	ResolvedLate int64 `db:"settledlate"`
	// LateSince is when the first of the late cases became late, or zero.
	LateSince time.Time
}
