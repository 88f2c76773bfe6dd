package decider

import (
	"slices"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/sla"
)

// For the notation of times and commands, see world_test.go.

func (o *office) correctReceipt(now, stated, wantDue string, wantOverdue bool) {
	o.tb.Helper()
	o.must(o.correctWith(journal.EventReceivedEarlier, inMarch(stated), inMarch(now)))
	o.due(o.tb, "legal", "2026-03-"+wantDue)
	if got := o.isOverdue(); got != wantOverdue || o.c.HasMissedLimit() != wantOverdue {
		o.tb.Errorf("received on %s: overdue is %t, want %t\n%s", stated, got, wantOverdue, o.story())
	}
}

func TestCorrectingTimeOfReceiptToLaterClearsLatenessAtAnyStage(t *testing.T) {
	for _, test := range []struct {
		transitions []string
		due         string
	}{
		{nil, "17 17:00"},
		{[]string{"submit", "sign"}, "17 17:00"},
		{[]string{"verify"}, "31 17:00"},
		{[]string{"ask reason=x lacks=plan", "supplied"}, "18 17:00"},
	} {
		o := newDesk(t)
		o.play("11 09:00", "open", "accept")
		o.correctReceipt("11 09:10", "02 09:00", "09 17:00", true)
		o.correctReceipt("11 09:20", "03 09:00", "10 17:00", true)
		o.play("11 10:00", test.transitions...)
		o.refuses(o.correctWith(journal.EventReceivedEarlier, inMarch("11 09:01"), inMarch("11 11:00")), casefile.CodeNeeds)
		o.correctReceipt("11 11:00", "10 09:00", test.due, false)
	}
}

func TestCorrectingWhenApplicantSuppliedDocumentsOrPaidRecomputesDueDate(t *testing.T) {
	for _, test := range []struct{ ask, supply, lateDue, earlyDue string }{
		{"ask reason=x lacks=plan", "supplied", "19 17:00", "11 17:00"}, // the timer restarts on the next day
		{"bill", "paid", "18 17:00", "10 17:00"},                        // it resumes, and counts that day
	} {
		o := newDesk(t)
		o.play("02 09:00", "open", "accept")
		o.play("03 09:00", test.ask)
		o.must(o.try("13 09:00", test.supply, "03 09:00"))
		for _, outside := range []string{"03 08:59", "13 09:01"} {
			o.refuses(o.correctWith(journal.EventReceivedEarlier, inMarch(outside), inMarch("13 10:00")), casefile.CodeNeeds)
		}
		o.correctReceipt("13 10:00", "12 09:00", test.lateDue, false)
		o.correctReceipt("13 11:00", "04 09:00", test.earlyDue, true)
	}
}

func TestTimeOfReceiptCorrectionConfirmedAfterCaseEndsSurvivesReopening(t *testing.T) {
	o := newDesk(t, "      bill:", "      drop: {title: Bỏ | Drop, to: lapsed}\n      bill:")
	o.play("11 09:00", "open", "accept")
	o.correctReceipt("11 09:10", "02 09:00", "09 17:00", true)
	o.must(o.try("11 09:20", journal.EventReceivedEarlier+" reason=x", "10 09:00"))
	o.play("11 09:30", "drop")

	now := inMarch("11 10:00")
	o.must(o.enter(o.cmd(Confirmers(o.m, o.org, o.c, now)[0]+" "+journal.EventConfirm), now))
	o.must(o.correctWith(journal.EventReopen, time.Time{}, now))
	o.due(t, "legal", "2026-03-17 17:00")
	if o.isOverdue() {
		t.Errorf("the reopened case is overdue, want it in time\n%s", o.story())
	}
}

func TestCorrectingTimeOfReceiptMovesDueDateOfStepLimitedToRestOfCaseTimeLimit(t *testing.T) {
	o := newDesk(t, "within: 3 working days", "within: rest of the total")
	o.play("11 09:00", "open", "accept")

	o.correctReceipt("11 09:10", "05 09:00", "12 17:00", false)
	o.due(t, sla.StepTimer, "2026-03-12 17:00")

	// Both limits have expired by now, and the correction retracts both expiries.
	o.correctReceipt("13 09:00", "10 09:00", "17 17:00", false)
	o.due(t, sla.StepTimer, "2026-03-17 17:00")
}

// The fee was billed on 3 March, and its payment was entered on the 5th, so a correction may date the payment anywhere
// between those times. It may date the application back to 1 January 2020, when the calendar begins.
func TestTimeOfReceiptMayBeTheFirstOrLastInstantOfItsRange(t *testing.T) {
	o := newDesk(t)
	o.play("02 09:00", "open", "accept")
	o.play("03 09:00", "bill")
	o.must(o.try("05 09:00", "paid", "04 09:00"))
	for _, stated := range []string{"2026-03-03 09:00", "2026-03-05 09:00", "2020-01-01 00:00"} {
		if err := o.correctWith(journal.EventReceivedEarlier, at(stated), inMarch("05 10:00")); err != nil {
			t.Errorf("stating %s gave %v, want it to be accepted", stated, err)
		}
	}
}

// The whole case is entered on 10 March. Corrections say that it was received on the 2nd, and ready on the 9th at
// 15:00.
func TestApplicationMayBeReceivedNoLaterThanItsResultWasReady(t *testing.T) {
	o := newDesk(t)
	o.play("10 09:00", "open", "accept", "submit", "sign")
	o.must(o.correctWith(journal.EventReceivedEarlier, inMarch("02 09:00"), inMarch("10 09:10")))
	o.must(o.correctWith(journal.EventReadyEarlier, inMarch("09 15:00"), inMarch("10 09:20")))
	o.refuses(o.correctWith(journal.EventReceivedEarlier, inMarch("09 15:01"), inMarch("10 09:30")), casefile.CodeNeeds)
	o.must(o.correctWith(journal.EventReceivedEarlier, inMarch("09 15:00"), inMarch("10 09:30")))
}

// The district adopts the procedure on Monday 2 March, so the tenth working day after the adoption is 16 March.
func TestTimeOfReceiptNeedsNoHeadAndIsChargedToNobodyInTheBacklog(t *testing.T) {
	for _, tt := range []struct {
		name, received, opened string
		isBacklog              bool
	}{
		{"opened on the evening of the tenth day", "2026-02-20 09:00", "16 18:00", true},
		{"opened on the eleventh day", "2026-02-20 09:00", "17 08:00", false},
		{"received after the adoption", "2026-03-02 09:00", "03 09:00", false},
	} {
		w := newWorld(t, lean)
		w.correctDistrict(t, "02 08:00", func(f *organisation.File, _ correctedUnits) {
			f.Procedures = []organisation.Procedure{{Name: "lean", Version: 1}}
		})
		w.doAll(t, tt.opened+" duc open")

		cmd := w.cmd("duc correction.received_earlier reason=x")
		cmd.Stated = at(tt.received)
		if err := w.sendConfirmed(t, tt.opened, cmd); err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		i := slices.IndexFunc(w.journal, func(e journal.Entry) bool { return e.Kind == journal.ReceivedEarlier })
		wantActor, wantCharged := "dao", "desk"
		if tt.isBacklog {
			wantActor, wantCharged = "duc", ""
		}
		if e := w.journal[i]; e.Actor != wantActor || e.Gap.Assignee.Unit != wantCharged {
			t.Errorf("%s: %s records the time, and %q is charged; want %s and %q",
				tt.name, e.Actor, e.Gap.Assignee.Unit, wantActor, wantCharged)
		}
	}
}
