package decider

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// For the notation of times and commands, see world_test.go.

// Each law is a function that returns an error if a history breaks it. Each runs on random histories, and on a history
// with a planted bug that it must find.

type fold func(*casefile.Case, *journal.Entry) error

// foldsToState checks that folding the journal gives the case that Decide worked on.
func foldsToState(h *history, apply fold) error {
	var c casefile.Case
	for i := range h.journal {
		if err := apply(&c, &h.journal[i]); err != nil {
			return err
		}
	}
	if contentOf(&c) != contentOf(h.buf.After()) {
		return fmt.Errorf("the journal folds to %+v, not to %+v", c, *h.buf.After())
	}
	return nil
}

// prefixPlusRest checks that folding can be interrupted. Folding the first cut entries, passing the case through keep,
// and folding the rest must equal folding the whole journal.
func prefixPlusRest(h *history, cut int, keep func(*casefile.Case) *casefile.Case) error {
	var whole casefile.Case
	prefix := &casefile.Case{}
	for i := range h.journal {
		if i == cut {
			prefix = keep(prefix)
		}
		if err := errors.Join(casefile.Apply(&whole, &h.journal[i]), casefile.Apply(prefix, &h.journal[i])); err != nil {
			return err
		}
	}
	if contentOf(&whole) != contentOf(prefix) {
		return fmt.Errorf("kept after %d entries: %+v, whole %+v", cut, *prefix, whole)
	}
	return nil
}

// oneAssignee checks the case after every entry. An open case is assigned to one unit and role, has a duty, and has
// either a due time or a stated wait. An ended case has none of these.
func oneAssignee(h *history) error {
	var c casefile.Case
	for i := range h.journal {
		e := &h.journal[i]
		if err := casefile.Apply(&c, e); err != nil {
			return err
		}
		s := casefile.StatusOf(h.m, &c)
		held := s.Assignee.Unit != "" && s.Assignee.Role != ""
		waits := !s.Due.IsZero() || s.Wait == journal.WaitSuspended || !s.NoDueReason.IsZero()
		if held == c.Ended() || !c.Ended() && (s.Duty.IsZero() || !waits) || e.Assignee.IsZero() != c.Ended() {
			return fmt.Errorf("after entry %d: %+v, the entry names %+v", e.Seq, s, e.Assignee)
		}
	}
	return nil
}

// sameWithSweeps checks that the same steps give the same journal bytes with sweeps in between.
func sameWithSweeps(tb testing.TB, h *history, sweeps []time.Time, sweep func(*world, time.Time)) error {
	w := h.fresh()
	all := slices.Clone(h.steps)
	for _, at := range sweeps {
		all = append(all, step{at: at})
	}
	slices.SortStableFunc(all, func(a, b step) int { return a.at.Compare(b.at) })
	for _, s := range all {
		if s.cmd == nil {
			sweep(w, s.at)
			continue
		}
		_ = w.send(tb, s.cmd, s.at)
	}
	last := h.steps[len(h.steps)-1].at
	w.sweep(tb, last.In(local).Format("2006-01-02 15:04:05.999999"))
	if !slices.EqualFunc(h.bytes, w.bytes, bytes.Equal) {
		return fmt.Errorf("%d entries without, %d with sweeps", len(h.bytes), len(w.bytes))
	}
	return nil
}

// standingTransitions returns the transitions in entries that were not undone. Package history cannot be asked, because
// it imports this package.
func standingTransitions(entries []journal.Entry) (standing []journal.Entry) {
	for _, e := range entries {
		if e.TakesBack > 0 {
			standing = slices.DeleteFunc(standing, func(earlier journal.Entry) bool { return earlier.Seq >= e.TakesBack })
		} else if e.IsTransition() {
			standing = append(standing, e)
		}
	}
	return standing
}

// fourEyes checks that nobody who checked or inspected the case also signed it.
func fourEyes(journalEntries []journal.Entry) error {
	persons := map[string]bool{}
	for _, e := range standingTransitions(journalEntries) {
		if e.Kind != journal.Moved {
			continue
		}
		for _, p := range []string{e.Actor, e.For} {
			switch e.Event {
			case "checked", "inspected":
				persons[p] = p != ""
			case "sign":
				if persons[p] {
					return fmt.Errorf("entry %d: %s checked and signs", e.Seq, p)
				}
			}
		}
	}
	return nil
}

// decidedAgain checks that deciding each recorded command again at its recorded time, as an audit does, gives the
// recorded bytes.
func decidedAgain(h *history, journalEntries []journal.Entry) error {
	o := journalEntries[0].Opening
	c := &casefile.Case{ID: o.Case, District: o.District, Applicant: o.Applicant, Parent: o.Parent, Follows: o.Follows, Predecessor: o.Predecessor}
	var buf Decision
	for i := 0; i < len(journalEntries); {
		err := Decide(h.m, h.cal, h.org, c, CommandOf(h.m, c, &journalEntries[i]), journalEntries[i].At, &buf)
		if r := (*casefile.Refusal)(nil); err != nil && !errors.As(err, &r) {
			return err
		}
		if len(buf.Entries) == 0 {
			return fmt.Errorf("entry %d is not decided again: %v", journalEntries[i].Seq, err)
		}
		for k := range buf.Entries {
			if i == len(journalEntries) {
				break
			}
			if a, b := journal.EncodeEntry(nil, [32]byte{}, &buf.Entries[k]), journal.EncodeEntry(nil, [32]byte{}, &journalEntries[i]); !bytes.Equal(a, b) {
				return fmt.Errorf("entry %d reads %+v, decided again %+v", journalEntries[i].Seq, journalEntries[i], buf.Entries[k])
			}
			if err := casefile.Apply(c, &journalEntries[i]); err != nil {
				return err
			}
			i++
		}
	}
	return nil
}

