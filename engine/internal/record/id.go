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

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/store"
)

// NewID returns a UUID v7 with the given instant, so that recent ids are neighbours in
// every index. Its other bits come from random.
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

// withUUIDVersion returns id with the bits that RFC 9562 reserves for the version and the variant.
func withUUIDVersion(id uuid.UUID, version byte) uuid.UUID {
	id[6] = id[6]&0x0f | version<<4
	id[8] = id[8]&0x3f | 0x80
	return id
}

// deriveID returns a UUID v8 that depends only on parts.
func deriveID(parts ...string) uuid.UUID {
	h := sha256.New()
	for _, part := range parts {
		// Without the lengths, "ab" and "c" would give the same id as "a" and "bc".
		var length [8]byte
		binary.BigEndian.PutUint64(length[:], uint64(len(part)))
		h.Write(length[:])
		io.WriteString(h, part)
	}

	var id uuid.UUID
	copy(id[:], h.Sum(nil))
	return withUUIDVersion(id, 8)
}

// ParseID parses the id of a command or a case. Any text that is not a UUID maps to a UUID
// derived from it, so callers may use ids of their own.
func ParseID(text string) uuid.UUID {
	id, err := uuid.Parse(text)
	if err != nil {
		return deriveID("id", text)
	}
	if id == uuid.Nil { // it would mean that there is no id
		return deriveID("id", text)
	}
	return id
}

// KeyID returns the id of the case that a caller's key names in a district.
func KeyID(district, key string) uuid.UUID { return deriveID("key", district, key) }

// ReplacementID returns the id of the case that takes over the key of a voided one.
func ReplacementID(key, voided string) uuid.UUID { return deriveID("replacement", key, voided) }

// RandomID returns 16 random hexadecimal digits. It does not use the engine's source of randomness, which a
// simulation makes repeatable.
func RandomID() string {
	var id [8]byte
	rand.Read(id[:]) // never fails
	return hex.EncodeToString(id[:])
}

// CompareIDs orders ids by their bytes, as the stores do.
func CompareIDs(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }

// KeyOf returns the key of the case in a row.
func KeyOf(row *store.Row) store.Key { return store.Key{District: row.District, Case: row.Case} }

// CaseKey returns the key of a case that a journal names. Unlike [RelativeKey], it does not report a malformed id.
func CaseKey(district, id string) store.Key {
	parsed, _ := uuid.Parse(id)
	return store.Key{District: district, Case: parsed}
}

// RelativeKey returns the key of a case that the case from names as a relative.
func RelativeKey(from store.Key, district, id string) (store.Key, error) {
	parsed, err := uuid.Parse(id)
	if err != nil {
		return store.Key{}, &store.CorruptError{District: from.District, Case: from.Case, Why: canonical.Unreadable(err)}
	}
	return store.Key{District: district, Case: parsed}, nil
}

// EmptyCase returns a case to which its first entry can be applied.
func EmptyCase(k store.Key) *casefile.Case {
	return &casefile.Case{ID: k.Case.String(), District: k.District}
}

// KeysOf returns the keys of some rows.
func KeysOf(rows []store.Row) []store.Key {
	keys := make([]store.Key, len(rows))
	for i := range rows {
		keys[i] = KeyOf(&rows[i])
	}
	return keys
}

// SentAt returns from when the change applies that an entry sends to a request. A case that is reopened into a
// suspension counts as suspended throughout its mistaken ending, and so do its requests.
func SentAt(e *journal.Entry, change journal.NoticeChange) time.Time {
	if e.Kind == journal.Reopened && change == journal.NoticeSuspends {
		return e.Gap.From
	}
	return e.EffectiveAt()
}
