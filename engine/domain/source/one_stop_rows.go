//i18n:keep stored: these texts become part of definitions, whose texts are hashed

package source

import (
	"cmp"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// This file holds the parts of the [oneStop] template that prepare the file's steps before they become states. A "row"
// is a step as the file lists it, after the rows of the official table that the file copies. Consecutive rows at the
// same other office are merged into one step, called a "run".

// declaredTitle returns the title of the named role, as declared in the procedure file's "roles" section. It returns
// the zero Text if the role is not declared there.
func (s *shortForm) declaredTitle(name string) i18n.Text {
	if i := indexOfNamed(s.def.Roles, name); i >= 0 {
		return s.def.Roles[i].Title
	}
	return i18n.Text{}
}

// titleRoles declares the roles that own steps but are missing from the procedure file's "roles" section. A declaration
// needs a title, which can come from two places. The first choice is a step's "written" key, which says in words who
// does the step. Failing that, a role such as "head@finance" gets a title built from its rank and its department.
//
// A role without such a title stays undeclared. It may be a spelling mistake, or a predefined role that
// [shortForm.addStandardRoles] declares later.
func (s *shortForm) titleRoles() {
	// Skip the front desk, because one step's description of it may not suit its other work, such as handing over the
	// result.
	declare := func(role string, title i18n.Text) {
		if role != deskRole && !title.IsZero() && s.declaredTitle(role).IsZero() {
			s.def.Roles = append(s.def.Roles, procedure.Named{Name: role, Title: title})
		}
	}

	// Skip a step that another office does, if its owner is a standard rank such as "head". That role belongs to the
	// other office and needs no declaration here.
	isRankElsewhere := func(row step) bool { return row.isAtOffice() && hasRank(row.state.Owner) }
	ownSteps := slices.DeleteFunc(slices.Clone(s.steps), isRankElsewhere)
	for _, row := range ownSteps {
		declare(row.state.Owner, row.written)
	}

	for _, row := range ownSteps {
		rank, body := procedure.SplitRole(row.state.Owner)
		i := indexOfNamed(procedure.Ranks, rank)
		if i < 0 || body == "" { // a title can be built only from rank@body with a known rank
			continue
		}

		bodyTitle := cmp.Or(s.declaredTitle(body), i18n.Verbatim(body))
		declare(row.state.Owner, i18n.Pairf("%s, %s", "%s, %s", procedure.Ranks[i].Title, bodyTitle))
	}
}

// hasRank reports whether role is one of the standard ranks, either alone, as in "head", or with a department, as in
// "head@finance".
func hasRank(role string) bool {
	rank, _ := procedure.SplitRole(role)
	return procedure.IsRank(rank)
}

// isTitleOnly reports whether an entry in the procedure file's "roles" section only supplies a title, and is not a role
// that the procedure uses. For example, "finance" may be listed only to give a title to the department in
// "head@finance". A role whose steps are all done at another office may also be listed just for its title.
func (s *shortForm) isTitleOnly(name string) bool {
	if s.usesRole(name) {
		return false
	}
	return slices.ContainsFunc(s.owners, func(owner string) bool {
		_, body := procedure.SplitRole(owner)
		return name == owner || name == body
	})
}

// declareImpliedOffices declares a role for each outside office that the procedure file implies but does not declare. A
// step implies an office if it says "waits_for: agency" without naming one. The role takes its title from the first
// step that implies it.
func (s *shortForm) declareImpliedOffices() {
	for _, row := range s.steps {
		if row.impliesOffice && indexOfNamed(s.def.Roles, row.state.At) < 0 {
			title := cmp.Or(row.written, s.declaredTitle(row.state.Owner), consultedAgency)
			s.def.Roles = append(s.def.Roles, procedure.Named{Name: row.state.At, Title: title})
		}
	}
}

// joinOfficeRows merges the steps that are done by other offices. Another office does its work in a child case, while
// the main case waits for the answer. Each run of consecutive steps at one office therefore becomes a single waiting
// step in s.steps. The original steps (the rows) become the steps of the child case.
func (s *shortForm) joinOfficeRows() {
	var steps []step
	stepOfRow := map[string]string{}
	for _, row := range s.steps {
		// A step either pauses the case's timer or does not, so rows that differ in this cannot be merged.
		last := len(steps) - 1
		continuesRun := row.isAtOffice() && last >= 0 &&
			steps[last].state.At == row.state.At && steps[last].pauses == row.pauses

		// backTo names the earlier row to which this row sends cases back. That row may have been merged, so use the
		// name of the step that now contains it.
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

// beginRun converts a step that another office does into a step in which the front desk waits for that office's answer.
// The waiting step is called a run, because [shortForm.joinRow] can extend it to cover the office's following steps
// too.
func (s *shortForm) beginRun(row step) step {
	// Include the standard roles, because the office may be one of them and addStandardRoles has not run yet.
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

// joinRow combines consecutive steps at another office into a single step that waits for that office. It merges the
// next step (row) into the combined step so far (run). It adds up their time limits, and combines their inputs and
// other settings.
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
	// backTo names the step to which a case is sent back for rework. Ignore it if the merged step would send cases back
	// to itself.
	if row.backTo != run.state.Name {
		run.backTo = cmp.Or(row.backTo, run.backTo)
	}
}

// addRequestStep adds a step that another office carries out. Such steps run in a child case, while the parent case
// waits in a single step of its own. run is that waiting step. row is the other office's step, as read from the
// procedure file; it is converted and appended to run.state.Steps.
func (s *shortForm) addRequestStep(run *step, row step) {
	// countRowTimes has rewritten the row's time limit as a share of the parent's total, such as "8 of 40 working
	// hours". Keep only the 8 hours, because the child case works out its own shares. Omit a limit that is not a single
	// amount, such as "rest of the total".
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
	// Make diagnostics for this generated step point to the row in the file.
	s.origins["states."+run.state.Name+".steps."+row.state.Name] = "steps." + row.state.Name
}

// appendNew returns a copy of the first list with the elements of the second appended. It skips elements that are
// already present.
func appendNew(list, more []string) []string {
	list = slices.Clone(list)
	for _, name := range more {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}
