package charges

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/history"
	"github.com/motcua/motcua/engine/domain/journal"
)

// See [ward.play] and [describe] for the notation of stories and breakdowns.

// wantDue checks that the step is due at a working hour, or at the closing time just before it.
func (w *ward) wantDue(hour int) {
	w.t.Helper()
	wantDueAt(w.t, w.history(), hour)
}

func wantDueAt(t tester, h *history.History, hour int) {
	t.Helper()
	got, want := h.Case.StepTimer.Due, instant(hour*60)
	if got.IsZero() || got.After(want) || h.Calendar.Between(got, want) != 0 {
		t.Errorf("the step is due at %v, want hour %d, %v", got, hour, want.UTC())
	}
}

// turnsOf returns the turns in a step, each written as "holder used/allowed" in hours.
func turnsOf(a *attribution.Breakdown, step string) (lines []string) {
	for _, row := range a.Rows {
		for _, turn := range row.Turns {
			if row.Step == step {
				lines = append(lines, fmt.Sprintf("%s %s/%s", nameOf(turn.Holder), hours(turn.Used), hours(turn.Allowed)))
			}
		}
	}
	return lines
}

// The step has 32 hours, and reaches Land at hour 4.
func TestEachHolderOfStepHasDueDateOfTheirOwn(t *testing.T) {
	const queued = "0 em open\n4 em pass unit=land\n"

	for _, c := range []struct {
		name, story string
		due         int
		turns       string
	}{
		{"a claim within the first quarter", "12 binh claim\n13", 36, "binh 9/32"},
		{"a later claim", "13 binh claim\n14", 45, "land 9/32\nbinh 1/32"},
		{"a release", "4 binh claim\n10 binh release\n20", 36, "binh 6/32"},
		{"a release and a new claim", "4 binh claim\n10 binh release\n20 binh claim\n21", 36, "binh 7/32"},
		{"a colleague after a release", "4 binh claim\n10 binh release\n11 cuc claim\n12", 43, "binh 6/32\ncuc 1/32"},
		{
			"a colleague and back", "4 binh claim\n14 an assign officer=cuc\n19 an assign officer=binh\n20",
			41, "binh 11/32\ncuc 5/32",
		},
		{
			"a forward and back", "4 binh claim\n14 binh forward unit=works reason\n17 hai forward unit=land reason\n18",
			39, "binh 11/32\nworks 3/32",
		},
		{
			"a handover during a suspension", "4 binh claim\n10 binh suspend reason\n15 an assign officer=cuc\n21 cuc resume\n22",
			53, "binh 6/32\ncuc 1/32",
		},
		{"an opinion", "4 binh claim\n10 binh request.ask request=works reason\n30 hai agree in=works\n31", 56, "binh 7/32"},
		{
			"a handover during an opinion",
			"4 binh claim\n10 binh request.ask request=works reason\n20 an assign officer=cuc\n30 hai agree in=works\n31",
			62, "binh 6/32\ncuc 1/32",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(queued + c.story)
			w.wantDue(c.due)
			wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), c.turns)
		})
	}
}

// Binh has used 6 of the step's 32 hours when he asks Works for an opinion. Works has not answered yet.
func TestOfficerWhoTakesOverDuringWaitForOpinionGetsWholeLimit(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n10 binh request.ask request=works reason\n20 an assign officer=cuc\n25")
	wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), "binh 6/32\ncuc 0/32")
}

// Binh asks the applicant for a plan, and his head gives the waiting case to Cuc.
func TestAssignmentDuringWaitForApplicantOutlastsWait(t *testing.T) {
	const assigned = reachesBinh + "\n28 binh ask lacks=plan reason\n30 an assign officer=cuc\n"
	procedure := edited(licence,
		"stops: [lacking, ", "paused_in: [lacking]\n    stops: [",
		"  lacking:\n    owner: desk", "  lacking:\n    owner: expert",
		"by: [applicant, desk], needs", "by: [applicant, expert], needs")
	w := newWard(t, procedure, wardFile)
	w.play(assigned + "41 cuc supplied plan\n42")
	w.wantDue(73)
	wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), "binh 24/32\ncuc 1/32")

	w = newWard(t, procedure, wardFile)
	w.play(assigned + "31 cuc release\n41 binh supplied plan")
	if got := w.history().Case.Assignee.Officer; got != "" {
		t.Errorf("after Cuc has released the case, it goes to %s, want the queue", got)
	}
}

