package decider

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

// The office works 8 hours a day, with a break from 12:00 to 13:00. Each application arrives on Monday at 08:00.
func TestTransferIsPromptWithinAQuarterOfTheLongestLimitAndAtMostEightWorkingHours(t *testing.T) {
	received := inMarch("02 08:00")
	oneDay, threeDays, tenDays := inMarch("02 17:00"), inMarch("04 17:00"), inMarch("13 17:00")
	timer := func(first, due time.Time) sla.Timer {
		return sla.Timer{FirstStarted: received, FirstDue: first, Due: due}
	}
	own := func(timers ...sla.Timer) *casefile.Case { return &casefile.Case{Arrived: received, Timers: timers} }
	inherited := func(c *casefile.Case, dues ...time.Time) *casefile.Case {
		c.Arrived = inMarch("02 09:00")
		c.Origin = journal.Origin{CaseRef: journal.CaseRef{Case: "first"}, Received: received}
		for _, due := range dues {
			c.Predecessor.OriginalDues = append(c.Predecessor.OriginalDues, journal.OriginalDue{Due: due})
		}
		return c
	}
	reapplied := own()
	reapplied.Predecessor.OriginalDues = []journal.OriginalDue{{Due: threeDays}}

	for _, tt := range []struct {
		name string
		c    *casefile.Case
		last string // the last time for a prompt transfer, or "" if any time will do
	}{
		{"no due date", own(timer(time.Time{}, time.Time{})), ""},
		{"three days", own(timer(time.Time{}, threeDays)), "02 15:00"},
		{"ten days", own(timer(tenDays, tenDays)), "02 17:00"},
		{"three days that were extended", own(timer(threeDays, tenDays)), "02 15:00"},
		{"three days and one day", own(timer(threeDays, threeDays), timer(oneDay, oneDay)), "02 15:00"},
		{"transferred here and not yet accepted", inherited(own(), threeDays, oneDay), "02 15:00"},
		{"transferred here and accepted", inherited(own(timer(oneDay, oneDay)), threeDays), "02 10:00"},
		{"transferred here without a due date", inherited(own(timer(threeDays, threeDays))), "02 16:00"},
		{"an earlier application had a due date", reapplied, ""},
	} {
		d := env{cal: weekdays(t), c: tt.c}
		if tt.last == "" {
			if d.transferBreaksOriginalDue(tenDays) {
				t.Errorf("%s: a transfer is late, although no due date applies", tt.name)
			}
			continue
		}

		last := inMarch(tt.last)
		if d.transferBreaksOriginalDue(last) {
			t.Errorf("%s: a transfer at %s is late, want it to be prompt", tt.name, tt.last)
		}
		next := last.Add(time.Minute)
		if last.Equal(oneDay) {
			next = inMarch("03 08:01")
		}
		if !d.transferBreaksOriginalDue(next) {
			t.Errorf("%s: a transfer one working minute after %s is prompt, want it to be late", tt.name, tt.last)
		}
	}
}

func TestTransferWouldChargeAgainOnlyOnceTheCaseHasLeftAFirstStepOfPayment(t *testing.T) {
	pay := &procedure.State{Name: "pay", Task: "fee", WaitsFor: procedure.WaitsForApplicant}
	m := &procedure.Machine{States: []*procedure.State{pay}}
	for visits, want := range map[int]bool{1: false, 2: true} {
		d := env{m: m, c: &casefile.Case{Visits: visits, StateCounts: casefile.Increment(nil, "pay")}}
		if got := d.wouldChargeAgain(); got != want {
			t.Errorf("in step %d the applicant would be charged again = %v, want %v", visits, got, want)
		}
	}
}

func TestTransferToAnInvalidDistrictIsNotAlsoRefusedForNamingNone(t *testing.T) {
	d := env{m: machine(t, "permit"), c: &casefile.Case{}, cmd: &Command{Event: journal.EventTransfer}}
	if err := d.checkDistrictIsNamed(time.Time{}); !isRefusal(err) {
		t.Errorf("without a district: got %v, want a refusal", err)
	}
	d.cmd.FieldErrors = []casefile.FieldError{{Key: journal.DistrictName, Problem: casefile.Invalid}}
	if err := d.checkDistrictIsNamed(time.Time{}); err != nil {
		t.Errorf("with an invalid district: got %v, want no second complaint", err)
	}
}

