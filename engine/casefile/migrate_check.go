package casefile

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// obstacle returns the code and the text of why the case must stay on its version, whatever its timers, or "".
func (d *decider) obstacle(to *procedure.Machine) (code string, why i18n.Text) {
	c := d.c
	switch {
	case to.Confidential != d.m.Confidential || to.Confidential && !slices.Equal(to.Open.By, d.m.Open.By):
		return "other_readers", textOtherReaders
	case c.Suspended():
		return "suspended", textIsSuspended
	case slices.ContainsFunc(c.Children, func(ch Child) bool { return ch.Open() && !ch.IsDropped }):
		return "open_child", textOpenChild
	case c.Pending != nil:
		return "pending", textAwaitsHead
	case c.Supplied:
		return "moves_at_once", textWaitIsOver
	}
	for _, check := range []struct {
		code string
		find func(*procedure.Machine) i18n.Text
	}{
		{"objection", d.objectionObstacle},
		{"current_step", d.stepObstacle}, {"earlier_step", d.pastObstacle}, {"later_step", d.futureObstacle},
		{"clock", d.clockObstacle}, {"data", d.dataObstacle}, {"move", d.moveObstacle},
	} {
		if why := check.find(to); !why.IsZero() {
			return check.code, why
		}
	}
	return "", why
}

// refuseMigration refuses to migrate the case because of an obstacle.
func (d *decider) refuseMigration(obstacle string, why i18n.Text) error {
	return withArg(d.refuse(CodeNotMigrated, why), "obstacle", obstacle)
}

// stepObstacle requires the case's state to be the same step in both versions. That step cannot be waived,
// so a case in a removed step must complete it.
func (d *decider) stepObstacle(to *procedure.Machine) i18n.Text {
	was, is := d.m.State(d.c.State), to.State(d.c.State)
	switch {
	case is == nil || is.Final():
		return i18n.T("the new version has no step «%s»; map the step if it was renamed, or else the case must complete it first", was.Title)
	case is.Owner != was.Owner || is.WaitsFor != was.WaitsFor || is.Task != was.Task || opensMore(is, was):
		return i18n.T("in the new version, «%s» has another holder or waits for something else", was.Title)
	}
	return i18n.Text{}
}

// opensMore reports whether a state opens a child case that its earlier form did not.
func opensMore(is, was *procedure.State) bool {
	return slices.ContainsFunc(is.Opens, func(c procedure.Child) bool {
		return !slices.ContainsFunc(was.Opens, func(o procedure.Child) bool { return o.Name == c.Name })
	})
}

// pastObstacle requires that the new version can reach the case's state through steps that the case
// has been in, with the same owners and children, and by moves that it has made. So the case skips no
// step that the new version puts before it. A move may have a new name, unless it bars its maker from
// another.
func (d *decider) pastObstacle(to *procedure.Machine) i18n.Text {
	wasMade := func(s *procedure.State, mv *procedure.Move) bool {
		was := d.m.State(s.Name)
		if countOf(d.c.StateCounts, s.Name) == 0 || was == nil || was.Owner != s.Owner || opensMore(s, was) {
			return false
		}
		return countOf(d.c.EventCounts, mv.Event) > 0 || was.Move(mv.Event) == nil && !to.Separates(mv.Event)
	}
	if to.LeadsTo(d.c.State, wasMade) {
		return i18n.Text{}
	}
	return i18n.T("before «%s», the new version requires a step that the case has not been through", d.m.State(d.c.State).Title)
}

// futureObstacle requires that the migration waives every step that the case would lose.
func (d *decider) futureObstacle(to *procedure.Machine) i18n.Text {
	for _, was := range d.lostSteps(to) {
		if was.Name == d.c.State || d.stateMap().waived(was.Name) == "" {
			return i18n.T("the case must still pass «%s», which the new version removes, bypasses or gives to somebody else", was.Title)
		}
	}
	return i18n.Text{}
}

// lostSteps returns the steps ahead of the case that the new version lacks or gives to another owner, and those round
// which it opens a way although the case could not avoid them.
func (d *decider) lostSteps(to *procedure.Machine) (lost []*procedure.State) {
	for _, was := range d.m.Ahead(d.c.State, func(*procedure.State, *procedure.Move) bool { return true }) {
		is := to.State(was.Name)
		if !was.Final() && (is == nil || is.Owner != was.Owner || canAvoid(to, d.c.State, is) && !canAvoid(d.m, d.c.State, was)) {
			lost = append(lost, was)
		}
	}
	return lost
}

