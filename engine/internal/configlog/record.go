package configlog

import (
	"encoding/json"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/organisation"
)

// The kinds of records that put a calendar or an indicator framework in force. Every
// other kind but RevisionKind, GapKind, EpochKind, NamesKind and those of [Evidence] is an organisation.Kind.
const (
	CalendarKind     = "calendar"   // the calendar in force
	IndicatorSetKind = "indicators" // the set of indicators in force
)

// RevisionKind is the kind of a record whose body is the revision of the district's file, which only rises.
const RevisionKind = "revision"

// GapKind is the kind of a record that somebody confirmed a [Gap]. It puts nothing in force.
const GapKind = "clock"

// Gap is a time for which no machine can vouch: from the last trusted instant to the reading of the
// clock that was confirmed.
type Gap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// CommandLine is the Record.By of a file that was loaded without naming an officer.
const CommandLine = "command line"

// Record is one change of the register. Bytes encodes all fields above it, and Hash is
// the hash of Bytes.
type Record struct {
	District string
	Position int64 // from 1, without a gap
	At       time.Time
	// By is the officer who made the change, or CommandLine.
	By string
	// Kind is CalendarKind, IndicatorSetKind, RevisionKind, GapKind, EpochKind, NamesKind or an organisation.Kind.
	Kind string
	// Key is the fact's key, the version of a calendar or framework, the end of a gap, or an epoch's id.
	Key string
	// Body is the JSON of the fact, calendar, framework, gap, epoch or names. It is empty to remove a fact.
	Body string
	// Virtual is set in the first record of a district whose database has a virtual clock.
	Virtual bool
	// Overrides is set in a calendar record. It says in JSON which part of the calendar is the district's own, so that
	// the district's file can be rebuilt.
	Overrides string
	// Title is set in the first record, to the district's first title in JSON. Later titles have records of TitleKind.
	Title string
	// Origins is set only in some bindings that 0.4.0 recorded. It is kept because their hashes cover it.
	Origins string
	// Prev is the hash of the previous record, or zero for the first.
	Prev [32]byte

	Bytes []byte
	Hash  [32]byte

	calendar *calendar.Calendar // the calendar that Body was written from, to save parsing it again
}

// Tags of a record's canonical bytes (see package journal).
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
	tagOrigins
)

// checkpoint sets Bytes and Hash from the other fields.
func (r *Record) checkpoint() {
	r.Bytes = r.encode(make([]byte, 0, len(r.Body)+128))
	r.Hash = canonical.Hash(r.Bytes)
}

// encode appends the record's canonical bytes to dst.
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
	w.Text(tagOrigins, r.Origins)
	return w.Bytes()
}

// Decode reads a record from its canonical bytes and keeps b as Record.Bytes. The error
// wraps journal.ErrNotCanonical.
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
		Origins:   r.Text(tagOrigins),
		Bytes:     b,
		Hash:      canonical.Hash(b),
	}
	return rec, r.Done()
}

func (r *Record) fact() organisation.Fact {
	return organisation.Fact{Kind: organisation.Kind(r.Kind), Key: r.Key, Body: r.Body}
}

// readBody decodes the record's JSON body into the value that into points to, or returns why it cannot.
func (r *Record) readBody(into any) (reason i18n.Text) {
	if err := json.Unmarshal([]byte(r.Body), into); err != nil {
		return canonical.Unreadable(err)
	}
	return i18n.Text{}
}

// Change is a record together with the body it replaced.
type Change struct {
	Record
	// Before is the previous body under the same kind and key, or "". For a calendar or
	// framework it is the body of the one in force until then.
	Before string
}

// Changes pairs each record with the body it replaced. records must be the whole
// register, in order.
func Changes(records []Record) []Change {
	type subject struct{ kind, key string }
	bodies := map[subject]string{}

	changes := make([]Change, len(records))
	for i, rec := range records {
		about := subject{kind: rec.Kind, key: rec.Key}
		if rec.Kind == CalendarKind || rec.Kind == IndicatorSetKind {
			about.key = "" // only one is in force at a time
		}
		changes[i] = Change{Record: rec, Before: bodies[about]}
		bodies[about] = rec.Body
		if rec.Title != "" { // the first title has no record of its own
			bodies[subject{kind: TitleKind}] = rec.Title
		}
	}
	return changes
}
