package procedure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
)

// OfficeStepDef is a step that another office carries out, as written in a procedure file. [Compile] turns it into an
// [OfficeStep].
type OfficeStepDef struct {
	Name    string    // the step's key in the map steps
	Title   i18n.Text // optional; defaults to Duty
	Owner   string    // a role in the other office; "" means RankOfficer
	Duty    i18n.Text // what the owner has to do
	Within  BudgetDef // the step's time limit, if any
	Needs   []Need    // the inputs that are needed to complete the step
	Decides bool      // whether the office decides its answer in this step
}

// OfficeStep is one step of the work that another office does for a case. When a case enters a state that has
// [State.At], that office gets a request, which is a child case. Each OfficeStep becomes one state of that child case.
type OfficeStep struct {
	Name    string    // the name of the child's state, and usually of the transition that completes it
	Title   i18n.Text // defaults to Duty
	Owner   string    // a role in the other office; the requesting district need not assign it to a unit
	Duty    i18n.Text // what the owner has to do
	Within  Budget    // the official time limit; if empty, the step gets the request's remaining time
	Needs   []Need    // the inputs that are needed to complete the step
	Decides bool      // the office decides in this step; later steps, such as stamping, cannot change the result
}

// answerPrefix begins the name of a final state that records another office's answer. When a case sends work to another
// office, that office gets a child case, and answers by choosing the parent's next transition. For example, if it
// chooses "return_case", the child ends in the state "did_return_case".
const answerPrefix = "did_"

// AnswerOf returns the event that another office has chosen as its answer to a case.
//
// A case can hand work to another office by opening a child case there; see [Child.IsSteps]. The office's answer is
// encoded in the name of the child's final state, endState. For example, "did_return_case" gives "return_case". The
// result is "" if the child was cancelled before the office answered.
func AnswerOf(endState string) string {
	if event, isAnswer := strings.CutPrefix(endState, answerPrefix); isAnswer {
		return event
	}
	return ""
}

// IsSteps reports whether m is the generated procedure for a child case in which another office carries out a series of
// steps. See [State.At].
func (m *Machine) IsSteps() bool { return m.IsRequest() && !m.IsOpinion() }

// IsSteps reports whether c is a child case that delegates part of the parent's procedure to another office. See
// [State.At].
func (c *Child) IsSteps() bool { return len(c.Answers) > 0 }

// Request returns the child case that asks another office to do the work of this state. It is one of s.Opens. The
// result is nil if the state is not handled by another office; see [State.At].
func (s *State) Request() *Child {
	return find(s.Opens, func(child Child) bool { return child.IsSteps() })
}

// IsOfficeTransition reports whether another office may choose the transition. In some states, a case waits while
// another office does the work; see [State.At]. That office answers by choosing one of the state's transitions. For any
// other state, the result is false.
func (s *State) IsOfficeTransition(transition *Transition) bool {
	request := s.Request()
	return request != nil && slices.Contains(request.Answers, transition.Event)
}

// OfficeTitle returns the display title of another office that the procedure sends work to. office is a value of
// [State.At] or [Child.At], and so names a role or a field.
func (m *Machine) OfficeTitle(office string) i18n.Text { return officeTitle(m.Roles, m.Fields, office) }

// OfficeTitle is like [Machine.OfficeTitle], but for a procedure that has not been compiled.
func (d *Definition) OfficeTitle(office string) i18n.Text {
	return officeTitle(d.Roles, d.Data, office)
}

// officeTitle returns the display title of another office to which a procedure sends work. A procedure identifies such
// an office by the name of a role or of a field, so the result is the title of that role or field. A role takes
// precedence over a field with the same name.
func officeTitle(roles []Named, fields []Field, at string) i18n.Text {
	if role := findNamed(roles, at); role != nil {
		return role.Title
	}
	if field := findField(fields, ColumnOf(at)); field != nil {
		return field.Title
	}
	return i18n.Verbatim(at) // an invalid definition; compiling its guards still needs a title
}

// RequestTitle returns the display title of the office to which the named child case is sent, for example to ask for an
// opinion. The child may be declared in any state. If there is no such child, or the child names no office,
// RequestTitle returns the name itself.
func (m *Machine) RequestTitle(name string) i18n.Text {
	for _, state := range m.States {
		if declared := state.Child(name); declared != nil && declared.At != "" {
			return m.OfficeTitle(declared.At)
		}
	}
	return i18n.Verbatim(name)
}

