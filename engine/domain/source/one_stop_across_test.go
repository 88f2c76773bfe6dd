package source

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/procedure"
)

// declarations are what the rows of the tests in this file may name.
const declarations = "roles: {land: Land office, tax: Tax office}\ndocuments: {form: Form, order: Order}\n"

// expanded returns the long form of a table with a total of 30 working days. It fails the test on an error. Warnings
// are allowed, since a table need not use all the declarations.
func expanded(t *testing.T, top string, keys ...string) *procedure.Definition {
	t.Helper()
	file := append(rows("30 ngày làm việc", keys...), declarations+top...)
	m, def, diags := Procedure("p", file, nil)
	if m == nil {
		t.Fatalf("Procedure gave no machine for:\n%s\nfaults:\n%s", file, formatDiagnostics(diags))
	}
	return def
}

// limitsText writes each limit with the class that its guard names.
func limitsText(within procedure.BudgetDef) string {
	var items []string
	for _, item := range within.Limits {
		items = append(items, strings.TrimSpace(strings.TrimSuffix(item.When, " in classes")+" "+item.Limit.String()))
	}
	return strings.Join(items, "; ")
}

// The rows are named s1 to s5. A day (ngày) has 8 hours (giờ), so the two rows at the land office have 20 of the 40
// hours of all rows.
func TestConsecutiveStepsAtSameExternalOfficeBecomeOneState(t *testing.T) {
	def := expanded(t, "",
		"owner: officer, within: 1 ngày",
		`at: land, within: 2 ngày, needs: ["order?"]`,
		"at: land, owner: head@dat_dai, within: 4 giờ, issues: order",
		"at: tax, within: 1 ngày",
		"owner: signer, within: 4 giờ"+decides)

	run := def.State("s2")
	if def.State("s3") != nil || def.State("s4").At != "tax" || run.At != "land" || run.Owner != deskRole {
		t.Fatalf("the states are\n%s", Format(def))
	}
	if got := limitsText(run.Within); got != "20 of 40 working hours" {
		t.Errorf("the run has %s", got)
	}

	type step struct {
		name, owner string
		minutes     int64
	}
	var steps []step
	for _, s := range run.Steps {
		steps = append(steps, step{s.Name, s.Owner, s.Within.Limits[0].Limit.N})
	}
	wantSteps := []step{
		{name: "s2", owner: "officer", minutes: 16 * 60},
		{name: "s3", owner: "head@dat_dai", minutes: 4 * 60},
	}
	if !slices.Equal(steps, wantSteps) {
		t.Errorf("its steps are %+v, want %+v", steps, wantSteps)
	}

	onward := run.Transitions[0]
	if onward.Event != "s2" || onward.To != "s4" {
		t.Errorf("its onward transition %s leads to %s, want s2 to lead to s4", onward.Event, onward.To)
	}
	if want := []procedure.Need{{Name: "order", Optional: true}}; !slices.Equal(onward.Needs, want) {
		t.Errorf("the transition needs %+v, want %+v", onward.Needs, want)
	}
	if want := []procedure.IssuedDocument{procedure.Notice, "order?"}; !slices.Equal(onward.Issues, want) {
		t.Errorf("the transition issues %q, want %q", onward.Issues, want)
	}
	if indexOfNamed(def.Roles, "head@dat_dai") >= 0 || hasNeed(def.Open.Needs, "order") {
		t.Errorf("the district must bind the office's head, or the applicant must bring the order:\n%s", Format(def))
	}
}

func TestStepWaitingForAgencyBecomesStateHandledByThatAgency(t *testing.T) {
	for owner, want := range map[string]string{
		"signer@land":                   "land Land office",
		"signer@so_y_te, written: Y tế": "so_y_te Y tế",
		"tax":                           "tax Tax office",
		"head":                          "agency Consulted agency",
	} {
		def := expanded(t, "", "owner: officer"+decides, "waits_for: agency, owner: "+owner)
		at := def.State("s2").At
		if got := at + " " + def.Roles[indexOfNamed(def.Roles, at)].Title.EN; got != want {
			t.Errorf("%s is at %s, want %s", owner, got, want)
		}
	}
}

func TestDefaultSendBackNeverGoesPastWaitingPeriodOrIssuedDocument(t *testing.T) {
	const (
		officer, head, desk = "owner: officer", "owner: head", "owner: one_stop"
		signer              = "owner: signer" + decides
		posting             = "waits_for: date, within: 15 ngày"
	)
	for _, x := range []struct {
		table []string
		want  string
	}{
		{[]string{officer, posting, head, signer}, "s4>s3 reissue>s3"},
		{[]string{officer, posting, signer}, "reissue>s3"},
		{[]string{officer, posting, signer + ", back_to: s1"}, "s3>s1 reissue>s1"},
		{[]string{officer, head + ", issues: order", head, officer, signer}, "s2>s1 s5>s4 reissue>s4"},
		{[]string{officer, signer, "waits_for: applicant", "at: land"}, "s2>s1 reissue>s1"},
		{[]string{officer, signer, "at: land", officer}, "s2>s1 s4>s3 reissue>s1"},
		{[]string{desk, "at: land", "at: land", officer, officer, signer}, "s2>s1 s4>s2 s6>s5 reissue>s5"},
		{[]string{officer, head, "at: land", "at: tax", signer}, "s2>s1 s3>s1 s4>s1 s5>s1 reissue>s1"},
		{[]string{officer, "at: land", posting, "at: land", officer, signer}, "s2>s1 s5>s4 s6>s5 reissue>s5"},
		{[]string{officer, "at: land", "at: land", signer + ", back_to: s3"}, "s2>s1 s4>s2 reissue>s2"},
	} {
		var returns []string
		for _, state := range expanded(t, "", x.table...).States {
			for _, transition := range state.Transitions {
				if transition.SendsBack && state.Name != signRefusalState {
					returns = append(returns, strings.Replace(state.Name, collectState, transition.Event, 1)+">"+transition.To)
				}
			}
		}
		if got := strings.Join(returns, " "); got != x.want {
			t.Errorf("%q:\n got %s\nwant %s", x.table, got, x.want)
		}
	}
}

