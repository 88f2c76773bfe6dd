package finding_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
)

// See [world.do] for the notation of stories.

func TestQueueDatesFromItsOldestCase(t *testing.T) {
	w := newTown(t)
	w.open("a", "permit", at("03/03/2026 09:00"))
	w.open("b", "permit", at("02/03/2026 09:00"))
	w.open("c", "permit", at("04/03/2026 09:00"))
	queue := w.survey(finding.Survey{To: at("05/03/2026 09:00")}).Sum.Queues[0]
	if queue.Cases != 3 || queue.Late != 0 || queue.Overdue != 0 || !queue.Since.Equal(at("02/03/2026 09:00")) {
		t.Errorf("queue = %+v, want 3 punctual cases since 2 March", queue)
	}
}

// The step is due on 20 May and the case on the 25th.
func TestQueueCountsCaseAsLateOnceItHasMissedAnyDueDate(t *testing.T) {
	for _, c := range []struct {
		name, story   string
		late, overdue int
	}{
		{"the step is late", "21/05/2026 09:00", 1, 0},
		{"a colleague got it late", "21/05/2026 09:00 appraiser assign officer=appraiser", 1, 0},
		{"the timer restarted when late", "26/05/2026 08:00 appraiser2 ask reason lacks=title\n" +
			"26/05/2026 09:00 desk supplied title", 1, 1},
	} {
		w := claimedPermit(t)
		w.play(c.story)
		end := w.now.In(time.FixedZone("", 7*3600)).Format("02/01/2006 15:04")
		if queue := w.surveyUntil(w, end).Sum.Queues[0]; queue.Late != c.late || queue.Overdue != c.overdue {
			t.Errorf("%s: %d late and %d overdue, want %d and %d", c.name, queue.Late, queue.Overdue, c.late, c.overdue)
		}
	}
}

