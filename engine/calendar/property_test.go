package calendar_test

import (
	"errors"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
)

func must(t interface{ Fatal(...any) }, d calendar.Data) *calendar.Calendar {
	c, err := calendar.New(d)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// differs describes how the calendar and the oracle disagree, or returns "".
func differs(o *oracle, q calendar.Question, got calendar.Answer, err error) string {
	o.read = map[int]bool{}
	want, wantErr := o.answer(q)
	var r *calendar.RangeError
	switch {
	case wantErr != nil || err != nil:
		if wantErr == nil || !errors.As(err, &r) {
			return "error " + errText(err) + ", want " + errText(wantErr)
		}
	case !got.Due.Equal(want):
		return "due " + got.Due.String() + ", want " + want.String()
	case !want.IsZero() && !got.Expires.Equal(want.Add(time.Microsecond)):
		return "expires " + got.Expires.String()
	case !want.IsZero() && !q.Restart && got.Provisional != o.provisional():
		return "provisional is wrong"
	}
	return ""
}

func errText(err error) string {
	if err == nil {
		return "none"
	}
	return err.Error()
}

func TestDueDateMatchesReferenceImplementationOnRandomCalendars(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawData(t)
		c := must(t, d)
		for range 12 {
			q := drawQuestion(t, d)
			got, err := c.Answer(q)
			if diff := differs(newOracle(d), q, got, err); diff != "" {
				t.Fatalf("%v from %v, pauses %v, restart %v: %s", q.Limit, q.Start, q.Pauses, q.Restart, diff)
			}
		}
	})
}

// This tests the comparison itself. For each rule that is broken in the oracle, some question must get a different
// answer from the calendar.
func TestDueDateComparisonDetectsEachBugPlantedInReferenceImplementation(t *testing.T) {
	broken := []string{
		"pause includes its end",
		"start's date counted",
		"cut-off inclusive",
		"closed end stays",
		"due at the next opening",
		"pause at the last close counts",
	}
	left := map[string]bool{}
	for _, w := range broken {
		left[w] = true
	}
	world := rapid.Custom(func(t *rapid.T) worldOf {
		d := drawData(t)
		return worldOf{d, drawQuestion(t, d)}
	})
	for seed := 0; seed < 4000 && len(left) > 0; seed++ {
		w := world.Example(seed)
		c := must(t, w.data)
		got, err := c.Answer(w.question)
		for wrong := range left {
			o := newOracle(w.data)
			o.wrong = wrong
			if differs(o, w.question, got, err) != "" {
				delete(left, wrong)
			}
		}
	}
	for wrong := range left {
		t.Errorf("the pencil does not notice: %s", wrong)
	}
}

type worldOf struct {
	data     calendar.Data
	question calendar.Question
}

// The timer of a case may start paused, although a [calendar.Question] may not.
func TestDueAcceptsTimerThatStartsPaused(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawData(t)
		c := must(t, d)
		for range 8 {
			q := drawQuestion(t, d)
			first := calendar.Pause{From: q.Start.Add(-time.Duration(rapid.IntRange(0, 3000).Draw(t, "since")) * time.Minute)}
			first.To = q.Start.Add(time.Duration(rapid.IntRange(0, 6000).Draw(t, "until")) * time.Minute)
			pauses := []calendar.Pause{first}
			for _, p := range q.Pauses {
				if p.From.After(first.To) {
					pauses = append(pauses, p)
				}
			}
			due, _, err := c.Due(q.Limit, q.Start, pauses)
			want, wantErr := newOracle(d).due(q.Limit, q.Start, pauses)
			if (err != nil) != (wantErr != nil) || err == nil && !due.Equal(want) {
				t.Fatalf("%v from %v, pauses %v: %v %v, want %v %v", q.Limit, q.Start, pauses, due, err, want, wantErr)
			}
			p, err := c.Proof(calendar.Question{Limit: q.Limit, Start: q.Start, Pauses: pauses, Running: true})
			if (err != nil) != (wantErr != nil) || err == nil && p.Due != nil && !p.Due.Equal(due) {
				t.Fatalf("%v from %v, pauses %v: proof %v %v", q.Limit, q.Start, pauses, p.Due, err)
			}
		}
	})
}

