package decider

import (
	"errors"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
)

func TestRefusedOfficerAnswerOrTimeIsMissingIfEmptyAndOtherwiseInvalid(t *testing.T) {
	empty, filled := env{cmd: &Command{}}, env{cmd: &Command{Officer: "han", Answer: 3, Stated: inMarch("02 09:00")}}
	for _, key := range []string{casefile.OfficerName, casefile.AnswerName, casefile.StatedName} {
		if a, b := empty.problemOf(key), filled.problemOf(key); a != casefile.Missing || b != casefile.Invalid {
			t.Errorf("%s is %s if empty and %s if given, want missing and invalid", key, a, b)
		}
	}
}

func TestFailureIsNotHiddenByARefusedInput(t *testing.T) {
	refusal := &casefile.Refusal{Fields: []casefile.FieldError{{Key: "floors"}}}
	if got := joinRefusals(refusal, errCalendar); !errors.Is(got, errCalendar) {
		t.Errorf("got %v, want %v", got, errCalendar)
	}
}