// Binh gets the step on Monday at 13:00. Four working days give him 36 hours, and eight give him 68. A wait of 6 hours
// moves his due date from hour 40 to 46, or from 72 to 78. A return on Tuesday gives four new days, which end on Monday
// at hour 88.
func TestTurnInDaysResumesAfterWaitForApplicant(t *testing.T) {
	const taken = "0 em open large=false\n4 em pass unit=land\n4 binh claim\n"
	procedure := edited(licence,
		"stops: [lacking, ", "paused_in: [lacking]\n    stops: [",
		"timers:", "data: {large: {type: boolean, title: Large, by: applicant}}\ntimers:",
		"by: desk, issues: receipt", "by: desk, needs: [large], issues: receipt",
		`needs: ["plan?"]`, `needs: ["plan?", "large?"]`,
		"32 working hours", "[{when: data.large, within: 8 working days}, 4 working days]")

	for _, c := range []struct {
		name, story string
		due         int
	}{
		{"with the same limit", "14 binh ask lacks=plan reason\n20 em supplied plan", 46},
		{"with a limit that has grown", "14 binh ask lacks=plan reason\n20 em supplied plan large=true", 78},
		{
			"used up to the minute, and then returned on Tuesday morning",
			"40 binh ask lacks=plan reason\n44 em supplied plan\n44 binh submit\n49 chair back reason", 88,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, procedure, wardFile)
			w.play(taken + c.story)
			w.wantDue(c.due)
		})
	}
}

// The step has 4 working days. Binh gets it on Monday at 13:00, so he has 36 hours, until closing time on Friday.
func TestLimitInDaysIsCountedFromStartOfEachTurn(t *testing.T) {
	const taken = "0 em open\n4 em pass unit=land\n4 binh claim\n"

	for _, c := range []struct {
		name, story string
		due         int
		turns       string
	}{
		{"a colleague on Tuesday morning", "9 an assign officer=cuc\n10", 48, "binh 5/36\ncuc 1/39"},
		{"a colleague on Tuesday evening", "15 an assign officer=cuc\n50", 48, "binh 11/36\ncuc 35/33"},
		{"a return", "5 binh submit\n9 chair back reason\n47", 48, "binh 1/36\nbinh 38/39"},
		{"a colleague and back", "9 an assign officer=cuc\n15 an assign officer=binh\n16", 46, "binh 6/36\ncuc 6/39"},
		{
			"back to the colleague", "9 an assign officer=cuc\n15 an assign officer=binh\n16 an assign officer=cuc\n17",
			49, "binh 6/36\ncuc 7/39",
		},
		{"a colleague after an extension", "6 binh prolong reason\n9 an assign officer=cuc\n10", 61, "binh 5/52\ncuc 1/52"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, edited(licence, "32 working hours", "4 working days"), wardFile)
			w.play(taken + c.story)
			w.wantDue(c.due)
			wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), c.turns)
		})
	}
}

// The step reaches Land on Monday at 16:30, and so is due in half an hour.
func TestNewTurnInSameDayStepIsDueAtClosingTime(t *testing.T) {
	const queued = "0 em open\n7.5 em pass unit=land\n"

	for _, c := range []struct {
		name, story string
		due         int
		turns       string
	}{
		{"a claim on Tuesday morning", "9 binh claim\n11", 16, "land 1.5/0.5\nbinh 2/7"},
		{"a colleague on Tuesday", "7.5 binh claim\n10 an assign officer=cuc\n11", 16, "binh 2.5/0.5\ncuc 1/6"},
		{"a return on Wednesday", "7.5 binh claim\n7.75 binh submit\n17 chair back reason\n18", 24, "binh 0.25/0.5\nbinh 1/7"},
		{
			"a colleague after a short turn", "7.5 binh claim\n7.75 an assign officer=cuc\n9 an assign officer=an\n10",
			16, "binh 0.25/0.5\ncuc 1.25/2\nan 1/7",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, edited(licence, "32 working hours", "same day"), wardFile)
			w.play(queued + c.story)
			w.wantDue(c.due)
			wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), c.turns)
		})
	}
}

