package journal_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestEveryFieldOfAnEntryIsEncoded(t *testing.T) {
	var e journal.Entry
	n := 0
	fill(reflect.ValueOf(&e).Elem(), &n)
	b := journal.EncodeEntry([]byte("before"), [32]byte{5}, &e)
	prev, got, err := journal.DecodeEntry(b[len("before"):])
	if err != nil || prev != [32]byte{5} {
		t.Fatalf("DecodeEntry: previous hash %x, error %v; want 05 followed by zeros, no error", prev, err)
	}
	if !reflect.DeepEqual(got, e) {
		t.Errorf("%+v\nread back as %+v", e, got)
	}
}

func TestEmptyEntryCanBeEncoded(t *testing.T) {
	e := journal.Entry{Kind: journal.Noted}
	if _, got, err := journal.DecodeEntry(journal.EncodeEntry(nil, [32]byte{}, &e)); err != nil || !reflect.DeepEqual(got, e) {
		t.Errorf("DecodeEntry = %+v, %v; want %+v", got, err, e)
	}
}

func FuzzDecodeEntry(f *testing.F) {
	golden, err := os.ReadFile("../decider/testdata/golden/story.txt")
	if err != nil {
		f.Fatal(err)
	}
	for line := range strings.FieldsSeq(string(golden)) {
		b, err := hex.DecodeString(line)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		prev, e, err := journal.DecodeEntry(b)
		if err != nil {
			if !errors.Is(err, canonical.ErrNotCanonical) {
				t.Fatal(err)
			}
			return
		}
		if again := journal.EncodeEntry(nil, prev, &e); !bytes.Equal(again, b) {
			t.Fatalf("%x is read, and written as %x", b, again)
		}
		_ = casefile.Apply(new(casefile.Case), &e) // whatever it says, it must not panic
	})
}

// fill sets every field of a value to a distinct value, so that a field that the encoding
// forgets is noticed.
func fill(v reflect.Value, n *int) {
	*n++
	switch v.Interface().(type) {
	case time.Time:
		v.Set(reflect.ValueOf(time.Date(2026, 3, 2, 2, 0, 0, *n*1000, time.UTC)))
		return
	case calendar.Limit:
		v.Set(reflect.ValueOf(calendar.Limit{N: int64(*n), Unit: calendar.WorkingDay, CutOff: -1}))
		return
	case sla.Limit: // an entry never stores a share of the total, only the resulting limit
		fill(v.FieldByName("Limit"), n)
		fill(v.FieldByName("Until"), n)
		return
	case sla.StateVisit: // a new case does not inherit whose turns the visits were
		for i := range v.NumField() {
			if name := v.Type().Field(i).Name; name != "Holder" && name != "TakenBy" {
				fill(v.Field(i), n)
			}
		}
		return
	case sla.Timer: // only a history's snapshots have OlderPauses
		for i := range v.NumField() {
			if v.Type().Field(i).Name != "OlderPauses" {
				fill(v.Field(i), n)
			}
		}
		return
	case journal.Kind:
		v.SetString(string(journal.Moved))
		return
	case journal.Files:
		v.SetString(string(journal.Files("").With(journal.Commitment{1, byte(*n)}).With(journal.Commitment{2, byte(*n)})))
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(strings.Repeat("x", *n%7+1))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64:
		v.SetInt(int64(*n))
	case reflect.Uint64:
		v.SetUint(uint64(*n))
	case reflect.Array:
		for i := range v.Len() {
			v.Index(i).SetUint(uint64(*n % 256))
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), n)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0), n)
		fill(v.Index(1), n)
	case reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), n)
		}
	}
}
