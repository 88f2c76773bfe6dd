package finding_test

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// See [world.do] and [world.wantFindings] for the notation of stories and findings.

func TestStagnantCasesGetFindingsButLegitimatelySlowCasesDoNot(t *testing.T) {
	for _, c := range []struct {
		name, indicator, story string
		want                   []string
	}{
		{"untouched for eleven days in a step of ten", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			19/05/2026 09:00 expert submit draft`,
			[]string{"2,5 19/05/2026 09:00 88h0m0s"}},
		{"a busy fortnight within the limit", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			18/05/2026 17:00 expert submit draft`, nil},
		{"late, but at work", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			15/05/2026 09:00 expert note reason=x
			20/05/2026 09:00 expert note reason=x
			25/05/2026 09:00 expert submit draft`, nil},
		{"waiting for another body", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			04/05/2026 10:00 expert ask
			12/06/2026 09:00 expert answered
			15/06/2026 09:00 expert submit draft`, nil},
		{"resting does not count", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			14/05/2026 09:00 leader rest reason=x
			25/05/2026 09:00 leader resume
			27/05/2026 16:00 expert submit draft`, nil},
		{"unassigned within the step's limit", "idle", `
			04/05/2026 08:00 desk open
			18/05/2026 16:00 expert submit draft`, nil},
		{"a reminder changes nothing", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			14/05/2026 09:00 expert note reason=x
			14/05/2026 17:00 desk send_reminder
			19/05/2026 09:00 expert submit draft`,
			[]string{"5,7 19/05/2026 09:00 17h0m0s"}},
		{"reminded, and done within the step's limit", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			05/05/2026 17:00 desk send_reminder
			08/05/2026 09:00 expert submit draft`, nil},
		{"reminded, then at work", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			11/05/2026 17:00 desk send_reminder
			13/05/2026 15:00 expert note reason=x
			19/05/2026 09:00 expert submit draft`, nil},
		{"reminded, then taken", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 17:00 desk send_reminder
			06/05/2026 15:00 expert claim
			18/05/2026 09:00 expert submit draft`, nil},
		{"taken late, and finished within the new turn", "idle", `
			04/05/2026 08:00 desk open
			07/05/2026 09:00 expert claim
			19/05/2026 09:00 expert submit draft`, nil},
		{"a deputy during leave", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			11/05/2026 08:00 expert assign officer=expert2
			18/05/2026 08:00 expert assign officer=expert
			18/05/2026 16:00 expert submit draft`, nil},
		{"shelved, then passed on", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			25/05/2026 09:00 expert submit`,
			[]string{"2,6 25/05/2026 09:00 120h0m0s"}},
		{"over the step's limit, with time left", "overdue", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			19/05/2026 09:00 expert submit`, nil},
		{"kept to the limit of a long step", "idle", `
			04/05/2026 08:00 desk open
			04/05/2026 09:00 expert claim
			18/05/2026 16:59 expert submit`, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "licence", standard(t))
			w.play(c.story)
			w.wantFindings(c.indicator, c.want...)
		})
	}
}

// The step has 88 hours, so the claim begins a turn that ends on 22 May at 09:00. The expert takes a day longer.
func TestOfficerWhoTakesCaseLateIsNamedForMissingTheirOwnDate(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		07/05/2026 09:00 expert claim
		25/05/2026 09:00 expert submit draft`)
	w.wantFindings("idle", "2,6 25/05/2026 09:00 96h0m0s")
	w.wantParties("idle", "held expert/expert")
}

// The first step is 31 hours over, of which the first expert has 24. The second is 30 hours over, and the desk had it
// for 32 of its 39 hours. Neither the second expert nor the leader is named.
func TestOverdueFindingNamesOnlyPartiesThatCausedLargeShareOfDelay(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		04/05/2026 09:00 expert claim
		22/05/2026 09:00 expert assign officer=expert2
		22/05/2026 16:00 expert2 submit draft
		25/05/2026 15:00 leader forward unit=desk reason=x
		29/05/2026 15:00 desk sign`)
	w.wantParties("overdue", "held expert/expert", "held desk")
}

// The signer sends the draft back every time that it is submitted.
func TestRepeatedReturnsBySignerAreReportedAsPingPong(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.do("04/05/2026 08:00 desk open")
	for _, day := range []string{"05", "06", "07", "08", "11"} {
		w.do(day + "/05/2026 09:00 expert submit draft")
		if day == "07" {
			w.wantParties("ping-pong")
		}
		w.do(day + "/05/2026 10:00 leader return reason=x")
	}
	w.wantFindings("ping-pong", "2,3,4,5,6,7,8,9,10,11 11/05/2026 10:00 4h0m0s") // the first hour was unassigned
	w.wantParties("ping-pong", "returned leader/leader")
}

// The consulted body is silent until the procedure goes on without it.
func TestSilentConsultedBodyIsReportedAsOverdue(t *testing.T) {
	open := func(t *testing.T) *world {
		w := newWorld(t, "consultation", standard(t))
		w.c.Parent = journal.CaseRef{Case: "p1", District: "d1"}
		w.do("04/05/2026 09:00 parent open question")
		w.do("04/05/2026 10:00 consulted claim")
		return w
	}
	w := open(t)
	w.do("01/06/2026 09:00")
	w.wantFindings("overdue", "1,2,4,5,6 19/05/2026 00:00 0s")
	w.wantParties("overdue", "held consulted/consulted") // its officer took over the date of the queue

	w = open(t)
	w.do("14/05/2026 09:00 consulted agree opinion")
	w.nothingBut()
}