// Binh keeps the case for all of Monday but its last hour. Cuc then has until an hour into Tuesday.
func TestNewTurnInSameDayStepLastsAtLeastTwoHours(t *testing.T) {
	w := newWard(t, edited(licence, "32 working hours", "same day"), wardFile)
	w.play("0 em open\n0 em pass unit=land\n0 binh claim\n7 an assign officer=cuc\n9")
	w.wantDue(9)
	wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), "binh 7/8\ncuc 2/2")
}

// The step has 1 working day. It reaches Binh an hour before closing time on Monday, so he has 9 hours, until closing
// time on Tuesday. He releases the case, and Cuc claims it on Thursday morning. Her turn of 16 hours ends on Friday,
// but the step had already passed its limit of 9 hours by 8, and Land pays for those. After 15.5 of her hours, the
// step has taken 32.5, which is 16.5 more than its limit of 16.
func TestLongerTurnDoesNotUndoEarlierExcess(t *testing.T) {
	w := newWard(t, edited(licence, "32 working hours", "1 working day"), wardFile)
	w.play("0 em open\n0 em claim\n7 em pass unit=land\n7 binh claim\n7.5 binh release\n24 cuc claim\n25")
	w.want("check 7/8\nexamine 18/10: land 8")

	w.play("39.5")
	w.want("check 7/8\nexamine 32.5/16: land 16.5")
}

// The step reaches Land at hour 4, and is due at hour 36. Land then becomes part of Economy.
func TestMergerBeginsNoNewTurn(t *testing.T) {
	for _, c := range []struct {
		name, before, after string
		due                 int
		turns               string
	}{
		{"a late officer", "4 binh claim\n38", "41", 36, "binh 37/32"},
		{"the queue", "6", "9", 36, "economy 5/32"},
		{
			"a colleague and back", "4 binh claim\n14 an assign officer=cuc\n17", "19 an assign officer=binh\n20",
			41, "binh 11/32\ncuc 5/32",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play("0 em open\n4 em pass unit=land\n" + c.before)
			w.load(edited(wardFile, "land: {", "economy: {succeeds: [land], ", "land, works", "economy, works"))
			w.play(c.after)
			w.wantDue(c.due)
			wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), c.turns)
		})
	}
}

func TestLateClaimByOnlyOfficerOfUnitGainsNoTime(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + "\n5 binh submit\n6 chair sign\n13 kim claim")
	w.wantDue(14)
}

func TestHandoverDoesNotPostponeStepThatEndsByItself(t *testing.T) {
	const consult = "      consult: {"
	w := newWard(t, edited(licence, consult, "      silence: {title: Silence, after: expiry, to: sign}\n"+consult), wardFile)
	w.play(reachesBinh + "\n10 binh request.ask request=works reason\n20 an assign officer=cuc")
	w.wantDue(36)
}

// The desk has used 7 of its 8 hours, and Binh 10 of his 32, when he asks for the plan.
func TestOnlyStepThatMadeCaseWaitResumesItsClock(t *testing.T) {
	w := newWard(t, edited(licence,
		"stops: [lacking, ", "paused_in: [lacking]\n    stops: [", `["plan?"], to: examine`, `["plan?"], to: check`,
	), wardFile)
	w.play("0 em open\n0 em claim\n7 em pass unit=land\n7 binh claim\n17 binh ask lacks=plan reason\n21 em supplied plan")
	w.wantDue(29)
	w.play("23 em pass unit=land")
	w.wantDue(45)
}

