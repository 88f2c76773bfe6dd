package casefile

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// applyInSequence numbers the entries, dates them all on 2 March, and applies them to c.
func applyInSequence(t *testing.T, c *Case, entries ...journal.Entry) {
	t.Helper()
	for _, e := range entries {
		e.Seq, e.At = c.Seq+1, march(2, 9)
		if err := Apply(c, &e); err != nil {
			t.Fatal(err)
		}
	}
}

func TestOpeningMustNameTheCaseThatIsBeingRead(t *testing.T) {
	for _, tt := range []struct{ id, district, want string }{
		{"0010", "ward", ""},
		{"0011", "ward", "opens another case"},
		{"0010", "town", "opens another case"},
	} {
		opening := journal.Opening{Case: tt.id, District: tt.district}
		e := journal.Entry{Seq: 1, Kind: journal.Opened, To: "check", Opening: &opening}
		if got := checkNextEntry(&Case{ID: "0010", District: "ward"}, &e); got != tt.want {
			t.Errorf("opening %s of %s as 0010 of ward: the problem is %q, want %q", tt.id, tt.district, got, tt.want)
		}
	}
}

func TestEntryMustNameARelativeThatCanHaveSentIt(t *testing.T) {
	const (
		notOpen    = "ends a child case that is not open"
		notEnded   = "reopens a child case that has not ended"
		noRelative = "names a case that is neither the parent nor a child"
	)
	c := Case{Parent: journal.CaseRef{Case: "parent"}, Children: []Child{{ID: "open"}, {ID: "ended", EndedSeq: 2}}}
	for _, tt := range []struct {
		kind         journal.Kind
		sender, want string
	}{
		{journal.ChildEnded, "open", ""},
		{journal.ChildEnded, "ended", notOpen},
		{journal.ChildEnded, "stranger", notOpen},
		{journal.ChildReopened, "ended", ""},
		{journal.ChildReopened, "open", notEnded},
		{journal.ChildReopened, "stranger", notEnded},
		{journal.Notified, "parent", ""},
		{journal.Notified, "", noRelative},
		{journal.Corrected, "", ""},
		{journal.Corrected, "open", ""},
		{journal.Corrected, "stranger", noRelative},
	} {
		e := journal.Entry{Kind: tt.kind, Child: journal.RelativeEvent{ID: tt.sender}}
		if got := c.checkReferences(&e); got != tt.want {
			t.Errorf("%s from %q: the problem is %q, want %q", tt.kind, tt.sender, got, tt.want)
		}
	}
}

func TestApplyRejectsADamagedEntryWithAnError(t *testing.T) {
	resumption := []sla.Change{{Timer: "legal", Kind: sla.Resume}}
	const noCorrection = "a correction, and only a correction, must say what it corrects"
	for want, e := range map[string]journal.Entry{
		noCorrection:                         {Kind: journal.ReceivedEarlier},
		"changes a timer that never started": {Kind: journal.Supplied, TimerChanges: resumption},
	} {
		e.Seq = 2
		err := Apply(&Case{Seq: 1, Wait: procedure.WaitsForApplicant}, &e)
		if rejection, ok := errors.AsType[*FoldError](err); !ok || rejection.Reason != want {
			t.Errorf("%s: Apply() = %v, want the reason %q", e.Kind, err, want)
		}
	}
}

func TestChildCaseGetsTheTimeThatItsParentAllows(t *testing.T) {
	opening := journal.Opening{
		Limit:   sla.Limit{Limit: calendar.Limit{N: 300, Unit: calendar.WorkingMinute}},
		Balance: sla.Balance{Since: march(1, 9), Allowed: 480, Used: 180},
	}
	var c Case
	applyInSequence(t, &c, journal.Entry{Kind: journal.Opened, To: "check", Opening: &opening})
	if c.Limit != opening.Limit || c.Balance != opening.Balance {
		t.Errorf("the limit is %v and the balance %+v, want those of the opening", c.Limit, c.Balance)
	}
}

func TestReopeningRecordsWhatItTellsTheRequests(t *testing.T) {
	requests := []journal.ChildRequest{{ID: "request"}}
	notices := []journal.ChildNotice{{ID: "request", Change: journal.NoticeSuspends}}
	var c Case
	applyInSequence(t, &c,
		journal.Entry{Kind: journal.Opened, To: "check", Opening: new(journal.Opening), ChildRequests: requests},
		journal.Entry{Kind: journal.Suspended, Actor: "an", Suspension: journal.Suspension{Event: "suspend"}},
		journal.Entry{Kind: journal.Moved, Actor: "an", To: "withdrawn", Outcome: procedure.Withdrawn},
		journal.Entry{Kind: journal.Reopened, TakesBack: 3, Correction: new(journal.Correction), Notices: notices},
	)
	if request := c.Child("request"); request.Changes != 1 || !request.AwaitsResumption {
		t.Errorf("the request is %+v, want one change, which is the suspension", request)
	}
}

