package attribution

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestRowIsNamedAfterStepThatTookLongestInAll(t *testing.T) {
	spent := func(step string, hours time.Duration) *Span {
		return &Span{Visit: &StateVisit{Step: step}, Time: hours * time.Hour}
	}
	for want, spans := range map[string][]*Span{
		"stamp": {spent("sign", 3), spent("stamp", 2), spent("stamp", 2)},
		"sign":  {spent("sign", 3), spent("stamp", 3)},
	} {
		if got := (&Row{Spans: spans}).longestStep(); got != want {
			t.Errorf("the row is named %s, want %s", got, want)
		}
	}
}

func TestEachGapAndEachWaitForOverdueOpinionHasRowOfItsOwn(t *testing.T) {
	visit := &StateVisit{Step: "examine"}
	work, overdue := Span{Visit: visit}, Span{Visit: visit, Unruled: Cause{Reason: Asked}}
	gap := func(kind journal.Kind, unit string) Span {
		return Span{Entry: 1, Correction: kind, Unruled: Cause{Reason: Unrecorded, Party: Party{Unit: unit}}}
	}

	for _, c := range []struct {
		name  string
		spans []Span
		want  string // the row of each span
	}{
		{"the parts of one gap", []Span{gap(journal.Voided, "desk"), gap(journal.Voided, "desk")}, "[0 0]"},
		{"gaps of two kinds", []Span{gap(journal.Reopened, "desk"), gap(journal.Voided, "desk")}, "[0 1]"},
		{"gaps of two units", []Span{gap(journal.Voided, "land"), gap(journal.Voided, "desk")}, "[0 1]"},
		{"two waits in one visit", []Span{overdue, work, overdue, overdue, work, overdue}, "[0 1 2 2 1 3]"},
	} {
		a := Breakdown{Spans: c.spans}
		a.addRows()
		var rows []int
		for _, span := range a.Spans {
			rows = append(rows, slices.Index(a.Rows, span.row))
			if span.Visit != nil && span.Visit.Row != a.Rows[1] {
				t.Errorf("%s: the visit is not linked to the row of its own work", c.name)
			}
		}
		if got := fmt.Sprint(rows); got != c.want {
			t.Errorf("%s: the spans are in the rows %s, want %s", c.name, got, c.want)
		}
	}
}

func TestWorkWithoutFixedLimitGetsRestOfTotalIfThereIsOne(t *testing.T) {
	total := &sla.Timer{}
	for _, c := range []struct {
		name  string
		visit StateVisit
		wait  string
		want  bool
	}{
		{"work without a limit", StateVisit{total: total}, "", true},
		{"without a total either", StateVisit{}, "", false},
		{"a wait without a limit", StateVisit{total: total}, "agency", false},
		{"a step that is declared so", StateVisit{total: total, isRest: true, Due: atHour(9)}, "", true},
	} {
		row := &Row{Spans: []*Span{{Visit: &c.visit, Wait: c.wait}}}
		if (&Breakdown{Rows: []*Row{row}}).measureRows(); row.getsRest != c.want {
			t.Errorf("%s gets the rest of the total: %t, want %t", c.name, row.getsRest, c.want)
		}
	}
}
