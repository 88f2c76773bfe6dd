package finding_test

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
)

// See [world.do] for the notation of stories.

// found lists the findings of an indicator in cases, as "case entry from-to".
func found(s *finding.Survey, id string) (list []string) {
	for _, x := range s.Cases {
		if x.Indicator == id {
			list = append(list, fmt.Sprintf("%s %d", x.Case, x.Seq))
		}
	}
	return list
}

func TestSurveyStatisticsCountOnlyCasesOfSelectedPeriodUnitAndProcedure(t *testing.T) {
	w := newTown(t)
	w.open("old", "letter", at("02/03/2026 09:00"))
	w.do("old", at("03/03/2026 09:00"), "expert", "issue")
	w.open("carried", "permit", at("02/03/2026 09:00"))
	w.do("carried", at("10/03/2026 09:00"), "expert", "submit")
	w.do("carried", at("16/03/2026 10:00"), "leader", "sign") // its step was due on 12/03
	w.open("new", "letter", at("10/03/2026 09:00"))
	w.open("later", "letter", at("20/03/2026 09:00"))
	s := w.survey(finding.Survey{From: at("05/03/2026 00:00"), To: at("17/03/2026 17:00")})
	want := finding.Sum{
		Filed: finding.Tally{
			Carried: 1, New: 1, OnTime: 1, Missed: 1, Results: 1, Worked: 81 * time.Hour, Ages: []int{5},
			OriginalDues: finding.OriginalDueCounts{Late: 1}, Due: finding.Outcomes{InTime: 1, Overdue: 1}, Promised: finding.Outcomes{InTime: 1, Overdue: 1},
		},
		// The permit was resolved in the period, and the letter became late in it.
		Units: []finding.UnitWork{
			{District: "d1", Unit: "expert", Steps: 2, Over: 1_000_000, Overrun: 16 * time.Hour},
			{District: "d1", Unit: "leader", Steps: 1}, // 10 hours over, but the permit was on time
		},
		Queues: []finding.Queue{{
			Unit: "expert", Procedure: "letter", State: "write", Role: "expert", Title: i18n.Text{VI: "Giấy xác nhận", EN: "Letter of confirmation"},
			Step: i18n.Text{VI: "Viết giấy xác nhận", EN: "Write it"}, Cases: 1, Late: 1, Overdue: 1, Since: at("10/03/2026 09:00"),
		}},
	}
	if diff := gocmp.Diff(want, s.Sum, cmpopts.IgnoreFields(finding.Sum{}, "From", "To", "Procedures"), cmpopts.IgnoreUnexported(finding.Sum{})); diff != "" {
		t.Errorf("sum of the survey (-want +got):\n%s", diff)
	}
	if got := slices.Concat(found(s, "idle"), found(s, "overdue")); !slices.Equal(got, []string{"new 3"}) {
		t.Errorf("delays: %v", got)
	}
	s = w.survey(finding.Survey{To: at("17/03/2026 17:00"), Unit: "leader"})
	if got := slices.Concat(found(s, "idle"), found(s, "overdue")); len(got) > 0 || s.Sum.Filed.New != 1 {
		t.Errorf("of the leader: %v, %d cases", got, s.Sum.Filed.New)
	}
	s = w.survey(finding.Survey{To: at("17/03/2026 17:00"), Unit: "expert"})
	if got := found(s, "overdue"); !slices.Equal(got, []string{"new 3"}) {
		t.Errorf("of the expert: %v", got)
	}
	s = w.survey(finding.Survey{To: at("17/03/2026 17:00"), Procedure: "letter"})
	if got := slices.Concat(found(s, "idle"), found(s, "overdue")); !slices.Equal(got, []string{"new 3"}) || s.Sum.Filed.New != 2 {
		t.Errorf("of letters: %v, %d cases", got, s.Sum.Filed.New)
	}
}

