package report

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/account"
	"github.com/motcua/motcua/engine/internal/history"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/procedure"
)

// mapSums adds up the cases of one procedure for its [ProcedureMap].
type mapSums struct {
	period        dateRange
	includesToday bool

	steps []*stepSums // in the order of the map
	moves map[moveKey]int

	pending, resultOverdue, inGoneSteps int
}

// stepSums is what the cases add to one step.
type stepSums struct {
	procedure.Step
	// hasOwnRow is false for a wait, and for a step that shares the rest of the total with another.
	hasOwnRow bool

	here, resultOverdue, stepLate int
	times                         timeSample
	amounts                       account.Amounts
}

// moveKey identifies the moves that one [MapMove] counts. from is "" for an opening.
type moveKey struct {
	from, to  string
	sendsBack bool
}

func newMapSums(steps []procedure.Step, period dateRange, today calendar.Date) *mapSums {
	stepsWithRest := 0
	for _, step := range steps {
		if account.GetsRest(step.State) {
			stepsWithRest++
		}
	}

	sums := &mapSums{period: period, includesToday: period.contains(today), moves: map[moveKey]int{}}
	for _, step := range steps {
		sharesRow := account.GetsRest(step.State) && stepsWithRest > 1
		sums.steps = append(sums.steps, &stepSums{Step: step, hasOwnRow: step.WaitsFor == "" && !sharesRow})
	}
	return sums
}

// indexOf returns the place of a step on the map. It is len(m.steps) for an ending, and for a step that is gone.
func (m *mapSums) indexOf(name string) int {
	return indexOrLen(m.steps, func(step *stepSums) bool { return step.Name == name })
}

// add adds a case to each figure that covers it.
func (m *mapSums) add(c *presenter.Case) {
	isOpen := !c.File.Ended()
	if isOpen {
		m.addToQueue(c)
	}

	countsInPeriod := m.period.contains(c.CountsOn())
	if countsInPeriod {
		m.addExcess(c.Account())
	}

	// Without the open cases, a step in which cases pile up would seem as quick as the few that get through it. Their
	// times run up to now, so they are added only to a period that includes today.
	if countsInPeriod || (isOpen && m.includesToday) {
		for _, step := range m.steps {
			step.measure(c.Account())
		}
		for _, move := range movesOf(c.History) {
			m.moves[move]++
		}
	}
}

// addToQueue counts an open case where it is now.
func (m *mapSums) addToQueue(c *presenter.Case) {
	summary := c.Summary()
	if c.IsPending() { // an open case is no longer pending once its result only awaits collection
		m.pending++
	}
	if summary.ResultOverdue {
		m.resultOverdue++
	}

	i := m.indexOf(summary.State)
	if i == len(m.steps) { // the case follows another version, and the one on the map lacks its step
		m.inGoneSteps++
		return
	}

	step := m.steps[i]
	step.here++
	switch {
	case summary.ResultOverdue:
		step.resultOverdue++
	case summary.IsStepLate():
		step.stepLate++
	}
}

// addExcess adds the lines of an account's steps, which the overview adds up for its bottlenecks too.
func (m *mapSums) addExcess(a *account.Account) {
	for _, figure := range a.Figures() {
		i := m.indexOf(figure.Step)
		isLineOfStep := figure.Party == (account.Party{}) && i < len(m.steps)
		if isLineOfStep {
			m.steps[i].amounts = m.steps[i].amounts.Plus(figure.Amounts)
		}
	}
}

// measure adds the times that an account has for the step: one for each of its rows or, if the step has no row of its
// own, one for the whole case.
func (s *stepSums) measure(a *account.Account) {
	if !s.hasOwnRow {
		all := make([]*account.Span, len(a.Spans))
		for i := range a.Spans {
			all[i] = &a.Spans[i]
		}
		// A case that has not been in the step adds no time, because a zero would lower the percentiles.
		if used, spans := timeInStep(all, s.Name); spans > 0 {
			s.times.add(used)
		}
		return
	}

	for _, row := range a.Rows {
		used, spans := timeInStep(row.Spans, s.Name)
		if spans == 0 { // the row is that of another step, or of time in no step
			continue
		}

		s.times.add(used)
		// A row has no allowance if no limit applies to it. If it also has spans of other steps, the step shared its
		// row under the case's version of the procedure, and the allowance is not the step's own.
		if row.HasAllowance && spans == len(row.Spans) {
			s.times.addAllowance(row.Allowed)
		}
	}
}

// timeInStep returns the time and the number of those spans that lie in a step.
func timeInStep(spans []*account.Span, step string) (used time.Duration, count int) {
	for _, span := range spans {
		if span.Step() == step {
			used += span.Time
			count++
		}
	}
	return used, count
}

// movesOf returns the opening of a case and its moves to other states. As in its account, the states have the names
// that its migrations have given them. A move that was taken back is not in a history.
func movesOf(h *history.History) []moveKey {
	var moves []moveKey
	for i := range h.Entries {
		entry := &h.Entries[i]
		if migration := entry.Migration; migration != nil {
			for j := range moves {
				moves[j].from = migration.States.Rename(moves[j].from)
				moves[j].to = migration.States.Rename(moves[j].to)
			}
		}

		stays := entry.To == "" || entry.To == entry.Before.State
		if entry.Kind.ChangesState() && !stays {
			moves = append(moves, moveKey{from: entry.Before.State, to: entry.To, sendsBack: isReturn(entry)})
		}
	}
	return moves
}

// isReturn reports whether an entry is a move that its procedure marks as sending the case back.
func isReturn(entry *history.Entry) bool {
	return entry.Route == history.SentBack || entry.Route == history.Corrected
}

// figures returns the parts of a map that come from the cases.
func (m *mapSums) figures(lang i18n.Lang) ProcedureMap {
	doc := ProcedureMap{
		Pending:       m.pending,
		ResultOverdue: m.resultOverdue,
		InGoneSteps:   m.inGoneSteps,
		Steps:         []MapStep{},
		Moves:         []MapMove{},
	}

	var mostExcess time.Duration
	for _, step := range m.steps {
		doc.Steps = append(doc.Steps, MapStep{
			Step:          step.Name,
			Number:        step.Number,
			Title:         step.Title.In(lang),
			Here:          step.here,
			ResultOverdue: step.resultOverdue,
			StepLate:      step.stepLate,
			StepTimes:     step.times.describe(),
			StepFigures:   stepFiguresOf(step.amounts),
		})
		if step.amounts.Excess > mostExcess {
			mostExcess = step.amounts.Excess
			doc.Bottleneck = new(step.Name)
		}
	}

	for _, move := range slices.SortedFunc(maps.Keys(m.moves), m.compareMoves) {
		counted := MapMove{From: orNull(move.from), To: move.to, Count: m.moves[move], SendsBack: move.sendsBack}
		doc.Moves = append(doc.Moves, counted)
	}
	return doc
}

// compareMoves puts the openings first, and orders the other moves by the places of their states on the map. Names
// decide between the states that have no place. Between the same states, a return comes last.
func (m *mapSums) compareMoves(a, b moveKey) int {
	falseFirst := func(x, y bool) int {
		switch {
		case x == y:
			return 0
		case y:
			return -1
		}
		return 1
	}
	byPlace := func(x, y string) int { return cmp.Or(cmp.Compare(m.indexOf(x), m.indexOf(y)), cmp.Compare(x, y)) }

	return cmp.Or(
		falseFirst(a.from != "", b.from != ""),
		byPlace(a.from, b.from),
		byPlace(a.to, b.to),
		falseFirst(a.sendsBack, b.sendsBack),
	)
}
