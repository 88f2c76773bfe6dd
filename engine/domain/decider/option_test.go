package decider

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestOptionIsBuiltinOnlyIfItIsAKnownEventWithoutATransition(t *testing.T) {
	for _, tt := range []struct {
		option Option
		want   bool
	}{
		{Option{Event: journal.EventClaim}, true},
		{Option{Event: journal.EventClaim, Transition: &procedure.Transition{}}, false},
		{Option{Event: "sign"}, false},
	} {
		if got := tt.option.IsBuiltin(); got != tt.want {
			t.Errorf("%+v is built in = %v, want %v", tt.option, got, tt.want)
		}
	}
}

func TestIrreversibleTransitionIsExplainedForAsLongAsAnotherCouldBeTakenBack(t *testing.T) {
	made := inMarch("02 09:00")
	for _, tt := range []struct {
		name    string
		seq     int64
		elapsed time.Duration
		want    int
	}{
		{"at the last moment", 2, casefile.TakeBackWithin, 1},
		{"too late", 2, casefile.TakeBackWithin + calendar.Tick, 0},
		{"somebody has acted since", 0, time.Second, 0},
	} {
		c := &casefile.Case{Seq: 2, State: "check"}
		c.Fold.LastTransition = casefile.LastTransition{Seq: tt.seq, At: made, Actor: "duc", IsFinal: true}
		if got := exhaustedOptions(machine(t, posting), c, "duc", made.Add(tt.elapsed)); len(got) != tt.want {
			t.Errorf("%s: the spent options are %+v, want %d", tt.name, got, tt.want)
		}
	}
}

func TestAnswerOfAnotherOfficeIsAnOptionOnlyIfSomebodyElseMayGiveItToo(t *testing.T) {
	for by, want := range map[string]bool{"": false, " by: [holder, signer],": true} {
		w := atOffice(t, strings.Replace(boundary, "| Measured,", "| Measured,"+by, 1), "d2")
		options := Options(w.m, w.org.At(w.c.At), w.c, w.c.At)
		if got := slices.ContainsFunc(options, func(o Option) bool { return o.Event == "measured" }); got != want {
			t.Errorf("declared with %q, the answer is an option = %v, want %v", by, got, want)
		}
	}
}