// The step has 32 hours, and reaches Land at hour 4. Binh asks for the plan without claiming the case.
func TestActingStraightFromQueueCountsAsClaim(t *testing.T) {
	const prompt = "12 binh ask lacks=plan reason\n20 em supplied plan\n"

	for _, c := range []struct {
		name, story string
		due         int
		turns       string
	}{
		{"within the first quarter", prompt + "21", 44, "binh 9/32"},
		{"later", "13 binh ask lacks=plan reason\n20 em supplied plan\n21", 52, "land 9/32\nbinh 1/32"},
		{"a colleague", prompt + "21 an assign officer=cuc\n22", 53, "binh 9/32\ncuc 1/32"},
		{
			"a colleague and back", prompt + "21 an assign officer=cuc\n26 an assign officer=binh\n27",
			49, "binh 10/32\ncuc 5/32",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, edited(licence, "stops: [lacking, ", "paused_in: [lacking]\n    stops: ["), wardFile)
			w.play("0 em open\n4 em pass unit=land\n" + c.story)
			w.wantDue(c.due)
			wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), c.turns)
		})
	}
}

// Binh gets the case at hour 4, and the step has 32 hours.
func TestExcessOfTurnsIsChargedToEarlierLossBeyondAQuarter(t *testing.T) {
	for _, c := range []struct{ name, story, want string }{
		{"a quarter is free", "12 an assign officer=cuc\n44", "40/32: procedure 8"},
		{"more is not", "13 an assign officer=cuc\n45", "41/32: land 9"},
		{"brief losses add up", "9 an assign officer=cuc\n14 an assign officer=an\n46", "42/32: land 10"},
		{"no excess, no charge", "24 an assign officer=cuc\n36", "32/32"},
		{
			"the oldest loss comes first",
			"16 chair forward unit=works reason\n16 hai claim\n28 chair forward unit=land reason\n28 an assign officer=cuc\n52",
			"48/32: land 12, works 4",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(reachesBinh + "\n" + c.story)
			w.want("check 4/8\nexamine " + c.want)
		})
	}
}

// Land loses Binh's 12 hours by changing officers. All its officers are then away for 16, for which the board answers.
// The board pays 16 hours of the excess of 18, although Land's loss is older.
func TestExcessIsChargedToVacancyBeforeEarlierLoss(t *testing.T) {
	away := leave("an", 5, 6, "") + leave("binh", 5, 6, "") + leave("cuc", 5, 6, "")
	w := newWard(t, licence, wardFile+"leave:\n"+away)
	w.play(reachesBinh + "\n16 an assign officer=cuc\n54")
	w.want("check 4/8\nexamine 50/32: board 16, land 2")
}

// Binh has used 30 of his 32 hours when he goes on leave, at hour 40. The leave is free for 8 hours.
func TestChargeJumpsWhenLossPassesAQuarter(t *testing.T) {
	w := newWard(t, licence, wardFile+"leave:\n"+leave("binh", 9, 13, ""))
	w.play("8 em open\n10 em pass unit=land\n10 binh claim\n45")
	w.want("check 2/8\nexamine 35/32: procedure 3")
	if got := attribution.Of(w.history()).SteadyFor; got != 3*time.Hour {
		t.Errorf("SteadyFor = %v, want 3h", got)
	}

	w.play("49")
	w.want("check 2/8\nexamine 39/32: land 7")
}

// The case is opened on Monday 2 March, so 30 days end on Wednesday 1 April.
func TestRestOfTotalFollowsTotalTimer(t *testing.T) {
	procedure := edited(licence,
		"88 working hours", "30 days", "32 working hours", "rest of the total", "legal: 16 working hours", "legal: 5 days")

	for story, want := range map[string]string{
		"5":                                      "2026-04-01",
		"34 binh suspend reason\n42 binh resume": "2026-04-06", // 3 days, and 4 April is a Saturday
		"34 binh prolong reason":                 "2026-04-06",
		"34 an assign officer=cuc":               "2026-04-01",
	} {
		w := newWard(t, procedure, wardFile)
		w.play(reachesBinh + "\n" + story)
		h := w.history()
		if step, total := h.Case.StepTimer.Due, h.Case.ResultTimer().Due; !step.Equal(total) {
			t.Errorf("after %q the step is due at %v, and the case at %v", story, step, total)
		}
		if got := h.Calendar.DueDate(h.Case.StepTimer.Due).String(); got != want {
			t.Errorf("after %q the step is due on %s, want %s", story, got, want)
		}
	}
}

