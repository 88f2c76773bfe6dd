package calendar_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// datedCount is a limit that may leave days out or count from a stated date, with all that a naive count needs.
type datedCount struct {
	cal      *calendar.Calendar
	question calendar.Question
	startDay calendar.Date
	holidays bool
	ranges   [][2]int // days of the year that are left out, each as month*100 + day
}

func drawDatedCount(t *rapid.T) datedCount {
	data := drawData(t)
	data.NoRollForward = rapid.Bool().Draw(t, "no roll forward")
	cal, err := calendar.New(data)
	if err != nil {
		t.Skip(err)
	}

	drawn := drawQuestion(t, data)
	c := datedCount{cal: cal, holidays: rapid.Bool().Draw(t, "holidays")}
	c.question = calendar.Question{Start: drawn.Start, Pauses: drawn.Pauses, Running: true}
	limit := &c.question.Limit
	limit.Unit = rapid.SampledFrom([]calendar.Unit{calendar.Day, calendar.WorkingDay, calendar.Month}).Draw(t, "days")
	limit.N = rapid.Int64Range(1, 40).Draw(t, "length")
	if limit.Unit == calendar.Month {
		limit.N = 1 + limit.N%3
	}
	limit.Ending.AtMidnight = rapid.Bool().Draw(t, "at midnight")

	c.startDay = cal.DateOf(drawn.Start)
	if rapid.Bool().Draw(t, "stated date") {
		c.startDay += calendar.Date(rapid.IntRange(-40, 20).Draw(t, "shift"))
		*limit = limit.CountedFrom(cal.Midnight(c.startDay))
	}
	if c.holidays {
		limit.NotCounting, _ = limit.NotCounting.With(calendar.Holidays)
	}
	for range rapid.IntRange(0, 2).Draw(t, "ranges") {
		first := c.startDay + calendar.Date(rapid.IntRange(-10, 30).Draw(t, "first"))
		_, fromMonth, fromDay := first.Civil()
		_, toMonth, toDay := (first + calendar.Date(rapid.IntRange(0, 20).Draw(t, "more"))).Civil()
		c.ranges = append(c.ranges, [2]int{int(fromMonth)*100 + fromDay, int(toMonth)*100 + toDay})
		limit.NotCounting, _ = limit.NotCounting.With(fmt.Sprintf("%d %s to %d %s", fromDay, fromMonth, toDay, toMonth))
	}
	return c
}

func (c datedCount) isLeftOut(d calendar.Date) bool {
	_, month, day := d.Civil()
	today := int(month)*100 + day
	isInRange := func(r [2]int) bool {
		if r[0] > r[1] { // it spans the new year
			return today >= r[0] || today <= r[1]
		}
		return r[0] <= today && today <= r[1]
	}
	isHoliday := func(closure calendar.Closure) bool { return closure.Date == d && len(closure.Hours) == 0 }
	return slices.ContainsFunc(c.ranges, isInRange) || (c.holidays && slices.ContainsFunc(c.cal.Data().Closures, isHoliday))
}

// endOf returns when the day d ends for limit. If limit counts working days, d must be one.
func endOf(cal *calendar.Calendar, limit calendar.Limit, d calendar.Date) time.Time {
	if limit.Unit != calendar.WorkingDay || limit.Ending.AtMidnight {
		return cal.Midnight(d + 1)
	}
	hours := cal.Hours(d)
	return cal.Midnight(d).Add(time.Duration(hours[len(hours)-1].To) * time.Minute)
}

// monthsAfter returns the same day n months after d, or the last day of that month.
func monthsAfter(d calendar.Date, n int64) calendar.Date {
	year, month, day := d.Civil()
	month += time.Month(n)
	return min(calendar.DateOf(year, month, day), calendar.DateOf(year, month+1, 0))
}

// naiveDue ticks off the days one by one. It returns false if it needs a day outside the calendar, as it also does in
// a pause without an end. With countsTwice, it makes the mistake of adding two days for one that is both paused and
// left out.
func (c datedCount) naiveDue(countsTwice bool) (time.Time, bool) {
	limit := c.question.Limit
	left := limit.N
	if limit.Unit == calendar.Month {
		left = int64(monthsAfter(c.startDay, limit.N) - c.startDay)
	}

	for d := c.startDay + 1; c.cal.Covers(d); d++ {
		isOpen := len(c.cal.Hours(d)) > 0
		if limit.Unit == calendar.WorkingDay && !isOpen {
			continue
		}
		end := endOf(c.cal, limit, d)
		isPaused := slices.ContainsFunc(c.question.Pauses, func(p calendar.Pause) bool {
			return !p.From.After(end) && (p.Open() || p.To.After(end))
		})
		if countsTwice && isPaused && c.isLeftOut(d) {
			left++
		}
		if isPaused || c.isLeftOut(d) {
			continue
		}

		left--
		if left <= 0 && (isOpen || c.cal.Data().NoRollForward) {
			return end, true
		}
	}
	return time.Time{}, false
}

