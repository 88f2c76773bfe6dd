package source

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// maxSteps leaves room for the states of the template.
const maxSteps = 56

// check reports what would make the expansion meaningless. Compile checks everything else.
func (s *shortForm) check(r *reader) {
	if len(s.total[anyClass].Limits) == 0 {
		r.addError("C04", "within", "within", wantLimit)
	}
	s.checkClasses(r, s.total, "within_in")

	isCounted := func(row step) bool { return !row.pauses && row.state.Name != collectState }
	if len(s.steps) > maxSteps || !slices.ContainsFunc(s.steps, isCounted) {
		r.addError("C04", "steps", "steps", i18n.T("1 to 56 steps, at least one of them with counted time").String())
	}

	s.checkDecidingStep(r)
	s.checkStepNames(r)
	for i := range s.steps {
		s.checkStep(r, &s.steps[i])
	}
}

// checkClasses reports the undeclared classes of the key within_in at path.
func (s *shortForm) checkClasses(r *reader, times timesByClass, path string) {
	var declared []string
	for _, class := range s.def.Classes {
		declared = append(declared, class.Name)
	}

	for _, class := range slices.Sorted(maps.Keys(times)) {
		if class != anyClass && !slices.Contains(declared, class) {
			r.addError("C03 class", path+"."+class, excerpt(class)).Hint = didYouMean(class, declared)
		}
	}
}

// checkStepNames reports a step that has a reserved name, or whose back_to names no earlier step. It also reports a
// hand-over that has a time, a back_to, an office or a document to issue.
func (s *shortForm) checkStepNames(r *reader) {
	var earlier []string
	for i, row := range s.steps {
		name := row.state.Name
		path := "steps." + name

		// The template's names are reserved, except that the last step may describe the hand-over.
		isHandOver := name == collectState && i == len(s.steps)-1
		within := row.times[anyClass]
		hasTime := len(within.Limits) > 0 || within.As != "" || row.times.hasClass()
		hasWork := row.backTo != "" || row.isAtOffice() || len(row.issues) > 0
		// The template makes the hand-over a wait for the applicant, with no limit and with moves of its own, and so
		// cannot honour those keys. A reason for having no limit is kept. A pause loses nothing, because the timer has
		// stopped there.
		switch {
		case isHandOver && (hasTime || hasWork):
			r.addError("C10 reserved", path).Hint = i18n.T("the name collect is reserved for the step in which the applicant collects the result, whose time is not counted")
		case !isHandOver && isTemplateName(name):
			r.addError("C10 reserved", path)
		}

		if row.backTo != "" && !slices.Contains(earlier, row.backTo) {
			diag := r.addError("C04", path+".back_to", row.backTo, i18n.T("the name of an earlier step").String())
			diag.Hint = didYouMean(row.backTo, earlier)
		}
		earlier = append(earlier, name)
	}
}

// checkStep reports a missing owner, undeclared classes and issued documents, a within that the times by class need,
// and the keys that a wait cannot have.
func (s *shortForm) checkStep(r *reader, row *step) {
	path := "steps." + row.state.Name
	if row.state.Owner == "" { // a wait and a step at another office have got their default
		r.addError("C04", path+".owner", "owner", wantKey)
	}

	// A list of limits by class must end with a limit for all other districts. A working step without one gets the rest
	// of the total, but a wait, a pause and a step that gives a reason need their own.
	s.checkClasses(r, row.times, path+".within_in")
	within := row.times[anyClass]
	lacksLimit := len(within.Limits) == 0 && (row.pauses || row.isWait() || !within.Reason.IsZero())
	if lacksLimit && row.times.hasClass() {
		r.addError("C04", path+".within", "within", wantLimit)
	}

	for _, name := range row.issues {
		isNamed := func(d procedure.Document) bool { return d.Name == name }
		if !slices.ContainsFunc(s.def.Documents, isNamed) {
			r.addError("C03", path+".issues", excerpt(name))
		}
	}

	// The hand-over may say that it waits, but checkStepNames and checkDecidingStep have checked its keys already.
	if row.isWait() && row.state.Name != collectState {
		checkWait(r, row, path)
	}
}

// checkWait reports the keys that the wait at path cannot have, and a wait for a date that could never end.
func checkWait(r *reader, row *step, path string) {
	forbid := func(key string, message i18n.Text) {
		r.addError("C04", path+"."+key, key, wantKey).Message = message
	}

	if row.isAtOffice() {
		forbid("at", i18n.T("a waiting step cannot be done by an office; give the office a separate step"))
	}
	if row.decides {
		forbid("decides", i18n.T("a wait cannot decide the case; choose the step that approves or signs the result"))
	}
	// A person ends a wait for the applicant, so that needs no length, and may have needs and issues.
	if row.state.WaitsFor != procedure.WaitsForDate {
		return
	}

	within := row.times[anyClass]
	if len(within.Limits) == 0 && !row.times.hasClass() { // checkStep reports one that has times only for classes
		forbid("within", i18n.T("a wait for a date needs its length, such as «15 days»"))
	}

	endsByItself := i18n.T("a step that waits for a date ends automatically, so it cannot take or issue documents; do that in the next step")
	switch {
	case len(row.issues) > 0: // first, because an issued document is among the needs too
		forbid("issues", endsByItself)
	case len(row.transition.Needs) > 0:
		forbid("needs", endsByItself)
	}
}
