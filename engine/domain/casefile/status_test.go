package casefile

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// statusProcedure returns a procedure whose only state, "pay", has a task for a program.
func statusProcedure() *procedure.Machine {
	return procedure.CompileUnchecked(&procedure.Definition{
		Open:   &procedure.TransitionDef{To: "pay"},
		States: []procedure.StateDef{{Name: "pay", Title: i18n.Verbatim("Payment"), Task: "collect"}},
	})
}

func TestStatusOfAVoidedCaseSaysSoInsteadOfNamingTheState(t *testing.T) {
	for isVoided, want := range map[bool]string{true: "Voided as entered by mistake", false: "Payment"} {
		c := Case{Seq: 2, State: "pay", Outcome: procedure.Cancelled, Voided: isVoided}
		if got := StatusOf(statusProcedure(), &c).Title.EN; got != want {
			t.Errorf("voided: %v: the title is %q, want %q", isVoided, got, want)
		}
	}
}

func TestCaseHasATaskOnlyWhileItWaitsForAProgramOrTheApplicant(t *testing.T) {
	const program = procedure.WaitsForProgram
	for _, tt := range []struct {
		name string
		c    Case
		want string
	}{
		{"waits for a program", Case{Wait: program}, "collect"},
		{"waits for the applicant", Case{Wait: procedure.WaitsForApplicant}, "collect"},
		{"the office must act", Case{}, ""},
		{"suspended", Case{Wait: program, Suspension: journal.Suspension{Event: "suspend"}}, ""},
		{"ended", Case{Wait: program, Outcome: procedure.Cancelled}, ""},
	} {
		tt.c.State = "pay"
		if got := tt.c.Task(statusProcedure()); got != tt.want {
			t.Errorf("%s: Task() = %q, want %q", tt.name, got, tt.want)
		}
	}
}
