package calendar_test

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// See [row] and [outcome] for the notation of examples and times.

// A proof counts the same days or minutes as the answer, on the dates that the oracle
// names.
func TestDueDateExplanationCountsSameDaysAndMinutesAsCalculation(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := drawData(t)
		c, o := must(t, d), newOracle(d)
		for range 6 {
			q := drawQuestion(t, d)
			a, err := c.Answer(q)
			p, proofErr := c.Proof(q)
			if (err == nil) != (proofErr == nil) {
				t.Fatalf("answer %v, proof %v", err, proofErr)
			}
			if err != nil {
				continue
			}
			if (p.Due == nil) != a.Due.IsZero() || p.Due != nil && !p.Due.Equal(a.Due) || p.Provisional != a.Provisional {
				t.Fatalf("proof says %v, answer %v", p.Due, a)
			}
			last := p.Runs[len(p.Runs)-1]
			days, micros := int64(0), int64(0)
			for _, s := range last.Steps {
				days, micros = days+s.Days, micros+s.Microseconds
				for x := s.From; x <= s.To && s.Kind != calendar.StepCounted && s.Kind != calendar.StepPaused && s.Kind != calendar.StepOnward; x++ {
					day, _ := time.Parse(time.DateOnly, x.String())
					if _, isOpen, _ := o.close(day); isOpen {
						t.Fatalf("%v is open, the proof says %s", x, s.Kind)
					}
				}
			}
			if p.Due == nil {
				continue
			}
			switch q.Limit.Unit {
			case calendar.WorkingMinute, calendar.Minute:
				if micros != q.Limit.N*60_000_000 {
					t.Fatalf("%v: %d µs in the proof %+v", q.Limit, micros, last)
				}
			case calendar.WorkingDay, calendar.Day, calendar.SameDay:
				if days != q.Limit.N {
					t.Fatalf("%v: %d days in the proof %+v", q.Limit, days, last)
				}
			}
			for _, lang := range []i18n.Lang{i18n.VI, i18n.EN} {
				if text := p.Text(lang); strings.Contains(text, "%!") || !strings.Contains(text, p.Calendar) {
					t.Fatalf("text of the proof:\n%s\nwant it to name calendar %s, with no formatting error", text, p.Calendar)
				}
			}
			if q.Restart {
				if len(p.Runs)-1 > len(q.Pauses) {
					t.Fatalf("%d runs of %d pauses", len(p.Runs), len(q.Pauses))
				}
				continue
			}
			took := int64(0)
			for _, x := range p.Pauses {
				took += x.Uncounted + x.Microseconds
			}
			open := runningSpans(o, nil)
			switch q.Limit.Unit {
			case calendar.WorkingMinute:
				days = clip(open, q.Start, a.Due).Microseconds() - q.Limit.N*60_000_000
			case calendar.Minute:
				days = a.Due.Sub(q.Start).Microseconds() - q.Limit.N*60_000_000
			case calendar.WorkingDay:
				since, _ := o.uncounted(q.Limit, o.local(q.Start))
				days = -q.Limit.N
				for x := since.AddDate(0, 0, 1); !x.After(o.local(a.Due)); x = x.AddDate(0, 0, 1) {
					if _, isOpen, _ := o.close(x); isOpen {
						days++
					}
				}
			default:
				continue
			}
			if took != days {
				t.Fatalf("%v from %v, pauses %v: pauses took %d, want %d", q.Limit, q.Start, q.Pauses, took, days)
			}
		}
	})
}

