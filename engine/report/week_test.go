package report_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// threeWeeks runs the ward until 09:00 on Wednesday 18 March, in week 12. Of three permits from Monday of week 10, one
// is signed the next day. The others miss their due date in week 11: Binh still has one, after 96 working hours, and the
// office let the other lie for 88. A fourth, of this week, waits for an opinion. It returns the one that Binh has.
func threeWeeks(t *testing.T) (c *City, shelved string) {
	c = overviewCity(t)
	ids := openMany(c, 3)
	c.MustDo(ids[0], engine.Claim, "binh", Monday)
	moveAll(c, ids[1:], "pass", "an", Monday)
	c.MustDo(ids[1], "sign", "chi", march(3, 9))
	c.MustDo(ids[1], "give", "an", march(3, 9))

	Must(t, c.Advance(t.Context(), march(16, 9)))
	c.MustDo(c.OpenNow(), "consult", "an", march(16, 9))
	c.MustDo(ids[2], "sign", "chi", march(17, 9))
	Must(t, c.Advance(t.Context(), march(18, 9)))
	return c, ids[0]
}

func weekFigures(w report.WeekCount) string {
	return fmt.Sprintf("%s: %d received, %d on time, %d missed", w.Week, w.Received, w.OnTime, w.Missed)
}

// workloads describes the units of an overview, each followed by its officers and any remainder:
//
//	desk: 1 of 2 overdue, 81 h overrun  The unit holds 2 pending cases, of which 1 is overdue. Its steps took 81 hours
//	                                    more than they were allowed.
//	- binh: 1 of 1 overdue              The cases that an officer of that unit holds.
//	- rest: 0 of 1 overdue              The unit's remainder.
func workloads(doc report.City) (rows []string) {
	add := func(name string, held report.Workload, overrun string) {
		rows = append(rows, fmt.Sprintf("%s: %d of %d overdue%s", name, held.ResultOverdue, held.Pending, overrun))
	}
	for _, unit := range doc.Units {
		add(unit.Unit, unit.Workload, fmt.Sprintf(", %d h overrun", unit.OverrunSeconds/3600))
		for _, officer := range unit.Officers {
			add("- "+officer.Officer, officer.Workload, "")
		}
		if rest := unit.Remainder; rest != nil {
			add("- rest", *rest, "")
		}
	}
	return rows
}

func TestWeeklyOverviewFiguresIncludePendingAndOverdueCasesAsWellAsFinishedOnes(t *testing.T) {
	c, _ := threeWeeks(t)
	want := []string{
		"2026-W10: 3 received, 1 on time, 0 missed",
		"2026-W11: 0 received, 0 on time, 2 missed",
		"2026-W12: 1 received, 0 on time, 0 missed",
	}

	for _, when := range []string{"before the summaries are written", "afterwards"} {
		for period, weeks := range map[view.Period]int{"": 3, "2026-W10": 1, "2026-W10..2026-W11": 2, "2026-W09": 0} {
			var got []string
			for _, week := range overviewIn(c, "ward", period).Weeks {
				got = append(got, weekFigures(week))
			}
			if !slices.Equal(got, want[:weeks]) {
				t.Errorf("%s, weeks of %q:\n%s\nwant:\n%s", when, period, strings.Join(got, "\n"), strings.Join(want[:weeks], "\n"))
			}
		}
		Must(t, c.RunOnce(t.Context()))
	}

	// These weeks have all the cases of March.
	weeks, month := overviewIn(c, "ward", "2026-W10..2026-W13"), overviewIn(c, "ward", "2026-03")
	if diff := cmp.Diff([]any{month.Units, month.Lost, month.Total()}, []any{weeks.Units, weeks.Lost, weeks.Total()}); diff != "" {
		t.Errorf("figures of March differ from those of its weeks (-month +weeks):\n%s", diff)
	}
}

func TestOverviewListsOpenCasesUnderCurrentAssigneeButDelayUnderWhoeverCausedIt(t *testing.T) {
	c, _ := threeWeeks(t)
	for period, want := range map[view.Period][]string{
		"2026-W11": {
			"desk: 1 of 1 overdue, 81 h overrun",
			"- binh: 1 of 1 overdue", "- an: 0 of 0 overdue", "- rest: 0 of 0 overdue",
			"office: 0 of 0 overdue, 73 h overrun",
			"- chi: 0 of 0 overdue", "- dung: 0 of 0 overdue", "- rest: 0 of 0 overdue",
		},
		// No case counts in this week, but the desk holds an overdue one.
		"2026-W12": {
			"desk: 1 of 1 overdue, 0 h overrun",
			"- binh: 1 of 1 overdue", "- an: 0 of 0 overdue", "- rest: 0 of 0 overdue",
		},
	} {
		if diff := cmp.Diff(want, workloads(overviewIn(c, "ward", period))); diff != "" {
			t.Errorf("workloads of %s (-want +got):\n%s", period, diff)
		}
	}

	doc, err := report.For(c.InDistrict("ward").InLanguage("en")).Overview(t.Context(), report.OverviewQuery{Period: "2026-W11"})
	Must(t, err)
	var queues []string
	for _, q := range doc.Queues {
		queues = append(queues, fmt.Sprintf("%s %s: %d here, %d overdue, %d late in the step",
			q.Procedure, q.Step, q.Here, q.ResultOverdue, q.StepLate))
	}
	wantQueues := []string{
		"permit check: 1 here, 1 overdue, 0 late in the step",
		"permit ask: 1 here, 0 overdue, 0 late in the step",
	}
	if !slices.Equal(queues, wantQueues) || doc.OtherWaits.Pending != 1 {
		t.Errorf("queues %q, other waits %+v", queues, doc.OtherWaits)
	}
	if held := c.FindCases("ward", view.Query{Unit: "desk", Report: view.ReportFilter{Pending: true}}); len(held) != 1 {
		t.Errorf("the list behind the desk's figure has %d cases", len(held))
	}
	wantText(t, doc, "Total 1 2 2 of 2 ·", "Bottleneck: Check", "Now with: binh")
}

