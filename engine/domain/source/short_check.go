package source

import (
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// maxSteps is the most steps that a short-form procedure file may have. It is below the limit on states, to leave room
// for the states that the template adds.
const maxSteps = 56

// check records in r the errors that would prevent a short-form procedure file from being expanded into a state
// machine, such as a missing time limit or deciding step. The compiler checks everything else after the expansion.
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

// checkClasses records an error for each undeclared class of districts that has been given its own time limit. Classes,
// such as remote districts, must be declared in the procedure file's "classes" section. The path parameter says where
// the limits are in the file.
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

// checkStepNames records an error for each step that has a reserved name. It also checks that a step's "back_to" key,
// which says where to send a case back, names an earlier step.
//
// The last step may use the reserved name "collect" to describe handing the result to the applicant. That step only
// waits for the applicant, so it must not have a time limit, a "back_to", another office or a document to issue.
func (s *shortForm) checkStepNames(r *reader) {
	var earlier []string
	for i, row := range s.steps {
		name := row.state.Name
		path := "steps." + name

		isHandOver := name == collectState && i == len(s.steps)-1
		within := row.times[anyClass]
		hasTime := len(within.Limits) > 0 || within.As != "" || row.times.hasClass()
		hasWork := row.backTo != "" || row.isAtOffice() || len(row.issues) > 0
		// Two settings are harmless on the "collect" step, and are allowed: a reason for having no limit, and a pause
		// of the case's timer (which has stopped by then anyway).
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

// checkStep validates one step of a short-form procedure file, and records its errors in r. The step must have an
// owner. Any class of districts or issued document that it names must be declared. Further rules apply to its time
// limits and to waiting steps.
func (s *shortForm) checkStep(r *reader, row *step) {
	path := "steps." + row.state.Name
	if row.state.Owner == "" { // waits and steps at another office already have a default owner
		r.addError("C04", path+".owner", "owner", wantKey)
	}

	// If a step has special limits for some classes of districts, it must be clear what the other districts get. By
	// default, they get the rest of the total time. That default does not apply to a step that waits, pauses the timer,
	// or gives a reason for having no limit, so such a step must state a limit.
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

	// Skip the last step, in which the applicant collects the result. It may be marked as a wait, but checkStepNames
	// and checkDecidingStep have already checked it.
	if row.isWait() && row.state.Name != collectState {
		checkWait(r, row, path)
	}
}

// checkWait validates row, a step that waits for the applicant or for a date, and records its errors in r. Such a step
// cannot be done by another office or decide the case. A wait for a date ends automatically, so it also needs a length,
// and cannot take inputs or issue a document.
func checkWait(r *reader, row *step, path string) {
	forbid := func(key string, message i18n.Text) {
		r.addError("C04", path+"."+key, key, wantKey).Message = message
	}

	if row.isAtOffice() {
		forbid("at", i18n.T("a waiting step cannot have the key at, because no office works in it; put the office's work in a separate step"))
	}
	if row.decides {
		forbid("decides", i18n.T("a waiting step cannot decide the case; move “decides: true” to the step that approves or signs the result"))
	}
	// The remaining rules do not apply to a wait for the applicant, because a person ends that wait.
	if row.state.WaitsFor != procedure.WaitsForDate {
		return
	}

	within := row.times[anyClass]
	if len(within.Limits) == 0 && !row.times.hasClass() { // checkStep reports a wait that has times only for classes
		forbid("within", i18n.T("a step that waits for a date needs a duration, such as “15 days”"))
	}

	endsByItself := i18n.T("a step that waits for a date ends automatically, so it cannot take or issue documents; do that in the next step")
	switch {
	case len(row.issues) > 0: // checked first, because an issued document is also listed in Needs
		forbid("issues", endsByItself)
	case len(row.transition.Needs) > 0:
		forbid("needs", endsByItself)
	}
}
