package canonical

import (
	"crypto/sha256"
	"fmt"
	"reflect"

	"github.com/motcua/motcua/engine/i18n"
)

// Hash returns the hash of a frame, which the next frame of the chain contains.
func Hash(frame []byte) [32]byte { return sha256.Sum256(frame) }

// Link is one stored frame of a chain: the hashed bytes, with the sequence number and
// hash that the store keeps next to them.
type Link struct {
	Seq   int64
	Bytes []byte
	Hash  [32]byte
}

// HeaderFunc reads a frame's own sequence number and the hash of the previous frame,
// which is zero in the first.
type HeaderFunc func(frame []byte) (seq int64, prev [32]byte, err error)

// ChainError names the first link of a chain that was altered or lost.
type ChainError struct {
	Seq    int64 // the sequence number that the link should have
	Reason i18n.Text
}

func (e *ChainError) Error() string { return fmt.Sprintf("entry %d: %s", e.Seq, e.Reason.EN) }

// Missing is the reason for a link that is not at its sequence number.
var Missing = i18n.T("it is missing")

// Differs returns the reason for a stored column that does not have the value it must
// have.
func Differs(name string, got, want any) i18n.Text {
	return i18n.T("%s is %v, not %v", columnTitle(name), displayValue(got), displayValue(want))
}

// columnTitle returns the display name of a store's column, or the quoted name if it has
// none.
func columnTitle(name string) i18n.Text {
	if t, ok := columnTitles[name]; ok {
		return t
	}
	return i18n.T("«%s»", name)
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
	"late_at":       i18n.T("the time from which it is overdue"),
	"late":          i18n.T("the flag «resolved late»"),
	"month":         i18n.T("the month in which the case was resolved"),
	"settled_at":    i18n.T("the time at which the case was resolved"),
	"found":         i18n.T("the list of findings"),
	"asked":         i18n.T("the list of people who must explain a finding"),
	"follows":       i18n.T("the previous case"),
	"hash":          i18n.T("the fingerprint"),
	"rules_hash":    i18n.T("the rules hash of the procedure"),
	"key":           i18n.T("the version"),
	"kind":          i18n.T("the kind"),
	"last_at":       i18n.T("the time of the last entry"),
	"number":        i18n.T("the case number"),
	"officer":       i18n.T("the assigned officer"),
	"outcome":       i18n.T("the outcome"),
	"position":      i18n.T("the position in the log"),
	"prev":          i18n.T("the fingerprint of the previous entry"),
	"procedure":     i18n.T("the procedure"),
	"register":      i18n.T("the position in the configuration log"),
	"register_size": i18n.T("the number of records in the configuration log"),
	"secret":        i18n.T("the length of the secret"),
	"seq":           i18n.T("the entry number"),
	"unit":          i18n.T("the assigned unit"),
	"version":       i18n.T("the version"),
	"wake":          i18n.T("the time of the next check"),
	"texts_hash":    i18n.T("the texts hash of the procedure"),
}

// Unreadable returns the reason for stored bytes that cannot be decoded.
func Unreadable(err error) i18n.Text {
	return i18n.T("the journal entry cannot be decoded: %v", err)
}

// displayValue prepares a value for a message. A hash is shortened to its first 8 bytes, and a zero value that is not
// an integer or a boolean is shown as empty.
func displayValue(v any) any {
	// A boolean is put into words, because "true" and "false" would not be translated.
	if isSet, ok := v.(bool); ok {
		if isSet {
			return i18n.T("set")
		}
		return i18n.T("unset")
	}

	value := reflect.ValueOf(v)
	if !value.IsValid() { // v is nil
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

// Chain verifies links one by one, in order and in constant memory. A Chain with only
// Header set expects the first link.
type Chain struct {
	Header HeaderFunc
	seq    int64
	prev   [32]byte
}

// Add verifies the next link: its number follows without a gap, its hash is that of its
// bytes, and the bytes contain the same number and the previous link's hash. The error
// is a *ChainError, and leaves the chain unchanged.
func (c *Chain) Add(link Link) error {
	wantSeq := c.seq + 1
	broken := func(reason i18n.Text) error { return &ChainError{Seq: wantSeq, Reason: reason} }

	if link.Seq != wantSeq {
		return broken(Missing)
	}
	if hash := Hash(link.Bytes); hash != link.Hash {
		return broken(Differs("hash", link.Hash, hash))
	}

	// The hash covers only the bytes, so they must name the same place in the chain as the store does.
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

// Seq returns the number of the last link, or 0 before the first.
func (c *Chain) Seq() int64 { return c.seq }

// Head returns the hash of the last link, or zero before the first.
func (c *Chain) Head() [32]byte { return c.prev }