func TestDueDateExplanationDescribesEachDayInVietnameseAndEnglish(t *testing.T) {
	c := shipped(t, "vietnam")
	p, err := c.Proof(row{limit: "7 working days", start: "2026-08-18T10:00", pauses: "2026-08-22T16:00..2026-08-26T09:00"}.question(t))
	if err != nil {
		t.Fatal(err)
	}
	const vi = `Thời hạn: 7 ngày làm việc, từ T3 18/08/2026 10:00
Hạn: T5 03/09/2026 17:00
  T3 18/08/2026  ngày bắt đầu, không tính
  T4 19/08/2026  ngày thứ 1  08:00-12:00, 13:00-17:00
  T5 20/08/2026  ngày thứ 2  08:00-12:00, 13:00-17:00
  T6 21/08/2026  ngày thứ 3  08:00-12:00, 13:00-17:00
  T7 22/08/2026  tạm dừng, không tính
  CN 23/08/2026  nghỉ hằng tuần
  T2 24/08/2026 - T3 25/08/2026  tạm dừng, không tính
  T4 26/08/2026  ngày thứ 4  08:00-12:00, 13:00-17:00
  T5 27/08/2026  ngày thứ 5  08:00-12:00, 13:00-17:00
  T6 28/08/2026  ngày thứ 6  08:00-12:00, 13:00-17:00
  T7 29/08/2026 - CN 30/08/2026  nghỉ hằng tuần
  T2 31/08/2026  nghỉ: Nghỉ hoán đổi (3383/BNV-CVL)
  T3 01/09/2026 - T4 02/09/2026  nghỉ: Quốc khánh (9441/TB-BNV)
  T5 03/09/2026  ngày thứ 7  08:00-12:00, 13:00-17:00
Tạm dừng từ T7 22/08/2026 16:00 đến T4 26/08/2026 09:00: số ngày không tính 3
Tổng thời gian kể cả tạm dừng: 10 ngày làm việc, 86:00 giờ làm việc
`
	if got := p.Text(i18n.VI); !strings.HasPrefix(got, vi) {
		t.Errorf("proof:\n%s\nwant it to begin:\n%s", got, vi)
	}
	en := p.Text(i18n.EN)
	for _, want := range []string{
		"Due: Thu 03 Sep 2026 17:00\n", "Sat 22 Aug 2026  paused, not counted\n", "day 7  08:00-12:00, 13:00-17:00\n",
		"Source: Civil Code 2015 art. 147(2), (3)", "Calendar: " + c.Version(),
	} {
		if !strings.Contains(en, want) {
			t.Errorf("English proof lacks %q:\n%s", want, en)
		}
	}
}

func TestDueDateExplanationShowsRestartsAndMovesPastDaysOff(t *testing.T) {
	c := shipped(t, "weekdays")
	for _, x := range []struct {
		row  row
		want []string
	}{
		{
			row{limit: "restart 2 working days", start: "2026-03-02T09:00", pauses: "2026-03-04T10:00..2026-03-05T09:00"},
			[]string{
				"Run 1, from Mon 02 Mar 2026 09:00:",
				"this run ended at Wed 04 Mar 2026 10:00",
				"Run 2, from Thu 05 Mar 2026 09:00:",
				"restarts from zero",
				"Total time, including pauses: 5 working days",
			},
		},
		{row{limit: "5 days", start: "2026-03-02T09:00"}, []string{"Due: Mon 09 Mar 2026 24:00", "the count ends on Sat 07 Mar 2026, a day off: moved"}},
		{
			row{limit: "1 day cut-off 15:00", start: "2026-03-06T15:00"},
			[]string{"Mon 09 Mar 2026  start was after the cut-off or on a day off: treated as received on this day"},
		},
		{
			row{limit: "2 working hours", start: "2026-03-02T11:30:15.5"},
			[]string{"counted 2:00 hours  11:30:15.5-12:00, 13:00-14:30:15.5", "Due: Mon 02 Mar 2026 14:30:15.5"},
		},
		{
			row{limit: "2 working days", start: "2026-03-02T09:00", pauses: "2026-03-03T10:00.."},
			[]string{"Due: none yet, the timer is paused", "until further notice"},
		},
		{row{limit: "2 hours", start: "2026-03-02T23:00"}, []string{"2026-03-02 23:00-2026-03-03 01:00", "elapsed time"}},
	} {
		p, err := c.Proof(x.row.question(t))
		if err != nil {
			t.Fatal(err)
		}
		text := p.Text(i18n.EN)
		for _, want := range x.want {
			if !strings.Contains(text, want) {
				t.Errorf("%s: proof lacks %q:\n%s", x.row.limit, want, text)
			}
		}
	}
}