// A timer that is paused before its first day looks up no date, so it may start before or after the dates that the
// calendar covers.
func TestTimerPausedAtStartOutsideCalendarRangeGivesNoDueDateAndNoError(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawData(t)
		for _, date := range []int{int(d.From) - 2, int(d.To) + 1} {
			start := drawInstant(t, d, date, date)
			pauses := []calendar.Pause{{From: start.Add(time.Minute)}}
			due, _, err := must(t, d).Due(calendar.Limit{N: 1, Unit: calendar.WorkingDay}, start, pauses)
			if err != nil || !due.IsZero() {
				t.Fatalf("from %v: due %v, error %v", start, due, err)
			}
		}
	})
}

func TestOverlappingPausesCountAsTheirUnion(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawData(t)
		c := must(t, d)
		q := drawQuestion(t, d)
		want, wantErr := c.Answer(q)
		var pieces []calendar.Pause
		for _, p := range q.Pauses {
			middle := p.From.Add(time.Duration(rapid.IntRange(0, 3000).Draw(t, "middle")) * time.Minute)
			if !p.To.IsZero() && middle.After(p.To) {
				middle = p.To
			}
			early := middle.Add(-middle.Sub(p.From) / 2)
			pieces = append(pieces, calendar.Pause{From: early, To: p.To}, calendar.Pause{From: p.From, To: middle}, calendar.Pause{From: middle, To: middle})
		}
		q.Pauses = rapid.Permutation(pieces).Draw(t, "order")
		got, err := c.Answer(q)
		if got != want || (err != nil) != (wantErr != nil) {
			t.Fatalf("%v from %v, pauses %v: %v %v, want %v %v", q.Limit, q.Start, q.Pauses, got, err, want, wantErr)
		}
	})
}

// An instant outside office hours moves back to the last close or on to the next
// opening, across closed time only.
func TestInstantOutsideOfficeHoursMovesToAdjacentCloseOrOpening(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawData(t)
		c, err := calendar.New(d)
		if err != nil {
			t.Fatal(err)
		}
		at := drawInstant(t, d, int(d.From), int(d.To))
		open := func(x time.Time) bool {
			return c.Between(x.Add(-calendar.Tick), x) > 0 || c.Between(x, x.Add(calendar.Tick)) > 0
		}
		last, next := c.LastOpen(at), c.NextOpen(at)
		if last.After(at) || next.Before(at) || c.Between(last, at)+c.Between(at, next) != 0 {
			t.Fatalf("%s goes to %s and %s", at, last, next)
		}
		if !open(last) && (!last.Equal(at) || c.Between(time.Time{}, at) > 0) || !open(next) && (!next.Equal(at) || c.Between(at, at.AddDate(9, 0, 0)) > 0) {
			t.Fatalf("%s goes to %s and %s, which are closed", at, last, next)
		}
	})
}

// The office hours change up to four times, within the weeks that the questions count or at the calendar's edge.
func TestDueDateMatchesReferenceImplementationWhenOfficeHoursChangeDuringTimeLimit(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawData(t)
		until := d.From - 2
		for range rapid.IntRange(1, 4).Draw(t, "changes") {
			until += calendar.Date(rapid.IntRange(1, 40).Draw(t, "days between"))
			sessions := rapid.SliceOfN(rapid.Custom(drawSessions), 1, 3).Draw(t, "earlier sessions")
			d.Earlier = append(d.Earlier, calendar.EarlierSessions{Until: until, Sessions: sessions})
		}
		c := must(t, d)

		for range 12 {
			// A question begins a few days before a change, so that most counts cross it.
			change := rapid.SampledFrom(d.Earlier).Draw(t, "change").Until
			near := d
			near.From = change - 4
			near.To = change + 2
			q := drawQuestion(t, near)

			got, err := c.Answer(q)
			if diff := differs(newOracle(d), q, got, err); diff != "" {
				t.Fatalf("%v from %v, pauses %v, restart %v: %s", q.Limit, q.Start, q.Pauses, q.Restart, diff)
			}
		}
	})
}
