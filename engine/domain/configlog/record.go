package configlog

import (
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// Kinds of records that replace the district's calendar or its indicator set.
const (
	CalendarKind     = "calendar"   // the body is the new calendar
	IndicatorSetKind = "indicators" // the body is the new indicator set
)

// RevisionKind is the kind of a record whose body is the revision number of the district's file. The number only
// increases.
const RevisionKind = "revision"

// GapKind is the kind of a record in which somebody confirms a jump of the system clock; see [Gap]. It does not change
// the configuration.
const GapKind = "clock"

// Gap is a suspicious jump of the system clock that a person has confirmed as correct. From is the last time that the
// engine trusted, and To is the clock reading that was confirmed.
type Gap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// CommandLine is the value of Record.By for a change that no officer made, such as a file that the operator loaded.
const CommandLine = "command line"

// Record is one change in a district's configuration log. Records form a hash chain: Bytes is the canonical encoding of
// the fields from District to Prev, and Hash is the hash of Bytes.
type Record struct {
	District string
	Position int64 // starts at 1, and has no gaps
	At       time.Time
	// By is the officer who made the change, or CommandLine.
	By string
	// Kind says what changed. It is one of this package's Kind constants, such as CalendarKind, or an
	// organisation.Kind.
	Kind string
	// Key identifies the changed item within its kind, such as a unit's id or a calendar's version.
	Key string
	// Body is the item's new value in JSON. For an organisation.Kind, an empty Body removes the item.
	Body string
	// Virtual is set in a district's first record if its database has a virtual clock.
	Virtual bool
	// Overrides is set only in a calendar record. It describes in JSON what the district has changed in its base
	// calendar, such as extra days off, so that the district's configuration file can be reconstructed.
	Overrides string
	// Title is the district's initial title in JSON. It is set only in the first record; later titles have records of
	// TitleKind.
	Title string
	// Prev is the hash of the previous record, or zero for the first.
	Prev [32]byte

	Bytes []byte
	Hash  [32]byte

	calendar *calendar.Calendar // the parsed form of a calendar's Body, if known, to avoid parsing it again
}

// Field tags in the encoding of a Record; see package canonical. They are hashed, so they must never change.
const (
	tagPrev = iota + 1
	tagDistrict
	tagPosition
	tagAt
	tagKind
	tagKey
	tagBody
	tagBy
	tagVirtual
	tagOverrides
	tagTitle
	_ // retired
)

// setHash computes r.Bytes and r.Hash from the other fields.
func (r *Record) setHash() {
	r.Bytes = r.encode(make([]byte, 0, len(r.Body)+128))
	r.Hash = canonical.Hash(r.Bytes)
}

// encode appends the record's canonical encoding, which is the input to its hash, to dst and returns the result.
func (r *Record) encode(dst []byte) []byte {
	w := canonical.NewWriter(dst)
	w.Hash(tagPrev, r.Prev)
	w.Text(tagDistrict, r.District)
	w.Int(tagPosition, r.Position)
	w.Instant(tagAt, r.At)

	w.Text(tagKind, r.Kind)
	w.Text(tagKey, r.Key)
	w.Text(tagBody, r.Body)
	w.Text(tagBy, r.By)

	w.Bool(tagVirtual, r.Virtual)
	w.Text(tagOverrides, r.Overrides)
	w.Text(tagTitle, r.Title)
	return w.Bytes()
}

// Decode parses a record from its canonical encoding, and computes its Hash. The result's Bytes field is b itself, not
// a copy. Any error wraps canonical.ErrNotCanonical.
func Decode(b []byte) (Record, error) {
	r := canonical.NewReader(b)
	rec := Record{
		Prev:      r.Hash(tagPrev),
		District:  r.Text(tagDistrict),
		Position:  r.Int(tagPosition),
		At:        r.Instant(tagAt),
		Kind:      r.Text(tagKind),
		Key:       r.Text(tagKey),
		Body:      r.Text(tagBody),
		By:        r.Text(tagBy),
		Virtual:   r.Bool(tagVirtual),
		Overrides: r.Text(tagOverrides),
		Title:     r.Text(tagTitle),
		Bytes:     b,
		Hash:      canonical.Hash(b),
	}
	return rec, r.Done()
}

func (r *Record) fact() organisation.Fact {
	return organisation.Fact{Kind: organisation.Kind(r.Kind), Key: r.Key, Body: r.Body}
}

// readBody unmarshals the record's JSON body into the given pointer. It returns why the body cannot be decoded, or the
// zero Text on success.
func (r *Record) readBody(into any) (reason i18n.Text) {
	if err := json.Unmarshal([]byte(r.Body), into); err != nil {
		return canonical.Unreadable(err)
	}
	return i18n.Text{}
}

// Change is a configuration record together with the value that it replaced, for showing what changed.
type Change struct {
	Record
	// Before is the body of the previous record with the same kind and key, or "" if there is none. The key is ignored
	// for calendars and indicator sets, because each new version replaces the last.
	Before string
}

// Changes pairs each record with the value that it replaced. The records must be a district's complete configuration
// log, in order.
func Changes(records []Record) []Change {
	type subject struct{ kind, key string }
	bodies := map[subject]string{}

	changes := make([]Change, len(records))
	for i, rec := range records {
		about := subject{kind: rec.Kind, key: rec.Key}
		if rec.Kind == CalendarKind || rec.Kind == IndicatorSetKind {
			about.key = "" // ignore the version, because only one is in force at a time
		}
		if rec.Kind == NamesKind {
			about.key = "" // the key identifies no item; see withoutLogins
		}
		changes[i] = Change{Record: rec, Before: bodies[about]}
		bodies[about] = rec.Body
		if rec.Title != "" { // the initial title has no record of TitleKind
			bodies[subject{kind: TitleKind}] = rec.Title
		}
	}
	return changes
}
