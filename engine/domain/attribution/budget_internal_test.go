package attribution

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/sla"
)

// The visit was allowed 8 hours, until an extension at hour 6 made that 12. The span is earlier than the extension.
func TestExtensionAppliesToPastUnlessItCameWhenCaseWasLate(t *testing.T) {
	for _, c := range []struct {
		name string
		past sla.PastLimit
		want time.Duration
	}{
		{"the case was late", sla.PastLimit{ExtendedBy: "prolong", Due: atHour(5), Stopped: atHour(6)}, 8},
		{"it was not yet due", sla.PastLimit{ExtendedBy: "prolong", Due: atHour(7), Stopped: atHour(6)}, 12},
		{"another extension was late", sla.PastLimit{ExtendedBy: "prolong", Due: atHour(8), Stopped: atHour(9)}, 12},
		{"the missed limit ended otherwise", sla.PastLimit{Due: atHour(5), Stopped: atHour(6)}, 12},
	} {
		span := Span{From: atHour(1), Visit: &StateVisit{
			allowed:    12 * time.Hour,
			extensions: []extension{{at: atHour(6), allowedBefore: 8 * time.Hour}},
			total:      &sla.Timer{Past: []sla.PastLimit{c.past}},
		}}
		if got := span.givenByTimer(); got != c.want*time.Hour {
			t.Errorf("%s: the span was allowed %v, want %v", c.name, got, c.want*time.Hour)
		}
	}
}

// The step has 90 minutes. An earlier row used 30, and the first visit of this row another 20.
func TestLimitOfTurnLeavesOutTimeThatEarlierRowUsed(t *testing.T) {
	row := &Row{}
	for _, used := range []int64{30, 50} {
		visit := &StateVisit{Due: atHour(9), balance: sla.Balance{Allowed: 90, Used: used}}
		visit.allowed = time.Duration(90-used) * time.Minute
		row.Spans = append(row.Spans, &Span{Visit: visit, row: row})
	}
	if got := row.Spans[1].limitOfTurn(); got != time.Hour {
		t.Errorf("the turn's limit is %v, want 1h", got)
	}
}

func TestSpanWithoutLimitTakesThatOfNextVisitThatHasOne(t *testing.T) {
	row := &Row{}
	visits := []*StateVisit{{}, {Due: atHour(9), allowed: time.Hour}, {Due: atHour(9), allowed: 2 * time.Hour}}
	for i, visit := range visits {
		row.Spans = append(row.Spans, &Span{From: atHour(i), Visit: visit, row: row})
	}
	if got := row.limitDuring(row.Spans[0]); got != time.Hour {
		t.Errorf("the step's limit is %v, want 1h", got)
	}
}
