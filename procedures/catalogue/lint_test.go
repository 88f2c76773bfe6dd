package catalogue_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
)

// procedures are the files of the catalogue that define a procedure.
func procedures(t *testing.T) []string {
	t.Helper()
	all, err := filepath.Glob("*.yaml")
	if err != nil || len(all) == 0 {
		t.Fatalf("no procedures here: %v", err)
	}
	return all
}

func lookup(name string) ([]byte, error) { return os.ReadFile(name + ".yaml") }

// warned lists the expected warnings, by file.
var warned = map[string][]string{
	// 12 days for other bodies inside a limit of 7 working days: the law says
	// both, and the reader of the file should see it.
	"house-construction-permit.yaml": {"C35"},
}

func TestCatalogueProceduresCompileWithOnlyExpectedWarnings(t *testing.T) {
	for _, file := range procedures(t) {
		t.Run(file, func(t *testing.T) {
			b, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			machine, _, diags := source.Lint(file, b, lookup)
			expected := warned[file]
			for _, f := range diags {
				if f.Warning && len(expected) > 0 && expected[0] == f.Code {
					expected = expected[1:]
					continue
				}
				t.Errorf("unexpected fault at %s:%d:%d %s: %s %s", f.File, f.Line, f.Col, f.Path, f.Code, f.Text().EN)
			}
			if len(expected) > 0 {
				t.Errorf("the warnings %v did not come", expected)
			}
			if machine == nil {
				t.Fatal("not compiled")
			}
			if machine.Name+".yaml" != file {
				t.Errorf("the file is named %s, the procedure %s", file, machine.Name)
			}
			if len(machine.Legal.Basis) == 0 || len(machine.Legal.Unverified) == 0 {
				t.Error("the legal basis, or what nobody has checked, is not stated")
			}
			if !strings.HasPrefix(string(b), "# yaml-language-server: $schema=../procedure.schema.json\n") {
				t.Error("editors are not told the schema")
			}
		})
	}
}

// Every transition that needs a number refuses values below 1: nobody gets -3 copies.
func TestNumberFieldsRefuseValuesBelowOne(t *testing.T) {
	for _, m := range machines(t) {
		transitions := []*procedure.Transition{m.Open}
		for _, s := range m.States {
			transitions = append(transitions, s.Transitions...)
		}
		for _, trans := range transitions {
			for _, n := range trans.Needs {
				f := m.Field(n.Name)
				if f == nil || f.Type != procedure.Integer && f.Type != procedure.Money || f.Name == procedure.FeePaid { // the engine refuses a negative fee
					continue
				}
				isFee := f.Name == procedure.FeeDue && f.Min == "0" // an applicant may be exempt
				if f.Min != "1" && !isFee && !slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool {
					return !b.Refuse.IsZero() && b.When != nil && strings.Contains(b.When.Source, "data."+n.Name+" < 1")
				}) {
					t.Errorf("%s, %s: any %s will do", m.Name, trans.Event, n.Name)
				}
			}
		}
	}
}

// compiled caches the result of machines, which the tests only read.
var compiled []*procedure.Machine

// machines returns the compiled catalogue.
func machines(t *testing.T) []*procedure.Machine {
	t.Helper()
	if compiled != nil {
		return compiled
	}
	var all []*procedure.Machine
	for _, file := range procedures(t) {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		m, _, diags := source.Procedure(file, b, lookup)
		if m == nil {
			t.Fatalf("Procedure(%s) gave no machine: %v", file, diags)
		}
		all = append(all, m)
	}
	compiled = all
	return all
}

// Every state has a national status that matches its meaning.
func TestEveryStateHasMatchingNationalStatus(t *testing.T) {
	for _, m := range machines(t) {
		asked := map[string]bool{} // entered by a request for papers
		for _, s := range m.States {
			for _, trans := range s.Transitions {
				if slices.Contains(trans.Issues, procedure.SupplementRequest) {
					asked[trans.Branches[0].To] = true
				}
			}
		}
		for _, s := range m.States {
			right := []procedure.NationalStatus{2, 4}
			switch {
			case s.Outcome == procedure.Done:
				right = []procedure.NationalStatus{10}
			case s.Outcome == procedure.Withdrawn:
				right = []procedure.NationalStatus{7}
			case s.Final():
				right = []procedure.NationalStatus{3, 8}
			case s.Name == "arrived":
				right = []procedure.NationalStatus{1}
			case asked[s.Name]:
				right = []procedure.NationalStatus{5}
			case s.WaitsFor == procedure.WaitsForApplicant: // papers, money, the result; or their word
				right = []procedure.NationalStatus{4, 5, 6, 9}
			}
			if !slices.Contains(right, s.NationalStatus) {
				t.Errorf("%s: %s has the national status %d %s, not one of %v", m.Name, s.Name, s.NationalStatus, s.NationalStatus.Text().EN, right)
			}
		}
	}
}

