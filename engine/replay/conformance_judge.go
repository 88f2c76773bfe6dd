package replay

import (
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// judge decides the present event and leaves the case where the log says it
// stands. The kind is empty when the event fits; why says in the engine's
// words what is wrong. A missed timed move that the event itself records is
// taken off the list.
func (k *Checker) judge() (kind DeviationKind, why i18n.Text, err error) {
	event := k.resolveEvent()
	if event == "" {
		return k.judgeState()
	}
	if k.catchUp(event) {
		return "", why, k.force(event)
	}
	if mv := k.move(k.c.State, event); mv != nil && mv.Automatic() && !k.isTimed(event) && k.hasOpenChildren() {
		// Nothing but this event can tell that the children have ended.
		return "", why, k.force(event)
	}
	if kind, why, err = k.attempt(event); err != nil {
		return "", why, err
	}
	if kind != "" {
		return kind, why, k.force(event)
	}
	if err := k.apply(&k.scratch); err != nil {
		return "", why, err
	}
	if s := k.event.State; s != "" && k.c.State != s {
		return Guard, leadsTo(k.c.State), k.force(event)
	}
	return "", why, nil
}

// verbatim is a name of the procedure, which is no word of either language.
func verbatim(name string) i18n.Text { return i18n.Text{VI: name, EN: name} }

// leadsTo says that the engine would have gone to another state.
func leadsTo(state string) i18n.Text {
	return i18n.Text{VI: "theo thủ tục thì đến «" + state + "»", EN: "by the procedure it leads to «" + state + "»"}
}

// notOpened says that the first event of a case is no opening.
var notOpened = i18n.Text{VI: "hồ sơ chưa được mở", EN: "the case was not opened"}

// resolveEvent is the move that the observed event stands for: of several the first that
// the present state has; if it has none, the first that could be meant. It is
// empty when the log only names a state.
func (k *Checker) resolveEvent() string {
	for _, e := range k.event.Events {
		if k.move(k.c.State, e) != nil || e == casefile.EventResume && k.c.Suspended() {
			return e
		}
	}
	for _, e := range k.event.Events {
		if e != procedure.OpenEvent || !k.c.Started() || len(k.event.Events) == 1 {
			return e
		}
	}
	return ""
}

// hasOpenChildren reports whether children of the case are open.
func (k *Checker) hasOpenChildren() bool {
	return slices.ContainsFunc(k.c.Children, func(c casefile.Child) bool { return c.Open() })
}

// judgeState decides an event of which the log only says where the case
// stands afterwards: some move must lead there, or it stands there already.
func (k *Checker) judgeState() (kind DeviationKind, why i18n.Text, err error) {
	to := k.event.State
	if k.c.State == to {
		return "", why, nil
	}
	if k.c.Ended() {
		return Closed, verbatim(k.c.State), k.force("")
	}
	moves := []*procedure.Move{k.m.Open}
	if k.c.Started() {
		moves = k.m.State(k.c.State).Moves
	}
	for _, mv := range moves {
		if !slices.ContainsFunc(mv.Branches, func(b procedure.Branch) bool { return b.To == to }) {
			continue
		}
		if k.catchUp(mv.Event) {
			return "", why, k.force(mv.Event)
		}
		if mv.Automatic() {
			continue
		}
		found, reason, err := k.attempt(mv.Event)
		if err != nil {
			return "", why, err
		}
		if found == "" && k.scratch.After().State == to {
			return "", why, k.apply(&k.scratch)
		}
		if found == "" {
			found, reason = Guard, leadsTo(k.scratch.After().State)
		}
		if kind == "" {
			kind, why = found, reason
		}
	}
	if kind == "" {
		kind, why = NoSuchMove, verbatim(to)
	}
	return kind, why, k.force("")
}

// attempt puts the event to the case and leaves the decision in scratch.
func (k *Checker) attempt(event string) (kind DeviationKind, why i18n.Text, err error) {
	if !k.c.Started() && event != procedure.OpenEvent {
		return NoSuchMove, notOpened, nil
	}
	if event == casefile.EventResume {
		return k.resume()
	}
	cmd := k.command(event)
	if k.event.HasRoles {
		refused, err := k.tryAsAny(k.event.Roles, cmd)
		if err != nil {
			return "", why, err
		}
		if refused != nil && refused.Code == casefile.CodeNotYours {
			return NotYours, refused.Reason, nil
		}
	}
	waive := waiveAll &^ casefile.WaiveNotBy
	refused, err := k.try(cmd, waive)
	if err == nil && refused == nil && k.tookChildMove() {
		// No child was ordered, so the engine goes on by itself at once.
		refused, err = k.try(cmd, waive&^casefile.WaiveTimed)
	}
	if err != nil {
		return "", why, err
	}
	if refused != nil {
		kind, why = kindOf(refused), refused.Reason
	}
	if kind == "" || kind == Guard || kind == LoopPolicy {
		if lacking := k.missingNeed(event, refused == nil); lacking != "" {
			return Needs, verbatim(lacking), nil
		}
	}
	return kind, why, nil
}

// resume ends a suspension, by one of the observed roles or, when the log
// does not name any, by one that may.
func (k *Checker) resume() (DeviationKind, i18n.Text, error) {
	roles := k.event.Roles
	if !k.event.HasRoles {
		roles = k.resumeRoles()
	}
	refused, err := k.tryAsAny(roles, k.command(casefile.EventResume))
	if err != nil || refused == nil {
		return "", i18n.Text{}, err
	}
	return kindOf(refused), refused.Reason, nil
}

// tryAsAny puts a command as an officer in each of the roles, until one of them
// may. The refusal is the last one's; without roles an outsider's.
func (k *Checker) tryAsAny(roles []string, cmd *casefile.Command) (refused *casefile.Refusal, err error) {
	asked := *cmd
	if len(roles) == 0 {
		roles = []string{outsider}
	}
	for _, asked.Actor = range roles {
		refused, err = k.try(&asked, waiveAll&^casefile.WaiveBy)
		if err != nil || refused == nil || refused.Code != casefile.CodeNotYours {
			return refused, err
		}
	}
	return refused, nil
}

// try decides a command into scratch. An error that is no refusal is a fault.
func (k *Checker) try(cmd *casefile.Command, w casefile.Waiver) (*casefile.Refusal, error) {
	err := k.decide(cmd, w, &k.scratch)
	if refused, ok := errors.AsType[*casefile.Refusal](err); ok {
		return refused, nil
	}
	return nil, err
}

// command is the event as somebody puts it to the engine.
func (k *Checker) command(event string) *casefile.Command {
	s := &k.event
	cmd := &casefile.Command{Event: event, Inputs: s.Given, Documents: s.Documents, Lacks: s.Lacks}
	if s.Person != "" {
		cmd.Actor = personPrefix + s.Person
	}
	return cmd
}

// personPrefix keeps names of a log apart from casefile.Applicant and Parent.
const personPrefix = "log:"

// tookChildMove reports whether scratch used up a move that only waited for
// children, of which there are none.
func (k *Checker) tookChildMove() bool {
	state := k.m.State(k.scratch.After().State)
	return slices.ContainsFunc(k.scratch.Entries, func(e casefile.Entry) bool {
		if e.Kind != casefile.NotTaken || state == nil {
			return false
		}
		mv := state.Move(e.Event)
		return mv != nil && mv.After.Kind == procedure.TriggerAllChildren
	})
}

// missingNeed names a need that the log can show and does not: of the move, and
// of the branch that was taken.
func (k *Checker) missingNeed(event string, decided bool) string {
	mv := k.move(k.c.State, event)
	if mv == nil {
		return ""
	}
	needs := mv.Needs
	if n := branchOf(k.scratch.Entries, event); decided && n > 0 {
		needs = slices.Concat(needs, mv.Branches[n-1].Needs)
	}
	for _, n := range needs {
		if slices.Contains(k.needs, n.Name) && !n.Optional && !k.carries(n.Name) {
			return n.Name
		}
	}
	return ""
}

// branchOf is the branch that the entry of the event took, from 1.
func branchOf(entries []casefile.Entry, event string) int {
	for i := range entries {
		if entries[i].Event == event && entries[i].Kind != casefile.NotTaken {
			return entries[i].Branch
		}
	}
	return 0
}

func (k *Checker) carries(name string) bool {
	s := &k.event
	return name == procedure.NeedLacks && len(s.Lacks) > 0 ||
		slices.ContainsFunc(s.Given, func(g casefile.Input) bool { return g.Name == name }) ||
		slices.ContainsFunc(s.Documents, func(d casefile.Document) bool { return d.Name == name })
}
