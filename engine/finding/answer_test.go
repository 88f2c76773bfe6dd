package finding_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/casefile"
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
		w.decide(&casefile.Command{ID: "a", Event: casefile.EventAnswer, Actor: f.Answerable()[0].Unit + "-a", Questions: []casefile.Question{q},
			Inputs: []casefile.Input{{Name: procedure.NeedReason, Commitment: casefile.Commitment{1}}}})
		if len(w.entries) != before+1 {
			r.Fatalf("the head of %q cannot answer", f.Answerable()[0].Unit)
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
	if (answered < 10 || later < 5) && !testing.Short() { // -short draws too few cases to demand this
		t.Errorf("%d answers, %d looked at later", answered, later)
	}
}
