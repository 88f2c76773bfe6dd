package procedure

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
)

func TestOnlyRequestForDelegatedWorkIsSeriesOfSteps(t *testing.T) {
	l := newLicence()
	l.delegate("study")
	l.opinion(l.check)
	m := CompileUnchecked(l.Definition)
	for _, candidate := range append(m.Requests, m) {
		if got, want := candidate.IsSteps(), candidate.Name == "licence--check"; got != want {
			t.Errorf("%s is a series of steps: %v, want %v", candidate.Name, got, want)
		}
	}
}

func TestRequestReturnsEachInputOfItsAnswersOnce(t *testing.T) {
	l := newLicence()
	l.delegate("study")
	l.opinion(l.check)
	l.branch(l.pass, BranchDef{To: "granted", Needs: needs("plan", "note")})
	l.on(l.check, "skip", "granted").Needs = needs("note", "reason")

	request := l.machine().State("check").Opens[0] // children are sorted by name, and "check" precedes "view"
	if want := []Pair{{"note", "note"}, {"plan", "plan"}}; !slices.Equal(request.Returns, want) {
		t.Errorf("%s returns %v, want %v", request.Name, request.Returns, want)
	}
}

func TestMergedInputIsOptionalOnlyIfBothListsSaySo(t *testing.T) {
	got := MergeNeeds(needs("a?", "b?", "c"), needs("a?", "b", "c?", "d?"))
	if want := needs("a?", "b", "c", "d?"); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAnswerThatMayIssueRefusalEndsRequestAsRefused(t *testing.T) {
	answer := &TransitionDef{Choose: []BranchDef{{Issues: []IssuedDocument{Refusal}}, {}}}
	if got := outcomeOf(answer); got != Refused {
		t.Errorf("got %s, want refused", got)
	}
}

func TestStepsShareTimeOfTheirOffice(t *testing.T) {
	observe := func(l *licence) any { return l.Request("check").States[0].Within.Limits }
	steps := func(l *licence, first, second BudgetDef) {
		l.delegate("study", "seal")
		l.check.Steps[0].Within, l.check.Steps[1].Within = first, second
	}
	runLicence(t, observe, []licenceCase{
		{"a later step has two limits", func(l *licence) {
			steps(l, within("1 day"), eitherLimit("data.large", "3 days", "1 day"))
		}, "[{data.large 8 of 32 working hours} { 8 of 16 working hours}]"},
		{"a limit of no time gets the rest", func(l *licence) {
			steps(l, Within(0, calendar.WorkingMinute), within("1 day"))
		}, "[{ rest of the total}]"},
	})
}

func TestLastStepAsksForInputsOfAnswerThatEarlierStepsMayNotHave(t *testing.T) {
	l := newLicence()
	l.delegate("study", "seal").Needs = needs("form", "plan?", "note?", "reason")
	l.pass.Needs = needs("form", "plan", "note?", "reason")
	got := l.Request("check").transitionDef("seal", "seal").Needs
	if want := needs("plan", "reason"); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestHeadCanSendDraftBackUnderNameThatIsFree(t *testing.T) {
	observe := func(l *licence) any {
		l.delegate("study", "review")
		find(l.check.Steps, func(step OfficeStepDef) bool { return step.Name == "review" }).Owner = RankHead
		review := l.Request("check").State("review")
		return find(review.Transitions, func(m TransitionDef) bool { return m.SendsBack }).Event
	}
	runLicence(t, observe, []licenceCase{
		{"the usual name", nil, "send_back"},
		{"an answer has that name", func(l *licence) { l.on(l.check, "send_back", "granted") }, "send_back_2"},
		{"a step has that name", func(l *licence) { l.delegate("send_back") }, "send_back_2"},
	})
}
