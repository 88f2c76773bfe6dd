package casefile

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestRequestCanBeReopenedUntilItsAnswerWasDue(t *testing.T) {
	cal := weekdays(t)
	open := Case{Seq: 1, Parent: journal.CaseRef{Case: "permit"}}
	open.Limit.Limit = calendar.Limit{N: 20, Unit: calendar.WorkingDay}
	open.StepTimer = sla.Timer{Name: sla.StepTimer, Due: march(30, 17)}
	c := open
	c.Outcome, c.StepTimer.Stopped = procedure.Done, march(2, 9)
	c.Fold.Ending.Seq, c.Fold.LastTransition.Before = 2, &open
	if got := c.ReopenUntil(cal, cal); !got.Equal(march(30, 17)) {
		t.Errorf("the request can be reopened until %v, want its due date, 30 March", got)
	}
}

func TestPeriodForReopeningEndsWithTheCalendarsLastDay(t *testing.T) {
	cal := weekdays(t)
	lastDay := cal.Midnight(cal.Data().To)
	if got, want := ReopenUntil(cal, lastDay), lastDay.Add(24*time.Hour); !got.Equal(want) {
		t.Errorf("the period ends at %v, want %v", got, want)
	}
}

func TestCorrectionAddsToASnapshotOnlyWhatRestoringItShouldKeep(t *testing.T) {
	for _, tt := range []struct{ name, actor, has, corrected, want, wantClass string }{
		{"an omitted value", "han", "", "area=60", "area=60", "urban"},
		{"a value entered since the snapshot", "han", "area=50", "area=60", "", "urban"},
		{"a child's value", journal.Engine, "", "area=60", "", "urban"},
		{"who collected the result", "han", "", procedure.CollectedBy + "=An", "", "urban"},
		{"the postal code", "han", "", procedure.PostalCode + "=VN1", "", "urban"},
		{"the fee paid", "han", "", procedure.FeePaid + "=10", "", "urban"},
		{"the place", "han", "", procedure.Place + "=hill", procedure.Place + "=hill", "remote"},
	} {
		c, snapshot := Case{Data: correctedValues(tt.has)}, Case{Classes: []string{"urban"}}
		c.correctSnapshot(&snapshot, &journal.Entry{
			Actor: tt.actor, Data: correctedValues(tt.corrected), Place: "hill", Classes: []string{"remote"},
		})
		if !slices.Equal(snapshot.Data, correctedValues(tt.want)) || snapshot.Classes[0] != tt.wantClass {
			t.Errorf("%s: the snapshot has %+v and %v, want %q and %s",
				tt.name, snapshot.Data, snapshot.Classes, tt.want, tt.wantClass)
		}
	}
}

func TestReopeningBackdatesTimedActionsUnlessAChildHasEndedOrTheCaseRollsBack(t *testing.T) {
	ended, now := march(3, 9), march(5, 9)
	for _, tt := range []struct {
		name          string
		child         Child
		rollsBackFor  string
		want          time.Time
		visits, extra int
	}{
		{"the child is open", Child{}, "", ended, 2, 0},
		{"the child has ended since", Child{EndedSeq: 7}, "", now, 2, 0},
		{"an abandoned child has ended since", Child{EndedSeq: 7, IsDropped: true}, "", ended, 2, 0},
		{"a rollback, which reuses no numbers", Child{}, "fire", now, 6, 1},
	} {
		before := &Case{Seq: 4, Visits: 2, Children: []Child{{ID: "fire"}}}
		tt.child.ID, tt.child.Wait = "fire", before
		c := Case{Visits: 4, StepTimer: sla.Timer{Run: 6}, ExtraDocuments: 1, Children: []Child{tt.child}}
		c.Fold.Ending.Seq, c.Fold.LastTransition.Before = 5, before
		c.applyReopening(&journal.Entry{
			Seq: 9, At: now, Gap: journal.Gap{From: ended}, Correction: &journal.Correction{},
			Child: journal.RelativeEvent{ID: tt.rollsBackFor},
		})
		if !c.Fold.NotBefore.Equal(tt.want) || c.Visits != tt.visits || c.ExtraDocuments != tt.extra {
			t.Errorf("%s: not before %v, with %d visits and %d extra documents; want %v, %d and %d",
				tt.name, c.Fold.NotBefore, c.Visits, c.ExtraDocuments, tt.want, tt.visits, tt.extra)
		}
	}
}

func TestReopeningMustUndoTheEntryThatFollowsItsSnapshot(t *testing.T) {
	for _, tt := range []struct {
		name      string
		snapshot  *Case
		takesBack int64
		isValid   bool
	}{
		{"the next entry", &Case{Seq: 4}, 5, true},
		{"another entry", &Case{Seq: 4}, 6, false},
		{"the snapshot was discarded", nil, 5, false},
	} {
		c := &Case{Children: []Child{{ID: "fire", undoneEndSeq: 4, Wait: tt.snapshot}}}
		e := &journal.Entry{TakesBack: tt.takesBack, Child: journal.RelativeEvent{ID: "fire"}}
		if problem := checkReopenedEntry(c, e); (problem == "") != tt.isValid {
			t.Errorf("%s: the problem is %q, want valid = %v", tt.name, problem, tt.isValid)
		}
	}
}

