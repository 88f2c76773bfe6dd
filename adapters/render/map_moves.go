package render

import (
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// MoveGroup is a part of a [MoveTable]: the opening, a step, or the moves that most steps share.
type MoveGroup struct {
	// Title is the number and the duty of a step, or says what else the group is.
	Title string
	// Notes give the holder of a step, its time limits and its requests.
	Notes []string
	// Moves are in the order of the file.
	Moves []MoveRow
}

// MoveRow describes a move.
type MoveRow struct {
	// Title is what the move is called.
	Title string
	// Targets say where each branch leads and, if there are several, under which condition.
	Targets []string
	// Conditions says who makes the move, when, and with what.
	Conditions string
}

// MoveTable lists all moves of a procedure with their conditions, including those that its [Map] omits because they
// stay in a step. The steps are in the order of the map, and have its allowances if the options are the same.
func MoveTable(proc *view.Procedure, options MapOptions) []MoveGroup {
	printer := procedurePrinter{NewPrinter(options.Lang), newProcedurePhrases(options.Lang, *proc)}
	table := moveTable{printer, proc, newMapSubject(proc, options)}
	table.phrases.useTitles = true

	groups := []MoveGroup{{Title: table.Say("map::Opening"), Moves: []MoveRow{table.row(proc.Open)}}}
	steps := table.drawn.paths.Steps()
	for _, step := range steps {
		groups = append(groups, table.stepGroup(step))
	}

	// A move under "everywhere" in the file is listed once, not at each step. It has no row if every step is excepted.
	shared := MoveGroup{Title: table.Say("At every step")}
	for _, written := range proc.Definition.Everywhere {
		row, ok := table.sharedRow(written, steps)
		if ok {
			shared.Moves = append(shared.Moves, row)
		}
	}
	if len(shared.Moves) > 0 {
		groups = append(groups, shared)
	}
	return groups
}

// moveTable describes moves in the words of the printed text of a procedure.
type moveTable struct {
	procedurePrinter
	proc  *view.Procedure
	drawn *mapSubject
}

func (t moveTable) state(name string) view.State {
	return t.proc.States[slices.IndexFunc(t.proc.States, func(s view.State) bool { return s.Name == name })]
}

// move returns the move of a state for an event, which that state must have.
func (t moveTable) move(state, event string) view.Move {
	moves := t.state(state).Moves
	return moves[slices.IndexFunc(moves, func(m view.Move) bool { return m.Event == event })]
}

// stepGroup describes a step with its own moves.
func (t moveTable) stepGroup(step procedure.Step) MoveGroup {
	limit := step.Within.Text().In(t.Lang)
	if len(step.Within.Limits) > 0 { // otherwise the text is the reason why there is none
		limit = t.Say("map::time limit %s", limit)
	}

	holder := t.phrases.role(step.Owner)
	if step.At != "" { // another office does the step, and the owner waits for it
		holder = t.drawn.roleTitle(step.At) + " · " + t.Say("%s follows up", holder)
	}

	group := MoveGroup{
		Title: step.Number + ". " + step.Duty.In(t.Lang),
		Notes: []string{joinPhrases(" · ", holder, t.drawn.measuredAllowance(step), limit)},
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

	// The definition has the moves in the order of the file, and without those that MoveTable lists for every step.
	for _, written := range t.proc.Definition.State(step.Name).Moves {
		group.Moves = append(group.Moves, t.row(t.move(step.Name, written.Event)))
	}
	return group
}

// sharedRow describes a move of everywhere, and names the steps that lack it. It reports false if all of them do.
func (t moveTable) sharedRow(shared procedure.MoveDef, steps []procedure.Step) (row MoveRow, ok bool) {
	var except []string
	for _, step := range steps {
		switch {
		case slices.Contains(shared.Except, step.Name):
			except = append(except, step.Number)
		case !ok: // the first step that has the move stands for all
			row = t.row(t.move(step.Name, shared.Event))
			ok = true
		}
	}

	if len(except) > 0 {
		row.Conditions += t.Say("; except at step ") + strings.Join(except, ", ")
	}
	return row, ok
}

func (t moveTable) row(move view.Move) MoveRow {
	row := MoveRow{Title: move.Title.In(t.Lang), Conditions: strings.Join(t.moveNotes(move), "; ")}
	if len(move.Branches) == 1 {
		row.Targets = []string{strings.TrimSpace(t.target(move.Branches))}
	} else {
		row.Targets = mapSlice(move.Branches, t.phrases.branch)
	}
	return row
}
