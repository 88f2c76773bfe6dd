package decider

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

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

// receiptEntry returns an entry of 12 March at 09:00 that moves the time of receipt from the 11th at 09:00 to stated.
func receiptEntry(stated string) *journal.Entry {
	return &journal.Entry{
		Kind: journal.ReceivedEarlier, At: inMarch("12 09:00"),
		Correction: &journal.Correction{Stated: inMarch(stated)},
		Gap:        journal.Gap{From: inMarch(stated), To: inMarch("11 09:00")},
	}
}

// receiptCase returns a decider for a case that came on Wednesday 11 March, and whose step has the rest of its 5 days.
func receiptCase(t *testing.T) *decider {
	o := newDesk(t, "within: 3 working days", "within: rest of the total")
	o.play("11 09:00", "open", "accept")
	o.cal = o.cals[0]
	return o.commandDecider("12 09:00", "desk-1-b "+journal.EventReceivedEarlier)
}

func TestReceiptFormOffersTimesUpToTheEntryOfTheLatestArrival(t *testing.T) {
	supplies := []casefile.Supply{
		{Awaited: inMarch("04 09:00"), Came: inMarch("05 09:00"), Entered: inMarch("06 09:00")},
	}
	for _, tt := range []struct {
		now      string
		supplies []casefile.Supply
		label    i18n.Text
		latest   string
	}{
		{"03 09:00", nil, labelReceivedAt, "03 08:59:59.999999"},
		{"09 09:00", nil, labelReceivedAt, "03 09:00"},
		{"09 09:00", supplies, labelEitherReceivedAt, "06 09:00"},
	} {
		c := &casefile.Case{Arrived: inMarch("02 09:00"), Opened: inMarch("03 09:00")}
		c.Fold.Supplies = tt.supplies
		got := (&env{cal: closedOn(t, nil), c: c, cmd: &Command{}}).receiptFields(inMarch(tt.now))[0]
		if got.Title != tt.label || got.Max != inMarch(tt.latest).Format(time.RFC3339Nano) {
			t.Errorf("on %s, %q allows up to %s; want %q up to %s",
				tt.now, got.Title.EN, got.Max, tt.label.EN, tt.latest)
		}
	}
}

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

func TestOnlyATimersFirstRunCountsFromTheStatedReceipt(t *testing.T) {
	c := &casefile.Case{Seq: 2, Visits: 1, Arrived: inMarch("02 09:00"), Opened: inMarch("03 09:00")}
	accept := &journal.Entry{Kind: journal.Moved, Issued: []procedure.IssuedDocument{procedure.Receipt}}
	for run, want := range map[int]time.Time{1: c.Arrived, 2: {}} {
		if got := (&env{m: machine(t, accepted), c: c}).keptStart(accept, "legal", run); !got.Equal(want) {
			t.Errorf("run %d is backdated to %v, want %v", run, got, want)
		}
	}
}

func TestBacklogWasReceivedBeforeTheAdoptionAndIsStatedOnceWithoutAHead(t *testing.T) {
	w := newWorld(t, lean)
	w.correctDistrict(t, "03 09:00", func(*organisation.File, correctedUnits) {})
	w.correctDistrict(t, "04 09:00", func(f *organisation.File, _ correctedUnits) {
		f.Procedures = []organisation.Procedure{{Name: "lean", Version: 1}}
	})

	const opened = "05 09:00"
	for _, tt := range []struct {
		name, arrived, stated, now    string
		isPending, isBacklog, isMinor bool
	}{
		{"stated on the tenth day", opened, "02 09:00", "18 09:00", false, true, true},
		{"stated on the eleventh day", opened, "02 09:00", "19 09:00", false, true, false},
		{"another correction is pending", opened, "02 09:00", "06 09:00", true, true, false},
		{"received at the adoption", opened, "04 09:00", "06 09:00", false, false, false},
		{"moved further back", "04 10:00", "02 09:00", "06 09:00", false, false, false},
		{"moved forward", "01 09:00", "02 09:00", "06 09:00", false, false, false},
	} {
		d := w.commandDecider(tt.now, "duc "+journal.EventReceivedEarlier)
		d.c.Arrived, d.c.Opened = inMarch(tt.arrived), inMarch(opened)
		if tt.isPending {
			d.c.Pending = new(casefile.PendingCorrection)
		}
		e := &journal.Entry{At: inMarch(tt.now), Correction: &journal.Correction{Stated: inMarch(tt.stated)}}
		isBacklog, isMinor := d.isBacklog(e), d.isMinorBacklog(e)
		if isBacklog != tt.isBacklog || isMinor != tt.isMinor {
			t.Errorf("%s: backlog = %v and minor = %v, want %v and %v",
				tt.name, isBacklog, isMinor, tt.isBacklog, tt.isMinor)
		}
	}
}