// checkLaws runs all laws on a drawn history.
func (h *history) checkLaws(r *rapid.T, tb testing.TB) {
	first, last := h.steps[0].at, h.steps[len(h.steps)-1].at
	sweeps := make([]time.Time, rapid.IntRange(0, 8).Draw(r, "sweeps"))
	for i := range sweeps {
		sweeps[i] = first.Add(time.Duration(rapid.Int64Range(0, int64(last.Sub(first)/time.Microsecond)).Draw(r, "sweep")) * time.Microsecond)
	}
	h.sweep(tb, last.In(local).Format("2006-01-02 15:04:05.999999"))
	for _, law := range []struct {
		name string
		err  error
	}{
		{"fold", foldsToState(h, casefile.Apply)},
		{"prefix", prefixPlusRest(h, rapid.IntRange(0, len(h.journal)-1).Draw(r, "cut"), (*casefile.Case).Clone)},
		{"holder", oneAssignee(h)},
		{"sweeps", sameWithSweeps(tb, h, sweeps, func(w *world, at time.Time) { _ = w.send(tb, nil, at) })},
		{"eyes", fourEyes(h.journal)},
		{"again", decidedAgain(h, h.journal)},
		{"taken back", leavesNoTrace(h.journal, casefile.Apply)},
	} {
		if law.err != nil {
			r.Errorf("law %q is broken: %v", law.name, law.err)
		}
	}
}

func TestCaseAndJournalInvariantsHoldAfterRandomCommandSequences(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) { walk(r, t).checkLaws(r, t) })
}

// fixedHistory returns a history with everything that the planted bugs affect.
func fixedHistory(t *testing.T) *history {
	h := permitHistory(t)
	for _, s := range []struct{ at, line string }{
		{"2026-03-02 09:00", "dao open application owner_name=An floors=9 unit=north"},
		{"2026-03-02 10:00", "hoa claim"},
		{"2026-03-02 11:00", "hoa forward unit=desk reason=x"},
		{"2026-03-02 13:00", "dao forward unit=north reason=x"},
		{"2026-03-06 10:00", "hoa checked"},
	} {
		h.step(t, step{at(s.at), h.cmd(s.line)})
	}
	h.step(t, step{at("2026-03-09 10:00"), &Command{Event: journal.EventChildEnded, End: &ChildEnd{
		Case: h.c.Children[0].ID, State: "agreed", Outcome: procedure.Done, At: at("2026-03-06 15:00"),
	}}})
	h.step(t, step{at("2026-03-10 10:00"), h.cmd("lam sign proposal=grant")})
	return h
}

func TestCaseAndJournalInvariantChecksDetectDeliberatelyInjectedBugs(t *testing.T) {
	h := fixedHistory(t)
	if h.c.State != "collect" {
		t.Fatalf("the fixed history ends in %s after %q; want collect", h.c.State, h.kinds(len(h.journal)))
	}
	forgetful := func(c *casefile.Case, e *journal.Entry) error {
		err := casefile.Apply(c, e)
		if e.Kind == journal.Forwarded {
			c.Fold.Handovers = c.Fold.Handovers[:0]
		}
		return err
	}
	lossy := func(c *casefile.Case) *casefile.Case {
		c = c.Clone()
		c.Fold.Actions = nil
		return c
	}
	headless, altered := slices.Clone(h.journal), slices.Clone(h.journal)
	headless[1].Assignee = journal.Assignee{}
	altered[4].Deadline.Due = altered[4].Deadline.Due.Add(time.Hour)
	lazy := func(w *world, at time.Time) { // records an expiry at the time of the sweep, not at its own time
		_ = w.send(t, nil, at)
		if n := len(w.bytes); n > 0 && w.journal[n-1].Kind == journal.Expired {
			e := w.journal[n-1]
			e.At = at
			w.bytes[n-1] = journal.EncodeEntry(nil, [32]byte{}, &e)
		}
	}
	signedAlone := []journal.Entry{
		{Seq: 1, Kind: journal.Opened, Event: "open", Actor: "dao"},
		{Seq: 2, Kind: journal.Moved, Event: "checked", Actor: "hoa"},
		{Seq: 3, Kind: journal.Moved, Event: "sign", Actor: "hoa"},
	}
	headlessWorld := *h.world
	headlessWorld.journal = headless
	for name, err := range map[string]error{
		"fold":   foldsToState(h, forgetful),
		"prefix": prefixPlusRest(h, len(h.journal)-1, lossy),
		"holder": oneAssignee(&history{world: &headlessWorld}),
		"sweeps": sameWithSweeps(t, h, []time.Time{at("2026-03-05 12:00")}, lazy),
		"eyes":   fourEyes(signedAlone),
		"again":  decidedAgain(h, altered),
	} {
		if err == nil {
			t.Errorf("%s: the planted fault is not found", name)
		}
	}
	for name, err := range map[string]error{
		"fold":   foldsToState(h, casefile.Apply),
		"prefix": prefixPlusRest(h, len(h.journal)-1, (*casefile.Case).Clone),
		"holder": oneAssignee(h),
		"sweeps": sameWithSweeps(t, h, []time.Time{at("2026-03-05 12:00")}, func(w *world, at time.Time) { _ = w.send(t, nil, at) }),
		"eyes":   fourEyes(h.journal),
		"again":  decidedAgain(h, h.journal),
	} {
		if err != nil {
			t.Errorf("%s without a fault: %v", name, err)
		}
	}
}
