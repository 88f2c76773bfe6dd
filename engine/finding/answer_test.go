package finding_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/procedure"
)

// An answer is attached to its finding and changes none, and the finding's id stays
// valid whatever happens to the case.
func TestAnAnswerIsNoEvidence(t *testing.T) {
	all, answered, later := machines(t), 0, 0
	rapid.Check(t, func(r *rapid.T) {
		w := newWalk(r, rapid.SampledFrom(all).Draw(r, "procedure"))
		for range rapid.IntRange(2, 25).Draw(r, "steps") {
			w.step()
		}
		w.decide(nil)
		found := w.found(w.entries, w.now)
		if len(found) == 0 {
			return
		}
		i := rapid.IntRange(0, len(found)-1).Draw(r, "finding")
		f := found[i]
		q := casefile.Question{Indicator: f.Indicator, Cites: f.Cites}
		for _, p := range f.Parties {
			q.Parties = append(q.Parties, casefile.Holder{Unit: p.Unit, Officer: p.Officer})
		}
		before := len(w.entries)
		w.decide(&casefile.Command{ID: "a", Event: casefile.EventAnswer, Actor: f.Parties[0].Unit + "-a", Questions: []casefile.Question{q},
			Inputs: []casefile.Input{{Name: procedure.NeedReason, Commitment: casefile.Commitment{1}}}})
		if len(w.entries) != before+1 {
			r.Fatalf("the head of %q cannot answer", f.Parties[0].Unit)
		}
		if diff := cmp.Diff(found, w.found(w.entries, w.now), cmpopts.EquateEmpty()); diff != "" {
			r.Fatalf("the answer changes what is found: %s", diff)
		}
		answer := &w.entries[before]
		h, err := history.Of(w.register, w.machine, w.entries, w.now)
		if err != nil {
			r.Fatal(err)
		}
		if got := finding.AnswersTo(found, i, finding.AnswerEntries(h)); len(got) != 1 || got[0] != answer {
			r.Fatalf("beside %+v stand %v", f, got)
		}
		answered++
		id := finding.ID(found, i)
		for range rapid.IntRange(0, 9).Draw(r, "steps after") {
			w.step()
		}
		for _, g := range w.found(w.entries, w.now) {
			if g.Indicator == f.Indicator && slices.Equal(g.Cites, f.Cites) {
				now := w.found(w.entries, w.now)
				if at := finding.IndexByID(now, id); at < 0 || !slices.Equal(now[at].Cites, f.Cites) {
					r.Fatalf("%s leads to %d of %+v", id, at, now)
				}
				later++
			}
		}
	})
	if (answered < 10 || later < 5) && testenv.Full { // the everyday run draws too few cases to demand this
		t.Errorf("%d answers, %d looked at later", answered, later)
	}
}

func TestAnAnswerFollowsItsEpisode(t *testing.T) {
	w := newTask(t)
	w.play(begun + `
		03/03/2026 09:00 a forward unit=b reason
		03/03/2026 10:00 b forward unit=c reason`)
	id := finding.ID(w.findings(), 0)
	asked := []casefile.Holder{{Unit: "a"}, {Unit: "b"}}
	want := func(indicator string, cites []int64, belongs, isAnswered bool) {
		t.Helper()
		q := casefile.Question{Indicator: indicator, Cites: cites, Parties: asked}
		given := []*casefile.Entry{{Questions: []casefile.Question{q}}}
		found := w.findings()
		if got := len(finding.AnswersTo(found, 0, given)) > 0; got != belongs {
			t.Errorf("an answer to %s %v belongs to %s: %v", indicator, cites, found[0].Indicator, got)
		}
		if got := finding.IsAnswered(found, 0, given); got != isAnswered {
			t.Errorf("an answer to %s %v settles %s: %v", indicator, cites, found[0].Indicator, got)
		}
	}

	want("passed-on", []int64{3, 4}, true, true)

	w.do("03/03/2026 11:00 c forward unit=d reason")
	want("passed-on", []int64{3, 4}, true, false) // nobody has asked c
	asked = append(asked, casefile.Holder{Unit: "c"})
	want("passed-on", []int64{3, 4}, true, true)
	want("passed-on", []int64{1}, false, false)
	want("unknown", []int64{3, 4}, false, false)
	want("idle", []int64{3, 4}, false, false)

	w.do("03/03/2026 14:00 d forward unit=a reason")
	want("passed-on", []int64{3, 4}, true, false)
	want("ping-pong", []int64{3, 4, 5, 6}, true, true)
	if finding.IndexByID(w.findings(), id) != 0 {
		t.Errorf("%s no longer leads to its finding", id)
	}
}

func TestAnAnswerDoesNotCoverALaterPasser(t *testing.T) {
	first, second := finding.Party{Unit: "land", Officer: "an"}, finding.Party{Unit: "land", Officer: "binh"}
	found := []finding.Finding{{Indicator: "passed-on", Cites: []int64{2, 3}, Passes: []finding.Pass{{By: first}}}}
	given := []*casefile.Entry{{Questions: []casefile.Question{{
		Indicator: "passed-on", Cites: []int64{2, 3}, Parties: []casefile.Holder{{Unit: "land", Officer: "an"}},
	}}}}
	if !finding.IsAnswered(found, 0, given) {
		t.Error("IsAnswered with the first passer alone: got false, want true")
	}

	found[0].Passes = append(found[0].Passes, finding.Pass{By: second})
	if finding.IsAnswered(found, 0, given) {
		t.Error("IsAnswered with a second passer: got true, want false")
	}
}