func TestReceiptMigratesOnlyToAnotherVersionThatTheDistrictHasRun(t *testing.T) {
	w := opened(t, "floors=3")
	for i, when := range []string{"03 09:00", "04 09:00"} {
		w.correctDistrict(t, when, func(f *organisation.File, _ correctedUnits) {
			f.Procedures = []organisation.Procedure{{Name: "permit", Version: i + 1}}
		})
	}
	for _, other := range []string{"permit\nversion: 1", "permit\nversion: 3", "lean\nversion: 2"} {
		to := machine(t, strings.Replace(lean, "lean\nversion: 1", other, 1))
		err := w.commandDecider("05 09:00", "han correction.confirm").migrateForReceipt(to, "han", inMarch("05 09:00"))
		if !isRefusal(err) || asRefusal(err).Args["obstacle"] != "not_in_force" {
			t.Errorf("migrating to %s %d gave %v, want a refusal because it is not in force", to.Name, to.Version, err)
		}
	}
}

func TestOnlyAHeadDeclinesAReceiptWhoseCaseCannotMigrateBack(t *testing.T) {
	for _, tt := range []struct {
		actor   string
		isAlone bool
		want    string
	}{{"duc", false, textOnlyHeadDeclines.EN}, {"duc", true, ""}, {"dao", false, ""}} {
		w := newWorld(t, lean)
		w.do(t, "2026-03-03 09:00", "duc open")
		asked := journal.Correction{Event: journal.EventReceivedEarlier, Request: 1, By: "duc", Alone: tt.isAlone}
		w.c.Pending = &casefile.PendingCorrection{Correction: asked}
		d := w.commandDecider("03 10:00", tt.actor+" correction.decline")
		d.cmd.Versions.IfDeclined = machine(t, "permit")
		e := d.draft(inMarch("03 10:00"), journal.CorrectionDeclined)
		d.stampCommand(e, "")

		_, previewed := d.previewDeclinedReceipt(e)
		if got := refusalReason(d.decline(e)); got != tt.want || refusalReason(previewed) != tt.want {
			t.Errorf("%+v: the refusal is %q, and that of the preview %v", tt, got, previewed)
		}
		if e.Correction.RulesHash != "" {
			t.Errorf("%+v: the entry names a version, although the case does not migrate", tt)
		}
	}
}

func TestMigrationForReceiptResetsTheOriginalLimitOfTheStepButNotOfARestartedTimer(t *testing.T) {
	limit := correctedLimit(3, calendar.WorkingDay)
	for timer, want := range map[string]sla.Limit{sla.StepTimer: limit, "legal": {}} {
		d := opened(t, "floors=3").commandDecider("02 10:00", "han correction.confirm")
		d.c.Timer(timer).Run = 2
		change := sla.Change{Timer: timer, Kind: sla.Migrate, Limit: limit, BaseLimit: limit}
		e := &journal.Entry{TimerChanges: []sla.Change{change}}
		if err := d.recalculateFirstDues(e); err != nil || e.TimerChanges[0].FirstLimit != want {
			t.Errorf("%s: the original limit is %v, with the error %v; want %v",
				timer, e.TimerChanges[0].FirstLimit, err, want)
		}
	}
}

