package store

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
)

// District is one log: a tenant that owns cases and a register.
type District struct {
	Name string
	// Log is the position of the last entry, Register that of the last record.
	Log      int64
	Register int64
	// Last is the latest instant of any entry or record.
	Last time.Time
}

// Query chooses cases of one district. Empty fields choose all.
type Query struct {
	District string
	Unit     string
	Officer  string
	// Status leaves out ended or open cases.
	Status Status
	// After is the last case id of the page before; uuid.Nil begins.
	After uuid.UUID
	// Limit is the most rows returned, at least 1.
	Limit int
}

// Summary is what lists and reports ask of a case. One that has ended is with nobody, and
// no date runs in it: Unit, Officer, Due and Late are zero.
type Summary struct {
	Case uuid.UUID
	// Seq is that of the last entry it speaks of.
	Seq int64
	// Edition is that of the functions that made it: a later one makes it anew.
	Edition int64
	// RefreshAt is when it is to be made again, since time alone may change what is
	// found; zero for never.
	RefreshAt time.Time
	Procedure string
	State     string
	Outcome   string // "" while open
	Unit      string
	Officer   string
	// Month is that of the opening, local: "2026-03".
	Month string
	// Opened is when the case was opened, Changed the instant of its last entry.
	Opened, Changed time.Time
	// Due is the earliest date that runs, Late the instant after which an office is
	// late in an open case; zero for none.
	Due, Late time.Time
	// Settled is when a case that people brought was settled under a time limit, or zero.
	// SettledLate: that was after the due in force.
	Settled     time.Time
	SettledLate bool
	// Found are the ids of the indicators that found something, each once, sorted,
	// with blanks between them.
	Found string
	// AwaitsAnswerFrom are those who are still to say what happened to something that was found, with
	// blanks between them: units, with "/" behind, and officers.
	AwaitsAnswerFrom string
}

// SummaryQuery chooses summaries of one district. Empty fields choose all.
type SummaryQuery struct {
	District  string
	Procedure string
	State     string
	Outcome   string
	Unit      string
	Officer   string
	// Status leaves out ended or open cases.
	Status Status
	// Late chooses those whose instant of that name is there and lies before this one.
	Late time.Time
	// Due, Opened and Changed choose those whose instant of that name lies there.
	Due, Opened, Changed Span
	// Search chooses those that are found by it.
	Search SearchTerms
	// Order is that of the rows, Latest the other way round.
	Order      Order
	Descending bool
	// After is the last row of the page before; nil begins.
	After *PageKey
	// Limit is the most rows returned, at least 1.
	Limit int
}

// SearchTerms is what cases are found by. A case is found by any of it; by the zero value all
// cases are.
type SearchTerms struct {
	// NumberEnd is the end of a counted number, as Cases.Ending takes it.
	NumberEnd Number
	// Prefixes are what a value begins with, as Privates.Search takes it.
	Prefixes [2]string
}

// Matches reports whether a value beside its journal leads to a case.
func (s *SearchTerms) Matches(p PrivateValue) bool {
	return strings.HasPrefix(p.Name, SearchPrefix) && slices.ContainsFunc(s.Prefixes[:], func(text string) bool {
		return text != "" && strings.HasPrefix(string(p.Value), text)
	})
}

// Span is a stretch of time: From is part of it, Until is not. A zero one is no bound.
type Span struct{ From, Until time.Time }

// Contains reports whether an instant lies in the span. The zero time, which is none, lies
// only in a span without bounds.
func (s Span) Contains(t time.Time) bool {
	return s == (Span{}) || !t.IsZero() && !t.Before(s.From) && (s.Until.IsZero() || t.Before(s.Until))
}

// Order is an order of cases: by one of their instants, none last, then by id.
type Order uint8

const (
	// ByOpening is the order in which cases were opened.
	ByOpening Order = iota
	// ByDue is the order of the earliest dates that run.
	ByDue
	// ByChange is the order of the last entries.
	ByChange
)

