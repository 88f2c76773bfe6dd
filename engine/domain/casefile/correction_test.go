package casefile

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// correctedValues returns field values that are written as "name=text".
func correctedValues(text string) (values []journal.FieldValue) {
	for word := range strings.FieldsSeq(text) {
		name, value, _ := strings.Cut(word, "=")
		values = append(values, journal.FieldValue{Name: name, Value: procedure.Value{Text: value}})
	}
	return values
}

func TestPendingReceiptReturnsOnlyIfTheJointRequestIsDeclined(t *testing.T) {
	receipt := &PendingCorrection{Correction: journal.Correction{Event: journal.EventReceivedEarlier, Request: 3}}
	joint := &PendingCorrection{Receipt: receipt}
	for kind, want := range map[journal.Kind]*PendingCorrection{
		journal.CorrectionDeclined: receipt, journal.ReceivedEarlier: nil,
	} {
		c := Case{Pending: joint}
		c.applyPending(&journal.Entry{Kind: kind, Correction: &journal.Correction{Request: 4}})
		if c.Pending != want {
			t.Errorf("after a %s entry, %+v is pending, want %+v", kind, c.Pending, want)
		}
	}
}

func TestJournalHoldsOneWellFormedRequestAtATimeAndItsAnswerNamesIt(t *testing.T) {
	const asks, void = journal.CorrectionRequested, journal.EventVoid
	const receipt, ready = journal.EventReceivedEarlier, journal.EventReadyEarlier
	for _, tt := range []struct {
		name, pending string // a pending request was made in entry 3
		kind          journal.Kind
		event         string
		request       int64
		child         string
		isValid       bool
	}{
		{"a first request", "", asks, void, 5, "", true},
		{"a request with another entry's number", "", asks, void, 4, "", false},
		{"a request for something that is no correction", "", asks, "sign", 5, "", false},
		{"a rollback for a child", "", asks, journal.EventReopen, 5, "fire", true},
		{"a rollback for an unknown child", "", asks, journal.EventReopen, 5, "water", false},
		{"the time of the result joins a receipt", receipt, asks, ready, 5, "", true},
		{"a void joins a receipt", receipt, asks, void, 5, "", false},
		{"the time of the result joins a void", void, asks, ready, 5, "", false},
		{"an answer to the pending request", void, journal.Voided, void, 3, "", true},
		{"an answer to another request", void, journal.Voided, void, 2, "", false},
	} {
		c := &Case{Children: []Child{{ID: "fire"}}}
		if tt.pending != "" {
			c.Pending = &PendingCorrection{Correction: journal.Correction{Event: tt.pending, Request: 3}}
		}
		e := &journal.Entry{Seq: 5, Kind: tt.kind, Child: journal.RelativeEvent{ID: tt.child}}
		e.Correction = &journal.Correction{Event: tt.event, Request: tt.request}
		if problem := checkCorrectionEntry(c, e); (problem == "") != tt.isValid {
			t.Errorf("%s: the problem is %q, want valid = %v", tt.name, problem, tt.isValid)
		}
	}
}

func TestTransitionRecordsTheClassesOfItsOwnTimeAndSharesUnchangedValues(t *testing.T) {
	var c Case
	for _, classes := range [][]string{nil, nil, {"remote"}} {
		c.Classes = classes
		c.recordTransition(&journal.Entry{Kind: journal.Moved})
	}
	past := c.Fold.Transitions
	if past[0].Seen != past[1].Seen || !slices.Equal(past[2].Seen.Classes, c.Classes) {
		t.Errorf("the transitions saw %+v, want the first two to share values, and the last to see remote", past)
	}
}

func TestCorrectionReachesOnlyTransitionsThatSawTheWrongValue(t *testing.T) {
	const place = procedure.Place
	for _, tt := range []struct{ name, saw, has, corrected, want, wantClass string }{
		{"the wrong value", "area=50", "area=50", "area=60", "area=60", "urban"},
		{"an older value", "area=40", "area=50", "area=60", "area=40", "urban"},
		{"a value that the case has lost", "area=40", "", "area=60", "area=40", "urban"},
		{"the wrong place", place + "=town", place + "=town", place + "=hill", place + "=hill", "remote"},
	} {
		past := []PastTransition{{Right: &Values{correctedValues(tt.saw), []string{"urban"}}}}
		c := Case{Data: correctedValues(tt.has)}
		e := &journal.Entry{Data: correctedValues(tt.corrected), Place: "hill", Classes: []string{"remote"}}
		c.CorrectTransitions(past, e)
		if want := (&Values{correctedValues(tt.want), []string{tt.wantClass}}); !reflect.DeepEqual(past[0].Right, want) {
			t.Errorf("%s: the transition has %+v, want %+v", tt.name, past[0].Right, want)
		}
	}
}

func TestCorrectionFromAChildAlsoCorrectsItsStoredAnswer(t *testing.T) {
	c := Case{Children: []Child{{ID: "survey", Answer: &StepsAnswer{Data: correctedValues("area=50")}}}}
	c.recordPassedOn(&journal.Entry{Child: journal.RelativeEvent{ID: "survey"}, Data: correctedValues("area=60")})
	if got := c.Children[0].Answer.Data; !slices.Equal(got, correctedValues("area=60")) {
		t.Errorf("the stored answer is %+v, want an area of 60", got)
	}
}