// The total is 88 hours, and its quarter 22.
func TestTurnInRestOfTotalLastsAtLeastAQuarterOfIt(t *testing.T) {
	for story, due := range map[string]int{
		"60 an assign officer=cuc":                            88,
		"80 an assign officer=cuc":                            102,
		"95 an assign officer=cuc":                            117,
		"14 an assign officer=cuc\n80 an assign officer=binh": 92,
	} {
		w := newWard(t, edited(licence, "32 working hours", "rest of the total"), wardFile)
		w.play(reachesBinh + "\n" + story)
		w.wantDue(due)
	}
}

// Binh's 32 hours end at hour 36, and he keeps the case until hour 44. When it comes back, he is shown one minute.
func TestHolderWhoWasLateIsNotChargedBeforeTheirExtendedDate(t *testing.T) {
	const comesBack = "44 an assign officer=cuc\n46 an assign officer=binh\n"
	const comesBackLate = "44 an assign officer=cuc\n90 an assign officer=binh\n" // the case was due at hour 88

	for _, c := range []struct {
		name, story string
		wantLate    time.Duration
	}{
		{"without an extension", comesBack + "60", 22 * time.Hour},
		{"within the extension", comesBack + "47 binh prolong reason\n60", 8 * time.Hour},
		{"beyond the extension", comesBack + "47 binh prolong reason\n66", 12*time.Hour - time.Minute},
		{"after a wait", "44 binh ask lacks=plan reason\n46 em supplied plan\n47 binh prolong reason\n60", 8 * time.Hour},
		{"within the extension of a late case", comesBackLate + "93 binh prolong reason\n104", 11 * time.Hour},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, edited(licence, "stops: [lacking, ", "paused_in: [lacking]\n    stops: ["), wardFile)
			w.play(reachesBinh + "\n" + c.story)

			spans := attribution.Of(w.history()).Spans
			if late := spans[len(spans)-1].Turn.Late(); late != c.wantLate {
				t.Errorf("Binh is %v late, want %v", late, c.wantLate)
			}
		})
	}
}

// Cuc's 12 hours are the step's excess, which Land pays. Binh is 8 hours late, and then keeps to his extended date.
func TestExtensionOfUsedUpTurnMovesNoChargeToTheUnit(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		44 an assign officer=cuc
		56 an assign officer=binh
		56 binh prolong reason
		60 binh submit`)
	w.want(`
		check 4/8
		examine 56/36: binh 8, land 12
		sign 0/16`)
}

// Binh and Cuc together take 40 of the step's 32 hours. Binh gets it back, extends it by 16, and needs 16 more.
func TestExcessIsNotChargedAgainAfterAnExtension(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		24 an assign officer=cuc
		44 an assign officer=binh
		44 binh prolong reason
		60 binh submit`)
	w.want(`
		check 4/8
		examine 56/48: land 8
		sign 0/16`)
}

// The case is due at hour 88, and Binh's step at hour 36. He extends only the step, by 16 hours.
func TestExtensionOfOnlyTheStepRemovesNoChargeOnceTheCaseIsOverdue(t *testing.T) {
	for story, wantLate := range map[string]float64{
		"80 binh prolong reason\n80 binh submit": 28,
		"90 binh prolong reason\n90 binh submit": 54,
	} {
		w := newWard(t, edited(licence, "extends: {legal:", "extends: {visit:"), wardFile)
		w.play(reachesBinh + "\n" + story)

		if late := attribution.Of(w.history()).Rows[1].Turns[0].Late().Hours(); late != wantLate {
			t.Errorf("after %q Binh is %v hours late, want %v", story, late, wantLate)
		}
	}
}