// isAtField reports whether the value of an "at" key, which says which office gets some work, names a field and not a
// role. If a role and a field have the same name, the role takes precedence.
func (d *Definition) isAtField(at string) bool {
	return findNamed(d.Roles, at) == nil && d.field(at) != nil
}

// officeTransitions returns the possible answers of another office that does the work of this state; see [State.At].
// The office stands in for the case's assignee, so an answer is any manual transition by which the assignee could leave
// the state. Only the state's own transitions count, and they are returned in file order.
func (s *StateDef) officeTransitions() []*TransitionDef {
	var transitions []*TransitionDef
	for i := range s.Transitions {
		transition := &s.Transitions[i]
		isForAssignee := len(transition.By) == 0 || slices.Contains(transition.By, ByAssignee)
		if isForAssignee && transition.After == nil && len(transition.destinations()) > 0 {
			transitions = append(transitions, transition)
		}
	}
	return transitions
}

// buildOffice finishes compiling a state in which another office does the work. The case waits in that state, while the
// office works on a child case, called a request. buildOffice marks the state as waiting, and adds the request to
// state.Opens.
//
// The path parameter is the state's location in the procedure file, for diagnostics.
func (c *compiler) buildOffice(path string, def *StateDef, state *State) {
	state.WaitsFor = WaitsForAgency
	state.Agency = c.def.OfficeTitle(def.At)

	for _, step := range def.Steps {
		state.Steps = append(state.Steps, OfficeStep{
			Name:    step.Name,
			Title:   cmp.Or(step.Title, step.Duty),
			Owner:   cmp.Or(step.Owner, RankOfficer),
			Duty:    step.Duty,
			Within:  c.buildBudget(path+".steps."+step.Name+".within", step.Within),
			Needs:   sortedNeeds(step.Needs),
			Decides: step.Decides,
		})
	}

	transitions := def.officeTransitions()
	if len(transitions) == 0 { // the office has no possible answer; another check reports that
		return
	}

	// The other office supplies the inputs of its transitions, so the request must copy those values back to the parent
	// case.
	var returns []Pair
	for _, transition := range transitions {
		for _, need := range transition.allNeeds() {
			// The input "reason" is not a field, so it is not copied. It comes from the journal entry that ends the
			// request.
			if need.Name != NeedReason && !fillsName(returns, need.Name) {
				returns = append(returns, Pair{To: need.Name, From: need.Name})
			}
		}
	}

	answers := mapSlice(transitions, func(transition *TransitionDef) string { return transition.Event })
	// answers[0] is the office's normal answer, which it gives by completing its last step, so it must stay first. Sort
	// the rest, so that their order in the file does not matter.
	slices.Sort(answers[1:])

	state.Opens = append(state.Opens, Child{
		Name:      def.Name,
		Procedure: requestName(c.def.Name, def.Name),
		At:        def.At,
		IsAtField: c.def.isAtField(def.At),
		Within:    state.Within,
		With:      sortedPairs(c.def.everything()),
		Returns:   sortedPairs(returns),
		Answers:   answers,
	})
	state.Opens = sortedByName(state.Opens, func(child Child) string { return child.Name })
}

// allNeeds returns the combined inputs of the transition and of all its branches.
//
// It is needed when a case hands its work to another office, which answers by choosing a transition. That office cannot
// know which branch the case will then take, so it must supply the inputs for every branch.
func (m *TransitionDef) allNeeds() []Need {
	needs := m.Needs
	for _, branch := range m.Choose {
		needs = MergeNeeds(needs, branch.Needs)
	}
	return needs
}

// MergeNeeds returns the union of two lists of inputs, without modifying either list. An input that is in both lists is
// optional only if both say so.
func MergeNeeds(needs, more []Need) []Need {
	merged := slices.Clone(needs)
	for _, need := range more {
		if known := find(merged, func(n Need) bool { return n.Name == need.Name }); known != nil {
			known.Optional = known.Optional && need.Optional
		} else {
			merged = append(merged, need)
		}
	}
	return merged
}

