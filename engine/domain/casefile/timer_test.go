package casefile

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// minutes returns a limit of n working minutes.
func minutes(n int64) calendar.Limit { return calendar.Limit{N: n, Unit: calendar.WorkingMinute} }

// The legal timer was due on 4 March, and each change names the 5th.
func TestTimeoutDoesNotFireAgainWhenItsTimerMovesToAnotherPastDate(t *testing.T) {
	old, moved := march(4, 17), march(5, 17)
	for _, tt := range []struct {
		name      string
		isExpired bool
		change    sla.Change
		want      time.Time // the date for which the timeout counts as used
	}{
		{"the new date has passed too", true, sla.Change{Kind: sla.Move}, moved},
		{"the new date is ahead", true, sla.Change{Kind: sla.Move, DueAhead: true}, old},
		{"the timer is not expired", false, sla.Change{Kind: sla.Move}, old},
		{"the timer restarts", true, sla.Change{Kind: sla.Start, Run: 3}, old},
		{"an earlier limit is recounted", true, sla.Change{Kind: sla.Recalculate, Past: 1}, old},
		{"a date is promised", true, sla.Change{Kind: sla.Promise}, old},
	} {
		others := []UsedTransition{{timer: "draft", Due: old}, {timer: "legal", Due: march(3, 17)}}
		c := Case{Timers: []sla.Timer{
			{Name: "legal", Active: true, Run: 2, Due: old, Expired: tt.isExpired, Past: []sla.PastLimit{{Run: 1}}},
		}}
		c.Fold.UsedTransitions = append([]UsedTransition{{timer: "legal", Due: old}}, others...)
		tt.change.Timer, tt.change.Due = "legal", moved

		problem := c.applyTimerChanges(&journal.Entry{At: march(6, 9), TimerChanges: []sla.Change{tt.change}})
		want := append([]UsedTransition{{timer: "legal", Due: tt.want}}, others...)
		if got := c.Fold.UsedTransitions; problem != "" || !slices.Equal(got, want) {
			t.Errorf("%s: the problem is %q and the used timeouts are %v, want %v", tt.name, problem, got, want)
		}
	}
}

func TestOnlyANewTimerIsInheritedAndOnlyAnEndedLimitIsRecounted(t *testing.T) {
	c := Case{Timers: []sla.Timer{{Name: "running", Active: true, Past: []sla.PastLimit{{Run: 1}}}, {Name: "stopped"}}}
	c.Predecessor.Timers = []sla.Timer{{Name: "legal"}, {Name: "running"}}
	for change, isValid := range map[sla.Change]bool{
		{Kind: sla.Inherit, Timer: "legal"}:                 true,
		{Kind: sla.Inherit, Timer: "running"}:               false,
		{Kind: sla.Inherit, Timer: "unknown"}:               false,
		{Kind: sla.Recalculate, Timer: "stopped"}:           true,
		{Kind: sla.Recalculate, Timer: "running"}:           false,
		{Kind: sla.Recalculate, Timer: "running", Past: 1}:  true,
		{Kind: sla.Recalculate, Timer: "running", Past: 2}:  false,
		{Kind: sla.Recalculate, Timer: "running", Past: -1}: false,
	} {
		if problem := c.checkTimerChange(&change); (problem == "") != isValid {
			t.Errorf("%s %s, past limit %d: the problem is %q, want valid = %v",
				change.Kind, change.Timer, change.Past, problem, isValid)
		}
	}
}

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
