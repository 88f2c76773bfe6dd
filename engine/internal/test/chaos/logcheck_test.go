package chaos

import (
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
)

// Each broken guarantee must be reported with its own message. The checks must also detect bugs that no store in this
// repository has any more.
func TestLogCheckerReportsEachViolatedConsistencyGuarantee(t *testing.T) {
	const command, other = "01900000-0000-7000-8000-000000000001", "01900000-0000-7000-8000-000000000002"
	noon := time.Date(2026, 3, 2, 5, 0, 0, 0, time.UTC)
	heard := func(l *ledger, what string, at time.Time, seq int64) {
		l.record("n0", &line{What: what, ID: command, District: "north", Case: "c", Seq: seq, At: at.UnixMicro()})
	}
	entry := func(b *logCheck, id string, e journal.Entry) {
		if e.At.IsZero() {
			e.At = noon
		}
		b.checkEntry("north", id, &e, noon)
	}
	born := func(seq int64, of string) journal.Entry {
		return journal.Entry{Seq: seq, Kind: journal.Opened, Opening: &journal.Opening{Parent: journal.CaseRef{Case: of, District: "north"}}}
	}
	ordered := journal.Entry{Seq: 1, Kind: journal.Opened, ChildRequests: []journal.ChildRequest{{ID: "kid"}}}
	timer := journal.DeadlineEvent{Timer: "legal", Due: noon.Add(-time.Hour)}
	for words, story := range map[string]func(l *ledger, b *logCheck){
		"": func(l *ledger, b *logCheck) {
			heard(l, reportTry, noon, 0)
			heard(l, reportDone, noon, 1)
			heard(l, reportAgain, noon, 1)
			entry(b, "c", journal.Entry{Seq: 1, Command: command, Kind: journal.Opened, ChildRequests: ordered.ChildRequests})
			entry(b, "c", journal.Entry{Seq: 2, Kind: journal.Stayed})
			entry(b, "c", journal.Entry{Seq: 3, Kind: journal.Warned, Deadline: timer})
			entry(b, "c", journal.Entry{Seq: 4, Kind: journal.TakenBack, TakesBack: 2})
			entry(b, "c", journal.Entry{Seq: 5, Kind: journal.Warned, Deadline: timer})
			entry(b, "kid", born(1, "c"))
		},
		"is lost": func(l *ledger, _ *logCheck) {
			heard(l, reportTry, noon, 0)
			heard(l, reportDone, noon, 1)
		},
		"stands at": func(l *ledger, b *logCheck) {
			heard(l, reportTry, noon, 0)
			heard(l, reportDone, noon, 2)
			entry(b, "c", journal.Entry{Seq: 1, Command: command})
		},
		"then as entry": func(l *ledger, _ *logCheck) {
			heard(l, reportTry, noon, 0)
			heard(l, reportDone, noon, 1)
			heard(l, reportAgain, noon, 2)
		},
		"was refused, and stands in the log": func(l *ledger, b *logCheck) {
			heard(l, reportTry, noon, 0)
			heard(l, reportRefused, noon, 0)
			entry(b, "c", journal.Entry{Seq: 1, Command: command})
		},
		"an instant 1m0s earlier": func(l *ledger, b *logCheck) {
			heard(l, reportTry, noon, 0)
			heard(l, reportDone, noon.Add(-time.Minute), 1)
			entry(b, "c", journal.Entry{Seq: 1, Command: command, At: noon.Add(-time.Minute)})
		},
		"made entry 1 of c and entry 2 of c": func(_ *ledger, b *logCheck) {
			entry(b, "c", journal.Entry{Seq: 1, Command: other})
			entry(b, "c", journal.Entry{Seq: 2, Command: other})
		},
		"entry 3 follows 1": func(_ *ledger, b *logCheck) {
			entry(b, "c", journal.Entry{Seq: 1})
			entry(b, "c", journal.Entry{Seq: 3})
		},
		// the warning came before the transition that is taken back
		"entries 1 and 4 both say": func(_ *ledger, b *logCheck) {
			entry(b, "c", journal.Entry{Seq: 1, Kind: journal.Warned, Deadline: timer})
			entry(b, "c", journal.Entry{Seq: 2, Kind: journal.Stayed})
			entry(b, "c", journal.Entry{Seq: 3, Kind: journal.TakenBack, TakesBack: 2})
			entry(b, "c", journal.Entry{Seq: 4, Kind: journal.Warned, Deadline: timer})
		},
		"entries 1 and 2 both say": func(_ *ledger, b *logCheck) {
			entry(b, "c", journal.Entry{Seq: 1, Kind: journal.Warned, Deadline: timer})
			entry(b, "c", journal.Entry{Seq: 2, Kind: journal.Warned, Deadline: timer})
		},
		"1ms early": func(_ *ledger, b *logCheck) {
			entry(b, "c", journal.Entry{Seq: 1, At: noon.Add(time.Millisecond)})
		},
		"has passed": func(_ *ledger, b *logCheck) {
			entry(b, "c", journal.Entry{Seq: 1, Kind: journal.Expired, Deadline: journal.DeadlineEvent{Timer: "legal", Due: noon}})
		},
		"never opened":  func(_ *ledger, b *logCheck) { entry(b, "c", ordered) },
		"never ordered": func(_ *ledger, b *logCheck) { entry(b, "kid", born(1, "c")) },
		"ordered 2 times": func(_ *ledger, b *logCheck) {
			entry(b, "c", ordered)
			entry(b, "d", ordered)
			entry(b, "kid", born(1, "c"))
		},
		"its parent knows": func(_ *ledger, b *logCheck) {
			entry(b, "c", ordered)
			entry(b, "kid", born(1, "c"))
			entry(b, "kid", journal.Entry{Seq: 2, Kind: journal.Moved, Outcome: "done"})
		},
		"told twice": func(_ *ledger, b *logCheck) {
			entry(b, "c", journal.Entry{Seq: 1, Kind: journal.ChildEnded, Child: journal.RelativeEvent{ID: "kid"}})
			entry(b, "c", journal.Entry{Seq: 2, Kind: journal.ChildEnded, Child: journal.RelativeEvent{ID: "kid"}})
		},
		"under fence 1, after 7 under 2": func(l *ledger, _ *logCheck) {
			l.record("n1", &line{What: reportFence, District: "north", Fence: 1, Position: 8})
			l.record("n0", &line{What: reportFence, District: "north", Fence: 2, Position: 7})
		},
		"after fence 3 was given at 9": func(l *ledger, _ *logCheck) {
			l.record("n1", &line{What: reportFence, District: "north", Fence: 2, Position: 10})
			l.granted(grant{district: "north", fence: 3, log: 9})
		},
	} {
		t.Run(words, func(t *testing.T) {
			l := newLedger()
			b := newLogCheck(l, noon)
			story(l, b)
			b.checkCommands(l)
			b.checkChildren(l)
			l.checkFences()
			said := strings.Join(l.broken(), "\n")
			if !strings.Contains(said, words) || (said == "") != (words == "") {
				t.Errorf("said %q", said)
			}
		})
	}
}