// deriveSteps generates the procedure that another office follows when it does the work of the given state. That office
// works on a child case, called a request, and answers by choosing one of the state's transitions.
//
// The generated procedure has one state for each of the office's steps, and one final state for each possible answer.
// The given state must have At set, and must have no errors.
//
//i18n:keep stored
func (d *Definition) deriveSteps(state *StateDef) *Definition {
	run := stepRun{parent: d, steps: state.Steps, answers: state.officeTransitions()}
	// If the state lists no steps, the office gets a single step, named after the first transition that it can choose.
	if len(run.steps) == 0 {
		onward := run.answers[0].Event
		run.steps = []OfficeStepDef{{Name: onward, Title: d.eventTitle(onward), Duty: state.Duty}}
	}

	// The generated procedure must declare a time limit, although the parent case chooses the real one later. Collect
	// candidates for that placeholder: first the state's limit, then the parent's deadlines.
	budgets := []BudgetDef{state.Within}
	for _, timer := range sortedByName(d.deadlines(), func(k TimerDef) string { return k.Name }) {
		budgets = append(budgets, timer.Within)
	}

	// Prefer the first step's duty for the title. The state's own texts may be worded for the parent case, as in
	// "Waiting for …".
	work := cmp.Or(state.Title, state.Duty)
	if len(state.Steps) > 0 {
		work = cmp.Or(state.Steps[0].Duty, work)
	}
	title := i18n.Text{VI: work.VI + ", thuộc «" + d.Title.VI + "»", EN: work.EN + ", for «" + d.Title.EN + "»"}
	parts := requestParts{
		name:        state.Name,
		title:       title,
		openTitle:   i18n.Text{VI: "Chuyển hồ sơ đến", EN: "Pass the case on"},
		recallTitle: i18n.Text{VI: "Thu hồi hồ sơ", EN: "Recall"},
		within:      nominalLimit(budgets...),
		with:        d.everything(),
	}
	for i := range run.steps {
		parts.steps = append(parts.steps, run.state(i))
		if role := run.owner(i); findNamed(parts.roles, role.Name) == nil { // several steps may have the same owner
			parts.roles = append(parts.roles, role)
		}
	}
	for _, answer := range run.answers {
		end := StateDef{Name: answerPrefix + answer.Event, Title: d.eventTitle(answer.Event), Outcome: outcomeOf(answer)}
		parts.ends = append(parts.ends, end)
	}

	DropRepeatedTitles(parts.steps, nil)
	return d.deriveRequest(parts)
}

// outcomeOf returns the outcome of a child case in which another office does work for a parent case. The office answers
// by choosing the parent's next transition, and the outcome depends on that transition:
//
//   - Transferred if it sends the parent back to an earlier step;
//   - Refused if it can issue a refusal;
//   - Done otherwise.
func outcomeOf(answer *TransitionDef) Outcome {
	refuses := func(b BranchDef) bool { return slices.Contains(b.Issues, Refusal) }
	switch {
	case answer.sendsBack():
		return Transferred
	case slices.Contains(answer.Issues, Refusal) || slices.ContainsFunc(answer.Choose, refuses):
		return Refused
	}
	return Done
}

// DropRepeatedTitles modifies states so that only the first transition of each event keeps its title. Code that
// generates a [Definition] needs this, because [Compile] rejects an event that is given a title twice. If events is not
// nil, only the listed events are affected.
func DropRepeatedTitles(states []StateDef, events []string) {
	titled := map[string]bool{}
	for _, state := range states {
		for i := range state.Transitions {
			transition := &state.Transitions[i]
			isSelected := events == nil || slices.Contains(events, transition.Event)
			if isSelected && titled[transition.Event] {
				transition.Title = i18n.Text{}
			}
			titled[transition.Event] = true
		}
	}
}

// stepRun describes a series of steps that another office carries out in a child case. That office answers by choosing
// one of the parent case's transitions. [Definition.deriveSteps] uses a stepRun to generate the child case's procedure.
type stepRun struct {
	parent *Definition
	steps  []OfficeStepDef // never empty
	// answers lists the transitions that the office can choose. The first is the normal answer, which the office gives
	// by completing its last step.
	answers []*TransitionDef
}