func TestReopeningKeepsExclusionsExplanationsAndTheParentsLatestNews(t *testing.T) {
	for isNotified, wantTransition := range map[bool]string{true: "recall", false: ""} {
		c := Case{Notified: isNotified}
		c.Fold = FoldState{ParentCorrected: 7, Answers: []OpenAnswer{{Seq: 8}}, excluded: []string{"han"}}
		snapshot := Case{Notified: true, Fold: FoldState{ParentTransition: "recall"}}
		c.carryOverTo(&snapshot, &journal.Entry{})

		want := c
		want.Fold.ParentTransition = wantTransition
		if !reflect.DeepEqual(snapshot, want) {
			t.Errorf("the parent's notice stands = %v:\ngot  %+v\nwant %+v", isNotified, snapshot, want)
		}
	}
}

func TestReopenedAbandonedChildLeavesTheParentsValuesAndItsPendingRollbackAlone(t *testing.T) {
	child := Child{ID: "fire", EndedSeq: 8, undoneEndSeq: 3, IsDropped: true, replaced: correctedValues("area=50")}
	c := Case{Data: correctedValues("area=60"), Children: []Child{child}}
	c.applyChildReopening(&journal.Entry{Child: journal.RelativeEvent{ID: "fire", WasActedOn: true}})
	if area, seq := c.Value("area").Text, c.Children[0].undoneEndSeq; area != "60" || seq != 3 {
		t.Errorf("the area is %s, and the rollback concerns entry %d; want 60 and 3", area, seq)
	}
}

func TestParentRemembersTheValuesThatAnAnswerOrARepeatedRequestReplaces(t *testing.T) {
	c := Case{Data: correctedValues("area=50"), Children: []Child{{ID: "first", Name: "survey"}}}
	child := &c.Children[0]
	answer := &journal.Entry{Kind: journal.ChildEnded, Data: correctedValues("area=60 use=shop")}

	answer.Child = journal.RelativeEvent{ID: "first", WasActedOn: true}
	c.rememberReplaced(answer)
	if child.replaced != nil {
		t.Errorf("an ignored answer replaces %+v, want nothing", child.replaced)
	}

	answer.Child.WasActedOn = false
	c.rememberReplaced(answer)
	if !slices.Equal(child.replaced, correctedValues("area=50 use")) {
		t.Errorf("the answer replaces %+v, want an area of 50 and no use", child.replaced)
	}

	c.Data = answer.Data
	c.rememberReplaced(&journal.Entry{Kind: journal.Moved, ChildRequests: []journal.ChildRequest{{Name: "survey"}}})
	if !slices.Equal(child.returned, answer.Data) {
		t.Errorf("after a repeated request, the first answer is kept as %+v, want %+v", child.returned, answer.Data)
	}
}

func TestRollbackSnapshotGetsCorrectionsOnlyFromChildrenThatItKnows(t *testing.T) {
	for sender, want := range map[string]string{"early": "60", "late": "50"} {
		snapshot := &Case{Data: correctedValues("area=50"), Children: []Child{{ID: "early"}}}
		c := Case{Data: correctedValues("area=50"), Children: []Child{{ID: "early", Wait: snapshot}, {ID: "late"}}}
		c.correctRollbackSnapshots(&journal.Entry{
			Kind: journal.Corrected, Child: journal.RelativeEvent{ID: sender}, Data: correctedValues("area=60"),
		})
		if got := c.Children[0].Wait.Value("area").Text; got != want {
			t.Errorf("corrected by the %s child, the snapshot's area is %s, want %s", sender, got, want)
		}
	}
}

func TestVoidedOrTransferredCaseIsNeverRolledBack(t *testing.T) {
	for _, tt := range []struct {
		name string
		c    Case
		want bool
	}{
		{"open", Case{}, true},
		{"voided", Case{Voided: true}, false},
		{"transferred", Case{TransferredTo: journal.CaseRef{Case: "next"}}, false},
	} {
		tt.c.Children = []Child{{undoneEndSeq: 3}}
		isPending, asks := tt.c.IsRollbackPending(nil), tt.c.ChildPendingRollback() != nil
		if isPending != tt.want || asks != tt.want {
			t.Errorf("%s: a rollback is pending = %v and is requested = %v, want %v", tt.name, isPending, asks, tt.want)
		}
	}
}