// canAvoid reports whether a case can get from a state to the outcome done without the owner of a step
// making a move there.
func canAvoid(m *procedure.Machine, from string, step *procedure.State) bool {
	isOthers := func(by string) bool { return by != procedure.ByHolder && by != step.Owner }
	ahead := m.Ahead(from, func(s *procedure.State, mv *procedure.Move) bool {
		return s != step || len(mv.By) == 0 || slices.ContainsFunc(mv.By, isOthers)
	})
	return slices.ContainsFunc(ahead, func(s *procedure.State) bool { return s.Outcome == procedure.Done })
}

// moveObstacle requires the moves that are ahead of the case to keep their conditions, and to bar
// whom they barred. A move may gain a condition, and may bar more people.
func (d *decider) moveObstacle(to *procedure.Machine) i18n.Text {
	for _, was := range d.m.Ahead(d.c.State, func(*procedure.State, *procedure.Move) bool { return true }) {
		for _, mv := range slices.Concat(movesOf(to, was.Name), d.relocatedMoves(to, was)) {
			former := d.formerMoves(to, was, mv)
			isKept := func(old *procedure.Move) bool {
				return d.keepsConditions(old, mv) && !slices.ContainsFunc(old.NotBy, func(event string) bool { return !d.stillBars(to, mv, event) })
			}
			if len(former) > 0 && !slices.ContainsFunc(former, isKept) {
				return i18n.T("«%s» is still ahead of the case, and the new version changes its condition or no longer requires another person", former[0].Title)
			}
		}
	}
	return i18n.Text{}
}

// relocatedMoves returns the moves with a not_by that the new version takes from a waived step, and has in another one.
func (d *decider) relocatedMoves(to *procedure.Machine, was *procedure.State) (moves []*procedure.Move) {
	if d.stateMap().waived(was.Name) == "" {
		return nil
	}
	for _, s := range to.States {
		for _, mv := range s.Moves {
			isNew := !slices.ContainsFunc(movesOf(d.m, s.Name), func(o *procedure.Move) bool { return o.Event == mv.Event })
			old := was.Move(mv.Event)
			if i := slices.IndexFunc(was.Moves, func(o *procedure.Move) bool { return o.Branches[0].To == mv.Branches[0].To }); old == nil && i >= 0 && d.m.State(s.Name) == nil {
				old = was.Moves[i] // both the step and the move have new names
			}
			if old != nil && len(old.NotBy) > 0 && isNew {
				moves = append(moves, mv)
			}
		}
	}
	return moves
}

// movesOf returns the moves of a state, or nil if the version lacks it.
func movesOf(m *procedure.Machine, state string) []*procedure.Move {
	if s := m.State(state); s != nil {
		return s.Moves
	}
	return nil
}

// formerMoves returns the moves of a state that a move of the new version stands for: the one with its
// name, or else those that lead to the same state, or else those that led to a waived step and are gone.
func (d *decider) formerMoves(to *procedure.Machine, was *procedure.State, mv *procedure.Move) []*procedure.Move {
	if old := was.Move(mv.Event); old != nil {
		return []*procedure.Move{old}
	}
	sharesTarget := func(b procedure.Branch) bool {
		return b.To != "" && slices.ContainsFunc(mv.Branches, func(o procedure.Branch) bool { return o.To == b.To })
	}
	former := slices.DeleteFunc(slices.Clone(was.Moves), func(old *procedure.Move) bool { return !slices.ContainsFunc(old.Branches, sharesTarget) })
	for _, old := range was.Moves {
		if is := to.State(was.Name); is != nil && is.Move(old.Event) == nil && len(former) == 0 && slices.ContainsFunc(old.Branches, d.leadsToWaived) {
			former = append(former, old)
		}
	}
	return former
}

func (d *decider) leadsToWaived(b procedure.Branch) bool { return d.stateMap().waived(b.To) != "" }

// keepsConditions reports whether a move has the condition of its earlier form, and chooses its branches
// alike. A branch may lead to a step that is new, or past one that is waived.
func (d *decider) keepsConditions(old, mv *procedure.Move) bool {
	isSame := func(a, b *procedure.Guard) bool { return a == b || a != nil && b != nil && a.Source == b.Source }
	return (old.When == nil || isSame(old.When, mv.When)) && slices.EqualFunc(old.Branches, mv.Branches, func(was, is procedure.Branch) bool {
		return isSame(was.When, is.When) && (len(old.Branches) == 1 || was.To == is.To || is.To != "" && d.m.State(is.To) == nil || d.leadsToWaived(was))
	})
}

