package procedure

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/sla"
)

// OfficeStepDef is an [OfficeStep] as written in the file.
type OfficeStepDef struct {
	Name    string    // its key under steps
	Title   i18n.Text // key title
	Owner   string    // key owner; "" stands for an officer
	Duty    i18n.Text // key duty
	Within  BudgetDef // key within
	Needs   []Need    // key needs
	Decides bool      // key decides
}

// OfficeStep is a step that another office does while a case is in a state with at. It becomes a state of that state's
// request.
type OfficeStep struct {
	Name    string    // of that state, and usually of the move that ends it
	Title   i18n.Text // defaults to the duty
	Owner   string    // the role in that office, which the asking district does not bind
	Duty    i18n.Text // what the owner has to do
	Within  Budget    // its published time; without limits, it has what is left of the request's
	Needs   []Need    // what the move that ends it carries
	Decides bool      // later steps can only go on, and no longer offer the state's other moves
}

// answerPrefix begins the name of a final state in which a request has chosen a move of its case.
const answerPrefix = "did_"

// AnswerOf returns the event of the case's move that a run of steps has chosen by ending in a state. It returns "" if
// the request was recalled.
func AnswerOf(endState string) string {
	if event, isAnswer := strings.CutPrefix(endState, answerPrefix); isAnswer {
		return event
	}
	return ""
}

// IsSteps reports whether the procedure is that of a run of steps at another office.
func (m *Machine) IsSteps() bool { return m.IsRequest() && !m.IsOpinion() }

// IsSteps reports whether the child is the run of steps of a state with at.
func (c *Child) IsSteps() bool { return len(c.Answers) > 0 }

// Request returns the run of steps that a state with at opens, which is among its Opens. It is nil for any other state.
func (s *State) Request() *Child {
	return find(s.Opens, func(child Child) bool { return child.IsSteps() })
}

// IsOfficeTransition reports whether a move of the state is made by the office that its at names.
func (s *State) IsOfficeTransition(transition *Transition) bool {
	request := s.Request()
	return request != nil && slices.Contains(request.Answers, transition.Event)
}

// OfficeTitle returns the title of the role or field that an at names.
func (m *Machine) OfficeTitle(at string) i18n.Text { return officeTitle(m.Roles, m.Fields, at) }

// OfficeTitle is [Machine.OfficeTitle] for a definition.
func (d *Definition) OfficeTitle(at string) i18n.Text { return officeTitle(d.Roles, d.Data, at) }

func officeTitle(roles []Named, fields []Field, at string) i18n.Text {
	if role := findNamed(roles, at); role != nil {
		return role.Title
	}
	if field := find(fields, func(f Field) bool { return f.Name == at }); field != nil {
		return field.Title
	}
	return i18n.Verbatim(at) // in a faulty definition, whose guards still need the titles of its opinions
}

// RequestTitle returns the title of the office that the request with a name asks. Any state may declare the request,
// because an opinion is also asked for outside the state that opens it. The name stands in if the procedure has no such
// request, or names no office for it.
func (m *Machine) RequestTitle(name string) i18n.Text {
	for _, state := range m.States {
		for _, declared := range state.Opens {
			if declared.Name == name && declared.At != "" {
				return m.OfficeTitle(declared.At)
			}
		}
	}
	return i18n.Verbatim(name)
}

// isAtField reports whether an at names a field. A role of the same name takes precedence.
func (d *Definition) isAtField(at string) bool {
	return findNamed(d.Roles, at) == nil && d.field(at) != nil
}

// officeTransitions returns the moves that the office of a state with at makes, in the order of the file. They are the
// holder's moves that the state itself declares, and that leave it.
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

