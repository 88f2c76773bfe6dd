package render

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// TransitionGroup is a part of a [TransitionTable]: the opening, a step, or the moves that most steps share.
type TransitionGroup struct {
	// Title is the number and the duty of a step, or says what else the group is.
	Title string
	// Notes give the holder of a step, its time limits and its requests.
	Notes []string
	// Transitions are in the order of the file.
	Transitions []TransitionRow
}

// TransitionRow describes a move.
type TransitionRow struct {
	// Title is what the move is called.
	Title string
	// Targets say where each branch leads and, if there are several, under which condition.
	Targets []string
	// Conditions says who makes the move, when, and with what.
	Conditions string
}

// TransitionTable lists all moves of a procedure with their conditions, including those that its [Map] omits because they
// stay in a step. The steps are in the order of the map, and have its allowances if the options are the same.
func TransitionTable(proc *view.Procedure, options MapOptions) []TransitionGroup {
	printer := procedurePrinter{NewPrinter(options.Lang), newProcedurePhrases(options.Lang, *proc)}
	table := transitionTable{printer, proc, newMapSubject(proc, options)}
	table.phrases.useTitles = true

	groups := []TransitionGroup{{Title: table.Tr("map::Opening"), Transitions: []TransitionRow{table.row(proc.Open)}}}
	steps := table.drawn.paths.Steps()
	for _, step := range steps {
		groups = append(groups, table.stepGroup(step))
	}

	// A move under "everywhere" in the file is listed once, not at each step. It has no row if every step is excepted.
	shared := TransitionGroup{Title: table.Tr("At every step")}
	for _, written := range proc.Definition.Everywhere {
		row, ok := table.sharedRow(written, steps)
		if ok {
			shared.Transitions = append(shared.Transitions, row)
		}
	}
	if len(shared.Transitions) > 0 {
		groups = append(groups, shared)
	}
	return groups
}

// transitionTable describes moves in the words of the printed text of a procedure.
type transitionTable struct {
	procedurePrinter
	proc  *view.Procedure
	drawn *mapSubject
}

func (t transitionTable) state(name string) view.State {
	return t.proc.States[slices.IndexFunc(t.proc.States, func(s view.State) bool { return s.Name == name })]
}

// transition returns the move of a state for an event, which that state must have.
func (t transitionTable) transition(state, event string) view.Transition {
	transitions := t.state(state).Transitions
	return transitions[slices.IndexFunc(transitions, func(m view.Transition) bool { return m.Event == event })]
}

// stepGroup describes a step with its own moves.
func (t transitionTable) stepGroup(step procedure.Step) TransitionGroup {
	limit := step.Within.Text().In(t.Lang)
	if len(step.Within.Limits) > 0 { // otherwise the text is the reason why there is none
		limit = t.Tr("map::time limit %s", limit)
	}

	assignee := t.phrases.role(step.Owner)
	if step.At != "" { // another office does the step, and the owner waits for it
		assignee = t.drawn.roleTitle(step.At) + " · " + t.Tr("%s follows up", assignee)
	}

	group := TransitionGroup{
		Title: step.Number + ". " + step.Duty.In(t.Lang),
		Notes: []string{joinPhrases(" · ", assignee, t.drawn.measuredBudget(step), limit)},
	}
	if len(step.Steps) > 1 { // the other office has several steps of its own, whose order the note shows
		duty := func(there procedure.OfficeStep) string { return there.Duty.In(t.Lang) }
		group.Notes = append(group.Notes, joinMapped(step.Steps, " → ", duty))
	}
	for _, child := range t.state(step.Name).Opens {
		line := procedurePrinter{NewPrinter(t.Lang), t.phrases}
		line.writeChild(child)
		group.Notes = append(group.Notes, strings.TrimSpace(line.String()))
	}

	// The definition has the moves in the order of the file, and without those that TransitionTable lists for every step.
	for _, written := range t.proc.Definition.State(step.Name).Transitions {
		group.Transitions = append(group.Transitions, t.row(t.transition(step.Name, written.Event)))
	}
	return group
}

// sharedRow describes a move of everywhere, and names the steps that lack it. It reports false if all of them do.
func (t transitionTable) sharedRow(shared procedure.TransitionDef, steps []procedure.Step) (row TransitionRow, ok bool) {
	var except []string
	for _, step := range steps {
		switch {
		case slices.Contains(shared.Except, step.Name):
			except = append(except, step.Number)
		case !ok: // the first step that has the move stands for all
			row = t.row(t.transition(step.Name, shared.Event))
			ok = true
		}
	}

	if len(except) > 0 {
		row.Conditions += t.Tr("; except at step ") + strings.Join(except, ", ")
	}
	return row, ok
}

func (t transitionTable) row(transition view.Transition) TransitionRow {
	row := TransitionRow{Title: transition.Title.In(t.Lang), Conditions: strings.Join(t.transitionNotes(transition), "; ")}
	if len(transition.Branches) == 1 {
		row.Targets = []string{strings.TrimSpace(t.target(transition.Branches))}
	} else {
		row.Targets = mapSlice(transition.Branches, t.phrases.branch)
	}
	return row
}
