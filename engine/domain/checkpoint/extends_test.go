package checkpoint_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/motcua/motcua/engine/domain/checkpoint"
)

// log is a Merkle tree with one leaf for each letter of a word.
type log string

func (l log) ReadHashes(indexes []int64) ([]tlog.Hash, error) {
	var stored []tlog.Hash
	read := tlog.HashReaderFunc(func(indexes []int64) (hashes []tlog.Hash, _ error) {
		for _, i := range indexes {
			hashes = append(hashes, stored[i])
		}
		return hashes, nil
	})
	for i := range len(l) {
		stored = append(stored, must(tlog.StoredHashes(int64(i), []byte{l[i]}, read))...)
	}
	return read(indexes)
}

func (l log) tree() tlog.Tree {
	return tlog.Tree{N: int64(len(l)), Hash: must(tlog.TreeHash(int64(len(l)), l))}
}

// since returns the proof that l extends its own first letters, as many as earlier has.
func (l log) since(earlier log) checkpoint.Hashes {
	if len(earlier) == 0 || len(earlier) >= len(l) {
		return nil
	}
	return checkpoint.Encode(must(tlog.ProveTree(int64(len(l)), int64(len(earlier)), l)))
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func sign(entries, records log, secret string) checkpoint.Signed {
	return must(checkpoint.Body{District: "ward", Log: entries.tree(), ConfigLog: records.tree()}.Sign([]byte(secret)))
}

func TestCheckpointExtendsAnEarlierOneOnlyIfBothLogsWereAppendedTo(t *testing.T) {
	for _, tt := range []struct {
		name          string
		before, after log
		hasProof      bool
		want          string // the error after the name of the log, or "" for none
	}{
		{"unchanged", "abc", "abc", false, ""},
		{"appended to", "abc", "abcde", true, ""},
		{"empty before", "", "abc", true, ""},
		{"shrunk", "abc", "ab", true, "has shrunk from 3 to 2 entries"},
		{"rewritten", "abc", "abx", false, "was changed within its first 3 entries"},
		{"rewritten and appended to", "abc", "abxde", true, "was changed within its first 3 entries"},
		{"grown without a proof, which cannot be judged", "abc", "abxde", false, ""},
	} {
		var ofEntries, ofRecords *checkpoint.Consistency
		if tt.hasProof {
			ofEntries = &checkpoint.Consistency{Log: tt.after.since(tt.before)}
			ofRecords = &checkpoint.Consistency{ConfigLog: tt.after.since(tt.before)}
		}
		for name, err := range map[string]error{
			"the district log":      sign(tt.after, "r", "secret").Extends(sign(tt.before, "r", "secret"), ofEntries),
			"the configuration log": sign("e", tt.after, "secret").Extends(sign("e", tt.before, "secret"), ofRecords),
		} {
			if (err == nil) != (tt.want == "") || (err != nil && err.Error() != name+" "+tt.want) {
				t.Errorf("%s is %s: Extends() = %v, want %q", name, tt.name, err, tt.want)
			}
		}
	}
}

func TestCheckpointDoesNotExtendOneThatWasSignedWithAnotherKey(t *testing.T) {
	err := sign("abc", "r", "another secret").Extends(sign("abc", "r", "secret"), nil)
	if err == nil || !strings.Contains(err.Error(), "signed with a different key") {
		t.Errorf("Extends() with another key = %v, want an error about the key", err)
	}
}

func TestInclusionProofHoldsOnlyForItsOwnLeafPositionAndSpelling(t *testing.T) {
	const entries log = "abcde"
	proof := checkpoint.Encode(must(tlog.ProveRecord(5, 0, entries)))
	// A hash is 43 base64 digits and "=". Set an unused bit of the last digit, which a lenient decoder ignores.
	respelt := slices.Clone(proof)
	respelt[0] = respelt[0][:42] + string(respelt[0][42]+1) + "="

	for _, tt := range []struct {
		name     string
		proof    checkpoint.Hashes
		position int64
		leaf     string
		want     bool
	}{
		{"the first leaf", proof, 1, "a", true},
		{"another leaf", proof, 1, "b", false},
		{"another position", proof, 2, "a", false},
		{"position 0", proof, 0, "a", false},
		{"a hash in another spelling", respelt, 1, "a", false},
	} {
		if got := tt.proof.Includes(entries.tree(), tt.position, tlog.RecordHash([]byte(tt.leaf))); got != tt.want {
			t.Errorf("%s: Includes() = %v, want %v", tt.name, got, tt.want)
		}
	}
}

// archive lists on which days of March 2026 the checkpoints of each district were received. Those of a district
// without days cannot be read.
type archive map[string][]int

var errUnreadable = errors.New("unreadable")

func march(day int) time.Time { return time.Date(2026, 3, day, 0, 0, 0, 0, time.UTC) }

func (a archive) Districts() ([]string, error) { return slices.Sorted(maps.Keys(a)), nil }

func (a archive) Checkpoints(district string) (all []checkpoint.Kept, err error) {
	if a[district] == nil {
		return nil, errUnreadable
	}
	for _, day := range a[district] {
		all = append(all, checkpoint.Kept{Received: march(day)})
	}
	return all, nil
}

func TestUntilHidesLaterCheckpointsAndDistrictsThatHaveOnlyThose(t *testing.T) {
	until := checkpoint.Until(archive{"town": {4}, "ward": {2, 3, 4}}, march(3))
	if got := must(until.Checkpoints("ward")); len(got) != 2 || !got[1].Received.Equal(march(3)) {
		t.Errorf("Checkpoints() = %v, want those of 2 and 3 March", got)
	}
	if got := fmt.Sprint(must(until.Districts())); got != "[ward]" {
		t.Errorf("Districts() = %s, want [ward]", got)
	}

	if _, err := checkpoint.Until(archive{"ward": nil}, march(3)).Districts(); !errors.Is(err, errUnreadable) {
		t.Errorf("Districts() of an unreadable archive gives the error %v, want %v", err, errUnreadable)
	}
}

// The last base64 digit of the signature has two unused bits, so the next digit of the alphabet spells the same bytes.
func TestParseRejectsAValidSignatureInAnotherSpelling(t *testing.T) {
	text := sample(t).Text
	if _, err := checkpoint.Parse(text); err != nil {
		t.Fatalf("Parse() of the original spelling: %v", err)
	}

	last := len(text) - len("=\n") - 1
	if _, err := checkpoint.Parse(text[:last] + string(text[last]+1) + text[last+1:]); err == nil {
		t.Error("Parse() accepted a signature whose unused bits are set")
	}
}

func TestEpochSurvivesSigningAndParsing(t *testing.T) {
	body := sample(t).Body
	body.Epoch = "5f3a"
	if got := must(body.Sign([]byte("secret"))).Body; got != body {
		t.Errorf("the signed body is %+v, want %+v", got, body)
	}
}
