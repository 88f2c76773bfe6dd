package source

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// rows returns a file of the template with a step s1, s2, … for each text of keys.
func rows(total string, keys ...string) []byte {
	text := "language: 1\nprocedure: p\nversion: 1\ntitle: P\nlegal: {basis: [X]}\nfollows: one-stop-3\nwithin: " + total + "\nsteps:\n"
	for i, k := range keys {
		text += fmt.Sprintf("  s%d: {duty: D, %s}\n", i+1, k)
	}
	return []byte(text)
}

// Published tables have their ranks in any order, and any row may decide. Each must give a sound procedure that issues
// its result once.
func TestStepsWithOwnersInAnyOrderOfSeniorityExpandToValidProcedure(t *testing.T) {
	testenv.NeedFull(t)

	kinds := []string{
		"owner: one_stop", "owner: officer@a, within: 1 ngày", "owner: head@a, within: 1 ngày", "owner: signer", "owner: clerk, within: 2 giờ",
		"owner: signer@b, waits_for: agency, within: 1 ngày", "owner: officer@a, pauses: true",
	}
	var try func(table []string)
	try = func(table []string) {
		isCounted := slices.ContainsFunc(table, func(k string) bool { return !strings.Contains(k, "pauses") })
		for i := 0; isCounted && i < len(table); i++ {
			decided := slices.Clone(table)
			decided[i] += decides
			issuing := 0
			for _, s := range sound(t, rows("9 ngày", decided...)).States {
				for _, trans := range s.Transitions {
					issuing += int(oneIf(slices.Contains(trans.Issues, procedure.Result)))
				}
			}
			if issuing != 1 {
				t.Fatalf("%q: %d moves issue the result", decided, issuing)
			}
		}
		for i := 0; len(table) < 3 && i < len(kinds); i++ {
			try(append(slices.Clone(table), kinds[i]))
		}
	}
	try(nil)
}

func TestHeadAndSignerStepsSendCaseBackToExaminingStep(t *testing.T) {
	table := []string{"owner: economy, within: 3 ngày", "owner: head, within: 1 ngày", "owner: signer, within: 1 ngày" + decides}
	const ownRole = "roles: {economy: Chuyên viên Phòng Kinh tế}\n"
	m, _, diags := Procedure("p", append(rows("5 ngày", table...), ownRole...), nil)
	if len(diags) > 0 {
		t.Fatalf("faults of the procedure:\n%s\nwant none", formatDiagnostics(diags))
	}
	for _, state := range []string{"s2", "s3", signRefusalState} {
		if back := m.State(state).Transition("send_back"); back == nil || back.Branches[0].To != "s1" {
			t.Errorf("%s does not send back to the examining step", state)
		}
	}
}

// A leader who only assigns the work does not decide the case.
func TestResultIsIssuedByDecidingStepEvenIfSignerStepComesEarlier(t *testing.T) {
	m, _, diags := Procedure("p", rows("5 ngày", "owner: signer", "owner: officer", "owner: head"+decides), nil)
	if len(diags) > 0 {
		t.Fatalf("faults of the procedure:\n%s\nwant none", formatDiagnostics(diags))
	}
	if !slices.Contains(m.State("s3").Transition("s3").Issues, procedure.Result) || m.State("s2").Transition("request_supplement") == nil {
		t.Error("the head does not sign what the officer has examined")
	}
}

func TestDraftRefusalIsSentBackToLaterExaminingStepOnlyIfCaseHasVisitedIt(t *testing.T) {
	for want, table := range map[string][]string{
		"s3 if visits.s3 > 0, s1": {"owner: officer", "owner: officer@thue, waits_for: agency", "owner: officer", "owner: signer" + decides},
		"s1":                      {"owner: one_stop", "owner: signer" + decides},
	} {
		m, d, diags := Procedure("p", rows("5 ngày", table...), nil)
		if len(diags) > 0 || m.State(signRefusalState).Transition("send_back") == nil {
			t.Fatalf("%q: the signer must sign\n%s", table, formatDiagnostics(diags))
		}
		back := d.State(signRefusalState).Transitions[1]
		got := back.To
		for _, b := range back.Choose {
			if got += b.To; b.When != "" {
				got += " if " + b.When + ", "
			}
		}
		if got != want {
			t.Errorf("%q: it goes to %s, want %s", table, got, want)
		}
	}
}

func TestInvalidStepRowIsReported(t *testing.T) {
	for keys, want := range map[string]string{
		"owner: officer, examines: true":                 "C01",
		"owner: chief@a, written: Trưởng ban":            "C04",
		"owner: officer@head":                            "C04",
		"owner: oficer":                                  "C03",
		"owner: officer, within: as s9":                  "C04",
		"owner: officer, within: 6 ngày":                 "C35",
		"owner: officer, within: Trong giờ hành chính":   "C07",
		"owner: officer, within: 1 ngày, not_by: absent": "C03",
	} {
		if _, _, diags := Procedure("p", rows("5 ngày", keys+decides), nil); len(diags) == 0 || diags[0].Code != want {
			t.Errorf("%s: want %s, got\n%s", keys, want, formatDiagnostics(diags))
		}
	}
}

func TestInvalidOrAmbiguousStepShareOfTotalTimeLimitIsReported(t *testing.T) {
	_, d, _ := Procedure("p", rows("5 ngày", "owner: officer, within: 1 ngày"+decides), nil)
	long := string(Format(d))
	for old, wrong := range map[string]string{
		"8 of 8 working hours": "9 of 8 working hours",
		"8 of 8 working":       "8 of 8",
		"timers:\n":            "timers:\n  other: {title: T, basis: [X], within: 9 days, stops: [supplement, collect, collect_refusal]}\n",
	} {
		if _, _, diags := Procedure("p", []byte(strings.Replace(long, old, wrong, 1)), nil); len(diags) != 1 || diags[0].Path != "states.s1.within" {
			t.Errorf("faults with %q:\n%s\nwant one, at states.s1.within", wrong, formatDiagnostics(diags))
		}
	}
}

func TestTimeLimitWithHalfDayIsShownInDaysAndHours(t *testing.T) {
	m, _, _ := Procedure("p", rows("4,5 ngày làm việc", "owner: officer"+decides), nil)
	if text := m.Timers[0].Within.Text(); text.VI != "4,5 ngày làm việc (36 giờ)" || text.EN != "4.5 working days (36 hours)" {
		t.Errorf("text of the total = %q; want \"4,5 ngày làm việc (36 giờ)\" and \"4.5 working days (36 hours)\"", text)
	}
}
