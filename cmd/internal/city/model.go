package city

import (
	"context"
	"slices"

	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/sla"
)

// model is a procedure as the simulated people understand it.
type model struct {
	*procedure.Machine
	order map[string]int // the index of each state in the file; authors write the main path first
	// isFailing marks the states from which a case cannot be granted unless it is sent back.
	isFailing map[string]bool
}

// publish publishes a procedure and builds its model, once.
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

// publishText publishes a version of a procedure, and returns its model. It also builds those of its opinions.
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

// isPlayed reports whether the city's people open cases of the procedure. Those that only a parent case opens come by
// themselves, and confidential ones would show in no report.
func (m *model) isPlayed() bool {
	return !m.Confidential && !slices.Equal(m.Open.By, []string{procedure.ByParent})
}

// frequency returns the relative arrival rate. Procedures with short limits are requested most.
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

// target returns the state that a move most likely leads to: the first of its branches with the best direction, open
// rather than final. It returns "" if the case stays.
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

// isBetterTarget reports whether state a lies in a better direction than b, or in the same one and only a is open.
func (m *model) isBetterTarget(a, b, from string) bool {
	directionA, directionB := m.direction(a, from), m.direction(b, from)
	if directionA != directionB {
		return directionA > directionB
	}
	return m.State(b).Final() && !m.State(a).Final()
}

// The directions of a move, from the worst to the best.
const (
	toFailure = iota // to a final state other than done, or on to the road of a refusal
	backward         // to the same state or an earlier one
	onward           // to a later state: towards the result or, once a refusal is proposed, towards its hand-over
)

// direction returns the direction of a move between two states: toFailure, backward or onward.
func (m *model) direction(to, from string) int {
	if m.isFailing[to] {
		// Once a case is on the road of a refusal, only another ending is a new failure.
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

// anyTransition reports whether any move of any state matches.
func (m *model) anyTransition(matches func(*procedure.State, *procedure.Transition) bool) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		return slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool { return matches(s, trans) })
	})
}

// site is a procedure in a district.
type site struct {
	*district
	*model
}

// unitsOf returns the units that are bound to a role.
func (at site) unitsOf(role string) []string { return at.timeline.Latest().BoundUnits(at.Name, role) }

// sameUnits reports whether two roles are bound to the same units.
func (at site) sameUnits(a, b string) bool { return slices.Equal(at.unitsOf(a), at.unitsOf(b)) }

// mainTransition returns the ordinary move out of a state: the one that leads to the nearest later state in the file. It
// returns nil if there is none.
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

// leadsToWait reports whether a move leads from a working state to waiting states only.
func (at site) leadsToWait(s *procedure.State, trans *procedure.Transition) bool {
	leadsToWork := func(b procedure.Branch) bool { return b.To != "" && at.State(b.To).WaitsFor == "" }
	return s.WaitsFor == "" && at.target(trans, s.Name) != "" && !slices.ContainsFunc(trans.Branches, leadsToWork)
}

// hasSupplement reports whether the applicant has supplied all papers that the state waits for. The step's limit is
// then paused, and an officer has to check the papers.
func (at site) hasSupplement(v *observation) bool {
	return v.Outcome == "" && v.WaitsFor == "" && !v.Suspended && at.State(v.State).WaitsFor == procedure.WaitsForApplicant
}

// isReview reports whether a state exists for one person to check the work of another.
func isReview(s *procedure.State) bool {
	return slices.ContainsFunc(s.Transitions, func(trans *procedure.Transition) bool { return len(trans.NotBy) > 0 })
}

// needsReason reports whether a move requires a reason, which marks it as unusual.
func needsReason(trans *procedure.Transition) bool {
	return slices.Contains(trans.Needs, procedure.Need{Name: procedure.NeedReason})
}

// needsNothing reports whether all inputs of a move are optional.
func needsNothing(trans *procedure.Transition) bool {
	return !slices.ContainsFunc(trans.Needs, func(n procedure.Need) bool { return !n.Optional })
}

// sendsBack reports whether a move may return the case for rework.
func sendsBack(trans *procedure.Transition) bool {
	return slices.ContainsFunc(trans.Branches, func(b procedure.Branch) bool { return b.SendsBack })
}

// isReissue reports whether a move withdraws a wrong result.
func isReissue(trans *procedure.Transition) bool { return trans.Event == procedure.ReissueEvent }

// transitionFilter selects moves of a state by their effect. Scripts never name a move, so they work with any procedure.
type transitionFilter func(at site, state *procedure.State, trans *procedure.Transition) bool

// advances matches the main move.
func advances(at site, s *procedure.State, trans *procedure.Transition) bool {
	return trans == at.mainTransition(s)
}

// returnsCase matches a return for rework by the holder. A return that the holder only records for an outside body is
// none, and neither is that of a finished result.
func returnsCase(_ site, s *procedure.State, trans *procedure.Transition) bool {
	if s.WaitsFor == procedure.WaitsForAgency || isReissue(trans) {
		return false
	}
	return sendsBack(trans) && (slices.Contains(trans.By, procedure.ByAssignee) || slices.Contains(trans.By, s.Owner))
}

// requestsSupplement matches a request to the applicant for papers.
func requestsSupplement(_ site, _ *procedure.State, trans *procedure.Transition) bool {
	return slices.Contains(trans.Issues, procedure.SupplementRequest)
}

// answersRequest matches a move of the applicant that leads to an open state.
func answersRequest(at site, s *procedure.State, trans *procedure.Transition) bool {
	to := at.target(trans, s.Name)
	return to != "" && at.State(to).Outcome == "" && slices.Contains(trans.By, procedure.ByApplicant)
}

// attachesDocument matches a move by which the applicant supplies papers without moving the case.
func attachesDocument(at site, s *procedure.State, trans *procedure.Transition) bool {
	isByApplicant := slices.Contains(trans.By, procedure.ByApplicant)
	return isByApplicant && s.WaitsFor == procedure.WaitsForApplicant && at.target(trans, s.Name) == ""
}

// apologises matches an apology that leaves the case in its state.
func apologises(at site, s *procedure.State, trans *procedure.Transition) bool {
	return slices.Contains(trans.Issues, procedure.Apology) && at.target(trans, s.Name) == ""
}

// addsDocument matches a move that adds a paper and leaves the case in its state.
func addsDocument(at site, s *procedure.State, trans *procedure.Transition) bool {
	return at.target(trans, s.Name) == "" &&
		slices.ContainsFunc(trans.Needs, func(n procedure.Need) bool { return !n.Optional && at.Document(n.Name) != nil })
}

// withdraws matches a withdrawal that either the applicant or an officer may enter.
func withdraws(at site, s *procedure.State, trans *procedure.Transition) bool {
	to := at.target(trans, s.Name)
	isByApplicantOrOfficer := slices.Contains(trans.By, procedure.ByApplicant) && len(trans.By) > 1
	return to != "" && at.State(to).Outcome == procedure.Withdrawn && isByApplicantOrOfficer
}

// voids matches the cancellation, without a notice, of a case that was entered by mistake.
func voids(at site, s *procedure.State, trans *procedure.Transition) bool {
	to := at.target(trans, s.Name)
	return to != "" && at.State(to).Outcome == procedure.Cancelled && len(trans.Issues) == 0
}

// consults matches a move that opens a child case where the case could also go on without one.
func consults(at site, s *procedure.State, trans *procedure.Transition) bool {
	to := at.target(trans, s.Name)
	return to != "" && len(at.State(to).Opens) > 0 && at.leadsToWait(s, trans) && at.mainTransition(s) != nil
}