// The case lies in the queue for 2 hours. Binh gets it with that date, loses it to Cuc, and has 30 hours on its return.
func TestOfficerWhoGetsASuspendedCaseTakesOverTheQueuesTurn(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(`
		0 em open
		4 em pass unit=land
		6 an suspend reason
		7 an assign officer=binh
		8 an assign officer=cuc
		10 cuc resume
		13 an assign officer=binh
		14`)
	w.wantDue(43)
	wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), "binh 3/32\ncuc 3/32")
}

// At hour 110, the total is extended from 88 hours to 104, so Binh's turn from hour 4 grows from 84 hours to 100.
func TestRestOfTotalFollowsExtensionThatLeavesCaseOverdue(t *testing.T) {
	for story, wantLate := range map[string]float64{
		// He has been past the date that he was shown ever since hour 88, and the extension removes no charge.
		"110 binh prolong reason\n130": 42,
		// With 30 hours excused, he has used 76 of 84 hours at the extension, and 96 of 100 at the end.
		"50 chair rule from=10 to=40 reason\n110 binh prolong reason\n130": 0,
	} {
		w := newWard(t, edited(licence, "32 working hours", "rest of the total"), wardFile)
		w.play(reachesBinh + "\n" + story)
		w.wantDue(104)

		spans := attribution.Of(w.history()).Spans
		if late := spans[len(spans)-1].Turn.Late().Hours(); late != wantLate {
			t.Errorf("after %q Binh is %v hours late, want %v", story, late, wantLate)
		}
	}
}

// The total is 88 hours. An opinion takes 60, during 10 of which the case is suspended, so the total ends at hour 98.
func TestOpinionDoesNotPauseTotalThatAuditSimulates(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(reachesBinh + `
		10 binh request.ask request=works reason
		20 binh suspend reason
		30 binh resume
		70 hai agree in=works`)

	h := w.history()
	var entries []journal.Entry
	for _, e := range h.Entries {
		entries = append(entries, *e.Entry)
	}
	simulated := decider.Assumptions{Machine: h.Machine, Timers: h.Machine.Timers}
	for hour, want := range map[int]bool{97: false, 99: true} {
		runs := must(decider.WhatIf(simulated, h.ConfigLog, h.Case, entries, instant(hour*60)))
		if got := runs[len(runs)-1].WouldBeLate; got != want {
			t.Errorf("at hour %d, WouldBeLate = %v, want %v", hour, got, want)
		}
	}
}

// The chair holds the case for 15 hours and returns it. Binh's second turn takes his step 28 hours over its limit.
func TestReturnIsChargedAsCorrectionOnlyIfPersonalValueChanged(t *testing.T) {
	procedure := edited(licence,
		"documents:", "data: {number: {type: decimal, personal: true, title: Number}}\ndocuments:",
		"title: Submit,", "title: Submit, needs: [number],")

	for _, c := range []struct {
		name, number string
		edition      journal.Edition
		want         string
	}{
		{"changed", "8", 8, "examine 60/32: land 28"},
		{"the same", "7", 8, "examine 60/32: board 15, procedure 13"},
		{"the same, spelt differently", "7.0", 8, "examine 60/32: board 15, procedure 13"},
		{"unknown in an old journal", "7", 7, "examine 60/32: procedure 28"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, procedure, wardFile)
			w.play(reachesBinh + "\n34 binh submit number=7\n49 chair back reason\n79 binh submit number=" + c.number)

			h := w.history()
			if first, again := &h.Entries[4], &h.Entries[len(h.Entries)-1]; first.Data[0] == again.Data[0] {
				t.Error("the value has the same hash twice")
			}
			if c.edition == journal.Edition7 {
				for i := range h.Entries {
					h.Entries[i].Rules, h.Entries[i].Unchanged = 7, nil
				}
			}
			wantLines(t, describe(attribution.Of(h))[1:2], c.want)
		})
	}
}

