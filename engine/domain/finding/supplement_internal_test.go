package finding

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

func requestFor(at time.Time, documents ...string) journal.Entry {
	issued := []procedure.IssuedDocument{procedure.SupplementRequest}
	return journal.Entry{At: at, Kind: journal.Moved, Actor: "lea", Issued: issued, Lacks: documents}
}

// The first request asks for the plan, and two later ones ask for the deed. The rows give the entry after the first.
func TestRequestIsPiecemealOnceUnlessApplicantsInputJustifiesIt(t *testing.T) {
	deed, width := []journal.Document{{Name: "deed"}}, journal.FieldValue{Name: "width", Value: procedure.Value{Int: 3}}
	owner := journal.FieldValue{Name: "owner", Value: procedure.Value{Text: "?"}, Commitment: journal.Commitment{1}}
	for _, c := range []struct {
		name  string
		entry journal.Entry
		wait  procedure.WaitsFor
		want  int
	}{
		{"an officer adds the deed", journal.Entry{Actor: "lea", Documents: deed}, "", 1},
		{"the applicant sends it", journal.Entry{Actor: journal.Applicant, Documents: deed}, "", 0},
		{"it is entered for them", journal.Entry{Actor: "lea", For: journal.Applicant, Documents: deed}, "", 0},
		{"it is entered during the wait", journal.Entry{Actor: "lea", Documents: deed}, procedure.WaitsForApplicant, 0},
		{"a fact changes", journal.Entry{Actor: journal.Applicant, Data: []journal.FieldValue{width}}, "", 0},
		{"personal data is sent", journal.Entry{Actor: journal.Applicant, Data: []journal.FieldValue{owner}}, "", 0},
		{
			"the same personal data is sent",
			journal.Entry{Actor: journal.Applicant, Data: []journal.FieldValue{owner}, Unchanged: []string{"owner"}}, "", 1,
		},
		{"an officer enters personal data", journal.Entry{Actor: "lea", Data: []journal.FieldValue{owner}}, "", 1},
		{"a fact is repeated", journal.Entry{Actor: journal.Applicant, Data: []journal.FieldValue{{Name: "width"}}}, "", 1},
	} {
		c.entry.At = march(3, 9)
		s := searchIn(t, "improper-supplement",
			requestFor(march(2, 9), "plan"), c.entry, requestFor(march(4, 9), "deed"), requestFor(march(5, 9), "deed"))
		s.Entries[1].Before.Wait = c.wait
		improperSupplement{}.findPiecemeal(s, &s.Entries[0])
		wantEqual(t, c.name, len(s.found), c.want)
	}
}

// The timer has 40 working hours from Monday 2 March. The request is made on the 6th at 16:00, and entry 3 then shows
// that the application came only on Tuesday.
func TestRequestIsJudgedByDueDateThatFollowsFromLaterReceipt(t *testing.T) {
	asked, shown := march(6, 16), march(6, 17)
	// The timer as it stood at the request is then, and as it stands after the correction is now.
	for _, c := range []struct {
		name   string
		change func(s *search, then, now *sla.Timer)
		want   time.Time
	}{
		{"a day later", func(*search, *sla.Timer, *sla.Timer) {}, march(9, 17)},
		{"no such correction", func(s *search, _, _ *sla.Timer) { s.Entries[2].Kind = journal.Noted }, shown},
		{"the timer is gone", func(s *search, _, _ *sla.Timer) { s.Case.Timers = nil }, shown},
		{"paused then", func(_ *search, then, _ *sla.Timer) { then.Pauses = []calendar.Pause{{From: asked}} }, shown},
		{"never earlier than shown", func(_ *search, _, now *sla.Timer) { now.Started = march(-2, 8) }, shown},
		{"restarted since", func(_ *search, _, now *sla.Timer) {
			now.Past = []sla.PastLimit{{Run: 1, Seq: 2, Started: now.Started}}
			now.Run, now.Started = 2, march(16, 8)
		}, march(9, 17)},
		{"an earlier pause counts once", func(_ *search, then, now *sla.Timer) {
			then.Pauses = []calendar.Pause{{From: march(2, 8), To: march(4, 8)}}
			now.Pauses = []calendar.Pause{{From: march(3, 8), To: march(3, 10)}}
		}, march(10, 10)},
		{"a pause counts until the request", func(_ *search, _, now *sla.Timer) {
			now.Pauses = []calendar.Pause{{From: march(6, 15), To: march(11, 8)}}
		}, march(10, 9)},
		{"a later pause does not count", func(_ *search, _, now *sla.Timer) {
			now.Pauses = []calendar.Pause{{From: asked, To: march(11, 8)}}
		}, march(9, 17)},
	} {
		correction := journal.Entry{Kind: journal.ReceivedEarlier, Gap: journal.Gap{From: march(3, 8), To: march(2, 8)}}
		s := searchIn(t, "improper-supplement", journal.Entry{}, requestFor(asked), correction)
		then := sla.Timer{Name: "legal", Run: 1, Active: true, Started: march(2, 8), Due: shown}
		then.Limit.Limit = calendar.Limit{N: 40 * 60, Unit: calendar.WorkingMinute}
		s.Case.Timers = []sla.Timer{then}
		s.Case.Timers[0].Started = march(3, 8)
		c.change(s, &then, &s.Case.Timers[0])
		wantEqual(t, c.name, s.withLaterReceipt(&then, &s.Entries[1]).Due, c.want)
	}
}