func TestWaitingStepCountsCalendarDaysAndPausesTotalTimeLimitByDefault(t *testing.T) {
	def := expanded(t, "",
		"owner: officer, within: 1 ngày",
		"within: 15 ngày, waits_for: date",
		"waits_for: applicant",
		"waits_for: date, within: 7 ngày, pauses: false",
		"owner: officer, within: 1 ngày",
		"owner: officer, within: 1 ngày"+decides)

	// The seven counted days are five working days, which the three other counted rows make eight.
	for state, want := range map[string]string{"s2": "15 days", "s3": "", "s4": "7 days", "s5": "8 of 64 working hours"} {
		if got := limitsText(def.State(state).Within); got != want {
			t.Errorf("%s has “%s”, want “%s”", state, got, want)
		}
	}

	posting, payment := def.State("s2").Transitions, def.State("s3").Transitions
	if len(posting) != 1 || posting[0].After == nil || posting[0].After.Kind != procedure.TriggerExpiry {
		t.Errorf("the posting ends by %+v", posting)
	}
	if len(payment) != 1 || !slices.Equal(payment[0].By, []string{"applicant", "one_stop"}) {
		t.Errorf("the payment ends by %+v", payment)
	}

	// Only a supplement at s1 restarts the total. s5 starts it too, but as the step that reissues a result.
	timer := def.Timers[0]
	want := "[s1 s5] [supplement collect collect_refusal] [supplement_s5 supplement_s6 s2 s3]"
	if got := fmt.Sprint(timer.Starts, timer.Stops, timer.PausedIn); got != want {
		t.Errorf("the timer starts, stops and pauses in\n%s, want\n%s", got, want)
	}
}

func TestApplicantCannotCompleteWaitingStepThatIssuesDocument(t *testing.T) {
	def := expanded(t, "", "owner: officer", "waits_for: applicant, issues: order", "owner: signer"+decides)
	if by := def.State("s2").Transitions[0].By; !slices.Equal(by, []string{"one_stop"}) {
		t.Errorf("the wait is ended by %v", by)
	}
}

func TestStepTimeLimitsAreComputedSeparatelyForEachDistrictClass(t *testing.T) {
	def := expanded(t, "classes: {island: I, city: C, remote: R}\nwithin_in: {remote: 40 ngày làm việc}\n",
		"owner: officer, within: 2 ngày, within_in: {remote: 4 ngày}",
		"owner: head, within: as s1",
		"at: land, within: 1 ngày, within_in: {island: 3 ngày}",
		"at: land, within: 1 ngày",
		"waits_for: date, within: 15 ngày, within_in: {remote: 20 ngày}",
		"owner: signer"+decides)

	// The rows add up to 6 days on an island, to 6 in a remote district, and to 4 elsewhere. A city has no column.
	for name, x := range map[string]struct {
		got  procedure.BudgetDef
		want string
	}{
		"the total":     {def.Timers[0].Within, "'island' 30 working days; 'remote' 40 working days; 30 working days"},
		"a shared time": {def.State("s2").Within, "'island' 8 of 48 working hours; 'remote' 16 of 48 working hours; 8 of 32 working hours"},
		"the office":    {def.State("s3").Within, "'island' 32 of 48 working hours; 'remote' 16 of 48 working hours; 16 of 32 working hours"},
		"the wait":      {def.State("s5").Within, "'island' 15 days; 'remote' 20 days; 15 days"},
		"the rest":      {def.State("s6").Within, "rest of the total"},
	} {
		if got := limitsText(x.got); got != x.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, x.want)
		}
	}

	var minutes []int64
	for _, item := range def.State("s3").Steps[0].Within.Limits {
		minutes = append(minutes, item.Limit.N)
	}
	if !slices.Equal(minutes, []int64{1440, 480, 480}) {
		t.Errorf("the office's first step has %v minutes", minutes)
	}
}

func TestStepWithUnknownOfficeOrDistrictClassOrInvalidWaitGivesOneError(t *testing.T) {
	for keys, want := range map[string]string{
		"at: lnad":        "steps.s2.at: C03",
		"within: 1 ngày":  "steps.s2.owner: C04",
		"waits_for: date": "steps.s2.within: C04",
		"waits_for: date, within: 1 ngày, needs: [form]":    "steps.s2.needs: C04",
		"waits_for: date, within: 1 ngày, issues: order":    "steps.s2.issues: C04",
		"waits_for: applicant, at: land":                    "steps.s2.at: C04",
		"waits_for: applicant, decides: true":               "steps.s2.decides: C04",
		"waits_for: applicant, within_in: {remote: 9 ngày}": "steps.s2.within: C04",
		"owner: head, within_in: {remot: 1 ngày}":           "steps.s2.within_in.remot: C03",
		"owner: head, issues: result":                       "steps.s2.issues: C03",
	} {
		first := "owner: officer"
		if !strings.Contains(keys, "decides") {
			first += decides
		}
		_, _, diags := Procedure("p", append(rows("5 ngày", first, keys), declarations+"classes: {remote: R}\n"...), nil)
		if got := formatDiagnostics(diags); diags.ErrorCount() != 1 || !strings.Contains(got, want) {
			t.Errorf("%s: want %s, got\n%s", keys, want, got)
		}
	}
}
