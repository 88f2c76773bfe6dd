package finding_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/finding"
)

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
		26/05/2026 10:00 leader2 correction.ready_earlier reason stated=25/05/2026_09:00`)
	if w.c.Pending != nil {
		w.do("26/05/2026 11:00 leader correction.confirm")
	}
	for end, want := range map[string]int{"22/05/2026 17:00": 1, "25/05/2026 16:00": 0} {
		if got := len(w.surveyUntil(w, end).Sum.Queues); got != want {
			t.Errorf("%d queues at %s, want %d", got, end, want)
		}
	}
}

func TestApplicationsChildCasesAndTasksAreCountedApart(t *testing.T) {
	// Each count is of the new cases and of those in the on-time rate.
	counts := func(filed, children, tasks finding.Tally) string {
		return fmt.Sprintf("filed %d %d, children %d, tasks %d %d",
			filed.New, filed.OnTime, children.New, tasks.New, tasks.OnTime)
	}
	licence := func(name string) *world {
		w := newWorld(t, "licence", standard(t))
		w.machine.Name = name
		w.play("04/05/2026 08:00 desk open\n04/05/2026 09:00 expert submit\n04/05/2026 10:00 leader sign")
		return w
	}
	for want, w := range map[string]*world{
		"filed 1 1, children 0, tasks 0 0": licence("licence"),
		"filed 0 0, children 1, tasks 0 0": newOpinion(t),
		"filed 0 0, children 0, tasks 1 1": licence("assigned-task"), // internal by its name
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
}

func TestLateVoidedCaseIsCountedOnceHoweverManyLogsFollow(t *testing.T) {
	w := claimedPermit(t)
	w.void("26/05/2026 16:00", "appraiser")
	s := w.surveyUntil(w, "29/05/2026 17:00")
	if err := s.Finish(); err != nil || s.Sum.Filed.New != 1 {
		t.Errorf("%d cases after a further log (%v), want 1", s.Sum.Filed.New, err)
	}
}

// The case is due on 25 May at 17:00.
func TestCaseThatExpiresWhileItsVoidAwaitsConfirmationIsNotLate(t *testing.T) {
	w := claimedPermit(t)
	w.play("15/05/2026 09:00 desk2 correction.void reason\n27/05/2026 09:00 appraiser correction.confirm")
	w.nothingBut()
	if n := w.surveyUntil(w, "29/05/2026 17:00").Sum.Filed.New; n != 0 {
		t.Errorf("%d cases are counted, want none", n)
	}
}
