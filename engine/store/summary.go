package store

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
)

// Summary holds the facts about one case that lists and reports need, so that they do not have to read its journal.
// Unit and Officer say who holds the case. Unit, Officer, Due and Late are zero once the case has ended.
type Summary struct {
	Case uuid.UUID
	// Seq is the sequence number of the last entry that the summary reflects.
	Seq int64
	// Edition is the version of the code and the calendar from which the summary was computed. It increases when either
	// changes, and the engine then recomputes the older summaries.
	Edition int64
	// RefreshAt is when the summary must be recomputed even without a new entry, because the passing of time may change
	// it. Zero means never.
	RefreshAt time.Time
	Procedure string
	State     string
	Outcome   string // "" while the case is open; see also [Uncounted]
	Unit      string
	Officer   string
	// Month is the month of Resolved in local time, such as "2026-03". It is "" if Resolved is zero.
	Month string
	// Opened and Changed are the times of the first and the last entry.
	Opened, Changed time.Time
	// Received is when the application was received, for use in reports. It can be before Opened, for example if the
	// application was entered into the system late.
	Received time.Time
	// Due is the earliest due date of the running timers. Late is the time after which an office is late, either in the
	// current step or with the case as a whole. Each is zero if there is no such time.
	Due, Late time.Time
	// Resolved is when the offices finished their work on an application that had a time limit. It is zero for any
	// other case. ResolvedLate reports whether Resolved was after the due date that then applied.
	Resolved     time.Time
	ResolvedLate bool
	// Found lists the problems detected in the case, such as offices passing it back and forth. Each problem is given
	// as the id of the rule that detected it. The ids are sorted, distinct and separated by spaces.
	//
	// Found may also begin with [ConfidentialMark], [ChildMark], [TaskMark] or [ElsewhereMark], and it ends with "*" if
	// the case is overdue. Reports group cases by Found, so these marks let them count such cases separately.
	Found string
	// AwaitsAnswerFrom lists who has yet to respond to a problem detected in the case. The elements are separated by
	// spaces, and have these forms:
	//
	//   - "alice": an officer
	//   - "alice?": an officer whom a supervisor has asked for an explanation
	//   - "desk/": a unit
	//   - "desk!": a unit, one of whose members has given an explanation that awaits review
	//   - "?", only at the start: a supervisor has yet to confirm a correction of the case
	AwaitsAnswerFrom string
	// WorklistRow holds further data for lists: how to count and sort an open case in an officer's pending work or, for
	// a confidential case, only who may read it, separated by spaces. For other cases it also says when fees were paid,
	// and whether the applicant can be contacted, which is all that it holds once the case has ended.
	WorklistRow string

	// Figures are the statistics that the case adds to the [Totals] of one reporting period. CountsIn names that period
	// by its first day. Both fields are "" if the case adds nothing, as when it is confidential.
	//
	// A period is a week, split in two if a new month begins in it. For example, the week of Monday 30 March 2026 has
	// the periods "2026-03-30" and "2026-04-01".
	Figures  Figures
	CountsIn string
	// CountedAt is when Figures were computed. It is set only if they can change as time passes, as the delay of an
	// open case does.
	CountedAt time.Time
}

// SummaryQuery selects the case summaries of one district. A summary must pass every filter, and a filter with the zero
// value passes all summaries.
type SummaryQuery struct {
	District  string
	Procedure string
	State     string
	Outcome   string
	Unit      string
	Officer   string
	Status    Status
	// Late selects the cases in which an office became late before this time; see Summary.Late.
	Late time.Time
	// Due, Opened, Changed and Received select rows whose field of that name is within the range.
	Due, Opened, Changed, Received TimeRange
	// Search selects cases by their number or by personal data, such as the applicant's name.
	Search SearchTerms
	// Reader selects the confidential cases whose WorklistRow names this officer, or names nobody. It cannot be
	// combined with Search.
	Reader string
	// Order sorts the rows, and Descending reverses that order.
	Order      Order
	Descending bool
	// After is the key of the last row of the previous page, or nil.
	After *PageKey
	// Limit is the page size, at least 1.
	Limit int
}