// If a procedure has the state arrived, the time before the receipt has a limit, the legal
// timers start with the receipt, and an office that is late can apologise.
func TestArrivedStateHasOwnTimeLimitAndLegalTimersStartOnlyAtReceipt(t *testing.T) {
	for _, m := range machines(t) {
		arrived := m.State("arrived")
		if arrived == nil {
			continue
		}
		if len(arrived.Within.Limits) == 0 || !slices.Contains(arrived.Transition("accept").Issues, procedure.Receipt) {
			t.Errorf("%s: no limit before the receipt, or no receipt", m.Name)
		}
		long := false
		for _, k := range m.Timers {
			if len(k.Starts) == 0 || slices.Contains(k.Starts, "arrived") {
				t.Errorf("%s: timer %s begins before the receipt", m.Name, k.Name)
			}
			long = long || k.Within.Limits[0].Limit.Unit != calendar.SameDay
		}
		apologises := slices.ContainsFunc(m.States, func(s *procedure.State) bool {
			return slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool { return slices.Contains(trans.Issues, procedure.Apology) })
		})
		if long && !apologises {
			t.Errorf("%s: nobody can apologise and give a new date", m.Name)
		}
	}
}

// Every procedure that people file has a scenario, with its usual path and its failures.
func TestEveryTopLevelProcedureHasScenarioFileThatIncludesFailurePaths(t *testing.T) {
	for _, m := range machines(t) {
		b, err := os.ReadFile(filepath.Join("testdata", m.Name, "scenario.txt"))
		parents := slices.Equal(m.Open.By, []string{procedure.ByParent})
		if !parents && (err != nil || !strings.Contains(string(b), "\n# What goes wrong: ")) {
			t.Errorf("%s has none: %v", m.Name, err)
		}
	}
}

// Every procedure that a desk receives ends as the template does, whether it follows the template or is written out.
func TestEveryDeskProcedureSignsAndHandsOverResultsLikeOneStopTemplate(t *testing.T) {
	takes := func(trans *procedure.Transition, names ...string) bool {
		return !slices.ContainsFunc(names, func(name string) bool {
			return !slices.Contains(trans.Needs, procedure.Need{Name: name, Optional: true})
		})
	}
	for _, m := range machines(t) {
		if !slices.Contains(m.Open.By, "one_stop") {
			continue
		}
		decides, isBundle := false, strings.HasSuffix(m.Name, "-bundle") // whose parts are signed
		for _, s := range m.States {
			for _, trans := range s.Transitions {
				last := m.State(trans.Branches[len(trans.Branches)-1].To)
				isResult, isRefusal := slices.Contains(trans.Issues, procedure.Result), slices.Contains(trans.Issues, procedure.Refusal) && s.Name != "arrived"
				decides = decides || isResult
				switch at := m.Name + ", " + s.Name + "." + trans.Event; {
				case (isResult || isRefusal) && !isBundle && !takes(trans, procedure.Signed, procedure.ResultNumber):
					t.Errorf("%s takes no signed file or no number", at)
				case isRefusal && last.Name != "collect_refusal" && !takes(trans, procedure.CollectedBy):
					t.Errorf("%s: the refusal is not handed over", at)
				case isRefusal && !isBundle && s.Agency.IsZero() && s.Owner != "clerk" && s.Owner != "signer" && !strings.HasPrefix(s.Owner, "head@"):
					t.Errorf("%s: nobody signs the refusal", at)
				case (isResult || isRefusal) && m.Field(procedure.IsPart) != nil && !m.State(trans.Branches[0].To).Final():
					t.Errorf("%s: a part does not end when it is decided", at)
				case trans.Event == "give_result" && (isResult || !takes(trans, procedure.CollectedBy, procedure.PostalCode, procedure.FeePaid)),
					trans.Event == "give_refusal" && !takes(trans, procedure.CollectedBy, procedure.PostalCode):
					t.Errorf("%s is not the hand-over of the template", at)
				case last != nil && last.Outcome == procedure.Refused && s.Name != "arrived" && !takes(trans, procedure.CollectedBy):
					t.Errorf("%s refuses without a hand-over", at)
				}
			}
		}
		// What is certified is itself the text to sign.
		if hasDraft := m.Document(procedure.Draft) != nil; !decides || !hasDraft && !isBundle && !strings.HasPrefix(m.Name, "certified-") {
			t.Errorf("%s issues no result, or has no draft", m.Name)
		}
	}
}