// stillBars reports whether a move of the new version bars whoever makes an event of the old one. An
// event that is still to come may have a new name.
func (d *decider) stillBars(to *procedure.Machine, mv *procedure.Move, event string) bool {
	if slices.Contains(mv.NotBy, event) {
		return true
	}
	for _, s := range d.m.States {
		for _, next := range movesOf(to, s.Name) {
			if slices.Contains(d.formerMoves(to, s, next), s.Move(event)) && !slices.Contains(mv.NotBy, next.Event) {
				return false
			}
		}
	}
	return event != d.m.Open.Event && countOf(d.c.EventCounts, event) == 0
}

// clockObstacle requires every clock to run as before, and to have a limit still.
func (d *decider) clockObstacle(to *procedure.Machine) i18n.Text {
	for _, was := range d.m.Clocks {
		if is := to.Clock(was.Name); is == nil || !d.runsAlike(was, is, to) || len(is.Within.Limits) == 0 && len(was.Within.Limits) > 0 {
			return i18n.T("in the new version, «%s» is removed, or starts, pauses or stops at other steps", was.Title)
		}
	}
	return i18n.Text{}
}

// runsAlike reports whether a clock pauses and stops alike in the steps that both versions have, and
// whether both would have started it for this case. A run that has begun keeps its start.
func (d *decider) runsAlike(was, is *procedure.Clock, to *procedure.Machine) bool {
	areSame := func(a, b []string) bool {
		isLacking := func(state string) bool { return d.m.State(state) == nil || to.State(state) == nil }
		return slices.Equal(slices.DeleteFunc(slices.Clone(a), isLacking), slices.DeleteFunc(slices.Clone(b), isLacking))
	}
	hasStarted := func(k *procedure.Clock) bool {
		return len(k.Starts) == 0 || slices.ContainsFunc(k.Starts, func(state string) bool { return countOf(d.c.StateCounts, state) > 0 })
	}
	t := d.c.Clock(was.Name)
	isBetweenRuns := t != nil && !t.Active && !slices.Contains(was.Stops, d.c.State) // another start may have begun the next
	return areSame(was.PausedIn, is.PausedIn) && areSame(was.Stops, is.Stops) && hasStarted(was) == hasStarted(is) &&
		(!isBetweenRuns || areSame(was.Starts, is.Starts))
}

// dataObstacle requires the new version to know what the case has, and the case to have what the new
// version relies on.
func (d *decider) dataObstacle(to *procedure.Machine) i18n.Text {
	differs := func(name string) i18n.Text {
		return i18n.T("in the new version, «%s» is removed or has another type", d.titleOf(name))
	}
	for i := range d.c.Data {
		name := d.c.Data[i].Name
		was, is := d.m.Field(name), to.Field(name)
		if was == nil || is == nil || is.Type != was.Type || is.Personal != was.Personal ||
			slices.ContainsFunc(was.Values, func(v string) bool { return !slices.Contains(is.Values, v) }) {
			return differs(name)
		}
	}
	for i := range d.m.Documents {
		name := d.m.Documents[i].Name
		if to.Document(name) == nil && (findDocument(d.c.Documents, name) != nil || slices.Contains(d.c.Lacks, name)) {
			return differs(name)
		}
	}
	for _, name := range to.Assumes(d.c.State) {
		if findDatum(d.c.Data, name) == nil && findDocument(d.c.Documents, name) == nil {
			return i18n.T("the new version relies on «%s», which the case lacks", (&decider{m: to}).titleOf(name))
		}
	}
	return i18n.Text{}
}

// timerTitle returns the title of a clock, or of the limit of the visit.
func (d *decider) timerTitle(name string) i18n.Text {
	if name == procedure.VisitClock {
		return labelVisit
	}
	return d.titleOf(name)
}

var (
	textNotOpen         = i18n.T("the case is not open")
	textOtherVersion    = i18n.T("the case is on another version")
	textNoAdministrator = i18n.T("only an administrator of the district may migrate a case")
	textOtherReaders    = i18n.T("the new version would change who may read the case")
	textIsSuspended     = i18n.T("the case is suspended")
	textOpenChild       = i18n.T("a child case is still open")
	textAwaitsHead      = i18n.T("a correction waits for confirmation")
	textWaitIsOver      = i18n.T("the requested documents have arrived; the case must move on first")
)

func textNotInForce(version int) i18n.Text {
	return i18n.T("version %d is not in force in the district", version)
}

func textOtherKindOfLimit(title i18n.Text) i18n.Text {
	return i18n.T("in the new version, «%s» is of another kind and cannot be counted again", title)
}

func textNewDuePassed(title i18n.Text) i18n.Text {
	return i18n.T("under the new version, «%s» would have run out already", title)
}

func textMovesAtOnce(title i18n.Text) i18n.Text {
	return i18n.T("under the new version, «%s» would happen by itself at once", title)
}
