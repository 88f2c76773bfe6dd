package record

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/store"
)

// NewID returns a version 7 UUID made from a timestamp and bytes read from random. Such ids sort by time, which keeps
// recent ids close together in database indexes.
func NewID(now time.Time, random io.Reader) (uuid.UUID, error) {
	var id uuid.UUID
	if _, err := io.ReadFull(random, id[6:]); err != nil {
		return uuid.Nil, fmt.Errorf("cannot generate an id: %w", err)
	}

	// The first 48 bits are the milliseconds since 1970.
	var millis [8]byte
	binary.BigEndian.PutUint64(millis[:], uint64(max(now.UnixMilli(), 0)))
	copy(id[:6], millis[2:])
	return withUUIDVersion(id, 7), nil
}

// withUUIDVersion returns id with its version and variant bits set as RFC 9562 requires.
func withUUIDVersion(id uuid.UUID, version byte) uuid.UUID {
	id[6] = id[6]&0x0f | version<<4
	id[8] = id[8]&0x3f | 0x80
	return id
}

// deriveID hashes its arguments into a version 8 UUID. The same arguments always give the same id.
func deriveID(parts ...string) uuid.UUID {
	h := sha256.New()
	for _, part := range parts {
		// Prefix each part with its length, so that ("ab", "c") and ("a", "bc") give different ids.
		var length [8]byte
		binary.BigEndian.PutUint64(length[:], uint64(len(part)))
		h.Write(length[:])
		io.WriteString(h, part)
	}

	var id uuid.UUID
	copy(id[:], h.Sum(nil))
	return withUUIDVersion(id, 8)
}

// ParseID converts the id of a command or a case to a UUID. It never fails: text that is not a UUID is hashed into one,
// so that clients can use ids in their own format.
func ParseID(text string) uuid.UUID {
	id, err := uuid.Parse(text)
	if err != nil {
		return deriveID("id", text)
	}
	if id == uuid.Nil { // uuid.Nil is reserved to mean "no id"
		return deriveID("id", text)
	}
	return id
}

// KeyID returns the id of the case that has the given key in a district. A key is a client's own reference for a case.
// The id is derived by hashing, so no lookup table is needed.
func KeyID(district, key string) uuid.UUID { return deriveID("key", district, key) }

// ReplacementID returns the id for a case that replaces a voided case. An id is normally derived from the district and
// the case's key, which is the client's own reference; see [KeyID]. A replacement reuses the key, so its id is derived
// from the key and the voided case's id instead.
func ReplacementID(key, voided string) uuid.UUID { return deriveID("replacement", key, voided) }

// RandomID returns 16 random hexadecimal digits, to identify something such as a database restore or a subscriber's
// session. It always uses crypto/rand, so the result differs even between runs of a deterministic simulation.
func RandomID() string {
	var id [8]byte
	rand.Read(id[:]) // never fails
	return hex.EncodeToString(id[:])
}

// CompareIDs compares two ids byte by byte, which is the order that stores use.
func CompareIDs(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }

// KeyOf returns the store key (district and case id) of a case's row.
func KeyOf(row *store.Row) store.Key { return store.Key{District: row.District, Case: row.Case} }

// CaseKey returns the store key for a district and a case id in text form. Use it for ids that are known to be valid,
// because it ignores parse errors. [Key] and [RelativeKey] report such errors.
func CaseKey(district, id string) store.Key {
	parsed, _ := uuid.Parse(id)
	return store.Key{District: district, Case: parsed}
}

// RelativeKey returns the store key of a related case, such as a parent or a child. referrer identifies the case whose
// journal mentions the relative. If the relative's id is malformed, the error reports that journal as corrupt.
func RelativeKey(referrer store.Key, district, id string) (store.Key, error) {
	parsed, err := uuid.Parse(id)
	if err != nil {
		return store.Key{}, &store.CorruptError{
			District: referrer.District, Case: referrer.Case, Why: canonical.Unreadable(err),
		}
	}
	return store.Key{District: district, Case: parsed}, nil
}

// EmptyCase returns the state of a case before its first journal entry. Only the id and district are set.
func EmptyCase(k store.Key) *casefile.Case {
	return &casefile.Case{ID: k.Case.String(), District: k.District}
}

// KeysOf returns the store key of each row, in the same order.
func KeysOf(rows []store.Row) []store.Key {
	keys := make([]store.Key, len(rows))
	for i := range rows {
		keys[i] = KeyOf(&rows[i])
	}
	return keys
}

// SentAt returns the time from which a change in a parent case, such as a suspension, applies to its child case. It
// takes the parent's journal entry that announces the change. With one exception, the result is that entry's effective
// time.
//
// The exception is a parent that was ended by mistake, and then reopened in a suspended state. The parent counts as
// suspended since the mistaken ending (e.Gap.From), so the child does too.
func SentAt(e *journal.Entry, change journal.NoticeChange) time.Time {
	if e.HasEffect(journal.OpensAgain) && change == journal.NoticeSuspends {
		return e.Gap.From
	}
	return e.EffectiveAt()
}
