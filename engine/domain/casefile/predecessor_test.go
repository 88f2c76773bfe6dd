package casefile

import (
	"reflect"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestRequestForDocumentsIsAStopOnlyIfTheCaseLeavesItsState(t *testing.T) {
	request := []procedure.IssuedDocument{procedure.SupplementRequest}
	for kind, want := range map[journal.Kind][]string{journal.Moved: {"ask"}, journal.Stayed: nil} {
		var p PredecessorBuilder
		p.noteStop(&journal.Entry{Kind: kind, Event: "ask", Issued: request})
		if !slices.Equal(p.stops, want) {
			t.Errorf("%s: the stops are %q, want %q", kind, p.stops, want)
		}
	}
}

func TestCaseFiledAtTheDeskMayShareTheOriginOnlyOfACaseThatItReplaces(t *testing.T) {
	for _, tt := range []struct {
		name    string
		earlier Case
		want    bool
	}{
		{"voided", Case{ID: "first", Voided: true}, true},
		{"voided as a duplicate", Case{ID: "first", Voided: true, Fold: FoldState{isDuplicate: true}}, false},
		{"refused", Case{ID: "first", Outcome: procedure.Refused}, false},
	} {
		p := PredecessorBuilder{Number: "0001", c: tt.earlier}
		opening := journal.Entry{Actor: "an", Opening: &journal.Opening{Origin: tt.earlier.Application("0001")}}
		if got := p.matchesOrigin(&opening); got != tt.want {
			t.Errorf("the earlier case was %s: the origin matches = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestPredecessorNamesTheFirstOfTheTimersThatWereDueSoonest(t *testing.T) {
	ended := march(3, 9)
	p := PredecessorBuilder{c: Case{Outcome: procedure.Withdrawn, StepTimer: sla.Timer{Stopped: ended}}}
	p.c.Timers = []sla.Timer{
		{Name: "answer", Stopped: ended, Due: march(6, 17)},
		{Name: "draft", Stopped: ended, Due: march(4, 17)},
		{Name: "survey", Stopped: ended, Due: march(4, 17)},
	}
	if got := p.Predecessor(""); got.Timer != "draft" || !got.Due.Equal(march(4, 17)) {
		t.Errorf("the timer is %s, due at %v, want draft, due on 4 March", got.Timer, got.Due)
	}
}

// The voided case was opened on 9 March.
func TestReplacementInheritsTheEarliestReceiptOfTheVoidedCase(t *testing.T) {
	for _, tt := range []struct {
		name                   string
		arrived, started, want int // days of March
	}{
		{"received at the opening", 9, 10, 9},
		{"a timer started earlier", 9, 5, 5},
		{"stated to have arrived earlier", 4, 10, 4},
	} {
		p := PredecessorBuilder{c: Case{
			Voided: true, Outcome: procedure.Cancelled, Opened: march(9, 9), Arrived: march(tt.arrived, 9),
			Timers: []sla.Timer{{Name: "legal", FirstStarted: march(tt.started, 9)}},
		}}
		if got := p.Predecessor("").ReceivedAt; !got.Equal(march(tt.want, 9)) {
			t.Errorf("%s: received at %v, want %d March", tt.name, got, tt.want)
		}
	}
}

func TestReplacementInheritsNoHoldersOrEntryNumbersAndLeavesTheVoidedCaseAlone(t *testing.T) {
	p := PredecessorBuilder{c: Case{Voided: true, Outcome: procedure.Cancelled}}
	p.c.Timers = []sla.Timer{{Name: "legal", Past: []sla.PastLimit{{Run: 1, Seq: 4}}}}
	p.c.Fold.Visits = []sla.StateVisit{{Step: "check", Holder: sla.Holder{Unit: "land"}, TakenBy: "an"}}

	got := p.Predecessor("")
	if want := []sla.StateVisit{{Step: "check"}}; !reflect.DeepEqual(got.Visits, want) {
		t.Errorf("the inherited visits are %+v, want %+v", got.Visits, want)
	}
	if inherited, own := got.Timers[0].Past[0].Seq, p.c.Timers[0].Past[0].Seq; inherited != 0 || own != 4 {
		t.Errorf("the past limit names entry %d in the copy and %d in the voided case, want 0 and 4", inherited, own)
	}
}

func TestOnlyTheTimerThatStoppedLastRunsOnAfterARefusalIsVoided(t *testing.T) {
	p := PredecessorBuilder{isRefused: true}
	p.c.Timers = []sla.Timer{{Name: "draft", Stopped: march(3, 9)}, {Name: "legal", Stopped: march(4, 9)}}
	for timer, want := range map[string]bool{"draft": false, "legal": true} {
		if got := p.runsOn(timer); got != want {
			t.Errorf("runsOn(%s) = %v, want %v", timer, got, want)
		}
	}
}

// The step began on 2 March and is due on the 6th. An claimed the case on the 3rd, and each entry is on the 4th.
func TestLastAssigneesVisitKeepsItsDatesUntilTheStepOrTheOfficerChanges(t *testing.T) {
	began, claimed, now, due := march(2, 9), march(3, 9), march(4, 9), march(6, 17)
	pauses := []calendar.Pause{{From: now}}
	for _, tt := range []struct {
		name, officer string
		step          sla.Timer
		want          assigneeVisit
	}{
		{
			"nothing changes", "an", sla.Timer{Started: began, Due: due},
			assigneeVisit{since: began, due: due, from: began, claimed: claimed},
		},
		{
			"a colleague takes over", "binh", sla.Timer{Started: began, Due: due},
			assigneeVisit{since: began, due: due, from: now, claimed: now},
		},
		{
			"the step awaits an opinion", "an", sla.Timer{Active: true, Started: began, Pauses: pauses},
			assigneeVisit{since: began, due: due, from: began, claimed: claimed},
		},
		{
			"the next step starts paused", "an", sla.Timer{Active: true, Started: now, Pauses: pauses},
			assigneeVisit{since: now, from: now, claimed: now},
		},
	} {
		an := journal.Assignee{Unit: "land", Officer: "an"}
		visit := assigneeVisit{Assignee: an, since: began, due: due, from: began, claimed: claimed}
		c := Case{Assignee: an.WithOfficer(tt.officer), StepTimer: tt.step}
		tt.want.Assignee = c.Assignee
		if got := visit.after(&journal.Entry{At: now}, &c); got != tt.want {
			t.Errorf("%s:\ngot  %+v\nwant %+v", tt.name, got, tt.want)
		}
	}
}

// The case reached the unit on 2 March. An was on leave on the 3rd, with Binh standing in, and claimed it on the 4th.
func TestLeaveBeforeAClaimCountsOnlyForTheSoleOfficerOfARole(t *testing.T) {
	third := calendar.DateOf(2026, 3, 3)
	file := organisation.File{
		District: "ward",
		Units: []organisation.Unit{{ID: "land", Officers: []organisation.Officer{
			{ID: "an", Roles: []string{"clerk", "surveyor"}}, {ID: "binh", Roles: []string{"clerk"}},
		}}},
		Leave: []organisation.Leave{{Officer: "an", Substitute: "binh", From: third, To: third}},
	}
	org, err := new(organisation.Timeline).With(1, march(1, 9), weekdays(t).Zone(), file.Facts())
	if err != nil {
		t.Fatal(err)
	}
	surveyor := journal.Assignee{Unit: "land", Role: "surveyor", Officer: "an"}

	for _, tt := range []struct {
		name     string
		org      *organisation.Timeline
		assignee journal.Assignee
		want     []calendar.Pause
	}{
		{"the only surveyor", org, surveyor, []calendar.Pause{{From: march(3, 0), To: march(4, 0)}}},
		{"one of two clerks", org, journal.Assignee{Unit: "land", Role: "clerk", Officer: "an"}, nil},
		{"nobody had the case", org, journal.Assignee{}, nil},
		{"the staff is unknown", nil, surveyor, nil},
	} {
		visit := assigneeVisit{Assignee: tt.assignee, from: march(2, 9), claimed: march(4, 9)}
		if got := visit.absences(tt.org, march(5, 9)); !slices.Equal(got, tt.want) {
			t.Errorf("%s: the absences are %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestNewFileRenewsAnApplicationUnlessItCameByTransfer(t *testing.T) {
	for actor, want := range map[string]bool{"an": true, journal.Engine: false} {
		shared := []journal.EarlierCase{{Number: "0001"}}
		p := journal.Predecessor{Outcome: procedure.Transferred, EarlierCases: shared}
		CompleteChain(&p, &journal.Entry{Actor: actor, Documents: []journal.Document{{Name: "deed", Files: "scan"}}})
		if got := p.Previous().IsRenewed; got != want {
			t.Errorf("opened by %q: IsRenewed = %v, want %v", actor, got, want)
		}
		if shared[0].IsRenewed {
			t.Errorf("opened by %q: the list that other copies of the summary share was modified", actor)
		}
	}
}

func TestInheritedObjectionStandsUntilItIsRepeatedOrExpresslyLifted(t *testing.T) {
	const agrees, objects = procedure.Done, procedure.Refused
	inherited := []journal.Objection{{ID: "old", Name: "fire", District: "town", Unit: "police"}}
	for _, tt := range []struct {
		name    string
		outcome procedure.Outcome
		alter   func(*Child)
		want    []string
	}{
		{"the same unit objects again", objects, func(*Child) {}, []string{"new"}},
		{"another unit objects", objects, func(ch *Child) { ch.Unit = "works" }, []string{"old", "new"}},
		{"another district objects", objects, func(ch *Child) { ch.District = "hill" }, []string{"old", "new"}},
		{"an objection to another request", objects, func(ch *Child) { ch.Name = "noise" }, []string{"old", "new"}},
		{"the unit agrees", agrees, func(*Child) {}, nil},
		{"an agreement to another request", agrees, func(ch *Child) { ch.Name = "noise" }, []string{"old"}},
		{"the unit stays silent", agrees, func(ch *Child) { ch.IsSilent = true }, []string{"old"}},
		{"the request was dropped", agrees, func(ch *Child) { ch.IsDropped = true }, []string{"old"}},
	} {
		c := Case{Children: []Child{{ID: "new", Name: "fire", District: "town", Unit: "police", Outcome: tt.outcome}}}
		tt.alter(&c.Children[0])
		var got []string
		for _, objection := range c.effectiveObjections(inherited) {
			got = append(got, objection.ID)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: the objections are %q, want %q", tt.name, got, tt.want)
		}
	}
}