// decideUnder returns a function that sends a command to one new case of the ward, under a given edition of the rules.
func (w *ward) decideUnder() func(edition journal.Edition, hour int, cmd decider.Command) *history.History {
	w.play("0 em open")
	loaded := w.history()

	c := &casefile.Case{ID: "upgraded", District: "ward"}
	var entries []journal.Entry
	return func(edition journal.Edition, hour int, cmd decider.Command) *history.History {
		w.t.Helper()
		cmd.ID = "id"
		now := instant(hour * 60).UTC()
		var decision decider.Decision
		log := loaded.ConfigLog
		w.must(decider.DecideUnder(edition, loaded.Machine, log, log.Organisation(), c, &cmd, now, &decision))
		for _, entry := range decision.Entries {
			w.must(casefile.Apply(c, &entry))
			entries = append(entries, entry)
		}
		return must(history.Of(log, loaded.Machine, entries, now))
	}
}

// The step reaches Land at hour 7, an hour before closing time, and Binh claims it on the next morning. Under edition 8
// of the rules, his claim at hour 9 gives him that one hour again.
func TestEdition8GivesNewTurnInSameDayStepMinutesOfFirst(t *testing.T) {
	w := newWard(t, edited(licence, "32 working hours", "same day"), wardFile)
	decide := w.decideUnder()
	decide(8, 0, decider.Command{Event: journal.EventOpen, Actor: "em"})
	decide(8, 7, decider.Command{Event: "pass", Actor: "em", Unit: "land"})
	wantDueAt(t, decide(8, 9, decider.Command{Event: journal.EventClaim, Actor: "binh"}), 10)
}

func TestCaseOpenDuringUpgradeKeepsItsDueDateUntilItsNextTurn(t *testing.T) {
	w := newWard(t, licence, wardFile)
	decide := w.decideUnder()
	assign := func(officer string) decider.Command {
		return decider.Command{Event: journal.EventAssign, Actor: "an", Officer: officer}
	}

	decide(7, 0, decider.Command{Event: journal.EventOpen, Actor: "em"})
	decide(7, 0, decider.Command{Event: journal.EventClaim, Actor: "em"})
	decide(7, 4, decider.Command{Event: "pass", Actor: "em", Unit: "land"})
	decide(7, 4, assign("binh"))
	wantDueAt(t, decide(7, 30, assign("cuc")), 36)

	// Cuc keeps the date that she inherited, but is charged by the new rule.
	h := decide(8, 50, decider.Command{Event: journal.EventRelease, Actor: "cuc"})
	wantDueAt(t, h, 36)
	wantBreakdown(t, attribution.Of(h), "check 4/8\nexamine 46/32: land 14")

	wantDueAt(t, decide(8, 50, assign("an")), 82)
}

// The step has 32 hours, and reaches Binh at hour 5. A release or leave stops his clock. Cuc is away from 16 to 24. So
// Binh is due at hour 37, and whoever is assigned the case at hour 14 is due at 46. Each hour for which the clock stops
// adds one.
func TestTurnDueIsDateOfLastTurnInPeriod(t *testing.T) {
	for _, c := range []struct {
		name, story string
		from, to    int
		want        string
	}{
		{"the first holder", "14 an assign officer=an\n20", 5, 14, "37"},
		{"a part of his time", "14 an assign officer=an\n20", 5, 10, "37"},
		{"the second", "14 an assign officer=an\n20", 5, 20, "46"},
		{"after leave", "14 an assign officer=cuc\n30", 5, 30, "54"},
		{"during leave, as if it ended now", "14 an assign officer=cuc\n19", 5, 19, "49"},
		{"after a release, as if it ended now", "10 binh release\n19", 5, 19, "46"},
		{"a date that was missed before the release", "39 binh release\n42", 5, 42, "37"},
		{"a minute is left after a release at the last moment", "37 binh release\n42", 5, 42, "42.02"},
		{"a wait after the turn", "10 binh ask lacks=plan reason\n19", 5, 19, "46"},
		{"only a wait", "10 binh ask lacks=plan reason\n19", 10, 19, "never"},
	} {
		w := newWard(t, licence, wardFile+"leave:\n"+leave("cuc", 4, 4, ""))
		w.play("0 em open\n5 em pass unit=land\n5 binh claim\n" + c.story)

		h := w.history()
		due := attribution.Of(h).TurnDue(instant(c.from*60), instant(c.to*60), (*attribution.Span).IsLeaveOrReleased)
		if got := workingHour(h, due); got != c.want {
			t.Errorf("%s: the turn is due at hour %s, want %s", c.name, got, c.want)
		}
	}
}