func TestRecalledChildCountsAsClosedOnlyAfterEarlierEntries(t *testing.T) {
	child := Child{EndedSeq: 5, IsRecalled: true}
	if !child.IsClosedAfter(4) || child.IsClosedAfter(5) {
		t.Error("a child that was closed in entry 5 must count as closed after entry 4, but not after entry 5")
	}
}

func TestReopeningDropsLaterRequestsAndDoesNotReopenAChildThatIsOpen(t *testing.T) {
	c := Case{Children: []Child{{ID: "early"}, {ID: "late", undoneEndSeq: 7}}}
	snapshot := Case{Children: []Child{{ID: "early"}}}
	c.passChildrenTo(&snapshot, &journal.Entry{Notices: []journal.ChildNotice{{ID: "early", Reopens: true}}})
	if want := []Child{{ID: "early"}, {ID: "late", IsDropped: true}}; !reflect.DeepEqual(snapshot.Children, want) {
		t.Errorf("the children are %+v, want %+v", snapshot.Children, want)
	}
}

func TestDeclinedRollbackIsForgottenOnlyIfTheSnapshotPredatesItAndTheUseOfTheAnswer(t *testing.T) {
	for _, tt := range []struct {
		name             string
		then             Child // the snapshot's step began in entry 5
		isDeclined, want bool
	}{
		{"the child was open", Child{}, true, false},
		{"the answer came in that step", Child{EndedSeq: 6}, true, false},
		{"the case had acted on the answer", Child{EndedSeq: 4}, true, true},
		{"the rollback was pending", Child{undoneEndSeq: 4}, true, true},
		{"it was declined already", Child{IsReturnDeclined: true}, true, true},
		{"it is no longer declined", Child{IsReturnDeclined: true}, false, false},
	} {
		child := Child{EndedSeq: tt.then.EndedSeq, IsReturnDeclined: tt.isDeclined}
		new(Case).passChildTo(&Case{Fold: FoldState{VisitSeq: 5}}, &tt.then, &child)
		if child.IsReturnDeclined != tt.want {
			t.Errorf("%s: the rollback is declined = %v, want %v", tt.name, child.IsReturnDeclined, tt.want)
		}
	}
}

func TestRestoredCaseGetsTheLatestAnswerOfTheChildThatItWaitsFor(t *testing.T) {
	old, own := correctedValues("area=40"), correctedValues("area=60")
	for _, tt := range []struct {
		name               string
		child              Child
		isAskedAgain       bool
		want, wantReplaced string
		wantWithheld       bool
	}{
		{"an answer in force", Child{replaced: old}, false, "70", "area=50", false},
		{"a repeated request", Child{replaced: old, returned: own}, true, "60", "area=50", false},
		{"a repeated request that was undone", Child{replaced: old, returned: own}, false, "70", "area=50", false},
		{"a repeat that saved no answer", Child{replaced: old}, true, "70", "area=50", false},
		{"an ignored answer", Child{withheld: own}, true, "60", "area=50", false},
		{"an answer that awaits a rollback", Child{withheld: own, undoneEndSeq: 2}, false, "50", "", true},
	} {
		tt.child.ID, tt.child.Name, tt.child.EndedSeq = "first", "survey", 7
		c := Case{Data: correctedValues("area=70")}
		c.Children = []Child{tt.child, {ID: "second", Name: "survey", IsDropped: !tt.isAskedAgain}}
		snapshot := Case{Data: correctedValues("area=50"), Children: []Child{{}}, Fold: FoldState{VisitSeq: 3}}
		child := &c.Children[0]
		c.passChildTo(&snapshot, &snapshot.Children[0], child)

		if got := snapshot.Value("area").Text; got != tt.want || (child.withheld != nil) != tt.wantWithheld {
			t.Errorf("%s: the area is %s, with %+v withheld; want %s", tt.name, got, child.withheld, tt.want)
		}
		if !slices.Equal(child.replaced, correctedValues(tt.wantReplaced)) {
			t.Errorf("%s: the answer replaces %+v, want %q", tt.name, child.replaced, tt.wantReplaced)
		}
	}
}

func TestIgnoredAnswerStaysIgnoredIfTheSnapshotHadReplacedItsRequest(t *testing.T) {
	children := []Child{
		{ID: "first", Name: "survey", EndedSeq: 3, withheld: correctedValues("area=60")}, {ID: "second", Name: "survey"},
	}
	c, snapshot := Case{Children: children}, Case{Children: slices.Clone(children)}
	c.passChildrenTo(&snapshot, &journal.Entry{})
	if len(snapshot.Data) > 0 {
		t.Errorf("the restored case has %+v, want no values", snapshot.Data)
	}
}

func TestRestoringAFieldThatTheAnswerLacksRemovesIt(t *testing.T) {
	c := Case{Data: correctedValues("area=50 use=shop")}
	if c.restoreFieldValue("area", nil); !slices.Equal(c.Data, correctedValues("use=shop")) {
		t.Errorf("the case has %+v, want only its use", c.Data)
	}
}
