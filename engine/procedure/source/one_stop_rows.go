//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// This file is the part of [oneStop] that turns the rows of a table into steps.

// declaredTitle returns the title that the file gives a role or a body under roles, or the zero Text.
func (s *shortForm) declaredTitle(name string) i18n.Text {
	if i := indexOfNamed(s.def.Roles, name); i >= 0 {
		return s.def.Roles[i].Title
	}
	return i18n.Text{}
}

// titleRoles declares the owners of steps that the file leaves undeclared, if it finds a title for them: in the first
// of their rows that has the key written, or else in their rank and body. addStandardRoles later declares the desk, and
// the standard roles that are still needed. Any other owner stays undeclared, since it may be misspelt.
func (s *shortForm) titleRoles() {
	// The desk keeps its standard title, because the template gives it states of its own, which no row describes.
	// title is zero for a row without the key written.
	declare := func(role string, title i18n.Text) {
		if role != deskRole && !title.IsZero() && s.declaredTitle(role).IsZero() {
			s.def.Roles = append(s.def.Roles, procedure.Named{Name: role, Title: title})
		}
	}

	// A rank in another office needs no declaration, and the case's district does not bind it.
	isRankElsewhere := func(row step) bool { return row.isAtOffice() && hasRank(row.state.Owner) }
	ownSteps := slices.DeleteFunc(slices.Clone(s.steps), isRankElsewhere)
	for _, row := range ownSteps {
		declare(row.state.Owner, row.written)
	}

	for _, row := range ownSteps {
		rank, body := procedure.SplitRole(row.state.Owner)
		i := indexOfNamed(procedure.Ranks, rank)
		if i < 0 || body == "" { // not written rank@body with a known rank, so there is nothing to make a title of
			continue
		}

		bodyTitle := cmp.Or(s.declaredTitle(body), i18n.Verbatim(body))
		declare(row.state.Owner, i18n.Pairf("%s, %s", "%s, %s", procedure.Ranks[i].Title, bodyTitle))
	}
}

// hasRank reports whether a role is a rank, or is written rank@body.
func hasRank(role string) bool {
	rank, _ := procedure.SplitRole(role)
	return procedure.IsRank(rank)
}

// isOnlyWritten reports whether a name under roles is a body of the rows or a rank in another office, and no step
// uses it as a role.
func (s *shortForm) isOnlyWritten(name string) bool {
	if s.usesRole(name) {
		return false
	}
	return slices.ContainsFunc(s.owners, func(owner string) bool {
		_, body := procedure.SplitRole(owner)
		return name == owner || name == body
	})
}

// declareImpliedOffices declares the offices that "waits_for: agency" stands for, unless the file does. Each gets its
// title from the first of its rows.
func (s *shortForm) declareImpliedOffices() {
	for _, row := range s.steps {
		if row.impliesOffice && indexOfNamed(s.def.Roles, row.state.At) < 0 {
			title := cmp.Or(row.written, s.declaredTitle(row.state.Owner), consultedAgency)
			s.def.Roles = append(s.def.Roles, procedure.Named{Name: row.state.At, Title: title})
		}
	}
}

// joinOfficeRows makes one step of each run of consecutive rows at one office. The desk follows the run up, and its
// rows become the steps of the request.
func (s *shortForm) joinOfficeRows() {
	var steps []step
	stepOfRow := map[string]string{}
	for _, row := range s.steps {
		// A step either pauses the legal timer or does not, so rows that differ in that cannot be joined.
		last := len(steps) - 1
		continuesRun := row.isAtOffice() && last >= 0 &&
			steps[last].state.At == row.state.At && steps[last].pauses == row.pauses

		// A row that has been joined is no state, so a return to it leads to its run.
		row.backTo = stepOfRow[row.backTo]
		switch {
		case continuesRun:
			s.joinRow(&steps[last], row)
		case row.isAtOffice():
			steps = append(steps, s.beginRun(row))
		default:
			steps = append(steps, row)
		}
		stepOfRow[row.state.Name] = steps[len(steps)-1].state.Name
	}
	s.steps = steps
}

// beginRun returns the run whose first row is given.
func (s *shortForm) beginRun(row step) step {
	// The office may be a standard role, which addStandardRoles declares only later.
	declared := procedure.Definition{Roles: slices.Concat(s.def.Roles, standardRoles), Data: s.def.Data}
	office := declared.OfficeTitle(row.state.At)

	run := row
	run.state.Owner = deskRole
	run.state.Title = i18n.Pairf("Chờ trả lời của %s", "Waiting for %s", office)
	run.state.Duty = i18n.Pairf("Ghi nhận trả lời của %s", "Record the answer of %s", office)
	run.transition.Title = i18n.Text{VI: "Ghi nhận kết quả", EN: "Record the result"}
	s.addRequestStep(&run, row)
	return run
}

// joinRow adds a row to the run that precedes it.
func (s *shortForm) joinRow(run *step, row step) {
	s.addRequestStep(run, row)

	times := timesByClass{}
	for _, class := range s.columns() {
		times[class] = addTimes(run.times.in(class), row.times.in(class))
	}
	run.times = times

	run.transition.Needs = procedure.MergeNeeds(run.transition.Needs, row.transition.Needs)
	run.transition.NotBy = appendNew(run.transition.NotBy, row.transition.NotBy)
	run.issues = appendNew(run.issues, row.issues)
	run.decides = run.decides || row.decides
	// A return within the run is the request's own affair.
	if row.backTo != run.state.Name {
		run.backTo = cmp.Or(row.backTo, run.backTo)
	}
}

// addRequestStep adds a row to the steps of a run's request.
func (s *shortForm) addRequestStep(run *step, row step) {
	// The steps of a request divide its limit in proportion, so each states its published time, and not its share of
	// the case's total. A row whose time is not a single amount, such as one that gets the rest of that total, has no
	// minutes to state.
	published := timesByClass{}
	for _, class := range s.columns() {
		if minutes := rowMinutes(row.times.in(class)); minutes > 0 {
			published[class] = procedure.Within(minutes, calendar.WorkingMinute)
		}
	}

	run.state.Steps = append(run.state.Steps, procedure.OfficeStepDef{
		Name:    row.state.Name,
		Title:   row.state.Title,
		Owner:   row.state.Owner,
		Duty:    row.state.Duty,
		Within:  s.budgetOf(published),
		Needs:   row.transition.Needs,
		Decides: row.decides,
	})
	// A fault in this step of the expansion is to be shown at the row in the file.
	s.origins["states."+run.state.Name+".steps."+row.state.Name] = "steps." + row.state.Name
}

// appendNew returns a list with those of more names that it lacks.
func appendNew(list, more []string) []string {
	list = slices.Clone(list)
	for _, name := range more {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}
