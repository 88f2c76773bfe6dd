package procedure

import (
	"maps"
	"slices"
	"testing"
)

// See [licence] for the procedure that these tests change.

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

// A day counts as 8 working hours. The first step has 1 day. The second has 3 days in a large case and otherwise 1, so
// the office has 32 or 16 hours in all.
func TestStepsShareTimeOfTheirOffice(t *testing.T) {
	l := newLicence()
	l.delegate("study", "seal")
	l.check.Steps[1].Within = eitherLimit("data.large", "3 days", "1 day")

	got := map[string]string{} // by condition
	for _, alternative := range l.Request("check").States[0].Within.Limits {
		got[alternative.When] = alternative.Limit.String()
	}
	want := map[string]string{"data.large": "8 of 32 working hours", "": "8 of 16 working hours"}
	if !maps.Equal(got, want) {
		t.Errorf("the first step has the limits %q, want %q", got, want)
	}
}

// The office answers with the transition pass, after its steps study and seal. By then, study has certainly supplied
// the form, and has had its chance to add the optional note. The plan may still be missing, and a reason belongs to one
// transition only.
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