// Only the stamp stops a timer, so a same-day case would be late whenever its clerk records the stamp the next morning.
func TestDeskCanHandOverFromEveryClerksStepOfSameDayProcedure(t *testing.T) {
	isSameDay := func(l procedure.GuardedLimit) bool { return l.Limit.Unit == calendar.SameDay }
	handsOver := func(trans *procedure.Transition) bool {
		return slices.Contains(trans.By, "one_stop") && procedure.HasNeed(trans.Needs, procedure.CollectedBy)
	}
	for _, m := range machines(t) {
		if len(m.Timers) == 0 || !slices.ContainsFunc(m.Timers[0].Within.Limits, isSameDay) {
			continue
		}
		for _, s := range m.States {
			if s.Owner == procedure.RankClerk && !slices.ContainsFunc(s.Transitions, handsOver) {
				t.Errorf("%s: the desk cannot hand over from %s", m.Name, s.Name)
			}
		}
	}
}

// Applicants are told the limit of a step that waits for them, but the date to pay is the tax office's to set.
func TestPaymentStatesHaveNoDueDate(t *testing.T) {
	const paymentDue = 6 // the national status
	for _, m := range machines(t) {
		for _, s := range m.States {
			if s.NationalStatus == paymentDue && len(s.Within.Limits) > 0 {
				t.Errorf("%s: %s gives the applicant a date to pay", m.Name, s.Name)
			}
		}
	}
}

// If a case can get more time than usual, so can one of its steps. Otherwise an officer is late while the case is not.
func TestLongerLimitOfTimerAlsoLengthensAStep(t *testing.T) {
	for _, m := range machines(t) {
		for _, timer := range m.Timers {
			for _, longer := range timer.Within.Limits {
				follows := func(l procedure.GuardedLimit) bool {
					if longer.Limit.Until != "" {
						return l.Limit.Until == longer.Limit.Until
					}
					return l.When != nil && l.When.Source == longer.When.Source
				}
				hasStep := func(s *procedure.State) bool { return slices.ContainsFunc(s.Within.Limits, follows) }
				isFixed := longer.When == nil && longer.Limit.Until == ""
				if !isFixed && !slices.ContainsFunc(m.States, hasStep) {
					t.Errorf("%s: no step follows the limit %s of the timer %s", m.Name, longer.Limit, timer.Name)
				}
			}
		}
	}
}

// Wherever a result awaits collection, it can be reissued, and that starts every timer which had stopped there. The
// results of an interlinked case come from its parts, so it has no step that could make them again.
func TestEveryStateAwaitingResultCollectionAllowsReissueThatRestartsTimers(t *testing.T) {
	const handled = 9 // the national status
	for _, m := range machines(t) {
		for _, s := range m.States {
			handsResultOver := s.NationalStatus == handled && m.LeadsToResult(s.Name)
			if !handsResultOver || strings.HasSuffix(m.Name, "-bundle") {
				continue
			}

			reissue := s.Transition(procedure.ReissueEvent)
			if reissue == nil || !slices.Contains(reissue.Needs, procedure.Need{Name: procedure.NeedReason}) {
				t.Errorf("%s: %s has no reissue that needs a reason", m.Name, s.Name)
				continue
			}
			for _, timer := range m.Timers {
				if slices.Contains(timer.Stops, s.Name) && !slices.Contains(timer.Starts, reissue.Branches[0].To) {
					t.Errorf("%s: a reissue does not start the timer %s", m.Name, timer.Name)
				}
			}
		}
	}
}

// Divisions are named as imported tables name them, so that a ward binds each of them once.
func TestRoleNamesUseOnlyKnownDepartmentSuffixes(t *testing.T) {
	bodies := []string{"", "kinh_te", "van_hoa_xa_hoi", "van_phong", "van_phong_dang_ky", "chu_tri", "phoi_hop"}
	for _, m := range machines(t) {
		for _, r := range m.Roles {
			if _, body := procedure.SplitRole(r.Name); strings.HasSuffix(r.Name, "_head") || !slices.Contains(bodies, body) {
				t.Errorf("%s has the role %s", m.Name, r.Name)
			}
		}
	}
}

// A limit on returns would leave a signer who has used them up with no choice but to sign.
func TestSignerCanAlwaysDoSomethingOtherThanSign(t *testing.T) {
	isWayOut := func(trans *procedure.Transition) bool {
		return trans.AtMost == 0 && (trans.Event == "send_back" || strings.Contains(trans.Event, "refus"))
	}
	for _, m := range machines(t) {
		for _, s := range m.States {
			canSignOrReturn := s.Transition("sign") != nil && s.Transition("send_back") != nil
			if canSignOrReturn && !slices.ContainsFunc(s.Transitions, isWayOut) {
				t.Errorf("%s: after the last return from %s, the signer can only sign", m.Name, s.Name)
			}
		}
	}
}
