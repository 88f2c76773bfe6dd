package decider

import (
	"reflect"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// following is a world whose case follows that of another.
func following(t *testing.T, w *world, procedure string) *world {
	t.Helper()
	var past casefile.PredecessorBuilder
	for i := range w.journal {
		if err := past.Step(&w.journal[i]); err != nil {
			t.Fatal(err)
		}
	}
	next := newWorld(t, procedure)
	next.c.Follows, next.c.Predecessor = w.c.ID, past.Predecessor(next.m.Name)
	return next
}

func TestResubmittedCaseKeepsTimeOfReceiptOfFirstApplication(t *testing.T) {
	const open = "applicant open application owner_name=An floors=3 unit=north"
	first := newWorld(t, "permit")
	first.do(t, "2026-03-02 09:00", open)
	first.do(t, "2026-03-02 10:00", "han claim")
	first.do(t, "2026-03-04 10:00", "applicant withdraw")
	second := following(t, first, "permit")
	second.do(t, "2026-03-05 09:00", open)
	second.do(t, "2026-03-06 09:00", "applicant withdraw")
	third := following(t, second, "permit")
	third.do(t, "2026-03-09 09:00", open)
	if got := third.c.Received(); !got.Equal(at("2026-03-02 09:00")) {
		t.Errorf("received %v", got)
	}
	want := journal.Predecessor{
		FirstOpened: at("2026-03-02 09:00"), Seq: 5, Unit: "north", Officer: "han", Outcome: "withdrawn",
		Ended: at("2026-03-04 10:00"), Since: at("2026-03-02 09:00"), Due: at("2026-03-16 17:00"), Timer: "legal", EndedBy: journal.Applicant,
		EarlierCases: []journal.EarlierCase{{
			CaseRef: journal.CaseRef{Case: "case-1", District: "d1"}, Unit: "north", Officer: "han",
			Outcome: "withdrawn", Ended: at("2026-03-04 10:00"), EndedBy: journal.Applicant,
			Since: at("2026-03-02 09:00"), Due: at("2026-03-04 09:00"),
			HeldFrom: at("2026-03-02 09:00"), HeldUntil: at("2026-03-04 10:00"),
		}},
		OriginalDues: []journal.OriginalDue{
			{Timer: "legal", Due: at("2026-03-16 17:00"), NextAttester: journal.AttestedByApplicant},
			{Timer: "total", Due: at("2026-04-14 00:00"), NextAttester: journal.AttestedByApplicant}, // day 40 is a Saturday
		},
	}
	if got := second.journal[0].Opening.Predecessor; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v\nwant %+v", got, want)
	}
	if got := following(t, first, "facts").c.Predecessor; !reflect.DeepEqual(got, journal.Predecessor{}) {
		t.Errorf("another procedure goes on from %+v", got)
	}
}

func TestInheritedLimitIsUnchangedHoweverSameDayIsStored(t *testing.T) {
	limit := func(n int64, unit calendar.Unit) sla.Limit { return sla.Limit{Limit: calendar.Limit{N: n, Unit: unit}} }
	for _, tt := range []struct {
		a, b sla.Limit
		want bool
	}{
		{limit(0, calendar.SameDay), limit(1, calendar.SameDay), true},
		{sla.Limit{Until: "heard_on"}, sla.Limit{Until: "heard_on"}, true},
		{limit(1, calendar.SameDay), limit(1, calendar.WorkingDay), false},
		{limit(1, calendar.WorkingDay), limit(2, calendar.WorkingDay), false},
	} {
		if got, reversed := isSameLimit(tt.a, tt.b), isSameLimit(tt.b, tt.a); got != tt.want || reversed != tt.want {
			t.Errorf("%+v and %+v are the same = %v, and in reverse %v, want %v", tt.a, tt.b, got, reversed, tt.want)
		}
	}
}

func TestInheritedTimerRunsOnFromTheOpeningUnlessTheNewCaseEndsAtOnce(t *testing.T) {
	for opening, want := range map[string]bool{"open unit=desk-1": true, "open large=true": false} {
		o := newDesk(t, "stops: [asked,", "stops: [arrived, asked,",
			"to: arrived}", `choose: [{when: "has(data.large) && data.large", to: done}, {to: arrived}]}`)
		o.play("02 09:00", "open", "accept")
		o.must(o.replace(nil, inMarch("03 09:00"), inMarch("04 09:00")))
		o.must(o.enter(o.cmd("desk-1-b "+opening), inMarch("04 09:00")))
		if got := o.c.Timer("legal").Active; got != want {
			t.Errorf("after %q the inherited timer runs = %v, want %v", opening, got, want)
		}
	}
}