// disagreement says how the calendar's due date or its proof differs from the naive count, or returns "".
func (c datedCount) disagreement(countsTwice bool) string {
	want, ok := c.naiveDue(countsTwice)
	if !ok {
		return ""
	}

	got, _, err := c.cal.Due(c.question.Limit, c.question.Start, c.question.Pauses)
	if err != nil || !got.Equal(want) {
		return fmt.Sprintf("Due() = %v, %v, want %v", got, err, want)
	}
	proof, err := c.cal.Proof(c.question)
	if err != nil || !proof.Due.Equal(want) {
		return fmt.Sprintf("Proof() = %v, %v, want %v", proof.Due, err, want)
	}

	var counted int64
	for _, step := range proof.Runs[0].Steps {
		counted += step.Days
		for d := step.From; d <= step.To; d++ {
			if (step.Kind == calendar.StepCounted && c.isLeftOut(d)) || (step.Kind == calendar.StepLeftOut && !c.isLeftOut(d)) {
				return fmt.Sprintf("the proof shows %s as %s", d, step.Kind)
			}
		}
	}
	if limit := c.question.Limit; limit.Unit != calendar.Month && counted != limit.N {
		return fmt.Sprintf("the proof counts %d days, want %d", counted, limit.N)
	}
	return ""
}

func TestStatedStartsAndLeftOutDaysAgreeWithNaiveCount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		if problem := drawDatedCount(t).disagreement(false); problem != "" {
			t.Fatal(problem)
		}
	})
}

func TestNaiveCountNoticesDayThatIsLeftOutTwice(t *testing.T) {
	counts := rapid.Custom(drawDatedCount)
	for seed := range 500 {
		if counts.Example(seed).disagreement(true) != "" {
			return
		}
	}
	t.Error("no random count had a day that is both paused and left out, and matters")
}

func TestCountingBackAgreesWithNaiveCount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := drawDatedCount(t)
		limit := c.question.Limit
		limit.NotCounting, limit.From = "", 0
		anchor := drawInstant(t, c.cal.Data(), int(c.cal.Data().From)+1, int(c.cal.Data().To))

		day := c.cal.DueDate(anchor)
		left := limit.N
		if limit.Unit == calendar.Month {
			left = int64(day - monthsAfter(day, -limit.N))
		}
		for left > 0 && c.cal.Covers(day) {
			day--
			if limit.Unit != calendar.WorkingDay || len(c.cal.Hours(day)) > 0 {
				left--
			}
		}
		if left > 0 {
			return
		}

		proof, err := c.cal.ProofBefore(limit, anchor)
		if want := endOf(c.cal, limit, day); err != nil || !proof.Due.Equal(want) {
			t.Fatalf("ProofBefore() = %v, %v, want %v", proof.Due, err, want)
		}
		if last := proof.Runs[0].Steps[len(proof.Runs[0].Steps)-1]; last.From != day || last.Kind != calendar.StepCounted {
			t.Fatalf("the proof ends with %+v, want the counted day %s", last, day)
		}
	})
}

func TestProofShowsTheDaysThatAreLeftOut(t *testing.T) {
	england := shipped(t, "england")
	for _, test := range []struct{ limit, leftOut, start, due, line string }{
		{"21 days", "holidays", "2026-03-27T16:00", "Sun 19 Apr 2026", "Fri 03 Apr 2026  left out, not counted: Good Friday"},
		{"8 weeks", "24 December to 1 January", "2026-11-30T16:00", "Wed 03 Feb 2027", "Thu 24 Dec 2026 - Fri 01 Jan 2027  left out"},
	} {
		q := calendar.Question{Limit: limit(t, test.limit), Start: at(test.start)}
		q.Limit.NotCounting = calendar.LeftOut(test.leftOut)
		proof, err := england.Proof(q)
		if err != nil {
			t.Fatal(err)
		}
		if text := proof.Text(i18n.EN); !strings.Contains(text, "Due: "+test.due+" 24:00") || !strings.Contains(text, test.line) {
			t.Errorf("%s without %s:\n%s\nwant the due date %s, and %q", test.limit, test.leftOut, text, test.due, test.line)
		}
	}
}