// A leader can show that they had a late case for only two hours.
func TestSurveySplitsLateCasesHoursBetweenSelectedUnitAndOthers(t *testing.T) {
	w := newTown(t)
	w.open("c", "permit", at("02/03/2026 09:00"))
	w.do("c", at("17/03/2026 09:00"), "expert", "submit")
	w.do("c", at("17/03/2026 11:00"), "leader", "sign")
	s := w.survey(finding.Survey{To: at("17/03/2026 17:00"), Owner: finding.Owner{Unit: "leader"}})
	want := []finding.Breakdown{{
		Worked: 2 * time.Hour, Others: 88 * time.Hour, District: "d1", Case: "c", Procedure: "permit", Open: true, Overdue: true,
	}}
	if diff := gocmp.Diff(want, s.Breakdowns); diff != "" {
		t.Errorf("accounts of leader (-want +got):\n%s", diff)
	}

	// From 10:00 on, only their last hour is in the period.
	s = w.survey(finding.Survey{From: at("17/03/2026 10:00"), To: at("17/03/2026 17:00"), Owner: finding.Owner{Unit: "leader"}})
	want[0].Worked, want[0].Others = time.Hour, 0
	if diff := gocmp.Diff(want, s.Breakdowns); diff != "" {
		t.Errorf("accounts of leader from 10:00 (-want +got):\n%s", diff)
	}
	if s = w.survey(finding.Survey{To: at("17/03/2026 17:00"), Owner: finding.Owner{Officer: "leader"}}); len(s.Breakdowns) > 0 {
		t.Errorf("an officer who never took it on: %+v", s.Breakdowns)
	}
}

