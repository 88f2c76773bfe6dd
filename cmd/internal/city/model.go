package city

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/domain/source"
)

// model is a compiled procedure, with the extra information that simulated people need to choose sensible transitions.
type model struct {
	*procedure.Machine
	order map[string]int // each state's position in the file; authors write the main path first
	// isFailing marks the states from which the application can no longer be granted, unless the case is sent back.
	isFailing map[string]bool
}

// publish publishes the named procedure in the engine, and stores its model in c.models. It does nothing if c.models
// already has the procedure.
func (c *City) publish(ctx context.Context, name string) error {
	if c.models[name] != nil {
		return nil
	}
	text, err := c.Procedures(name)
	if err != nil {
		return err
	}
	c.models[name], err = c.publishText(ctx, name, text)
	return err
}

// publishText publishes a procedure's YAML file in the engine, and returns the procedure's model. If the procedure
// consults other offices, each consultation has a generated procedure of its own. publishText adds the models of those
// procedures to c.models.
func (c *City) publishText(ctx context.Context, name string, text []byte) (*model, error) {
	file := source.File{Name: name + ".yaml", Text: text, Beside: c.Procedures}
	if _, err := admin.For(c.Engine.Operator()).Publish(ctx, file); err != nil {
		return nil, err
	}

	machine, def, diags := source.Procedure(file.Name, text, c.Procedures)
	if machine == nil {
		return nil, diags.Err()
	}
	for _, opinion := range machine.Requests {
		_, child := procedure.SplitRequest(opinion.Name)
		c.models[opinion.Name] = newModel(opinion, def.Request(child))
	}
	return newModel(machine, def), nil
}

func newModel(m *procedure.Machine, def *procedure.Definition) *model {
	b := &model{m, map[string]int{}, map[string]bool{}}
	for i, s := range def.States {
		b.order[s.Name] = i
		b.isFailing[s.Name] = !m.LeadsToResult(s.Name)
	}
	return b
}

// isPlayed reports whether simulated people apply for the procedure. It is false if only a parent case can open the
// procedure. It is also false for a confidential procedure, whose cases would appear in no report.
func (m *model) isPlayed() bool {
	return !m.Confidential && !slices.Equal(m.Open.By, []string{procedure.ByParent})
}

// frequency returns how often people apply for the procedure, as a weight from 1 to 6. Procedures with short time
// limits are requested most often.
func (m *model) frequency() int {
	often := 1
	for _, k := range m.Timers {
		for _, l := range k.Within.Limits {
			often = max(often, limitFrequency(l.Limit))
		}
	}
	return often
}

func limitFrequency(l sla.Limit) int {
	switch {
	case l.Until != "":
		return 4
	case l.Unit == calendar.SameDay:
		return 6
	case l.Unit == calendar.WorkingDay && l.N <= 5:
		return 4
	case l.Unit == calendar.WorkingDay && l.N <= 15:
		return 3
	}
	return 1
}

// target guesses the state to which a transition leads from the given state. It does not evaluate the conditions of the
// transition's branches. Instead it picks the branch that makes the most progress (see isBetterTarget), and the earlier
// branch in a tie. It returns "" if the transition stays in the state.
func (m *model) target(trans *procedure.Transition, from string) string {
	best := ""
	for i := range trans.Branches {
		to := trans.Branches[i].To
		if to == "" {
			continue
		}
		if best == "" || m.isBetterTarget(to, best, from) {
			best = to
		}
	}
	return best
}

// isBetterTarget reports whether a case makes more progress by going from state current to state a than to state b.
// Going forwards is better than going back, and going back is better than failing. If the directions are equal, a state
// that is not final is better than a final state.
func (m *model) isBetterTarget(a, b, current string) bool {
	directionA, directionB := m.direction(a, current), m.direction(b, current)
	if directionA != directionB {
		return directionA > directionB
	}
	return m.State(b).Final() && !m.State(a).Final()
}

// The directions that a transition can take, from the worst to the best.
const (
	toFailure = iota // towards a refusal, or to another ending without the result
	backward         // to the same state or an earlier state
	onward           // to a later state: towards the result or, once a refusal is proposed, towards its delivery
)