func TestOverviewShowsOfficersRowOnlyToCallersAllowedToReadTheirWorkLog(t *testing.T) {
	c, _ := threeWeeks(t)
	for caller, want := range map[string]string{
		"em": "binh an rest chi dung rest", "dung": "chi dung rest", "chi": "chi", "hoa": "",
	} {
		doc, err := report.For(c.AsOfficer("ward", caller)).Overview(t.Context(), report.OverviewQuery{Period: "2026-W11"})
		Must(t, err)

		var got []string
		for _, row := range workloads(doc) {
			if fields := strings.Fields(row); fields[0] == "-" {
				got = append(got, strings.TrimSuffix(fields[1], ":"))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s sees %q", caller, got)
		}
	}
}

// Binh has overrun the step by 81 hours when each variant's command is sent. The figures are read a working day later.
func TestPassingOnOrShelvingAnOverdueCaseImprovesNoFigureOfItsOfficer(t *testing.T) {
	for fate, test := range map[string]struct {
		cmd   engine.Command
		hours int64
	}{
		"finished":   {engine.Command{Event: "pass", Actor: "binh"}, 81},
		"reassigned": {engine.Command{Event: engine.Assign, Actor: "an", Input: map[string]any{"officer": "an"}}, 81},
		"released":   {engine.Command{Event: engine.Release, Actor: "binh"}, 89},
		"shelved":    {engine.Command{}, 89},
	} {
		c, shelved := threeWeeks(t)
		if test.cmd.Event != "" {
			Must(t, ErrOf(c.Do(t.Context(), shelved, test.cmd)))
		}
		Must(t, c.Advance(t.Context(), march(19, 9)))
		Must(t, c.RunOnce(t.Context()))

		for _, period := range []view.Period{"2026-W11", "2026-03"} {
			charged := c.FindCases("ward", view.Query{Report: view.ReportFilter{OverrunIn: period, Charged: "binh"}})
			missed := overviewIn(c, "ward", period).Total().Missed
			if len(charged) != 1 || charged[0].OverrunSeconds != test.hours*3600 || missed != 2 {
				t.Errorf("%s, %s: %+v, and %d missed their due date", fate, period, charged, missed)
			}
		}
	}
}

func TestOverviewMessageListsOverdueCaseUnderItsAssigneeAndNamesTheUnitThatLostMostTime(t *testing.T) {
	c, shelved := threeWeeks(t)
	c.MustDo(shelved, "pass", "binh", march(18, 9))
	doc, err := report.For(c.InDistrict("ward").InLanguage("en")).Overview(t.Context(), report.OverviewQuery{Urgent: true})
	Must(t, err)

	message := render.OverviewMessage(doc, i18n.EN)
	for _, want := range []string{
		"Overdue:\n- Office: " + doc.AnyOverdue[0].Number,
		"; in this step since 18/03/2026; largest overrun so far: Desk)",
	} {
		if !strings.Contains(message, want) {
			t.Errorf("OverviewMessage lacks %q:\n%s", want, message)
		}
	}
}

func TestWaitForOutsideBodyIsAttributedToNoUnit(t *testing.T) {
	c := CityRunning(t, Replaced(ConfidentialPermit, "confidential: true", ""))
	c.MustDo(c.Open("").Case, "consult", "an", Monday)

	doc := overviewIn(c, "ward", "")
	if len(doc.Units) != 0 || len(doc.Bodies) != 1 || doc.Bodies[0].Pending != 1 || doc.OtherWaits.Pending != 0 {
		t.Errorf("units %+v, bodies %+v, other waits %+v", doc.Units, doc.Bodies, doc.OtherWaits)
	}
}

func TestOverviewOmitsConfidentialCaseFromWeeklyFiguresAndQueues(t *testing.T) {
	c := CityRunning(t, ConfidentialPermit)
	c.Open("")

	doc := overviewIn(c, "ward", "")
	if len(doc.Queues) != 0 || len(doc.Units) != 0 || *doc.Pending != 0 || doc.Total().Counts != (report.Counts{}) {
		t.Errorf("queues %+v, units %+v, in the period %+v", doc.Queues, doc.Units, doc.Total())
	}
}

func TestOverviewRejectsInvalidWeeksAndOmitsQueuesForSeveralDistricts(t *testing.T) {
	c, _ := threeWeeks(t)
	for period, district := range map[view.Period]string{"2025-W53": "ward", "2026-W11..2026-W10": "ward"} {
		_, err := report.For(c.InDistrict(district)).Overview(t.Context(), report.OverviewQuery{Period: period})
		if !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("%s in %q: %v", period, district, err)
		}
	}

	encoded, err := json.Marshal(overviewIn(c, "", "2026-03"))
	Must(t, err)
	for _, field := range []string{`"queues"`, `"officers"`} {
		if strings.Contains(string(encoded), field) {
			t.Errorf("several districts have %s", field)
		}
	}
}
