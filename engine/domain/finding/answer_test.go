package finding_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// See [world.do] for the notation of stories.

// An answer is attached to its finding, and changes no finding. The finding's ID stays valid whatever happens to the
// case.
func TestAnswerAttachesToFindingWithoutChangingIt(t *testing.T) {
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
		if f.IsRoute() { // it asks for no answer
			return
		}
		q := journal.Question{Indicator: f.Indicator, Evidence: f.Evidence}
		for _, p := range f.Parties {
			q.Parties = append(q.Parties, journal.Assignee{Unit: p.Unit, Officer: p.Officer})
		}
		before := len(w.entries)
		w.decide(&decider.Command{ID: "a", Event: journal.EventAnswer, Actor: f.Parties[0].Unit + "-a", Questions: []journal.Question{q},
			Inputs: []journal.Input{{Name: procedure.NeedReason, Commitment: journal.Commitment{1}}}})
		if len(w.entries) != before+1 {
			r.Fatalf("the head of %q cannot answer", f.Parties[0].Unit)
		}
		if diff := cmp.Diff(found, w.found(w.entries, w.now), cmpopts.EquateEmpty()); diff != "" {
			r.Fatalf("the answer changes what is found: %s", diff)
		}
		answer := &w.entries[before]
		h, err := history.Of(w.configLog, w.machine, w.entries, w.now)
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
			// A unit's finding is withdrawn once one of its officers is named. The route that is left is another finding.
			if g.Indicator == f.Indicator && slices.Equal(g.Evidence, f.Evidence) && !g.IsRoute() {
				now := w.found(w.entries, w.now)
				if at := finding.IndexByID(now, id); at < 0 || !slices.Equal(now[at].Evidence, f.Evidence) {
					r.Fatalf("%s leads to %d of %+v", id, at, now)
				}
				later++
			}
		}
	})
	if (answered < 10 || later < 5) && testenv.Full() { // the everyday run draws too few cases to demand this
		t.Errorf("%d answers, %d looked at later", answered, later)
	}
}

func TestAnswerToBuckPassingFindingAppliesOnlyToFindingsThatNameSameOfficer(t *testing.T) {
	an, binh := finding.Party{Unit: "land", Officer: "an"}, finding.Party{Unit: "land", Officer: "binh"}
	given := []*journal.Entry{{Seq: 6, Questions: []journal.Question{{
		Indicator: "passed-on", Evidence: []int64{2, 3}, Parties: []journal.Assignee{{Unit: "land", Officer: "an"}},
	}}}}

	for _, c := range []struct {
		name, indicator     string
		passes              []finding.Pass
		belongs, isAnswered bool
	}{
		{"other entries", "passed-on", []finding.Pass{{By: an, Last: 5}}, true, true},
		{"a later pass", "passed-on", []finding.Pass{{By: an, Last: 7}}, true, false},
		{"only another passer", "passed-on", []finding.Pass{{By: binh, Last: 3}}, false, false},
		{"grown into a loop", "ping-pong", []finding.Pass{{By: an, Last: 3}}, true, false},
	} {
		found := []finding.Finding{{Indicator: c.indicator, Family: finding.BuckPassing, Passes: c.passes}}
		for _, pass := range c.passes {
			found[0].Parties = append(found[0].Parties, pass.By)
			found[0].Evidence = append(found[0].Evidence, pass.Last-1, pass.Last)
		}
		belongs, isAnswered := len(finding.AnswersTo(found, 0, given)) > 0, finding.IsAnswered(found, 0, given)
		if belongs != c.belongs || isAnswered != c.isAnswered {
			t.Errorf("%s: belongs %v, settles %v; want %v, %v", c.name, belongs, isAnswered, c.belongs, c.isAnswered)
		}
	}
}