// state generates the state for step i of a request, which is a child case at another office. The state always has a
// transition that completes the step.
//
// One step may be marked as the deciding step. Up to and including that step, a reviewer can also send the work back,
// and the office can end the request early, for example with a refusal.
func (r *stepRun) state(i int) StateDef {
	step := r.steps[i]
	state := StateDef{
		Name:        step.Name,
		Title:       step.Title,
		Owner:       r.owner(i).Name,
		Duty:        step.Duty,
		Within:      r.share(i),
		Transitions: []TransitionDef{r.forward(i)},
	}

	// After the deciding step, the office can only pass the work on, as when a clerk stamps a signed decision.
	isDecided := slices.ContainsFunc(r.steps[:i], func(earlier OfficeStepDef) bool { return earlier.Decides })
	if isDecided {
		return state
	}

	state.Transitions = append(state.Transitions, r.sendBack(i)...)
	// The office gives its normal answer, r.answers[0], by completing the last step. Each other answer needs its own
	// transition, which ends the request at once.
	for _, answer := range r.answers[1:] {
		state.Transitions = append(state.Transitions, TransitionDef{
			Event: answer.Event,
			Title: r.parent.eventTitle(answer.Event),
			Needs: answer.allNeeds(),
			To:    answerPrefix + answer.Event,
		})
	}
	return state
}

// owner returns the role that is responsible for step i of another office's work. A standard role such as "signer" need
// not be declared in the procedure file. It then gets the built-in title from [Ranks], such as "Signatory".
func (r *stepRun) owner(i int) Named {
	name := cmp.Or(r.steps[i].Owner, RankOfficer)
	if declared := findNamed(r.parent.Roles, name); declared != nil {
		return *declared
	}

	rank, _ := SplitRole(name)
	return Named{Name: name, Title: findNamed(Ranks, rank).Title}
}

// rank returns the job function (one of [Ranks]) of the role that is responsible for step i. For example, the role
// "head@kinh_te" is the head of the department kinh_te, so its rank is "head". A role that names no rank counts as
// RankOfficer.
func (r *stepRun) rank(i int) string {
	if rank, _ := SplitRole(r.steps[i].Owner); IsRank(rank) {
		return rank
	}
	return RankOfficer
}

// share returns the time allowed for step i of another office's work, as a fraction of the time for all steps. For
// example, steps of 8 and 4 working hours get "8 of 12" and "4 of 12" working hours. If the office is later given only
// 6 hours in total, these steps get 4 and 2 hours.
//
// The steps may have alternative limits, such as longer ones for remote districts. The result then has one fraction for
// each alternative.
func (r *stepRun) share(i int) BudgetDef {
	if len(r.steps[i].Within.Limits) == 0 { // a step without a limit gets the request's remaining time
		return BudgetDef{Limits: []LimitDef{{Limit: sla.Limit{IsRest: true}}}}
	}

	var shares BudgetDef
	for column, when := range conditionsOf(r.steps) {
		var sum int64
		for _, step := range r.steps {
			sum += step.minutes(column)
		}

		// A tiny limit can round down to 0 working minutes, which is not a valid share. Give such a step whatever time
		// the office has left.
		share := sla.Limit{IsRest: true}
		if minutes := r.steps[i].minutes(column); minutes > 0 {
			share = sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}, Of: sum}
		}
		shares.Limits = append(shares.Limits, LimitDef{When: when, Limit: share})
	}
	return shares
}

// conditionsOf returns the conditions that choose the time limits of another office's steps. For example, a step may
// allow 5 days in a remote district and 3 days otherwise. The result is then the text of the condition for "remote",
// followed by "" for the default.
//
// All steps with several limits must use the same conditions (see checkStepLimits), so only the first such step is
// read.
func conditionsOf(steps []OfficeStepDef) []string {
	for _, step := range steps {
		if len(step.Within.Limits) > 1 {
			return step.conditions()
		}
	}
	return []string{""}
}

// conditions returns one string for each time limit of the step: the condition under which the limit applies, or "" if
// it is unconditional.
func (s *OfficeStepDef) conditions() []string {
	return mapSlice(s.Within.Limits, func(l LimitDef) string { return l.When })
}

