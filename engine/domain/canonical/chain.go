package canonical

import (
	"crypto/sha256"
	"fmt"
	"reflect"

	"github.com/motcua/motcua/engine/i18n"
)

// Hash returns the SHA-256 hash of a frame, which is one encoded journal entry or configuration record. The next frame
// in the hash chain includes this hash.
func Hash(frame []byte) [32]byte { return sha256.Sum256(frame) }

// Link is one stored element of a hash chain, such as a journal entry. Bytes is the encoded element. Seq and Hash are
// the sequence number and hash that are stored beside it, and that [Chain.Add] verifies.
type Link struct {
	Seq   int64
	Bytes []byte
	Hash  [32]byte
}

// HeaderFunc decodes the two fields that link an encoded entry (a frame) into a hash chain: its sequence number, and
// the hash of the previous frame. That hash is zero in the first frame.
type HeaderFunc func(frame []byte) (seq int64, prev [32]byte, err error)

// ChainError reports that a hash chain failed verification. It identifies the first element that is missing or invalid.
type ChainError struct {
	Seq    int64 // the sequence number that the element should have
	Reason i18n.Text
}

func (e *ChainError) Error() string { return fmt.Sprintf("entry %d: %s", e.Seq, e.Reason.EN) }

// Missing is the [ChainError] reason for a gap in the sequence numbers.
var Missing = i18n.T("it is missing")

// Differs returns a translatable message for a failed integrity check, such as "the entry number is 7, not 8". The name
// parameter is the database column that holds the wrong value.
func Differs(name string, got, want any) i18n.Text {
	return i18n.T("%s is %v, not %v", columnTitle(name), displayValue(got), displayValue(want))
}

// columnTitle returns a readable, translatable name for a database column, for the message of a failed integrity check.
// For example, "due_at" gives "the due date". For an unknown column it returns the name in quotation marks.
func columnTitle(name string) i18n.Text {
	if t, ok := columnTitles[name]; ok {
		return t
	}
	return i18n.T("“%s”", name)
}

var columnTitles = map[string]i18n.Text{
	"at":            i18n.T("the time"),
	"bytes":         i18n.T("the content fingerprint"),
	"calendar":      i18n.T("the calendar version"),
	"case_id":       i18n.T("the internal case id"),
	"command_id":    i18n.T("the command id"),
	"district":      i18n.T("the district"),
	"state":         i18n.T("the state"),
	"due_at":        i18n.T("the due date"),
	"late_at":       i18n.T("the time from which the case is overdue"),
	"late":          i18n.T("the flag “resolved late”"),
	"month":         i18n.T("the month in which the case was resolved"),
	"settled_at":    i18n.T("the time at which the case was resolved"),
	"found":         i18n.T("the list of findings"),
	"asked":         i18n.T("the list of people who must explain a finding"),
	"follows":       i18n.T("the previous case"),
	"hash":          i18n.T("the fingerprint"),
	"rules_hash":    i18n.T("the hash of the procedure's rules"),
	"key":           i18n.T("the version"),
	"kind":          i18n.T("the kind"),
	"last_at":       i18n.T("the time of the last entry"),
	"number":        i18n.T("the case number"),
	"officer":       i18n.T("the assigned officer"),
	"outcome":       i18n.T("the outcome"),
	"position":      i18n.T("the position in the log"),
	"prev":          i18n.T("the hash of the previous entry"),
	"procedure":     i18n.T("the procedure"),
	"register":      i18n.T("the position in the configuration log"),
	"register_size": i18n.T("the number of records in the configuration log"),
	"secret":        i18n.T("the length of the district's secret key"),
	"seq":           i18n.T("the entry number"),
	"unit":          i18n.T("the assigned unit"),
	"version":       i18n.T("the version"),
	"wake":          i18n.T("the time at which the case's next timer fires"),
	"texts_hash":    i18n.T("the hash of the procedure's texts"),
}

// Unreadable returns a translatable message which says that stored bytes cannot be decoded, with err as the cause.
func Unreadable(err error) i18n.Text {
	return i18n.T("the journal entry cannot be decoded: %v", err)
}

// displayValue formats a stored value for the message of a failed integrity check. A hash is shortened to its first 8
// bytes, and a boolean becomes "yes" or "no". Nil and other zero values become "empty", except for the integer 0.
func displayValue(v any) any {
	// Use words that can be translated, unlike "true" and "false".
	if isSet, ok := v.(bool); ok {
		if isSet {
			return i18n.T("“yes”")
		}
		return i18n.T("“no”")
	}

	value := reflect.ValueOf(v)
	if !value.IsValid() {
		return i18n.T("empty")
	}
	// The integer 0 is a real count or position, whereas a zero string, time or hash stands for an absent value.
	isInteger := value.CanInt() || value.CanUint()
	if value.IsZero() && !isInteger {
		return i18n.T("empty")
	}

	if hash, ok := v.([32]byte); ok {
		return fmt.Sprintf("%x…", hash[:8])
	}
	return v
}

// Chain verifies a hash chain, such as a case's journal, in constant memory. Set Header, and then call [Chain.Add] for
// each element in order, starting with sequence number 1.
type Chain struct {
	Header HeaderFunc
	seq    int64
	prev   [32]byte
}

// Add verifies the next element of the hash chain. The link must have the next sequence number, and link.Hash must be
// the hash of link.Bytes. The bytes must contain the same sequence number, and the hash of the previous link.
//
// If a check fails, Add returns a *ChainError and leaves the chain unchanged.
func (c *Chain) Add(link Link) error {
	wantSeq := c.seq + 1
	broken := func(reason i18n.Text) error { return &ChainError{Seq: wantSeq, Reason: reason} }

	if link.Seq != wantSeq {
		return broken(Missing)
	}
	if hash := Hash(link.Bytes); hash != link.Hash {
		return broken(Differs("hash", link.Hash, hash))
	}

	// link.Seq is stored beside the bytes, and the hash does not cover it. So check it against the sequence number that
	// is encoded in the bytes.
	seq, prev, err := c.Header(link.Bytes)
	if err != nil {
		return broken(Unreadable(err))
	}
	if seq != link.Seq {
		return broken(Differs("seq", link.Seq, seq))
	}
	if prev != c.prev {
		return broken(Differs("prev", prev, c.prev))
	}

	c.seq = wantSeq
	c.prev = link.Hash
	return nil
}

// Seq returns the sequence number of the last verified link, or 0 if there is none.
func (c *Chain) Seq() int64 { return c.seq }

// Head returns the hash of the last verified link, or zero if there is none.
func (c *Chain) Head() [32]byte { return c.prev }
