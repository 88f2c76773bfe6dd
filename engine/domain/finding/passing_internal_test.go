package finding

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/indicator"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// passFrom returns a pass from one unit to another in entry seq, by a sender who got the case on 2 March.
func passFrom(kind loop.Kind, seq int64, from, to string) attribution.Pass {
	return attribution.Pass{
		Kind: kind, Seq: seq, Since: march(2, 8),
		By: attribution.Participant{Unit: from}, To: []attribution.Participant{{Unit: to}},
	}
}

// withPasses gives the case of s its passes, and returns evidence that cites them all.
func withPasses(s *search, passes ...attribution.Pass) (route []loop.Evidence) {
	s.allPasses, s.hasPasses = passes, true
	for i := range passes {
		route = append(route, loop.Evidence{Index: i})
	}
	return route
}

func TestOnlyPingPongIndicatorsDetectLoops(t *testing.T) {
	for id, want := range map[string]bool{"ping-pong": true, "ping-pong-officers": true, "passed-on": false} {
		wantEqual(t, id, IsLoop(id), want)
	}
}

// The case is opened in the step "examine", and is passed in entry 2. The rows give entry 3.
func TestDisputeEndsWithNewStepOrWithHeadsDecision(t *testing.T) {
	newStep, assigned := journal.Entry{To: "sign"}, journal.Entry{Kind: journal.Assigned, Actor: "hal"}
	byChair := func(kind journal.Kind) journal.Entry { return journal.Entry{Kind: kind, Actor: "chair"} }
	for _, c := range []struct {
		name string
		kind loop.Kind
		next journal.Entry
		want bool
	}{
		{"a return, then a new step", loop.SendBack, newStep, true},
		{"a return, then the old step", loop.SendBack, journal.Entry{To: "examine"}, false},
		{"a return, then a wait", loop.SendBack, journal.Entry{To: "papers", Wait: procedure.WaitsForApplicant}, false},
		{"a return, then an assignment", loop.SendBack, assigned, false},
		{"a blocked return, then a new step", loop.Blocked, newStep, true},
		{"a release, then an assignment", loop.Release, assigned, true},
		{"a release, then a claim", loop.Release, journal.Entry{Kind: journal.Claimed}, false},
		{"a forward, then an assignment by one side", loop.Forward, assigned, false},
		{"a forward, then an assignment by the chair", loop.Forward, byChair(journal.Assigned), true},
		{"a forward, then a forward by the chair", loop.Forward, byChair(journal.Forwarded), true},
		{"a forward, then a note by the chair", loop.Forward, byChair(journal.Noted), false},
	} {
		c.next.At = march(4, 9)
		s := searchIn(t, "ping-pong", journal.Entry{To: "examine"}, journal.Entry{To: "examine"}, c.next)
		for _, e := range s.Entries {
			e.Before.State = s.Case.State
		}
		wantEqual(t, c.name, s.isSettled(withPasses(s, passFrom(c.kind, 2, "land", "works"))), c.want)
	}
}

// Works forwards the case to land in entry 2, and land forwards it back in entry 3.
func TestUnitsDisputeCaseUntilItChangesState(t *testing.T) {
	for movedIn, want := range map[int][]string{1: {"land", "works"}, 4: nil} {
		s := searchIn(t, "ping-pong", make([]journal.Entry, 4)...)
		for _, e := range s.Entries[movedIn:] {
			e.Before.State = s.Case.State
		}
		route := withPasses(s, passFrom(loop.Forward, 2, "works", "land"), passFrom(loop.Forward, 3, "land", "works"))
		s.reportPasses(loop.Judgement{Verdict: loop.PingPong, Evidence: route})
		wantEqual(t, fmt.Sprint("disputing units if it moved in entry ", movedIn), s.found[0].DisputingUnits, want)
		wantEqual(t, "is settled", s.found[0].IsSettled, want == nil)
	}
}

func TestOnlyLoopOfForwardsOrReturnsCoversDelay(t *testing.T) {
	for kind, want := range map[loop.Kind]int{loop.Forward: 1, loop.SendBack: 1, loop.Blocked: 1, loop.Release: 0} {
		s := searchIn(t, "ping-pong", journal.Entry{}, journal.Entry{At: march(3, 9)})
		route := withPasses(s, passFrom(kind, 2, "land", "works"))
		s.reportPasses(loop.Judgement{Party: loop.Party{Unit: "land"}, Verdict: loop.PingPong, Evidence: route})
		wantEqual(t, "loops of the kind "+string(kind), len(s.loops), want)
	}
}

