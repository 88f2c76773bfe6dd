package casefile

import (
	"errors"
	"fmt"
	"testing"
)

// leavesNoTrace: after a move is taken back, the case is as it was before the move,
// except for its last entry and minExpect.
func leavesNoTrace(journal []Entry, apply fold) error {
	taken := map[int64]*Case{}
	for i := range journal {
		if journal[i].Kind == TakenBack {
			taken[journal[i].TakesBack] = nil
		}
	}
	var c Case
	for i := range journal {
		e := &journal[i]
		if _, is := taken[e.Seq]; is {
			taken[e.Seq] = c.Clone()
		}
		if err := apply(&c, e); err != nil {
			return err
		}
		if e.Kind != TakenBack {
			continue
		}
		was, is := taken[e.TakesBack], c.Clone()
		is.Seq, is.At, is.fold.minExpect, is.fold.notBefore = was.Seq, was.At, was.fold.minExpect, was.fold.notBefore
		is.fold.lastMove, was.fold.lastMove = lastMove{}, lastMove{}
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

func TestAMoveTakenBackLeavesNoTrace(t *testing.T) {
	w := mistake(t)
	if err := leavesNoTrace(w.journal, Apply); err != nil {
		t.Error(err)
	}
	forgetful := func(c *Case, e *Entry) error {
		visits := c.Visits
		err := Apply(c, e)
		if e.Kind == TakenBack {
			c.Visits = visits
		}
		return err
	}
	if leavesNoTrace(w.journal, forgetful) == nil {
		t.Error("a visit too many is not found")
	}
	if left := WithoutTakenBack(w.journal); len(left) != 2 || left[1].Kind != Claimed {
		t.Errorf("what stands: %+v", left)
	}
}

func TestWhatCannotBeTakenBack(t *testing.T) {
	type put struct{ at, line string }
	pass, back := "dao pass unit=north", "dao take_back"
	for name, x := range map[string]struct {
		puts []put
		code Code
	}{
		"at the last instant":  {[]put{{"02 09:10", pass}, {"02 09:20", back}}, ""},
		"too late":             {[]put{{"02 09:10", pass}, {"02 09:20:00.000001", back}}, CodeFinal},
		"by another":           {[]put{{"02 09:10", pass}, {"02 09:11", "duc take_back"}}, CodeNotYours},
		"twice":                {[]put{{"02 09:10", pass}, {"02 09:11", back}, {"02 09:12", back}}, CodeFinal},
		"somebody has acted":   {[]put{{"02 09:10", pass}, {"02 09:11", "han claim"}, {"02 09:12", back}}, CodeFinal},
		"the opening":          {[]put{{"02 09:01", back}}, CodeFinal},
		"the end":              {[]put{{"02 09:10", pass}, {"02 09:11", "han end"}, {"02 09:12", "han take_back"}}, CodeClosed},
		"a limit is full now":  {[]put{{"04 16:58", pass}, {"04 17:00", back}}, ""},
		"a limit has run out":  {[]put{{"04 16:58", pass}, {"04 17:00:00.000001", back}}, CodeFinal},
		"late before the move": {[]put{{"05 08:00", pass}, {"05 08:01", back}}, ""},
	} {
		w, err := newWorld(t, lean), error(nil)
		w.do(t, "2026-03-02 09:00", "dao open")
		for _, p := range x.puts {
			err = w.send(t, w.cmd(p.line), at("2026-03-"+p.at))
		}
		var r *Refusal
		if errors.As(err, &r); (r == nil) != (x.code == "") || r != nil && r.Code != x.code {
			t.Errorf("%s: last command = %v; want refusal code %q (no refusal if that is empty)", name, err, x.code)
		}
	}
}

// Only a forged journal has such an entry. The case has no snapshot that it could restore.
func TestApplyRefusesToTakeBackNothing(t *testing.T) {
	w := newWorld(t, lean)
	w.do(t, "2026-03-02 09:00", "dao open")

	var fault *FoldError
	if err := Apply(w.c, &Entry{Seq: w.c.Seq + 1, At: w.c.At, Kind: TakenBack}); !errors.As(err, &fault) {
		t.Error(err)
	}
}
