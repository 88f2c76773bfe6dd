package decider

import (
	"errors"
	"fmt"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

// leavesNoTrace checks that, after a transition is taken back, the case is as it was before that transition. It ignores
// the bookkeeping fields, such as Seq and MinExpect.
func leavesNoTrace(journalEntries []journal.Entry, apply fold) error {
	taken := map[int64]*casefile.Case{}
	for i := range journalEntries {
		if journalEntries[i].Kind == journal.TakenBack {
			taken[journalEntries[i].TakesBack] = nil
		}
	}
	var c casefile.Case
	for i := range journalEntries {
		e := &journalEntries[i]
		if _, is := taken[e.Seq]; is {
			taken[e.Seq] = c.Clone()
		}
		if err := apply(&c, e); err != nil {
			return err
		}
		if e.Kind != journal.TakenBack || e.RevokesRequest() { // a revoked request still counts
			continue
		}
		was, is := taken[e.TakesBack], c.Clone()
		is.Seq, is.At, is.Fold.MinExpect, is.Fold.NotBefore = was.Seq, was.At, was.Fold.MinExpect, was.Fold.NotBefore
		is.Fold.LastTransition, was.Fold.LastTransition = casefile.LastTransition{}, casefile.LastTransition{}
		if contentOf(is) != contentOf(was) {
			return fmt.Errorf("entry %d leaves %+v, not %+v", e.Seq, is, was)
		}
	}
	return nil
}

// mistake returns a case that was passed on by mistake and taken back ten minutes later.
func mistake(t *testing.T) *world {
	w := newWorld(t, lean)
	w.do(t, "2026-03-02 09:00", "dao open")
	w.do(t, "2026-03-02 09:05", "dao claim")
	w.do(t, "2026-03-02 09:10", "dao pass unit=north")
	w.do(t, "2026-03-02 09:20", "dao take_back")
	return w
}

func TestUndoingTransitionRestoresCaseStateFromBeforeTransition(t *testing.T) {
	w := mistake(t)
	if err := leavesNoTrace(w.journal, casefile.Apply); err != nil {
		t.Error(err)
	}
	forgetful := func(c *casefile.Case, e *journal.Entry) error {
		visits := c.Visits
		err := casefile.Apply(c, e)
		if e.Kind == journal.TakenBack {
			c.Visits = visits
		}
		return err
	}
	if leavesNoTrace(w.journal, forgetful) == nil {
		t.Error("a visit too many is not found")
	}
	if left := standingTransitions(w.journal); len(left) != 0 {
		t.Errorf("what stands: %+v", left)
	}
}

func TestUndoOfTransitionIsRefusedAfterTenMinutesOrByAnotherOfficer(t *testing.T) {
	type put struct{ at, line string }
	pass, back := "dao pass unit=north", "dao take_back"
	for name, x := range map[string]struct {
		puts []put
		code casefile.Code
	}{
		"at the last instant":  {[]put{{"02 09:10", pass}, {"02 09:20", back}}, ""},
		"too late":             {[]put{{"02 09:10", pass}, {"02 09:20:00.000001", back}}, casefile.CodeFinal},
		"by another":           {[]put{{"02 09:10", pass}, {"02 09:11", "duc take_back"}}, casefile.CodeNotYours},
		"twice":                {[]put{{"02 09:10", pass}, {"02 09:11", back}, {"02 09:12", back}}, casefile.CodeFinal},
		"somebody has acted":   {[]put{{"02 09:10", pass}, {"02 09:11", "han claim"}, {"02 09:12", back}}, casefile.CodeFinal},
		"the opening":          {[]put{{"02 09:01", back}}, casefile.CodeFinal},
		"the end":              {[]put{{"02 09:10", pass}, {"02 09:11", "han end"}, {"02 09:12", "han take_back"}}, casefile.CodeClosed},
		"a limit is full now":  {[]put{{"04 16:58", pass}, {"04 17:00", back}}, ""},
		"a limit has run out":  {[]put{{"04 16:58", pass}, {"04 17:00:00.000001", back}}, casefile.CodeFinal},
		"late before the move": {[]put{{"05 08:00", pass}, {"05 08:01", back}}, ""},
	} {
		w, err := newWorld(t, lean), error(nil)
		w.do(t, "2026-03-02 09:00", "dao open")
		for _, p := range x.puts {
			err = w.send(t, w.cmd(p.line), at("2026-03-"+p.at))
		}
		var r *casefile.Refusal
		if errors.As(err, &r); (r == nil) != (x.code == "") || r != nil && r.Code != x.code {
			t.Errorf("%s: last command = %v; want refusal code %q (no refusal if that is empty)", name, err, x.code)
		}
	}
}

// Only a forged journal has such an entry. The case has no snapshot that it could restore.
func TestApplyRejectsUndoEntryWhenNoTransitionCanBeUndone(t *testing.T) {
	w := newWorld(t, lean)
	w.do(t, "2026-03-02 09:00", "dao open")

	var fieldErr *casefile.FoldError
	if err := casefile.Apply(w.c, &journal.Entry{Seq: w.c.Seq + 1, At: w.c.At, Kind: journal.TakenBack}); !errors.As(err, &fieldErr) {
		t.Error(err)
	}
}
