package store

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
)

// Change is what one decision makes of one case: the case after it, and the
// entries that lead there.
type Change struct {
	// Expect is the sequence of the case the decision was made on; 0 opens it.
	Expect int64
	// Since is the instant of the entry at Expect, zero when the case is opened.
	// It is compared, too: in a store that was put back to an older state and
	// went on from there, Expect alone may be right again.
	Since time.Time
	// Register is the last position of the district's register that the decision
	// knew of; 0 for none. No later record may lie before the last entry.
	Register int64
	// Row is the case after: Row.Seq is Expect + len(Entries).
	Row Row
	// Entries have seq Expect+1, Expect+2, … There is at least one, and at most
	// one bears a command id.
	Entries []Record
	// Private is kept beside the journal, each under the seq of one of Entries.
	Private []PrivateValue
	// Fence is that of the district's lease for background work; 0 for
	// anybody's change, which no lease stops.
	Fence int64
}

// Command is the command id of the change, uuid.Nil if it has none.
func (c *Change) Command() uuid.UUID {
	for i := range c.Entries {
		if id := c.Entries[i].Command; id != uuid.Nil {
			return id
		}
	}
	return uuid.Nil
}

// Row is a case as the store keeps it. It is a cache of the fold over the
// journal: every field repeats what an audit computes again.
type Row struct {
	District string
	Case     uuid.UUID
	// Seq is that of the last entry, At its instant.
	Seq int64
	At  time.Time
	// Outcome is "" while the case is open.
	Outcome string
	// Unit and Officer are the holder; "" once ended, Officer also while
	// unclaimed.
	Unit    string
	Officer string
	// Follows is the case of the same district that this one follows, or
	// uuid.Nil.
	Follows uuid.UUID
	// Number is what people call the case. An opening names the series in which the
	// store counts it, or the whole number of a part; afterwards it stands.
	Number Number
	// Wake is the next instant at which something falls due by itself; zero
	// when nothing does.
	Wake time.Time
	// Doc is the encoded case.
	Doc []byte
}

// Record is one entry of a journal as the store keeps it. Bytes are what was
// hashed, exactly; Seq and Command repeat what stands in them.
type Record struct {
	// Case and Position are filled by the store when it reads; in a Change
	// they stay zero.
	Case     uuid.UUID
	Position int64

	Seq   int64
	Bytes []byte
	Hash  [32]byte
	// Command is the id of the command that made the entry, uuid.Nil for an
	// entry the engine settled.
	Command uuid.UUID
}

// PrivateValue is a salt, with the personal value it hides or without one, kept
// beside the entry that bears the commitment.
type PrivateValue struct {
	Seq int64
	// Name tells the values of one entry apart.
	Name  string
	Salt  []byte
	Value []byte
}

// SearchPrefix begins the names of those Privates by whose values people look for cases:
// behind it stand a mark and the name of the value that they are made of, with which
// they are erased.
const SearchPrefix = "@find"

// HandleName is the name of a Private by whose value cases are found.
const HandleName = "@handle"

// OutcomeKind says how a change ended.
type OutcomeKind uint8

const (
	// Won: the change is durable.
	Won OutcomeKind = iota + 1
	// Replayed: a change under the same command id won before. Compare
	// digests: the same id with other content is no replay but a fault.
	Replayed
	// Conflict: the case does not stand at Expect and Since, or a register record
	// that was not known lies before its last entry. Load, decide again.
	Conflict
	// Failed: this change can never win; Err says why (ErrInvalid, ErrFenced,
	// ErrNotFound for an unknown district,
	// ErrFull when the series of an opening has no number left). Its neighbours are unharmed.
	Failed
)

// String returns the name of the kind in lower case.
func (k OutcomeKind) String() string {
	switch k {
	case Won:
		return "won"
	case Replayed:
		return "replayed"
	case Conflict:
		return "conflict"
	case Failed:
		return "failed"
	}
	return "none"
}

// Outcome is the answer to one change.
type Outcome struct {
	Kind OutcomeKind
	// Seq is the sequence of the case now: that of the change when it won,
	// what stands there (0: no case) on a conflict.
	Seq int64
	// Count completes the number of a case that was opened.
	Count int64
	// Position is that of the first entry of a change that won; the others
	// follow it without a gap.
	Position int64
	// Register is the last register position of the district, on a conflict.
	Register int64
	// First is the entry that the command made when it was accepted, on a
	// replay. It may belong to another case.
	First Record
	// Err is set on Failed only.
	Err error
}

// Number is what people call a case: "H29.12-261201-0001", the first that an office
// took in on 1 December 2026, or "H29.12-261201-0001.2", the second part of it. It
// stands beside the hashed bytes and never changes.
type Number struct {
	// Series is all but the count, with the mark that ends it. The store counts the
	// openings of a series that ends in "-", from 1; a part has its count from its
	// parent.
	Series string
	Count  int64
}

// MaxPerSeries is how many cases a series has room for.
const MaxPerSeries = 9999

// String writes the number as people read it; "" for none.
func (n Number) String() string {
	switch {
	case n.Count == 0:
		return ""
	case n.counted():
		return fmt.Sprintf("%s%04d", n.Series, n.Count)
	}
	return n.Series + strconv.FormatInt(n.Count, 10)
}

// EndsWith reports whether Cases.Ending finds the case with this number by that end.
func (n Number) EndsWith(end Number) bool {
	return n.counted() && n.Count == end.Count && strings.HasSuffix(n.Series, end.Series)
}

// counted reports whether the store counts the series. Else it is that of the parts
// of a case, which are found through it.
func (n Number) counted() bool { return strings.HasSuffix(n.Series, "-") }

// Parent returns the number of the case that this one is a part of, and which part it
// is, from 1; false for a number that is no part's.
func (n Number) Parent() (whole Number, nth int, part bool) {
	if n.counted() || n.Series == "" {
		return n, 0, false
	}
	whole, part = ParseNumber(n.Series[:len(n.Series)-1])
	return whole, int(n.Count), part
}

// Part is the number of the nth part of a case; none if that has none.
func (n Number) Part(nth int) Number {
	if n.Count == 0 {
		return Number{}
	}
	return Number{Series: n.String() + ".", Count: int64(nth)}
}

// ParseNumber reads a number as String writes it.
func ParseNumber(text string) (n Number, ok bool) {
	end := strings.LastIndexAny(text, "-.")
	if end < 1 {
		return n, false
	}
	n.Series = text[:end+1]
	n.Count, _ = strconv.ParseInt(text[end+1:], 10, 64)
	return n, n.String() == text
}

// check says why an opening can never get the number.
func (n Number) check() error {
	if n.Count < 0 || n.Series == "" && n.Count > 0 || n.Series != "" && n.counted() != (n.Count == 0) {
		return invalid("number %d of series %q", n.Count, n.Series)
	}
	return checkText(n.Series)
}

// Distinct leaves out ids that came before, and all beyond a limit.
func Distinct(ids []uuid.UUID, limit int) (once []uuid.UUID) {
	there := make(map[uuid.UUID]bool, len(ids))
	for _, id := range ids {
		if len(once) < limit && !there[id] {
			once, there[id] = append(once, id), true
		}
	}
	return once
}