// A day declared closed after the office passed the case on is not its working time.
func TestSurveyExcludesRetroactiveOfficeClosureFromUnitsHoursWorked(t *testing.T) {
	w := newTown(t)
	w.open("c", "permit", at("02/03/2026 08:00"))
	w.do("c", at("03/03/2026 11:00"), "expert", "submit")
	closed, err := w.calendar.WithOverrides(calendar.Overrides{
		District: "d1",
		Closures: []calendar.Closure{{Date: calendar.DateOf(2026, 3, 2), Title: i18n.Text{VI: "Mất điện", EN: "Power cut"}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	w.before, w.calendar = w.calendar, closed
	if w.org, err = w.org.With(8, at("04/03/2026 09:00").Add(-calendar.Tick), calendar.Vietnam.Zone(), nil); err != nil {
		t.Fatal(err)
	}
	w.do("c", at("04/03/2026 09:00"))
	s := w.survey(finding.Survey{To: at("04/03/2026 10:00"), Owner: finding.Owner{Unit: "expert"}})
	if s.Breakdowns[0].Worked != 3*time.Hour {
		t.Errorf("accounts of expert = %+v; want 3h worked in the first", s.Breakdowns)
	}
}

// wanderTown plays random cases, with or without sweeps in between.
func wanderTown(t *rapid.T, w *town) {
	transitions := map[string][][]string{
		"write": {{"expert", "issue"}},
		"examine": {
			{"expert", "submit"},
			{"expert2", "submit"},
			{"expert", "request", "reason=x", "lacks=plan"},
			{"expert", "more_time", "reason=x"},
			{"expert", "apologise", "reason=x", "new_date=2028-05-04"},
			{"expert", "claim"},
		},
		"supplement": {{"applicant", "supplied", "plan"}, {"applicant", "withdraw"}},
		"sign":       {{"leader", "sign"}, {"leader", "send_back", "reason=x"}, {"leader", "refuse", "reason=x"}},
		"collect":    {{"desk", "hand_over"}},
	}
	now := at("02/03/2026 08:00")
	var open []string
	for i := range rapid.IntRange(1, 60).Draw(t, "steps") {
		now = w.after(now, rapid.SampledFrom([]int{0, 1, 1, 2, 7, 30}).Draw(t, "hours"))
		if len(open) == 0 || rapid.IntRange(0, 3).Draw(t, "opens") == 0 {
			id := fmt.Sprintf("c%02d", i)
			w.open(id, rapid.SampledFrom([]string{"letter", "permit"}).Draw(t, "procedure"), now)
			open = append(open, id)
			continue
		}
		c := w.cases[rapid.SampledFrom(open).Draw(t, "case")]
		if w.do(c.ID, now); c.Ended() {
			continue
		}
		if rapid.Bool().Draw(t, "sweep") {
			continue
		}
		transition := rapid.SampledFrom(transitions[c.State]).Draw(t, "move")
		if transition[1] == "claim" && c.Assignee.Officer != "" || c.Assignee.Officer != "" && c.Assignee.Officer != transition[0] {
			continue
		}
		w.do(c.ID, now, transition...)
	}
}

// Every case of the period is in exactly one column for each kind of due date, and the procedures add up to the whole.
// Neither the times of sweeps nor the order of unrelated cases in the log changes anything.
func TestSurveyCountsEveryCaseInExactlyOneOutcomeColumn(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		w := newTown(t)
		wanderTown(rt, w)
		q := finding.Survey{To: w.after(at("02/03/2026 08:00"), rapid.IntRange(1, 600).Draw(rt, "to"))}
		if rapid.Bool().Draw(rt, "bounded") {
			q.From = w.after(at("02/03/2026 08:00"), rapid.IntRange(0, 300).Draw(rt, "from"))
		}
		s := w.survey(q)
		sum := map[string]int{}
		for _, p := range append(s.Sum.Procedures, finding.ProcedureTally{Name: "-", Filed: s.Sum.Filed}) {
			tally := p.Filed
			for i, x := range []finding.Outcomes{tally.Due, tally.Promised} {
				if n := x.Early + x.InTime + x.Late + x.Unlimited + x.Stopped + x.Open(); n != tally.Received() {
					rt.Errorf("%s by due %d: %d of %d cases: %+v", p.Name, i, n, tally.Received(), x)
				}
			}
			sum[min(p.Name, "-")] += tally.Received() // "-" comes before every name
		}
		if sum["-"] != 2*s.Sum.Filed.Received() {
			rt.Errorf("the procedures have %v, the district %d", sum, s.Sum.Filed.Received())
		}
		slices.SortStableFunc(w.log, func(a, b line) int { return cmp.Compare(a.id, b.id) }) // case after case
		again := finding.Survey{ConfigLog: w, From: q.From, To: q.To, Machine: s.Machine}
		for i := range w.log {
			if err := again.Add(w.log[i].id, &w.log[i].Entry); err != nil {
				rt.Fatal(err)
			}
		}
		if err := again.Finish(); err != nil {
			rt.Fatal(err)
		}
		slices.Sort(again.Sum.Filed.Ages)
		slices.Sort(s.Sum.Filed.Ages)
		ignore := cmpopts.IgnoreFields(finding.CaseFinding{}, "Machine")
		if diff := gocmp.Diff(s.Cases, again.Cases, ignore); diff != "" {
			rt.Errorf("findings in another order of the log: %s", diff)
		}
		if diff := gocmp.Diff(s.Sum, again.Sum, cmpopts.IgnoreFields(finding.Sum{}, "Procedures"), cmpopts.IgnoreUnexported(finding.Sum{})); diff != "" {
			rt.Errorf("counts in another order of the log: %s", diff)
		}
	})
}

// The first case can be reopened for a year. It must not keep the cases that end after it in memory.
func TestSurveyReleasesEndedCasesBehindOneWithDistantDueDate(t *testing.T) {
	w := newTown(t)
	text, err := os.ReadFile("testdata/town/letter.yaml")
	if err != nil {
		t.Fatal(err)
	}
	slow := strings.NewReplacer("procedure: letter", "procedure: slow", "3 working days", "12 months").Replace(string(text))
	w.machines["slow"], _, _ = source.Procedure("slow.yaml", []byte(slow), nil)

	w.open("slow", "slow", at("02/03/2026 08:00"))
	w.do("slow", at("02/03/2026 08:30"), "expert", "issue")
	for i := range 500 {
		w.open(fmt.Sprint(i), "letter", at("02/03/2026 09:00"))
		w.do(fmt.Sprint(i), at("02/03/2026 10:00"), "expert", "issue")
	}
	w.open("last", "letter", at("01/04/2026 09:00"))

	var released []string
	w.survey(finding.Survey{
		To: at("01/04/2026 10:00"),
		ReadAhead: func(page []*finding.History) ([][]*journal.Entry, error) {
			for _, h := range page {
				released = append(released, h.Case.ID)
			}
			return make([][]*journal.Entry, len(page)), nil
		},
	})
	if len(released) != 500 || slices.Contains(released, "slow") {
		t.Errorf("released %d cases early, want the 500 letters alone", len(released))
	}
}

func TestSurveyOfWholeDistrictListsFindingThatNamesNobody(t *testing.T) {
	w := newTask(t)
	w.play(begun + "\n03/03/2026 09:00 a forward unit=e reason\n03/03/2026 10:00 e forward unit=a reason")
	if cases := w.surveyUntil(w, "03/03/2026 17:00").Cases; len(cases) != 1 || !cases[0].IsRoute() {
		t.Errorf("findings = %+v, want the loop", cases)
	}
}