func TestRefusedReturnChangesNoValueAndIsRememberedOnlyInItsStep(t *testing.T) {
	c := Case{Seq: 1, State: "sign"}
	applyInSequence(t, &c, journal.Entry{
		Kind: journal.RefusedByPolicy, Data: []journal.FieldValue{{Name: "area"}},
		Handover: journal.Handover{From: "chair", To: "land"},
	})
	if len(c.Data) > 0 {
		t.Errorf("the case has the values %v of the refused return", c.Data)
	}
	if got, want := c.Fold.RefusedReturns, []loop.Handover{{From: "chair", To: "land"}}; !slices.Equal(got, want) {
		t.Errorf("the refused returns are %v, want %v", got, want)
	}
	if !c.MayPingPong() {
		t.Error("MayPingPong() = false, but one refused return is enough for a finding")
	}

	applyInSequence(t, &c, journal.Entry{Kind: journal.Moved, To: "deliver"})
	if got := c.Fold.RefusedReturns; len(got) > 0 {
		t.Errorf("the next step still has the refused returns %v", got)
	}
}

func TestNewSuspensionIsNotProlongedBecauseAnEarlierOneWas(t *testing.T) {
	c := Case{Seq: 1, Fold: FoldState{Followed: ParentChanges{prolongs: true}}}
	applyInSequence(t, &c, journal.Entry{Kind: journal.Suspended, Suspension: journal.Suspension{Event: "suspend"}})
	if c.IsSuspensionProlonged() {
		t.Error("the new suspension counts as prolonged")
	}
}

func TestTransitionThatTheParentsEndingRequiresIsTriedOnce(t *testing.T) {
	for actor, want := range map[string]string{journal.Parent: "", journal.Engine: "cancel"} {
		c := Case{Seq: 1, Fold: FoldState{ParentTransition: "cancel"}}
		applyInSequence(t, &c, journal.Entry{Kind: journal.NotTaken, Actor: actor})
		if got := c.Fold.ParentTransition; got != want {
			t.Errorf("after a skipped transition by %q, the case must still make %q, want %q", actor, got, want)
		}
	}
}

func TestCaseLacksDocumentsOnlyWhileItWaitsForTheApplicantToBringThem(t *testing.T) {
	both := []string{"deed", "plan"}
	for _, tt := range []struct {
		name string
		wait procedure.WaitsFor
		kind journal.Kind // of the entry that brings the deed
		want []string
	}{
		{"the deed is brought", procedure.WaitsForApplicant, journal.Stayed, []string{"plan"}},
		{"the old deed is corrected", procedure.WaitsForApplicant, journal.Corrected, both},
		{"the office goes on without the documents", "", journal.Stayed, nil},
	} {
		var c Case
		c.applyWait(&journal.Entry{Wait: tt.wait, Lacks: both})
		c.ApplyData(&journal.Entry{Kind: tt.kind, Documents: []journal.Document{{Name: "deed"}}})
		if !slices.Equal(c.Lacks, tt.want) {
			t.Errorf("%s: the case lacks %q, want %q", tt.name, c.Lacks, tt.want)
		}
	}
}

func TestParentRecordsHowARequestEnded(t *testing.T) {
	values := []journal.FieldValue{{Name: "area"}}
	for _, tt := range []struct {
		name   string
		ending journal.RelativeEvent
		want   Child
	}{
		{"an answer", journal.RelativeEvent{Outcome: procedure.Done}, Child{Outcome: procedure.Done}},
		{
			"an ignored answer keeps its values", journal.RelativeEvent{Outcome: procedure.Done, WasActedOn: true},
			Child{Outcome: procedure.Done, withheld: values},
		},
		{
			"a timeout that crossed an extension", journal.RelativeEvent{Outcome: procedure.Done, IsCrossed: true},
			Child{Outcome: procedure.Cancelled, IsCrossed: true, IsRecalled: true},
		},
	} {
		tt.ending.ID, tt.want.ID, tt.want.EndedSeq = "request", "request", 4
		c := Case{Children: []Child{{ID: "request"}}}
		c.applyRelativeEvent(&journal.Entry{Seq: 4, Kind: journal.ChildEnded, Child: tt.ending, Data: values})
		if got := c.Children[0]; !reflect.DeepEqual(got, tt.want) {
			t.Errorf("%s:\ngot  %+v\nwant %+v", tt.name, got, tt.want)
		}
	}
}

func TestGuardSeesNoAnswerWhileAHeadDecidesOnARollback(t *testing.T) {
	request := Child{Name: "fire", EndState: "agreed", Outcome: procedure.Done, undoneEndSeq: 4}
	facts := Facts{Case: &Case{Children: []Child{request}}}
	if state, outcome := facts.Child("fire"); state != "" || outcome != "" {
		t.Errorf("Child() = %q, %q, want no answer", state, outcome)
	}
}
