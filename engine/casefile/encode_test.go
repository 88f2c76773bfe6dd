package casefile

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"flag"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/journal"
	"github.com/motcua/motcua/engine/sla"
)

var update = flag.Bool("update", false, "rewrite golden files")

// fill sets every field of a value to a distinct value, so that a field that an encoding or a copy
// forgets is noticed.
func fill(v reflect.Value, n *int) {
	*n++
	switch v.Interface().(type) {
	case time.Time:
		v.Set(reflect.ValueOf(at("2026-03-02 09:00").Add(time.Duration(*n) * time.Microsecond)))
		return
	case calendar.Limit:
		v.Set(reflect.ValueOf(calendar.Limit{N: int64(*n), Unit: calendar.WorkingDay, CutOff: -1}))
		return
	case sla.Limit: // a case never holds a share of the total, only the minutes that it gave
		fill(v.FieldByName("Limit"), n)
		fill(v.FieldByName("Until"), n)
		return
	case Kind:
		v.SetString(string(Moved))
		return
	case Files:
		v.SetString(string(Files("").With(Commitment{1, byte(*n)}).With(Commitment{2, byte(*n)})))
		return
	case *Case:
		return // a snapshot would contain another without end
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
			fill(reflect.NewAt(v.Field(i).Type(), v.Field(i).Addr().UnsafePointer()).Elem(), n)
		}
	}
}

func TestEveryFieldOfAnEntryIsEncoded(t *testing.T) {
	var e Entry
	n := 0
	fill(reflect.ValueOf(&e).Elem(), &n)
	b := EncodeEntry([]byte("before"), [32]byte{5}, &e)
	prev, got, err := DecodeEntry(b[len("before"):])
	if err != nil || prev != [32]byte{5} {
		t.Fatalf("DecodeEntry: previous hash %x, error %v; want 05 followed by zeros, no error", prev, err)
	}
	if !reflect.DeepEqual(got, e) {
		t.Errorf("%+v\nread back as %+v", e, got)
	}
}

func TestAnEmptyEntryHasBytesToo(t *testing.T) {
	e := Entry{Kind: Noted}
	if _, got, err := DecodeEntry(EncodeEntry(nil, [32]byte{}, &e)); err != nil || !reflect.DeepEqual(got, e) {
		t.Errorf("DecodeEntry = %+v, %v; want %+v", got, err, e)
	}
}