// The application came on 2 March at 08:00, so documents had to be requested by the 5th at 17:00. Lea of land asks on
// the 10th at 08:00, after 48 working hours.
func TestLateRequestSaysWhereTheTimeWent(t *testing.T) {
	for _, c := range []struct {
		name            string
		opened, reached time.Time
		holder          string
		want            i18n.Text
	}{
		{"land had it in time", march(2, 8), march(5, 16), "land", askedLate},
		{"it reached land as the limit ended", march(2, 8), march(5, 17), "land", askedAfterLateArrival},
		{"land asked for another unit's case", march(2, 8), march(9, 8), "works", askedLate},
		{"half the time was before the opening", march(5, 8), march(5, 8), "land", askedLate},
		{"most of the time was before the opening", march(5, 9), march(5, 9), "land", askedAfterLateEntry},
	} {
		s := searchIn(t, "improper-supplement", journal.Entry{At: c.opened}, requestFor(march(10, 8), "plan"))
		s.Case.Opened, s.Case.Arrived, s.Case.Predecessor.ReceivedAt = c.opened, c.opened, march(2, 8)
		s.Entries[1].Before.Assignee.Unit = c.holder
		s.HoldingPeriods[history.Units] = []history.HoldingPeriod{
			{Assignee: "works", At: c.opened}, {Assignee: "land", At: c.reached},
		}
		improperSupplement{within: workingDays(3)}.findLate(s, &s.Entries[1])
		wantEqual(t, c.name, s.found[0].Condition, c.want)
	}
}

func TestReplacementCountsFromVoidedCasesReceiptOnlyIfThatWasEarlier(t *testing.T) {
	for day, want := range map[int]string{2: "works", 3: "", 4: ""} {
		s := searchIn(t, "improper-supplement", journal.Entry{})
		s.Case.Opened, s.Case.Arrived = march(3, 8), march(3, 8)
		s.Case.Predecessor = journal.Predecessor{ReceivedAt: march(day, 8), Unit: "works"}
		received, _, holder := s.receipt()
		wantEqual(t, "time of receipt", received, march(min(day, 3), 8))
		wantEqual(t, fmt.Sprintf("earlier holder if the voided case came on %d March", day), holder.Unit, want)
	}
}

// The timer has the 40 hours from 2 to 6 March, and the request stops it with one hour left.
func TestRequestAtDeadlineIsExcusedOnlyIfTimeRanOutInBacklog(t *testing.T) {
	for _, c := range []struct {
		name            string
		arrived, opened time.Time
		want            int
	}{
		{"entered from the backlog with time to spare", march(2, 8), march(3, 8), 1},
		{"entered from the backlog at the deadline", march(2, 8), march(6, 14), 0},
		{"opened at the deadline, but not from the backlog", march(6, 14), march(6, 14), 1},
	} {
		request := requestFor(march(6, 16), "plan")
		request.TimerChanges = []sla.Change{{Timer: "legal", Kind: sla.Stop}}
		s := searchIn(t, "improper-supplement", journal.Entry{}, request)
		s.Case.Arrived, s.Case.Opened = c.arrived, c.opened
		s.Entries[1].Before.Timers = []sla.Timer{{Name: "legal", Active: true, Started: march(2, 8), Due: march(6, 17)}}
		improperSupplement{left: 10}.findAtDeadline(s, &s.Entries[1])
		wantEqual(t, c.name, len(s.found), c.want)
	}
}

func TestApplicationIsBacklogOnlyIfItCameBeforeProcedureWasAdopted(t *testing.T) {
	s := searchIn(t, "improper-supplement")
	s.Case.Procedure = "permit"
	wantEqual(t, "received in December", s.precedesAdoption(march(1, 8).AddDate(0, -3, 0)), true)
	wantEqual(t, "received in March", s.precedesAdoption(march(1, 8)), false)
}
