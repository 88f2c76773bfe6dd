package eventlog

import (
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// judge decides the current event, and makes the case follow the log even if the event deviates; see force. kind is
// empty if the event conforms.
func (k *checker) judge() (kind DeviationKind, reason i18n.Text, err error) {
	event := k.resolveEvent()
	if event == "" {
		return k.judgeState()
	}

	// Decide refuses a command for an automatic move, so one that the log may make is forced instead of attempted.
	if k.acceptAutomatic(event) {
		return "", i18n.Text{}, k.force(event)
	}

	kind, reason, err = k.attempt(event)
	if err != nil {
		return "", i18n.Text{}, err
	}
	if kind != "" {
		return kind, reason, k.force(event)
	}

	if err := k.apply(&k.scratch); err != nil {
		return "", i18n.Text{}, err
	}
	// The procedure allows the move, but the log says that it led to another state. The case follows the log.
	if logged := k.event.State; logged != "" && k.c.State != logged {
		reason = leadsTo(k.c.State)
		return DeviationGuard, reason, k.force(event)
	}
	return "", i18n.Text{}, nil
}

// leadsTo is the reason given when the engine would have gone to another state.
func leadsTo(state string) i18n.Text {
	return i18n.T("according to the procedure, it leads to «%s»", state)
}

// notOpened is the reason given when the first event of a case is not an opening.
var notOpened = i18n.T("the case was not opened")

// resolveEvent returns the move that the current event stands for: the first candidate that
// the current state has, or else the first plausible one. It returns "" if the log names only
// a state.
func (k *checker) resolveEvent() string {
	for _, event := range k.event.Events {
		endsSuspension := event == casefile.EventResume && k.c.Suspended()
		if endsSuspension || k.move(k.c.State, event) != nil {
			return event
		}
	}

	// A case that has been opened is not opened again, unless the activity can mean nothing else.
	for _, event := range k.event.Events {
		opensAgain := event == procedure.OpenEvent && k.c.Started()
		if !opensAgain || len(k.event.Events) == 1 {
			return event
		}
	}
	return ""
}

// acceptAutomatic reports whether the log may make an automatic move itself: a timed one that has fallen due or, while
// children are open, an untimed one. For a move that waits for children, the event is the log's only evidence that they
// have ended.
func (k *checker) acceptAutomatic(event string) bool {
	if k.catchUp(event) {
		return true
	}
	move := k.move(k.c.State, event)
	isUntimedAutomatic := move != nil && move.Automatic() && !k.isTimed(event)
	return isUntimedAutomatic && k.hasOpenChildren()
}

func (k *checker) hasOpenChildren() bool {
	return slices.ContainsFunc(k.c.Children, func(c casefile.Child) bool { return c.Open() })
}

// judgeState is judge for an event that names only the resulting state. The case must be in
// that state already, or some move must lead there.
func (k *checker) judgeState() (kind DeviationKind, reason i18n.Text, err error) {
	to := k.event.State
	if k.c.State == to {
		return "", i18n.Text{}, nil
	}
	if k.c.Ended() {
		reason = i18n.Verbatim(k.c.State)
		return DeviationClosed, reason, k.force("")
	}

	// Before the case is opened it has no state, and the opening is its only move.
	moves := []*procedure.Move{k.m.Open}
	if k.c.Started() {
		moves = k.m.State(k.c.State).Moves
	}

	// One move that is accepted and gets there is enough. If there is none, the deviation of the
	// first that was attempted is reported.
	for _, move := range moves {
		canLeadThere := slices.ContainsFunc(move.Branches, func(b procedure.Branch) bool { return b.To == to })
		if !canLeadThere {
			continue
		}
		// While children are open, acceptAutomatic would also accept a move that waits for documents. A state does not
		// say that they have arrived, so it is no evidence for that move.
		awaitsDocuments := move.Automatic() && move.After.Kind == procedure.TriggerSupplied
		if !awaitsDocuments && k.acceptAutomatic(move.Event) {
			return "", i18n.Text{}, k.force(move.Event)
		}
		if move.Automatic() { // it is not attempted, because Decide refuses a command for it
			continue
		}

		moveKind, moveReason, err := k.attempt(move.Event)
		if err != nil {
			return "", i18n.Text{}, err
		}
		if moveKind == "" {
			reached := k.scratch.After().State
			if reached == to {
				return "", i18n.Text{}, k.apply(&k.scratch)
			}
			// The move has a branch to the logged state, but its guards chose another.
			moveKind = DeviationGuard
			moveReason = leadsTo(reached)
		}

		if kind == "" {
			kind = moveKind
			reason = moveReason
		}
	}

	// No move was attempted: none has a branch to that state, except automatic ones that were not accepted.
	if kind == "" {
		kind = DeviationNoSuchMove
		reason = i18n.Verbatim(to)
	}
	return kind, reason, k.force("")
}

// attempt decides event into k.scratch, and returns the deviation if there is one.
func (k *checker) attempt(event string) (kind DeviationKind, reason i18n.Text, err error) {
	// Decide would refuse this with CodeClosed, which the report counts as an event after the end of the case.
	if !k.c.Started() && event != procedure.OpenEvent {
		return DeviationNoSuchMove, notOpened, nil
	}
	// Resuming is a built-in event and no move of the procedure, so it has no guards or needs to check.
	if event == casefile.EventResume {
		return k.resume()
	}

	// The role is checked with a stand-in officer as the actor, and the separation of duties with
	// the log's own person. A command has one actor, so that takes two decisions.
	cmd := k.command(event)
	if k.event.HasRoles {
		refused, err := k.tryAsAny(k.event.Roles, cmd)
		if err != nil {
			return "", i18n.Text{}, err
		}
		// Any other refusal is left to the second decision.
		if refused != nil && refused.Code == casefile.CodeNotYours {
			return DeviationNotYours, refused.Reason, nil
		}
	}

	waive := waiveAll &^ casefile.WaiveNotBy
	refused, err := k.try(cmd, waive)
	if err != nil {
		return "", i18n.Text{}, err
	}
	if refused == nil && k.tookChildMove() {
		// The new state waits for children, but none was opened, so the engine would move on at once and the log has no
		// event for that. WaiveTimed has used that move up without making it, which would leave the case waiting and
		// make its next event deviate. So the command is decided again with automatic moves allowed.
		refused, err = k.try(cmd, waive&^casefile.WaiveTimed)
		if err != nil {
			return "", i18n.Text{}, err
		}
	}
	if refused != nil {
		kind = deviationKindOf(refused)
		reason = refused.Reason
	}

	// Decide was told to waive the needs, because a log records only some. Those are checked here. A missing one is
	// reported in preference to a guard or the loop policy, because the missing value may be what made the guard fail
	// or chose the branch that returns the case. Deviations such as not_by and at_most stand, because Decide checks
	// those rules before the needs.
	if kind == "" || kind == DeviationGuard || kind == DeviationLoopPolicy {
		if need := k.missingNeed(event, refused == nil); need != "" {
			return DeviationNeeds, i18n.Verbatim(need), nil
		}
	}
	return kind, reason, nil
}

// resume tries to end a suspension, in one of the observed roles or, if the log has none, in a
// role that may.
func (k *checker) resume() (DeviationKind, i18n.Text, error) {
	roles := k.event.Roles
	if !k.event.HasRoles {
		roles = k.resumeRoles()
	}

	refused, err := k.tryAsAny(roles, k.command(casefile.EventResume))
	if err != nil {
		return "", i18n.Text{}, err
	}
	if refused != nil {
		return deviationKindOf(refused), refused.Reason, nil
	}
	return "", i18n.Text{}, nil
}

// tryAsAny tries a command in each role until one is entitled to make it, and returns the last
// refusal. If there are no roles, it tries as an outsider.
func (k *checker) tryAsAny(roles []string, cmd *casefile.Command) (refused *casefile.Refusal, err error) {
	if len(roles) == 0 {
		roles = []string{outsider}
	}

	inRole := *cmd
	for _, role := range roles {
		inRole.Actor = role // see standInOrganisation
		refused, err = k.try(&inRole, waiveAll&^casefile.WaiveBy)
		if err != nil {
			return nil, err
		}
		if refused == nil || refused.Code != casefile.CodeNotYours {
			return refused, nil
		}
	}
	return refused, nil
}

// try decides a command into k.scratch. It returns a refusal separately from other errors.
func (k *checker) try(cmd *casefile.Command, w casefile.Waiver) (*casefile.Refusal, error) {
	err := k.decide(cmd, w, &k.scratch)
	if refused, ok := errors.AsType[*casefile.Refusal](err); ok {
		return refused, nil
	}
	return nil, err
}

// command returns the current event as a command.
func (k *checker) command(event string) *casefile.Command {
	e := &k.event
	cmd := &casefile.Command{Event: event, Inputs: e.Given, Documents: e.Documents, Lacks: e.Lacks}
	if e.Person != "" {
		cmd.Actor = personPrefix + e.Person
	}
	return cmd
}

// personPrefix keeps the log's names distinct from casefile.Applicant and casefile.Parent.
const personPrefix = "log:"

// tookChildMove reports whether k.scratch used up a move after all children, which happens
// when there are none.
func (k *checker) tookChildMove() bool {
	state := k.m.State(k.scratch.After().State)
	return slices.ContainsFunc(k.scratch.Entries, func(e casefile.Entry) bool {
		if e.Kind != casefile.NotTaken || state == nil {
			return false
		}
		mv := state.Move(e.Event)
		return mv != nil && mv.After.Kind == procedure.TriggerAllChildren
	})
}

// missingNeed returns a need that the log records but the current event lacks, or "". If the
// event was accepted, the needs of the chosen branch count too.
func (k *checker) missingNeed(event string, accepted bool) string {
	mv := k.move(k.c.State, event)
	if mv == nil {
		return ""
	}
	needs := mv.Needs
	if n := branchOf(k.scratch.Entries, event); accepted && n > 0 {
		needs = slices.Concat(needs, mv.Branches[n-1].Needs)
	}
	for _, n := range needs {
		if slices.Contains(k.needs, n.Name) && !n.Optional && !k.carries(n.Name) {
			return n.Name
		}
	}
	return ""
}

// branchOf returns the branch that the entry of event took, counted from 1, or 0.
func branchOf(entries []casefile.Entry, event string) int {
	for i := range entries {
		if entries[i].Event == event && entries[i].Kind != casefile.NotTaken {
			return entries[i].Branch
		}
	}
	return 0
}

// carries reports whether the current event has the input of that name.
func (k *checker) carries(name string) bool {
	event := &k.event
	if name == procedure.NeedLacks && len(event.Lacks) > 0 {
		return true
	}
	return slices.ContainsFunc(event.Given, func(input casefile.Input) bool { return input.Name == name }) ||
		slices.ContainsFunc(event.Documents, func(doc casefile.Document) bool { return doc.Name == name })
}
