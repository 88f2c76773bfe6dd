package catalogue_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	shipped "github.com/motcua/motcua/procedures"
)

// applicantTransitions returns the transitions of a procedure that an applicant can make, including the opening.
func applicantTransitions(m *procedure.Machine) []*procedure.Transition {
	transitions := []*procedure.Transition{m.Open}
	for _, state := range m.States {
		transitions = append(transitions, state.Transitions...)
	}
	return slices.DeleteFunc(transitions, func(trans *procedure.Transition) bool { return !slices.Contains(trans.By, procedure.ByApplicant) })
}

func TestEveryFieldAndDocumentAskedOfApplicantHasBilingualHelpText(t *testing.T) {
	for _, m := range machines(t) {
		for _, transition := range applicantTransitions(m) {
			for _, need := range transition.Needs {
				document, field := m.Document(need.Name), m.Field(need.Name)
				isAsked := field != nil && field.MayFill(procedure.ByApplicant)
				switch {
				case document != nil && !document.Help.HasVietnamese(), isAsked && !field.Help.HasVietnamese():
					t.Errorf("%s: %s has no help in both languages", m.Name, need.Name)
				case isAsked && field.Type == procedure.String && field.Max == "":
					t.Errorf("%s: %s has no max", m.Name, need.Name)
				}
			}
		}
	}
}

// Forms add these words to the title of an optional document.
func TestNoDocumentTitleSaysIfAny(t *testing.T) {
	for _, m := range machines(t) {
		for _, document := range m.Documents {
			if title := document.Title; strings.Contains(title.VI, "nếu có") || strings.Contains(title.EN, "if any") {
				t.Errorf("%s: %s has the title %q", m.Name, document.Name, title)
			}
		}
	}
}

func TestEveryOnlineProcedureCanRequestMissingDocumentsInFirstState(t *testing.T) {
	for _, m := range machines(t) {
		if slices.Contains(m.Open.By, procedure.ByApplicant) && !decider.MayOpenIncomplete(m) {
			t.Errorf("%s has no supplement request in its first state", m.Name)
		}
	}
}

// An applicant cannot confirm their own payment. They submit a proof, which the next step can reject.
func TestEveryPaymentStateRequiresProofOfPaymentThatNextStepCanReject(t *testing.T) {
	const paymentDue = 6 // the national status
	for _, m := range machines(t) {
		for _, state := range m.States {
			if state.NationalStatus != paymentDue {
				continue
			}

			paid := m.SupplementTransition(state)
			next := m.NextOpenState(paid)
			returns := func(trans *procedure.Transition) bool { return trans.Branches[0].To == state.Name }
			if !slices.Contains(paid.Needs, procedure.Need{Name: "payment_proof"}) || !slices.ContainsFunc(next.Transitions, returns) {
				t.Errorf("%s: %s needs no proof, or %s cannot reject it", m.Name, paid.Event, next.Name)
			}
		}
	}
}

// Each procedure that applicants can open is filed with different values in each field of its form, and then accepted.
// The due dates may differ only for fields that are marked as the applicant's, and must differ for those in want.
func TestFormAnswersAffectDueDateOnlyInFieldsMarkedAsApplicantsChoice(t *testing.T) {
	testenv.NeedFull(t)

	want := []string{"civil-status-correction.kind", "death-bundle.wants_survivor_benefit"}

	var moving []string
	for _, m := range machines(t) {
		if !slices.Contains(m.Open.By, procedure.ByApplicant) {
			continue
		}

		for _, need := range slices.Concat(m.Open.Needs, m.Open.Contact) {
			field := m.Field(need.Name)
			if field == nil { // a document
				continue
			}

			dates := receiptDates(t, m.Name, field)
			switch {
			case !field.MayFill(procedure.ByApplicant) && len(dates) > 0:
				t.Errorf("%s takes %s from an applicant", m.Name, field.Name)
			case field.MayFill(procedure.ByApplicant) && len(dates) == 0:
				t.Errorf("%s refuses every answer to %s", m.Name, field.Name)
			case len(dates) > 1 && field.By != procedure.ByApplicant:
				t.Errorf("%s: %s gives the dates %v", m.Name, field.Name, dates)
			case len(dates) > 1:
				moving = append(moving, m.Name+"."+field.Name)
			}
		}
	}
	if !slices.Equal(moving, want) {
		t.Errorf("the date moves with %v, want %v", moving, want)
	}
}

// answers returns values of a field that differ as much as its type allows.
func answers(field *procedure.Field) []string {
	switch field.Type {
	case procedure.Boolean:
		return []string{"false", "true"}
	case procedure.Enum:
		return field.Values
	case procedure.PersonalNumber:
		return []string{"001226000001", "079150000002"}
	case procedure.Date:
		return []string{"1950-01-01", "2026-11-02"}
	}

	if field.Name == procedure.Phone {
		return []string{"0912345678", "an@example.org"}
	}
	return []string{"1", "99"}
}

// timerStart matches the start of a timer in the result of a scenario, and captures its name.
var timerStart = regexp.MustCompile(`; (\w+) start due [^;]*`)

// receiptDates files an application with each answer to a field, lets the desk accept those that are not refused, and
// returns the different dates that their timers get.
func receiptDates(t *testing.T, name string, field *procedure.Field) (dates []string) {
	t.Helper()
	p := newPeople(t, name)
	dir := t.TempDir()
	if district, err := os.ReadFile(filepath.Join("testdata", name, "district.yaml")); err == nil {
		writeFile(t, dir, "district.yaml", district)
		p.district = source.District("district.yaml", district).File
	}

	const at = "02/11/2026 09:00 "
	var script strings.Builder
	for i, answer := range answers(field) {
		opening := p.does("open "+name, "", p.Open, field.Name+"="+answer)
		if field.Name == procedure.ResultBy && answer == procedure.ResultByPost {
			opening += " address=Huế"
		}
		fmt.Fprintf(&script, "%s%s as=c%d\n", at, opening, i)
		if field.MayFill(procedure.ByApplicant) {
			fmt.Fprintf(&script, "%s%s accept @c%d\n", at, p.officer("one_stop"), i)
		}
	}
	writeFile(t, dir, "scenario.txt", []byte(script.String()))

	played, err := enginetest.Run(t.Context(), dir, enginetest.Config{Procedures: shipped.Load, Calendars: shipped.Calendar})
	if err != nil {
		t.Fatalf("running the scenario of %s: %v\n%s", name, err, played)
	}
	for line := range strings.Lines(string(played)) {
		if !field.MayFill(procedure.ByApplicant) && strings.Contains(line, " by applicant") {
			return []string{line}
		}
		if !strings.Contains(line, "[receipt]") {
			continue
		}

		var timers string
		for _, start := range timerStart.FindAllStringSubmatch(line, -1) {
			if start[1] != sla.StepTimer {
				timers += start[0]
			}
		}
		dates = append(dates, timers)
	}

	slices.Sort(dates)
	return slices.Compact(dates)
}

func writeFile(t *testing.T, dir, name string, text []byte) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
		t.Fatal(err)
	}
}