// TestGoldenJournal keeps the bytes of a journal for ever: journals written by
// an earlier version must read, fold and decide the same.
func TestGoldenJournal(t *testing.T) {
	const file = "testdata/golden/story.txt"
	var got strings.Builder
	var prev [32]byte
	for _, e := range journalUnder(t, FirstRulesEdition, newScenario(t)) {
		e.Calendar = "weekdays" // its hash, and those of the procedure, are kept elsewhere
		if e.Opening != nil {
			o := *e.Opening
			o.RulesHash, o.TextsHash = "identity", "wording"
			e.Opening = &o
		}
		b := EncodeEntry(nil, prev, &e)
		prev = sha256.Sum256(b)
		got.WriteString(hex.EncodeToString(b) + "\n")
	}
	if *update {
		if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if got.String() != string(want) {
		t.Errorf("the journal reads otherwise than in %s; if that is meant, run with -update and say why", file)
	}
}

// journalUnder returns the journal that the commands of a case give under an edition of the rules.
func journalUnder(t *testing.T, edition int, w *world) (journal []Entry) {
	c := &Case{ID: w.c.ID, District: w.c.District, Applicant: w.c.Applicant}
	for i := range w.journal {
		cmd := CommandOf(w.m, c, &w.journal[i])
		var decision Decision
		rules := env{edition: edition, m: w.m, cal: w.cal, org: w.org, c: c, cmd: cmd}
		if err := decide(rules, w.journal[i].At, &decision); err != nil {
			t.Fatalf("deciding entry %d under edition %d: %v", i+1, edition, err)
		}

		for _, e := range decision.Entries {
			if err := Apply(c, &e); err != nil {
				t.Fatal(err)
			}
			journal = append(journal, e)
		}
	}
	return journal
}

// newScenario returns a journal with an entry of nearly every kind.
func newScenario(tb testing.TB) *world {
	w, fire, water := consulting(tb)
	fire.do(tb, "2026-03-03 10:00", "phuc agree finding=safe")
	water.do(tb, "2026-03-04 10:00", "phuc agree finding=wet")
	w.sweep(tb, "2026-03-09 18:00")
	w.ended(tb, "2026-03-09 18:00", fire)
	w.ended(tb, "2026-03-09 18:30", water)
	w.do(tb, "2026-03-10 09:00", "le claim")
	w.do(tb, "2026-03-10 09:10", "duc send_back reason=x for=le")
	w.do(tb, "2026-03-10 09:20", "lam suspend reason=x")
	w.do(tb, "2026-03-10 10:20", "lam resume")
	// The golden journal has this promise, which is before the due date, and which edition 6 refuses.
	if err := w.sendUnderEdition4(tb, "2026-03-10 10:30", "dao apologise reason=x promised=2026-03-20"); err != nil {
		tb.Fatal(err)
	}
	w.do(tb, "2026-03-10 10:40", "applicant withdraw")
	return w
}

func TestTheSameArgumentsDecideTheSame(t *testing.T) {
	w := opened(t, "floors=13")
	before := contentOf(w.c)
	cmd := w.cmd("han checked unit.fire=fire")
	var first [][]byte
	for i := range 100 {
		var buf Decision
		if i%2 == 0 {
			buf = w.buf // used before
		}
		if err := Decide(w.m, w.cal, w.org, w.c, cmd, at("2026-03-05 10:00"), &buf); err != nil {
			t.Fatal(err)
		}
		var got [][]byte
		for k := range buf.Entries {
			got = append(got, EncodeEntry(nil, [32]byte{}, &buf.Entries[k]))
		}
		if first == nil {
			first = got
		}
		if !reflect.DeepEqual(got, first) {
			t.Fatalf("decided otherwise at time %d", i)
		}
	}
	if contentOf(w.c) != before {
		t.Error("Decide changed the case")
	}
	if want := w.cmd("han checked unit.fire=fire"); !reflect.DeepEqual(cmd, want) {
		t.Error("Decide changed the command")
	}
}

func TestApplyRefusesWhatDoesNotFollow(t *testing.T) {
	w := newScenario(t)
	last := len(w.journal) - 1
	for name, spoil := range map[string]func(e *Entry){
		"a gap":             func(e *Entry) { e.Seq++ },
		"a repetition":      func(e *Entry) { e.Seq-- },
		"a step back":       func(e *Entry) { e.At = e.At.Add(-time.Hour) },
		"an unknown kind":   func(e *Entry) { e.Kind = "blessed" },
		"a second open":     func(e *Entry) { e.Kind = Opened },
		"no destination":    func(e *Entry) { e.To = "" },
		"no such timer":     func(e *Entry) { e.TimerChanges[0].Timer = "nothing" },
		"no ending":         func(e *Entry) { e.Kind, e.Correction = Reopened, &Correction{Event: EventReopen} },
		"a resumption":      func(e *Entry) { e.Kind = Resumed },
		"a strange child":   func(e *Entry) { e.Kind = ChildEnded },
		"a strange told":    func(e *Entry) { e.Kind, e.Child.ID = Notified, "x" },
		"no ruling":         func(e *Entry) { e.Kind = Ruled },
		"a move's ruling":   func(e *Entry) { e.Ruling = &Ruling{Revokes: 1} },
		"an empty period":   func(e *Entry) { e.Kind, e.Ruling = Ruled, &Ruling{From: e.At, To: e.At} },
		"a future period":   func(e *Entry) { e.Kind, e.Ruling = Ruled, &Ruling{From: e.At, To: e.At.Add(time.Hour)} },
		"revoking itself":   func(e *Entry) { e.Kind, e.Ruling = Ruled, &Ruling{Revokes: e.Seq} },
		"revoking and more": func(e *Entry) { e.Kind, e.Ruling = Ruled, &Ruling{Revokes: 1, Charge: "desk"} },
		"no mark":           func(e *Entry) { e.Kind = Lifted },
		"no timer":          func(e *Entry) { e.Kind = Expired },
	} {
		c := new(Case)
		for i := range w.journal[:last] {
			if err := Apply(c, &w.journal[i]); err != nil {
				t.Fatal(err)
			}
		}
		e := w.journal[last]
		e.TimerChanges = append([]sla.Change(nil), e.TimerChanges...)
		spoil(&e)
		var fault *FoldError
		if err := Apply(c, &e); !errors.As(err, &fault) || fault.Error() == "" {
			t.Errorf("%s: Apply = %v; want a FoldError with a text", name, err)
		}
	}
}

func TestLimitsAreWrittenAsProceduresDo(t *testing.T) {
	for want, l := range map[string]sla.Limit{
		"":                          {},
		"until due":                 {Until: "due"},
		"3 working days":            {Limit: calendar.Limit{N: 3, Unit: calendar.WorkingDay}},
		"same day cut-off 15:00":    {Limit: calendar.Limit{N: 1, Unit: calendar.SameDay, CutOff: 900}},
		"same day + 2 working days": {Limit: calendar.Limit{N: 3, Unit: calendar.SameDay}},
	} {
		if got := LimitText(l); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func FuzzDecodeEntry(f *testing.F) {
	for _, b := range newScenario(f).bytes {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		prev, e, err := DecodeEntry(b)
		if err != nil {
			if !errors.Is(err, journal.ErrNotCanonical) {
				t.Fatal(err)
			}
			return
		}
		if again := EncodeEntry(nil, prev, &e); !bytes.Equal(again, b) {
			t.Fatalf("%x is read, and written as %x", b, again)
		}
		_ = Apply(new(Case), &e) // whatever it says, it must not panic
	})
}
