package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestChangingTheOfficeDropsOnlyTheDelegatedStepsOfThisVisit(t *testing.T) {
	c := Case{Fold: FoldState{VisitSeq: 3}}
	c.Children = []Child{{IsSteps: true, Requested: 2}, {IsSteps: true, Requested: 3}, {Requested: 3}}
	c.dropStepsRequests()
	for i, want := range []bool{false, true, false} {
		if got := c.Children[i]; got.IsDropped != want {
			t.Errorf("the request is %+v, want dropped = %v", got, want)
		}
	}
}

func TestCorrectingAnOfficesAnswerReplacesItsValuesInACopy(t *testing.T) {
	value := func(name string, n int64) journal.FieldValue {
		return journal.FieldValue{Name: name, Value: procedure.Value{Int: n}}
	}
	answer := StepsAnswer{Data: []journal.FieldValue{value("area", 10), value("fee", 20)}}
	got := answer.corrected([]journal.FieldValue{value("fee", 25), value("floors", 3)})
	if want := []journal.FieldValue{value("area", 10), value("fee", 25)}; !slices.Equal(got.Data, want) {
		t.Errorf("the corrected answer has %+v, want %+v", got.Data, want)
	}
	if answer.Data[1] != value("fee", 20) {
		t.Errorf("the original answer, which copies of the case share, now has %+v", answer.Data)
	}
}

func TestAskedUnitTakesTheStepOfABodyOnlyIfItBelongsToThatBody(t *testing.T) {
	staff := []organisation.Officer{{ID: "an", Roles: []string{"officer"}}}
	file := organisation.File{
		District: "town",
		Units: []organisation.Unit{
			{ID: "east", Officers: staff}, {ID: "west", Officers: staff}, {ID: "tax", Officers: staff},
		},
		Roles: []organisation.Binding{{Role: "officer@land", Units: []string{"east", "west"}}},
	}
	org, err := (*organisation.Timeline)(nil).With(1, march(1, 0), calendar.Vietnam.Zone(), file.Facts())
	if err != nil {
		t.Fatal(err)
	}
	for asked, want := range map[string][]string{"west": {"west"}, "tax": {"east", "west"}} {
		if got := UnitsForStep(org.Latest(), "plot--measure", asked, "officer@land"); !slices.Equal(got, want) {
			t.Errorf("%s was asked: the step goes to %q, want %q", asked, got, want)
		}
	}
}
