package canonical_test

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/domain/canonical"
)

// Each field is written as its tag, its length and its payload. Byte 0 of the data is the version, so the first
// tag is byte 1.
func TestMalformedFieldIsRejectedWithItsPlaceAndTheReason(t *testing.T) {
	for _, tt := range []struct {
		name   string
		fields []byte
		want   string
	}{
		{"a byte after a number", []byte{1, 2, 5, 0}, "field 1 is not a minimally encoded number"},
		{"a byte after a time", []byte{2, 2, 5, 0}, "field 2 is not a minimally encoded time"},
		{"descending tags", []byte{2, 1, 5, 1, 1, 5}, "byte 4: the tag is invalid or out of order"},
		{"no length", []byte{3}, "byte 1: the field runs past the end of the data"},
		{"a payload that is a byte short", []byte{3, 2, 'a'}, "byte 1: the field runs past the end of the data"},
	} {
		r := canonical.NewReader(append([]byte{canonical.Version}, tt.fields...))
		r.Uint(1)
		r.Instant(2)
		r.Item(3)
		if err := r.Done(); err == nil || err.Error() != "bytes are not canonical: "+tt.want {
			t.Errorf("%s: Done() = %v, want %q", tt.name, err, tt.want)
		}
	}
}

// Each field is written as its tag, its length and its payload: "a" and "b" have the tag 1, and "c" has the tag 2.
func TestRepeatsCountsTheRestOfAListWithoutConsumingIt(t *testing.T) {
	r := canonical.NewReader([]byte{canonical.Version, 1, 1, 'a', 1, 1, 'b', 2, 1, 'c'})
	for _, want := range []struct {
		repeats int
		item    string
	}{{2, "a"}, {1, "b"}, {1, "c"}} {
		repeats := r.Repeats()
		if item, _ := r.Item(r.NextTag()); repeats != want.repeats || item != want.item {
			t.Errorf("Repeats() = %d before %q, want %d before %q", repeats, item, want.repeats, want.item)
		}
	}
	if got := r.Repeats(); got != 0 {
		t.Errorf("Repeats() at the end = %d, want 0", got)
	}
}

func TestReaderReadsNothingAfterItsFirstError(t *testing.T) {
	first := errors.New("first")
	r := canonical.NewReader([]byte{canonical.Version, 1, 1, 5}) // field 1 has one byte, the number 5
	r.Fail(first)
	r.Fail(errors.New("second"))
	if got := r.Uint(1); got != 0 || !errors.Is(r.Done(), first) {
		t.Errorf("after two errors, Uint() = %d and Done() = %v; want 0 and the first error", got, r.Done())
	}
}
