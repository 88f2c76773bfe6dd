package casefile

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// minutes returns a limit of n working minutes.
func minutes(n int64) calendar.Limit { return calendar.Limit{N: n, Unit: calendar.WorkingMinute} }

func TestTimerUntilADateIsBeyondTheCalendarOnlyOnceTheDateIsSet(t *testing.T) {
	c := Case{
		Data: []journal.FieldValue{{Name: "hearing", Value: procedure.Value{Type: procedure.Instant}}},
		Timers: []sla.Timer{
			{Name: "in_words", Active: true},
			{Name: "until_hearing", Active: true, Limit: sla.Limit{Until: "hearing"}},
			{Name: "until_survey", Active: true, Limit: sla.Limit{Until: "survey"}},
		},
	}
	if got := c.BeyondCalendar(); !slices.Equal(got, []string{"until_hearing"}) {
		t.Errorf("BeyondCalendar() = %q, want only until_hearing", got)
	}
}

func TestPublishedTimeOfAStepIsReducedByEarlierVisits(t *testing.T) {
	share := procedure.BudgetDef{Limits: []procedure.LimitDef{{Limit: sla.Limit{Limit: minutes(480), Of: 2400}}}}
	m := procedure.CompileUnchecked(&procedure.Definition{
		Open:   &procedure.TransitionDef{To: "check"},
		States: []procedure.StateDef{{Name: "check", Within: share}},
	})

	for used, want := range map[int64]int64{0: 480, 180: 300, 600: 1} {
		c := Case{State: "check", StepTimer: sla.Timer{Balance: sla.Balance{Used: used}}}
		if got, _ := PublishedTime(m, &c); got != minutes(want) {
			t.Errorf("%d of 480 minutes are used: PublishedTime() = %v, want %d minutes", used, got, want)
		}
	}
	if got, _ := PublishedTime(m, new(Case)); got != (calendar.Limit{}) {
		t.Errorf("PublishedTime() of an unopened case = %v, want none", got)
	}
}

func TestStepsGetTheirFullTimeAgainAfterAReissueOrARestartOfADeadline(t *testing.T) {
	reissue := func(kind journal.Kind) journal.Entry { return journal.Entry{Kind: kind, Event: procedure.ReissueEvent} }
	restart := func(isPeriod bool) journal.Entry {
		return journal.Entry{TimerChanges: []sla.Change{{Timer: "legal", Kind: sla.Start, Run: 2, IsPeriod: isPeriod}}}
	}
	for _, tt := range []struct {
		name string
		fold FoldState
		e    journal.Entry
		want bool
	}{
		{"a deadline restarts", FoldState{}, restart(false), true},
		{"a mere period restarts", FoldState{}, restart(true), false},
		{"a file is reissued", FoldState{HasResult: true}, reissue(journal.Moved), true},
		{"a refusal is reissued", FoldState{HasDecision: true}, reissue(journal.Moved), true},
		{"nothing was issued", FoldState{}, reissue(journal.Moved), false},
		{"the reissue is refused", FoldState{HasResult: true}, reissue(journal.RefusedByPolicy), false},
	} {
		c := Case{Fold: tt.fold}
		if got := c.RenewsSteps(&tt.e); got != tt.want {
			t.Errorf("%s: RenewsSteps() = %v, want %v", tt.name, got, tt.want)
		}
	}
}