// SearchTerms describes a search for cases. A case is selected if it matches NumberEnd or one of the Prefixes. The zero
// value selects all cases.
type SearchTerms struct {
	// NumberEnd is the end of a case number, as for [Cases.CasesByNumberEnd].
	NumberEnd Number
	// Prefixes are compared with the start of the case's searchable personal values, such as the applicant's name; see
	// [PrivateValues.Search]. An empty prefix is ignored.
	Prefixes [2]string
}

// Matches reports whether a stored personal value satisfies the search. The value must be searchable (its name begins
// with [SearchPrefix]), and its content must begin with a non-empty element of s.Prefixes.
func (s *SearchTerms) Matches(value PrivateValue) bool {
	if !strings.HasPrefix(value.Name, SearchPrefix) {
		return false
	}
	return slices.ContainsFunc(s.Prefixes[:], func(prefix string) bool {
		return prefix != "" && strings.HasPrefix(string(value.Value), prefix)
	})
}

// TimeRange is the half-open interval From <= t < Until. A zero bound leaves that end unlimited.
type TimeRange struct{ From, Until time.Time }

// Contains reports whether t is within the range. A zero t means "not set", and is contained only in the zero
// TimeRange, which contains everything.
func (r TimeRange) Contains(t time.Time) bool {
	if r == (TimeRange{}) {
		return true
	}
	if t.IsZero() || t.Before(r.From) {
		return false
	}
	return r.Until.IsZero() || t.Before(r.Until)
}

// Order selects the timestamp by which summaries are sorted. The zero time sorts last, and ties are broken by case id.
type Order uint8

const (
	// ByOpening sorts by Summary.Opened.
	ByOpening Order = iota
	// ByDue sorts by Summary.Due.
	ByDue
	// ByChange sorts by Summary.Changed.
	ByChange
)

// PageKey returns the summary's sort key for the given order. Pass it as SummaryQuery.After to get the summaries that
// follow.
func (s *Summary) PageKey(order Order) PageKey {
	times := [...]time.Time{ByOpening: s.Opened, ByDue: s.Due, ByChange: s.Changed}
	return PageKey{At: times[order], Case: s.Case}
}

// Compare returns -1, 0 or +1 as k sorts before, with or after other. Keys are sorted by time, with the zero time last,
// and then by case id.
func (k PageKey) Compare(other PageKey) int {
	if k.At.IsZero() != other.At.IsZero() {
		return other.At.Compare(k.At) // reversed, so that the zero time sorts last
	}
	return cmp.Or(k.At.Compare(other.At), bytes.Compare(k.Case[:], other.Case[:]))
}

// Grouping selects the fields of [Summary] by which [Summaries.Count] groups cases, like GROUP BY in SQL. Cases are
// always grouped by outcome as well.
type Grouping struct{ Procedure, Month, Unit, Found bool }

// StoredGroupings lists the ways of grouping cases for which the SQL stores keep precomputed counts. The first grouping
// is by the problems found in a case (Summary.Found), and the second is by procedure. Both are coarse, so that a report
// on many districts reads few rows. The third is the most detailed, and its counts can be added up to give any other
// grouping.
//
// The database identifies each grouping by its index in this array.
var StoredGroupings = [3]Grouping{
	{Found: true},
	{Procedure: true},
	{Procedure: true, Month: true, Unit: true, Found: true},
}

// StoredIndex returns the index of this grouping in [StoredGroupings], which lists the groupings that have precomputed
// counts. If the grouping is not listed, it returns the index of the last and most detailed one, from which the counts
// can be derived.
func (by Grouping) StoredIndex() int {
	if i := slices.Index(StoredGroupings[:], by); i >= 0 {
		return i
	}
	return len(StoredGroupings) - 1
}