func TestCorrectedReceiptRefitsTheStepOnlyIfItMovesTheRunningTotal(t *testing.T) {
	restart := func(total *sla.Timer) { total.Run, total.Due = 2, inMarch("20 17:00") }
	for _, tt := range []struct {
		name, stated, due string
		edit              func(total *sla.Timer)
		refits            bool
	}{
		{"an earlier day", "10 09:00", "17 17:00", func(*sla.Timer) {}, true},
		{"earlier on the same day", "11 08:00", "18 17:00", func(*sla.Timer) {}, false},
		{"a stopped total", "10 09:00", "17 17:00", func(total *sla.Timer) { total.Active = false }, false},
		{"a restarted total", "10 09:00", "20 17:00", restart, false},
	} {
		d, e := receiptCase(t), receiptEntry(tt.stated)
		tt.edit(d.c.Timer("legal"))
		if err := d.recalculateFromReceipt(e, "legal", 1); err != nil {
			t.Fatal(err)
		}
		if got := e.TimerChanges; !got[0].Due.Equal(inMarch(tt.due)) || (len(got) > 1) != tt.refits {
			t.Errorf("%s: the changes are %+v; want the due date %s, and a new step limit = %v",
				tt.name, got, tt.due, tt.refits)
		}
	}
}

func TestLaterReceiptGivesAPausedTimerMoreTime(t *testing.T) {
	d, e := receiptCase(t), receiptEntry("11 10:00")
	total := d.c.Timer("legal")
	total.Pauses, total.Due = []calendar.Pause{{From: inMarch("11 15:00")}}, time.Time{}
	if err := d.recalculateFromReceipt(e, "legal", 1); err != nil || !e.AllowsMoreTime() {
		t.Errorf("the changes are %+v, with the error %v; want them to allow more time", e.TimerChanges, err)
	}
}

func TestStepWithTheRestOfTheTotalIsRefittedToTheNewDueDate(t *testing.T) {
	const earlier, later = "10 09:00", "11 10:00"
	type step = sla.Timer
	hour := calendar.Pause{From: inMarch("11 10:00"), To: inMarch("11 11:00")}
	missed := func(s *step) { s.Due, s.Expired = inMarch("11 11:00"), true }
	for _, tt := range []struct {
		name, stated, totalDue string
		edit                   func(*step)
		minutes                int64 // 0 if the step keeps its limit
		runsAgain              bool
	}{
		{"running", earlier, "12 17:00", func(*step) {}, 15 * 60, false},
		{"an hour's pause", earlier, "12 17:00", func(s *step) { s.Pauses = []calendar.Pause{hour} }, 14 * 60, false},
		{"still paused", earlier, "12 17:00", func(s *step) { s.Pauses = []calendar.Pause{{From: hour.To}} }, 0, false},
		{"stopped", earlier, "12 17:00", func(s *step) { s.Active = false }, 0, false},
		{"no declared limit", earlier, "12 17:00", func(s *step) { s.LimitIndex = 1 }, 0, false},
		{"one minute left", earlier, "11 09:01", func(*step) {}, 1, false},
		{"no time left", earlier, "11 09:00", func(*step) {}, 0, false},
		{"due sooner, not missed", earlier, "12 17:00", func(s *step) { s.Due = inMarch("12 10:00") }, 15 * 60, false},
		{"missed, received earlier", earlier, "12 17:00", missed, 0, false},
		{"missed, and now due sooner", earlier, "11 10:00", missed, 60, false},
		{"missed, received later", later, "12 17:00", missed, 15 * 60, true},
		{"missed, and due at this instant", later, "12 09:00", missed, 8 * 60, false},
	} {
		d, e := receiptCase(t), receiptEntry(tt.stated)
		tt.edit(&d.c.StepTimer)
		if err := d.refitRest(e, inMarch(tt.totalDue)); err != nil {
			t.Fatal(err)
		}
		var got sla.Change
		if len(e.TimerChanges) > 0 {
			got = e.TimerChanges[0]
		}
		if got.Limit.N != tt.minutes || got.DueAhead != tt.runsAgain || (got.Timer == "") != (tt.minutes == 0) {
			t.Errorf("%s: the change is %+v, want %d minutes and runs again = %v",
				tt.name, got, tt.minutes, tt.runsAgain)
		}
	}
}