// minutes returns the step's time limit in working minutes, or 0 if the step has no limit. A step may list alternative
// limits, such as a longer one for remote districts. The column parameter is an index into that list, and is ignored if
// there is only one limit.
func (s *OfficeStepDef) minutes(column int) int64 {
	limits := s.Within.Limits
	if len(limits) == 0 {
		return 0
	}
	return limits[min(column, len(limits)-1)].Limit.OfficeMinutes()
}

// maxButtonLength is the length, in characters, of the longest step title that [ForwardTitle] uses as a button label.
const maxButtonLength = 60

// ForwardTitle returns the label of the button that completes a step of a procedure. The label is normally the step's
// title. If the Vietnamese title has more than 60 characters, which is too long for a button, the label is "Finish step
// N" instead.
//
// The step parameter is the step's title, and i is its index, counted from 0.
//
//i18n:keep stored
func ForwardTitle(step i18n.Text, i int) i18n.Text {
	if len([]rune(step.VI)) > maxButtonLength {
		return i18n.Pairf("Hoàn thành bước %s", "Finish step %s", strconv.Itoa(i+1))
	}
	return step
}

// forward generates the transition that completes step i of the work that another office does for a case. The
// transition leads to the next step, if there is one. Its event is named after the step, with "_done" added if that
// name is taken.
//
// When the office completes its last step, the original case moves on by the transition r.answers[0]. So the last step
// also asks for any inputs of that transition that earlier steps have not collected.
func (r *stepRun) forward(i int) TransitionDef {
	step := r.steps[i]
	transition := TransitionDef{
		Event: step.Name, Title: ForwardTitle(cmp.Or(step.Title, step.Duty), i), Needs: step.Needs,
	}

	isOtherAnswer := slices.ContainsFunc(r.answers[1:], func(answer *TransitionDef) bool {
		return answer.Event == step.Name
	})
	if IsReservedEvent(step.Name) || isOtherAnswer {
		transition.Event += "_done"
	}

	if i+1 < len(r.steps) {
		transition.To = r.steps[i+1].Name
		return transition
	}

	onward := r.answers[0]
	transition.To = answerPrefix + onward.Event
	transition.Needs = MergeNeeds(
		transition.Needs, slices.DeleteFunc(slices.Clone(onward.allNeeds()), r.isCollectedEarlier),
	)
	return transition
}

// isCollectedEarlier reports whether a step before the last in r.steps already asks for the given input, so that the
// last step need not ask again. If the input is required, the earlier step must require it too. The result is always
// false for the input "reason", because a reason is not kept from step to step.
func (r *stepRun) isCollectedEarlier(need Need) bool {
	satisfies := func(own Need) bool { return own.Name == need.Name && (need.Optional || !own.Optional) }
	collects := func(step OfficeStepDef) bool { return slices.ContainsFunc(step.Needs, satisfies) }
	return need.Name != NeedReason && slices.ContainsFunc(r.steps[:len(r.steps)-1], collects)
}

// sendBack generates the transition that lets a reviewer in another office return a draft for correction. The
// transition leads from the office's step i to the nearest earlier step of an ordinary officer (RankOfficer).
//
// The result has at most one element. It is nil if there is no such earlier step, or if step i does not belong to a
// reviewer (a head or a signer).
//
//i18n:keep stored
func (r *stepRun) sendBack(i int) []TransitionDef {
	if rank := r.rank(i); rank != RankHead && rank != RankSigner {
		return nil
	}

	// Find an event name that is not already used by one of the office's steps, or by a transition that ends its work
	// early (r.answers[1:]).
	isTaken := func(event string) bool {
		return slices.ContainsFunc(r.answers[1:], func(answer *TransitionDef) bool { return answer.Event == event }) ||
			slices.ContainsFunc(r.steps, func(step OfficeStepDef) bool { return step.Name == event })
	}
	for earlier, step := range slices.Backward(r.steps[:i]) {
		if r.rank(earlier) == RankOfficer {
			return []TransitionDef{{
				Event:     freeName("send_back", isTaken),
				Title:     i18n.Text{VI: "Trả lại để sửa", EN: "Send back"},
				Needs:     []Need{{Name: NeedReason}},
				SendsBack: true,
				To:        step.Name,
			}}
		}
	}
	return nil
}
