package notification_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/view/outbound"
	"github.com/motcua/motcua/procedures"
)

// shippedTasks maps each waiting state of the shipped procedures to the words that say what the applicant must do.
var shippedTasks = map[string]string{
	"collect":         "mang giấy hẹn đến",
	"collect_refusal": "văn bản từ chối",
	"confirm":         "cần làm: xem và xác nhận bản nháp giấy khai sinh",
	"payment":         "cần làm: nộp tiền theo thông báo",
	"signing":         "cần làm: hai bên cùng có mặt để ký sổ",
	"supplement":      "bổ sung",
	"undertake":       "cần làm: cam đoan về tình trạng hôn nhân",
}

func TestApplicantIsToldOfEveryWaitOfEveryShippedProcedure(t *testing.T) {
	names := procedures.Names()
	if !testenv.Full() {
		names = []string{"birth-registration", "first-land-certificate"}
	}

	for _, name := range names {
		machine, _ := compileShipped(t, name)
		for _, state := range machine.States {
			if state.WaitsFor != procedure.WaitsForApplicant {
				continue
			}
			t.Run(name+"/"+state.Name, func(t *testing.T) {
				w := newWalk(t, name)
				w.reach(state.Name)
				w.wantMessage(state)
			})
		}
	}
}

func compileShipped(t testing.TB, name string) (*procedure.Machine, *procedure.Definition) {
	text, err := procedures.Load(name)
	Must(t, err)
	machine, definition, diags := source.Procedure(name, text, procedures.Load)
	Must(t, diags.Err())
	return machine, definition
}

// walk takes one case of a shipped procedure to a chosen state.
type walk struct {
	*notifyingCity
	machine *procedure.Machine
	id      string
	refuses bool // whether the walk leads to a refusal
}

// starterStaff are the officers of [procedures.DistrictSkeleton].
var starterStaff = []string{"em", "diep", "hanh", "ich", "anh", "bach"}

func newWalk(t *testing.T, name string) *walk {
	machine, definition := compileShipped(t, name)
	definitions := []*procedure.Definition{definition}
	if event, isBundle := strings.CutSuffix(name, "-bundle"); isBundle {
		for _, part := range []string{event + "-registration", "record-answer", "funeral-support"} {
			_, definition := compileShipped(t, part)
			definitions = append(definitions, definition)
		}
	}

	w := &walk{notifyingCity: &notifyingCity{Outbox: new(Outbox)}, machine: machine}
	w.City = OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Procedures: procedures.Load,
		Plugins: []engine.Plugin{notification.New(notification.Config{Mail: w.Outbox, URL: "https://ward.example"})},
	})
	Must(t, w.Advance(t.Context(), time.Date(2026, time.November, 2, 1, 0, 0, 0, time.UTC)))
	w.Load(string(procedures.DistrictSkeleton("ward", i18n.VI, "vietnam", definitions...)))
	w.pass(time.Minute)

	opening := engine.Opening{Procedure: machine.Name}
	opening.Actor, opening.Input = "em", w.inputOf(machine.Open)
	opening.Input[procedure.Phone] = citizen
	opened, err := w.OpenCase(t.Context(), opening)
	Must(t, err)
	w.id = opened.Case
	return w
}

func (w *walk) pass(d time.Duration) {
	now, err := w.Engine.Now(w.T.Context())
	Must(w.T, err)
	Must(w.T, w.Advance(w.T.Context(), now.Add(d)))
}

// inputOf invents the required input of a transition, and all of its documents.
func (w *walk) inputOf(transition *procedure.Transition) map[string]any {
	samples := map[procedure.Type]string{
		procedure.Date: "2026-12-28", procedure.Instant: "2026-12-28T09:00:00+07:00",
		procedure.PersonalNumber: "001226000001", procedure.District: procedure.OtherDistrict,
	}

	input := map[string]any{}
	for _, need := range transition.Needs {
		switch field := w.machine.Field(need.Name); {
		case need.Name == "online": // only then do the parents see the draft of a birth certificate
			input[need.Name] = true
		case field != nil && field.Type == procedure.Boolean && !need.Optional:
			input[need.Name] = true
		case w.machine.Document(need.Name) != nil:
			input[need.Name] = ScanID
		case need.Optional:
		case need.Name == procedure.NeedLacks:
			input[need.Name] = w.machine.Documents[0].Name
		case need.Name == "level" && !w.refuses: // the first level of disability is "none"
			input[need.Name] = field.Values[1]
		case field != nil && field.Type == procedure.Enum:
			input[need.Name] = field.Values[0]
		case field != nil && samples[field.Type] != "":
			input[need.Name] = samples[field.Type]
		default:
			input[need.Name] = "1"
		}
	}
	return input
}