func TestRepeatedPassesAreListedOnceWithLongestBudgetOfTheirStep(t *testing.T) {
	pass := func(kind loop.Kind, seq int64, to, step string, hours time.Duration) attribution.Pass {
		p := passFrom(kind, seq, "land", to)
		p.Step, p.Allowed, p.Limit = step, hours*time.Hour, workingDays(int64(hours/8))
		return p
	}
	s := searchIn(t, "passed-on", slices.Repeat([]journal.Entry{{At: march(3, 9)}}, 8)...)
	s.Case.Outcome = procedure.Done
	route := withPasses(s,
		pass(loop.Blocked, 2, "works", "examine", 8),
		pass(loop.Blocked, 3, "works", "examine", 16),
		pass(loop.Blocked, 4, "works", "sign", 24),
		pass(loop.Blocked, 5, "board", "examine", 8),
		pass(loop.Forward, 6, "works", "examine", 8),
	)
	s.allPasses[0].Related = []int64{8}
	s.reportPasses(loop.Judgement{Party: loop.Party{Unit: "land"}, Verdict: loop.PassedOn, Evidence: route})

	listed := func(kind loop.Kind, last int64, to string, times int, days int64) Pass {
		return Pass{
			Kind: kind, By: Party{Unit: "land"}, To: []Party{{Unit: to}}, Times: times, Last: last,
			Allowed: time.Duration(days) * 8 * time.Hour, Limit: workingDays(days),
		}
	}
	f := s.found[0]
	wantEqual(t, "passes", f.Passes, []Pass{
		listed(loop.Blocked, 3, "works", 2, 2), listed(loop.Blocked, 4, "works", 1, 3),
		listed(loop.Blocked, 5, "board", 1, 2), listed(loop.Forward, 6, "works", 1, 2),
	})
	wantEqual(t, "parties", f.Parties, []Party{{Part: Returned, Unit: "land"}})
	wantEqual(t, "evidence", f.Evidence, []int64{2, 3, 4, 5, 6, 8})
	wantEqual(t, "is a settled loop", f.IsSettled, false)
}

func TestRouteIsNoteThatSaysOnlyWhoSentCaseToWhom(t *testing.T) {
	var f Finding
	wantEqual(t, "a finding without passes is a route", f.IsRoute(), false)
	wantEqual(t, "its severity", f.Severity(&Indicator{Severity: indicator.Serious}), indicator.Serious)

	var want []Pass
	for _, unit := range []string{"land", "works"} {
		p := passFrom(loop.Forward, 2, unit, "board")
		p.IsEmpty, p.Allowed, p.Limit = true, 8*time.Hour, workingDays(1)
		f.addPass(p, loop.Party{}, 0)
		to := []Party{{Unit: "board"}}
		want = append(want, Pass{Kind: loop.Forward, By: Party{Unit: unit}, To: to, Times: 1, Last: 2})
	}
	wantEqual(t, "passes of a route", f.Passes, want)
	wantEqual(t, "severity of a route", f.Severity(&Indicator{Severity: indicator.Serious}), Note)
}

// Entry n is made on day n. Lou is in a loop from entry 6. Lea has released the case too often from entry 7, and is
// in a loop only when the case comes back in entry 9.
func TestFindingOfLoopDatesFromWhenItsOwnPartyWasFirstInLoop(t *testing.T) {
	var entries []journal.Entry
	var passes []attribution.Pass
	for day := 1; day <= 10; day++ {
		entries = append(entries, journal.Entry{At: march(day, 9)})
	}
	for _, p := range []struct {
		officer   string
		seq, back int64
	}{
		{"lea", 2, 0}, {"lou", 3, 0}, {"lou", 4, 0}, {"lou", 5, 6},
		{"lea", 6, 0}, {"lea", 7, 0}, {"lea", 8, 9}, {"lea", 10, 0},
	} {
		pass := passFrom(loop.Release, p.seq, "land", "land")
		pass.By.Officer, pass.Back = p.officer, p.back
		passes = append(passes, pass)
	}
	passes[0].Related = []int64{10}

	s := searchIn(t, "ping-pong", entries...)
	s.Case.Seq = 10
	withPasses(s, passes...)
	buckPassing{loop.PingPong}.find(s)
	since := map[string]int{}
	for _, f := range s.found {
		since[f.Parties[0].Officer] = f.Since.Day()
	}
	wantEqual(t, "first days", since, map[string]int{"lou": 6, "lea": 9})
}