// A closure recorded afterwards refutes the findings about the days it closes.
func TestOfficeClosureEnteredLaterRemovesOverdueFindingUntilNewDueDatePasses(t *testing.T) {
	w := newWorld(t, "land", standard(t))
	w.do("04/05/2026 08:00 ward open")
	w.do("26/05/2026 08:00")
	if n := w.count("overdue"); n != 1 {
		t.Fatalf("%d overdue", n)
	}
	w.correct("26/05/2026 09:00", "21/05/2026", "22/05/2026")
	if n := w.count("overdue"); n != 0 {
		t.Errorf("%d overdue stand", n)
	}
	w.do("29/05/2026 08:00")
	if n := w.count("overdue"); n != 1 {
		t.Errorf("%d overdue stand after the new due", n)
	}
}

// One unit leaves a case in its pool, then the next does: both are reported. The second makes the case late.
func TestConsecutiveIdlePeriodsAreBothReported(t *testing.T) {
	w := newWorld(t, "permit", standard(t))
	w.play(`
		04/05/2026 08:00 desk open
		21/05/2026 09:00 appraiser submit
		02/06/2026 09:00 signer sign`)
	if idle, overdue := w.count("idle"), w.count("overdue"); idle != 1 || overdue != 1 {
		t.Errorf("%d idle and %d overdue findings stand, want one of each", idle, overdue)
	}
}

// count returns the number of findings of an indicator.
func (w *world) count(id string) (n int) {
	for _, f := range w.findings() {
		if f.Indicator == id {
			n++
		}
	}
	return n
}

// correct applies a calendar with more closures to the case, as the engine does.
func (w *world) correct(when string, closed ...string) {
	w.t.Helper()
	data := w.calendar.Data()
	data.Edition += "+"
	for _, date := range closed {
		data.Closures = append(data.Closures[:len(data.Closures):len(data.Closures)], calendar.Closure{Date: w.calendar.DateOf(at(date + " 12:00"))})
	}
	next, err := calendar.New(data)
	if err != nil {
		w.t.Fatal(err)
	}
	w.calendar, w.calendars[next.Version()] = next, next
	w.recompute(at(when))
}

// Nobody takes a case that arrives on Monday 4 May at 08:00. Its step is due on 18 May.
func TestIdleFindingOfUnassignedCaseHasSameHoursAsTimeBreakdown(t *testing.T) {
	w := newWorld(t, "licence", standard(t))
	w.do("04/05/2026 08:00 desk open")
	w.do("15/05/2026 15:00")
	w.wantFindings("idle")

	w.do("20/05/2026 15:00")
	w.wantParties("idle", "held expert")

	const want = (12*8 + 6) * time.Hour
	var unassigned time.Duration
	for _, span := range attribution.Of(w.historyNow()).Spans {
		if span.Reason == attribution.Unassigned {
			unassigned += span.Time
		}
	}
	if idle := w.findings()[0]; idle.Lost != want || unassigned != want {
		t.Errorf("the finding has %s and the account %s, want %s in both", idle.Lost, unassigned, want)
	}
}

// The step is due on 18 March. The whole unit falls ill with three days of it left, and has
// those three days when it is back.
func TestStepThatExpiresWhileWholeUnitIsOnLeaveGetsNoIdleFinding(t *testing.T) {
	for until, want := range map[string][]string{"25/03/2026 16:00": nil, "26/03/2026 09:00": {"held appraiser/appraiser"}} {
		w := newWorld(t, "permit", standard(t))
		w.addBoard()
		w.play("02/03/2026 09:00 desk open\n02/03/2026 10:00 appraiser claim")
		from, _ := calendar.ParseDate("2026-03-16")
		w.reorganise("13/03/2026 18:00", func(f *organisation.File) {
			f.Leave = []organisation.Leave{{Officer: "appraiser", From: from, To: from + 4}, {Officer: "appraiser2", From: from, To: from + 4}}
		})
		w.do(until + " appraiser submit")
		w.wantParties("idle", want...)
	}
}

// The step is due on 18 March at closing time, and the appraiser's leave begins on the next day.
func TestLeaveFromDayAfterDueDateDoesNotChangeIdleFinding(t *testing.T) {
	w := newWorld(t, "permit", standard(t))
	w.addBoard()
	w.play("02/03/2026 09:00 desk open\n02/03/2026 10:00 appraiser claim")
	from, _ := calendar.ParseDate("2026-03-19")
	w.reorganise("18/03/2026 18:00", func(f *organisation.File) {
		f.Leave = []organisation.Leave{{Officer: "appraiser", From: from, To: from + 1}}
	})
	for _, now := range []string{"18/03/2026 19:00", "20/03/2026 09:00"} {
		w.do(now)
		w.wantParties("idle", "held appraiser/appraiser")
	}
}