func TestLaterReceiptMovesOnlyTheStepsMissedDatesThatItSharedWithTheTotal(t *testing.T) {
	due, late, newDue := inMarch("10 17:00"), inMarch("11 09:00"), inMarch("12 17:00")
	step := &sla.Timer{Run: 2, Past: []sla.PastLimit{
		{Run: 1, Seq: 4, Due: due, Stopped: late},                   // an earlier step
		{Run: 2, Seq: 5, Due: due, Stopped: late},                   // the step's own extension
		{Run: 2, Seq: 4, Due: due, Stopped: due},                    // extended in time
		{Run: 2, Seq: 4, Due: newDue, Stopped: inMarch("13 09:00")}, // has that date already
		{Run: 2, Seq: 4, Due: due, Stopped: late},
	}}
	var e journal.Entry
	refitPastRest(&e, step, []sla.PastLimit{{Seq: 4, Due: newDue}})
	want := []sla.Change{{Timer: sla.StepTimer, Kind: sla.Recalculate, Run: 2, Past: 5, OldDue: due, Due: newDue}}
	if !slices.Equal(e.TimerChanges, want) {
		t.Errorf("the changes are %+v, want %+v", e.TimerChanges, want)
	}
}

func TestCorrectedReceiptRecalculatesOnlyItsOwnRunsFormerLimitsThatAreNotDates(t *testing.T) {
	day, started, due := correctedLimit(1, calendar.WorkingDay), inMarch("11 10:00"), inMarch("11 17:00")
	timer := &sla.Timer{Name: "legal", Past: []sla.PastLimit{
		{Run: 1, Limit: day, Started: started, Due: due},
		{Run: 1, Limit: sla.Limit{Until: "hearing"}, Started: started, Due: due},
		{Run: 2, Limit: day, Started: started, Due: due},
	}}
	e := receiptEntry("11 10:00")
	err := receiptCase(t).recalculatePastLimits(e, timer, 1)
	want := []sla.Change{
		{Timer: "legal", Kind: sla.Recalculate, Run: 1, Past: 1, OldDue: due, Due: inMarch("12 17:00")},
	}
	if err != nil || !slices.Equal(e.TimerChanges, want) {
		t.Errorf("the changes are %+v, with the error %v; want %+v", e.TimerChanges, err, want)
	}
}

func TestLateEntryOfAnOnlineCaseIsChargedToTheRequesterInTheirPostAtTheRequest(t *testing.T) {
	w := opened(t, "floors=3")
	w.c.Pending = &casefile.PendingCorrection{At: inMarch("02 10:00")}
	w.correctDistrict(t, "03 09:00", func(_ *organisation.File, u correctedUnits) {
		u["desk"].Officers = officers("dao:desk", "duc:")
	})
	got := w.commandDecider("04 09:00", "han correction.confirm").receiver(&journal.Correction{By: "duc"})
	if want := (journal.Assignee{Unit: "desk", Role: "desk", Officer: "duc"}); got != want {
		t.Errorf("the delay is charged to %+v, want %+v", got, want)
	}
}

func TestRefittedStepDoesNotRunAgainUntilItsRecordedExpiryIsRetracted(t *testing.T) {
	d, e := receiptCase(t), receiptEntry("11 10:00")
	step := &d.c.StepTimer
	step.Due, step.Expired = inMarch("11 11:00"), true
	expiry := journal.DeadlineEvent{Timer: sla.StepTimer, Run: step.Run}
	d.c.Fold.Deadlines = []casefile.PassedDeadline{{Seq: 3, Kind: journal.Expired, DeadlineEvent: expiry}}
	if err := d.refitRest(e, inMarch("12 17:00")); err != nil || e.TimerChanges[0].DueAhead {
		t.Errorf("the changes are %+v, with the error %v; want the step to stay expired", e.TimerChanges, err)
	}
}

func TestApplicationMayBeReceivedNoLaterThanItsResultWasReady(t *testing.T) {
	o := newDesk(t)
	o.play("10 09:00", "open", "accept", "submit", "sign")
	o.must(o.correctWith(journal.EventReceivedEarlier, inMarch("02 09:00"), inMarch("10 09:10")))
	o.must(o.correctWith(journal.EventReadyEarlier, inMarch("09 15:00"), inMarch("10 09:20")))
	o.refuses(o.correctWith(journal.EventReceivedEarlier, inMarch("09 15:01"), inMarch("10 09:30")), casefile.CodeNeeds)
	o.must(o.correctWith(journal.EventReceivedEarlier, inMarch("09 15:00"), inMarch("10 09:30")))
}