// direction classifies a transition between two states. The result is the first of these constants that applies:
//
//   - toFailure: the transition turns the case towards an unsuccessful ending, such as a refusal.
//   - onward: the new state comes later in the procedure's file.
//   - backward: any other transition.
func (m *model) direction(to, from string) int {
	if m.isFailing[to] {
		// A case that is already heading for a refusal makes normal progress by continuing towards it. Only another
		// ending, such as a withdrawal, then counts as toFailure.
		state := m.State(to)
		endsOtherwise := state.Final() && state.Outcome != procedure.Refused
		if !m.isFailing[from] || endsOtherwise {
			return toFailure
		}
	}

	if m.order[to] <= m.order[from] {
		return backward
	}
	return onward
}

// anyTransition reports whether the function returns true for any transition of any state.
func (m *model) anyTransition(matches func(*procedure.State, *procedure.Transition) bool) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		return slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool { return matches(s, trans) })
	})
}

// site is one procedure in one district. Every simulated case is opened at a site.
type site struct {
	*district
	*model
}

// unitsOf returns the IDs of the district's units that perform the given role in the procedure.
func (at site) unitsOf(role string) []string { return at.timeline.Latest().BoundUnits(at.Name, role) }

// sameUnits reports whether the same units of the district perform both roles.
func (at site) sameUnits(a, b string) bool { return slices.Equal(at.unitsOf(a), at.unitsOf(b)) }

// mainTransition returns the transition by which a case normally leaves a state, or nil if there is none. It chooses
// the manual transition that leads to the nearest later state in the procedure's file. It ignores unusual transitions:
// those that require a reason, send the case back, start a wait or lead to failure.
func (at site) mainTransition(s *procedure.State) (main *procedure.Transition) {
	for _, trans := range s.Transitions {
		to := at.target(trans, s.Name)
		leadsOn := !trans.Automatic() && to != "" && at.direction(to, s.Name) == onward
		if !leadsOn {
			continue
		}
		if isUnusual := needsReason(trans) || at.leadsToWait(s, trans) || sendsBack(trans); isUnusual {
			continue
		}

		if main == nil || at.order[to] < at.order[at.target(main, s.Name)] {
			main = trans
		}
	}
	return main
}

// leadsToWait reports whether a transition makes the office stop work and wait, for example for the applicant or a
// child case. It is true if the state s is not itself a waiting state, and the transition leads only to waiting states.
func (at site) leadsToWait(s *procedure.State, trans *procedure.Transition) bool {
	leadsToWork := func(b procedure.Branch) bool { return b.To != "" && at.State(b.To).WaitsFor == "" }
	return s.WaitsFor == "" && at.target(trans, s.Name) != "" && !slices.ContainsFunc(trans.Branches, leadsToWork)
}

// hasSupplement reports whether the applicant has supplied all the requested documents, but the case is still in the
// state that waited for them. The step's timer is then paused, and an officer has to check the documents.
func (at site) hasSupplement(v *observation) bool {
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && at.State(v.State).WaitsFor == procedure.WaitsForApplicant
}

// isReview reports whether a state is a review, in which one person checks another's work. It looks for a transition
// with a NotBy rule, which forbids an officer to approve their own work.
func isReview(s *procedure.State) bool {
	return slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool { return len(trans.NotBy) > 0 })
}

// needsReason reports whether a transition requires the actor to give a reason. The simulation treats such a transition
// as unusual.
func needsReason(trans *procedure.Transition) bool {
	return slices.Contains(trans.Needs, procedure.Need{Name: procedure.NeedReason})
}

// needsNothing reports whether a transition has no required inputs.
func needsNothing(trans *procedure.Transition) bool {
	return !slices.ContainsFunc(trans.Needs, func(n procedure.Need) bool { return !n.Optional })
}

// sendsBack reports whether any branch of a transition returns the case for rework.
func sendsBack(trans *procedure.Transition) bool {
	return slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.SendsBack })
}