// PageKey returns the place of the summary in an order.
func (s *Summary) PageKey(o Order) PageKey {
	return PageKey{[...]time.Time{ByOpening: s.Opened, ByDue: s.Due, ByChange: s.Changed}[o], s.Case}
}

// Compare orders marks as pages of summaries are: by instant, none last, then by id.
func (m PageKey) Compare(o PageKey) int {
	if m.At.IsZero() != o.At.IsZero() {
		return o.At.Compare(m.At)
	}
	return cmp.Or(m.At.Compare(o.At), bytes.Compare(m.Case[:], o.Case[:]))
}

// Grouping says by what cases are told apart when they are counted.
type Grouping struct{ Procedure, Month, Unit, Found bool }

// StoredGroupings are those whose counts databases keep, each under its index here: those of the
// questions asked about whole cities, and one from which all others are added up.
var StoredGroupings = [3]Grouping{{Found: true}, {Procedure: true}, {Procedure: true, Month: true, Unit: true, Found: true}}

// StoredIndex is the index in Groupings of the counts from which those by this one are added up.
func (by Grouping) StoredIndex() int {
	if i := slices.Index(StoredGroupings[:], by); i >= 0 {
		return i
	}
	return len(StoredGroupings) - 1
}

// Reduce is a group without what it is not grouped by.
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

// Group is that of the case, told by all there is to group by.
func (s *Summary) Group() Group {
	return Group{Procedure: s.Procedure, Month: s.Month, Unit: s.Unit, Outcome: s.Outcome, Found: s.Found}
}

// Count counts the one case, apart from whether it is late now.
func (s *Summary) Count() Count {
	c := Count{Group: s.Group(), Cases: 1}
	if !s.Settled.IsZero() {
		c.Settled = 1
	}
	if s.SettledLate {
		c.SettledLate = 1
	}
	return c
}

// Group is what cases have in common. All but Outcome are "" unless they are counted by.
type Group struct {
	Procedure, Month, Unit string
	Outcome                string
	Found                  string
}

// Count is how many cases of a district are in a group; how many of these are open
// and an office is late in them; and in how many no office owes work any more, some
// of them settled late.
type Count struct {
	Group
	Cases, Late, Settled, SettledLate int64
	// LateSince is when the first of the late ones became late; zero for none.
	LateSince time.Time
}

// Status chooses cases by whether they have ended.
type Status uint8

const (
	// AnyStatus chooses all cases.
	AnyStatus Status = iota
	// Open chooses cases without an outcome.
	Open
	// Ended chooses cases with one.
	Ended
)

// Key names a case.
type Key struct {
	District string
	Case     uuid.UUID
}

// Sweep is one district to be swept, and from where.
type Sweep struct {
	District string
	After    PageKey
}

// PageKey is a place in an order of instants, then case ids; in that of a sweep the
// instant is the sweep bound.
type PageKey struct {
	At   time.Time
	Case uuid.UUID
}

// RegisterRecord is one record of a district's register. Bytes are what was
// hashed, exactly.
type RegisterRecord struct {
	Position int64
	At       time.Time
	Kind     string
	Bytes    []byte
	Hash     [32]byte
}

// Note is something beside the register of a district. Kind and name tell it from
// the others there.
type Note struct {
	District string
	Kind     string
	Name     string
	Value    []byte
}

// Copy is what a copy of a store says of itself.
type Copy struct {
	// At is the instant as of which it was made; zero if the store is no copy.
	At time.Time
	// ForAudit: personal values, papers and secrets were left out. Nobody can go on
	// from such a copy.
	ForAudit bool
	// Virtual: what was copied has a virtual clock, and so has who goes on from here.
	Virtual bool
}

// Definition is the file of one procedure version.
type Definition struct {
	Procedure string
	Version   string
	// Identity and Wording are 64 hex digits each.
	Identity string
	Wording  string
	// Source is the file as it was read.
	Source []byte
}

// Contradicts reports whether another definition is of the same procedure and version
// with another identity.
func (d Definition) Contradicts(o Definition) bool {
	return d.Procedure == o.Procedure && d.Version == o.Version && d.Identity != o.Identity
}