func TestDueDateIsProvisionalIfItDependsOnUnconfirmedCalendarDays(t *testing.T) {
	c := shipped(t, "vietnam")
	for _, x := range []struct {
		limit, start string
		want         bool
	}{
		{"3 working days", "2026-12-28T09:00", false}, // due on 31 December
		{"4 working days", "2026-12-28T09:00", true},
		{"4 days", "2026-12-27T09:00", false},
		{"5 days", "2026-12-27T09:00", true}, // 1 January is looked at
		{"8 working hours", "2026-12-31T08:00", false},
		{"481 working minutes", "2026-12-31T08:00", true},
		{"1000 hours", "2026-12-31T08:00", false}, // no calendar
		{"same day cut-off 15:00", "2026-12-31T15:00", true},
		{"1 month", "2026-12-31T08:00", true},
		{"2 working days", "2027-06-01T08:00", true},
	} {
		a, err := c.Answer(calendar.Question{Limit: limit(t, x.limit), Start: at(x.start)})
		if err != nil || a.Provisional != x.want {
			t.Errorf("%s from %s: provisional %v %v, want %v", x.limit, x.start, a.Provisional, err, x.want)
		}
	}
}

// A century of days with ten thousand pauses is still answered quickly.
func TestDueDateExplanationForCenturyWithTenThousandPausesIsComputedQuickly(t *testing.T) {
	c := shipped(t, "weekdays")
	start := at("1970-01-05T09:00")
	q := calendar.Question{Limit: limit(t, "30000 working days"), Start: start}
	for i := range 10_000 {
		from := start.Add(time.Duration(i+1) * 60 * time.Hour)
		q.Pauses = append(q.Pauses, calendar.Pause{From: from, To: from.Add(time.Hour)})
	}
	for _, l := range []string{"30000 working days", "30000 days", "1000 months", "100000 working hours", "900000 hours"} {
		for _, q.Restart = range []bool{false, true} {
			q.Limit = limit(t, l)
			p, err := c.Proof(q)
			if _, ok := errors.AsType[*calendar.RangeError](err); ok {
				continue
			}
			if err != nil {
				t.Fatalf("Proof(%s) = %v; want a proof or a RangeError", l, err)
			}
			if _, err := json.Marshal(p); err != nil {
				t.Fatalf("marshalling the proof of %s: %v", l, err)
			}
		}
	}
}

func TestDueDateExplanationShowsPauseThatBeginsWhenTimerStarts(t *testing.T) {
	q := row{limit: "2 hours", start: "2026-03-02T09:00", pauses: "2026-03-02T09:00.."}.question(t)
	q.Running = true
	p, err := shipped(t, "weekdays").Proof(q)
	if err != nil {
		t.Fatal(err)
	}
	if text := p.Text(i18n.EN); !strings.Contains(text, "Mon 02 Mar 2026  paused, not counted") {
		t.Errorf("the proof shows no pause:\n%s", text)
	}
}

func proofOf(t *testing.T, c *calendar.Calendar, q calendar.Question) calendar.Proof {
	t.Helper()
	p, err := c.Proof(q)
	if err != nil {
		t.Fatalf("Proof(%+v): %v", q, err)
	}
	return p
}

// Nobody can write a limit of three "same days", but a running timer has one after two extensions.
func TestOnlyTheTimerOfARealCaseMayHaveSeveralSameDays(t *testing.T) {
	c := newFortnight(t)
	for isRunning, want := range map[bool]string{true: "4 17:00", false: "refused"} {
		extended := calendar.Limit{N: 3, Unit: calendar.SameDay}
		answer, err := c.Answer(calendar.Question{Limit: extended, Start: at("2026-03-02T10:00"), Running: isRunning})
		if got := outcome(answer.Due, err); got != want {
			t.Errorf("three same days from Monday 2 March with Running = %v: %s, want %s", isRunning, got, want)
		}
	}
}

func TestProofGivesItsTimesInWholeMicroseconds(t *testing.T) {
	start, from, to := at("2026-03-02T10:00"), at("2026-03-02T11:00"), at("2026-03-02T12:00")
	const extra = 999 * time.Nanosecond
	pauses := []calendar.Pause{{From: from.Add(extra), To: to.Add(extra)}}
	q := calendar.Question{Limit: limit(t, "1 day"), Start: start.Add(extra), Pauses: pauses}

	p := proofOf(t, newFortnight(t), q)
	if pause := p.Pauses[0]; !p.Start.Equal(start) || !pause.From.Equal(from) || !pause.To.Equal(to) {
		t.Errorf("the start is %v and the pause %v to %v, want no nanoseconds", p.Start, pause.From, pause.To)
	}
}

