package procedure

import (
	"slices"
	"testing"
)

// See [licence] for the procedure that these tests change.

// Both answers, pass and skip, take the note. A reason is neither a field nor a document, so it is not copied.
func TestRequestReturnsEachInputOfItsAnswersOnce(t *testing.T) {
	l := newLicence()
	l.delegate("study")
	l.branch(l.pass, BranchDef{To: "granted", Needs: needs("plan", "note")})
	l.on(l.check, "skip", "granted").Needs = needs("note", "reason")

	request := l.machine().State("check").Request()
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
