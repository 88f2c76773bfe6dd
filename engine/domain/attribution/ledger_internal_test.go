package attribution

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/loop"
)

// A quarter of each step's limit is 2 hours.
func TestLossesStopBeingFreeOnlyForPartyAndStepThatPassQuarter(t *testing.T) {
	examine, sign := &account{limit: 8 * time.Hour}, &account{limit: 8 * time.Hour}
	lost := func(step *account, unit string, length time.Duration) *loss {
		return &loss{Part: Part{Charge{Party{Unit: unit}, length}, Unfinished, &Span{}}, step: step}
	}
	losses := []*loss{
		lost(examine, "land", time.Hour), lost(sign, "works", time.Hour),
		lost(sign, "land", time.Hour), lost(sign, "land", 2*time.Hour),
	}

	var l ledger
	for _, lost := range losses {
		l.lose(lost)
	}
	if !slices.Equal(l.free, losses[:2]) {
		t.Errorf("%d losses are free, want the first two", len(l.free))
	}
	// An outside body has no unit, just as these losses have no sender.
	if got := l.payersOf(&Turn{Holder: Party{Kind: OutsideParty}}); !slices.Equal(got, losses[2:]) {
		t.Errorf("%d losses can be charged, want the last two", len(got))
	}
}

// The step has 8 hours, and ends at hour 5 without a claim.
func TestQueueIsLostWhenItsStepEndsOnlyIfItWasLong(t *testing.T) {
	for _, c := range []struct {
		name                string
		queued              time.Duration
		nextFrom            int
		isSameVisit, isLost bool
	}{
		{"a long queue", 3 * time.Hour, 5, false, true},
		{"a brief one", 2 * time.Hour, 5, false, false},
		{"a gap within the step", 3 * time.Hour, 4, false, false},
		{"the last instant of the step", 3 * time.Hour, 5, true, false},
	} {
		visit := &StateVisit{End: &history.Entry{Entry: &journal.Entry{At: atHour(5)}}}
		visit.task = visit
		queue := &Turn{Holder: Party{Kind: UnitParty}, Allowed: 8 * time.Hour, clock: c.queued}
		spans := []Span{{Visit: visit, Turn: queue}, {From: atHour(c.nextFrom)}}
		if c.isSameVisit {
			spans[1].Visit = visit
		}

		l := ledger{
			Breakdown: &Breakdown{Spans: spans}, now: 1,
			holding: map[*StateVisit]*Span{visit: &spans[0]}, ownTime: map[*Turn][]*loss{queue: nil},
		}
		l.noteTransition(&spans[1])
		if _, isKept := l.ownTime[queue]; isKept == c.isLost {
			t.Errorf("%s: the queue's time is lost: %t, want %t", c.name, !isKept, c.isLost)
		}
	}
}

func TestCitationConcernsOnlyItsPartyAtTimeOfItsPass(t *testing.T) {
	forward := &history.Entry{Entry: &journal.Entry{At: atHour(5)}}
	j := judge{citations: func() []citation { return []citation{{forward, loop.Party{Unit: "land", Officer: "binh"}}} }}

	for _, c := range []struct {
		officer  string
		from, to int
		want     bool
	}{{"binh", 5, 5, true}, {"cuc", 5, 5, false}, {"binh", 3, 4, false}, {"binh", 6, 7, false}} {
		party := Party{Unit: "land", Officer: c.officer}
		if got := j.isCitedBetween(party, atHour(c.from), atHour(c.to)); got != c.want {
			t.Errorf("%s is cited on the hours %d to %d: %t, want %t", c.officer, c.from, c.to, got, c.want)
		}
	}
}

// The only turn was allowed 5 hours. The row shares its limit with other rows, whose excess it may be charged with.
func TestRowWithBudgetAndOneTurnShowsAllowanceOfThatTurn(t *testing.T) {
	for _, c := range []struct {
		name string
		row  Row
		want time.Duration
	}{
		{"no overrun", Row{HasBudget: true}, 5 * time.Hour},
		{"an excess", Row{HasBudget: true, Used: 3 * time.Hour, Charges: Charges{{Time: time.Hour}}}, 5 * time.Hour},
		{"no budget", Row{}, 0},
	} {
		c.row.Turns = []*Turn{{Allowed: 5 * time.Hour}}
		l := ledger{Breakdown: &Breakdown{Rows: []*Row{&c.row}}}
		if l.close(); c.row.Allowed != c.want {
			t.Errorf("%s: the row is allowed %v, want %v", c.name, c.row.Allowed, c.want)
		}
	}
}
