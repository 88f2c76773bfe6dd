package decider

import (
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
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

var update = flag.Bool("update", false, "rewrite golden files")

// The golden file fixes the bytes of a journal for ever. A journal that an earlier release wrote must decode, fold and
// replay as it did then.
func TestGoldenJournalStillDecodesAndReplays(t *testing.T) {
	const file = "testdata/golden/story.txt"
	var got strings.Builder
	var prev [32]byte
	for _, e := range journalUnder(t, journal.FirstRulesEdition, newScenario(t)) {
		e.Calendar = "weekdays" // its hash, and those of the procedure, are kept elsewhere
		if e.Opening != nil {
			o := *e.Opening
			o.RulesHash, o.TextsHash = "identity", "wording"
			e.Opening = &o
		}
		b := journal.EncodeEntry(nil, prev, &e)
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
func journalUnder(t *testing.T, edition journal.Edition, w *world) (journal []journal.Entry) {
	c := &casefile.Case{ID: w.c.ID, District: w.c.District, Applicant: w.c.Applicant}
	for i := range w.journal {
		cmd := CommandOf(w.m, c, &w.journal[i])
		var decision Decision
		rules := env{edition: edition, m: w.m, cal: w.cal, org: w.org, c: c, cmd: cmd}
		if err := decide(rules, w.journal[i].At, &decision); err != nil {
			t.Fatalf("deciding entry %d under edition %d: %v", i+1, edition, err)
		}

		for _, e := range decision.Entries {
			if err := casefile.Apply(c, &e); err != nil {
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
	w.do(tb, "2026-03-10 10:30", "dao apologise reason=x promised=2026-04-20")
	w.do(tb, "2026-03-10 10:40", "applicant withdraw")
	return w
}

func TestDecideIsDeterministic(t *testing.T) {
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
			got = append(got, journal.EncodeEntry(nil, [32]byte{}, &buf.Entries[k]))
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

func TestApplyRejectsEntryThatDoesNotFollowPrevious(t *testing.T) {
	w := newScenario(t)
	last := len(w.journal) - 1
	for name, spoil := range map[string]func(e *journal.Entry){
		"a gap":           func(e *journal.Entry) { e.Seq++ },
		"a repetition":    func(e *journal.Entry) { e.Seq-- },
		"a step back":     func(e *journal.Entry) { e.At = e.At.Add(-time.Hour) },
		"an unknown kind": func(e *journal.Entry) { e.Kind = "blessed" },
		"a second open":   func(e *journal.Entry) { e.Kind = journal.Opened },
		"no destination":  func(e *journal.Entry) { e.To = "" },
		"no such timer":   func(e *journal.Entry) { e.TimerChanges[0].Timer = "nothing" },
		"no ending": func(e *journal.Entry) {
			e.Kind, e.Correction = journal.Reopened, &journal.Correction{Event: journal.EventReopen}
		},
		"a resumption":    func(e *journal.Entry) { e.Kind = journal.Resumed },
		"a strange child": func(e *journal.Entry) { e.Kind = journal.ChildEnded },
		"a strange told":  func(e *journal.Entry) { e.Kind, e.Child.ID = journal.Notified, "x" },
		"no ruling":       func(e *journal.Entry) { e.Kind = journal.Ruled },
		"a move's ruling": func(e *journal.Entry) { e.Ruling = &journal.Ruling{Revokes: 1} },
		"an empty period": func(e *journal.Entry) { e.Kind, e.Ruling = journal.Ruled, &journal.Ruling{From: e.At, To: e.At} },
		"a future period": func(e *journal.Entry) {
			e.Kind, e.Ruling = journal.Ruled, &journal.Ruling{From: e.At, To: e.At.Add(time.Hour)}
		},
		"revoking itself":   func(e *journal.Entry) { e.Kind, e.Ruling = journal.Ruled, &journal.Ruling{Revokes: e.Seq} },
		"revoking and more": func(e *journal.Entry) { e.Kind, e.Ruling = journal.Ruled, &journal.Ruling{Revokes: 1, Charge: "desk"} },
		"no mark":           func(e *journal.Entry) { e.Kind = journal.Retracted },
		"no timer":          func(e *journal.Entry) { e.Kind = journal.Expired },
	} {
		c := new(casefile.Case)
		for i := range w.journal[:last] {
			if err := casefile.Apply(c, &w.journal[i]); err != nil {
				t.Fatal(err)
			}
		}
		e := w.journal[last]
		e.TimerChanges = append([]sla.Change(nil), e.TimerChanges...)
		spoil(&e)
		var fieldErr *casefile.FoldError
		if err := casefile.Apply(c, &e); !errors.As(err, &fieldErr) || fieldErr.Error() == "" {
			t.Errorf("%s: Apply = %v; want a FoldError with a text", name, err)
		}
	}
}

func TestLimitTextFormatsTimeLimitsAsWrittenInProcedureFiles(t *testing.T) {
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