// Reduce returns a copy of g in which the fields that the grouping does not select are cleared. Cases are counted
// together if their reduced groups are equal. Outcome is always kept.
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

// Group returns the summary's values for all the fields by which cases can be grouped. Use [Grouping.Reduce] to group
// by fewer fields.
func (s *Summary) Group() Group {
	return Group{Procedure: s.Procedure, Month: s.Month, Unit: s.Unit, Outcome: s.Outcome, Found: s.Found}
}

// Count returns what this one case adds to the counts of its group. It leaves Late and LateSince zero, because they
// depend on the time of the query.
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

// Group identifies a set of cases that [Summaries.Count] counts together, like the key of a GROUP BY in SQL. Each field
// holds the value that the cases share in the [Summary] field of the same name. Month is when the cases were resolved,
// and Found lists the problems detected in them.
//
// Cases are always grouped by Outcome. Each other field is "" unless the [Grouping] selects it.
type Group struct {
	Procedure, Month, Unit string
	Outcome                string
	Found                  string
}

// ConfidentialMark is the prefix of Summary.Found in a confidential case. When a store counts cases grouped by that
// field, confidential cases form separate groups, which reports can leave out.
const ConfidentialMark = "!"

// IsConfidential reports whether the group consists of confidential cases. The result is meaningful only if the cases
// were grouped with Grouping.Found set.
func (g Group) IsConfidential() bool { return strings.HasPrefix(g.Found, ConfidentialMark) }

// ChildMark marks the summary of a child case, such as a request to another office, so that reports can count such
// cases separately. It is stored at the start of the Summary.Found field. A confidential child case has
// [ConfidentialMark] instead.
const ChildMark = "+"

// IsChild reports whether the group consists of child cases, such as requests to other offices. The result is
// meaningful only if the cases were grouped with Grouping.Found set.
func (g Group) IsChild() bool { return strings.HasPrefix(g.Found, ChildMark) }

// TaskMark is the prefix of Summary.Found in an internal task. A confidential task has [ConfidentialMark] instead.
const TaskMark = "%"

// IsTask reports whether the group consists of internal tasks. The result is meaningful only if the cases were grouped
// with Grouping.Found set.
func (g Group) IsTask() bool { return strings.HasPrefix(g.Found, TaskMark) }

// ElsewhereMark is the prefix of Summary.Found in a case that must not be counted as an application. An application
// that is transferred between districts has a case in each district, and only one of those cases counts.
const ElsewhereMark = "="

// IsApplication reports whether statistics should count the group's cases as applications from the public. It is false
// for:
//
//   - child cases, such as requests to other offices
//   - internal tasks
//   - cases of a transferred application that is counted in another district
//
// The cases must have been grouped with Grouping.Found set, because g.Found carries these distinctions. Call
// [Group.IsShared] first, to exclude confidential cases and others that statistics leave out.
func (g Group) IsApplication() bool {
	return !g.IsChild() && !g.IsTask() && !strings.HasPrefix(g.Found, ElsewhereMark)
}

// Uncounted is the Summary.Outcome of a voided case that appears in lists but is excluded from statistics.
const Uncounted = "uncounted"

// IsShared reports whether the group's cases are included in ordinary statistics. It is false for confidential cases,
// and for voided cases with the outcome [Uncounted].
func (g Group) IsShared() bool { return !g.IsConfidential() && g.Outcome != Uncounted }

// Count holds the numbers that [Summaries.Count] returns for one group of a district's cases. Cases is the size of the
// group. Late counts the open cases in which an office has missed a time limit. Resolved counts the cases in which the
// offices have finished their work, and ResolvedLate counts those that were finished after their due date.
type Count struct {
	Group
	Cases, Late  int64
	Resolved     int64 `db:"settled"`
	ResolvedLate int64 `db:"settledlate"`
	// LateSince is the earliest time at which one of the late cases became late. It is zero if Late is 0.
	LateSince time.Time
}