// buildOffice completes a state with at. For its own district, it is a wait for that office, which gets a request.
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
	if len(transitions) == 0 { // reported as C34 or C06
		return
	}

	// The office supplies what its moves need, so the request returns those values to the case, each of them once.
	var returns []Pair
	for _, transition := range transitions {
		for _, need := range transition.allNeeds() {
			// The reason is no field. It comes with the entry that ends the request.
			if need.Name != NeedReason && !fillsName(returns, need.Name) {
				returns = append(returns, Pair{To: need.Name, From: need.Name})
			}
		}
	}

	answers := mapSlice(transitions, func(transition *TransitionDef) string { return transition.Event })
	// The first is the move that the last step makes. The order of the others in the file must not matter.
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

// allNeeds returns the needs of a move and of all its branches. An office cannot know which branch the case will take.
func (m *TransitionDef) allNeeds() []Need {
	needs := m.Needs
	for _, branch := range m.Choose {
		needs = MergeNeeds(needs, branch.Needs)
	}
	return needs
}

// MergeNeeds returns the needs of both lists, each once. A need is optional unless one of the lists requires it.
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

// deriveSteps returns the procedure of the request that a state with at opens. The state must have no errors.
//
//i18n:keep stored
func (d *Definition) deriveSteps(state *StateDef) *Definition {
	run := stepRun{parent: d, steps: state.Steps, answers: state.officeTransitions()}
	// A state that lists no steps is one step for the office, which is named after the move that it ends with.
	if len(run.steps) == 0 {
		onward := run.answers[0].Event
		run.steps = []OfficeStepDef{{Name: onward, Title: d.eventTitle(onward), Duty: state.Duty}}
	}

	// nominalLimit takes the first of these that has a length, so a state without a time of its own falls back on the
	// deadlines of its case. Periods are left out, because they are nobody's due date.
	budgets := []BudgetDef{state.Within}
	for _, timer := range sortedByName(d.deadlines(), func(k TimerDef) string { return k.Name }) {
		budgets = append(budgets, timer.Within)
	}

	// The texts of the state may speak for the asking case, as "Waiting for …" does, so a step's duty is preferred.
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

// outcomeOf returns how a request ends that chooses a move of its case. A return leaves the work undone.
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

// DropRepeatedTitles leaves the title of an event at only its first move, as the language requires. It does so for the
// given events, or for all if events is nil.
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

// stepRun is a run of steps on its way through the template.
type stepRun struct {
	parent  *Definition
	steps   []OfficeStepDef  // at least one
	answers []*TransitionDef // the moves of the case that the office makes; ending the last step makes the first
}

// state returns the state of step i.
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

	// Once an earlier step has decided, this one can only pass the work on, as when a clerk seals a decision.
	isDecided := slices.ContainsFunc(r.steps[:i], func(earlier OfficeStepDef) bool { return earlier.Decides })
	if isDecided {
		return state
	}

	state.Transitions = append(state.Transitions, r.sendBack(i)...)
	// The first answer is given by finishing the last step. Any other can be given here, and ends the request at once.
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

// owner returns the role of step i. One that the parent does not declare has the title of its rank.
func (r *stepRun) owner(i int) Named {
	name := cmp.Or(r.steps[i].Owner, RankOfficer)
	if declared := findNamed(r.parent.Roles, name); declared != nil {
		return *declared
	}

	rank, _ := SplitRole(name)
	return Named{Name: name, Title: findNamed(Ranks, rank).Title}
}

// rank returns the rank of the owner of step i. A role that is no rank counts as an officer.
func (r *stepRun) rank(i int) string {
	if rank, _ := SplitRole(r.steps[i].Owner); IsRank(rank) {
		return rank
	}
	return RankOfficer
}

// share returns the time of step i as a share of the request's limit. If the steps' times depend on conditions, each
// condition has its own shares.
func (r *stepRun) share(i int) BudgetDef {
	if len(r.steps[i].Within.Limits) == 0 { // a step without a published time has what is left of the request's
		return BudgetDef{Limits: []LimitDef{{Limit: sla.Limit{IsRest: true}}}}
	}

	var shares BudgetDef
	for column, when := range conditionsOf(r.steps) {
		var sum int64
		for _, step := range r.steps {
			sum += step.minutes(column)
		}

		// A limit of one or two plain minutes rounds down to no office minute, and a share of 0 would be invalid.
		share := sla.Limit{IsRest: true}
		if minutes := r.steps[i].minutes(column); minutes > 0 {
			share = sla.Limit{Limit: calendar.Limit{N: minutes, Unit: calendar.WorkingMinute}, Of: sum}
		}
		shares.Limits = append(shares.Limits, LimitDef{When: when, Limit: share})
	}
	return shares
}

// conditionsOf returns the guards of the first step that has a list of limits, or else one empty guard. All such steps
// have the same guards; see checkStepLimits.
func conditionsOf(steps []OfficeStepDef) []string {
	for _, step := range steps {
		if len(step.Within.Limits) > 1 {
			return step.conditions()
		}
	}
	return []string{""}
}

// conditions returns the guard of each of the step's limits.
func (s *OfficeStepDef) conditions() []string {
	return mapSlice(s.Within.Limits, func(l LimitDef) string { return l.When })
}

// minutes returns the step's published office minutes under the condition with an index, or 0 if it has no time. A
// single limit applies under every condition.
func (s *OfficeStepDef) minutes(column int) int64 {
	limits := s.Within.Limits
	if len(limits) == 0 {
		return 0
	}
	return limits[min(column, len(limits)-1)].Limit.OfficeMinutes()
}

// maxButtonLength is the most characters of a step's title that also serve as the title of its move.
const maxButtonLength = 60

// ForwardTitle returns the title of the move that ends a step, given the step's own title and its index.
//
//i18n:keep stored
func ForwardTitle(step i18n.Text, i int) i18n.Text {
	if len([]rune(step.VI)) > maxButtonLength {
		return i18n.Pairf("Hoàn thành bước %s", "Finish step %s", strconv.Itoa(i+1))
	}
	return step
}

// forward returns the move that ends step i. That of the last step makes the case's onward move.
func (r *stepRun) forward(i int) TransitionDef {
	step := r.steps[i]
	transition := TransitionDef{Event: step.Name, Title: ForwardTitle(cmp.Or(step.Title, step.Duty), i), Needs: step.Needs}

	isOtherAnswer := slices.ContainsFunc(r.answers[1:], func(answer *TransitionDef) bool { return answer.Event == step.Name })
	if IsReservedEvent(step.Name) || isOtherAnswer {
		transition.Event += "_done"
	}

	if i+1 < len(r.steps) {
		transition.To = r.steps[i+1].Name
		return transition
	}

	onward := r.answers[0]
	transition.To = answerPrefix + onward.Event
	transition.Needs = MergeNeeds(transition.Needs, slices.DeleteFunc(slices.Clone(onward.allNeeds()), r.isCollectedEarlier))
	return transition
}

// isCollectedEarlier reports whether a step before the last satisfies a need of the case's onward move. A reason is
// not kept from step to step.
func (r *stepRun) isCollectedEarlier(need Need) bool {
	satisfies := func(own Need) bool { return own.Name == need.Name && (need.Optional || !own.Optional) }
	collects := func(step OfficeStepDef) bool { return slices.ContainsFunc(step.Needs, satisfies) }
	return need.Name != NeedReason && slices.ContainsFunc(r.steps[:len(r.steps)-1], collects)
}

// sendBack returns the move with which a head or a signer at step i returns the work to the nearest earlier officer's
// step, if there is one. Those two ranks review or sign what an officer has drafted, so no other has the move.
//
//i18n:keep stored
func (r *stepRun) sendBack(i int) []TransitionDef {
	if rank := r.rank(i); rank != RankHead && rank != RankSigner {
		return nil
	}

	// The request's events are named after the steps and the other answers, and this move must not clash with one.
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