func TestProofCitesTheLawOnPausesOnlyForAPauseInVietnam(t *testing.T) {
	const pause = "2026-03-02T11:00..2026-03-02T12:00"
	for _, tt := range []struct {
		name, limit, pauses string
		offset              calendar.Offset
		onPause, decree     string
	}{
		{"resumed", "2 days", pause, calendar.Vietnam, "resume", "155/2026"},
		{"restarted", "restart 2 days", pause, calendar.Vietnam, "restart", "61/2018"},
		{"never paused", "2 days", "", calendar.Vietnam, "resume", ""},
		{"abroad", "2 days", pause, 8 * 60, "resume", ""},
	} {
		c := newFortnight(t, func(d *calendar.Data) { d.Offset = tt.offset })
		p := proofOf(t, c, row{limit: tt.limit, start: "2026-03-02T10:00", pauses: tt.pauses}.question(t))
		cited := p.PauseSource.EN
		if p.OnPause != tt.onPause || !strings.Contains(cited, tt.decree) || (cited == "") != (tt.decree == "") {
			t.Errorf("%s: got %q and the source %q, want %q and %q", tt.name, p.OnPause, cited, tt.onPause, tt.decree)
		}
	}
}

// The calendar covers 2 to 15 March. The 48 hours from Monday at 10:00 include 7, 8 and 1 office hours.
func TestGrossTimeIsGivenOnlyIfTheCalendarCoversAllOfIt(t *testing.T) {
	c := newFortnight(t)
	hours := func(n int64) int64 { return n * time.Hour.Microseconds() }
	for start, want := range map[string]*calendar.Gross{
		"2026-03-02T10:00": {OpenDays: 2, OpenMicroseconds: hours(16), Microseconds: hours(48)},
		"2026-03-01T10:00": nil,
		"2026-03-14T10:00": nil,
	} {
		if got := proofOf(t, c, row{limit: "48 hours", start: start}.question(t)).Gross; !reflect.DeepEqual(got, want) {
			t.Errorf("48 hours from %s have the gross time %+v, want %+v", start, got, want)
		}
	}
}

// The timer starts on Monday 2 March at 10:00. The pause over the weekend lasts from Friday to Monday.
func TestProofSaysHowMuchEachPauseLeftOutOfTheCount(t *testing.T) {
	const weekend, twoHours = "2026-03-06T10:00..2026-03-09T10:00", "2026-03-02T11:00..2026-03-02T13:00"
	c := newFortnight(t, coveringYears(2026, 2026))
	for _, tt := range []struct{ name, limit, pauses, want string }{
		{"working days skip a weekend", "5 working days", weekend, "days not counted: 1"},
		{"days include it", "7 days", weekend, "days not counted: 3"},
		{"so do months", "1 month", weekend, "days not counted: 3"},
		{"the start day never counts", "7 days", "2026-03-02T11:00..2026-03-04T10:00", "days not counted: 1"},
		{"no day ends in the pause", "7 days", twoHours, ""},
		{"a restart subtracts nothing", "restart 7 days", weekend, ""},
		{"working hours", "4 working hours", twoHours, "hours not counted: 2:00"},
		{"hours, and paused again", "4 hours", twoHours + " 2026-03-02T14:00..", "hours not counted: 2:00"},
	} {
		p := proofOf(t, c, row{limit: tt.limit, start: "2026-03-02T10:00", pauses: tt.pauses}.question(t))
		_, rest, isListed := strings.Cut(p.Text(i18n.EN), "Paused from ")
		line, _, _ := strings.Cut(rest, "\n")
		if _, leftOut, _ := strings.Cut(line, "; "); !isListed || leftOut != tt.want {
			t.Errorf("%s: the proof says of the pause %q, want %q after its times", tt.name, line, tt.want)
		}
	}
}