// Each timer started on Monday, 2 March. The voided case was due on the 6th, and the new case's date is the 20th.
func TestInheritedDueDateIsRecalculatedUnlessTheTimerStoppedOrHadAFixedDate(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "han plan inspect_on=2026-03-20")
	days, date := w.c.Timer("legal").Limit, sla.Limit{Until: "inspect_on"}
	old := inMarch("06 17:00")
	for _, tt := range []struct {
		name  string
		timer sla.Timer
		want  time.Time
	}{
		{"ten working days", sla.Timer{Active: true, Limit: days, Due: old}, inMarch("16 17:00")},
		{"stopped", sla.Timer{Limit: days, Due: old}, old},
		{"a fixed date", sla.Timer{Active: true, Limit: date, Due: old}, old},
		{"a date that was not yet known", sla.Timer{Active: true, Limit: date}, inMarch("20 17:00")},
	} {
		d := new(Decision).begin(env{m: w.m, cal: w.cal, org: w.org, c: w.c})
		e := d.draft(inMarch("03 09:00"), journal.Opened)
		d.setFacts(e, "", e.At)
		tt.timer.Name, tt.timer.Run, tt.timer.Started = "legal", 1, inMarch("02 09:00")
		if err := d.inheritTimer(e, &tt.timer); err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		if got := e.TimerChanges[0].Due; !got.Equal(tt.want) {
			t.Errorf("%s: due at %v, want %v", tt.name, got.In(local), tt.want.In(local))
		}
	}
}

func TestTimerStartsForTheFirstTimeOnlyInTheFirstOfItsStartingStates(t *testing.T) {
	timer := &procedure.Timer{Starts: []string{"work", "approve"}}
	for entered, want := range map[string]bool{"arrived": true, "work": false} {
		d := env{c: &casefile.Case{Seq: 1, StateCounts: casefile.Increment(nil, entered)}}
		if got := d.wouldFirstStart(timer, &procedure.State{Name: "approve"}); got != want {
			t.Errorf("after %q, approving is the first start = %v, want %v", entered, got, want)
		}
	}
}

// The timer started on Monday, 2 March, with the second of two limits. That is 5 working days, until the 9th at 17:00.
func TestInheritedLimitIsCorrectedOnlyInItsFirstRunAndUntilItsDueDate(t *testing.T) {
	o := newDesk(t, "5 working days, starts",
		`[{when: "has(data.large) && data.large", within: 10 working days}, 5 working days], starts`)
	o.play("02 09:00", "open", "accept")
	longer, same := o.m.Timer("legal").Within.Limits[:1], o.m.Timer("legal").Within.Limits[1:]
	due := inMarch("09 17:00")
	for _, tt := range []struct {
		name     string
		limits   []procedure.GuardedLimit
		run      int
		at, want time.Time // want is zero if nothing is corrected
	}{
		{"a longer limit at the due time", longer, 1, due, inMarch("16 17:00")},
		{"a longer limit after the due time", longer, 1, due.Add(calendar.Tick), time.Time{}},
		{"a longer limit after a restart", longer, 2, due, time.Time{}},
		{"the same limits", o.m.Timer("legal").Within.Limits, 1, due, time.Time{}},
		{"the same limit, which is now declared first", same, 1, due, due},
	} {
		d := new(Decision).begin(env{m: o.m, cal: o.cals[0], org: o.org, c: o.c})
		timer := d.c.Timer("legal")
		timer.Run, timer.BaseLimit = tt.run, timer.Limit
		e := d.draft(tt.at, journal.Moved)
		d.setFacts(e, "", e.At)
		o.must(d.chooseInheritedLimit(e, &procedure.Timer{Name: "legal", Within: procedure.Budget{Limits: tt.limits}}))

		var got time.Time
		if len(e.TimerChanges) > 0 {
			got = e.TimerChanges[0].Due
		}
		if !got.Equal(tt.want) {
			t.Errorf("%s: the due date is corrected to %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestReceiptOfAVoidedCaseIsAFallbackOnlyForATimerThatCountedFromItAndHasNoMatch(t *testing.T) {
	received := inMarch("02 09:00")
	for _, tt := range []struct {
		timer         string
		fromReception bool
		want          time.Time
	}{
		{"statutory", true, received},
		{"statutory", false, time.Time{}},
		{"legal", true, time.Time{}},
	} {
		timers := []sla.Timer{{Name: tt.timer, FromReception: tt.fromReception}}
		c := &casefile.Case{Predecessor: journal.Predecessor{ReceivedAt: received, Timers: timers}}
		d := env{m: machine(t, "permit"), c: c}
		if got := d.unmatchedReceipt(); !got.Equal(tt.want) {
			t.Errorf("%s, from the receipt = %v: the fallback is %v, want %v", tt.timer, tt.fromReception, got, tt.want)
		}
	}
}