// reach moves the case to the state goal, and discards the messages about earlier states. Whenever nobody can move the
// case, a day passes.
func (w *walk) reach(goal string) {
	w.refuses = goal == "collect_refusal"
	for range 40 {
		state := w.Row("ward", w.id).State
		if state == goal {
			return
		}
		w.Take()
		if !w.step(state, goal) && !w.stepInPart() {
			w.pass(24 * time.Hour)
		}
	}
	w.T.Fatalf("the case is stuck in %s", w.Row("ward", w.id).State)
}

// step makes the possible transition that leads closest to goal, and reports whether there was one.
func (w *walk) step(state, goal string) bool {
	for steps := range len(w.machine.States) {
		for _, transition := range w.machine.State(state).Transitions {
			isNeededDetour := transition.Event == "ask_taxes" && goal == "collect"
			if (isNeededDetour || w.leadsTo(transition, goal, steps, []string{state})) && w.try(transition) {
				return true
			}
		}
	}
	return false
}

// stepInPart moves an open part of a bundle towards its result or refusal, and reports whether there was such a part.
func (w *walk) stepInPart() bool {
	outcome := procedure.Done
	if w.refuses {
		outcome = procedure.Refused
	}

	Must(w.T, w.RunOnce(w.T.Context()))
	for _, child := range w.Row("ward", w.id).Children {
		if _, request := procedure.SplitRequest(child.Procedure); request != "" || !child.Open() {
			continue
		}
		part := &walk{notifyingCity: w.notifyingCity, id: child.ID}
		part.machine, _ = compileShipped(w.T, child.Procedure)
		for _, end := range part.machine.States {
			if end.Outcome == outcome && part.step(w.Row("ward", child.ID).State, end.Name) {
				Must(w.T, w.RunOnce(w.T.Context()))
				return true
			}
		}
	}
	return false
}

// leadsTo reports whether goal lies exactly the given number of steps beyond transition, avoiding the visited states.
func (w *walk) leadsTo(transition *procedure.Transition, goal string, steps int, visited []string) bool {
	return slices.ContainsFunc(transition.Branches, func(branch procedure.Branch) bool {
		if steps == 0 || branch.To == "" || slices.Contains(visited, branch.To) {
			return steps == 0 && branch.To == goal
		}
		return slices.ContainsFunc(w.machine.State(branch.To).Transitions, func(next *procedure.Transition) bool {
			return w.leadsTo(next, goal, steps-1, append(visited, branch.To))
		})
	})
}

func (w *walk) try(transition *procedure.Transition) bool {
	return slices.ContainsFunc(starterStaff, func(officer string) bool {
		cmd := engine.Command{Event: transition.Event, Actor: officer, Input: w.inputOf(transition)}
		return ErrOf(w.Do(w.T.Context(), w.id, cmd)) == nil
	})
}

// wantMessage checks that the applicant gets exactly one message about the wait in state.
func (w *walk) wantMessage(state *procedure.State) {
	due := w.Row("ward", w.id).StepTimer.Due
	w.pass(time.Hour)
	if state.Name != "confirm" { // the other waits outlast a weekend
		w.pass(3 * 24 * time.Hour)
	}
	sent := slices.DeleteFunc(w.Take(), func(n outbound.Notification) bool { return n.To.Email != citizen })
	if len(sent) != 1 {
		w.T.Fatalf("the applicant gets %+v, want one message", sent)
	}

	text := sent[0].Text
	w.T.Log(sent[0].Subject, "\n", text)
	if task := shippedTasks[state.Name]; task == "" || !strings.Contains(text, task) {
		w.T.Errorf("the message does not name the task %q", task)
	}
	// A deadline at midnight is written as the end of the day before.
	day := due.Add(7*time.Hour - time.Second).UTC().Format("02/01")
	if !due.IsZero() && !strings.Contains(text, day) {
		w.T.Errorf("the message does not name the deadline, %s", day)
	}
	expires := slices.ContainsFunc(state.Transitions, func(transition *procedure.Transition) bool {
		return transition.After != nil && transition.After.Kind == procedure.TriggerExpiry
	})
	if explains := strings.Contains(text, "Quá hạn đó"); explains != expires {
		w.T.Errorf("the message says what silence means: %t, want %t", explains, expires)
	}
}