// isReissue reports whether a transition withdraws an incorrect result so that it can be issued again.
func isReissue(trans *procedure.Transition) bool { return trans.Event == procedure.ReissueEvent }

// transitionFilter reports whether a transition out of a state has a certain effect, such as sending the case back.
// Scripts select transitions with filters rather than by name, so that they work with any procedure.
type transitionFilter func(at site, state *procedure.State, trans *procedure.Transition) bool

// advances reports whether a transition is the normal way out of the state; see mainTransition.
func advances(at site, s *procedure.State, trans *procedure.Transition) bool {
	return trans == at.mainTransition(s)
}

// returnsCase reports whether a transition lets the assignee send the case back for rework. It is false while the case
// waits for an outside agency, because the assignee then only records the agency's decision. It is also false for a
// transition that recalls an incorrect result to issue it again.
func returnsCase(_ site, s *procedure.State, trans *procedure.Transition) bool {
	if s.WaitsFor == procedure.WaitsForAgency || isReissue(trans) {
		return false
	}
	return sendsBack(trans) && (slices.Contains(trans.By, procedure.ByAssignee) || slices.Contains(trans.By, s.Owner))
}

// requestsSupplement reports whether a transition asks the applicant for missing documents.
func requestsSupplement(_ site, _ *procedure.State, trans *procedure.Transition) bool {
	return slices.Contains(trans.Issues, procedure.SupplementRequest)
}

// answersRequest reports whether a transition could be the applicant's reply to a request for documents. The applicant
// must be allowed to make the transition, and it must lead to a state that is not final.
func answersRequest(at site, s *procedure.State, trans *procedure.Transition) bool {
	to := at.target(trans, s.Name)
	return to != "" && at.State(to).Outcome == "" && slices.Contains(trans.By, procedure.ByApplicant)
}

// attachesDocument reports whether a transition lets the applicant supply requested documents while the case stays in
// its waiting state.
func attachesDocument(at site, s *procedure.State, trans *procedure.Transition) bool {
	isByApplicant := slices.Contains(trans.By, procedure.ByApplicant)
	return isByApplicant && s.WaitsFor == procedure.WaitsForApplicant && at.target(trans, s.Name) == ""
}

// apologises reports whether a transition sends the applicant an apology for a delay, and leaves the case in its state.
func apologises(at site, s *procedure.State, trans *procedure.Transition) bool {
	return slices.Contains(trans.Issues, procedure.Apology) && at.target(trans, s.Name) == ""
}

// addsDocument reports whether a transition requires a document and does not change the case's state.
func addsDocument(at site, s *procedure.State, trans *procedure.Transition) bool {
	return at.target(trans, s.Name) == "" &&
		slices.ContainsFunc(trans.Needs, func(n procedure.Need) bool {
			return !n.Optional && at.Document(n.Name) != nil
		})
}

// withdraws reports whether a transition withdraws the application, and may be made by an officer as well as by the
// applicant.
func withdraws(at site, s *procedure.State, trans *procedure.Transition) bool {
	to := at.target(trans, s.Name)
	isByApplicantOrOfficer := slices.Contains(trans.By, procedure.ByApplicant) && len(trans.By) > 1
	return to != "" && at.State(to).Outcome == procedure.Withdrawn && isByApplicantOrOfficer
}

// voids reports whether a transition cancels the case without issuing any notice, as is done for a case that was
// entered by mistake.
func voids(at site, s *procedure.State, trans *procedure.Transition) bool {
	to := at.target(trans, s.Name)
	return to != "" && at.State(to).Outcome == procedure.Cancelled && len(trans.Issues) == 0
}

// consults reports whether a transition is an optional consultation of another office. A consultation opens a child
// case and waits. It is optional if state s also has a normal way forward.
func consults(at site, s *procedure.State, trans *procedure.Transition) bool {
	to := at.target(trans, s.Name)
	return to != "" && len(at.State(to).Opens) > 0 && at.leadsToWait(s, trans) && at.mainTransition(s) != nil
}