func TestLongRouteFindingIsStillFoundByItsIDAfterCaseIsForwardedInFullCircle(t *testing.T) {
	w := newTask(t)
	w.play(begun + `
		03/03/2026 09:00 a forward unit=b reason
		03/03/2026 10:00 b forward unit=c reason
		03/03/2026 11:00 c forward unit=d reason`)
	id := finding.ID(w.findings(), 0)
	if open := finding.ToFollowUp(w.findings(), nil); len(open) > 0 {
		t.Errorf("the long route needs a follow-up: %v", open)
	}

	w.do("03/03/2026 14:00 d forward unit=a reason")
	if finding.IndexByID(w.findings(), id) != 0 {
		t.Errorf("%s no longer leads to its finding", id)
	}
}

// Release 0.8.0 also cited entry 9, which ended the idle time of an officer who was within their own turn.
func TestAnswerStillAppliesToDelayThatCitesFewerEntries(t *testing.T) {
	overdue := func(unit string, evidence ...int64) finding.Finding {
		parties := []finding.Party{{Part: finding.Held, Unit: unit}}
		return finding.Finding{Indicator: "overdue", Family: finding.Delay, Parties: parties, Evidence: evidence}
	}
	found := []finding.Finding{overdue("land", 2, 5, 7), overdue("works", 2, 7)}

	asked := journal.Question{Indicator: "overdue", Evidence: []int64{2, 5, 7, 9}, Parties: []journal.Assignee{{Unit: "land"}}}
	answers := []*journal.Entry{{Kind: journal.Answered, Questions: []journal.Question{asked}}}
	if land, works := finding.IsAnswered(found, 0, answers), finding.IsAnswered(found, 1, answers); !land || works {
		t.Errorf("the answer applies to Land: %t, and to Works: %t; want only Land", land, works)
	}
}

// findingOn returns a finding of a built-in detector that names unit.
func findingOn(detector, unit string, evidence ...int64) finding.Finding {
	parties := []finding.Party{{Part: finding.Held, Unit: unit}}
	return finding.Finding{Indicator: detector, Family: finding.FamilyOf(detector), Parties: parties, Evidence: evidence}
}

// The id "idle:2@works" names the indicator idle, entry 2 and the unit Works. want is an index of found, or -1.
func TestIDFollowsFindingThatGainsEvidenceOrTurnsIntoRelatedKind(t *testing.T) {
	type findings = []finding.Finding
	idle := func(evidence ...int64) finding.Finding { return findingOn("idle", "land", evidence...) }
	overdue := findingOn("overdue", "land", 2)
	for _, c := range []struct {
		name, id string
		found    findings
		want     int
	}{
		{"more evidence", "idle:2", findings{idle(1), idle(2, 3)}, 1},
		{"a related kind", "idle:2", findings{overdue}, 0},
		{"its own kind before a related one", "idle:2", findings{overdue, idle(2, 3)}, 1},
		{"the exact evidence before more evidence", "idle:2", findings{idle(2, 3), idle(2)}, 1},
		{"never an unrelated kind", "idle:2", findings{findingOn("missing-apology", "land", 2)}, -1},
		{"the named unit's delay", "idle:2@land", findings{idle(2)}, 0},
		{"never another unit's delay", "idle:2@works", findings{idle(2)}, -1},
	} {
		wantEqual(t, c.name, finding.IndexByID(c.found, c.id), c.want)
	}
}

// Land passed the case on in entry 3. In entry 4 it answers a question about one indicator, which is the key of the
// map. Ping-pong is a more serious kind of buck-passing than passed-on, whereas idle is a delay.
func TestAnswerAboutLoopCoversLesserPassButNotDelay(t *testing.T) {
	passed := findingOn("passed-on", "land", 2, 3)
	passed.Passes = []finding.Pass{{Last: 3}}
	for asked, want := range map[string]bool{"ping-pong": true, "passed-on": true, "idle": false} {
		q := journal.Question{Indicator: asked, Parties: []journal.Assignee{{Unit: "land"}}}
		given := []*journal.Entry{{Seq: 4, Questions: []journal.Question{q}}}
		wantEqual(t, "answered by "+asked, finding.IsAnswered([]finding.Finding{passed}, 0, given), want)
		wantEqual(t, "has an answer from "+asked, len(finding.AnswersTo([]finding.Finding{passed}, 0, given)) > 0, want)
	}
}