// The case is due on 25 May, and its result is ready on paper that morning.
func TestResultThatWasReadyOnPaperLeavesQueueOfPastPeriod(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		14/05/2026 09:00 expert submit draft
		26/05/2026 09:00 leader sign
		26/05/2026 10:00 leader2 correction.ready_earlier reason stated=25/05/2026_09:00
		26/05/2026 11:00 leader correction.confirm`)
	for end, want := range map[string]int{"22/05/2026 17:00": 1, "25/05/2026 16:00": 0} {
		if got := len(w.surveyUntil(w, end).Sum.Queues); got != want {
			t.Errorf("%d queues at %s, want %d", got, end, want)
		}
	}
}

func TestApplicationsChildCasesAndTasksAreCountedApart(t *testing.T) {
	counts := func(filed, children, tasks finding.Tally) string {
		return fmt.Sprintf("filed %d, on time %d; children %d; tasks %d, on time %d",
			filed.New, filed.OnTime, children.New, tasks.New, tasks.OnTime)
	}
	licence := func(name string) *world {
		w := newWorld(t, "licence", standard(t))
		w.machine.Name = name
		w.play("04/05/2026 08:00 desk open\n04/05/2026 09:00 expert submit\n04/05/2026 10:00 leader sign")
		return w
	}
	for want, w := range map[string]*world{
		"filed 1, on time 1; children 0; tasks 0, on time 0": licence("licence"),
		"filed 0, on time 0; children 1; tasks 0, on time 0": newOpinion(t),
		"filed 0, on time 0; children 0; tasks 1, on time 1": licence("assigned-task"), // internal by its name
	} {
		sum := w.surveyUntil(w, "04/05/2026 17:00").Sum
		p := sum.Procedures[0]
		all, own := counts(sum.Filed, sum.Children, sum.Tasks), counts(p.Filed, p.Children, p.Tasks)
		if all != want || own != want {
			t.Errorf("the district has %q and the procedure %q, want %q", all, own, want)
		}
		row := finding.RowOf(w.historyNow(), finding.NotReplaced, sum.From, sum.To)
		if row.IsApplication != (sum.Filed.New == 1) {
			t.Errorf("%s: the case is an application: %t, want %t", want, row.IsApplication, !row.IsApplication)
		}
	}
}

// The case is open and on time on 8 May. It misses its due date on the 18th.
func TestUnitsWorkIsNotCountedBeforeCaseIsResolvedOrLate(t *testing.T) {
	w := newTown(t)
	w.open("c", "permit", at("04/05/2026 08:00"))
	for _, now := range []string{"08/05/2026 17:00", "29/05/2026 17:00"} {
		sum := w.survey(finding.Survey{To: at("08/05/2026 17:00"), Now: at(now)}).Sum
		if len(sum.Units) > 0 || sum.Filed.Missed > 0 {
			t.Errorf("seen on %s, the period has %+v and %d missed, want none", now, sum.Units, sum.Filed.Missed)
		}
	}

	sum := w.survey(finding.Survey{To: at("29/05/2026 17:00")}).Sum
	if len(sum.Units) == 0 || sum.Filed.Missed != 1 {
		t.Errorf("the period until 29 May has %+v and %d missed, want the late case", sum.Units, sum.Filed.Missed)
	}
}

// The case is due on 25 May, and is voided a day later. A survey of several districts calls Finish after each log, so a
// second call stands for a further, empty log.
func TestLateVoidedCaseIsCountedOnceHoweverManyLogsFollow(t *testing.T) {
	w := claimedPermit(t)
	w.void("26/05/2026 16:00", "appraiser")
	s := w.surveyUntil(w, "29/05/2026 17:00")
	if err := s.Finish(); err != nil || s.Sum.Filed.New != 1 {
		t.Errorf("%d cases after a further log (%v), want 1", s.Sum.Filed.New, err)
	}
}

// The case is due on 25 May at 17:00. Reports count a voided case only if it was late.
func TestCaseThatExpiresWhileItsVoidAwaitsConfirmationIsNotLate(t *testing.T) {
	w := claimedPermit(t)
	w.play("15/05/2026 09:00 desk2 correction.void reason\n27/05/2026 09:00 appraiser correction.confirm")
	w.nothingBut()
	if n := w.surveyUntil(w, "29/05/2026 17:00").Sum.Filed.New; n != 0 {
		t.Errorf("%d cases are counted, want none", n)
	}
}

// The permit is due on 25 May, and the period ends on the 29th.
func TestCaseIsCountedByHowItStandsToItsDueDate(t *testing.T) {
	signedOn := func(day string) string {
		return "05/05/2026 09:00 appraiser2 submit\n" + day + "/05/2026 09:00 signer sign"
	}
	for _, c := range []struct {
		name, story string
		want        finding.Outcomes
		decided     int
	}{
		{"signed on the day before", signedOn("22"), finding.Outcomes{Early: 1}, 1},
		{"signed on the day", signedOn("25"), finding.Outcomes{InTime: 1}, 1},
		{"signed on the day after", signedOn("26"), finding.Outcomes{Late: 1}, 1},
		{"refused on the day", "25/05/2026 09:00 appraiser2 refuse reason", finding.Outcomes{InTime: 1}, 1},
		{"withdrawn in time", "22/05/2026 09:00 desk withdraw", finding.Outcomes{Stopped: 1}, 0},
		{"withdrawn when late", "26/05/2026 09:00 desk withdraw", finding.Outcomes{Late: 1}, 0},
		{"still open", "29/05/2026 09:00", finding.Outcomes{Overdue: 1}, 0},
	} {
		w := claimedPermit(t)
		w.play(c.story)
		filed := w.surveyUntil(w, "29/05/2026 17:00").Sum.Filed
		wantEqual(t, c.name, filed.Due, c.want)
		wantEqual(t, c.name+": decided", filed.Results, c.decided)
	}
}

// The period is the week of 11 May.
func TestPeriodsBalanceCountsCasesCarriedOverReceivedAndRemaining(t *testing.T) {
	const (
		open     = "/05/2026 08:00 desk open\n"
		withdraw = "/05/2026 17:00 desk withdraw"
		refuse   = "/05/2026 09:00 appraiser refuse reason"
	)
	for _, c := range []struct {
		name, story string
		want        finding.Flow
	}{
		{"received as it begins", "11" + open, finding.Flow{IsNew: true, IsRemaining: true}},
		{"received before", "08" + open, finding.Flow{IsCarriedOver: true, IsRemaining: true}},
		{"withdrawn as it ends", "08" + open + "15" + withdraw, finding.Flow{IsCarriedOver: true, IsDropped: true}},
		{"withdrawn before", "07" + open + "08" + withdraw, finding.Flow{}},
		{"refused", "11" + open + "12" + refuse, finding.Flow{IsNew: true, IsResolved: true}},
	} {
		w := newWorld(t, "permit", standard(t))
		w.play(c.story)
		row := finding.RowOf(w.historyNow(), finding.NotReplaced, at("11/05/2026 08:00"), at("15/05/2026 17:00"))
		wantEqual(t, c.name, row.Flow, c.want)
	}
}

func TestWaitsForOutsideBodyAreCountedWithTheirHours(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 09:00 expert ask
		05/05/2026 09:00 expert answered
		05/05/2026 10:00 expert submit
		05/05/2026 11:00 leader sign`)
	got := w.surveyUntil(w, "29/05/2026 17:00").Sum.Agencies
	if len(got) != 1 || got[0].Asked != 1 || got[0].Late != 0 || got[0].Waited != 8*time.Hour {
		t.Errorf("the waits are %+v, want one of 8 hours, which was not late", got)
	}
}
