package render

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// TransitionGroup is one section of the table that [TransitionTable] returns. A section lists the transition that opens
// a case, the transitions of one step, or the transitions that are declared for all steps.
type TransitionGroup struct {
	// Title is the section's heading. For a step, it is the step's number and duty.
	Title string
	// Notes describe a step: its assignee, its time limits, and any work that it requests from other offices.
	Notes []string
	// Transitions are in the order of the procedure file.
	Transitions []TransitionRow
}

// TransitionRow describes one transition of a procedure in words, as a row of a [TransitionTable].
type TransitionRow struct {
	// Title is the transition's display name.
	Title string
	// Targets says where the transition leads. If there are several possible results, each has its own element, which
	// includes the condition for that result.
	Targets []string
	// Conditions says who may make the transition, when it is allowed, and which inputs it needs.
	Conditions string
}

// TransitionTable describes every transition of a procedure in words, grouped by step. The table accompanies the
// diagram that [Map] draws, which omits conditions and transitions that stay in the same step.
//
// The steps are in the same order as in the diagram. Pass the same options as to Map, so that both show the same time
// budgets.
func TransitionTable(proc *view.Procedure, options MapOptions) []TransitionGroup {
	printer := procedurePrinter{NewPrinter(options.Lang), newProcedurePhrases(options.Lang, *proc)}
	table := transitionTable{printer, proc, newMapSubject(proc, options)}
	table.phrases.useTitles = true

	groups := []TransitionGroup{{Title: table.Tr("map::Opening"), Transitions: []TransitionRow{table.row(proc.Open)}}}
	steps := table.drawn.paths.Steps()
	for _, step := range steps {
		groups = append(groups, table.stepGroup(step))
	}

	// Transitions that the procedure declares for all steps get one shared section. Skip any from which every step is
	// excluded.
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

// transitionTable builds the sections and rows of [TransitionTable]. It embeds a procedurePrinter, so that the table
// uses the same wording as the procedure's plain-text form.
type transitionTable struct {
	procedurePrinter
	proc  *view.Procedure
	drawn *mapSubject
}

func (t transitionTable) state(name string) view.State {
	return t.proc.States[slices.IndexFunc(t.proc.States, func(s view.State) bool { return s.Name == name })]
}

// transition returns the named state's transition for an event. It panics if there is no such state or transition.
func (t transitionTable) transition(state, event string) view.Transition {
	transitions := t.state(state).Transitions
	return transitions[slices.IndexFunc(transitions, func(m view.Transition) bool { return m.Event == event })]
}

// stepGroup returns one step's section in the table of a procedure's transitions. The section has a heading, notes on
// the step's assignee and time limit, and a row for each of the step's transitions. It omits transitions that are
// declared for all steps, because those have their own section.
func (t transitionTable) stepGroup(step procedure.Step) TransitionGroup {
	limit := step.Within.Text().In(t.Lang)
	if len(step.Within.Limits) > 0 { // otherwise the text is the reason why the step has no limit
		limit = t.Tr("map::time limit %s", limit)
	}

	assignee := t.phrases.role(step.Owner)
	if step.At != "" { // another office does the step, while the owner waits for it
		assignee = t.drawn.roleTitle(step.At) + " · " + t.Tr("%s follows up", assignee)
	}

	group := TransitionGroup{
		Title: step.Number + ". " + step.Duty.In(t.Lang),
		Notes: []string{joinPhrases(" · ", assignee, limit)},
	}
	if len(step.Steps) > 1 { // list the other office's own steps in order
		duty := func(there procedure.OfficeStep) string { return there.Duty.In(t.Lang) }
		group.Notes = append(group.Notes, joinMapped(step.Steps, " → ", duty))
	}
	for _, child := range t.state(step.Name).Opens {
		line := procedurePrinter{NewPrinter(t.Lang), t.phrases}
		line.writeChild(child)
		group.Notes = append(group.Notes, strings.TrimSpace(line.String()))
	}

	// Use the definition, because it has the transitions in file order and without those declared for all steps.
	for _, written := range t.proc.Definition.State(step.Name).Transitions {
		group.Transitions = append(group.Transitions, t.row(t.transition(step.Name, written.Event)))
	}
	return group
}

// sharedRow returns the table row for a transition that a procedure declares once for all steps. The declaration may
// exclude some steps, and the row lists those. If it excludes every step, ok is false.
func (t transitionTable) sharedRow(
	shared procedure.TransitionDef, steps []procedure.Step,
) (row TransitionRow, ok bool) {
	var except []string
	for _, step := range steps {
		switch {
		case slices.Contains(shared.Except, step.Name):
			except = append(except, step.Number)
		case !ok: // describe the transition from the first step that has it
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
	row := TransitionRow{
		Title: transition.Title.In(t.Lang), Conditions: strings.Join(t.transitionNotes(transition), "; "),
	}
	if len(transition.Branches) == 1 {
		row.Targets = []string{strings.TrimSpace(t.target(transition.Branches))}
	} else {
		row.Targets = mapSlice(transition.Branches, t.phrases.branch)
	}
	return row
}