func TestTransferredCaseThatWouldEndAtOnceIsRefusedWithoutAnEntry(t *testing.T) {
	o := newDesk(t, "to: arrived}", `choose: [{when: "has(data.large) && data.large", to: done}, {to: arrived}]}`)
	large := journal.FieldValue{Name: "large", Value: procedure.Value{Type: procedure.Boolean, Int: 1}}
	cmd := &Command{Event: journal.EventOpen, Data: []journal.FieldValue{large}}
	d := new(Decision).begin(env{m: o.m, cal: o.cals[0], org: o.org, c: o.c, cmd: cmd})
	o.refuses(d.openSuccessor(inMarch("02 09:00")), casefile.CodeGuard)
	if len(d.out.Entries) != 0 {
		t.Errorf("the refusal leaves %d entries, want none", len(d.out.Entries))
	}
}

// The timer normally starts in "work", and pauses in "pay". The data entered at acceptance selects a longer limit.
func TestTransferredCasesTimerIsTreatedSpeciallyOnlyWhileItRunsSinceArrival(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept")
	declared := newDesk(t, "5 working days, starts", "10 working days, starts").m.Timer("legal")
	sinceArrival := func(*sla.Timer) {}
	startedLater := func(timer *sla.Timer) { timer.FromReception = false }
	stopped := func(timer *sla.Timer) { timer.Active = false }
	for _, tt := range []struct {
		name   string
		change func(*sla.Timer)
		to     string
		want   []sla.Kind
	}{
		{"a wait stops it", sinceArrival, "pay", []sla.Kind{sla.Stop}},
		{"other work leaves it running", sinceArrival, "approve", nil},
		{"acceptance corrects its limit", sinceArrival, "work", []sla.Kind{sla.Correct}},
		{"a wait only pauses one that started later", startedLater, "pay", []sla.Kind{sla.Pause}},
		{"acceptance leaves one that started later", startedLater, "work", nil},
		{"a wait only pauses a second run", func(timer *sla.Timer) { timer.Run = 2 }, "pay", []sla.Kind{sla.Pause}},
		{"it is not stopped twice", stopped, "pay", nil},
		{"returning to the first step does not restart it", stopped, "arrived", nil},
	} {
		d := new(Decision).begin(env{m: o.m, cal: o.cals[0], org: o.org, c: o.c, cmd: &Command{}})
		d.c.StateCounts = casefile.Increment(nil, "arrived")
		d.c.Timer("legal").FromReception = true
		tt.change(d.c.Timer("legal"))
		e := d.draft(inMarch("03 09:00"), journal.Moved)
		d.setFacts(e, tt.to, e.At)
		o.must(d.updateArrivalTimer(e, declared, o.m.State(tt.to)))

		var got []sla.Kind
		for _, change := range e.TimerChanges {
			got = append(got, change.Kind)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: the changes are %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestTransferStartsATimerOnArrivalOnlyIfItMayRunInTheFirstStep(t *testing.T) {
	receipt, arrived := []procedure.IssuedDocument{procedure.Receipt}, []string{"arrived"}
	transitions := []*procedure.Transition{
		{Event: "accept", Issues: receipt, Branches: []procedure.Branch{{To: "work"}}},
		{Event: "acknowledge", Issues: receipt, Branches: []procedure.Branch{{}}},
	}
	for _, tt := range []struct {
		name  string
		timer procedure.Timer
		wait  procedure.WaitsFor
		want  bool
	}{
		{"the step is the office's work", procedure.Timer{}, "", true},
		{"the step is a wait", procedure.Timer{}, procedure.WaitsForApplicant, false},
		{"the step stops the timer", procedure.Timer{Stops: arrived}, "", false},
		{"the step pauses the timer", procedure.Timer{PausedIn: arrived}, "", false},
	} {
		tt.timer.Starts = []string{"work"}
		first := &procedure.State{Name: "arrived", WaitsFor: tt.wait, Transitions: transitions}
		if got := new(decider).startsOnArrival(&tt.timer, first); got != tt.want {
			t.Errorf("%s: it starts on arrival = %v, want %v", tt.name, got, tt.want)
		}
	}
}

func TestUndoingATransferDoesNothingUnlessThatTransferEndedTheCase(t *testing.T) {
	w := opened(t, "floors=3")
	ending := w.do(t, "2026-03-02 10:00", "applicant withdraw").Seq
	for _, tt := range []struct {
		name, successor string
		seq             int64
	}{
		{"the case was withdrawn", "", ending},
		{"a later transfer ended the case", "case-2", ending - 1},
	} {
		cmd := &Command{Sender: Sender{Seq: tt.seq}}
		d := new(Decision).begin(env{m: w.m, cal: w.cal, org: w.org, c: w.c, cmd: cmd})
		d.c.TransferredTo.Case = tt.successor
		if err := d.undoTransfer(inMarch("02 11:00")); err != nil || len(d.out.Entries) != 0 {
			t.Errorf("%s: got %v and %d entries, want neither", tt.name, err, len(d.out.Entries))
		}
	}
}
