package canonical_test

import (
	"errors"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/canonical"
)

func TestBrokenLinkIsExplainedAndLeavesTheChainUnchanged(t *testing.T) {
	// A frame is its sequence number as a digit, followed by the hash of the previous frame.
	header := func(frame []byte) (int64, [32]byte, error) {
		if len(frame) != 33 {
			return 0, [32]byte{}, errors.New("too short")
		}
		return int64(frame[0] - '0'), [32]byte(frame[1:]), nil
	}
	link := func(seq int64, frame string) canonical.Link {
		return canonical.Link{Seq: seq, Bytes: []byte(frame), Hash: canonical.Hash([]byte(frame))}
	}
	first := link(1, "1"+string(make([]byte, 32)))
	prev := string(first.Hash[:])

	for want, second := range map[string]canonical.Link{
		"entry 2: it is missing":                                  link(3, "3"+prev),
		"entry 2: the journal entry cannot be decoded: too short": link(2, "2"),
		"entry 2: the entry number is 2, not 3":                   link(2, "3"+prev),
	} {
		chain := canonical.Chain{Header: header}
		if err := chain.Add(first); err != nil {
			t.Fatal(err)
		}
		if err := chain.Add(second); err == nil || err.Error() != want {
			t.Errorf("Add() = %v, want %q", err, want)
		}
		if chain.Seq() != 1 || chain.Head() != first.Hash {
			t.Errorf("after %q, the chain is at link %d with the hash %x, want the first", want, chain.Seq(), chain.Head())
		}
	}
}

func TestDiffersShowsValuesInWordsThatAnAuditorCanRead(t *testing.T) {
	for _, tt := range []struct {
		column    string
		got, want any
		text      string
	}{
		{"seq", 0, 3, "the entry number is 0, not 3"},
		{"position", 3, uint8(0), "the position in the log is 3, not 0"},
		{"late", true, false, "the flag “resolved late” is “yes”, not “no”"},
		{"due_at", time.Time{}, "04/03/2026", "the due date is empty, not 04/03/2026"},
		{"calendar", "england", nil, "the calendar version is england, not empty"},
		{"hash", [32]byte{0xab, 8: 0xcd}, [32]byte{}, "the fingerprint is ab00000000000000…, not empty"},
		{"colour", "red", "", "“colour” is red, not empty"},
	} {
		if got := canonical.Differs(tt.column, tt.got, tt.want).EN; got != tt.text {
			t.Errorf("Differs(%q, %v, %v) = %q, want %q", tt.column, tt.got, tt.want, got, tt.text)
		}
	}
}