// Roads gets the step at hour 14, and has 24 hours for it. A change of officer in Land does not interrupt that turn.
func TestStepAtAnotherOfficeIsTurnOfThatOffice(t *testing.T) {
	for hour, want := range map[string]string{"24": "roads 10/24", "44": "roads 30/24"} {
		w := newWard(t, licenceAtRoads, wardFile)
		w.play(reachesBinh + "\n14 binh refer\n16 an assign officer=cuc\n" + hour + " minh assess in=tax")
		wantLines(t, turnsOf(attribution.Of(w.history()), "tax"), want)
	}
}

func TestOnlyStepAtAnotherOfficeIsLinkedToItsRequest(t *testing.T) {
	w := newWard(t, licenceAtRoads, wardFile)
	w.play(reachesBinh + "\n14 binh refer\n24 minh assess in=tax")
	a := attribution.Of(w.history())

	if got, want := rowOf(t, a, "tax").Turns[0].Holder.Request, requestOf(t, a, "tax").Number; got != want {
		t.Errorf("the turn of Roads is in the request %q, want %q", got, want)
	}
	if got := a.StepsRequestsIn(rowOf(t, a, "check").Spans[0]); len(got) > 0 {
		t.Errorf("the desk's step is done through the requests %v", got)
	}
}

// Kim is the only clerk, and has 8 hours from hour 6. She gets the case at hour 20, and needs 4.
func TestOnlyOfficerGetsNewTurnIfHeadAssignsCaseLate(t *testing.T) {
	for _, c := range []struct {
		name, story string
		due         int
		want        string
	}{
		{"by a head", "20 chair assign officer=kim", 28, "registry 10"},
		{"by herself", "20 kim assign officer=kim", 14, "kim 10"},
		{
			"by a head who had excused 4 of her hours",
			"12 chair rule from=8 to=12 held_by=kim reason\n20 chair assign officer=kim", 28, "excused 4, registry 6",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWard(t, licence, wardFile)
			w.play(reachesBinh + "\n5 binh submit\n6 chair sign\n" + c.story + "\n24")
			w.wantDue(c.due)
			w.wantStep("stamp 18/8: " + c.want)
		})
	}
}

// Binh is Land's only expert. He gets the case after 20 hours in the queue, and uses 6 of his 32 before a wait.
func TestOnlyOfficerKeepsAssignedTurnAcrossWait(t *testing.T) {
	w := newWard(t, edited(licence, "stops: [lacking, ", "paused_in: [lacking]\n    stops: ["),
		edited(wardFile, "an: [expert], binh: [expert], cuc: [expert]", "an: [desk], binh: [expert]"))
	w.play("0 em open\n4 em pass unit=land\n24 an assign officer=binh\n30 binh ask lacks=plan reason\n41 em supplied plan\n42")
	w.wantDue(67)
	wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), "land 20/32\nbinh 7/32")
}

// Land's queue is 4 hours late when the case is suspended. Cuc's turn of 32 hours runs from the resumption at hour 45.
func TestAssignmentAndReleaseDuringSuspensionBeginNewTurn(t *testing.T) {
	w := newWard(t, licence, wardFile)
	w.play(`0 em open
		4 em pass unit=land
		40 an suspend reason
		41 an assign officer=cuc
		42 cuc release
		45 an resume
		50`)
	w.wantDue(77)
	wantLines(t, turnsOf(attribution.Of(w.history()), "examine"), "land 36/32\ncuc 0/32")
}
