package attribution

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
)

// atHour returns an hour of the clock on one day, for tests that need no calendar.
func atHour(hour int) time.Time { return time.Date(2026, time.March, 2, hour, 0, 0, 0, time.UTC) }

func TestEmptySpanIsKeptOnlyForWorkThatUnitDidInNoTime(t *testing.T) {
	visit := &StateVisit{}
	for _, c := range []struct {
		name  string
		spans []Span
		want  []int64 // the entries of the spans that are kept
	}{
		{"a step", []Span{{Visit: visit, Entry: 2}, {Visit: visit, Entry: 3}}, []int64{2}},
		{
			"a step that took time",
			[]Span{{Visit: visit, Entry: 2}, {Visit: visit, Entry: 3, To: atHour(1)}}, []int64{3},
		},
		{"a wait", []Span{{Visit: visit, Entry: 2, Wait: journal.WaitSuspended}}, nil},
		{"work on paper", []Span{{Entry: 2, Correction: journal.ReceivedEarlier}}, []int64{2}},
	} {
		var got []int64
		for _, span := range withoutEmpty(c.spans) {
			got = append(got, span.Entry)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the spans of the entries %v are kept, want %v", c.name, got, c.want)
		}
	}
}

func TestSpanIsSplitInOrderAtWholeSeconds(t *testing.T) {
	instants := []time.Time{atHour(4), atHour(2).Add(time.Millisecond), atHour(6)}
	got := split(Span{From: atHour(1), To: atHour(5)}, instants)
	want := []Span{{From: atHour(1), To: atHour(2)}, {From: atHour(2), To: atHour(4)}, {From: atHour(4), To: atHour(5)}}
	if !slices.Equal(got, want) {
		t.Errorf("the parts are %v, want %v", got, want)
	}
}

func TestLatestRulingWinsWhicheverJournalItIsIn(t *testing.T) {
	charges := func(unit string, made int) ruling {
		return ruling{entry: &journal.Entry{At: atHour(made)}, terms: journal.Ruling{To: atHour(2), Charge: unit}}
	}
	spans := applyRulings([]Span{{From: atHour(1), To: atHour(2)}}, []ruling{charges("land", 4), charges("works", 3)})
	if got := spans[0].Party.Unit; got != "land" {
		t.Errorf("the time is charged to %s, want land", got)
	}
}
